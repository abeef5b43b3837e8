"""A size gets no row if the replies steer the program, and any ordinary program can be rehearsed."""

import json

import pytest
from recording import Result
from rehearsing import REPLIES, Rehearser

POOL = """
    import re
    from concurrent.futures import ThreadPoolExecutor
    n = int(sys.argv[1] if sys.argv[1:] else open("size").read())
    def together(work, items):
        with ThreadPoolExecutor(n) as pool:
            return list(pool.map(work, items))
"""
# Each worker is done once a reply has named its own tasks.
NAMED_TASKS = f"""{POOL}
    def work(number):
        left = {{f"T{{task}}" for task in range(number, 12, n)}}
        for _ in range(4):
            if left:
                left -= set(ask("echoes", "Do " + " ".join(sorted(left))).split())
    together(work, range(n))
"""
PLANNER = f"""{POOL}
    workers = int(re.search(r"\\d+", ask("echoes", f"Start {{n}} workers"))[0])
    together(lambda number: ask(prompt=f"Part {{number}}"), range(workers))
"""
REVIEWERS = f"""{POOL}
    notes = [ask(prompt=f"You are reviewer {{number + 1}}") for number in range(n)]
    ask(prompt=f"Sum up these {{n}} reviews")
"""


def sizes_of(result: Result) -> list[int]:
    return sorted({row["size"] for row in result.rows})


def message_of(result: Result) -> str:
    return " ".join(result.stderr.split())


def rehearse(rehearser: Rehearser, source: str, recorded: int, sizes: str, *options: str) -> Result:
    command = rehearser.python(source)
    rehearser.record([*command, str(recorded)])
    return rehearser.rehearse([*command, "{n}"], *options, sizes=sizes)


def test_replies_that_name_tasks_leave_only_the_recorded_size(rehearser: Rehearser) -> None:
    result = rehearse(rehearser, NAMED_TASKS, 3, "3,4", "--format", "json", "--html", "page.html")

    assert (result.code, sizes_of(result)) == (1, [3])
    for text in ("swap their replies at the recorded size 3", "brooks record -n 3,4", "brooks sweep"):
        assert text in message_of(result)
    (missing,) = json.loads(result.stdout)["no_result"]
    assert missing["agents"] == 4 and "steer the program" in missing["reason"]
    assert "No result at size 4" in (rehearser.folder / "page.html").read_text()


def test_recorded_size_is_found_beside_an_axis(rehearser: Rehearser) -> None:
    command = rehearser.python(NAMED_TASKS)
    rehearser.record([*command, "3", "2"])
    result = rehearser.rehearse([*command, "{n}", "{rounds}"], "--axis", "rounds=5", sizes="3,4")

    assert sizes_of(result) == [3] and "at the recorded size 3" in message_of(result)


def test_size_in_the_preparation_is_confirmed_by_a_run(rehearser: Rehearser) -> None:
    (rehearser.folder / "size").write_text("3")
    command = rehearser.python(NAMED_TASKS)
    rehearser.record(command)
    result = rehearser.rehearse(command, "--prepare", "echo {n} > size", sizes="3,4")

    assert (result.code, sizes_of(result)) == (1, [3])
    assert "at the recorded size 3" in message_of(result)


@pytest.mark.parametrize("kept_messages", [99, 5])
def test_agents_that_claim_tasks_give_another_team_no_row(rehearser: Rehearser, kept_messages: int) -> None:
    source = f"""{POOL}
    left, chats = [f"T{{task}}" for task in range(9)], [[] for _ in range(n)]
    def turn(number):
        chats[number].append(dict(role="user", content=" ".join(left[number : number + 1])))
        data = json.dumps(dict(model="echoes", messages=chats[number][-{kept_messages}:])).encode()
        chats[number].append(json.load(urllib.request.urlopen(CHAT, data))["choices"][0]["message"])
        return chats[number][-1]["content"].strip()
    while left and len(chats[0]) < 16:
        done = together(turn, range(n))
        left = [task for task in left if task not in done]
    """
    result = rehearse(rehearser, source, 3, "2,3,4")

    assert sizes_of(result) == [3] and message_of(result).count("has 8 turns instead of 3") == 2, result.stderr
    assert "An extra run at size 3" in result.stderr


def test_program_that_drops_duplicate_replies_gives_a_larger_team_no_row(rehearser: Rehearser) -> None:
    source = f"""{POOL}
    def check(idea):
        ask(prompt="Check " + idea)
    together(check, sorted(set(together(lambda number: ask(prompt=f"Idea {{number}}"), range(n)))))
    """
    result = rehearse(rehearser, source, 3, "2,3,6")

    assert sizes_of(result) == [2, 3] and '"check" makes 1 call instead of 3' in message_of(result)


