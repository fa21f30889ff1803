//! Draws which messages of a real queue a group misses, in the shapes of the essays' figures.

use super::drawing::row;
use super::node::{Node, element};
use storescope_language::{Language, keys};
use storescope_model::contents::consumer_offsets::GroupProgress;
use storescope_model::facts;

/// Draws the queue of a lesson's group, or returns `None` unless that group resumes at or after its
/// committed offset. What becomes of the unread messages is hidden until the reader has answered.
pub fn real_queue(group: &GroupProgress, is_answered: bool, language: Language) -> Option<Node> {
    let (committed, end) = (group.consumer_offset?, group.broker_offset?);
    let resumes = group.next.offset.filter(|offset| *offset >= committed)?;
    let run = |from: i64, to: i64, look: &str, key| {
        let offsets = element("small", "").with_text(format!("{from}–{}", to.saturating_sub(1)));
        let count = language.sentence(key, &facts! { n = to.abs_diff(from) });
        (from < to).then(|| {
            element("span", &format!("cell of-pay look-{look}"))
                .with_child(offsets)
                .with_child(count)
        })
    };
    let consumed =
        || Node::default().with_child(run(0, committed, "trusted", keys::LESSON_QUEUE_CONSUMED));
    let resuming_at = |offset, name: &str| {
        let runs = consumed()
            .with_child(run(
                committed,
                offset,
                "rejected",
                keys::LESSON_QUEUE_MISSED,
            ))
            .with_child(run(offset, end, "stored", keys::LESSON_QUEUE_RECEIVED));
        row("runs", name, runs)
    };
    let rows = if !is_answered {
        vec![row(
            "runs",
            "",
            consumed().with_child(run(committed, end, "cached", keys::LESSON_QUEUE_UNREAD)),
        )]
    } else if group.is_clients_own {
        vec![
            resuming_at(resumes, language.text(keys::LESSON_QUEUE_WITH_FILE)),
            resuming_at(end, language.text(keys::LESSON_QUEUE_WITHOUT_FILE)),
        ]
    } else {
        vec![resuming_at(resumes, "")]
    };
    let name = language.sentence(
        keys::LESSON_QUEUE,
        &facts! { topic = &group.topic, group = &group.group },
    );
    Some(
        element("figure", "figure")
            .with_attribute("id", "lesson-queue")
            .with_child(element("p", "").with_child(name))
            .with_children(rows),
    )
}
