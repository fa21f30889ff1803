//! The diagram rows of topics and partitions: which are shown, which are collapsed into groups, and
//! how a topic's row is drawn.

use super::data::{DiagramData, TopicOrPartition};
use super::log_row::{PaintedRange, RowGeometry, loss_ranges};
use super::paint::Paint;
use super::svg::{
    Element, VerticalExtent, group, path, shorten_to_width, text, text_ending_at, text_width,
};
use super::{CollapsibleRowGroup, DiagramClickAction, DiagramInput, ExpandedRowGroups};
use crate::contents::loss_map::{LossClass, LossRange};
use crate::decode::num::long_of;
use crate::facts;
use crate::language::{keys, numbers};
use crate::recovery::replay::map::StoreStateAtStep;
use crate::recovery::replay::trace::LaneMove;
use crate::sort::StableSort;
use crate::view_model::common::broker_terms::broker_specific_text_key;
use crate::view_model::layout::timeline;

pub(super) const ROW_PITCH: f64 = 18.0;
pub(super) const BAR_HEIGHT: f64 = 10.0;
/// The indentation in pixels of a row's label, relative to the heading above the rows.
pub(super) const INDENT: f64 = 8.0;
/// An expanded group shows at most this many rows. The table that accompanies the diagram lists all
/// of them.
const MAX_EXPANDED_ROWS: usize = 400;

/// Draws the heading of the column of lost messages, which ends at `right`.
pub(super) fn lost_column_heading(
    input: &DiagramInput<'_>,
    right: f64,
    band: VerticalExtent,
) -> Element {
    let heading = input.language.text(keys::DIAGRAM_LOST);
    text_ending_at("count", right, band.baseline(), heading)
}

/// A number of queue entries, and the range of the log that they point to.
struct EntryRange {
    from: i64,
    to: i64,
    entries: i64,
}

impl EntryRange {
    fn merge(self, other: Self) -> Self {
        Self {
            from: self.from.min(other.from),
            to: self.to.max(other.to),
            entries: self.entries.saturating_add(other.entries),
        }
    }
}

/// One row of a diagram. It shows one topic or partition, or the sum of a collapsed group of them.
pub(super) struct DiagramRow<'d> {
    pub members: &'d [TopicOrPartition],
    pub group: Option<CollapsibleRowGroup>,
}

impl<'d> DiagramRow<'d> {
    /// Returns the rows of a diagram that has space for `capacity` user topics or partitions. The
    /// others form one group, and the internal ones another. An expanded group's row comes before
    /// the rows of its first [`MAX_EXPANDED_ROWS`] members.
    pub fn visible_rows(
        data: &'d DiagramData,
        expanded: ExpandedRowGroups,
        capacity: usize,
    ) -> Vec<Self> {
        let row_for_member = |member| Self {
            members: std::slice::from_ref(member),
            group: None,
        };
        // If the rows do not all fit, the last row is used for the collapsed group. The group
        // therefore always has at least two members.
        let shown_count = if data.user.len() > capacity {
            capacity.saturating_sub(1)
        } else {
            data.user.len()
        };
        let (shown, overflow) = data.user.split_at(shown_count);
        let mut rows: Vec<Self> = shown.iter().map(row_for_member).collect();
        for (row_group, members) in [
            (CollapsibleRowGroup::More, overflow),
            (CollapsibleRowGroup::Internal, &data.internal),
        ] {
            if !members.is_empty() {
                rows.push(Self {
                    members,
                    group: Some(row_group),
                });
            }
            if expanded.is_open(row_group) {
                rows.extend(members.iter().take(MAX_EXPANDED_ROWS).map(row_for_member));
            }
        }
        rows
    }

