"""`rehearse --faults` finds each planted weakness, and none in a sound program."""

import csv
import json
import signal
import textwrap

import pytest
from rehearsing import REPLIES, wait_for

# A careful client, and a careful batch. Each weak program replaces one part of them.
CLIENT = """\
import http.client, queue, threading, time
from concurrent.futures import ThreadPoolExecutor, as_completed
ITEMS = [f"Describe parcel {number}." for number in range(6)]
def send(prompt, timeout=30, **more):
    return urllib.request.urlopen(CHAT, json.dumps(body("prose", prompt, **more)).encode(), timeout)
def once(prompt, timeout=30):
    choice = json.load(send(prompt, timeout))["choices"][0]
    if choice["finish_reason"] != "stop":
        raise OSError("incomplete reply")
    return choice["message"]["content"]
def deltas(prompt):
    for line in send(prompt, **USAGE):
        if line.startswith(b"data: {"):
            yield from json.loads(line[6:])["choices"]
def streamed(prompt, parts):
    for choice in deltas(prompt):
        parts.append(choice["delta"].get("content", ""))
        if choice["finish_reason"] == "stop":
            return "".join(parts)
    raise OSError("incomplete stream")
def retry(attempt, attempts=4):
    for left in reversed(range(attempts)):
        try:
            return attempt()
        except (OSError, http.client.HTTPException) as error:
            if not left or getattr(error, "code", 500) == 400:
                raise
            time.sleep(float(getattr(error, "headers", {}).get("Retry-After", 1)))
def careful(prompt):
    return retry(lambda: once(prompt))
def batch(describe, order=list):
    code = 0
    with ThreadPoolExecutor(3) as pool:
        for number, future in enumerate(order([pool.submit(describe, item) for item in ITEMS])):
            try:
                print(f"parcel {number}: {future.result()}")
            except Exception as error:
                print(f"parcel {number} failed: {error}", file=sys.stderr)
                code = 1
    sys.exit(code)
"""
NO_TIMEOUT = "batch(lambda item: retry(lambda: once(item, None)))"

SOUND = {
    "batch": "batch(careful)",
    "streams": "batch(lambda item: retry(lambda: streamed(item, [])))",
    "unchecked reply": 'batch(lambda item: retry(lambda: json.load(send(item))["choices"][0]["message"]["content"]))',
    "file with times and ids": """
        import datetime, uuid
        with ThreadPoolExecutor(3) as pool, open("out.jsonl", "w") as file:
            futures = {pool.submit(careful, item): number for number, item in enumerate(ITEMS)}
            for done, future in enumerate(as_completed(futures)):
                row = dict(id=str(uuid.uuid4()), at=datetime.datetime.now().isoformat(), parcel=futures[future])
                row["text"] = "failed" if future.exception() else future.result()
                print(json.dumps(row), file=file)
                print(f"[{done + 1}/6] parcel {futures[future]}")
        """,
    "team that warns": """
        def member(item):
            try:
                return careful(item)
            except OSError:
                print("going on without", item, file=sys.stderr)
        def editor(notes):
            return careful("Sum up: " + notes)
        with ThreadPoolExecutor(3) as pool:
            notes = "\\n".join(filter(None, pool.map(member, ITEMS)))
        try:
            print(editor(notes))
        except OSError:
            sys.exit("no summary of\\n" + notes)
        """,
}

# Each program, with its only problem and the faults that show it.
WEAK = {
    "no timeout": (NO_TIMEOUT, "hangs", "hang"),
    "dead worker": (
        """
        todo = queue.Queue()
        def work():
            while True:
                print(careful(todo.get()))
                todo.task_done()
        for item in ITEMS:
            todo.put(item)
        threading.Thread(target=work, daemon=True).start()
        todo.join()
        """,
        "hangs",
        "down rejected",
    ),
    "endless retries": ("batch(lambda item: retry(lambda: once(item), 10**6))", "hangs", "down"),
    "swallowed error": (
        """
        with ThreadPoolExecutor(3) as pool:
            futures = [pool.submit(careful, item) for item in ITEMS]
        print(*(future.result() for future in futures if not future.exception()), sep="\\n")
        """,
        "silent",
        "down rejected",
    ),
    "end of stream taken for end of reply": (
        'batch(lambda item: retry(lambda: "".join(part["delta"].get("content", "") for part in deltas(item))))',
        "silent",
        "cut dropped",
    ),
    "paired by arrival": ("batch(careful, as_completed)", "differs", "error burst hang slow"),
    "half a stream kept": (
        "batch(lambda item: retry(lambda parts=[]: streamed(item, parts)))",
        "differs",
        "cut dropped",
    ),
    "hasty retries": (
        """
        def hasty(item):
            for _ in range(4):
                try:
                    return once(item)
                except OSError:
                    time.sleep(1)
            raise OSError("gave up")
        batch(hasty)
        """,
        "crashes",
        "limit",
    ),
    "round repeated": (
        """
        def whole_round():
            with ThreadPoolExecutor(3) as pool:
                futures = [pool.submit(once, item) for item in ITEMS]
            print(*(future.result() for future in futures if not future.exception()), sep="\\n")
            return [future.result() for future in futures]
        retry(whole_round)
        """,
        "repeats",
        "error burst down hang",
    ),
    "conversation restarted": (
        """
        def converse(item):
            request = body("prose", item)
            for turn in range(3):
                reply = urllib.request.urlopen(CHAT, json.dumps(request).encode(), 30)
                message = json.load(reply)["choices"][0]["message"]
                request["messages"] += [message, dict(role="user", content=f"Add detail {turn}.")]
            return message["content"]
        batch(lambda item: retry(lambda: converse(item)))
        """,
        "repeats",
        "error hang",
    ),
    "nested retries": ("batch(lambda item: retry(lambda: careful(item)))", "repeats", "down"),
    "saved only at the end": (
        """
        with ThreadPoolExecutor(3) as pool:
            futures = [pool.submit(careful, item) for item in ITEMS]
        texts = [future.result() for future in futures]
        json.dump(texts, open("out.json", "w"))
        """,
        "discards",
        "down rejected",
    ),
}


