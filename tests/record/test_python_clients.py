"""Each way to call a model from Python. The model's name says which way it is."""

import sys
from collections import Counter
from pathlib import Path

from model_server import LATENCY_S
from recording import assert_complete, tokens


def task_sizes(rows):
    return sorted(Counter(row["task"] for row in rows).values())


def test_openai_and_anthropic(recorder):
    source = """
        import asyncio, anthropic, openai
        chat, messages = openai.OpenAI().chat.completions, anthropic.Anthropic().messages
        chat.create(**body("openai", service_tier="flex"))
        list(chat.create(**body("openai-stream", **USAGE)))
        chat.create(**body("openai-flaky"))
        messages.create(**body("anthropic", max_tokens=9))
        with messages.stream(**body("anthropic-stream", max_tokens=9)) as stream:
            stream.get_final_message()
        messages.create(**body("anthropic-flaky", max_tokens=9))

        async def main():
            async with openai.AsyncOpenAI() as first, anthropic.AsyncAnthropic() as second:
                await first.chat.completions.create(**body("async-openai-flaky"))
                [_ async for _ in await first.chat.completions.create(**body("async-openai-stream", **USAGE))]
                await second.messages.create(**body("async-anthropic-flaky", max_tokens=9))
                stream = await second.messages.create(**body("async-anthropic-stream", max_tokens=9, stream=True))
                [_ async for _ in stream]
        asyncio.run(main())
    """
    result = recorder.run_cleanly(recorder.python(source))

    assert_complete([row for row in result.rows if row["status"] != 429])
    for model in ("openai-flaky", "anthropic-flaky", "async-openai-flaky", "async-anthropic-flaky"):
        refused, retry = result.of(model)
        assert (refused["status"], refused["retry_after_s"]) == (429, 0.02)
        assert (retry["task"], retry["attempt"]) == (refused["task"], 2)
    for row in result.rows:
        assert row["duration_s"] >= 2 * LATENCY_S or "stream" not in row["model"]
        assert row.get("service_tier") == ("flex" if row["model"] == "openai" else None)
        if "anthropic" in row["model"] and row["status"] == 200:
            assert (row["cache_write_tokens"], row["cache_write_1h_tokens"]) == (30, 25)


def test_responses_api_and_ollama(recorder):
    source = """
        import openai
        responses = openai.OpenAI().responses
        first = responses.create(model="first", input="SECRET")
        events = list(responses.create(model="second", input="Go on", previous_response_id=first.id, stream=True))
        prompt = "Shorten: " + events[-1].response.output_text
        urllib.request.urlopen(URL + "/api/chat", json.dumps(body("local", prompt)).encode()).read()
    """
    result = recorder.run_cleanly(recorder.python(source))

    assert_complete(result.rows[:2])
    assert (tokens(result.rows[2]), result.rows[2]["provider"]) == ((100, None, 20), "ollama")
    assert task_sizes(result.rows) == [3]


def test_calls_that_end_early(recorder):
    source = """
        import asyncio, contextlib, anthropic, openai
        client = openai.OpenAI(max_retries=0)
        list(client.chat.completions.create(**body("gpt-4o", stream=True)))
        client.embeddings.create(model="embedder", input="SECRET")
        with anthropic.Anthropic().messages.create(**body("abandoned-stalls", max_tokens=9, stream=True)) as stream:
            next(stream)
        with contextlib.suppress(openai.APITimeoutError):
            client.chat.completions.create(**body("timeout-hangs"), timeout=0.5)
        with contextlib.suppress(openai.APIError):
            list(client.chat.completions.create(**body("breaks", stream=True)))

        async def main():
            async with openai.AsyncOpenAI() as client:
                stream = await client.chat.completions.create(**body("cancelled-stalls", stream=True))
                async def read():
                    [_ async for _ in stream]
                with contextlib.suppress(asyncio.TimeoutError):
                    await asyncio.wait_for(read(), 0.5)
        asyncio.run(main())
    """
    result = recorder.run_cleanly(recorder.python(source))

    assert {row["model"]: (row["status"], *tokens(row)) for row in result.rows} == {
        "gpt-4o": (200, None, None, None),
        "embedder": (200, 100, None, None),
        "abandoned-stalls": (200, 100, 60, None),
        "timeout-hangs": ("error", None, None, None),
        "breaks": ("error_in_stream", None, None, None),
        "cancelled-stalls": ("error_cancelled", None, None, None),
    }
    assert result.of("embedder")[0]["kind"] == "embedding"
    assert "cost unknown" in result.stderr and "include_usage" in result.stderr


