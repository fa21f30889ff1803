//! A startup with other options or edited files, and how it differs.

use crate::Outcome;
use crate::broker::RecoveryOptions;
use crate::edit::Edit;
use crate::result::difference::{ComparedVerdictField, verdict_differences};
use crate::result::outcome::{EntryCounts, Ledger, StartupEnd};
use serde::{Deserialize, Serialize};

/// An alternative scenario: other options, and edits to the store.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WhatIf {
    /// The version and settings of the startup.
    pub asked: RecoveryOptions,
    pub edits: Vec<Edit>,
}

impl WhatIf {
    /// Returns the scenario that changes only the version.
    pub fn with_release(options: &RecoveryOptions, release: String) -> Self {
        Self {
            asked: RecoveryOptions {
                release: Some(release),
                ..options.clone()
            },
            edits: Vec::new(),
        }
    }
}

/// A summary of an outcome, without its steps.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct OutcomeSummary {
    pub end: StartupEnd,
    pub ledger: Ledger,
    pub counts: EntryCounts,
    /// How the verdict differs from that of the baseline startup, which is the left side of each
    /// difference.
    pub differs: Vec<ComparedVerdictField>,
}

impl OutcomeSummary {
    /// Summarizes an outcome without comparing it.
    pub fn of(outcome: &Outcome) -> Self {
        Self {
            end: outcome.end.clone(),
            ledger: outcome.ledger,
            counts: outcome.counts,
            differs: Vec::new(),
        }
    }

    /// Summarizes `other`, with its differences from the baseline `outcome`.
    pub fn compared_with(outcome: &Outcome, other: &Outcome) -> Self {
        Self {
            differs: verdict_differences(outcome, other),
            ..Self::of(other)
        }
    }
}
