"""The hooks see exactly the model calls, and a client cannot tell the stand-in from its provider."""

import json

import pytest
from model_server import LATENCY_S, Json
from recording import Recorder, Result
from rehearsing import REPLIES, Rehearser

LANGUAGES = pytest.mark.parametrize("language", ["python", "node"])
BOTH_SCHEMES = pytest.mark.parametrize("rehearser", ["http", "https"], indirect=True)

PYTHON_ERRORS = """
    import asyncio, aiohttp, openai, requests
    def check(headers, code="overloaded_2"):
        assert (headers["retry-after"], headers["x-should-retry"], code) == ("7", "false", "overloaded_2")
    for _ in range(3):
        ask()
    try:
        openai.OpenAI().chat.completions.create(**body("openai-down"))
    except openai.InternalServerError as error:
        check(error.response.headers, error.code)
    reply = requests.post(CHAT, json=body("requests-down"))
    check(reply.headers, reply.json()["error"]["code"])
    async def main():
        async with aiohttp.ClientSession(raise_for_status=True) as session:
            try:
                await session.post(CHAT, json=body("aiohttp-down"))
            except aiohttp.ClientResponseError as error:
                check(error.headers)
    asyncio.run(main())
"""
NODE_ERRORS = """
    import OpenAI from "openai";
    import axios from "axios";
    const check = (headers, code) => {
      const found = [headers.get("retry-after"), headers.get("x-should-retry"), code];
      assert.deepEqual(found, ["7", "false", "overloaded_2"]);
    };
    for (const model of ["a", "b"]) await (await fetch(CHAT, post(model))).text();
    const error = await new OpenAI().chat.completions.create(body("openai-down")).catch((error) => error);
    check(error.headers, error.code);
    const { response } = await axios.post(CHAT, body("axios-down")).catch((error) => error);
    check(response.headers, response.data.error.code);
"""

PYTHON_TOOLS = """
    import asyncio, http.client, urllib.parse, aiohttp, httpx, requests, urllib3
    TOOL = URL + "/tool/messages"
    async def with_aiohttp(**options):
        async with aiohttp.ClientSession(URL) as session, session.post("/tool/messages", **options) as reply:
            return reply.status
    for message in (dict(text="Hi"), dict(model="gpt-4o", text="Hi"), dict(to="bob", messages=["Hi"])):
        connection = http.client.HTTPConnection(urllib.parse.urlsplit(URL).netloc)
        connection.request("POST", "/tool/messages", json.dumps(message))
        assert connection.getresponse().status == 202
        assert urllib.request.urlopen(TOOL, json.dumps(message).encode()).status == 202
        assert urllib3.request("POST", TOOL, json=message).status == 202
        for options in (dict(json=message), dict(data=message)):
            assert requests.post(TOOL, **options).status_code == httpx.post(TOOL, **options).status_code == 202
            assert asyncio.run(with_aiohttp(**options)) == 202
    ask()
"""
NODE_TOOLS = """
    import axios from "axios";
    const TOOL = URL + "/tool/messages";
    for (const message of [{ text: "Hi" }, { model: "gpt-4o", text: "Hi" }, { to: "bob", messages: ["Hi"] }]) {
      const text = JSON.stringify(message);
      for (const body of [text, Buffer.from(text), new URLSearchParams(message)]) {
        assert.equal((await fetch(TOOL, { method: "POST", body })).status, 202);
        assert.equal((await fetch(new Request(TOOL, { method: "POST", body }))).status, 202);
        assert.equal((await axios.post(TOOL, body)).status, 202);
      }
    }
    await axios.post(URL + "/v1/messages", body("m"));
"""

PYTHON_GATEWAY = """
    import http.server, threading
    class Gateway(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            request = json.loads(self.rfile.read(int(self.headers["content-length"]))) | dict(model="gpt-4o-mini")
            reply = urllib.request.urlopen(CHAT, json.dumps(request).encode()).read()
            self.wfile.write(b"HTTP/1.0 200 OK\\r\\n\\r\\n" + reply)
    gateway = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Gateway)
    threading.Thread(target=gateway.serve_forever, daemon=True).start()
    address = f"http://127.0.0.1:{gateway.server_port}/v1/chat/completions"
    for _ in range(2):
        urllib.request.urlopen(address, json.dumps(body("alias")).encode()).read()
"""
NODE_GATEWAY = """
    import { once } from "node:events";
    import { createServer } from "node:http";
    const gateway = createServer(async (_, reply) => reply.end(await (await fetch(CHAT, post("gpt-4o-mini"))).text()));
    await once(gateway.listen(0, "127.0.0.1"), "listening");
    const address = `http://127.0.0.1:${gateway.address().port}/v1/chat/completions`;
    for (const _ of [1, 2]) await (await fetch(address, post("alias"))).text();
    process.exit(0);
"""


