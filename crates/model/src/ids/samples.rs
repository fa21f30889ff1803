//! The names of the sample stores.

use super::rule_ids;

pub(crate) const CLEAN_STOP: &str = "clean-stop";
pub(crate) const FLIPPED_BYTE: &str = "flipped-byte";
pub(crate) const HOLE_IN_THE_MIDDLE: &str = "hole-in-the-middle";
pub const INDEX_LOST: &str = "index-lost";
pub(crate) const KAFKA_CLEAN_DAMAGED: &str = "kafka-clean-damaged";
pub(crate) const KAFKA_INDEX_LOST: &str = "kafka-index-lost";
pub(crate) const KAFKA_PARTITIONS: &str = "kafka-partitions";
pub(crate) const KAFKA_TORN_TAIL: &str = "kafka-torn-tail";
pub const QUEUES_AHEAD: &str = "queues-ahead";
pub(crate) const QUEUES_BEHIND: &str = "queues-behind";
pub(crate) const REFUSED: &str = "refused";
pub(crate) const START_THAT_HANGS: &str = "start-that-hangs";
pub(crate) const TORN_TAIL: &str = "torn-tail";

/// Each sample store's name, with the rule ID of the recovery step that the sample's explanation
/// (its story) points to. The page offers the samples in this order.
pub const STORIES: [(&str, &str); 13] = [
    (TORN_TAIL, rule_ids::CHECK_BODY_CRC),
    (FLIPPED_BYTE, rule_ids::START_FIRST_FILE),
    (QUEUES_BEHIND, rule_ids::SCAN_ACCEPTED),
    (HOLE_IN_THE_MIDDLE, rule_ids::SCAN_NEXT_FILE),
    (START_THAT_HANGS, rule_ids::REPUT_NO_DATA),
    (INDEX_LOST, rule_ids::INDEX_NEWER_THAN_CHECKPOINT),
    (QUEUES_AHEAD, rule_ids::LOGIC_UNIT_AHEAD),
    (REFUSED, rule_ids::LOAD_LOG_LENGTH),
    (CLEAN_STOP, rule_ids::START_THIRD_LAST_FILE),
    (KAFKA_TORN_TAIL, rule_ids::K_CHECK_TORN),
    (KAFKA_CLEAN_DAMAGED, rule_ids::K_FLAG_PRESENT),
    (KAFKA_INDEX_LOST, rule_ids::K_INDEX_MISSING),
    (KAFKA_PARTITIONS, rule_ids::K_CHECK_OVERHEAD),
];
