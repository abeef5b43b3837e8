"""The hooks in http.client, which reads and writes the bytes of HTTP, and in urllib3 above it."""

from __future__ import annotations

import contextvars
import functools
import re
import time
import weakref
import zlib
from typing import Any

from .calls import Call, Sending, begin, safely
from .taps import Tap, before

CHUNK_HEADER = re.compile(rb"([0-9a-fA-F]+).*\r\n")
# Lets zlib accept both its own header and that of gzip.
ANY_HEADER = zlib.MAX_WBITS + 32
LAST_CHUNK = re.compile(rb"(^|\n)0+(;.*)?\r\n(.+\r\n)*(\r\n)?\Z")

# The method, the URL and the body of the request that urllib3 is sending. It connects before it passes them on.
pooled_request: contextvars.ContextVar[tuple[str, str, object]] = contextvars.ContextVar(
    "brooks_record_urllib3", default=("", "", None)
)


class FileTap(Tap):
    """The socket file from which http.client reads a reply."""

    def __init__(self, response: Any, call: Call) -> None:
        super().__init__(response.fp, call)
        self._is_chunked = response.chunked
        self._length = response.length

    def _read(self, method: str, *args: Any) -> Any:
        try:
            return getattr(self._source, method)(*args)
        except BaseException as error:
            self._call.finish(error)
            raise

    def _keep(self, chunk: bytes, is_last: bool) -> bytes:
        """`is_last` says that the server has closed the connection."""
        self._call.receive(chunk)
        if is_last:
            is_framed = self._is_chunked or self._length is not None
            self._call.has_ended = True
            self._call.finish(ConnectionError() if is_framed and not self._has_whole_body() else None)
        return chunk

    def _has_whole_body(self) -> bool:
        if self._is_chunked:
            return LAST_CHUNK.search(b"".join(self._call.chunks[-8:])) is not None
        return self._length is not None and sum(map(len, self._call.chunks)) >= self._length

    def read(self, size: int | None = -1) -> bytes:
        chunk = self._read("read", size)
        return self._keep(chunk, size is None or size < 0 or len(chunk) < size)

    def read1(self, size: int = -1) -> bytes:
        chunk = self._read("read1", size)
        return self._keep(chunk, size != 0 and not chunk)

    def readline(self, size: int | None = -1) -> bytes:
        chunk = self._read("readline", size)
        return self._keep(chunk, len(chunk) != size and not chunk.endswith(b"\n"))

    def readinto(self, buffer: Any) -> Any:
        count = self._read("readinto", buffer)
        view = memoryview(buffer)
        self._keep(view[: count or 0].tobytes(), count == 0 and len(view) > 0)
        return count

    def close(self) -> None:
        self._call.has_ended = self._has_whole_body()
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


def as_bytes(body: object) -> bytes:
    """Returns the bytes of a request's body, or none if it is a stream."""
    if isinstance(body, str):
        return body.encode(errors="ignore")
    return body if isinstance(body, bytes) else b""


def server_of(connection: Any) -> tuple[str, int]:
    """Returns the host and the port, even if the connection goes through a proxy."""
    if connection._tunnel_host:
        return connection._tunnel_host, connection._tunnel_port
    return connection.host, connection.port


def patch_http_client(client: Any) -> None:
    """Covers requests, urllib3 and urllib, which all send through http.client."""
    send = client.HTTPConnection.send
    getresponse = client.HTTPConnection.getresponse
    # The call that each connection is sending, with the bytes sent so far.
    sending: weakref.WeakKeyDictionary[Any, tuple[Call, list[bytes]]] = weakref.WeakKeyDictionary()

    def begin_request(connection: Any, method: str = "", url: str = "", *_: Any) -> None:
        sending.pop(connection, None)
        call = begin(method, url, *server_of(connection))
        if call is not None:
            sending[connection] = (call, [])
            expect_body(connection, pooled_request.get()[2])

    def keep_header(connection: Any, name: object = "", *values: object) -> None:
        if connection in sending:
            sending[connection][0].add_headers([(name, value) for value in values])

    def expect_body(connection: Any, body: object = None, *_: Any) -> None:
        """Keeps a body before it is sent, because the connection may fail while the headers are."""
        if connection in sending and body:
            sending[connection][0].request = as_bytes(body)

    def keep(connection: Any, data: object) -> None:
        if connection in sending and isinstance(data, bytes):
            sending[connection][1].append(data)

    def take_call(connection: Any) -> Call | None:
        if connection not in sending:
            return None
        call, sent = sending.pop(connection)
        # The headers come first, and are dropped.
        call.request = b"".join(sent).rpartition(b"\r\n\r\n")[2] or call.request
        return call

    def watch(call: Call, response: Any) -> None:
        call.answer(response.status, response.headers)
        encoding = response.headers.get("content-encoding", "").lower()
        call.decode = functools.partial(decode_wire_format, response.chunked, encoding)
        response.fp = FileTap(response, call)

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
    before(client.HTTPConnection, "putheader", keep_header)
    before(client.HTTPConnection, "endheaders", expect_body)
    client.HTTPConnection.send = send_wrapper
    client.HTTPConnection.getresponse = getresponse_wrapper


def patch_urllib3(pools: Any) -> None:
    """Covers the failures to connect with HTTPS, which come before http.client hears of the request."""
    urlopen = pools.HTTPConnectionPool.urlopen

    @functools.wraps(urlopen)
    def urlopen_wrapper(pool: Any, method: str, url: str, body: object = None, *args: Any, **options: Any) -> Any:
        token = pooled_request.set((method, url, body))
        try:
            return urlopen(pool, method, url, body, *args, **options)
        finally:
            pooled_request.reset(token)

    def record_failure(pool: Any, seconds: float, error: BaseException) -> None:
        method, url, body = pooled_request.get()
        call = begin(method, url, pool.host, pool.port)
        if call is not None:
            call.request = as_bytes(body)
            call.start -= seconds
            call.clock_at_start -= seconds
            call.finish(error)

    def watching(connect: Any) -> Any:
        @functools.wraps(connect)
        def wrapper(pool: Any, *args: Any, **options: Any) -> Any:
            started = time.perf_counter()
            try:
                return connect(pool, *args, **options)
            except BaseException as error:
                safely(record_failure, pool, time.perf_counter() - started, error)
                raise

        return wrapper

    secure = pools.HTTPSConnectionPool
    secure._validate_conn = watching(secure._validate_conn)
    secure._prepare_proxy = watching(secure._prepare_proxy)
    pools.HTTPConnectionPool.urlopen = urlopen_wrapper
