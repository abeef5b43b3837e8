"""Decides which requests are model calls. endpoints.cjs does the same for Node."""

from __future__ import annotations

import re
from typing import Any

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
# These paths accept a GET only to open a WebSocket.
WEBSOCKET_ENDPOINT = re.compile(r"(/(v1|openai)/(realtime|responses)|BidiGenerate\w+)/?$")

URL = re.compile(r"(?:\w+://(?:[^/@]*@)?(?P<host>\[[^]]*\]|[^/:]*)[^/]*)?(?P<path>[^?#]*)")


def split_url(url: object) -> tuple[str, str]:
    """Returns the host, which is empty if the URL is only a path, and the path without its query and fragment."""
    parts = URL.match(str(url))
    return (parts["host"] or "", parts["path"]) if parts else ("", "")


def is_model_call(method: str, path: str) -> bool:
    """Decides both what may be recorded and what a rehearsal redirects."""
    return method.upper() == "POST" and ENDPOINT.search(path) is not None


def unrecorded_api(method: str, path: str) -> str | None:
    """Names the way of using a model that this request starts, if it is one that cannot be recorded."""
    if method.upper() == "POST" and BATCH_ENDPOINT.search(path):
        return "batch"
    if method.upper() == "GET" and WEBSOCKET_ENDPOINT.search(path):
        return "websocket"
    return None


def model_in_path(path: str) -> str | None:
    found = MODEL_IN_PATH.search(path)
    return found[1] or found[2] if found else None


def has_prompt(path: str, request: dict[str, Any]) -> bool:
    """Returns true if a request has the shape of one to a model. Other services have the same paths."""
    if path.rstrip("/").endswith("/messages"):
        return isinstance(request.get("messages"), list)
    return any(key in request for key in PROMPT_KEYS)
