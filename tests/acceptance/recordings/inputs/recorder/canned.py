"""canned.py NAME: makes the one request of that name in exchanges.json, to a server that gives its reply."""

import json
import sys
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from urllib.request import ProxyHandler, Request, build_opener

exchange = json.loads(Path("exchanges.json").read_text())[sys.argv[1]]


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["content-length"]))
        if "events" in exchange:
            kind = "text/event-stream"
            body = "".join(f"event: {event['type']}\ndata: {json.dumps(event)}\n\n" for event in exchange["events"])
        else:
            kind = "application/json"
            body = json.dumps(exchange["reply"])
        self.send_response(200)
        for name, value in {"content-type": kind, "content-length": len(body), **exchange.get("headers", {})}.items():
            self.send_header(name, str(value))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_: object) -> None:
        pass


server = HTTPServer(("127.0.0.1", 0), Handler)
threading.Thread(target=server.serve_forever, daemon=True).start()
request = Request(f"http://127.0.0.1:{server.server_port}{exchange['path']}", json.dumps(exchange["request"]).encode())
build_opener(ProxyHandler({})).open(request).read()
