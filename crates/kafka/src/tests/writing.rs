//! A batch is encoded as the real broker stores it.

use super::support::kafka;
use super::support::kafka::KafkaCase;
use crate::Kafka;
use crate::format::batch::{BatchHeader, CODEC_MASK};
use crate::format::compression::ZstdTrailingBytesHandling;
use crate::format::record::records;
use crate::writing::batch;
use storescope_model::broker::StoreBrowser;

/// Decodes every uncompressed batch of a real log and encodes it again.
#[test]
fn a_batch_is_written_as_the_real_broker_stores_it() {
    for release in ["2.8.2", "3.9.2", "4.4.0"] {
        let mut written = 0;
        for case in kafka::of_release(release) {
            let (store, asked) = (case.store(), case.recovery_options());
            let visit = &mut |_: &str, _, bytes: &[u8]| {
                let header = BatchHeader::new(bytes);
                let is_plain = header.magic() == Ok(2)
                    && header
                        .attributes()
                        .is_ok_and(|attributes| attributes & CODEC_MASK == 0);
                let read = records(bytes, ZstdTrailingBytesHandling::ToTheEnd, &mut 0);
                let is_sound = read.fault.is_none()
                    && header.crc() == Ok(crate::format::batch::computed_crc(bytes));
                // Compaction leaves offset gaps, and a log append time replaces the times of all
                // records.
                let has_all = header.last_offset_delta().ok()
                    == i32::try_from(read.records.len())
                        .ok()
                        .map(|count| count - 1);
                if !is_plain || !is_sound || !has_all || header.attributes().unwrap() & 0x48 != 0 {
                    return;
                }
                let head = batch::BatchHeaderFields {
                    leader_epoch: header.leader_epoch().unwrap(),
                    attributes: header.attributes().unwrap(),
                    producer_id: header.producer_id().unwrap(),
                    producer_epoch: header.producer_epoch().unwrap(),
                    base_sequence: header.base_sequence().unwrap(),
                };
                let ours = batch::encode_batch(&head, &read.records);
                if ours.as_deref() != Some(bytes) {
                    // The first record need not have the earliest producer timestamp.
                    assert_ne!(
                        header.base_timestamp().ok(),
                        Some(read.records[0].timestamp)
                    );
                    return;
                }
                written += 1;
            };
            let broker = Kafka;
            broker.for_each_log_entry(&store, &asked, visit).unwrap();
        }
        assert!(written > 200, "{release}: {written}");
    }
}
