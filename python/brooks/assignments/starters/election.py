"""Assignment: leader election.

Every agent runs your class and knows its index ctx.me and the team size ctx.agents. Elect a leader. The grader gives
the leader the team's work, and the run ends when that is done. A leader never fails, so you need no heartbeats.

  Talk            ctx.send(agent, message), or ctx.broadcast(message) to all others. The messages are yours to design.
  Wait            ctx.set_timer(seconds, payload) calls on_timer(ctx, payload). Timers cannot be cancelled.
  Take the lead   ctx.lead(term), with a term of 1 or more.

Any agent may be dead from the start. A message usually takes about a second. It may be lost or arrive twice, and it
may be so late that a timer fires first.

Rules
  1. No term has two leaders.
  2. If more than half of the team is alive, somebody becomes the leader, however many attempts have failed before.
  3. Otherwise nobody does: the silent agents may be electing their own behind a partition.

Keep all state in attributes of self, and use no clock. Derive different timeouts from ctx.me or ctx.random.uniform.

Grade it: python -m brooks.assignments grade election election.py
"""

from typing import Any

import brooks


class Solution(brooks.Protocol):
    def on_start(self, ctx: brooks.Context) -> None:
        """Set the election timer."""

    def on_timer(self, ctx: brooks.Context, payload: Any) -> None:
        """Stand for election."""

    def on_message(self, ctx: brooks.Context, sender: int, message: Any) -> None:
        """Give and count votes."""
