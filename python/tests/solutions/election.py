import brooks


class Solution(brooks.Protocol):
    def on_start(self, ctx):
        self.term, self.votes = 0, []
        ctx.set_timer(10 + 7 * ctx.me)

    def on_timer(self, ctx, payload):
        if 2 * len(self.votes) <= ctx.agents:
            self.term, self.votes = self.term + 1, [ctx.me]
            ctx.broadcast(("request", self.term))
            ctx.set_timer(10 + 7 * ctx.me)

    def on_message(self, ctx, sender, message):
        kind, term = message
        if kind == "request" and term > self.term:
            self.term, self.votes = term, []
            ctx.send(sender, ("vote", term))
        elif kind == "vote" and term == self.term and sender not in self.votes:
            self.votes = sorted([*self.votes, sender])
            if len(self.votes) == ctx.agents // 2 + 1:
                ctx.lead(term)
