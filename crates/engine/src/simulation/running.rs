//! The frames of a broker that keeps running: healthy, with a stalled dispatcher, with a full disk,
//! or with a broadcast client that loses its offsets.

use super::caption::{self, count, unless_zero};
use super::consumers::{self, Queues};
use super::frames::as_found;
use super::staging::Stage;
use super::workload::SMALL_FILE_BYTES;
use crate::analysis::Analysis;
use crate::lab::SimulationError;
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::DiskUsage;
use storescope_language::keys;
use storescope_model::facts;
use storescope_model::lab_action::SimulatedWriteOrFault as Action;
use storescope_view::course::control::Control;
use storescope_view::course::essay::{Essay, Topic};
use storescope_view::course::figure::{Frame, Look, Phrase, Stream};
use storescope_view::course::scene::Scene;

const DISK_BYTES: u64 = 1800;
const RETENTION_HOURS: &str = "168";
const DAY_MS: i64 = 86_400_000;

/// Shows the broker before it stops. It still serves what a power failure would take.
pub(super) fn frame(scene: &Scene, stage: &Stage) -> Result<Frame, SimulationError> {
    let mut frame = as_found(stage, &stage.analysis()?.startup(&mut drop)?.outcome);
    let shows_dispatcher = scene.section.tells(Topic::Dispatch);
    let entries = frame.queue.iter_mut().filter(|_| !shows_dispatcher);
    for look in entries.chain(&mut frame.log).chain(&mut frame.files) {
        if *look == Look::Absent {
            *look = Look::CACHED;
        }
    }
    let offset = scene.committed_offset();
    frame.deliveries = match scene.section.essay {
        Essay::RocketMq if shows_dispatcher => {
            Queues::running(stage, &stage.store).deliver_both(offset)?
        }
        Essay::RocketMq => Queues::running(stage, &stage.written).deliver_both(offset)?,
        Essay::Kafka => vec![
            consumers::fetch(
                stage,
                Stream::Pay,
                offset..scene.value(Control::Watermark).into(),
            ),
            consumers::fetch(stage, Stream::Ship, 0..i64::MAX),
        ],
    };
    let address = caption::address(scene, stage).filter(|_| scene.section.tells(Topic::Address));
    frame.caption = vec![if shows_dispatcher {
        Phrase::new(
            keys::ESSAY_LAG,
            unless_zero(facts! { n = count(&frame.queue, Look::Absent) }),
        )
    } else {
        let mut facts = facts! { sent = frame.log.len() };
        facts.extend(unless_zero(facts! { n = count(&frame.log, Look::CACHED) }));
        address.unwrap_or(Phrase::new(keys::ESSAY_RUNNING, facts))
    }];
    Ok(frame)
}

/// Returns the figure's disk with this many log files.
fn disk(files: usize) -> DiskUsage {
    let used = u64_of(files).saturating_mul(SMALL_FILE_BYTES);
    let free = DISK_BYTES.saturating_sub(used);
    DiskUsage { used, free }
}

fn disk_percent(files: usize) -> u8 {
    u8::try_from(disk(files).percent()).unwrap_or(u8::MAX)
}

/// Deletes what the forecast of retention names after `days`.
fn run_retention(stage: &mut Stage, days: u32) -> Result<(), SimulationError> {
    stage
        .options
        .override_setting("fileReservedTime", RETENTION_HOURS);
    let mut store = stage.store.clone();
    store.set_disk_usage(Some(disk(stage.files.len())));
    let analysis = Analysis::from_files(store, &stage.options, &mut drop)?;
    analysis.startup(&mut drop)?;
    let first_write = stage.records.first().map_or(0, |record| record.time_ms);
    let now = first_write.saturating_add(DAY_MS.saturating_mul(days.into()));
    let files = analysis
        .retention(now)
        .into_iter()
        .flat_map(|forecast| forecast.files);
    stage.apply(files.map(|(file, _)| Action::Delete { file }).collect())
}

