"""A stand-in for a chat model on 127.0.0.1, so that the example needs no API key.

The length of a reply depends only on the system prompt, and its time on the length. Runs with other settings therefore
do the same work. With a seed, lengths and times also vary from call to call, as those of a real model do.
"""

import json
import random
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

TOKENS_PER_WORD = 4


class MockModel(ThreadingHTTPServer):
    """Serves the Chat Completions API in the background, and counts what it served."""

    request_queue_size = 128

    def __init__(self, speed: float, seed: int | None = None) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}/v1"
        self.speed = speed
        self.seed = seed
        self.served: list[dict[str, int]] = []
        threading.Thread(target=self.serve_forever, daemon=True).start()


class Handler(BaseHTTPRequestHandler):
    server: MockModel

    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        texts = [message["content"] for message in request["messages"]]
        luck, spread = random.Random(f"{self.server.seed} {texts}"), 0 if self.server.seed is None else 0.25
        words = round(40 * random.Random(texts[0]).lognormvariate(0, 0.4) * luck.lognormvariate(0, spread))
        read, written = (TOKENS_PER_WORD * count for count in (len(" ".join(texts).split()), words))
        # Models with "luna" in their name answer twice as fast.
        seconds = (0.3 + written / 150) * luck.lognormvariate(0, spread) / (2 if "luna" in request["model"] else 1)
        time.sleep(seconds / self.server.speed)
        usage = {"prompt_tokens": read, "completion_tokens": written, "total_tokens": read + written}
        self.server.served.append(usage)
        reply = (f"word{luck.randrange(1000) if spread else ''}" for _ in range(words))
        message = {"role": "assistant", "content": " ".join(reply)}
        choices = [{"index": 0, "message": message, "finish_reason": "stop"}]
        body = json.dumps({"object": "chat.completion", "model": request["model"], "choices": choices, "usage": usage})
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, format: str, *args: object) -> None:
        pass