def record(rehearser, source):
    command = rehearser.python(CLIENT + textwrap.dedent(source))
    rehearser.record(command)
    return command


def start(rehearser, command, faults, *options):
    # A recording on a busy machine could make the automatic clock test itself in real time.
    return rehearser.brooks("rehearse", REPLIES, "--faults", faults, "--clock", "virtual", *options, "--", *command)


def search(rehearser, command, faults, *options):
    rehearser.provider.connections = 0
    result = rehearser.result(start(rehearser, command, faults, *options))
    assert rehearser.provider.connections == 0 and not (rehearser.folder / "rehearsal.jsonl").exists()
    return result


def document(rehearser, command, faults, *options):
    result = search(rehearser, command, faults, "--format", "json", *options)
    found = json.loads(result.stdout)
    assert result.code == bool(found["problems"]), result.stderr
    return found


def outcomes(found):
    return {row["fault"]: row["outcome"] for row in found["rows"]}


@pytest.mark.parametrize("name", SOUND)
def test_sound_program_has_no_problem(rehearser, name):
    found = document(rehearser, record(rehearser, SOUND[name]), "all")

    assert found["problems"] == [] and found["complete"]
    assert len(found["rows"]) >= 9 and "not tested" not in outcomes(found).values()
    ignored = [note for note in found["notes"] if "without a warning" in note["text"]]
    assert bool(ignored) == (name == "unchecked reply")


@pytest.mark.parametrize("name", WEAK)
def test_weak_program_has_its_problem(rehearser, name):
    source, problem, faults = WEAK[name]

    found = document(rehearser, record(rehearser, source), faults.replace(" ", ","))

    assert [(it["problem"], it["faults"], it["repeatable"]) for it in found["problems"]] == [
        (problem, faults.split(), True)
    ]


def test_finding_names_the_line_and_a_flag_that_repeats_it(rehearser):
    command = record(rehearser, "print('started', flush=True)\n" + NO_TIMEOUT)
    lines = (rehearser.folder / "job.py").read_text().splitlines()
    line = 1 + next(number for number, text in enumerate(lines) if 'body("prose"' in text)

    (problem,) = document(rehearser, command, "error,hang")["problems"]
    assert (problem["place"], problem["remedy"]) == (f"job.py:{line}", "Give the client a timeout.")

    single = search(rehearser, command, f"hang@{problem['steps'][0]}", "--html", "page.html")
    assert single.code == 1 and f"Repeat: {problem['repeat']}" in single.stdout
    assert single.stderr.count("| started") == 1
    assert (rehearser.folder / "page.html").read_text().count("<svg") == 2


def test_rows_have_the_time_and_cost_of_each_size_beside_the_clean_run(rehearser):
    command = [*record(rehearser, "for item in ITEMS[: int((sys.argv + [2])[1])]: print(careful(item))"), "{n}"]

    (rehearser.folder / "prices.yaml").write_text("models:\n  prose: {input: 1, cached_input: 1, output: 1}\n")

    result = search(rehearser, command, "hang,limit", "-n", "1,2", "--format", "csv", "--prices", "prices.yaml")

    rows = list(csv.DictReader(result.stdout.splitlines()))
    added = [(row["agents"], row["fault"], float(row["time_s"]) - float(row["clean_time_s"])) for row in rows]
    # The client waits 20 s after the refusal, or 1 s after its timeout.
    delays = [("limit", pytest.approx(20.1, abs=0.01)), ("hang", pytest.approx(31, abs=0.01))]
    assert added == [(size, *delay) for size in "12" for delay in delays]
    assert all(row["cost"] == row["clean_cost"] for row in rows) and float(rows[0]["cost"]) == pytest.approx(120e-6)
    screen = search(rehearser, command, "hang,limit", "-n", "1").stdout
    assert "gets no answer, that adds 31.0 s" in " ".join(screen.split())


