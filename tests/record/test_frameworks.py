"""Libraries that are large to install, and so are tested only for a release."""

import pytest
from recording import assert_complete
from rehearsing import Rehearser, WatchedServer, make_certificate


def test_google_genai(recorder):
    source = """
        import asyncio
        from google import genai
        client = genai.Client(api_key="SECRET", http_options={"base_url": URL})
        first = client.models.generate_content(model="genai", contents="SECRET")
        list(client.models.generate_content_stream(model="genai-stream", contents=f"Shorten: {first.text}"))

        async def main():
            await client.aio.models.generate_content(model="async-genai", contents="SECRET")
            [_ async for _ in await client.aio.models.generate_content_stream(model="async-stream", contents="SECRET")]
            await client.aio.aclose()
        asyncio.run(main())
    """
    result = recorder.run_cleanly(recorder.python(source))

    assert_complete(result.rows)
    assert [row["task"] for row in result.rows] == ["item-1", "item-1", "item-2", "item-3"]


def test_litellm_records_each_call_once(recorder):
    source = """
        import asyncio, litellm
        litellm.telemetry = False
        litellm.completion(api_base=URL + "/v1", **body("openai/first"))
        litellm.completion(api_base=URL, **body("anthropic/second"))

        async def main():
            await litellm.acompletion(api_base=URL + "/v1", **body("openai/third"))
            [_ async for _ in await litellm.acompletion(api_base=URL, **body("anthropic/fourth", stream=True))]
        asyncio.run(main())
    """
    assert_complete(recorder.run_cleanly(recorder.python(source)).rows)


def test_messages_api_of_litellm_is_named_as_unseen(recorder):
    source = """
        import asyncio, litellm
        ask()
        asyncio.run(litellm.anthropic.messages.acreate(api_base=URL, max_tokens=9, **body("anthropic/claude-sonnet-5")))
    """
    result = recorder.run(recorder.python(source))

    assert (result.code, len(recorder.server.models)) == (0, 2), result.stderr
    assert [row["unseen"] for row in result.rows] == ["LiteLLM's Rust client"]


def test_langchain(recorder):
    source = """
        import asyncio
        from langchain_core.output_parsers import StrOutputParser
        from langchain_openai import ChatOpenAI
        model = ChatOpenAI(model="langchain", base_url=URL + "/v1", stream_usage=True)
        chain = model | StrOutputParser() | model
        chain.batch([f"SECRET {number}" for number in range(6)], {"max_concurrency": 2})

        async def main():
            [_ async for _ in chain.astream("SECRET")]
        asyncio.run(main())
    """
    result = recorder.run_cleanly(recorder.python(source))

    assert_complete(result.rows)
    assert "Recorded 14 calls in 7 tasks" in result.stderr


INTERACTIONS = """
    from google import genai
    client = genai.Client(api_key="SECRET", http_options={"base_url": URL})
    first = client.interactions.create(model="whole", input="SECRET")
    list(client.interactions.create(model="stream", input="Go on", previous_interaction_id=first.id, stream=True))
"""
DSPY = """
    import asyncio, dspy
    def model(name):
        base = URL if name.startswith("anthropic") else URL + "/v1"
        return dspy.LM(name, api_base=base, api_key="SECRET", cache=False)
    model("openai/first")("SECRET")
    model("anthropic/second")("SECRET")
    asyncio.run(model("openai/third").acall("SECRET"))
    assert "litellm" not in sys.modules
"""
MISTRAL = """
    import asyncio
    from mistralai.client import Mistral
    chat = Mistral(api_key="SECRET", server_url=URL).chat
    chat.complete(**body("mistral"))
    list(chat.stream(**body("mistral-stream")))

    async def main():
        [_ async for _ in await chat.stream_async(**body("mistral-async-stream"))]
    asyncio.run(main())
"""


def test_gemini_interactions(recorder):
    result = recorder.run_cleanly(recorder.python(INTERACTIONS))

    assert_complete(result.rows)
    assert [row["task"] for row in result.rows] == ["item-1", "item-1"]


def test_dspy_with_its_own_client(recorder):
    result = recorder.run_cleanly(recorder.python(DSPY + '    model("openai/flaky")("SECRET")'))

    assert [row["status"] for row in result.rows] == [200, 200, 200, 429, 200]
    assert_complete([row for row in result.rows if row["status"] == 200])


def test_mistral(recorder):
    assert_complete(recorder.run_cleanly(recorder.python(MISTRAL)).rows)


@pytest.mark.parametrize("has_tls", [False, True], ids=["http", "https"])
@pytest.mark.parametrize("source", [DSPY, MISTRAL, INTERACTIONS], ids=["dspy", "mistral", "interactions"])
def test_no_call_of_a_rehearsal_reaches_the_provider(tmp_path, source, has_tls):
    certificate = make_certificate(tmp_path)
    with WatchedServer(certificate if has_tls else None) as server, WatchedServer() as proxy:
        rehearser = Rehearser(tmp_path, server, proxy, certificate)
        rehearser.assert_same_calls(rehearser.python(source))
        server.shutdown()
        proxy.shutdown()
