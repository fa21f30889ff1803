//! Draws the copies of each log on the nodes of a cluster, from just before they differ.

use super::Diagram;
use super::chips::Chips;
use super::log_row::{PaintedRange, RowGeometry, paint_over, row_name};
use super::paint::Paint;
use super::pin::{RADIUS, numbered_disc, tone_among};
use super::rows::{centre_line, label_text};
use super::svg::{Element, VerticalExtent, group, text, text_ending_at, text_width};
use crate::Tone;
use crate::common::name_list::first_names;
use crate::common::scale::Scale;
use crate::common::store_state::StoreState;
use crate::compare::replicas::state_of_copy;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use storescope_advice::ClusterDiagnosis;
use storescope_advice::replicas::{ClusterCause, ClusterProblem};
use storescope_bytes::decode::num::long_of;
use storescope_language::{Language, keys, numbers};
use storescope_model::contents::loss_map::LossClass;
use storescope_model::contents::replicas::{ComparedLog, CopiedRange, ReplicaComparison};
use storescope_model::facts;
use storescope_model::result::advice::AdvisedAction;

/// The table beside the picture has the other logs.
const MAX_LOGS: usize = 3;
/// A chip names this many nodes or logs, and counts the rest.
const MAX_NAMES: usize = 3;
const LINE: f64 = 20.0;
const BAR_HEIGHT: f64 = 18.0;
/// The width of the column with the numbers of missing messages.
const COUNT_WIDTH: f64 = 56.0;

const PRESENT: Paint = Paint::Verified;
const COPIED: Paint = Paint::Rebuilt;
const MISSING: Paint = Paint::NotReached;
const TRUNCATED: Paint = Paint::Loss(LossClass::Truncated);
const FORKED: Paint = Paint::Loss(LossClass::Unreachable);
const NOWHERE: Paint = Paint::Loss(LossClass::Destroyed);

/// Draws the copies after a startup, and below them after the repair if one is advised.
pub(crate) fn draw(comparison: &ReplicaComparison, language: Language, width: f64) -> Diagram {
    let diagnosis = ClusterDiagnosis::new(comparison);
    let draw = |state| draw_logs(&diagnosis, state, language, width);
    let diagram = if diagnosis.action() == AdvisedAction::Repair {
        let states = [StoreState::Started, StoreState::Repaired];
        Diagram::stacked(states.map(|state| (language.text(state.title_at(false)), draw(state))))
    } else {
        draw(StoreState::Started)
    };
    with_legend(diagram, &diagnosis, language)
}

/// Draws the copies in one state. All states have the same axes.
pub fn draw_state(
    comparison: &ReplicaComparison,
    state: StoreState,
    language: Language,
    width: f64,
) -> Diagram {
    let diagnosis = ClusterDiagnosis::new(comparison);
    let diagram = draw_logs(&diagnosis, state, language, width);
    with_legend(diagram, &diagnosis, language)
}

/// Draws the logs that lose the most, or else the first ones, with the problems' pins.
fn draw_logs(
    diagnosis: &ClusterDiagnosis<'_>,
    state: StoreState,
    language: Language,
    width: f64,
) -> Diagram {
    let comparison = diagnosis.comparison;
    let mut picture = Picture {
        diagnosis,
        state,
        pinned: BTreeSet::new(),
        language,
        width,
        y: 0.0,
    };
    let shows_metadata = picture.diagnosis.risks_topics();
    let mut logs: Vec<_> = comparison
        .logs
        .iter()
        .filter(|log| shows_metadata || !log.metadata)
        .collect();
    let differing = logs.iter().filter(|log| is_affected(log)).count();
    logs.retain(|log| differing == 0 || is_affected(log));
    logs.sort_by_key(|log| {
        let repair = &log.repair;
        (
            !log.metadata,
            repair.is_internal,
            Reverse((repair.forked, repair.at_risk, repair.lost_tail)),
        )
    });
    let mut logs = logs.into_iter();
    let mut elements: Vec<_> = logs
        .by_ref()
        .take(MAX_LOGS)
        .filter_map(|log| picture.draw_log(log))
        .collect();
    if let n @ 1.. = differing.saturating_sub(MAX_LOGS) {
        let risk = picture.describe_risk(logs, keys::CLUSTER_PICTURE_AT_RISK);
        let facts = facts! { n = n, risk = risk.unwrap_or_default() };
        let more = match state {
            StoreState::Repaired => language.plain(keys::CLUSTER_PICTURE_MORE_REPAIRED, &facts),
            _ => language.plain(keys::CLUSTER_PICTURE_MORE, &facts),
        };
        elements.push(text(
            "count",
            0.0,
            picture.next_band(LINE, 0.0).baseline(),
            more,
        ));
    }
    elements.extend(picture.draw_unpinned());
    Diagram {
        width,
        height: picture.y,
        label: language.text(keys::DIAGRAM_REPLICAS).to_owned(),
        elements,
    }
}

