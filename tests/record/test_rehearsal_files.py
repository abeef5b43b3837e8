"""A rehearsal harms none of the user's files, and an ordinary project works in its copy."""

import os
import subprocess
import sys
from pathlib import Path

import pytest
from rehearsing import REPLIES, Rehearser

AUTHOR = ["-c", "user.name=Ann", "-c", "user.email=ann@example.invalid"]
COMMIT = f"""
    import subprocess
    def git(*words):
        return subprocess.check_output(["git", *{AUTHOR}, *words], text=True)
    assert git("status", "--short", "--untracked-files=no") == ""
    git("commit", "--allow-empty", "-m", "rehearsed")
    git("branch", "rehearsed")
    assert git("log", "--format=%s").split() == ["rehearsed", "first"]
"""


def git(folder: Path, *words: str) -> str:
    return subprocess.check_output(["git", *AUTHOR, *words], cwd=folder, text=True, stderr=subprocess.STDOUT)


def write(path: Path, text: str = "real") -> Path:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    return path


def contents(folder: Path) -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def work_in(rehearser: Rehearser, name: str) -> None:
    rehearser.folder /= name
    rehearser.folder.mkdir(parents=True, exist_ok=True)
    rehearser.output = rehearser.folder / "run.jsonl"


def assert_rehearses(rehearser: Rehearser, command: list[str], *options: str) -> str:
    result = rehearser.rehearse(command, *options, sizes="1,1")
    assert (result.code, len(result.rows)) == (0, 2), result.stderr
    return " ".join(result.stderr.split())


def test_each_run_and_its_preparation_share_a_fresh_copy(rehearser: Rehearser) -> None:
    results = write(rehearser.folder / "out/results.txt")
    command = rehearser.record_one_call("""
        assert open("out/results.txt").read() == "real+prepared"
        assert os.path.samefile(os.environ["PWD"], ".")
        open("out/results.txt", "w").write("borrowed")
        open("cache", "x")
    """)
    assert_rehearses(rehearser, command, "--prepare", "printf +prepared >> out/results.txt")

    assert results.read_text() == "real"
    assert not (rehearser.folder / "cache").exists()


def test_in_place_uses_the_working_folder(rehearser: Rehearser) -> None:
    assert_rehearses(rehearser, rehearser.record_one_call("open('log', 'a').write('run ')"), "--in-place")

    assert (rehearser.folder / "log").read_text() == "run run "


def test_packages_and_large_folders_are_linked(rehearser: Rehearser) -> None:
    for name in ("any-name/pyvenv.cfg", "web/node_modules/module.js", "data/small.txt"):
        write(rehearser.folder / name)
    os.truncate(write(rehearser.folder / "data/raw/corpus"), 10**9)
    command = rehearser.record_one_call("""
        assert all(map(os.path.islink, ["any-name", "web/node_modules", "data/raw"]))
        assert not any(map(os.path.islink, ["web", "data", "data/small.txt"]))
        assert os.path.getsize("data/raw/corpus") == 10**9
    """)
    assert_rehearses(rehearser, command)


def test_times_and_modes_are_kept_and_pipes_and_temporary_files_are_skipped(rehearser: Rehearser) -> None:
    script = write(rehearser.folder / "tools/script")
    script.chmod(0o555)
    for path in (script, script.parent):
        os.utime(path, ns=(0, 1_234_567_890_123_456_789))
    os.mkfifo(rehearser.folder / "pipe")
    write(rehearser.temporary / "other")
    command = rehearser.record_one_call("""
        assert os.stat("tools/script").st_mtime_ns == os.stat("tools").st_mtime_ns == 1_234_567_890_123_456_789
        assert os.stat("tools/script").st_mode & 0o777 == 0o555
        assert not os.path.exists("pipe")
        # The run's own temporary folder is inside the user's.
        temporary = os.path.dirname(os.environ["TMPDIR"])
        assert os.listdir(os.path.basename(temporary)) == []
        copy = os.path.relpath(os.getcwd(), temporary).split(os.sep)[0]
        assert os.stat(os.path.join(temporary, copy)).st_mode & 0o777 == 0o700
    """)
    assert_rehearses(rehearser, command)


def test_paths_above_the_folder_lead_to_the_neighbours(rehearser: Rehearser) -> None:
    write(rehearser.folder / "data/input")
    write(rehearser.folder / "apps/settings")
    work_in(rehearser, "apps/one")
    command = rehearser.record_one_call("""
        assert open("../../data/input").read() == open("../settings").read() == "real"
        open("../one/new", "x")
    """)
    assert_rehearses(rehearser, command)

    assert not (rehearser.folder / "new").exists()


def test_full_paths_in_links_and_arguments_lead_to_the_copy(rehearser: Rehearser) -> None:
    results = write(rehearser.folder / "out/results")
    (rehearser.folder / "latest").symlink_to(results)
    python, script = rehearser.record_one_call("""
        beside_script = os.path.join(os.path.dirname(__file__), "out/results")
        for path in ("latest", beside_script, sys.argv[1].removeprefix("--out=") + "results"):
            open(path, "a").write("+")
        assert open("out/results").read() == "real+++"
    """)
    assert_rehearses(rehearser, [python, str(rehearser.folder / script), f"--out={results.parent}/"])

    assert results.read_text() == "real"


