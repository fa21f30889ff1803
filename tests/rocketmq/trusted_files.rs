//! What the old files of a large RocketMQ log cost, which the startup trusts without reading them.
//! A quick answer does not read them either.

use crate::store::browser_cache::through_the_cache;
use crate::store::passes::Message;
use crate::store::reads::Worker;
use std::cell::Cell;
use std::collections::BTreeMap;
use std::rc::Rc;
use storescope::types::AssessmentScope;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_engine::Analysis;
use storescope_model::Outcome;
use storescope_model::result::plan::Plan;
use storescope_view::protocol::{Answer, Question};

const LOG_FILE_BYTES: u64 = 1 << 30;
/// The number of delayed messages, and of transactions, in each log file.
const STAGED_PER_FILE: u64 = 500;

/// A file that ends in a hole. It counts its reads and their bytes.
struct SparseFile {
    data: Vec<u8>,
    size: u64,
    reads: Rc<Cell<[u64; 2]>>,
}

impl ReadAt for SparseFile {
    fn size(&self) -> u64 {
        self.size
    }

    fn data_from(&self, offset: u64) -> Option<u64> {
        self.data.data_from(offset)
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        self.reads
            .update(|[calls, bytes]| [calls + 1, bytes + buf.len() as u64]);
        let data = self.data.get(offset as usize..).unwrap_or_default();
        let len = data.len().min(buf.len());
        buf[..len].copy_from_slice(&data[..len]);
        buf[len..].fill(0);
        Ok(())
    }
}

#[derive(Default)]
struct Broker {
    store: Store,
    reads: Rc<Cell<[u64; 2]>>,
    file_start: u64,
    log: Vec<u8>,
    queues: BTreeMap<&'static str, Vec<u8>>,
    time: u64,
}

