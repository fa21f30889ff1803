//! The ids of all findings, and of the repairs that broker-independent code creates or recognises.
//!
//! They are constants so that a misspelt id does not compile. The JSON output contains their
//! values. The text key of a finding is `finding.<id>`, and that of a repair is `remedy.<id>`.
//! The other submodules hold the further kinds of id that several modules share.

pub mod dump_markers;
pub mod file_roles;
mod findings;
pub mod node_roles;
pub mod rule_ids;
pub mod samples;
pub mod totals;
pub mod version_sources;

pub use findings::*;
pub use rule_ids::RuleRole;

pub const REPAIR_FILE_AWAY: &str = "file-away";
pub const REPAIR_FOLDER_AWAY: &str = "folder-away";
pub const REPAIR_FOLDER_BACK: &str = "folder-back";
pub const REPAIR_STRAYS_BACK: &str = "strays-back";
pub const REPAIR_FROM_LOCAL_COPY: &str = "from-local-copy";
pub(crate) const REPAIR_FROM_REPLICA: &str = "from-replica";
pub const REPAIR_RESTORE: &str = "restore";
pub(crate) const REPAIR_RESTORE_BACKUP: &str = "restore-backup";
