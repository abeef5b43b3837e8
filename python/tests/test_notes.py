"""Notes are part of a result, and only warnings are raised."""

import json
import warnings

import brooks
import pytest

IDLE = """name: idle
workload: { tasks: 12 }
team: { agents: 3, profile: { latency: 10s } }
failure: { checkpoint: 5s }
replications: 5
sweep: { agents: [1, 2, 4] }
"""
OVERRIDDEN = """workload:
  workflow: [{ role: read, time: 10s, input: 1000, output: 100 }]
prices: { input: 50, output: 250 }
roles: { read: { model: claude-haiku-4-5 } }
"""


def test_same_notes_in_text_json_page_check_and_python(command, tmp_path):
    (tmp_path / "idle.yaml").write_text(IDLE)
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        notes = brooks.advise(IDLE)["notes"]
        assert brooks.simulate(IDLE)["notes"] == brooks.sweep(IDLE).notes == notes
    kinds = [(note["level"], note["code"], note["key"]) for note in notes]
    assert kinds == [("note", "no-effect", "failure.checkpoint")]

    def run(*words):
        return command(*words, cwd=tmp_path)

    screen = run("sweep", "idle.yaml", "--html", "page.html")
    run("baseline", "record", "idle.yaml")
    for text in screen.stderr, (tmp_path / "page.html").read_text(), run("check", "idle.yaml").stdout:
        assert notes[0]["text"] in text
    for name in "sweep", "run", "check":
        assert json.loads(run(name, "idle.yaml", "--format", "json").stdout)["notes"] == notes


@pytest.mark.parametrize("ask", [brooks.simulate, brooks.advise, brooks.prepare, brooks.load])
def test_warning_is_raised_once_with_its_key(ask):
    with pytest.warns(brooks.BrooksWarning) as raised:
        ask(OVERRIDDEN)
    assert [(it.message.key, it.filename) for it in raised] == [("roles.read.model", __file__)]


def test_advise_names_assumptions_and_simulate_does_not():
    led = {"architecture": "lead_dynamic", "agents": 4}
    assert "team.profile.latency.idle" in [it["key"] for it in brooks.advise(IDLE, **led)["assumed"]]
    assert brooks.simulate(IDLE, **led)["assumed"] is None
