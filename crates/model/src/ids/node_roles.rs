//! The ids of the premises about a node's role in replication.

pub const BEHIND: &str = "role.behind";
pub const COMPARED: &str = "role.compared";
pub const COPIES: &str = "role.copies";
pub const DLEDGER: &str = "role.dledger";
pub const ELECTED: &str = "role.elected";
pub const IN_SYNC: &str = "role.in-sync";
pub const ONLY_COPY: &str = "role.only-copy";
pub const PARTLY_IN_SYNC: &str = "role.partly-in-sync";
pub const REPLICATED: &str = "role.replicated";
pub const SLAVE: &str = "role.slave";
pub const SYNC_MASTER: &str = "role.sync-master";
pub const SYNC_MASTER_ALONE: &str = "role.sync-master-alone";
pub const UNKNOWN: &str = "role.unknown";
