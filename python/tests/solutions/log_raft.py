"""Follows figure 2 of the Raft paper as slowly as it allows: one entry at a time, and only on heartbeats."""

import brooks


class Solution(brooks.Protocol):
    def on_start(self, ctx):
        self.term, self.voted, self.role = 0, None, "follower"
        self.log, self.committed = [(0, None)], 0

    def on_election_timeout(self, ctx):
        self.term += 1
        self.role, self.voted, self.votes = "candidate", ctx.me, {ctx.me}
        ctx.broadcast(("request", self.term, self.log[-1][0], len(self.log)))

    def on_heartbeat(self, ctx):
        for agent in range(ctx.agents):
            if self.role == "lead" and agent != ctx.me:
                before = self.next[agent] - 1
                entries = self.log[before + 1 : before + 2]
                ctx.send(agent, ("append", self.term, before, self.log[before][0], entries, self.committed))

    def on_claim(self, ctx, claim):
        if self.role == "lead":
            self.log.append((self.term, claim))

    def on_message(self, ctx, sender, message):
        kind, term, *rest = message
        if term > self.term:
            self.term, self.voted, self.role = term, None, "follower"
        if term == self.term:
            getattr(self, kind)(ctx, sender, *rest)

    def request(self, ctx, sender, last_term, length):
        if self.voted in (None, sender) and (last_term, length) >= (self.log[-1][0], len(self.log)):
            self.voted = sender
            ctx.send(sender, ("vote", self.term))

    def vote(self, ctx, sender):
        self.votes.add(sender)
        if self.role == "candidate" and 2 * len(self.votes) > ctx.agents:
            self.role, self.next, self.match = "lead", [len(self.log)] * ctx.agents, [0] * ctx.agents
            self.log.append((self.term, None))
            ctx.lead(self.term)

    def append(self, ctx, sender, before, before_term, entries, committed):
        self.role = "follower"
        if before >= len(self.log) or self.log[before][0] != before_term:
            ctx.send(sender, ("refused", self.term, before))
            return
        if self.log[before + 1 : before + 1 + len(entries)] != entries:
            self.log[before + 1 :] = entries
        self.commit(ctx, min(committed, before + len(entries)))
        ctx.send(sender, ("matched", self.term, before + len(entries)))

    def refused(self, ctx, sender, before):
        if self.role == "lead":
            self.next[sender] = max(self.match[sender] + 1, min(self.next[sender], before))

    def matched(self, ctx, sender, index):
        if self.role == "lead":
            self.match[sender] = max(self.match[sender], index)
            self.next[sender] = self.match[sender] + 1
            holders = 1 + sum(match >= index for match in self.match)
            if 2 * holders > ctx.agents and self.log[index][0] == self.term:
                self.commit(ctx, index)

    def commit(self, ctx, index):
        for _, claim in self.log[self.committed + 1 : index + 1]:
            if claim is not None:
                ctx.work(claim)
        self.committed = max(self.committed, index)
