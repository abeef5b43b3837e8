# shellcheck shell=bash
# Runs and times the steps of .ci/run and .ci/release. Each step is a script in this folder and also runs alone.

steps() {
    local step started
    for step in "$@"; do
        printf '\n== %s\n' "$step"
        started=$SECONDS
        ".ci/$step" || fail "step $step failed"
        echo "== $step took $((SECONDS - started)) s"
    done
}

# together 'STEP..' 'STEP..' runs two groups at once. They have separate build folders, and fill each other's idle cores.
together() {
    local first second status=0
    read -ra first <<<"$1"
    read -ra second <<<"$2"
    # shellcheck disable=SC2154 # tools.sh sets scratch
    (steps "${second[@]}") >"$scratch/log" 2>&1 &
    (steps "${first[@]}") || status=1
    wait $! || status=1
    cat "$scratch/log"
    return "$status"
}
