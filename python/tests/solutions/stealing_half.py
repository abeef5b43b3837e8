"""Correct: a thief takes half of a random victim's queue, and whoever gets loot offers it to the others."""

import brooks


class Solution(brooks.Protocol):
    def on_start(self, ctx):
        self.queue, self.is_active, self.victims = ctx.tasks, False, set()
        if self.queue:
            ctx.broadcast(("offer", []))
        self.proceed(ctx)

    def proceed(self, ctx):
        if self.is_active:
            return
        if self.queue:
            ctx.work(self.queue.pop())
        elif self.victims:
            victim = ctx.random.choice(sorted(self.victims))
            self.victims.remove(victim)
            ctx.send(victim, ("steal", []))
        else:
            return
        self.is_active = True

    def on_done(self, ctx, task):
        self.is_active = False
        self.proceed(ctx)

    def on_message(self, ctx, sender, message):
        kind, tasks = message
        if kind == "steal":
            half = (len(self.queue) + 1) // 2
            ctx.send(sender, ("loot", self.queue[:half]))
            del self.queue[:half]
        elif kind == "offer":
            self.victims.add(sender)
        else:
            self.is_active, self.queue = False, tasks
            if tasks:
                self.victims.add(sender)
            if len(tasks) > 1:
                ctx.broadcast(("offer", []))
        self.proceed(ctx)
