//! Recovers Kafka's cases, and reads the records of a segment.

pub use recorded::kafka::*;

use crate::recover_with_state;
use serde_json::Value;
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_engine::input;
use storescope_model::Outcome;
use storescope_model::broker::RecoveryOptions;

/// Recovers a Kafka case under its recorded settings.
pub trait Recover {
    fn recover(&self) -> Outcome;
}

impl Recover for Case {
    fn recover(&self) -> Outcome {
        recover_with_state(&self.store(), &self.recovery_options()).outcome
    }
}

/// Returns the lines that `dump` has for the batches in `log` and for their records.
pub fn dump_of(log: &[u8]) -> Vec<Value> {
    let mut store = Store::new("logs");
    let path = StorePath::new("t-0/00000000000000000000.log");
    store.insert(path, Rc::new(log.to_vec()));
    let options = RecoveryOptions {
        release: Some("kafka-3.9.2".to_owned()),
        ..RecoveryOptions::default()
    };
    let mut lines = Vec::new();
    input::model_for(&store, &options)
        .dump_log_as_json(&store, &options, &mut |line| lines.push(line))
        .unwrap();
    lines
}
