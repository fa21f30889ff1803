//! What to do with a store. Every command, the page and the report word one [`Diagnosis`].
//!
//! What is decided is the list of [`Problem`]s. The action, the steps and the exit statuses all
//! follow from that list. The baseline is the broker that never stopped: what it would have left or
//! deleted too decides nothing.

#[doc(inline)]
pub use storescope_advice::{
    AcceptedLosses, AdvisedStep, Boot, ClusterDiagnosis, Diagnosis, GuardDecision, GuardVerdict,
    Ledger, LostOnMaster, OtherCopy, Problem, RepairRefusal, Status, UnattendedRepair, UnseenCause,
    UnseenLoss,
};
