//! Joins the findings of a check, which reads the entire store, with the problems of the startup.

use super::Diagnosis;
use super::problems::damaged_bytes::{DamagedBytes, is_damage};
use super::problems::findings::{identity, problem_of};
use super::problems::settle_costs;
use std::collections::BTreeMap;
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::replay::trace::LaneMove;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::basis::Basis;
use storescope_model::result::plan::Plan;
use storescope_model::result::problem::{Origin, Problem, Remedy};
use storescope_model::{Change, Finding, Outcome, Severity, history, ids};

/// What the next startup has to do with a problem, in the order in which they are listed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ProblemClass {
    AffectsStartup,
    Other,
    /// The startup rebuilds the entries that are missing.
    Corrected,
    /// A broker that never stopped would have it too.
    History,
    Note,
}

impl ProblemClass {
    /// Returns true if the operator should look at such a problem.
    pub fn is_serious(self) -> bool {
        self <= Self::Other
    }

    /// Classifies a problem by the findings of its cause's kind.
    pub fn of(similar: &[Finding], outcome: &Outcome) -> Self {
        let Some(cause) = similar.first() else {
            return Self::Note;
        };
        let affects_startup = |it: &Finding| it.decisive || (it.hazard.is_some() && !it.is_later());
        // The simulation raises a hazard for whatever a rebuild leaves undone.
        let is_left_undone = || outcome.hazards().any(|it| it.harm() == cause.harm());
        if cause.history {
            Self::History
        } else if cause.severity == Severity::Info {
            Self::Note
        } else if similar.iter().all(|it| is_rebuilt(it, outcome)) && !is_left_undone() {
            Self::Corrected
        } else if similar.iter().any(affects_startup) {
            Self::AffectsStartup
        } else {
            Self::Other
        }
    }
}

/// Returns true if a finding is about missing entries, and its step rebuilds some.
fn is_rebuilt(finding: &Finding, outcome: &Outcome) -> bool {
    let rebuilds =
        |change: &Change| matches!(change, Change::Lane { how, .. } if *how == LaneMove::Rebuilt);
    let step = (finding.depends_on.as_ref()).and_then(|it| outcome.trace.step(it.step));
    finding.is(FindingRole::MissingEntries)
        && outcome.end.gets_ready()
        && step.is_some_and(|step| step.changes.iter().any(rebuilds))
}

impl Diagnosis {
    /// Returns the problems, each with the indexes of its warnings and errors among `findings`, the
    /// damage first. Findings that none of them explains follow as further problems, which cost
    /// nothing at startup: one for each damaged range, and one for each other kind of finding.
    pub fn problems_with(
        &self,
        outcome: &Outcome,
        plans: &[Plan],
        findings: &[Finding],
    ) -> Vec<(Problem, Vec<usize>)> {
        let mut owners = BTreeMap::new();
        for (index, problem) in self.problems.iter().enumerate() {
            for finding in &problem.findings {
                owners.entry(identity(outcome, finding)).or_insert(index);
            }
        }
        let mut damage = DamagedBytes::of(outcome, &self.problems);
        let listed = findings
            .iter()
            .enumerate()
            .filter(|(_, finding)| finding.severity < Severity::Info);
        let mut listed: Vec<_> = listed
            .map(|(index, finding)| {
                let is_cause = is_damage(finding) && finding.is_serious();
                (
                    index,
                    finding,
                    damage.extent_of(finding).filter(|_| is_cause),
                )
            })
            .collect();
        // Damage must be known before what follows from it, and in order, so that neighbours join.
        listed.sort_by_cached_key(|(_, finding, extent)| {
            let position = extent
                .as_ref()
                .map(|extent| (extent.log.clone(), extent.bytes.start));
            (
                position.is_none(),
                position,
                finding.marks.rest_of.is_some(),
            )
        });

        let mut members = vec![Vec::new(); self.problems.len()];
        let mut own_problem_of_kind = BTreeMap::new();
        let mut last_problem_of_kind = BTreeMap::new();
        for (index, finding, extent) in listed {
            let new = members.len();
            let continued = finding
                .marks
                .rest_of
                .as_ref()
                .and_then(|id| last_problem_of_kind.get(id));
            let known = owners
                .get(&identity(outcome, finding))
                .or(continued)
                .copied();
            let problem = match known.or_else(|| damage.explain(finding)) {
                Some(problem) => problem,
                None if extent.is_some() => new,
                None => *own_problem_of_kind.entry(&finding.id).or_insert(new),
            };
            members.resize(new.max(problem.saturating_add(1)), Vec::new());
            if let Some(members) = members.get_mut(problem) {
                let is_rest = finding.marks.rest_of.is_some();
                members.push((is_rest, extent.is_none(), finding.severity, index));
            }
            last_problem_of_kind.insert(&finding.id, problem);
            if let Some(extent) = extent {
                damage.add(extent, problem);
            }
        }

        let mut members = members.into_iter().map(|mut members| {
            members.sort_unstable();
            members
                .into_iter()
                .map(|(.., index)| index)
                .collect::<Vec<_>>()
        });
        let mut problems: Vec<_> = self
            .problems
            .iter()
            .cloned()
            .zip(members.by_ref())
            .collect();
        let mut further: Vec<_> = members.collect();
        further.sort_by_cached_key(|indexes| indexes.iter().min().copied());
        problems.extend(further.into_iter().filter_map(|indexes| {
            let mut problem = problem_of(outcome, findings.get(*indexes.first()?)?);
            settle_costs(&mut problem, outcome, plans);
            Some((problem, indexes))
        }));
        problems
    }

