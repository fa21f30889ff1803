//! Runs the engine on the recorded cases, for the tests of the engine and of the programs.

pub mod advice;
pub mod kafka;
pub mod losses;
pub mod plans;
pub mod texts;
pub mod views;

pub use recorded::*;

use cache::Cache;
use case::Case;
use std::path::PathBuf;
use std::rc::Rc;
use storescope_bytes::store::Store;
use storescope_engine::input;
use storescope_model::Outcome;
use storescope_model::broker::{RecoveryOptions, RecoveryResult};

/// Simulates recovery, and also retention if a startup time is given.
pub fn recover(store: &Store, asked: &RecoveryOptions) -> RecoveryResult {
    run_recovery(store, asked, false)
}

/// Returns the outcome of a case under its recorded settings. It is computed once and shared.
pub fn shared_outcome(case: &Case) -> &'static Outcome {
    static OUTCOMES: Cache<PathBuf, Outcome> = Cache::new();
    OUTCOMES.get_or_init(case.folder.clone(), || {
        recover(&store_of(case.store()), &recovery_options(case)).outcome
    })
}

/// Simulates recovery and keeps the state for comparison with a golden, which doubles the time.
pub fn recover_with_state(store: &Store, asked: &RecoveryOptions) -> RecoveryResult {
    run_recovery(store, asked, true)
}

fn run_recovery(store: &Store, asked: &RecoveryOptions, with_state: bool) -> RecoveryResult {
    let analysis = advice::analysis_of(store, asked).with_state(with_state);
    let recovered = analysis.startup(&mut drop).unwrap().clone();
    drop(analysis);
    let mut recovered = Rc::into_inner(recovered).unwrap();
    if let Some(at) = asked.at.filter(|_| recovered.outcome.end.is_loaded()) {
        let forecast =
            input::model_for(store, asked).forecast_retention(store, &recovered, asked, at);
        recovered.outcome.add_retention(at, forecast.unwrap());
    }
    recovered
}
