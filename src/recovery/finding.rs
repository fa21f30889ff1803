//! Something a person should know about a store, whether the broker looks at it or not.

use super::fact::{Fact, Facts};
use super::trace::{Place, RuleId};
use crate::facts;
use serde::{Deserialize, Serialize};

/// The broker's user may not write some files of the store.
pub(crate) const MIXED_OWNERS: &str = "owners-mixed";

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Severity {
    Error,
    Warning,
    Info,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Finding {
    /// `file.unknown`; its sentence is `finding.<id>` in [`crate::language`].
    pub id: String,
    pub severity: Severity,
    pub place: Option<Place>,
    pub facts: Facts,
    /// The sentence in English, for readers of the JSON.
    #[serde(default)]
    pub sentence: String,
    /// A step of the recovery hung on it.
    pub decisive: bool,
    /// What it is about is not followed: the verdict is limited.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub limits: bool,
    /// What the broker's own way costs there.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hazard: Option<Hazard>,
    /// Which one, where that is known: a check looks for it, a hazard has it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub depends_on: Option<DependsOn>,
}

/// Something that a start costs silently, by the broker's own way of doing things: no damage does it, and no line of the log says so.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Hazard {
    /// Those, among the releases that were run against the real broker, that do so: `4.9.3`.
    pub releases: Vec<String>,
    /// How many messages it concerns; `None` where nobody has read them.
    pub messages: Option<u64>,
    /// Where the first of them stand.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub places: Vec<Place>,
    /// It was met when the files were opened, and no start on them is spared it: with what lies beside them the broker does not start.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub beside: bool,
    /// It comes behind the start, by the clock or the disk: the start itself costs nothing.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub later: bool,
}

/// The step of a start that hung on a finding's bytes, or in which a hazard happens.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DependsOn {
    pub step: u32,
    pub rule: RuleId,
}

impl Finding {
    pub fn new(id: &str, severity: Severity, place: Option<Place>, facts: Facts) -> Self {
        Self {
            id: id.to_owned(),
            severity,
            place,
            facts,
            sentence: String::new(),
            decisive: false,
            limits: false,
            hazard: None,
            depends_on: None,
        }
    }

    /// See [`Hazard::beside`].
    pub fn is_beside(&self) -> bool {
        self.hazard.as_ref().is_some_and(|hazard| hazard.beside)
    }

    /// See [`Hazard::later`].
    pub fn is_later(&self) -> bool {
        self.hazard.as_ref().is_some_and(|hazard| hazard.later)
    }

    /// See [`Hazard::beside`].
    pub fn beside(id: &str, place: Option<Place>, facts: Facts) -> Self {
        Self {
            hazard: Some(Hazard {
                beside: true,
                ..Hazard::default()
            }),
            ..Self::new(id, Severity::Warning, place, facts)
        }
    }

    /// The broker exits because the value of `key` is not of the form `takes`.
    pub(crate) fn invalid_setting(key: &str, takes: String) -> Self {
        let facts = facts! { key = Fact::word(key.to_owned()), takes = Fact::word(takes) };
        Self::beside("setting-invalid", None, facts)
    }

    /// The broker exits because `given` requires `needs`. Both are in the notation of a settings file.
    pub(crate) fn unmet_setting(given: &'static str, needs: &'static str) -> Self {
        Self::beside(
            "setting-unmet",
            None,
            facts! { given = given, needs = needs },
        )
    }

    pub fn limiting(mut self) -> Self {
        self.limits = true;
        self
    }

    pub fn decisive(mut self) -> Self {
        self.decisive = true;
        self
    }
}