    /// Adds the reasons for the advice and the broker's history to `findings`, and sorts them by
    /// severity. If the advice is to repair, configure or restore, there is then a warning or an
    /// error.
    pub fn add_reasons_to(&self, outcome: &Outcome, plans: &[Plan], findings: &mut Vec<Finding>) {
        for reason in reasons_for_advice(self) {
            // A higher severity sorts first, so this finds one that is at least as severe.
            let covers_reason = |known: &Finding| {
                known.id == reason.id
                    && known.severity <= reason.severity
                    && identity(outcome, known) == identity(outcome, &reason)
            };
            if !findings.iter().any(covers_reason) {
                findings.push(reason);
            }
        }
        if findings.iter().all(|it| it.severity == Severity::Info) {
            findings.extend(consequence_of_startup(self.action, outcome, plans));
        }
        for plan in plans {
            history::append_new_findings(findings, &plan.history);
        }
        findings.sort_by_key(|finding| finding.severity);
    }
}

/// Returns the findings that limit the advice, break a claim, stop the startup or call for a step,
/// and a warning for each premise that could change the advice.
fn reasons_for_advice(diagnosis: &Diagnosis) -> Vec<Finding> {
    let mut reasons = Vec::new();
    for problem in diagnosis
        .problems
        .iter()
        .filter(|it| it.origin != Origin::History)
    {
        for finding in problem.findings.iter().filter(|finding| !finding.is_item()) {
            let is_own = |remedy: &&Remedy| remedy.finding().is_some_and(|it| it.id == finding.id);
            let remedy = problem.remedies.iter().find(is_own);
            let breaks_claim = problem.breaks_claim && ids::subject(&finding.id).is_some();
            let is_fault = finding.limits || finding.blocks_startup() || breaks_claim;
            match AdvisedAction::for_finding(finding) {
                // A precaution, such as one against retention, is no fault of the store.
                Some(AdvisedAction::Start) if !is_fault && remedy.is_some() => {
                    let severity = Severity::Info;
                    reasons.push(Finding {
                        severity,
                        ..finding.clone()
                    });
                }
                Some(AdvisedAction::Restore | AdvisedAction::Configure)
                    if crate::is_cause(problem) =>
                {
                    reasons.push(finding.clone());
                }
                _ => reasons.extend(is_fault.then(|| finding.clone())),
            }
        }
    }
    let Basis {
        role,
        version,
        files,
        ..
    } = diagnosis.basis();
    if files.is_decisive && reasons.iter().all(|reason| !reason.is_serious()) {
        reasons.push(Finding::new(
            ids::DEPENDS_ON_FILES,
            Severity::Warning,
            None,
            facts! {},
        ));
    }
    let version_id = match version.facts.contains_key("other") {
        true => ids::DEPENDS_ON_VERSION,
        false => ids::VERSIONS_UNTRIED,
    };
    for (id, premise) in [(ids::DEPENDS_ON_ROLE, role), (version_id, version)] {
        if premise.is_decisive {
            reasons.push(Finding::new(
                id,
                Severity::Warning,
                None,
                premise.facts.clone(),
            ));
        }
    }
    reasons
}

/// Says why the store should not be started as it is, for a store in which no file fails a check.
/// The finding is an error at the first loss or at the last step of a failed startup, or a general
/// warning if that location is unknown.
fn consequence_of_startup(
    action: AdvisedAction,
    outcome: &Outcome,
    plans: &[Plan],
) -> Option<Finding> {
    // `Unknown` needs no finding here. Either a finding already says what limits the advice, or an
    // earlier version of storescope saved the plans.
    if let AdvisedAction::Start | AdvisedAction::Unknown = action {
        return None;
    }
    let (id, location) = if outcome.end.gets_ready() {
        let mut losses = plans.iter().flat_map(|plan| &plan.first_losses);
        let first_loss = losses.find_map(|loss| loss.place.as_ref());
        (ids::STARTUP_LOSES, first_loss)
    } else {
        let steps = &outcome.trace.steps;
        let last_step = steps.iter().rev().find_map(|step| step.place.as_ref());
        (ids::STARTUP_STOPS, last_step)
    };
    let Some(location) = location else {
        return Some(Finding::new(
            ids::STARTUP_HARMS,
            Severity::Warning,
            None,
            facts! {},
        ));
    };
    let facts = facts! { path = &location.file };
    Some(Finding::new(id, Severity::Error, Some(location.clone()), facts).decisive())
}
