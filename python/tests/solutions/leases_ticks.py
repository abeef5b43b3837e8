"""Correct, with a single timer that ticks, and one task at a time."""

import brooks


class Solution(brooks.Protocol):
    def on_start(self, ctx):
        self.todo, self.token, self.age = ctx.tasks, 0, 0
        self.lease(ctx)
        ctx.set_timer(2)

    def lease(self, ctx):
        self.token, self.age = self.token + 1, 0
        if self.todo:
            ctx.send(1 + self.token % (ctx.agents - 1), ("lease", self.todo[0], self.token))

    def on_message(self, ctx, sender, message):
        if message[2] == self.token:
            ctx.work(self.todo.pop(0))
            self.lease(ctx)

    def on_timer(self, ctx, payload):
        self.age += 1
        if self.age == 4:
            self.lease(ctx)
        if self.todo:
            ctx.set_timer(2)
