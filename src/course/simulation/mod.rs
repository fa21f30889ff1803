//! Simulates the figures of the essays. Nothing here decides what recovery does.
//!
//! | module | job |
//! |---|---|
//! | `staging` | turns the controls into lab actions, and applies them to an empty store |
//! | `frames` | replays the steps of the recovery on the figure's messages |
//! | `caption` | sums up the result |

mod caption;
mod frames;
mod staging;

use crate::analysis::Analysis;
use crate::course::essay::Topic;
use crate::course::figure::{Answers, Figure};
use crate::course::scene::Scene;
use crate::lab::SimulationError;
use staging::Stage;
use std::collections::BTreeSet;

/// Builds the store of a figure, and recovers it.
pub fn simulate_figure(scene: &Scene) -> Result<Figure, SimulationError> {
    let stage = Stage::new(scene)?;
    let analysis = Analysis::from_files(stage.store.clone(), &stage.options, &mut drop)?
        .with_unedited_store(stage.written.clone());
    let outcome = &analysis.startup(&mut drop)?.outcome;

    let mut losses = Vec::new();
    analysis.losses(&mut |loss| losses.extend(loss.each()), &mut drop)?;
    losses.retain(|loss| loss.is_lost_user_message());
    let lost = losses.iter().map(|loss| loss.slot.offset());
    let lost = BTreeSet::from_iter(lost.filter_map(|offset| usize::try_from(offset).ok()));
    let group = match scene.section.topics.contains(&Topic::Consumer) {
        true => analysis.consumer_offsets(&mut drop)?.groups.first(),
        false => None,
    };

    let (mut frames, mut last) = frames::replay(scene, &stage, outcome);
    frames::mark_result(&mut last, &stage, &lost, group);
    let answers = Answers {
        start: last.start,
        kept: last.end.map_or(0, |(kept, _)| kept),
        lost: lost.len(),
    };
    let ending = caption::Ending {
        scene,
        stage: &stage,
        outcome,
        last: &last,
        lost: &lost,
        group,
    };
    last.caption = ending.caption();
    frames.push(last);
    frames::hide_unexplained_scan(scene, &mut frames);
    Ok(Figure {
        bytes: stage.selected_bytes(scene)?,
        messages: stage.records.into_iter().map(|it| it.message).collect(),
        files: stage.files,
        options: stage.options,
        frames,
        answers,
    })
}
