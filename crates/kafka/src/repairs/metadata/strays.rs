//! Decides which topics a rebuild brings back, and moves their stray folders into place.
//!
//! A broker that has run without its metadata may have *successors*: new topics under the old
//! names, which clients create just by asking for them.

use super::lost_topics::{FolderEvidence, StoredTopic};
use crate::format::checkpoint;
use crate::format::layout::{self, DirSuffix};
use crate::history::first_base_offset;
use crate::open::cluster_image::ClusterImage;
use crate::open::directories::{CHECKPOINTS, read_offset_checkpoint};
use crate::open::leader_epochs::read_leader_epochs;
use crate::survey::intact_batches::for_each_intact_batch;
use crate::topics;
use std::collections::{BTreeMap, BTreeSet};
use std::slice;
use storescope_bytes::decode::hex;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::edit::Edit;

/// The topics that a rebuild changes.
#[derive(Default)]
pub(super) struct Selection {
    pub restored: Vec<StoredTopic>,
    /// The successors that make way for them. None has a user's record.
    pub replaced: Vec<StoredTopic>,
}

impl Selection {
    /// Selects the topics that `image` has lost. Their folders have one of `marks`.
    pub fn new(
        store: &Store,
        image: &ClusterImage,
        marks: &[DirSuffix],
    ) -> Result<Self, ReadError> {
        let known_ids = image.topic_ids();
        let known_names: BTreeSet<&str> = image.partitions().map(|(name, ..)| name).collect();
        let is_known =
            |topic: &StoredTopic| topic.id.as_deref().is_some_and(|id| known_ids.contains(id));
        let mut all = StoredTopic::list(store, marks)?;
        all.retain(|topic| {
            topic
                .id
                .as_ref()
                .is_none_or(|id| !image.removed_topic_ids.contains(id))
        });
        let (mut strays, current): (Vec<_>, Vec<_>) =
            all.into_iter().partition(StoredTopic::is_stray);

        let mut unknown = current.clone();
        unknown.retain(|topic| !is_known(topic));
        // Beside a user's topic that the metadata has, a new unknown folder may be a foreign one.
        if !known_names.iter().all(|name| topics::is_internal(name)) {
            unknown.clear();
        }
        unknown.retain(|topic| !known_names.contains(topic.name.as_str()));
        strays.retain(|topic| !is_known(topic));
        drop_earlier_strays(store, &mut strays, &current, &unknown);

        let mut selection = Self::of_strays(store, newest_of_each_name(store, strays)?, &current);
        unknown.retain(|topic| !selection.replaced.contains(topic));
        selection.restored.extend(unknown);
        Ok(selection)
    }

    /// Selects those of `strays` that hide no newer record of the `current` topics.
    fn of_strays(store: &Store, strays: Vec<StoredTopic>, current: &[StoredTopic]) -> Self {
        let written = current.iter().filter(|topic| topic.has_records(store));
        let written: BTreeSet<&str> = written.map(|topic| topic.name.as_str()).collect();
        let is_superseded = |topic: &StoredTopic| written.contains(topic.name.as_str());
        let has_new_records = written.iter().any(|name| !topics::is_internal(name));
        let reuses_offsets = strays
            .iter()
            .any(|topic| !topic.is_internal() && is_superseded(topic));
        let comes_back = |topic: &StoredTopic| {
            if topic.is_internal() {
                // Old commits would skip the records that have taken their offsets. New commits and
                // transactions matter only if there are new records.
                !(reuses_offsets || has_new_records && is_superseded(topic))
            } else {
                // A healthy cluster also sets a partition aside for lack of an id.
                !(is_superseded(topic) || has_new_records && topic.id.is_none())
            }
        };
        let restored: Vec<_> = strays.into_iter().filter(comes_back).collect();
        if !restored.iter().any(|topic| has_user_records(store, topic)) {
            return Self::default();
        }
        let names: BTreeSet<&String> = restored.iter().map(|topic| &topic.name).collect();
        let replaced = current.iter().filter(|topic| names.contains(&topic.name));
        Self {
            replaced: replaced.cloned().collect(),
            restored,
        }
    }

    /// Yields the restored partitions that are stray, each with its number and its folder.
    pub fn stray_partitions(&self) -> impl Iterator<Item = (&StoredTopic, i32, &StorePath)> {
        let partitions = self.restored.iter().flat_map(|topic| {
            topic
                .folders
                .iter()
                .map(move |(number, dir)| (topic, *number, dir))
        });
        partitions.filter(|(topic, number, dir)| topic.home_of(*number) != **dir)
    }

