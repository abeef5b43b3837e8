"""A rehearsal leaves no process behind, however it ends."""

import os
import resource
import signal
import subprocess
import time

import pytest
from recording import BROOKS, TIMEOUT_S
from rehearsing import REPLIES, Rehearser, is_running, wait_for

# Both children ignore SIGTERM. The daemon also has its own session, and none of the program's variables.
START_CHILDREN = """
    import pathlib, signal, subprocess, time
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
    folder = pathlib.Path(os.environ["REAL_FOLDER"])
    child = subprocess.Popen(["/bin/sleep", "600"])
    daemon = subprocess.Popen(["/bin/sleep", "600"], start_new_session=True, env={})
    (folder / "child").write_text(str(child.pid))
    (folder / "daemon").write_text(str(daemon.pid))
"""


def survivors(rehearser: Rehearser) -> list[str]:
    return [name for name in ("child", "daemon") if is_running(rehearser.folder / name)]


@pytest.mark.parametrize("code", [0, 3])
def test_children_end_with_their_program(rehearser: Rehearser, code: int) -> None:
    result = rehearser.rehearse(rehearser.record_one_call(f"{START_CHILDREN}\n    os._exit({code})"))

    assert result.code == (1 if code else 0), result.stderr
    assert survivors(rehearser) == []


# `timeout` sends SIGTERM twice: to its command, and to its process group.
@pytest.mark.parametrize("signals", [[signal.SIGINT] * 3, [signal.SIGTERM] * 2, [signal.SIGQUIT], [signal.SIGHUP]])
def test_signals_end_all_processes_and_remove_the_copy(rehearser: Rehearser, signals: list[signal.Signals]) -> None:
    process = rehearser.start_rehearsal(rehearser.record_one_call(f"{START_CHILDREN}\n    time.sleep(600)"))
    wait_for(rehearser.folder / "daemon")
    for number in signals:
        process.send_signal(number)
        time.sleep(0.1)

    assert rehearser.result(process).code == 130
    assert survivors(rehearser) == []


def test_program_ends_when_brooks_is_killed(rehearser: Rehearser) -> None:
    rehearser.record_one_call()
    process = rehearser.start_rehearsal(["sh", "-c", "trap '' TERM; sleep 600 & echo $! > $REAL_FOLDER/child; wait"])
    wait_for(rehearser.folder / "child")
    os.killpg(process.pid, signal.SIGKILL)
    process.communicate()

    deadline = time.monotonic() + TIMEOUT_S
    while is_running(rehearser.folder / "child"):
        assert time.monotonic() < deadline
        time.sleep(0.02)


def test_server_of_the_preparation_lives_for_one_run(rehearser: Rehearser) -> None:
    command = rehearser.record_one_call("os.kill(int(open(os.environ['REAL_FOLDER'] + '/child').read()), 0)")
    result = rehearser.rehearse(command, "--prepare", "sleep 600 & echo $! > $REAL_FOLDER/child")

    assert result.code == 0, result.stderr
    assert not is_running(rehearser.folder / "child")


def test_program_sees_that_its_daemon_has_ended(rehearser: Rehearser) -> None:
    command = rehearser.record_one_call("""
        import subprocess, time
        daemon = int(subprocess.check_output("sleep 0.1 & echo $!", shell=True))
        while os.path.exists(f"/proc/{daemon}"):
            time.sleep(0.02)
    """)

    assert rehearser.rehearse(command).code == 0


def rehearse_after(rehearser: Rehearser, line: str, command: list[str]) -> None:
    """Runs a line in the shell that then becomes brooks."""
    words = ["sh", "-c", f'{line}\nexec "$@"', "sh", *BROOKS, "rehearse", REPLIES, "-n", "1,1", "--", *command]
    subprocess.run(words, cwd=rehearser.folder, env=rehearser.environment, check=True, timeout=TIMEOUT_S)


def test_background_job_of_the_users_shell_is_left_alone(rehearser: Rehearser) -> None:
    rehearse_after(rehearser, "sleep 600 & echo $! > job", rehearser.record_one_call())

    assert is_running(rehearser.folder / "job")
    os.kill(int((rehearser.folder / "job").read_text()), signal.SIGKILL)


def test_only_brooks_gets_a_higher_limit_of_open_files(rehearser: Rehearser) -> None:
    _, hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)
    command = rehearser.record_one_call(f"""
        import resource
        assert resource.getrlimit(resource.RLIMIT_NOFILE) == (48, {hard_limit})
        assert resource.prlimit(os.getppid(), resource.RLIMIT_NOFILE) == ({hard_limit}, {hard_limit})
    """)
    rehearse_after(rehearser, "ulimit -S -n 48", command)
