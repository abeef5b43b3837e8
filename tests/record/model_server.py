"""A mock of the APIs of OpenAI, Anthropic, Gemini and Ollama on 127.0.0.1.

Every reply has 100 input tokens, 60 of them cached, and 20 output tokens. Words in the model's name change it:

    flaky   the first attempt of each body gets the status 429
    down    every attempt gets the status 503, with a code and with advice on retries
    echoes  the reply repeats the last message
    hangs   no reply comes
    stalls  a stream stops halfway, and stays open
    breaks  a stream ends with an error event
    cuts    a stream ends halfway, as if it were complete
    drops   the connection is closed halfway through a stream
    prose   the reply has plain words, which depend on the request

A request with the key `canned` gets that value as its reply, or as its events if it is a list. It is not logged.
A path that starts with /moved is redirected to the rest of it, and one that starts with /tool accepts any request.
One that starts with /later is answered with a 303, after which a GET fetches the canned reply.
"""

from __future__ import annotations

import gzip
import json
import random
import re
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

Json = dict[str, Any]

LATENCY_S = 0.1
HANG_S = 30
# Replies, ids and headers contain this word, so that tests can search for leaks.
SECRET = "SECRET"


def openai_reply(request: Json, words: list[str]) -> tuple[Json, list[Json | str]]:
    usage = {"prompt_tokens": 100, "completion_tokens": 20, "prompt_tokens_details": {"cached_tokens": 60}}
    usage["total_tokens"] = 120
    head = {"id": f"chatcmpl-{words[1]}", "created": 1, "model": request["model"], "object": "chat.completion"}
    head["service_tier"] = request.get("service_tier", "default")
    message: Json = {"role": "assistant", "content": "".join(words)}
    if "tools" in request:
        call = {"id": f"call_{words[1]}", "type": "function", "function": {"name": "look", "arguments": "{}"}}
        message = {"role": "assistant", "content": None, "tool_calls": [call]}

    whole = head | {"usage": usage, "choices": [{"index": 0, "finish_reason": "stop", "message": message}]}
    choices = [{"index": 0, "delta": {"content": word}, "finish_reason": None} for word in words]
    stream: list[Json | str] = [head | {"choices": [choice]} for choice in choices]
    stream.append(head | {"choices": [{"index": 0, "delta": {}, "finish_reason": "stop"}]})
    # Mistral's streams always state their usage.
    if "stream_options" in request or "mistral" in request["model"]:
        stream.append(head | {"choices": [], "usage": usage})
    return whole, [*stream, "[DONE]"]


def anthropic_reply(request: Json, words: list[str]) -> tuple[Json, list[Json | str]]:
    usage = {
        "input_tokens": 10,
        "cache_read_input_tokens": 60,
        "cache_creation_input_tokens": 30,
        "cache_creation": {"ephemeral_5m_input_tokens": 5, "ephemeral_1h_input_tokens": 25},
        "output_tokens": 20,
    }
    head = {"id": f"msg_{words[1]}", "type": "message", "role": "assistant", "model": request["model"]}
    whole = head | {"content": [{"type": "text", "text": "".join(words)}], "stop_reason": "end_turn", "usage": usage}
    return whole, [
        {"type": "message_start", "message": head | {"content": [], "usage": usage | {"output_tokens": 1}}},
        {"type": "content_block_start", "index": 0, "content_block": {"type": "text", "text": ""}},
        *({"type": "content_block_delta", "index": 0, "delta": {"type": "text_delta", "text": w}} for w in words),
        {"type": "content_block_stop", "index": 0},
        {"type": "message_delta", "delta": {"stop_reason": "end_turn"}, "usage": {"output_tokens": 20}},
        {"type": "message_stop"},
    ]


