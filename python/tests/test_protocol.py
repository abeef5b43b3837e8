"""Protocols written in Python."""

import os
import pickle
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


def test_example_runs(capsys):
    runpy.run_path(str(Path(__file__).parents[1] / "examples" / "task_server.py"), run_name="__main__")
    output = capsys.readouterr().out
    assert all(part in output for part in ["('take', 0)", "all tasks are done", "no violation", "deadlock"])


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
    page = (root / "docs/book/write-an-architecture.md").read_text()
    exec(page.split("```python\n")[1].split("```")[0], {})  # noqa: S102
    assert "it is lost" in capsys.readouterr().out
