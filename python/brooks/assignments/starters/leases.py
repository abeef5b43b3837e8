"""Assignment: claiming with leases.

You write the server, agent 0. The grader plays the workers, agents 1 to ctx.agents - 1. Get every task in ctx.tasks
drafted by a worker, then merge it.

  Grant a lease   ctx.send(worker, ("lease", task, token)), with a token of your choice.
  Get a draft     The worker answers ("draft", task, token), usually within 5 seconds.
  Merge it        ctx.work(task), while you handle that draft.
  Time a lease    ctx.set_timer(seconds, payload) calls on_timer(ctx, payload). Timers cannot be cancelled.

A worker may hold several leases. One worker may be dead. A message may be lost or arrive twice, and any message may
be so late that your timer fires first.

Rules
  1. Every task is merged exactly once, however many of its leases have expired.
  2. A task is leased again only from on_timer, and never after it has been merged.
  3. Only a draft written under the task's latest lease may be merged.

Keep all state in attributes of self, and use no clock. Take random numbers from ctx.random.

Grade it: python -m brooks.assignments grade leases leases.py
"""

from typing import Any

import brooks


class Solution(brooks.Protocol):
    def on_start(self, ctx: brooks.Context) -> None:
        """Lease the tasks."""

    def on_message(self, ctx: brooks.Context, sender: int, message: Any) -> None:
        """Decide whether to merge a draft."""

    def on_timer(self, ctx: brooks.Context, payload: Any) -> None:
        """Handle the end of a lease."""