def gemini_reply(_: Json, words: list[str]) -> tuple[Json, list[Json | str]]:
    usage = {"promptTokenCount": 100, "cachedContentTokenCount": 60, "totalTokenCount": 120}
    usage |= {"candidatesTokenCount": 15, "thoughtsTokenCount": 5}

    def event(text: str) -> Json:
        return {"candidates": [{"content": {"role": "model", "parts": [{"text": text}]}}], "usageMetadata": usage}

    whole, last = event("".join(words)), event(words[-1])
    for final in (whole, last):
        final["candidates"][0]["finishReason"] = "STOP"
    return whole, [*map(event, words[:-1]), last]


def interaction_reply(request: Json, words: list[str]) -> tuple[Json, list[Json | str]]:
    usage = {"total_input_tokens": 100, "total_cached_tokens": 60, "total_tokens": 120}
    usage |= {"total_output_tokens": 15, "total_thought_tokens": 5}
    head = {"id": f"v1_{words[1]}", "model": request["model"], "status": "completed"}
    step = {"type": "model_output", "content": [{"type": "text", "text": "".join(words)}]}
    return head | {"steps": [step], "usage": usage}, [
        {"event_type": "interaction.created", "interaction": head | {"status": "in_progress"}},
        *({"event_type": "step.delta", "index": 0, "delta": {"type": "text", "text": word}} for word in words),
        {"event_type": "interaction.completed", "interaction": head | {"usage": usage}},
        "[DONE]",
    ]


def responses_reply(request: Json, words: list[str]) -> tuple[Json, list[Json | str]]:
    usage = {"input_tokens": 100, "input_tokens_details": {"cached_tokens": 60}, "output_tokens": 20}
    head = {"id": f"resp_{words[1]}", "object": "response", "model": request["model"], "error": None}
    message = {"type": "message", "role": "assistant", "content": [{"type": "output_text", "text": "".join(words)}]}
    whole = head | {"output": [message], "usage": usage}
    return whole, [
        {"type": "response.created", "response": head | {"output": [], "usage": None}},
        *({"type": "response.output_text.delta", "delta": word} for word in words),
        {"type": "response.completed", "response": whole},
    ]


def ollama_reply(request: Json, words: list[str]) -> tuple[Json, list[Json | str]]:
    message = {"role": "assistant", "content": "".join(words)}
    return {"model": request["model"], "message": message, "prompt_eval_count": 100, "eval_count": 20}, []


def embedding_reply(request: Json, _: list[str]) -> tuple[Json, list[Json | str]]:
    data = [{"object": "embedding", "index": 0, "embedding": [0.5]}]
    return {"model": request["model"], "data": data, "usage": {"prompt_tokens": 100, "total_tokens": 100}}, []


