//! Findings: things that the user should know about a store, whether or not the broker notices
//! them.

pub use super::effect::FindingRole;
use super::effect::{AdvisedAction, Cure, Effect, When};
use super::harm::Harm;
use super::replay::fact::{Fact, Facts};
use super::replay::trace::{Location, RuleId};
use super::scope::Scope;
use crate::facts;
use crate::ids;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storescope_bytes::decode::properties::has_malformed_unicode_escape;
use storescope_bytes::store::host::HostDirectory;
use storescope_bytes::store::{ReadError, StorePath};

/// How serious a finding is. The most serious sorts first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Severity {
    Error,
    Warning,
    Info,
}

/// One observation about a store, such as damage, a risk or a limit of the analysis.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Finding {
    /// An id such as `file.unknown`. Its text key in `storescope-texts` is `finding.<id>`.
    pub id: String,
    pub severity: Severity,
    pub place: Option<Location>,
    /// What the finding is about, the most specific first. If the list is empty, that is the
    /// partition or the file of its place, or else the entire store.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub scopes: Vec<Scope>,
    /// The values for its texts. No decision depends on them.
    pub facts: Facts,
    /// The text of the finding in English, for users who read the JSON output.
    #[serde(default)]
    pub sentence: String,
    /// True if the finding affects a step of the recovery.
    pub decisive: bool,
    /// True if the finding concerns something that is not simulated, so that the predicted result
    /// is incomplete.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub limits: bool,
    /// True if ordinary operation would have left the same in a broker that never stopped, as with
    /// a deleted topic or an abandoned group. Such a finding has no effect on the advice.
    #[serde(default)]
    pub history: bool,
    /// Present if the finding describes harm that a startup does without logging it (a hazard).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hazard: Option<Hazard>,
    /// The recovery step that the finding affects, or in which the reported harm occurs. It is
    /// `None` if the step is not known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub depends_on: Option<StepReference>,
    #[serde(default, skip_serializing_if = "Marks::is_empty")]
    pub marks: Marks,
}

/// What the advice must know about one finding, besides the effect of its kind.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Marks {
    /// It is about one queue or topic of another finding, and only has the values for a command.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_item: bool,
    /// It is about the repaired store.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_after_repair: bool,
    /// The data would not have expired in a broker that never stopped.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_caused_by_downtime: bool,
    /// The unplaced loose file is a log file that was never written.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_preallocated: bool,
    /// The number of affected messages. Those of an earlier truncation are the intact ones.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) messages: Option<u64>,
    /// It overrides the action that the table of findings gives.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) action: Option<AdvisedAction>,
    /// The finding stands for the unlisted findings with this id.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rest_of: Option<String>,
}

impl Marks {
    fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// Harm that a startup does silently because of how the broker works. It is not caused by damage,
/// and the broker does not log it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Hazard {
    /// The tested releases that have this behaviour, such as `4.9.3`.
    pub releases: Vec<String>,
    /// The number of affected messages, or `None` if they were not read.
    pub messages: Option<u64>,
    /// The locations of the first affected messages.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub places: Vec<Location>,
    /// True if the broker refuses to start because of something other than its message log, such as
    /// an invalid setting or an auxiliary file.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub beside: bool,
    /// True if the harm occurs only after startup, because data expires or the disk is too full.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub later: bool,
}

/// The recovery step that a finding links to: the step that the problem affects, or the step in
/// which the harm occurs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StepReference {
    pub step: u32,
    pub rule: RuleId,
}

/// The fact that names a setting whose value is followed by a space.
const SPACED: &str = "spaced";

impl Finding {
    /// Limits a result that lacks findings because of `error`. The store's own record of failed
    /// reads is not enough, because it leaves out the bytes that a capsule did not keep.
    pub fn failed_read(error: ReadError) -> Self {
        let path = StorePath::new(&error.file);
        let facts = facts! { path = &path, at = error.offset, why = error.why };
        Self::new(ids::READ_FAILED, Severity::Warning, None, facts)
            .about(Scope::file(&path))
            .limiting()
    }

