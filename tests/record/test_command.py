"""The program keeps its behaviour, and the file is written safely."""

import json
import os
import signal
import subprocess
import sys
import time

import pytest
from recording import BROOKS, assert_complete


def wait_for_requests(recorder, count):
    deadline = time.monotonic() + 60
    while len(recorder.server.models) < count:
        assert time.monotonic() < deadline
        time.sleep(0.02)


def test_summary_has_the_cost_and_the_limits(recorder):
    result = recorder.run_cleanly(recorder.python("for number in range(3): ask(prompt=str(number))"))
    replay = subprocess.check_output([*BROOKS, "replay", recorder.output, "--format", "json", "-q"])

    first, *rest = result.stderr.splitlines()
    assert first.startswith("Recorded 3 calls in 3 tasks to run.jsonl: 1 at once, ")
    cost = float(first.rpartition("$")[2].rstrip("."))
    assert cost == pytest.approx(json.loads(replay)["summary"]["cost"], rel=0.05)
    assert rest == [
        "Your provider allows 500 requests and 200 k tokens a minute.",
        "To predict other numbers of workers: brooks sweep run.jsonl",
    ]


def test_program_keeps_its_input_output_and_arguments(recorder):
    command = recorder.python("ask(); print(sys.stdin.read(), sys.argv[1:]); print('own', file=sys.stderr)")
    result = recorder.run([*command, "--help", "-o", "--", "--format", "json"], stdin="typed")

    assert result.stdout == "typed ['--help', '-o', '--', '--format', 'json']\n"
    assert result.stderr.startswith("own\nRecorded 1 call in 1 task")


@pytest.mark.parametrize(("ending", "code"), [("sys.exit(7)", 7), ("1 / 0", 1), ("os.kill(os.getpid(), 9)", 137)])
def test_failing_program_keeps_its_exit_code_and_its_calls(recorder, ending, code):
    result = recorder.run(recorder.python(f"ask(); {ending}"))

    assert (result.code, len(result.rows)) == (code, 1)
    assert (result.rows[0]["exit_code"], result.rows[0]["run_rows"]) == (code, 1)
    assert "interrupted" not in result.rows[0]
    assert_complete(result.rows)


def test_ctrl_c_saves_the_calls_so_far(recorder):
    process = recorder.start(recorder.python("ask(); ask('hangs')"))
    wait_for_requests(recorder, 2)
    os.killpg(process.pid, signal.SIGINT)
    result = recorder.finish(process)

    assert result.code == 130
    assert [row["status"] for row in result.rows] == [200, "error_cancelled"]
    assert all(row["interrupted"] for row in result.rows)


@pytest.mark.parametrize("send", [os.kill, os.killpg])
@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM, signal.SIGHUP])
def test_program_gets_each_signal_once(recorder, send, number):
    source = f"""
        import signal, time
        received = []
        signal.signal({int(number)}, lambda *_: received.append(1))
        ask()
        while not received:
            time.sleep(0.02)
        time.sleep(0.4)
        sys.exit(40 + len(received))
    """
    process = recorder.start(recorder.python(source))
    wait_for_requests(recorder, 1)
    send(process.pid, number)
    result = recorder.finish(process)

    assert (result.code, len(result.rows)) == (41, 1)


def test_command_without_calls_fails_and_moves_the_earlier_file_aside(recorder):
    recorder.run_cleanly(recorder.python("ask()"))
    earlier = (recorder.folder / "run.jsonl").read_text()

    silent = recorder.run(recorder.python("pass"))
    assert silent.code == 2 and not (recorder.folder / "run.jsonl").exists()
    assert (recorder.folder / "run.jsonl.1").read_text() == earlier
    assert "run.jsonl is now run.jsonl.1" in silent.stderr and "The recorder was loaded" in silent.stderr

    isolated = recorder.run([sys.executable, "-I", recorder.python("ask()")[1]])
    assert isolated.code == 2
    assert "No Python or Node process loaded the recorder" in isolated.stderr

    assert recorder.run(["sh", "-c", "exit 9"]).code == 9
    assert recorder.run(["no-such-program"]).code == 127
    assert len(recorder.run(recorder.python("ask(); ask()")).rows) == 2


