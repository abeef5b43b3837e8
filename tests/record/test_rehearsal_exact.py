"""One seed gives one result: on a busy machine, on any number of threads, and in the next check."""

import json
import subprocess
import sys
import textwrap

import pytest
from recording import BROOKS
from rehearsing import messages, span

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="the virtual clock needs Linux")

HOUR = 3600
# Each agent reads its neighbour, so the figures depend on who gets which reply.
DEBATE = """
    from concurrent.futures import ThreadPoolExecutor
    size = int(sys.argv[1])
    views = [""] * size
    with ThreadPoolExecutor(size) as pool:
        for turn in range(3):
            prompts = [f"Agent {agent}, turn {turn}: {views[agent - 1]}" for agent in range(size)]
            views = list(pool.map(lambda prompt: ask(prompt=prompt), prompts))
"""
# The client draws the pauses before its retries from `random`.
ASYNC_CLIENT = """
    import asyncio, openai
    client = openai.AsyncOpenAI(max_retries=50)
    async def agent(number):
        for turn in range(2):
            request = body("gpt-4o-mini", f"Agent {number}, turn {turn}", **USAGE)
            async for _ in await client.chat.completions.create(**request): pass
    async def main():
        await asyncio.gather(*map(agent, range(int(sys.argv[1]))))
    asyncio.run(main())
"""
NODE_CLIENT = """
    import OpenAI from "openai";
    const client = new OpenAI();
    await Promise.all(Array.from({ length: Number(process.argv[2]) }, async (_, number) => {
      for (let turn = 0; turn < 2; turn++) {
        await new Promise((resolve) => setTimeout(resolve, Math.random() * 3000));
        await client.chat.completions.create(body("gpt-4o-mini", {}, `Agent ${number}, turn ${turn}`));
      }
    }));
"""


def figures(result):
    """Returns all that the rows say about the calls, with their starts counted from the first of each run."""
    assert result.code == 0 and all(row["exact"] for row in result.rows), result.stderr
    firsts = {row["run"]: row["start"] for row in reversed(result.rows)}
    keys = ("size", "duration_s", "status", "step", "input_tokens", "output_tokens", "rehearsed")
    return [(round(row["start"] - firsts[row["run"]], 4), *map(row.get, keys)) for row in result.rows]


def recorded(rehearser, command):
    rehearser.record([*command, "3"])
    rehearser.set_call_times(50, 295, 110, 172.5, 80)
    return [*command, "{n}"]


def run_brooks(rehearser, *words):
    process = rehearser.brooks(*words)
    output = " ".join(" ".join(process.communicate()).split())
    return process.returncode, output


@pytest.fixture
def busy_machine():
    loops = [subprocess.Popen([sys.executable, "-c", "while True: pass"]) for _ in range(2)]
    yield
    for loop in loops:
        loop.kill()
        loop.wait()


def test_span_is_the_sum_of_the_slowest_calls(rehearser, busy_machine):
    rehearser.record(rehearser.python("for agent in range(3): ask(prompt=f'Agent {agent}')"))
    rehearser.set_call_times(5, 29.5, 11)
    source = """
        from concurrent.futures import ThreadPoolExecutor
        for turn in range(4):
            with ThreadPoolExecutor(3) as pool: list(pool.map(lambda agent: ask(prompt=f"Agent {agent}"), range(3)))
    """
    result = rehearser.rehearse(rehearser.python(source), sizes="3")

    assert span(result) == 4 * 29.5
    assert "exact rehearsals" in result.stdout


@pytest.mark.parametrize("name", ["threads", "asyncio", "node"])
def test_figures_do_not_depend_on_the_threads_of_brooks(rehearser, name):
    if name == "node":
        command = recorded(rehearser, rehearser.node(NODE_CLIENT))
    else:
        command = recorded(rehearser, rehearser.python(DEBATE if name == "threads" else ASYNC_CLIENT))
    limit = ["--rate-limit", "requests=3"] if name == "asyncio" else []

    alone, beside = (figures(rehearser.rehearse(command, *limit, "-t", count, sizes="1,2,4")) for count in "13")

    assert alone == beside
    assert any(status == 429 for _, _, _, status, *_ in alone) == bool(limit)


