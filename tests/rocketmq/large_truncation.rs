//! The work for a truncation of many messages is limited, and its counts are those of the list.

use crate::store::passes::Message;
use crate::support::incidents::LOG;
use std::cell::Cell;
use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::store::stripes::{ScanTask, StripeResults};
use storescope_bytes::store::{FileMemo, ReadAt, ReadError, Store, StorePath};
use storescope_engine::{Analysis, AssessmentScope, input};
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::plan::Plan;

const MESSAGES: u64 = 100_000;
const LOG_BYTES: usize = 32 << 20;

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
            400_000,
        );
    }
    store
}

fn analysis_of(store: Store, replace: impl FnOnce(&mut Store)) -> Analysis {
    let mut opened = input::open(store);
    replace(&mut opened.store);
    Analysis::new(
        opened,
        &RecoveryOptions::default(),
        AssessmentScope::default(),
    )
}

#[test]
fn the_counts_of_ranges_are_those_of_the_list() {
    let analysis = analysis_of(damaged_store(true), |_| {});
    let plans = analysis.plans(&mut drop).unwrap();
    let counted = Plan::unrepaired(plans).unwrap().expect.losses.unwrap();
    let mut rows = 0;
    let listed = analysis
        .losses(&mut |_| rows += 1, &mut drop)
        .unwrap()
        .unwrap();
    assert_eq!(counted, listed);
    assert_eq!(rows, listed.lost());
    assert!(listed.cut > 90_000 && listed.internal > 800, "{listed:?}");
}

/// Counts the reads of a file, and the bytes of the records whose summaries are visited.
struct Meter {
    file: Rc<dyn ReadAt>,
    reads: Cell<u64>,
    visited_bytes: Rc<Cell<u64>>,
}

impl Meter {
    fn insert(store: &mut Store, path: &str) -> Rc<Self> {
        let path = StorePath::new(path);
        let meter = Rc::new(Self {
            file: store.get(&path).unwrap().clone(),
            reads: Cell::new(0),
            visited_bytes: Rc::default(),
        });
        store.insert(path, meter.clone());
        meter
    }
}

impl ReadAt for Meter {
    fn size(&self) -> u64 {
        self.file.size()
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        self.reads.update(|reads| reads + u64::from(offset == 0));
        self.file.read_exact_at(offset, buf)
    }

    fn start_parallel_scan(&self, task: ScanTask) -> Option<StripeResults> {
        let bytes = self.visited_bytes.clone();
        let results = self.file.start_parallel_scan(task)?;
        Some(Box::new(results.inspect(move |records| {
            bytes.update(|bytes| bytes + records.stop - records.start);
        })))
    }

    fn memo(&self, range: &Range<u64>) -> Option<&FileMemo> {
        self.file.memo(range)
    }
}

/// Each simulated startup loads `checkpoint`, so its reads limit their number.
#[test]
fn the_advice_needs_a_limited_number_of_startups_and_of_visits_to_records() {
    let mut meters = None;
    let analysis = analysis_of(damaged_store(false), |store| {
        meters = Some([LOG, "checkpoint"].map(|path| Meter::insert(store, path)));
    });
    let plans = analysis.plans(&mut drop).unwrap();
    assert!(
        plans[0].expect.lost().unwrap() < 30,
        "{:?}",
        plans[0].expect
    );
    let [log, checkpoint] = meters.unwrap();
    let visits = log.visited_bytes.get() as f64 / LOG_BYTES as f64;
    let loads = checkpoint.reads.get();
    assert!(
        (1..=1).contains(&loads) && visits < 1.0,
        "{loads} loads, {visits} visits"
    );
}
