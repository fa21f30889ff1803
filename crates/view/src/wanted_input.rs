//! Names the files that the input lacks, and that could change the answer.

use super::summary::{Diagnosed, lacks_config, lacks_rest_of_store};
use storescope_advice::Assumption;
use storescope_advice::is_cause;
use storescope_language::keys;
use storescope_model::effect::Cure;
use storescope_model::ids::node_roles;
use storescope_model::result::problem::{Origin, Problem, Remedy};

/// Something that the user can add to the input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WantedInput {
    RestOfStore,
    /// RocketMQ's `config/`.
    Config,
    Settings,
    OtherNode,
}

impl WantedInput {
    /// Returns the text key of its name.
    pub fn key(self) -> &'static str {
        match self {
            Self::RestOfStore => keys::WANTED_REST,
            Self::Config => keys::WANTED_CONFIG,
            Self::Settings => keys::WANTED_SETTINGS,
            Self::OtherNode => keys::WANTED_NODE,
        }
    }
}

impl Diagnosed<'_> {
    /// Returns what could change the answer.
    pub fn wanted_inputs(self) -> Vec<WantedInput> {
        let Self {
            diagnosis, outcome, ..
        } = self;
        let basis = diagnosis.basis();
        let needs_role = basis.role.is_decisive && basis.role.id == node_roles::UNKNOWN;
        let needs_settings = needs_role || diagnosis.problems().iter().any(depends_on_settings);
        let mut questions = diagnosis.questions().iter();
        let needs_node = basis.role.is_decisive
            || questions.any(|it| it.assumption == Assumption::OtherNodesRun);
        [
            (
                WantedInput::RestOfStore,
                lacks_rest_of_store(outcome, basis),
            ),
            (WantedInput::Config, lacks_config(outcome)),
            (
                WantedInput::Settings,
                needs_settings && !basis.settings.is_settled(),
            ),
            (WantedInput::OtherNode, needs_node),
        ]
        .into_iter()
        .filter_map(|(input, is_wanted)| is_wanted.then_some(input))
        .collect()
    }
}

/// Returns true if a problem comes from retention, or if a setting cures it. The broker may
/// already have the right value.
fn depends_on_settings(problem: &Problem) -> bool {
    is_cause(problem)
        && (problem.origin == Origin::Downtime
            || problem
                .findings
                .iter()
                .any(|finding| finding.has_cure(Cure::Configure))
            || problem
                .remedies
                .iter()
                .any(|remedy| matches!(remedy, Remedy::Settings { .. })))
}
