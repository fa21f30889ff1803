//! A problem of a store: one cause, with its costs and its remedies. `storescope_advice` builds the
//! problems, and decides everything else from them.

use super::advice::AdvisedAction;
use super::damage::DamageKind;
use super::destruction::Destruction;
use super::effects::ReplicationRole;
use super::losses::{Loss, LossFate, Slot};
use super::outcome::Outcome;
use crate::effect::{Cure, Effect};
use crate::finding::{Finding, FindingRole};
use crate::harm::Harm;
use crate::replay::fact::Facts;
use crate::replay::trace::Location;
use crate::scope::Scope;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::iter::Sum;
use storescope_bytes::store::StorePath;

/// One thing that is wrong with a store. Every lost message belongs to exactly one problem, so
/// their costs add up.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Problem {
    pub cause: Cause,
    pub scope: Scope,
    pub places: Vec<Location>,
    pub origin: Origin,
    /// What follows from the cause. A cause of the kind [`CauseKind::Finding`] is the first.
    pub findings: Vec<Finding>,
    /// True if one of the findings contradicts what another file claims.
    pub breaks_claim: bool,
    /// The cost of starting the store as it is. It is unknown if the broker does not start.
    pub as_it_is: Option<Cost>,
    /// The cost after the advised steps. It is unknown if they need files from elsewhere.
    pub advised: Option<Cost>,
    /// The user messages that the fault has destroyed, if a failure ends the startup before it.
    /// Only the startup after the repair finds them.
    #[serde(skip)]
    pub hidden_losses: u64,
    pub remedies: Vec<Remedy>,
    /// This node's role for the problem's log. Only `guard` asks, which reads no capsule.
    #[serde(skip)]
    pub role: Option<ReplicationRole>,
}

/// What is wrong, with the values for its text.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Cause {
    pub kind: CauseKind,
    /// The rule that ends the startup or rejects a record.
    pub rule: Option<String>,
    /// What happened to the bytes, if they show it.
    pub damage: Option<DamageKind>,
    pub facts: Facts,
    /// The file `log` and the `offset` of the first intact message that is not served.
    pub first_unserved: Facts,
}

/// The kind of a cause.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum CauseKind {
    Finding,
    /// A rule ends the startup, or makes it hang.
    Failure,
    ReadError,
    /// Recovery rejects a record, and truncates the log there.
    RejectedRecord,
    /// Recovery rejects what an earlier truncation has left. The first finding describes that one.
    Remains,
    /// Recovery truncates a log although it rejects no record.
    Truncation,
    TruncatedMetadata,
    /// Recovery completes a compaction that was interrupted.
    ReplacedSegment,
    /// Damage in the part of a log that recovery truncates for an earlier cause.
    LaterDamage,
    UndetectedDamage,
    /// The commit log ends before messages that the queues point to.
    MissingTail,
    MissingFile,
    MissingLastFile,
    MissingFirstFile,
    EmptySegment,
    /// Offsets are missing between two segments.
    SegmentGap,
    BelowWatermark,
    BelowCommittedOffset,
    Unreachable,
    Undelivered,
    /// Recovery truncates queue entries, although no message is known to be lost.
    QueuesAhead,
    /// Only the advised repair shows which bytes or files are wrong. Only old capsules have these.
    WrongBytes,
    WrongFile,
    /// The startup has a side effect that nothing else explains.
    SideEffect,
}

/// Where a problem comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Origin {
    /// Damage, a missing file or a wrong setting.
    Fault,
    /// Data expires because the broker was down.
    Downtime,
    /// The files also have a harmless explanation.
    Suspected,
    /// The input is incomplete, or uses something that is not simulated.
    Input,
    /// The price of any crash, such as redeliveries.
    Crash,
    /// A broker that never stopped would have it too.
    History,
}

/// What one problem costs applications.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Cost {
    /// The amount of each harm that occurs. [`Harm::LostMessages`] counts user messages.
    pub harms: BTreeMap<Harm, u64>,
    /// The truncated bytes that hold no intact message.
    pub torn_bytes: u64,
    /// True if further messages may be gone without a trace.
    pub is_lower_bound: bool,
    /// The lost user messages by topic, where a range of the commit log loses them.
    pub topics: BTreeMap<String, u64>,
    /// The other lost user messages, by queue or partition.
    pub queues: BTreeMap<String, u64>,
    /// The part that is intact now, and gone afterwards. Only `guard` asks, which reads no capsule.
    #[serde(skip)]
    pub destroyed: Destruction,
}

