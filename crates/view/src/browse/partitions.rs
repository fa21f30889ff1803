//! The partition list of a Kafka store: the counts by verdict, the user's filter, and the text and
//! drawing of each row.
//!
//! A filter is one line, so that it fits in a URL: `orders verdict:cut verdict:rebuilt`. Plain
//! words filter by name. If there are several verdicts, a partition must have one of them.

use crate::common::scale::Scale;
use crate::common::steps;
use crate::{Bar, Tone};
use std::collections::BTreeSet;
use std::fmt;
use storescope_bytes::decode::num::long_len;
use storescope_bytes::store::StorePath;
use storescope_language::{Language, Sentence, keys, numbers};
use storescope_model::facts;
use storescope_model::replay::rule::StepKind;
use storescope_model::result::outcome::BeforeAfter;
use storescope_model::result::partition::{PartitionFate, PartitionVerdict};
use storescope_model::{Facts, Outcome};

/// Returns the colour of a partition's verdict.
pub fn tone(verdict: PartitionVerdict) -> Tone {
    match verdict {
        PartitionVerdict::Fails | PartitionVerdict::Offline | PartitionVerdict::Cut => Tone::Lost,
        PartitionVerdict::Rebuilt => Tone::Rebuilt,
        PartitionVerdict::NotLoaded => Tone::Unread,
        PartitionVerdict::Kept => Tone::Verified,
        PartitionVerdict::NotRead => Tone::Trusted,
        PartitionVerdict::ToDelete => Tone::Blank,
    }
}

/// Returns a short label for a partition's verdict.
pub fn verdict_label(verdict: PartitionVerdict, language: Language) -> String {
    language.plain(&format!("partition.{}", verdict.as_str()), &Facts::new())
}

/// Counts the partitions with each verdict, worst first. Verdicts that do not occur are left out.
pub fn counts_by_verdict(partitions: &[PartitionFate]) -> Vec<(PartitionVerdict, usize)> {
    let of = |verdict| partitions.iter().filter(move |one| one.verdict == verdict);
    PartitionVerdict::ALL
        .into_iter()
        .map(|verdict| (verdict, of(verdict).count()))
        .filter(|(_, count)| *count > 0)
        .collect()
}

/// Describes what recovery does to a partition.
pub fn sentence(partition: &PartitionFate, language: Language) -> Sentence {
    const UNKNOWN_OFFSET: i64 = -1;
    // The texts of all verdicts share one set of values.
    let facts = facts! {
        cut = partition.cut_bytes(),
        records = partition.cut_readable.messages.unwrap_or(0),
        indexes = partition.indexes_rebuilt,
        bytes = partition.bytes,
        walked = partition.walked_bytes,
        start = partition.log_start.after.unwrap_or(UNKNOWN_OFFSET),
        before = partition.log_end.before.unwrap_or(UNKNOWN_OFFSET),
        end = partition.log_end.after.unwrap_or(UNKNOWN_OFFSET),
        step = partition.steps.map_or(0, |(_, last)| i64::from(last)),
    };
    language.sentence(description_key(partition), &facts)
}

/// Returns the key of the text that describes a partition's verdict.
fn description_key(partition: &PartitionFate) -> &'static str {
    // `None` sorts first, so a log end that is known only before recovery counts as decreasing.
    let log_end_decreases = partition.log_end.before > partition.log_end.after;
    match partition.verdict {
        PartitionVerdict::Cut if log_end_decreases => keys::PARTITION_CUT_BACK,
        PartitionVerdict::Cut if partition.cut_readable.bytes > 0 => keys::PARTITION_CUT_INSIDE,
        PartitionVerdict::Cut => keys::PARTITION_CUT_TORN,
        PartitionVerdict::Fails => keys::PARTITION_FAILS_WHAT,
        PartitionVerdict::Offline => keys::PARTITION_OFFLINE_WHAT,
        PartitionVerdict::Rebuilt => keys::PARTITION_REBUILT_WHAT,
        PartitionVerdict::NotLoaded => keys::PARTITION_NOT_LOADED_WHAT,
        PartitionVerdict::Kept => keys::PARTITION_KEPT_WHAT,
        PartitionVerdict::NotRead => keys::PARTITION_NOT_READ_WHAT,
        PartitionVerdict::ToDelete => keys::PARTITION_TO_DELETE_WHAT,
    }
}

