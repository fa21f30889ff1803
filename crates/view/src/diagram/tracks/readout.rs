//! The fate of a message in each row, as a fill and in words, and the table of a selection.

use super::{Subject, Track, Tracks};
use crate::browse::filter_terms::format_term;
use crate::common::broker_terms::broker_text;
use crate::diagram::damage::{self, DESTROYED};
use crate::diagram::log_row::MIN_LOSS_WIDTH;
use crate::diagram::paint::Paint;
use crate::diagram::{DiagramInput, DiagramTable};
use std::cmp::Reverse;
use storescope_bytes::decode::num::long_of;
use storescope_language::{keys, numbers};
use storescope_model::Location;
use storescope_model::contents::log_records::{
    LogRecord, LogSlice, LogWindow, MessageIdentity, TopicTotals,
};
use storescope_model::contents::loss_map::LossClass;
use storescope_model::facts;
use storescope_model::replay::lane::is_internal_topic;
use storescope_model::replay::map::StoreStateAtStep;
use storescope_model::replay::trace::LaneMove;
use storescope_model::result::losses::Slot;

const TRUNCATED: Paint = Paint::Loss(LossClass::Truncated);

/// A message this many pixels away from the pointer still counts as under it.
const REACH: f64 = 3.0;

/// The description of a point on the tracks.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Readout {
    pub lines: Vec<String>,
    /// The bytes of the message at the point.
    pub place: Option<Location>,
}

/// Returns the fill of a record in the log's own row.
pub(super) fn paint_in_log(tracks: &Tracks, record: &LogRecord) -> Paint {
    match record.loss {
        _ if tracks.is_filler(record) => Paint::Filler,
        Some(class) if tracks.is_final || !record.is_intact => Paint::Loss(class),
        _ => {
            let index = tracks
                .scanned
                .partition_point(|range| range.to <= record.from);
            let range = tracks.scanned.get(index).or(tracks.scanned.last());
            range.map_or(Paint::NotReached, |range| range.paint)
        }
    }
}

/// Returns the fill of a record in a row, or `None` if the row has nothing for it.
pub(super) fn paint_in_row(
    input: &DiagramInput<'_>,
    state: &StoreStateAtStep,
    tracks: &Tracks,
    row: &Track,
    record: &LogRecord,
) -> Option<Paint> {
    let message = record.message.as_ref();
    let lanes: Vec<usize> = match &row.subject {
        Subject::Log => return Some(paint_in_log(tracks, record)),
        Subject::Ranges | Subject::Markers => return None,
        Subject::KeyIndex => message?
            .is_indexed
            .then(|| input.data.index.lanes.clone())?,
        Subject::Queues(members) => {
            let topic = &message?.topic;
            let queue = format!("{topic}/{}", message?.slot.queue_number());
            let member = members
                .iter()
                .find(|member| member.name == *topic || member.name == queue)?;
            if tracks.is_final && record.loss.is_some() {
                return Some(paint_in_log(tracks, record));
            }
            let is_own = |lane: &usize| {
                state
                    .lanes
                    .get(*lane)
                    .is_some_and(|lane| lane.lane.name == queue)
            };
            member.lanes.iter().copied().filter(is_own).collect()
        }
    };
    // A queue ends after its last message, and an index file where its last message begins.
    let end = if matches!(row.subject, Subject::KeyIndex) {
        record.from
    } else {
        record.to
    };
    let paints = lanes.into_iter().filter_map(|lane| {
        let mut changes = state.lanes.get(lane)?.stretches.iter();
        Some(
            match changes
                .rfind(|change| change.from <= record.from && end <= change.to)?
                .how
            {
                _ if input.data.absent_lanes.contains(&lane) => Paint::Unknown,
                LaneMove::Read => Paint::Entries,
                LaneMove::Rebuilt => Paint::Rebuilt,
                LaneMove::Cut | LaneMove::Destroyed => TRUNCATED,
            },
        )
    });
    // A deleted index file does not matter if another one has the message.
    paints.max_by_key(|paint| !paint.is_loss())
}

