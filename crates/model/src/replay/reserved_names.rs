//! Classifies the components of a path as broker-defined or user-chosen, for redaction.
//!
//! It uses an allowlist: names that every store has, and numbers in exactly the format that the
//! broker uses at that position. An offset in a file name always counts as broker-defined, because
//! a recovery cannot be explained without it.

/// The file and directory names that the brokers define.
const NAMES: [&str; 57] = [
    ".kafka_cleanshutdown",
    ".lock",
    "abort",
    "abort.bak",
    "batchconsumequeue",
    "broker.conf",
    "broker.properties",
    "brokerIdentity",
    "brokerIdentity-temp",
    "checkpoint",
    "checkpoint.bak",
    "cleaner-offset-checkpoint",
    "commitlog",
    "compaction",
    "config",
    "consumequeue",
    "consumequeue_ext",
    "consumerFilter.json",
    "consumerFilter.json.bak",
    "consumerOffset.json",
    "consumerOffset.json.bak",
    "consumerOffsets",
    "consumerOrderInfo.json",
    "consumerOrderInfo.json.bak",
    "delayOffset.json",
    "delayOffset.json.bak",
    "controller.properties",
    "epochFileCheckpoint",
    "epochFileCheckpoint.bak",
    "index",
    "leader-epoch-checkpoint",
    "lock",
    "log-start-offset-checkpoint",
    "messageRequestMode.json",
    "messageRequestMode.json.bak",
    "meta.properties",
    "partition.metadata",
    "quorum-state",
    "recovery-point-offset-checkpoint",
    "replication-offset-checkpoint",
    "rocksdbstore",
    "server.properties",
    "subscriptionGroup.json",
    "subscriptionGroup.json.bak",
    "subscriptionGroups",
    "timercheck",
    "timerlog",
    "timermetrics",
    "timermetrics.bak",
    "timerwheel",
    "topicQueueMapping.json",
    "topicQueueMapping.json.bak",
    "topics",
    "topics.json",
    "topics.json.bak",
    "transactionMetrics",
    "transactionMetrics.bak",
];

/// The name prefixes of the groups that every RocketMQ broker has built in.
const BUILT_IN_GROUPS: [&str; 5] = [
    "CID_ONS",
    "CID_RMQ_SYS_",
    "FILTERSRV_CONSUMER",
    "SELF_TEST_C_GROUP",
    "TOOLS_CONSUMER",
];

/// Returns true for a consumer group that belongs to the broker, and not to an application.
pub fn is_built_in_group(group: &str) -> bool {
    built_in_group_prefix(group).is_some()
}

/// Returns the prefix by which a group of the broker is recognised.
pub(crate) fn built_in_group_prefix(group: &str) -> Option<&'static str> {
    BUILT_IN_GROUPS
        .into_iter()
        .find(|prefix| group.starts_with(prefix))
}

/// The topics that the brokers create for themselves. Their names are not user data.
pub const TOPICS: [&str; 11] = [
    "@metadata",
    "OFFSET_MOVED_EVENT",
    "RMQ_SYS_TRANS_HALF_TOPIC",
    "RMQ_SYS_TRANS_OP_HALF_TOPIC",
    "SCHEDULE_TOPIC_XXXX",
    "SELF_TEST_TOPIC",
    "TBW102",
    "__cluster_metadata",
    "__consumer_offsets",
    "__transaction_state",
    "rmq_sys_wheel_timer",
];

/// Returns true for one of the brokers' own topics, or for a partition of one.
pub(crate) fn is_reserved_topic(name: &str) -> bool {
    const OF_OPTIONAL_FEATURES: [&str; 2] = ["__remote_log_metadata", "__share_group_state"];
    let partition = name
        .rsplit_once('-')
        .filter(|(_, number)| number.len() <= 3 && is_digits(number));
    let topic = partition.map_or(name, |(topic, _)| topic);
    TOPICS.contains(&topic) || OF_OPTIONAL_FEATURES.contains(&topic)
}

/// The extensions of files that are named after an offset.
const EXTENSIONS: [&str; 10] = [
    "*",
    "bak",
    "cleaned",
    "deleted",
    "index",
    "log",
    "snapshot",
    "swap",
    "timeindex",
    "txnindex",
];

/// Who chose a path component: the broker, the user as a topic name, or the user in some other way.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NameOrigin {
    Brokers,
    Topics,
    Somebodys,
}

/// Yields each component of a path with its classification.
pub(crate) fn classify_path_components(path: &str) -> impl Iterator<Item = (&str, NameOrigin)> {
    let mut parent = "";
    let mut grandparent = "";
    path.split('/').map(move |part| {
        let origin = classify_component(part, parent, grandparent);
        (grandparent, parent) = (parent, part);
        (part, origin)
    })
}