/// What to do about a problem.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Remedy {
    /// Give storescope files that it can analyse.
    OtherInput,
    /// Cure this finding, because nothing else matters before that.
    First {
        finding: Finding,
    },
    /// Remove what stops the startup outside the logs, such as a setting.
    RemoveObstacle,
    /// Add what the input lacks, or check by other means what is not simulated.
    CompleteInput,
    /// No repair lets the broker start.
    Unblock,
    /// Apply the plan that takes files from a replica or a backup.
    Restore,
    /// Apply the edits of the plan with this index.
    Repair {
        plan: usize,
    },
    /// Apply its settings.
    Settings {
        plan: usize,
    },
    /// Do what the finding says.
    ByHand {
        finding: Finding,
    },
    /// Apply a plan that helps, although it is not advised.
    Offer {
        plan: usize,
        is_precaution: bool,
    },
    /// Export the messages that an earlier startup truncated.
    Export,
    ListLosses,
    /// Bear the harm, because there is nothing to restore from.
    DoWithout,
}

impl Problem {
    pub fn new(cause: Cause, scope: Scope, place: Option<Location>) -> Self {
        Self {
            cause,
            scope,
            places: Vec::from_iter(place),
            origin: Origin::Fault,
            findings: Vec::new(),
            breaks_claim: false,
            as_it_is: None,
            advised: None,
            hidden_losses: 0,
            remedies: Vec::new(),
            role: None,
        }
    }

    /// Returns the kind of cause: the damage, or else the id of a finding or of a rule.
    pub fn id(&self) -> &str {
        let named = match self.cause.kind {
            CauseKind::Finding | CauseKind::Remains => {
                self.findings.first().map(|finding| &finding.id)
            }
            CauseKind::Failure => self.cause.rule.as_ref(),
            _ => None,
        };
        let damage = self.cause.damage.map(DamageKind::as_str);
        (named.map(String::as_str).or(damage)).unwrap_or(self.cause.kind.as_str())
    }

    /// Returns where the cause is. A problem of the host or of the settings has no place.
    pub fn places(&self) -> &[Location] {
        &self.places
    }

    /// Returns the number of user messages that are lost or altered if the store is started as it
    /// is.
    pub fn lost_as_it_is(&self) -> Option<u64> {
        self.as_it_is.as_ref().map(Cost::lost)
    }

    /// Returns the number of user messages that are lost or altered after the advised steps.
    pub fn lost_as_advised(&self) -> Option<u64> {
        self.advised.as_ref().map(Cost::lost)
    }

    /// Returns the part of the store that the cause is in.
    pub fn scope(&self) -> &Scope {
        &self.scope
    }

    /// Returns the findings that follow from the cause.
    pub fn findings(&self) -> &[Finding] {
        &self.findings
    }

    /// Returns true if the steps lessen some harm that is worth a repair.
    pub fn costs_less_as_advised(&self) -> bool {
        let after = |harm| self.advised.as_ref().map_or(0, |cost| cost.of(harm));
        let mut harms = self.as_it_is.iter().flat_map(|cost| &cost.harms);
        harms.any(|(harm, amount)| harm.ranks_plans() && after(*harm) < *amount)
    }

    /// Returns true if only the time since the shutdown causes the problem.
    pub fn is_downtime(&self) -> bool {
        // A plan can postpone the expiry by changing a file or a setting.
        let postpones = |it: &Remedy| {
            it.is_for_downtime() || matches!(it, Remedy::Repair { .. } | Remedy::Settings { .. })
        };
        self.cause.kind == CauseKind::Finding
            && self.findings.first().is_some_and(Finding::is_about_expiry)
            && self.remedies.iter().all(postpones)
    }

    pub fn is_log_fault(&self) -> bool {
        matches!(self.scope, Scope::LogRange { .. })
    }

    /// Returns the log that the problem is about. A broker without partitions has only one, whose
    /// name is empty.
    pub fn log(&self, outcome: &Outcome) -> Option<StorePath> {
        match &self.scope {
            Scope::LogRange { log, .. } | Scope::Partition { log } => Some(log.clone()),
            _ => (!outcome.broker.has_partitions()).then(|| StorePath::new("")),
        }
    }

    pub fn finding_with_role(&self, role: FindingRole) -> Option<&Finding> {
        self.findings.iter().find(|finding| finding.is(role))
    }

    /// Returns true if `finding` is the price of a crash, and one about the fault counts the same
    /// harm.
    pub fn is_counted_by_fault(&self, finding: &Finding) -> bool {
        let is_of_crash =
            |finding: &Finding| finding.effect().is_some_and(Effect::is_price_of_crash);
        let count = |finding: &Finding| {
            (
                finding.harm(),
                finding.affected_messages().is_some(),
                finding.is_after_repair(),
            )
        };
        let mut others = self.findings.iter().filter(|other| !is_of_crash(other));
        is_of_crash(finding) && others.any(|other| count(other) == count(finding))
    }

