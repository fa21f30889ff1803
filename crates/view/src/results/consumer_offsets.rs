//! Describes consumer offsets after recovery: where each group resumes, what it receives again or
//! misses, and where each queue ends.

use std::collections::BTreeMap;
use storescope_bytes::decode::num::{long_len, long_of, pos_of};
use storescope_language::{FindingText, Language, Sentence, keys, numbers};
use storescope_model::contents::consumer_offsets::{
    ConsumerOffsets, GroupProgress, MOVED_TO_QUEUE_END, MessageSpan, QueueEnds,
};
use storescope_model::facts;
use storescope_model::{Fact, Finding};

/// Returns the consumer offsets as lines for a terminal: findings, source files, groups, and then
/// queues.
pub fn lines(consumer_offsets: &ConsumerOffsets, language: Language) -> Vec<String> {
    let findings = consumer_offsets.findings.iter();
    let findings = findings.map(|finding| language.finding(finding).to_string());
    let files = consumer_offsets.sources.iter().map(|file| {
        let key = format!("positions-file.{}", file.why.id);
        format!("{}: {}", file.path, language.plain(&key, &file.why.facts))
    });
    let groups = consumer_offsets
        .groups
        .iter()
        .flat_map(|position| group_lines(position, language));
    let topics = (consumer_offsets.topics).chunk_by(|one, next| one.topic == next.topic);
    let queues = topics.flat_map(|queues| topic_lines(queues, language));
    findings.chain(files).chain(groups).chain(queues).collect()
}

/// Returns the lines for the queues of one topic. An internal topic with many partitions gets one
/// line for all those that need no remark.
fn topic_lines(queues: &[QueueEnds], language: Language) -> Vec<String> {
    const MAX_INTERNAL_PARTITIONS: usize = 10;
    let is_foldable = |ends: &&QueueEnds| {
        queues.len() > MAX_INTERNAL_PARTITIONS
            && ends.topic.starts_with("__")
            && queue_details(ends, language).is_empty()
    };
    let (folded, listed): (Vec<_>, Vec<_>) = queues.iter().partition(is_foldable);
    let mut lines = Vec::new();
    for ends in listed {
        lines.push(queue_line(ends, language));
        let details = queue_details(ends, language).into_iter();
        lines.extend(details.map(|details| format!("    {details}")));
    }
    if let Some(first) = folded.first() {
        let used = folded.iter().filter(|it| it.max_offset > it.min_offset);
        let facts = facts! { partitions = folded.len(), used = used.count() };
        let summary = language.plain(keys::POSITIONS_FOLDED, &facts);
        lines.push(format!("{:<57} {summary}", format!("{}/*", first.topic)));
    }
    lines
}

/// The findings of one kind about consumers, the most serious first.
pub struct ConsumerFindingGroup<'p> {
    pub title: &'static str,
    pub findings: Vec<&'p Finding>,
}

/// Groups the findings by their localized title, and keeps their order. Returns the groups
/// (incidents), and the findings that have no title.
pub fn incidents(
    consumer_offsets: &ConsumerOffsets,
    language: Language,
) -> (Vec<ConsumerFindingGroup<'_>>, Vec<&Finding>) {
    let mut incidents = Vec::<ConsumerFindingGroup<'_>>::new();
    let mut others = Vec::new();
    for finding in &consumer_offsets.findings {
        let Some(title) = language.find(&FindingText::Title.key(&finding.id)) else {
            others.push(finding);
            continue;
        };
        match incidents.iter_mut().find(|known| known.title == title) {
            Some(known) => known.findings.push(finding),
            None => incidents.push(ConsumerFindingGroup {
                title,
                findings: vec![finding],
            }),
        }
    }
    (incidents, others)
}

