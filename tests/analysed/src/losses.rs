//! Lists the lost messages of a store, and checks that the verdict reports the same number.

use super::recover;
use storescope_bytes::store::Store;
use storescope_engine::input;
use storescope_language::{Language, numbers};
use storescope_model::Outcome;
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::losses::Loss;
use storescope_model::result::outcome::EndKind;
use storescope_view::text;

/// Returns every lost message. Panics if one is listed twice, or if the headline or a tile has
/// another count.
pub fn lost_messages(store: &Store, asked: &RecoveryOptions) -> Vec<Loss> {
    let mut started = recover(store, asked);
    let mut listed = Vec::new();
    let keep = &mut |run: Loss| listed.extend(run.each());
    started.outcome.losses = input::SUPPORTED
        .losses(store, &started, asked, keep, &mut |_| {})
        .unwrap();
    listed.retain(|loss| loss.fate.is_loss());
    let mut names: Vec<_> = listed.iter().map(|loss| (&loss.topic, loss.slot)).collect();
    names.sort_unstable();
    assert!(
        names.array_windows().all(|[one, next]| one != next),
        "{names:?}"
    );
    let lost = i64::try_from(listed.iter().filter(|loss| loss.is_user_message()).count()).unwrap();
    if started.outcome.end.kind == EndKind::Started {
        assert_verdict_count(&started.outcome, lost);
    }
    listed
}

fn assert_verdict_count(outcome: &Outcome, lost: i64) {
    let headline = &text::verdict_lines(outcome, Language::English)[0];
    let counted = outcome.losses.unwrap();
    let counted = counted.permanently_lost_user_messages() + counted.refetched_user_messages();
    assert_eq!(counted, lost as u64, "{headline}");
    // The losses under a version that cannot read the files are no prediction.
    if headline.starts_with("This version cannot read") {
        return;
    }
    let said = format!(" {}\u{a0}", numbers::grouped(lost));
    let is_said = headline.starts_with("The broker will start.") && headline.contains(&said);
    assert!(lost == 0 || is_said, "{lost} are lost: {headline}");
    let names_a_loss = headline.contains("\u{a0}user ");
    assert!(lost > 0 || !names_a_loss, "{headline}");
}
