//! The list of stripe scanners, from which a worker rebuilds a serialized one.

use std::sync::Arc;
use storescope_bytes::store::find::DataEndScanner;
use storescope_bytes::store::stripes::RecordScanner;
use storescope_kafka::BatchScanner;
use storescope_rocketmq::IntactRecordScanner;
use storescope_rocketmq::QueueFileScanner;

/// Rebuilds the scanner with which a worker validates its part of a file, from the text that
/// [`RecordScanner::serialize_for_worker`] produced.
pub fn deserialize_scanner(serialized: &str) -> Option<Arc<dyn RecordScanner>> {
    let plain: [Arc<dyn RecordScanner>; 4] = [
        Arc::new(IntactRecordScanner),
        Arc::new(BatchScanner {
            decompresses: false,
        }),
        Arc::new(BatchScanner { decompresses: true }),
        Arc::new(DataEndScanner),
    ];
    let plain = plain
        .into_iter()
        .find(|scanner| scanner.serialize_for_worker() == serialized);
    plain.or_else(|| {
        let scanner: QueueFileScanner = serde_json::from_str(serialized).ok()?;
        Some(Arc::new(scanner))
    })
}
