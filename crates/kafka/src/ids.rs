//! The ids of Kafka's repairs, together with the shared ids.

pub(crate) use storescope_model::ids::*;

pub(crate) const REPAIR_BATCH_EMPTIED: &str = "batch-emptied";
pub(crate) const REPAIR_CHECKPOINTS_AWAY: &str = "checkpoints-away";
pub(crate) const REPAIR_CONSUMED_AWAY: &str = "consumed-away";
pub(crate) const REPAIR_EPOCHS_REBUILT: &str = "epochs-rebuilt";
pub(crate) const REPAIR_FILLERS_REPLACED: &str = "fillers-replaced";
pub(crate) const REPAIR_FLAG_AWAY: &str = "flag-away";
pub(crate) const REPAIR_REBUILD_INDEX: &str = "index-anew";
pub(crate) const REPAIR_REBUILD_INDEXES: &str = "indexes-anew";
pub(crate) const REPAIR_FILL_LOG: &str = "log-mended";
pub(crate) const REPAIR_LOG_RESTORED: &str = "log-restored";
pub(crate) const REPAIR_LOG_START_RIGHT: &str = "log-start-right";
pub(crate) const REPAIR_LOG_STARTS_AWAY: &str = "log-starts-away";
pub(crate) const REPAIR_MESSAGE_LIMIT_RAISED: &str = "message-limit-raised";
pub(crate) const REPAIR_REBUILD_METADATA: &str = "metadata-anew";
pub(crate) const REPAIR_METADATA_FILLED: &str = "metadata-filled";
pub(crate) const REPAIR_METADATA_RESTORED: &str = "metadata-restored";
pub(crate) const REPAIR_NAME_RIGHT: &str = "name-right";
pub(crate) const REPAIR_REFETCH_PARTITIONS: &str = "refetch-partitions";
pub(crate) const REPAIR_SNAPSHOT_AWAY: &str = "snapshot-away";
pub(crate) const REPAIR_TIME_INDEXES: &str = "time-indexes-rebuilt";
pub(crate) const REPAIR_TOPICS_REBUILT: &str = "topics-rebuilt";
pub(crate) const REPAIR_TOPIC_IDS_RESET: &str = "topic-ids-reset";
pub(crate) const REPAIR_TOPIC_ID_AWAY: &str = "topic-id-away";
pub(crate) const REPAIR_TOPIC_ID_BACK: &str = "topic-id-back";
pub(crate) const REPAIR_WRONG_INDEXES: &str = "wrong-indexes-rebuilt";
