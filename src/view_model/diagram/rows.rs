//! The diagram rows of topics and partitions: which are shown, which are collapsed into groups, and
//! how a topic's row is drawn.

use super::data::{DiagramData, TopicOrPartition};
use super::log_row::{PaintedRange, RowGeometry, loss_ranges};
use super::paint::Paint;
use super::svg::{
    Element, VerticalExtent, group, path, shorten_to_width, text, text_ending_at, text_width,
};
use super::{CollapsibleRowGroup, DiagramClickAction, DiagramInput, ExpandedRowGroups};
use crate::contents::loss_map::LossClass;
use crate::decode::num::long_of;
use crate::facts;
use crate::language::numbers;
use crate::recovery::replay::map::StoreStateAtStep;
use crate::recovery::replay::trace::LaneMove;
use crate::view_model::common::broker_terms::broker_specific_text_key;
use crate::view_model::layout::timeline;

pub(super) const ROW_PITCH: f64 = 18.0;
pub(super) const BAR_HEIGHT: f64 = 10.0;
/// The indentation in pixels of a row's label, relative to the heading above the rows.
pub(super) const INDENT: f64 = 8.0;
/// An expanded group shows at most this many rows. The table that accompanies the diagram lists all
/// of them.
const MAX_EXPANDED_ROWS: usize = 400;

/// One row of a diagram. It shows one topic or partition, or the sum of a collapsed group of them
/// (a fold).
pub(super) struct DiagramRow<'d> {
    pub members: &'d [TopicOrPartition],
    pub fold: Option<CollapsibleRowGroup>,
}

impl<'d> DiagramRow<'d> {
    /// Returns the rows of a diagram that has space for `capacity` user topics or partitions. The
    /// others are collapsed into groups.
    pub fn visible_rows(
        data: &'d DiagramData,
        folds: ExpandedRowGroups,
        capacity: usize,
    ) -> Vec<Self> {
        let single = |member| Self {
            members: std::slice::from_ref(member),
            fold: None,
        };
        // If the rows do not all fit, the last row is used for the collapsed group. The group
        // therefore always has at least two members.
        let shown = if data.user.len() > capacity {
            capacity.saturating_sub(1)
        } else {
            data.user.len()
        };
        let (first, more) = data.user.split_at(shown);
        let mut rows: Vec<Self> = first.iter().map(single).collect();
        for (fold, members) in [
            (CollapsibleRowGroup::More, more),
            (CollapsibleRowGroup::Internal, &data.internal),
        ] {
            if !members.is_empty() {
                rows.push(Self {
                    members,
                    fold: Some(fold),
                });
            }
            if folds.is_open(fold) {
                rows.extend(members.iter().take(MAX_EXPANDED_ROWS).map(single));
            }
        }
        rows
    }

