"""The replies that an earlier release stored can still be rehearsed."""

import json
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from recording import BROOKS, TIMEOUT_S

RELEASES = Path(__file__).resolve().parents[1] / "releases"


@pytest.mark.parametrize("release", ["0.15.0", "0.16.0"])
def test_stored_replies_give_the_calls_of_their_rehearsal(tmp_path: Path, release: str) -> None:
    for name in ("team.py", "team.replies"):
        shutil.copy(RELEASES / release / name, tmp_path)
    command = [*BROOKS, "rehearse", "team.replies", "-n", "2,4", "--format", "json", "--", sys.executable, "team.py"]

    done = subprocess.run([*command, "{n}"], cwd=tmp_path, timeout=TIMEOUT_S, capture_output=True, check=True)

    assert (b"prompts can be read back" in done.stderr) == (release == "0.15.0")
    rows = json.loads(done.stdout)["rows"]
    assert [row["llm_calls.mean"] for row in rows] == [5, 9]
    assert all(row["makespan_s.mean"] > row["span_s.mean"] > 0 for row in rows)
