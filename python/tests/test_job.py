"""A job from keywords is the job of the same flags."""

import base64
import json
import pickle
import re
import shlex
import warnings
from typing import Any

import brooks
import pytest

QUICK = {"replications": 3, "diagnosis.runs": 0}
JOB = {
    "tasks": 20,
    "serial": 0.1,
    "latency": "30s",
    "error_rate": 0.1,
    "conflict_probability": 0.05,
    "model": "claude-sonnet-5",
    "input_tokens": 6000,
    "output_tokens": 800,
    "rate_limit": {"requests": 12, "tokens": "450k"},
    "set": QUICK,
}
FLAGS = shlex.split(
    "--tasks 20 --serial 10% --latency 30s --error-rate 0.1 --conflict-probability 0.05 --model claude-sonnet-5 "
    "--input-tokens 6k --output-tokens 800 --rate-limit requests=12,tokens=450k "
    "--set replications=3 --set diagnosis.runs=0"
)


def document(command, *words):
    return json.loads(command(*words, "--format", "json", check=True).stdout)


def test_keywords_flags_and_the_written_file_give_the_same_rows(command, tmp_path):
    rows = document(command, "sweep", *FLAGS)["rows"]
    command("new", tmp_path / "job.yaml", *FLAGS, check=True)

    answer = brooks.advise(**JOB)
    assert type(answer) is dict
    assert answer["rows"] == rows
    assert brooks.advise(tmp_path / "job.yaml")["rows"] == rows
    assert brooks.sweep(**JOB)["cost.mean"] == [row["cost.mean"] for row in rows]
    assert brooks.simulate(**JOB)["metrics"] == document(command, "run", *FLAGS)["metrics"]


def test_lists_make_axes_and_the_command_repeats_the_answer(command):
    answer = brooks.advise(
        tasks=[2, 3],
        profile=["quick", "strong"],
        error_rate=[0, 0.2],
        architecture=["self_claim", "lead_dynamic"],
        set=QUICK,
    )
    assert len(answer["rows"]) == 16 * 4
    assert document(command, *shlex.split(answer["command"])[1:])["rows"] == answer["rows"]


def test_spread_is_the_flag_and_a_list_of_spreads_is_an_axis(command):
    answer = brooks.advise(tasks=4, latency="10s", spread=[0, "50%"], agents=[4], set=QUICK)
    constant, varied = (row["makespan_s.mean"] for row in answer["rows"])
    assert constant == 10 != varied
    assert "--spread" in answer["command"]
    assert document(command, *shlex.split(answer["command"])[1:])["rows"] == answer["rows"]


def test_spread_beside_coding_agents_still_sets_their_teamwork():
    scenario = {"workload": {"amdahl": {"tasks": 4, "parallel_fraction": 1}}}
    scenario["team"] = {"agents": 2, "profile": "coding-agent"}
    scenario["teamwork"] = {"spread": 0.3}
    expected = brooks.simulate(scenario, set={"teamwork.spread": 1})["metrics"]
    assert brooks.simulate(scenario, spread=1)["metrics"] == expected


def test_a_pickled_job_keeps_its_sizes_and_its_profile(tmp_path):
    profile = tmp_path / "mine.yaml"
    profile.write_text("latency: 10s\n")
    pickled = pickle.dumps(brooks.prepare(tasks=3, profile=profile, reps=2))
    profile.unlink()

    assert pickle.loads(pickled).run(None, 1, None)["makespan_s.mean"] == [30, 20, 10]


@pytest.mark.parametrize(
    ("keyword", "path", "value"),
    [
        ("tasks", "workload.amdahl.tasks", 5),
        ("latency", "team.profile.latency", "7s"),
        ("spread", "team.profile.latency.cv", 2),
        ("profile", "team.profile", "quick"),
        ("input_tokens", "team.profile.tokens.system", 77),
        ("rate_limit", "requests_per_minute", 2),
    ],
)
def test_keywords_beside_a_scenario_set_its_keys(keyword, path, value):
    def metrics(**options):
        return brooks.simulate("hello", architecture="lead_dynamic", **options)["metrics"]

    assert metrics(**{keyword: value}) == metrics(set={path: value}) != metrics()


@pytest.mark.parametrize("share", ["10%", 0.1, "0.1", 0, 1])
def test_a_share_of_tokens_beside_a_scenario_is_a_tolerance(share):
    run = brooks.simulate("hello", output_tokens=share)
    assert f"--set output_tokens={share}" in run["command"]
    assert run["metrics"] == brooks.simulate("hello")["metrics"]


def test_invalid_jobs_are_refused():
    with pytest.raises(TypeError, match="tasks=N"):
        brooks.advise(latency="30s")
    with pytest.raises(brooks.ScenarioError, match="serial"):
        brooks.sweep(tasks=5, serial=10)
    with pytest.raises(brooks.ScenarioError, match="only a sweep"):
        brooks.simulate(tasks=5, error_rate=[0, 0.1])
    with pytest.raises(ValueError, match="only a sweep"):
        brooks.simulate("hello", rate_limit="5,9")


def test_ray_checks_the_same_keywords_before_it_connects():
    with pytest.raises(brooks.ScenarioError, match="serial"):
        pytest.importorskip("brooks.ray").sweep(tasks=5, serial=10)


def test_a_notebook_shows_the_points_and_their_curve():
    page = brooks.sweep(tasks=8, latency="10s", reps=2)._repr_html_()
    assert page.count("<tr>") == 1 + 4
    assert "<td>80</td>" in page
    assert base64.b64decode(re.search(r'base64,([^"]+)', page)[1]).startswith(b"<svg")

    assert "<img" not in brooks.sweep(tasks=8, agents="1..8", reps=2, shard=(0, 2))._repr_html_()


def test_a_notebook_shows_only_the_first_rows_and_escapes_their_text():
    page = brooks.sweep(tasks=2, agents="1..35", axes={"team.profile.name": ["a<b>", "c"]}, reps=1)._repr_html_()
    assert "60 of 70 rows" in page
    assert "a&lt;b&gt;" in page
    assert "<b>" not in page


def test_counts_are_read_like_the_flags() -> None:
    def warnings_of(**keywords: Any) -> list[str]:
        with warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always")
            brooks.prepare(tasks=4, latency="30s", agents=4, reps=2, **keywords)
        return [str(warning.message) for warning in caught]

    with pytest.raises(brooks.ScenarioError, match="write 2500"):
        warnings_of(input_tokens="2,500")
    assert not warnings_of(input_tokens=[2, 500])
    assert brooks.prepare(tasks="1,000", agents=4, rate_limit="50rpm").points == 1
    with pytest.raises(ValueError, match="at most 100000000"):
        brooks.prepare(tasks=4, reps=100_000_001)
