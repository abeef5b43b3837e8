"""Correct solutions pass; typical mistakes fail with a counterexample."""

import os
from pathlib import Path
from xml.etree import ElementTree

import pytest
from brooks.assignments import _grade
from brooks.assignments.__main__ import main

SOLUTIONS = Path(__file__).parent / "solutions"
NAMES = ["leases", "election", "stealing", "log"]
STAND = "if 2 * len(self.votes) <= ctx.agents:"
GRANT = "term > self.term:\n            self.term, self.votes = term, []"
RETRY = "self.term))\n            ctx.set_timer(10 + 7 * ctx.me)"
CURRENT = "self.tokens.get(task) == token"
EXPIRED = "if task in self.tokens:\n            self.lease"
VICTIMS = "[agent for agent in range(ctx.agents) if agent != ctx.me]"
DEAL = """[]
        for task in ctx.tasks[{keep}:]:
            ctx.send({to}, task)
        self.queue, self.is_busy = ctx.tasks[:{keep}], bool(ctx.tasks[:{keep}])"""
TAKE = "self.queue.append(message)\n        self.proceed(ctx)"
WHEN_FREE = """self.queue.append(message)
        if not self.is_busy:
            self.is_busy = True
            self.proceed(ctx)"""
APPEND = "self.log.append((self.term, claim))"
ECHO = ('("copied", self.term,', '("copied", log[-1][0] if log else 0,')
# Each mistake is the expected complaint, then pairs of a correct solution's text and its replacement.
MISTAKES = {
    "election": {
        "votes twice in a term": ("two lead", GRANT, "term >= self.term:\n            self.term = term"),
        "counts a duplicate vote": ("rule 3", " and sender not in self.votes", ""),
        "counts a vote of an old term": (
            "two lead",
            "and term == self.term",
            "and self.votes",
            "lead(term)",
            "lead(self.term)",
        ),
        "keeps its votes for the next term": (
            "two lead",
            "self.term + 1, [ctx.me]",
            "self.term + 1, self.votes or [ctx.me]",
            "ctx.agents // 2 + 1",
            "ctx.agents // 2 + 1 and ctx.me in self.votes",
            GRANT,
            "term > self.term:\n            self.term = term",
        ),
        "goes back to an old term": ("two lead", "term > self.term", "term != self.term"),
        "stands in the term of its vote": (
            "two lead",
            "self.term + 1, [",
            "self.term + bool(self.votes or not self.term), [",
        ),
        "half is a majority": ("rule 3", "ctx.agents // 2 + 1", "(ctx.agents + 1) // 2"),
        "waits for all votes": ("0 of 1", "ctx.agents // 2 + 1", "ctx.agents", STAND, "if True:"),
        "stands only once": ("0 of 1", RETRY, "self.term))"),
        "gives up after 50 terms": ("0 of 1", STAND, STAND[:-1] + " and self.term < 50:"),
        "only the first three stand": ("0 of 1", STAND, STAND[:-1] + " and ctx.me < 3:"),
        "equal timeouts": ("no end after", "10 + 7 * ctx.me", "10"),
        "appoints itself in the end": (
            "rule 3",
            STAND,
            "if self.term == 20:\n            ctx.lead(99 + ctx.me)\n        " + STAND,
        ),
    },
    "log": {
        "acknowledges before a majority": ("rule 2", APPEND, APPEND + "\n            self.apply(ctx, len(self.log))"),
        "acknowledges after one copy": ("rule 2", "2 * holders > ctx.agents", "holders > 1"),
        "waits for all copies": ("rule 4", "2 * holders > ctx.agents", "holders == ctx.agents"),
        "votes for a shorter log": ("rule 2", " and log >= recency(self.log)", ""),
        "compares only the lengths of logs": ("rule 2", "log >= recency(self.log)", "log[1] >= len(self.log)"),
        "compares only the last terms of logs": (
            "rule 2",
            "log >= recency(self.log)",
            "log[0] >= recency(self.log)[0]",
        ),
        "counts a copy of an old term": (
            "rule 2",
            "if term == self.term:",
            'if term == self.term or kind == "copied":',
        ),
        "votes twice in a term": ("two lead", "self.voted in (None, sender) and ", ""),
        "half is a majority": ("two lead", "2 * len(self.votes) >", "2 * len(self.votes) >="),
        "obeys an old lead": ("rule 2", "if term == self.term:", 'if term == self.term or kind == "append":', *ECHO),
        "lets a late message shorten its log": ("rule 2", "if log != self.log[: len(log)]:", "if True:"),
        "keeps conflicting entries": ("rule 2", "self.log = log", "self.log += log[len(self.log) :]"),
        "commits an entry of an earlier term": ("rule 2", " and self.log[length - 1][0] == self.term", ""),
        "follower applies what it stores": ("rule 2", "self.apply(ctx, committed)", "self.apply(ctx, len(log))"),
        "trusts copies from its last term": ("rule 2", "            self.stored = [0] * ctx.agents\n", ""),
        "never tells followers what is committed": ("rule 4", "self.apply(ctx, committed)", "pass"),
        "applies a claim again": ("rule 3", "self.log[self.applied : length]", "self.log[:length]"),
    },
    "leases": {
        "no fencing": ("rule 3", CURRENT, "task in self.tokens"),
        "no expiry": ("2 of 4 tasks done", "ctx.set_timer(10, task)", "pass"),
        "gives up after 200 leases": (
            "0 of 1",
            EXPIRED,
            EXPIRED.replace("task in self.tokens", "self.tokens.get(task, 200) < 200"),
        ),
        "always the same worker": ("2 of 4 tasks done", "(task + self.tokens[task])", "task"),
        "alternates between two tokens": (
            "rule 3",
            "self.tokens[task] += 1",
            "self.tokens[task] = 1 - self.tokens[task]",
        ),
        "tokens wrap around": ("rule 3", "self.tokens[task] += 1", "self.tokens[task] = (self.tokens[task] + 1) % 12"),
        "accepts the previous lease too": ("rule 3", CURRENT, "self.tokens.get(task) in (token, token + 1)"),
        "merges a duplicate": (
            "rule 1",
            "del self.tokens[task]",
            "self.tokens[-1 - task] = 0",
            EXPIRED,
            EXPIRED.replace("task in", "-1 - task not in"),
        ),
        "leases a merged task": ("rule 2", EXPIRED, "if self.tokens.setdefault(task, 0) >= 0:\n            self.lease"),
        "merges when the lease expires": (
            "rule 3",
            EXPIRED + "(ctx, task)",
            "if self.tokens.pop(task, None):\n            ctx.work(task)",
        ),
        "renews on a stale draft": (
            "rule 2",
            "ctx.work(task)",
            "ctx.work(task)\n        elif task in self.tokens:\n            self.lease(ctx, task)",
        ),
        "uses the random module": ("ctx.random", "(task + self.tokens[task])", "__import__('random').randrange(99)"),
    },
    "stealing": {
        "victim keeps the task": ("started twice", "self.queue.pop() if", "self.queue[-1] if"),
        "asks forever": ("rule 4", "self.victims.pop(0)", "self.victims.append(self.victims.pop(0))"),
        "never steals": ("of 16 tasks done", "elif self.victims", "elif False"),
        "deals in turn instead": (
            "rule 5",
            VICTIMS,
            DEAL.format(keep=0, to="task % ctx.agents"),
            TAKE,
            WHEN_FREE,
            "task):\n",
            "task):\n        self.is_busy = bool(self.queue)\n",
        ),
        "deals all but one instead": (
            "rule 5",
            VICTIMS,
            DEAL.format(keep=1, to="(ctx.me + 1 + task % (ctx.agents - 1)) % ctx.agents"),
            TAKE,
            WHEN_FREE,
            "task):\n",
            "task):\n        self.is_busy = bool(self.queue)\n",
        ),
        "robs only the first agent": ("of 16 tasks done", VICTIMS, "[0] if ctx.me else []"),
        "steals once": ("of 16 tasks done", "self.queue.append(message)", "self.queue, self.victims = [message], []"),
        "steals its share only": (
            "rule 5",
            "elif self.victims",
            "elif self.victims and self.loot < 4",
            "self.queue = ctx.tasks",
            "self.queue, self.loot = ctx.tasks, 0",
            "self.queue.append(message)",
            "self.queue, self.loot = [message], self.loot + 1",
        ),
        "takes task 0 for a refusal": (
            "tasks done",
            "self.queue.pop() if",
            "self.queue.pop(0) if",
            "ctx.work(self.queue.pop(0))",
            "ctx.work(self.queue.pop())",
            'message == "empty"',
            'message in ("empty", 0)',
        ),
        "robs everybody at once": (
            "rule 2",
            'ctx.send(self.victims[0], "steal")',
            'ctx.broadcast("steal")',
            "self.victims.pop(0)",
            "return",
        ),
    },
}


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def grade(name, text):
    Path("mine.py").write_text(text)
    code = main(["grade", name, "mine.py", "--junit", "report.xml", "--diagram", "why.svg", "--fail-fast"])
    return code, ElementTree.parse("report.xml")


