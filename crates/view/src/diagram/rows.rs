//! The diagram rows of topics and partitions: which are shown, which are collapsed into groups, and
//! how a topic's row is drawn.

use super::data::{DiagramData, TopicOrPartition};
use super::log_row::{LabelledRange, PaintedRange, RowGeometry, loss_ranges};
use super::paint::Paint;
use super::pin::{Pins, Site, SiteKind};
use super::svg::{
    Element, VerticalExtent, group, path, shorten_to_width, text, text_ending_at, text_width,
};
use super::{CollapsibleRowGroup, DiagramClickAction, DiagramInput, ExpandedRowGroups};
use crate::layout::lane_filter::QueueRowFilter;
use crate::layout::timeline;
use storescope_bytes::decode::num::long_of;
use storescope_language::{keys, numbers};
use storescope_model::contents::loss_map::{LossClass, LossRange, LossRanges};
use storescope_model::facts;
use storescope_model::replay::map::StoreStateAtStep;
use storescope_model::replay::trace::LaneMove;

/// The indentation in pixels of a row's label, relative to the heading above the rows.
pub(super) const INDENT: f64 = 8.0;
/// An expanded group shows at most this many rows. The table that accompanies the diagram lists all
/// of them.
const MAX_EXPANDED_ROWS: usize = 400;

/// Draws the heading of the column of lost messages, which ends at `right`.
pub(super) fn lost_column_heading(
    input: &DiagramInput<'_>,
    pins: Pins<'_>,
    right: f64,
    band: VerticalExtent,
) -> Element {
    let heading = input.language.text(if pins.has_uncertain_losses() {
        keys::DIAGRAM_UNCERTAIN
    } else {
        keys::DIAGRAM_LOST
    });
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
    /// `filtered` replaces the rows of `data`.
    pub(crate) fn rows_of(
        data: &'d DiagramData,
        filtered: Option<&'d [TopicOrPartition]>,
        expanded: ExpandedRowGroups,
        capacity: usize,
    ) -> Vec<Self> {
        let (user, internal) =
            filtered.map_or((&data.user[..], &data.internal[..]), |rows| (rows, &[]));
        Self::folding(user, internal, expanded, capacity)
    }

    /// Like [`Self::rows_of`], for these members.
    pub fn folding(
        user: &'d [TopicOrPartition],
        internal: &'d [TopicOrPartition],
        expanded: ExpandedRowGroups,
        capacity: usize,
    ) -> Vec<Self> {
        let row_for_member = |member| Self {
            members: std::slice::from_ref(member),
            group: None,
        };
        // If the rows do not all fit, the last row is used for the collapsed group. The group
        // therefore always has at least two members.
        let shown_count = if user.len() > capacity {
            capacity.saturating_sub(1)
        } else {
            user.len()
        };
        let (shown, overflow) = user.split_at(shown_count);
        let mut rows: Vec<Self> = shown.iter().map(row_for_member).collect();
        for (row_group, members) in [
            (CollapsibleRowGroup::More, overflow),
            (CollapsibleRowGroup::Internal, internal),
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

    /// Returns the row of the key index.
    pub fn of_index(data: &'d DiagramData) -> Self {
        Self {
            members: std::slice::from_ref(&data.index),
            group: None,
        }
    }

    /// Returns the row's topic or partition, or `None` if the row is a collapsed group.
    pub(crate) fn single_member(&self) -> Option<&'d TopicOrPartition> {
        match self.group {
            Some(_) => None,
            None => self.members.first(),
        }
    }

    /// Returns true if a site is in one of the row's topics or partitions.
    pub fn has(&self, site: &Site) -> bool {
        let name = match &site.kind {
            SiteKind::Row(name) => Some(name),
            SiteKind::Offset(_) | SiteKind::EarlierTruncation(_) => site.log.as_ref(),
            SiteKind::KeyIndex | SiteKind::Other => None,
        };
        name.is_some_and(|name| !name.is_empty() && self.members.iter().any(|it| it.name == *name))
    }

    /// Returns the name of the topic or partition, or the label of the collapsed group.
    pub fn name(&self, input: &DiagramInput<'_>) -> String {
        let key = match (self.single_member(), self.group) {
            (Some(member), _) => return input.topic_name(&member.name),
            (None, Some(CollapsibleRowGroup::Internal)) => keys::DIAGRAM_INTERNAL,
            (None, _) if self.members.iter().all(TopicOrPartition::is_queue) => {
                keys::MAP_MORE_QUEUES
            }
            (None, _) => keys::DIAGRAM_MORE,
        };
        input.phrase(key, &facts! { n = self.members.len() })
    }

    /// Draws the row's label in a column that is `column_width` pixels wide. A group's label is a
    /// button that expands or collapses it.
    pub(crate) fn draw_label(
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
            .on(DiagramClickAction::Toggle(row_group))
    }

    /// Draws the number of lost user messages, ending at `x`.
    pub(crate) fn lost_count_label(
        &self,
        pins: Pins<'_>,
        x: f64,
        band: VerticalExtent,
    ) -> Option<Element> {
        let (class, attribute) = if pins.has_uncertain_losses() {
            ("uncertain-count", "data-uncertain")
        } else {
            ("lost-count", "data-lost")
        };
        let least = |member: &TopicOrPartition| pins.least_loss_in(&member.name);
        let losses = self.members.iter().map(|it| it.lost.max(least(it)));
        let lost = losses.fold(0, u64::saturating_add);
        let is_lower_bound = self.members.iter().any(|member| least(member) > 0);
        let sign = if is_lower_bound { "≥" } else { "" };
        let count = || format!("{sign}{}", numbers::grouped(long_of(lost)));
        (lost > 0).then(|| {
            text_ending_at(class, x, band.baseline(), count()).with_attribute(attribute, lost)
        })
    }

    /// Like [`Self::draw_label`], but a topic or a partition can be opened, and a queue pinned.
    pub(crate) fn draw_button(
        &self,
        input: &DiagramInput<'_>,
        expanded: ExpandedRowGroups,
        filter: &QueueRowFilter,
        track: &RowGeometry,
    ) -> Element {
        let Some(member) = self.single_member() else {
            return self.draw_label(input, expanded, track.left, track.band);
        };
        let name = member.name.clone();
        let button = group(
            "pin",
            [label_text(
                "lane",
                &self.name(input),
                track.left,
                track.band,
            )],
        );
        if !member.is_queue() {
            return button
                .with_tooltip(&name)
                .on(DiagramClickAction::Open(name));
        }
        let is_pinned = filter.is_pinned(&name);
        let key = if is_pinned {
            keys::LANES_UNPIN
        } else {
            keys::LANES_PIN
        };
        button
            .with_tooltip(input.phrase(key, &facts! { name = &name }))
            .with_attribute("aria-pressed", is_pinned)
            .on(DiagramClickAction::Pin(name))
    }

    /// Returns the entries of the row's queues in `state`. Each range covers those before it.
    pub(crate) fn entry_ranges(
        &self,
        input: &DiagramInput<'_>,
        state: &StoreStateAtStep,
    ) -> Vec<LabelledRange> {
        let truncated = Paint::Loss(LossClass::Truncated);
        let layers = [
            (LaneMove::Rebuilt, Paint::Unknown, keys::LEGEND_UNKNOWN),
            (LaneMove::Read, Paint::Entries, keys::TRACKS_ENTRIES),
            (LaneMove::Destroyed, truncated, keys::MAP_DELETED),
            (LaneMove::Cut, truncated, keys::DIAGRAM_TRUNCATED),
            (LaneMove::Rebuilt, Paint::Rebuilt, keys::DIAGRAM_REBUILT),
        ];
        let ranges = layers.into_iter().filter_map(|(change, paint, key)| {
            let is_included =
                |lane: &usize| input.data.absent_lanes.contains(lane) == (paint == Paint::Unknown);
            let EntryRange { from, to, entries } = self.entry_range(state, change, &is_included)?;
            Some((
                PaintedRange { from, to, paint },
                input.phrase(key, &facts! { n = entries }),
            ))
        });
        ranges.collect()
    }

    /// Returns the lost messages of the row's topics. The Lost column has their number.
    pub(crate) fn lost_ranges(
        &self,
        input: &DiagramInput<'_>,
        track: &RowGeometry,
    ) -> Vec<LabelledRange> {
        let losses = self
            .members
            .iter()
            .filter_map(|member| input.data.losses.rows.get(&member.name));
        let mut ranges: Vec<_> = losses
            .flat_map(|losses| loss_ranges(input, losses))
            .collect();
        ranges.sort();
        let labelled = merge_touching_losses(ranges, track)
            .into_iter()
            .map(|(class, range)| {
                let paint = super::damage::paint_of_loss(input, class, (range.from, range.to));
                (
                    PaintedRange::new(range.from, range.to, paint),
                    input.state_name(paint).to_owned(),
                )
            });
        labelled.collect()
    }

    /// Sums up the entries of the row's queues that recovery has changed in one way.
    fn entry_range(
        &self,
        state: &StoreStateAtStep,
        change: LaneMove,
        is_included: &dyn Fn(&usize) -> bool,
    ) -> Option<EntryRange> {
        let lanes = self.members.iter().flat_map(|member| &member.lanes);
        let mut total = lanes
            .filter(|lane| is_included(lane))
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
    let y = band.baseline() - 8.0;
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
        } else {
            merged.push((class, range));
        }
    }
    merged
}

