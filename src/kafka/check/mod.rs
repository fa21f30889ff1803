//! A full integrity check of a log directory: every batch, checksum and record, and the indexes
//! against the log. It covers the data that startup skips, where damage would otherwise first be
//! noticed by a consumer.
//!
//! Segments have no file checksum, because they grow while in use; each batch has its own. The
//! fields that a batch's checksum does not cover (offset, length, leader epoch and, in v2, the
//! magic) are checked against the neighbouring batches.

use super::analysis::metadata;
use super::contents::next_batch::IntactBatchFinder;
use super::format::index::{ABORTED_TXN, OFFSET_ENTRY, TIME_ENTRY, aborted_txn};
use super::format::layout;
use super::format::snapshot;
use super::rules;
use super::startup::BrokerException;
use super::startup::batches::{BatchReader, LocatedBatchHeader, read_small_file};
use crate::decode::Cursor;
use crate::decode::num::{pos_of, u64_of};
use crate::facts;
use crate::kafka::ids;
use crate::recovery::finding_collector::FindingCollector;
use crate::recovery::result::check_report::{CheckReport, CheckTotals};
use crate::recovery::{Finding, Location, Outcome, Progress, Severity};
use crate::store::find::end_of_data;
use crate::store::{ReadAt, ReadError, Store, StorePath};

/// Checks an entire log directory. `outcome` is a simulated startup, and is used to mark the
/// findings that affect recovery.
pub fn audit(store: &Store, outcome: &Outcome, progress: &mut dyn FnMut(Progress)) -> CheckReport {
    let of = store
        .files()
        .filter(|(path, _)| is_segment(path))
        .fold(0, |sum, (_, file)| file.size().saturating_add(sum));
    let mut audit = IntegrityCheck {
        store,
        progress,
        read: Progress { bytes: 0, of },
        totals: CheckTotals::default(),
        notes: FindingCollector::default(),
    };
    let unread = audit.check_all_files().err();
    let mut findings = audit.notes.finish();
    for finding in &mut findings {
        finding.decisive = affects_recovery_decision(finding, outcome);
    }
    let startup_hazards = outcome.hazards().filter(|hazard| !hazard.is_later());
    findings.extend(startup_hazards.cloned());
    findings.extend(metadata::metadata_log_integrity_finding(outcome));
    findings.sort_by_key(|finding| finding.severity);
    CheckReport::new(&outcome.broker, audit.totals, findings, unread)
}

struct IntegrityCheck<'s> {
    store: &'s Store,
    progress: &'s mut dyn FnMut(Progress),
    read: Progress,
    totals: CheckTotals,
    notes: FindingCollector,
}

/// The position and offsets of a batch, for checking index entries.
struct BatchSpan {
    position: u64,
    base: i64,
    last: i64,
}

