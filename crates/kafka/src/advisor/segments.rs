//! Checks that each segment fits its indexes and reaches the next one. Startup trusts all of that
//! for a flushed segment.
//!
//! Only the end of each file is read, so a quick answer makes these checks too.
//! [`super::kept_faults`] has the other entries.

use super::segment_tail::{CheckedSegment, Tail};
use crate::analysis::consumer::LoadedBroker;
use crate::analysis::log_end::CheckpointedEnds;
use crate::analysis::retention::newest_record_timestamp;
use crate::format::batch::LOG_OVERHEAD;
use crate::format::index::OFFSET_ENTRY;
use crate::format::layout::{self, DirSuffix, NO_SUFFIX};
use crate::startup::StartupContext;
use crate::{history, ids};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use storescope_bytes::decode::calendar::DAY_MS;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::overlay::Overlay;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryResult;
use storescope_model::edit::Edit;
use storescope_model::facts;
use storescope_model::result::destruction::{Deletion, Destruction};
use storescope_model::result::plan::Repair;
use storescope_model::retention::{DeletionReason, RetentionForecast};
use storescope_model::{Finding, Location, Scope, Severity};

/// A time index is worth a repair if it makes its segment expire this much too early.
const MAX_TIME_ERROR_MS: i64 = DAY_MS / 24;

/// The results of checking the ends of all served segments.
#[derive(Default)]
pub(super) struct SegmentChecks {
    pub compared: usize,
    /// The first offset index of each partition whose last entry points at no batch.
    pub mismatches: BTreeMap<StorePath, Finding>,
    /// All such indexes.
    pub mismatched: BTreeSet<StorePath>,
    /// The first offsets of each partition that are missing between two segments.
    pub gaps: BTreeMap<StorePath, Finding>,
    misdated: Vec<MisdatedSegment>,
    /// The first segment of each partition that expires, and whose damage hides its true age.
    undated: BTreeMap<StorePath, Finding>,
}

/// A segment that is newer than its time index says.
struct MisdatedSegment {
    dir: StorePath,
    /// The offsets up to the next segment.
    offsets: Range<i64>,
    /// The number of those offsets that consumers can read.
    records: u64,
    /// The time until which the settings keep its records, if retention deletes it now.
    kept_until_ms: Option<i64>,
}

impl MisdatedSegment {
    fn file(&self, extension: &str) -> StorePath {
        layout::segment_file_path(&self.dir, self.offsets.start, extension, NO_SUFFIX)
    }
}

impl SegmentChecks {
    /// Checks the segments of `store`. Gaps are left to the search for losses after the segments
    /// that it reads, which are those in `examined`.
    pub fn run(
        store: &Store,
        examined: &Store,
        recovery: &RecoveryResult,
        loaded: &LoadedBroker,
        forecast: &RetentionForecast,
    ) -> Result<Self, ReadError> {
        let mut checks = Self::default();
        let Some(stage) = recovery.stages.first() else {
            return Ok(checks);
        };
        let progress = &mut |_| {};
        let mut broker = loaded.context_for_reading(store, &stage.after, progress);
        let cleaned = CheckpointedEnds::read(store, &loaded.policy)?.cleaned;
        let logs = loaded.partitions.iter();
        for log in logs.filter(|log| !log.is_stray && log.name.mark == DirSuffix::None) {
            let compacted_to =
                history::compacted_to(store, &log.dir, cleaned.get(log.dir.as_str()).copied());
            let mut next_bases = log.segments.keys().skip(1);
            for segment in log.segments.values() {
                let deletion = forecast.files.get(&segment.path());
                let checked = CheckedSegment {
                    disk: &stage.after,
                    log,
                    segment,
                    expires: deletion.is_some_and(|it| it.because == DeletionReason::Age),
                };
                let end = checks.check_indexes(&mut broker, &checked)?;
                if let (Some(end), Some(&next)) = (end, next_bases.next())
                    && end.max(log.start).max(compacted_to) < next
                    && examined.get(&segment.path()).is_none()
                {
                    checks
                        .gaps
                        .entry(log.dir.clone())
                        .or_insert_with(|| gap_finding(&log.dir, end..next));
                }
            }
        }
        Ok(checks)
    }

