"""The virtual clock. The programs wait for hours, so a test runs into its timeout if the clock does not jump."""

from __future__ import annotations

import os
import sys
import textwrap

import pytest
from recording import Result
from rehearsing import Rehearser, messages, span

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="the virtual clock needs Linux")

HOUR = 3600
CALL_S = 5
# Under a flowing clock, real time passes while a program computes, which takes seconds on a busy machine.
SLACK_S = 60

PYTHON_IMPORTS = """
import asyncio, datetime, multiprocessing, queue, select, signal, sqlite3, subprocess, threading, time
from concurrent.futures import ThreadPoolExecutor
"""
NODE_IMPORTS = """
import { execFileSync, execSync } from "node:child_process";
import fs from "node:fs";
import http from "node:http";
import { setInterval as every, setTimeout as pause } from "node:timers/promises";
import vm from "node:vm";
const ask = async () => (await fetch(CHAT, post("gpt-4o-mini"))).json();
"""


def python(rehearser: Rehearser, source: str, interpreter: str = sys.executable) -> list[str]:
    """Records one call, and returns a program that runs `source` between two calls."""
    rehearser.record_one_call()
    rehearser.set_call_times(CALL_S)
    return rehearser.python(f"{PYTHON_IMPORTS}ask()\n{textwrap.dedent(source)}\nask()\n", interpreter)


def node(rehearser: Rehearser, source: str) -> list[str]:
    rehearser.record_one_call()
    rehearser.set_call_times(CALL_S)
    return rehearser.node(f"{NODE_IMPORTS}await ask();\n{textwrap.dedent(source)}\nawait ask();\n")


def assert_skipped(result: Result, seconds: float, calls: int = 2) -> None:
    """Checks that the run is exact, and has waited for these seconds besides its calls."""
    assert span(result) == seconds + calls * CALL_S
    assert {(row["clock"], row["exact"]) for row in result.rows} == {("virtual", True)}, result.stderr


def assert_flowed(result: Result, seconds: float, reason: str) -> None:
    assert seconds + 2 * CALL_S <= span(result) < seconds + SLACK_S
    assert {(row["clock"], row["exact"]) for row in result.rows} == {("virtual", False)}
    assert "not exact" in messages(result) and reason in messages(result), result.stderr


def assert_real(result: Result, reason: str) -> None:
    assert result.code == 0, result.stderr
    assert {(row["clock"], row["exact"]) for row in result.rows} == {("real", False)}
    assert messages(result).count(reason) == 1, result.stderr


def rehearse_briefly(rehearser: Rehearser, command: list[str], *options: str) -> Result:
    """Shortens the calls, because they will take real time."""
    rehearser.set_call_times(0.1)
    return rehearser.rehearse(command, *options)


def test_replies_are_not_awaited(rehearser: Rehearser) -> None:
    [recorded] = rehearser.record(rehearser.python("ask()")).rows
    command = [*rehearser.python("for _ in range(int(sys.argv[1])): ask()"), "{n}"]
    result = rehearser.rehearse(command, "--call-time", "100x", sizes="4,64")

    assert result.code == 0 and "The rehearsal took" in result.stderr, result.stderr
    assert len(result.rows) == 68
    for row in result.rows:
        assert row["clock"] == "virtual"
        assert row["duration_s"] == pytest.approx(100 * recorded["duration_s"], abs=0.02)


