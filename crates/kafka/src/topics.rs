//! The topics whose records have a known purpose: the broker's own, and those of Kafka Streams,
//! Kafka Connect and Schema Registry.
//!
//! The finding of a row says what losing its records does, and what to do then.

use super::format::layout::{GROUPS_TOPIC, TRANSACTIONS_TOPIC};
use super::ids;

pub(crate) const SHARE_STATE_TOPIC: &str = "__share_group_state";
pub(crate) const REMOTE_METADATA_TOPIC: &str = "__remote_log_metadata";

/// A topic setting and its value.
pub(crate) type Setting = (&'static str, &'static str);
pub(crate) const COMPACTED: Option<Setting> = Some(("cleanup.policy", "compact"));
const KEPT_FOREVER: Option<Setting> = Some(("retention.ms", "-1"));

/// Who reads the records of a topic.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reader {
    Broker,
    /// An application reads the topic from its beginning to rebuild its state.
    StateStore,
    /// A group reads each record once.
    Group,
}

/// A row of the table.
#[derive(Debug)]
pub(crate) struct WellKnownTopic {
    /// The topic's name. A leading `*` stands for the part that an application chooses.
    name: &'static str,
    pub reader: Reader,
    /// The setting with which its owner keeps retention from deleting records.
    pub setting: Option<Setting>,
    /// The id of the finding that reports lost records.
    pub finding: &'static str,
}

#[rustfmt::skip]
const TOPICS: [WellKnownTopic; 10] = {
    use Reader::{Broker, Group, StateStore};
    const fn row(name: &'static str, reader: Reader, setting: Option<Setting>, finding: &'static str) -> WellKnownTopic {
        WellKnownTopic { name, reader, setting, finding }
    }
    [
        row(GROUPS_TOPIC,          Broker,     COMPACTED,    ids::K_LOST_COMMITS),
        row(TRANSACTIONS_TOPIC,    Broker,     COMPACTED,    ids::K_LOST_TRANSACTION_STATE),
        row(SHARE_STATE_TOPIC,     Broker,     KEPT_FOREVER, ids::K_LOST_SHARE_STATE),
        row(REMOTE_METADATA_TOPIC, Broker,     KEPT_FOREVER, ids::K_LOST_REMOTE_METADATA),
        row("*-changelog",         StateStore, None,         ids::K_LOST_CHANGELOG),
        row("*-repartition",       Group,      None,         ids::K_LOST_REPARTITION),
        row("connect-configs",     StateStore, COMPACTED,    ids::K_LOST_CONNECT_CONFIGS),
        row("connect-offsets",     StateStore, COMPACTED,    ids::K_LOST_CONNECT_OFFSETS),
        row("connect-status",      StateStore, COMPACTED,    ids::K_LOST_CONNECT_STATUS),
        row("_schemas",            StateStore, COMPACTED,    ids::K_LOST_SCHEMAS),
    ]
};

/// Returns the row of a topic.
pub(crate) fn find(topic: &str) -> Option<&'static WellKnownTopic> {
    TOPICS.iter().find(|row| match row.name.strip_prefix('*') {
        Some(ending) => topic.ends_with(ending),
        None => topic == row.name,
    })
}

/// Returns true if only the broker reads the topic. Retention deletes nothing from such a topic,
/// and it is never tiered.
pub(crate) fn is_internal(topic: &str) -> bool {
    find(topic).is_some_and(|row| row.reader == Reader::Broker)
}