/// Returns the width that the names of the first `count` rows and of the shown `log` need.
pub(super) fn names_width(data: &DiagramData, count: usize, log: &str) -> f64 {
    let names = data.user.iter().take(count);
    let longest = names
        .map(|it| text_width(&it.name))
        .fold(text_width(log), f64::max);
    longest + 2.0 * INDENT + 1.0
}

/// Says how many queue entries recovery has rebuilt and truncated in `state`.
pub(super) fn queues_caption(input: &DiagramInput<'_>, state: &StoreStateAtStep) -> String {
    if input.ground.queues.is_empty() {
        return input.language.text(keys::MAP_QUEUES_NONE).to_owned();
    }
    if let Some(coverage) = &input.data.coverage {
        return input.phrase(keys::COVERAGE_QUEUES, &coverage.facts());
    }
    // The column of losses leaves out the broker's own records.
    let truncated = input.data.losses.log.classes.get(&LossClass::Truncated);
    let truncated_key = match truncated.is_some_and(LossRanges::has_internal_records) {
        true => keys::DIAGRAM_TRUNCATED_WITH_OWN,
        false => keys::DIAGRAM_TRUNCATED,
    };
    let counts = [
        (keys::DIAGRAM_REBUILT, state.of_queues.rebuilt),
        (truncated_key, state.of_queues.cut),
    ];
    let parts = counts.into_iter().filter(|(_, count)| *count > 0);
    let parts: Vec<_> = parts
        .map(|(key, count)| input.phrase(key, &facts! { n = count }))
        .collect();
    parts.join(" · ")
}