impl Broker {
    /// Fills `trusted_files` and one more. Every delayed message is delivered, and every
    /// transaction is committed. The one with the number `without_op` lacks its op record.
    fn crashed(trusted_files: u64, without_op: Option<u64>) -> Self {
        let mut broker = Self {
            time: 1_798_200_000_000,
            ..Self::default()
        };
        for file in 0..=trusted_files {
            for number in file * STAGED_PER_FILE..(file + 1) * STAGED_PER_FILE {
                broker.stage_and_deliver("SCHEDULE_TOPIC_XXXX", "DELAY\x011\x02");
                broker.stage_and_deliver("RMQ_SYS_TRANS_HALF_TOPIC", "PGROUP\x01shop\x02");
                if Some(number) != without_op {
                    broker.put(
                        "RMQ_SYS_TRANS_OP_HALF_TOPIC",
                        &number.to_string(),
                        "TAGS\x01d\x02",
                    );
                }
            }
            let mut log = std::mem::take(&mut broker.log);
            if file < trusted_files {
                let blank = [LOG_FILE_BYTES as u32 - log.len() as u32, 0xcbd4_3194];
                log.extend(blank.map(u32::to_be_bytes).concat());
            }
            broker.save(
                &format!("commitlog/{:020}", broker.file_start),
                log,
                LOG_FILE_BYTES,
            );
            broker.file_start += LOG_FILE_BYTES;
        }
        for (topic, entries) in std::mem::take(&mut broker.queues) {
            broker.save(
                &format!("consumequeue/{topic}/0/{:020}", 0),
                entries,
                6_000_000,
            );
        }
        broker.save("checkpoint", broker.time.to_be_bytes().repeat(3), 4096);
        let delivered = (trusted_files + 1) * STAGED_PER_FILE;
        // The transaction check has not passed a pending half message, nor the newest file.
        let checked = without_op.unwrap_or(trusted_files * STAGED_PER_FILE);
        let offsets = ["HALF", "OP_HALF"].map(|name| {
            format!(r#""RMQ_SYS_TRANS_{name}_TOPIC@CID_RMQ_SYS_TRANS":{{0:{checked}}}"#)
        });
        let orders = r#"{"topicName":"Orders","readQueueNums":1,"writeQueueNums":1,"perm":6}"#;
        for (path, text) in [
            ("abort", String::new()),
            (
                "config/consumerOffset.json",
                format!(r#"{{"offsetTable":{{{}}}}}"#, offsets.join(",")),
            ),
            (
                "config/delayOffset.json",
                format!(r#"{{"offsetTable":{{1:{delivered}}}}}"#),
            ),
            (
                "config/topics.json",
                format!(r#"{{"topicConfigTable":{{"Orders":{orders}}}}}"#),
            ),
        ] {
            broker
                .store
                .insert(StorePath::new(path), Rc::new(text.into_bytes()));
        }
        broker
    }

    fn stage_and_deliver(&mut self, topic: &'static str, property: &str) {
        let common = format!(
            "REAL_TOPIC\x01Orders\x02REAL_QID\x010\x02UNIQ_KEY\x01{:032X}\x02",
            self.time
        );
        self.put(topic, &"order".repeat(200), &format!("{property}{common}"));
        self.put("Orders", &"order".repeat(200), &common);
    }

    fn put(&mut self, topic: &'static str, body: &str, properties: &str) {
        let queue = self.queues.entry(topic).or_default();
        let log_offset = self.file_start + self.log.len() as u64;
        self.time += 10;
        let message = Message {
            topic,
            queue_offset: queue.len() as u64 / 20,
            time: self.time,
            body: body.into(),
            properties: properties.to_owned(),
            ..Message::numbered(0, log_offset)
        };
        let record = message.encode();
        queue.extend([&log_offset.to_be_bytes()[..], &record[..4], &[0; 8]].concat());
        self.log.extend(record);
    }

    fn save(&mut self, path: &str, data: Vec<u8>, size: u64) {
        let reads = self.reads.clone();
        self.store.insert(
            StorePath::new(path),
            Rc::new(SparseFile { data, size, reads }),
        );
    }

    fn analysis(&self) -> Analysis {
        Analysis::from_files(self.store.clone(), &Default::default(), &mut drop).unwrap()
    }
}

fn committed_twice(outcome: &Outcome) -> Option<u64> {
    let finding = outcome
        .hazards()
        .find(|finding| finding.id == "hazard-committed-twice");
    finding?.hazard.as_ref()?.messages
}

/// Returns the reads and the bytes that each further trusted file adds. It has 2.5 MB of messages.
fn cost_of_a_trusted_file(assess: fn(&Broker)) -> [u64; 2] {
    let [few, many] = [4, 40].map(|files| {
        let broker = Broker::crashed(files, None);
        assess(&broker);
        broker.reads.get()
    });
    println!("{few:?} {many:?}");
    [0, 1].map(|figure| many[figure].saturating_sub(few[figure]).div_ceil(36))
}

#[test]
fn a_trusted_file_of_settled_messages_costs_a_quick_answer_a_few_reads() {
    let [reads, bytes] = cost_of_a_trusted_file(|broker| {
        let analysis = broker
            .analysis()
            .with_scope(AssessmentScope::default().quick());
        let outcome = analysis.outcome(&mut drop).unwrap();
        assert_eq!(outcome.losses.unwrap().lost(), 0);
        assert_eq!(committed_twice(&outcome), None);
    });
    assert!(
        reads <= 6 && bytes <= 200_000,
        "{reads} reads, {bytes} bytes"
    );
}

#[test]
fn a_trusted_file_of_settled_messages_costs_the_first_answer_of_the_page_a_few_reads() {
    let [reads, bytes] = cost_of_a_trusted_file(|broker| {
        let mut worker = Worker::on(through_the_cache(&broker.store).0, true, Default::default());
        worker.recover();
        let Answer::QuickPlans(Some(plans)) = worker.ask(Question::QuickPlans { is_now: true })
        else {
            panic!("no plans");
        };
        assert_eq!(plans[0].expect.user_lost(), Some(0));
    });
    assert!(
        reads <= 4 && bytes <= 500_000,
        "{reads} reads, {bytes} bytes"
    );
}

#[test]
fn the_page_reads_the_trusted_files_after_its_first_answer() {
    let [reads, bytes] = cost_of_a_trusted_file(|broker| {
        let mut worker = Worker::on(through_the_cache(&broker.store).0, true, Default::default());
        worker.recover();
        let Answer::QuickPlans(Some(quick)) = worker.ask(Question::QuickPlans { is_now: true })
        else {
            panic!("no quick plans");
        };
        let Answer::Plans(Ok(complete)) = worker.ask(Question::PlansNow) else {
            panic!("no plans");
        };
        assert!(Plan::unread_bytes(&quick) >= 3 * LOG_FILE_BYTES);
        assert_eq!(Plan::unread_bytes(&complete), 0);
    });
    assert!(
        (2_000_000..50_000_000).contains(&bytes),
        "{reads} reads, {bytes} bytes"
    );
}

#[test]
fn a_pending_transaction_is_found_in_any_file() {
    for number in [0, 700, 4 * STAGED_PER_FILE - 1, 5 * STAGED_PER_FILE - 1] {
        let analysis = Broker::crashed(4, Some(number)).analysis();
        let outcome = &analysis.startup(&mut drop).unwrap().outcome;
        assert_eq!(committed_twice(outcome), Some(1), "transaction {number}");
    }
}

#[test]
fn progress_counts_neither_trusted_files_nor_unused_space() {
    let (analysis, mut reports) = (Broker::crashed(4, None).analysis(), Vec::new());
    let startup = analysis.startup(&mut |progress| reports.push((progress.bytes, progress.of)));
    let scanned = startup.unwrap().outcome.ledger.read_bytes();
    assert_eq!(reports, [(0, scanned), (scanned, scanned)]);
}
