//! What a plan promises, and the check of the repaired files against it.
//!
//! An undo file keeps the promise as `plan.json`, because a half-repaired store no longer shows
//! which plan was chosen.

use super::Result;
use super::choice::{BEST_PLAN_NUMBER, Choice};
use crate::args::Args;
use crate::input::open_with_replicas;
use crate::progress::with_read_progress;
use crate::store_writer::UndoFile;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::PathBuf;
use storescope::language::{Language, keys};
use storescope::recovery::edit::Edit;
use storescope::recovery::ids::node_roles;
use storescope::recovery::result::advice::AdvisedAction;
use storescope::recovery::result::plan::Plan;
use storescope::recovery::{Outcome, ids};
use storescope::view_model::advice;
use storescope::view_model::results::plans as words;
use storescope::{Analysis, facts};

/// The notes of a plan that say in which order to start the nodes.
const ORDER_NOTES: [&str; 6] = [
    ids::PLAN_IF_FOLLOWER,
    ids::PLAN_IF_SLAVE,
    ids::PLAN_MUST_LEAD,
    ids::PLAN_NEEDS_CONTROLLERS,
    ids::PLAN_NEEDS_LEADER,
    ids::PLAN_NEEDS_MASTER,
];

#[derive(Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Promise {
    /// The number of the plan in the output of `plan`.
    pub number: usize,
    pub steps: Vec<Edit>,
    /// The settings that keep retention from deleting files soon after startup.
    pub retention: Vec<(String, String)>,
    /// The broker version, such as `kafka-4.1.1`.
    release: Option<String>,
    /// The most user messages that are lost, or `None` if the broker will not start.
    pub user_lost: Option<u64>,
    /// What to know before the startup, by language tag.
    notes: BTreeMap<String, Vec<String>>,
}

/// The result of assessing the repaired files.
pub enum Verdict {
    Holds,
    /// The promise does not hold, for this reason.
    Broken(String),
}

impl Promise {
    pub fn of(analysis: &Analysis, choice: &Choice<'_>) -> Result<Self> {
        let plan = choice.plan;
        let options = analysis.options_with_plan(plan);
        let notes =
            Language::ALL.map(|language| (language.tag().to_owned(), notes(choice, language)));
        Ok(Self {
            number: choice.number,
            steps: plan.steps().cloned().collect(),
            retention: plan.retention.clone(),
            release: options.map_err(|error| error.to_string())?.release,
            user_lost: plan.expect.user_lost().filter(|_| plan.is_served()),
            notes: notes.into(),
        })
    }

    pub fn read(undo: &UndoFile) -> Result<Self> {
        let invalid = |error| format!("{}: plan.json is invalid: {error}", undo.path().display());
        Ok(serde_json::from_slice(&undo.plan).map_err(invalid)?)
    }

    pub fn to_json(&self) -> Result<Vec<u8>> {
        Ok(serde_json::to_vec(self).map_err(|error| error.to_string())?)
    }

    /// Returns the side effects and conditions of the plan. The order of the nodes comes last.
    pub fn notes(&self, language: Language) -> &[String] {
        self.notes.get(language.tag()).map_or(&[], Vec::as_slice)
    }

    /// Returns the settings that the plan changes, other than paths.
    pub fn settings(&self) -> impl Iterator<Item = (&String, &String)> {
        let of_steps = self.steps.iter().filter_map(|step| match step {
            Edit::Set { setting, value } => Some((setting, value)),
            _ => None,
        });
        of_steps.chain(self.retention.iter().map(|(name, value)| (name, value)))
    }

    /// Opens the repaired store at `paths` again, and compares its assessment with the promise.
    pub fn verify(&self, args: &Args, paths: &[PathBuf]) -> Verdict {
        self.assess(args, paths).unwrap_or_else(|error| {
            let facts = facts! { why = error };
            Verdict::Broken(args.language.plain(keys::REPAIR_BROKEN_UNREAD, &facts))
        })
    }

    /// Decides whether the store at `paths` keeps the promise. The error says why the store could
    /// not be assessed.
    fn assess(&self, args: &Args, paths: &[PathBuf]) -> std::result::Result<Verdict, String> {
        let mut options = args.startup_options();
        options.release.clone_from(&self.release);
        let analysis = open_with_replicas(args, paths, &options)?.with_settings_of(&self.steps);
        let outcome = with_read_progress(|progress| analysis.outcome(progress))
            .map_err(|error| error.to_string())?;
        let plans = analysis
            .plans(&mut drop)
            .map_err(|error| error.to_string())?;
        Ok(self.verdict(&outcome, plans, args.language))
    }

    /// Compares the promise with the `outcome` and the `plans` of the repaired store.
    fn verdict(&self, outcome: &Outcome, plans: &[Plan], language: Language) -> Verdict {
        // These files are already repaired, so the plan without repairs describes their startup.
        let lost = plans
            .iter()
            .find(|plan| plan.is_unrepaired() && plan.is_served())
            .and_then(|plan| plan.expect.user_lost());
        let current_advice = || advice::sentence(outcome, Some(plans), language).to_string();
        let (Some(lost), Some(promised)) = (lost, self.user_lost) else {
            // Without both counts, nothing shows that the repaired store will serve its messages.
            return Verdict::Broken(current_advice());
        };
        if lost > promised {
            let facts = facts! { lost = lost, promised = promised };
            return Verdict::Broken(language.plain(keys::REPAIR_BROKEN_LOSES, &facts));
        }
        // The counts assume that any problem outside the log, such as an invalid setting, is fixed.
        let is_startup_blocked = outcome.end.beside;
        let is_incomplete = self.is_contradicted_by(AdvisedAction::of(outcome, Some(plans)));
        if is_startup_blocked || is_incomplete {
            return Verdict::Broken(current_advice());
        }
        Verdict::Holds
    }

    /// Returns true if the action that is advised for the repaired store shows that the repair is
    /// incomplete.
    fn is_contradicted_by(&self, action: AdvisedAction) -> bool {
        let is_best_plan = self.number == BEST_PLAN_NUMBER;
        match action {
            // A plan other than the best one may leave damage that the best one repairs.
            AdvisedAction::Repair => is_best_plan,
            AdvisedAction::Unknown => true,
            AdvisedAction::Start | AdvisedAction::Configure | AdvisedAction::Restore => false,
        }
    }
}

fn notes(choice: &Choice<'_>, language: Language) -> Vec<String> {
    let notes = choice.plan.notes.iter().cloned();
    let (order, others): (Vec<_>, Vec<_>) =
        notes.partition(|note| ORDER_NOTES.contains(&note.id.as_str()));
    let without_order = Plan {
        notes: others,
        ..choice.plan.clone()
    };
    let mut sentences = words::describe_caveats_and_side_effects(&without_order, language);
    let expected_log = choice.plan.log.iter();
    sentences.extend(
        expected_log
            .map(|line| language.sentence(keys::PLAN_EXPECT_LOG, &facts! { line = &line.text })),
    );
    sentences.extend(order.iter().map(|note| language.finding(note)));
    if order.is_empty() && choice.basis.role.id != node_roles::ONLY_COPY {
        sentences.push(language.sentence(keys::REPAIR_NEXT_NODES, &facts! {}));
    }
    sentences.iter().map(ToString::to_string).collect()
}
