"""The team that the search for the size chooses."""

import brooks
import pytest

# From 20 agents on, the 40 parallel tasks take two rounds, which is within 10 % of the fastest team.
JOB = {"tasks": 50, "serial": 0.2, "latency": "20s"}


def test_advise_names_the_chosen_team_under_every_key():
    answer = brooks.advise(**JOB)
    assert answer["text"].startswith("Use 20 agents")
    assert answer["answer"]["chosen"][0]["agents"] == 20
    assert answer["answer"]["advised"][0]["agents"] == 20


def test_only_merged_shards_have_a_chosen_team():
    parts = [brooks.sweep(**JOB, shard=(index, 2)) for index in range(2)]
    assert brooks.merge(parts).chosen() == brooks.advise(**JOB)["answer"]["chosen"]
    with pytest.raises(ValueError, match="merge all shards"):
        parts[0].chosen()


BATCH = {"tasks": 1300, "latency": "5s"}


def test_batch_without_a_limit_is_open():
    answer = brooks.advise(**BATCH)
    assert answer["text"].startswith("More agents keep helping")
    assert answer["answer"]["chosen"] == []


@pytest.mark.parametrize("deadline", ["10m", 600])
def test_deadline_chooses_a_team_and_adds_its_row(deadline):
    table = brooks.sweep(**BATCH, deadline=deadline)
    assert {1, 2, 4, 8, 11, 16, 32, 64} <= set(table["agents"])
    assert [(team["agents"], team["open"]) for team in table.chosen()] == [(11, False)]
    assert brooks.advise(**BATCH, deadline=deadline)["text"].startswith("Use 11 agents")


def test_limits_apply_to_a_scenario_too():
    scenario = {"workload": {"tasks": 12}, "team": {"profile": {"latency": "10s"}}, "sweep": {"agents": [1, 2, 4]}}
    assert brooks.sweep(scenario, deadline="70s").chosen()[0]["agents"] == 2
    assert brooks.sweep(scenario, budget="1 tokens").chosen() == []


def test_budget_without_a_unit_still_limits_retries():
    job = {"tasks": 12, "latency": "10s", "agents": [1, 4], "set": {"api_errors.rate": 0.3}}
    assert brooks.sweep(**job, budget=0.1).digest == brooks.sweep(**job, **{"retry.budget": 0.1}).digest


def test_brief_has_the_searched_team_and_marks_it():
    table = brooks.sweep(**JOB)
    brief = table.brief()
    assert list(brief.columns) == list(table.to_points().columns)
    assert [row["agents"] for row in table.rows() if row["advised"] == "true"] == [20]
    assert table.numbers == [0, 1, 2, 3, 4, None, 5, 6]
    assert brief[brief.advised].agents.tolist() == [20]
    assert brief[brief.advised].time_s.tolist() == [240]


def test_brief_marks_no_team_if_more_agents_keep_helping():
    assert not brooks.sweep(**BATCH).brief().advised.any()
