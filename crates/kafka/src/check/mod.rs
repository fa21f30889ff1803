//! A full integrity check of a log directory: every batch, checksum and record, and the indexes
//! against the log. It covers the data that startup skips, where damage would otherwise first be
//! noticed by a consumer.
//!
//! Segments have no file checksum, because they grow while in use; each batch has its own. The
//! fields that a batch's checksum does not cover (offset, length, leader epoch and, in v2, the
//! magic) are checked against the neighbouring batches.

use super::analysis::batch_limits::{BatchLimit, strictest_possible};
use super::analysis::metadata;
use super::analysis::repair_traces::is_outdated_filler;
use super::contents::next_batch::IntactBatchFinder;
use super::contents::walk::none_if_thrown;
use super::contents::walk::requested_release;
use super::format::batch::{CRC_POSITION, INT_BYTES, LEGACY_CRC_POSITION};
use super::format::index::{ABORTED_TXN, OFFSET_ENTRY, TIME_ENTRY, aborted_txn};
use super::format::layout;
use super::format::snapshot;
use super::release::ReleaseBehavior;
use super::rules;
use super::startup::batches::{
    BatchReader, LocatedBatchHeader, MAX_SMALL_FILE_BYTES, read_small_file,
};
use crate::ids;
use std::collections::BTreeMap;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{u64_of, usize_of};
use storescope_bytes::store::find::{end_of_data, end_of_data_before};
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath, read_at_most};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::result::check_report::{CheckReport, CheckTotals};
use storescope_model::{Fact, Facts, Finding, Location, Outcome, Progress, Scope, Severity};

/// Checks an entire log directory. `outcome` is a simulated startup, and is used to mark the
/// findings that affect recovery.
/// The size limits of batches come from `options`.
pub(super) fn audit(
    store: &Store,
    options: &RecoveryOptions,
    outcome: &Outcome,
    progress: &mut dyn FnMut(Progress),
) -> CheckReport {
    let of = store
        .files()
        .filter(|(path, _)| is_segment(path))
        .fold(0, |sum, (_, file)| file.size().saturating_add(sum));
    let mut audit = IntegrityCheck {
        store,
        options,
        policy: requested_release(&options.pinned_to_version_of(outcome)).recovery_behavior(),
        progress,
        read: Progress { bytes: 0, of },
        totals: CheckTotals::default(),
        findings: FindingCollector::default(),
    };
    let unread = audit.check_all_files().err();
    let mut findings = audit.findings.finish();
    let kept_bytes = shortened_segments(outcome);
    for finding in &mut findings {
        finding.decisive = affects_recovery_decision(finding, outcome);
        if let Some(place) = &finding.place
            && let Some(kept) = kept_bytes.get(&place.file)
            && *kept <= place.offset
        {
            finding.facts.extend(facts! { kept = *kept });
        }
    }
    let startup_hazards = outcome.hazards().filter(|hazard| !hazard.is_later());
    findings.extend(startup_hazards.cloned());
    findings.extend(metadata::metadata_log_integrity_finding(outcome));
    findings.sort_by_key(|finding| finding.severity);
    CheckReport::new(&outcome.broker, audit.totals, findings, unread)
}

struct IntegrityCheck<'s> {
    store: &'s Store,
    options: &'s RecoveryOptions,
    policy: ReleaseBehavior,
    progress: &'s mut dyn FnMut(Progress),
    read: Progress,
    totals: CheckTotals,
    findings: FindingCollector,
}

/// The position and offsets of a batch, for checking index entries.
struct BatchSpan {
    position: u64,
    first_offset: i64,
    last_offset: i64,
}

fn is_segment(path: &StorePath) -> bool {
    path.as_str().ends_with(layout::LOG) && !path.parent().as_str().is_empty()
}

