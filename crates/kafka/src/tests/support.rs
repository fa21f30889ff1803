//! Runs the broker on the recorded cases.

pub use recorded::*;

use crate::Kafka;
use recorded::kafka::{Case, KafkaCase};
use storescope_bytes::store::Store;
use storescope_model::Outcome;
use storescope_model::broker::{RecoveryOptions, RecoveryResult, StartupSimulator};

/// Simulates the startup.
pub fn recover(store: &Store, options: &RecoveryOptions) -> RecoveryResult {
    Kafka
        .simulate_startup(store, options, false, &mut drop)
        .unwrap()
}

/// Also keeps the state for comparison with a golden, which doubles the time.
pub fn recover_with_state(store: &Store, options: &RecoveryOptions) -> RecoveryResult {
    Kafka
        .simulate_startup(store, options, true, &mut drop)
        .unwrap()
}

/// Recovers a Kafka case under its recorded settings.
pub trait Recover {
    fn recover(&self) -> Outcome;
}

impl Recover for Case {
    fn recover(&self) -> Outcome {
        recover_with_state(&self.store(), &self.recovery_options()).outcome
    }
}
