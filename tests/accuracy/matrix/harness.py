"""Runs the program, and holds every command to the invariants `ends` and `well-formed`."""

from __future__ import annotations

import csv
import dataclasses
import html.parser
import io
import json
import math
import pathlib
import random
import re
import resource
import shlex
import subprocess
import xml.etree.ElementTree as ElementTree

from inputs import Case, Input, Json, build

# On a busy machine, a command may take this many times its limit on CPU time.
WALL_PER_CPU = 10
EXIT_CODES = range(6)
GARBLED = re.compile(
    "|".join(
        [
            r"\bNaN\b",
            r"(?<![\w-])-?inf\b",
            r"(?<=\s)\?(?=\s|$)",
            r"\bSome\(",
            r"(?<![\w.-])-0(?:\.0+)?(?: s\b|x\b| %)",
            r"\$-0\.0+\b",
            r"\d{16,}(?:\.\d+)? ?(?:s|x|%|k|M|d|h)\b",
            r"(?<![\d.])(?!100 )\d{3,} % (?:less|fewer)",
            r"(?<=\s)-\d+ % (?:less|fewer|longer|more)",
        ]
    )
)
UNITS = {"µs": 1e-6, "us": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "min": 60, "h": 3600, "d": 86400}
PART = r"(\d+(?:\.\d+)?) ?(µs|us|ms|min|s|m|h|d)\b"
DURATION = re.compile(rf"(?<![\w.]){PART}(?: {PART})?")


class Stop(Exception):
    """A probe cannot go on. The failure that caused it has been recorded."""


@dataclasses.dataclass
class Program:
    """What is tested: the binary, and optionally a Python with the package and the playground's module."""

    binary: str
    python: str | None
    module: str | None
    node: str | None
    cpu_limit_s: int


@dataclasses.dataclass
class Result:
    family: str
    check: str
    ok: bool
    what: str
    detail: str
    commands: list[str]

    @property
    def key(self) -> tuple[str, str, str]:
        return self.family, self.check, self.what


def close(a: Json, b: Json, share: float = 1e-6, least: float = 1e-9) -> bool:
    if isinstance(a, (int, float)) and isinstance(b, (int, float)):
        return math.isclose(a, b, rel_tol=share, abs_tol=least)
    return bool(a == b)


def shows(text: str, seconds: float) -> bool:
    """Whether a text has this duration, to the last digit that it prints."""
    for first, unit, second, small in DURATION.findall(text):
        step = UNITS[small or unit] / 10 ** len((second or first).partition(".")[2])
        if abs(float(first) * UNITS[unit] + float(second or 0) * UNITS.get(small, 0) - seconds) <= step * 0.51 + 1e-3:
            return True
    return False


def shows_money(text: str, dollars: float) -> bool:
    amounts = [amount.replace(",", "") for amount in re.findall(r"\$(\d[\d,]*(?:\.\d+)?)", text)]
    return any(abs(float(amount) - dollars) <= 0.51 / 10 ** len(amount.partition(".")[2]) for amount in amounts)


def gist(message: str) -> str:
    """The first line of a message without what varies from one input to the next."""
    if panic := re.search(r"[\w/]+\.rs(?=:\d+)", message):
        return "panic in " + panic[0]
    try:
        error = json.loads(message[message.index("{\n") :])["errors"][0]
        message = f"{error['path']} {error['message']}"
    except (ValueError, LookupError):
        message = message[max(message.find("error"), 0) :]
    lines = [line for line in message.splitlines() if not line.startswith(("note:", "wrote ", "warning:"))] or [""]
    line = re.sub(r"^error\S*: |[\w/.-]+\.(yaml|jsonl?|csv|md|parquet)\b(:\d+)*:? ?", "", lines[0])
    return re.sub(r'\[\{.*|"[^"]*"|\d[\d.,]*', "_", line)[:70].strip()


def strict_json(text: str) -> Json:
    def refuse(word: str) -> None:
        raise ValueError(f"{word} is not JSON")

    return json.loads(text, parse_constant=refuse)


def csv_rows(text: str) -> list[Json]:
    def value(cell: str) -> Json:
        try:
            return float(cell)
        except ValueError:
            return cell or None

    return [{k: value(v) for k, v in row.items()} for row in csv.DictReader(io.StringIO(text))]


