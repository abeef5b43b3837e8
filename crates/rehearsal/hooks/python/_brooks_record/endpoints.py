"""Decides which requests are model calls. endpoints.cjs does the same for Node."""

from __future__ import annotations

import re
from typing import Any

from .content import parse

ENDPOINT = re.compile(
    r"(/completions|/responses|/messages|/embeddings|/api/(chat|generate|embed)|/v1\w*(/projects/.*)?/interactions"
    r"|:(streamG|g)enerateContent|(?<!/count-tokens):(streamR|r)awPredict|:embedContent|:batchEmbedContents)/?$"
)
EMBEDDING_ENDPOINT = re.compile(r"(/embeddings|/embed|[eE]mbedContents?)/?$")
# Google and Azure name the model in the path. No other service has these paths.
MODEL_IN_PATH = re.compile(r"/models/([^/:]+):\w+$|/deployments/([^/:]+)/(?:(?:chat/)?completions|embeddings)/?$")
# A request to a model has one of these.
PROMPT_KEYS = ("messages", "prompt", "input", "previous_response_id", "conversation", "contents", "content", "requests")

BATCH_ENDPOINT = re.compile(
    r"(/(v1|openai)/(messages/)?batches|/v1/batch/jobs|/batchPredictionJobs"
    r"|:batchGenerateContent|:asyncBatchEmbedContent)/?$"
)
OTHER_ENDPOINT = re.compile(r"(/responses/compact|/v1/(decisions|images/\w+|audio/\w+)|/models/[^/]+:predict)/?$")
# These paths accept a GET only to open a WebSocket.
WEBSOCKET_ENDPOINT = re.compile(r"(/(v1|openai)/(realtime|responses)|BidiGenerate\w+)/?$")

URL = re.compile(r"(?:\w+://(?:[^/@]*@)?(?P<host>\[[^]]*\]|[^/:?#]*)[^/?#]*)?(?P<path>[^?#]*)")
PORT_IN_URL = re.compile(r"\w+://[^/?#]*:([0-9]{1,5})(?:[/?#]|$)")


def split_url(url: object) -> tuple[str, str]:
    """Returns the host, which is empty if the URL is only a path, and the path without its query and fragment."""
    parts = URL.match(str(url))
    return (parts["host"] or "", parts["path"]) if parts else ("", "")


def port_in_url(url: object) -> int | None:
    found = PORT_IN_URL.match(str(url))
    return int(found[1]) if found else None


def is_model_call(method: str, path: str) -> bool:
    """Decides both what may be recorded and what a rehearsal redirects."""
    return method.upper() == "POST" and ENDPOINT.search(path) is not None


def unrecorded_api(method: str, path: str) -> str | None:
    """Names the way of using a model that this request starts, if it is one that cannot be recorded."""
    if method.upper() == "POST" and BATCH_ENDPOINT.search(path):
        return "batch"
    if method.upper() == "POST" and OTHER_ENDPOINT.search(path):
        return "other"
    if method.upper() == "GET" and WEBSOCKET_ENDPOINT.search(path):
        return "websocket"
    return None


def model_in_path(path: str) -> str | None:
    found = MODEL_IN_PATH.search(path)
    return found[1] or found[2] if found else None


def has_prompt(path: str, request: dict[str, Any]) -> bool:
    """Returns true if a request has the shape of one to a model. Other services have the same paths."""
    if is_for_messages(path):
        # Chat services also take a list of messages.
        return isinstance(request.get("messages"), list) and ("model" in request or "max_tokens" in request)
    return any(key in request for key in PROMPT_KEYS)


def is_for_messages(path: str) -> bool:
    return path.rstrip("/").endswith("/messages")


def is_for_other_service(path: str, body: object) -> bool:
    """Returns true if the body shows that a request is for a tool, such as an MCP server, a chat or a mail service.

    A body that is streamed or compressed shows nothing.
    """
    text = body.encode(errors="ignore") if isinstance(body, str) else body
    if not isinstance(text, bytes) or not text:
        return False
    if not text.lstrip().startswith((b"{", b"[")):
        return is_form_or_text(text)
    if b'"model"' in text and not is_for_messages(path):
        return False
    return any(not has_prompt(path, request) for request in parse(text))


def is_form_or_text(body: bytes) -> bool:
    try:
        body.decode()
    except UnicodeDecodeError:
        # A multipart form may hold a binary file.
        return body.startswith(b"--")
    return True
