//! A message is encoded as the real broker stores it.

use super::support::{case_of, store_of};
use crate::RocketMq;
use crate::format::message::{self, MessageVersion};
use crate::writing::record;
use storescope_bytes::decode::Cursor;
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::StoreBrowser;

const RELEASES: [&str; 5] = ["4.9.3", "4.9.8", "5.1.4", "5.3.3", "5.5.1"];

/// Decodes every message of a real log and encodes it again.
#[test]
fn a_message_is_written_as_the_real_broker_writes_it() {
    for release in RELEASES {
        let store = store_of(case_of(release, "clean-shutdown").store());
        let broker = RocketMq;
        let mut written = 0;
        let visit = &mut |_: &str, _, bytes: &[u8]| {
            let mut cursor = Cursor::whole(bytes);
            let frame = message::parse_size_and_magic(&mut cursor, &mut ()).unwrap();
            let head = message::parse_header_and_body(&mut cursor, None, true, &mut ()).unwrap();
            let version = MessageVersion::from_magic(frame.magic).unwrap();
            let tail =
                message::parse_topic_and_properties(&mut cursor, version, None, &mut ()).unwrap();
            let ours = record::encode_message(&head, tail.topic, tail.properties);
            assert!(ours.as_deref() == Some(bytes), "{release}: {head:?}");
            written += 1;
        };
        broker
            .for_each_log_entry(&store, &RecoveryOptions::default(), visit)
            .unwrap();
        assert!(written > 50, "{release}: {written}");
    }
}
