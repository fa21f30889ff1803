//! Scans fully intact records on worker threads. Any damaged record is left to the sequential scan.

use super::{
    Record, decode_parts, hosts_have_valid_ports, intact_body_crc, is_topic, read_stored_fields,
};
use crate::decode::Cursor;
use crate::decode::num::{long_of, u64_of, usize_of};
use crate::recovery::Location;
use crate::rocketmq::format::message::{self, MessageVersion};
use crate::store::StorePath;
use crate::store::stripes::{ScanBuffer, ScanProgress, StripeScanner, VerifiedRecordRange};
use bytemuck::{Pod, Zeroable};

/// Scans one part of a log file on a worker thread, and stops at the first record that is not fully intact.
pub(crate) struct IntactRecordScanner;

/// The fixed-size summary that a worker outputs for one record. The record's topic and properties follow it in the output.
#[derive(Clone, Copy, Pod, Zeroable)]
#[repr(C, packed)]
struct RecordSummary {
    /// The first bytes of the record, as many as [`read_stored_fields`] reads.
    front: [u8; 48],
    store_timestamp: i64,
    size: u32,
    topic_len: u16,
    properties_len: u16,
}

impl StripeScanner for IntactRecordScanner {
    fn first_in(&self, bytes: &[u8], _: u64) -> Option<usize> {
        message::find_magic(bytes.get(usize_of(message::MAGIC_AT)..)?)
    }

    fn note(&self, buffer: ScanBuffer<'_>, notes: &mut Vec<u8>) -> ScanProgress {
        let mut good = 0;
        let needs = loop {
            let rest = buffer.bytes.get(good..).unwrap_or_default();
            let size = rest
                .first_chunk()
                .map_or(4, |size| u32::from_be_bytes(*size));
            let size = usize_of(size.into());
            match rest.get(..size) {
                _ if good >= buffer.until => break None,
                None => break Some(size),
                Some(record) if summarize_record(record, notes).is_none() => break None,
                Some(_) => good = good.saturating_add(size),
            }
        };
        ScanProgress { good, needs }
    }

    fn in_words(&self) -> String {
        "records".to_owned()
    }
}

/// Appends the summary of a record to `notes`. Returns `None` if the record is not intact.
fn summarize_record(record: &[u8], notes: &mut Vec<u8>) -> Option<()> {
    let size = u64_of(record.len());
    let frame = message::parse_size_and_magic(&mut Cursor::whole(record), &mut ()).ok()?;
    let parts = decode_parts(record, size, MessageVersion::from_magic(frame.magic)?).ok()?;
    let (head, tail) = parts.head.zip(parts.tail)?;
    let note = RecordSummary {
        front: *record.first_chunk()?,
        store_timestamp: head.store_timestamp,
        size: size.try_into().ok()?,
        topic_len: tail.topic.len().try_into().ok()?,
        properties_len: tail.properties.len().try_into().ok()?,
    };
    let is_intact = parts.sum == Some(size)
        && hosts_have_valid_ports(&head)
        && is_topic(tail.topic)
        && intact_body_crc(record, parts.stored_fields, true) == Some(parts.stored_fields.body_crc);
    is_intact.then(|| {
        notes.extend_from_slice(bytemuck::bytes_of(&note));
        notes.extend_from_slice(tail.topic);
        notes.extend_from_slice(tail.properties);
    })
}

/// Turns the record summaries that a worker thread produced back into records. `start` is the log offset of the file.
pub(super) fn decode_summaries<'n>(
    run: &'n VerifiedRecordRange,
    path: &StorePath,
    start: i64,
) -> impl Iterator<Item = Record<'n>> {
    let (mut notes, mut at) = (run.notes.as_slice(), run.start);
    std::iter::from_fn(move || {
        let note: &RecordSummary =
            bytemuck::try_from_bytes(notes.split_off(..size_of::<RecordSummary>())?).ok()?;
        let stored = read_stored_fields(&mut Cursor::whole(&note.front)).ok()?;
        let place = Location::before(path, at, note.size.into());
        at = at.saturating_add(place.length);
        Some(Record {
            offset: start.saturating_add(long_of(place.offset)),
            place,
            size: note.size.into(),
            bytes: &[],
            stored,
            store_timestamp: Some(note.store_timestamp),
            topic: notes.split_off(..note.topic_len.into()),
            properties: notes.split_off(..note.properties_len.into())?,
            has_valid_lengths: true,
            has_intact_body: true,
            has_valid_ports: true,
            body_crc: stored.body_crc,
        })
    })
}
