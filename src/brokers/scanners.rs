//! The list of stripe scanners, from which a worker rebuilds a serialized one.

use crate::kafka::startup::parallel_crc::{BatchCrcScanner, BatchDecodeScanner};
use crate::rocketmq::analysis::losses::records::IntactRecordScanner;
use crate::rocketmq::startup::queues::unit_summary::QueueFileScanner;
use crate::rocketmq::startup::record::log_scanner::RecordValidator;
use crate::store::find::DataEndScanner;
use crate::store::stripes::StripeScanner;
use serde::de::DeserializeOwned;
use std::sync::Arc;

/// Rebuilds the scanner with which a worker validates its part of a file, from the text that [`StripeScanner::in_words`] produced.
pub fn deserialize_scanner(serialized: &str) -> Option<Arc<dyn StripeScanner>> {
    let plain: [Arc<dyn StripeScanner>; 4] = [
        Arc::new(IntactRecordScanner),
        Arc::new(BatchCrcScanner),
        Arc::new(BatchDecodeScanner),
        Arc::new(DataEndScanner),
    ];
    let plain = plain
        .into_iter()
        .find(|scanner| scanner.in_words() == serialized);
    plain
        .or_else(|| scanner_from_json::<RecordValidator>(serialized))
        .or_else(|| scanner_from_json::<QueueFileScanner>(serialized))
}

fn scanner_from_json<L: StripeScanner + DeserializeOwned + 'static>(
    serialized: &str,
) -> Option<Arc<dyn StripeScanner>> {
    Some(Arc::new(serde_json::from_str::<L>(serialized).ok()?))
}
