"""No call of a rehearsal reaches the provider, whatever the client. The model's name says which client it is."""

import json
import os
import signal
import subprocess
from pathlib import Path

import pytest
from rehearsing import REPLIES, is_running, wait_for

HOOKS = Path(__file__).resolve().parents[2] / "crates/rehearsal/hooks"
BOTH_SCHEMES = pytest.mark.parametrize("rehearser", ["http", "https"], indirect=True)

PYTHON_SDKS = """
    import asyncio, anthropic, openai
    client, messages = openai.OpenAI(), anthropic.Anthropic().messages
    client.chat.completions.create(**body("openai"))
    list(client.chat.completions.create(**body("openai-stream", **USAGE)))
    client.responses.create(model="responses", input="SECRET")
    list(client.responses.create(model="responses-stream", input="SECRET", stream=True))
    client.embeddings.create(model="embedder", input="SECRET")
    messages.create(**body("anthropic", max_tokens=9))
    with messages.stream(**body("anthropic-stream", max_tokens=9)) as stream:
        stream.get_final_message()

    async def main():
        async with openai.AsyncOpenAI() as first, anthropic.AsyncAnthropic() as second:
            await first.chat.completions.create(**body("async-openai"))
            [_ async for _ in await first.chat.completions.create(**body("async-openai-stream", **USAGE))]
            await second.messages.create(**body("async-anthropic", max_tokens=9))
            [_ async for _ in await second.messages.create(**body("async-anthropic-stream", max_tokens=9, stream=True))]
    asyncio.run(main())
"""
PYTHON_LIBRARIES = """
    import asyncio, http.client, aiohttp, httpx, requests, urllib3
    parts = urllib.parse.urlsplit(CHAT)
    kind = http.client.HTTPSConnection if parts.scheme == "https" else http.client.HTTPConnection
    connection = kind(parts.netloc)

    async def with_aiohttp(suffix, more):
        async with aiohttp.ClientSession(trust_env=True) as session:
            async with session.post(CHAT, json=body("aiohttp" + suffix, **more)) as reply:
                assert b"SECRET" in await reply.read()
        async with aiohttp.ClientSession(URL) as session:
            async with session.post(parts.path, json=body("aiohttp-base" + suffix, **more)) as reply:
                assert b"SECRET" in await reply.read()

    for suffix, more in (("", {}), ("-stream", USAGE)):
        reply = httpx.post(CHAT, json=body("httpx" + suffix, **more))
        assert "SECRET" in reply.text and reply.url == CHAT
        assert "SECRET" in requests.post(CHAT, json=body("requests" + suffix, **more)).text
        assert b"SECRET" in urllib3.request("POST", CHAT, json=body("urllib3" + suffix, **more)).data
        assert b"SECRET" in urllib.request.urlopen(CHAT, json.dumps(body("urllib" + suffix, **more)).encode()).read()
        connection.request("POST", parts.path, json.dumps(body("http.client" + suffix, **more)))
        assert b"SECRET" in connection.getresponse().read()
        asyncio.run(with_aiohttp(suffix, more))
"""
NODE_CLIENTS = """
    import Anthropic from "@anthropic-ai/sdk";
    import OpenAI from "openai";
    import axios from "axios";
    import { text } from "node:stream/consumers";
    const { request } = await import(URL.startsWith("https") ? "node:https" : "node:http");

    const chat = new OpenAI().chat.completions;
    await chat.create(body("openai"));
    for await (const _ of await chat.create(body("openai-stream", USAGE)));
    await new Anthropic().messages.create(body("anthropic", { max_tokens: 9 }));
    await new Anthropic().messages.stream(body("anthropic-stream", { max_tokens: 9 })).finalMessage();

    for (const [suffix, more] of [["", {}], ["-stream", USAGE]]) {
      assert.match(await (await fetch(CHAT, post("fetch" + suffix, more))).text(), /SECRET/);
      assert.match(await (await fetch(new Request(CHAT, post("request-object" + suffix, more)))).text(), /SECRET/);
      assert.match(JSON.stringify((await axios.post(CHAT, body("axios" + suffix, more))).data), /SECRET/);
      const reply = await new Promise((resolve) => {
        request(CHAT, { method: "POST" }, resolve).end(post("node-http" + suffix, more).body);
      });
      assert.match(await text(reply), /SECRET/);
    }
    // The last reply must not be lost.
    process.exit(0);
"""


