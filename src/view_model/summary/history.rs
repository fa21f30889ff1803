//! Describes the result for a store that an earlier startup has already truncated.

use super::cause::explain_finding;
use super::fix::advise_on_finding;
use super::{Conclusion, SummaryContext, join_sentences};
use crate::advice::AdviceReason;
use crate::language::{Sentence, keys};
use crate::recovery::history;
use crate::recovery::result::advice::AdvisedAction;
use crate::view_model::Tone;
use crate::view_model::results::plans;

/// Describes a truncation by an earlier startup. Returns `None` if there was none. Also returns
/// `None` if the next startup has a more urgent problem. The earlier truncation is then only listed
/// as a warning.
pub(super) fn summarize_earlier_truncation(context: &SummaryContext<'_>) -> Option<Conclusion> {
    let AdviceReason::Follow(plan) = context.verdict.reason else {
        return None;
    };
    let findings = context.outcome.findings.iter();
    let finding = history::main_earlier_truncation_finding(findings.chain(context.past()))?;
    let cause = Some(explain_finding(context, finding));
    let intact_count = history::intact_truncated_message_count(finding);
    // Exporting the truncated messages that are still intact is more urgent than any plan.
    if intact_count > 0 {
        let mut headline = context.count_sentence(keys::SUMMARY_COPY_NOW, intact_count);
        // The other views count the losses of the next startup.
        let next = context.losses.lost_user_messages();
        if next > 0 && next != intact_count {
            headline = headline.then(context.count_sentence(keys::SUMMARY_COPY_NOW_NEXT, next));
        }
        return Some(Conclusion {
            tone: Tone::Lost,
            headline,
            cause,
            fix: join_sentences(advise_export(context)),
            is_fix_export: true,
        });
    }
    let is_next_startup_harmless = context.verdict.action == AdvisedAction::Start
        && (plan.expect.lost() == Some(0) && plan.prerequisite.is_none()
            || context.verdict.has_only_consumed_losses());
    let precaution = plan
        .prerequisite
        .iter()
        .map(|first| advise_on_finding(&first.finding, context.language));
    is_next_startup_harmless.then(|| Conclusion {
        tone: Tone::Warn,
        headline: context.text(keys::SUMMARY_START_TRUNCATED_EARLIER),
        cause,
        fix: Some(precaution.fold(context.text(keys::FIX_TRUNCATED_EARLIER), Sentence::then)),
        is_fix_export: false,
    })
}

/// Says to export the truncated messages, and offers the advised repair if it saves messages.
fn advise_export(context: &SummaryContext<'_>) -> Vec<Sentence> {
    let mut fix = vec![context.text(keys::FIX_EXPORT)];
    if context.verdict.action == AdvisedAction::Repair
        && let Some(saved) = plans::messages_saved(context.plans)
    {
        fix.push(context.count_sentence(keys::FIX_OR_REPAIR, saved));
    }
    fix
}