class Page(html.parser.HTMLParser):
    """Collects the visible text of a page, and raises ValueError if its tags do not nest."""

    VOID = {"meta", "link", "br", "hr", "img", "input", "col", "wbr"}
    MAY_STAY_OPEN = {"p", "li", "td", "th", "tr", "thead", "tbody", "dd", "dt", "option", "head", "body", "html"}

    def __init__(self, source: str) -> None:
        super().__init__()
        self.open: list[str] = []
        self.text = ""
        self.feed(source)
        if self.open:
            raise ValueError(f"<{self.open[-1]}> is not closed")

    def handle_starttag(self, tag: str, attrs: Json) -> None:
        if tag not in self.VOID | self.MAY_STAY_OPEN:
            self.open.append(tag)

    def handle_endtag(self, tag: str) -> None:
        if tag not in self.VOID | self.MAY_STAY_OPEN and (not self.open or self.open.pop() != tag):
            raise ValueError(f"</{tag}> closes another tag")

    def handle_data(self, data: str) -> None:
        if not {"style", "script"} & set(self.open):
            self.text += data + " "


def readable_text(form: str, text: str) -> str:
    """What a person would read of a document. Raises ValueError if it is malformed."""
    if form in ("json", "jsonl"):
        for document in [text] if form == "json" else text.splitlines():
            strict_json(document)
        return ""
    if form == "csv" and len({len(row) for row in csv.reader(io.StringIO(text)) if row}) > 1:
        raise ValueError("rows differ in length")
    if form in ("markdown", "md"):
        for block in re.findall(r"(?m)(?:^\|.*\n)+", text):
            if len({len(re.findall(r"(?<!\\)\|", row)) for row in block.splitlines()}) > 1:
                raise ValueError("rows of a table differ in length")
    if form in ("svg", "html") and (bad := re.search(r'="[^"]*(?:NaN|\binf\b)|\b(?:width|height|r)="-', text)):
        raise ValueError("impossible coordinate " + bad[0][-20:])
    if form in ("svg", "xml"):
        try:
            return " ".join(e.text or "" for e in ElementTree.fromstring(text).iter() if not e.tag.endswith("style"))
        except ElementTree.ParseError as error:
            raise ValueError(str(error)) from error
    return Page(text).text if form == "html" else text


def limit_cpu(pid: int, seconds: int) -> None:
    try:
        resource.prlimit(pid, resource.RLIMIT_CPU, (seconds, seconds + 1))
    except ProcessLookupError:
        pass


