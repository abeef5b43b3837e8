"""A minimal client for an OpenAI-compatible server, shared by all the programs."""

import json
import os
from typing import Any
from urllib.request import Request, urlopen

Json = dict[str, Any]

MODEL = "gpt-6-sol"
EMBEDDING_MODEL = "text-embedding-3-small"
TEXT = {"type": "string"}


def post(path: str, **body: Any) -> Any:
    url = os.environ["OPENAI_BASE_URL"].rstrip("/") + path
    headers = {
        "Authorization": f"Bearer {os.environ['OPENAI_API_KEY']}",
        "Content-Type": "application/json",
    }
    with urlopen(Request(url, json.dumps(body).encode(), headers), timeout=60) as reply:
        return json.load(reply)


def chat(messages: list[Json], **options: Any) -> Any:
    reply = post("/chat/completions", model=MODEL, messages=messages, **options)
    return reply["choices"][0]["message"]


def ask(prompt: str, system: str | None = None, **options: Any) -> Any:
    messages = [message("system", system)] if system else []
    return chat([*messages, message("user", prompt)], **options)["content"]


def ask_json(prompt: str, fields: Json, system: str | None = None) -> Any:
    schema = {"name": "reply", "schema": record(fields)}
    output_format = {"type": "json_schema", "json_schema": schema}
    return json.loads(ask(prompt, system, response_format=output_format))


def embed(text: str) -> Any:
    return post("/embeddings", model=EMBEDDING_MODEL, input=text)["data"][0]["embedding"]


def message(role: str, content: str, **extra: Any) -> Json:
    return {"role": role, "content": content, **extra}


def record(fields: Json) -> Json:
    return {"type": "object", "properties": fields, "required": list(fields)}


def tool(name: str, description: str) -> Json:
    parameters = record({"query": TEXT})
    function = {"name": name, "description": description, "parameters": parameters}
    return {"type": "function", "function": function}
