"""The hooks in each HTTP library. Several hooked names are private, so .ci/record tests them with real clients."""

from __future__ import annotations

import functools
import json
import re
import weakref
import zlib
from collections.abc import Iterator
from typing import Any, Callable

from .calls import Call, Sending, begin, connected, safely, start_pool_job

CHUNK_HEADER = re.compile(rb"([0-9a-fA-F]+).*\r\n")
# Lets zlib accept both its own header and that of gzip.
ANY_HEADER = zlib.MAX_WBITS + 32


def before(owner: Any, name: str, action: Callable[..., None]) -> None:
    """Runs `action` with the positional arguments of a method, just before that method."""
    method = getattr(owner, name)

    @functools.wraps(method)
    def wrapper(*args: Any, **options: Any) -> Any:
        safely(action, *args)
        return method(*args, **options)

    setattr(owner, name, wrapper)


def patch_thread_pool(module: Any) -> None:
    before(module._WorkItem, "run", start_pool_job)


class Tap:
    """Stands in for the source of a reply's body, and passes what is read from it to the call."""

    def __init__(self, source: Any, call: Call) -> None:
        self._source = source
        self._call = call

    def __getattr__(self, name: str) -> Any:
        return getattr(self.__dict__.get("_source"), name)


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
        except (StopAsyncIteration, GeneratorExit):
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


def patch_httpx(httpx: Any) -> None:
    """Covers the SDKs of OpenAI, Anthropic and Google, and the frameworks that are built on them."""
    send = httpx.Client._send_single_request
    send_async = httpx.AsyncClient._send_single_request
    # httpx checks the class of a stream.
    sync_tap = type("SyncTap", (SyncStreamTap, httpx.SyncByteStream), {})
    async_tap = type("AsyncTap", (AsyncStreamTap, httpx.AsyncByteStream), {})

    def begin_request(request: Any) -> Call | None:
        call = begin(request.method, request.url)
        if call is not None:
            # A body that is streamed has no content.
            call.request = getattr(request, "_content", b"")
        return call

    def watch(call: Call, response: Any, tap: type) -> None:
        call.answer(response.status_code, response.headers)
        if response.is_closed:
            # A custom transport has read the body already.
            call.receive(getattr(response, "_content", b""))
            call.finish()
            return

        encoding = response.headers.get("content-encoding")
        if encoding:
            call.decode = functools.partial(decode, encoding)
        response.stream = tap(response.stream, call)

    def decode(encoding: str, raw: bytes) -> bytes:
        return bytes(httpx.Response(200, headers={"content-encoding": encoding}, content=raw).content)

    @functools.wraps(send)
    def sync_wrapper(client: Any, request: Any, *args: Any, **options: Any) -> Any:
        call = safely(begin_request, request)
        if call is None:
            return send(client, request, *args, **options)
        with Sending(call):
            response = send(client, request, *args, **options)
        safely(watch, call, response, sync_tap)
        return response

    @functools.wraps(send_async)
    async def async_wrapper(client: Any, request: Any, *args: Any, **options: Any) -> Any:
        call = safely(begin_request, request)
        if call is None:
            return await send_async(client, request, *args, **options)
        with Sending(call):
            response = await send_async(client, request, *args, **options)
        safely(watch, call, response, async_tap)
        return response

    httpx.Client._send_single_request = sync_wrapper
    httpx.AsyncClient._send_single_request = async_wrapper


def patch_httpcore(httpcore: Any) -> None:
    before(httpcore.HTTPConnection, "handle_request", connected)
    before(httpcore.AsyncHTTPConnection, "handle_async_request", connected)


def patch_aiohttp(aiohttp: Any) -> None:
    send = aiohttp.ClientSession._request
    # The reader of each open reply, by its id, with its call. Holding the reader keeps the id from being reused.
    reading: dict[int, tuple[Any, Call]] = {}

    def begin_request(method: str, url: object, options: dict[str, Any]) -> Call | None:
        call = begin(method, url)
        if call is not None:
            body = options.get("data") if options.get("json") is None else json.dumps(options["json"], default=str)
            body = body.encode(errors="ignore") if isinstance(body, str) else body
            call.request = body if isinstance(body, bytes) else b""
        return call

    def watch(call: Call, response: Any) -> None:
        reader = response.content
        call.answer(response.status, response.headers)
        # The start of the body may have arrived with the headers.
        for chunk in getattr(reader, "_buffer", ()):
            call.receive(chunk)
        reading[id(reader)] = (reader, call)
        reader.on_eof(functools.partial(safely, end, reader))

    def feed(reader: Any, data: bytes, *_: Any) -> None:
        if id(reader) in reading:
            reading[id(reader)][1].receive(data)

    def end(reader: Any, error: BaseException | None = None, *_: Any) -> None:
        if id(reader) in reading:
            reading.pop(id(reader))[1].finish(error)

    def release(response: Any) -> None:
        end(response.content)

    @functools.wraps(send)
    async def wrapper(session: Any, method: str, str_or_url: object, **options: Any) -> Any:
        call = safely(begin_request, method, str_or_url, options)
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
    aiohttp.ClientSession._request = wrapper
    before(aiohttp.ClientRequest, "send" if hasattr(aiohttp.ClientRequest, "send") else "_send", connected)


