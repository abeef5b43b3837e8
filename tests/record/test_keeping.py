"""Recording destroys neither calls nor replies, and the replies hold no secret."""

import json
import os
import re
import signal
import time
from pathlib import Path

import pytest
from recording import TIMEOUT_S, Recorder, Result

REPLIES = ["--replies", "job.replies"]
FAILING_CALL = """
    request = body("m", canned=[{"type": "error", "error": {"code": 1}}])
    urllib.request.urlopen(CHAT, json.dumps(request).encode()).read()
"""


def record(recorder: Recorder, source: str, *flags: str) -> Result:
    return recorder.finish(recorder.start([*recorder.python(source), "{n}"], [*REPLIES, *flags]))


def count_replies(path: Path) -> int:
    return len(path.read_text().splitlines()) - 1


def test_earlier_files_are_kept_under_the_next_free_number(recorder: Recorder) -> None:
    versions = []
    for _ in range(3):
        result = record(recorder, "ask()", "-n", "1,2")
        versions.append([(recorder.folder / name).read_text() for name in ("run.jsonl", "job.replies")])

    for number in (1, 2):
        kept = [(recorder.folder / f"{name}.{number}").read_text() for name in ("run.jsonl", "job.replies")]
        assert kept == versions[number - 1]
    assert "run.jsonl.2" in result.stderr and "job.replies.2" in result.stderr
    assert not (recorder.folder / "run.jsonl.3").exists()
    assert (recorder.folder / "job.replies.1").stat().st_mode & 0o777 == 0o600


def test_link_stays_and_its_target_is_kept(recorder: Recorder) -> None:
    recorder.output.symlink_to("target.jsonl")
    record(recorder, "ask()")
    first = recorder.output.read_text()
    assert len(record(recorder, "ask(); ask()").rows) == 2
    assert recorder.output.is_symlink() and (recorder.folder / "target.jsonl.1").read_text() == first


def test_recording_that_another_command_saves_between_two_sizes_is_kept(recorder: Recorder) -> None:
    other = json.dumps({"recorder": 1})
    record(recorder, f"""ask(); sys.argv[1] == "2" and open("run.jsonl", "w").write({other!r})""", "-n", "1,2")
    assert (recorder.folder / "run.jsonl.1").read_text() == other


@pytest.mark.parametrize("source", ["ask(); sys.exit(1)", "ask(); os.killpg(0, 2)", FAILING_CALL])
def test_replies_of_a_bad_run_go_beside_good_ones(recorder: Recorder, source: str) -> None:
    path = recorder.folder / "job.replies"
    record(recorder, source)
    assert count_replies(path) == 1

    record(recorder, "ask(); ask()")
    good = path.read_text()
    for _ in range(2):
        assert "job-cut.replies" in record(recorder, source).stderr
    assert path.read_text() == good
    assert [count_replies(recorder.folder / name) for name in ("job-cut.replies", "job-cut.replies.1")] == [1, 1]


def test_replies_of_a_run_whose_calls_mostly_failed_go_beside_good_ones(recorder: Recorder) -> None:
    record(recorder, "ask(); ask()")
    result = record(recorder, """import httpx; ask(); [httpx.post(CHAT, json=body("down", text)) for text in "ab"]""")

    assert "most of its calls failed" in " ".join(result.stderr.split())
    assert [count_replies(recorder.folder / name) for name in ("job.replies", "job-cut.replies")] == [2, 3]


def test_failed_size_keeps_its_calls_and_replies_beside_the_series(recorder: Recorder) -> None:
    for _ in range(2):
        record(recorder, """ask(); sys.argv[1] == "1" or (ask(), sys.exit(3))""", "-n", "1,2")
    assert [count_replies(recorder.folder / name) for name in ("job.replies", "job-cut.replies")] == [1, 2]
    assert len((recorder.folder / "run-cut.jsonl.1").read_text().splitlines()) == 2


def test_finished_size_survives_if_brooks_is_killed(recorder: Recorder) -> None:
    source = """import time; ask() if sys.argv[1] == "1" else (open("started", "w"), time.sleep(60))"""
    process = recorder.start([*recorder.python(source), "{n}"], [*REPLIES, "-n", "1,2"])
    deadline = time.monotonic() + TIMEOUT_S
    while not (recorder.folder / "started").exists():
        assert time.monotonic() < deadline
        time.sleep(0.02)
    os.killpg(process.pid, signal.SIGKILL)
    process.communicate(timeout=TIMEOUT_S)

    assert len(recorder.output.read_text().splitlines()) == count_replies(recorder.folder / "job.replies") == 1


