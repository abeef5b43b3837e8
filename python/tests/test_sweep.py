import csv
import importlib
import io
import os
import pickle
import signal
import subprocess
import sys
import threading
import time

import pytest

import brooks

SMALL = dict(agents=range(1, 7), architecture=["preassigned", "self_claim"], reps=20)


def test_the_rows_are_those_of_the_command_line(command):
    table = brooks.sweep("hello", **SMALL)
    told = command("sweep", "hello", "-n", "1..6", "-a", "preassigned,self_claim", "-r", "20", "--format", "csv")
    wanted = list(csv.DictReader(io.StringIO(told.stdout)))
    assert table.columns == list(wanted[0])
    assert len(table) == len(wanted) == 12
    for row, other in zip(table.rows(), wanted):
        for name, value in row.items():
            said = other[name]
            assert (value is None and said == "") or value == type(value)(said), name


def test_files_are_those_of_the_command_line_byte_by_byte(command, mine, tmp_path):
    told = command("sweep", mine, "-o", tmp_path / "out", cwd=tmp_path)
    assert told.returncode == 0, told.stderr
    parts = [brooks.sweep(mine, shard=(index, 3)) for index in range(3)]
    table = brooks.merge(parts)
    for name, write in (("sweep.csv", table.to_csv), ("sweep.parquet", table.to_parquet)):
        write(tmp_path / name)
        assert (tmp_path / name).read_bytes() == (tmp_path / "out" / name).read_bytes()
    with pytest.raises(OSError, match="nowhere"):
        table.to_csv(tmp_path / "nowhere" / "x.csv")


def test_precision_design_and_independence_are_those_of_the_command_line(command, tmp_path):
    cases = [
        (dict(agents=[1, 2, 4], precision="2%"), ("-n", "1,2,4", "--precision", "2%")),
        (dict(agents=[1, 2, 4], precision=0.02), ("-n", "1,2,4", "--precision", "0.02")),
        (dict(agents="1..64", design="lhs:9", reps=5), ("-n", "1..64", "--design", "lhs:9", "-r", "5")),
        (dict(agents="1..3", independent=True, reps=5), ("-n", "1..3", "--independent", "-r", "5")),
    ]
    for number, (options, words) in enumerate(cases):
        told = command("sweep", "hello", *words, "-a", "self_claim", "-o", tmp_path / str(number))
        assert told.returncode == 0, told.stderr
        table = brooks.sweep("hello", architecture="self_claim", **options)
        table.to_parquet(tmp_path / "here")
        assert (tmp_path / "here").read_bytes() == (tmp_path / str(number) / "sweep.parquet").read_bytes(), options
        parts = [brooks.sweep("hello", architecture="self_claim", shard=(i, 2), **options) for i in range(2)]
        assert brooks.merge(parts).rows() == table.rows()


def test_any_split_and_any_threads_give_the_same(mine):
    whole = brooks.sweep(mine)
    assert len(whole) == whole.points == 6
    for threads in (1, 2):
        assert brooks.sweep(mine, threads=threads).rows() == whole.rows()
    for count in (1, 3, 7):
        parts = [brooks.sweep(mine, shard=(index, count)) for index in range(count)]
        assert sum(map(len, parts)) == 6
        merged = brooks.merge([pickle.loads(pickle.dumps(part)) for part in reversed(parts)])
        assert merged.digest == whole.digest
        assert merged.rows() == whole.rows()
        assert merged.numbers == list(range(6))


def test_a_longer_sweep_leaves_every_point_in_its_shard():
    place = {}
    for most in (8, 16):
        for index in range(4):
            part = brooks.sweep("hello", agents=range(1, most + 1), reps=1, shard=(index, 4))
            for point in zip(part["architecture"], part["agents"]):
                assert place.setdefault(point, index) == index
    assert len(set(place.values())) > 1


