//! Finds the partitions, segments and metadata that other files show to have existed. The broker
//! notices none of this, and starts with an empty log in their place.

use super::metadata::MetadataLoss;
use crate::format::index::OFFSET_ENTRY;
use crate::format::layout::{self, DirSuffix, SnapshotState};
use crate::history::{
    History, checkpointed_partitions, checkpointed_watermarks, recently_deleted_partitions,
};
use crate::ids;
use crate::open::cluster::{is_kraft_meta_properties, is_zookeeper_directory};
use crate::open::leader_epochs::read_leader_epochs;
use crate::open::replicas::NodeReplicationState;
use crate::topics;
use std::cell::LazyCell;
use std::collections::BTreeSet;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::facts;
use storescope_model::result::claim::{Checked, ClaimSubject};
use storescope_model::result::effects::ReplicationRole;
use storescope_model::result::partition::PartitionFate;
use storescope_model::{Finding, Location, Severity};

/// What a startup has found, from which the absent parts follow.
pub(crate) struct AbsenceCheck<'a> {
    pub store: &'a Store,
    pub partitions: &'a [PartitionFate],
    pub replicas: &'a NodeReplicationState,
    pub history: &'a History,
    pub metadata_loss: Option<MetadataLoss>,
}

impl AbsenceCheck<'_> {
    /// Adds one finding for each partition that lacks a part, and returns what was compared.
    pub fn run(&self, findings: &mut Vec<Finding>) -> Vec<(ClaimSubject, Checked)> {
        let is_metadata = |log: &&PartitionFate| log.name == layout::METADATA_DIR;
        let metadata_logs = self.partitions.iter().filter(is_metadata).count();
        let logs = self
            .partitions
            .iter()
            .filter(|log| !is_metadata(log) && layout::parse_dir_name(&log.name, &[]).is_some());
        let (mut segments, mut starts, mut ends) = (Vec::new(), Vec::new(), Vec::new());
        let (mut indexes, mut witnessed, mut unwitnessed) = (0usize, 0usize, false);
        let (mut emptied, deleted) = (Vec::new(), recently_deleted_partitions(self.store));
        for log in logs {
            let files = LogFolder::list(self.store, log);
            indexes = indexes.saturating_add(files.files_where(layout::is_index_file_name).count());
            match files.has_witness_of_end() {
                true => witnessed = witnessed.saturating_add(1),
                false => unwitnessed |= log.bytes > 0,
            }
            match files.absent_segment(log.log_start.before.unwrap_or(0)) {
                Some(absent) => segments.push(absent),
                None => {
                    let watermark = files.watermark_without_segments();
                    let watermark = watermark.filter(|_| !deleted.contains(&files.dir));
                    emptied.extend(watermark.map(|watermark| (files.dir.clone(), watermark)));
                    starts.extend(files.witness_of_earlier_start());
                    ends.extend(files.witness_of_longer_log());
                }
            }
        }
        findings.extend(self.absent_metadata());
        let compared_partitions = self.check_partitions(findings);
        findings.extend(absence_findings(ids::K_SEGMENT_ABSENT, segments));
        findings.extend(emptied_partition_findings(emptied));
        findings.extend(absence_findings(ids::K_LOG_START_MISSING, starts));
        findings.extend(absence_findings(ids::K_LOG_ENDS_EARLY, ends));
        // The other logs prove nothing about one whose end no file records.
        let compared_ends = if unwitnessed { 0 } else { witnessed };
        let compared = [
            (ClaimSubject::MetadataLog, metadata_logs),
            (ClaimSubject::Partitions, compared_partitions),
            (ClaimSubject::LogFiles, indexes),
            (ClaimSubject::LogEnds, compared_ends),
        ];
        Vec::from(compared.map(|(subject, count)| (subject, Checked::agreed(count))))
    }

    /// Checks that each partition has a folder. Only the metadata knows of a recent deletion, so
    /// the checkpoints count only without it. Returns the number of partitions that have one.
    fn check_partitions(&self, findings: &mut Vec<Finding>) -> usize {
        let expected: BTreeSet<StorePath> = match self.replicas.assigned_partitions() {
            Some(assigned) => assigned.iter().cloned().collect(),
            None => checkpointed_partitions(self.store),
        };
        let mut absent = expected.clone();
        absent.retain(|dir| !self.history.pending.contains(dir));
        // A stray folder has a finding of its own, if it holds records of the present topic.
        let logs = self.partitions.iter().filter(|log| log.bytes > 0);
        let with_records = BTreeSet::from_iter(logs.map(|log| log.name.as_str()));
        let stands_for_partition = |dir: &&StorePath| {
            !dir.as_str().ends_with("-stray")
                || with_records.contains(dir.as_str()) && !self.history.retired.contains(dir)
        };
        for dir in self.store.dirs().filter(stands_for_partition) {
            if let Some(name) = layout::parse_dir_name(dir.as_str(), &DirSuffix::ALL)
                && name.mark != DirSuffix::Delete
            {
                absent.remove(&StorePath::new(&name.topic_partition()));
            }
        }
        let role = |dir: &StorePath| self.replicas.partition_replication(dir);
        let count = |wanted| absent.iter().filter(|dir| role(dir) == wanted).count();
        let [refetched, unsure] = [ReplicationRole::Follower, ReplicationRole::Unknown].map(count);
        // The first partition is named in the headline, so it should be one that needs a backup.
        let mut dirs = Vec::from_iter(&absent);
        dirs.sort_by_key(|dir| role(dir) == ReplicationRole::Follower);
        let watermarks = LazyCell::new(|| checkpointed_watermarks(self.store));
        let listed = users_first(dirs, |dir| dir).map(|dir| {
            let mut facts = facts! { path = dir, partitions = absent.len() };
            if let Some(watermark) = watermarks.get(dir).filter(|it| **it > 0) {
                facts.extend(facts! { watermark = *watermark });
            }
            match absent.len().saturating_sub(refetched) {
                0 => facts.extend(facts! { refetched = refetched }),
                needed if refetched == 0 => facts.extend(facts! { needed = needed }),
                needed => facts.extend(facts! { needed = needed, others = refetched }),
            }
            if unsure > 0 {
                facts.extend(facts! { unsure = unsure });
            }
            let place = Some(Location::missing(dir));
            Finding::new(ids::K_PARTITIONS_ABSENT, Severity::Warning, place, facts)
        });
        findings.extend(listed);
        expected.len().saturating_sub(absent.len())
    }

    /// Reports a metadata log that lacks a part, or that the only controller lacks entirely.
    fn absent_metadata(&self) -> Option<Finding> {
        let absence = self
            .absent_metadata_segment()
            .or_else(|| self.absent_metadata_log())?;
        let mut facts = facts! { path = &absence.path, witness = &absence.witness };
        let folder = StorePath::new(layout::METADATA_DIR);
        if !self.replicas.is_only_controller {
            facts.extend(facts! { remains = &folder });
        }
        if self.replicas.has_other_controllers {
            facts.extend(facts! { shared = &folder });
        }
        let place = Some(Location::missing(&absence.path));
        Some(Finding::new(
            ids::K_METADATA_MISSING,
            Severity::Error,
            place,
            facts,
        ))
    }

    fn absent_metadata_segment(&self) -> Option<Absence> {
        let mut logs = self.partitions.iter();
        let files = LogFolder::list(
            self.store,
            logs.find(|log| log.name == layout::METADATA_DIR)?,
        );
        files
            .absent_segment(files.newest_metadata_snapshot_end())
            .or_else(|| files.witness_of_longer_log())
    }

    /// A partition with records shows that the cluster had metadata.
    fn absent_metadata_log(&self) -> Option<Absence> {
        let meta = StorePath::new(layout::META_PROPERTIES);
        let dir = StorePath::new(layout::METADATA_DIR);
        if self.metadata_loss != Some(MetadataLoss::Absent)
            || !is_kraft_meta_properties(self.store, &meta)
        {
            return None;
        }
        let mut logs = self.partitions.iter();
        let had_records =
            |log: &PartitionFate| log.bytes > 0 || log.high_watermark.before > Some(0);
        let log = logs.find(|log| log.name != layout::METADATA_DIR && had_records(log))?;
        Some(Absence {
            path: dir,
            witness: StorePath::new(&log.name),
        })
    }
}

