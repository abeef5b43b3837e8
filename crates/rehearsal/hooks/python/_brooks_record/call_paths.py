"""Finds the frames of the program's own code that lead to a call. call_paths.cjs does the same for Node.

A thread, a job of a pool and a task inherit the frames of the code that created them. This module is loaded with
`threading`, so it imports little.
"""

from __future__ import annotations

import _thread
import functools
import itertools
import os
import sys

from .events import FOLDER

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import FrameType
    from typing import Any

    # The name of the file, the function and the line.
    Frame = tuple[str, str, int]

MAX_FRAMES = 20
LIBRARY_FOLDERS = (os.path.dirname(os.__file__) + os.sep, FOLDER + os.sep)
# The attribute of a thread, a job or a task that holds its `Launch`.
LAUNCH = "_brooks_launch"

# The methods and functions of frameworks hold their agent in these variables, and its name in these attributes.
AGENT_VARIABLES = ("self", "agent")
NAME_ATTRIBUTES = ("name", "_name", "role")

launch_numbers = itertools.count(1)


class Launch:
    """When and where the program created a thread, a job or a task."""

    def __init__(self, number: int, frames: list[Frame], agent: str | None) -> None:
        self.number = number
        self.frames = frames
        self.agent = agent


MAIN = Launch(0, [], None)


@functools.lru_cache(maxsize=None)
def own_file_name(path: str) -> str | None:
    """Returns the name of a file of the program, and None for one of a library."""
    if path.startswith(("<", *LIBRARY_FOLDERS)) or "site-packages" in path or "dist-packages" in path:
        return None
    return os.path.basename(path).encode(errors="replace").decode()


def current_thread() -> object:
    # `threading.current_thread` would register a thread that Python has not started.
    return getattr(sys.modules.get("threading"), "_active", {}).get(_thread.get_ident())


def current_task() -> object:
    try:
        return sys.modules["asyncio"].current_task()
    except (KeyError, AttributeError, RuntimeError):
        # No event loop runs in this thread.
        return None


def current_launch() -> Launch:
    return getattr(current_task(), LAUNCH, None) or getattr(current_thread(), LAUNCH, MAIN)


def call_path() -> list[Frame]:
    """Returns the frames, innermost first."""
    frames = []
    frame: FrameType | None = sys._getframe()
    while frame is not None:
        name = own_file_name(frame.f_code.co_filename)
        if name is not None:
            frames.append((name, frame.f_code.co_name, frame.f_lineno or 0))
        frame = frame.f_back

    # Recursion counts once, and so does the line that runs the event loop.
    outermost_first = dict.fromkeys(reversed(frames + current_launch().frames))
    return list(reversed(outermost_first))[:MAX_FRAMES]


def name_of_agent(value: object) -> str | None:
    """It reads no property, so none of the framework's code runs."""
    if not any(kind.__name__.endswith("Agent") for kind in type(value).__mro__):
        return None
    names = map(getattr(value, "__dict__", {}).get, NAME_ATTRIBUTES)
    return next((name for name in names if isinstance(name, str) and name), None)


def agent_name() -> str | None:
    """Returns a framework's name for the running agent, or for the node of LangGraph."""
    frame: FrameType | None = sys._getframe()
    while frame is not None:
        code = frame.f_code
        if "agent" in code.co_filename.lower() and own_file_name(code.co_filename) is None:
            variables = frame.f_locals
            name = next(filter(None, (name_of_agent(variables.get(name)) for name in AGENT_VARIABLES)), None)
            if name is not None:
                return name
        frame = frame.f_back

    configuration = getattr(sys.modules.get("langchain_core.runnables.config"), "var_child_runnable_config", None)
    metadata = ((configuration and configuration.get(None)) or {}).get("metadata") or {}
    node = metadata.get("lc_agent_name") or metadata.get("langgraph_node")
    return node if isinstance(node, str) else current_launch().agent


def note_launch(launched: object) -> None:
    launch = Launch(next(launch_numbers), call_path(), agent_name())
    try:
        setattr(launched, LAUNCH, launch)
    except AttributeError:
        # A custom kind of task may take no attribute.
        pass


def note_launch_before(owner: Any, name: str) -> None:
    method = getattr(owner, name)

    @functools.wraps(method)
    def wrapper(launched: object, *args: Any, **options: Any) -> Any:
        note_launch(launched)
        return method(launched, *args, **options)

    setattr(owner, name, wrapper)


def follow_threads(threading: Any) -> None:
    note_launch_before(threading.Thread, "start")


def follow_jobs(pools: Any) -> None:
    run = pools._WorkItem.run

    @functools.wraps(run)
    def wrapper(job: object, *args: Any) -> Any:
        thread = current_thread()
        if thread is not None:
            setattr(thread, LAUNCH, getattr(job, LAUNCH, MAIN))
        return run(job, *args)

    note_launch_before(pools._WorkItem, "__init__")
    pools._WorkItem.run = wrapper


def follow_tasks(base_events: Any) -> None:
    create_task = base_events.BaseEventLoop.create_task

    @functools.wraps(create_task)
    def wrapper(*args: Any, **options: Any) -> Any:
        task = create_task(*args, **options)
        note_launch(task)
        return task

    base_events.BaseEventLoop.create_task = wrapper
