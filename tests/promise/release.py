"""The files of a release, and the commands and programs in its user documentation."""

import doctest
import json
import re
import shlex
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
EXTRACTED = "Cargo.toml CHANGELOG.md README.md SKILL.md docs examples python scenarios src traces".split()
REFERENCE = "docs/reference/commands.md"
CONTRIBUTOR_PAGES = ["ARCHITECTURE.md", "DESIGN.md", "speed.md"]
# The doc comments of these files have the examples that `cargo doc` shows.
RUST_DOCS = ["src/lib.rs", "src/commands/changes.rs", "src/commands/equal_tasks.rs", "src/commands/job.rs"]
# These commands run a program in real time, so only their exit code is the same each time.
LAUNCHERS = ["record", "rehearse"]

CODE_BLOCK = re.compile(r"^ *```(?P<language>\w*)[^\n]*\n(?P<text>.*?)^ *```", re.MULTILINE | re.DOTALL)
CODE = re.compile(CODE_BLOCK.pattern + r"|`(?P<inline>brooks [^`\n]+)`", re.MULTILINE | re.DOTALL)
COMMAND_LINE = re.compile(r"^ *(?:\$ )?(?:brooks|cargo run --) (.*)", re.MULTILINE)


@dataclass(frozen=True)
class Command:
    page: str
    arguments: tuple[str, ...]
    # Whether the later commands of the page see the files that this one writes.
    keeps_files: bool = False

    @property
    def line(self) -> str:
        return shlex.join(["brooks", *self.arguments])

    @property
    def name(self) -> str:
        return f"{self.page}: {self.line}"


def extract(commit: str, folder: Path) -> None:
    folder.mkdir()
    archive = subprocess.run(["git", "archive", commit, *EXTRACTED], cwd=ROOT, stdout=subprocess.PIPE, check=True)
    subprocess.run(["tar", "-x"], input=archive.stdout, cwd=folder, check=True)


def version(tree: Path) -> str:
    return str(re.findall(r'^version = "(.*)"', (tree / "Cargo.toml").read_text(), re.MULTILINE)[0])


def pages(tree: Path) -> dict[str, str]:
    manual = sorted(path for path in tree.glob("docs/**/*.md") if path.name not in CONTRIBUTOR_PAGES)
    paths = [tree / "README.md", *manual, tree / "SKILL.md", tree / "python/README.md"]
    return {path.relative_to(tree).as_posix(): path.read_text(encoding="utf-8") for path in paths}


def argument_lists(code: str) -> list[tuple[str, ...]]:
    """Returns the arguments of each brooks command in shell code, without pipes and redirections."""
    lines = [re.split(r" [|>] ", line)[0] for line in COMMAND_LINE.findall(code.replace(" && ", "\n"))]
    return [tuple(shlex.split(line, comments=True)) for line in lines]


def shell_code(page: str) -> Iterator[str]:
    for match in CODE.finditer(page):
        code = (match["inline"] or match["text"]).replace("\\\n", " ")
        # The output in a transcript has sentences that start with "brooks".
        prompts = re.findall(r"^\$ .*", code, re.MULTILINE)
        yield "\n".join(prompts) if prompts else code


def with_formats(page: str, arguments: tuple[str, ...]) -> list[Command]:
    """Returns a documented command as written, after the same command with JSON and with CSV output."""
    if arguments[0] in LAUNCHERS:
        return [Command(page, arguments)]

    as_written = Command(page, arguments, keeps_files=True)
    # The folder of a sweep has the same tables, and these sweeps are the slowest.
    is_stored_sweep = arguments[0] == "sweep" and "-o" in arguments
    if "--format" in arguments or is_stored_sweep:
        return [as_written]
    return [Command(page, (*arguments, "--format", "json")), Command(page, (*arguments, "--format", "csv")), as_written]


def commands(tree: Path) -> list[Command]:
    """Returns the help of each command, and then the commands of all pages in order."""
    reference = (tree / REFERENCE).read_text(encoding="utf-8")
    subcommands = re.findall(r"^Usage: brooks((?: [a-z-]+)*)", reference, re.MULTILINE)
    found = [Command(REFERENCE, (*words.split(), "--help")) for words in subcommands]
    names = {word for words in subcommands for word in words.split()[:1]}

    seen = set()
    for page, text in pages(tree).items():
        for arguments in (arguments for code in shell_code(text) for arguments in argument_lists(code)):
            # A repeated command runs once, unless it uses the baselines of its page.
            identity = (page if arguments[0] in ["baseline", "check"] else "", arguments)
            if arguments[0] in names and identity not in seen:
                seen.add(identity)
                found += with_formats(page, arguments)
    return found


def rust_programs(tree: Path) -> dict[str, str]:
    """Returns the examples, the examples in doc comments, and an import of each path that the manual names."""
    programs = {f"examples/{path.name}": path.read_text() for path in sorted(tree.glob("examples/*.rs"))}

    for file in RUST_DOCS:
        # An item for `cfg(doctest)` is a test that no reader sees.
        source = re.sub(r"(///.*\n)+#\[cfg\(doctest\)\]", "", (tree / file).read_text())
        comments = "\n".join(re.findall(r"^ *//[/!] ?(.*)", source, re.MULTILINE))
        blocks = [block["text"] for block in CODE_BLOCK.finditer(comments) if block["language"] != "text"]
        for number, block in enumerate(blocks, 1):
            body = re.sub(r"^# ", "", block, flags=re.MULTILINE)
            programs[f"{file}#{number}"] = f"fn main() {{ let _ = || {{\n{body}}}; }}"

    for text in pages(tree).values():
        for path in re.findall(r"`(brooks(?:::\w+)+)`", text):
            programs[path] = f"use {path};\nfn main() {{}}"
    return programs


def python_programs(tree: Path) -> dict[str, str]:
    """Returns the examples, and the Python of each page that imports brooks."""
    programs = {f"python/examples/{path.name}": path.read_text() for path in sorted(tree.glob("python/examples/*.py"))}

    for path in sorted(tree.glob("python/examples/*.ipynb")):
        cells = json.loads(path.read_text(encoding="utf-8"))["cells"]
        sources = ["".join(cell["source"]) for cell in cells if cell["cell_type"] == "code"]
        programs[f"python/examples/{path.name}"] = "\n".join(sources)

    for page, text in pages(tree).items():
        blocks = [block["text"] for block in CODE_BLOCK.finditer(text) if block["language"] == "python"]
        # The example of Ray needs a cluster. python/tests/test_ray.py covers that function.
        source = "\n".join(without_prompts(block) for block in blocks if "import brooks.ray" not in block)
        if "import brooks" in source:
            programs[page] = source
    return programs


def without_prompts(block: str) -> str:
    examples = doctest.DocTestParser().get_examples(block)
    return "".join(example.source for example in examples) if examples else block
