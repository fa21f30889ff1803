//! Aligns copies that cannot be asked for finer digests, because they come from summary files.
//!
//! Every file divides a log at round offsets, so that two copies share some bounds. Their digests
//! are compared between those. A run that straddles any other bound is divided in proportion, and
//! is taken to agree with the other copy if it has the same epoch.

use super::index::Cuts;
use super::summary::{LogSummary, Run};
use super::survey::SharedLog;
use std::collections::BTreeMap;
use std::iter::{once, successors};
use std::ops::Range;
use storescope_bytes::decode::num::{long_len, u64_of};

/// Returns the last few multiples of each power of four. The digests are thus finest at the end of
/// the log, where copies differ after a crash. A node with many logs has fewer for each.
pub(super) fn standard_cuts(log: &LogSummary, log_count: usize) -> Cuts {
    let multiples = long_len(64usize.checked_div(log_count).unwrap_or(0).max(4));
    let (start, end) = (log.start(), log.end());
    let steps = successors(Some(1i64), |step| step.checked_mul(4));
    let cuts = steps.flat_map(|step| {
        let last = end.checked_div(step).unwrap_or(0);
        (0..multiples).map(move |back| last.saturating_sub(back).saturating_mul(step))
    });
    cuts.filter(|cut| *cut > start).collect()
}

/// Divides every run at the cuts. The hashes of a part then name the first copy that it agrees
/// with.
pub(super) fn align(log: &mut SharedLog) {
    let copies: Vec<Vec<Run>> = log
        .copies
        .iter()
        .map(|copy| copy.log.runs.clone())
        .collect();
    log.cuts.extend(
        copies
            .iter()
            .flatten()
            .flat_map(|run| [run.offset, run.end]),
    );
    log.is_estimated = false;
    let compacted_to = log.compacted_to();
    for copy in &mut log.copies {
        let own = &copy.log.runs;
        let differences = |hash: fn(&Run) -> u64| -> Vec<_> {
            copies
                .iter()
                .map(|other| differing_ranges(own, other, compacted_to, hash))
                .collect()
        };
        let (forks, alterations) = (
            differences(|run| run.hash),
            differences(|run| run.unprotected_hash),
        );
        let mut parts = Vec::new();
        for mut part in own.iter().flat_map(|run| divide(run, &log.cuts)) {
            let first_alike = |differences: &[Vec<Range<i64>>]| {
                let index = copies.iter().zip(differences).position(|(other, ranges)| {
                    run_at(other, part.offset).is_some_and(|run| {
                        (run.epoch, run.is_filler) == (part.epoch, part.is_filler)
                    }) && !ranges.iter().any(|range| range.contains(&part.offset))
                });
                u64_of(index.unwrap_or(0))
            };
            (part.hash, part.unprotected_hash) = (first_alike(&forks), first_alike(&alterations));
            parts.push(part);
        }
        log.is_estimated |=
            parts.len() > own.len() || forks.iter().any(|ranges| !ranges.is_empty());
        copy.log.runs = parts;
    }
    // Parts that agree must have the same size, although each was estimated from another run.
    let mut sizes = BTreeMap::new();
    for part in log.copies.iter_mut().flat_map(|copy| &mut copy.log.runs) {
        part.bytes = *sizes.entry((part.offset, part.hash)).or_insert(part.bytes);
    }
}

fn run_at(runs: &[Run], offset: i64) -> Option<&Run> {
    let run = runs.get(runs.partition_point(|run| run.end <= offset));
    run.filter(|run| run.offset <= offset)
}

/// Returns the ranges between shared bounds in which two gapless copies have different digests. A
/// difference lasts until they agree again.
fn differing_ranges(
    ours: &[Run],
    theirs: &[Run],
    from: i64,
    hash: fn(&Run) -> u64,
) -> Vec<Range<i64>> {
    let bounds =
        |runs: &[Run]| -> Cuts { runs.iter().flat_map(|run| [run.offset, run.end]).collect() };
    let shared = (&bounds(ours) & &bounds(theirs)).split_off(&from);
    let mut ranges = Vec::new();
    let mut since = None;
    for (start, end) in shared.iter().zip(shared.iter().skip(1)) {
        let digest = |runs: &[Run]| {
            let (mut offset, mut sum) = (*start, 0u64);
            while offset < *end {
                let run = run_at(runs, offset).filter(|run| !run.is_filler || run.is_padding())?;
                (offset, sum) = (run.end, sum.wrapping_add(hash(run)));
            }
            Some(sum)
        };
        // The epochs locate a fork between them exactly.
        let last_epoch = |runs| run_at(runs, end.saturating_sub(1)).map(|run| run.epoch);
        match digest(ours)
            .zip(digest(theirs))
            .filter(|_| last_epoch(ours) == last_epoch(theirs))
        {
            Some((one, other)) if one == other => {
                ranges.extend(since.take().map(|since| since..*start))
            }
            Some(_) => since = since.or(Some(*start)),
            None => {}
        }
    }
    ranges.extend(since.map(|since| since..i64::MAX));
    ranges
}

fn divide<'r>(run: &'r Run, cuts: &'r Cuts) -> impl Iterator<Item = Run> {
    let starts = cuts.range(run.offset..run.end);
    let bounds = starts.clone().zip(starts.skip(1).chain(once(&run.end)));
    bounds.map(|(offset, end)| {
        let share = |total: u64| {
            let up_to = |at: i64| {
                let scaled = u128::from(total).saturating_mul(at.abs_diff(run.offset).into());
                scaled
                    .checked_div(run.end.abs_diff(run.offset).into())
                    .unwrap_or(0)
            };
            u64::try_from(up_to(*end).saturating_sub(up_to(*offset))).unwrap_or(total)
        };
        Run {
            offset: *offset,
            end: *end,
            entries: share(run.entries),
            messages: share(run.messages),
            bytes: share(run.bytes),
            follows_damage: run.follows_damage && *offset == run.offset,
            ..*run
        }
    })
}