/// Notes what the directory cannot show: that it should have partitions although it has none, or
/// that ZooKeeper still has their topics. An emptied directory that was formatted looks new.
pub(crate) fn absent_evidence_finding(store: &Store) -> Option<Finding> {
    let has = |name| store.get(&StorePath::new(name)).is_some();
    let is_empty = has(layout::META_PROPERTIES)
        && store.dirs().all(|dir| dir.as_str() == layout::METADATA_DIR)
        && !store
            .files()
            .any(|(path, file)| path.name().ends_with(layout::LOG) && file.size() > 0);
    let id = match (is_empty, has(layout::RECOVERY_POINTS)) {
        (true, false) => ids::K_FIRST_STARTUP,
        (true, true) => ids::K_DIRECTORY_EMPTY,
        (false, _) if is_zookeeper_directory(store) => ids::K_ZOOKEEPER_UNREAD,
        (false, _) => return None,
    };
    Some(Finding::new(id, Severity::Info, None, facts! {}).into_history())
}

fn is_internal(path: &StorePath) -> bool {
    let folder = path.as_str().split('/').next().unwrap_or_default();
    layout::parse_dir_name(folder, &DirSuffix::ALL).is_some_and(|it| topics::is_internal(&it.topic))
}

/// A segment or a folder that lacks records, and the file that shows it.
struct Absence {
    path: StorePath,
    witness: StorePath,
}

