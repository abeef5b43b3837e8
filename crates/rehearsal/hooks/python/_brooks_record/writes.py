"""Keeps the writes of a rehearsed program inside its copy. writes.cjs does the same for Node.

The copy has links to real files. Before a write through such a link, the link is pointed at a *shadow*: a private copy
of a file, or a private folder of links. Any other write outside the copy is refused.
"""

from __future__ import annotations

import _thread
import errno
import os
import sys

from .events import FOLDER, append

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

SANDBOX = os.environ["BROOKS_SANDBOX"]
WRITABLE = [os.path.join(path, "") for path in [FOLDER, *os.environ["BROOKS_WRITABLE"].split(os.pathsep)]]
# New entries of this folder may be written. Each is noted in CLAIMS, and brooks deletes it after the run.
SHARED_TEMPORARY = os.environ.get("BROOKS_SHARED_TEMPORARY")
CLAIMS = os.path.join(SANDBOX, ".brooks-claims")
SHADOWS = os.path.join(SANDBOX, ".brooks-shadows")
WRITE_FLAGS = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC
# A larger database is only read. Copying it for each run would take too long.
MAX_DATABASE_BYTES = 200e6
NO_DESCRIPTOR = (-1, None)


def is_writable(real: str) -> bool:
    if os.path.join(real, "").startswith(tuple(WRITABLE)):
        return True
    if not SHARED_TEMPORARY or not real.startswith(SHARED_TEMPORARY + os.sep):
        return False

    name = real[len(SHARED_TEMPORARY) + 1 :].partition(os.sep)[0]
    claim = os.path.join(CLAIMS, name)
    if not os.path.lexists(os.path.join(SHARED_TEMPORARY, name)):
        os.makedirs(claim, exist_ok=True)
    return os.path.isdir(claim)


def is_bytecode(path: str) -> bool:
    return "__pycache__" in path or path.startswith(sys.pycache_prefix or "\0")


def fill_shadow(original: str, shadow: str, keeps_content: bool) -> None:
    if os.path.isdir(original):
        os.mkdir(shadow)
        for name in os.listdir(original):
            os.symlink(os.path.join(original, name), os.path.join(shadow, name))
    elif keeps_content:
        import shutil

        # SQLite keeps the latest changes of a database beside it.
        for ending in ("", "-wal"):
            if os.path.isfile(original + ending):
                shutil.copy2(original + ending, shadow + ending)
    else:
        os.close(os.open(shadow, os.O_CREAT | os.O_WRONLY, os.stat(original).st_mode))


def point_at_shadow(link: str, original: str, keeps_content: bool) -> str:
    """Returns the shadow. Each change is one rename, because other threads may use the link meanwhile."""
    status = os.stat(original)
    holder = os.path.join(SHADOWS, f"{status.st_dev}-{status.st_ino}")
    draft = os.path.join(SHADOWS, f"draft-{os.urandom(8).hex()}-{_thread.get_ident()}")
    if not os.path.isdir(holder):
        os.makedirs(draft)
        fill_shadow(original, os.path.join(draft, os.path.basename(original)), keeps_content)
        try:
            os.rename(draft, holder)
        except OSError:
            # Another thread was faster.
            pass

    shadow = os.path.join(holder, os.path.basename(original))
    os.symlink(shadow, draft + "-link")
    os.replace(draft + "-link", link)
    return shadow


def resolve(path: str, follows_link: bool) -> str:
    folder, name = os.path.split(path.rstrip(os.sep))
    return os.path.realpath(path) if follows_link else os.path.normpath(os.path.join(os.path.realpath(folder), name))


def shadow_links(path: str, follows_link: bool, keeps_content: bool) -> None:
    """Points each link of the copy that this full path passes at a shadow."""
    names = [name for name in path.split(os.sep) if name]
    place = os.sep
    for name in names if follows_link else names[:-1]:
        link = os.path.normpath(os.path.join(place, name))
        place = os.path.realpath(link)
        if link.startswith(SANDBOX + os.sep) and not place.startswith(SANDBOX) and os.path.exists(place):
            place = point_at_shadow(link, place, keeps_content)


