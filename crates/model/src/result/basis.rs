//! The premises on which advice rests, and how each of them is known.

use crate::facts;
use crate::ids::node_roles;
use crate::replay::fact::Facts;
use serde::{Deserialize, Serialize};

/// The id of the premise that the node has replicas, but cannot show whether one is in sync.
pub const ROLE_OUTDATED: &str = "role.outdated";

/// What a premise is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Subject {
    Version,
    Settings,
    /// Whether the input has all files of the broker, and whether all of them could be read.
    Files,
    /// Whether other nodes have copies of the data, and which node copies from which.
    Role,
    /// The free space on the broker's disk.
    Space,
    /// The user that runs the broker, and that user's access to the files.
    Owners,
}

/// How a premise is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum PremiseState {
    /// It was seen in the input or on the host.
    Read,
    /// An option states it.
    Given,
    /// The input suggests it, but does not prove it.
    Inferred,
    Unknown,
}

/// One premise of the advice.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Premise {
    pub state: PremiseState,
    /// An id such as `role.only-copy`. Its text keys are `basis.<id>` and `basis.<id>.short`.
    pub id: String,
    pub facts: Facts,
    /// True if the premise is not settled, and another possible value would change the advised
    /// action.
    pub is_decisive: bool,
}

impl Premise {
    /// Creates a premise whose text has no placeholders.
    pub fn new(state: PremiseState, id: &str) -> Self {
        Self::with_facts(state, id, facts! {})
    }

    /// Creates a premise with the values for the placeholders of its text.
    pub fn with_facts(state: PremiseState, id: &str, facts: Facts) -> Self {
        Self {
            state,
            id: id.to_owned(),
            facts,
            is_decisive: false,
        }
    }

    /// Creates a premise that is unknown, and could change the advised action.
    pub fn decisive(id: &str, facts: Facts) -> Self {
        Self {
            is_decisive: true,
            ..Self::with_facts(PremiseState::Unknown, id, facts)
        }
    }

    /// Returns true if the premise was read or given, so that no other value is possible.
    pub fn is_settled(&self) -> bool {
        matches!(self.state, PremiseState::Read | PremiseState::Given)
    }
}

/// How much of the broker's directory the input is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum InputExtent {
    /// Nothing shows that someone has chosen the files.
    #[default]
    Whole,
    /// Someone has chosen the files, and the log begins at its first offset.
    Selection,
    /// Someone has chosen the files, and the broker may have older ones of the log.
    NewestFiles,
}

impl InputExtent {
    pub fn is_whole(&self) -> bool {
        *self == Self::Whole
    }
}

/// Everything that the advice assumes. The type has no default, so that leaving out a premise does
/// not compile.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Basis {
    pub version: Premise,
    pub settings: Premise,
    pub files: Premise,
    pub role: Premise,
    pub space: Premise,
    pub owners: Premise,
    /// The time of the last stored message in Unix milliseconds, if later messages may have been
    /// acknowledged without reaching the disk.
    pub unflushed_after: Option<i64>,
    #[serde(default, skip_serializing_if = "InputExtent::is_whole")]
    pub extent: InputExtent,
}

impl Basis {
    /// Returns the premises with their subjects, in the order in which they are shown.
    pub fn premises(&self) -> [(Subject, &Premise); 6] {
        [
            (Subject::Version, &self.version),
            (Subject::Settings, &self.settings),
            (Subject::Files, &self.files),
            (Subject::Role, &self.role),
            (Subject::Space, &self.space),
            (Subject::Owners, &self.owners),
        ]
    }

    /// Returns true if the files, the settings or an option show that the node has replicas.
    pub fn has_replicas(&self) -> bool {
        ![node_roles::ONLY_COPY, node_roles::UNKNOWN].contains(&self.role.id.as_str())
    }

    /// Returns the subjects whose possible values lead to different actions.
    pub fn depends_on(&self) -> Vec<Subject> {
        let decisive = self.premises().into_iter();
        let decisive = decisive.filter(|(_, premise)| premise.is_decisive);
        decisive.map(|(subject, _)| subject).collect()
    }
}

/// One premise, as an element of `advice.basis` in the JSON output.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StatedPremise {
    pub subject: Subject,
    pub state: PremiseState,
    /// The premise in English.
    pub sentence: String,
}