PYTHON_WAITS = {
    "sleep": "time.sleep(3600)",
    "event": "assert not threading.Event().wait(3600)",
    "timer": """
        done = threading.Event()
        threading.Timer(3600, done.set).start()
        assert done.wait(7200)
    """,
    "join": """
        threads = [threading.Thread(target=time.sleep, args=[hours * 3600], daemon=True) for hours in (1, 9)]
        for thread in threads: thread.start()
        threads[1].join(1800)
        threads[0].join(7200)
        assert [thread.is_alive() for thread in threads] == [False, True]
    """,
    "queue": """
        try: queue.Queue().get(timeout=3600)
        except queue.Empty: pass
    """,
    "pool": "with ThreadPoolExecutor(3) as pool: list(pool.map(time.sleep, [1200] * 9))",
    "asyncio": """
        async def main():
            await asyncio.gather(asyncio.sleep(1800), asyncio.sleep(900))
            try: await asyncio.wait_for(asyncio.sleep(9999), 1800)
            except asyncio.TimeoutError: pass
        asyncio.run(main())
    """,
    "forked pool": "with multiprocessing.get_context('fork').Pool(2) as pool: pool.map(time.sleep, [1800] * 4, 1)",
    "child": "subprocess.run([sys.executable, '-c', 'import time; time.sleep(3600)'], capture_output=True)",
    "child with a timeout": """
        subprocess.run([sys.executable, "-c", "import time; time.sleep(1800)"], timeout=9999)
        try: subprocess.run([sys.executable, "-c", "import time; time.sleep(9999)"], timeout=1800)
        except subprocess.TimeoutExpired: pass
    """,
    "select": "assert select.select([os.pipe()[0]], [], [], 3600) == ([], [], [])",
    "timeless tools": """
        script = "cat <<'END' > notes\\ndate\\nEND\\nls -la | grep notes; find . -name notes"
        subprocess.run(script, shell=True, timeout=30)
        time.sleep(3600)
    """,
    "short sleeps": """
        for _ in range(100): time.sleep(0.0001)
        time.sleep(0)
        time.sleep(3599.99)
    """,
}


@pytest.mark.parametrize("name", PYTHON_WAITS)
def test_python_wait_is_skipped(rehearser: Rehearser, name: str) -> None:
    assert_skipped(rehearser.rehearse(python(rehearser, PYTHON_WAITS[name])), HOUR)


def test_own_limiter_paces_the_calls(rehearser: Rehearser) -> None:
    source = """
        lock, starts = threading.Lock(), [time.monotonic()]
        def work(_):
            with lock:
                time.sleep(max(0, starts[-1] + 600 - time.monotonic()))
                starts.append(time.monotonic())
            ask()
        with ThreadPoolExecutor(4) as pool: list(pool.map(work, range(6)))
    """
    assert_skipped(rehearser.rehearse(python(rehearser, source)), HOUR, calls=3)


PYTHON_CLOCKS = """
    import calendar
    database = sqlite3.connect(":memory:")
    database.execute("create table log (at default current_timestamp)")
    def stored():
        database.execute("insert into log default values")
        return int(database.execute("select strftime('%s', max(at)) from log").fetchone()[0])
    class Limiter:
        now = time.time
    clocks = [
        Limiter().now, time.monotonic, time.perf_counter, lambda: time.time_ns() / 1e9, stored,
        lambda: time.clock_gettime(time.CLOCK_BOOTTIME), lambda: os.times().elapsed,
        lambda: calendar.timegm(time.gmtime()), lambda: int(time.strftime("%s")),
        lambda: datetime.datetime.now(datetime.timezone.utc).timestamp(),
        lambda: datetime.datetime.today().timestamp(),
        lambda: database.execute("select julianday('now') * 86400").fetchone()[0],
    ]
    before = [clock() for clock in clocks]
    time.sleep(3600)
    passed = [clock() - start for clock, start in zip(clocks, before)]
    assert all(abs(seconds - 3600) < 0.01 for seconds in passed), passed
    today = datetime.date.today()
    time.sleep(48 * 3600)
    assert (datetime.date.today() - today).days == 2
    assert time.clock_gettime(time.CLOCK_PROCESS_CPUTIME_ID) < 3600
    assert type(datetime.datetime.now()) is datetime.datetime
    assert database.execute("select date('2020-02-28', '+1 day'), date('never')").fetchone() == ("2020-02-29", None)
"""


def test_python_clocks_agree(rehearser: Rehearser) -> None:
    assert_skipped(rehearser.rehearse(python(rehearser, PYTHON_CLOCKS)), 49 * HOUR)