impl ConsumerFindingGroup<'_> {
    /// Returns the title with the affected groups and messages:
    /// `Deleted before it was read (slow, 205 messages)`.
    pub fn short_label(&self, language: Language) -> String {
        let mut details: Vec<String> = self.describe_groups(language).into_iter().collect();
        if let Some(messages) = self.positive_total("messages") {
            details.push(language.plain(keys::POSITIONS_MESSAGES, &facts! { messages = messages }));
        }
        if details.is_empty() {
            self.title.to_owned()
        } else {
            format!("{} ({})", self.title, details.join(", "))
        }
    }

    /// Names the affected group, or counts the groups if there are several. Returns `None` if the
    /// incident is not about a group.
    fn describe_groups(&self, language: Language) -> Option<String> {
        let first_group = self.findings.first()?.facts.get("group")?;
        // If the findings do not count their groups, each is about one group.
        let count = self
            .positive_total("groups")
            .unwrap_or(long_len(self.findings.len()));
        if count == 1 {
            return Some(first_group.to_string());
        }
        Some(language.plain(keys::POSITIONS_GROUPS, &facts! { groups = count }))
    }

    /// Sums the fact `name` over all findings. Returns `None` unless the sum is positive.
    fn positive_total(&self, name: &str) -> Option<i64> {
        let total = self
            .findings
            .iter()
            .filter_map(|finding| finding.facts.get(name).and_then(Fact::as_number))
            .fold(0, i64::saturating_add);
        (total > 0).then_some(total)
    }
}

/// The redelivered, skipped and waiting messages of one consumer group, summed over its queues.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GroupTotals<'p> {
    pub group: &'p str,
    pub again: u64,
    pub never: u64,
    pub waiting: i64,
}

/// Returns the totals of each group. The group that skips the most messages comes first.
pub fn totals_by_group(consumer_offsets: &ConsumerOffsets) -> Vec<GroupTotals<'_>> {
    let mut groups: BTreeMap<&str, GroupTotals<'_>> = BTreeMap::new();
    for row in &consumer_offsets.groups {
        groups.entry(&row.group).or_default().add(row);
    }
    let mut groups: Vec<GroupTotals<'_>> = groups.into_values().collect();
    groups.sort_by_key(|totals| std::cmp::Reverse((totals.never, totals.again, totals.waiting)));
    groups
}

impl<'p> GroupTotals<'p> {
    pub(super) fn add(&mut self, row: &'p GroupProgress) {
        let messages = |span: Option<MessageSpan>| span.map_or(0, |span| span.messages);
        self.group = &row.group;
        self.again = self.again.saturating_add(messages(row.next.again));
        self.never = self.never.saturating_add(messages(row.next.skipped));
        self.waiting = self.waiting.saturating_add(row.diff.unwrap_or(0).max(0));
    }

    /// Returns the table cells for the messages that the group receives again, skips, and has yet
    /// to receive. A count that the files cannot determine is not shown as 0.
    pub fn cells(&self, offsets: &ConsumerOffsets, language: Language) -> [String; 3] {
        let rows = offsets.groups.iter().filter(|row| row.group == self.group);
        self.cells_for_rows(rows, language)
    }

    /// Like [`Self::cells`], for a caller that already has the group's `rows`.
    pub(super) fn cells_for_rows<'r>(
        &self,
        mut rows: impl Iterator<Item = &'r GroupProgress> + Clone,
        language: Language,
    ) -> [String; 3] {
        let is_undecided = rows.clone().any(|row| row.next.offset.is_none());
        let undecided = is_undecided.then_some(keys::RESULT_UNKNOWN);
        let lacks_lag = rows.clone().any(|row| row.diff.is_none());
        let skips_new = rows.any(|row| row.next.why.id == MOVED_TO_QUEUE_END);
        let cell = |count: u64, caveat: Option<&'static str>| match caveat {
            None => numbers::grouped(long_of(count)),
            Some(key) if count == 0 => language.text(key).to_owned(),
            Some(_) => language.plain(keys::POSITIONS_AT_LEAST, &facts! { n = count }),
        };
        [
            cell(self.again, undecided),
            cell(
                self.never,
                skips_new.then_some(keys::POSITIONS_SKIPS_NEW).or(undecided),
            ),
            cell(
                pos_of(self.waiting),
                lacks_lag.then_some(keys::RESULT_UNKNOWN),
            ),
        ]
    }
}

