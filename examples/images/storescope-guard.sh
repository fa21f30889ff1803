#!/usr/bin/env bash
# Usage: storescope-guard.sh COMMAND...
#
# Runs a broker's command under `storescope guard`, with options from the container's environment:
#   GUARD_CHECK_REPLICAS  the shell command for --check-replicas
#   GUARD_REPAIR          the folder for --repair
#   GUARD_OPTIONS         other arguments, separated by white space
set -euf

# shellcheck disable=SC2206 # The variable is meant to be split, and `set -f` prevents globbing.
options=(${GUARD_OPTIONS:-})
if [[ -n ${GUARD_CHECK_REPLICAS:-} ]]; then
    options+=(--check-replicas "$GUARD_CHECK_REPLICAS")
fi
if [[ -n ${GUARD_REPAIR:-} ]]; then
    options+=(--repair "$GUARD_REPAIR")
fi
# Before Bash 4.4, `set -u` rejects an empty array.
options+=(--)
exec storescope guard "${options[@]}" "$@"
