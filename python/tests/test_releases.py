"""Every call that a released version accepted is still accepted, with the same defaults."""

import inspect
import os
import pkgutil
from pathlib import Path

import pytest

ROOT = Path(os.environ.get("BROOKS_ROOT", Path(__file__).parents[2]))
RELEASES = sorted(folder.name for folder in (ROOT / "tests/releases").iterdir() if (folder / "python.txt").is_file())
RELEASED = sorted(
    {
        line
        for release in RELEASES
        for line in (ROOT / "tests/releases" / release / "python.txt").read_text().splitlines()
    }
)


@pytest.mark.parametrize("line", RELEASED)
def test_released_signature_remains(line):
    name, _, parameters = line.partition("(")
    current = pkgutil.resolve_name(name)
    if inspect.isdatadescriptor(current):
        assert parameters == "self)"
        return
    before = inspect.signature(eval(f"lambda {parameters[:-1]}: None")).parameters
    now = inspect.signature(current).parameters
    for position, old in enumerate(before.values()):
        new = now[old.name]
        if old.name != "self":
            assert new.kind == old.kind
        if old.kind <= old.POSITIONAL_OR_KEYWORD:
            assert list(now).index(old.name) == position
        if old.default not in (old.empty, ...):
            assert new.default == old.default
    for new in now.values():
        assert new.name in before or new.default is not new.empty or new.kind in (new.VAR_POSITIONAL, new.VAR_KEYWORD)
