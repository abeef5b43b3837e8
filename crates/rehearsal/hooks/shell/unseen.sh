#!/bin/sh
# Stands first in PATH under the name of a command that may call a model. src/launch/unseen.rs has the patterns.
name=${0##*/}
folder=${0%/*}

line=$(printf '%s ' "$name" "$@" | tr '\n' ' ')
if printf '%s\n' "$line" | grep -E -e "${BROOKS_UNSEEN:-^$}" | grep -Eqv -e "${BROOKS_HARMLESS:-^$}"; then
    printf '{"unseen":"%s"}\n' "$name" >>"$folder/../$$-shell.jsonl"
    if [ -n "${BROOKS_STAND_IN:-}" ]; then
        echo "brooks rehearse refused to start $name" >&2
        exit 1
    fi
fi
exec "$(readlink "$folder/real/$name")" "$@"