    /// Returns the edits that put every restored partition where the broker serves it from.
    pub fn moves(&self, store: &Store) -> Result<Vec<Edit>, ReadError> {
        let mut edits = Vec::new();
        for topic in &self.replaced {
            let id = topic
                .id
                .as_deref()
                .and_then(checkpoint::decode_uuid)
                .unwrap_or_default();
            let has_records = topic.has_records(store);
            for (number, dir) in &topic.folders {
                if has_records {
                    let aside = format!(
                        "{}.{}{}",
                        topic.home_of(*number),
                        hex(&id),
                        layout::STRAY_DIR
                    );
                    edits.extend(Edit::move_files(store, dir, &StorePath::new(&aside)));
                }
                edits.push(Edit::delete(dir.clone()));
            }
        }
        for (topic, number, dir) in self.stray_partitions() {
            edits.extend(Edit::move_files(store, dir, &topic.home_of(number)));
            edits.push(Edit::delete(dir.clone()));
        }
        if edits.is_empty() {
            return Ok(edits);
        }
        // No shutdown trims the time index of a stray. Unless recovery does, retention takes its
        // zeros for the age of the segment.
        let marker = StorePath::new(layout::CLEAN_SHUTDOWN_FILE);
        edits.extend(store.get(&marker).map(|_| Edit::delete(marker.clone())));
        for name in CHECKPOINTS {
            edits.extend(self.checkpoint_edit(store, StorePath::new(name))?);
        }
        Ok(edits)
    }

    /// Removes the successors from a checkpoint, and adds the log start offsets that the broker has
    /// dropped with the strays. A corrupt checkpoint has a repair of its own.
    fn checkpoint_edit(&self, store: &Store, path: StorePath) -> Result<Option<Edit>, ReadError> {
        let Some(old) = read_offset_checkpoint(store, &path) else {
            return Ok(None);
        };
        let replaced: BTreeSet<&String> = self.replaced.iter().map(|topic| &topic.name).collect();
        let mut entries = old.clone();
        entries.retain(|(name, ..)| !replaced.contains(name));
        if path.as_str() == layout::LOG_START_OFFSETS {
            for (topic, number, dir) in self.stray_partitions() {
                if let Some(start) = raised_log_start(store, dir)? {
                    entries.retain(|(name, own, _)| (name, *own) != (&topic.name, number));
                    entries.push((topic.name.clone(), number, start));
                }
            }
        }
        Ok((entries != old).then(|| Edit::create(path, checkpoint::write_offsets(entries))))
    }
}

fn has_user_records(store: &Store, topic: &StoredTopic) -> bool {
    !topic.is_internal() && topic.has_records(store)
}

/// Drops the topics that the lost metadata itself had set aside. `unknown` are the lost ones among
/// the `current` topics.
fn drop_earlier_strays(
    store: &Store,
    strays: &mut Vec<StoredTopic>,
    current: &[StoredTopic],
    unknown: &[StoredTopic],
) {
    let [loaded, served] = [layout::RECOVERY_POINTS, layout::REPLICATION_OFFSETS].map(|name| {
        let entries = read_offset_checkpoint(store, &StorePath::new(name));
        entries
            .into_iter()
            .flatten()
            .map(|(topic, ..)| topic)
            .collect::<BTreeSet<_>>()
    });
    let in_place: Vec<_> = unknown
        .iter()
        .filter(|topic| has_user_records(store, topic))
        .collect();
    if in_place.iter().any(|topic| loaded.contains(&topic.name)) {
        // A startup without the metadata would have dropped that topic's recovery points.
        strays.clear();
    } else if !in_place.is_empty() || current.is_empty() && !served.is_empty() {
        // A broker without partitions leaves its high watermarks alone, so they list the topics
        // that it served last. Someone may have renamed a part of those back.
        strays.retain(|topic| served.contains(&topic.name));
    }
}

/// Keeps one topic of each name: that with the newest record.
fn newest_of_each_name(
    store: &Store,
    all: Vec<StoredTopic>,
) -> Result<Vec<StoredTopic>, ReadError> {
    let newest_ms = |topic: &StoredTopic| {
        FolderEvidence::scan(store, slice::from_ref(topic)).map(|evidence| evidence.newest_ms)
    };
    let mut by_name = BTreeMap::new();
    for topic in all {
        match by_name.get(&topic.name) {
            Some(rival) if newest_ms(rival)? >= newest_ms(&topic)? => {}
            _ => drop(by_name.insert(topic.name.clone(), topic)),
        }
    }
    Ok(by_name.into_values().collect())
}

/// Returns the offset up to which a user has deleted records from the first segment in `dir`.
///
/// That deletion moves the start of the first leader epoch into the middle of its batches. An epoch
/// that begins with its first batch proves nothing, because the checkpoint may have been lost.
fn raised_log_start(store: &Store, dir: &StorePath) -> Result<Option<i64>, ReadError> {
    let first_epoch = read_leader_epochs(store, dir)?.first().copied();
    let both = first_epoch.zip(first_base_offset(store, dir));
    let Some(((epoch, start), base)) = both.filter(|((_, start), base)| start > base) else {
        return Ok(None);
    };
    let first_segment = layout::segment_file_path(dir, base, layout::LOG, layout::NO_SUFFIX);
    let (mut has_earlier_batch, mut has_later_batch) = (false, false);
    for_each_intact_batch(store, dir, &mut |batches, intact| {
        if *batches.path() == first_segment && intact.batch.is_v2() {
            let is_of_epoch = intact
                .batch
                .header
                .leader_epoch()
                .is_ok_and(|own| own == epoch);
            has_earlier_batch |= is_of_epoch && intact.base < start;
            has_later_batch |= intact.last >= start;
        }
        Ok(())
    })?;
    Ok((has_earlier_batch && has_later_batch).then_some(start))
}