    /// Adds a scope, which must be less specific than those that the finding has.
    pub fn about(mut self, scope: Scope) -> Self {
        self.scopes.push(scope);
        self
    }

    /// States how many messages the finding affects.
    pub fn affecting(mut self, messages: u64) -> Self {
        self.marks.messages = Some(messages);
        self
    }

    /// Returns how many messages the finding affects, if they were counted.
    pub fn affected_messages(&self) -> Option<u64> {
        self.marks
            .messages
            .or_else(|| self.hazard.as_ref()?.messages)
    }

    /// Returns true if the finding is about damage in a log, or damage would explain it.
    pub fn is_about_log_damage(&self) -> bool {
        use FindingRole::{FollowsLogDamage, LogDamage, MissingLogFile, SkipsLogDamage};
        let roles = [LogDamage, MissingLogFile, FollowsLogDamage, SkipsLogDamage];
        roles.into_iter().any(|role| self.is(role))
    }

    /// Marks a finding of a repair plan, for a list of findings about the unchanged store.
    pub fn mark_as_after_repair(&mut self) {
        self.marks.is_after_repair = true;
    }

    /// Marks the finding as one item of another. It only has the values for one command.
    pub fn into_item(mut self) -> Self {
        self.marks.is_item = true;
        self
    }

    pub fn is_item(&self) -> bool {
        self.marks.is_item
    }

    /// Turns a finding about retention into a warning that the outage is to blame.
    pub fn caused_by_downtime(mut self) -> Self {
        self.marks.is_caused_by_downtime = true;
        Self {
            severity: Severity::Warning,
            history: false,
            ..self
        }
    }

    pub fn is_about_expiry(&self) -> bool {
        self.is(FindingRole::Expires) || self.is(FindingRole::UnreadExpires)
    }

    pub(crate) fn is_caused_by_downtime(&self) -> bool {
        self.marks.is_caused_by_downtime
    }

    /// Returns a key that sorts the most harmful finding first. The table of findings breaks a tie.
    pub fn rank(&self) -> Option<(Harm, usize)> {
        ids::find(&self.id).map(|(position, effect)| (effect.harm, position))
    }

    pub fn about_preallocated_log(mut self) -> Self {
        self.marks.is_preallocated = true;
        self
    }

    pub fn is_about_preallocated_log(&self) -> bool {
        self.marks.is_preallocated
    }

    pub fn is_after_repair(&self) -> bool {
        self.marks.is_after_repair
    }

    /// Creates a plain finding. Its English sentence is filled in later.
    pub fn new(id: &str, severity: Severity, place: Option<Location>, facts: Facts) -> Self {
        Self {
            id: id.to_owned(),
            severity,
            place,
            scopes: Vec::new(),
            facts,
            marks: Marks::default(),
            sentence: String::new(),
            decisive: false,
            limits: false,
            history: false,
            hazard: None,
            depends_on: None,
        }
    }

    /// Returns true if the finding prevents startup; see [`Hazard::beside`].
    pub fn blocks_startup(&self) -> bool {
        self.hazard.as_ref().is_some_and(|hazard| hazard.beside)
    }

    /// Returns what the finding means for the advice.
    pub fn effect(&self) -> Option<Effect> {
        ids::find(&self.id).map(|(_, effect)| effect)
    }

    pub fn harm(&self) -> Option<Harm> {
        self.effect().map(|effect| effect.harm)
    }

    /// Returns true if a service of the broker will hang because of this finding.
    pub fn predicts_hang(&self) -> bool {
        self.is_serious() && self.harm() == Some(Harm::Hang)
    }

    /// Returns true if the table of findings gives this one the role.
    pub fn is(&self, role: FindingRole) -> bool {
        ids::with_role(role).any(|id| id == self.id)
    }

    pub fn has_cure(&self, cure: Cure) -> bool {
        self.effect().is_some_and(|effect| effect.cure == cure)
    }