@BOTH_SCHEMES
@pytest.mark.parametrize("source", [PYTHON_SDKS, PYTHON_LIBRARIES], ids=["sdks", "libraries"])
def test_python_clients(rehearser, source):
    rehearser.assert_same_calls(rehearser.python(source))


@BOTH_SCHEMES
def test_node_clients(rehearser):
    rehearser.assert_same_calls(rehearser.node(NODE_CLIENTS))


def test_oldest_python(rehearser):
    rehearser.assert_same_calls(rehearser.python("ask()", os.environ["BROOKS_OLDEST_PYTHON"]))


@BOTH_SCHEMES
def test_proxy_that_the_program_sets_is_bypassed(rehearser):
    source = """
        import asyncio, aiohttp, httpx, requests
        proxy = sys.argv[1] or None
        proxies = dict(http=proxy, https=proxy) if proxy else {}
        httpx.post(CHAT, json=body("m"), proxy=proxy).raise_for_status()
        requests.post(CHAT, json=body("m"), proxies=proxies).raise_for_status()
        opener = urllib.request.build_opener(urllib.request.ProxyHandler(proxies))
        opener.open(CHAT, json.dumps(body("m")).encode()).read()
        async def main():
            async with aiohttp.ClientSession() as session, session.post(CHAT, json=body("m"), proxy=proxy) as reply:
                await reply.json()
        asyncio.run(main())
    """
    command = rehearser.python(source)
    rehearser.record([*command, ""])
    result = rehearser.rehearse([*command, rehearser.proxy.url])

    assert [row["status"] for row in result.rows] == [200] * 4, result.stderr


@BOTH_SCHEMES
def test_pool_of_connections_still_limits_the_calls(rehearser):
    source = """
        import concurrent.futures, urllib3
        pool = urllib3.PoolManager(maxsize=1, block=True)
        with concurrent.futures.ThreadPoolExecutor(3) as threads:
            list(threads.map(lambda n: pool.request("POST", CHAT, json=body("m", str(n))), range(3)))
    """
    command = rehearser.python(source)
    rehearser.record(command)
    first, second, third = rehearser.rehearse(command).rows

    assert third["start"] - first["start"] >= first["duration_s"] + second["duration_s"] - 0.01


@pytest.mark.parametrize("language", ["python", "node"])
def test_tool_with_the_path_of_a_model_is_not_redirected(rehearser, language):
    # The program's own server plays an MCP server.
    python = """
        import http.server, threading, httpx
        class Tool(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                self.rfile.read(int(self.headers["content-length"]))
                self.wfile.write(b"HTTP/1.0 202 Accepted\\r\\n\\r\\n")
        tool = http.server.HTTPServer(("127.0.0.1", 0), Tool)
        threading.Thread(target=tool.serve_forever, daemon=True).start()
        assert httpx.post(f"http://127.0.0.1:{tool.server_port}/messages/", json=dict(id=1)).status_code == 202
        ask()
    """
    node = """
        import { once } from "node:events";
        import { createServer } from "node:http";
        const tool = createServer((_, reply) => reply.writeHead(202).end()).listen(0, "127.0.0.1").unref();
        await once(tool, "listening");
        const url = `http://127.0.0.1:${tool.address().port}/messages`;
        assert.equal((await fetch(url, { method: "POST", body: '{"id": 1}' })).status, 202);
        await (await fetch(CHAT, post("m"))).text();
        process.exit(0);
    """
    rehearser.assert_same_calls(rehearser.python(python) if language == "python" else rehearser.node(node))


def test_replies_are_private_and_no_request_is_written(rehearser):
    source = """
        import pathlib
        ask(prompt="my PLANTED plan is to say many more words than these")
        (folder,) = pathlib.Path(os.environ["TMPDIR"]).glob("brooks-*")
        assert not any(b"PLANTED" in file.read_bytes() for file in folder.rglob("*") if file.is_file())
    """
    rehearser.environment["OPENAI_API_KEY"] = "PLANTED"
    path = rehearser.folder / REPLIES
    path.touch(0o644)
    result = rehearser.record(rehearser.python(source))

    assert path.stat().st_mode & 0o777 == 0o600
    assert "SECRET" in path.read_text() and "PLANTED" not in path.read_text() and "127.0.0.1" not in path.read_text()
    assert "Read the file before you commit it" in result.stderr