/// Yields `items`, those of users' topics before the others. None is left out, because the advice
/// depends on this node's role for each partition.
pub(super) fn users_first<T>(
    mut items: Vec<T>,
    path: impl Fn(&T) -> &StorePath,
) -> impl Iterator<Item = T> {
    items.sort_by_key(|item| is_internal(path(item)));
    items.into_iter()
}

/// Reports each of `absences`, with the number of all.
fn absence_findings(id: &str, absences: Vec<Absence>) -> impl Iterator<Item = Finding> {
    let partitions = absences.len();
    users_first(absences, |it| &it.path).map(move |Absence { path, witness }| {
        let facts = facts! { path = &path, witness = &witness, partitions = partitions };
        Finding::new(
            id,
            Severity::Warning,
            Some(Location::whole(&witness, 0)),
            facts,
        )
    })
}

/// Reports each partition that has no segment, with its high watermark.
fn emptied_partition_findings(emptied: Vec<(StorePath, i64)>) -> impl Iterator<Item = Finding> {
    let partitions = emptied.len();
    users_first(emptied, |(dir, _)| dir).map(move |(dir, watermark)| {
        let facts = facts! { path = &dir, watermark = watermark, partitions = partitions };
        let place = Some(Location::whole(&dir, 0));
        Finding::new(ids::K_SEGMENTS_GONE, Severity::Warning, place, facts)
    })
}

/// The names of the files of one log in the input.
struct LogFolder<'a> {
    store: &'a Store,
    log: &'a PartitionFate,
    dir: StorePath,
    names: Vec<String>,
}

impl<'a> LogFolder<'a> {
    fn list(store: &'a Store, log: &'a PartitionFate) -> Self {
        let dir = StorePath::new(&log.name);
        let entries = store.list(&dir).unwrap_or_default().into_iter();
        Self {
            store,
            log,
            dir,
            names: entries.map(|entry| entry.name).collect(),
        }
    }

    /// Yields the files whose name is an offset and meets `condition`, each with that offset.
    fn files_where(&self, condition: impl Fn(&str) -> bool) -> impl Iterator<Item = (i64, &str)> {
        let names = self.names.iter().filter(move |name| condition(name));
        names.filter_map(|name| Some((layout::offset_from_name(name).ok()?, name.as_str())))
    }

    fn newest_metadata_snapshot_end(&self) -> i64 {
        let snapshots = self.names.iter();
        let snapshots = snapshots.filter_map(|name| layout::parse_raft_snapshot_name(name));
        let complete = snapshots.filter(|snapshot| snapshot.state == SnapshotState::Complete);
        complete.fold(0, |end, snapshot| end.max(snapshot.end_offset))
    }

    /// Returns the first segment of which only an index is left, unless it ended by `needed_from`.
    /// The broker creates a segment before its indexes. It renames one before it deletes or
    /// replaces it, so a name with a further suffix counts as present.
    fn absent_segment(&self, needed_from: i64) -> Option<Absence> {
        let segments = self.files_where(|name| name.contains(layout::LOG));
        let bases: BTreeSet<i64> = segments.map(|(base, _)| base).collect();
        let is_needed = |base: i64| {
            bases
                .range(base..)
                .next()
                .is_none_or(|next| *next > needed_from)
        };
        let (base, index) = self
            .files_where(layout::is_index_file_name)
            .find(|(base, _)| !bases.contains(base) && is_needed(*base))?;
        Some(Absence {
            path: layout::segment_file_path(&self.dir, base, layout::LOG, layout::NO_SUFFIX),
            witness: self.dir.join(index),
        })
    }

