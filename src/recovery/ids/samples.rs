//! The names of the sample stores.

pub(crate) const CLEAN_STOP: &str = "clean-stop";
pub(crate) const FLIPPED_BYTE: &str = "flipped-byte";
pub(crate) const HOLE_IN_THE_MIDDLE: &str = "hole-in-the-middle";
pub(crate) const INDEX_LOST: &str = "index-lost";
pub(crate) const KAFKA_CLEAN_DAMAGED: &str = "kafka-clean-damaged";
pub(crate) const KAFKA_INDEX_LOST: &str = "kafka-index-lost";
pub(crate) const KAFKA_PARTITIONS: &str = "kafka-partitions";
pub(crate) const KAFKA_TORN_TAIL: &str = "kafka-torn-tail";
pub(crate) const QUEUES_AHEAD: &str = "queues-ahead";
pub(crate) const QUEUES_BEHIND: &str = "queues-behind";
pub(crate) const REFUSED: &str = "refused";
pub(crate) const START_THAT_HANGS: &str = "start-that-hangs";
pub(crate) const TORN_TAIL: &str = "torn-tail";
