"""Libraries that are large to install, and so are tested only for a release."""

from recording import assert_complete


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