def test_only_the_recorded_keys_are_set(rehearser):
    command = rehearser.python("ask(); print('keys', os.environ['OPENAI_API_KEY'], os.environ.get('XAI_API_KEY'))")
    rehearser.environment.pop("XAI_API_KEY", None)
    rehearser.record(command)
    rehearser.environment["XAI_API_KEY"] = rehearser.environment.pop("OPENAI_API_KEY")

    assert "keys brooks-rehearsal None" in rehearser.rehearse(command, "-v").stderr


def test_stand_in_answers_only_its_program(rehearser):
    source = """
        import socket
        ask()
        if "BROOKS_STAND_IN" in os.environ:
            port = int(os.environ["BROOKS_STAND_IN"].partition("/")[0])
            with socket.create_connection(("127.0.0.1", port)) as stranger:
                stranger.sendall(b"POST /v1/chat/completions HTTP/1.1\\r\\n\\r\\n")
                assert stranger.recv(100).startswith(b"HTTP/1.1 403")
    """
    rehearser.assert_same_calls(rehearser.python(source))


def test_rate_limit_makes_the_client_retry(rehearser):
    source = """
        import asyncio, openai
        async def main():
            async with openai.AsyncOpenAI(max_retries=9) as client:
                await asyncio.gather(*(client.chat.completions.create(**body("m", str(n))) for n in range(2)))
        asyncio.run(main())
    """
    command = rehearser.python(source)
    rehearser.record(command)
    rows = rehearser.rehearse(command, "--rate-limit", "0.5/s").rows

    assert [row["rehearsed"] for row in rows if row["status"] == 200] == ["exact", "exact"]
    assert {row["retry_after_s"] for row in rows if row["status"] == 429} in ({1}, {2}, {1, 2})


def test_program_that_hangs_without_a_reply_is_stopped(rehearser):
    source = """
        import contextlib, time
        with contextlib.suppress(OSError):
            ask(sys.argv[1])
            sys.exit()
        time.sleep(600)
    """
    command = rehearser.python(source)
    rehearser.record([*command, "model-1"])
    result = rehearser.rehearse([*command, "model-{n}"], sizes="2,1")

    assert (result.code, [row["size"] for row in result.rows]) == (1, [1])
    assert "size 2: there is no reply for a call to model-2" in result.stderr


def test_endless_loop_is_stopped(rehearser):
    command = rehearser.python("""
        import concurrent.futures
        list(concurrent.futures.ThreadPoolExecutor(20).map(lambda _: ask(), range(int(sys.argv[1]))))
    """)
    rehearser.record([*command, "1"])
    result = rehearser.rehearse([*command, "{n}"], sizes="150")

    assert (result.code, result.rows) == (1, [])
    assert "stopped after 100 calls" in result.stderr


def test_ctrl_c_stops_the_children_and_keeps_the_finished_sizes(rehearser):
    source = """
        import subprocess
        ask()
        if sys.argv[1] == "2":
            subprocess.run(["sh", "-c", "trap '' TERM; echo $$ > $REAL_FOLDER/child; exec sleep 600"])
    """
    command = rehearser.python(source)
    rehearser.record([*command, "1"])
    process = rehearser.start_rehearsal([*command, "{n}"], sizes="1,2,3")
    wait_for(rehearser.folder / "child")
    os.killpg(process.pid, signal.SIGINT)
    result = rehearser.result(process)

    assert (result.code, [row["size"] for row in result.rows]) == (130, [1])
    assert not is_running(rehearser.folder / "child")


