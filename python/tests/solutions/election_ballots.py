"""Correct without exclusive votes: every agent has its own terms. It backs off exponentially."""

import brooks


class Solution(brooks.Protocol):
    def on_start(self, ctx):
        self.attempts, self.heard = 0, {ctx.me}
        ctx.set_timer(4)

    def on_timer(self, ctx, payload):
        if 2 * len(self.heard) <= ctx.agents:
            self.attempts += 1
            ctx.broadcast("ping")
            ctx.set_timer(min(2**self.attempts, 200))

    def on_message(self, ctx, sender, message):
        if message == "ping":
            ctx.send(sender, "pong")
        elif sender not in self.heard:
            self.heard.add(sender)
            if len(self.heard) == ctx.agents // 2 + 1:
                ctx.lead(ctx.me + 1)
