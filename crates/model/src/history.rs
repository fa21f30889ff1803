//! The findings about the past: earlier truncations, and the traces of ordinary operation.

use super::{Finding, Outcome};
use crate::finding::FindingRole;
use crate::ids;

/// The maximum number of truncation findings that are listed of each kind. More would add no
/// information.
pub const MAX_LISTED: usize = 20;

/// Returns the finding that best describes an earlier truncation. It prefers a finding whose
/// truncated data can still be exported.
pub fn main_earlier_truncation_finding<'f>(
    findings: impl Iterator<Item = &'f Finding>,
) -> Option<&'f Finding> {
    findings
        .filter(|finding| finding.is(FindingRole::EarlierTruncation))
        .min_by_key(|finding| ids::find(&finding.id).map(|(position, _)| position))
}

/// Returns the number of truncated messages that are still intact on disk, according to a finding
/// about an earlier truncation.
pub fn intact_truncated_message_count(finding: &Finding) -> u64 {
    finding.marks.messages.unwrap_or(0)
}

impl Outcome {
    /// Returns true if the findings show that an earlier startup truncated a log.
    pub fn was_truncated_earlier(&self) -> bool {
        main_earlier_truncation_finding(self.findings.iter()).is_some()
    }
}

/// Appends the findings in `history` whose id and origin do not occur in `findings` yet.
pub fn append_new_findings(findings: &mut Vec<Finding>, history: &[Finding]) {
    let is_new = |finding: &&Finding| {
        !findings
            .iter()
            .any(|known| known.id == finding.id && known.history == finding.history)
    };
    let new: Vec<Finding> = history.iter().filter(is_new).cloned().collect();
    findings.extend(new);
}

/// Returns the first finding of each kind of [history](Finding::history). It becomes a note unless
/// it still keeps messages from a consumer.
pub fn summarize<'f>(findings: impl IntoIterator<Item = &'f Finding>) -> Vec<Finding> {
    let mut kinds: Vec<Finding> = Vec::new();
    for finding in findings.into_iter().filter(|finding| finding.history) {
        if finding.id != ids::NOT_LISTED && kinds.iter().all(|known| known.id != finding.id) {
            kinds.push(match finding.is(FindingRole::WithholdsMessages) {
                true => finding.clone(),
                false => finding.clone().into_history(),
            });
        }
    }
    kinds
}