@pytest.mark.parametrize("send", [os.kill, os.killpg])
def test_interrupted_run_of_a_series_is_saved_apart(rehearser, send):
    source = """
        import contextlib, pathlib, time
        ask()
        with contextlib.suppress(KeyboardInterrupt):
            if sys.argv[1] == "3":
                pathlib.Path("waiting").write_text("yes")
                time.sleep(600)
    """
    process = rehearser.brooks("record", "-n", "1,1,3,4", "--", *rehearser.python(source), "{n}")
    wait_for(rehearser.folder / "waiting")
    send(process.pid, signal.SIGINT)
    result = rehearser.result(process, "run.jsonl")

    assert (result.code, [row["size"] for row in result.rows]) == (130, [1, 1])
    assert all(row["run"] <= row["start"] <= row["run"] + row["run_s"] for row in result.rows)
    assert result.rows[0]["run"] != result.rows[1]["run"]
    assert "size" not in json.loads((rehearser.folder / "run-cut.jsonl").read_text())


@pytest.mark.parametrize(
    ("damage", "message"),
    [
        (lambda text: text[:-20], "line 3 is damaged"),
        (lambda text: "".join(text.splitlines(keepends=True)[:2]), "1 replies instead of 2"),
        (lambda text: text.replace('{"replies":', '{"replies":9', 1), "newer brooks"),
        (lambda text: "", "not a file of replies"),
    ],
)
def test_bad_file_is_refused_before_the_program_starts(rehearser, damage, message):
    rehearser.record(rehearser.python("ask(); ask()"))
    path = rehearser.folder / REPLIES
    path.write_text(damage(path.read_text()))
    result = rehearser.rehearse(["touch", "started"], "--in-place")

    assert result.code == 2 and message in result.stderr
    assert not (rehearser.folder / "started").exists()


# The next tests only ask the guards for their decision, and open no connection.
LOCAL_HOSTS = ["127.0.0.1", "127.8.9.1", "localhost", "app.localhost", "::1", "::ffff:127.0.0.1", "0.0.0.0"]
REMOTE_HOSTS = ["192.0.2.1", "2001:db8::1", "api.example", "127.0.0.1.example", "localhost.example"]


def test_python_guard_refuses_and_counts_remote_hosts(rehearser):
    source = f"""
        ask()
        def is_refused(*event):
            try:
                sys.audit(*event)
            except ConnectionRefusedError:
                return True
            return False
        hosts = {LOCAL_HOSTS + REMOTE_HOSTS}
        connects = [host for host in hosts if is_refused("socket.connect", None, (host, 443))]
        lookups = [host for host in hosts if is_refused("socket.getaddrinfo", host.encode(), 443, 0, 0, 0)]
        assert connects == lookups == ({REMOTE_HOSTS} if sys.argv[1] == "guarded" else [])
    """
    command = rehearser.python(source)
    rehearser.record([*command, "open"])
    guarded = rehearser.rehearse([*command, "guarded"])
    allowed = rehearser.rehearse([*command, "open"], "--allow-network")

    assert guarded.code == 1 and "refused 10 connections" in guarded.stderr, guarded.stderr
    assert allowed.code == 0 and "refused" not in allowed.stderr, allowed.stderr


def test_node_guard_tells_remote_hosts_from_local_ones():
    source = """
        const { refusedHost } = require(process.argv[1]);
        const forms = [(host) => [443, host], (host) => [{ host, port: 443 }], (host) => [[{ host }, null]]];
        const hosts = process.argv.slice(2);
        console.log(JSON.stringify(forms.map((form) => hosts.filter((host) => refusedHost(form(host))))));
    """
    output = subprocess.check_output(["node", "-e", source, HOOKS / "node/guard.cjs", *LOCAL_HOSTS, *REMOTE_HOSTS])

    assert json.loads(output) == [REMOTE_HOSTS] * 3


def test_node_guard_fails_the_request_and_counts_it(rehearser):
    # The guard does not know this name, and the lookup makes sure that it can only ever mean the mock.
    source = """
        import { get } from "node:http";
        await (await fetch(CHAT, post("m"))).text();
        const address = "127.0.0.1";
        const lookup = (_, { all }, done) => (all ? done(null, [{ address, family: 4 }]) : done(null, address, 4));
        if (process.argv[2]) {
          const error = await new Promise((resolve) => {
            get({ host: "tool.test", port: URL.split(":")[2], lookup }, resolve).on("error", resolve);
          });
          assert.equal(error.code, "ECONNREFUSED");
        }
    """
    command = rehearser.node(source)
    rehearser.record(command)
    result = rehearser.rehearse([*command, "with-tool"])

    assert result.code == 1 and "refused 1 connection to tool.test" in result.stderr, result.stderr
