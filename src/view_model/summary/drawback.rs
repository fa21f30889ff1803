//! Says why a plan ranks below the advised one, where the number of lost messages does not show it.

use super::SummaryContext;
use crate::facts;
use crate::language::{Sentence, keys};
use crate::recovery::result::plan::Plan;

/// Returns the most serious way in which `plan` is worse than the advised plan, or `None` if `plan`
/// loses more messages anyway.
pub(super) fn drawback(context: &SummaryContext<'_>, plan: &Plan) -> Option<Sentence> {
    if !plan.is_served() {
        let key = if plan.expect.starts {
            keys::DRAWBACK_HANGS
        } else {
            keys::DRAWBACK_FAILS
        };
        return Some(context.text(key));
    }
    let best = context.plans.first()?;
    let lost = plan.expect.user_lost()?;
    if std::ptr::eq(plan, best) || best.expect.user_lost() != Some(lost) {
        return None;
    }
    let mut both = harms(plan).into_iter().zip(harms(best));
    let (key, n) = match both.find(|((_, own), (_, least))| own > least) {
        Some((harm, _)) => harm,
        None if best.copies_from_replica() => (keys::DRAWBACK_NEEDS_REPLICA, 0),
        None => (keys::DRAWBACK_MORE_CHANGES, 0),
    };
    Some(context.sentence(key, &facts! { n = n }))
}

/// Returns the text key and the amount of each kind of harm, in the order in which plans are
/// ranked.
fn harms(plan: &Plan) -> [(&'static str, u64); 13] {
    let expect = &plan.expect;
    let effects = expect.effects.unwrap_or_default();
    let lost = expect.permanently_lost().unwrap_or(0);
    let internal = lost.saturating_sub(expect.user_lost().unwrap_or(0));
    [
        (keys::DRAWBACK_ABORTED, effects.aborted_delivered),
        (keys::DRAWBACK_INTERNAL, internal),
        (
            keys::DRAWBACK_VERSION,
            u64::from(!plan.elsewhere.is_empty()),
        ),
        (keys::DRAWBACK_INCOMPLETE, u64::from(plan.lacks.is_some())),
        (keys::DRAWBACK_BLOCKED, expect.decoder_failures()),
        (keys::DRAWBACK_STUCK, effects.transactions_stuck),
        (keys::DRAWBACK_METADATA, effects.metadata_lost),
        (keys::DRAWBACK_SHIFTED, effects.internal_offsets_shifted),
        (keys::DRAWBACK_TRANSACTIONS, effects.transactions_changed),
        (keys::DRAWBACK_EARLY, effects.delivered_early),
        (keys::DRAWBACK_SHIFTED, effects.offsets_shifted),
        (keys::DRAWBACK_NEXT_CRASH, expect.lost_by_crash),
        (keys::DRAWBACK_INDEX, expect.index_lost),
    ]
}