/// Formats a group's offsets as the broker's admin tool does, followed by where it resumes and what
/// it receives again or skips.
fn group_lines(position: &GroupProgress, language: Language) -> Vec<String> {
    let queue = format!("{}/{}", position.topic, position.queue_id);
    let last = position
        .last_time
        .map(|time| language.time(time))
        .unwrap_or_default();
    let row = format!(
        "{:<24} {queue:<32} brokerOffset={} consumerOffset={} diff={} {last}",
        position.group,
        format_offset(position.broker_offset),
        format_offset(position.consumer_offset),
        format_offset(position.diff),
    );
    let why = &position.next.why;
    let next = language.plain(&format!("next.{}", why.id), &why.facts);
    let mut lines = vec![row.trim_end().to_owned(), format!("    {next}")];
    let more = group_details(position, language).into_iter();
    lines.extend(more.map(|details| format!("    {details}")));
    lines
}

/// Describes the messages that a group receives again or skips, and how long retention keeps its
/// next message.
pub fn group_details(group: &GroupProgress, language: Language) -> Vec<Sentence> {
    let mut details = Vec::new();
    if let Some(span) = &group.next.again {
        details.push(describe_span("again", span, language));
    }
    if let Some(span) = &group.next.skipped {
        details.push(describe_span("skipped", span, language));
    }
    if let Some(retention) = group.kept {
        let facts = facts! {
            left = duration_fact(retention.left),
            until = retention.until,
            files = retention.files_before,
        };
        let key = if retention.left <= 0 {
            keys::POSITIONS_KEPT_DUE
        } else if retention.files_before == 0 {
            keys::POSITIONS_KEPT_FIRST
        } else {
            keys::POSITIONS_KEPT
        };
        details.push(language.sentence(key, &facts));
    }
    details
}

/// Describes a span of messages with the text `positions.<kind>`, and adds their store times.
fn describe_span(kind: &str, span: &MessageSpan, language: Language) -> Sentence {
    let mut facts = facts! { messages = span.messages, from = span.from_offset };
    // Messages that no longer exist have no known store time.
    let (Some(first), Some(last)) = (span.first_time, span.last_time) else {
        return language.sentence(&format!("positions.{kind}"), &facts);
    };
    let duration = duration_fact(last.saturating_sub(first).max(0));
    facts.extend(facts! { first = first, last = last, time = duration });
    language.sentence(&format!("positions.{kind}-times"), &facts)
}

fn duration_fact(ms: i64) -> Fact {
    Fact::word(numbers::format_duration(ms / 1000))
}

/// Describes a queue's offsets before recovery, and the high watermark or last stable offset if
/// consumers cannot read to the end.
pub fn queue_details(ends: &QueueEnds, language: Language) -> Vec<Sentence> {
    let before = ends.before.map(|before| {
        let facts = facts! { min = before.min_offset, max = before.max_offset };
        language.sentence(keys::POSITIONS_ENDS_BEFORE, &facts)
    });
    let up_to = |key, end: Option<i64>| {
        let end = end.filter(|end| *end < ends.max_offset)?;
        Some(language.sentence(key, &facts! { end = end }))
    };
    let limits = [
        up_to(keys::POSITIONS_HIGH_WATERMARK, ends.high_watermark),
        up_to(keys::POSITIONS_LAST_STABLE, ends.last_stable_offset),
    ];
    before
        .into_iter()
        .chain(limits.into_iter().flatten())
        .collect()
}

fn queue_line(ends: &QueueEnds, language: Language) -> String {
    let queue = format!("{}/{}", ends.topic, ends.queue_id);
    let last = ends
        .last_update
        .map(|time| language.time(time))
        .unwrap_or_default();
    let (min, max) = (ends.min_offset, ends.max_offset);
    let row = format!("{queue:<57} minOffset={min} maxOffset={max} {last}");
    row.trim_end().to_owned()
}

/// Formats an offset, or `-` if it is unknown.
pub(crate) fn format_offset(known: Option<i64>) -> String {
    known.map_or_else(|| "-".to_owned(), |known| known.to_string())
}

/// The names of the consumer groups, keyed by queue name and then by the log offset of the group's
/// next message.
pub(crate) type ResumePoints = BTreeMap<String, BTreeMap<i64, Vec<String>>>;

