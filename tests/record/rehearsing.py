"""Records a program against the mock, and rehearses it."""

from __future__ import annotations

import itertools
import json
import socket
import ssl
import subprocess
import textwrap
import time
from pathlib import Path
from typing import Any

from model_server import SECRET, ModelServer
from recording import BROOKS, TIMEOUT_S, Recorder, Result

REPLIES = "job.replies"


def make_certificate(folder: Path) -> Path:
    """Writes a key and a certificate for 127.0.0.1 to one file."""
    path = folder / "mock.pem"
    request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -subj /CN=mock"
    command = ["openssl", *request.split(), "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "-"]
    path.write_bytes(subprocess.run(command, capture_output=True, check=True).stdout)
    return path


def wait_for(path: Path) -> None:
    deadline = time.monotonic() + TIMEOUT_S
    while not (path.exists() and path.read_text()):
        assert time.monotonic() < deadline
        time.sleep(0.02)


def is_running(id_file: Path) -> bool:
    """Returns true if the process whose id is in this file has not ended."""
    try:
        return "zombie" not in Path("/proc", str(int(id_file.read_text())), "status").read_text()
    except (FileNotFoundError, ProcessLookupError):
        assert id_file.exists()
        return False


class WatchedServer(ModelServer):
    """Counts its connections, including those that send no request. With a certificate, it speaks HTTPS."""

    def __init__(self, certificate: Path | None = None) -> None:
        self.connections = 0
        self.tls = None
        if certificate is not None:
            self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            self.tls.load_cert_chain(certificate)
        super().__init__()
        if certificate is not None:
            self.url = self.url.replace("http:", "https:")

    def get_request(self) -> tuple[socket.socket, Any]:
        connection, address = super().get_request()
        self.connections += 1
        if self.tls is not None:
            connection = self.tls.wrap_socket(connection, server_side=True, do_handshake_on_connect=False)
        return connection, address


class Rehearser(Recorder):
    def __init__(self, folder: Path, server: WatchedServer, proxy: WatchedServer, certificate: Path) -> None:
        super().__init__(folder, server)
        self.provider = server
        self.proxy = proxy
        # A rehearsed program runs in a copy, and may write to this folder if its source names the variable.
        self.environment["REAL_FOLDER"] = str(folder)
        for name in ("SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "NODE_EXTRA_CA_CERTS"):
            self.environment[name] = str(certificate)

    def brooks(self, *words: str) -> subprocess.Popen[str]:
        return subprocess.Popen(
            [*BROOKS, *words],
            cwd=self.folder,
            env=self.environment,
            text=True,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            start_new_session=True,
        )

    def result(self, process: subprocess.Popen[str], output: str = "rehearsal.jsonl") -> Result:
        stdout, stderr = process.communicate(timeout=TIMEOUT_S)
        assert not list(self.temporary.glob("brooks-*"))
        path = self.folder / output
        lines = path.read_text().splitlines() if path.exists() else []
        return Result(process.returncode, stdout, stderr, [json.loads(line) for line in lines])

    def record(self, command: list[str]) -> Result:
        result = self.result(self.brooks("record", "--replies", REPLIES, "--", *command), "run.jsonl")
        assert result.code == 0 and "warning" not in result.stderr.lower(), result.stderr
        assert SECRET not in self.output.read_text()
        return result

    def record_one_call(self, source: str = "") -> list[str]:
        """Records a single call, and returns a program that makes it and then runs `source`."""
        self.record(self.python("ask()"))
        return self.python("ask()\n" + textwrap.dedent(source))

    def set_call_times(self, *seconds: float) -> None:
        """Gives the recorded replies these times in turn, so that a rehearsal's figures are known."""
        path = self.folder / REPLIES
        header, *replies = map(json.loads, path.read_text().splitlines())
        for run in header["runs"]:
            run["span_s"] = None
        for reply, duration in zip(replies, itertools.cycle(seconds)):
            reply |= {"first_byte_s": duration / 2, "duration_s": duration, "pace": None}
        path.write_text("".join(json.dumps(line, separators=(",", ":")) + "\n" for line in [header, *replies]))

    def start_rehearsal(self, command: list[str], *options: str, sizes: str = "1") -> subprocess.Popen[str]:
        """Starts it with a proxy in every variable, and with no exception for this machine."""
        for name in ("HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY", "NO_PROXY"):
            value = "" if name == "NO_PROXY" else self.proxy.url
            self.environment |= {name: value, name.lower(): value}
        self.provider.connections = 0
        sources = [path.read_text() for path in self.folder.glob("job.*") if path.name != REPLIES]
        if any("REAL_FOLDER" in text for text in (*sources, *command, *options)):
            options += ("--allow-write", self.environment["REAL_FOLDER"])
        return self.brooks("rehearse", REPLIES, *(["-n", sizes] if sizes else []), *options, "--", *command)

    def rehearse(self, command: list[str], *options: str, sizes: str = "1") -> Result:
        """Rehearses, and checks that neither the provider nor the proxy has seen a connection."""
        result = self.result(self.start_rehearsal(command, *options, sizes=sizes))
        assert (self.provider.connections, self.proxy.connections) == (0, 0), result.stderr
        return result

    def assert_same_calls(self, command: list[str]) -> None:
        recorded = self.record(command)
        assert self.provider.connections > 0
        rehearsed = self.rehearse(command)

        assert rehearsed.code == 0 and "refused" not in rehearsed.stderr, rehearsed.stderr
        assert {row["rehearsed"] for row in rehearsed.rows} == {"exact"}
        for before, after in zip(recorded.rows, rehearsed.rows, strict=True):
            for key in ("model", "status", "input_tokens", "cached_tokens", "output_tokens", "limit_requests"):
                assert before.get(key) == after.get(key), (before, after)
            assert after["duration_s"] >= before["duration_s"] - 0.001


def span(result: Result) -> float:
    """Returns the time from the first call to the end of the last, to the precision of the rows."""
    assert result.code == 0, result.stderr
    ends = [row["start"] + row["duration_s"] for row in result.rows]
    return round(float(max(ends) - min(row["start"] for row in result.rows)), 4)


def messages(result: Result) -> str:
    """Returns stderr without its line breaks."""
    return " ".join(result.stderr.split())
