"""Follows the rehearsals in the README and the guide, and compares their output except for measured figures."""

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
# Times vary with the machine, and costs and tokens with the order in which replies are borrowed.
MEASURED = re.compile(r"\d+\.\d+|\d+(?= k)")


@pytest.fixture
def model_url(tmp_path):
    command = [sys.executable, ROOT / "tests/accuracy/teams/mock.py", "0", tmp_path / "served.jsonl"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as mock:
        yield mock.stdout.readline().strip()
        mock.terminate()


def stable(text):
    return " ".join(MEASURED.sub("N", text).split())


def run(line, folder, environment):
    words = [sys.executable if word == "python" else word for word in shlex.split(line)]
    if words[0] == "record":
        environment = environment | {"OPENAI_API_KEY": "guide"}
    done = subprocess.run(
        [*BROOKS, *words], cwd=folder, env=environment, capture_output=True, text=True, timeout=TIMEOUT_S
    )
    assert done.returncode == done.stdout.startswith("fail:"), done.stderr
    return done.stdout


@pytest.mark.parametrize("page", ["README.md", "docs/guide/ci.md"])
def test_the_page_records_rehearses_and_fails_a_check(page, tmp_path, model_url):
    program = Path(shutil.copy(ROOT / "docs/guide/examples/team.py", tmp_path))
    environment = os.environ | OFFLINE | {"OPENAI_BASE_URL": model_url}
    environment.pop("OPENAI_API_KEY", None)

    outputs = []
    for language, block in re.findall(r"^```(\w+)\n(.*?)^```", (ROOT / page).read_text(), re.DOTALL | re.MULTILINE):
        if language == "diff" and "ThreadPoolExecutor" in block:
            before, after = (line[1:] for line in block.splitlines())
            assert before in program.read_text()
            program.write_text(program.read_text().replace(before, after))
        elif language == "shell":
            for transcript in block.split("$ brooks ")[1:]:
                line, _, quoted = transcript.partition("\n")
                outputs.append(run(line, tmp_path, environment))
                assert stable(outputs[-1]).startswith(stable(quoted.removesuffix("...\n"))), outputs[-1]

    assert outputs[-1].startswith("fail: rehearsal: at 8 agents")
    assert len((tmp_path / "served.jsonl").read_text().splitlines()) == 13, "only the recording calls the model"
