#!/bin/sh
# Prints the folder with a broker's jars, after downloading them to $BROKERS if they are absent.
# Usage: jars.sh VERSION, such as kafka-4.1.1. It needs Maven.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
lib=${BROKERS:-$here/../../../target/live/brokers}/$1/lib
if [ ! -d "$lib" ]; then
    mvn --quiet --batch-mode --file "$here/../live/pom.xml" "-P${1%-*}" \
        "-Dbroker.version=${1#*-}" "-DoutputDirectory=$lib.partial" \
        -DincludeScope=runtime dependency:copy-dependencies >&2
    mv "$lib.partial" "$lib"
fi
echo "$lib"
