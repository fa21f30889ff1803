//! The roles of files, as `FileFate::role` holds them. The text key of a role is `file.<role>`.

pub(crate) const ABORT: &str = "abort";
pub(crate) const CHECKPOINT: &str = "checkpoint";
pub(crate) const CLEAN_SHUTDOWN: &str = "cleanShutdown";
pub(crate) const COMMIT_LOG: &str = "commitLog";
pub(crate) const CONFIG: &str = "config";
pub(crate) const CONSUME_QUEUE: &str = "consumeQueue";
pub(crate) const INDEX: &str = "index";
pub(crate) const LEADER_EPOCHS: &str = "leaderEpochs";
pub(crate) const LOCK: &str = "lock";
pub(crate) const OTHER: &str = "other";
pub(crate) const PARTITION_METADATA: &str = "partitionMetadata";
pub(crate) const QUORUM_STATE: &str = "quorumState";
pub(crate) const RAFT_SNAPSHOT: &str = "raftSnapshot";
pub(crate) const SEGMENT: &str = "segment";
pub(crate) const SNAPSHOT: &str = "snapshot";
pub(crate) const TIME_INDEX: &str = "timeIndex";
pub(crate) const TXN_INDEX: &str = "txnIndex";
