"""One HTTP attempt at a model, from its start to its event."""

from __future__ import annotations

import atexit
import binascii
import contextvars
import json
import os
import re
import threading
from typing import Any, Callable, TypeVar

from . import IS_REHEARSAL, call_paths, content, endpoints, jobs, replies, steps, stopwatch, tools
from .events import append, keep_spare_descriptor, report

T = TypeVar("T")

LIMIT_HEADER = re.compile(r"retry-after(-ms)?|(x|anthropic)-ratelimit-[a-z-]+")
# A count, or a duration such as 2m59.5s.
LIMIT_VALUE = re.compile(r"[0-9][0-9.hms]{0,19}")
RETRY_HEADERS = ("retry-after", "retry-after-ms", "x-should-retry")
TIER = re.compile(r"[A-Za-z_]{1,30}")
STREAM_TYPES = ("text/event-stream", "application/x-ndjson")
LOCAL_HOST = re.compile(r"localhost|127\.[0-9.]+|0\.0\.0\.0|\[?::1\]?")

# The call that is being sent. Lower libraries that send it on must not record it again.
current: contextvars.ContextVar[Call | None] = contextvars.ContextVar("brooks_record", default=None)
open_calls: set[Call] = set()
# The calls that a 303 has sent to another path for their reply, by that path.
awaiting_result: dict[str, Call] = {}
SEE_OTHER = 303


def safely(function: Callable[..., T], *args: Any) -> T | None:
    """Calls a function of the recorder. A failure is reported to brooks, and never reaches the program."""
    try:
        return function(*args)
    except Exception as error:
        name = getattr(function, "func", function).__name__
        report("failed", f"{type(error).__name__} in {name}")
        return None


def server_kind(host: str, header_names: list[str]) -> str:
    """Names the servers for which the period of a rate limit is known."""
    if IS_REHEARSAL:
        return "local"
    if host.endswith(".groq.com") or any(name.startswith("x-groq-") for name in header_names):
        return "groq"
    if host.endswith(".openai.com"):
        return "openai"
    return "local" if LOCAL_HOST.fullmatch(host) else "other"


