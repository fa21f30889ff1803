//! Chooses the next repair that the broker needs before it can serve at all, mostly from the rule
//! that ended its startup.

use super::{bridge, dledger, record, setting_edit};
use crate::decode::num::usize_of;
use crate::recovery::edit::Edit;
use crate::recovery::result::plan::Repair;
use crate::recovery::{Location, Outcome};
use crate::rocketmq::analysis::losses::file_names;
use crate::rocketmq::analysis::losses::records::{self, RecordDetail, ScanItem};
use crate::rocketmq::format::auxiliary::AuxiliaryStore;
use crate::rocketmq::format::consume_queue::UNIT;
use crate::rocketmq::format::layout::{self, FileRole, Layout};
use crate::rocketmq::format::message;
use crate::rocketmq::ids;
use crate::rocketmq::options::{self, Settings};
use crate::rocketmq::rules;
use crate::rocketmq::startup::FILES_IGNORED;
use crate::store::{ReadError, Store, StorePath};
use std::collections::BTreeMap;

/// Returns the next required repair, or `None` if none is needed or none is known to help.
pub fn required_repair(
    store: &Store,
    outcome: &Outcome,
    settings: &Settings,
) -> Result<Option<Repair>, ReadError> {
    let repair = |id, edits| Ok(Some(Repair::new(id, edits)));
    if settings.duplication_enable {
        // The running broker never advances `confirmOffset`, so new messages would reach no queue.
        return repair(
            ids::REPAIR_DUPLICATION_OFF,
            vec![setting_edit("duplicationEnable", false)],
        );
    }
    let defaults = Settings::default();
    if settings.mapped_file_size_consume_queue <= UNIT {
        let size = defaults.mapped_file_size_consume_queue;
        let away = Edit::delete(layout::consume_queue_dir());
        let edits = vec![away, setting_edit("mappedFileSizeConsumeQueue", size)];
        return repair(ids::REPAIR_QUEUE_SIZE, edits);
    }
    let renamed = file_names::misnamed_file_rename_edits(store)?;
    if !renamed.is_empty() {
        return repair(ids::REPAIR_LOG_NAME_RIGHT, renamed);
    }
    let Some(rule) = outcome.end.rule.as_deref() else {
        // Up to 4.9.2 a file of the wrong size does not stop startup, but it needs the same repair.
        let mut findings = outcome.findings.iter();
        let ignored = findings.find(|finding| finding.id == FILES_IGNORED);
        return match ignored.and_then(|finding| finding.place.as_ref()) {
            Some(place) => repair_for_file(store, place.file.clone(), settings),
            None => Ok(None),
        };
    };
    if let Some(folder) = layout::dledger_dir(store).filter(|_| rule.starts_with("dledger.")) {
        return Ok(dledger::required_repair(store, &folder, &outcome.end));
    }
    if [rules::COMPACTION_ALONE.id, rules::COMPACTION_NAME.id].contains(&rule) {
        // Propose no repair: deleting a compaction file would lose messages that storescope does
        // not count as lost.
        return Ok(None);
    }
    if rule == rules::UNCONFIRMED_MAGIC.id {
        // Propose no repair: this happens only in controller mode, where another replica of the
        // group can serve instead.
        return Ok(None);
    }
    if rule == rules::ROCKSDB_CUT_FAILS.id {
        return repair(
            ids::REPAIR_QUEUES_ANEW,
            vec![Edit::delete(layout::consume_queue_dir())],
        );
    }
    if rule == rules::COPY_DAMAGED.id {
        return repair(
            ids::REPAIR_COPY_OFF,
            vec![setting_edit(options::DOUBLE_WRITE, false)],
        );
    }
    if [rules::COPY_TOO_FAR.id, rules::COPY_APART.id].contains(&rule) {
        return repair(
            ids::REPAIR_COPY_UNREAD,
            vec![setting_edit(options::PREFERRED_QUEUES, "default")],
        );
    }
    let path = outcome.end.facts.get("path");
    let path = path.and_then(|path| Some(StorePath::new(path.as_text()?)));
    if [rules::DELAY_LEVELS.id, rules::FIRST_DELAY_LEVELS.id].contains(&rule) {
        let levels = setting_edit("messageDelayLevel", defaults.message_delay_level);
        return repair(ids::REPAIR_DELAY_LEVELS, vec![levels]);
    }
    if rule == rules::CHECK_HUGE_SIZE.id {
        let bridge =
            bridge::restore_or_fill_damaged_ranges(store, &[], settings.force_verify_prop_crc, 1)?;
        return Ok(Some(bridge).filter(|bridge| !bridge.edits.is_empty()));
    }
    match path {
        Some(path) => repair_for_file(store, path, settings),
        None => Ok(None),
    }
}

