"""What a careless or hostile caller does: wrong types, huge tables, threads, forks, Ctrl-C."""

import concurrent.futures
import multiprocessing
import os
import signal
import threading
import time

import pytest

import brooks

SWEEP = {"agents": "1..4", "architecture": "self_claim", "reps": 50}
WRONG = [None, True, -1, 2**70, 0.5, float("nan"), "", "\x00", "\ud800", "x" * 100_000, b"bytes", [], [[]], {}, {"a": None}, object()]
# A panic is no Exception: none of these catches it.
EXPECTED = (TypeError, ValueError, OverflowError, OSError, brooks.InputError)


def tried(call):
    """Calls and returns the exception; anything but an expected one fails the test."""
    try:
        call()
    except EXPECTED as error:
        return error
    return None


def test_wrong_values_are_errors_and_never_panics():
    keys = ["agents", "architecture", "seed", "replication", "set", "consistency", "workload", "limits.calls"]
    for value in WRONG:
        tried(lambda: brooks.load(value))
        assert tried(lambda: brooks.sweep(value, reps=1)) is not None, repr(value)[:50]
        for key in keys:
            tried(lambda: brooks.simulate("hello", **{key: value}))
        for key in ["agents", "architecture", "axes", "precision", "max_reps", "design", "reps", "shard", "threads"]:
            if not (key == "max_reps" and value == 2**70):
                tried(lambda: brooks.prepare("hello", **{key: value}) if key not in ("shard", "threads") else
                      brooks.sweep("hello", agents=1, architecture="solo", reps=1, **{key: value}))
        for key in ["x", "y", "kind", "by", "weight", "error", "law", "predict", "seed", "resamples"]:
            table = {"n": [1, 2, 3, 4], "time": [9, 5, 4, 3]}
            tried(lambda: brooks.fit(table, **{"resamples": 10, **{key: value}}))
        tried(lambda: brooks.fit(value, resamples=10))
        tried(lambda: brooks.merge(value))


def test_a_huge_table_is_read_or_refused():
    size = 100_000
    rows = {"n": [1 + row % 8 for row in range(size)], "time": [10 / (1 + row % 8) + row % 7 for row in range(size)]}
    assert brooks.fit(rows, resamples=10)["command"]
    error = tried(lambda: brooks.fit({f"column {number}": [1, 2, 3] for number in range(20_000)}))
    assert isinstance(error, brooks.TableError)


def test_threads_share_a_scenario():
    scenario = brooks.load("hello")
    alone = brooks.sweep(scenario, **SWEEP)
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        tables = list(pool.map(lambda _: brooks.sweep(scenario, threads=2, **SWEEP), range(16)))
        runs = list(pool.map(lambda _: brooks.simulate(scenario, agents=3)["digest"], range(16)))
    assert {table.digest for table in tables} == {alone.digest}
    assert len(set(runs)) == 1


def summary():
    return brooks.sweep("hello", agents="1..6", reps=5).summary()


def digests(results):
    assert summary()["fixed"]
    assert brooks.prepare("hello").runs() > 0
    results.put((brooks.sweep("hello", **SWEEP).digest, brooks.simulate("hello", agents=3)["digest"]))


@pytest.mark.skipif("fork" not in multiprocessing.get_all_start_methods(), reason="no fork")
@pytest.mark.filterwarnings("ignore:.*fork.*:DeprecationWarning")
def test_a_forked_process_computes_the_same():
    # No call may leave a global thread pool behind, whose threads a child would lack.
    summary()
    brooks.prepare("hello").runs()
    expected = (brooks.sweep("hello", **SWEEP).digest, brooks.simulate("hello", agents=3)["digest"])
    context = multiprocessing.get_context("fork")
    results = context.SimpleQueue()
    children = [context.Process(target=digests, args=(results,)) for _ in range(2)]
    for child in children:
        child.start()
    for child in children:
        child.join(60)
        hangs = child.is_alive()
        if hangs:
            child.kill()
        assert not hangs and child.exitcode == 0
    assert [results.get() for _ in children] == [expected] * 2


def test_ctrl_c_ends_a_long_sweep_at_once():
    # Where the tests run in the background, Python leaves the signal ignored.
    before = signal.signal(signal.SIGINT, signal.default_int_handler)
    timer = threading.Timer(1, lambda: os.kill(os.getpid(), signal.SIGINT))
    timer.start()
    start = time.process_time()
    try:
        # Minutes without the signal, so that a failure ends as well.
        with pytest.raises(KeyboardInterrupt):
            brooks.sweep("bench", reps=20_000_000, agents=[4], architecture="self_claim")
    finally:
        signal.signal(signal.SIGINT, before)
    assert time.process_time() - start < 20 * os.cpu_count()
    # Nothing is left behind that would disturb the next call.
    assert brooks.sweep("hello", **SWEEP).digest == brooks.sweep("hello", **SWEEP).digest