def test_http_libraries(recorder):
    source = """
        import asyncio, copy, pickle, aiohttp, httpx, requests, urllib3
        reply = httpx.post(CHAT, json=body("httpx"))
        assert pickle.loads(pickle.dumps(reply)).json() == copy.deepcopy(reply).json() and reply.elapsed
        pickle.dumps(requests.post(CHAT, json=body("requests")))
        list(requests.post(CHAT, json=body("requests-stream", **USAGE), stream=True).iter_lines())
        urllib3.request("POST", CHAT, json=body("urllib3")).json()
        list(urllib.request.urlopen(CHAT, json.dumps(body("urllib-stream", **USAGE)).encode()))

        async def main():
            async with aiohttp.ClientSession() as session:
                async with session.post(CHAT, json=body("aiohttp")) as reply:
                    await reply.json()
                async with session.post(CHAT, data=json.dumps(body("aiohttp-stream", **USAGE))) as reply:
                    [_ async for _ in reply.content]
        asyncio.run(main())
    """
    assert_complete(recorder.run_cleanly(recorder.python(source)).rows)


def test_wait_for_a_connection_is_not_part_of_a_call(recorder):
    source = """
        import asyncio, aiohttp, httpx
        async def main():
            async with httpx.AsyncClient(limits=httpx.Limits(max_connections=1)) as client:
                await asyncio.gather(*(client.post(CHAT, json=body("httpx")) for _ in range(3)))
            async with aiohttp.ClientSession(connector=aiohttp.TCPConnector(limit=1)) as session:
                async def post():
                    async with session.post(CHAT, json=body("aiohttp")) as reply:
                        await reply.read()
                await asyncio.gather(post(), post(), post())
        asyncio.run(main())
    """
    assert ": 1 at once" in recorder.run_cleanly(recorder.python(source)).stderr


def test_requests_with_multiprocessing_is_grouped_by_quotes(recorder):
    source = """
        import multiprocessing, requests
        def post(prompt):
            return requests.post(CHAT, json=body("m", prompt)).json()["choices"][0]["message"]["content"]
        def work(number):
            return post("Shorten this: " + post(f"Summarise document {number}"))
        if __name__ == "__main__":
            summaries = []
            for method in ("fork", "spawn"):
                with multiprocessing.get_context(method).Pool(2) as pool:
                    summaries += pool.map(work, range(3))
            post("Combine these: " + json.dumps(summaries))
    """
    result = recorder.run_cleanly(recorder.python(source))

    assert_complete(result.rows)
    assert task_sizes(result.rows) == [1] + [2] * 6
    assert result.rows[-1]["after"] == [f"item-{number}" for number in range(1, 7)]


def test_calls_of_a_job_share_a_task(recorder):
    source = """
        import asyncio, concurrent.futures, httpx
        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            list(pool.map(lambda number: (ask("thread"), ask("thread")), range(5)))

        async def main():
            limit = asyncio.Semaphore(2)
            async with httpx.AsyncClient() as client:
                async def work():
                    async with limit:
                        for _ in range(3):
                            await client.post(CHAT, json=body("asyncio"))
                await asyncio.gather(*(work() for _ in range(4)))
        asyncio.run(main())
    """
    assert task_sizes(recorder.run_cleanly(recorder.python(source)).rows) == [2] * 5 + [3] * 4


def test_result_of_a_tool_continues_its_task(recorder):
    source = """
        import requests
        for number in range(2):
            request = body("m", str(number), tools=[])
            for _ in range(3):
                message = requests.post(CHAT, json=request).json()["choices"][0]["message"]
                request["messages"] += [message, dict(role="tool", tool_call_id=message["tool_calls"][0]["id"])]
    """
    assert task_sizes(recorder.run_cleanly(recorder.python(source)).rows) == [3, 3]


def test_each_retry_inside_a_transport_is_a_row(recorder):
    source = """
        import asyncio, httpx, httpx2
        class Retrying(httpx.HTTPTransport):
            def handle_request(self, request):
                # The refusal is dropped without being closed.
                reply = super().handle_request(request)
                return super().handle_request(request) if reply.status_code == 429 else reply
        httpx.Client(transport=Retrying()).post(CHAT, json=body("flaky"))

        class AsyncRetrying(httpx2.AsyncBaseTransport):
            inner = httpx2.AsyncHTTPTransport()
            async def handle_async_request(self, request):
                while (reply := await self.inner.handle_async_request(request)).status_code == 429:
                    await reply.aclose()
                return reply
        asyncio.run(httpx2.AsyncClient(transport=AsyncRetrying()).post(CHAT, json=body("async-flaky")))
    """
    result = recorder.run_cleanly(recorder.python(source))

    assert [(row["status"], row["attempt"]) for row in result.rows] == [(429, 1), (200, 2)] * 2
    assert_complete(result.rows[1::2])