    /// Compares a segment's last batch with its indexes. Returns the offset at which the next
    /// segment should begin, if that is known.
    fn check_indexes(
        &mut self,
        broker: &mut StartupContext<'_>,
        checked: &CheckedSegment<'_>,
    ) -> Result<Option<i64>, ReadError> {
        let CheckedSegment {
            disk, log, segment, ..
        } = *checked;
        let (base, path) = (segment.base_offset, segment.path());
        let index = layout::segment_file_path(&log.dir, base, layout::INDEX, NO_SUFFIX);
        let position = last_indexed_position(disk, &index)?;
        let leads_to_batch = |position| has_batch_at(disk, &path, position, base..log.end);
        if let Some(position) = position
            && !leads_to_batch(position)?
        {
            let (place, facts) = (Some(Location::whole(&index, 0)), facts! { path = &index });
            self.mismatches
                .entry(log.dir.clone())
                .or_insert(Finding::new(
                    ids::K_INDEX_MISMATCH,
                    Severity::Warning,
                    place,
                    facts,
                ));
            self.mismatched.insert(index);
            if checked.expires {
                self.check_age(broker, checked, checked.read_from(0)?.as_ref())?;
            }
            return Ok(None);
        }
        self.compared = self.compared.saturating_add(1);
        if segment.size == 0 {
            return Ok(Some(base));
        }
        // After a crash, only the rebuilt index knows where the entries of a preallocated one end.
        let rebuilt = segment.offset_index.opened.as_ref();
        let from = match (position, rebuilt.map(|index| pos_of(index.last_entry.1))) {
            (Some(position), _) => position,
            (None, Some(position @ 1..)) if leads_to_batch(position)? => position,
            (None, _) => 0,
        };
        let tail = checked.read_from(from)?;
        self.check_age(broker, checked, tail.as_ref())?;
        Ok(tail.filter(|it| !it.is_compacted).map(|it| it.end))
    }

    /// Compares the time by which retention judges a segment with that of its last batches.
    fn check_age(
        &mut self,
        broker: &mut StartupContext<'_>,
        checked: &CheckedSegment<'_>,
        tail: Option<&Tail>,
    ) -> Result<(), ReadError> {
        let CheckedSegment { log, segment, .. } = *checked;
        let limits = broker.settings.retention(&log.name.topic);
        let max_age_ms = limits.max_age_ms().filter(|_| limits.deletes);
        let Some((max_age_ms, indexed)) = max_age_ms.zip(newest_record_timestamp(broker, segment))
        else {
            return Ok(());
        };
        let limit = indexed.saturating_add(MAX_TIME_ERROR_MS);
        let mut is_read = tail.is_some_and(|tail| tail.is_complete);
        if let Some(mut newest_ms) = checked.verified_time_after(tail, limit)? {
            // Producers set the timestamps, so the newest need not be among the last.
            if checked.expires {
                let all = checked.read_from(0)?;
                newest_ms =
                    (checked.verified_time_after(all.as_ref(), newest_ms)?).unwrap_or(newest_ms);
                is_read = all.is_some_and(|all| all.is_complete);
            }
            let base = segment.base_offset;
            let mut later = log.segments.keys().copied().filter(|next| *next > base);
            let end = later.next().unwrap_or(log.end);
            self.misdated.push(MisdatedSegment {
                dir: log.dir.clone(),
                offsets: base..end,
                records: pos_of(end.saturating_sub(base.max(log.start))),
                kept_until_ms: checked
                    .expires
                    .then(|| newest_ms.saturating_add(max_age_ms)),
            });
        }
        if checked.expires && !is_read {
            let path = segment.path();
            let (place, facts) = (Some(Location::whole(&path, 0)), facts! { path = &path });
            let finding = Finding::new(ids::K_AGE_UNCHECKED, Severity::Warning, place, facts);
            self.undated.entry(log.dir.clone()).or_insert(finding);
        }
        Ok(())
    }

    /// Returns what retention deletes at `now_ms` only because of a wrong time index. Each offset
    /// counts as one record. A follower is no exception: it never fetches old segments again, and
    /// as a leader it makes the others delete them too.
    pub fn early_deletions(&self, now_ms: i64) -> Vec<Deletion> {
        let mut deletions = Vec::new();
        for segments in self.misdated_by_partition() {
            let Some(cause) = misdated_finding(segments) else {
                continue;
            };
            deletions.extend(segments.iter().map(|segment| Deletion {
                cause: cause.clone(),
                log: segment.dir.clone(),
                identity: [segment.offsets.start, segment.offsets.end],
                destroyed: Destruction {
                    user_messages: match segment.kept_until_ms {
                        Some(until) if now_ms <= until => segment.records,
                        _ => 0,
                    },
                    ..Destruction::default()
                },
            }));
        }
        deletions
    }

