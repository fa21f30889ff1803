//! What has to be done before a broker serves at all, one thing after the other: by the rule that ended its start.

use super::{bridge, dledger, record, setting};
use crate::decode::num::usize_of;
use crate::recovery::edit::Edit;
use crate::recovery::plan::Remedy;
use crate::recovery::{Outcome, Place};
use crate::rocketmq::account::losses::names;
use crate::rocketmq::account::losses::records::{self, Needs, Piece};
use crate::rocketmq::format::beside::Beside;
use crate::rocketmq::format::consume_queue::UNIT;
use crate::rocketmq::format::layout::{self, Layout, Role};
use crate::rocketmq::format::message;
use crate::rocketmq::options::{self, Options};
use crate::rocketmq::rules;
use crate::store::{ReadError, Store, StorePath};
use std::collections::BTreeMap;

/// None where nothing has to be done, and where nothing is known to help.
pub fn needed(
    store: &Store,
    outcome: &Outcome,
    options: &Options,
) -> Result<Option<Remedy>, ReadError> {
    let remedy = |id, edits| Ok(Some(Remedy::new(id, edits)));
    if options.duplication_enable {
        // Nothing moves confirmOffset on once the broker runs: what is sent then gets into no queue.
        return remedy("duplication-off", vec![setting("duplicationEnable", false)]);
    }
    let own = Options::default();
    if options.mapped_file_size_consume_queue <= UNIT {
        let size = own.mapped_file_size_consume_queue;
        let away = Edit::delete(layout::consume_queue_dir());
        let edits = vec![away, setting("mappedFileSizeConsumeQueue", size)];
        return remedy("queue-size", edits);
    }
    let renamed = names::made_right(store)?;
    if !renamed.is_empty() {
        return remedy("log-name-right", renamed);
    }
    let Some(rule) = outcome.end.rule.as_deref() else {
        return Ok(None);
    };
    if let Some(folder) = layout::dledger_dir(store).filter(|_| rule.starts_with("dledger.")) {
        return Ok(dledger::needed(store, &folder, &outcome.end));
    }
    if [rules::COMPACTION_ALONE.id, rules::COMPACTION_NAME.id].contains(&rule) {
        // Without that file messages would be gone that no count of losses knows of.
        return Ok(None);
    }
    if rule == rules::UNCONFIRMED_MAGIC.id {
        // A controller's node: another one of its group may serve.
        return Ok(None);
    }
    if rule == rules::ROCKSDB_CUT_FAILS.id {
        return remedy(
            "queues-anew",
            vec![Edit::delete(layout::consume_queue_dir())],
        );
    }
    if rule == rules::COPY_DAMAGED.id {
        return remedy("copy-off", vec![setting(options::DOUBLE_WRITE, false)]);
    }
    if [rules::COPY_TOO_FAR.id, rules::COPY_APART.id].contains(&rule) {
        return remedy(
            "copy-unread",
            vec![setting(options::PREFERRED_QUEUES, "default")],
        );
    }
    let path = outcome.end.facts.get("path");
    let path = path.and_then(|path| Some(StorePath::new(path.as_text()?)));
    if [rules::DELAY_LEVELS.id, rules::FIRST_DELAY_LEVELS.id].contains(&rule) {
        let levels = setting("messageDelayLevel", own.message_delay_level);
        return remedy("delay-levels", vec![levels]);
    }
    if rule == rules::CHECK_HUGE_SIZE.id {
        let bridge = bridge::bridge(store, &[], options.force_verify_prop_crc, 1)?;
        return Ok(Some(bridge).filter(|bridge| !bridge.edits.is_empty()));
    }
    let Some(path) = path else {
        return Ok(None);
    };
    let Some(file) = store.get(&path) else {
        if store.is_dir(&path) {
            return remedy("folder-away", vec![Edit::delete(path)]);
        }
        // The start itself has made it, by a message that claims an odd place of its queue.
        let edits = queue_offsets_right(store, options.force_verify_prop_crc)?;
        return match edits.is_empty() {
            true => Ok(None),
            false => remedy("queue-offset-right", edits),
        };
    };
    let layout = Layout::of(store);
    let role = layout.role(&path);
    if role == Role::Beside(Beside::QueueExtension) {
        return Ok(Some(of_extension(store, &layout, options)));
    }
    let is_alike = |other: &Role| std::mem::discriminant(other) == std::mem::discriminant(&role);
    let usual = options::common_length(store, &layout, is_alike);
    let (name, wanted) = match role {
        Role::CommitLog { .. } => (
            "mappedFileSizeCommitLog",
            options.mapped_file_size_commit_log,
        ),
        _ => (
            "mappedFileSizeConsumeQueue",
            options.mapped_file_size_consume_queue,
        ),
    };
    // No file of the log begins inside another one: somebody has put it there.
    let is_stray = |start: i64| {
        let mut others = layout.files().filter_map(|(_, role)| match role {
            Role::CommitLog { start } => *start,
            _ => None,
        });
        others.any(|other| other < start && start < other.saturating_add(i64::from(wanted)))
    };
    // Where most files have another length than the broker is set to, it is the setting that is wrong.
    let usual = usual.filter(|usual| *usual != wanted);
    match role {
        Role::CommitLog { start: Some(_) } | Role::Queue { start: Some(_), .. }
            if let Some(usual) = usual =>
        {
            remedy("as-files-are", vec![setting(name, usual)])
        }
        // Whole but for its length: the scan finds out how far it goes.
        Role::CommitLog { start: Some(start) } if file.size() > 0 && !is_stray(start) => {
            let length = u64::try_from(wanted).unwrap_or(0);
            remedy("file-length", vec![Edit::Truncate { path, length }])
        }
        Role::Queue { .. } => {
            let away = Edit::delete(layout::consume_queue_dir());
            remedy("queues-anew", vec![away])
        }
        _ => remedy("file-away", vec![Edit::delete(path)]),
    }
}