fn with_legend(diagram: Diagram, diagnosis: &ClusterDiagnosis<'_>, language: Language) -> Diagram {
    diagram.with_legend_of(language, |paint| {
        language.text(match paint {
            COPIED if diagnosis.action() == AdvisedAction::Start => keys::CLUSTER_LEGEND_FETCHED,
            MISSING => keys::CLUSTER_LEGEND_MISSING,
            COPIED => keys::CLUSTER_LEGEND_COPIED,
            TRUNCATED => keys::CLUSTER_LEGEND_TRUNCATED,
            FORKED => keys::CLUSTER_LEGEND_FORKED,
            NOWHERE => keys::CLUSTER_LEGEND_NOWHERE,
            _ => keys::CLUSTER_LEGEND_PRESENT,
        })
    })
}

/// Returns the colour of a problem in its row and in the picture.
pub(crate) fn problem_tone(diagnosis: &ClusterDiagnosis<'_>, problem: &ClusterProblem<'_>) -> Tone {
    let own = |problem: &ClusterProblem<'_>| {
        let tone = if problem.is_serious() {
            Tone::Lost
        } else {
            Tone::Warn
        };
        (tone, problem.is_downtime())
    };
    tone_among(own(problem), diagnosis.problems.iter().map(own))
}

/// The metadata log is among the drawn logs only if it is at risk.
fn is_affected(log: &ComparedLog) -> bool {
    log.metadata
        || log.has_replica_needing_fix()
        || log.repair.lost_tail > 0
        || !log.repair.holes.is_empty()
}

/// Counts the messages of a log that only the repair saves.
fn count_at_risk(log: &ComparedLog) -> u64 {
    let repair = &log.repair;
    let counts = [
        repair.at_risk.unwrap_or(0),
        repair.forked,
        repair.after_hole,
    ];
    counts.into_iter().fold(0, u64::saturating_add)
}

