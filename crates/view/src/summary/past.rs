//! Turns the summary of a startup in the past into a statement, because its advice does not hold
//! today.

use super::hypothetical::saved_past_time;
use super::{Summary, amount};
use crate::Tone;
use crate::common::broker_terms::broker_specific_text_key;
use storescope_language::{Language, keys};
use storescope_model::Outcome;
use storescope_model::facts;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::outcome::EndKind;
use storescope_model::result::plan::Plan;

impl Summary {
    /// Says what would have happened at the outcome's startup time, and drops the steps from the
    /// startup on.
    pub fn in_the_past(
        mut self,
        outcome: &Outcome,
        plans: Option<&[Plan]>,
        language: Language,
    ) -> Self {
        self.is_past = true;
        let time = outcome.options.at.or_else(|| saved_past_time(outcome));
        let Some(time) = time.filter(|_| outcome.end.kind != EndKind::Unreadable) else {
            return self;
        };
        let key = match outcome.end.kind {
            _ if self.action == AdvisedAction::Unknown => keys::PAST_UNKNOWN,
            EndKind::Refused => keys::PAST_FAILS,
            EndKind::Hangs => keys::PAST_HANGS,
            _ if self.lost > 0 => keys::PAST_LOSES,
            _ if self.causes.is_empty() => keys::PAST_LOSES_NOTHING,
            _ => keys::PAST_PROBLEMS,
        };
        let mut facts = amount(self.lost, self.is_lower_bound, language);
        facts
            .extend(facts! { time = language.time_in_seconds(time), problems = self.causes.len() });
        self.headline =
            language.sentence(&broker_specific_text_key(outcome, key, language), &facts);
        if let bytes @ 1.. = Plan::unread_bytes(plans.unwrap_or_default()) {
            let unread = language.sentence(keys::UNREAD_FILES, &facts! { bytes = bytes });
            self.headline = self.headline.then(unread);
        }
        self.lead = "";
        if matches!(self.tone, Tone::Verified | Tone::Trusted) {
            self.tone = Tone::Plain;
        }
        let start = self.steps.iter().position(|step| step.starts_broker);
        self.steps.truncate(start.unwrap_or(usize::MAX));
        self
    }
}