/// Returns true if every component of a path is broker-defined.
pub fn is_broker_defined_path(path: &str) -> bool {
    classify_path_components(path).all(|(_, origin)| origin == NameOrigin::Brokers)
}

/// Decides who chose one component of a path, so that redaction keeps only the broker's own names.
/// `parent` and `grandparent` are empty where the path has none.
fn classify_component(name: &str, parent: &str, grandparent: &str) -> NameOrigin {
    // Any directory directly below the consume queue directory is a topic, whatever it looks like.
    // Its subdirectories are queue ids.
    if is_queue_root(parent) {
        return NameOrigin::Topics;
    }
    let is_broker_defined = name.is_empty()
        || NAMES.contains(&name)
        || is_offset_name(name)
        || is_snapshot_name(name)
        || (matches!(parent, "" | "index") && is_timestamp_name(name))
        || (is_queue_root(grandparent) && is_queue_id(name))
        || is_new_file_placeholder(name);
    if is_broker_defined {
        NameOrigin::Brokers
    } else {
        NameOrigin::Somebodys
    }
}

/// Returns true for a directory that has one subdirectory for each topic.
fn is_queue_root(name: &str) -> bool {
    name.ends_with("consumequeue") || name == "consumequeue_ext"
}

/// Returns true for a number exactly as the broker would write it.
fn is_queue_id(name: &str) -> bool {
    name.parse().is_ok_and(|id: i32| id.to_string() == name)
}

/// Returns true for a placeholder such as `<new-1>`.
fn is_new_file_placeholder(name: &str) -> bool {
    name.strip_prefix("<new-")
        .and_then(|rest| rest.strip_suffix('>'))
        .is_some_and(is_digits)
}

/// Returns true for a file name that is an offset: twenty digits with optional known extensions. An
/// offset has at most nineteen digits, so the first digit must be zero.
fn is_offset_name(part: &str) -> bool {
    let mut dotted = part.split('.');
    let number = dotted.next().unwrap_or("");
    let number = number.strip_prefix('-').unwrap_or(number);
    number.len() == 20
        && number.starts_with('0')
        && is_digits(number)
        && dotted.all(|end| EXTENSIONS.contains(&end))
}

/// Returns true for a snapshot of Kafka's metadata, which is named after an offset and an epoch.
fn is_snapshot_name(part: &str) -> bool {
    let numbers = part
        .strip_suffix(".checkpoint")
        .and_then(|stem| stem.split_once('-'));
    numbers.is_some_and(|(offset, epoch)| {
        is_offset_name(offset) && epoch.len() == 10 && epoch.starts_with("00") && is_digits(epoch)
    })
}

/// Returns true for a timestamp such as `20231114221320000`, which is how RocketMQ names an index
/// file.
fn is_timestamp_name(part: &str) -> bool {
    let within = |from: usize, to: usize, min: u32, max: u32| {
        let digits = part.get(from..to).and_then(|digits| digits.parse().ok());
        digits.is_some_and(|number| (min..=max).contains(&number))
    };
    part.len() == 17
        && is_digits(part)
        && within(0, 4, 2010, 2100)
        && within(4, 6, 1, 12)
        && within(6, 8, 1, 31)
        && within(8, 10, 0, 23)
        && within(10, 12, 0, 59)
        && within(12, 14, 0, 59)
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn standard_store_paths_are_broker_defined() {
        for path in [
            "commitlog/00000000001073741824",
            "index/20231114221320000",
            "config/delayOffset.json.bak",
            "index/<new-1>",
            "00000000000000000088-0000000001.checkpoint",
            "00000000000000000000.timeindex",
            "checkpoint",
        ] {
            assert!(is_broker_defined_path(path), "{path}");
        }
    }

    #[test]
    fn numbers_in_a_nonstandard_format_are_user_data() {
        for path in [
            "config/138001380001",
            "commitlog/138001380001",
            "commitlog/41111111111111111111",
            "index/41111111111111111",
            "138001380001/checkpoint",
            "consumequeue/Pay/138001380001",
        ] {
            assert!(!is_broker_defined_path(path), "{path}");
        }
    }

    #[test]
    fn a_topic_that_looks_like_a_word_or_a_number_is_a_topic() {
        let topics =
            |path| classify_path_components(path).any(|(_, origin)| origin == NameOrigin::Topics);
        assert!(topics("consumequeue/13800138000/0/00000000000000000020"));
        assert!(topics("consumequeue/index/0"));
    }
}