struct Picture<'p> {
    diagnosis: &'p ClusterDiagnosis<'p>,
    state: StoreState,
    /// The numbers of the problems that have their pin.
    pinned: BTreeSet<usize>,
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

    fn names_width(&self) -> f64 {
        (self.width / 4.0).min(160.0)
    }

    /// Returns the key of the text that counts the messages at risk. It explains a count that
    /// exceeds what any copy lacks, because the picture has both numbers side by side.
    fn label_of_risk(&self, log: &ComparedLog) -> &'static str {
        let missing = log.nodes.iter().map(|copy| copy.missing).max();
        if missing.is_some_and(|missing| (1..count_at_risk(log)).contains(&missing)) {
            keys::CLUSTER_PICTURE_AT_RISK_TRUNCATED
        } else {
            keys::CLUSTER_PICTURE_AT_RISK
        }
    }

    /// Counts the user messages of `logs` that only the repair saves, and those that no node has,
    /// so that the picture adds up to the headline.
    fn describe_risk<'l>(
        &self,
        logs: impl IntoIterator<Item = &'l ComparedLog>,
        label: &str,
    ) -> Option<String> {
        let has_partitions = self.diagnosis.comparison.has_partitions;
        let (mut at_risk, mut nowhere) = (0u64, 0u64);
        for log in logs {
            let repair = &log.repair;
            if repair.is_internal || repair.refusal.is_some() {
                continue;
            }
            if self.state != StoreState::Repaired {
                at_risk = at_risk.saturating_add(count_at_risk(log));
            }
            // The offsets of a commit log count bytes.
            let holes = repair.holes.iter().filter(|_| has_partitions);
            let counts = holes.map(|hole| hole.end.abs_diff(hole.start));
            nowhere = counts
                .chain([repair.lost_tail])
                .fold(nowhere, u64::saturating_add);
        }
        let parts = [(label, at_risk), (keys::CLUSTER_PICTURE_NOWHERE, nowhere)];
        let parts = parts.into_iter().filter(|(_, n)| *n > 0);
        let parts =
            Vec::from_iter(parts.map(|(key, n)| self.language.plain(key, &facts! { n = n })));
        (!parts.is_empty()).then(|| parts.join(self.language.text(keys::HAPPENED_COMMA)))
    }

    /// Names the problems that no drawn log shows, such as those of a node's other files.
    fn draw_unpinned(&mut self) -> Vec<Element> {
        let problems = (1..).zip(&self.diagnosis.problems);
        let unpinned = problems.filter(|(number, _)| !self.pinned.contains(number));
        let unpinned = unpinned.map(|(number, it)| (number, self.tone_of(it), self.label_of(it)));
        let unpinned: Vec<_> = unpinned.collect();
        if unpinned.is_empty() || self.state == StoreState::Repaired {
            return Vec::new();
        }
        let labels = unpinned.iter().map(|(_, tone, label)| (*tone, &**label));
        let extent = (self.names_width(), self.width);
        let mut chips = Chips::new(labels, extent, self.y, self.language);
        self.y = chips.bottom;
        let pins = unpinned.iter().zip(chips.centres);
        let pins = pins.map(|((number, tone, _), centre)| numbered_disc(*number, *tone, centre));
        chips.elements.extend(pins);
        chips.elements
    }

    /// Says where a problem is. That of one node also has its cost, which no log shows.
    fn label_of(&self, problem: &ClusterProblem<'_>) -> String {
        let (language, all) = (self.language, &self.diagnosis.comparison.nodes);
        let nodes = problem.nodes.iter().filter_map(|node| all.get(*node));
        let names: Vec<_> = match problem.logs.as_slice() {
            [] => nodes.map(|node| &*node.name).collect(),
            logs => logs.iter().map(|log| &*log.name).collect(),
        };
        let place = first_names(names.iter().copied(), MAX_NAMES, language);
        let own = |problem: &str| {
            let facts = facts! { nodes = place.clone(), problem = problem.to_owned() };
            language.plain(keys::CLUSTER_OWN, &facts)
        };
        match problem.cause {
            _ if problem.is_downtime() => own(&language.plain(keys::HARM_RETENTION, &facts! {})),
            ClusterCause::Own(problem)
                if let Some(labels) = problem.labels.get(language.tag())
                    && let Some(cost) = labels.as_it_is.first()
                    && cost != language.text(keys::HARM_UNKNOWN) =>
            {
                own(cost)
            }
            ClusterCause::Absent => language.text(keys::CLUSTER_PICTURE_ABSENT).to_owned(),
            _ if names.is_empty() => language.text(keys::CLUSTER_PICTURE_ALL_NODES).to_owned(),
            _ => place,
        }
    }

    fn tone_of(&self, problem: &ClusterProblem<'_>) -> Tone {
        let is_cured = self.state == StoreState::Repaired && problem.lost.advised <= Some(0);
        if is_cured {
            Tone::Trusted
        } else {
            problem_tone(self.diagnosis, problem)
        }
    }

    fn draw_log(&mut self, log: &ComparedLog) -> Option<Element> {
        let copies: Vec<_> = (0..log.nodes.len())
            .filter_map(|node| Some((node, self.ranges_of(log, node)?)))
            .collect();
        let ranges = || copies.iter().flat_map(|(_, ranges)| ranges);
        let start = ranges().map(|range| range.from).min()?;
        let end = ranges().map(|range| range.to).max()?;
        let differences = ranges().map(|range| {
            if range.paint == PRESENT {
                range.to
            } else {
                range.from
            }
        });
        // The equal part takes a third of the axis at most.
        let from = differences
            .filter(|at| *at < end)
            .min()
            .map_or(start, |first| {
                first
                    .saturating_sub_unsigned(end.abs_diff(first).div_ceil(2))
                    .max(start)
            });
        let left = self.names_width();
        let scale = Scale::new(from, end, self.width - left - COUNT_WIDTH);
        let band = self.next_band(LINE, 0.0);
        let ellipsis = if from > start { "… " } else { "" };
        let ticks = [format!("{ellipsis}{from}"), end.to_string()];
        let mut elements = self.draw_heading(log, ticks, &RowGeometry { left, scale, band });
        for (node, ranges) in &copies {
            let band = self.next_band(BAR_HEIGHT, 4.0);
            let visible: Vec<_> = ranges
                .iter()
                .filter_map(|range| range.within(from, end))
                .collect();
            let row = RowGeometry { left, scale, band };
            let shown: Vec<_> = visible
                .iter()
                .filter_map(|range| self.in_state(log, *node, range))
                .collect();
            elements.extend(self.draw_copy(log, *node, &shown, &row));
            elements.extend(self.draw_pins(log, &visible, &row));
        }
        self.y += 6.0;
        Some(group("replica-log", elements).with_attribute("data-row", &log.name))
    }

    /// Returns true if the picture shows a copy after the repair has made it equal to the others.
    fn is_repaired(&self, log: &ComparedLog, node: usize) -> bool {
        self.state == StoreState::Repaired
            && log.repair.refusal.is_none()
            && !log.repair.unequal.contains(&node)
    }

    /// Returns a part of a copy as the state has it. A copy that gives up its fork then ends where
    /// the leader's does.
    fn in_state(
        &self,
        log: &ComparedLog,
        node: usize,
        range: &PaintedRange,
    ) -> Option<PaintedRange> {
        let paint = self.paint_in_state(log, node, range.paint);
        let end = match (range.paint, paint) {
            (FORKED, COPIED) => log.nodes.get(log.leader)?.end?.min(range.to),
            _ => range.to,
        };
        (range.from < end).then(|| PaintedRange::new(range.from, end, paint))
    }

    /// Returns how the state shows a part of a copy, which has the paint of what happens to it.
    fn paint_in_state(&self, log: &ComparedLog, node: usize, paint: Paint) -> Paint {
        let (repair, is_repaired) = (&log.repair, self.is_repaired(log, node));
        let is_fetched =
            self.state == StoreState::Started && self.diagnosis.action() == AdvisedAction::Start;
        let is_kept = is_repaired && repair.after_hole == 0 && !repair.fetching.contains(&node);
        match paint {
            COPIED if !is_repaired && !is_fetched => MISSING,
            TRUNCATED if is_kept || self.state == StoreState::OnDisk => PRESENT,
            FORKED if is_repaired && repair.loses_fork.contains(&node) => COPIED,
            paint => paint,
        }
    }

    /// Returns the parts of a copy. Of forked metadata logs, the one that the steps keep is intact.
    fn ranges_of(&self, log: &ComparedLog, node: usize) -> Option<Vec<PaintedRange>> {
        if log.metadata && self.diagnosis.comparison.wiped_voters.contains(&node) {
            let source = log.nodes.get(log.leader)?;
            return Some(vec![PaintedRange::new(source.start?, source.end?, COPIED)]);
        }
        let fork = self
            .diagnosis
            .comparison
            .metadata_forks_at
            .filter(|_| log.metadata);
        let Some(fork) = fork else {
            return repaired_ranges(log, node);
        };
        let copy = log.nodes.get(node)?;
        let (start, end) = copy.start.zip(copy.end)?;
        let mut ranges = vec![PaintedRange::new(start, end, PRESENT)];
        if self.diagnosis.only_node_with_topics() != Some(node) {
            paint_over(&mut ranges, PaintedRange::new(fork.max(start), end, FORKED));
        }
        Some(ranges)
    }

    fn draw_heading(
        &self,
        log: &ComparedLog,
        [first, last]: [String; 2],
        row: &RowGeometry,
    ) -> Vec<Element> {
        let (left, width, baseline) = (row.left, row.scale.width, row.band.baseline());
        let room = width - 2.0 * text_width(&first).max(text_width(&last));
        let mut elements = vec![
            row_name(&log.name, left, row.band),
            text("tick", left, baseline, first),
            text_ending_at("tick", left + width, baseline, last),
        ];
        let texts = [self.label_of_risk(log), keys::CLUSTER_PICTURE_AT_RISK];
        let mut risks = texts
            .into_iter()
            .filter_map(|key| self.describe_risk([log], key));
        if let Some(risk) = risks.find(|risk| text_width(risk) < room) {
            elements.push(text(
                "count",
                left + (width - text_width(&risk)) / 2.0,
                baseline,
                risk,
            ));
        }
        let is_repaired = self.state == StoreState::Repaired && log.repair.refusal.is_none();
        if !is_repaired && !log.metadata && log.nodes.iter().any(|copy| copy.missing > 0) {
            let label = self.language.text(keys::CLUSTER_PICTURE_LACKS);
            elements.push(text_ending_at("count", self.width, baseline, label));
        }
        elements
    }

    fn draw_copy(
        &self,
        log: &ComparedLog,
        node: usize,
        ranges: &[PaintedRange],
        row: &RowGeometry,
    ) -> Option<Element> {
        let nodes = &self.diagnosis.comparison.nodes;
        let (name, copy) = (&nodes.get(node)?.name, log.nodes.get(node)?);
        let baseline = row.band.baseline();
        let mut parts = vec![
            label_text("lane", name, row.left, row.band).with_tooltip(name),
            centre_line(row),
        ];
        parts.extend(ranges.iter().map(|range| row.draw_bar(range)));
        if log.metadata {
            // A metadata log is replaced as a whole, so what it lacks says nothing.
            return Some(group("queue", parts).with_attribute("data-node", name));
        }
        for range in ranges.iter().filter(|range| range.paint == COPIED) {
            let mut copies = log.repair.copies.iter();
            let is_own = |it: &&CopiedRange| it.node == node && it.offsets.contains(&range.from);
            let Some(copied) = copies.find(is_own) else {
                continue;
            };
            let facts = facts! { node = &nodes.get(copied.source)?.name };
            let label = self.language.plain(keys::CLUSTER_PICTURE_FROM, &facts);
            let (x, width) = row.x_and_width(range);
            if text_width(&label) + RADIUS < width {
                parts.push(text("on-bar on-rebuilt", x + RADIUS / 2.0, baseline, label));
            }
        }
        let key = if copy.missing > 0 && !self.is_repaired(log, node) {
            let count = numbers::grouped(long_of(copy.missing));
            parts.push(text_ending_at("", self.width, baseline, count));
            keys::DIAGRAM_COPY_LACKS
        } else {
            keys::DIAGRAM_COPY
        };
        let state = state_of_copy(log, node, self.language);
        let facts = facts! { state = state, end = copy.end?, missing = copy.missing };
        Some(
            group("queue", parts)
                .with_attribute("data-node", name)
                .with_tooltip(self.language.plain(key, &facts)),
        )
    }

    /// Pins each problem just before the first range that shows it.
    fn draw_pins(
        &mut self,
        log: &ComparedLog,
        ranges: &[PaintedRange],
        row: &RowGeometry,
    ) -> Vec<Element> {
        let mut pins = Vec::new();
        let mut taken: Vec<f64> = Vec::new();
        for (number, problem) in (1..).zip(&self.diagnosis.problems) {
            let shown = ranges.iter().filter(|range| shows(problem, log, range));
            let mut places = shown.map(|range| row.x_and_width(range).0 - RADIUS);
            if let Some(x) =
                places.find(|x| taken.iter().all(|other| (x - other).abs() > 2.0 * RADIUS))
                && self.pinned.insert(number)
            {
                pins.push(numbered_disc(
                    number,
                    self.tone_of(problem),
                    (x, row.band.y + BAR_HEIGHT / 2.0),
                ));
                taken.push(x);
            }
        }
        pins
    }
}