def test_error_names_the_rescued_calls_and_replies(recorder: Recorder) -> None:
    # The program replaces the folder of the outputs with a file.
    command = recorder.python("""ask(); os.rmdir("out"); open("out", "w").close()""")
    process = recorder.start(command, ["-o", "out/run.jsonl", "--replies", "out/job.replies"])
    stderr = process.communicate(timeout=TIMEOUT_S)[1]

    saved = dict(re.findall(r"the (calls|replies) were saved to (.+)", stderr))
    assert process.returncode == 5 and Path(saved["calls"]).is_file(), stderr
    assert count_replies(Path(saved["replies"])) == 1


def test_size_that_could_not_be_read_is_refused_before_the_program_starts(recorder: Recorder) -> None:
    result = record(recorder, "ask()", "-n", "2,1000001")
    assert (result.code, recorder.server.models) == (2, [])


# Each secret is known only to the program, and has no recognisable shape.
PYTHON_SECRETS = """
    os.environ["LOADED_TOKEN"] = "madeup-loaded-from-a-file"
    os.environb[b"NOT_UNICODE"] = b"\\xff"
    HEADERS = {"x-api-key": "madeup-in-a-header"}
    ADDRESS = URL + "/v1/chat/completions?key=madeup-in-the-address"
    REQUEST = body("m", canned={"text": "a madeup-loaded-from-a-file madeup-in-a-header madeup-in-the-address z"})
"""
PYTHON_CLIENTS = {
    "urllib": "urllib.request.urlopen(urllib.request.Request(ADDRESS, json.dumps(REQUEST).encode(), HEADERS)).read()",
    "requests": "import requests; requests.post(ADDRESS, json=REQUEST, headers=HEADERS)",
    "httpx": "import httpx; httpx.Client(headers=HEADERS).post(ADDRESS, json=REQUEST)",
    "aiohttp": """import aiohttp, asyncio
    async def main():
        async with aiohttp.ClientSession(headers=HEADERS) as session:
            await (await session.post(ADDRESS, json=REQUEST)).read()
    asyncio.run(main())""",
}
NODE_SECRETS = """
    import http from "node:http";
    process.env.LOADED_TOKEN = "madeup-loaded-from-a-file";
    const headers = { "x-api-key": "madeup-in-a-header" };
    const address = URL + "/v1/chat/completions?key=madeup-in-the-address";
    const text = "a madeup-loaded-from-a-file madeup-in-a-header madeup-in-the-address z";
    const options = { ...post("m", { canned: { text } }), headers };
"""
NODE_CLIENTS = {
    "fetch": "await (await fetch(address, options)).text();",
    "fetch with a request": "await (await fetch(new Request(address, options))).text();",
    "node:http": "http.request(address, options, (response) => response.resume()).end(options.body);",
}


@pytest.mark.parametrize("client", [*PYTHON_CLIENTS, *NODE_CLIENTS])
def test_credentials_that_a_reply_repeats_are_masked(recorder: Recorder, client: str) -> None:
    if client in PYTHON_CLIENTS:
        command = recorder.python(f"{PYTHON_SECRETS}    {PYTHON_CLIENTS[client]}")
    else:
        command = recorder.node(f"{NODE_SECRETS}    {NODE_CLIENTS[client]}")
    result = recorder.finish(recorder.start(command, REPLIES))

    assert result.code == 0 and "Read the file before you commit it" in result.stderr, result.stderr
    text = (recorder.folder / "job.replies").read_text()
    assert "madeup" not in text and re.search(r"a \*+ \*+ \*+ z", text), text


def test_secrets_in_dotenv_and_inside_variables_are_masked(recorder: Recorder) -> None:
    (recorder.folder / ".env").write_text('export SEARCH_KEY = "madeup-only-in-the-file" # mine\n')
    recorder.environment["SEARCH_URL"] = "https://search.test/?api_key=madeup-among-parameters"
    recorder.environment["CHAT_WEBHOOK_URL"] = "https://chat.test/madeup-hook"
    text = "a madeup-only-in-the-file madeup-among-parameters https://chat.test/madeup-hook z"
    request = f"json.dumps(body('m', canned={{'text': '{text}'}})).encode()"
    record(recorder, f"urllib.request.urlopen(CHAT, {request}).read()")

    assert re.search(r"a \*+ \*+ \*+ z", (recorder.folder / "job.replies").read_text())