/// Returns where in the log each group resumes. A group that has consumed everything is placed at
/// the end of the log.
pub(crate) fn resume_points(consumer_offsets: &ConsumerOffsets) -> ResumePoints {
    let log_end = consumer_offsets.commit_log.map(|log| log.max_offset);
    let mut readers = ResumePoints::new();
    for row in &consumer_offsets.groups {
        let has_all = row.next.offset.is_some() && row.next.offset == row.broker_offset;
        let Some(place) = row.log_offset.or(log_end.filter(|_| has_all)) else {
            continue;
        };
        let queue = format!("{}/{}", row.topic, row.queue_id);
        let places = readers.entry(queue).or_default();
        places.entry(place).or_default().push(row.group.clone());
    }
    readers
}

/// A drawing of a group's offsets on its queue. All positions are in thousandths of the drawing's
/// width.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConsumerOffsetDrawing {
    /// The range of the messages that exist.
    pub queue: (i64, i64),
    /// The group's committed offset.
    pub position: Option<i64>,
    pub next: Option<i64>,
    pub again: Option<(i64, i64)>,
    pub skipped: Option<(i64, i64)>,
}

/// Lays out a group's offsets on its queue, in thousandths of the range that includes them all.
/// Returns `None` if the store does not contain the queue.
pub fn ruler(group: &GroupProgress, ends: Option<&QueueEnds>) -> Option<ConsumerOffsetDrawing> {
    let ends = ends?;
    let offset_range = |span: &MessageSpan| {
        let end = span.from_offset.saturating_add(long_of(span.messages));
        (span.from_offset, end)
    };
    let again = group.next.again.as_ref().map(offset_range);
    let skipped = group.next.skipped.as_ref().map(offset_range);
    // A committed offset or a span can be outside the queue, so the drawing may extend beyond it.
    let mut offsets = vec![ends.min_offset, ends.max_offset];
    offsets.extend(group.consumer_offset);
    offsets.extend(group.next.offset);
    for (from, to) in again.into_iter().chain(skipped) {
        offsets.extend([from, to]);
    }
    let first = *offsets.iter().min()?;
    let last = *offsets.iter().max()?;
    let scale = |offset| thousandths(offset, first, last);
    let scale_range = |(from, to)| (scale(from), scale(to));
    Some(ConsumerOffsetDrawing {
        queue: scale_range((ends.min_offset, ends.max_offset)),
        position: group.consumer_offset.map(scale),
        next: group.next.offset.map(scale),
        again: again.map(scale_range),
        skipped: skipped.map(scale_range),
    })
}

/// Returns where `offset` is between `first` and `last`, from 0 to 1000.
pub(crate) fn thousandths(offset: i64, first: i64, last: i64) -> i64 {
    let from_first = |offset: i64| i128::from(offset).saturating_sub(i128::from(first));
    let scaled = from_first(offset)
        .saturating_mul(1000)
        .checked_div(from_first(last).max(1));
    scaled.map_or(0, |scaled| {
        i64::try_from(scaled.clamp(0, 1000)).unwrap_or(0)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use storescope_model::contents::consumer_offsets::NextDelivery;
    use storescope_model::contents::rows::Explanation;

    /// Retention has deleted unread messages. The group resumes at the queue's first message and
    /// skips 15,491.
    #[test]
    fn an_offset_before_the_first_message_is_drawn_left_of_the_queue() {
        let group = GroupProgress {
            group: "g".to_owned(),
            topic: "t".to_owned(),
            queue_id: 0,
            broker_offset: Some(256_798),
            consumer_offset: Some(156_798),
            diff: Some(100_000),
            last_time: None,
            is_clients_own: false,
            log_offset: None,
            kept: None,
            next: NextDelivery {
                offset: Some(172_289),
                why: Explanation::new("too-small", facts! {}),
                again: None,
                skipped: Some(MessageSpan {
                    from_offset: 156_798,
                    messages: 15_491,
                    first_time: None,
                    last_time: None,
                }),
            },
        };
        let ends = QueueEnds {
            topic: "t".to_owned(),
            queue_id: 0,
            min_offset: 172_289,
            max_offset: 256_798,
            last_update: None,
            high_watermark: None,
            last_stable_offset: None,
            before: None,
        };
        let ruler = ruler(&group, Some(&ends)).unwrap();
        assert_eq!(ruler.queue, (154, 1000));
        assert_eq!((ruler.position, ruler.next), (Some(0), Some(154)));
        assert_eq!(ruler.skipped, Some((0, 154)));
    }
}
