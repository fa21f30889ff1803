//! The roles of files, as `FileFate::role` holds them. The text key of a role is `file.<role>`.

pub const ABORT: &str = "abort";
pub const CHECKPOINT: &str = "checkpoint";
pub const CLEAN_SHUTDOWN: &str = "cleanShutdown";
pub const COMMIT_LOG: &str = "commitLog";
pub const CONFIG: &str = "config";
pub const CONSUME_QUEUE: &str = "consumeQueue";
pub const INDEX: &str = "index";
pub const LEADER_EPOCHS: &str = "leaderEpochs";
pub const LOCK: &str = "lock";
pub const OTHER: &str = "other";
pub const PARTITION_METADATA: &str = "partitionMetadata";
pub const QUORUM_STATE: &str = "quorumState";
pub const RAFT_SNAPSHOT: &str = "raftSnapshot";
pub const SEGMENT: &str = "segment";
pub const SNAPSHOT: &str = "snapshot";
pub const TIME_INDEX: &str = "timeIndex";
pub const TXN_INDEX: &str = "txnIndex";
