//! Finds the problem whose damaged bytes a finding overlaps or points into.

use std::ops::Range;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::StorePath;
use storescope_model::finding::FindingRole;
use storescope_model::result::finding_scope::stated_scopes;
use storescope_model::result::problem::Problem;
use storescope_model::{Finding, Location, Outcome, Scope};

/// Bytes of a segment, or of the commit log, whose name is empty.
#[derive(Clone)]
pub(crate) struct Extent {
    pub log: StorePath,
    pub bytes: Range<i64>,
}

/// The damaged ranges of the logs, each with the index of its problem.
pub(crate) struct DamagedBytes<'o> {
    outcome: &'o Outcome,
    ranges: Vec<(Extent, usize)>,
}

impl<'o> DamagedBytes<'o> {
    /// Collects the bytes of the log faults among `problems`.
    pub fn of(outcome: &'o Outcome, problems: &[Problem]) -> Self {
        let mut known = Self {
            outcome,
            ranges: Vec::new(),
        };
        for (index, problem) in problems.iter().enumerate() {
            let Scope::LogRange { log, from, to } = &problem.scope else {
                continue;
            };
            // The range of a partition counts records, so only its place gives its bytes.
            let extent = if outcome.broker.has_partitions() {
                problem
                    .places
                    .first()
                    .and_then(|place| known.extent_at(place))
            } else {
                Some(Extent {
                    log: log.clone(),
                    bytes: *from..*to,
                })
            };
            known.ranges.extend(extent.map(|extent| (extent, index)));
        }
        known
    }

    pub fn add(&mut self, extent: Extent, problem: usize) {
        self.ranges.push((extent, problem));
    }

    /// Returns the index of the problem whose damage explains `finding`.
    pub fn explain(&self, finding: &Finding) -> Option<usize> {
        let Extent { log, bytes } = self.extent_of(finding)?;
        let ranges = self.ranges.iter().filter(|(damage, _)| damage.log == log);
        let mut ranges = ranges.map(|(damage, index)| (&damage.bytes, *index));
        let found = if is_damage(finding) {
            ranges.find(|(damage, _)| damage.start <= bytes.end && bytes.start <= damage.end)
        } else if finding.is(FindingRole::FollowsLogDamage) {
            ranges.find(|(damage, _)| damage.contains(&bytes.start))
        } else if finding.is(FindingRole::SkipsLogDamage) {
            let earlier = ranges.filter(|(damage, _)| damage.start <= bytes.start);
            earlier.max_by_key(|(damage, _)| damage.start)
        } else {
            None
        };
        found.map(|(_, index)| index)
    }

    /// Returns the bytes of a log that a finding is about, or that its entry points to.
    pub(crate) fn extent_of(&self, finding: &Finding) -> Option<Extent> {
        let stated = stated_scopes(finding).iter().find_map(|scope| match scope {
            Scope::Bytes { file, from, to } => Some(Extent {
                log: file.clone(),
                bytes: *from..*to,
            }),
            _ => None,
        });
        stated.or_else(|| self.extent_at(finding.place.as_ref()?))
    }

    fn extent_at(&self, place: &Location) -> Option<Extent> {
        let (log, file_start) = if self.outcome.broker.has_partitions() {
            (place.file.clone(), 0)
        } else {
            let file = self
                .outcome
                .map
                .log_files()
                .find(|file| file.path == place.file)?;
            (StorePath::new(""), file.start)
        };
        let start = file_start.saturating_add(long_of(place.offset));
        let bytes = start..start.saturating_add_unsigned(place.length);
        Some(Extent { log, bytes })
    }
}

/// Returns true if the finding says that bytes of a log are invalid or missing.
pub(crate) fn is_damage(finding: &Finding) -> bool {
    finding.is(FindingRole::LogDamage) || finding.is(FindingRole::MissingLogFile)
}