class Trial:
    """One probe of one input, in a folder of its own."""

    def __init__(self, program: Program, case: Case, folder: pathlib.Path, keys: dict[str, Json], salt: str) -> None:
        self.program, self.case, self.folder, self.keys = program, case, folder, keys
        self.rng = random.Random(f"{case.name} {case.seed} {salt}")
        self.input: Input = build(case)
        self.results: list[Result] = []
        self.commands: list[str] = []
        self.seen: dict[pathlib.Path, int] = {}
        self.code, self.errors = 0, ""
        folder.mkdir(parents=True)
        for name, text in self.input.files.items():
            self.write(name, text)

    def write(self, name: str, content: Json) -> str:
        path = self.folder / name
        path.write_text(
            content if isinstance(content, str) else json.dumps(content, indent=1, ensure_ascii=False), encoding="utf-8"
        )
        self.seen[path] = path.stat().st_mtime_ns
        return name

    def read(self, name: str) -> str:
        if not self.check("complete", "a file that was asked for is written", (self.folder / name).is_file(), name):
            raise Stop
        return (self.folder / name).read_text(encoding="utf-8")

    def check(self, family: str, name: str, ok: bool, what: str = "", detail: str = "") -> bool:
        """Records a check. `what` tells faults apart and has no figures; `detail` has them."""
        self.results.append(Result(family, name, bool(ok), what, detail, [] if ok else self.commands[:]))
        return bool(ok)

    def same(
        self, family: str, name: str, seen: Json, right: Json, what: str = "", share: float = 1e-6, least: float = 1e-9
    ) -> bool:
        """Checks that each figure in `right` is also in `seen`."""
        wrong = [k for k in right if k not in seen or not close(seen[k], right[k], share, least)]
        detail = "; ".join(f"{k} is {seen.get(k)}, not {right[k]}" for k in wrong[:3])
        return self.check(family, name, not wrong, f"{what}: {wrong[0]}".lstrip(": ") if wrong else what, detail)

    def call(self, words: list[str], stdin: str = "") -> str:
        """Runs a program and returns its output. Stops the probe if the program crashes."""
        limit = self.program.cpu_limit_s
        self.commands.append(shlex.join([pathlib.Path(words[0]).name, *words[1:]]).replace("\n", "; "))
        process = subprocess.Popen(
            words,
            cwd=self.folder,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            encoding="utf-8",
            errors="replace",
            env={"NO_COLOR": "1", "HOME": str(self.folder)},
        )
        limit_cpu(process.pid, limit)
        try:
            out, err = process.communicate(stdin, timeout=WALL_PER_CPU * limit)
        except subprocess.TimeoutExpired:
            process.kill()
            out, err = process.communicate()
        self.code, self.errors = process.returncode, err
        with (self.folder / "transcript.txt").open("a", encoding="utf-8") as transcript:
            transcript.write(f"$ {self.commands[-1]}\n{err}{'' if 'json' in words else out}exit {self.code}\n\n")
        crashed = self.code not in EXIT_CODES or "panicked" in err
        how = (
            f"{words[1]}: stopped by a signal or after {limit} s of CPU"
            if self.code < 0 and "panicked" not in err
            else gist(err)
        )
        if not self.check(
            "ends", "no panic, signal or timeout", not crashed, how, f"exit {self.code}: {err.strip()[:200]}"
        ):
            raise Stop
        return out

    def run(
        self,
        *words: Json,
        accept: tuple[int, ...] | range = (0,),
        under: tuple[str, str] = ("ends", "documented input is accepted"),
        stdin: str = "",
    ) -> str:
        """Runs a command and returns its output. An exit code outside `accept` fails the check `under`."""
        args = [str(word) for word in words]
        out = self.call([self.program.binary, *args], stdin)
        err = self.errors
        if self.code:
            self.check("ends", "a refusal says why", len(err.strip() + out.strip()) > 10, args[0])
        if accept != EXIT_CODES and not self.check(
            *under,
            self.code in accept,
            f"{args[0]}: {gist(err or out)}",
            f"exit {self.code}: {' '.join((err or out).split())[:300]}",
        ):
            raise Stop
        form = args[args.index("--format") + 1] if "--format" in args else "text"
        if out.strip() and not self.inspect(f"{args[0]} as {form}", form, out) and form == "json":
            raise Stop
        for path in sorted(self.folder.rglob("*")):
            if (
                path.suffix in (".svg", ".html", ".csv", ".json", ".jsonl", ".xml", ".md")
                and path.is_file()
                and self.seen.get(path) != path.stat().st_mtime_ns
            ):
                self.seen[path] = path.stat().st_mtime_ns
                self.inspect(f"{path.name} of {args[0]}", path.suffix[1:], path.read_text(encoding="utf-8"))
        return out

    def json(self, *words: Json, **options: Json) -> Json:
        out = self.run(*words, "--format", "json", **options)
        answer = json.loads(out) if out.strip() else None
        if words[0] == "replay" and isinstance(answer, list) and answer:
            answer = answer[0]  # Released: `replay` of several runs prints a list.
        if answer is not None and not self.check(
            "well-formed",
            "JSON is an object with a version",
            isinstance(answer, dict) and "schema_version" in answer,
            str(words[0]),
        ):
            return answer[0]
        return answer

    def inspect(self, what: str, form: str, document: str) -> bool:
        try:
            text = readable_text(form, document)
        except ValueError as error:
            return self.check("well-formed", "documents parse", False, what, str(error))
        if text:
            bad = GARBLED.search(text)
            self.check(
                "well-formed",
                "no garbled figure",
                not bad,
                re.sub(r"\d+", "0", bad[0]) if bad else "",
                f"{what}: {' '.join(text[max(bad.start() - 60, 0) : bad.end() + 40].split())}" if bad else "",
            )
        return self.check("well-formed", "documents parse", True)
