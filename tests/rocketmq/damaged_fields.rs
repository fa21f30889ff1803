//! A flipped bit that no checksum covers is found through the queue or the index, and the repair
//! undoes it.

use crate::store::passes::{Message, QUEUES};
use crate::support::incidents::LOG;
use rayon::prelude::*;
use std::fs;
use std::ops::Range;
use storescope_bytes::store::{StorePath, read_range};
use storescope_engine::Analysis;
use storescope_model::Severity;
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit;
use storescope_model::result::advice::AdvisedAction;
use tempfile::TempDir;

const DAMAGED_MESSAGE: u64 = 403;
const QUEUE: &str = "consumequeue/Orders/3/00000000000000000000";
const INDEX: &str = "index/20261225120000000";
const SLOTS: usize = 500;
const INDEX_ENTRIES: usize = 2000;

fn index_entry_at(number: usize) -> usize {
    40 + 4 * SLOTS + 20 * number
}

/// Returns an index file with the unique id and the key of each message.
fn index_of(messages: &[Message]) -> Vec<u8> {
    let mut index = vec![0; index_entry_at(INDEX_ENTRIES)];
    let mut count = 1u32;
    for (number, message) in messages.iter().enumerate() {
        for key in [
            format!("Orders#{number:032X}"),
            format!("Orders#k{number:09}"),
        ] {
            let hash = storescope_bytes::decode::java::hash(&key).unsigned_abs();
            let slot = 40 + 4 * (hash as usize % SLOTS);
            let entry = [
                &hash.to_be_bytes()[..],
                &message.log_offset.to_be_bytes(),
                &[0; 4],
                &index[slot..slot + 4],
            ]
            .concat();
            index[index_entry_at(count as usize)..][..20].copy_from_slice(&entry);
            index[slot..slot + 4].copy_from_slice(&count.to_be_bytes());
            count += 1;
        }
    }
    let (first, last) = (&messages[0], &messages[messages.len() - 1]);
    let header = [first.time, last.time, 0, last.log_offset].map(u64::to_be_bytes);
    index[..32].copy_from_slice(&header.concat());
    index[32..40].copy_from_slice(&[count - 1, count].map(u32::to_be_bytes).concat());
    index
}

/// A healthy store, and where the message to damage is in its log.
struct Files {
    files: Vec<(String, Vec<u8>)>,
    record: Range<usize>,
}

impl Files {
    fn new(is_crashed: bool, tags: &[&str]) -> Self {
        let (mut log, mut record) = (Vec::new(), 0..0);
        let mut queues = vec![Vec::new(); QUEUES as usize];
        let mut messages = Vec::new();
        for number in 0..800 {
            let mut message = Message::numbered(number, log.len() as u64);
            let tag = tags[message.queue_offset as usize % tags.len()];
            message.properties += &format!("TAGS\x01{tag}");
            let hash = tag
                .bytes()
                .fold(0i64, |hash, byte| hash * 31 + i64::from(byte));
            let bytes = message.encode();
            let entry = [
                &message.log_offset.to_be_bytes()[..],
                &bytes[..4],
                &hash.to_be_bytes(),
            ];
            queues[message.queue as usize].extend(entry.concat());
            if number == DAMAGED_MESSAGE {
                record = log.len()..log.len() + bytes.len();
            }
            log.extend(bytes);
            messages.push(message);
        }
        log.resize(1 << 20, 0);
        let mut files = vec![
            (LOG.to_owned(), log),
            (INDEX.to_owned(), index_of(&messages)),
        ];
        for (id, mut queue) in queues.into_iter().enumerate() {
            queue.resize(4000, 0);
            files.push((format!("consumequeue/Orders/{id}/{:020}", 0), queue));
        }
        files.push(("checkpoint".to_owned(), vec![0; 4096]));
        files.push(("lock".to_owned(), b"lock".to_vec()));
        files.extend(is_crashed.then(|| ("abort".to_owned(), Vec::new())));
        Self { files, record }
    }