fn is_segment(path: &StorePath) -> bool {
    path.as_str().ends_with(layout::LOG) && !path.parent().as_str().is_empty()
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
                let batches = self.check_segment(path, &**file)?;
                self.check_indexes(path, &batches)?;
            } else if path.as_str().ends_with(layout::SNAPSHOT) {
                let bytes = read_small_file(&**file)?;
                if let Err(bad) = snapshot::read(&bytes) {
                    let facts = facts! { path = path, why = format!("{bad:?}") };
                    let place = Location::whole(path, file.size());
                    self.notes
                        .add(ids::K_SNAPSHOT_BAD, Severity::Warning, place, facts);
                }
            }
        }
        Ok(())
    }

    /// Checks all batches of a segment, continuing at the next intact batch after damage.
    fn check_segment(
        &mut self,
        path: &StorePath,
        file: &dyn ReadAt,
    ) -> Result<Vec<BatchSpan>, ReadError> {
        let base = layout::offset_from_name(path.name()).unwrap_or(0);
        let mut spans = Vec::new();
        let mut expected = base;
        let mut at = 0;
        let mut unreported = 0u64;
        let mut search = IntactBatchFinder::new(file, path);
        while at < file.size() {
            let mut batches = BatchReader::new(file, path, at, file.size());
            let stop = loop {
                match batches.next() {
                    Ok(Some(batch)) => {
                        self.check_batch(path, &mut batches, &batch, &mut expected, &mut spans)?;
                        unreported = unreported.saturating_add(batch.size);
                        if unreported >= 4 << 20 {
                            self.report_progress(unreported);
                            unreported = 0;
                        }
                    }
                    Err(BrokerException::Read(error)) => return Err(error),
                    Ok(None) | Err(_) => break batches.position(),
                }
            };
            if stop >= file.size() {
                break;
            }
            at = self.report_bytes_between_batches(path, file, &mut search, stop)?;
        }
        self.report_progress(unreported);
        Ok(spans)
    }

    fn report_progress(&mut self, bytes: u64) {
        self.read.bytes = self.read.bytes.saturating_add(bytes).min(self.read.of);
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
            self.notes
                .add(ids::K_ZEROS, Severity::Warning, place, facts);
        } else {
            self.notes
                .add(ids::K_NO_BATCH, Severity::Error, place, facts);
        }
        Ok(next)
    }

    fn check_batch(
        &mut self,
        path: &StorePath,
        batches: &mut BatchReader<'_>,
        batch: &LocatedBatchHeader,
        expected: &mut i64,
        spans: &mut Vec<BatchSpan>,
    ) -> Result<(), ReadError> {
        let place = Location::before(path, batch.position, batch.size);
        let last = batch.last_offset(path).unwrap_or(batch.offset);
        let about = |why: &'static str| facts! { path = path, at = batch.position, offset = batch.offset, last = last, why = why };
        match batches.ensure_valid(batch) {
            Ok(()) => {}
            Err(BrokerException::Read(error)) => return Err(error),
            Err(_) => {
                self.notes
                    .add(ids::K_CHECKSUM, Severity::Error, place, about(""));
                return Ok(());
            }
        }
        let records = match batches.records(batch) {
            Ok(records) => records,
            Err(BrokerException::Read(error)) => return Err(error),
            Err(_) => return Ok(()),
        };
        if let Some(fault) = records.fault {
            self.notes.add(
                ids::K_RECORDS,
                Severity::Error,
                place.clone(),
                about(fault.why()),
            );
        }
        let first = match records.records.first() {
            Some(record) => record.offset,
            None => batch.offset,
        };
        if first < *expected {
            let mut facts = about("");
            facts.insert("expected".into(), (*expected).into());
            facts.insert("first".into(), first.into());
            self.notes
                .add(ids::K_OFFSET_BACK, Severity::Error, place, facts);
        }
        *expected = last.wrapping_add(1);
        let covered = if batch.is_v2() { 21 } else { 16 };
        self.totals.messages = self
            .totals
            .messages
            .saturating_add(u64_of(records.records.len()));
        self.totals.message_bytes = self.totals.message_bytes.saturating_add(batch.size);
        self.totals.covered_bytes = self
            .totals
            .covered_bytes
            .saturating_add(batch.size.saturating_sub(covered));
        spans.push(BatchSpan {
            position: batch.position,
            base: first,
            last,
        });
        Ok(())
    }

    /// Checks the three indexes of a segment against its batches.
    fn check_indexes(&mut self, log: &StorePath, batches: &[BatchSpan]) -> Result<(), ReadError> {
        let base = layout::offset_from_name(log.name()).unwrap_or(0);
        let dir = log.parent();
        let sibling = |extension| layout::segment_file_path(&dir, base, extension, "");
        let path = sibling(layout::INDEX);
        match self.store.get(&path) {
            Some(file) => {
                let bytes = read_small_file(&**file)?;
                self.check_offset_index(&path, &bytes, base, batches);
            }
            None => {
                let facts = facts! { path = &path };
                self.notes.add(
                    ids::K_INDEX_MISSING,
                    Severity::Warning,
                    Location::missing(&path),
                    facts,
                );
            }
        }
        let path = sibling(layout::TIME_INDEX);
        if let Some(file) = self.store.get(&path) {
            let bytes = read_small_file(&**file)?;
            self.check_time_index(&path, &bytes);
        }
        let path = sibling(layout::TXN_INDEX);
        if let Some(file) = self.store.get(&path) {
            let bytes = read_small_file(&**file)?;
            for (no, entry) in bytes.chunks(34).enumerate() {
                let at = u64_of(no).saturating_mul(ABORTED_TXN);
                let read = aborted_txn(&mut Cursor::whole(entry), &mut ());
                self.totals.entries = self.totals.entries.saturating_add(1);
                if read.is_ok_and(|txn| txn.version == 0 && txn.last_offset >= base) {
                    continue;
                }
                let facts = facts! { path = &path, at = at };
                let place = Location::before(&path, at, u64_of(entry.len()));
                self.notes
                    .add(ids::K_TXN_INDEX, Severity::Error, place, facts);
            }
        }
        Ok(())
    }

    /// Checks that each entry holds a batch's position and a matching offset. Trailing zeros are
    /// free space.
    fn check_offset_index(
        &mut self,
        path: &StorePath,
        bytes: &[u8],
        base: i64,
        batches: &[BatchSpan],
    ) {
        for (no, entry) in bytes.chunks(8).enumerate() {
            if entry.iter().all(|byte| *byte == 0) {
                break;
            }
            let at = u64_of(no).saturating_mul(OFFSET_ENTRY);
            let mut cursor = Cursor::whole(entry);
            let read = cursor.i32().and_then(|offset| Ok((offset, cursor.i32()?)));
            let (relative, position) = read.unwrap_or((-1, -1));
            let offset = base.wrapping_add(i64::from(relative));
            self.totals.entries = self.totals.entries.saturating_add(1);
            let found = batches
                .binary_search_by_key(&pos_of(i64::from(position)), |batch| batch.position)
                .ok()
                .and_then(|no| batches.get(no));
            // Up to 0.10, an index entry holds the batch's first offset.
            // Later releases store the last offset of the append, which may span several batches.
            let is_last = || {
                batches
                    .binary_search_by_key(&offset, |batch| batch.last)
                    .is_ok()
            };
            let fits =
                found.is_some_and(|batch| offset == batch.base || offset > batch.base && is_last());
            if !fits {
                let facts = facts! { path = path, at = at, offset = offset, position = position };
                let place = Location::before(path, at, u64_of(entry.len()));
                self.notes
                    .add(ids::K_INDEX_ENTRY, Severity::Error, place, facts);
            }
        }
    }

    fn check_time_index(&mut self, path: &StorePath, bytes: &[u8]) {
        let mut before = (i64::MIN, i32::MIN);
        for (no, entry) in bytes.chunks(12).enumerate() {
            if entry.iter().all(|byte| *byte == 0) {
                break;
            }
            let at = u64_of(no).saturating_mul(TIME_ENTRY);
            let mut cursor = Cursor::whole(entry);
            let read = cursor.i64().and_then(|time| Ok((time, cursor.i32()?)));
            self.totals.entries = self.totals.entries.saturating_add(1);
            match read {
                Ok(now) if now.0 > before.0 && now.1 >= before.1 => before = now,
                _ => {
                    let facts = facts! { path = path, at = at };
                    let place = Location::before(path, at, u64_of(entry.len()));
                    self.notes
                        .add(ids::K_TIME_INDEX, Severity::Error, place, facts);
                }
            }
        }
    }
}
