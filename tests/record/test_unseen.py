"""A model call that the hooks miss is never left out silently, and never leaves a rehearsal."""

import os
import sys

import pytest
from recording import Result
from rehearsing import REPLIES, Rehearser

CURL = "['curl', '-q', '-s', CHAT, '-d', json.dumps(body('gpt-4o-mini'))]"
STARTS = {
    "agent": ("claude", "subprocess.run(['claude', '-p', 'Do it'])"),
    "agent in a shell": ("claude", "os.system('true && claude -p \"Do it\"')"),
    "bundled agent": ("claude", "subprocess.run([os.environ['AGENT'], '-p', 'Do it'])"),
    "agent in Node": ("claude", "subprocess.run(['node', '-e', 'child_process.execFileSync(process.env.AGENT)'])"),
    "curl": ("curl", f"subprocess.run({CURL})"),
    "curl in a shell": ("curl", f"os.system(shlex.join({CURL}))"),
}


@pytest.fixture(autouse=True)
def coding_agent(rehearser: Rehearser) -> None:
    """Installs a `claude` that calls the mock without a hook."""
    agent = rehearser.folder / "bin/claude"
    agent.parent.mkdir()
    request = f"urllib.request.urlopen('{rehearser.provider.url}/v1/messages', json.dumps(dict(model='m')).encode())"
    agent.write_text(f"#!{sys.executable} -I\nimport json, sys, urllib.request\n'--version' in sys.argv or {request}")
    agent.chmod(0o755)
    rehearser.environment |= {"AGENT": str(agent), "PATH": f"{agent.parent}{os.pathsep}{os.environ['PATH']}"}


def message_of(result: Result) -> str:
    return " ".join(result.stderr.split())


@pytest.mark.parametrize("way", STARTS)
def test_client_without_a_hook_is_named_and_never_started_in_a_rehearsal(rehearser: Rehearser, way: str) -> None:
    name, start = STARTS[way]
    command = rehearser.record_one_call(f"import shlex, subprocess\n{start}")
    environment = rehearser.environment.copy()
    result = rehearser.rehearse(command)
    assert (result.code, result.rows) == (1, []) and f"calls a model through {name}," in message_of(result)

    rehearser.environment = environment
    recorded = rehearser.result(rehearser.brooks("record", "--replies", REPLIES, "--", *command), "run.jsonl")
    assert f"the program used {name}," in message_of(recorded) and "brooks sweep" not in recorded.stderr
    assert len(rehearser.provider.models) == 3 and [row["unseen"] for row in recorded.rows] == [name]


def test_recording_that_lacks_calls_gives_no_advice_baseline_or_rehearsal(rehearser: Rehearser) -> None:
    command = rehearser.python("ask(); ask(); os.system('claude')")
    rehearser.result(rehearser.brooks("record", "--replies", REPLIES, "--", *command))
    rehearser.result(rehearser.brooks("record", "-n", "1,2", "-o", "series.jsonl", "--", *command, "{n}"))

    for file in ("run.jsonl", "series.jsonl"):
        for words in (["sweep"], ["baseline", "record"]):
            result = rehearser.result(rehearser.brooks(*words, file))
            assert result.code == 2 and "lacks the calls" in message_of(result), (words, file)
    assert rehearser.rehearse(rehearser.python("ask()")).code == 1


def test_fetching_a_page_or_a_version_costs_no_advice(rehearser: Rehearser) -> None:
    source = """
        import subprocess
        ask()
        subprocess.run(["curl", "-q", "-s", URL + "/tool/docs/embeddings"], check=True)
        assert os.system(f"curl -q -s -d query {URL}/tool && claude --version") == 0
    """
    assert "unseen" not in rehearser.record(rehearser.python(source)).rows[0]


@pytest.mark.parametrize("variable", ["OPENAI_BASE_URL", "MOCK_URL"])
def test_gateway_on_this_machine_gets_no_call_from_an_unknown_client(rehearser: Rehearser, variable: str) -> None:
    child = f"import os, urllib.request as u; u.urlopen(os.environ['{variable}'] + '/chat/completions', b'{{}}')"
    command = rehearser.record_one_call(f"import subprocess; subprocess.run([sys.executable, '-I', '-c', {child!r}])")
    result = rehearser.rehearse(command)

    assert (result.code, result.rows) == (1, []) and "refused a request to a model provider" in message_of(result)


@pytest.mark.parametrize("rehearser", ["http", "https"], indirect=True)
def test_undici_is_recorded_and_rehearsed(rehearser: Rehearser) -> None:
    source = """
        import { Pool, Request, fetch, request } from "undici";
        await (await fetch(CHAT, post("fetch"))).json();
        await (await fetch(new Request(CHAT, post("object", USAGE)))).text();
        await (await request(CHAT, post("request"))).body.json();
        const pool = new Pool(URL, { connections: 2 });
        await (await pool.request({ path: "/v1/chat/completions", ...post("pool", USAGE) })).body.text();
        await pool.close();
    """
    rehearser.assert_same_calls(rehearser.node(source))

    assert len(rehearser.output.read_text().splitlines()) == len(rehearser.provider.models) == 4


def test_token_server_gets_its_own_advice(rehearser: Rehearser) -> None:
    # This only asks the guard for its decision. It neither looks up a name nor opens a connection.
    command = rehearser.record_one_call("""
        import contextlib
        with contextlib.suppress(ConnectionRefusedError):
            sys.audit("socket.connect", None, ("oauth2.googleapis.com", 443))
    """)

    assert "a fixed token or an API key" in message_of(rehearser.rehearse(command))