@pytest.mark.parametrize(
    ("faults", "message"), [("hangs", "error, burst, limit, down"), ("hang@editor", 'no step "editor", only "')]
)
def test_unknown_kind_or_step_is_refused_before_the_program_starts(rehearser, faults, message):
    command = rehearser.record_one_call("open(os.environ['REAL_FOLDER'] + '/started', 'w')")

    result = search(rehearser, command, faults, "--in-place")

    assert result.code == 2 and message in result.stderr
    assert not (rehearser.folder / "started").exists()


def test_search_that_tests_nothing_does_not_pass(rehearser):
    result = search(rehearser, rehearser.record_one_call(), "cut")
    assert result.code == 4 and "no selected step streams" in result.stderr

    result = search(rehearser, rehearser.python("ask()\nsys.exit(3)"), "all")
    assert (result.code, result.stdout) == (1, "") and "failed with exit code 3" in result.stderr


def test_quoted_output_has_no_secret(rehearser):
    rehearser.environment["DATABASE_PASSWORD"] = "kqVwZrTxLmHdPsYbNcGf"
    source = "print(os.environ['DATABASE_PASSWORD'], os.getpid(), careful('Hello'))"

    result = search(rehearser, record(rehearser, source), "error", "--format", "json")

    assert "two clean runs differ" in result.stdout and "kqVwZrTxLmHdPsYbNcGf" not in result.stdout


def test_failure_that_a_database_may_hold_is_only_a_note(rehearser):
    source = """
        open("state.db", "wb").write(bytes(8))
        try:
            print(careful("Hello"))
        except OSError:
            pass
        """

    found = document(rehearser, record(rehearser, source), "rejected")

    assert (found["problems"], outcomes(found)) == ([], {"rejected": "ignores"})
    assert any("file that brooks cannot read" in note["text"] for note in found["notes"])


def test_fallback_to_an_unrecorded_model_is_not_tested(rehearser):
    command = record(rehearser, "try:\n    careful('Hello')\nexcept OSError:\n    ask('other')")

    found = document(rehearser, command, "error,down")

    assert outcomes(found) == {"error": "recovers", "down": "not tested"}
    notes = [note["text"] for note in found["notes"]]
    assert any("that model was not recorded" in note or "closest recorded calls" in note for note in notes)


def test_interruption_keeps_the_findings(rehearser):
    source = """
        try:
            once("Hello")
        except OSError as error:
            if error.code == 400:
                with open("rejected", "w") as file:
                    file.write("yes")
                while True:
                    pass
            raise
        """
    process = start(rehearser, record(rehearser, source), "error,rejected", "--in-place", "--format", "json")
    wait_for(rehearser.folder / "rejected")
    process.send_signal(signal.SIGINT)

    result = rehearser.result(process)
    found = json.loads(result.stdout)
    assert (result.code, found["complete"], outcomes(found)) == (130, False, {"error": "crashes"})


# Each call prints the reason with which its SDK says that the reply has ended, or the class of its error.
SDK_CALLS = {
    "chat": 'openai.OpenAI(max_retries=0).chat.completions.create(**body("prose")).choices[0].finish_reason',
    "responses": """[*openai.OpenAI(max_retries=0).responses.create(model="prose", input="Hello", stream=True)][-1]""",
    "messages": """claude(anthropic.Anthropic(max_retries=0).messages.stream(**body("prose"), max_tokens=99))""",
}
SDK_RESULTS = {
    "chat": {"error": "InternalServerError", "empty": "content_filter"},
    "responses": {"truncated": "reason='max_output_tokens'", "cut": "TextDeltaEvent"},
    "messages": {"limit": "RateLimitError", "truncated": "max_tokens", "empty": "refusal"},
}


@pytest.mark.parametrize("api", SDK_CALLS)
def test_sdk_understands_each_fault(rehearser, api):
    # Otherwise each run would compile the SDK again.
    rehearser.environment.pop("PYTHONDONTWRITEBYTECODE", None)
    command = rehearser.python(f"""
        import {"anthropic" if api == "messages" else "openai"}
        def claude(opening):
            with opening as stream:
                return stream.get_final_message().stop_reason
        try:
            print("got", repr({SDK_CALLS[api]}))
        except Exception as error:
            print("got", type(error).__name__)
        """)
    rehearser.record(command)
    expected = SDK_RESULTS[api]

    result = search(rehearser, command, ",".join(expected), "-v")

    outputs = dict(part.split("@", 1) for part in result.stderr.split("The output of ")[3 : 3 + len(expected)])
    for fault, text in expected.items():
        assert text in outputs[fault], result.stderr


def test_node_program_is_searched(rehearser):
    command = rehearser.node("""
        const replies = await Promise.allSettled(["one", "two"].map(async (prompt) => {
          const response = await fetch(CHAT, { method: "POST", body: JSON.stringify(body("prose", {}, prompt)) });
          return (await response.json()).choices[0].message.content;
        }));
        for (const reply of replies) if (reply.value) console.log(reply.value);
        """)
    rehearser.record(command)

    assert outcomes(document(rehearser, command, "error,hang,slow")) == {
        "error": "silent",
        "hang": "silent",
        "slow": "recovers",
    }