class Call:
    def __init__(self, host: str, port: int | None, path: str) -> None:
        self.host = host
        self.port = port
        self.path = path
        self.method = "POST"
        # The tool whose reply this is, unless the request turns out to be a model call.
        self.tool: str | None = None
        self.location = ""
        self.process = os.getpid()
        self.thread = threading.get_ident()
        self.job = jobs.current()
        self.code = call_paths.call_path()
        self.agent = call_paths.agent_name()
        self.launch = call_paths.current_launch().number

        self.request = b""
        # The body of the first request, once the call has gone on with a GET for its result.
        self.posted: bytes | None = None
        # These hold the credentials of the request.
        self.address = ""
        self.headers: list[tuple[object, object]] = []
        self.status: int | None = None
        self.server = "other"
        self.limits: dict[str, str] = {}
        self.retry_headers: dict[str, str] = {}
        self.content_type = ""
        # How the stand-in of a rehearsal chose the reply.
        self.rehearsed: str | None = None
        self.stand_in_group: int | None = None
        self.chunks: list[bytes] = []
        # The seconds after the start at which the headers and each chunk arrived, with the number of bytes of the body.
        self.arrivals: list[tuple[float, int]] = []
        # Undoes the compression and the framing of the chunks.
        self.decode: Callable[[bytes], bytes] = bytes
        # True once the server has ended the body. It stays false if the program stops reading before that.
        self.has_ended = False
        # Set if the library's transport reports the attempts of this call. The first attempt is this call itself.
        self.last_attempt: Call | None = None

        keep_spare_descriptor()
        self.restart()
        open_calls.add(self)

    def restart(self) -> None:
        self.start = stopwatch.date()
        self.clock_at_start = stopwatch.seconds()
        self.clock_at_first_chunk = self.clock_at_last_chunk = self.clock_at_start

    def resume(self) -> Call:
        """Continues the call with the request for its result."""
        self.posted = self.posted or self.request
        self.status = self.last_attempt = None
        self.has_ended = False
        self.chunks = []
        self.arrivals = []
        return self

    def add_headers(self, headers: Any) -> None:
        """Takes a mapping, a list of pairs, or None."""
        if replies.IS_WANTED and headers:
            self.headers.extend(headers.items() if hasattr(headers, "items") else headers)

    def answer(self, status: int, headers: Any) -> None:
        self.status = status
        self.clock_at_first_chunk = self.clock_at_last_chunk = stopwatch.seconds()
        self.note_arrival(0)

        pairs = [(name.lower(), value) for name, value in headers.items()]
        self.location = replies.as_text(dict(pairs).get("location", ""))
        if self.awaits_result() and self.location:
            awaiting_result[endpoints.split_url(dict(pairs)["location"])[1]] = self
        self.content_type = dict(pairs).get("content-type", "")
        self.rehearsed = dict(pairs).get("x-brooks-rehearsed") if IS_REHEARSAL else None
        if self.rehearsed and "x-brooks-group" in dict(pairs):
            self.stand_in_group = int(dict(pairs)["x-brooks-group"])
        self.server = server_kind(self.host, [name for name, _ in pairs])
        self.limits = {
            name: value for name, value in pairs if LIMIT_HEADER.fullmatch(name) and LIMIT_VALUE.fullmatch(value)
        }
        self.retry_headers = {name: replies.as_text(value) for name, value in pairs if name in RETRY_HEADERS}

    def awaits_result(self) -> bool:
        return self.status == SEE_OTHER and self.tool is None

    def receive(self, chunk: bytes) -> None:
        if chunk:
            self.clock_at_last_chunk = stopwatch.seconds()
            if not self.chunks:
                self.clock_at_first_chunk = self.clock_at_last_chunk
            self.chunks.append(chunk)
            self.note_arrival(len(chunk))

    def note_arrival(self, size: int) -> None:
        if replies.IS_WANTED:
            self.arrivals.append((self.clock_at_last_chunk - self.clock_at_start, size))

    def end(self) -> None:
        """Finishes the call at the end of its body."""
        self.has_ended = True
        self.finish()

    def finish(self, error: BaseException | None = None) -> None:
        """Writes the event of the call. Only the first of several attempts to finish it counts."""
        if error is None and self.awaits_result():
            return
        try:
            open_calls.remove(self)
        except KeyError:
            return

        # A forked process inherits the open calls of its parent.
        if self.process == os.getpid():
            safely(self.write, error)
        self.request = b""
        self.chunks = []
        self.arrivals = []

    def write(self, error: BaseException | None) -> None:
        now = stopwatch.seconds()
        self.request = self.posted or self.request
        raised_status = getattr(error, "status", None)
        if self.status is None and isinstance(raised_status, int) and raised_status >= 300:
            # aiohttp can raise the status instead of returning it.
            self.answer(raised_status, getattr(error, "headers", None) or {})

        request = next(iter(content.parse(self.request)), {})
        reply_body = safely(self.decode, b"".join(self.chunks)) or b""
        reply = content.Reply(reply_body)

        model = self.model_to_record(request, reply) if endpoints.is_model_call(self.method, self.path) else None
        if model is None:
            if self.tool is not None and self.status is not None:
                self.send_for_tool(reply_body)
            return

        if reply.is_complete:
            # A program may drop the connection as soon as it has the last event.
            error = None
        has_failed_just_now = self.status is None or (error is not None and self.status < 300)
        end = now if has_failed_just_now else self.clock_at_last_chunk

        tier = reply.tier or request.get("service_tier") or request.get("serviceTier")
        asked = content.Strings()
        asked.add_all(request)
        event = {
            "process": self.process,
            "thread": self.thread,
            "job": self.job,
            "start": self.start,
            "duration_s": end - self.clock_at_start,
            "status": self.outcome(error, reply),
            "model": model.encode(errors="replace").decode(),
            "response_model": reply.model and reply.model.encode(errors="replace").decode(),
            "is_embedding": bool(endpoints.EMBEDDING_ENDPOINT.search(self.path)),
            "usage": reply.usage,
            "tier": tier if isinstance(tier, str) and TIER.fullmatch(tier) else None,
            "server": self.server,
            "local_port": self.port if LOCAL_HOST.fullmatch(self.host) else None,
            "limits": self.limits,
            "rehearsed": self.rehearsed,
            "stand_in_group": self.stand_in_group,
            "site": {"code": self.code, "shape": steps.shape(model, request), "opening": steps.opening(request)},
            "agent": self.agent and replies.as_text(self.agent),
            "tool": steps.first_tool(request),
            "launch": self.launch,
            "body": content.digest(model.encode(errors="ignore") + self.request),
            "request": asked.hashes(),
            "reply": reply.strings.hashes(),
        }
        append(json.dumps({"call": event}))

        if replies.IS_WANTED:
            exchange: dict[str, Any] = {key: event[key] for key in ("start", "duration_s", "status")}
            first_byte_s = self.clock_at_first_chunk - self.clock_at_start
            exchange.update(path=self.path, content_type=self.content_type, first_byte_s=first_byte_s)
            exchange.update(address=replies.as_text(self.address), code=self.code, arrivals=self.arrivals)
            exchange.update(reply_headers={**self.limits, **self.retry_headers})
            replies.send(exchange, self.headers, self.request, reply_body)

    def send_for_tool(self, reply_body: bytes) -> None:
        headers = {"content-type": replies.as_text(self.content_type), "location": self.location}
        exchange = {
            "tool": self.tool,
            "method": self.method,
            "address": replies.as_text(self.address),
            "start": self.start,
            "duration_s": self.clock_at_last_chunk - self.clock_at_start,
            "status": self.status,
            "reply_headers": {name: value for name, value in headers.items() if value},
            "reply_base64": binascii.b2a_base64(reply_body, newline=False).decode(),
        }
        replies.send(exchange, self.headers, self.request, b"")

    def model_to_record(self, request: dict[str, Any], reply: content.Reply) -> str | None:
        """Returns the model of the request, or None if the request gets no row."""
        # A body that is streamed or compressed is unknown, and then only the path and the reply are evidence.
        if request and not endpoints.has_prompt(self.path, request) and not (reply.usage and reply.model):
            return None
        if not request and endpoints.is_for_other_service(self.path, self.request):
            return None

        if request.get("background") is True and self.status == 200 and not reply.usage:
            # The reply only confirms that the work has been queued.
            report("unrecorded", "background")
            return None
        if reply.has_advisor:
            report("unrecorded", "advisor")

        model = request.get("model") or endpoints.model_in_path(self.path) or reply.model
        if isinstance(model, str):
            return model
        report("skipped", "python")
        return None

    def is_cut_off(self, reply: content.Reply) -> bool:
        """Returns true if the server has ended a stream before its last event."""
        is_stream = self.content_type.startswith(STREAM_TYPES) or self.path.endswith(":streamGenerateContent")
        return self.has_ended and is_stream and not reply.has_last_event()

    def outcome(self, error: BaseException | None, reply: content.Reply) -> int | str:
        if self.status is not None and self.status >= 300:
            return self.status
        if error is not None and not isinstance(error, Exception):
            # CancelledError, KeyboardInterrupt or SystemExit.
            return "error_cancelled"
        if error is not None or self.status is None:
            return "error"
        return "error_in_stream" if reply.has_error or self.is_cut_off(reply) else self.status


