//! The ids of RocketMQ's repairs, together with the shared ids.

pub(crate) use storescope_model::ids::*;

pub(crate) const REPAIR_ABORT_AWAY: &str = "abort-away";
pub(crate) const REPAIR_ABORT_THERE: &str = "abort-there";
pub(crate) const REPAIR_AS_FILES_ARE: &str = "as-files-are";
pub(crate) const REPAIR_BRIDGE: &str = "bridge";
pub(crate) const REPAIR_CHECKPOINT_AWAY: &str = "checkpoint-away";
pub(crate) const REPAIR_CHECKPOINT_BACK: &str = "checkpoint-back";
pub(crate) const REPAIR_COMMIT_LOG_RESTORED: &str = "commit-log-restored";
pub(crate) const REPAIR_COPY_OFF: &str = "copy-off";
pub(crate) const REPAIR_COPY_UNREAD: &str = "copy-unread";
pub(crate) const REPAIR_DELAY_LEVELS: &str = "delay-levels";
pub(crate) const REPAIR_DELAY_OFFSETS_CORRECTED: &str = "delay-offsets-corrected";
pub(crate) const REPAIR_OFFSETS_LOWERED: &str = "offsets-lowered";
pub(crate) const REPAIR_DLEDGER_CHECKPOINT_AWAY: &str = "dledger-checkpoint-away";
pub(crate) const REPAIR_REBUILD_DLEDGER_INDEX: &str = "dledger-index-anew";
pub(crate) const REPAIR_DUPLICATION_OFF: &str = "duplication-off";
pub(crate) const REPAIR_ENTRIES_ERASED: &str = "entries-erased";
pub(crate) const REPAIR_REBUILD_EXTENSION: &str = "extension-anew";
pub(crate) const REPAIR_FILE_LENGTH: &str = "file-length";
pub(crate) const REPAIR_IDLE_QUEUES_RECREATED: &str = "idle-queues-recreated";
pub(crate) const REPAIR_INDEX_TIME_OUT: &str = "index-time-out";
pub(crate) const REPAIR_LIGHT_ENTRIES_CORRECTED: &str = "light-entries-corrected";
pub(crate) const REPAIR_LOG_NAME_RIGHT: &str = "log-name-right";
pub(crate) const REPAIR_QUEUE_OFFSET_RIGHT: &str = "queue-offset-right";
pub(crate) const REPAIR_QUEUE_SIZE: &str = "queue-size";
pub(crate) const REPAIR_REBUILD_QUEUES: &str = "queues-anew";
pub(crate) const REPAIR_QUEUES_EXCEPT_IDLE: &str = "queues-except-idle";
pub(crate) const REPAIR_QUEUES_WHOLE: &str = "queues-whole";
pub(crate) const REPAIR_QUEUES_WITHOUT_DELETED: &str = "queues-without-deleted";
pub(crate) const REPAIR_REFETCH: &str = "refetch";
pub(crate) const REPAIR_RETENTION_RAISED: &str = "retention-raised";
pub(crate) const REPAIR_SCAN_LIMIT_RAISED: &str = "scan-limit-raised";
pub(crate) const REPAIR_TIMER_SLOTS_CLEARED: &str = "timer-slots-cleared";
pub(crate) const REPAIR_TIMER_LIMIT_RAISED: &str = "timer-limit-raised";
pub(crate) const REPAIR_TIMER_LOOP_ENDED: &str = "timer-loop-ended";
pub(crate) const REPAIR_TIMER_RECORDS_CLEARED: &str = "timer-records-cleared";
