#!/usr/bin/env bash
# Installs the released binary of the action's own tag in $RUNNER_TEMP/brooks/bin, and sets the step's output
# `downloaded`. If there is no such binary, or if it cannot be verified, the action builds brooks instead.
set -euo pipefail

# Ends the step without a binary. $1 starts the message, and is empty or a workflow command.
build_instead() {
    echo "$1$2, so brooks is built from its sources."
    echo "downloaded=false" >>"$GITHUB_OUTPUT"
    exit 0
}

fetch() {
    curl --fail --silent --location --connect-timeout 20 --max-time 120 --retry 2 --output "$1" \
        "$GITHUB_SERVER_URL/$ACTION_REPOSITORY/releases/download/$ACTION_REF/$1"
}

sha256() {
    if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi | cut -d ' ' -f 1
}

warning="::warning title=brooks check::"

# Both variables are empty if the action is used from a local path.
[[ -n "${ACTION_REPOSITORY:-}" && "${ACTION_REF:-}" =~ ^v[0-9][0-9A-Za-z.+-]*$ ]] ||
    build_instead "" "The action is not used at the tag of a release"

# These are the platforms of .github/workflows/binaries.yml.
case "$RUNNER_OS $RUNNER_ARCH" in
"Linux X64") target=x86_64-unknown-linux-gnu binary=brooks ;;
"Linux ARM64") target=aarch64-unknown-linux-gnu binary=brooks ;;
"macOS ARM64") target=aarch64-apple-darwin binary=brooks ;;
"Windows X64") target=x86_64-pc-windows-msvc binary=brooks.exe ;;
*) build_instead "" "Releases have no binary for $RUNNER_OS on $RUNNER_ARCH" ;;
esac
archive="brooks-$target.tar.gz"

# The names below are relative, because tar takes the drive in a Windows path for a host.
cd "$RUNNER_TEMP"
cd "$(mktemp -d brooks-download.XXXXXX)"

fetch SHA256SUMS || build_instead "" "The checksums of $ACTION_REF could not be downloaded"
expected=$(awk -v name="$archive" '$2 == name { print $1 }' SHA256SUMS)
[ -n "$expected" ] || build_instead "" "The release $ACTION_REF has no $archive"
fetch "$archive" || build_instead "$warning" "$archive could not be downloaded"
[ "$(sha256 <"$archive")" = "$expected" ] || build_instead "$warning" "$archive does not have the published checksum"

tar -xzf "$archive" "./$binary" || build_instead "$warning" "$archive does not hold $binary"
# A self-hosted runner may lack the C library that the binary needs.
"./$binary" --version || build_instead "$warning" "The released binary does not start on this runner"

mkdir -p ../brooks/bin
mv -f "$binary" ../brooks/bin/
echo "downloaded=true" >>"$GITHUB_OUTPUT"
