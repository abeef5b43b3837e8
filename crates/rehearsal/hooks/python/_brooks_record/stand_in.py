"""Decides which requests go to the stand-in server of `brooks rehearse`. stand_in.cjs does the same for Node."""

from __future__ import annotations

import json
import os
import re

from .call_paths import call_path
from .endpoints import is_for_other_service, is_model_call, port_in_url, split_url
from .tools import tool_of

HOST = "127.0.0.1"
_port, _, _token = os.environ.get("BROOKS_STAND_IN", "").partition("/")
PORT = int(_port or 0)
ORIGIN = f"http://{HOST}:{PORT}"
# The stand-in answers only paths that start with this secret.
PREFIX = f"/{_token}/"
# The path also names the host that the call was meant for, to which brooks then refuses other requests.
HTTPS_HOST = re.compile(r"https://(?:[^/@]*@)?([\w.-]+)", re.ASCII)


def is_moved(url: object) -> bool:
    return bool(PORT) and split_url(url)[1].startswith(PREFIX)


def moved_path(method: str, url: object, body: object = None, server: object = "") -> str | None:
    """Returns the path at `ORIGIN` to which a request must go instead, without TLS or a proxy.

    It returns None outside a rehearsal, for a request to neither a model nor a tool, and for one that was moved.
    `url` may be only a path. Then pass the URL of its `server`. Pass the body if it is known.
    """
    host, path = split_url(url)
    if not PORT or is_moved(url):
        return None

    origin = url if host else server
    if not is_model_call(method, path) or is_for_other_service(path, body):
        tool = tool_of(split_url(origin)[0], port_in_url(origin), path)
        _, mark, query = str(url).partition("#")[0].partition("?")
        return tool and f"{PREFIX}tool@{tool}/{path.lstrip('/')}{mark}{query}"

    provider = HTTPS_HOST.match(str(origin))
    # The stand-in groups the calls into steps by their call paths.
    code = json.dumps(call_path()).encode().hex()
    return f"{PREFIX}{code}@{provider[1] if provider else ''}/{path.lstrip('/')}"