class FileTap(Tap):
    """The socket file from which http.client reads a reply."""

    def _read(self, method: str, *args: Any) -> Any:
        try:
            return getattr(self._source, method)(*args)
        except BaseException as error:
            self._call.finish(error)
            raise

    def _keep(self, chunk: bytes) -> bytes:
        self._call.receive(chunk)
        return chunk

    def read(self, *args: Any) -> bytes:
        return self._keep(self._read("read", *args))

    def read1(self, *args: Any) -> bytes:
        return self._keep(self._read("read1", *args))

    def readline(self, *args: Any) -> bytes:
        return self._keep(self._read("readline", *args))

    def readinto(self, buffer: Any) -> Any:
        count = self._read("readinto", buffer)
        self._keep(memoryview(buffer)[: count or 0].tobytes())
        return count

    def close(self) -> None:
        self._call.finish()
        self._source.close()


def without_chunk_headers(raw: bytes) -> bytes:
    parts = []
    position = 0
    while header := CHUNK_HEADER.match(raw, position):
        end = header.end() + int(header[1], 16)
        parts.append(raw[header.end() : end])
        position = end + len(b"\r\n")
    return b"".join(parts)


def decode_wire_format(is_chunked: bool, encoding: str, raw: bytes) -> bytes:
    body = without_chunk_headers(raw) if is_chunked else raw
    if encoding in ("gzip", "deflate"):
        return zlib.decompressobj(ANY_HEADER).decompress(body)
    if encoding in ("br", "zstd"):
        # Only urllib3 asks for these, and only if it can decode them.
        import io

        import urllib3

        return bytes(urllib3.HTTPResponse(io.BytesIO(body), headers={"content-encoding": encoding}).data)
    return body


def patch_http_client(client: Any) -> None:
    """Covers requests, urllib3 and urllib, which all send through http.client."""
    send = client.HTTPConnection.send
    getresponse = client.HTTPConnection.getresponse
    # The call that each connection is sending, with the bytes sent so far.
    sending: weakref.WeakKeyDictionary[Any, tuple[Call, list[bytes]]] = weakref.WeakKeyDictionary()

    def begin_request(connection: Any, method: str = "", url: str = "", *_: Any) -> None:
        sending.pop(connection, None)
        call = begin(method, url, connection.host)
        if call is not None:
            sending[connection] = (call, [])

    def keep(connection: Any, data: object) -> None:
        if connection in sending and isinstance(data, bytes):
            sending[connection][1].append(data)

    def take_call(connection: Any) -> Call | None:
        if connection not in sending:
            return None
        call, sent = sending.pop(connection)
        # The headers come first, and are dropped.
        call.request = b"".join(sent).rpartition(b"\r\n\r\n")[2]
        return call

    def watch(call: Call, response: Any) -> None:
        call.answer(response.status, response.headers)
        encoding = response.headers.get("content-encoding", "").lower()
        call.decode = functools.partial(decode_wire_format, response.chunked, encoding)
        response.fp = FileTap(response.fp, call)

    @functools.wraps(send)
    def send_wrapper(connection: Any, data: object) -> Any:
        safely(keep, connection, data)
        try:
            return send(connection, data)
        except BaseException as error:
            call = safely(take_call, connection)
            if call is not None:
                call.finish(error)
            raise

    @functools.wraps(getresponse)
    def getresponse_wrapper(connection: Any, *args: Any, **options: Any) -> Any:
        call = safely(take_call, connection)
        if call is None:
            return getresponse(connection, *args, **options)
        with Sending(call):
            response = getresponse(connection, *args, **options)
        safely(watch, call, response)
        return response

    before(client.HTTPConnection, "putrequest", begin_request)
    client.HTTPConnection.send = send_wrapper
    client.HTTPConnection.getresponse = getresponse_wrapper
