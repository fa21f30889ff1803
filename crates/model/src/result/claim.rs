//! What a store's files claim about each other, the settings, the broker's log and other nodes.

pub use crate::effect::ClaimSubject;
use crate::finding::Finding;
use serde::{Deserialize, Serialize};
use std::num::NonZeroUsize;
use storescope_bytes::decode::num::u64_of;

/// The result of checking a claim. It has no default.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ClaimState {
    /// The files agree.
    Holds,
    /// They differ for an ordinary reason, such as a follower that lags.
    Explained,
    Broken,
    /// A file was not provided, or work was skipped.
    Unchecked,
}

/// One claim after the simulated startup.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Claim {
    pub subject: ClaimSubject,
    pub state: ClaimState,
    /// What contradicts a broken claim.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub finding: Option<Finding>,
    /// The number of comparisons that agreed. An earlier release did not save it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compared: Option<u64>,
}

/// What one check has compared. A claim cannot hold unless a check has compared something. A
/// difference is a finding, which the table of findings assigns to its claim.
#[derive(Clone, Copy, Debug)]
pub enum Checked {
    Holds {
        compared: NonZeroUsize,
    },
    /// The files differ for an ordinary reason.
    Explained,
    /// No file bears witness, or it was not provided.
    Unchecked,
}

impl Checked {
    /// Returns the result of `count` comparisons that all agreed.
    pub fn agreed(count: usize) -> Self {
        NonZeroUsize::new(count).map_or(Self::Unchecked, |compared| Self::Holds { compared })
    }
}

impl Claim {
    /// Sums up the checks of one subject.
    pub fn of(subject: ClaimSubject, checks: impl IntoIterator<Item = Checked>) -> Self {
        let (mut total, mut is_explained) = (0usize, false);
        for check in checks {
            match check {
                Checked::Holds { compared } => total = total.saturating_add(compared.get()),
                Checked::Explained => is_explained = true,
                Checked::Unchecked => {}
            }
        }
        let state = match total {
            _ if is_explained => ClaimState::Explained,
            0 => ClaimState::Unchecked,
            _ => ClaimState::Holds,
        };
        Self {
            subject,
            state,
            finding: None,
            compared: Some(u64_of(total)),
        }
    }

    /// Records that `finding` contradicts the claim, unless it `is_explained`. An explanation
    /// covers only its own finding.
    pub fn add_difference(&mut self, finding: &Finding, is_explained: bool) {
        if self.finding.is_none() {
            self.finding = (!is_explained).then(|| finding.clone());
            self.state = match is_explained {
                true => ClaimState::Explained,
                false => ClaimState::Broken,
            };
        }
    }

    /// Returns the claim of a single comparison, which is broken by `contradiction`. Without one,
    /// it holds only if it `is_checked`.
    pub fn new(subject: ClaimSubject, is_checked: bool, contradiction: Option<&Finding>) -> Self {
        let agrees = is_checked && contradiction.is_none();
        let mut claim = Self::of(subject, [Checked::agreed(agrees.into())]);
        if let Some(finding) = contradiction {
            claim.add_difference(finding, finding.history);
        }
        claim
    }

    /// Returns a claim whose files differ for an ordinary reason.
    pub fn explained(subject: ClaimSubject) -> Self {
        Self::of(subject, [Checked::Explained])
    }
}

/// One claim, as an element of `advice.claims` in the JSON output.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StatedClaim {
    pub subject: ClaimSubject,
    pub state: ClaimState,
    /// The id of the finding that contradicts a broken claim.
    pub finding: Option<String>,
    /// The number of comparisons that agreed.
    #[serde(default)]
    pub compared: Option<u64>,
}

impl From<&Claim> for StatedClaim {
    fn from(claim: &Claim) -> Self {
        Self {
            subject: claim.subject,
            state: claim.state,
            compared: claim.compared,
            finding: claim.finding.as_ref().map(|finding| finding.id.clone()),
        }
    }
}

/// Returns the first warning or error among `findings` that has one of `ids`.
pub fn contradiction<'f>(
    findings: impl IntoIterator<Item = &'f Finding>,
    ids: &[&str],
) -> Option<&'f Finding> {
    let mut findings = findings.into_iter();
    findings.find(|finding| finding.is_serious() && ids.contains(&finding.id.as_str()))
}
