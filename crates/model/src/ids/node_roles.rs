//! The ids of the premises about a node's role in replication.

pub(crate) const BEHIND: &str = "role.behind";
pub(crate) const COMPARED: &str = "role.compared";
pub(crate) const COPIES: &str = "role.copies";
pub(crate) const DLEDGER: &str = "role.dledger";
pub(crate) const ELECTED: &str = "role.elected";
pub(crate) const IN_SYNC: &str = "role.in-sync";
pub const ONLY_COPY: &str = "role.only-copy";
pub(crate) const PARTLY_IN_SYNC: &str = "role.partly-in-sync";
pub(crate) const REPLICATED: &str = "role.replicated";
pub(crate) const SLAVE: &str = "role.slave";
pub(crate) const SYNC_MASTER: &str = "role.sync-master";
pub(crate) const UNKNOWN: &str = "role.unknown";