/// Returns true if a batch begins at `position`, and an index entry for it may hold `offset`.
fn is_valid_index_entry(batches: &[BatchSpan], offset: i64, position: i32) -> bool {
    let Ok(position) = u64::try_from(position) else {
        return false;
    };
    let index = batches.binary_search_by_key(&position, |batch| batch.position);
    let Some(batch) = index.ok().and_then(|index| batches.get(index)) else {
        return false;
    };
    // Up to 0.10, an index entry holds the batch's first offset. Later releases store the last
    // offset of the append, which may span several batches.
    if offset <= batch.first_offset {
        return offset == batch.first_offset;
    }
    batches
        .binary_search_by_key(&offset, |batch| batch.last_offset)
        .is_ok()
}

/// Returns the relative offset and log position of an index entry, or `None` if it is incomplete.
fn decode_offset_entry(entry: &[u8]) -> Option<(i32, i32)> {
    let mut cursor = Cursor::whole(entry);
    Some((cursor.i32().ok()?, cursor.i32().ok()?))
}

/// Returns how many bytes remain of each segment that the startup truncates or deletes.
fn shortened_segments(outcome: &Outcome) -> BTreeMap<StorePath, u64> {
    let last = outcome.map.at(&outcome.trace, u32::MAX);
    let segments = last.files.iter().filter(|it| is_segment(&it.file.path));
    let shortened = segments.filter_map(|segment| {
        let kept = if segment.deleted { 0 } else { segment.wrote };
        (kept < segment.file.size).then(|| (segment.file.path.clone(), kept))
    });
    shortened.collect()
}

/// Returns true if a recovery step made a decision based on the bytes that the finding is about.
fn affects_recovery_decision(finding: &Finding, outcome: &Outcome) -> bool {
    let Some(place) = &finding.place else {
        return false;
    };
    let end = place.offset.saturating_add(place.length.max(1));
    let by = [rules::INDEX_MISSING.id, rules::CORRUPT_UNCAUGHT.id];
    outcome.trace.steps.iter().any(|step| {
        step.place.as_ref().is_some_and(|at| {
            at.file == place.file
                && (place.offset..end).contains(&at.offset)
                && (step.rule.starts_with("k.check") || by.contains(&&*step.rule))
        })
    })
}

