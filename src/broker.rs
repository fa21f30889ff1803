//! The traits that a supported broker implements, and the types of their arguments and results.
//!
//! [`BrokerModel`] joins the six traits, one for each job.

#[doc(inline)]
pub use storescope_model::broker::{
    BadRequest, BadSetting, BrokerConf, BrokerModel, BrokerUnixUser, BrowseContext, FaultSimulator,
    InstalledVersion, LogRecordSpan, Logging, RecordKind, RecoveryOptions, RecoveryResult,
    RepairProposer, RequiredAccessLookup, RequiredFileAccess, StartupSimulator, StoreAnalyzer,
    StoreBrowser, StoreDetector, advisor, identity, repaired_copy, salvage,
};
