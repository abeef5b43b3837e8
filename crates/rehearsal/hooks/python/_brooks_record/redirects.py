"""Sends the model calls of each HTTP library to the stand-in server of `brooks rehearse`.

Only the address changes, so the program's own pools, retries and timeouts still act. These wrappers go around those
of `clients`, which therefore record the new address. They swallow no error, because the call would then reach the
provider.
"""

from __future__ import annotations

import contextlib
import contextvars
import dataclasses
import functools
import socket
import weakref
from collections.abc import Iterator
from typing import Any

from .clients import aiohttp_body, aiohttp_url, httpx_body
from .stand_in import HOST, ORIGIN, PORT, is_moved, moved_path
from .wire import pooled_request, server_of

# httpcore opens one connection for HTTP/2, and sends this many requests through it at once.
HTTP2_STREAMS = 100

# The URL that the request which httpx is sending had before it was moved.
original_url: contextvars.ContextVar[Any] = contextvars.ContextVar("brooks_original_url", default=None)


@contextlib.contextmanager
def moving(request: Any) -> Iterator[None]:
    """Gives a request of httpx the address of the stand-in while it is sent, if it is a model call."""
    original = request.url
    path = moved_path(request.method, original, httpx_body(request))
    if path is not None:
        request.url = type(original)(ORIGIN + path)
    token = original_url.set(original)
    try:
        yield
    finally:
        original_url.reset(token)
        request.url = original


def keep_mounts(httpx: Any) -> None:
    """Chooses the transport by the original URL, and ignores the mounts that stem from the proxy variables."""
    proxy_patterns = functools.lru_cache(httpx._utils.get_environment_proxies)

    def is_from_environment(pattern: Any, transport: Any) -> bool:
        is_proxy = "Proxy" in type(getattr(transport, "_pool", None)).__name__
        return (transport is None or is_proxy) and pattern.pattern in proxy_patterns()

    def keep(client_class: Any) -> None:
        choose = client_class._transport_for_url

        @functools.wraps(choose)
        def wrapper(client: Any, url: Any) -> Any:
            if not is_moved(url):
                return choose(client, url)
            for pattern, transport in client._mounts.items():
                if pattern.matches(original_url.get() or url) and not is_from_environment(pattern, transport):
                    return transport or client._transport
            return client._transport

        client_class._transport_for_url = wrapper

    keep(httpx.Client)
    keep(httpx.AsyncClient)


def share_certificates(httpx: Any) -> None:
    """Each client loads the certificates again for each proxy variable, which would make the rehearsal too slow."""
    default_context = functools.lru_cache(httpx.create_ssl_context)

    def share(transport_class: Any) -> None:
        create = transport_class.__init__

        @functools.wraps(create)
        def wrapper(transport: Any, *args: Any, **options: Any) -> None:
            has_defaults = not args and options.get("verify", True) is True and not options.get("cert")
            if has_defaults and options.get("proxy") is not None:
                options["verify"] = default_context(trust_env=options.get("trust_env", True))
            create(transport, *args, **options)

        transport_class.__init__ = wrapper

    share(httpx.HTTPTransport)
    share(httpx.AsyncHTTPTransport)


def redirect_httpx(httpx: Any) -> None:
    send = httpx.Client._send_single_request
    send_async = httpx.AsyncClient._send_single_request

    @functools.wraps(send)
    def sync_wrapper(client: Any, request: Any, *args: Any, **options: Any) -> Any:
        with moving(request):
            return send(client, request, *args, **options)

    @functools.wraps(send_async)
    async def async_wrapper(client: Any, request: Any, *args: Any, **options: Any) -> Any:
        with moving(request):
            return await send_async(client, request, *args, **options)

    httpx.Client._send_single_request = sync_wrapper
    httpx.AsyncClient._send_single_request = async_wrapper
    keep_mounts(httpx)
    share_certificates(httpx)


def redirect_httpcore(httpcore: Any) -> None:
    """Makes each pool connect to the stand-in with HTTP/1.1, and without its proxy or its Unix socket."""

    def redirect(pool_class: Any, connection_class: Any) -> None:
        create = pool_class.create_connection

        @functools.wraps(create)
        def wrapper(pool: Any, origin: Any) -> Any:
            if (origin.host, origin.port) != (HOST.encode(), PORT):
                return create(pool, origin)

            has_tls = getattr(original_url.get(), "scheme", None) == "https"
            if pool._http2 and (has_tls or not pool._http1):
                pool._max_connections = HTTP2_STREAMS
            return connection_class(
                origin, keepalive_expiry=pool._keepalive_expiry, network_backend=pool._network_backend
            )

        pool_class.create_connection = wrapper

    for name in ("ConnectionPool", "HTTPProxy", "SOCKSProxy"):
        for prefix in ("", "Async"):
            # Without the package for SOCKS or for asynchronous code, these classes are empty.
            if hasattr(getattr(httpcore, prefix + name), "create_connection"):
                redirect(getattr(httpcore, prefix + name), getattr(httpcore, prefix + "HTTPConnection"))


