//! The IDs of the findings about truncations that earlier startups have already made.

use super::{Fact, Finding, Outcome};
use crate::recovery::ids;

/// The finding that truncated RocketMQ messages are still in the commit log file, and that new
/// messages are overwriting them.
pub(crate) const SURVIVORS: &str = ids::TRUNCATED_EARLIER;
/// The id of the finding that an earlier startup truncated the commit log, when stale consume queue
/// entries are the only evidence left.
pub(crate) const OVERWRITTEN: &str = ids::TRUNCATED_OVERWRITTEN;
/// The finding that RocketMQ's server log records a truncation of the commit log.
pub(crate) const LOGGED: &str = ids::TRUNCATED_IN_LOG;
/// The id of the finding that a Kafka partition was truncated earlier. The evidence is a committed
/// offset that a later leader epoch has reused for new records.
pub(crate) const PARTITION: &str = ids::K_TRUNCATED_EARLIER;
/// The finding that truncated Kafka segments are still on disk, and are about to be deleted.
pub(crate) const DELETED_SEGMENTS: &str = ids::K_TRUNCATED_SEGMENTS;
/// The finding that Kafka's server log records a truncation of a partition.
pub(crate) const PARTITION_LOGGED: &str = ids::K_TRUNCATED_IN_LOG;

/// The maximum number of truncation findings that are listed of each kind. More would add no
/// information.
pub(crate) const MAX_LISTED: usize = 20;

/// Returns the finding that best describes an earlier truncation. It prefers a finding whose
/// truncated data can still be exported.
pub(crate) fn main_earlier_truncation_finding<'f>(
    findings: impl Iterator<Item = &'f Finding> + Clone,
) -> Option<&'f Finding> {
    let ids = [
        SURVIVORS,
        DELETED_SEGMENTS,
        PARTITION,
        LOGGED,
        PARTITION_LOGGED,
        OVERWRITTEN,
    ];
    ids.into_iter()
        .find_map(|id| findings.clone().find(|finding| finding.id == id))
}

/// Returns the number of truncated messages that are still intact on disk, according to a finding
/// about an earlier truncation.
pub(crate) fn intact_truncated_message_count(finding: &Finding) -> u64 {
    let intact = finding.facts.get("intact").and_then(Fact::as_number);
    intact.map_or(0, i64::unsigned_abs)
}

impl Outcome {
    /// Returns true if the findings show that an earlier startup truncated a log.
    pub fn was_truncated_earlier(&self) -> bool {
        main_earlier_truncation_finding(self.findings.iter()).is_some()
    }

    /// Returns true if messages that an earlier startup truncated can still be exported.
    pub fn has_exportable_truncated_messages(&self) -> bool {
        main_earlier_truncation_finding(self.findings.iter())
            .is_some_and(|finding| intact_truncated_message_count(finding) > 0)
    }
}

/// Appends the findings in `history` whose id does not occur in `findings` yet.
pub(crate) fn append_new_findings(findings: &mut Vec<Finding>, history: &[Finding]) {
    let is_new = |finding: &&Finding| !findings.iter().any(|known| known.id == finding.id);
    let new: Vec<Finding> = history.iter().filter(is_new).cloned().collect();
    findings.extend(new);
}
