"""Tools are recorded on request, and a server that has gone leaves no row."""

from collections.abc import Iterator

import pytest
from rehearsing import REPLIES, Rehearser, WatchedServer

KEY = "made-up-key-0123"
PYTHON_CLIENTS = {
    "urllib": "get = lambda url: urllib.request.urlopen(urllib.request.Request(url, headers=HEADERS)).read()",
    "requests": "import requests; get = lambda url: requests.get(url, headers=HEADERS).content",
    "httpx": "import httpx; get = lambda url: httpx.get(url, headers=HEADERS).content",
    "aiohttp": """import aiohttp, asyncio
        async def fetch(url):
            async with aiohttp.ClientSession() as session, session.get(url, headers=HEADERS) as reply:
                return await reply.read()
        get = lambda url: asyncio.run(fetch(url))""",
}
NODE_CLIENTS = {
    "fetch": "const get = async (url) => (await fetch(url, { headers })).text();",
    "axios": "import axios from 'axios'; const get = async (url) => (await axios.get(url, { headers })).data;",
    "undici": """import { request } from 'undici';
        const get = async (url) => (await request(url, { headers })).body.text();""",
    "get": """import http from 'node:http'; import { text } from 'node:stream/consumers';
        const get = (url) => new Promise((done) => http.get(url, { headers }, done)).then(text);""",
}


@pytest.fixture
def tool(rehearser: Rehearser) -> Iterator[WatchedServer]:
    with WatchedServer() as server:
        rehearser.environment |= {"SEARCH": f"{server.url}/tool", "SEARCH_API_KEY": KEY}
        yield server
        server.shutdown()


def record(rehearser: Rehearser, tool: WatchedServer, command: list[str]) -> str:
    """Records the tool too, and then takes away its key."""
    process = rehearser.brooks("record", "--replies", REPLIES, "--tool", tool.url, "--", *command, "2")
    result = rehearser.result(process, "run.jsonl")
    assert result.code == 0 and "warning" not in result.stderr, result.stderr
    assert KEY not in (rehearser.folder / REPLIES).read_text()
    del rehearser.environment["SEARCH_API_KEY"]
    tool.connections = 0
    return result.stderr


def assert_offline(rehearser: Rehearser, tool: WatchedServer, command: list[str]) -> None:
    assert "with the tool 127.0.0.1:" in record(rehearser, tool, command)
    result = rehearser.rehearse([*command, "{n}"], sizes="4")

    assert (result.code, len(result.rows), tool.connections) == (0, 4, 0), result.stderr
    first, second = result.rows[:2]
    assert first["clock"] == "virtual" and second["start"] - first["start"] - first["duration_s"] >= 0.1


@pytest.mark.parametrize("client", PYTHON_CLIENTS)
def test_python_tool_is_answered_offline(rehearser: Rehearser, tool: WatchedServer, client: str) -> None:
    source = f"""
        HEADERS = {{"x-api-key": os.environ["SEARCH_API_KEY"]}}
        {PYTHON_CLIENTS[client]}
        for number in range(int(sys.argv[1])):
            page = get(os.environ["SEARCH"] + f"?q=topic%20{{number}}")
            assert f"%20{{number if number < 2 else ''}}".encode() in page
            ask(prompt=f"Part {{number}}")
    """
    assert_offline(rehearser, tool, rehearser.python(source))


@pytest.mark.parametrize("client", NODE_CLIENTS)
def test_node_tool_is_answered_offline(rehearser: Rehearser, tool: WatchedServer, client: str) -> None:
    source = f"""
        const headers = {{ "x-api-key": process.env.SEARCH_API_KEY }};
        {NODE_CLIENTS[client]}
        for (let number = 0; number < Number(process.argv[2]); number++) {{
          const page = await get(process.env.SEARCH + "?q=topic%20" + number);
          assert(page.includes("%20" + (number < 2 ? number : "")));
          await (await fetch(CHAT, post("gpt-4o-mini"))).json();
        }}
    """
    assert_offline(rehearser, tool, rehearser.node(source))


def test_bodies_choose_the_reply_and_a_new_path_has_none(rehearser: Rehearser, tool: WatchedServer) -> None:
    command = rehearser.python("""
        url = os.environ["SEARCH"]
        for length in (3, 5, 3):
            assert json.load(urllib.request.urlopen(url, b"x" * length)) == {"stored": length}
        assert urllib.request.urlopen(url + "/binary").read().endswith(b"\\xff")
        ask()
        urllib.request.urlopen(url + "/page" + sys.argv[1]).read()
    """)
    record(rehearser, tool, command)
    result = rehearser.rehearse([*command, "{n}"], sizes="2,3")

    assert (result.code, [row["size"] for row in result.rows]) == (1, [2]), result.stderr
    assert "no reply for GET /tool/page3" in " ".join(result.stderr.split())


@pytest.mark.parametrize("client", ["urllib", "aiohttp", "node"])
def test_server_that_has_gone_leaves_no_row(rehearser: Rehearser, tool: WatchedServer, client: str) -> None:
    if client == "node":
        command = rehearser.node("""
            await fetch(process.env.SEARCH).then((page) => page.text(), () => {});
            await (await fetch(CHAT, post("gpt-4o-mini"))).json();
        """)
    else:
        command = rehearser.python(f"""
        HEADERS = {{}}
        {PYTHON_CLIENTS[client]}
        try:
            get(os.environ["SEARCH"])
        except OSError:
            pass
        ask()
        """)
    assert f"--tool 127.0.0.1:{tool.server_port}" in " ".join(rehearser.record(command).stderr.split())
    assert '"tool"' not in (rehearser.folder / REPLIES).read_text()
    tool.shutdown()
    tool.server_close()
    environment = rehearser.environment.copy()
    result = rehearser.rehearse(command)

    assert (result.code, result.rows) == (1, [])
    assert f"could not reach localhost:{tool.server_port}" in " ".join(result.stderr.split())

    # It makes no difference if the recording has not reached it either.
    rehearser.environment = environment
    rehearser.record(command)
    assert rehearser.rehearse(command).code == 0


def test_counts_of_tokens_are_answered_and_are_no_calls(rehearser: Rehearser) -> None:
    source = """
        def count(prompt):
            data = json.dumps(body("claude", prompt)).encode()
            return json.load(urllib.request.urlopen(URL + "/v1/messages/count_tokens", data))["input_tokens"]
        assert count("Hello") == 4242
        ask()
    """
    rehearser.record(rehearser.python(source))
    result = rehearser.rehearse(rehearser.python(source + "    assert 900 < count('word' * 1000) < 1100"))

    assert (result.code, len(result.rows)) == (0, 1), result.stderr


def test_token_server_is_not_recorded(rehearser: Rehearser) -> None:
    words = ["record", "--replies", REPLIES, "--tool", "oauth2.googleapis.com", "--", "true"]
    result = rehearser.result(rehearser.brooks(*words))

    assert result.code == 2 and "credentials" in result.stderr