def test_what_does_not_belong_together_is_not_merged(mine):
    first, second = (brooks.sweep(mine, shard=(index, 2)) for index in range(2))
    assert len(first) and len(second)
    with pytest.raises(ValueError, match=f"{len(second)} of 6 points are missing: "):
        brooks.merge([first])
    # What was run twice and came to the same does no harm.
    assert brooks.merge([first, second, first]).rows() == brooks.sweep(mine).rows()
    with pytest.raises(ValueError, match="parts 0 and 1 belong to different sweeps: seed 9 there, 1 here"):
        brooks.merge([first, brooks.sweep(mine, seed=9, shard=(1, 2))])
    with pytest.raises(ValueError, match="to different sweeps: replications 7 there, 30 here"):
        brooks.merge([first, brooks.sweep(mine, reps=7, shard=(1, 2))])
    (mine.parent / "pace.yaml").write_text("base: plain\nlatency: lognormal(mean=5s, cv=0.5)\n")
    with pytest.raises(ValueError, match="a file that the scenario names"):
        brooks.merge([first, brooks.sweep(mine, shard=(1, 2))])
    with pytest.raises(ValueError, match="nothing to merge"):
        brooks.merge([])
    with pytest.raises(ValueError, match=r"shard=\(3, 3\)"):
        brooks.sweep(mine, shard=(3, 3))


def test_axes_settings_and_mistakes():
    table = brooks.sweep("hello", agents=2, axes={"team.profile.error_rate": [0, 0.2]}, architecture="self_claim", reps=5)
    assert table["team.profile.error_rate"] == ["0", "0.2"]
    assert table["agents"] == [2, 2]
    # A value that is set where the scenario has an axis takes the place of the axis.
    assert set(brooks.sweep("hello", set={"agents": 3}, reps=2)["agents"]) == {3}
    with pytest.raises(brooks.ScenarioError):
        brooks.sweep("hello", agents=[1, -2], reps=2)
    # A value with a comma is one value.
    paces = ["2s", "lognormal(mean=4s, cv=0.5)"]
    table = brooks.sweep("hello", agents=2, architecture="solo", reps=2, axes={"team.profile.latency": paces})
    assert table["team.profile.latency"] == paces
    for wrong, match in [
        (dict(reps=0), "reps=0: expected at least 1"),
        (dict(reps=5, precision=0.1), "expected one of them"),
        (dict(precision=2), '"2": expected a fraction above 0 %'),
        (dict(precision="2%", max_reps=3), "max_reps=3: expected at least 10"),
        (dict(design="cube:8"), "design=cube:8: expected grid, lhs:K or sobol:K"),
        (dict(agents=[]), "agents: no values"),
        (dict(reps=-4), "reps=-4: expected at least 1"),
        (dict(threads=-1), "threads=-1: expected at least 1"),
        (dict(threads=10**6), "threads=1000000: expected at most 1024"),
        (dict(shard=(3, 3)), r"shard=\(3, 3\): expected the index of a shard"),
    ]:
        with pytest.raises(ValueError, match=match):
            brooks.sweep("hello", **wrong)
    for wrong, match in [
        (dict(reps="many"), "reps='many': expected a whole number of at least 1"),
        (dict(reps=2.5), "reps=2.5: expected a whole number"),
        (dict(threads="two"), "threads='two': expected a whole number"),
        (dict(shard=3), "shard=3: expected the index of a shard"),
    ]:
        with pytest.raises(TypeError, match=match):
            brooks.sweep("hello", **wrong)


def test_what_is_wrong_on_an_axis_is_told_as_the_command_line_tells_it(command):
    told = command("sweep", "hello", "-n", "1,-2,x")
    with pytest.raises(brooks.ScenarioError) as raised:
        brooks.sweep("hello", agents=[1, -2, "x"])
    assert told.returncode == 2
    assert str(raised.value) == told.stderr.strip()
    assert len(raised.value.problems) == 2
    told = command("sweep", "hello", "-a", "self_claim,solitaire")
    with pytest.raises(brooks.ScenarioError, match="solitaire") as raised:
        brooks.sweep("hello", architecture=["self_claim", "solitaire"])
    assert str(raised.value) == told.stderr.strip()


def test_without_pandas_or_ray_it_says_what_to_do(monkeypatch):
    table = brooks.sweep("hello", agents=2, reps=2)
    monkeypatch.setitem(sys.modules, "pandas", None)
    with pytest.raises(ModuleNotFoundError, match="pip install pandas"):
        table.to_pandas()
    monkeypatch.setitem(sys.modules, "ray", None)
    monkeypatch.delitem(sys.modules, "brooks.ray", raising=False)
    with pytest.raises(ModuleNotFoundError, match="pip install ray"):
        importlib.import_module("brooks.ray")