    /// Returns the row's topic or partition, or `None` if the row is a collapsed group.
    pub fn single_member(&self) -> Option<&'d TopicOrPartition> {
        self.members.first().filter(|_| self.fold.is_none())
    }

    /// Returns the name of the topic or partition, or the label of the collapsed group.
    pub fn name(&self, input: &DiagramInput<'_>) -> String {
        let key = match (self.single_member(), self.fold) {
            (Some(member), _) => return member.name.clone(),
            (None, Some(CollapsibleRowGroup::Internal)) => "diagram.internal",
            (None, _) => "diagram.more",
        };
        let key = broker_specific_text_key(input.outcome, key, input.language);
        input
            .language
            .plain(&key, &facts! { n = self.members.len() })
    }

    /// Draws the row's label in a column that is `capacity` pixels wide. A group's label is always
    /// a button. The label of a topic or partition is a button only if `can_open` is true.
    pub fn draw_label(
        &self,
        input: &DiagramInput<'_>,
        folds: ExpandedRowGroups,
        can_open: bool,
        capacity: f64,
        band: VerticalExtent,
    ) -> Element {
        let name = self.name(input);
        let label = |class: &str, content: &str| {
            text(
                class,
                INDENT,
                band.baseline(),
                shorten_to_width(content, capacity - 2.0 * INDENT),
            )
        };
        match self.fold {
            Some(fold) => {
                let is_open = folds.is_open(fold);
                let (x, y) = (INDENT - 8.0, band.y + 1.0);
                let arrow = if is_open {
                    path("", format_args!("M{x} {:.1}h7l-3.5 5z", y + 2.0))
                } else {
                    path("", format_args!("M{x} {y:.1}l5 4l-5 4z"))
                };
                let toggle = group("link fold", [arrow, label("", &name)])
                    .with_attribute("aria-expanded", is_open);
                toggle.on_activate(DiagramClickAction::Toggle(fold))
            }
            None if can_open => group("pin", [label("lane", &name)])
                .with_tooltip(&name)
                .on_activate(DiagramClickAction::Open(name)),
            None => label("lane", &name).with_tooltip(name),
        }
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

    /// Draws the queue entries of the row's topics in the state `now`, and also the lost messages
    /// if `with_losses` is true.
    pub fn topic_bars(
        &self,
        input: &DiagramInput<'_>,
        now: &StoreStateAtStep,
        track: &RowGeometry,
        with_losses: bool,
    ) -> Vec<Element> {
        let language = input.language;
        let line = path(
            "lane-line",
            format_args!(
                "M{} {:.1}h{:.1}",
                track.left,
                track.band.y + BAR_HEIGHT / 2.0,
                track.scale.width
            ),
        );
        let mut elements = vec![line];
        let name = self.name(input);
        for (how, span, entries) in self.entry_ranges_by_change(now) {
            let key = match how {
                LaneMove::Read => "map.lane.read",
                LaneMove::Rebuilt => "map.lane.rebuilt",
                LaneMove::Cut | LaneMove::Destroyed => "map.lane.cut",
            };
            if track.scale.overlaps(span.from, span.to) {
                let title = language.plain(key, &facts! { name = &name, entries = entries });
                elements.push(track.draw_bar(&span).with_tooltip(title));
            }
        }
        let rows = self.members.iter().filter(|_| with_losses);
        let rows = rows.filter_map(|member| input.data.losses.rows.get(&member.name));
        let mut ranges: Vec<_> = rows.flat_map(|row| loss_ranges(input, row)).collect();
        ranges.sort_unstable();
        // Ranges that would touch on the screen become one bar.
        ranges.dedup_by(|(next_class, next), (class, last)| {
            let is_touching = next_class == class && track.x(next.from) - track.x(last.to) < 2.0;
            if is_touching {
                last.to = last.to.max(next.to);
                last.messages = last.messages.saturating_add(next.messages);
            }
            is_touching
        });
        for (class, range) in ranges {
            let paint = Paint::Loss(class);
            let facts = facts! { name = &name, n = range.messages, state = language.text(paint.legend_text_key()) };
            let span = PaintedRange {
                from: range.from,
                to: range.to,
                paint,
            };
            elements.push(
                track
                    .draw_bar(&span)
                    .with_tooltip(language.plain("diagram.topic-loss", &facts)),
            );
        }
        elements
    }

    /// Returns the log range and the number of the entries that recovery has read, truncated and
    /// rebuilt.
    fn entry_ranges_by_change(&self, now: &StoreStateAtStep) -> Vec<(LaneMove, PaintedRange, i64)> {
        let end = timeline::process_offset(now).unwrap_or(0);
        let lanes = self.members.iter().flat_map(|member| &member.lanes);
        let lane_ranges = lanes
            .filter_map(|lane| now.lanes.get(*lane))
            .flat_map(|lane| &lane.stretches);
        let lane_ranges =
            lane_ranges.filter(|lane_range| lane_range.to >= 0 && lane_range.entries > 0);
        let truncated = Paint::Loss(LossClass::Truncated);
        let moves = [
            (LaneMove::Read, Paint::Entries),
            (LaneMove::Destroyed, truncated),
            (LaneMove::Cut, truncated),
            (LaneMove::Rebuilt, Paint::Rebuilt),
        ];
        let sum = |(how, paint): (LaneMove, Paint)| {
            let own = lane_ranges
                .clone()
                .filter(|lane_range| lane_range.how == how);
            let own = own.map(|lane_range| (lane_range.from, lane_range.to, lane_range.entries));
            let (from, to, entries) =
                own.reduce(|a, b| (a.0.min(b.0), a.1.max(b.1), a.2.saturating_add(b.2)))?;
            // Start the bar of truncated entries at processOffset, the end of the valid log. The
            // queue's last kept entry may point far earlier, but no entry that points before
            // processOffset is truncated.
            let from = if how == LaneMove::Cut {
                from.max(end).min(to)
            } else {
                from
            };
            Some((how, PaintedRange { from, to, paint }, entries))
        };
        moves.into_iter().filter_map(sum).collect()
    }
}

/// Returns a width for the column of names that fits the longest of them, within limits.
pub(super) fn names_width(input: &DiagramInput<'_>, rows: &[DiagramRow<'_>], width: f64) -> f64 {
    let longest = rows
        .iter()
        .map(|row| text_width(&row.name(input)))
        .fold(0.0, f64::max);
    (longest + 2.0 * INDENT + 1.0).max(124.0).min(width * 0.34)
}
