#!/bin/sh
# Records which directories the brokers' own classes read from 200 generated settings files.
# Usage: record.sh [SEED]. It needs Java, Maven and gzip, and keeps the jars in $BROKERS.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cd "$work"

javac -Xlint:all -Werror -d . "$here/Directories.java"
for version in rocketmq-4.7.0 rocketmq-4.9.3 rocketmq-4.9.7 rocketmq-5.1.4 rocketmq-5.3.3 \
    kafka-2.5.0 kafka-2.8.2 kafka-3.4.0 kafka-3.9.2 kafka-4.4.0; do
    lib=$("$here/jars.sh" "$version")
    java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Duser.home=home -cp ".:$lib/*" \
        Directories "$version" "${1:-1}" 200 "$version.jsonl"
done
cat ./*.jsonl | gzip -9n >"$here/../../cases/hosts/directories.jsonl.gz"