    /// Takes over the findings and the places of `other`, which has the same cause.
    pub fn absorb(&mut self, other: Self) {
        self.origin = self.origin.min(other.origin);
        self.breaks_claim |= other.breaks_claim;
        self.findings.extend(other.findings);
        if self.places.is_empty() {
            self.places = other.places;
        }
    }
}

impl Cause {
    pub fn new(kind: CauseKind, facts: Facts) -> Self {
        Self {
            kind,
            rule: None,
            damage: None,
            facts,
            first_unserved: Facts::new(),
        }
    }
}

impl CauseKind {
    /// Returns true if recovery truncates a log at this cause.
    pub fn truncates(self) -> bool {
        matches!(
            self,
            Self::RejectedRecord
                | Self::Remains
                | Self::Truncation
                | Self::TruncatedMetadata
                | Self::ReplacedSegment
        )
    }

    /// Returns true if the cause is a record whose bytes are wrong.
    pub fn is_damage(self) -> bool {
        matches!(
            self,
            Self::RejectedRecord
                | Self::Remains
                | Self::TruncatedMetadata
                | Self::LaterDamage
                | Self::UndetectedDamage
        )
    }

    /// Returns true if the files have no bytes for the lost messages.
    pub fn lacks_data(self) -> bool {
        matches!(
            self,
            Self::MissingTail
                | Self::MissingFile
                | Self::MissingLastFile
                | Self::MissingFirstFile
                | Self::EmptySegment
                | Self::SegmentGap
                | Self::BelowWatermark
                | Self::BelowCommittedOffset
        )
    }

    fn as_str(self) -> &'static str {
        match self {
            Self::Finding => "finding",
            Self::Failure => "failed-startup",
            Self::ReadError => "read-error",
            Self::RejectedRecord | Self::LaterDamage | Self::UndetectedDamage => "damaged-record",
            Self::Remains | Self::Truncation => "truncation",
            Self::TruncatedMetadata => "damaged-metadata",
            Self::ReplacedSegment => "interrupted-compaction",
            Self::MissingFile | Self::MissingLastFile | Self::MissingFirstFile => "missing-file",
            Self::EmptySegment => "empty-segment",
            Self::SegmentGap => "missing-offsets",
            Self::MissingTail | Self::BelowWatermark | Self::BelowCommittedOffset => "missing-tail",
            Self::Unreachable => "unreachable",
            Self::Undelivered => "undelivered",
            Self::QueuesAhead => "queues-ahead",
            Self::WrongBytes | Self::WrongFile => "wrong-file",
            Self::SideEffect => "side-effect",
        }
    }
}

impl Cost {
    pub fn of(&self, harm: Harm) -> u64 {
        self.harms.get(&harm).copied().unwrap_or(0)
    }

    /// Returns the number of user messages that consumers never receive as they were sent. It
    /// includes the altered ones, and none that a replica sends again.
    pub fn lost(&self) -> u64 {
        self.of(Harm::LostMessages)
            .saturating_add(self.of(Harm::Altered))
    }

    /// Returns true if this node loses a record of any kind, or truncates a part of one.
    pub fn loses_data(&self) -> bool {
        self.torn_bytes > 0 || Harm::OF_LOSSES.iter().any(|harm| self.of(*harm) > 0)
    }

    pub fn add_harm(&mut self, harm: Harm, amount: u64) {
        if amount > 0 {
            let total = self.harms.entry(harm).or_default();
            *total = total.saturating_add(amount);
        }
    }

    /// Counts the messages of `loss` under the harm that it does.
    pub fn add_loss(&mut self, loss: &Loss) {
        let harm = match (loss.is_user_message(), loss.refetched) {
            (true, false) if loss.altered => Harm::Altered,
            (true, false) => Harm::LostMessages,
            (true, true) => Harm::Refetch,
            (false, false) => Harm::LostInternal,
            (false, true) => Harm::RefetchInternal,
        };
        self.add_harm(harm, loss.messages());
        let is_of_commit_log =
            matches!(loss.slot, Slot::Queue { .. }) && loss.fate != LossFate::Unreachable;
        match harm {
            Harm::LostMessages if is_of_commit_log => {
                add_to(&mut self.topics, &loss.topic, loss.messages());
            }
            Harm::LostMessages => add_to(&mut self.queues, &loss.queue_name(), loss.messages()),
            _ => {}
        }
    }

    pub fn loses_messages_of_commit_log(&self) -> bool {
        !self.topics.is_empty()
    }

    pub fn add(&mut self, other: &Self) {
        self.torn_bytes = self.torn_bytes.saturating_add(other.torn_bytes);
        self.is_lower_bound |= other.is_lower_bound;
        self.destroyed.add(&other.destroyed);
        for (harm, amount) in &other.harms {
            self.add_harm(*harm, *amount);
        }
        for (own, others) in [
            (&mut self.topics, &other.topics),
            (&mut self.queues, &other.queues),
        ] {
            (others.iter()).for_each(|(name, lost)| add_to(own, name, *lost));
        }
    }
}

