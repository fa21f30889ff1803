//! Builds RocketMQ stores of any size from one record that a real broker wrote.

use super::incidents::{LOG, operation, read};
use super::scratch::Scratch;
use std::collections::BTreeMap;
use std::fs;

/// The size of a log file, which holds two records.
pub const LOG_FILE_BYTES: u64 = 300;
const QUEUE_FILE_BYTES: usize = 400;
const RECORD_BYTES: usize = 109;
const BLANK_MAGIC: u32 = 0xcbd4_3194;

/// Returns the only copy of a cleanly stopped 4.9.3 store with `count` messages. `slot_of` gives
/// each message its topic of six letters, its queue id and its queue offset.
pub fn synthetic_store(count: u64, slot_of: impl Fn(u64) -> (String, u32, u64)) -> Scratch {
    let store = operation("rocketmq-altered-body-delivered", "").with("--replicas 1");
    let mut record: [u8; RECORD_BYTES] = read(&store.store.join(LOG), 0);
    for folder in ["commitlog", "consumequeue", "index"] {
        fs::remove_dir_all(store.store.join(folder)).unwrap();
    }
    let mut log = Vec::new();
    let mut queues: BTreeMap<String, Vec<u8>> = BTreeMap::new();
    for number in 0..count {
        if number > 0 && number % 2 == 0 {
            let padding = LOG_FILE_BYTES as usize - 2 * RECORD_BYTES;
            log.extend((padding as u32).to_be_bytes());
            log.extend(BLANK_MAGIC.to_be_bytes());
            log.resize(log.len() + padding - 8, 0);
        }
        let (topic, queue_id, queue_offset) = slot_of(number);
        let log_offset = (log.len() as u64).to_be_bytes();
        record[12..16].copy_from_slice(&queue_id.to_be_bytes());
        record[20..28].copy_from_slice(&queue_offset.to_be_bytes());
        record[28..36].copy_from_slice(&log_offset);
        record[101..107].copy_from_slice(topic.as_bytes());
        log.extend(record);
        let folder = format!("consumequeue/{topic}/{queue_id}");
        let entry = [&log_offset[..], &record[..4], &[0; 8]].concat();
        queues.entry(folder).or_default().extend(entry);
    }
    let write_files = |folder: &str, bytes: &[u8], file_bytes: usize| {
        let folder = store.store.join(folder);
        fs::create_dir_all(&folder).unwrap();
        for (number, part) in bytes.chunks(file_bytes).enumerate() {
            let mut file = part.to_vec();
            file.resize(file_bytes, 0);
            fs::write(folder.join(format!("{:020}", number * file_bytes)), file).unwrap();
        }
    };
    write_files("commitlog", &log, LOG_FILE_BYTES as usize);
    for (folder, entries) in &queues {
        write_files(folder, entries, QUEUE_FILE_BYTES);
    }
    store
}