/// Returns the number of the recovery step that decides what happens to a partition. For a
/// truncated partition, this is the failed check, or else the truncation itself. For a rebuilt
/// partition, this is the decision to rebuild. For any other, this is its last step.
pub fn deciding_step(outcome: &Outcome, partition: &PartitionFate) -> Option<u32> {
    let (first, last) = partition.steps?;
    let mut own = (first..=last).filter_map(|number| steps::step(&outcome.trace, number));
    let found = match partition.verdict {
        PartitionVerdict::Cut => Some(partition.truncating_step(&outcome.trace)?),
        PartitionVerdict::Rebuilt => own.find(|step| step.kind == StepKind::Choice),
        _ => None,
    };
    Some(found.map_or(last, |step| step.number))
}

/// The layout of a partition's segments on its own axis of record offsets.
#[derive(Clone, Debug, PartialEq)]
pub struct PartitionDrawing {
    pub bars: Vec<Bar>,
    pub ticks: Vec<OffsetMarker>,
}

/// A named offset on a partition's axis, such as the high watermark.
#[derive(Clone, Debug, PartialEq)]
pub struct OffsetMarker {
    pub name: &'static str,
    pub moved: BeforeAfter,
    /// The x coordinate of the offset after recovery, or of the offset before recovery if recovery
    /// does not reach the partition.
    pub x: Option<f64>,
}

/// A segment file of a partition.
struct Segment<'o> {
    base_offset: i64,
    file_name: &'o str,
}

/// Lays out a partition's segments and offsets. The base offset of each segment comes from its file
/// name.
pub fn drawing(outcome: &Outcome, partition: &PartitionFate, width: f64) -> PartitionDrawing {
    let segments = segments_of(outcome, partition);
    let named_offsets = [
        ("logStartOffset", partition.log_start),
        ("recoveryPoint", partition.recovery_point),
        ("highWatermark", partition.high_watermark),
        ("logEndOffset", partition.log_end),
    ];
    // The axis runs from the first segment to the highest offset before or after recovery.
    let axis_start = segments.first().map_or(0, |segment| segment.base_offset);
    let axis_end = named_offsets
        .iter()
        .flat_map(|(_, offsets)| [offsets.before, offsets.after])
        .flatten()
        .chain(segments.iter().map(|segment| segment.base_offset))
        .fold(axis_start, i64::max);
    let scale = Scale::new(axis_start, axis_end, width);

    let log_end = partition.log_end;
    let stored_end = log_end.before.unwrap_or(axis_end);
    let mut bars = segment_bars(partition, &segments, stored_end, &scale);
    // The truncated offsets are drawn over their segments, as a bar without a file name.
    if let (Some(before), Some(after)) = (log_end.before, log_end.after)
        && after < before
    {
        bars.push(segment_bar(&scale, (after, before), Tone::Lost, ""));
    }

    let ticks = named_offsets.map(|(name, moved)| OffsetMarker {
        name,
        moved,
        x: moved.after.or(moved.before).map(|offset| scale.x(offset)),
    });
    PartitionDrawing {
        bars,
        ticks: ticks.into(),
    }
}