def test_oldest_python_has_the_clock(rehearser: Rehearser) -> None:
    command = python(rehearser, PYTHON_CLOCKS, os.environ["BROOKS_OLDEST_PYTHON"])
    assert_skipped(rehearser.rehearse(command), 49 * HOUR)


def test_oldest_python_does_not_poll_for_a_child(rehearser: Rehearser) -> None:
    command = python(rehearser, PYTHON_WAITS["child with a timeout"], os.environ["BROOKS_OLDEST_PYTHON"])
    assert_skipped(rehearser.rehearse(command), HOUR)


def test_readings_increase_while_the_clock_stands(rehearser: Rehearser) -> None:
    source = """
        assert round(time.time()) % 60 == 5
        for clock in (time.time, time.monotonic, time.perf_counter, datetime.datetime.now):
            assert clock() < clock()
        started = time.monotonic()
        time.sleep(3600)
        assert time.monotonic() - started >= 3600
    """
    assert_skipped(rehearser.rehearse(python(rehearser, source)), HOUR)


def test_client_timeout_fires_in_virtual_time(rehearser: Rehearser) -> None:
    rehearser.record_one_call()
    source = """
        try: urllib.request.urlopen(CHAT, json.dumps(body("gpt-4o-mini")).encode(), timeout=5)
        except OSError: ask()
        else: sys.exit(1)
    """
    result = rehearser.rehearse(rehearser.python(source), "--call-time", "100x")
    assert result.code == 0, result.stderr
    assert [row["status"] for row in result.rows] == ["error", 200]
    assert result.rows[0]["duration_s"] == 5


def test_launcher_and_filter_allow_jumps(rehearser: Rehearser) -> None:
    interpreter, script = python(rehearser, "time.sleep(3600)")
    assert_skipped(rehearser.rehearse(["sh", "-c", f"{interpreter} {script} | cat; true"]), HOUR)


def test_daemon_that_outlives_the_program_adds_no_time(rehearser: Rehearser) -> None:
    source = "subprocess.Popen([sys.executable, '-c', 'import time; time.sleep(86400)'])\ntime.sleep(3600)"
    assert_skipped(rehearser.rehearse(python(rehearser, source)), HOUR)


def test_wait_without_a_hook_passes_really(rehearser: Rehearser) -> None:
    source = """
        threading.Thread(target=time.sleep, args=[3600], daemon=True).start()
        lock = threading.Lock()
        lock.acquire()
        end = time.monotonic() + 2
        while time.monotonic() < end: lock.acquire(timeout=0.1)
    """
    assert_flowed(rehearser.rehearse(python(rehearser, source)), 2, "whose end brooks cannot see")


def test_slow_tool_takes_its_real_time(rehearser: Rehearser) -> None:
    result = rehearser.rehearse(python(rehearser, "subprocess.run(['sleep', '3'])"))
    assert_flowed(result, 2.5, "`sleep` was running")


def test_long_computing_counts_and_the_later_waits_are_still_skipped(rehearser: Rehearser) -> None:
    source = """
        end = time.process_time() + 2
        while time.process_time() < end: pass
        time.sleep(3600)
    """
    assert_flowed(rehearser.rehearse(python(rehearser, source)), HOUR + 1.9, "computes too long")


def test_loop_that_reads_the_clock_ends(rehearser: Rehearser) -> None:
    # An hour has passed, so the allowance for computing is over a minute.
    source = """
        time.sleep(3600)
        end = time.monotonic() + 1
        while time.monotonic() < end: pass
    """
    assert_flowed(rehearser.rehearse(python(rehearser, source)), HOUR + 1, "reads the clock in a loop")


def test_clock_waits_for_bytes_in_flight(rehearser: Rehearser) -> None:
    source = """
        import http.client, socket
        threading.Thread(target=time.sleep, args=[3600], daemon=True).start()
        connect = socket.create_connection
        def corked(*arguments):
            connection = connect(*arguments)
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 1)
            return connection
        socket.create_connection = corked
    """
    assert_skipped(rehearser.rehearse(python(rehearser, source)), 0)


