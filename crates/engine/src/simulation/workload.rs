//! The settings of a figure's broker, and the messages that the shop sends to it.

use crate::input;
use std::ops::Range;
use storescope_bytes::decode::num::usize_of;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit::Edit;
use storescope_model::lab_action::{
    SimulatedMessageSpec, SimulatedWriteOrFault as Action, WriteStage,
};
use storescope_view::course::control::{BATCHES, Control, SECONDS_PER_MESSAGE};
use storescope_view::course::essay::{Essay, Row, Topic};
use storescope_view::course::figure::Stream;
use storescope_view::course::scene::Scene;

/// A RocketMQ message takes 150 bytes, so these files hold two messages, or all.
pub(super) const SMALL_FILE_BYTES: u64 = 400;
const LARGE_FILE_BYTES: u64 = 1600;
/// The number of records in Kafka's second partition.
const SHIPMENTS: u32 = 3;

/// Returns the version, the settings, and the edits and actions that fill the `empty` store.
pub(super) fn options(scene: &Scene, empty: &Store) -> RecoveryOptions {
    let section = scene.section;
    let mut options = RecoveryOptions {
        release: Some(format!("{}-{}", section.essay.id(), scene.version())),
        ..RecoveryOptions::default()
    };
    let model = input::model_for(empty, &options);
    match section.essay {
        Essay::RocketMq => send_messages(scene, &mut options),
        Essay::Kafka => {
            // Released links need the partition that the empty store has.
            options.edits = model.edits_to_empty_store(empty);
            send_batches(scene, &mut options);
        }
    }
    if section.tells(Topic::Consumer) && !section.tells(Topic::Broadcast) {
        let (group, topic) = (Stream::Pay.group(), Stream::Pay.topic());
        options
            .edits
            .extend(model.edits_for_first_commit(group, topic, scene.committed_offset()));
    }
    options
}

/// Returns the messages of a stream that have these offsets.
fn messages(stream: Stream, offsets: Range<u32>) -> SimulatedMessageSpec {
    let count = offsets.end.saturating_sub(offsets.start);
    let bodies = offsets.map(|offset| match stream {
        Stream::Pay => format!("pay 1{offset}0"),
        Stream::Ship => format!("ship #{}", offset.saturating_add(1)),
    });
    SimulatedMessageSpec {
        topic: stream.topic().to_owned(),
        body: bodies.collect::<Vec<_>>().join("\n"),
        count,
        ..SimulatedMessageSpec::default()
    }
}

fn send_messages(scene: &Scene, options: &mut RecoveryOptions) {
    let has_files = scene.section.rows.contains(&Row::Files);
    let length = if has_files {
        SMALL_FILE_BYTES
    } else {
        LARGE_FILE_BYTES
    };
    let sizes = [
        ("mappedFileSizeCommitLog", length),
        ("mappedFileSizeConsumeQueue", 200),
        ("maxHashSlotNum", 10),
        ("maxIndexNum", 40),
    ];
    options.settings = sizes.map(|(key, n)| (key.to_owned(), n.to_string())).into();
    let path = StorePath::new("commitlog/00000000000000000000");
    options.edits.push(Edit::Truncate { path, length });

    let sent = scene.value(Control::Sent);
    // The tags make the messages of both topics equally long.
    let streams = [(Stream::Pay, "AA"), (Stream::Ship, "A")]
        .into_iter()
        .cycle();
    for (number, (stream, tag)) in (1..=sent).zip(streams) {
        let end = number.div_ceil(2);
        let message = SimulatedMessageSpec {
            tag: tag.to_owned(),
            interval_seconds: Some(SECONDS_PER_MESSAGE),
            ..messages(stream, end.saturating_sub(1)..end)
        };
        let crashes = number == sent && scene.is_on(Control::Crash);
        let until = if crashes {
            WriteStage::Dispatched
        } else {
            WriteStage::Stopped
        };
        options.actions.push(Action::Live { message, until });
    }
}

fn send_batches(scene: &Scene, options: &mut RecoveryOptions) {
    let send = |stream, offsets| Action::Live {
        message: messages(stream, offsets),
        until: WriteStage::Stopped,
    };
    let sizes = BATCHES.iter().flat_map(|segment| (0..).zip(segment));
    let mut offset = 0u32;
    for (position, &count) in sizes.take(usize_of(scene.value(Control::Sent).into())) {
        if position == 0 && offset > 0 {
            let file = StorePath::new(&format!("pay-0/{offset:020}.log"));
            options.actions.push(Action::Create { file });
        }
        let end = offset.saturating_add(count);
        options.actions.push(send(Stream::Pay, offset..end));
        offset = end;
    }
    let watermarks = if scene.section.rows.contains(&Row::Partition) {
        options.actions.push(send(Stream::Ship, 0..SHIPMENTS));
        format!("0\n2\npay 0 0\nship 0 {SHIPMENTS}\n")
    } else {
        "0\n1\npay 0 0\n".to_owned()
    };
    let path = StorePath::new("replication-offset-checkpoint");
    options
        .edits
        .push(Edit::create(path, watermarks.into_bytes()));
}
