#!/usr/bin/env bash
# Records tests/cases/what_if/power anew: the real brokers write, and their files are copied at drawn moments, with how far each was forced to disk.
# usage: power.sh [BROKER-RELEASE…]   such as rocketmq-4.9.3; without any, all that are kept
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
cases=$here/../cases/what_if/power
lives=4
[ $# -gt 0 ] || set -- rocketmq-4.9.3 rocketmq-5.1.4 rocketmq-5.5.1 kafka-2.8.2 kafka-3.9.2 kafka-4.4.0
made=$(mktemp -d); trap 'rm -rf "$made"' EXIT
mkdir -p "$cases"
for broker; do
  "$here/${broker%%-*}/run.sh" "${broker#*-}" power "$made/$broker" 1 $lives
  tar --sort=name --mtime=@1700000000 --owner=0 --group=0 --numeric-owner --mode=u+rw,go+r -cf - -C "$made" "$broker" |
    zstd -19 -q -f -o "$cases/$broker.tar.zst"
done
