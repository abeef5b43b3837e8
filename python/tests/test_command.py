"""The wheel ships the command and the licences."""

import importlib.metadata
import subprocess
import sys

import pytest


@pytest.mark.parametrize("line", ["sweep hello -n 1,2 -r 5", "run no-such-scenario", "--version"])
def test_packaged_command_matches_the_binary(command, line):
    packaged = subprocess.run([sys.executable, "-m", "brooks", *line.split()], capture_output=True, text=True)
    native = command(*line.split())
    assert (packaged.returncode, packaged.stdout) == (native.returncode, native.stdout)


def test_wheel_contains_script_and_licences():
    assert {"brooks", "LICENSE-MIT", "LICENSE-APACHE", "NOTICES.md"} <= {
        file.name.removesuffix(".exe") for file in importlib.metadata.files("brooks")
    }
