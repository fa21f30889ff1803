//! Says why a plan ranks below the advised one, where the number of lost messages does not show it.

use super::SummaryContext;
use crate::facts;
use crate::language::Sentence;
use crate::recovery::result::plan::Plan;

/// Returns the most serious way in which `plan` is worse than the advised plan, or `None` if `plan`
/// loses more messages anyway.
pub(super) fn drawback(context: &SummaryContext<'_>, plan: &Plan) -> Option<Sentence> {
    if !plan.is_served() {
        let key = if plan.expect.starts {
            "drawback.hangs"
        } else {
            "drawback.fails"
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
        None if best.copies_from_replica() => ("drawback.needs-replica", 0),
        None => ("drawback.more-changes", 0),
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
        ("drawback.aborted", effects.aborted_delivered),
        ("drawback.internal", internal),
        ("drawback.version", u64::from(!plan.elsewhere.is_empty())),
        ("drawback.incomplete", u64::from(plan.lacks.is_some())),
        ("drawback.blocked", expect.decoder_failures()),
        ("drawback.stuck", effects.transactions_stuck),
        ("drawback.metadata", effects.metadata_lost),
        ("drawback.shifted", effects.internal_offsets_shifted),
        ("drawback.transactions", effects.transactions_changed),
        ("drawback.early", effects.delivered_early),
        ("drawback.shifted", effects.offsets_shifted),
        ("drawback.next-crash", expect.lost_by_crash),
        ("drawback.index", expect.index_lost),
    ]
}