    fn with_flipped_bit(&self, file: &str, at: usize, bit: u8) -> (TempDir, Analysis) {
        let folder = tempfile::tempdir_in(fixtures::scratch_folder()).unwrap();
        for (path, mut bytes) in self.files.clone() {
            if path == file {
                bytes[at] ^= 1 << bit;
            }
            let path = folder.path().join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, bytes).unwrap();
        }
        let options = RecoveryOptions {
            release: Some("rocketmq-4.9.7".into()),
            disk_usage: Some(fixtures::disk::USAGE_PERCENT),
            settings: [("maxHashSlotNum", SLOTS), ("maxIndexNum", INDEX_ENTRIES)]
                .into_iter()
                .map(|(name, value)| (name.to_owned(), value.to_string()))
                .collect(),
            ..RecoveryOptions::default()
        };
        let analysis = Analysis::open(folder.path(), &options).unwrap();
        (folder, analysis)
    }

    fn assert_restored(&self, file: &str, at: usize, bit: u8) {
        let (_folder, analysis) = self.with_flipped_bit(file, at, bit);
        let place = format!("bit {bit} of byte {at} in {file}, record {:?}", self.record);
        let action = analysis.diagnosis(&mut drop).unwrap().action();
        assert_eq!(action, AdvisedAction::Repair, "{place}");
        let steps = Vec::from_iter(analysis.plans(&mut drop).unwrap()[0].steps().cloned());
        let repaired = edit::apply(analysis.store(), &steps).unwrap();
        let (_, original) = self.files.iter().find(|(path, _)| path == file).unwrap();
        let now = read_range(
            repaired.get(&StorePath::new(file)).unwrap(),
            0..original.len() as u64,
        );
        assert!(now.unwrap() == *original, "{place}");
    }
}

#[test]
fn a_flipped_bit_in_a_header_or_a_tag_is_corrected() {
    for is_crashed in [false, true] {
        let files = Files::new(is_crashed, &["paid", "sent"]);
        let Range { start, end } = files.record;
        let (queue_id, queue_offset, log_offset) = (12..16, 20..28, 28..36);
        let header = queue_id
            .chain(queue_offset)
            .chain(log_offset)
            .map(|at| start + at);
        let topic = start + 88 + 848 + 1..start + 88 + 848 + 7;
        let tag = end - "TAGS\x01paid".len()..end;
        let places = Vec::from_iter(header.chain(topic).chain(tag));
        places
            .into_par_iter()
            .for_each(|at| files.assert_restored(LOG, at, at as u8 % 3));
    }
}

#[test]
fn a_flipped_bit_in_a_key_or_the_unique_id_is_corrected() {
    for is_crashed in [false, true] {
        let files = Files::new(is_crashed, &["paid"]);
        let start = files.record.start + 88 + 848 + 9;
        let end = files.record.end - "\x02TAGS\x01paid".len();
        (start..end)
            .into_par_iter()
            .for_each(|at| files.assert_restored(LOG, at, 2 + at as u8 % 3));
    }
}

/// A flip in the last character of the key would change its hash in the same way.
#[test]
fn a_flipped_bit_in_the_index_changes_no_key() {
    let files = Files::new(false, &["paid"]);
    let hash = index_entry_at(2 * DAMAGED_MESSAGE as usize + 2);
    for bit in 0..7 {
        let (_folder, analysis) = files.with_flipped_bit(INDEX, hash + 3, bit);
        let outcome = analysis.outcome(&mut drop).unwrap();
        assert!(
            outcome.findings.iter().all(|it| it.id != "field-damaged"),
            "bit {bit}"
        );
    }
}

#[test]
fn a_flipped_bit_in_a_tags_code_is_corrected_in_the_queue() {
    let files = Files::new(true, &["paid", "sent"]);
    let tags_code = DAMAGED_MESSAGE as usize / QUEUES as usize * 20 + 12;
    for at in tags_code + 1..tags_code + 8 {
        files.assert_restored(QUEUE, at, 0);
    }
}

/// One bit separates these tags, and also their hashes.
#[test]
fn a_tag_that_either_side_explains_is_reported_and_left_alone() {
    let files = Files::new(true, &["b", "c"]);
    let (_folder, analysis) = files.with_flipped_bit(LOG, files.record.end - 1, 0);
    assert!(analysis.plans(&mut drop).unwrap()[0].is_unrepaired());
    let outcome = analysis.outcome(&mut drop).unwrap();
    assert!(outcome.findings.iter().any(|it| it.id == "tag-in-doubt"));
}

#[test]
fn check_reports_a_flipped_queue_id_once_and_under_the_right_queue() {
    let files = Files::new(false, &["paid"]);
    let (_folder, analysis) = files.with_flipped_bit(LOG, files.record.start + 12, 0);
    let mut findings = analysis.check(&mut drop).unwrap().findings;
    // A hazard says what a crash would make of the wrong id.
    findings.retain(|finding| finding.severity < Severity::Info && finding.hazard.is_none());
    findings.retain(|finding| finding.id != "config-absent");
    let [finding] = &findings[..] else {
        panic!("{findings:?}");
    };
    assert_eq!(finding.id, "field-damaged");
    assert_eq!(finding.facts.get("queue").unwrap().to_string(), "Orders/3");
}