    /// Returns the row's topic or partition, or `None` if the row is a collapsed group.
    pub fn single_member(&self) -> Option<&'d TopicOrPartition> {
        match self.group {
            Some(_) => None,
            None => self.members.first(),
        }
    }

    /// Returns the name of the topic or partition, or the label of the collapsed group.
    pub fn name(&self, input: &DiagramInput<'_>) -> String {
        let key = match (self.single_member(), self.group) {
            (Some(member), _) => return member.name.clone(),
            (None, Some(CollapsibleRowGroup::Internal)) => keys::DIAGRAM_INTERNAL,
            (None, _) => keys::DIAGRAM_MORE,
        };
        let key = broker_specific_text_key(input.outcome, key, input.language);
        input
            .language
            .plain(&key, &facts! { n = self.members.len() })
    }

    /// Draws the row's label in a column that is `column_width` pixels wide. A group's label is a
    /// button that expands or collapses it.
    pub fn draw_label(
        &self,
        input: &DiagramInput<'_>,
        expanded: ExpandedRowGroups,
        column_width: f64,
        band: VerticalExtent,
    ) -> Element {
        let name = self.name(input);
        let Some(row_group) = self.group else {
            return label_text("lane", &name, column_width, band).with_tooltip(name);
        };
        let is_open = expanded.is_open(row_group);
        let label = label_text("", &name, column_width, band);
        group("link fold", [fold_arrow(is_open, band), label])
            .with_attribute("aria-expanded", is_open)
            .on_activate(DiagramClickAction::Toggle(row_group))
    }

    /// Like [`Self::draw_label`], but the label of a topic or partition is a button that opens it.
    pub fn draw_button(
        &self,
        input: &DiagramInput<'_>,
        expanded: ExpandedRowGroups,
        column_width: f64,
        band: VerticalExtent,
    ) -> Element {
        if self.group.is_some() {
            return self.draw_label(input, expanded, column_width, band);
        }
        let name = self.name(input);
        group("pin", [label_text("lane", &name, column_width, band)])
            .with_tooltip(&name)
            .on_activate(DiagramClickAction::Open(name))
    }

    /// Draws the number of lost user messages, ending at `x`.
    pub fn lost_count_label(&self, x: f64, band: VerticalExtent) -> Option<Element> {
        let lost = self
            .members
            .iter()
            .map(|member| member.lost)
            .fold(0, u64::saturating_add);
        let count = || numbers::grouped(long_of(lost).saturating_neg());
        (lost > 0).then(|| {
            text_ending_at("lost-count", x, band.baseline(), count())
                .with_attribute("data-lost", lost)
        })
    }

    /// Draws the row's centre line, and the queue entries of its topics in `state`.
    pub fn entry_bars(
        &self,
        input: &DiagramInput<'_>,
        state: &StoreStateAtStep,
        track: &RowGeometry,
    ) -> Vec<Element> {
        let mut elements = vec![centre_line(track)];
        let name = self.name(input);
        let truncated = Paint::Loss(LossClass::Truncated);
        // Each layer is drawn over the ones before it.
        let layers = [
            (LaneMove::Read, Paint::Entries, keys::MAP_LANE_READ),
            (LaneMove::Destroyed, truncated, keys::MAP_LANE_CUT),
            (LaneMove::Cut, truncated, keys::MAP_LANE_CUT),
            (LaneMove::Rebuilt, Paint::Rebuilt, keys::MAP_LANE_REBUILT),
        ];
        for (change, paint, key) in layers {
            if let Some(EntryRange { from, to, entries }) = self.entry_range(state, change)
                && track.scale.overlaps(from, to)
            {
                let title = input
                    .language
                    .plain(key, &facts! { name = &name, entries = entries });
                let bar = track.draw_bar(&PaintedRange { from, to, paint });
                elements.push(bar.with_tooltip(title));
            }
        }
        elements
    }

    /// Draws the lost messages of the row's topics.
    pub fn loss_bars(&self, input: &DiagramInput<'_>, track: &RowGeometry) -> Vec<Element> {
        let mut ranges: Vec<_> = self
            .members
            .iter()
            .filter_map(|member| input.data.losses.rows.get(&member.name))
            .flat_map(|losses| loss_ranges(input, losses))
            .collect();
        ranges.stable_sort();
        let name = self.name(input);
        let mut bars = Vec::new();
        for (class, LossRange { from, to, messages }) in merge_touching_losses(ranges, track) {
            let paint = Paint::Loss(class);
            let state = input.language.text(paint.legend_text_key());
            let facts = facts! { name = &name, n = messages, state = state };
            let bar = track.draw_bar(&PaintedRange { from, to, paint });
            bars.push(bar.with_tooltip(input.language.plain(keys::DIAGRAM_TOPIC_LOSS, &facts)));
        }
        bars
    }

    /// Sums up the entries of the row's queues that recovery has changed in one way.
    fn entry_range(&self, state: &StoreStateAtStep, change: LaneMove) -> Option<EntryRange> {
        let lanes = self.members.iter().flat_map(|member| &member.lanes);
        let mut total = lanes
            .filter_map(|lane| state.lanes.get(*lane))
            .flat_map(|lane| &lane.stretches)
            .filter(|range| range.how == change && range.to >= 0 && range.entries > 0)
            .map(|range| EntryRange {
                from: range.from,
                to: range.to,
                entries: range.entries,
            })
            .reduce(EntryRange::merge)?;
        // Start the bar of truncated entries at processOffset, the end of the valid log. The
        // queue's last kept entry may point far earlier, but no entry that points before
        // processOffset is truncated.
        if change == LaneMove::Cut {
            let log_end = timeline::process_offset(state).unwrap_or(0);
            total.from = total.from.max(log_end).min(total.to);
        }
        Some(total)
    }
}

