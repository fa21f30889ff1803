//! Draws the copies of each log on the nodes of a cluster, on an axis that they share.

use super::Diagram;
use super::log_row::{PaintedRange, RowGeometry, row_name};
use super::paint::Paint;
use super::rows::{centre_line, label_text};
use super::svg::{Element, VerticalExtent, group, shorten_to_width, text, text_ending_at};
use crate::contents::loss_map::LossClass;
use crate::contents::replicas::{ComparedLog, ReplicaComparison, ReplicaLogStatus};
use crate::facts;
use crate::language::{Language, keys};
use crate::view_model::common::scale::Scale;
use crate::view_model::compare::replicas::state_of_copy;

/// The table beside the picture has the other logs.
const MAX_LOGS: usize = 12;
const LINE: f64 = 20.0;
const BAR_HEIGHT: f64 = 16.0;

/// Draws the logs whose copies differ, or else the first ones.
pub fn draw(comparison: &ReplicaComparison, language: Language, width: f64) -> Diagram {
    let mut logs = Vec::from_iter(comparison.differing_logs());
    if logs.is_empty() {
        logs.extend(comparison.logs.iter().filter(|log| !log.metadata));
    }
    let mut picture = Picture {
        comparison,
        language,
        width,
        y: 0.0,
    };
    let logs = logs.into_iter().take(MAX_LOGS);
    let elements = logs.filter_map(|log| picture.draw_log(log)).collect();
    Diagram {
        width,
        height: picture.y,
        label: language.text(keys::DIAGRAM_REPLICAS).to_owned(),
        elements,
    }
}

struct Picture<'p> {
    comparison: &'p ReplicaComparison,
    language: Language,
    width: f64,
    y: f64,
}

impl Picture<'_> {
    fn next_band(&mut self, height: f64, gap: f64) -> VerticalExtent {
        let band = VerticalExtent { y: self.y, height };
        self.y += height + gap;
        band
    }

    fn draw_log(&mut self, log: &ComparedLog) -> Option<Element> {
        let from = log.nodes.iter().filter_map(|copy| copy.start).min()?;
        let to = log.nodes.iter().filter_map(|copy| copy.end).max()?;
        let left = (self.width / 4.0).min(160.0);
        let scale = Scale::new(from, to.max(from.saturating_add(1)), self.width - left);
        let heading = self.next_band(LINE, 2.0);
        let mut elements = vec![
            row_name(&log.name, left, heading),
            text("tick", left, heading.baseline(), from.to_string()),
            text_ending_at("tick", self.width, heading.baseline(), to.to_string()),
        ];
        for (index, (node, copy)) in self.comparison.nodes.iter().zip(&log.nodes).enumerate() {
            let Some((start, end)) = copy.start.zip(copy.end) else {
                continue;
            };
            let band = self.next_band(BAR_HEIGHT, 0.0);
            let row = RowGeometry { left, scale, band };
            let state = state_of_copy(log, index, self.language);
            let facts = facts! { state = state, end = end, missing = copy.missing };
            let key = match copy.missing {
                0 => keys::DIAGRAM_COPY,
                _ => keys::DIAGRAM_COPY_LACKS,
            };
            let caption = shorten_to_width(&self.language.plain(key, &facts), scale.width);
            let below = self.next_band(LINE, 0.0).baseline();
            let parts = [
                label_text("lane", &node.name, left, band).with_tooltip(&node.name),
                centre_line(&row),
                text("count", left, below, caption),
            ];
            let bars = ranges(copy, (start, end), to).into_iter();
            elements.push(
                group("queue", parts)
                    .with_attribute("data-node", &node.name)
                    .with_children(bars.map(|range| row.draw_bar(&range))),
            );
        }
        self.y += 8.0;
        Some(group("replica-log", elements).with_attribute("data-row", &log.name))
    }
}

/// Returns what a copy keeps, what its startup or the leader truncates, and what it lacks at its
/// end.
fn ranges(copy: &ReplicaLogStatus, (start, end): (i64, i64), longest: i64) -> Vec<PaintedRange> {
    let limits = [copy.end_after_startup, copy.forks_at]
        .into_iter()
        .flatten();
    let kept_to = limits.fold(end, i64::min).max(start);
    let lacking_to = if copy.missing > 0 { longest } else { end };
    let mut ranges = vec![
        PaintedRange::new(start, kept_to, Paint::Entries),
        PaintedRange::new(kept_to, end, Paint::Loss(LossClass::Truncated)),
        PaintedRange::new(end, lacking_to, Paint::Loss(LossClass::Destroyed)),
    ];
    ranges.retain(|range| range.from < range.to);
    ranges
}
