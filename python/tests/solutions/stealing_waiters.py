"""Correct: an idle agent tells everybody, and gets one task from each agent that has any."""

import brooks


class Solution(brooks.Protocol):
    def on_start(self, ctx):
        self.queue, self.is_busy, self.has_asked = ctx.tasks, False, False
        self.proceed(ctx)

    def proceed(self, ctx):
        if not self.is_busy and self.queue:
            self.is_busy, self.has_asked = True, False
            ctx.work(self.queue.pop(0))
        elif not self.is_busy and not self.has_asked:
            self.has_asked = True
            ctx.broadcast(None)

    def on_done(self, ctx, task):
        self.is_busy = False
        self.proceed(ctx)

    def on_message(self, ctx, sender, task):
        if task is not None:
            self.queue.append(task)
            self.proceed(ctx)
        elif self.queue:
            ctx.send(sender, self.queue.pop())