impl IntegrityCheck<'_> {
    fn check_all_files(&mut self) -> Result<(), ReadError> {
        for (path, file) in self.store.files() {
            if is_segment(path) {
                // A segment whose name is not an offset is still checked, as if it began at 0.
                let base_offset = layout::offset_from_name(path.name()).unwrap_or(0);
                let batches = self.check_segment(path, &**file, base_offset)?;
                self.check_indexes(&path.parent(), base_offset, &batches)?;
            } else if path.as_str().ends_with(layout::SNAPSHOT) {
                let bytes = read_small_file(&**file)?;
                if let Err(bad) = snapshot::read(&bytes) {
                    let facts = facts! { path = path, why = format!("{bad:?}") };
                    let place = Location::whole(path, file.size());
                    self.findings
                        .add(ids::K_SNAPSHOT_BAD, Severity::Warning, place, facts);
                }
            }
        }
        Ok(())
    }

    /// Checks all batches of a segment, continuing at the next intact batch after damage. Returns
    /// the batches with a valid checksum.
    fn check_segment(
        &mut self,
        path: &StorePath,
        file: &dyn ReadAt,
        base_offset: i64,
    ) -> Result<Vec<BatchSpan>, ReadError> {
        const PROGRESS_INTERVAL_BYTES: u64 = 4 << 20;
        let mut spans = Vec::new();
        let mut expected_offset = base_offset;
        let mut reported_position = 0;
        let policy = match self.options.release {
            Some(_) => self.policy,
            None => strictest_possible(&self.policy, self.store, path),
        };
        let mut limit = BatchLimit::configured(path, self.options, &policy);
        let mut finder = IntactBatchFinder::new(file, path);
        let mut batches = BatchReader::new(file, path, 0, file.size());
        while batches.position() < file.size() {
            let Some(batch) = none_if_thrown(batches.next())?.flatten() else {
                let next_position =
                    self.report_bytes_between_batches(path, file, &mut finder, batches.position())?;
                batches = BatchReader::new(file, path, next_position, file.size());
                continue;
            };
            if let Some(span) = self.check_batch(path, &mut batches, &batch, expected_offset)? {
                expected_offset = span.last_offset.wrapping_add(1);
                spans.push(span);
                if let Some(limit) = &mut limit {
                    limit.observe(file, path, &batch)?;
                }
            }
            let unreported_bytes = batch.end().saturating_sub(reported_position);
            if unreported_bytes >= PROGRESS_INTERVAL_BYTES {
                self.report_progress(unreported_bytes);
                reported_position = batch.end();
            }
        }
        self.report_progress(file.size().saturating_sub(reported_position));
        if let Some(limit) = &limit {
            self.check_padding(limit);
        }
        Ok(spans)
    }

    /// Reports the largest padded batch of a segment if followers may refuse it.
    fn check_padding(&mut self, limit: &BatchLimit) {
        let Some(batch) = limit.doubtful_padding() else {
            return;
        };
        let (id, severity) = if batch.length > limit.likely() {
            (ids::K_PADDING_TOO_LARGE, Severity::Error)
        } else {
            (ids::K_PADDING_NEEDS_LIMIT, Severity::Warning)
        };
        let size = Fact::word(batch.length.to_string());
        let facts = facts! { path = &batch.file, at = batch.offset, size = size };
        self.findings.add(id, severity, batch.clone(), facts);
    }

    fn report_progress(&mut self, bytes: u64) {
        self.read.advance(bytes);
        (self.progress)(self.read);
    }

    /// Reports the bytes from `at` to the next intact batch or the end of the file, and returns
    /// where they end.
    fn report_bytes_between_batches(
        &mut self,
        path: &StorePath,
        file: &dyn ReadAt,
        search: &mut IntactBatchFinder<'_>,
        at: u64,
    ) -> Result<u64, ReadError> {
        let next = search.next_intact_position(at)?;
        let len = next.saturating_sub(at);
        let place = Location::before(path, at, len);
        let facts = facts! { path = path, at = at, bytes = len };
        if end_of_data(file, at)? == at {
            self.findings
                .add(ids::K_ZEROS, Severity::Warning, place, facts);
        } else {
            self.findings
                .add(ids::K_NO_BATCH, Severity::Error, place, facts);
        }
        Ok(next)
    }

    /// Checks a batch's checksum and records, and that it does not begin below `expected_offset`.
    /// Returns `None` if the header is incomplete or the checksum is wrong. Any other batch is
    /// added to the totals.
    fn check_batch(
        &mut self,
        path: &StorePath,
        batches: &mut BatchReader<'_>,
        batch: &LocatedBatchHeader,
        expected_offset: i64,
    ) -> Result<Option<BatchSpan>, ReadError> {
        // A header that is too short for a last offset is reported under its stored offset.
        let last_offset = batch.last_offset(path).unwrap_or(batch.offset);
        let location = || Location::before(path, batch.position, batch.size);
        // All these findings carry these facts. Only undecodable records have a reason in `why`.
        let batch_facts = || {
            facts! {
                path = path,
                at = batch.position,
                offset = batch.offset,
                last = last_offset,
                why = "",
            }
        };
        if none_if_thrown(batches.ensure_valid(batch))?.is_none() {
            self.report_error(ids::K_CHECKSUM, location(), batch_facts());
            return Ok(None);
        }
        // Decoding throws nothing but read errors. Invalid records are returned as `fault`.
        let Some(decoded) = none_if_thrown(batches.records(batch))? else {
            return Ok(None);
        };
        if let Some(error) = decoded.fault {
            let mut facts = batch_facts();
            facts.insert("why".into(), error.why().into());
            self.report_error(ids::K_RECORDS, location(), facts);
        }
        let first_record = decoded.records.first();
        let first_offset = first_record.map_or(batch.offset, |record| record.offset);
        if is_outdated_filler(batches, batch, expected_offset)? {
            self.report_error(ids::K_OUTDATED_FILLER, location(), batch_facts());
        } else if first_offset < expected_offset {
            let mut facts = batch_facts();
            facts.insert("expected".into(), expected_offset.into());
            facts.insert("first".into(), first_offset.into());
            self.report_error(ids::K_OFFSET_BACK, location(), facts);
        }
        self.count_batch(batch, u64_of(decoded.records.len()));
        Ok(Some(BatchSpan {
            position: batch.position,
            first_offset,
            last_offset,
        }))
    }

    fn report_error(&mut self, id: &'static str, location: Location, facts: Facts) {
        self.findings.add(id, Severity::Error, location, facts);
    }

    /// Adds a batch with a valid checksum to the totals.
    fn count_batch(&mut self, batch: &LocatedBatchHeader, records: u64) {
        // A checksum covers the bytes after it.
        let crc_position = if batch.is_v2() {
            CRC_POSITION
        } else {
            LEGACY_CRC_POSITION
        };
        let covered_bytes = batch
            .size
            .saturating_sub(crc_position.saturating_add(INT_BYTES));
        let totals = &mut self.totals;
        totals.messages = totals.messages.saturating_add(records);
        totals.message_bytes = totals.message_bytes.saturating_add(batch.size);
        totals.covered_bytes = totals.covered_bytes.saturating_add(covered_bytes);
    }

    /// Checks the three indexes of a segment. Only a missing offset index is reported: old releases
    /// have no time index, and a segment without aborted transactions has no transaction index.
    fn check_indexes(
        &mut self,
        dir: &StorePath,
        base_offset: i64,
        batches: &[BatchSpan],
    ) -> Result<(), ReadError> {
        let index_path =
            |extension| layout::segment_file_path(dir, base_offset, extension, layout::NO_SUFFIX);
        let path = index_path(layout::INDEX);
        if let Some(file) = self.store.get(&path) {
            let entries = read_written_entries(&**file, OFFSET_ENTRY)?;
            self.check_offset_index(&path, &entries, base_offset, batches);
        } else {
            let location = Location::missing(&path);
            let facts = facts! { path = &path };
            // The broker creates the index of a new segment only when it first needs it.
            let is_unused = self
                .store
                .get(&index_path(layout::LOG))
                .is_some_and(|log| log.size() == 0);
            let severity = if is_unused {
                Severity::Info
            } else {
                Severity::Warning
            };
            self.findings.add_with_origin(
                ids::K_INDEX_MISSING,
                severity,
                location,
                facts,
                is_unused,
            );
        }
        let path = index_path(layout::TIME_INDEX);
        if let Some(file) = self.store.get(&path) {
            self.check_time_index(&path, &read_written_entries(&**file, TIME_ENTRY)?);
        }
        let path = index_path(layout::TXN_INDEX);
        if let Some(file) = self.store.get(&path) {
            self.check_txn_index(&path, &read_small_file(&**file)?, base_offset);
        }
        Ok(())
    }

    /// Checks that each entry is complete, has version 0, and does not end before the segment.
    fn check_txn_index(&mut self, path: &StorePath, bytes: &[u8], base_offset: i64) {
        for (slot, entry) in bytes.chunks(usize_of(ABORTED_TXN)).enumerate() {
            self.totals.entries = self.totals.entries.saturating_add(1);
            let txn = aborted_txn(&mut Cursor::whole(entry), &mut ());
            if !txn.is_ok_and(|txn| txn.version == 0 && txn.last_offset >= base_offset) {
                let position = u64_of(slot).saturating_mul(ABORTED_TXN);
                let location = Location::before(path, position, u64_of(entry.len()));
                let facts = facts! { path = path, at = position };
                self.report_error(ids::K_TXN_INDEX, location, facts);
            }
        }
    }

    /// Checks that each entry holds a batch's position and a matching offset. The first entry of
    /// only zeros begins the free space, which is not checked.
    fn check_offset_index(
        &mut self,
        path: &StorePath,
        bytes: &[u8],
        base_offset: i64,
        batches: &[BatchSpan],
    ) {
        /// The relative offset and position that are reported for an entry in which the file ends.
        const INCOMPLETE_ENTRY: (i32, i32) = (-1, -1);
        for (slot, entry) in bytes.chunks(usize_of(OFFSET_ENTRY)).enumerate() {
            if entry.iter().all(|byte| *byte == 0) {
                break;
            }
            self.totals.entries = self.totals.entries.saturating_add(1);
            let (relative_offset, log_position) =
                decode_offset_entry(entry).unwrap_or(INCOMPLETE_ENTRY);
            let offset = base_offset.wrapping_add(relative_offset.into());
            if !is_valid_index_entry(batches, offset, log_position) {
                let entry_position = u64_of(slot).saturating_mul(OFFSET_ENTRY);
                let location = Location::before(path, entry_position, u64_of(entry.len()));
                let facts = facts! {
                    path = path,
                    at = entry_position,
                    offset = offset,
                    position = log_position,
                };
                let segment = StorePath::new(&path.as_str().replace(".index", ".log"));
                let position = i64::from(log_position);
                let target = position..position.saturating_add(1);
                self.findings.about(Scope::bytes(segment, target)).add(
                    ids::K_INDEX_ENTRY,
                    Severity::Error,
                    location,
                    facts,
                );
            }
        }
    }

    fn check_time_index(&mut self, path: &StorePath, bytes: &[u8]) {
        let mut previous = (i64::MIN, i32::MIN);
        for (slot, entry) in bytes.chunks(usize_of(TIME_ENTRY)).enumerate() {
            if entry.iter().all(|byte| *byte == 0) {
                break;
            }
            let position = u64_of(slot).saturating_mul(TIME_ENTRY);
            let mut cursor = Cursor::whole(entry);
            let parsed = cursor.i64().and_then(|time| Ok((time, cursor.i32()?)));
            self.totals.entries = self.totals.entries.saturating_add(1);
            match parsed {
                Ok(current) if current.0 > previous.0 && current.1 >= previous.1 => {
                    previous = current
                }
                _ => {
                    let facts = facts! { path = path, at = position };
                    let place = Location::before(path, position, u64_of(entry.len()));
                    self.findings
                        .add(ids::K_TIME_INDEX, Severity::Error, place, facts);
                }
            }
        }
    }
}

