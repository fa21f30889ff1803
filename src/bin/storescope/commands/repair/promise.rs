//! What a plan promises, and whether the repaired files keep that promise.
//!
//! An undo file keeps the promise as `plan.json`, because a half-repaired store no longer shows
//! which plan was chosen.

use super::Result;
use super::choice::Choice;
use crate::input::OtherNodes;
use crate::nodes::messages::RepairRecord;
use crate::progress::with_read_progress;
use crate::store_writer::{Error, UndoFile};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use storescope::types::SimulationError;
use storescope_advice::Assumption;
use storescope_engine::Analysis;
use storescope_language::{Language, keys};
use storescope_model::Finding;
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit::Edit;
use storescope_model::facts;
use storescope_model::ids::node_roles;
use storescope_model::result::plan::Plan;
use storescope_view::results::plans as words;

#[derive(Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Promise {
    /// The number of the plan in the output of `plan`.
    pub number: usize,
    pub steps: Vec<Edit>,
    /// The settings that keep retention from deleting files soon after startup.
    pub retention: Vec<(String, String)>,
    /// The broker version, such as `kafka-4.1.1`.
    pub release: Option<String>,
    /// The most user messages that are lost, or `None` if the broker will not start.
    pub user_lost: Option<u64>,
    /// True if no reader stops after the repair. The undo files of earlier releases do not say.
    #[serde(default)]
    frees_readers: bool,
    /// True if the plan deletes messages to free a full disk.
    #[serde(default)]
    pub frees_space: bool,
    /// True if the advised steps assumed that there is nothing to restore from.
    #[serde(default)]
    pub lacks_copy: bool,
    /// The number of intact messages in the edited files after the repair. It is `None` until they
    /// have been counted, and in the undo files of earlier releases.
    #[serde(default)]
    pub intact_messages: Option<u64>,
    /// It is present if the node was repaired together with the others. `steps` then lacks the
    /// copies.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub all_nodes: Option<RepairRecord>,
    /// The incident folder, which a revert must update even if it is given only the undo file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub incident_folder: Option<String>,
    /// What to know before the startup, by language tag.
    notes: BTreeMap<String, Vec<String>>,
}

impl Promise {
    pub fn of(analysis: &Analysis, choice: &Choice<'_>) -> Result<Self> {
        let plan = choice.plan;
        let options = analysis.options_with_plan(plan);
        let notes =
            Language::ALL.map(|language| (language.tag().to_owned(), notes(choice, language)));
        let diagnosis = analysis.diagnosis(&mut drop).map_err(Error::other)?;
        let mut questions = diagnosis.questions().iter();
        Ok(Self {
            number: choice.number,
            steps: plan.steps().cloned().collect(),
            retention: plan.retention.clone(),
            release: options.map_err(Error::other)?.release,
            user_lost: Self::user_lost_by(plan),
            frees_readers: !plan.stops_reader(),
            frees_space: plan.space_release().is_some(),
            lacks_copy: questions.any(|question| question.assumption == Assumption::NoCopy),
            intact_messages: None,
            all_nodes: None,
            incident_folder: None,
            notes: notes.into(),
        })
    }

    /// Returns the number of user messages that are lost under `plan`, if the broker serves any.
    pub fn user_lost_by(plan: &Plan) -> Option<u64> {
        plan.expect.user_lost().filter(|_| plan.is_served())
    }

    /// Compares the intact messages of the original with those after the steps. It fails if any
    /// message that the steps do not touch would be gone.
    pub fn count_intact_messages(&mut self, original: &Analysis) -> Result<()> {
        let messages = original.intact_messages_after(&self.steps);
        let messages = messages.map_err(Error::other)?;
        if messages.unreachable > 0 {
            let facts = facts! { n = messages.unreachable };
            return Err(Error::new(keys::REPAIR_ERROR_UNREACHABLE, facts));
        }
        self.intact_messages = Some(messages.remaining);
        Ok(())
    }

    /// Checks the repaired files, which `result` has read. `options` are those of the plan.
    pub fn ensure_kept(
        &self,
        result: &Analysis,
        options: RecoveryOptions,
        others: &OtherNodes,
        language: Language,
    ) -> Result<()> {
        if let Some(expected) = self.intact_messages {
            let found = result
                .intact_messages_in_files_of(&self.steps)
                .map_err(unread)?;
            if found != expected {
                let facts = facts! { found = found, expected = expected };
                return Err(Error::new(keys::REPAIR_BROKEN_MESSAGES, facts));
            }
        }
        let Some(promised) = self.user_lost else {
            return Ok(());
        };
        let options = RecoveryOptions {
            release: self.release.clone(),
            ..options
        };
        let as_planned = others.attach_to(result.with_options(&options), language);
        let as_planned = as_planned.map_err(unread)?.with_settings_of(&self.steps);
        let is_known = others.is_empty() && as_planned.options() == result.options();
        let analysis = if is_known { result } else { &as_planned };
        match Self::user_lost_as_it_is(analysis).map_err(unread)? {
            Some(lost) if lost <= promised => self.ensure_readers_pass(analysis),
            Some(lost) => {
                let facts = facts! { lost = lost, promised = promised };
                Err(Error::new(keys::REPAIR_BROKEN_LOSES, facts))
            }
            None => Err(Error::new(keys::REPAIR_BROKEN_UNCOUNTED, facts! {})),
        }
    }

    fn ensure_readers_pass(&self, result: &Analysis) -> Result<()> {
        let mut plans = result.plans(&mut drop).map_err(unread)?.iter();
        if self.frees_readers && plans.any(|plan| plan.is_unrepaired() && plan.stops_reader()) {
            return Err(Error::new(keys::REPAIR_BROKEN_STOPS, facts! {}));
        }
        Ok(())
    }

    /// Returns what a promise must cover if a store is started without any further repair.
    pub fn user_lost_as_it_is(
        store: &Analysis,
    ) -> std::result::Result<Option<u64>, SimulationError> {
        let plans = with_read_progress(|progress| store.plans(progress))?;
        let unrepaired = Plan::unrepaired(plans);
        let served = unrepaired.filter(|plan| plan.is_served());
        Ok(served.and_then(Plan::user_lost_apart_from_passed))
    }

    pub fn read(undo: &UndoFile) -> Result<Self> {
        serde_json::from_slice(&undo.plan).map_err(|error| {
            let why = format!("plan.json: {error}");
            Error::caused(keys::REPAIR_ERROR_UNDO_DAMAGED, undo.path(), why)
        })
    }

    pub fn to_json(&self) -> Result<Vec<u8>> {
        serde_json::to_vec(self).map_err(Error::other)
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
}

/// Returns the error for a result that cannot be analysed.
pub fn unread(why: impl ToString) -> Error {
    Error::new(keys::REPAIR_BROKEN_UNREAD, facts! { why = why.to_string() })
}

fn notes(choice: &Choice<'_>, language: Language) -> Vec<String> {
    let notes = choice.plan.notes.iter().cloned();
    let (order, others): (Vec<_>, Vec<_>) = notes.partition(Finding::orders_nodes);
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
