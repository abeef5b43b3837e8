"""A protocol of your own: agents ask the first one for work. Run it, sweep it, then break it."""

from collections.abc import Sequence
from typing import Any

import brooks


class TaskServer(brooks.Protocol):
    def __init__(self, prefetch: int = 1) -> None:
        self.prefetch = prefetch
        self.handed_out = 0
        self.mine: list[int] = []

    def on_start(self, ctx: brooks.Context) -> None:
        for _ in range(self.prefetch):
            ctx.send(0, "request")

    def on_message(self, ctx: brooks.Context, sender: int, message: Any) -> None:
        match message:
            case "request" if self.handed_out < len(ctx.tasks):
                ctx.send(sender, ("take", ctx.tasks[self.handed_out]))
                self.handed_out += 1
            case ("take", task):
                self.mine.append(task)
                ctx.work(task)

    def on_done(self, ctx: brooks.Context, task: int) -> None:
        ctx.send(0, "request")

    @staticmethod
    def invariant(agents: Sequence["TaskServer"]) -> None:
        taken = [task for agent in agents for task in agent.mine]
        assert len(taken) == len(set(taken)), "a task was taken twice"


if __name__ == "__main__":
    print(brooks.narrate("lessons/network", architecture=TaskServer))

    table = brooks.sweep("hello", architecture=[TaskServer, {TaskServer: {"prefetch": 2}}], agents=4, reps=10)
    print(table["architecture"], table["speedup.mean"])

    print(brooks.explore("lessons/network", architecture=TaskServer))
    # Nobody repeats a lost "take", so its task is never done.
    print(brooks.explore("lessons/network", architecture=TaskServer, lost=1))
