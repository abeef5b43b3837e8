"""Sends the whole log in every message."""

import brooks


def recency(log):
    return (log[-1][0] if log else 0, len(log))


class Solution(brooks.Protocol):
    def on_start(self, ctx):
        self.term, self.voted, self.role = 0, None, "follower"
        self.log, self.applied = [], 0
        self.votes, self.stored = set(), [0] * ctx.agents

    def on_election_timeout(self, ctx):
        self.term += 1
        self.role, self.voted, self.votes = "candidate", ctx.me, {ctx.me}
        ctx.broadcast(("stand", self.term, recency(self.log)))

    def on_heartbeat(self, ctx):
        if self.role == "lead":
            ctx.broadcast(("append", self.term, self.log, self.applied))

    def on_claim(self, ctx, claim):
        if self.role == "lead":
            self.log.append((self.term, claim))
            self.on_heartbeat(ctx)

    def on_message(self, ctx, sender, message):
        kind, term, *rest = message
        if term > self.term:
            self.term, self.voted, self.role = term, None, "follower"
        if term == self.term:
            getattr(self, kind)(ctx, sender, *rest)
        elif kind in ("stand", "append"):
            ctx.send(sender, ("outdated", self.term))

    def outdated(self, ctx, sender):
        pass

    def stand(self, ctx, sender, log):
        if self.voted in (None, sender) and log >= recency(self.log):
            self.voted = sender
            ctx.send(sender, ("vote", self.term))

    def vote(self, ctx, sender):
        self.votes.add(sender)
        if self.role == "candidate" and 2 * len(self.votes) > ctx.agents:
            self.role = "lead"
            self.stored = [0] * ctx.agents
            ctx.lead(self.term)

    def append(self, ctx, sender, log, committed):
        self.role = "follower"
        if log != self.log[: len(log)]:
            self.log = log
        self.apply(ctx, committed)
        ctx.send(sender, ("copied", self.term, len(log)))

    def copied(self, ctx, sender, length):
        if self.role == "lead":
            self.stored[sender] = max(self.stored[sender], length)
            holders = 1 + sum(n >= length for agent, n in enumerate(self.stored) if agent != ctx.me)
            if 2 * holders > ctx.agents and length and self.log[length - 1][0] == self.term:
                self.apply(ctx, length)

    def apply(self, ctx, length):
        for _, claim in self.log[self.applied : length]:
            ctx.work(claim)
        self.applied = max(self.applied, length)
