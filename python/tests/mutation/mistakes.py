"""Typical mistakes that take more than one small change. Each lists pairs of a solution's text and its replacement."""

_RECENT = "last_term > own_term or last_term == own_term and length >= len(self.log)"
_ACCEPT = "        for index, entry in enumerate(entries, before):\n"
_COPIED = '("copied", self.term, before + len(entries))'
_STEP_DOWN = 'self.term, self.voted, self.role = term, None, "follower"'
_REPLICATE = "self.log[before:], self.committed"
_LEARN = "min(committed, before + len(entries))"

MISTAKES = {
    "log": {
        "counts a vote of an old term": ("if term == self.term:", 'if term == self.term or kind == "vote":'),
        "demands both the last term and the length": (
            "log >= recency(self.log)",
            "log[0] >= recency(self.log)[0] and log[1] >= len(self.log)",
        ),
        "accepts either the last term or the length": (
            "log >= recency(self.log)",
            "(log[0] >= recency(self.log)[0] or log[1] >= len(self.log))",
        ),
        "compares the length first": ("log >= recency(self.log)", "log[::-1] >= recency(self.log)[::-1]"),
        "takes only a longer log": ("log != self.log[: len(log)]", "len(log) > len(self.log)"),
        "acknowledges its own length": ('("copied", self.term, len(log))', '("copied", self.term, len(self.log))'),
        "applies its own log before it stores": (
            "        if log != self.log",
            "        self.apply(ctx, min(committed, len(self.log)))\n        if log != self.log",
        ),
    },
    "log_textbook": {
        "demands both the last term and the length": (_RECENT, "last_term >= own_term and length >= len(self.log)"),
        "sends its current term as the last term": (
            '"request", self.term, self.term_at(len(self.log))',
            '"request", self.term, self.term',
        ),
        "compares the committed entries only": (
            "own_term = self.term_at(len(self.log))",
            "own_term = self.term_at(self.committed)",
            "length >= len(self.log)",
            "length >= self.committed",
        ),
        "counts votes instead of voters": ("self.votes.add(sender)", "self.votes.add(-len(self.votes))"),
        "keeps the votes of its last term": ("ctx.me, {ctx.me}", 'ctx.me, getattr(self, "votes", {ctx.me})'),
        "forgets its vote on a heartbeat": (_ACCEPT, "        self.voted = None\n" + _ACCEPT),
        "steps down only for a new lead": (
            _STEP_DOWN,
            'self.term, self.voted, self.role = term, None, "follower" if kind == "append" else self.role',
        ),
        "truncates on every append": (_ACCEPT, "        del self.log[before:]\n" + _ACCEPT),
        "appends without looking": (
            _ACCEPT,
            "        self.log += entries\n        for index, entry in []:\n",
        ),
        "replaces one entry and keeps the rest": (
            "del self.log[index:]",
            "self.log[index] = entry",
            _COPIED,
            '("copied", self.term, len(self.log))',
        ),
        "takes a reply for a copy of its whole log": (
            "            self.sent[sender] = self.stored",
            "            length = len(self.log)\n            self.sent[sender] = self.stored",
        ),
        "counts replies instead of copies": (
            "holders = 1 + sum(stored >= length for stored in self.stored.values())",
            "self.replies = [*getattr(self, 'replies', []), (term, length)]\n"
            "            holders = 1 + self.replies.count((term, length))",
        ),
        "learns the commit index from a refused append": (
            '            ctx.send(sender, ("refused"',
            '            self.commit(ctx, min(committed, len(self.log)))\n            ctx.send(sender, ("refused"',
        ),
        "commits its own log on an empty heartbeat": (
            _REPLICATE,
            "self.log[before : before + 1], self.committed",
            _LEARN,
            "min(committed, len(self.log))",
            "{agent: len(self.log) for",
            "{agent: 0 for",
        ),
        "commits its log on taking office": (
            "ctx.lead(self.term)",
            "ctx.lead(self.term)\n                self.commit(ctx, len(self.log))",
        ),
        "ignores the winner of its own term": (
            "        if term < self.term or before",
            '        if self.role == "candidate":\n            return\n        if term < self.term or before',
        ),
        "acknowledges its own length": (
            _COPIED,
            '("copied", self.term, len(self.log))',
            "            self.sent[sender] = self.stored",
            "            length = min(length, len(self.log))\n            self.sent[sender] = self.stored",
        ),
        "stands only as a follower": (
            "        self.term += 1\n",
            '        if self.role == "candidate":\n            return\n        self.term += 1\n',
        ),
        "sends a claim only once": (
            "self.committed))\n\n    def on_message",
            "self.committed))\n        self.sent[agent] = len(self.log)\n\n    def on_message",
            "self.sent[sender] -= 1\n            self.replicate(ctx, sender)",
            "pass",
        ),
    },
}
