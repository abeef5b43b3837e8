"""A rehearsal sweeps the program's arguments and the provider's speed and limits, and chooses within a budget."""

import json
import os
import signal

import pytest
from rehearsing import wait_for

# Each of the agents speaks once in each round, all at the same time.
DEBATE = """
    from concurrent.futures import ThreadPoolExecutor
    agents, rounds = map(int, sys.argv[1:3])
    with ThreadPoolExecutor(agents) as pool:
        for number in range(rounds):
            list(pool.map(lambda agent: ask(prompt=f"Speaker {agent} in round {number}"), range(agents)))
"""
JSON = ("--format", "json")


@pytest.fixture
def debate(rehearser):
    command = rehearser.python(DEBATE)
    rehearser.record([*command, "3", "2"])
    return command


def answer_of(result, code=0):
    assert result.code == code, result.stderr
    return json.loads(result.stdout)


def test_every_combination_is_a_row(rehearser, debate):
    result = rehearser.rehearse([*debate, "{n}", "{rounds}"], "--axis", "rounds=1,3", *JSON, sizes="2,8")

    rows = [(row["rounds"], row["agents"], row["llm_calls.mean"]) for row in answer_of(result)["rows"]]
    assert rows == [("1", 2, 2), ("1", 8, 8), ("3", 2, 6), ("3", 8, 24)]


def test_words_reach_the_program_and_its_preparation_and_other_braces_stay(rehearser):
    command = rehearser.record_one_call("""
        with open(os.environ["REAL_FOLDER"] + "/seen", "a") as seen:
            print(sys.argv[1], open("style").read().strip(), file=seen)
    """)
    axes = ["--axis", "design=debate,vote", "--axis", "style=short", "--prepare", "echo {style} > style"]
    # In real time, no run is repeated.
    axes += ["--clock", "real"]

    assert rehearser.rehearse([*command, '{"design":"{design}","n":{n},"topic":"{topic}"}'], *axes).code == 0
    seen = (rehearser.folder / "seen").read_text().splitlines()
    assert seen == [f'{{"design":"{design}","n":1,"topic":"{{topic}}"}} short' for design in ("debate", "vote")]


def test_call_time_scales_every_reply(rehearser):
    command = rehearser.python("ask()")
    recorded = rehearser.record(command).rows[0]["duration_s"]

    result = rehearser.rehearse(command, "--call-time", "1x,20x")

    assert [row["axes"] for row in result.rows] == [{"call_time": "1x"}, {"call_time": "20x"}]
    assert result.rows[1]["duration_s"] >= 20 * (recorded - 0.001)


def test_each_rate_limit_is_enforced_in_its_own_run(rehearser):
    command = rehearser.python("""
        import contextlib
        for number in range(4):
            with contextlib.suppress(urllib.error.HTTPError):
                ask(prompt=f"item {number}")
    """)
    rehearser.record(command)

    answer = answer_of(rehearser.rehearse(command, "--rate-limit", "none,3,500", *JSON))

    rows = [(row["rate_limit"], row["failed_calls.mean"]) for row in answer["rows"]]
    assert rows == [("none", 0), ("3", 1), ("500", 0)]


def test_repeats_give_ranges_and_say_what_they_leave_out(rehearser, debate):
    # Nine calls use all six replies, and three of them twice. The seed chooses those.
    rehearser.set_call_times(1, 2, 4, 8, 16, 32)
    result = rehearser.rehearse([*debate, "{n}", "9"], "-r", "3", *JSON, sizes="1")

    [row] = answer_of(result)["rows"]
    assert row["runs"] == 3
    assert row["makespan_s.min"] + 1 < row["makespan_s.max"]
    assert "chance of the recording" in result.stderr


def test_budget_chooses_the_largest_team_within_it(rehearser, debate):
    command = [*debate, "{n}", "1"]
    [one_call] = answer_of(rehearser.rehearse(command, *JSON))["rows"]
    budget = f"{5 * one_call['cost.mean']:.9f}usd"

    answer = answer_of(rehearser.rehearse(command, "--budget", budget, *JSON, sizes="2,4,8"))
    missed = answer_of(rehearser.rehearse(command, "--budget", budget, *JSON, sizes="8"), code=1)

    assert [team["agents"] for team in answer["chosen"]] == [4]
    assert missed["chosen"] == []


def test_rehearsals_of_different_commands_are_not_averaged(rehearser, debate):
    for name, topic in [("a.jsonl", "buses"), ("b.jsonl", "trams")]:
        assert rehearser.rehearse([*debate, "{n}", "1", topic], "-o", name, sizes="2").code == 0

    answer = answer_of(rehearser.result(rehearser.brooks("sweep", "a.jsonl", "b.jsonl", *JSON)))

    assert [(row["recording"], row["runs"]) for row in answer["rows"]] == [("a.jsonl", 1), ("b.jsonl", 1)]


def test_bad_input_is_refused_before_the_program_starts(rehearser):
    command = rehearser.record_one_call('open(os.environ["REAL_FOLDER"] + "/started", "w")')
    cases = [
        (["--axis", "depth=1,2"], "does not use it"),
        (["--axis", "rounds=1..101", "-r", "100"], "10,100 runs"),
        (["--axis", "rounds=1", "--axis", "rounds=2"], "given twice"),
        (["--axis", "rounds=1,,2"], "a value is empty"),
        (["--axis", "n=1,2"], "-n gives the sizes"),
        (["--call-time", "2"], "each with its x"),
        (["--call-time", "0x"], "factors from"),
        (["--rate-limit", "none,0"], "above 0"),
        (["-r", "0"], "--reps"),
        (["--deadline", "soon"], "--deadline"),
        (["--budget", "0usd"], "--budget"),
        (["--model", "unheard-of"], "no price"),
    ]

    for options, reason in cases:
        result = rehearser.rehearse([*command, "{rounds}"], *options)
        assert result.code == 2 and reason in result.stderr, result.stderr
    assert not (rehearser.folder / "started").exists()


def test_ctrl_c_keeps_every_finished_run_of_a_long_sweep(rehearser):
    command = rehearser.record_one_call("""
        if sys.argv[1] == "15":
            open(os.environ["REAL_FOLDER"] + "/waiting", "w").write("yes")
            import subprocess
            subprocess.run(["sleep", "600"])
    """)
    process = rehearser.start_rehearsal([*command, "{case}"], "--axis", "case=1..20")
    wait_for(rehearser.folder / "waiting")
    os.killpg(process.pid, signal.SIGINT)
    result = rehearser.result(process)

    assert (result.code, len(result.rows)) == (130, 14)
