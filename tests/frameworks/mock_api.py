"""A model on 127.0.0.1 that speaks OpenAI's and Google's APIs, and logs each call.

It calls the tool `search` once if it is offered. Prompts name their request, as in "trip 2".
The two calls of a request that carry the tool's result wait for each other. So they overlap on a slow machine too.
"""

import json
import re
import threading
import time
import uuid
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

SECONDS_PER_CALL = 0.2
TOOL_RESULT = "three offers"
ARGUMENTS = {"query": "Lisbon"}
Json = dict[str, Any]


@dataclass
class Call:
    request: int
    start: float
    end: float
    input: int
    cached: int
    output: int
    thinking: int
    uses_tool: bool


class MockApi(ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.calls: list[Call] = []
        self.both_searched = threading.Barrier(2, timeout=120)
        threading.Thread(target=self.serve_forever, daemon=True).start()


def chat_completion(call: Call, is_chunk: bool) -> Json:
    message: Json = {"role": "assistant", "content": "Done."}
    if call.uses_tool:
        function = {"name": "search", "arguments": json.dumps(ARGUMENTS)}
        use = {"index": 0, "id": uuid.uuid4().hex, "type": "function", "function": function}
        message |= {"content": None, "tool_calls": [use]}
    reason = "tool_calls" if call.uses_tool else "stop"
    return {
        "object": "chat.completion.chunk" if is_chunk else "chat.completion",
        "created": 1,
        "choices": [{"index": 0, "delta" if is_chunk else "message": message, "finish_reason": reason}],
        "usage": {
            "prompt_tokens": call.input,
            "prompt_tokens_details": {"cached_tokens": call.cached},
            "completion_tokens": call.output,
            "completion_tokens_details": {"reasoning_tokens": call.thinking},
            "total_tokens": call.input + call.output,
        },
    }


def response(call: Call) -> Json:
    text = {"type": "output_text", "text": "Done.", "annotations": []}
    message = {"type": "message", "role": "assistant", "content": [text]}
    use = {"type": "function_call", "call_id": uuid.uuid4().hex, "name": "search", "arguments": json.dumps(ARGUMENTS)}
    return {
        "object": "response",
        "created_at": 1,
        "status": "completed",
        "output": [{"id": uuid.uuid4().hex, "status": "completed", **(use if call.uses_tool else message)}],
        "usage": {
            "input_tokens": call.input,
            "input_tokens_details": {"cached_tokens": call.cached, "cache_write_tokens": 0},
            "output_tokens": call.output,
            "output_tokens_details": {"reasoning_tokens": call.thinking},
            "total_tokens": call.input + call.output,
        },
    }


def generated_content(call: Call) -> Json:
    part: Json = {"functionCall": {"name": "search", "args": ARGUMENTS}} if call.uses_tool else {"text": "Done."}
    return {
        "candidates": [{"content": {"role": "model", "parts": [part]}, "finishReason": "STOP"}],
        "usageMetadata": {
            "promptTokenCount": call.input,
            "cachedContentTokenCount": call.cached,
            "candidatesTokenCount": call.output - call.thinking,
            "thoughtsTokenCount": call.thinking,
            "totalTokenCount": call.input + call.output,
        },
    }


class Handler(BaseHTTPRequestHandler):
    server: MockApi

    def do_POST(self) -> None:
        text = self.rfile.read(int(self.headers["Content-Length"])).decode()
        request, start = json.loads(text), time.monotonic()
        if TOOL_RESULT in text:
            self.server.both_searched.wait()
        time.sleep(SECONDS_PER_CALL)
        call = Call(
            request=int(re.findall(r"trip (\d+)", text)[-1]),
            start=start,
            end=time.monotonic(),
            input=2000 + len(text),
            cached=1024,
            output=100 + len(self.server.calls),
            thinking=30,
            uses_tool=bool(request.get("tools")) and TOOL_RESULT not in text,
        )
        self.server.calls.append(call)
        common = {"id": uuid.uuid4().hex, "model": request.get("model")}
        if "generateContent" in self.path:
            self.reply("application/json", json.dumps(generated_content(call)))
        elif self.path.endswith("/responses"):
            self.reply("application/json", json.dumps(common | response(call)))
        elif request.get("stream"):
            chunk = common | chat_completion(call, is_chunk=True)
            events = [json.dumps(chunk | {"usage": None}), json.dumps(chunk | {"choices": []}), "[DONE]"]
            self.reply("text/event-stream", "".join(f"data: {event}\n\n" for event in events))
        else:
            self.reply("application/json", json.dumps(common | chat_completion(call, is_chunk=False)))

    def reply(self, content_type: str, body: str) -> None:
        self.send_response(200)
        self.send_header("Content-Type", content_type)
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, format: str, *args: object) -> None:
        pass