def test_a_prepared_sweep_travels(mine):
    prepared = brooks.prepare(mine, reps=3, design="sobol:4")
    wanted = prepared.run(None, 1, None)
    assert (prepared.points, prepared.reps, len(wanted)) == (4, 3, 4)
    sent = pickle.dumps(prepared)
    mine.unlink()
    assert pickle.loads(sent).run(None, 2, None).rows() == wanted.rows()


def test_pandas_and_arrow_read_it():
    table = brooks.sweep("hello", **SMALL)
    pandas = pytest.importorskip("pandas")
    frame = table.to_pandas()
    assert isinstance(frame, pandas.DataFrame)
    assert list(frame.columns) == table.columns
    assert frame["agents"].dtype == "int64"
    assert frame["makespan_s.mean"].tolist() == table["makespan_s.mean"]
    pyarrow = pytest.importorskip("pyarrow")
    arrow = pyarrow.table(table)
    assert arrow.column_names == table.columns
    assert arrow.to_pylist() == table.rows()
    assert arrow.schema.field("agents").type == pyarrow.int64()
    assert not arrow.schema.field("digest").nullable
    assert arrow.schema.metadata[b"brooks.digest"].decode() == table.digest
    # The second reader gets a stream of its own.
    assert pyarrow.table(table).equals(arrow)
    # One run has no interval: nothing, not infinity.
    assert pyarrow.table(brooks.sweep("hello", agents=2, reps=1))["makespan_s.ci95_low"].null_count > 0


def test_other_threads_go_on_meanwhile():
    ticks, ended = [], threading.Event()

    def tick():
        while not ended.wait(0.005):
            ticks.append(time.perf_counter())

    ticker = threading.Thread(target=tick)
    ticker.start()
    started = time.perf_counter()
    brooks.sweep("bench", agents=4, reps=50_000, threads=1)
    took = time.perf_counter() - started
    ended.set()
    ticker.join()
    # With the GIL held there would be none. The Python code before and after the sweep could let one through.
    assert any(started + took / 4 < tick < started + took * 3 / 4 for tick in ticks)


def test_progress_is_told_and_can_end_the_sweep():
    told = []
    brooks.sweep("hello", reps=50, progress=lambda done, runs: told.append((done, runs)))
    done, runs = told[-1]
    assert done == runs

    class Enough(Exception):
        pass

    def enough(done, runs):
        raise Enough

    started = time.process_time()
    with pytest.raises(Enough):
        brooks.sweep("bench", agents=4, reps=50_000_000, progress=enough)
    assert time.process_time() - started < 30 * os.cpu_count()


@pytest.mark.skipif(os.name == "nt", reason="signals of POSIX")
def test_ctrl_c_ends_a_sweep():
    # A shell's background jobs, and whatever they start, ignore Ctrl-C unless they ask for it.
    listen = "import signal; signal.signal(signal.SIGINT, signal.default_int_handler)"
    code = f"{listen}; import brooks; print('on', flush=True); brooks.sweep('bench', agents=4, reps=100_000_000)"
    child = subprocess.Popen([sys.executable, "-c", code], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    try:
        assert child.stdout.readline() == "on\n"
        time.sleep(1)
        child.send_signal(signal.SIGINT)
        _, told = child.communicate(timeout=60)
    finally:
        child.kill()
    assert "KeyboardInterrupt" in told
    assert "panicked" not in told
    assert child.returncode in (-signal.SIGINT, 130)


@pytest.mark.skipif(not hasattr(os, "fork"), reason="fork")
def test_a_forked_child_can_sweep_too():
    wanted = brooks.sweep("hello", **SMALL).digest
    child = os.fork()
    if child == 0:
        os._exit(0 if brooks.sweep("hello", **SMALL).digest == wanted else 1)
    assert os.waitpid(child, 0)[1] == 0


def test_summary_names_the_law_and_survives_pickling():
    table = brooks.sweep("gustafson")
    summary = table.summary()
    assert summary["fixed"] is None
    assert summary["scaled"]["laws"][0]["shapes"] == {"gustafson": 1}
    assert pickle.loads(pickle.dumps(table)).summary() == summary


def test_the_speedup_stack_adds_up() -> None:
    largest = brooks.sweep("lessons/stack").summary()["speedup_stacks"][0]["sizes"][-1]
    assert largest["law"] == pytest.approx(4)
    assert largest["speedup"] + sum(largest["lost"].values()) == pytest.approx(4)
    assert max(largest["lost"], key=largest["lost"].get) == "conflicts"