def redirect_aiohttp(aiohttp: Any) -> None:
    send = aiohttp.ClientSession._request

    @functools.wraps(send)
    async def wrapper(session: Any, method: str, str_or_url: object, **options: Any) -> Any:
        path = moved_path(method, aiohttp_url(session, str_or_url), aiohttp_body(options))
        if path is not None:
            str_or_url = ORIGIN + path
        if is_moved(str_or_url):
            options.pop("proxy", None)
        return await send(session, method, str_or_url, **options)

    aiohttp.ClientSession._request = wrapper


def redirect_lm15(transports: Any) -> None:
    """Covers DSPy."""

    def redirect(module: Any, transport: Any) -> None:
        stream = transport.stream
        choose_proxy = module.proxy_route_for

        @functools.wraps(stream)
        def stream_wrapper(sender: Any, request: Any, *args: Any, **options: Any) -> Any:
            path = moved_path(request.method, request.url, request.body)
            if path is not None:
                request = dataclasses.replace(request, url=ORIGIN + path)
            return stream(sender, request, *args, **options)

        @functools.wraps(choose_proxy)
        def proxy_wrapper(url: Any, *args: Any, **options: Any) -> Any:
            return None if is_moved(url.target) else choose_proxy(url, *args, **options)

        transport.stream = stream_wrapper
        module.proxy_route_for = proxy_wrapper

    redirect(transports._sync, transports.StdlibTransport)
    redirect(transports._async, transports.StdlibAsyncTransport)


def redirect_urllib3(pools: Any) -> None:
    """Covers requests too. A pool for HTTPS connects before http.client learns the path, so it is replaced whole."""
    send = pools.HTTPConnectionPool.urlopen
    twins: weakref.WeakKeyDictionary[Any, Any] = weakref.WeakKeyDictionary()

    def twin_of(pool: Any) -> Any:
        if pool not in twins:
            settings = {name: getattr(pool, name) for name in ("timeout", "block", "headers", "retries")}
            twins.setdefault(pool, pools.HTTPConnectionPool(HOST, PORT, maxsize=pool.pool.maxsize, **settings))
        return twins[pool]

    @functools.wraps(send)
    def wrapper(pool: Any, method: str, url: str, *args: Any, **options: Any) -> Any:
        server = f"{pool.scheme}://{pool.host}:{pool.port}"
        path = moved_path(method, url, args[0] if args else options.get("body"), server)
        if path is None:
            return send(pool, method, url, *args, **options)
        return send(twin_of(pool), method, path, *args, **options)

    pools.HTTPConnectionPool.urlopen = wrapper


def redirect_http_client(client: Any) -> None:
    """Covers urllib too. A connection that already has a socket uses it, without TLS or a tunnel."""
    putrequest = client.HTTPConnection.putrequest
    request = client.HTTPConnection.request
    moved_connections: weakref.WeakSet[Any] = weakref.WeakSet()

    @functools.wraps(request)
    def request_wrapper(connection: Any, method: str, url: str, body: object = None, *args: Any, **options: Any) -> Any:
        # `putrequest` needs the body to tell a model from a tool. urllib3 has a `request` of its own.
        token = pooled_request.set((method, url, body))
        try:
            return request(connection, method, url, body, *args, **options)
        finally:
            pooled_request.reset(token)

    @functools.wraps(putrequest)
    def wrapper(connection: Any, method: str, url: str, *args: Any, **options: Any) -> Any:
        scheme = "https" if connection.default_port == client.HTTPS_PORT else "http"
        server = "{}://{}:{}".format(scheme, *server_of(connection))
        path = moved_path(method, url, pooled_request.get()[2], server)
        changes_server = (path is not None) != (connection in moved_connections)
        if changes_server and connection.sock is not None:
            connection.sock.close()
            connection.sock = None

        if path is None:
            moved_connections.discard(connection)
            return putrequest(connection, method, url, *args, **options)

        moved_connections.add(connection)
        if connection.sock is None:
            # The default timeout is a marker, and not a number.
            is_number = connection.timeout is None or isinstance(connection.timeout, (int, float))
            timeout = connection.timeout if is_number else socket.getdefaulttimeout()
            connection.sock = socket.create_connection((HOST, PORT), timeout)
            connection.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return putrequest(connection, method, path, *args, **options)

    client.HTTPConnection.request = request_wrapper
    client.HTTPConnection.putrequest = wrapper
