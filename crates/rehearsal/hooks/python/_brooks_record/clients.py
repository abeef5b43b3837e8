"""The hooks in each HTTP library. Several hooked names are private, so .ci/record tests them with real clients."""

from __future__ import annotations

import functools
import json
import sys
from collections.abc import Iterator
from typing import Any, Callable

from . import put_first_in_python_path
from .calls import Call, Sending, begin, begin_attempt, connected, safely
from .taps import Tap, before


class SyncStreamTap(Tap):
    def __iter__(self) -> Iterator[bytes]:
        try:
            for chunk in self._source:
                self._call.receive(chunk)
                yield chunk
        except GeneratorExit:
            # The program has stopped reading, which is not a failure.
            raise
        except BaseException as error:
            self._call.finish(error)
            raise
        self._call.end()

    def close(self) -> None:
        self._call.finish()
        self._source.close()


class AsyncChunkTap(Tap):
    """Acts as the asynchronous generator of a stream, which httpx2 closes when the program stops reading.

    A real generator around it would be finalised by the event loop at the same time as the inner one.
    """

    def __aiter__(self) -> AsyncChunkTap:
        return self

    async def __anext__(self) -> bytes:
        try:
            chunk: bytes = await self._source.__anext__()
        except StopAsyncIteration:
            self._call.end()
            raise
        except GeneratorExit:
            raise
        except BaseException as error:
            self._call.finish(error)
            raise
        self._call.receive(chunk)
        return chunk

    def asend(self, value: None) -> Any:
        return self.__anext__()

    def athrow(self, *args: Any) -> Any:
        return self._source.athrow(*args)

    async def aclose(self) -> None:
        if hasattr(self._source, "aclose"):
            await self._source.aclose()


class AsyncStreamTap(Tap):
    def __aiter__(self) -> AsyncChunkTap:
        return AsyncChunkTap(self._source.__aiter__(), self._call)

    async def aclose(self) -> None:
        self._call.finish()
        await self._source.aclose()


def hooked(send: Any, begin_call: Callable[[Any], Call | None], watch: Callable[[Call, Any], None]) -> Any:
    """Wraps a method that takes a request and returns its response."""

    @functools.wraps(send)
    def wrapper(sender: Any, request: Any, *args: Any, **options: Any) -> Any:
        call = safely(begin_call, request)
        if call is None:
            return send(sender, request, *args, **options)
        with Sending(call):
            response = send(sender, request, *args, **options)
        safely(watch, call, response)
        return response

    return wrapper


def hooked_async(send: Any, begin_call: Callable[[Any], Call | None], watch: Callable[[Call, Any], None]) -> Any:
    @functools.wraps(send)
    async def wrapper(sender: Any, request: Any, *args: Any, **options: Any) -> Any:
        call = safely(begin_call, request)
        if call is None:
            return await send(sender, request, *args, **options)
        with Sending(call):
            response = await send(sender, request, *args, **options)
        safely(watch, call, response)
        return response

    return wrapper


def httpx_body(request: Any) -> bytes:
    """Returns the body of a request, or no bytes if it is streamed. After a redirect, only the stream has the bytes."""
    body = getattr(request, "_content", None) or getattr(request.stream, "_stream", None)
    return body if isinstance(body, bytes) else b""


def patch_httpx(httpx: Any) -> None:
    """Covers the SDKs of OpenAI, Anthropic and Google, and the frameworks that are built on them."""
    # httpx checks the class of a stream.
    sync_tap = type("SyncTap", (SyncStreamTap, httpx.SyncByteStream), {})
    async_tap = type("AsyncTap", (AsyncStreamTap, httpx.AsyncByteStream), {})

    def begin_request(request: Any) -> Call | None:
        call = begin(request.method, request.url)
        if call is not None:
            call.request = httpx_body(request)
            call.add_headers(request.headers)
        return call

    def begin_transport_request(request: Any) -> Call | None:
        call = begin_attempt(request.url)
        if call is not None:
            call.request = httpx_body(request)
            call.add_headers(request.headers)
        return call

    def watch(call: Call, response: Any, tap: type) -> None:
        if call.status is not None or call.last_attempt not in (None, call):
            # The hook in the transport has seen the reply.
            return
        call.answer(response.status_code, response.headers)
        if response.is_closed:
            # A custom transport has read the body already.
            call.receive(getattr(response, "_content", b""))
            call.end()
            return

        encoding = response.headers.get("content-encoding")
        if encoding:
            call.decode = functools.partial(decode, encoding)
        response.stream = tap(response.stream, call)

    def decode(encoding: str, raw: bytes) -> bytes:
        return bytes(httpx.Response(200, headers={"content-encoding": encoding}, content=raw).content)

    watch_sync = functools.partial(watch, tap=sync_tap)
    watch_async = functools.partial(watch, tap=async_tap)

    # A client may have any transport, and a transport around the standard one may send a request several times.
    client, transport = httpx.Client, httpx.HTTPTransport
    client._send_single_request = hooked(client._send_single_request, begin_request, watch_sync)
    transport.handle_request = hooked(transport.handle_request, begin_transport_request, watch_sync)

    client, transport = httpx.AsyncClient, httpx.AsyncHTTPTransport
    client._send_single_request = hooked_async(client._send_single_request, begin_request, watch_async)
    transport.handle_async_request = hooked_async(transport.handle_async_request, begin_transport_request, watch_async)


def patch_httpcore(httpcore: Any) -> None:
    before(httpcore.HTTPConnection, "handle_request", connected)
    before(httpcore.AsyncHTTPConnection, "handle_async_request", connected)


