//! The work for a truncation of many messages is limited, and its counts are those of the list.

use crate::store::passes::Message;
use crate::support::incidents::LOG;
use crate::support::work::Work;
use std::collections::BTreeMap;
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::result::plan::Plan;

const MESSAGES: u64 = 300_000;
const LOG_BYTES: usize = 96 << 20;

/// Builds a crashed store with a zeroed page after its first MiB. Of every 100 messages, one is
/// delayed and one is a retry. Each tenth of those has no other form in the log.
fn damaged_store(has_retries: bool) -> Store {
    let mut log = Vec::new();
    let mut queues = BTreeMap::<_, Vec<u8>>::new();
    for number in 0..MESSAGES {
        let is_alone = number % 1000 < 100;
        let (original, topic, properties) = match number % 100 {
            10 => (
                number,
                "SCHEDULE_TOPIC_XXXX",
                "DELAY\x013\x02REAL_TOPIC\x01Orders\x02REAL_QID\x010\x02",
            ),
            26 if !is_alone => (number - 16, "Orders", "REAL_TOPIC\x01Orders\x02"),
            50 if has_retries => (
                number - u64::from(!is_alone),
                "%RETRY%billing",
                "RETRY_TOPIC\x01Orders\x02",
            ),
            _ => (number, "Orders", ""),
        };
        let mut message = Message::numbered(original, log.len() as u64);
        message.time += number - original;
        message.body.truncate(64);
        message.topic = topic;
        message.properties += properties;
        let queue = queues.entry((topic, message.queue)).or_default();
        message.queue_offset = queue.len() as u64 / 20;
        let record = message.encode();
        queue.extend([&message.log_offset.to_be_bytes()[..], &record[..4], &[0; 8]].concat());
        log.extend(record);
    }
    log[1 << 20..][..4096].fill(0);
    let mut store = Store::new("store");
    let mut insert = |path: &str, mut bytes: Vec<u8>, size| {
        bytes.resize(size, 0);
        store.insert(StorePath::new(path), Rc::new(bytes));
    };
    insert(LOG, log, LOG_BYTES);
    insert("abort", Vec::new(), 0);
    insert("checkpoint", Vec::new(), 4096);
    for ((topic, id), queue) in queues {
        insert(
            &format!("consumequeue/{topic}/{id}/{:020}", 0),
            queue,
            1_200_000,
        );
    }
    store
}

#[test]
fn the_counts_of_ranges_are_those_of_the_list() {
    let analysis = Work::watch(damaged_store(true)).analysis;
    let plans = analysis.plans(&mut drop).unwrap();
    let counted = Plan::unrepaired(plans).unwrap().expect.losses.unwrap();
    let mut rows = 0;
    let listed = analysis
        .losses(&mut |_| rows += 1, &mut drop)
        .unwrap()
        .unwrap();
    assert_eq!(counted, listed);
    assert_eq!(rows, listed.lost());
    assert!(
        listed.cut > 290_000 && listed.internal > 2_400,
        "{listed:?}"
    );
}

#[test]
fn the_advice_needs_a_limited_number_of_startups_and_of_visits_to_records() {
    let work = Work::watch(damaged_store(false));
    let plans = work.analysis.plans(&mut drop).unwrap();
    let expect = plans[0].expect;
    assert!(expect.lost().unwrap() < 30, "{expect:?}");
    let visits = work.visited_bytes() as f64 / LOG_BYTES as f64;
    let loads = work.checkpoint_loads();
    assert!(
        (1..=24).contains(&loads) && visits < 6.0,
        "{loads} loads, {visits} visits"
    );
}
