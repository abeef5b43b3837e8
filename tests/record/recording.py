"""Runs a program under `brooks record`, in a folder of its own and against the mock."""

from __future__ import annotations

import json
import os
import shlex
import subprocess
import sys
import textwrap
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from model_server import SECRET, Json, ModelServer

# A command, such as `python -m brooks`.
BROOKS = shlex.split(os.environ["BROOKS_BIN"])
TIMEOUT_S = 600

PYTHON_PRELUDE = f"""\
import json, os, sys, urllib.request
URL = os.environ["MOCK_URL"]
CHAT = URL + "/v1/chat/completions?key={SECRET}"
USAGE = dict(stream=True, stream_options=dict(include_usage=True))
def body(model, prompt="{SECRET}", **more):
    return dict(model=model, messages=[dict(role="user", content=prompt)], **more)
def ask(model="gpt-4o-mini", prompt="{SECRET}"):
    reply = urllib.request.urlopen(CHAT, json.dumps(body(model, prompt)).encode())
    return json.load(reply)["choices"][0]["message"]["content"]
"""
NODE_PRELUDE = f"""\
import assert from "node:assert";
const URL = process.env.MOCK_URL;
const CHAT = URL + "/v1/chat/completions?key={SECRET}";
const USAGE = {{ stream: true, stream_options: {{ include_usage: true }} }};
const body = (model, more, content = "{SECRET}") => ({{ model, messages: [{{ role: "user", content }}], ...more }});
const post = (model, more) => ({{ method: "POST", body: JSON.stringify(body(model, more)) }});
"""

# No client may talk to anything but the mock.
OFFLINE = {
    "LITELLM_LOCAL_MODEL_COST_MAP": "True",
    "LITELLM_LOCAL_ANTHROPIC_BETA_HEADERS": "True",
    "LANGSMITH_TRACING": "false",
    "LANGCHAIN_TRACING_V2": "false",
    "OTEL_SDK_DISABLED": "true",
    "MISTRAL_SDK_TELEMETRY": "false",
    "DO_NOT_TRACK": "1",
    "NO_PROXY": "127.0.0.1",
    "no_proxy": "127.0.0.1",
}


@dataclass
class Result:
    code: int
    stdout: str
    stderr: str
    rows: list[Json]

    def of(self, model: str) -> list[Json]:
        return [row for row in self.rows if row["model"] == model]


class Recorder:
    def __init__(self, folder: Path, server: ModelServer) -> None:
        self.folder = folder
        self.server = server
        self.output = folder / "run.jsonl"
        # The name needs quoting in NODE_OPTIONS.
        self.temporary = folder / 'temporary "files"'
        self.temporary.mkdir()

        self.environment = os.environ | OFFLINE | {"MOCK_URL": server.url, "TMPDIR": str(self.temporary)}
        self.environment |= {"OPENAI_BASE_URL": f"{server.url}/v1", "ANTHROPIC_BASE_URL": server.url}
        self.environment |= {"DSPY_CACHEDIR": str(folder / "dspy")}
        self.environment |= {"OPENAI_API_KEY": SECRET, "ANTHROPIC_API_KEY": SECRET}

    def python(self, source: str, interpreter: str = sys.executable) -> list[str]:
        (self.folder / "job.py").write_text(PYTHON_PRELUDE + textwrap.dedent(source))
        return [interpreter, "job.py"]

    def node(self, source: str) -> list[str]:
        (self.folder / "node_modules").symlink_to(os.environ["BROOKS_NODE_MODULES"])
        (self.folder / "job.mjs").write_text(NODE_PRELUDE + textwrap.dedent(source))
        return ["node", "job.mjs"]

    def typescript(self, source: str, temporary: Path) -> str:
        """Writes a program for tsx, and returns its name. A long temporary path would not fit into its socket."""
        self.node(source)
        self.temporary = temporary
        self.environment["TMPDIR"] = str(temporary)
        return (self.folder / "job.mjs").rename(self.folder / "job.mts").name

    def start(self, command: list[str], flags: Sequence[str] = ()) -> subprocess.Popen[str]:
        """Starts brooks in a process group of its own, as a shell does."""
        return subprocess.Popen(
            [*BROOKS, "record", *flags, "--", *command],
            cwd=self.folder,
            env=self.environment,
            text=True,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            start_new_session=True,
        )

    def finish(self, process: subprocess.Popen[str], stdin: str = "") -> Result:
        """Waits for brooks, and checks that it has left neither a secret nor its folder."""
        stdout, stderr = process.communicate(stdin, timeout=TIMEOUT_S)
        text = self.output.read_text() if self.output.exists() else ""
        assert SECRET not in text and "127.0.0.1" not in text
        assert not list(self.temporary.glob("brooks-*"))
        return Result(process.returncode, stdout, stderr, [json.loads(line) for line in text.splitlines()])

    def run(self, command: list[str], stdin: str = "") -> Result:
        return self.finish(self.start(command), stdin)

    def run_cleanly(self, command: list[str]) -> Result:
        """Runs a program that must succeed, and checks that the file has exactly the calls that the mock received."""
        result = self.run(command)
        assert result.code == 0 and "warning" not in result.stderr.lower(), result.stderr
        assert sorted(row["model"] for row in result.rows) == sorted(self.server.models)
        return result


def tokens(row: Json) -> tuple[int | None, ...]:
    return tuple(row.get(key) for key in ("input_tokens", "cached_tokens", "output_tokens"))


def assert_complete(rows: list[Json]) -> None:
    """Checks that each row has the status and the tokens of an ordinary reply of the mock."""
    assert rows
    for row in rows:
        assert (row["status"], tokens(row), row["limit_requests"]) == (200, (100, 60, 20), 500), row
