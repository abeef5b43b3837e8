"""A rehearsal changes nothing outside its copy, and ordinary programs still work."""

import os
import sqlite3
import subprocess
import sys
import tempfile
import uuid
from pathlib import Path

import pytest
from rehearsing import Rehearser
from test_rehearsal_files import assert_rehearses, contents, work_in, write

on_linux = pytest.mark.skipif(sys.platform != "linux", reason="only Linux has Landlock")
PLACES = ["../results/old", "out/old", "data/old", "node_modules/.cache/old", "~/.cache/app/old", "~/.app/old"]


@pytest.fixture
def outside(rehearser: Rehearser) -> Path:
    """Returns a folder that holds the project, the home folder, and an old file at each of the places."""
    top = rehearser.folder / "top"
    work_in(rehearser, "top/app")
    for name in ("results", "disk", "app/data", "app/node_modules/.cache", "home/.cache/app", "home/.app"):
        write(top / name / "old")
    write(top / "home/.aws/credentials")
    (rehearser.folder / "out").symlink_to("../disk")
    os.truncate(write(rehearser.folder / "data/corpus"), 250 * 10**6)
    rehearser.environment["HOME"] = str(top / "home")
    return top


def small_files(top: Path) -> dict[Path, str]:
    files = [path for path in top.rglob("*") if path.is_file() and path.name != "corpus"]
    return {path: path.read_text(errors="replace") for path in files if "rehearsal" not in path.name}


def test_python_writes_through_links_go_to_private_copies(rehearser: Rehearser, outside: Path) -> None:
    command = rehearser.record_one_call(f"""
        import shutil
        for place in map(os.path.expanduser, {PLACES}):
            folder = os.path.dirname(place)
            with open(place, "a") as file:
                file.write("+")
            assert open(place).read() == "real+"
            os.makedirs(folder + "/new/deep")
            os.rename(place, folder + "/new/deep/moved")
        assert os.path.getsize("data/corpus") == 250 * 10**6
        shutil.rmtree(os.path.expanduser("~/.app"))
        assert os.path.realpath(os.path.expanduser("~/.aws")) == {str(outside / "home/.aws")!r}
    """)
    before = small_files(outside)
    assert_rehearses(rehearser, command)

    assert small_files(outside) == before


def test_node_writes_through_links_go_to_private_copies(rehearser: Rehearser, outside: Path) -> None:
    rehearser.record_one_call()
    write(
        rehearser.folder / "job.mjs",
        f"""
        import assert from "node:assert";
        import {{ appendFileSync, createWriteStream, readFileSync }} from "node:fs";
        import {{ mkdir, rename }} from "node:fs/promises";
        import {{ homedir }} from "node:os";
        const body = JSON.stringify({{ model: "gpt-4o-mini", messages: [{{ role: "user", content: "Hello" }}] }});
        await (await fetch(process.env.MOCK_URL + "/v1/chat/completions", {{ method: "POST", body }})).json();
        for (const place of {PLACES}.map((place) => place.replace("~", homedir()))) {{
          await new Promise((done) => createWriteStream(place, {{ flags: "a" }}).end("+", done));
          appendFileSync(place, "+");
          assert.equal(readFileSync(place, "utf8"), "real++");
          await mkdir(place + "-new/deep", {{ recursive: true }});
          await rename(place, place + "-new/deep/moved");
        }}
        assert.throws(() => appendFileSync("{outside}/results/old", "+"), /refused a write/);
        """,
    )
    before = small_files(outside)
    message = assert_rehearses(rehearser, ["node", "job.mjs"])

    assert small_files(outside) == before and f"to {outside}/results/old." in message


def test_database_in_the_home_folder_is_private(rehearser: Rehearser, outside: Path) -> None:
    path = outside / "home/.app/cache.db"
    with sqlite3.connect(path) as database:
        database.executescript("create table seen(item); insert into seen values (1)")
    rehearser.environment["APP_CACHE_DIR"] = str(path.parent)
    command = rehearser.record_one_call("""
        import sqlite3
        with sqlite3.connect(os.environ["APP_CACHE_DIR"] + "/cache.db") as database:
            database.execute("insert into seen values (2)")
            assert database.execute("select count(*) from seen").fetchone() == (2,)
    """)
    before = contents(path.parent)
    assert_rehearses(rehearser, command)

    assert contents(path.parent) == before


@pytest.mark.parametrize("options", [[], ["--in-place"]])
def test_refused_write_is_named_with_the_flag(rehearser: Rehearser, outside: Path, options: list[str]) -> None:
    results = outside / "results/old"
    command = rehearser.record_one_call(f"open({str(results)!r}, 'w').write('borrowed')")
    result = rehearser.rehearse(command, *options)

    message = " ".join(result.stderr.split())
    assert (result.code, result.rows, results.read_text()) == (1, [], "real")
    assert f"outside the copy, to {results}." in message and f"--allow-write {results.parent}" in message

    assert_rehearses(rehearser, command, *options, "--allow-write", str(results.parent))
    assert results.read_text() == "borrowed"


def test_allowed_path_must_exist(rehearser: Rehearser) -> None:
    result = rehearser.rehearse(rehearser.record_one_call(), "--allow-write", "missing")

    assert result.code == 2 and "--allow-write missing" in result.stderr


@on_linux
def test_kernel_refuses_the_writes_of_commands_without_hooks(rehearser: Rehearser, outside: Path) -> None:
    command = rehearser.record_one_call()
    before = small_files(outside)
    line = "; ".join(f"echo lost > {place}; rm -f {place}" for place in PLACES)
    result = rehearser.rehearse(command, "--prepare", line)

    assert small_files(outside) == before
    assert result.code == 1 and "--allow-write PATH" in " ".join(result.stderr.split())


@on_linux
def test_devices_temporary_files_and_environments_stay_writable(rehearser: Rehearser, outside: Path) -> None:
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", rehearser.folder / ".venv"], check=True)
    command = rehearser.record_one_call("""
        import multiprocessing, subprocess
        multiprocessing.Lock()
        line = "echo > /dev/null && echo > $(mktemp) && echo > .venv/note && mkdir ~/.cache/new"
        subprocess.run(["sh", "-c", line], check=True)
    """)
    assert_rehearses(rehearser, command)

    assert not (outside / "home/.cache/new").exists()


@on_linux
def test_new_file_in_the_shared_temporary_folder_lasts_for_one_run(rehearser: Rehearser) -> None:
    new = Path("/tmp", f"test-{uuid.uuid4()}")
    with tempfile.TemporaryDirectory(dir="/var/tmp") as project, tempfile.NamedTemporaryFile(dir="/tmp") as old:
        rehearser.folder = Path(project)
        rehearser.output = rehearser.folder / "run.jsonl"
        command = rehearser.record_one_call(f"""
            os.mkdir("{new}")
            open("{new}/file", "x")
            try:
                open("{old.name}", "w")
                sys.exit(1)
            except PermissionError:
                pass
        """)
        assert_rehearses(rehearser, command)

    assert not new.exists()
