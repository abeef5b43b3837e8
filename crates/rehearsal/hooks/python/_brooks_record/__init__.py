"""Notes each HTTP attempt at a model, for `brooks record`.

This file runs at the start of every Python process, so it only waits for the import of an HTTP library. The rest of
the package is loaded then.
"""

from __future__ import annotations

import _thread
import os
import sys

from . import unseen
from .events import FOLDER, report

# Importing `typing` would slow down the start of every process.
TYPE_CHECKING = False
if TYPE_CHECKING:
    from importlib.machinery import ModuleSpec
    from types import ModuleType
    from typing import Any, Callable

OLDEST_PYTHON = (3, 8)

# The module and the function that hook each library.
PATCHES = {
    "aiohttp": ("clients", "patch_aiohttp"),
    "asyncio.queues": ("jobs", "patch_asyncio_queue"),
    "concurrent.futures.thread": ("jobs", "patch_thread_pool"),
    "dspy._vendor.lm15.transports": ("clients", "patch_lm15"),
    "http.client": ("wire", "patch_http_client"),
    "httpcore": ("clients", "patch_httpcore"),
    "httpcore2": ("clients", "patch_httpcore"),
    "httpx": ("clients", "patch_httpx"),
    "httpx2": ("clients", "patch_httpx"),
    "litellm.rust_bridge.runtime": ("unseen", "patch_litellm"),
    "lm15.transports": ("clients", "patch_lm15"),
    "multiprocessing.pool": ("jobs", "patch_process_pool"),
    "multiprocessing.queues": ("jobs", "patch_process_queues"),
    "opentelemetry.instrumentation.auto_instrumentation": ("clients", "patch_opentelemetry"),
    "queue": ("jobs", "patch_queue"),
    "socket": ("sockets", "patch_socket"),
    "urllib3.connectionpool": ("wire", "patch_urllib3"),
    "websockets.uri": ("clients", "patch_websockets"),
}
# The function in `redirects` that sends the calls of each library to the stand-in of `brooks rehearse`.
REDIRECTS = {
    "aiohttp": "redirect_aiohttp",
    "dspy._vendor.lm15.transports": "redirect_lm15",
    "http.client": "redirect_http_client",
    "httpcore": "redirect_httpcore",
    "httpcore2": "redirect_httpcore",
    "httpx": "redirect_httpx",
    "httpx2": "redirect_httpx",
    "lm15.transports": "redirect_lm15",
    "urllib3.connectionpool": "redirect_urllib3",
}
# The function in `call_paths` that passes the frames of the program on to the threads, jobs or tasks of each library.
LAUNCHERS = {
    "asyncio.base_events": "follow_tasks",
    "concurrent.futures.thread": "follow_jobs",
    "threading": "follow_threads",
}
IS_REHEARSAL = bool(os.environ.get("BROOKS_STAND_IN"))
LIBRARIES = {*PATCHES, *LAUNCHERS, *(REDIRECTS if IS_REHEARSAL else ())}
# The function that seeds each library in a rehearsal, or puts it on the virtual clock.
rehearsal_patches: dict[str, Callable[[Any], None]] = {}


def put_first_in_python_path() -> None:
    """Makes child processes find the `sitecustomize` of the recorder, which then runs the one that it hides."""
    folder = os.path.join(FOLDER, "python")
    entries = os.environ.get("PYTHONPATH", "").split(os.pathsep)
    if folder in entries[1:]:
        os.environ["PYTHONPATH"] = os.pathsep.join([folder, *(entry for entry in entries if entry != folder)])


def patch(name: str, module: ModuleType) -> None:
    try:
        if name in rehearsal_patches:
            rehearsal_patches[name](module)
        if name in LAUNCHERS:
            from . import call_paths

            getattr(call_paths, LAUNCHERS[name])(module)
        if name in PATCHES:
            hooks, function = PATCHES[name]
            getattr(__import__(f"{__name__}.{hooks}", fromlist=[function]), function)(module)
        if IS_REHEARSAL and name in REDIRECTS:
            from . import redirects

            getattr(redirects, REDIRECTS[name])(module)
    except Exception:
        report("unhooked", name)


class PatchingLoader:
    """Loads a library with its own loader, and then hooks it."""

    def __init__(self, spec: ModuleSpec) -> None:
        self._spec = spec
        self._loader: Any = spec.loader

    def __getattr__(self, name: str) -> Any:
        return getattr(self.__dict__.get("_loader"), name)

    def exec_module(self, module: ModuleType) -> None:
        module.__loader__ = self._spec.loader = self._loader
        self._loader.exec_module(module)
        patch(self._spec.name, module)


class Finder:
    """Lets the other finders locate a library, and gives it a `PatchingLoader`."""

    def __init__(self) -> None:
        # Other tools also ask every finder, which would lead back here without end.
        self._searches: set[tuple[int, str]] = set()

    def find_spec(self, name: str, path: Any = None, target: Any = None) -> ModuleSpec | None:
        search = (_thread.get_ident(), name)
        if (name not in LIBRARIES and name not in rehearsal_patches) or search in self._searches:
            return None

        self._searches.add(search)
        try:
            specs = (finder.find_spec(name, path, target) for finder in sys.meta_path if hasattr(finder, "find_spec"))
            spec = next(filter(None, specs), None)
        finally:
            self._searches.discard(search)

        if spec is not None and hasattr(spec.loader, "exec_module"):
            loader: Any = PatchingLoader(spec)
            spec.loader = loader
        return spec


def start_virtual_clock() -> None:
    try:
        from . import clock

        clock.install()
        rehearsal_patches.update(clock.PATCHES)
    except Exception:
        import contextlib

        # The calls must still be redirected. Without this file, the judge uses real time.
        with contextlib.suppress(OSError):
            os.unlink(os.path.join(FOLDER, "clock", "reports"))


def install() -> None:
    sys.addaudithook(unseen.audit)
    if os.environ.get("BROOKS_REFUSED_HOSTS"):
        from . import guard

        sys.addaudithook(guard.audit)
    if os.environ.get("BROOKS_SANDBOX"):
        from . import writes

        sys.addaudithook(writes.audit)
    if os.environ.get("BROOKS_COPY"):
        from . import working_copy

        working_copy.redirect_imports()
    if os.environ.get("BROOKS_CHANCE"):
        from . import chance

        rehearsal_patches["random"] = chance.patch_random
    if os.path.isdir(os.path.join(FOLDER, "clock")):
        start_virtual_clock()

    sys.meta_path.insert(0, Finder())
    for name in sorted({*LIBRARIES, *rehearsal_patches}):
        # A .pth file may have imported it already.
        if name in sys.modules:
            patch(name, sys.modules[name])
    report("loaded", "python")