/// No extension file goes alone: other messages would get the addresses that its queue still holds.
fn of_extension(store: &Store, layout: &Layout, options: &Options) -> Remedy {
    let is_one = |role: &Role| *role == Role::Beside(Beside::QueueExtension);
    match options::common_length(store, layout, is_one) {
        Some(usual) if usual != options.mapped_file_size_consume_queue_ext => Remedy::new(
            "as-files-are",
            vec![setting(options::EXTENSION_SIZE, usual)],
        ),
        _ => {
            let both = [layout::consume_queue_dir(), layout::extension_dir()];
            Remedy::new("extension-anew", both.map(Edit::delete).into())
        }
    }
}

/// Messages with a negative queue offset get the one that comes next in their queue.
fn queue_offsets_right(store: &Store, with_property_crc: bool) -> Result<Vec<Edit>, ReadError> {
    let (mut next, mut edits) = (BTreeMap::new(), Vec::new());
    records::each_piece(store, Needs::Bytes, &mut |piece| {
        let Piece::Record(record) = piece else {
            return Ok(());
        };
        let Some(topic) = record.topic.filter(|_| record.is_of_a_queue()) else {
            return Ok(());
        };
        let queue = (topic.to_vec(), record.says.queue_id);
        let next = next.entry(queue).or_insert(0i64);
        let says = record.says.queue_offset;
        if says < 0 {
            let mut now = record.bytes.to_vec();
            let field = now.iter_mut().skip(usize_of(message::QUEUE_OFFSET_AT));
            field
                .zip(next.to_be_bytes())
                .for_each(|(byte, to)| *byte = to);
            if let Some(now) = record::restored(&now, record.offset, with_property_crc) {
                let Place { file, offset, .. } = &record.place;
                edits.extend(Edit::write_over(file, *offset, record.bytes, &now));
            }
        }
        *next = says.max(*next).saturating_add(1);
        Ok(())
    })?;
    Ok(edits)
}
