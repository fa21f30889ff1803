//! The frames of three Kafka nodes that lose power together. The comparison of their stores says
//! where each log ends, and what a repair copies.

use super::caption::unless_zero;
use super::consumers;
use super::staging::Stage;
use crate::cluster::{self, Node};
use crate::lab::SimulationError;
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::decode::num::{long_len, usize_of};
use storescope_bytes::store::{ReadError, StorePath};
use storescope_language::keys;
use storescope_model::contents::replicas::ComparedLog;
use storescope_model::facts;
use storescope_view::course::control::{Control, ON_NODES};
use storescope_view::course::figure::{Frame, Look, Phrase, Stream};
use storescope_view::course::scene::Scene;

fn compare(scene: &Scene) -> Result<ComparedLog, SimulationError> {
    let mut nodes = Vec::new();
    for (id, on_disk) in (1u32..).zip(ON_NODES) {
        let Stage {
            mut store, options, ..
        } = Stage::new(&scene.with(Control::OnDisk, on_disk))?;
        let identity = format!("version=0\nbroker.id={id}\ncluster.id=shop\n").into_bytes();
        store.insert(StorePath::new("meta.properties"), Rc::new(identity));
        nodes.push(Node {
            name: id.to_string(),
            store,
            request: options,
        });
    }
    let failed =
        |why: &str| ReadError::of_file("pay-0", format!("cannot compare the nodes: {why}"));
    let mut comparison = cluster::compare(&nodes, &mut drop).map_err(|why| failed(&why.id))?;
    Ok(comparison.logs.pop().ok_or_else(|| failed("no log"))?)
}

fn paint(copy: &mut [Look], offsets: Range<i64>, new: Look) {
    for (offset, look) in (0..).zip(copy) {
        if offsets.contains(&offset) {
            *look = new;
        }
    }
}

pub(super) fn frames(scene: &Scene, stage: &Stage) -> Result<Vec<Frame>, SimulationError> {
    let (log, sent) = (compare(scene)?, long_len(stage.records.len()));
    let mut ends: Vec<_> = log
        .nodes
        .iter()
        .map(|copy| copy.end_after_startup.unwrap_or(0))
        .collect();
    let tail = if scene.is_running() {
        Look::CACHED
    } else {
        Look::Absent
    };
    let mut now = Frame::default();
    for end in &ends {
        let mut copy = vec![tail; stage.records.len()];
        paint(&mut copy, 0..*end, Look::Stored);
        now.replicas.push(copy);
    }
    if scene.is_running() {
        now.deliveries = vec![consumers::fetch(stage, Stream::Pay, 0..sent)];
        now.caption = vec![Phrase::new(
            keys::ESSAY_NODES_RUNNING,
            facts! { sent = sent },
        )];
        return Ok(vec![now]);
    }
    let [shortest, longest] =
        [ends.iter().min(), ends.iter().max()].map(|end| end.map_or(0, |end| *end));
    let facts = facts! { shortest = shortest, longest = longest };
    now.caption = vec![Phrase::new(keys::ESSAY_NODES_STOPPED, facts)];
    let mut frames = vec![now.clone()];
    now.caption.clear();

    for copied in log
        .repair
        .copies
        .iter()
        .filter(|_| scene.is_on(Control::Equalized))
    {
        let offsets = &copied.offsets;
        if let Some((copy, end)) = now.replicas.iter_mut().zip(&mut ends).nth(copied.node) {
            paint(copy, offsets.clone(), Look::Rebuilt);
            *end = offsets.end.max(*end);
        }
        let [node, source] = [copied.node, copied.source].map(|index| index.saturating_add(1));
        let facts =
            facts! { node = node, source = source, n = offsets.end.abs_diff(offsets.start) };
        now.caption
            .push(Phrase::new(keys::ESSAY_NODES_COPIED, facts));
        frames.push(now.clone());
    }

    let node = usize_of(scene.value(Control::Leader).into());
    now.leader = node.checked_sub(1);
    if let Some(&end) = now.leader.and_then(|index| ends.get(index)) {
        now.caption.push(Phrase::new(
            keys::ESSAY_NODES_ELECTED,
            facts! { node = node, offset = end },
        ));
        frames.extend([now.clone(), follow_leader(now, stage, &ends, end)]);
    } else if let Some(last) = frames.last_mut() {
        last.caption
            .push(Phrase::new(keys::ESSAY_NODES_CHOOSE, facts! {}));
    }
    Ok(frames)
}

/// Lets each follower truncate or fetch until its log ends where the leader's does.
fn follow_leader(mut frame: Frame, stage: &Stage, ends: &[i64], leader_end: i64) -> Frame {
    for (copy, &end) in frame.replicas.iter_mut().zip(ends) {
        paint(copy, leader_end..end, Look::Truncated);
        paint(copy, end..leader_end, Look::Rebuilt);
    }
    let (sent, longest) = (
        long_len(stage.records.len()),
        ends.iter().copied().fold(0, i64::max),
    );
    let mut facts = facts! { n = sent.abs_diff(leader_end), absent = sent.abs_diff(longest) };
    facts.extend(unless_zero(
        facts! { truncated = longest.abs_diff(leader_end) },
    ));
    frame
        .caption
        .push(Phrase::new(keys::ESSAY_NODES_LOST, facts));
    frame.deliveries = vec![consumers::fetch(stage, Stream::Pay, 0..leader_end)];
    frame
}
