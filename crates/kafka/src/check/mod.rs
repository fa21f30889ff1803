//! A full integrity check of a log directory: every batch, checksum and record, and the indexes
//! against the log. It covers the data that startup skips, where damage would otherwise first be
//! noticed by a consumer. It describes what the survey has found, and also decodes the batches that
//! no simulated consumer needs.
//!
//! Segments have no file checksum, because they grow while in use; each batch has its own. The
//! fields that a batch's checksum does not cover (offset, length, leader epoch and, in v2, the
//! magic) are checked against the neighbouring batches.

use super::analysis::batch_limits::padding_finding;
use super::analysis::metadata;
use super::contents::walk::{decode_batch_records, none_if_thrown, requested_release};
use super::format::batch::{CRC_POSITION, INT_BYTES, LEGACY_CRC_POSITION};
use super::format::{layout, snapshot};
use super::release::{ReleaseBehavior, SegmentReadMode};
use super::rules;
use super::startup::batches::{BatchReader, LocatedBatchHeader, read_small_file, record_count};
use super::startup::parallel_crc::BatchScanner;
use super::survey::runs::Piece;
use super::survey::segments::InputSegment;
use crate::ids;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::result::check_report::{CheckReport, CheckTotals};
use storescope_model::{Facts, Finding, Location, Outcome, Progress, Severity};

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
        paddings: Vec::new(),
    };
    let unread = audit.check_all_files().err();
    let mut findings = audit.findings.finish();
    findings.extend(audit.paddings);
    let kept_bytes = shortened_segments(outcome);
    let reindexed = reindexed_segments(outcome);
    for finding in &mut findings {
        if [ids::K_INDEX_ENTRY, ids::K_TIME_INDEX, ids::K_TXN_INDEX].contains(&&*finding.id)
            && let Some(segment) = finding.place.as_ref().and_then(|it| segment_of(&it.file))
            && reindexed.contains(&segment)
        {
            finding.facts.extend(facts! { rebuilt = &segment });
        }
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
    paddings: Vec<Finding>,
}

fn is_segment(path: &StorePath) -> bool {
    path.as_str().ends_with(layout::LOG) && !path.parent().as_str().is_empty()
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

/// Returns the segments whose indexes the startup rebuilds.
fn reindexed_segments(outcome: &Outcome) -> BTreeSet<StorePath> {
    let steps = outcome.trace.steps.iter();
    let rebuilds = steps.filter(|step| *step.rule == *rules::INDEX_REBUILT.id);
    BTreeSet::from_iter(rebuilds.filter_map(|step| segment_of(&step.place.as_ref()?.file)))
}

fn segment_of(index: &StorePath) -> Option<StorePath> {
    let base = layout::offset_from_name(index.name()).ok()?;
    let dir = index.parent();
    Some(layout::segment_file_path(
        &dir,
        base,
        layout::LOG,
        layout::NO_SUFFIX,
    ))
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
                self.check_segment(&InputSegment::new(self.store, path, file))?;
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

    fn check_segment(&mut self, segment: &InputSegment) -> Result<(), ReadError> {
        let survey = segment.survey_with_progress(SegmentReadMode::Batches, &mut |bytes| {
            self.read.advance(bytes);
            (self.progress)(self.read);
        })?;
        check_batches(segment, &mut self.totals, &mut self.findings)?;
        if let Some(finding) = padding_finding(self.store, segment, self.options, &self.policy)? {
            self.paddings.push(finding);
        }
        if segment.indexes.offsets.is_none() {
            self.report_missing_index(segment);
        }
        let indexes = survey.indexes.as_ref().map_err(Clone::clone)?;
        self.totals.entries = self.totals.entries.saturating_add(indexes.entries);
        for entry in &indexes.wrong {
            entry.report(&segment.path, segment.base, &mut self.findings);
        }
        Ok(())
    }

    /// Only a missing offset index is reported: old releases have no time index, and a segment
    /// without aborted transactions has no transaction index.
    fn report_missing_index(&mut self, segment: &InputSegment) {
        let dir = segment.path.parent();
        let path = layout::segment_file_path(&dir, segment.base, layout::INDEX, layout::NO_SUFFIX);
        // The broker creates the index of a new segment only when it first needs it.
        let is_unused = segment.file.size() == 0;
        let severity = if is_unused {
            Severity::Info
        } else {
            Severity::Warning
        };
        let (place, facts) = (Location::missing(&path), facts! { path = &path });
        (self.findings).add_with_origin(ids::K_INDEX_MISSING, severity, place, facts, is_unused);
    }
}

/// Decodes all batches of a segment, adds those with a valid checksum to `totals`, and reports the
/// damage.
pub(crate) fn check_batches(
    segment: &InputSegment,
    totals: &mut CheckTotals,
    findings: &mut FindingCollector,
) -> Result<(), ReadError> {
    let (file, survey) = (&*segment.file, segment.survey(SegmentReadMode::Batches)?);
    let decompresses = survey
        .runs()
        .any(|run| run.has_compression && run.first.batch.is_v2());
    let batches = BatchReader::new(file, &segment.path, 0, file.size());
    let mut check = BatchCheck {
        segment,
        batches: batches.with_parallel_scan(file, 0..file.size(), BatchScanner { decompresses }),
        expected_offset: segment.base,
        totals,
        findings,
    };
    for piece in &survey.pieces {
        check.check_piece(piece)?;
    }
    check.report_bytes_without_batch(survey.end()..file.size())
}

struct BatchCheck<'s> {
    segment: &'s InputSegment,
    batches: BatchReader<'s>,
    /// The offset after the last batch with a valid checksum.
    expected_offset: i64,
    totals: &'s mut CheckTotals,
    findings: &'s mut FindingCollector,
}

