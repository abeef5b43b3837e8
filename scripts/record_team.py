"""Records the replies of the README's team against the mock model: python scripts/record_team.py BROOKS [FILE]

It takes about half a minute, and replaces docs/guide/examples/team.replies unless another FILE is given. The mock's
replies and planned times are the same in every recording. The measured times differ by milliseconds.
"""

import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
EXAMPLES = ROOT / "docs/guide/examples"
REVIEWERS = "4"
# The mock then writes 40 tokens a second after a delay of 1.5 s, like a hosted model.
SLOWDOWN = "10"
# The mock takes the key as its seed.
SEED = "guide"


def record(brooks: str, destination: Path) -> None:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        shutil.copy(EXAMPLES / "team.py", folder)
        server = [sys.executable, str(ROOT / "tests/accuracy/teams/mock.py"), "0", str(folder / "log"), SLOWDOWN]
        with subprocess.Popen(server, stdout=subprocess.PIPE, text=True) as mock:
            try:
                assert mock.stdout is not None
                url = mock.stdout.readline().strip()
                # Other variables, such as keys, would leave their names in the file.
                environment = {"PATH": os.environ["PATH"], "OPENAI_BASE_URL": url, "OPENAI_API_KEY": SEED}
                command = [brooks, "record", "-n", REVIEWERS, "--replies", "team.replies", "--"]
                subprocess.run([*command, sys.executable, "team.py", "{n}"], cwd=folder, env=environment, check=True)
            finally:
                mock.terminate()
        shutil.copyfile(folder / "team.replies", destination)


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    record(os.path.abspath(sys.argv[1]), Path(sys.argv[2]) if len(sys.argv) > 2 else EXAMPLES / "team.replies")
