"""Each way to call a model from Node. The model's name says which way it is."""

from recording import assert_complete


def test_fetch(recorder):
    source = """
        const reply = await fetch(CHAT, post("fetch"));
        const copy = reply.clone();
        assert.deepEqual([reply.url, copy.url, reply.ok, reply.type], [CHAT, CHAT, true, "basic"]);
        assert.deepEqual(await copy.json(), await reply.json());
        await (await fetch(new Request(CHAT, post("request-object", { service_tier: "priority" })))).text();
        await (await fetch(CHAT, { method: "POST", body: Buffer.from(post("bytes").body) })).text();
        for await (const _ of (await fetch(CHAT, post("stream", USAGE))).body);
        await assert.rejects(fetch("not a URL"), TypeError);
    """
    result = recorder.run_cleanly(recorder.node(source))

    assert_complete(result.rows)
    assert result.of("request-object")[0]["service_tier"] == "priority"


def test_openai_and_anthropic(recorder):
    source = """
        import Anthropic from "@anthropic-ai/sdk";
        import OpenAI from "openai";
        const chat = new OpenAI().chat.completions;
        const first = await chat.create(body("openai-flaky"));
        await chat.create(body("follower", {}, `Shorten: ${first.choices[0].message.content}`));
        for await (const _ of await chat.create(body("openai-stream", USAGE)));
        await new Anthropic().messages.stream(body("anthropic-stream", { max_tokens: 9 })).finalMessage();
    """
    result = recorder.run_cleanly(recorder.node(source))

    assert [(row["task"], row["attempt"]) for row in result.rows[:3]] == [("item-1", 1), ("item-1", 2), ("item-1", 1)]
    assert_complete(result.rows[1:])
    assert result.rows[-1]["cache_write_1h_tokens"] == 25


def test_node_http(recorder):
    source = """
        import { Agent, request } from "node:http";
        import { text } from "node:stream/consumers";
        import axios from "axios";
        await axios.post(CHAT, body("axios"));

        const agent = new Agent({ maxSockets: 1 });
        const send = (model, more) => new Promise((resolve) => {
          request(CHAT, { method: "POST", agent }, (reply) => resolve(text(reply))).end(post(model, more).body);
        });
        await Promise.all([send("queued"), send("queued"), send("stream", USAGE)]);
    """
    result = recorder.run_cleanly(recorder.node(source))

    assert_complete(result.rows)
    assert ": 1 at once" in result.stderr


def test_calls_that_end_early(recorder):
    source = """
        import { request } from "node:http";
        const started = Date.now();
        for await (const _ of (await fetch(CHAT, post("abandoned-stalls", USAGE))).body) break;
        await assert.rejects(fetch(CHAT, { ...post("timeout-hangs"), signal: AbortSignal.timeout(500) }));
        const controller = new AbortController();
        const reply = await fetch(CHAT, { ...post("aborted-stalls", USAGE), signal: controller.signal });
        controller.abort();
        await assert.rejects(reply.text());
        await new Promise((resolve) => {
          const options = { method: "POST", signal: AbortSignal.timeout(500) };
          request(CHAT, options).on("error", resolve).end(post("http-hangs").body);
        });
        process.on("exit", () => assert(Date.now() - started < 20_000, "a stream kept the process alive"));
    """
    result = recorder.run_cleanly(recorder.node(source))

    assert {row["model"]: row["status"] for row in result.rows} == {
        "abandoned-stalls": 200,
        "timeout-hangs": "error",
        "aborted-stalls": "error_cancelled",
        "http-hangs": "error_cancelled",
    }


def test_node_http_sees_a_stream_end_early(recorder):
    source = """
        import axios from "axios";
        await axios.post(CHAT, body("cuts", USAGE));
        await assert.rejects(axios.post(CHAT, body("drops", USAGE)));
        await assert.rejects(async () => (await fetch(CHAT, post("drops", USAGE))).text());
    """
    result = recorder.run_cleanly(recorder.node(source))

    assert [row["status"] for row in result.rows] == ["error_in_stream", "error", "error"]


def test_websocket_is_named(recorder):
    source = """
        const socket = new WebSocket(URL.replace("http", "ws") + "/v1/realtime?model=m");
        await new Promise((resolve) => socket.addEventListener("error", resolve));
    """
    node, script = recorder.node(source)
    result = recorder.run([node, "--experimental-websocket", script])

    assert "warning: the program opened a WebSocket" in result.stderr
