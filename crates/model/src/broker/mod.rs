//! The traits that a supported broker implements, and the types of their arguments and results.
//!
//! [`BrokerModel`] joins the six traits, one for each job.
//!
//! Views, reports and programs never branch on the kind of broker. Whatever they need to know about
//! it is in the outcome: see [`crate::result::outcome::BrokerUsed`] and the rules that
//! the steps cite.

pub mod advisor;
mod config;
mod errors;
pub mod faulted_files;
mod file_use;
pub mod identity;
mod jobs;
pub mod omissions;
mod options;
mod recovered;
pub mod repaired_copy;
pub mod replication;
pub mod salvage;
pub mod staging;
mod user;

pub use config::{BrokerConf, InstalledVersion, Logging};
pub use errors::{BadRequest, BadSetting};
pub use file_use::{RequiredAccessLookup, RequiredFileAccess};
pub use jobs::{
    BrokerModel, FaultSimulator, RepairProposer, StartupSimulator, StoreAnalyzer, StoreBrowser,
    StoreDetector,
};
pub use jobs::{Expendable, LossSearch, MessageTally};
pub use options::RecoveryOptions;
pub use recovered::{BrowseContext, LogRecordSpan, RecordKind, RecoveryResult};
pub use user::BrokerUnixUser;