/// Returns what some problems cost together, as it is and as advised. A sum is unknown if one of
/// its parts is.
pub fn total_costs(problems: &[&Problem]) -> [Option<Cost>; 2] {
    [
        problems.iter().map(|it| it.as_it_is.as_ref()).sum(),
        problems.iter().map(|it| it.advised.as_ref()).sum(),
    ]
}

/// Returns the sum of [`Problem::hidden_losses`].
pub fn hidden_losses<'p>(problems: impl IntoIterator<Item = &'p Problem>) -> u64 {
    let hidden = problems.into_iter().map(|it| it.hidden_losses);
    hidden.fold(0, u64::saturating_add)
}

impl<'c> Sum<&'c Self> for Cost {
    fn sum<I: Iterator<Item = &'c Self>>(costs: I) -> Self {
        let mut total = Self::default();
        costs.for_each(|cost| total.add(cost));
        total
    }
}

fn add_to(counts: &mut BTreeMap<String, u64>, name: &str, amount: u64) {
    match counts.get_mut(name) {
        Some(count) => *count = count.saturating_add(amount),
        None => drop(counts.insert(name.to_owned(), amount)),
    }
}

impl Remedy {
    /// Returns the advice for a store whose most urgent remedy this is.
    pub fn action(&self) -> AdvisedAction {
        match self {
            Self::OtherInput | Self::CompleteInput => AdvisedAction::Unknown,
            Self::First { finding } => {
                AdvisedAction::for_finding(finding).unwrap_or(AdvisedAction::Configure)
            }
            Self::RemoveObstacle | Self::Settings { .. } => AdvisedAction::Configure,
            Self::Unblock | Self::Restore => AdvisedAction::Restore,
            Self::Repair { .. } => AdvisedAction::Repair,
            Self::ByHand { finding } => {
                AdvisedAction::for_finding(finding).unwrap_or(AdvisedAction::Start)
            }
            Self::Offer { .. } | Self::Export | Self::ListLosses | Self::DoWithout => {
                AdvisedAction::Start
            }
        }
    }

    /// Returns a key that sorts the most urgent first.
    pub fn urgency(&self) -> impl Ord + use<> {
        let rank = match self {
            Self::OtherInput => 0,
            Self::First { .. } => 1,
            Self::RemoveObstacle => 2,
            Self::CompleteInput | Self::Unblock => 3,
            Self::Restore => 4,
            Self::Repair { .. } => 5,
            Self::Settings { .. } => 6,
            _ if self.action() != AdvisedAction::Start => 7,
            _ => 8,
        };
        (rank, self.finding().and_then(Finding::rank))
    }

    /// Returns true if the remedy needs files from a backup or a replica.
    pub fn needs_copy(&self) -> bool {
        self.action() == AdvisedAction::Restore
    }

    /// Returns true if the plans mean little until this is done.
    pub fn precedes_plans(&self) -> bool {
        matches!(
            self,
            Self::OtherInput | Self::First { .. } | Self::RemoveObstacle
        )
    }

    /// Returns the finding whose text says what to do.
    pub fn finding(&self) -> Option<&Finding> {
        match self {
            Self::First { finding } | Self::ByHand { finding } => Some(finding),
            _ => None,
        }
    }

    /// Returns true if the broker may start, but does harm unless the operator takes this step.
    pub fn is_precaution(&self) -> bool {
        match self {
            Self::ByHand { finding } => {
                AdvisedAction::for_finding(finding) == Some(AdvisedAction::Start)
            }
            Self::Offer { is_precaution, .. } => *is_precaution,
            _ => false,
        }
    }

    /// Returns true if the step applies a plan that needs no other files.
    pub fn applies_plan(&self) -> bool {
        matches!(
            self,
            Self::Repair { .. } | Self::Offer { .. } | Self::Settings { .. }
        )
    }

    /// Returns true if the step only keeps data that retention would delete.
    pub fn keeps_expired_data(&self) -> bool {
        self.finding().and_then(Finding::harm) == Some(Harm::Retention)
    }

    /// Returns true if the step only keeps what would expire.
    pub fn is_for_downtime(&self) -> bool {
        self.finding().is_some_and(Finding::is_about_expiry)
    }

    /// Returns true if the step needs a running broker.
    pub fn follows_startup(&self) -> bool {
        let is_later = |finding: &Finding| {
            finding.has_cure(Cure::AfterStartup)
                || finding.has_cure(Cure::Resend)
                || finding.is(FindingRole::PassedMessages)
                || finding.is(FindingRole::EarlierTruncation)
        };
        self.finding().is_some_and(is_later)
    }
}
