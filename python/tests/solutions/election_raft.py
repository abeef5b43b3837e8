"""Correct, in the style of Raft: random timeouts, refusals and heartbeats."""

import brooks


class Solution(brooks.Protocol):
    def on_start(self, ctx):
        self.term, self.role, self.voted, self.votes, self.timer = 0, "follower", None, set(), 0
        self.wait(ctx)

    def wait(self, ctx):
        self.timer += 1
        ctx.set_timer(ctx.random.randint(1500, 3000) / 200, self.timer)

    def on_timer(self, ctx, timer):
        if self.role == "leader":
            if timer == "beat":
                ctx.broadcast({"kind": "beat", "term": self.term})
                ctx.set_timer(3, "beat")
        elif timer == self.timer:
            self.term, self.role, self.voted, self.votes = self.term + 1, "candidate", ctx.me, {ctx.me}
            ctx.broadcast({"kind": "request", "term": self.term})
            self.wait(ctx)

    def on_message(self, ctx, sender, message):
        if message["term"] > self.term:
            self.term, self.role, self.voted = message["term"], "follower", None
            self.wait(ctx)
        is_current = message["term"] == self.term
        if message["kind"] == "request":
            granted = is_current and self.voted in (None, sender)
            self.voted = sender if granted else self.voted
            ctx.send(sender, {"kind": "yes" if granted else "no", "term": self.term})
        elif message["kind"] == "beat" and is_current:
            self.role = "follower"
            self.wait(ctx)
        elif message["kind"] == "yes" and is_current and self.role == "candidate":
            self.votes.add(sender)
            if len(self.votes) > ctx.agents / 2:
                self.role = "leader"
                ctx.lead(self.term)
                ctx.set_timer(1, "beat")