REPLIES = {
    "/completions": openai_reply,
    "/messages": anthropic_reply,
    "Content": gemini_reply,
    "/interactions": interaction_reply,
    "/responses": responses_reply,
    "/api/chat": ollama_reply,
    "/embeddings": embedding_reply,
}


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: ModelServer

    def do_GET(self) -> None:
        if self.path.startswith("/tool"):
            # The page repeats its address and the key, and is not valid UTF-8 on request.
            page = f"{self.path} {self.headers['x-api-key']}".encode() + b"\xff" * ("binary" in self.path)
            time.sleep(LATENCY_S)
            self.send_head(200, {"content-type": "text/plain", "content-length": str(len(page))})
            self.wfile.write(page)
            return
        request = json.loads(self.server.waiting[self.path.removeprefix("/result")])
        self.send_canned(request["canned"])

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["content-length"]))
        path = self.path.partition("?")[0]
        if path.startswith("/moved"):
            self.send_head(307, {"location": path.removeprefix("/moved"), "content-length": "0"})
            return
        if path.startswith("/later"):
            self.server.waiting[path] = body
            time.sleep(LATENCY_S)
            self.send_head(303, {"location": f"/result{path}", "content-length": "0"})
            return
        if path.startswith("/tool"):
            self.send_json(202, {"stored": len(body)})
            return
        if path.endswith("/count_tokens"):
            self.send_json(200, {"input_tokens": 4242})
            return
        request = json.loads(body)
        if "canned" in request:
            self.send_canned(request["canned"])
            return
        model = request.get("model") or re.split("[/:]", path)[-2]
        is_first_attempt = self.server.note(model, body)

        if "flaky" in model and is_first_attempt:
            self.send_json(429, {"error": {"message": f"{SECRET} limit"}})
            return
        if "down" in model:
            self.send_json(503, {"error": {"message": SECRET, "code": "overloaded_2"}})
            return
        time.sleep(HANG_S if "hangs" in model else LATENCY_S)

        words = [f"{SECRET} ", *(f"w{random.getrandbits(40):x} " for _ in range(15))]
        if "echoes" in model:
            words = [request["messages"][-1]["content"], " "]
        if "prose" in model:
            letters = random.Random(body)
            words = ["".join(letters.choices("lmnoprstu", k=6)) + " " for _ in words]
        reply = next(reply for ending, reply in REPLIES.items() if path.endswith(ending))
        whole, stream = reply(request, words)
        if request.get("stream") or "streamGenerate" in path:
            self.send_stream(model, stream)
        else:
            self.send_json(200, whole)

    def send_canned(self, reply: Json | list[Json | str]) -> None:
        if isinstance(reply, list):
            self.send_stream("", reply)
        else:
            self.send_json(200, reply)

    def send_head(self, status: int, headers: dict[str, str]) -> None:
        self.send_response(status)
        limits = {"x-ratelimit-limit-requests": "500", "x-ratelimit-limit-tokens": "200000", "x-request-id": SECRET}
        if status == 429:
            limits["retry-after-ms"] = "20"
        if status == 503:
            limits |= {"retry-after": "7", "x-should-retry": "false"}
        for name, value in (headers | limits).items():
            self.send_header(name, value)
        self.end_headers()

    def send_json(self, status: int, value: Json) -> None:
        body = json.dumps(value).encode()
        headers = {"content-type": "application/json"}
        if "gzip" in self.headers.get("accept-encoding", ""):
            body = gzip.compress(body)
            headers["content-encoding"] = "gzip"
        self.send_head(status, headers | {"content-length": str(len(body))})
        self.wfile.write(body)

    def send_stream(self, model: str, events: list[Json | str]) -> None:
        self.send_head(200, {"content-type": "text/event-stream", "transfer-encoding": "chunked"})
        middle = len(events) // 2
        self.send_events(events[:middle])
        time.sleep(HANG_S if "stalls" in model else LATENCY_S)
        if "drops" in model:
            self.close_connection = True
            return
        if "breaks" in model:
            self.send_events([{"type": "error", "error": {"message": SECRET}}])
        elif "cuts" not in model:
            self.send_events(events[middle:])
        self.wfile.write(b"0\r\n\r\n")

    def send_events(self, events: list[Json | str]) -> None:
        for event in events:
            name = f"event: {event['type']}\n" if isinstance(event, dict) and "type" in event else ""
            chunk = f"{name}data: {event if isinstance(event, str) else json.dumps(event)}\n\n".encode()
            self.wfile.write(b"%x\r\n%s\r\n" % (len(chunk), chunk))

    def log_message(self, format: str, *args: Any) -> None:
        pass


class ModelServer(ThreadingHTTPServer):
    daemon_threads = True
    request_queue_size = 512

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        # The model of each request, in order of arrival.
        self.models: list[str] = []
        # The requests whose replies have yet to be fetched, by their paths.
        self.waiting: dict[str, bytes] = {}
        self._bodies: set[bytes] = set()
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def note(self, model: str, body: bytes) -> bool:
        """Logs a request, and returns true if its body is new."""
        is_new = body not in self._bodies
        self._bodies.add(body)
        self.models.append(model)
        return is_new

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Ignores the errors of connections that a test has cut."""