    /// Returns true if the finding says in which order to start the nodes.
    pub fn orders_nodes(&self) -> bool {
        self.effect()
            .is_some_and(|effect| effect.when == When::Joining)
    }

    /// Returns true for a warning or an error that is not [history](Self::history).
    pub fn is_serious(&self) -> bool {
        self.severity < Severity::Info && !self.history
    }

    /// Turns the finding into a note about the broker's [history](Self::history).
    pub fn into_history(self) -> Self {
        Self {
            severity: Severity::Info,
            history: true,
            hazard: None,
            ..self
        }
    }

    /// Returns true if the finding describes harm that occurs only after startup; see
    /// [`Hazard::later`].
    pub fn is_later(&self) -> bool {
        self.hazard.as_ref().is_some_and(|hazard| hazard.later)
    }

    /// Creates a finding that prevents startup; see [`Hazard::beside`].
    pub fn startup_blocker(id: &str, place: Option<Location>, facts: Facts) -> Self {
        Self {
            hazard: Some(Hazard {
                beside: true,
                ..Hazard::default()
            }),
            ..Self::new(id, Severity::Warning, place, facts)
        }
    }

    /// Creates the finding that a directory on the broker's host is absent or has no log.
    pub fn empty_directory(directory: &HostDirectory) -> Self {
        let facts = facts! {
            key = Fact::word(directory.setting.clone()),
            folder = Fact::path(&directory.path),
        };
        Self::new(ids::DIRECTORY_EMPTY, Severity::Warning, None, facts)
            .about(Scope::setting(&directory.setting))
    }

    /// Creates the finding that the broker exits because the setting `key` has an invalid value.
    /// `takes` describes the valid values.
    pub fn invalid_setting(key: &str, takes: String) -> Self {
        let facts = facts! { key = Fact::word(key.to_owned()), takes = Fact::word(takes) };
        Self::startup_blocker(ids::SETTING_INVALID, None, facts).about(Scope::setting(key))
    }

    /// Returns a finding if a value in the settings file has a malformed `\u` escape, which makes
    /// the broker exit.
    pub fn malformed_setting(settings: &BTreeMap<String, String>) -> Option<Self> {
        let (key, _) = settings
            .iter()
            .find(|(_, value)| has_malformed_unicode_escape(value))?;
        let facts = facts! { key = Fact::word(key.clone()) };
        Some(Self::startup_blocker(ids::SETTING_ESCAPE, None, facts).about(Scope::setting(key)))
    }

    /// Creates the finding that the broker exits because the setting `given` requires the setting
    /// `needs`. Both are written as in a configuration file.
    pub fn unmet_setting_dependency(given: &'static str, needs: &'static str) -> Self {
        Self::startup_blocker(
            ids::SETTING_UNMET,
            None,
            facts! { given = given, needs = needs },
        )
    }

    /// Creates the finding that the broker will not serve the files unless `key` has `value`.
    pub fn needed_setting(key: &'static str, value: &'static str) -> Self {
        let facts = facts! { key = key, value = value };
        Self::new(ids::CONF_LACKS_FORMAT, Severity::Warning, None, facts)
    }

    /// Notes that the finding exists only because a space follows the value of the setting `key`.
    /// The settings file then seems to have the right value.
    pub fn caused_by_space(mut self, key: Option<&'static str>) -> Self {
        self.facts
            .extend(key.map(|key| (SPACED.into(), key.into())));
        self
    }

    /// Returns the setting that [`Self::caused_by_space`] has noted.
    pub fn spaced_setting(&self) -> Option<&str> {
        self.facts.get(SPACED).and_then(Fact::as_text)
    }

    /// Marks the finding as one about something that is not simulated, so that the predicted result
    /// counts as incomplete.
    pub fn limiting(mut self) -> Self {
        self.limits = true;
        self
    }

    /// Marks the finding as one that a recovery step depends on.
    pub fn decisive(mut self) -> Self {
        self.decisive = true;
        self
    }
}
