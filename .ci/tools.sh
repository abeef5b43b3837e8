# shellcheck shell=bash
# Shared by the scripts in this folder: common settings, and installers for their tools. A tool that cannot be
# installed is an error. Tools are cached outside the checkout, in $BROOKS_TOOLS.

export RELEASE=41e1af4cb
export CARGO_TERM_COLOR=never
# pip compiles the packages once. Nothing else is cached, because a rehearsal could not write to the cache.
export PYTHONDONTWRITEBYTECODE=1
export BROOKS_ROOT="$PWD"
export BROOKS_BIN="${BROOKS_BIN:-$PWD/target/debug/brooks}"
tools="${BROOKS_TOOLS:-${XDG_CACHE_HOME:-$HOME/.cache}/brooks-ci}"
export PATH="$tools/python/bin:$tools/bin:$PATH"
mkdir -p "$tools/bin" target
scratch="$(mktemp -d)"
trap 'rm -rf "$scratch"' EXIT

fail() {
    echo "error: $*" >&2
    exit 1
}

has() { command -v "$1" >/dev/null; }

# attempt NAME COMMAND.. runs one part of a step, and goes on if it fails. `conclude` then fails, and names those parts.
failed_parts=()
attempt() { "${@:2}" || failed_parts+=("$1"); }
conclude() { [ ${#failed_parts[@]} = 0 ] || fail "these parts failed: ${failed_parts[*]}"; }

# installing NAME COMMAND.. runs a command while no other step installs anything under that name.
installing() (
    flock 9
    "${@:2}"
) 9>"$tools/$1.lock"

install_debian() {
    has "$1" && return
    local root=()
    [ "$(id -u)" = 0 ] || root=(sudo)
    "${root[@]}" apt-get update -qq
    "${root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${2:-$1}" >/dev/null
}

# need_debian COMMAND [PACKAGE]
need_debian() { installing debian install_debian "$@"; }

need_browser() { has google-chrome || has chromium-browser || need_debian chromium; }

need_conda() {
    has "$1" && return
    has micromamba || fail "$1 is missing: install it, or install micromamba so that this script can"
    installing conda micromamba create -q -y -p "$tools/$1" -c conda-forge "$1" >/dev/null
    ln -sf "$tools/$1/bin/$1" "$tools/bin/$1"
}

install_environment() {
    cmp -s "$2" "$1/requirements.txt" && return
    [ -x "$1/bin/pip" ] || python3 -m venv "$1"
    "$1/bin/pip" install --quiet --disable-pip-version-check -r "$2"
    cp "$2" "$1/requirements.txt"
}

# need_environment FOLDER REQUIREMENTS installs Python packages.
need_environment() { installing "$(basename "$1")" install_environment "$@"; }

need_python() {
    need_environment "$tools/python" .ci/requirements.txt
    hash -r
}

install_modules() {
    cmp -s "$2" "$1/installed.json" && return
    mkdir -p "$1"
    cp "$2" "$1/package.json"
    npm install --prefix "$1" --silent --no-audit --no-fund --ignore-scripts
    cp "$2" "$1/installed.json"
}

# need_modules FOLDER PACKAGE_JSON installs Node packages.
need_modules() { installing "$(basename "$1")" install_modules "$@"; }

install_target() { [ -d "$(rustc --print target-libdir --target "$1")" ] || rustup target add "$1"; }

need_target() { installing rustup install_target "$1"; }

install_web() { [ web/node_modules -nt web/package-lock.json ] || npm ci --prefix web --no-audit --no-fund; }

need_web() {
    has npm || fail 'Node.js 26 or later is required'
    installing web install_web
}

# The compiled dependencies are kept between runs, so that a new clone compiles only brooks. Cargo still checks each of
# them against the lock file and the compiler. Nothing that was compiled from the checkout is kept.
dependencies="$tools/dependencies.tar"

restore_dependencies() {
    if [ -f "$dependencies" ] && [ ! -d target/debug ]; then tar -x -f "$dependencies"; fi
}

save_dependencies() {
    find target web/target -type f -path '*/build/*' -not -path '*brooks*' -print0 |
        tar -c --format=posix --null -T - -f "$dependencies.new"
    mv "$dependencies.new" "$dependencies"
}

# steps run|release [PREFIX] runs the steps of steps.mk, two at a time, and lists their results. After a failure, those that
# do not use its products still run. PREFIX starts the command that repeats a step.
steps() {
    need_debian make
    local make=(make --no-builtin-rules --no-print-directory --file .ci/steps.mk) status=0
    "${make[@]}" --jobs 2 --keep-going --output-sync RESULTS="$scratch" "$1" || status=$?

    local row='%-18s %-8s %7s %7s   %s\n' step result real user system total=0
    # shellcheck disable=SC2059 # the format is the same for all rows
    {
        printf "\n$row" step result 'real s' 'CPU s' 'to repeat'
        for step in $("${make[@]}" list OF="$1"); do
            result='not run' real=0 user=0 system=0
            [ ! -f "$scratch/$step" ] || { result=FAILED && read -r real user system <"$scratch/$step"; }
            [ ! -f "$scratch/$step.passed" ] || result=passed
            printf "$row" "$step" "$result" "$real" $((user + system)) "${2:-}.ci/$step"
            total=$((total + user + system))
        done
    }
    [ "$status" = 0 ] || fail "a step failed, after $SECONDS s and $total s of CPU; those that need its products were not run"
    echo "all steps passed in $SECONDS s, with $total s of CPU"
}

# without_warnings COMMAND.. fails if the compiler warns. With -D warnings, one crate's warning would hide those of the crates above it.
without_warnings() { "$@" 2>&1 | tee "$scratch/log" && ! grep -qE '^ *--> .*\.rs:' "$scratch/log"; }

run_tests() { cargo test --locked --no-fail-fast "$@"; }

# enter_python_tests copies the tests and examples of the package away from its sources, so that they import the installed one.
enter_python_tests() {
    git ls-files python | grep -vE '^python/(brooks/|src/|Cargo)' | tar -c -T - | tar -x -C "$scratch" --strip-components 1
    cd "$scratch" || exit
}

# python_tests ARGUMENT.. and web_tests ARGUMENT.. fail if a test is skipped.
python_tests() {
    timeout 1800 python -m pytest -q -rsfE --durations 5 "$@" | tee "$scratch/log" && ! grep '^SKIPPED' "$scratch/log"
}

web_tests() {
    (cd web && node --test --test-concurrency=1 --test-reporter=tap "$@") | tee "$scratch/log" &&
        grep -qx '# skipped 0' "$scratch/log"
}

# probe_front_end NAME OPTION.. runs the probe of tests/accuracy/matrix that compares a front end with the command.
probe_front_end() {
    python3 "$BROOKS_ROOT/tests/accuracy/matrix/score" "$BROOKS_BIN" --cpu-limit 60 --cases 10 --probe "$@" |
        tee "$scratch/probe" && grep -q '^0 of [1-9][0-9]* checks fail' "$scratch/probe"
}

need_binary() {
    [ -x "$BROOKS_BIN" ] || fail "$BROOKS_BIN is missing: run .ci/readme, or set BROOKS_BIN"
}

# has_data succeeds if other people's data was named, or is beside the checkout.
has_data() { [ -n "${BROOKS_DATA:-}" ] || [ -d ../shared/data ]; }

need_data() {
    BROOKS_DATA="$(realpath -m "${BROOKS_DATA:-../shared/data}")"
    export BROOKS_DATA
    local name
    for name in call-logs experiments findings hosted-batches outcomes paper paper-all plan-corpus plans \
        recorded-teams samples scaling-tables teams trace-corpus verification votes; do
        [ -d "$BROOKS_DATA/$name" ] || fail "the data set $BROOKS_DATA/$name is missing: set BROOKS_DATA"
    done
}

# data_tests prints the full names of the tests that are marked "needs BROOKS_DATA". It reads the sources, because the test
# harness cannot select by that reason. A test that it misses fails in .ci/test.
data_tests() {
    grep -r -A 1 -xF '#[ignore = "needs BROOKS_DATA"]' tests/it |
        sed -nE 's,/mod\.rs-,.rs-,; s,/,::,g; s,^tests::it::(.*)\.rs-fn (\w+).*,\1::\2,p'
}