def test_sleep_that_the_kernel_has_interrupted_stays_exact(rehearser):
    rehearser.record(rehearser.python("ask()"))
    rehearser.set_call_times(10)
    source = """
        import subprocess, time
        ask()
        child = "import os, signal, time; time.sleep(1)"
        child += "; os.kill(os.getppid(), signal.SIGSTOP); os.kill(os.getppid(), signal.SIGCONT)"
        with subprocess.Popen([sys.executable, "-c", child]):
            time.sleep(30)
        ask()
    """
    result = rehearser.rehearse(rehearser.python(source), sizes="1")

    assert all(row["exact"] for row in result.rows), result.stderr
    assert span(result) == 50


def test_hundreds_of_calls_at_once_are_exact(rehearser):
    command = rehearser.node("""
        const request = (agent) => JSON.stringify(body("gpt-4o-mini", {}, `Agent ${agent}`));
        const ask = async (agent) => (await fetch(CHAT, { method: "POST", body: request(agent) })).json();
        await Promise.all(Array.from({ length: Number(process.argv[2]) }, (_, agent) => ask(agent)));
    """)
    rehearser.record([*command, "3"])
    rehearser.set_call_times(100, 300, 200)
    result = rehearser.rehearse([*command, "{n}"], "--rate-limit", "none", sizes="200")

    assert span(result) == 300 and len(figures(result)) == 200


@pytest.mark.parametrize("language", ["python", "node"])
def test_tools_that_run_side_by_side_end_in_the_order_of_their_starts(rehearser, language):
    rehearser.record_one_call()
    rehearser.set_call_times(250)
    # The first tool is the slowest.
    if language == "python":
        command = rehearser.python("""
            import subprocess, threading
            ask()
            ends = []
            def use_tool(seconds):
                subprocess.run(["sleep", seconds])
                ends.append(seconds)
            threads = [threading.Thread(target=use_tool, args=[seconds]) for seconds in ("0.4", "0.2", "0")]
            for thread in threads: thread.start()
            for thread in threads: thread.join()
            assert ends == ["0.4", "0.2", "0"], ends
        """)
    else:
        command = rehearser.node("""
            import { execFile } from "node:child_process";
            await (await fetch(CHAT, post("gpt-4o-mini"))).json();
            const ends = [];
            const useTool = (seconds) =>
              new Promise((done) => execFile("sleep", [seconds], () => done(ends.push(seconds))));
            await Promise.all(["0.4", "0.2", "0"].map(useTool));
            assert.deepEqual(ends, ["0.4", "0.2", "0"]);
        """)
    assert len(figures(rehearser.rehearse(command, "--clock", "virtual"))) == 1


def test_threads_and_jobs_start_in_the_order_of_their_launches(rehearser):
    # The earlier ones compute for longer, so that the later ones would overtake them.
    source = """
        import threading, time
        from concurrent.futures import ThreadPoolExecutor
        order = []
        def work(number):
            end = time.thread_time() + 0.02 * (4 - number)
            while time.thread_time() < end: pass
            order.append(number)
            ask()
        threads = [threading.Thread(target=work, args=[number]) for number in range(4)]
        with ThreadPoolExecutor(4) as pool:
            for _ in range(2): list(pool.map(work, range(4)))
        for thread in threads: thread.start()
        for thread in threads: thread.join()
        assert order == [0, 1, 2, 3] * 3, order
    """
    rehearser.record_one_call()
    rehearser.set_call_times(100)
    result = rehearser.rehearse(rehearser.python(source), "--clock", "virtual")
    assert span(result) == 300 and len(figures(result)) == 12


def test_seed_decides_the_random_numbers_and_each_process_has_its_own(rehearser):
    source = """
        import multiprocessing, random, subprocess, time
        def draw(_): return random.random()
        draws = [draw(0), hash("text") % 1000 / 1000]
        for _ in range(2):
            with multiprocessing.get_context("fork").Pool(1) as pool: draws += pool.map(draw, [0])
            for child in [sys.executable, "-c", "import random; print(random.random())"], ["node", "draw.cjs"]:
                draws.append(float(subprocess.check_output(child)))
        assert len(set(draws)) == len(draws)
        ask()
        time.sleep(100 * sum(draws))
        ask()
    """
    rehearser.record_one_call()
    rehearser.set_call_times(3600)
    (rehearser.folder / "draw.cjs").write_text("console.log(Math.random())")
    rehearser.environment.pop("PYTHONHASHSEED", None)
    command = rehearser.python(source)

    first, again, other = (span(rehearser.rehearse(command, "--seed", seed)) for seed in "112")
    assert first == again != other