def make_private(path: str, follows_link: bool, keeps_content: bool = True) -> bool:
    """Returns true if a write to this full path now leaves the user's files as they are."""
    if is_writable(resolve(path, follows_link)):
        return True
    if os.name == "posix" and not is_bytecode(path):
        shadow_links(path, follows_link, keeps_content)
    return is_writable(resolve(path, follows_link))


def full_path(path: Any) -> str:
    text = os.fsdecode(path)
    return text if os.path.isabs(text) else os.path.join(os.getcwd(), text)


def before_write(path: Any, follows_link: bool, keeps_content: bool = True) -> None:
    if isinstance(path, int):
        return
    path = full_path(path)
    if path.startswith((FOLDER, "/dev/")) or make_private(path, follows_link, keeps_content):
        return

    if not is_bytecode(path):
        import json

        append(json.dumps({"refused_write": os.fsencode(resolve(path, follows_link)).decode(errors="replace")}))
    raise PermissionError(errno.EACCES, "brooks rehearse refused a write outside its copy", path)


def on_open(path: Any, _: object, flags: int) -> None:
    if flags & WRITE_FLAGS:
        before_write(path, follows_link=True, keeps_content=not flags & os.O_TRUNC)


def on_create(path: Any, descriptor: object) -> None:
    if descriptor in NO_DESCRIPTOR and not os.path.lexists(path):
        before_write(path, follows_link=False)


def on_remove(path: Any, descriptor: object = None) -> None:
    if descriptor in NO_DESCRIPTOR and os.path.lexists(path):
        before_write(path, follows_link=False)


def on_rename(source: Any, target: Any, source_descriptor: object, target_descriptor: object) -> None:
    on_remove(source, source_descriptor)
    if target_descriptor in NO_DESCRIPTOR:
        before_write(target, follows_link=False)


def on_change(path: Any, *arguments: object) -> None:
    """The last argument is the descriptor of a folder."""
    if arguments[-1] in NO_DESCRIPTOR:
        before_write(path, follows_link=True)


def on_remove_tree(path: Any, descriptor: object = None) -> None:
    """`shutil.rmtree` refuses a link, which the program takes for its folder."""
    on_remove(path, descriptor)
    if descriptor in NO_DESCRIPTOR and os.path.islink(path) and resolve(full_path(path), False).startswith(SANDBOX):
        os.unlink(path)
        os.mkdir(path)


def on_database(name: Any) -> None:
    """A program may only read a database, so the kernel decides if it can."""
    path, _, options = os.fsdecode(name).partition("?")
    path = path[len("file:") :] if path.startswith("file:") else path
    if path in ("", ":memory:") or "mode=ro" in options or "mode=memory" in options:
        return
    if not os.environ.get("BROOKS_KERNEL_GUARDS"):
        before_write(path, follows_link=True)
    elif not os.path.exists(path) or os.path.getsize(path) <= MAX_DATABASE_BYTES:
        make_private(full_path(path), follows_link=True)


AUDITS: dict[str, Callable[..., None]] = {
    "open": on_open,
    "os.chmod": on_change,
    "os.chown": on_change,
    "os.link": on_rename,
    "os.mkdir": lambda path, _, descriptor: on_create(path, descriptor),
    "os.remove": on_remove,
    "os.rename": on_rename,
    "os.rmdir": on_remove,
    "os.symlink": lambda _, path, descriptor: on_create(path, descriptor),
    "os.truncate": lambda path, _: before_write(path, follows_link=True),
    "os.utime": on_change,
    "shutil.rmtree": on_remove_tree,
    "sqlite3.connect": on_database,
}


def audit(event: str, arguments: tuple[Any, ...]) -> None:
    if event in AUDITS:
        AUDITS[event](*arguments)