def aiohttp_url(session: Any, url: object) -> object:
    """Resolves a URL against the `base_url` of a session."""
    return url if getattr(session, "_base_url", None) is None else session._build_url(url)


def aiohttp_body(options: dict[str, Any]) -> bytes:
    """Returns the body of a request, or no bytes if it is a stream. Of a form, only the fact that it is one matters."""
    body = options.get("data") if options.get("json") is None else json.dumps(options["json"], default=str)
    if isinstance(body, (dict, list, tuple, sys.modules["aiohttp"].FormData)):
        return b"form="
    body = body.encode(errors="ignore") if isinstance(body, str) else body
    return body if isinstance(body, bytes) else b""


def patch_aiohttp(aiohttp: Any) -> None:
    import asyncio

    send = aiohttp.ClientSession._request
    wait = aiohttp.StreamReader._wait
    # The reader of each open reply, by its id, with its call. Holding the reader keeps the id from being reused.
    reading: dict[int, tuple[Any, Call]] = {}
    # The timeout or cancellation that ended the latest wait of a reader. The program may still wait again.
    interruptions: dict[int, BaseException] = {}

    def begin_request(session: Any, method: str, url: object, options: dict[str, Any]) -> Call | None:
        call = begin(method, aiohttp_url(session, url))
        if call is not None:
            call.request = aiohttp_body(options)
        return call

    def watch(call: Call, response: Any) -> None:
        reader = response.content
        call.answer(response.status, response.headers)
        # Only now have the session's own headers and parameters been added.
        first = (getattr(response, "history", None) or [response])[0]
        sent = getattr(first, "request_info", None)
        if sent is not None:
            call.address = str(sent.url)
            call.add_headers(sent.headers)
        # The start of the body may have arrived with the headers.
        for chunk in getattr(reader, "_buffer", ()):
            call.receive(chunk)
        reading[id(reader)] = (reader, call)
        reader.on_eof(functools.partial(safely, reach_end, reader))

    def feed(reader: Any, data: bytes, *_: Any) -> None:
        if id(reader) in reading:
            reading[id(reader)][1].receive(data)

    def reach_end(reader: Any) -> None:
        if id(reader) in reading:
            reading[id(reader)][1].has_ended = True
        end(reader)

    def end(reader: Any, error: BaseException | None = None, *_: Any) -> None:
        interruptions.pop(id(reader), None)
        if id(reader) in reading:
            reading.pop(id(reader))[1].finish(error)

    def release(response: Any) -> None:
        # The task may also have been interrupted between two reads.
        raised = sys.exc_info()[1]
        is_interrupted = isinstance(raised, (asyncio.CancelledError, asyncio.TimeoutError, KeyboardInterrupt))
        end(response.content, interruptions.get(id(response.content), raised if is_interrupted else None))

    @functools.wraps(wait)
    async def wait_wrapper(reader: Any, *args: Any, **options: Any) -> Any:
        interruptions.pop(id(reader), None)
        try:
            return await wait(reader, *args, **options)
        except (asyncio.CancelledError, asyncio.TimeoutError) as error:
            if id(reader) in reading:
                interruptions[id(reader)] = error
            raise

    @functools.wraps(send)
    async def wrapper(session: Any, method: str, str_or_url: object, **options: Any) -> Any:
        call = safely(begin_request, session, method, str_or_url, options)
        if call is None:
            return await send(session, method, str_or_url, **options)
        with Sending(call):
            response = await send(session, method, str_or_url, **options)
        safely(watch, call, response)
        return response

    before(aiohttp.StreamReader, "feed_data", feed)
    before(aiohttp.StreamReader, "set_exception", end)
    before(aiohttp.ClientResponse, "close", release)
    before(aiohttp.ClientResponse, "release", release)
    aiohttp.StreamReader._wait = wait_wrapper
    aiohttp.ClientSession._request = wrapper
    before(aiohttp.ClientRequest, "send" if hasattr(aiohttp.ClientRequest, "send") else "_send", connected)


def patch_lm15(transports: Any) -> None:
    """Covers DSPy, whose own client lm15 writes to sockets."""

    def begin_request(request: Any) -> Call | None:
        call = begin(request.method, request.url)
        if call is not None:
            call.request = request.body
            call.add_headers(getattr(request, "headers", None))
        return call

    def watch(call: Call, response: Any, tap: type) -> None:
        release = response._release

        def finish_and_release(*args: Any) -> Any:
            call.finish()
            return release(*args)

        call.answer(response.status, dict(response.headers))
        response._chunks = tap(response._chunks, call)
        response._release = finish_and_release

    blocking, awaited = transports.StdlibTransport, transports.StdlibAsyncTransport
    blocking.stream = hooked(blocking.stream, begin_request, functools.partial(watch, tap=SyncStreamTap))
    awaited._do_stream = hooked_async(awaited._do_stream, begin_request, functools.partial(watch, tap=AsyncChunkTap))
    # A pool is asked for a connection once it has room for the call.
    before(transports._sync._ConnectionPool, "checkout", connected)
    before(transports._async._AsyncConnectionPool, "checkout", connected)


def patch_websockets(uri: Any) -> None:
    """Notices a WebSocket to a model, which cannot be recorded. Every client of the library parses its address here."""
    before(uri, "parse_uri", lambda address="", *_: begin("GET", address))


def patch_opentelemetry(launcher: Any) -> None:
    """`opentelemetry-instrument` starts the program with its own `sitecustomize` first, which runs no other."""
    if hasattr(launcher, "execl"):
        before(launcher, "execl", lambda *_: put_first_in_python_path())
