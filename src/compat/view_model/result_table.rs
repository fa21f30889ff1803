//! The numbers of the picture after recovery, as a table.

use crate::decode::num::{long_len, long_of};
use crate::language::{keys, numbers};
use crate::view_model::diagram::data::TopicOrPartition;
use crate::view_model::diagram::partition_log::{PartitionLog, stored_or_recovered};
use crate::view_model::diagram::{DiagramInput, DiagramTable};

/// Returns the numbers of the picture after recovery as a table.
pub fn result_table(input: &DiagramInput<'_>) -> DiagramTable {
    if input.outcome.broker.has_partitions() {
        partition_offsets_table(input)
    } else {
        topic_counts_table(input)
    }
}

/// Returns a table with the rebuilt, truncated and lost counts of each topic.
fn topic_counts_table(input: &DiagramInput<'_>) -> DiagramTable {
    let headings = [
        keys::DIAGRAM_COLUMN_TOPIC,
        keys::DIAGRAM_COLUMN_QUEUES,
        keys::DIAGRAM_COLUMN_REBUILT,
        keys::DIAGRAM_COLUMN_TRUNCATED,
        keys::DIAGRAM_COLUMN_LOST,
    ];
    let rows = input.data.members().map(|topic| {
        vec![
            input.topic_name(&topic.name),
            numbers::grouped(long_len(topic.lanes.len())),
            numbers::grouped(topic.sum_over_queues(input.last, |queue| queue.rebuilt)),
            numbers::grouped(topic.sum_over_queues(input.last, |queue| queue.cut)),
            numbers::grouped(long_of(topic.lost)),
        ]
    });
    DiagramTable {
        headings: headings.map(|key| input.language.text(key)).into(),
        rows: rows.collect(),
    }
}

/// Returns a table with the offsets and the losses of each partition.
fn partition_offsets_table(input: &DiagramInput<'_>) -> DiagramTable {
    let headings = [
        keys::DIAGRAM_COLUMN_PARTITION,
        keys::DIAGRAM_COLUMN_LOG_START,
        keys::DIAGRAM_COLUMN_RECOVERY_POINT,
        keys::DIAGRAM_COLUMN_HIGH_WATERMARK,
        keys::DIAGRAM_COLUMN_LOG_END,
        keys::DIAGRAM_COLUMN_LOST_OFFSETS,
        keys::DIAGRAM_COLUMN_LOST_KAFKA,
    ];
    let rows = input
        .data
        .members()
        .map(|member| offsets_table_row(input, member));
    DiagramTable {
        headings: headings.map(|key| input.language.text(key)).into(),
        rows: rows.collect(),
    }
}

fn offsets_table_row(input: &DiagramInput<'_>, member: &TopicOrPartition) -> Vec<String> {
    let partition = PartitionLog::new(input, member);
    let cell = |offset: Option<i64>| offset.map(|offset| offset.to_string()).unwrap_or_default();
    let mut losses = partition.painted_ranges(input.last, true);
    losses.retain(|span| span.paint.is_loss());
    let lost_offsets = match (losses.first(), losses.last()) {
        (Some(first), Some(last)) => format!("{}–{}", first.from, last.to.saturating_sub(1)),
        _ => String::new(),
    };
    vec![
        member.name.clone(),
        cell(partition.log_start_offset()),
        cell((partition.fate).and_then(|it| stored_or_recovered(it.recovery_point))),
        cell((partition.fate).and_then(|it| stored_or_recovered(it.high_watermark))),
        cell(partition.log_end_offset()),
        lost_offsets,
        numbers::grouped(long_of(member.lost)),
    ]
}