# Each program asserts that the other clock has kept up with its own.
PYTHON_CONTACTS = {
    "reads the time of a file": "open('token', 'w').close(); other = os.path.getmtime('token')",
    "runs `date`": "other = float(subprocess.check_output(['date', '+%s.%N']))",
    "runs `python": """
        other = float(subprocess.check_output([sys.executable, "-Ic", "import time; print(time.time())"]))
    """,
    "uses ctypes": "import ctypes; other = ctypes.CDLL(None).time(None) + 1",
    "uses sqlite3": """
        database = sqlite3.Connection(":memory:")
        other = database.execute("select (julianday('now') - 2440587.5) * 86400").fetchone()[0]
    """,
    "talks to another server": """
        import socket
        server = socket.create_server(("127.0.0.1", 0))
        socket.create_connection(server.getsockname())
        other = now
    """,
    "sets an alarm": "signal.alarm(600); other = now",
}


@pytest.mark.parametrize("reason", PYTHON_CONTACTS)
def test_python_contact_restarts_the_run_in_real_time(rehearser: Rehearser, reason: str) -> None:
    source = f"time.sleep(1)\nnow = time.time()\n{textwrap.dedent(PYTHON_CONTACTS[reason])}\nassert other > now - 0.1"
    assert_real(rehearse_briefly(rehearser, python(rehearser, source)), reason)


def test_server_gets_no_request_from_the_run_that_starts_again(rehearser: Rehearser) -> None:
    command = python(rehearser, "urllib.request.urlopen(URL + '/tool', b'{}').read()")
    rehearser.set_call_times(0.1)
    result = rehearser.result(rehearser.start_rehearsal(["env", "no_proxy=*", *command]))
    assert_real(result, "another server")
    assert rehearser.provider.connections == 1


def test_time_machine_gets_the_real_clock(rehearser: Rehearser) -> None:
    source = """
        import time_machine
        with time_machine.travel(datetime.datetime(2020, 1, 1)): assert datetime.datetime.now().year == 2020
    """
    assert_real(rehearse_briefly(rehearser, python(rehearser, source)), "uses time-machine")


def test_program_that_fails_only_in_virtual_time_gets_real_time(rehearser: Rehearser) -> None:
    source = """
        import pydantic
        pydantic.TypeAdapter(pydantic.PastDatetime).validate_python(datetime.datetime.now(datetime.timezone.utc))
    """
    rehearser.record_one_call()
    rehearser.set_call_times(0.1)
    # The virtual date is a minute ahead after the sleep, which takes no time under the real clock.
    sleep = "if type(time.sleep) is not type(len): time.sleep(600)"
    command = rehearser.python(f"{PYTHON_IMPORTS}ask()\n{sleep}\n{textwrap.dedent(source)}")
    result = rehearser.rehearse([*command, "{n}"], sizes="1,2")

    assert_real(result, "all runs take real time")
    assert [row["size"] for row in result.rows] == [1, 2]


def test_program_that_fails_under_both_clocks_is_tried_twice(rehearser: Rehearser) -> None:
    command = rehearser.record_one_call("print('started')\nsys.exit(3)")
    result = rehearser.rehearse([*command, "{n}"], "-v", sizes="1,2")

    assert result.code == 1 and messages(result).count("failed with exit code 3") == 2, result.stderr
    assert result.stderr.splitlines().count("started") == 3


def test_connection_of_native_code_is_a_contact(rehearser: Rehearser) -> None:
    source = """
        import ctypes, socket, struct
        server, client = socket.create_server(("127.0.0.1", 0)), socket.socket()
        address = struct.pack("=H", socket.AF_INET) + struct.pack("!H4B8x", server.getsockname()[1], 127, 0, 0, 1)
        assert ctypes.CDLL(None).connect(client.fileno(), address, len(address)) == 0
        subprocess.run(["sleep", "2"])
    """
    assert_real(rehearse_briefly(rehearser, python(rehearser, source)), "talks to another server")