def begin(method: str, url: object, host: str = "", port: int | None = None) -> Call | None:
    """Returns a new call if the request goes to a model or a tool. `host` and `port` serve a URL that is a path."""
    host_in_url, path = endpoints.split_url(url)
    if method.upper() == "GET" and path in awaiting_result:
        return awaiting_result.pop(path).resume()
    if host_in_url:
        host, port = host_in_url, endpoints.port_in_url(url)
    tool = tools.tool_of(host, port, path) if replies.IS_WANTED else None
    if tool is None and not endpoints.is_model_call(method, path):
        api = endpoints.unrecorded_api(method, path)
        if api is not None:
            report("unrecorded", api)
        elif replies.IS_WANTED:
            tools.note_other_server(host, port)
        return None

    outer = current.get()
    if outer is not None and outer in open_calls and outer.path == path:
        return None
    call = Call(host, port, path)
    call.method = method
    call.tool = tool
    call.address = str(url)
    return call


def begin_attempt(url: object) -> Call | None:
    """Returns the call for one attempt to send the current call. A transport that retries makes several."""
    outer = current.get()
    if outer is None or outer.path != endpoints.split_url(url)[1]:
        return None

    earlier = outer.last_attempt
    if earlier is not None and (earlier.status or 0) >= 300:
        # The transport may drop a refusal without closing it.
        earlier.finish()
    outer.last_attempt = outer if earlier is None else Call(outer.host, outer.port, outer.path)
    outer.last_attempt.method = outer.method
    outer.last_attempt.tool = outer.tool
    outer.last_attempt.address = str(url)
    return outer.last_attempt


class Sending:
    """Makes a call the current one while it is sent, and finishes it if that fails."""

    def __init__(self, call: Call) -> None:
        self.call = call

    def __enter__(self) -> None:
        self.outer = current.get()
        current.set(self.call)

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        current.set(self.outer)
        if error is not None:
            self.call.finish(error)


def connected(*_: Any) -> None:
    """Restarts the current call, because a wait for a free connection is the client's own queue."""
    call = current.get()
    if call is not None and call.status is None and call.posted is None:
        call.restart()


@atexit.register
def finish_open_calls() -> None:
    for call in list(open_calls):
        call.finish(SystemExit())
