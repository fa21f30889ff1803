#!/bin/sh
# Writes the topics of one stopped Kafka broker back into an empty ZooKeeper. Written by storescope.
#
# Usage: sh znodes.sh [ADDRESS [OPTION...]]
# ADDRESS is the broker's zookeeper.connect. Each OPTION is passed to zookeeper-shell.sh.
# Set ZOOKEEPER_SHELL if that program has another name, or is not on the PATH.
set -u

address='@ADDRESS@'
cluster_id='@CLUSTER_ID@'
producer_ids='@PRODUCER_IDS@'
program=${ZOOKEEPER_SHELL:-zookeeper-shell.sh}
if [ $# -gt 0 ]; then
    address=$1
    shift
fi

topics() {
    cat <<'ZNODES'
@TOPICS@
ZNODES
}

answer=
stop() {
    printf '%s\n' "$answer" | tail -n 20 >&2
    printf 'error: %s\n' "$1" >&2
    exit 1
}

# The program's exit status does not show whether each command has succeeded, so its answers are counted.
count() {
    printf '%s\n' "$answer" | grep -c "$@"
}

[ -n "$address" ] || stop "Give the broker's zookeeper.connect as the first argument."
command -v "$program" >/dev/null || stop "$program was not found. Set ZOOKEEPER_SHELL to its path."
printf 'ZooKeeper: %s\n' "$address"

answer=$(printf 'ls %s\n' /brokers/ids /brokers/topics | "$program" "$address" "$@" 2>&1)
[ "$(count -x -E '\[\]|Node does not exist: /brokers/(ids|topics)')" -eq 2 ] ||
    stop "$address has brokers or topics, or does not answer. Check zookeeper.connect. Nothing was written."

# The broker would create its chroot, but ZooKeeper's shell cannot write below one that is missing.
case $address in
*/?*)
    chroot=/${address#*/}
    answer=$({
        path=
        printf '%s\n' "${chroot#/}" | tr / '\n' | while read -r name; do
            path=$path/$name
            printf 'create %s null\n' "$path"
        done
    } | "$program" "${address%%/*}" "$@" 2>&1)
    [ "$(count -x -F -e "Created $chroot" -e "Node already exists: $chroot")" -eq 1 ] ||
        printf 'warning: The chroot %s could not be created. It must exist already.\n' "$chroot" >&2
    ;;
esac

answer=$({
    printf 'create %s null\n' /brokers /brokers/topics /config /config/topics /latest_producer_id_block
    topics
    printf '%s\n' "set /latest_producer_id_block $producer_ids" 'get /latest_producer_id_block'
} | "$program" "$address" "$@" 2>&1)
if [ "$(count -E '^Created /(brokers|config)/topics/')" -ne "$(topics | grep -c .)" ] || [ "$(count -x -F "$producer_ids")" -ne 1 ]; then
    stop "Some znodes were not written. Remove the cause, delete /brokers/topics and /config/topics, and run this script again."
fi

# The cluster ID comes last, because the broker refuses to start until it is right.
answer=$(printf '%s\n' 'create /cluster null' "create /cluster/id $cluster_id" "set /cluster/id $cluster_id" 'get /cluster/id' |
    "$program" "$address" "$@" 2>&1)
[ "$(count -x -F "$cluster_id")" -eq 1 ] || stop "The topics were written, but not the cluster ID. Set /cluster/id to $cluster_id."

echo 'The topics are back, with unlimited retention. Start the broker, and set their retention again.'
echo 'Topic settings, ACLs, credentials and quotas are gone.'
