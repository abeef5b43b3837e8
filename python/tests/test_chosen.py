"""The team that the search for the size chooses."""

import brooks
import pytest

# From 20 agents on, the 40 parallel tasks take two rounds, which is within 10 % of the fastest team.
JOB = {"tasks": 50, "serial": 0.2, "latency": "20s"}


def test_advise_names_the_chosen_team_beside_the_best_row():
    answer = brooks.advise(**JOB)
    assert answer["text"].startswith("Use 20 agents")
    assert answer["answer"]["chosen"][0]["agents"] == 20
    assert answer["answer"]["advised"][0]["agents"] == 32


def test_only_merged_shards_have_a_chosen_team():
    parts = [brooks.sweep(**JOB, shard=(index, 2)) for index in range(2)]
    assert brooks.merge(parts).chosen() == brooks.advise(**JOB)["answer"]["chosen"]
    with pytest.raises(ValueError, match="merge all shards"):
        parts[0].chosen()
