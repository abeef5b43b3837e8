"""Sends the model calls of each HTTP library to the stand-in server of `brooks rehearse`.

Only the address changes, so the program's own pools, retries and timeouts still act. These wrappers go around those
of `clients`, which therefore record the new address. They swallow no error, because the call would then reach the
provider.
"""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import json
import socket
import weakref
from collections.abc import Iterator
from typing import Any

from .stand_in import HOST, ORIGIN, PORT, is_moved, moved_path


@contextlib.contextmanager
def moving(request: Any) -> Iterator[None]:
    """Gives a request of httpx the address of the stand-in while it is sent, if it is a model call."""
    original = request.url
    path = moved_path(request.method, original, getattr(request, "_content", None))
    if path is not None:
        request.url = type(original)(ORIGIN + path)
    try:
        yield
    finally:
        request.url = original


def bypass_proxies(client_class: Any) -> None:
    choose = client_class._transport_for_url

    @functools.wraps(choose)
    def wrapper(client: Any, url: Any) -> Any:
        return client._transport if is_moved(url) else choose(client, url)

    client_class._transport_for_url = wrapper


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
    bypass_proxies(httpx.Client)
    bypass_proxies(httpx.AsyncClient)
    share_certificates(httpx)


def redirect_aiohttp(aiohttp: Any) -> None:
    send = aiohttp.ClientSession._request

    @functools.wraps(send)
    async def wrapper(session: Any, method: str, str_or_url: object, **options: Any) -> Any:
        body = options.get("data") if options.get("json") is None else json.dumps(options["json"], default=str)
        path = moved_path(method, str_or_url, body, getattr(session, "_base_url", ""))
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
        path = moved_path(method, url, options.get("body"), f"{pool.scheme}://{pool.host}")
        if path is None:
            return send(pool, method, url, *args, **options)
        return send(twin_of(pool), method, path, *args, **options)

    pools.HTTPConnectionPool.urlopen = wrapper


def redirect_http_client(client: Any) -> None:
    """Covers urllib too. A connection that already has a socket uses it, without TLS or a tunnel."""
    putrequest = client.HTTPConnection.putrequest
    moved_connections: weakref.WeakSet[Any] = weakref.WeakSet()

    @functools.wraps(putrequest)
    def wrapper(connection: Any, method: str, url: str, *args: Any, **options: Any) -> Any:
        scheme = "https" if connection.default_port == client.HTTPS_PORT else "http"
        path = moved_path(method, url, server=f"{scheme}://{connection._tunnel_host or connection.host}")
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

    client.HTTPConnection.putrequest = wrapper
