#!/bin/sh
# Records the settings of the brokers' own configuration classes, with their defaults.
# It needs Java and Maven, and keeps the jars in $BROKERS.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
cd "$work"

javac -Xlint:all -Werror -d . "$here/Settings.java"
for version in rocketmq-4.9.7 rocketmq-5.3.3 rocketmq-5.5.1 kafka-3.9.2 kafka-4.1.1; do
    lib=$("$here/jars.sh" "$version")
    java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Duser.home=home -cp ".:$lib/*" \
        Settings "$version" "$version.tsv" >/dev/null
done
for broker in rocketmq kafka; do
    LC_ALL=C sort -u "$broker"-*.tsv >"$here/../../cases/hosts/$broker-settings.tsv"
done