def test_old_file_and_existence_are_not_contacts(rehearser: Rehearser) -> None:
    source = """
        open("new", "w").close()
        assert os.path.exists("new") and os.path.getmtime(sys.executable) > 0
        time.sleep(3600)
    """
    assert_skipped(rehearser.rehearse(python(rehearser, source)), HOUR)


def test_virtual_clock_ignores_contacts(rehearser: Rehearser) -> None:
    command = python(rehearser, "subprocess.run(['date']); time.sleep(3600)")
    assert_skipped(rehearser.rehearse(command, "--clock", "virtual"), HOUR)


def test_open_network_has_real_time_unless_the_virtual_clock_is_chosen(rehearser: Rehearser) -> None:
    command = python(rehearser, "time.sleep(int(sys.argv[1]))")
    assert_skipped(rehearser.rehearse([*command, "3600"], "--allow-network", "--clock", "virtual"), HOUR)
    assert_real(rehearse_briefly(rehearser, [*command, "0"], "--allow-network"), "--allow-network")


def test_real_clock_leaves_the_program_alone(rehearser: Rehearser) -> None:
    command = python(rehearser, "assert type(time.sleep) is type(len)")
    result = rehearse_briefly(rehearser, command, "--clock", "real")
    assert result.code == 0 and {row["clock"] for row in result.rows} == {"real"}, result.stderr


def test_changed_program_is_repeated_in_real_time_once(rehearser: Rehearser) -> None:
    source = "import time\nask(prompt='first')\ntime.sleep({})\nask(prompt='second')"
    rehearser.record(rehearser.python(source.format(0)))
    result = rehearser.rehearse(rehearser.python(source.format(6)), "-r", "2")

    assert result.code == 0 and messages(result).count("to test the clock") == 1, result.stderr
    assert "the clock stays virtual" in messages(result)
    assert [row["exact"] for row in result.rows] == [True] * 4


def test_clock_that_escapes_makes_all_runs_real(rehearser: Rehearser) -> None:
    # No hook sees this way to read the time.
    source = """
        import time
        def uptime():
            with open("/proc/./uptime") as file: return float(file.read().split()[0])
        for _ in range(int(sys.argv[1])): ask()
        end = uptime() + 2
        while uptime() < end: time.sleep(0.5)
        ask(prompt="last")
    """
    command = rehearser.python(source)
    rehearser.record([*command, "1"])
    result = rehearser.rehearse([*command, "{n}"], sizes="2,1")

    assert_real(result, "all runs take real time")
    assert len(result.rows) == 5 and all(row["run_s"] < SLACK_S for row in result.rows)


def test_wait_for_a_core_is_measured(rehearser: Rehearser) -> None:
    # Four processes share one core, and each computes for 0.3 s.
    source = """
        os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])
        def compute(_):
            end = time.process_time() + 0.3
            while time.process_time() < end: pass
        with multiprocessing.get_context("fork").Pool(4) as pool: pool.map(compute, range(4), 1)
    """
    result = rehearse_briefly(rehearser, python(rehearser, source), "--clock", "real")
    assert 0.3 < result.rows[0]["queued_s"] <= result.rows[0]["run_s"] * 2, result.stderr