/// Names a message, as in `Orders/3 #716`.
pub(super) fn message_name(input: &DiagramInput<'_>, message: &MessageIdentity) -> String {
    let topic = &message.topic;
    match message.slot {
        _ if topic.is_empty() => input.language.text(keys::LOSSES_UNKNOWN_TOPIC).to_owned(),
        Slot::Queue {
            queue_id,
            queue_offset,
        } => format!("{topic}/{queue_id} #{queue_offset}"),
        Slot::Partition { partition, offset } => format!("{topic}-{partition} #{offset}"),
    }
}

/// Describes the damage at an offset. Its lost messages are counted only in the final state.
pub(super) fn describe_damage(input: &DiagramInput<'_>, tracks: &Tracks, offset: i64) -> String {
    match damage::at(input, &tracks.request.slice.log, offset) {
        Some(range) if tracks.is_final => damage::describe(input, range),
        Some(range) => damage::name(input, range),
        None => input.state_name(DESTROYED).to_owned(),
    }
}

impl Tracks {
    fn is_filler(&self, record: &LogRecord) -> bool {
        (self.filled.iter()).any(|(from, to)| (*from..*to).contains(&record.from))
    }

    /// Returns the offsets whose records [`Self::describe`] needs for an x coordinate.
    pub fn slice_at(&self, x: f64) -> LogSlice {
        LogSlice {
            log: self.request.slice.log.clone(),
            from: self.offset_at(x),
            to: self.offset_at(x + REACH).saturating_add(1),
        }
    }

    /// Describes what the row at a point has there. `window` holds the records near the point, if
    /// they have been read.
    pub fn describe(
        &self,
        input: &DiagramInput<'_>,
        state: &StoreStateAtStep,
        window: Option<&LogWindow>,
        (x, y): (f64, f64),
    ) -> Readout {
        let nearest = |a: &&Track, b: &&Track| a.band.distance(y).total_cmp(&b.band.distance(y));
        let Some(row) = self.rows.iter().min_by(nearest) else {
            return Readout::default();
        };
        let offset = self.offset_at(x);
        let reach = if matches!(row.subject, Subject::Markers) {
            3.0 * REACH
        } else {
            REACH
        };
        let near = (self.offset_at(x - reach), self.offset_at(x + reach));
        let records = window.iter().flat_map(|window| &window.records);
        let found = records
            .filter(|record| record.from <= near.1 && record.to > near.0)
            .filter_map(|record| Some((record, paint_in_row(input, state, self, row, record)?)))
            .min_by_key(|(record, _)| {
                (
                    !(record.from..record.to).contains(&offset),
                    record.message.is_none(),
                    record.from.abs_diff(offset),
                )
            });
        // Damage is drawn wider than it is, and so covers intact messages too narrow to see.
        let is_drawn_singly =
            window.is_some_and(|window| window.request.slice == self.request.slice);
        let damaged = row.ranges.iter().find(|(range, _)| {
            let (left, width) = self
                .scale
                .pixel_extent(range.from, range.to, MIN_LOSS_WIDTH);
            range.paint == DESTROYED && (left..=left + width).contains(&(x - self.left))
        });
        if let Some((record, paint)) = found.filter(|_| is_drawn_singly || damaged.is_none()) {
            return self.describe_record(input, row, record, paint);
        }
        let at = damaged.map_or(offset, |(range, _)| range.from);
        let mut lines = vec![
            row.name.clone(),
            input.phrase(keys::READOUT_OFFSET, &facts! { offset = at }),
        ];
        let mut ranges = row.ranges.iter();
        match (&row.subject, damaged) {
            (Subject::Log, Some(_)) => lines.push(describe_damage(input, self, at)),
            (Subject::Markers, _) => lines.extend(
                ranges
                    .filter(|(range, _)| (near.0..=near.1).contains(&range.from))
                    .map(|(_, label)| label.clone()),
            ),
            (Subject::Queues(_) | Subject::KeyIndex, _) if is_drawn_singly => {
                lines.push(input.language.text(keys::READOUT_NOTHING).to_owned())
            }
            _ => lines.extend(
                damaged
                    .or_else(|| ranges.rfind(|(range, _)| (range.from..range.to).contains(&offset)))
                    .map(|(_, label)| label.clone()),
            ),
        }
        Readout { lines, place: None }
    }