def test_runs_go_side_by_side_in_their_own_temporary_folders(rehearser):
    # The later runs compute until they have seen each other, so this ends only if they overlap.
    source = """
        import glob, tempfile
        assert os.listdir(tempfile.gettempdir()) == []
        open(os.path.join(tempfile.gettempdir(), "here"), "w").close()
        if sys.argv[1] != "1":
            others = os.path.join(glob.escape(os.path.dirname(tempfile.gettempdir())), "*", "")
            while len(glob.glob(others + "here")) < 2: pass
            open(os.path.join(tempfile.gettempdir(), "seen"), "w").close()
            while len(glob.glob(others + "seen")) < len(glob.glob(others + "here")): pass
        ask()
    """
    rehearser.record_one_call()
    result = rehearser.rehearse([*rehearser.python(source), "{n}"], "--threads", "2", sizes="1,2,3")

    assert [(row["size"], row["exact"]) for row in result.rows] == [(1, True), (2, True), (3, True)], result.stderr
    assert len({row["run"] for row in result.rows}) == 3


def test_runs_beside_each_other_get_the_users_limit_of_open_files(rehearser):
    source = "import resource\nassert resource.getrlimit(resource.RLIMIT_NOFILE)[0] == 200"
    command = rehearser.record_one_call(source)
    words = ["rehearse", "job.replies", "-n", "1..5", "-t", "3", "--", *command, "{n}"]
    limited = ["sh", "-c", 'ulimit -S -n 200 && exec "$@"', "sh", *BROOKS, *words]
    done = subprocess.run(limited, cwd=rehearser.folder, env=rehearser.environment, capture_output=True, check=False)
    assert done.returncode == 0, done.stderr


@pytest.mark.parametrize("cause", ["computes", "binds"])
def test_run_that_cannot_share_is_measured_alone(rehearser, cause):
    source = """
        import glob, socket, tempfile, time
        ask()
        if sys.argv[1] == "2" and sys.argv[2] == "computes":
            end = time.process_time() + 1
            while time.process_time() < end: pass
        if sys.argv[1] == "2" and sys.argv[2] == "binds":
            socket.socket(socket.AF_UNIX).bind("own.socket")
        folders = glob.glob(os.path.join(glob.escape(os.path.dirname(tempfile.gettempdir())), "brooks-copy-*"))
        ask(prompt="word " * 1000 * len(folders))
    """
    rehearser.record_one_call()
    result = rehearser.rehearse([*rehearser.python(source), "{n}", cause], "-t", "2", sizes="1,2,3")

    assert result.code == 0, result.stderr
    last_calls = {row["size"]: row for row in result.rows}
    assert list(last_calls) == [1, 2, 3]
    assert last_calls[2]["input_tokens"] == last_calls[1]["input_tokens"]
    assert last_calls[2]["exact"] == (cause == "binds")
    assert messages(result).count("Rehearsing size 2") == 2


def test_start_up_and_exit_count_by_their_least_cpu_time_and_their_waits(rehearser):
    source = """
        import random, time
        def compute(seconds):
            end = time.process_time() + seconds
            while time.process_time() < end: pass
        time.sleep(3600)
        compute(1)
        ask()
        compute(1)
        time.sleep(3600)
    """
    rehearser.record_one_call()
    rehearser.set_call_times(5)
    first, second = rehearser.rehearse(rehearser.python(source), "-r", "2").rows

    assert first["exact"] and second["exact"]
    assert round(first["start"] - first["run"], 4) == round(second["start"] - second["run"], 4)
    assert HOUR + 1 <= first["start"] - first["run"] <= HOUR + first["run_cpu_s"] - 0.9
    assert 2 * HOUR + 5 + 1.8 <= first["run_s"] <= 2 * HOUR + 5 + first["run_cpu_s"] + 1


