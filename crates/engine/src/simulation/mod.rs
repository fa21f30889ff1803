//! Simulates the figures of the essays. Nothing here decides what recovery does.
//!
//! | module | job |
//! |---|---|
//! | `workload` | chooses the settings, and sends the messages |
//! | `staging` | turns the controls into faults, and applies them |
//! | `consumers` | works out what the consumers receive |
//! | `caption` | sums up the result |
//! | `frames` | replays the steps of the recovery on the figure's messages |
//! | `running` | shows a broker that does not stop |
//! | `replicas` | shows three nodes that stop together |

mod caption;
mod consumers;
mod frames;
mod replicas;
mod running;
mod staging;
mod workload;

use crate::lab::SimulationError;
use staging::Stage;
use std::collections::BTreeSet;
use storescope_model::result::losses::Loss;
use storescope_view::course::essay::Topic;
use storescope_view::course::figure::{Answers, Figure, Frame};
use storescope_view::course::scene::Scene;

/// Builds the store of a figure, and follows it through to the consumers.
pub(crate) fn simulate_figure(scene: &Scene) -> Result<Figure, SimulationError> {
    let mut stage = Stage::new(scene)?;
    let (frames, lost) = match scene.section.topics.first() {
        Some(Topic::Retention) => (running::retention(scene, &mut stage)?, 0),
        Some(Topic::Broadcast) => (running::broadcast(scene, &stage)?, 0),
        Some(Topic::Replicas) => (replicas::frames(scene, &stage)?, 0),
        _ if scene.is_running() => (vec![running::frame(scene, &stage)?], 0),
        _ => recover(scene, &stage)?,
    };
    let answers = Answers {
        start: frames.last().and_then(|last| last.start),
        kept: frames
            .last()
            .and_then(|last| last.end)
            .map_or(0, |(kept, _)| kept),
        lost,
    };
    Ok(Figure {
        bytes: stage.selected_bytes(scene)?,
        messages: stage.messages().cloned().collect(),
        other_partition: stage
            .other_partition
            .into_iter()
            .map(|record| record.body)
            .collect(),
        files: stage.files,
        options: stage.options,
        frames,
        answers,
    })
}

/// Returns the frames of a startup, and the number of messages that it loses.
fn recover(scene: &Scene, stage: &Stage) -> Result<(Vec<Frame>, usize), SimulationError> {
    let analysis = stage.analysis()?;
    let started = analysis.startup(&mut drop)?;
    let outcome = &started.outcome;

    let mut losses = Vec::new();
    analysis.losses(&mut |loss| losses.extend(loss.each()), &mut drop)?;
    losses.retain(Loss::is_lost_user_message);
    let index_of = |loss: &Loss| {
        stage.messages().position(|message| {
            message.stream.topic() == loss.topic && message.entry == loss.slot.offset()
        })
    };
    let lost: BTreeSet<_> = losses.iter().filter_map(index_of).collect();
    let group = if scene.section.tells(Topic::Consumer) {
        analysis.consumer_offsets(&mut drop)?.groups.first()
    } else {
        None
    };
    let offset = group
        .and_then(|group| group.next.offset)
        .unwrap_or(scene.committed_offset());

    let (mut frames, mut last) = frames::replay(scene, stage, outcome);
    last.deliveries = consumers::after_startup(stage, started, offset, &lost)?;
    frames::mark_result(&mut last, stage, &lost, group);
    let ending = caption::Ending {
        scene,
        stage,
        outcome,
        last: &last,
        lost: &lost,
        group,
    };
    last.caption = ending.caption();
    frames.push(last);
    frames::hide_unexplained_scan(scene, &mut frames);
    Ok((frames, lost.len()))
}
