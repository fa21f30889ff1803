#!/bin/sh
# Adds the paths in stores that only a real broker has written to the recorded list.
# Usage: paths.sh rocketmq|kafka STORE... Numbers become 0, and the names of topics become T.
set -eu

list=$(dirname "$0")/../../cases/hosts/$1-paths.txt
shift
for store in "$@"; do
    (cd "$store" && find . -type f)
done | sed -E '
    s,^\./,,
    s,^(remote-log-index-cache)/[^.]+,\1/0,
    s,[0-9]+,0,g
    s,^([a-z_]*consumequeue[a-z_]*|compaction/[A-Za-z]+)/[^/]+/0/,\1/T/0/,
    s,^[^/]+-0\.[^/]+-(delete|future|stray)/,T-0.0-\1/,
    /^__cluster_metadata-0/!s,^[^/]+-0/,T-0/,
' | LC_ALL=C sort -u -o "$list" - "$list"