/// Draws the horizontal line through the middle of a queue's or a topic's row.
pub(super) fn centre_line(track: &RowGeometry) -> Element {
    let middle = track.band.y + track.band.height / 2.0;
    let line = format!("M{} {middle:.1}h{:.1}", track.left, track.scale.width);
    path("lane-line", line)
}

/// Draws the triangle before a group's label. It points down if the group is open, or else right.
fn fold_arrow(is_open: bool, band: VerticalExtent) -> Element {
    let x = INDENT - 8.0;
    let y = band.y + 1.0;
    if is_open {
        path("", format_args!("M{x} {:.1}h7l-3.5 5z", y + 2.0))
    } else {
        path("", format_args!("M{x} {y:.1}l5 4l-5 4z"))
    }
}

/// Draws an indented label, shortened to fit its column.
pub(super) fn label_text(
    class: &str,
    label: &str,
    column_width: f64,
    band: VerticalExtent,
) -> Element {
    let shortened = shorten_to_width(label, column_width - 2.0 * INDENT);
    text(class, INDENT, band.baseline(), shortened)
}

/// Merges the ranges of one class that would touch on the screen. `ranges` must be sorted.
fn merge_touching_losses(
    ranges: Vec<(LossClass, LossRange)>,
    track: &RowGeometry,
) -> Vec<(LossClass, LossRange)> {
    const MIN_VISIBLE_GAP: f64 = 2.0;
    let mut merged: Vec<(LossClass, LossRange)> = Vec::new();
    for (class, range) in ranges {
        if let Some((last_class, last)) = merged.last_mut()
            && *last_class == class
            && track.x(range.from) - track.x(last.to) < MIN_VISIBLE_GAP
        {
            last.to = last.to.max(range.to);
            last.messages = last.messages.saturating_add(range.messages);
        } else {
            merged.push((class, range));
        }
    }
    merged
}

/// Returns a width for the column of names that fits the longest of them, within limits.
pub(super) fn names_width(input: &DiagramInput<'_>, rows: &[DiagramRow<'_>], width: f64) -> f64 {
    let longest = rows
        .iter()
        .map(|row| text_width(&row.name(input)))
        .fold(0.0, f64::max);
    (longest + 2.0 * INDENT + 1.0).max(124.0).min(width * 0.34)
}