    fn describe_record(
        &self,
        input: &DiagramInput<'_>,
        row: &Track,
        record: &LogRecord,
        paint: Paint,
    ) -> Readout {
        let name = match &record.message {
            Some(message) => {
                let name = message_name(input, message);
                match &message.key {
                    Some(key) => {
                        input.phrase(keys::READOUT_KEYED, &facts! { name = name, key = key })
                    }
                    None => name,
                }
            }
            None if record.is_intact => input.phrase(keys::TRACKS_NO_MESSAGE_RECORD, &facts! {}),
            None => row.name.clone(),
        };
        let place = match record.time_ms {
            Some(time) => input.phrase(
                keys::READOUT_OFFSET_AND_TIME,
                &facts! { offset = record.from, time = time },
            ),
            None => input.phrase(keys::READOUT_OFFSET, &facts! { offset = record.from }),
        };
        let fate = match (&row.subject, paint) {
            (_, DESTROYED) => describe_damage(input, self, record.from),
            (Subject::KeyIndex, TRUNCATED) => input.phrase(keys::READOUT_INDEX_LOST, &facts! {}),
            (_, paint) => input.phrase(&format!("readout.fate.{}", paint.id()), &facts! {}),
        };
        Readout {
            lines: vec![name, place, fate],
            place: record.place.clone(),
        }
    }
}

/// Returns the filter that lists or exports the messages that begin in a slice.
pub fn filter_text(slice: &LogSlice) -> String {
    let offsets = format!("{}..{}", slice.from, slice.to.saturating_sub(1));
    // A folder that the broker has set aside has a suffix after the partition's number.
    let name = slice
        .log
        .rsplit_once('.')
        .filter(|_| !slice.log.ends_with(|c: char| c.is_ascii_digit()));
    match name
        .map_or(slice.log.as_str(), |(name, _)| name)
        .rsplit_once('-')
    {
        Some((topic, number)) => format!(
            "{} partition:{number} offset:{offsets}",
            format_term("topic", topic)
        ),
        None => format!("at:{offsets}"),
    }
}

/// Returns the messages of a selection by topic: the user's topics first, and then by losses.
pub fn selection_table(input: &DiagramInput<'_>, topics: &[TopicTotals]) -> DiagramTable {
    let mut topics: Vec<_> = topics.iter().collect();
    topics.sort_by_cached_key(|totals| {
        (
            is_internal_topic(&totals.topic),
            Reverse((totals.lost, totals.intact)),
        )
    });
    let mut headings = vec![
        keys::DIAGRAM_COLUMN_TOPIC,
        keys::RANGE_COLUMN_MESSAGES,
        keys::RANGE_COLUMN_INTACT,
    ];
    // A startup that fails has no count of losses.
    headings.extend(input.outcome.losses.map(|_| keys::DIAGRAM_LOST));
    if topics.iter().any(|totals| totals.unconsumed.is_some()) {
        headings.push(keys::RANGE_COLUMN_UNCONSUMED);
    }
    let rows = topics.into_iter().map(|totals| {
        let count = |count| numbers::grouped(long_of(count));
        let unconsumed = totals.unconsumed.or((totals.lost == 0).then_some(0));
        let cells = [
            input.topic_name(&totals.topic),
            count(totals.intact.saturating_add(totals.destroyed)),
            count(totals.intact),
            count(totals.lost),
            unconsumed.map_or_else(
                || input.language.text(keys::RANGE_NO_GROUP).to_owned(),
                count,
            ),
        ];
        cells.into_iter().take(headings.len()).collect()
    });
    DiagramTable {
        rows: rows.collect(),
        headings: headings
            .iter()
            .map(|key| broker_text(input.outcome, key, input.language))
            .collect(),
    }
}