def test_conversation_without_progress_has_no_result(rehearser: Rehearser) -> None:
    source = """
        messages = [dict(role="user", content="Say " + "again " * int(sys.argv[1]))]
        for _ in range(8):
            data = json.dumps(dict(model="echoes", messages=messages)).encode()
            reply = json.load(urllib.request.urlopen(CHAT, data))["choices"][0]["message"]
            if reply["content"].split() == messages[0]["content"].split():
                break
            messages += [reply, dict(role="user", content="No")]
    """
    result = rehearse(rehearser, source, 2, "2,3")

    assert sizes_of(result) == [2] and "has 8 turns, and the longest recorded one has 1" in message_of(result)


@pytest.mark.parametrize("size", [2, 6])
def test_planner_that_is_told_the_size_has_no_result(rehearser: Rehearser, size: int) -> None:
    result = rehearse(rehearser, PLANNER, 3, f"3,{size}")

    assert sizes_of(result) == [3] and "the model is told the size" in message_of(result)


def test_planner_is_found_although_its_prompt_has_the_time_and_an_id(rehearser: Rehearser) -> None:
    source = f"""{POOL}
    import datetime, uuid
    prompt = f"Name {{n}} topics. It is {{datetime.datetime.now().isoformat()}}, in session {{uuid.uuid4()}}"
    topics = range(int(re.search(r"\\d+", ask("echoes", prompt))[0]))
    together(lambda number: ask(prompt=f"Topic {{number}}"), topics[:n])
    """
    result = rehearse(rehearser, source, 4, "2,6")

    assert (result.code, sizes_of(result)) == (1, [2]) and "the model is told the size" in message_of(result)


def test_pool_with_the_time_in_its_prompts_keeps_its_rows(rehearser: Rehearser) -> None:
    source = f"""{POOL}
    import datetime
    ask(prompt=f"Split this into 6 parts of 2 pages. It is {{datetime.datetime.now().isoformat()}}")
    together(lambda number: ask(prompt=f"Part {{number}} at {{datetime.datetime.now().isoformat()}}"), range(6))
    """
    result = rehearse(rehearser, source, 4, "1,2,6")

    assert (result.code, sizes_of(result)) == (0, [1, 2, 6]), result.stderr


def test_single_recorded_agent_says_nothing_of_a_team(rehearser: Rehearser) -> None:
    result = rehearse(rehearser, REVIEWERS, 1, "4", "--format", "json")

    assert result.rows == [] and "only size 1 was recorded" in json.loads(result.stdout)["no_result"][0]["reason"]


def test_program_that_decides_keeps_its_rows_and_states_the_assumption(rehearser: Rehearser) -> None:
    result = rehearse(rehearser, REVIEWERS, 3, "2,3,8", "--budget", "1usd")

    assert (result.code, sizes_of(result)) == (0, [2, 3, 8]), result.stderr
    screen = " ".join(result.stdout.split())
    assert "This assumes that its agents answer" in screen.partition("calls")[0] and "Size 3 was recorded." in screen


def test_edited_program_is_swapped_against_itself(rehearser: Rehearser) -> None:
    rehearser.record([*rehearser.python(REVIEWERS), "3"])
    edited = rehearser.python(REVIEWERS.replace("range(n)", "range(2 * n)").replace("You are", "Act as"))
    result = rehearser.rehearse([*edited, "{n}"], sizes="3,5")

    assert (result.code, sizes_of(result)) == (0, [3, 5]), result.stderr


def test_program_without_a_size_can_be_gated(rehearser: Rehearser) -> None:
    command = [*rehearser.python(REVIEWERS), "3"]
    rehearser.record(command)
    result = rehearser.rehearse(command, sizes="")
    assert len(result.rows) == 4
    assert result.stdout.startswith("The program takes") and "size 1" not in result.stdout, result.stdout
    assert rehearser.result(rehearser.brooks("baseline", "record", "rehearsal.jsonl")).code == 0

    rehearser.python(REVIEWERS.replace("range(n)", "range(2 * n)"))
    assert len(rehearser.rehearse(command, sizes="").rows) == 7
    assert rehearser.result(rehearser.brooks("check")).code == 1
    assert "needs the sizes" in rehearser.rehearse([*command, "{n}"], sizes="").stderr


@pytest.mark.parametrize(
    ("start", "cause"),
    [("<<<<<<< HEAD\n", "merge conflict"), ("version https://git-lfs.github.com/spec/v1\n", "git lfs pull")],
)
def test_file_from_git_is_refused_with_its_cause(rehearser: Rehearser, start: str, cause: str) -> None:
    command = rehearser.record_one_call()
    path = rehearser.folder / REPLIES
    path.write_text(start + path.read_text())
    result = rehearser.rehearse(command)

    assert result.code == 2 and cause in message_of(result)
