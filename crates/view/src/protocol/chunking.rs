//! Splits a recovery result into chunks for sending to the web page, and reassembles it.

use super::OutcomeDetail;
use serde::{Deserialize, Serialize};
use std::mem::take;
use storescope_model::replay::map::{Lane, MapFile};
use storescope_model::replay::trace::Mark;
use storescope_model::result::outcome::{BeforeAfter, FileFate};
use storescope_model::result::partition::PartitionFate;
use storescope_model::{Finding, Outcome, Step, Trace};

/// The maximum number of list items in one [`OutcomeChunk`].
pub const CHUNK_ITEMS: usize = 1000;

/// One chunk of a recovery result on its way to the page: the result without its lists, or up to
/// [`CHUNK_ITEMS`] items of one list.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum OutcomeChunk {
    Head(Box<Outcome>),
    /// The final lengths of the two longest lists. The receiver reserves capacity for them, because
    /// reallocating would block the page.
    Room {
        steps: usize,
        files: usize,
    },
    /// Recovery steps without the broker's log lines. Those lines make up most of a step's size,
    /// and no view shows them.
    Steps(Vec<Step>),
    Files(Vec<FileFate>),
    Partitions(Vec<PartitionFate>),
    Marks(Vec<(Mark, BeforeAfter)>),
    Findings(Vec<Finding>),
    MapFiles(Vec<MapFile>),
    Lanes(Vec<Lane>),
    Clock(Vec<(i64, i64)>),
}

impl OutcomeChunk {
    /// Sends a recovery result in chunks. The result without its lists ([`Self::Head`]) comes
    /// first, and the data for the store diagram comes before the recovery steps. The steps are
    /// sent without the broker's log lines.
    pub fn split(outcome: &Outcome, send: &mut dyn FnMut(OutcomeChunk)) {
        let mut head = outcome.clone();
        let trace = take(&mut head.trace);
        let files = take(&mut head.files);
        let partitions = take(&mut head.partitions);
        let findings = take(&mut head.findings);
        let map = take(&mut head.map);
        let marks = take(&mut head.marks);
        head.map.dirty = map.dirty;
        send(OutcomeChunk::Head(Box::new(head)));
        send(OutcomeChunk::Room {
            steps: trace.steps.len(),
            files: files.len(),
        });
        send_in_chunks(partitions, OutcomeChunk::Partitions, send);
        send_in_chunks(marks, OutcomeChunk::Marks, send);
        send_in_chunks(findings, OutcomeChunk::Findings, send);
        send_in_chunks(map.files, OutcomeChunk::MapFiles, send);
        send_in_chunks(map.lanes, OutcomeChunk::Lanes, send);
        send_in_chunks(map.clock, OutcomeChunk::Clock, send);
        send_in_chunks(files.iter().cloned(), OutcomeChunk::Files, send);

        for steps in Trace::split_into_chunks(&trace.steps, CHUNK_ITEMS) {
            send(OutcomeChunk::Steps(
                steps.iter().map(without_log_lines).collect(),
            ));
        }
    }

    /// Returns the lowest [`OutcomeDetail`] level at which a worker needs this chunk of the
    /// recovery result.
    pub fn detail_level(&self) -> OutcomeDetail {
        match self {
            Self::Room { .. } | Self::Steps(_) | Self::Files(_) => OutcomeDetail::All,
            _ => OutcomeDetail::Outline,
        }
    }

    /// Adds this chunk to the recovery result that is being reassembled. Chunks must be added in
    /// the order in which they were sent.
    pub fn merge_into(self, outcome: &mut Option<Outcome>) {
        match (self, outcome) {
            (Self::Head(head), outcome) => *outcome = Some(*head),
            (_, None) => {}
            (Self::Room { steps, files }, Some(outcome)) => {
                outcome.steps_mut().reserve_exact(steps);
                outcome.files_mut().reserve_exact(files);
            }
            (Self::Steps(part), Some(outcome)) => outcome.steps_mut().extend(part),
            (Self::Files(part), Some(outcome)) => outcome.files_mut().extend(part),
            (Self::Partitions(part), Some(outcome)) => outcome.partitions.extend(part),
            (Self::Marks(part), Some(outcome)) => outcome.marks.extend(part),
            (Self::Findings(part), Some(outcome)) => outcome.findings.extend(part),
            (Self::MapFiles(part), Some(outcome)) => outcome.map.files.extend(part),
            (Self::Lanes(part), Some(outcome)) => outcome.map.lanes.extend(part),
            (Self::Clock(part), Some(outcome)) => outcome.map.clock.extend(part),
        }
    }
}

/// Copies a step without the broker's log lines.
fn without_log_lines(step: &Step) -> Step {
    Step {
        rule: step.rule.clone(),
        place: step.place.clone(),
        facts: step.facts.clone(),
        tally: step.tally.clone(),
        changes: step.changes.clone(),
        log: Vec::new(),
        ..*step
    }
}

fn send_in_chunks<T>(
    list: impl IntoIterator<Item = T>,
    part: fn(Vec<T>) -> OutcomeChunk,
    send: &mut dyn FnMut(OutcomeChunk),
) {
    let mut rest = list.into_iter().peekable();
    while rest.peek().is_some() {
        send(part(rest.by_ref().take(CHUNK_ITEMS).collect()));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture;

    #[test]
    fn a_chunked_outcome_is_reassembled_unchanged() {
        let original = fixture::crashed_outcome();
        let mut parts = Vec::new();
        OutcomeChunk::split(&original, &mut |part| parts.push(part));
        let mut received = None;
        for part in parts {
            let sent = serde_json::to_string(&part).unwrap();
            serde_json::from_str::<OutcomeChunk>(&sent)
                .unwrap()
                .merge_into(&mut received);
        }
        assert_eq!(received, Some(original));
    }

    #[test]
    fn a_long_list_is_split_into_chunks_of_the_maximum_size() {
        let mut parts = Vec::new();
        let list: Vec<(i64, i64)> = (0..2500).map(|at| (at, at)).collect();
        send_in_chunks(list, OutcomeChunk::Clock, &mut |part| parts.push(part));
        let lengths: Vec<usize> = parts
            .iter()
            .map(|part| {
                if let OutcomeChunk::Clock(part) = part {
                    part.len()
                } else {
                    0
                }
            })
            .collect();
        assert_eq!(lengths, [1000, 1000, 500]);
    }
}
