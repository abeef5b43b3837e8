"""Lets threads that would start at the same instant go one after another, in the order of their launches.

They would otherwise race for `random`, for locks and for queues. A turn takes no time on the standing clock.
"""

from __future__ import annotations

import select

from .board import STANDING, Bell, slots

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

# A slot holds the rank of a turn as a fraction of a microsecond. A double has room for this many.
RANKS = 2048
# The attribute of a job that holds the instant at which it was submitted, and its rank in that instant.
TURN = "_brooks_turn"

new_poll = select.poll
latest_turn = (0.0, 0)


def take_turn(bell: Bell | None, rank: int = 0) -> None:
    """Waits until everything else does, and the turns of lower ranks are over. Equal ranks go by the threads' ids."""
    if bell is None:
        return
    bell.silence()
    # The judge rings if the clock starts to flow after this.
    instant = slots[STANDING]
    if not instant:
        return

    poll = new_poll()
    poll.register(bell.descriptor, select.POLLIN)
    outer_wait = slots[bell.slot]
    slots[bell.slot] = instant + min(rank, RANKS - 1) / RANKS
    try:
        poll.poll()
    finally:
        # The byte stays in the bell, because a signal handler may have interrupted a wait that it was meant for.
        slots[bell.slot] = outer_wait


def note_submission(job: Any) -> None:
    global latest_turn
    instant, rank = latest_turn
    latest_turn = (instant, rank + 1) if instant == slots[STANDING] else (slots[STANDING], 1)
    setattr(job, TURN, latest_turn)


def rank_of(job: Any) -> int:
    """Returns 0 for a job that has waited in the queue. One event has freed its thread, so it races with no other."""
    instant, rank = getattr(job, TURN, (0.0, 0))
    return rank if instant and instant == slots[STANDING] else 0