def test_failed_connections_are_rows(recorder):
    source = """
        import contextlib, socket, requests
        closed = socket.socket()
        closed.bind(("127.0.0.1", 0))
        address = "127.0.0.1:%d" % closed.getsockname()[1]
        for scheme in ("http", "https"):
            url = f"{scheme}://{address}/v1/chat/completions"
            with contextlib.suppress(requests.ConnectionError):
                requests.post(url, json=body(f"requests-{scheme}"))
            with contextlib.suppress(OSError):
                urllib.request.urlopen(url, json.dumps(body(f"urllib-{scheme}")).encode())
        with contextlib.suppress(requests.ConnectionError):
            requests.post(CHAT.replace("http", "https"), json=body("handshake"), timeout=5)
    """
    result = recorder.run(recorder.python(source))

    models = ["requests-http", "urllib-http", "requests-https", "urllib-https", "handshake"]
    assert [(row["model"], row["status"]) for row in result.rows] == [(model, "error") for model in models]


def test_aiohttp_streams_that_are_interrupted(recorder):
    source = """
        import asyncio, contextlib, aiohttp
        async def main():
            async with aiohttp.ClientSession() as session:
                async def read(model, pause=0, **options):
                    async with session.post(CHAT, json=body(model, **USAGE), **options) as reply:
                        with contextlib.suppress(asyncio.TimeoutError, aiohttp.ClientError):
                            async for _ in reply.content:
                                await asyncio.sleep(pause)

                await read("timeout-stalls", timeout=aiohttp.ClientTimeout(total=1))
                await read("silence-stalls", timeout=aiohttp.ClientTimeout(sock_read=1))
                for model, pause in (("cancelled-stalls", 0), ("busy-stalls", 9)):
                    with contextlib.suppress(asyncio.TimeoutError):
                        await asyncio.wait_for(read(model, pause), 1)

                async with session.post(CHAT, json=body("polled", **USAGE)) as reply:
                    while not reply.content.at_eof():
                        with contextlib.suppress(asyncio.TimeoutError):
                            await asyncio.wait_for(reply.content.readany(), 0.02)
        asyncio.run(main())
    """
    *failed, polled = recorder.run_cleanly(recorder.python(source)).rows

    assert [row["status"] for row in failed] == ["error", "error", "error_cancelled", "error_cancelled"]
    assert all(row["duration_s"] > 0.5 for row in failed)
    assert_complete([polled])


def test_every_library_sees_a_stream_end_early(recorder):
    source = """
        import asyncio, contextlib, aiohttp, httpx, requests
        async def with_aiohttp(request):
            async with aiohttp.ClientSession() as session, session.post(CHAT, json=request) as reply:
                await reply.read()

        for model in ("cuts", "drops"):
            for send in (
                lambda request: httpx.post(CHAT, json=request),
                lambda request: requests.post(CHAT, json=request),
                lambda request: urllib.request.urlopen(CHAT, json.dumps(request).encode()).read(),
                lambda request: asyncio.run(httpx.AsyncClient().post(CHAT, json=request)),
                lambda request: asyncio.run(with_aiohttp(request)),
            ):
                with contextlib.suppress(Exception):
                    send(body(model, **USAGE))
    """
    result = recorder.run_cleanly(recorder.python(source))

    assert [row["status"] for row in result.rows] == ["error_in_stream"] * 5 + ["error"] * 5


def test_websocket_is_named(recorder):
    source = """
        import contextlib, openai
        client = openai.OpenAI(websocket_base_url=URL.replace("http", "ws") + "/v1")
        with contextlib.suppress(Exception), client.responses.connect():
            pass
        ask()
    """
    assert "warning: the program opened a WebSocket" in recorder.run(recorder.python(source)).stderr


def test_program_under_opentelemetry_instrument(recorder):
    source = """
        import subprocess
        assert "opentelemetry.instrumentation" in sys.modules
        ask()
        if sys.argv[1:] != ["child"]:
            subprocess.run([sys.executable, "job.py", "child"], check=True)
    """
    launcher = str(Path(sys.executable).with_name("opentelemetry-instrument"))
    assert len(recorder.run_cleanly([launcher, *recorder.python(source)]).rows) == 2
