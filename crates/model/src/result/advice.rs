//! The single recommended action for a store. Every command, the web page and the report get it
//! from `storescope_advice::Diagnosis`.

use super::basis::{StatedPremise, Subject};
use super::claim::StatedClaim;
pub use crate::effect::AdvisedAction;
use crate::effect::{Cure, Grade};
use crate::finding::Finding;
use crate::harm::Harm;
use crate::replay::trace::Location;
use serde::{Deserialize, Serialize};

/// The recommended action and its explanation, as the `advice` member of the JSON output.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Advice {
    pub action: AdvisedAction,
    /// The advice as an English sentence, for users who read the JSON output.
    pub sentence: String,
    /// The premises of the advice, one for each subject.
    #[serde(default)]
    pub basis: Vec<StatedPremise>,
    /// The subjects that are not settled and could change the action.
    #[serde(default, rename = "dependsOn")]
    pub depends_on: Vec<Subject>,
    /// What the files claim about each other, and whether that holds.
    #[serde(default)]
    pub claims: Vec<StatedClaim>,
    /// What to do, in order.
    #[serde(default)]
    pub steps: Vec<StatedStep>,
}

/// One thing to do, as an element of `advice.steps` in the JSON output.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StatedStep {
    /// The step in English.
    pub sentence: String,
    /// The shell commands that carry it out, one per line.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
    /// The indexes of the problems that it is for.
    pub problems: Vec<usize>,
}

/// One cause with the findings that follow from it, as an element of `problems` in the JSON output.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StatedProblem {
    /// The kind of cause.
    #[serde(default)]
    pub id: String,
    /// The cause and its cost in English.
    pub sentence: String,
    /// Indexes into the list of findings. A cause that only a recovery step shows has none.
    pub findings: Vec<usize>,
    /// Where the cause is. The place of a problem of the host is the store, with an empty path.
    #[serde(default)]
    pub places: Vec<Location>,
    #[serde(default)]
    pub lost: StatedLoss,
}

/// The user messages that a problem loses. A number is `None` if the plan's total is unknown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StatedLoss {
    pub as_it_is: Option<u64>,
    pub advised: Option<u64>,
}

impl AdvisedAction {
    /// Returns the action for a finding that remains under a plan, if it asks for any.
    pub fn for_finding(finding: &Finding) -> Option<Self> {
        if finding.marks.action.is_some() {
            return finding.marks.action;
        }
        let effect = finding.effect()?;
        let action = match effect.cure {
            _ if finding.is_caused_by_downtime() => Self::Configure,
            // The ranking of the plans weighs any other harm that a repair could have cured.
            Cure::Repair if effect.harm == Harm::Hang => Self::Restore,
            Cure::Nothing
            | Cure::Resend
            | Cure::Repair
            | Cure::ProvideFiles
            | Cure::ProvideMarker
            | Cure::ChoosePlan => return None,
            Cure::Precaution | Cure::AfterStartup => Self::Start,
            Cure::RepairOrRestore | Cure::Restore | Cure::RestoreLog | Cure::CopyFromMaster => {
                Self::Restore
            }
            Cure::Configure
            | Cure::StopBroker
            | Cure::FinishRepair
            | Cure::FreeSpace
            | Cure::OtherVersion
            | Cure::MoveFiles => Self::Configure,
        };
        Some(match effect.grade {
            Grade::Measured => action,
            Grade::Guessed => Self::Start,
        })
    }

    /// Marks `finding` as asking for this action. That is needed only if an earlier release, or the
    /// broker of another package, has chosen the action.
    pub(crate) fn demand_for(self, mut finding: Finding) -> Finding {
        finding.marks.action = Some(self);
        finding
    }
}
