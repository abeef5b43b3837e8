"""A call that cannot be recorded or saved is never lost silently."""

import json
import re
from pathlib import Path

import pytest
from recording import assert_complete

FEW_DESCRIPTORS = ["sh", "-c", 'ulimit -n 256 && exec "$@"', "sh"]
# No file can grow beyond 2,048 bytes, as in a folder that is full. Only the error's number differs.
SMALL_FILES = ["sh", "-c", 'trap "" XFSZ && ulimit -f 4 && exec "$@"', "sh"]


def count_incomplete_rows(recorder, result):
    assert result.code == 2 and not result.rows and "run-cut.jsonl" in result.stderr, result.stderr
    return len((recorder.folder / "run-cut.jsonl").read_text().splitlines())


def test_python_records_more_calls_than_it_has_descriptors(recorder):
    source = """
        import asyncio, aiohttp
        async def main():
            async with aiohttp.ClientSession(connector=aiohttp.TCPConnector(limit=0)) as session:
                async def post():
                    async with session.post(CHAT, json=body("m")) as reply:
                        await reply.read()
                await asyncio.gather(*(post() for _ in range(300)), return_exceptions=True)
        asyncio.run(main())
    """
    result = recorder.run([*FEW_DESCRIPTORS, *recorder.python(source)])

    answered = [row for row in result.rows if row["status"] == 200]
    assert len(result.rows) == 300 and 200 < len(answered) == len(recorder.server.models) < 256, result.stderr
    assert "warning" not in result.stderr


def test_node_records_more_calls_than_it_has_descriptors(recorder):
    source = """
        const send = async () => (await fetch(CHAT, post("m"))).text();
        await Promise.allSettled(Array.from({ length: 300 }, send));
    """
    result = recorder.run([*FEW_DESCRIPTORS, *recorder.node(source)])

    answered = [row for row in result.rows if row["status"] == 200]
    assert len(result.rows) == 300 and 200 < len(answered) == len(recorder.server.models), result.stderr
    assert "warning" not in result.stderr


def test_spare_descriptor_is_not_used_once_the_program_has_closed_it(recorder):
    source = """
        import contextlib
        ask()
        os.closerange(3, 256)
        mine = open("mine", "w")
        reply = urllib.request.urlopen(CHAT, json.dumps(body("lost")).encode())
        with contextlib.suppress(OSError):
            while True:
                os.dup(1)
        reply.read()
    """
    result = recorder.run([*FEW_DESCRIPTORS, *recorder.python(source)])

    assert (count_incomplete_rows(recorder, result), (recorder.folder / "mine").read_text()) == (1, "")
    assert "warning: calls are missing, because the program had used up its file descriptors" in result.stderr


@pytest.mark.parametrize("language", ["python", "node"])
def test_run_whose_events_cannot_be_written_is_saved_beside_the_output(recorder, language):
    if language == "python":
        command = recorder.python("for _ in range(8): ask()")
    else:
        command = recorder.node("for (let i = 0; i < 8; i++) await (await fetch(CHAT, post('m'))).text();")
    recorder.environment["PYTHONDONTWRITEBYTECODE"] = "1"
    result = recorder.run([*SMALL_FILES, *command])

    assert 0 < count_incomplete_rows(recorder, result) < 8
    assert "warning: calls are missing" in result.stderr


def test_calls_are_kept_elsewhere_if_the_output_cannot_be_saved(recorder):
    # The program replaces the folder of the output with a file.
    command = recorder.python("""ask(); os.rmdir("out"); open("out", "w").close()""")
    process = recorder.start(command, flags=["-o", "out/run.jsonl"])
    stderr = process.communicate(timeout=120)[1]

    saved = re.search(r"the calls were saved to (.+\.jsonl)", stderr)
    assert process.returncode != 0 and saved, stderr
    assert_complete([json.loads(Path(recorder.folder, saved[1]).read_text())])