def program(recorder: Recorder, language: str, python: str, node: str) -> list[str]:
    return recorder.python(python) if language == "python" else recorder.node(node)


def overlap(result: Result) -> bool:
    first, second = result.rows
    return bool(second["start"] < first["start"] + first["duration_s"] - 0.01)


@LANGUAGES
def test_error_keeps_its_code_and_its_advice_on_retries(rehearser: Rehearser, language: str) -> None:
    rehearser.assert_same_calls(program(rehearser, language, PYTHON_ERRORS, NODE_ERRORS))


@LANGUAGES
def test_messages_of_a_tool_are_left_alone_in_every_client(rehearser: Rehearser, language: str) -> None:
    command = program(rehearser, language, PYTHON_TOOLS, NODE_TOOLS)
    recorded = rehearser.record(command)
    rehearsed = rehearser.result(rehearser.start_rehearsal(command))

    assert (len(recorded.rows), rehearsed.code) == (1, 0), rehearsed.stderr
    assert [row["rehearsed"] for row in rehearsed.rows] == ["exact"]


@LANGUAGES
def test_call_through_a_gateway_counts_once(rehearser: Rehearser, language: str) -> None:
    command = program(rehearser, language, PYTHON_GATEWAY, NODE_GATEWAY)
    recorded = rehearser.record(command)

    assert [(row["model"], row["response_model"]) for row in recorded.rows] == [("alias", "gpt-4o-mini")] * 2
    assert len((rehearser.folder / REPLIES).read_text().splitlines()) == 1 + 2
    assert len(rehearser.rehearse(command).rows) == 2


@LANGUAGES
def test_followed_redirect_is_not_a_call(recorder: Recorder, language: str) -> None:
    python = """
        import httpx, openai, requests
        openai.OpenAI(base_url=URL + "/moved/v1").chat.completions.create(**body("openai"))
        httpx.post(URL + "/moved/v1/chat/completions", json=body("httpx"), follow_redirects=True)
        requests.post(URL + "/moved/moved/v1/chat/completions", json=body("requests"))
    """
    node = """
        import axios from "axios";
        await axios.post(URL + "/moved/v1/chat/completions", body("axios"));
        await (await fetch(URL + "/moved/v1/chat/completions", post("fetch"))).text();
    """
    rows = recorder.run_cleanly(program(recorder, language, python, node)).rows

    assert {(row["status"], row["attempt"]) for row in rows} == {(200, 1)}


def test_reply_behind_a_303_belongs_to_its_call(recorder: Recorder) -> None:
    source = """
        import httpx, requests
        path = "/later/v1/chat/completions"
        canned = dict(usage=dict(prompt_tokens=9, completion_tokens=2))
        httpx.post(URL + path, json=body("httpx", canned=canned), follow_redirects=True)
        requests.post(URL + path, json=body("requests", canned=canned))
        urllib.request.urlopen(URL + path, json.dumps(body("urllib", canned=canned)).encode()).read()
    """
    rows = recorder.run(recorder.python(source)).rows

    assert [(row["model"], row["status"], row["input_tokens"]) for row in rows] == [
        (client, 200, 9) for client in ("httpx", "requests", "urllib")
    ]
    assert all(row["duration_s"] >= LATENCY_S for row in rows)


@LANGUAGES
def test_call_that_timed_out_times_out_again(rehearser: Rehearser, language: str) -> None:
    python = """
        try:
            urllib.request.urlopen(CHAT, json.dumps(body("hangs")).encode(), timeout=1)
        except TimeoutError:
            ask("fallback")
    """
    node = """
        await fetch(CHAT, { ...post("hangs"), signal: AbortSignal.timeout(1000) })
          .catch(async () => (await fetch(CHAT, post("fallback"))).text());
    """
    command = program(rehearser, language, python, node)
    recorded, rehearsed = rehearser.record(command), rehearser.rehearse(command)

    for result in (recorded, rehearsed):
        assert [(row["model"], row["status"]) for row in result.rows] == [("hangs", "error"), ("fallback", 200)]


def undici_program(recorder: Recorder, set_up: str) -> list[str]:
    """Returns a program that makes four calls at once, after `set_up` has defined their `dispatcher`."""
    source = f"""
        import {{ Agent, ProxyAgent, setGlobalDispatcher }} from "undici";
        let dispatcher;
        {set_up};
        const ask = async () => (await fetch(CHAT, {{ ...post("m"), dispatcher }})).text();
        await Promise.all([ask(), ask(), ask(), ask()]);
    """
    return recorder.node(source)