def test_compiling_a_module_does_not_count(rehearser):
    (rehearser.folder / "large.py").write_text("def unused():\n" + "    x = [1, 2, x, {'a': (x, x)}]\n" * 40_000)
    rehearser.record_one_call()
    source = "import time\nstarted = time.process_time()\nimport large\nprint(time.process_time() - started)\nask()"
    result = rehearser.rehearse(rehearser.python(source), "-v")

    [row] = result.rows
    [import_seconds] = [float(line) for line in result.stderr.splitlines() if line.replace(".", "").isdigit()]
    assert row["start"] - row["run"] < row["run_cpu_s"] - import_seconds / 2


def test_verify_passes_a_program_that_repeats(rehearser):
    result = rehearser.rehearse(recorded(rehearser, rehearser.python(DEBATE)), "--verify", sizes="2,5")
    assert result.code == 0 and "Each run gave the same calls twice" in messages(result), result.stderr
    assert len(result.rows) == 3 * (2 + 5)


def test_verify_names_the_first_call_that_differs(rehearser):
    # Process ids differ between two runs.
    command = rehearser.record_one_call("import time\nask()\ntime.sleep(os.getpid())\nask()")
    result = rehearser.rehearse(command, "--verify")

    assert result.code == 1 and "Two runs at size 1 differ, first in call 3" in messages(result), result.stderr
    assert len(result.rows) == 3


DEADLOCK = """
    import threading, time
    from concurrent.futures import ThreadPoolExecutor
    def beat():
        while True: time.sleep(60)
    if sys.argv[2] == "heartbeat": threading.Thread(target=beat, daemon=True).start()
    size = int(sys.argv[1])
    meeting = threading.Barrier(size)
    def member(_):
        ask()
        meeting.wait()
    with ThreadPoolExecutor(2) as pool: list(pool.map(member, range(size)))
"""


@pytest.mark.parametrize("timer, reason", [("none", "is deadlocked"), ("heartbeat", "only its timers fired")])
def test_deadlock_ends_the_run_and_names_the_place(rehearser, timer, reason):
    rehearser.record_one_call()
    command = rehearser.python(DEADLOCK)
    line = (rehearser.folder / "job.py").read_text().splitlines().index("    meeting.wait()") + 1
    result = rehearser.rehearse([*command, "{n}", timer], sizes="3,2")

    assert result.code == 1 and [row["size"] for row in result.rows] == [2, 2]
    assert "No result at size 3" in messages(result) and reason in messages(result), result.stderr
    assert f"job.py:{line} (2 threads)" in messages(result)


def test_check_calls_an_unchanged_rehearsal_identical(rehearser):
    command = recorded(rehearser, rehearser.python(DEBATE))
    rehearser.rehearse(command, sizes="2,5")
    assert run_brooks(rehearser, "baseline", "record", "rehearsal.jsonl")[0] == 0

    rehearser.rehearse(command, sizes="2,5")
    code, output = run_brooks(rehearser, "check")
    assert code == 0 and "identical" in output and "may not have run again" not in output, output

    # A small change passes by the tolerances, and a long start-up fails although the calls are the same.
    source = textwrap.dedent(DEBATE)
    paused = source.replace("        views =", "        time.sleep(0.1)\n        views =")
    for changed, expected_code in [(paused, 0), (f"time.sleep(600){source}", 1)]:
        rehearser.python(f"import time\n{changed}")
        rehearser.rehearse(command, sizes="2,5")
        code, output = run_brooks(rehearser, "check", "--format", "json")
        sizes = json.JSONDecoder().raw_decode(output)[0]["scenarios"][0]["series"]["sizes"]
        assert code == expected_code and "identical" not in {size["verdict"] for size in sizes}, output


@pytest.mark.parametrize("runner", [["node_modules/.bin/tsx"], ["node", "--import", "tsx"]], ids=["command", "import"])
def test_typescript_under_tsx_is_exact(rehearser, short_folder, runner):
    command = recorded(rehearser, [*runner, rehearser.typescript(NODE_CLIENT + "enum Unused { Value }", short_folder)])
    first, second = (rehearser.rehearse(command, sizes="3") for _ in range(2))

    assert figures(first) == figures(second) and span(first) > 295
