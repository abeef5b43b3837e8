"""A run that starts slowly by chance is made again. The programs sleep for an hour, which the virtual clock skips."""

import sys

import pytest

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="the virtual clock needs Linux")

HOUR = 3600
PROGRAM = """
    import time
    size = int(sys.argv[1])
    with open(os.environ["REAL_FOLDER"] + "/starts", "a+") as starts:
        print(size, file=starts)
        starts.seek(0)
        earlier = [int(word) for word in starts.read().split()][:-1]
    time.sleep({seconds})
    for number in range({calls}):
        ask()
"""


def program(rehearser, seconds, calls="2"):
    rehearser.record_one_call()
    # Half an hour for every run keeps the machine's own noise far below the margin.
    return [*rehearser.python(PROGRAM.format(seconds=f"{HOUR} * (0.5 + ({seconds}))", calls=calls)), "{n}"]


def starts(rehearser):
    return [int(word) for word in (rehearser.folder / "starts").read_text().split()]


def added_hours(result):
    assert result.code == 0, result.stderr
    return list({row["size"]: int(row["run_s"] // HOUR) for row in result.rows}.items())


@pytest.mark.parametrize("slow_run, slow_size", [(0, 2), (2, 8)])
def test_slow_start_is_replaced_by_its_repeat(rehearser, slow_run, slow_size):
    result = rehearser.rehearse(program(rehearser, f"len(earlier) == {slow_run}"), sizes="2,4,8")

    assert added_hours(result) == [(2, 0), (4, 0), (8, 0)]
    assert starts(rehearser) == [2, 4, 8, slow_size]
    assert len(result.rows) == 6
    assert f"Rehearsing size {slow_size} again" in result.stderr


def test_repeat_that_is_faster_but_still_slow_is_repeated(rehearser):
    result = rehearser.rehearse(program(rehearser, "[0, 4, 2, 0][len(earlier)]"), sizes="2,4")

    assert added_hours(result) == [(2, 0), (4, 0)]
    assert starts(rehearser) == [2, 4, 4, 4]


def test_start_up_that_grows_with_the_size_stays_and_costs_one_repeat(rehearser):
    result = rehearser.rehearse(program(rehearser, "size"), sizes="2,4,8")

    assert added_hours(result) == [(2, 2), (4, 4), (8, 8)]
    assert starts(rehearser) == [2, 4, 8, 4]


def test_equal_starts_are_not_repeated(rehearser):
    result = rehearser.rehearse(program(rehearser, "1"), sizes="2,4")

    assert added_hours(result) == [(2, 1), (4, 1)]
    assert starts(rehearser) == [2, 4]


def test_processor_time_counts_the_computing_of_its_own_run_and_no_waiting(rehearser):
    rehearser.record_one_call()
    source = """
    import time
    time.sleep(3600)
    while time.process_time() < 3 and sys.argv[1] == "2":
        pass
    ask()
    """

    result = rehearser.rehearse([*rehearser.python(source), "{n}"], sizes="2,4")

    computing, waiting = (row["run_cpu_s"] for row in result.rows)
    assert 0 < waiting < 3 <= computing < HOUR, result.stderr


@pytest.mark.parametrize("calls_of_repeat", [0, 1])
def test_repeat_with_fewer_calls_does_not_replace_its_run(rehearser, calls_of_repeat):
    command = program(rehearser, "not earlier", calls=f"{calls_of_repeat} if size in earlier else 2")

    result = rehearser.rehearse(command, sizes="2,4")

    assert added_hours(result) == [(2, 1), (4, 0)]
    assert starts(rehearser) == [2, 4, 2]
    assert len(result.rows) == 4


def test_nothing_is_repeated_if_tools_may_reach_other_machines(rehearser):
    result = rehearser.rehearse(program(rehearser, "not earlier"), "--allow-network", "--clock", "virtual", sizes="2,4")

    assert added_hours(result) == [(2, 1), (4, 0)]
    assert starts(rehearser) == [2, 4]
