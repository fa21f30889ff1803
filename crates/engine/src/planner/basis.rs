//! Records the premises of an assessment, and decides which of the unsettled ones could change its
//! action.

use crate::input;
use storescope_advice::action_for;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::advisor::BrokerPremises;
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::effect::{Cure, When};
use storescope_model::facts;
use storescope_model::harm::Harm;
use storescope_model::ids::{node_roles, totals};
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::basis::{Basis, Premise, PremiseState, ROLE_OUTDATED};
use storescope_model::result::claim::{ClaimState, ClaimSubject};
use storescope_model::result::losses::LossCount;
use storescope_model::result::outcome::{AlternativeReleases, ComparedVerdictField, EndKind};
use storescope_model::result::plan::{ONLY_WITHOUT_REPLICAS, Plan};
use storescope_model::result::premises;
use storescope_model::{Fact, Outcome, ids};

/// What the basis of an assessment is derived from.
pub(super) struct Assessed<'a> {
    pub store: &'a Store,
    pub options: &'a RecoveryOptions,
    /// The startup on the unrepaired store.
    pub recovery: &'a RecoveryResult,
    /// The results under the other versions that could have written the files.
    pub other_versions: &'a [AlternativeReleases],
    /// The plans, best first.
    pub plans: &'a [Plan],
    /// The time of the newest intact message that the startup loses, in Unix milliseconds.
    pub newest_loss_ms: Option<i64>,
}

impl Assessed<'_> {
    pub fn basis(&self) -> Basis {
        let outcome = &self.recovery.outcome;
        let own = match input::model_for(self.store, self.options).impact_analyzer() {
            Some(advisor) => advisor.assess_premises(self.store, self.recovery, self.options),
            None => BrokerPremises::unknown(),
        };
        let failed_reads = input::failed_read_findings(self.store);
        let problems = self.plans.iter().flat_map(|plan| &plan.problems).flatten();
        let assessed = problems.flat_map(|problem| &problem.findings);
        let incomplete = premises::incomplete_input(
            outcome.findings.iter().chain(assessed).chain(&failed_reads),
        );
        Basis {
            version: self.version(),
            settings: settings(outcome, self.options),
            files: incomplete.unwrap_or_else(|| self.files(own.files)),
            role: self.role(own.role),
            space: self.space(),
            extent: own.extent,
            owners: owners(self.store, self.options),
            unflushed_after: own
                .unflushed_after
                .map(|kept| kept.max(self.newest_loss_ms.unwrap_or(kept))),
        }
    }

    /// Returns the broker's `own` premise. That no log file is missing must follow from the claims.
    fn files(&self, own: Premise) -> Premise {
        let claims = || self.plans.iter().flat_map(|plan| &plan.claims);
        let state = |subject| Some(claims().find(|claim| claim.subject == subject)?.state);
        let states = [ClaimSubject::LogFiles, ClaimSubject::Partitions].map(state);
        let mut findings = self.recovery.outcome.findings.iter();
        if !own.is_decisive && findings.any(|finding| finding.id == ids::DIRECTORY_EMPTY) {
            Premise::new(PremiseState::Read, "files.empty")
        } else if own.id != premises::FILES_COMPLETE {
            own
        } else if states.contains(&Some(ClaimState::Broken))
            || state(ClaimSubject::LogEnds) == Some(ClaimState::Broken)
        {
            Premise::new(PremiseState::Read, premises::FILES_CONTRADICTORY)
        } else if states == [None, None] {
            Premise::new(PremiseState::Unknown, "files.not-compared")
        } else if states.contains(&Some(ClaimState::Unchecked)) {
            Premise::new(PremiseState::Unknown, "files.unchecked")
        } else {
            own
        }
    }

    /// The premise has no figure, and names the disk only if it decides the advice, so that the
    /// output is repeatable.
    fn space(&self) -> Premise {
        let mut prerequisites = self.plans.iter().flat_map(|plan| &plan.prerequisite);
        let is_full = prerequisites.any(|first| {
            first.action != AdvisedAction::Start && first.finding.has_cure(Cure::FreeSpace)
        });
        match (self.store.disk(), &self.store.mount_point) {
            (None, _) => Premise::new(PremiseState::Unknown, "space.unknown"),
            _ if self.options.disk_usage.is_some() => {
                Premise::new(PremiseState::Given, "space.given")
            }
            (_, Some(mount)) if is_full => Premise::with_facts(
                PremiseState::Read,
                "space.read",
                facts! { mount = Fact::text(mount) },
            ),
            _ => Premise::new(PremiseState::Read, "space.read"),
        }
    }

    /// Returns the premise about the broker version. If the result differs under another version,
    /// the fact `other` names one, preferably one that needs another action.
    fn version(&self) -> Premise {
        let outcome = &self.recovery.outcome;
        let decisive = self
            .first_version_where(|other| needs_another_action(outcome, other))
            .or_else(|| self.version_that_loses_more());
        let mut premise = premises::version(outcome);
        premise.is_decisive = decisive.is_some();
        if let Some(version) = decisive.or_else(|| self.first_version_where(has_another_result)) {
            premise
                .facts
                .insert("other".into(), Fact::word(version.to_owned()));
        }
        premise
    }

    fn first_version_where(
        &self,
        predicate: impl Fn(&AlternativeReleases) -> bool,
    ) -> Option<&str> {
        let group = self.other_versions.iter().find(|group| predicate(group))?;
        group.releases.first().map(String::as_str)
    }

    /// Returns a version that starts under the best plan, but loses more messages.
    fn version_that_loses_more(&self) -> Option<&str> {
        let best = self.plans.first()?;
        let (name, _) = best.elsewhere.iter().find(|(_, lost)| lost.is_some())?;
        let family = &self.recovery.outcome.broker.family;
        Some(name.strip_prefix(family.as_str())?.trim_start())
    }

    fn role(&self, from_files: Premise) -> Premise {
        match self.store.replicas.len() {
            _ if from_files.is_settled() => from_files,
            0 => Premise {
                is_decisive: self.depends_on_role(&from_files),
                ..from_files
            },
            n => Premise::with_facts(PremiseState::Read, node_roles::COMPARED, facts! { n = n }),
        }
    }

    /// Returns true if a node with replicas and a node without them need different actions.
    fn depends_on_role(&self, role: &Premise) -> bool {
        let Some(best) = self.plans.first() else {
            return false;
        };
        let losses = |plan: &Plan| plan.expect.losses.unwrap_or_default();
        let relies_on_replica = losses(best).refetched > 0;
        let writes_fillers = best
            .notes
            .iter()
            .any(|note| note.id == ONLY_WITHOUT_REPLICAS);
        let unrepaired = self.plans.iter().filter(|plan| plan.is_unrepaired());
        let is_log_damaged = unrepaired.map(losses).any(
            |LossCount {
                 cut, damaged, gone, ..
             }| cut > 0 || damaged > 0 || gone > 0,
        );
        let action = action_for(&self.recovery.outcome, Some(self.plans));
        let avoids_startup = matches!(action, AdvisedAction::Repair | AdvisedAction::Restore);
        // Replicas are known to exist, so the role decides whether anything is lost at all.
        let may_refetch = role.id == ROLE_OUTDATED;
        relies_on_replica || writes_fillers || is_log_damaged && (avoids_startup || may_refetch)
    }
}

