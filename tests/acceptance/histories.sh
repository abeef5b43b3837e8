#!/usr/bin/env bash
# Cases that need a git repository or a look at a written file.
# usage: histories.sh BROOKS
brooks=$(realpath "$1")
top=$(mktemp -d) || exit 2
trap 'rm -rf "$top"' EXIT
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
unset GIT_DIR GIT_WORK_TREE GIT_INDEX_FILE
held=0 all=0

# check NAME FUNCTION: runs the function in an empty folder. What it prints is the reason for a failure.
check() {
    all=$((all + 1)); mkdir "$top/$all"
    if why=$(cd "$top/$all" && "$2" 2>&1); then held=$((held + 1)); else echo "$1: ${why//$'\n'/ }"; fi
}
fail() { echo "$*"; exit 1; }
limited() (ulimit -t 60 && exec timeout 600 "$@")
forecast() { limited "$brooks" forecast "$@" --max-agents 1 -r 10 >"$top/out" 2>"$top/err" </dev/null; }
must_forecast() { forecast "$@" || fail "exit $?: $(head -1 "$top/err")"; }

# commit MINUTE
commit() {
    local at="$((1790000000 + $1 * 60)) +0000"
    [[ -d .git ]] || git init -q
    git add -A && GIT_AUTHOR_DATE=$at GIT_COMMITTER_DATE=$at git -c user.name=test -c user.email=test@example.invalid commit -qm step
}

# boxes TITLE TASKS TICKED
boxes() {
    printf '# Plan\n\n'
    for ((i = 0; i < $2; i++)); do ((i < $3)) && mark=x || mark=' '; echo "- [$mark] $1 $i"; done
}

# takes FILE TITLE TIME: the column "takes" of a schedule has that time.
takes() {
    local seen
    seen=$(awk -F' *[|] *' -v title="$2" '!at { for (i = 1; i <= NF; i++) if ($i == "takes") at = i } at && index($0, title) { print $at; exit }' "$1")
    [[ $seen == "$3" ]] || fail "\"$2\" takes $seen"
}

# one_advice PROMPTS READS SECONDS GROWTH SIZES: on a log of prompts in a row, sweep and replay advise the same team size.
one_advice() {
    python3 - "$@" >log.jsonl <<'PY'
import datetime, json, sys
prompts, reads, seconds, growth = map(int, sys.argv[1:5])
now, rows, calls = datetime.datetime(2026, 5, 1, 9), 0, 0
def add(wait, kind, **message):
    global now, rows
    now, rows = now + datetime.timedelta(seconds=wait), rows + 1
    print(json.dumps({"type": kind, "uuid": f"u{rows}", "parentUuid": f"u{rows - 1}" if rows > 1 else None, "version": "2.1.80",
                      "sessionId": "00000001-0000-4000-8000-000000000000", "timestamp": f"{now.isoformat()}.000Z",
                      "message": {"role": kind, **message}}))
for p in range(prompts):
    add(30, "user", content=f"change {p}")
    edits = [("Edit", f"{name}{p}.ts") for name in ("fg" if p % 3 == 0 else "f")]
    for tool, file in [("Read", f"r{p}{k}.ts") for k in range(reads)] + edits + [("Bash", None), (None, None)]:
        calls += 1
        use = {"type": "tool_use", "id": f"t{calls}", "name": tool, "input": {"file_path": file} if file else {"command": "npm test"}}
        add(seconds + calls % 5, "assistant", id=f"m{calls}", model="claude-sonnet-5", stop_reason="tool_use" if tool else "end_turn",
            content=[use if tool else {"type": "text", "text": "done"}],
            usage={"input_tokens": 3, "cache_read_input_tokens": 20000 + growth * calls, "cache_creation_input_tokens": growth, "output_tokens": 340})
        if tool:
            add(2, "user", content=[{"type": "tool_result", "tool_use_id": f"t{calls}", "content": "ok"}])
PY
    size() { limited "$brooks" "$@" 2>/dev/null </dev/null | grep -oE 'Use [0-9]+ agent' | head -1; }
    local text json sweep
    text=$(size replay log.jsonl --agents "$5") json=$(size replay log.jsonl --agents "$5" --format json) sweep=$(size sweep log.jsonl -n "$5")
    [[ -n $text && $text == "$json" && $text == "$sweep" ]] || fail "replay: $text; its JSON: $json; sweep: $sweep"
}

# sized PLAN LEAST MOST [NOTE]: the first open task takes that many seconds, or a message matches NOTE.
sized() {
    must_forecast "$1" --repo . --format json
    python3 - "$top/out" "$top/err" "${@:2}" <<'PY'
import json, re, sys
out, err, least, most, *note = sys.argv[1:]
answer = json.load(open(out))
seconds = answer["schedule"][0]["end_s"]
said = " ".join([open(err).read(), *answer["warnings"], *answer["assumptions"]])
if not (float(least) <= seconds <= float(most) or note and re.search(note[0], said)):
    sys.exit(f"a task takes {seconds:.0f} s, expected {least} to {most}")
PY
}

reused() {
    for k in {0..30}; do boxes 'Fix old fault' 30 "$k" >plan.md; commit $((k * 20)); done
    for k in {0..10}; do boxes 'Add part' 14 "$k" >plan.md; commit $((2000 + k * 20)); done
    sized plan.md 600 1210
}
check 'the ticks of an earlier plan in the same file are not steps of the present tasks' reused

renamed() {
    for k in {0..6}; do boxes 'Add part' 10 "$k" >draft.md; commit $((k * 20)); done
    mv draft.md plan.md; commit 150
    sized plan.md 550 1210 'renam|moved|draft\.md'
}
check 'a renamed plan keeps the pace of its ticks, or a note says why not' renamed

linked() {
    boxes 'Add part' 3 0 >plan.md; echo old >shared.md; ln -s shared.md schedule.md
    must_forecast plan.md --schedule schedule.md
    grep -q 'Add part 2' shared.md || fail 'the target of the link has no schedule'
    [[ -L schedule.md ]] || fail 'the link became a regular file'
}
check 'an output that is a symbolic link is written through, not replaced' linked

chain() { printf 'id,title,time,depends_on,files\na,Add the parser,30m,,pkg/__init__.py\nb,Add the writer,30m,a,pkg/_write.py\nc,Add the tests,30m,b,tests/io.py\n' >plan.csv; }
stalled() {
    chain; must_forecast plan.csv --quota 7d=100usd,used=90% --schedule schedule.md
    takes schedule.md 'Add the writer' '30 min'
}
check 'a task of 30 minutes takes 30 minutes in a schedule that waits for a quota' stalled

literal() {
    chain; must_forecast plan.csv --schedule schedule.md
    grep -qF 'pkg/__init__.py' schedule.md || fail "$(grep -o 'pkg/[^ ]*' schedule.md | head -1)"
}
check 'the schedule gives paths as they are' literal

agreed() { one_advice 10 7 18 1200 1..4; }
check 'sweep and replay advise the same team for one recording' agreed

echo "$held of $all cases pass"
((all > 0 && held == all))