/// Returns a bar for each segment. Each segment ends where the next one begins, and the last one
/// at `log_end`.
fn segment_bars(
    partition: &PartitionFate,
    segments: &[Segment<'_>],
    log_end: i64,
    scale: &Scale,
) -> Vec<Bar> {
    let next_bases = segments.iter().skip(1).map(|segment| segment.base_offset);
    let mut bars = Vec::new();
    for (segment, end) in segments.iter().zip(next_bases.chain([log_end])) {
        let tone = segment_tone(partition, end);
        let offsets = (segment.base_offset, end);
        bars.push(segment_bar(scale, offsets, tone, segment.file_name));
    }
    bars
}

fn segments_of<'o>(outcome: &'o Outcome, partition: &PartitionFate) -> Vec<Segment<'o>> {
    let base_offset = |path: &StorePath| path.name().split('.').next()?.parse::<i64>().ok();
    outcome
        .map
        .files
        .iter()
        .filter(|file| file.path.parent().as_str() == partition.name)
        .filter_map(|file| {
            Some(Segment {
                base_offset: base_offset(&file.path)?,
                file_name: file.path.name(),
            })
        })
        .collect()
}

/// Returns the colour of a segment. Recovery trusts a segment that ends by the recovery point.
fn segment_tone(partition: &PartitionFate, end_offset: i64) -> Tone {
    let recovery_point = partition.recovery_point.before.unwrap_or(i64::MIN);
    match partition.verdict {
        PartitionVerdict::Fails | PartitionVerdict::Offline | PartitionVerdict::NotLoaded => {
            Tone::Unread
        }
        PartitionVerdict::NotRead | PartitionVerdict::ToDelete => Tone::Trusted,
        _ if end_offset <= recovery_point => Tone::Trusted,
        _ => Tone::Verified,
    }
}

fn segment_bar(scale: &Scale, (from, to): (i64, i64), tone: Tone, name: &str) -> Bar {
    let (x, width) = scale.pixel_extent(from, to, 2.0);
    let from = numbers::offset(from);
    let to = numbers::offset(to);
    Bar {
        x,
        width,
        tone,
        title: format!("{name} {from} – {to}").trim_start().to_owned(),
    }
}

/// Returns the partition list as text: a line for each verdict, then the worst partitions.
pub fn lines(partitions: &[PartitionFate], language: Language) -> Vec<String> {
    const MAX_LISTED: usize = 10;
    let mut lines = vec![language.plain(
        keys::PARTITIONS_COUNT,
        &facts! { n = long_len(partitions.len()) },
    )];
    for (verdict, count) in counts_by_verdict(partitions) {
        let count = numbers::grouped(long_len(count));
        lines.push(format!("{count:>16}  {}", verdict_label(verdict, language)));
    }
    for partition in partitions.iter().take(MAX_LISTED) {
        let what = sentence(partition, language);
        lines.push(format!("{:>16}  {what}", partition.name));
    }
    if let Some(more) = partitions
        .len()
        .checked_sub(MAX_LISTED)
        .filter(|more| *more > 0)
    {
        lines.push(language.plain(keys::PARTITIONS_MORE, &facts! { n = long_len(more) }));
    }
    lines
}

/// The user's filter for the partition list.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PartitionFilter {
    pub words: Vec<String>,
    pub verdicts: BTreeSet<PartitionVerdict>,
}

impl PartitionFilter {
    /// Parses the one-line form, which `Display` writes.
    pub fn parse(line: &str) -> Self {
        let mut choice = Self::default();
        for word in line.split_whitespace() {
            let named = |name: &str| {
                PartitionVerdict::ALL
                    .into_iter()
                    .find(|one| one.as_str() == name)
            };
            match word.strip_prefix("verdict:").and_then(named) {
                Some(verdict) => {
                    choice.verdicts.insert(verdict);
                }
                None => choice.words.push(word.to_owned()),
            }
        }
        choice
    }

    /// Adds a verdict to the filter, or removes it if it is there.
    pub fn toggle(&mut self, verdict: PartitionVerdict) {
        if !self.verdicts.remove(&verdict) {
            self.verdicts.insert(verdict);
        }
    }

    /// Returns true if a partition passes the filter.
    pub fn matches(&self, partition: &PartitionFate) -> bool {
        let name = partition.name.to_lowercase();
        let mut words = self.words.iter();
        words.all(|word| name.contains(&word.to_lowercase()))
            && (self.verdicts.is_empty() || self.verdicts.contains(&partition.verdict))
    }
}

