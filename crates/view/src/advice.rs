//! The advice and the problems of a diagnosis, for the JSON output and the `check` command.

use super::summary::{Diagnosed, Invocation, stated_premises, with_diagnosis};
use storescope_advice::Problem;
use storescope_bytes::store::StorePath;
use storescope_language::{Language, Sentence};
use storescope_model::result::advice::{Advice, StatedLoss, StatedProblem};
use storescope_model::result::claim::StatedClaim;
use storescope_model::result::plan::Plan;
use storescope_model::{Finding, Location, Outcome, Scope};

impl Diagnosed<'_> {
    /// Returns the `advice` member of the JSON output. The commands of its steps name the store as
    /// `invocation` does.
    pub fn stated_advice(self, invocation: &Invocation) -> Advice {
        let summary = self.summary(&[], Language::English, invocation);
        let basis = self.diagnosis.basis();
        let unrepaired = Plan::unrepaired(self.plans);
        let claims = unrepaired.iter().flat_map(|plan| &plan.claims);
        Advice {
            basis: stated_premises(basis, Language::English),
            depends_on: basis.depends_on(),
            claims: claims.map(StatedClaim::from).collect(),
            action: summary.action,
            steps: summary.stated_steps(),
            sentence: summary.paragraph().to_string(),
        }
    }

    /// Returns the `problems` member of a JSON output that lists `findings`.
    pub fn stated_problems(self, findings: &[Finding]) -> Vec<StatedProblem> {
        let settings = &self.diagnosis.basis().settings;
        let settings_file = settings.facts.get("name").and_then(|it| it.as_text());
        let state = |(problem, findings, sentence): (Problem, Vec<usize>, Sentence)| {
            let file = settings_file.filter(|_| matches!(problem.scope, Scope::Setting { .. }));
            StatedProblem {
                id: problem.id().to_owned(),
                sentence: sentence.to_string(),
                findings,
                lost: StatedLoss {
                    as_it_is: problem.lost_as_it_is(),
                    advised: problem.lost_as_advised(),
                },
                places: match problem.places.is_empty() {
                    true => vec![Location::whole(&StorePath::new(file.unwrap_or("")), 0)],
                    false => problem.places,
                },
            }
        };
        self.describe_each_problem(findings)
            .into_iter()
            .map(state)
            .collect()
    }
}

/// Like [`Diagnosed::stated_advice`], for a result that comes without an analysis. `plans` are
/// `None` if they could not be assessed.
pub(crate) fn advice_for_json(outcome: &Outcome, plans: Option<&[Plan]>) -> Advice {
    with_diagnosis(outcome, plans, |diagnosed| {
        diagnosed.stated_advice(&Invocation::default())
    })
}
