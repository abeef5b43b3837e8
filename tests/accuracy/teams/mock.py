"""A stand-in model server with realistic replies and latency: mock.py PORT LOG [SLOWDOWN].

The API key is the seed. A reply depends on the key, on the request and on how often
this server has seen the two together, so a fresh server can replay a run.
It answers ten times as fast as a hosted model, unless SLOWDOWN multiplies its latency.
"""

import hashlib
import json
import math
import random
import re
import sys
import threading
import time
from collections import Counter
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, TextIO

Json = dict[str, Any]

BASE_SECONDS = 0.15
SECONDS_PER_TOKEN = 0.0025
NOISE = 0.25

OPENERS = "However, Overall, Still, Today Often Next, Also, So Then Perhaps".split()
DETERMINERS = "the a our this each that one any".split()
ADJECTIVES = """early simple costly local weak strong new shared careful final slow open
small likely fair hidden stable main rough clear""".split()
NOUNS = """plan budget team result draft risk market design test source claim model user
review schedule option report policy figure method trial goal cost change survey""".split()
VERBS = """supports limits changes delays explains needs improves hides favours tests
replaces follows shapes raises misses confirms""".split()
LINKS = "for with after despite before under in without".split()


def count_tokens(text: str) -> int:
    return math.ceil(len(text) / 4)


def prose(rng: random.Random, shortest: int = 40, longest: int = 200) -> str:
    """Return random sentences with a total length in the given range of words."""
    length = rng.randint(shortest, longest)
    words: list[str] = []
    while len(words) < length:
        parts = [OPENERS, DETERMINERS, ADJECTIVES, NOUNS, VERBS, DETERMINERS, NOUNS]
        for _ in range(rng.randint(0, 2)):
            parts += [LINKS, DETERMINERS, ADJECTIVES, NOUNS]
        words += [rng.choice(part) for part in parts]
        words[-1] += "."
    return " ".join(words[:length]).rstrip(".,") + "."


def fill(schema: Json, rng: random.Random, brief: bool = False) -> Any:
    """Return a value that fits the schema. List items and arguments are brief."""
    kind = schema.get("type")
    if "enum" in schema:
        return rng.choice(schema["enum"])
    if kind == "object":
        fields = schema.get("properties", {})
        return {name: fill(field, rng, brief) for name, field in fields.items()}
    if kind == "array":
        fewest = schema.get("minItems", 1)
        length = rng.randint(fewest, schema.get("maxItems", fewest + 4))
        return [fill(schema["items"], rng, brief=True) for _ in range(length)]
    if kind in ("integer", "number"):
        return rng.randint(schema.get("minimum", 0), schema.get("maximum", 10))
    if kind == "boolean":
        return rng.random() < 0.5
    return prose(rng, 8, 24) if brief else prose(rng)


def choose_tools(messages: list[Json], tools: list[Json], rng: random.Random) -> list[Json]:
    """Obey "N tool calls" (all at once) or "N to M tool calls" (one per turn)."""
    made = 0
    for message in reversed(messages):
        if message["role"] == "user":
            break
        made += message["role"] == "tool"
    prompt = " ".join(
        str(m["content"]) for m in messages if m["role"] in ("system", "user")
    )
    asked = re.findall(r"(\d+)(?: to (\d+))? tool calls", prompt)
    fewest, most = asked[-1] if asked else ("1", "")
    if not most:
        return [tools[i % len(tools)] for i in range(made, int(fewest))]
    if made < int(fewest) or rng.random() * (int(most) - made + 1) > 1:
        return [rng.choice(tools)]
    return []


