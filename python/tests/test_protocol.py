"""Protocols written in Python."""

import itertools
import os
import pickle
import random
import runpy
from pathlib import Path

import brooks
import pytest

WORLD = "lessons/network"


class Dealer(brooks.Protocol):
    def __init__(self, hands=3):
        self.hands, self.seen = hands, []

    def on_start(self, ctx):
        if ctx.me == 0:
            for task in ctx.tasks:
                ctx.send((task + 1) % self.hands if self.hands > 1 else 1, {"task": task})

    def on_message(self, ctx, sender, message):
        self.seen.append(message.pop("task"))
        ctx.work(self.seen[-1])


class Ordered(Dealer):
    @staticmethod
    def invariant(agents):
        return all(agent.seen == sorted(agent.seen) for agent in agents)


class Typo(Dealer):
    def on_message(self, ctx, sender, message):
        ctx.work(message["tsak"])


class Lottery(brooks.Protocol):
    """The first agent sends each task to a random agent."""

    def __init__(self, unlucky=()):
        self.unlucky, self.picks = list(unlucky), []

    def on_start(self, ctx):
        if ctx.me == 0:
            for task in ctx.tasks:
                self.picks.append(self.pick(ctx))
                ctx.send(self.picks[-1], task)

    def pick(self, ctx):
        return ctx.random.choice(range(ctx.agents))

    def on_message(self, ctx, sender, message):
        ctx.work(message)

    @staticmethod
    def invariant(agents):
        assert agents[0].picks != agents[0].unlucky, "unlucky"


class ModuleLottery(Lottery):
    def pick(self, ctx):
        return random.randrange(ctx.agents)


class CountingLottery(Lottery):
    calls = itertools.count()

    def pick(self, ctx):
        return next(self.calls) % 2


def test_random_numbers_follow_the_seed():
    first, again, other = (
        brooks.narrate("hello", agents=3, architecture=Lottery, seed=seed).text for seed in (1, 1, 2)
    )
    assert first == again != other


def test_explorer_tries_every_random_outcome():
    assert brooks.explore(WORLD, architecture=Lottery)
    story = brooks.explore(WORLD, architecture={Lottery: {"unlucky": [2, 0, 1]}}).counterexample
    assert story.is_violation and "unlucky" in story.failure
    events = [line.split("  ")[-1] for line in story.text.splitlines()]
    assert events[:3] == [f"draws {n} from 0 to 2" for n in (2, 0, 1)]


def test_random_functions_keep_to_their_ranges():
    source = brooks.Context(0, 1, []).random
    assert {source.randint(1, 3) for _ in range(99)} == {1, 2, 3}
    assert {source.randrange(0, 5, 2) for _ in range(99)} == {0, 2, 4}
    assert all(2 <= source.uniform(2, 3) < 3 for _ in range(99))
    items = list(range(9))
    source.shuffle(items)
    assert items != sorted(items) == list(range(9))
    with pytest.raises(ValueError, match="0 values"):
        source.choice([])


def test_two_answers_to_one_event_are_an_error():
    expected = "agent 1 failed at the start: it answered the same event in two ways"
    for protocol in (ModuleLottery, CountingLottery):
        assert brooks.explore(WORLD, architecture=protocol).verdict.startswith(expected)
    with pytest.raises(brooks.ProtocolError, match=expected):
        brooks.simulate(WORLD, architecture=ModuleLottery)


def test_explorer_looks_only_for_the_given_properties():
    assert "stall after" in brooks.explore(WORLD, architecture=Dealer, lost=1, properties=["deadlock"]).verdict
    assert brooks.explore(WORLD, architecture=Dealer, lost=1, properties=["two leads"])
    with pytest.raises(ValueError, match="dedlock"):
        brooks.explore(WORLD, architecture=Dealer, properties=["dedlock"])


def test_protocol_shows_its_state():
    class Counting(Dealer):
        def describe_state(self):
            return {"tasks": len(self.seen)}

    assert {agent: state for _, agent, state in brooks.states(WORLD, architecture=Dealer)}[1] == {
        "hands": "3",
        "seen": "[0]",
    }
    changes = brooks.states(WORLD, architecture={Counting: {"hands": 1}})
    assert [state["tasks"] for _, agent, state in changes if agent == 1] == ["0", "1", "2", "3"]


def test_example_runs(capsys):
    runpy.run_path(str(Path(__file__).parents[1] / "examples" / "task_server.py"), run_name="__main__")
    output = capsys.readouterr().out
    assert all(part in output for part in ["('take', 0)", "all tasks are done", "no violation", "stall after"])


def test_parameters_are_swept_and_survive_pickling():
    sweep = brooks.prepare(WORLD, architecture=[{Dealer: {"hands": 1}}, Dealer], reps=5)
    table = sweep.run(None, 1, None)
    assert table["speedup.mean"][0] < 1.1 < table["speedup.mean"][1]
    assert pickle.loads(pickle.dumps(sweep)).run(None, 2, None).digest == table.digest


def test_scenario_text_names_a_protocol():
    text = "workload: { tasks: [{ id: a, size: 9 }] }\nteam: { agents: 3 }\narchitecture: Dealer\n"
    assert brooks.simulate(brooks.load(text, protocols=[Dealer]))["ending"] == "completed"


def test_explorer_checks_the_invariant():
    one_hand = brooks.load(WORLD, architecture={Ordered: {"hands": 1}})
    assert "Ordered.invariant returned False" in brooks.explore(one_hand).counterexample.failure
    assert brooks.explore(one_hand, set={"network.order": "fifo"})
    assert not brooks.explore(one_hand, set={"network.order": "fifo"}, states=2)


@pytest.mark.parametrize("call", [brooks.simulate, brooks.sweep])
def test_exception_names_its_event(call):
    expected = r"agent \d failed on message \{'task': \d\} from agent 1: KeyError: 'tsak' \(test_protocol.py, line"
    with pytest.raises(brooks.ProtocolError, match=expected) as caught:
        call(WORLD, architecture=Typo)
    assert isinstance(caught.value.__cause__, KeyError)


def test_rejects_misuse():
    with pytest.raises(brooks.ScenarioError, match="hnads"):
        brooks.load(WORLD, architecture={Dealer: {"hnads": 1}})
    with pytest.raises(TypeError, match="pass the class"):
        brooks.load(WORLD, architecture=Dealer())
    assert "agent 3: expected 0 to 2" in brooks.narrate(WORLD, architecture={Dealer: {"hands": 9}}).failure


def test_tutorial_runs(capsys):
    root = Path(os.environ.get("BROOKS_ROOT", Path(__file__).parents[2]))
    page = (root / "docs/how-to/write-an-architecture.md").read_text()
    exec(page.split("```python\n")[1].split("```")[0], {})  # noqa: S102
    assert "it is lost" in capsys.readouterr().out
