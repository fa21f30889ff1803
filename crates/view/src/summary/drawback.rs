//! Says why a plan ranks below the advised one, where the number of lost messages does not show it.

use super::SummaryContext;
use storescope_language::{Sentence, keys};
use storescope_model::facts;
use storescope_model::harm::Harm;
use storescope_model::result::plan::Plan;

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
    if plan.has_failed_verification() {
        return Some(context.text(keys::DRAWBACK_UNVERIFIED));
    }
    let best = context.advised_plan().or(context.plans.first())?;
    let lost = plan.expect.user_lost()?;
    if std::ptr::eq(plan, best) || best.expect.user_lost() != Some(lost) {
        return None;
    }
    let mut worse =
        (Harm::ALL.into_iter()).filter(|harm| plan.amount_of(*harm) > best.amount_of(*harm));
    let (key, n) = match worse.find_map(|harm| describe_harm(plan, harm)) {
        Some(harm) => harm,
        None if best.copies_from_replica() => (keys::DRAWBACK_NEEDS_REPLICA, 0),
        None if plan.is_unrepaired() => (keys::DRAWBACK_UNSOLVED, 0),
        None => (keys::DRAWBACK_MORE_CHANGES, 0),
    };
    Some(context.sentence(key, &facts! { n = n }))
}

/// Returns the text key and the amount of a harm, or `None` if the plan's row already shows it or
/// it is no drawback.
fn describe_harm(plan: &Plan, harm: Harm) -> Option<(&'static str, u64)> {
    let key = match harm {
        Harm::Hang => keys::DRAWBACK_STALLS,
        Harm::AbortedDelivered => keys::DRAWBACK_ABORTED,
        Harm::LostRecords if plan.elsewhere.is_empty() => {
            return Some((keys::DRAWBACK_INTERNAL, plan.amount_of(Harm::LostInternal)));
        }
        Harm::LostRecords => keys::DRAWBACK_VERSION,
        Harm::IncompleteRepair => keys::DRAWBACK_INCOMPLETE,
        Harm::BlockedConsumers => keys::DRAWBACK_BLOCKED,
        Harm::StuckTransactions => keys::DRAWBACK_STUCK,
        Harm::LostMetadata => keys::DRAWBACK_METADATA,
        Harm::ShiftedInternalOffsets | Harm::ShiftedOffsets => keys::DRAWBACK_SHIFTED,
        Harm::ChangedTransactions => keys::DRAWBACK_TRANSACTIONS,
        Harm::EarlyDelivery => keys::DRAWBACK_EARLY,
        Harm::LostByCrash => keys::DRAWBACK_NEXT_CRASH,
        Harm::LostIndex => keys::DRAWBACK_INDEX,
        _ => return None,
    };
    Some((key, plan.amount_of(harm)))
}
