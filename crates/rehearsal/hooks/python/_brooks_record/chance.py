"""Seeds `random` in a rehearsal, because clients draw the pauses before their retries from it.

Each process gets a stream of its own, whose name does not depend on ids or on timing.
chance.cjs does the same for Node.
"""

from __future__ import annotations

import itertools
import os
import sys

from .events import FOLDER

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

# A process adds this to the seed, so that those it starts know that they are not the program itself.
CHILD_MARK = "+"
# The names of these folders differ from run to run.
FOLDER_VARIABLES = ("BROOKS_SANDBOX", "TMPDIR")

seed = os.environ["BROOKS_CHANCE"]
os.environ["BROOKS_CHANCE"] = seed.rstrip(CHILD_MARK) + CHILD_MARK
# A child is known by its arguments. Those of the program are left out, so that all sizes share their random numbers.
arguments = " ".join(getattr(sys, "argv", [])) if seed.endswith(CHILD_MARK) else ""
stream = ""
forks = 0


def claim_stream() -> str:
    """Returns a name that no other process of the run has. Processes with equal arguments are numbered."""
    name = arguments
    for folder in filter(None, map(os.environ.get, FOLDER_VARIABLES)):
        name = name.replace(folder, "")
    digest = int.from_bytes(os.fsencode(name), "big") % (2**61 - 1)

    for number in itertools.count():
        try:
            os.mkdir(os.path.join(FOLDER, f"chance-{digest}-{number}"))
            break
        except FileExistsError:
            continue
    return f"{seed} {digest} {number}"


def patch_random(module: Any) -> None:
    global stream
    stream = claim_stream()
    module.seed(stream)

    def count_fork() -> None:
        global forks
        forks += 1

    def seed_child() -> None:
        global stream, forks
        stream = f"{stream}/{forks}"
        forks = 0
        module.seed(stream)

    if hasattr(os, "register_at_fork"):
        os.register_at_fork(before=count_fork, after_in_child=seed_child)
