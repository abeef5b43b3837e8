"""Runs documented commands, and reduces their output to what a script relies on."""

import contextlib
import csv
import io
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import release
from release import ROOT, Command

# The exit codes of bad input, and of a file that cannot be read or written.
REFUSED = [2, 5]
OUTPUT_FLAGS = ["-o", "--save", "--svg"]

# What the manual's placeholders stand for. `stored` has the release's files from tests/releases.
PLACEHOLDERS = {
    "FILE": "stored/mine.yaml",
    "FOLDER": "docs/annex/runs",
    "LOG": "docs/guide/examples/calls.csv",
    "LOGS": "docs/annex/runs",
    "NEW": "docs/how-to/examples/fact-check/support.steps.jsonl.zst",
    "OLD": "traces/support.steps.jsonl.zst",
    "PLAN": "docs/annex/examples/password-reset.md",
    "PROFILE": "stored/profile.yaml",
    "RECORDING": "traces/research.steps.jsonl",
    "RUN": "stored/run.steps.jsonl",
    "TRACE": "stored/run.steps.jsonl",
    "debate.py": "docs/guide/examples/team.py",
    "job.yaml": "stored/mine.yaml",
}
# Where a file that a page names without its folder is looked up. The stored team.py matches the stored replies.
INPUT_FOLDERS = ["stored", "docs/guide/examples", "docs/annex/examples", "scenarios/starters"]


@dataclass(frozen=True)
class Outcome:
    exit_code: int
    # JSON keys as `answer.chosen.agents`, CSV columns, columns of written files as `brief.csv:agents`, or flags.
    names: frozenset[str]
    stderr: str = ""


def json_keys(value: object, prefix: str = "") -> Iterator[str]:
    if isinstance(value, dict):
        for key, child in value.items():
            yield prefix + key
            yield from json_keys(child, f"{prefix}{key}.")
    elif isinstance(value, list):
        for child in value:
            yield from json_keys(child, prefix)


def csv_columns(text: str) -> list[str]:
    return next(csv.reader(io.StringIO(text)), [])


def output_format(command: Command) -> str | None:
    if "--format" not in command.arguments:
        return None
    return command.arguments[command.arguments.index("--format") + 1]


def printed_names(command: Command, stdout: str) -> list[str]:
    if "--help" in command.arguments:
        options = re.findall(r"^ {2,6}(?:(-\w), )?(--?[\w-]+)", stdout, re.MULTILINE)
        return [flag for option in options for flag in option if flag]
    if output_format(command) == "csv":
        return csv_columns(stdout)
    if output_format(command) != "json":
        return []

    try:
        keys = list(json_keys(json.loads(stdout)))
    except json.JSONDecodeError:
        return []
    if command.arguments[0] == "schema":
        # The keys of a scenario are promised, but not how the schema describes them.
        return [".".join(re.findall(r"\bproperties\.([^.]+)", key)) for key in keys]
    return keys


@contextlib.contextmanager
def mock_model(log: Path) -> Iterator[str]:
    """Starts the mock model on the loopback address, and yields its URL."""
    arguments = [sys.executable, str(ROOT / "tests/accuracy/teams/mock.py"), "0", str(log)]
    with subprocess.Popen(arguments, stdout=subprocess.PIPE, text=True) as mock:
        assert mock.stdout is not None
        try:
            url = mock.stdout.readline().strip()
            assert url.startswith("http://127.0.0.1:"), "the mock model did not start"
            yield url
        finally:
            mock.terminate()


class Runner:
    """Runs commands as a reader would, with one folder for each page."""

    def __init__(self, binary: Path, tree: Path, scratch: Path, model_url: str) -> None:
        self.binary = binary
        self.tree = tree
        self.scratch = scratch
        self.environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(scratch),
            "OPENAI_BASE_URL": model_url,
            "OPENAI_API_KEY": "mock",
        }
        shutil.copytree(ROOT / "tests/releases" / release.version(tree), tree / "stored")

    def page_folder(self, page: str) -> Path:
        folder = self.scratch / "pages" / page
        if not folder.exists():
            (folder / "target").mkdir(parents=True)
            for name in ["docs", "scenarios", "stored", "traces"]:
                (folder / name).symlink_to(self.tree / name)
        return folder

    def with_inputs(self, arguments: tuple[str, ...], folder: Path) -> list[str]:
        """Replaces each input that the page has not written with an example of that name or kind."""
        words = list(arguments)
        first_input = 1
        if words[0] == "new":
            first_input = 2
        elif words[0] == "record" and "--" in words:
            first_input = words.index("--")

        for index in range(first_input, len(words)):
            word = words[index]
            may_be_file = word in PLACEHOLDERS or "." in word
            if not may_be_file or words[index - 1] in OUTPUT_FLAGS or os.path.exists(folder / word):
                continue
            paths = [PLACEHOLDERS.get(word, word), *(f"{name}/{word}" for name in INPUT_FOLDERS)]
            words[index] = next((path for path in paths if os.path.exists(folder / path)), word)
        return words

    def run_all(self, commands: list[Command]) -> dict[str, Outcome]:
        """Runs the pages side by side, and the commands of each page in order."""

        def run_page(page: str) -> dict[str, Outcome]:
            return {command.name: self.run(command) for command in commands if command.page == page}

        with ThreadPoolExecutor(os.cpu_count()) as pool:
            pages = pool.map(run_page, dict.fromkeys(command.page for command in commands))
            return {name: outcome for page in pages for name, outcome in page.items()}

    def run(self, command: Command) -> Outcome:
        page_folder = self.page_folder(command.page)
        if command.keeps_files:
            return self.run_in(command, page_folder)
        with tempfile.TemporaryDirectory(dir=self.scratch) as copy:
            shutil.copytree(page_folder, copy, symlinks=True, dirs_exist_ok=True)
            return self.run_in(command, Path(copy))

    def run_in(self, command: Command, folder: Path) -> Outcome:
        tables_before = set(written_tables(folder))
        arguments = [str(self.binary), *self.with_inputs(command.arguments, folder)]
        ran = subprocess.run(
            arguments, cwd=folder, env=self.environment, input="", capture_output=True, encoding="utf-8", check=False
        )

        names = printed_names(command, ran.stdout)
        for table in set(written_tables(folder)) - tables_before:
            names += [f"{table.name}:{column}" for column in csv_columns(table.read_text(encoding="utf-8"))]
        return Outcome(ran.returncode, frozenset(names), ran.stderr)


def written_tables(folder: Path) -> list[Path]:
    # os.walk does not follow the links to the release's folders.
    return [Path(parent, name) for parent, _, names in os.walk(folder) for name in names if name.endswith(".csv")]


@contextlib.contextmanager
def runner(binary: Path, tree: Path, scratch: Path) -> Iterator[Runner]:
    with mock_model(scratch / "served.jsonl") as url:
        yield Runner(binary.resolve(), tree, scratch, url)