impl fmt::Display for PartitionFilter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let verdicts = self.verdicts.iter();
        let verdicts = verdicts.map(|verdict| format!("verdict:{}", verdict.as_str()));
        let words: Vec<String> = self.words.iter().cloned().chain(verdicts).collect();
        f.write_str(&words.join(" "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use storescope_model::result::outcome::Amount;
    use storescope_model::result::partition::sort_worst_first;

    fn partition(name: &str, verdict: PartitionVerdict, cut: u64) -> PartitionFate {
        PartitionFate {
            name: name.to_owned(),
            verdict,
            rule: None,
            bytes: 1000,
            walked_bytes: 1000,
            cut_readable: Amount::new(cut, cut / 10),
            cut_unreadable: Amount::NONE,
            cut_zeros: 0,
            indexes_rebuilt: 0,
            segments: BeforeAfter::default(),
            log_start: BeforeAfter::default(),
            high_watermark: BeforeAfter::default(),
            recovery_point: BeforeAfter::default(),
            log_end: BeforeAfter {
                before: Some(100),
                after: Some(100 - i64::try_from(cut / 10).unwrap()),
            },
            steps: Some((1, 9)),
        }
    }

    fn example_partitions() -> Vec<PartitionFate> {
        let mut some = vec![
            partition("orders-0", PartitionVerdict::Kept, 0),
            partition("pay-1", PartitionVerdict::Cut, 20),
            partition("orders-1", PartitionVerdict::Cut, 500),
            partition("pay-0", PartitionVerdict::Fails, 0),
        ];
        sort_worst_first(&mut some);
        some
    }

    #[test]
    fn failures_come_first_and_then_the_largest_truncations() {
        let names: Vec<String> = example_partitions()
            .into_iter()
            .map(|one| one.name)
            .collect();
        assert_eq!(names, ["pay-0", "orders-1", "pay-1", "orders-0"]);
        let kinds = [
            (PartitionVerdict::Fails, 1),
            (PartitionVerdict::Cut, 2),
            (PartitionVerdict::Kept, 1),
        ];
        assert_eq!(counts_by_verdict(&example_partitions()), kinds);
    }

    #[test]
    fn a_filter_round_trips_and_selects_partitions() {
        for line in ["", "orders", "a b verdict:fails verdict:cut"] {
            assert_eq!(PartitionFilter::parse(line).to_string(), line);
        }
        let chosen = |line| {
            let choice = PartitionFilter::parse(line);
            let some = example_partitions()
                .into_iter()
                .filter(|one| choice.matches(one));
            some.map(|one| one.name).collect::<Vec<_>>()
        };
        assert_eq!(chosen("PAY"), ["pay-0", "pay-1"]);
        assert_eq!(chosen("verdict:cut"), ["orders-1", "pay-1"]);
        assert_eq!(chosen("pay verdict:cut verdict:kept"), ["pay-1"]);
    }

    #[test]
    fn the_text_has_a_line_for_each_verdict_and_the_worst_first() {
        let lines = lines(&example_partitions(), Language::English);
        assert!(
            lines[1].ends_with(Language::English.text("partition.fails"))
                && lines[2].contains(" 2  ")
        );
        assert!(lines[4].trim_start().starts_with("pay-0 "), "{lines:?}");
        assert!(lines[5].contains("100 → 50"), "{lines:?}");
    }

    #[test]
    fn at_most_ten_partitions_are_listed() {
        let many: Vec<_> = (0..2000)
            .map(|no| partition(&format!("t-{no}"), PartitionVerdict::Kept, 0))
            .collect();
        let lines = lines(&many, Language::English);
        assert_eq!(lines.len(), 13, "{lines:?}");
        let more = Language::English.plain("partitions.more", &facts! { n = 1990i64 });
        assert!(lines[12].ends_with(&more), "{lines:?}");
    }
}