    /// Returns the high watermark of a log that has had records and has no segment. Retention
    /// always leaves one. It is `None` if the recovery point shows the loss too.
    fn watermark_without_segments(&self) -> Option<i64> {
        let log = self.log;
        let end = log.log_end.before?;
        let has_segment = self.names.iter().any(|name| name.contains(layout::LOG));
        let is_shown = has_segment || log.recovery_point.before > Some(end);
        (log.high_watermark.before).filter(|watermark| !is_shown && *watermark > end)
    }

    /// Returns a producer snapshot, a leader epoch or an index entry after the end of the log. It
    /// is `None` if damage or a checkpoint already shows that the end is lost.
    fn witness_of_longer_log(&self) -> Option<Absence> {
        let log = self.log;
        let end = log.log_end.before?.max(self.newest_metadata_snapshot_end());
        let checkpointed = log.checkpointed_end();
        if log.cut_bytes() > 0 || checkpointed > Some(end) {
            return None;
        }
        let mut snapshots = self.files_where(|name| name.ends_with(layout::SNAPSHOT));
        let witness = match snapshots.find(|(offset, _)| *offset > end) {
            Some((_, name)) => name,
            None if epoch_starts(self.store, &self.dir).is_some_and(|(_, last)| last > end) => {
                layout::LEADER_EPOCHS
            }
            None => self.used_index_of_empty_segment(end)?,
        };
        Some(Absence {
            path: self.dir.clone(),
            witness: self.dir.join(witness),
        })
    }

    /// Returns the offset index of the segment that begins at the log's `end`, if it has an entry.
    /// The store records a failed read.
    fn used_index_of_empty_segment(&self, end: i64) -> Option<&str> {
        let mut indexes = self.files_where(|name| name.ends_with(layout::INDEX));
        let (_, name) = indexes.find(|(base, _)| *base == end)?;
        let file = self.store.get(&self.dir.join(name))?;
        let mut entry = [0; 8];
        let is_read = file.size() >= OFFSET_ENTRY && file.read_exact_at(0, &mut entry).is_ok();
        (is_read && entry != [0; 8]).then_some(name)
    }

    fn has_witness_of_end(&self) -> bool {
        let checkpointed = self
            .log
            .high_watermark
            .before
            .or(self.log.recovery_point.before);
        let is_witness =
            |name: &String| name.ends_with(layout::SNAPSHOT) || name == layout::LEADER_EPOCHS;
        checkpointed.is_some() || self.names.iter().any(is_witness)
    }

    fn witness_of_earlier_start(&self) -> Option<Absence> {
        let log_start = self.log.log_start.before.unwrap_or(0);
        lost_start(self.store, &self.dir, log_start).map(|_| Absence {
            path: self.dir.clone(),
            witness: self.dir.join(layout::LEADER_EPOCHS),
        })
    }
}

/// Returns the offset at which a partition began, if its oldest segments are lost. An index without
/// its segment shows that, and so do the leader epochs. Retention moves those along
/// (`LeaderEpochFileCache#truncateFromStart`) while its `.deleted` files still exist, except with
/// tiered storage. A selection of files has none of the files at the directory's top.
pub(crate) fn lost_start(store: &Store, dir: &StorePath, log_start: i64) -> Option<i64> {
    let top_files = [layout::META_PROPERTIES, layout::RECOVERY_POINTS];
    (top_files.into_iter()).find_map(|name| store.get(&StorePath::new(name)))?;
    let entries = store.list(dir).unwrap_or_default();
    let first = |is_of_kind: fn(&str) -> bool| {
        let files = entries.iter().filter(|entry| is_of_kind(&entry.name));
        files
            .flat_map(|file| layout::offset_from_name(&file.name))
            .min()
    };
    let base = first(|name| name.contains(layout::LOG)).filter(|base| *base > log_start)?;
    let is_tiered = store.is_dir(&StorePath::new(layout::REMOTE_INDEX_CACHE));
    let first_epoch = epoch_starts(store, dir)
        .filter(|_| !is_tiered)
        .map(|(first, _)| first);
    let witnesses = first_epoch
        .into_iter()
        .chain(first(layout::is_index_file_name));
    witnesses.min().filter(|start| *start < base)
}

/// Returns the offsets at which the first and the last leader epoch begin. It is `None` for a
/// corrupt file, which the simulated startup reports.
fn epoch_starts(store: &Store, dir: &StorePath) -> Option<(i64, i64)> {
    let epochs = read_leader_epochs(store, dir).ok()?;
    Some((epochs.first()?.1, epochs.last()?.1))
}
