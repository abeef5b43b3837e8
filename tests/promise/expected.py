"""expected.json: the exit codes and names that the documented commands gave with the released binary.

Many commands print the same names, so each name is stored once, with the numbers of the commands that print it.
"""

import json
from collections import defaultdict
from pathlib import Path

from outputs import Outcome

PATH = Path(__file__).with_name("expected.json")


def save(commit: str, outcomes: dict[str, Outcome]) -> None:
    numbers_by_name = defaultdict(list)
    for number, outcome in enumerate(outcomes.values()):
        for name in outcome.names:
            numbers_by_name[name].append(str(number))

    names_by_numbers = defaultdict(list)
    for name, numbers in sorted(numbers_by_name.items()):
        names_by_numbers[" ".join(numbers)].append(name)

    exit_codes = {command: outcome.exit_code for command, outcome in outcomes.items()}
    document = {"release": commit, "exit_codes": exit_codes, "names": names_by_numbers}
    PATH.write_text(json.dumps(document, indent=0, ensure_ascii=False) + "\n", encoding="utf-8")


def load(commit: str) -> dict[str, Outcome]:
    document = json.loads(PATH.read_text(encoding="utf-8"))
    if document["release"] != commit:
        raise SystemExit(f"error: {PATH} describes {document['release']}; record it with the binary of {commit}")

    names_by_number = defaultdict(set)
    for numbers, names in document["names"].items():
        for number in numbers.split():
            names_by_number[int(number)].update(names)

    commands = enumerate(document["exit_codes"].items())
    return {command: Outcome(code, frozenset(names_by_number[number])) for number, (command, code) in commands}