def test_full_paths_in_assignments_and_the_preparation_lead_to_the_copy(
    rehearser: Rehearser, tmp_path_factory: pytest.TempPathFactory
) -> None:
    results = write(rehearser.folder / "results")
    command = rehearser.record_one_call("""
        open(os.environ["TYPED"], "a").write("+")
        assert open("results").read() == "prepared+"
    """)
    command = ["env", f"TYPED={results}", *command]
    options = ["--prepare", f"printf prepared >'{results}'"]

    # The usual temporary folder of these tests has a space in its name.
    assert "use a relative path" in rehearser.rehearse(command, *options).stderr
    rehearser.environment["TMPDIR"] = str(tmp_path_factory.mktemp("plain"))
    result = rehearser.rehearse(command, *options)

    assert (result.code, results.read_text()) == (0, "real"), result.stderr


def test_report_masks_the_keys_among_the_arguments(rehearser: Rehearser) -> None:
    command = [*rehearser.record_one_call(), "--api-key", "madeup0123456789"]
    result = rehearser.rehearse(command, "--html", "page.html", "--format", "json")

    for text in (result.stdout, (rehearser.folder / "page.html").read_text()):
        assert "--api-key [masked]" in text and "madeup" not in text


def test_editable_installs_import_from_the_copy(rehearser: Rehearser) -> None:
    environment = rehearser.folder / ".venv"
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", environment], check=True)
    (packages,) = environment.glob("lib/*/site-packages")
    source = write(rehearser.folder / "src/app.py", "").parent
    write(packages / "app.pth", f"{source}\nimport __editable___app_finder\n")
    write(packages / "__editable___app_finder.py", f"MAPPING = {{'app': '{source}/app'}}")
    _, script = rehearser.record_one_call("""
        import app, __editable___app_finder as finder
        assert os.path.samefile(app.__file__, "src/app.py") and finder.MAPPING["app"] == os.path.abspath("src/app")
        assert os.environ["UV_NO_SYNC"] == "1"
    """)
    assert_rehearses(rehearser, [".venv/bin/python", script])

    assert os.listdir(source) == ["app.py"]


@pytest.mark.parametrize("place", ["main", "main/app", "worktree", "worktree/app", "main/inner"])
def test_commit_does_not_reach_the_real_repository(rehearser: Rehearser, place: str) -> None:
    main = rehearser.folder / "main"
    write(main / "app/code")
    write(main / "docs/page")
    git(main, "init")
    git(main, "add", ".")
    git(main, "commit", "-m", "first")
    git(main, "worktree", "add", "../worktree")
    git(main, "worktree", "add", "inner")
    before = contents(main / ".git")

    work_in(rehearser, place)
    # Git sets this for its hooks.
    rehearser.environment["GIT_DIR"] = str(main / ".git")
    assert_rehearses(rehearser, rehearser.record_one_call(COMMIT))

    assert contents(main / ".git") == before


def test_linked_folders_stay_ignored_by_git(rehearser: Rehearser) -> None:
    git(rehearser.folder, "init")
    write(rehearser.folder / ".gitignore", "node_modules/")
    write(rehearser.folder / "[web]/node_modules/module.js")
    command = rehearser.record_one_call("""
        import subprocess
        status = subprocess.check_output(["git", "status", "--short", "--untracked-files=all"], text=True)
        assert "job.py" in status and "node_modules" not in status
    """)
    assert_rehearses(rehearser, command)


def test_rest_of_the_repository_is_copied_too(rehearser: Rehearser) -> None:
    git(rehearser.folder, "init")
    results = write(rehearser.folder / "results/answers")
    work_in(rehearser, "scripts")
    assert_rehearses(rehearser, rehearser.record_one_call("open('../results/answers', 'w').write('borrowed')"))

    assert results.read_text() == "real"


def test_rehearsal_replaces_only_a_rehearsal(rehearser: Rehearser) -> None:
    command = rehearser.record_one_call()
    assert_rehearses(rehearser, command)
    real = rehearser.output.read_text()
    rehearsed = (rehearser.folder / "rehearsal.jsonl").read_text()

    for text in (real, rehearsed + real, "notes\n"):
        other = write(rehearser.folder / "other.jsonl", text)
        result = rehearser.rehearse(command, "-o", other.name)
        assert result.code == 2 and "other.jsonl exists and is not a rehearsal" in result.stderr
        assert other.read_text() == text

    assert len(rehearser.rehearse(command).rows) == 1
    assert [path.name for path in rehearser.folder.glob("rehearsal*")] == ["rehearsal.jsonl"]


@pytest.mark.parametrize("fault", ["crash", "missing program", "damaged replies"])
def test_check_does_not_pass_on_the_rehearsal_before_a_failed_one(rehearser: Rehearser, fault: str) -> None:
    command = [*rehearser.record_one_call(), "{n}"]
    rehearser.rehearse(command, sizes="1,2")
    assert rehearser.result(rehearser.brooks("baseline", "record", "rehearsal.jsonl")).code == 0
    assert rehearser.result(rehearser.brooks("check")).code == 0
    earlier = (rehearser.folder / "rehearsal.jsonl").read_text()

    if fault == "crash":
        rehearser.python("sys.exit(1)")
    elif fault == "missing program":
        command[0] = "./missing"
    else:
        write(rehearser.folder / REPLIES, "damaged")
    result = rehearser.rehearse(command, sizes="1,2")

    assert result.code != 0 and "rehearsal.jsonl.stale" in result.stderr
    assert (rehearser.folder / "rehearsal.jsonl.stale").read_text() == earlier
    assert rehearser.result(rehearser.brooks("check")).code == 2
