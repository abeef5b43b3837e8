"""Assignment: work stealing.

Every agent runs your class and knows its index ctx.me and the team size ctx.agents. The tasks are independent and
dealt unevenly: in on_start, ctx.tasks holds only this agent's share. Let idle agents take tasks from busy ones.

  Work   ctx.work(task) starts a task, which takes about 30 seconds. on_done(ctx, task) follows.
  Talk   ctx.send(agent, message), or ctx.broadcast(message) to all others. The messages are yours to design.

Nobody crashes. Every message arrives exactly once, after about a second, but in any order.

Rules
  1. Every task is started exactly once.
  2. An agent starts a task only when its previous one is done.
  3. Four agents finish 16 tasks within 6 task times, whichever of them was dealt all 16.
  4. Do not poll. With n agents and t tasks in all, an agent calls send or broadcast at most n * (n + t) times.
  5. One of four agents may be ten times slower. If it was dealt any of 16 tasks, it ends up doing at most two.

Keep all state in attributes of self, and use no clock. Take random numbers from ctx.random.

Grade it: python -m brooks.assignments grade stealing stealing.py
"""

from typing import Any

import brooks


class Solution(brooks.Protocol):
    def on_start(self, ctx: brooks.Context) -> None:
        """Keep ctx.tasks as your queue, then work or steal."""

    def on_done(self, ctx: brooks.Context, task: int) -> None:
        """Start the next task, or steal one."""

    def on_message(self, ctx: brooks.Context, sender: int, message: Any) -> None:
        """Answer thieves, and accept what you stole."""
