"""Correct, with one counter for all tokens, random workers and timeouts that double."""

import brooks


class Solution(brooks.Protocol):
    def on_start(self, ctx):
        self.serial, self.open = 0, {}
        for task in ctx.tasks:
            self.lease(ctx, task, 6)

    def lease(self, ctx, task, seconds):
        self.serial += 1
        self.open[task] = f"lease {self.serial}"
        worker = 0
        while worker == 0:
            worker = ctx.random.randrange(ctx.agents)
        ctx.send(worker, ("lease", task, self.open[task]))
        ctx.set_timer(seconds, (task, seconds))

    def on_message(self, ctx, sender, message):
        if self.open.get(message[1]) == message[2]:
            del self.open[message[1]]
            ctx.work(message[1])

    def on_timer(self, ctx, payload):
        task, seconds = payload
        if task in self.open:
            self.lease(ctx, task, 2 * seconds)
