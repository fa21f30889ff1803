//! The timeline of a store of the default size: its playback shows the work.

use crate::support::incidents::incident;
use crate::support::scratch::list;
use std::collections::BTreeSet;
use storescope_engine::AssessmentScope;
use storescope_engine::{Analysis, input};
use storescope_model::Outcome;
use storescope_model::broker::RecoveryOptions;
use storescope_view::common::steps::StepRow;
use storescope_view::layout::animation::{self, Frame};
use storescope_view::layout::replay::ReplayCache;
use storescope_view::layout::story;
use storescope_view::results::overview::Overview;

fn recover(name: &str) -> (Outcome, Overview) {
    let store = incident(name);
    let opened = input::open(list(&store.store));
    let analysis = Analysis::new(
        opened,
        &RecoveryOptions::default(),
        AssessmentScope::default(),
    );
    let outcome = analysis.startup(&mut drop).unwrap().outcome.clone();
    let overview = Overview::new(&outcome);
    (outcome, overview)
}

fn play(outcome: &Outcome, rows: &[StepRow]) -> Vec<Frame> {
    let mut frames: Vec<Frame> = Vec::new();
    loop {
        let next =
            animation::frames_after(outcome, rows, frames.last().map_or(0, |frame| frame.step));
        if next.is_empty() {
            return frames;
        }
        frames.extend(next);
    }
}

#[test]
fn playback_spends_most_of_its_time_on_bars_that_grow() {
    for name in ["rocketmq-5.3.3-page-zeroed", "kafka-page-zeroed"] {
        let (outcome, overview) = recover(name);
        let last = outcome.map.at(&outcome.trace, u32::MAX);
        let chapters = story::chapters(&outcome, &last, "orders-1", overview.basis.deciding);
        let rows = story::stops(&chapters, &BTreeSet::new());
        let (frames, replay) = (play(&outcome, &rows), ReplayCache::new(&outcome));
        assert_eq!(
            frames.last().unwrap().step,
            outcome.trace.steps.last().unwrap().number
        );
        let (growing, still): (Vec<&Frame>, Vec<&Frame>) =
            frames.iter().partition(|frame| frame.share.is_some());
        let [growing, still] = [growing, still]
            .map(|frames| frames.iter().map(|frame| frame.duration_ms).sum::<u32>());
        assert!(
            growing + still < 30_000 && growing > still / 2,
            "{name}: {growing} and {still} ms"
        );

        let amounts = frames.iter().map(|frame| {
            let now = match frame.share {
                Some(share) => animation::state_during(&outcome, &replay, frame.step, share),
                None => replay.at(&outcome.trace, frame.step),
            };
            [now.log.verified, now.of_index.rebuilt, now.of_queues.cut]
        });
        let amounts: Vec<[i64; 3]> = amounts.collect();
        let tracks = if outcome.broker.rebuilds_entries {
            3
        } else {
            1
        };
        for track in 0..tracks {
            let mut values: Vec<i64> = amounts.iter().map(|amounts| amounts[track]).collect();
            values.dedup();
            assert!(
                values.is_sorted() && values.len() > 20,
                "{name}: {values:?}"
            );
        }
    }
}