impl BatchCheck<'_> {
    /// Checks the batches of a piece. Damaged bytes count as batches as far as their lengths fit.
    fn check_piece(&mut self, piece: &Piece) -> Result<(), ReadError> {
        let mut bytes = piece.bytes();
        let is_outdated = piece.run().is_some_and(|run| run.has_outdated_form);
        self.batches.skip_to(bytes.start);
        while !bytes.is_empty()
            && let Some(batch) = none_if_thrown(self.batches.next())?.flatten()
            && batch.end() <= bytes.end
            && self.check_batch(&batch, is_outdated)?
        {
            bytes.start = batch.end();
        }
        self.report_bytes_without_batch(bytes)
    }

    fn report_bytes_without_batch(&mut self, bytes: Range<u64>) -> Result<(), ReadError> {
        if bytes.is_empty() {
            return Ok(());
        }
        let (path, at, len) = (
            &self.segment.path,
            bytes.start,
            bytes.end.abs_diff(bytes.start),
        );
        let (id, severity) = match end_of_data(&*self.segment.file, at)? == at {
            true => (ids::K_ZEROS, Severity::Warning),
            false => (ids::K_NO_BATCH, Severity::Error),
        };
        let facts = facts! { path = path, at = at, bytes = len };
        (self.findings).add(id, severity, Location::before(path, at, len), facts);
        Ok(())
    }

    /// Checks a batch's checksum and records, and that it does not begin below the expected offset.
    /// Returns false if no client takes it for a batch.
    fn check_batch(
        &mut self,
        batch: &LocatedBatchHeader,
        is_outdated: bool,
    ) -> Result<bool, ReadError> {
        let path = &self.segment.path;
        // A header that is too short for a last offset is reported under its stored offset.
        let last_offset = batch.last_offset(path).unwrap_or(batch.offset);
        let mut report = |id, further: Facts| {
            let (at, offset) = (batch.position, batch.offset);
            let mut facts =
                facts! { path = path, at = at, offset = offset, last = last_offset, why = "" };
            facts.extend(further);
            (self.findings).add(
                id,
                Severity::Error,
                Location::before(path, at, batch.size),
                facts,
            );
        };
        if none_if_thrown(self.batches.ensure_valid(batch))?.is_none() {
            report(ids::K_CHECKSUM, facts! {});
            return Ok(true);
        }
        if !batch.has_known_magic() {
            return Ok(false);
        }
        let (mut first_offset, mut records) = (batch.offset, record_count(batch).unwrap_or(0));
        if !self.batches.is_known_to_have_every_offset(batch) {
            let decoded = decode_batch_records(&mut self.batches, batch)?;
            if let Some(error) = decoded.fault {
                report(ids::K_RECORDS, facts! { why = error.why() });
            }
            first_offset = decoded
                .records
                .first()
                .map_or(first_offset, |record| record.offset);
            records = u64_of(decoded.records.len());
        }
        let expected = std::mem::replace(&mut self.expected_offset, last_offset.wrapping_add(1));
        if is_outdated || batch.is_filler_before(expected) {
            report(ids::K_OUTDATED_FILLER, facts! {});
        } else if first_offset < expected {
            report(
                ids::K_OFFSET_BACK,
                facts! { expected = expected, first = first_offset },
            );
        }
        self.count_batch(batch, records);
        Ok(true)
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
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::rc::Rc;

    #[test]
    fn progress_includes_bytes_that_are_not_a_batch() {
        let mut store = Store::new("logs");
        store.insert(
            StorePath::new("t-0/00000000000000000000.log"),
            Rc::new(vec![0u8; 100]),
        );
        let mut check = IntegrityCheck {
            options: &RecoveryOptions::default(),
            policy: requested_release(&RecoveryOptions::default()).recovery_behavior(),
            store: &store,
            progress: &mut |_| {},
            read: Progress { bytes: 0, of: 100 },
            totals: CheckTotals::default(),
            findings: FindingCollector::default(),
            paddings: Vec::new(),
        };
        check.check_all_files().unwrap();
        assert_eq!(check.read.bytes, 100);
    }
}
