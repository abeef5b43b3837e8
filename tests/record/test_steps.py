"""The hooks tell the steps of a program apart, and a rehearsal keeps their names."""

import itertools

from rehearsing import REPLIES

TEAM = """
    import concurrent.futures
    def work(number):
        return ask(prompt=f"Summarise document {number}")
    def merge():
        return ask(prompt="Merge them")
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        list(pool.map(work, range(int(sys.argv[1]))))
    merge()
"""


def steps(result):
    """Returns each stretch of calls with one step, as its name and its length."""
    return [(name, len(list(rows))) for name, rows in itertools.groupby(row["step"] for row in result.rows)]


def test_python_path_is_carried_into_threads_jobs_and_tasks(recorder):
    source = """
        import asyncio, concurrent.futures, threading
        def in_thread():
            thread = threading.Thread(target=ask)
            thread.start()
            thread.join()
        def in_pool():
            pool.submit(ask).result()
        def in_same_pool():
            pool.submit(ask).result()
        async def in_task():
            await asyncio.gather(asyncio.to_thread(ask), asyncio.to_thread(ask))
        pool = concurrent.futures.ThreadPoolExecutor(1)
        in_thread()
        in_pool()
        in_same_pool()
        asyncio.run(in_task())
    """
    result = recorder.run_cleanly(recorder.python(source))

    assert steps(result) == [("in_thread", 1), ("in_pool", 1), ("in_same_pool", 1), ("in_task", 2)]


def test_node_worker_is_one_step_before_and_after_its_first_await(recorder):
    source = """
        async function ask() { await (await fetch(CHAT, post("m"))).text(); }
        async function work() { for (let item = 0; item < 3; item++) await ask(); }
        async function merge() { await null; await ask(); }
        const workers = [0, 1].map(() => work());
        await Promise.all(workers);
        await merge();
    """

    assert steps(recorder.run_cleanly(recorder.node(source))) == [("work", 6), ("merge", 1)]


def test_lines_of_typescript_tell_steps_apart(recorder, short_folder):
    source = """
        async function ask(model: string) { await (await fetch(CHAT, post(model, {}))).text(); }
        await ask("m");
        await ask("m");
    """
    name = recorder.typescript(source, short_folder)
    last = len((recorder.folder / name).read_text().splitlines())

    result = recorder.run_cleanly(["node_modules/.bin/tsx", name])
    assert steps(result) == [(f"job.mts:{last - 1}", 1), (f"job.mts:{last}", 1)]


def test_system_prompts_and_tools_tell_the_steps_of_one_line_apart(rehearser):
    requests = [
        ["You are critic 1. Improve the plan.", "ask_1"],
        ["You are critic 2. Improve the plan.", "ask_2"],
        ["You are the judge. Give a verdict.", "ask_1"],
        ["You are the judge. Give a verdict.", "search"],
    ]
    python = f"""
        for system, tool in {requests}:
            request = body("m", system=system, tools=[dict(name=tool)])
            urllib.request.urlopen(CHAT, json.dumps(request).encode()).read()
    """
    node = f"""
        for (const [system, name] of {requests}) {{
          await (await fetch(CHAT, post("m", {{ system, tools: [{{ name }}] }}))).text();
        }}
    """
    for command in (rehearser.python(python), rehearser.node(node)):
        names, counts = zip(*steps(rehearser.record(command)), strict=True)
        assert counts == (2, 1, 1) and names[1].endswith("(prompt 2)") and names[2] == "search"


def test_step_is_named_after_the_agent_of_a_framework(recorder):
    library = recorder.folder / "site-packages"
    library.mkdir()
    (library / "agents.py").write_text("class Agent:\n    def run(self, ask): ask(self.name + '-model')")
    source = """
        sys.path.append(os.path.abspath("site-packages"))
        from agents import Agent
        for name in ("planner", "writer"):
            agent = Agent()
            agent.name = name
            agent.run(ask)
    """

    assert steps(recorder.run_cleanly(recorder.python(source))) == [("planner", 1), ("writer", 1)]


def test_node_child_quotes_a_reply_to_python(recorder):
    source = """
        import subprocess
        request = json.dumps(body("m", "Ölig: " + ask().title()))
        script = "fetch(process.argv[1], {method: 'POST', body: process.argv[2]}).then((reply) => reply.text())"
        subprocess.run(["node", "-e", script, CHAT, request], check=True)
    """

    assert [row["task"] for row in recorder.run_cleanly(recorder.python(source)).rows] == ["item-1", "item-1"]


def test_rehearsal_keeps_the_names_and_marks_what_has_changed(rehearser):
    recorded = rehearser.record([*rehearser.python(TEAM), "2"])
    edited = TEAM.replace("Summarise", "Shorten").replace("merge", "combine") + "    ask(prompt='Check it')"
    result = rehearser.rehearse([*rehearser.python(edited), "{n}"], sizes="3")

    assert recorded.stderr.index("brooks rehearse") < recorded.stderr.index("brooks sweep")
    assert steps(result)[:2] == [("work", 3), ("merge", 1)], result.stderr
    assert [row.get("step_change") for row in result.rows] == ["prompt"] * 3 + [None, "new"]


def test_tool_for_each_agent_needs_a_recording_of_each_size(rehearser):
    command = rehearser.python("""
        tools = [dict(name=f"ask_{agent}") for agent in range(int(sys.argv[1]))]
        urllib.request.urlopen(CHAT, json.dumps(body("m", tools=tools)).encode()).read()
    """)
    rehearser.record([*command, "2"])
    environment = rehearser.environment.copy()
    refused = rehearser.rehearse([*command, "{n}"], sizes="3")
    assert "3 tools instead of 2" in refused.stderr and "record -n SIZES" in refused.stderr

    rehearser.environment = environment
    rehearser.result(rehearser.brooks("record", "-n", "2,3", "--replies", REPLIES, "--", *command, "{n}"))
    result = rehearser.rehearse([*command, "{n}"], sizes="2,3")
    assert [row["rehearsed"] for row in result.rows] == ["exact", "exact"], result.stderr