/// Returns true if only one side gets through its startup, or if the other versions avoid a loss of
/// `outcome`.
fn needs_another_action(outcome: &Outcome, other: &AlternativeReleases) -> bool {
    // A version that rejects the settings or the metadata did not run on them, and one that is not
    // simulated shows nothing.
    if other.end.beside || other.end.kind == EndKind::Unreadable {
        return false;
    }
    other.differs.iter().any(|differs| match differs {
        ComparedVerdictField::End { left, right, .. } => left != right,
        ComparedVerdictField::Ledger { part, right, .. } => {
            part == totals::CUT_READABLE && right.bytes == 0
        }
        ComparedVerdictField::Hazard { hazard, .. } => {
            leaves_messages_unserved(hazard) && outcome.hazards().any(|own| own.id == *hazard)
        }
        ComparedVerdictField::Mark { .. } | ComparedVerdictField::Count { .. } => false,
    })
}

/// Returns true if the other versions end their startup differently, or lose other messages.
fn has_another_result(other: &AlternativeReleases) -> bool {
    other.differs.iter().any(|differs| match differs {
        ComparedVerdictField::End { left, right, .. } => left != right,
        ComparedVerdictField::Ledger { part, .. } => part == totals::CUT_READABLE,
        ComparedVerdictField::Hazard { hazard, .. } => leaves_messages_unserved(hazard),
        ComparedVerdictField::Mark { .. } | ComparedVerdictField::Count { .. } => false,
    })
}

fn leaves_messages_unserved(finding_id: &str) -> bool {
    let effect = ids::find(finding_id).map(|(_, effect)| effect);
    effect.is_some_and(|effect| effect.harm == Harm::Unserved && effect.when == When::NextStartup)
}

fn settings(outcome: &Outcome, options: &RecoveryOptions) -> Premise {
    let found = outcome
        .findings
        .iter()
        .find(|finding| finding.id == ids::CONF_USED);
    let found = found.and_then(|finding| finding.facts.get("path")?.as_text());
    match found {
        Some(path) => {
            let name = Fact::path(StorePath::new(path).name());
            Premise::with_facts(PremiseState::Read, "settings.file", facts! { name = name })
        }
        None if options.file_settings.is_some() => {
            Premise::new(PremiseState::Given, "settings.given")
        }
        None if !options.settings.is_empty() => Premise::new(PremiseState::Given, "settings.some"),
        None => Premise::new(PremiseState::Unknown, "settings.default"),
    }
}

fn owners(store: &Store, options: &RecoveryOptions) -> Premise {
    let accesses = &store.accesses;
    let of_user = |state, id, uid: u32| {
        Premise::with_facts(state, id, facts! { user = Fact::word(uid.to_string()) })
    };
    match (accesses.get(&StorePath::new("")), options.user) {
        (Some(_), Some(user)) => of_user(PremiseState::Given, "owners.given", user.uid),
        (None, _) => Premise::new(PremiseState::Unknown, "owners.unknown"),
        _ if accesses.may_be_replaced => Premise::new(PremiseState::Unknown, "owners.unknown"),
        _ if accesses.has_several_owners() => {
            Premise::new(PremiseState::Inferred, "owners.several")
        }
        (Some(top), None) if top.uid == 0 => Premise::new(PremiseState::Inferred, "owners.root"),
        (Some(top), None) => of_user(PremiseState::Inferred, "owners.one", top.uid),
    }
}