def test_other_file_is_refused_before_the_program_starts(recorder):
    recorder.output.write_text('{"mine": 1}\n')
    result = recorder.run(recorder.python("ask()"))

    assert (result.code, result.rows, recorder.server.models) == (2, [{"mine": 1}], [])
    assert "is not a recording" in result.stderr


def test_file_that_the_program_writes_is_not_replaced(recorder):
    result = recorder.run(recorder.python("""ask(); open("run.jsonl", "w").write('{"mine": 1}')"""))

    (saved,) = recorder.folder.glob("run-*.jsonl")
    assert (result.code, result.rows) == (2, [{"mine": 1}])
    assert saved.name in result.stderr
    assert_complete([json.loads(saved.read_text())])


def test_temporary_folder_is_private_and_holds_no_secret(recorder):
    source = """
        import pathlib
        ask(prompt="my SECRET plan is to say many more words than these")
        (folder,) = pathlib.Path(os.environ["TMPDIR"]).glob("brooks-*")
        events = "".join(file.read_text() for file in folder.glob("*.jsonl"))
        assert folder.stat().st_mode & 0o777 == 0o700
        assert '"call"' in events and "SECRET" not in events and "127.0.0.1" not in events
    """
    recorder.run_cleanly(recorder.python(source))


def test_broken_python_hook_is_counted_and_harmless(recorder):
    source = """
        ask()
        sys.modules["_brooks_record.content"].parse = None
        print(len(ask().split()), len(ask().split()))
    """
    result = recorder.run(recorder.python(source))

    assert (result.code, result.stdout, len(result.rows)) == (0, "16 16\n", 1)
    assert "warning: the recorder failed 2 times (TypeError in write)" in result.stderr


def test_broken_node_hook_is_counted_and_harmless(recorder):
    source = """
        await (await fetch(CHAT, post("first"))).json();
        BigUint64Array.from = null;
        console.log((await (await fetch(CHAT, post("second"))).json()).model);
    """
    result = recorder.run(recorder.node(source))

    assert (result.code, result.stdout, len(result.rows)) == (0, "second\n", 1)
    assert "warning: the recorder failed 1 time (TypeError in write)" in result.stderr


def test_library_that_cannot_be_hooked_is_named(recorder):
    (recorder.folder / "httpx.py").write_text("VERSION = 99")
    result = recorder.run(recorder.python("import httpx; ask(); print(httpx.VERSION)"))

    assert (result.code, result.stdout) == (0, "99\n")
    assert "warning: this version of httpx could not be hooked" in result.stderr


@pytest.mark.parametrize("python", [sys.executable, os.environ["BROOKS_OLDEST_PYTHON"]])
def test_existing_sitecustomize_and_path_stay(recorder, python):
    (recorder.folder / "own").mkdir()
    (recorder.folder / "own/sitecustomize.py").write_text("print('own start'); MARK = 1")
    recorder.environment["PYTHONPATH"] = os.pathsep.join(filter(None, ["own", os.environ.get("PYTHONPATH")]))
    command = recorder.python("import sitecustomize; ask(); print(sitecustomize.MARK, sys.path)", python)

    result = recorder.run_cleanly(command)
    plain = subprocess.check_output(command, cwd=recorder.folder, env=recorder.environment, text=True)
    assert result.stdout.endswith(plain) and plain.startswith("own start\n1 ")
    assert_complete(result.rows)


def test_existing_node_options_stay(recorder):
    (recorder.folder / "own.cjs").write_text("globalThis.mark = 1;")
    recorder.environment["NODE_OPTIONS"] = "--require ./own.cjs"
    result = recorder.run_cleanly(recorder.node("await (await fetch(CHAT, post('m'))).text(); console.log(mark);"))

    assert result.stdout == "1\n"
