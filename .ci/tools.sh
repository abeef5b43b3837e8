# shellcheck shell=bash
# Shared by the scripts in this folder: common settings, and installers for their tools. A tool that cannot be
# installed is an error. Tools are cached outside the checkout, in $BROOKS_TOOLS.

export RELEASE=41e1af4cb
export CARGO_TERM_COLOR=never CARGO_INCREMENTAL="${CARGO_INCREMENTAL:-0}"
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

# need_debian COMMAND [PACKAGE]
need_debian() {
    has "$1" && return
    local root=()
    [ "$(id -u)" = 0 ] || root=(sudo)
    "${root[@]}" apt-get update -qq
    "${root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${2:-$1}" >/dev/null
}

need_browser() { has google-chrome || has chromium-browser || need_debian chromium; }

need_conda() {
    has "$1" && return
    has micromamba || fail "$1 is missing: install it, or install micromamba so that this script can"
    micromamba create -q -y -p "$tools/$1" -c conda-forge "$1" >/dev/null
    ln -sf "$tools/$1/bin/$1" "$tools/bin/$1"
}

need_python() {
    cmp -s .ci/requirements.txt "$tools/python/requirements.txt" && return
    [ -x "$tools/python/bin/pip" ] || python3 -m venv "$tools/python"
    "$tools/python/bin/pip" install --quiet --disable-pip-version-check --no-compile -r .ci/requirements.txt
    cp .ci/requirements.txt "$tools/python/"
    hash -r
}

# need_environment FOLDER REQUIREMENTS installs Python packages apart from the tools.
need_environment() {
    cmp -s "$2" "$1/requirements.txt" && return
    python3 -m venv "$1"
    "$1/bin/pip" install --quiet --disable-pip-version-check --no-compile -r "$2"
    cp "$2" "$1/requirements.txt"
}

# need_modules FOLDER PACKAGE_JSON installs Node packages.
need_modules() {
    cmp -s "$2" "$1/installed.json" && return
    mkdir -p "$1"
    cp "$2" "$1/package.json"
    npm install --prefix "$1" --silent --no-audit --no-fund --ignore-scripts
    cp "$2" "$1/installed.json"
}

need_web() {
    has npm || fail 'Node.js 26 or later is required'
    [ -d "$(rustc --print target-libdir --target wasm32-unknown-unknown)" ] || rustup target add wasm32-unknown-unknown
    [ web/node_modules -nt web/package-lock.json ] || npm ci --prefix web --no-audit --no-fund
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

# steps run|release runs the steps of steps.mk, two at a time. After a failure, those that do not depend on it still run.
steps() {
    need_debian make
    make --no-builtin-rules --jobs 2 --keep-going --output-sync --file .ci/steps.mk "$1"
}

# optimising COMMAND.. is for the build that the tests and scorers run. Cargo keeps its crates apart from those of a plain
# build, and shares the dependencies. BROOKS_PLAIN_BUILD=1 selects the plain build.
optimising() {
    if [ -n "${BROOKS_PLAIN_BUILD:-}" ]; then
        "$@"
    else
        RUSTC_WORKSPACE_WRAPPER="$BROOKS_ROOT/.ci/optimising-rustc" "$@"
    fi
}

# run_tests ARGUMENT.. is cargo test with the same random cases each time.
run_tests() { PROPTEST_RNG_SEED="${PROPTEST_RNG_SEED:-1}" optimising cargo test --locked --no-fail-fast "$@"; }

# checking COMMAND.. is for builds without machine code. They share their dependencies, and do not wait for the other builds.
checking() { CARGO_TARGET_DIR="$BROOKS_ROOT/target/check" CARGO_PROFILE_DEV_OPT_LEVEL=0 "$@"; }

# linted COMMAND.. runs clippy on a side crate as part of its build, which saves a second pass over brooks.
linted() { RUSTC_WORKSPACE_WRAPPER="$(rustup which clippy-driver)" "$@"; }

# install_package builds and lints the Python package, and installs it among the tools.
install_package() {
    CARGO_TARGET_DIR="$BROOKS_ROOT/target" PYO3_PYTHON="$tools/python/bin/python" CLIPPY_ARGS=-Dwarnings \
        linted maturin build --quiet --locked --profile dev --compatibility linux \
        --manifest-path "$BROOKS_ROOT/python/Cargo.toml" --out "$scratch"
    pip install --quiet --disable-pip-version-check --force-reinstall --no-deps "$scratch"/brooks-*.whl
}

# probe_front_end NAME OPTION.. runs the probe of tests/accuracy/matrix that compares a front end with the command.
probe_front_end() {
    python3 "$BROOKS_ROOT/tests/accuracy/matrix/score" "$BROOKS_BIN" --cpu-limit 60 --cases 10 --probe "$@" |
        tee "$scratch/probe"
    grep -q '^0 of [1-9][0-9]* checks fail' "$scratch/probe" || fail "the probe $1 failed"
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