/// Reads an index without its preallocated space, which is 10 MiB for each active segment.
fn read_written_entries(index: &dyn ReadAt, entry_size: u64) -> Result<Vec<u8>, ReadError> {
    let limit = index.size().min(MAX_SMALL_FILE_BYTES);
    let entries_end = end_of_data_before(index, 0, limit)?.next_multiple_of(entry_size);
    read_at_most(index, 0, entries_end.min(limit))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_index_is_read_to_the_end_of_its_last_written_entry() {
        for (size, written, expected) in [(80, 0, 0), (80, 8, 8), (80, 9, 16), (11, 9, 11)] {
            let mut index = vec![0u8; size];
            index[..written].fill(1);
            assert_eq!(read_written_entries(&index, 8).unwrap(), index[..expected]);
        }
    }

    #[test]
    fn index_entry_with_a_negative_position_is_invalid() {
        let batches = [BatchSpan {
            position: 0,
            first_offset: 0,
            last_offset: 4,
        }];
        assert!(is_valid_index_entry(&batches, 4, 0));
        assert!(!is_valid_index_entry(&batches, 4, -1));
    }

    #[test]
    fn progress_includes_bytes_that_are_not_a_batch() {
        let store = Store::new("logs");
        let mut check = IntegrityCheck {
            options: &RecoveryOptions::default(),
            policy: requested_release(&RecoveryOptions::default()).recovery_behavior(),
            store: &store,
            progress: &mut |_| {},
            read: Progress { bytes: 0, of: 100 },
            totals: CheckTotals::default(),
            findings: FindingCollector::default(),
        };
        let path = StorePath::new("t-0/00000000000000000000.log");
        let zeros = vec![0u8; 100];
        check.check_segment(&path, &zeros, 0).unwrap();
        assert_eq!(check.read.bytes, 100);
    }
}
