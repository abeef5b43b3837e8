"""Notices the clients that call a model without the hooks. unseen.cjs does the same for Node."""

from __future__ import annotations

import os

from .events import report

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

# The program and its arguments are the first two arguments of these events.
START_EVENTS = ("subprocess.Popen", "os.exec", "os.posix_spawn")
# crates/rehearsal/src/launch/unseen.rs describes the patterns.
UNSEEN = os.environ.get("BROOKS_UNSEEN", "^$")
HARMLESS = os.environ.get("BROOKS_HARMLESS", "^$")


def note_client(name: str) -> None:
    """In a rehearsal, this raises, because the client would reach the provider."""
    report("unseen", name)
    if os.environ.get("BROOKS_STAND_IN"):
        raise PermissionError(f"brooks rehearse refused to start {name}")


def patch_litellm(runtime: Any) -> None:
    """LiteLLM sends some requests from Rust, such as those of its Messages API."""

    def watched(attempt: Any) -> Any:
        def wrapper(**options: Any) -> Any:
            if options["native_call"] is not None and not options["context"].route.startswith("token"):
                note_client("LiteLLM's Rust client")
            return attempt(**options)

        return wrapper

    runtime.attempt = watched(runtime.attempt)
    runtime.aattempt = watched(runtime.aattempt)


def audit(event: str, arguments: tuple[Any, ...]) -> None:
    if event not in START_EVENTS:
        return
    import re

    program, given = arguments[:2]
    words = os.fsdecode(given).split() if isinstance(given, (str, bytes)) else [os.fsdecode(word) for word in given]
    name = re.sub(r"\.(exe|cmd)$", "", os.path.basename(os.fsdecode(program or "".join(words[:1]))))
    line = " ".join([name, *words[1:], ""]).replace("\n", " ")
    if re.search(UNSEEN, line) and not re.search(HARMLESS, line):
        note_client(name)