    fn misdated_by_partition(&self) -> impl Iterator<Item = &[MisdatedSegment]> {
        self.misdated.chunk_by(|one, next| one.dir == next.dir)
    }

    /// Returns the repair that makes startup rebuild the wrong time indexes. It does so only for a
    /// segment without an offset index.
    pub fn time_index_repair(&self) -> Option<Repair> {
        let indexes = [layout::INDEX, layout::TIME_INDEX];
        let paths =
            (self.misdated.iter()).flat_map(|it| indexes.map(|extension| it.file(extension)));
        (!self.misdated.is_empty())
            .then(|| Repair::new(ids::REPAIR_TIME_INDEXES, paths.map(Edit::delete).collect()))
    }

    pub fn into_findings(self) -> impl Iterator<Item = Finding> {
        let misdated = Vec::from_iter(self.misdated_by_partition().filter_map(misdated_finding));
        let others = [self.gaps, self.mismatches, self.undated];
        (misdated.into_iter()).chain(others.into_iter().flat_map(BTreeMap::into_values))
    }
}

/// Reports the misdated `segments` of one partition.
fn misdated_finding(segments: &[MisdatedSegment]) -> Option<Finding> {
    let path = segments.first()?.file(layout::TIME_INDEX);
    let facts = facts! { path = &path, segments = segments.len() };
    let place = Some(Location::whole(&path, 0));
    Some(Finding::new(
        ids::K_TIME_INDEX_STALE,
        Severity::Error,
        place,
        facts,
    ))
}

pub(super) fn gap_finding(dir: &StorePath, offsets: Range<i64>) -> Finding {
    let facts = facts! { path = dir, offset = offsets.start, offsets = offsets.end.saturating_sub(offsets.start) };
    Finding::new(
        ids::K_SEGMENT_GAP,
        Severity::Warning,
        Some(Location::whole(dir, 0)),
        facts,
    )
    .about(Scope::partition(dir))
    .about(Scope::LogRange {
        log: dir.clone(),
        from: offsets.start,
        to: offsets.end,
    })
}

/// Returns `None` for an index that is new or empty, or that ends in unused space.
fn last_indexed_position(disk: &Overlay, index: &StorePath) -> Result<Option<u64>, ReadError> {
    let Some(file) = disk.find(index) else {
        return Ok(None);
    };
    // Startup extends the index of the active segment with zeros.
    let size = disk.size(file).min(disk.size_before(file).unwrap_or(0));
    let Some(last) = (size / OFFSET_ENTRY).checked_sub(1) else {
        return Ok(None);
    };
    let mut entry = [0; 8];
    disk.reader(file)
        .read_exact_at(last.saturating_mul(OFFSET_ENTRY), &mut entry)
        .map_err(|error| error.in_file(index.as_str()))?;
    let [_, _, _, _, position @ ..] = entry;
    Ok(Some(u64::from(u32::from_be_bytes(position))).filter(|position| *position > 0))
}

/// Returns true if the bytes at `position` have one of `offsets`, and a length that fits the file.
fn has_batch_at(
    disk: &Overlay,
    segment: &StorePath,
    position: u64,
    offsets: Range<i64>,
) -> Result<bool, ReadError> {
    let body = position.saturating_add(LOG_OVERHEAD);
    let Some(file) = disk.find(segment).filter(|file| body <= disk.size(*file)) else {
        return Ok(false);
    };
    let mut header = [0; 12];
    disk.reader(file)
        .read_exact_at(position, &mut header)
        .map_err(|error| error.in_file(segment.as_str()))?;
    let [offset @ .., _, _, _, _] = header;
    let [_, _, _, _, _, _, _, _, length @ ..] = header;
    let lengths = 1..=disk.size(file).saturating_sub(body);
    Ok(offsets.contains(&i64::from_be_bytes(offset))
        && lengths.contains(&u64::from(u32::from_be_bytes(length))))
}
