"""Follows the rehearsals in the README and the guide, and compares their output except for measured figures."""

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from recording import BROOKS, OFFLINE, TIMEOUT_S

ROOT = Path(__file__).resolve().parents[2]
EXAMPLES = ROOT / "docs/guide/examples"
# Times include the start-up, which varies with the machine. Where runs are not exact, costs and tokens vary too.
MEASURED = re.compile(r"\d+m \d+s|\d+\.\d+|\d+(?= k| %)")


@pytest.fixture
def environment(tmp_path):
    """Points the team at a mock model, which logs its calls to served.jsonl."""
    command = [sys.executable, ROOT / "tests/accuracy/teams/mock.py", "0", tmp_path / "served.jsonl"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as mock:
        environment = os.environ | OFFLINE | {"OPENAI_BASE_URL": mock.stdout.readline().strip()}
        environment.pop("OPENAI_API_KEY", None)
        yield environment
        mock.terminate()


def stable(text):
    return " ".join(MEASURED.sub("N", text).split())


def run(line, folder, environment):
    words = [sys.executable if word == "python3" else word for word in shlex.split(line)]
    done = subprocess.run(
        [*BROOKS, *words], cwd=folder, env=environment, capture_output=True, text=True, timeout=TIMEOUT_S
    )
    assert done.returncode == done.stdout.startswith(("fail:", "The program has")), done.stderr
    return done.stdout


def copy_team(folder):
    folder.mkdir()
    for name in ("team.py", "team.replies"):
        shutil.copy(EXAMPLES / name, folder)
    return folder


@pytest.mark.parametrize("pages", [["README.md"], ["docs/guide/rehearse.md", "docs/guide/ci.md"]])
def test_the_pages_record_rehearse_and_fail_a_check(pages, tmp_path, environment):
    # The rehearsals use the replies of the clone, as a reader without a model does.
    folder = copy_team(tmp_path / "clone")
    program = folder / "team.py"

    text = "".join((ROOT / page).read_text() for page in pages)
    outputs = []
    for language, block in re.findall(r"^```(\w+)\n(.*?)^```", text, re.DOTALL | re.MULTILINE):
        if language == "diff" and ("ThreadPoolExecutor" in block or "urlopen" in block):
            lines = block.splitlines(keepends=True)
            before, after = ("".join(line[1:] for line in lines if line[0] != other) for other in "+-")
            assert before in program.read_text()
            program.write_text(program.read_text().replace(before, after))
        elif language == "shell":
            for transcript in block.split("$ brooks ")[1:]:
                line, _, quoted = transcript.partition("\n")
                if line.startswith("record"):
                    run(line, copy_team(tmp_path / "recorded"), environment | {"OPENAI_API_KEY": "guide"})
                    continue
                outputs.append(run(line, folder, environment))
                assert stable(outputs[-1]).startswith(stable(quoted.removesuffix("...\n"))), outputs[-1]

    assert any(output.startswith("fail: rehearsal: at 32 agents") for output in outputs)
    assert len((tmp_path / "served.jsonl").read_text().splitlines()) == 13, "only the recording calls the model"


def test_the_replies_of_the_clone_belong_to_its_team(tmp_path, environment):
    folder = copy_team(tmp_path / "clone")

    run("rehearse team.replies -n 4 --call-time 0.01x -- python3 team.py {n}", folder, environment)

    rows = [json.loads(line) for line in (folder / "rehearsal.jsonl").read_text().splitlines()]
    assert [row["rehearsed"] for row in rows] == ["exact"] * 13, "run scripts/record_team.py"
