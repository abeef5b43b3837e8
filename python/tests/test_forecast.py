import pickle
from datetime import timedelta

import brooks
import pytest

TASKS = [{"id": name, "time": "20m", "files": [f"{name}.py"]} for name in "abc"]
CSV = "id,time,files\na,20m,a.py\nb,20m,b.py\nc,20m,c.py\n"


def test_lists_text_and_files_give_the_same_forecast(tmp_path):
    (tmp_path / "plan.csv").write_text(CSV)
    first, *others = (brooks.forecast(plan, reps=20) for plan in (TASKS, CSV, tmp_path / "plan.csv"))
    assert first["advice"]["agents"] >= 3
    assert first["text"].startswith("Use ")
    assert all(other["teams"] == first["teams"] for other in others)


def test_options_take_python_values(tmp_path):
    saved = tmp_path / "saved.yaml"
    limit = {"tokens": "9M", "cached": True}
    options = {"deadline": timedelta(minutes=1), "budget": 500, "value_of_time": 60, "rate_limit": limit}
    found = brooks.forecast("- [ ] a\n", task_time=120, reps=10, save=saved, **options)
    assert (found["meets_deadline"], found["meets_budget"]) == (False, True)
    assert "tokens_per_minute: 9000000, counts_cached: true" in saved.read_text()
    assert "time: 2m" in saved.read_text()


def test_bad_input_raises_or_warns():
    with pytest.raises(brooks.ScenarioError, match="dependency cycle"):
        brooks.forecast([{"id": "a", "depends_on": ["a"]}])
    with pytest.raises(ValueError, match="deadline"):
        brooks.forecast(TASKS, deadline="soon")
    with pytest.warns(UserWarning, match="unknown dependency"):
        brooks.forecast([{"id": "a", "depends_on": ["b"]}], reps=10)


def test_a_plan_folder_is_a_scenario_and_survives_pickling(tmp_path):
    (tmp_path / "1.json").write_text('{"id": "1", "subject": "a", "blockedBy": []}')
    pickled = pickle.dumps(brooks.load(tmp_path))
    (tmp_path / "1.json").unlink()
    assert brooks.simulate(pickle.loads(pickled))["ending"] == "completed"
