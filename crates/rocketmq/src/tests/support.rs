//! Runs the broker on the recorded cases.

pub use recorded::*;

use crate::RocketMq;
use recorded::cache::Cache;
use recorded::case::Case;
use std::path::PathBuf;
use storescope_bytes::store::Store;
use storescope_model::Outcome;
use storescope_model::broker::{RecoveryOptions, RecoveryResult, StartupSimulator};

/// Simulates the startup.
pub fn recover(store: &Store, options: &RecoveryOptions) -> RecoveryResult {
    RocketMq
        .simulate_startup(store, options, false, &mut drop)
        .unwrap()
}

/// Also keeps the state for comparison with a golden, which doubles the time.
pub fn recover_with_state(store: &Store, options: &RecoveryOptions) -> RecoveryResult {
    RocketMq
        .simulate_startup(store, options, true, &mut drop)
        .unwrap()
}

/// Returns the outcome of a case under its recorded settings. It is computed once and shared.
pub fn shared_outcome(case: &Case) -> &'static Outcome {
    static OUTCOMES: Cache<PathBuf, Outcome> = Cache::new();
    OUTCOMES.get_or_init(case.folder.clone(), || {
        recover(&store_of(case.store()), &recovery_options(case)).outcome
    })
}