@pytest.mark.parametrize("file", sorted(path.stem for path in SOLUTIONS.glob("*.py")))
def test_correct_solution_passes(file, capsys, monkeypatch):
    if not os.environ.get("BROOKS_SLOW"):
        monkeypatch.setattr(_grade, "_MAX_STATES", 600)
        monkeypatch.setattr(_grade, "_CHECK_EVENTS", 300)
    code, report = grade(file.split("_")[0], (SOLUTIONS / f"{file}.py").read_text())
    output = capsys.readouterr().out
    assert (code, report.findall(".//failure")) == (0, []), output
    assert len(report.findall(".//testcase")) >= 10
    assert all(part in output for part in [" runs, ", " states", "Not covered: "])


@pytest.mark.parametrize(("name", "mistake"), [(name, mistake) for name in NAMES for mistake in MISTAKES[name]])
def test_typical_mistake_fails_with_counterexample(name, mistake, monkeypatch):
    # A mistake that a smaller search finds is also found by the full one.
    monkeypatch.setattr(_grade, "_MAX_STATES", 3_500)
    reason, *changes = MISTAKES[name][mistake]
    text = (SOLUTIONS / f"{name}.py").read_text()
    for right, wrong in zip(changes[::2], changes[1::2], strict=True):
        assert right in text
        text = text.replace(right, wrong)
    code, report = grade(name, text)
    assert code == 1
    [failure] = report.iter("failure")
    assert reason in failure.get("message") and "agent" in failure.text
    assert ElementTree.parse("why.svg").getroot().tag.endswith("svg")


def test_endless_handler_is_a_failure():
    text = (SOLUTIONS / "leases.py").read_text().replace("del self.tokens[task]", "while True: pass")
    code, report = grade("leases", text)
    assert code == 1 and "did not return" in report.find(".//failure").get("message")


@pytest.mark.parametrize("name", NAMES)
def test_starter_fails_and_is_never_overwritten(name):
    assert [main(["start", name]), main(["start", name])] == [0, 2]
    assert main(["grade", name, f"{name}.py", "--fail-fast"]) == 1


@pytest.mark.parametrize("text", ["def (", "", "raise SystemExit(0)", "raise ValueError('\\x00<')"])
def test_unloadable_solution_is_a_failure(text):
    code, report = grade("leases", text)
    assert (code, len(report.findall(".//failure"))) == (1, 1)
