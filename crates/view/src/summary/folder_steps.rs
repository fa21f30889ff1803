//! Lets the incident folder take the place of the steps that list and export the lost messages.

use super::invocation::IncidentPlace;
use super::step::step;
use super::steps::worded_with_command;
use super::{DescribedStep, SummaryContext};
use std::collections::BTreeSet;
use storescope_advice::{AdvisedStep, StepKind};
use storescope_language::{Sentence, keys};
use storescope_model::facts;
use storescope_model::finding::FindingRole;

/// The steps of an answer whose commands write an incident folder.
pub(super) struct FolderSteps<'a> {
    context: &'a SummaryContext<'a>,
    place: &'a IncidentPlace,
    /// The steps whose work the folder does.
    replaced: Vec<&'a AdvisedStep>,
    /// The repair, or else the first of those steps.
    writer: &'a AdvisedStep,
    /// True if the command of another step must name the folder.
    has_other_export: bool,
}

impl<'a> FolderSteps<'a> {
    /// Returns `None` unless the steps save losses and then start the broker. An export that is
    /// only a reserve keeps its step.
    pub fn new(
        context: &'a SummaryContext<'a>,
        steps: &'a [AdvisedStep],
        has_reserve: bool,
    ) -> Option<Self> {
        let starts = steps.iter().any(AdvisedStep::starts_broker);
        let place = context.invocation.incident.as_ref().filter(|_| starts)?;
        let is_replaced = |step: &&AdvisedStep| {
            step.lists_losses()
                || step.exports_losses() && !(has_reserve && step.exports_from_copy())
        };
        let replaced: Vec<_> = steps.iter().filter(is_replaced).collect();
        let first = *replaced.first()?;
        let repair = steps.iter().find(|step| step.repair().is_some());
        let exports = |step: &AdvisedStep| {
            matches!(step.kind, StepKind::ExportUndone(_))
                || !step.exports_losses() && step.findings().any(super::steps::has_own_export)
        };
        Some(Self {
            context,
            place,
            writer: repair.unwrap_or(first),
            replaced,
            has_other_export: steps.iter().any(exports),
        })
    }

    /// Returns the `parts` of a step as they are with the folder.
    pub fn reword(
        &self,
        advised: &AdvisedStep,
        mut parts: Vec<DescribedStep>,
        why_unrepaired: impl FnOnce() -> Sentence,
    ) -> Vec<DescribedStep> {
        let context = self.context;
        let is_writer = std::ptr::eq(advised, self.writer);
        let plain = |key| step(context.text(key), Vec::new(), []);
        // The step of a finding may say more than that its messages are to be exported.
        let of_finding = parts
            .first()
            .filter(|_| advised.is_for(FindingRole::ExportsMessages));
        let rest = of_finding
            .map(|part| part.detail.clone())
            .unwrap_or_default();
        if advised.repair().is_some() && is_writer {
            if self.has_other_export && self.place.has_default {
                let commands = parts.iter_mut().flat_map(|part| &mut part.commands);
                commands.for_each(|command| command.words.push(self.place.option()));
            }
            let saves =
                |part: DescribedStep| part.with_reason(context.text(keys::FIX_REPAIR_SAVES_LOSSES));
            parts.into_iter().map(saves).collect()
        } else if is_writer && !self.place.exists {
            let command = context
                .invocation
                .command("report", &[&self.place.option()]);
            let save =
                worded_with_command(context, keys::FIX_SAVE_LOSSES, facts! {}, Some(command));
            let why = advised.lists_losses().then(why_unrepaired);
            vec![save.with_reason(why.unwrap_or(rest))]
        } else if is_writer {
            let facts = facts! { folder = self.place.folder.clone() };
            vec![step(
                context.sentence(keys::FIX_LOSSES_ARE_SAVED, &facts),
                Vec::new(),
                [],
            )]
        } else if self.replaced.iter().any(|it| std::ptr::eq(*it, advised)) {
            let stop = advised
                .exports_from_copy()
                .then(|| context.text(keys::FIX_STOP_BROKER));
            vec![step(stop.unwrap_or(rest), Vec::new(), [])]
        } else if matches!(advised.kind, StepKind::Resend) {
            let others = parts.into_iter().skip(1);
            [plain(keys::FIX_RESEND_FOLDER)]
                .into_iter()
                .chain(others)
                .collect()
        } else {
            parts
        }
    }

    /// Returns the export that exists after `step`, if that writes the folder.
    pub fn export_of(&self, step: &AdvisedStep) -> Option<String> {
        std::ptr::eq(step, self.writer).then(|| self.place.export.clone())
    }

    /// The step that writes the folder is also for the problems of those that it replaces.
    pub fn problems_of(&self, step: &AdvisedStep) -> Vec<usize> {
        if !std::ptr::eq(step, self.writer) {
            return step.problems.clone();
        }
        let steps = self.replaced.iter().copied().chain([step]);
        let problems: BTreeSet<_> = steps.flat_map(AdvisedStep::problems).copied().collect();
        problems.into_iter().collect()
    }
}
