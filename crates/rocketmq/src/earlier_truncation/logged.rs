//! Finds the truncations in the broker's own log, and the period of each in the commit log.

use super::MIN_RESTART_MS;
use crate::format::message;
use crate::{ids, records};
use storescope_bytes::decode::num::{long_of, pos_of};
use storescope_bytes::store::{ReadError, ReadWindow, Store};
use storescope_model::history::MAX_LISTED;
use storescope_model::{Fact, Facts, Finding, Severity, facts, server_log};

const LINE: &str =
    "maxPhyOffsetOfConsumeQueue({end}) >= processOffset({offset}), truncate dirty logic files";
/// The search for the last kept message begins this far before the truncation. It is above the
/// default of `maxMessageSize`.
const SEARCH_BYTES: u64 = 5 << 20;

pub(crate) fn logged_truncations(store: &Store, log: &str) -> Vec<Finding> {
    let finding = |line: Facts| {
        let number = |name| line.get(name).and_then(Fact::as_number);
        // Every healthy startup also logs this line, but with two equal offsets.
        let (end, offset) = (number("end").zip(number("offset"))).filter(|(end, at)| end > at)?;
        let bytes = end.saturating_sub(offset);
        let mut facts = facts! { offset = offset, bytes = bytes, time = line.get("time")?.clone() };
        // The store records a failed read, and the truncation is a fact without its period.
        if let Ok(Some((since, restarted))) = pause_at(store, offset) {
            facts.extend(facts! { since = since, restarted = restarted });
        }
        Some(Finding::new(
            ids::TRUNCATED_IN_LOG,
            Severity::Warning,
            None,
            facts,
        ))
    };
    let lines = server_log::values_from_matching_lines(log, "truncate dirty", &[LINE]);
    lines.filter_map(finding).take(MAX_LISTED).collect()
}

/// Returns the store times of the messages that end and begin at `offset`, if a restart fits
/// between them.
fn pause_at(store: &Store, offset: i64) -> Result<Option<(i64, i64)>, ReadError> {
    let files = records::commit_log_files(store);
    let file = files.iter().rfind(|(start, _)| *start <= offset);
    let Some(((start, path), data)) = file.and_then(|file| Some((file, store.get(&file.1)?)))
    else {
        return Ok(None);
    };
    let end = pos_of(offset.saturating_sub(*start)).min(data.size());
    let mut window = ReadWindow::growing(&**data);
    let (mut position, mut since) = (end.saturating_sub(SEARCH_BYTES), None);
    while position < end {
        position = message::find_next_record(&mut window, position, end, *start)?;
        let at = start.saturating_add(long_of(position));
        let record = records::read_record_at(&mut window, path, *start, at)?;
        if let Some(last) = record.as_ref().filter(|record| record.end() == offset) {
            since = last.store_timestamp;
        }
        position = position.saturating_add(record.map_or(1, |record| pos_of(record.size).max(1)));
    }
    let next = records::read_record_at(&mut window, path, *start, offset)?;
    let restarted = next.and_then(|record| record.store_timestamp);
    Ok((since.zip(restarted)).filter(|(since, end)| end.saturating_sub(*since) >= MIN_RESTART_MS))
}