/// Returns the smallest repair for a file or folder that the broker cannot load.
fn repair_for_file(
    store: &Store,
    path: StorePath,
    settings: &Settings,
) -> Result<Option<Repair>, ReadError> {
    let repair = |id, edits| Ok(Some(Repair::new(id, edits)));
    let Some(file) = store.get(&path) else {
        if store.is_dir(&path) {
            return repair(ids::REPAIR_FOLDER_AWAY, vec![Edit::delete(path)]);
        }
        // The file that stopped startup is not in the input. Recovery must have created it while
        // dispatching a message with an invalid queue offset.
        let edits = correct_negative_queue_offsets(store, settings.force_verify_prop_crc)?;
        return match edits.is_empty() {
            true => Ok(None),
            false => repair(ids::REPAIR_QUEUE_OFFSET_RIGHT, edits),
        };
    };
    let layout = Layout::of(store);
    let role = layout.role(&path);
    if role == FileRole::Beside(AuxiliaryStore::QueueExtension) {
        return Ok(Some(extension_file_repair(store, &layout, settings)));
    }
    let is_alike =
        |other: &FileRole| std::mem::discriminant(other) == std::mem::discriminant(&role);
    let usual = options::most_common_file_size(store, &layout, is_alike);
    let (name, wanted) = match role {
        FileRole::CommitLog { .. } => (
            "mappedFileSizeCommitLog",
            settings.mapped_file_size_commit_log,
        ),
        _ => (
            "mappedFileSizeConsumeQueue",
            settings.mapped_file_size_consume_queue,
        ),
    };
    // Log files never overlap, so a file that begins inside another one does not belong to the log.
    let is_stray = |start: i64| {
        let mut others = layout.files().filter_map(|(_, role)| match role {
            FileRole::CommitLog { start } => *start,
            _ => None,
        });
        others.any(|other| other < start && start < other.saturating_add(i64::from(wanted)))
    };
    // If most files have a size other than the configured one, it is the setting that is wrong.
    let usual = usual.filter(|usual| *usual != wanted);
    match role {
        FileRole::CommitLog { start: Some(_) } | FileRole::Queue { start: Some(_), .. }
            if let Some(usual) = usual =>
        {
            repair(ids::REPAIR_AS_FILES_ARE, vec![setting_edit(name, usual)])
        }
        // Only the file's size is wrong, so resize it. The recovery scan will find where its data
        // ends.
        FileRole::CommitLog { start: Some(start) } if file.size() > 0 && !is_stray(start) => {
            let length = u64::try_from(wanted).unwrap_or(0);
            repair(
                ids::REPAIR_FILE_LENGTH,
                vec![Edit::Truncate { path, length }],
            )
        }
        // An empty or misnamed file is deleted alone. The queues are then rebuilt only if messages
        // would be lost otherwise.
        FileRole::Queue { start: Some(_), .. } if file.size() > 0 => {
            let away = Edit::delete(layout::consume_queue_dir());
            repair(ids::REPAIR_QUEUES_ANEW, vec![away])
        }
        _ => repair(ids::REPAIR_FILE_AWAY, vec![Edit::delete(path)]),
    }
}

/// Returns the repair for a bad `ConsumeQueueExt` file. Extension files are deleted only together
/// with the queues, because the old entries would otherwise point to the extension data of new
/// messages.
fn extension_file_repair(store: &Store, layout: &Layout, settings: &Settings) -> Repair {
    let is_one = |role: &FileRole| *role == FileRole::Beside(AuxiliaryStore::QueueExtension);
    match options::most_common_file_size(store, layout, is_one) {
        Some(usual) if usual != settings.mapped_file_size_consume_queue_ext => Repair::new(
            ids::REPAIR_AS_FILES_ARE,
            vec![setting_edit(options::EXTENSION_SIZE, usual)],
        ),
        _ => {
            let both = [layout::consume_queue_dir(), layout::extension_dir()];
            Repair::new(ids::REPAIR_EXTENSION_ANEW, both.map(Edit::delete).into())
        }
    }
}

/// Returns the edits that give each message with a negative queue offset the next offset of its
/// queue.
fn correct_negative_queue_offsets(
    store: &Store,
    with_property_crc: bool,
) -> Result<Vec<Edit>, ReadError> {
    let (mut next, mut edits) = (BTreeMap::new(), Vec::new());
    records::scan_log(store, RecordDetail::Bytes, &mut |item| {
        let ScanItem::Record(record) = item else {
            return Ok(());
        };
        let Some(topic) = record.topic.filter(|_| record.belongs_in_queue()) else {
            return Ok(());
        };
        let queue = (topic.to_vec(), record.stored.queue_id);
        let next = next.entry(queue).or_insert(0i64);
        let stored_offset = record.stored.queue_offset;
        if stored_offset < 0 {
            let mut corrected = record.bytes.to_vec();
            let field = corrected
                .iter_mut()
                .skip(usize_of(message::QUEUE_OFFSET_AT));
            field
                .zip(next.to_be_bytes())
                .for_each(|(byte, to)| *byte = to);
            if let Some(corrected) =
                record::restore_record(&corrected, record.offset, with_property_crc)
            {
                let Location { file, offset, .. } = &record.place;
                edits.extend(Edit::write_over(file, *offset, record.bytes, &corrected));
            }
        }
        *next = stored_offset.max(*next).saturating_add(1);
        Ok(())
    })?;
    Ok(edits)
}