NODE_WAITS = {
    "timeout": """
        const before = [Date.now(), performance.now(), +new Date(), Number(process.hrtime.bigint()) / 1e6];
        clearTimeout(+setTimeout(() => assert.fail(), 1000));
        await new Promise((resolve) => setTimeout(resolve, 3600e3));
        const after = [Date.now(), performance.now(), +new Date(), Number(process.hrtime.bigint()) / 1e6];
        assert(after.every((time, index) => time - before[index] >= 3599e3));
    """,
    "interval": """
        setInterval(() => {}, 60e3).unref();
        let ticks = 0;
        await new Promise((resolve) => setInterval(function () {
          if (++ticks === 6) resolve(clearInterval(this));
        }, 600e3));
    """,
    "abort": """
        await assert.rejects(pause(9999e3, 0, { signal: AbortSignal.timeout(3600e3) }), { name: "AbortError" });
    """,
    "node:http": """
        await new Promise((resolve) => {
          const request = http.request(CHAT, { method: "POST", timeout: 9999e3 });
          request.on("response", (response) => response.resume().on("end", resolve)).end(post("gpt-4o-mini").body);
        });
        await pause(3595e3);
    """,
    "promised interval": """
        let count = 0;
        for await (const _ of every(1200e3)) if (++count === 3) break;
    """,
    "garbage": """
        for (let i = 0, kept = []; i < 1e6; i++) kept.push({ i });
        await pause(3600e3);
    """,
    "short timers": """
        for (let i = 0; i < 100; i++) await pause(0);
        await pause(3599.9e3);
    """,
    "other clocks": """
        const inContext = vm.runInNewContext("[() => Date.now(), () => Temporal.Now.instant().epochMilliseconds]");
        const minute = new Intl.DateTimeFormat("en", { minute: "numeric", timeZone: "UTC" });
        const clocks = [
          ...inContext,
          vm.compileFunction("return +new Date()", [], { parsingContext: vm.createContext() }),
          () => Temporal.Now.instant().epochMilliseconds,
          () => Temporal.Now.plainDateTimeISO("UTC").toZonedDateTime("UTC").epochMilliseconds,
          () => performance.timeOrigin + performance.now(),
          () => performance.timeOrigin + performance.mark("now").startTime,
          () => performance.timeOrigin + performance.measure("all").duration,
        ];
        await pause(1000e3);
        for (const clock of clocks) assert(Math.abs(clock() - Date.now()) < 2, String(clock));
        assert.equal(Number(minute.format()), new Date().getUTCMinutes());
        assert.equal(vm.runInNewContext("Date.now()", { Date: { now: () => 7 } }), 7);
        assert(performance.now() < performance.now());
        await pause(2600e3);
    """,
    "child": 'execFileSync(process.execPath, ["-e", "setTimeout(() => {}, 3600e3)"]);',
}


@pytest.mark.parametrize("name", NODE_WAITS)
def test_node_wait_is_skipped(rehearser: Rehearser, name: str) -> None:
    assert_skipped(rehearser.rehearse(node(rehearser, NODE_WAITS[name])), HOUR)


def test_node_loop_that_reads_the_clock_ends(rehearser: Rehearser) -> None:
    source = "await pause(3600e3);\nfor (const end = Date.now() + 1000; Date.now() < end; );"
    assert_flowed(rehearser.rehearse(node(rehearser, source)), HOUR + 0.99, "reads the clock in a loop")


def test_node_timers_keep_their_order(rehearser: Rehearser) -> None:
    source = """
        const seen = [];
        setTimeout(() => Promise.resolve().then(() => seen.push("promise")), 0);
        setTimeout(() => seen.push("second"), 0);
        setTimeout((word) => seen.push(word), 100e3, "refreshed").refresh();
        await pause(3600e3);
        assert.deepEqual(seen, ["promise", "second", "refreshed"]);
    """
    assert_skipped(rehearser.rehearse(node(rehearser, source)), HOUR)


NODE_CONTACTS = {
    "reads the time of a file": 'fs.writeFileSync("token", ""); const other = fs.statSync("token").mtimeMs;',
    "runs `date`": 'const other = Number(execSync("date +%s%3N"));',
    "talks to another server": "http.createServer().listen(0, '127.0.0.1').unref(); const other = now;",
}


@pytest.mark.parametrize("reason", NODE_CONTACTS)
def test_node_contact_restarts_the_run_in_real_time(rehearser: Rehearser, reason: str) -> None:
    source = f"await pause(1000);\nconst now = Date.now();\n{NODE_CONTACTS[reason]}\nassert(other > now - 100);"
    assert_real(rehearse_briefly(rehearser, node(rehearser, source)), reason)