def complete(request: Json, rng: random.Random) -> Json:
    messages, tools = request["messages"], request.get("tools")
    output_format = request.get("response_format") or {}
    message: Json = {"role": "assistant", "content": None}
    calls = []
    for tool in choose_tools(messages, tools, rng) if tools else []:
        arguments = fill(tool["function"]["parameters"], rng, brief=True)
        function = {"name": tool["function"]["name"], "arguments": json.dumps(arguments)}
        call_id = f"call_{rng.getrandbits(48):012x}"
        calls.append({"id": call_id, "type": "function", "function": function})
    if calls:
        message["tool_calls"] = calls
    elif output_format.get("type") == "json_schema":
        message["content"] = json.dumps(fill(output_format["json_schema"]["schema"], rng))
    elif output_format.get("type") == "json_object":
        message["content"] = json.dumps({"answer": prose(rng)})
    else:
        message["content"] = prose(rng)

    def text_of(item: Json) -> str:
        functions = [call["function"] for call in item.get("tool_calls") or []]
        return str(item.get("content") or "") + "".join(map(json.dumps, functions))

    tokens_in = sum(4 + count_tokens(text_of(item)) for item in messages)
    tokens_in += sum(count_tokens(json.dumps(x)) for x in (tools, output_format) if x)
    tokens_out = count_tokens(text_of(message))
    finish = "tool_calls" if calls else "stop"
    return {
        "id": f"chatcmpl-{rng.getrandbits(64):016x}",
        "object": "chat.completion",
        "created": int(time.time()),
        "model": request["model"],
        "choices": [{"index": 0, "message": message, "finish_reason": finish}],
        "usage": {
            "prompt_tokens": tokens_in,
            "completion_tokens": tokens_out,
            "total_tokens": tokens_in + tokens_out,
        },
    }


def embed(request: Json, rng: random.Random) -> Json:
    texts = request["input"]
    texts = [texts] if isinstance(texts, str) else texts
    data = []
    for index, text in enumerate(texts):
        source = random.Random(text)
        vector = [round(source.gauss(0, 0.18), 5) for _ in range(32)]
        data.append({"object": "embedding", "index": index, "embedding": vector})
    tokens = sum(map(count_tokens, texts))
    usage = {"prompt_tokens": tokens, "total_tokens": tokens}
    return {"object": "list", "model": request["model"], "data": data, "usage": usage}


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: "Server"

    def do_POST(self) -> None:
        start = time.time()
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        endpoint = self.path.rsplit("/", 1)[-1]
        answer = {"completions": complete, "embeddings": embed}.get(endpoint)
        if answer is None:
            return self.reply(404, {"error": {"message": "unknown endpoint"}})
        seed = self.headers.get("Authorization", "").removeprefix("Bearer ")
        rng = self.server.random_for(seed, body)
        try:
            response = answer(json.loads(body), rng)
        except (KeyError, TypeError, ValueError) as error:
            return self.reply(400, {"error": {"message": repr(error)}})
        tokens_out = response["usage"].get("completion_tokens", 0)
        latency = (BASE_SECONDS + SECONDS_PER_TOKEN * tokens_out) * self.server.slowdown
        latency *= rng.lognormvariate(-(NOISE**2) / 2, NOISE)
        time.sleep(max(0, start + latency - time.time()))
        self.server.record(
            seed=seed,
            endpoint=endpoint,
            start=start,
            end=time.time(),
            input_tokens=response["usage"]["prompt_tokens"],
            output_tokens=tokens_out,
        )
        self.reply(200, response)

    def reply(self, status: int, payload: Json) -> None:
        body = json.dumps(payload).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: Any) -> None:
        pass


class Server(ThreadingHTTPServer):
    request_queue_size = 4096

    def __init__(self, port: int, log: TextIO, slowdown: float = 1) -> None:
        super().__init__(("127.0.0.1", port), Handler)
        self.log = log
        self.slowdown = slowdown
        self.lock = threading.Lock()
        self.seen: Counter[tuple[str, str]] = Counter()

    def random_for(self, seed: str, body: bytes) -> random.Random:
        key = seed, hashlib.sha256(body).hexdigest()
        with self.lock:
            self.seen[key] += 1
            return random.Random(f"{key} {self.seen[key]}")

    def record(self, **call: Any) -> None:
        with self.lock:
            print(json.dumps(call), file=self.log, flush=True)


if __name__ == "__main__":
    slowdown = float(sys.argv[3]) if len(sys.argv) > 3 else 1
    with open(sys.argv[2], "a") as log, Server(int(sys.argv[1]), log, slowdown) as server:
        print(f"http://127.0.0.1:{server.server_port}/v1", flush=True)
        server.serve_forever()
