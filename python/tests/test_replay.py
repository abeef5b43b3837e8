"""`brooks.replay`, and `columns=` wherever a recording is accepted."""

import pickle

import brooks
import pandas
import pytest

COLUMNS = {"start": "wann", "duration:s": "dauer", "input_tokens": "ein", "output_tokens": "aus", "model:": "gpt-4.1"}


@pytest.fixture
def frame():
    starts = pandas.date_range("2026-03-02 09:00", periods=4, freq="3s", tz="UTC")
    return pandas.DataFrame({"wann": starts, "dauer": 3, "ein": 1000, "aus": 500, "frage": "PRIVATE words"})


def test_replay_reads_a_frame_and_a_path_alike(frame, tmp_path):
    frame.to_csv(tmp_path / "log.csv", index=False)
    (tmp_path / "log.columns").write_text("".join(f"{field}={key}\n" for field, key in COLUMNS.items()))

    for read in [
        brooks.replay(frame, columns=COLUMNS),
        brooks.replay(tmp_path / "log.csv", columns=tmp_path / "log.columns"),
    ]:
        assert (read["summary"]["calls"], read["summary"]["input_tokens"]) == (4, 4000)
        assert read["summary"]["cost"] == pytest.approx(0.024)
        assert "took 12.0 s" in read["text"]


@pytest.mark.parametrize("function", [brooks.replay, brooks.advise, brooks.load])
def test_unknown_columns_get_a_draft(frame, function):
    with pytest.raises(brooks.ScenarioError) as raised:
        function(frame)
    text = str(raised.value)
    assert ["ein", "1000"] in [line.split() for line in text.splitlines()]
    assert "not a plan" not in text and "PRIVATE" not in text


def test_reading_without_tokens_warns_with_a_draft(frame):
    with pytest.warns(UserWarning, match="draft of a mapping"):
        brooks.replay(frame, columns="start=wann,duration:s=dauer")


@pytest.mark.filterwarnings("ignore::UserWarning")
def test_simulations_take_columns(frame):
    assert brooks.simulate(frame, agents=1, columns=COLUMNS)["metrics"]["makespan_s"] == 12
    assert brooks.sweep(frame, agents=[1], reps=2, columns=COLUMNS)["makespan_s.mean"] == [12]
    assert "--columns" in brooks.advise(frame, columns=COLUMNS)["text"]

    loaded = pickle.loads(pickle.dumps(brooks.load(frame, columns=COLUMNS)))
    assert brooks.simulate(loaded, agents=1)["metrics"]["makespan_s"] == 12


def test_columns_for_a_scenario_are_refused():
    with pytest.raises(brooks.ScenarioError, match="only to a recording"):
        brooks.load("paper", columns="start=ts")
