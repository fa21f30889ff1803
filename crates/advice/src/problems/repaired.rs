//! Joins the scopes of a plan's repairs with the problems that they overlap.

use super::findings::scope_of_file;
use std::collections::BTreeSet;
use std::iter::successors;
use storescope_bytes::store::StorePath;
use storescope_model::finding::FindingRole;
use storescope_model::result::plan::{Plan, Repair};
use storescope_model::result::problem::{CauseKind, Problem};
use storescope_model::{Outcome, Scope};

/// The parts of a store that one plan affects.
pub(super) struct RepairedScopes(BTreeSet<Scope>);

impl RepairedScopes {
    pub fn of(outcome: &Outcome, plan: &Plan) -> Self {
        let mut scopes = BTreeSet::new();
        for scope in plan.remedies.iter().flat_map(Repair::scopes) {
            if let Scope::File { path } = &scope {
                scopes.insert(scope_of_file(outcome, path));
                // The checkpoints and flags at the top of a store concern all its logs.
                scopes.extend((!path.as_str().contains('/')).then_some(Scope::Store));
            }
            scopes.insert(scope);
        }
        Self(scopes)
    }

    /// Returns true if the plan edits the file at `path`, or a folder above it.
    pub(crate) fn contains_file(&self, path: &StorePath) -> bool {
        let parent = |path: &StorePath| path.as_str().contains('/').then(|| path.parent());
        successors(Some(path.clone()), parent).any(|path| self.0.contains(&Scope::File { path }))
    }

    pub(crate) fn contains_cause_of(&self, problem: &Problem) -> bool {
        let mut places = problem.places.iter();
        places.any(|place| self.contains_file(&place.file))
    }

    pub fn overlaps(&self, problem: &Problem) -> bool {
        let has = |scope: &Scope| self.0.contains(scope);
        let by_wider_scope = match &problem.scope {
            Scope::LogRange { log, .. } | Scope::Partition { log } => {
                has(&Scope::partition(log)) || has(&Scope::Store)
            }
            // A damaged file stays damaged, but the queues that it hides can be restored.
            Scope::File { .. } if problem.cause.kind == CauseKind::Finding => {
                has(&Scope::Store)
                    && problem
                        .finding_with_role(FindingRole::HidesHistory)
                        .is_some()
            }
            // A group, a topic or a queue depends on many files.
            _ => true,
        };
        let of_findings = problem.findings.iter().flat_map(|finding| &finding.place);
        let mut places = problem.places.iter().chain(of_findings);
        by_wider_scope || has(&problem.scope) || places.any(|place| self.contains_file(&place.file))
    }
}