def most_at_once(rows: list[Json]) -> int:
    middles = [row["start"] + row["duration_s"] / 2 for row in rows]
    return max(sum(row["start"] <= at <= row["start"] + row["duration_s"] for row in rows) for at in middles)


def test_wait_for_a_connection_of_undici_is_not_part_of_the_call(rehearser: Rehearser) -> None:
    command = undici_program(rehearser, "dispatcher = new Agent({ connections: 1 })")

    assert most_at_once(rehearser.record(command).rows) == 1
    assert most_at_once(rehearser.rehearse(command, "--call-time", "100x").rows) == 1


@pytest.mark.parametrize(
    "set_up",
    [
        "dispatcher = new Agent({ connections: 1, allowH2: true, pipelining: 100 })",
        "setGlobalDispatcher(new ProxyAgent(process.env.HTTPS_PROXY))",
    ],
    ids=["http2", "proxy"],
)
def test_stand_in_is_reached_without_the_limits_of_the_way_to_the_provider(rehearser: Rehearser, set_up: str) -> None:
    command = undici_program(rehearser, f"if (process.argv.includes('set-up')) {set_up}")
    rehearser.record(command)
    rows = rehearser.rehearse([*command, "set-up"], "--call-time", "100x").rows

    assert most_at_once(rows) == 4


def test_aiohttp_resolves_paths_against_its_base_url(rehearser: Rehearser) -> None:
    source = """
        import asyncio, aiohttp
        async def main():
            async with aiohttp.ClientSession(base_url=URL + "/v1/") as session:
                for path in ("chat/completions", "messages"):
                    await (await session.post(path, json=body("m"))).json()
        asyncio.run(main())
    """
    rehearser.assert_same_calls(rehearser.python(source))

    assert len(rehearser.output.read_text().splitlines()) == 2


@BOTH_SCHEMES
@pytest.mark.parametrize("pattern", ["all://", "all://{server}"])
def test_mounted_transport_limits_the_calls_unless_it_multiplexes(rehearser: Rehearser, pattern: str) -> None:
    source = f"""
        import concurrent.futures, httpx
        transport = httpx.HTTPTransport(limits=httpx.Limits(max_connections=1), http2=sys.argv[1] == "http2")
        client = httpx.Client(mounts={{"{pattern}".format(server=URL.partition("//")[2]): transport}})
        with concurrent.futures.ThreadPoolExecutor(2) as threads:
            list(threads.map(lambda n: client.post(CHAT, json=body("m", str(n))), range(2)))
    """
    command = rehearser.python(source)
    rehearser.record([*command, "http1"])

    assert not overlap(rehearser.rehearse([*command, "http1"]))
    # Only TLS can agree on HTTP/2.
    assert overlap(rehearser.rehearse([*command, "http2"])) == rehearser.server.url.startswith("https")


@LANGUAGES
def test_stream_keeps_the_times_of_its_events(rehearser: Rehearser, language: str) -> None:
    python = 'import httpx; httpx.post(CHAT, json=body("m", **USAGE))'
    node = 'await (await fetch(CHAT, post("m", USAGE))).text();'
    rehearser.record(program(rehearser, language, python, node))
    reply = json.loads((rehearser.folder / REPLIES).read_text().splitlines()[1])

    # The mock pauses after the ninth event.
    assert 9 in [events for _, events in reply["pace"]], reply["pace"]


@LANGUAGES
def test_refused_tool_costs_the_row_unless_it_also_failed_in_the_recording(rehearser: Rehearser, language: str) -> None:
    # Neither program looks up a real name.
    python = """
        import contextlib, socket
        ask()
        for host in sys.argv[1:]:
            with contextlib.suppress(OSError):
                socket.getaddrinfo(host, 443, flags=socket.AI_NUMERICHOST)
    """
    node = """
        import { connect } from "node:net";
        await (await fetch(CHAT, post("m"))).text();
        const lookup = (_, __, done) => setImmediate(done, new Error("unknown"));
        for (const host of process.argv.slice(2)) {
          await new Promise((resolve) => connect({ host, port: 443, lookup }).on("error", resolve));
        }
    """
    command = program(rehearser, language, python, node)
    rehearser.record([*command, "down.test"])
    same = rehearser.rehearse([*command, "down.test"])
    other = rehearser.rehearse([*command, "down.test", "up.test"])

    assert (same.code, len(same.rows)) == (0, 1), same.stderr
    assert (other.code, other.rows) == (1, [])
    assert "brooks refused 1 connection to up.test" in " ".join(other.stderr.split())
    assert "down.test" not in (rehearser.folder / REPLIES).read_text()