/// Fills the disk while `billing` is down. `warehouse` keeps up.
pub(super) fn retention(scene: &Scene, stage: &mut Stage) -> Result<Vec<Frame>, SimulationError> {
    let (days, percent) = (scene.value(Control::Days), disk_percent(stage.files.len()));
    let mut now = frame(scene, stage)?;
    let queues = Queues::running(stage, &stage.written);
    let warehouse = queues.deliver(Stream::Ship, 0)?;
    let billing = match days {
        0 => queues.deliver(Stream::Pay, 0)?,
        _ => consumers::down(Stream::Pay),
    };
    now.deliveries = vec![billing, warehouse.clone()];
    now.disk_percent = Some(percent);
    let facts = unless_zero(facts! { days = days, percent = u32::from(percent) });
    now.caption = vec![Phrase::new(keys::ESSAY_DISK_FILLING, facts)];
    let mut frames = vec![now.clone()];

    run_retention(stage, days)?;
    let gone = stage.records.partition_point(|record| !record.is_on_disk);
    let deleted = stage
        .files
        .partition_point(|file| file.messages.end <= gone);
    now.caption.clear();
    if deleted > 0 {
        for (looks, n) in [
            (&mut now.files, deleted),
            (&mut now.log, gone),
            (&mut now.queue, gone),
        ] {
            looks
                .iter_mut()
                .take(n)
                .for_each(|look| *look = Look::Truncated);
        }
        now.disk_percent = Some(disk_percent(count(&now.files, Look::Stored)));
        let facts = facts! { n = deleted, percent = u32::from(percent) };
        now.caption
            .push(Phrase::new(keys::ESSAY_DISK_DELETED, facts));
        frames.push(now.clone());
    }
    if scene.is_on(Control::Returned) {
        let analysis = stage.analysis()?;
        let groups = &analysis.consumer_offsets(&mut drop)?.groups;
        now.caption
            .extend(groups.iter().flat_map(caption::consumer));
        let queues = Queues::running(stage, &stage.store);
        now.deliveries = vec![
            queues.deliver(Stream::Pay, scene.committed_offset())?,
            warehouse,
        ];
        frames.push(now);
    }
    Ok(frames)
}

/// Replaces the container of a broadcast client. The new one begins as
/// `RebalancePushImpl#computePullFromWhereWithException` does without a stored offset.
pub(super) fn broadcast(scene: &Scene, stage: &Stage) -> Result<Vec<Frame>, SimulationError> {
    let (mut before, consumed) = (frame(scene, stage)?, scene.committed_offset());
    if !scene.is_on(Control::Replaced) {
        before.caption = vec![Phrase::new(
            keys::ESSAY_CLIENT_RESUMES,
            facts! { n = consumed },
        )];
        return Ok(vec![before]);
    }
    let queues = Queues::running(stage, &stage.store);
    before.deliveries = vec![
        consumers::down(Stream::Pay),
        queues.deliver(Stream::Ship, 0)?,
    ];
    before.caption = vec![Phrase::new(keys::ESSAY_CLIENT_NEW, facts! {})];

    let queue = queues.pull(Stream::Pay, 0)?;
    let (offset, key) = if scene.is_on(Control::FromFirst) {
        (queue.min_offset, keys::ESSAY_CLIENT_REPEATS)
    } else {
        (queue.max_offset, keys::ESSAY_CLIENT_SKIPS)
    };
    let mut after = before.clone();
    after.deliveries = queues.deliver_both(offset)?;
    let facts = facts! { offset = offset, n = offset.abs_diff(consumed) };
    after.caption.push(Phrase::new(key, facts));
    for (message, (stored, entry)) in stage
        .messages()
        .zip(after.log.iter_mut().zip(&mut after.queue))
    {
        if message.stream == Stream::Pay && (consumed..offset).contains(&message.entry) {
            (*stored, *entry) = (Look::Unreachable, Look::Unreachable);
        }
    }
    Ok(vec![before, after])
}