fn shows(problem: &ClusterProblem<'_>, log: &ComparedLog, range: &PaintedRange) -> bool {
    let is_hole = log
        .repair
        .holes
        .iter()
        .any(|hole| hole.contains(&range.from));
    let is_of_log = problem.logs.iter().any(|own| own.name == log.name);
    match (problem.cause, range.paint) {
        (ClusterCause::MetadataFork(_), FORKED)
        | (ClusterCause::WipedQuorum | ClusterCause::LostQuorum(_), COPIED) => log.metadata,
        (ClusterCause::Fork | ClusterCause::Refused(_), FORKED)
        | (ClusterCause::Incomplete | ClusterCause::Lagging, COPIED | TRUNCATED) => is_of_log,
        (ClusterCause::Holes, NOWHERE) => is_hole,
        (ClusterCause::LostTail, NOWHERE) => !is_hole,
        _ => false,
    }
}

/// Returns what the repair does with each part of a node's copy, or `None` if the node has none.
fn repaired_ranges(log: &ComparedLog, node: usize) -> Option<Vec<PaintedRange>> {
    let (copy, repair) = (log.nodes.get(node)?, &log.repair);
    let (start, end) = copy.start.zip(copy.end)?;
    let longest = log.nodes.iter().filter_map(|copy| copy.end).max()?;
    let mut ranges = Vec::new();
    let mut paint = |from, to, paint| paint_over(&mut ranges, PaintedRange::new(from, to, paint));
    paint(start, end, PRESENT);
    paint(
        copy.end_after_startup.unwrap_or(end).max(start),
        end,
        TRUNCATED,
    );
    for copied in repair
        .copies
        .iter()
        .filter(|copied| copied.node == node && repair.refusal.is_none())
    {
        paint(copied.offsets.start, copied.offsets.end, COPIED);
    }
    match &repair.fork {
        Some(fork) if repair.loses_fork.contains(&node) => paint(
            copy.forks_at.unwrap_or(fork.start),
            fork.end.min(end),
            FORKED,
        ),
        Some(_) => {}
        None => paint(copy.forks_at.unwrap_or(end), end, FORKED),
    }
    for hole in &repair.holes {
        paint(hole.start, hole.end, NOWHERE);
    }
    paint(
        longest,
        longest.saturating_add_unsigned(repair.lost_tail),
        NOWHERE,
    );
    Some(ranges)
}
