#!/bin/sh
# Succeeds once a node other than STORESCOPE_NODE leads every partition in STORESCOPE_LOGS.
# A partition in STORESCOPE_INTACT_LOGS needs no leader if this node is its only replica.
#
# Usage: kafka.sh BOOTSTRAP_SERVERS [--command-config FILE]
#   storescope guard --check-replicas 'kafka.sh a:9092,b:9092,c:9092' -- BROKER_COMMAND
#
# It needs `timeout`, and the tools of Kafka 3.3 or later in KAFKA_HOME/bin or on PATH.
# KAFKA_TOOL_OPTS has Java options for the tools, such as the path of a JAAS file.
set -fu
: "${1:?usage: kafka.sh BOOTSTRAP_SERVERS [--command-config FILE]}"
: "${STORESCOPE_NODE?}" "${STORESCOPE_LOGS:?}"

# These belong to the broker. A tool would take its ports and its heap, and write to its logs.
unset JMX_PORT KAFKA_JMX_OPTS KAFKA_DEBUG KAFKA_HEAP_OPTS KAFKA_JVM_PERFORMANCE_OPTS \
    KAFKA_LOG4J_OPTS KAFKA_GC_LOG_OPTS GC_LOG_ENABLED
export KAFKA_OPTS="${KAFKA_TOOL_OPTS-}"
PATH=${KAFKA_HOME:+$KAFKA_HOME/bin:}$PATH

fail() {
    printf 'check-replicas: %s\n' "$1"
    exit 1
}

# Runs a tool, and sets `answer`. A tool would retry for a minute, which is all of guard's time.
ask() {
    subject=$1 name=$2
    shift 2
    tool=$(command -v "$name.sh" || command -v "$name") ||
        fail "$name is neither in KAFKA_HOME/bin nor on PATH"
    answer=$(timeout 20 "$tool" --bootstrap-server "$@" 2>&1) && return
    reason=$(printf '%s\n' "$answer" | grep -E 'Error|Exception|error:|option|found' | head -n 1)
    fail "no answer from $subject${reason:+: $reason}"
}

require_other() {
    case $2 in
        '' | *[!0-9]*) fail "$1 has no leader" ;;
        "$STORESCOPE_NODE") fail "this node ($2) is still the leader of $1" ;;
    esac
}

partitions=''
for log in $STORESCOPE_LOGS; do
    if [ "$log" = __cluster_metadata-0 ]; then
        # Only the quorum's leader answers this request.
        ask "the leader of $log" kafka-metadata-quorum "$@" describe --status
        require_other "$log" "$(printf '%s\n' "$answer" | awk '$1 == "LeaderId:" { print $2 }')"
    else
        partitions="$partitions $log"
    fi
done
[ -n "$partitions" ] || exit 0

# Prints its arguments as the regular expressions that the tools take, edited by a script of sed.
patterns() {
    script=$1 separator=$2
    shift 2
    printf '%s\n' "$@" | sed -e 's/\./[.]/g' -e "$script" |
        awk -v separator="$separator" '!seen[$0]++ { printf "%s%s", (n++ ? separator : ""), $0 }'
}

# shellcheck disable=SC2086 # The names have no spaces, and `set -f` prevents globbing.
ask "$1" kafka-topics "$@" --describe --topic "$(patterns 's/-[0-9]*$//' '|' $partitions)"
# Each line is a partition that needs a leader, and that leader.
leaders=$(printf '%s\n' "$answer" | PARTITIONS=$partitions awk '
    $3 == "Partition:" { leader[$2 "-" $4] = $6; replicas[$2 "-" $4] = $8 }
    END {
        for (i = split(ENVIRON["STORESCOPE_INTACT_LOGS"], names, " "); i > 0; i--) intact[names[i]] = 1
        count = split(ENVIRON["PARTITIONS"], names, " ")
        for (i = 1; i <= count; i++) {
            name = names[i]
            is_only_replica = (name in replicas) && replicas[name] "" == ENVIRON["STORESCOPE_NODE"] ""
            if (!(is_only_replica && (name in intact))) print name, leader[name]
        }
    }') || fail "awk has failed"
[ -n "$leaders" ] || exit 0
partitions=''
while read -r log leader; do
    require_other "$log" "$leader"
    partitions="$partitions $log"
done <<END
$leaders
END

# The metadata names a dead leader until its session expires, but only a live one returns an offset.
# shellcheck disable=SC2086
ask "the leaders" kafka-get-offsets "$@" \
    --topic-partitions "$(patterns 's/-\([0-9]*\)$/:\1/' , $partitions)"
silent=$(printf '%s\n' "$answer" | PARTITIONS=$partitions awk -F : '
    { answered[$1 "-" $2] = 1 }
    END {
        count = split(ENVIRON["PARTITIONS"], names, " ")
        for (i = 1; i <= count; i++) if (!(names[i] in answered)) { print names[i]; exit }
    }') || fail "awk has failed"
[ -z "$silent" ] || fail "no answer from the leader of $silent"
