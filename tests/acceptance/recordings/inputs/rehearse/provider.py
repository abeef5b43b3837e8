"""A model server inside the program, on a free port of this machine, and a client for it.

It writes the number of calls that it has answered to provider.txt when the program ends.
"""

import atexit
import json
import random
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.request import ProxyHandler, Request, build_opener

LATENCY_S = 0.25
WORDS = "plan risk draft claim budget source review method option figure trial goal".split()
answered: list[str] = []


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["content-length"])))
        prompt = " ".join(message["content"] for message in request["messages"])
        time.sleep(LATENCY_S)
        answered.append(prompt)

        # The reply's id is the last word of the prompt, so that a program can tell whose reply it got.
        item = prompt.split()[-1]
        text = json.dumps({"id": item, "summary": f"About {item}: " + " ".join(random.choices(WORDS, k=40))})
        usage = {"prompt_tokens": len(prompt) // 4, "completion_tokens": 60}
        reply = {"model": request["model"], "choices": [{"message": {"content": text}}], "usage": usage}
        body = json.dumps(reply).encode()
        self.send_response(200)
        self.send_header("content-type", "application/json")
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        pass


class Server(ThreadingHTTPServer):
    request_queue_size = 256


server = Server(("127.0.0.1", 0), Handler)
threading.Thread(target=server.serve_forever, daemon=True).start()
atexit.register(lambda: Path("provider.txt").write_text(f"answered {len(answered)}\n"))


def ask(*texts: str, **options: object) -> str:
    body = {"model": "gpt-6-sol", "messages": [{"role": "user", "content": text} for text in texts], **options}
    url = f"http://127.0.0.1:{server.server_port}/v1/chat/completions"
    request = Request(url, json.dumps(body).encode(), {"authorization": "Bearer PLANTEDKEY"})
    with build_opener(ProxyHandler({})).open(request) as reply:
        return str(json.load(reply)["choices"][0]["message"]["content"])
