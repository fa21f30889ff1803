//! Simulates consume queues that are stored in RocksDB (`RocksDBConsumeQueueStore`,
//! `storeType=defaultRocksDB`).
//!
//! A queue's bounds are two stored offsets: the maximum, written with every message, and the
//! minimum, computed on demand. Dispatch overwrites whatever entry is at a message's queue offset,
//! and truncation only lowers the maximum. Unlike with queue files, the broker never checks that
//! entries are consecutive.
//!
//! The simulation assumes that the broker's writer thread keeps up with the scan, as it does unless
//! the log is tiny. Up to 5.3.1 only the queues of known topics are truncated; all topics are
//! assumed to be known.
//!
//! The analysis reads the entries through virtual queue files: views that present the RocksDB
//! entries in the format of consume queue files. They are not part of the store.

use super::queue_bounds::{QueueBounds, TruncationResult};
use crate::format::consume_queue::{self, UNIT, UNIT_U64, Unit};
use crate::format::layout::{self, QueueKey, file_name};
use crate::format::rocksdb_queue::{self as format, OffsetRecord, PhyAndCqOffset};
use crate::ids;
use crate::options::Settings;
use crate::rules;
use crate::startup::common::mapped_file_queue::{MappedFile, OFF_MAP};
use crate::startup::key_index::lazy_rebuild::DispatchRecord;
use crate::startup::{NO_OFFSET, StartupContext, StartupResult};
use std::collections::BTreeMap;
use std::rc::Rc;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{java_div, java_int, long_of, pos_of, u64_of, usize_of};
use storescope_bytes::store::overlay::FileNo;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::facts;
use storescope_model::replay::trace::{Change, LaneMove};
use storescope_model::{Finding, Location, Severity};
use storescope_rocksdb::write_ahead::WalRecoveryMode;
use storescope_rocksdb::{Database, DatabaseError, OpenOptions};

/// Each simulated startup verifies this many bytes of the newest tables of each column family.
const VERIFIED_BYTES: u64 = 16 << 20;

/// The state of the consume queues in RocksDB.
pub(crate) struct RocksDbQueues {
    database: Rc<Database>,
    /// `getMaxPhyOffsetInConsumeQueue`: the end offset of the last dispatched message.
    pub max_phy_offset: i64,
    /// The first and last entry of each queue, keyed by queue index.
    bounds: BTreeMap<usize, QueueBounds>,
    /// Views that present the RocksDB entries as consume queue files, keyed by queue index and
    /// start offset.
    virtual_files: BTreeMap<(usize, i64), FileNo>,
}

/// Presents a range of a RocksDB queue as a consume queue file, with zeros for missing entries.
struct VirtualQueueFile {
    database: Rc<Database>,
    queue: QueueKey,
    /// The queue offset of the file's first entry.
    first_queue_offset: i64,
    size: u64,
}

impl ReadAt for VirtualQueueFile {
    fn size(&self) -> u64 {
        self.size
    }

    /// Fills `buf` from the queue's entries. Missing and damaged entries read as zeros.
    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        buf.fill(0);
        let end = offset.saturating_add(u64_of(buf.len()));
        let Some(family) = self.database.family(format::UNITS) else {
            return Ok(());
        };
        let first_requested = self
            .first_queue_offset
            .saturating_add(long_of(offset / UNIT_U64));
        let first_key = format::unit_key(&self.queue, first_requested);
        let Some(mut entries) = damaged_as_missing(family.from(&first_key))? else {
            return Ok(());
        };
        while let Some((key, value)) = damaged_as_missing(entries.next_entry())?.flatten()
            && let Some((queue, queue_offset)) = format::parse_queue_entry_key(&key)
            && queue == self.queue
        {
            // Keys sort as unsigned bytes, so corrupt negative queue offsets come after all others.
            if queue_offset < first_requested {
                break;
            }
            let position = pos_of(queue_offset.saturating_sub(self.first_queue_offset))
                .saturating_mul(UNIT_U64);
            if position >= end {
                break;
            }
            // The first and last entries may extend beyond the requested range.
            let skipped = usize_of(offset.saturating_sub(position));
            let source = value.iter().take(usize_of(UNIT_U64)).skip(skipped);
            let target = buf
                .iter_mut()
                .skip(usize_of(position.saturating_sub(offset)));
            for (target_byte, source_byte) in target.zip(source) {
                *target_byte = *source_byte;
            }
        }
        Ok(())
    }
}

/// Turns a read of damaged RocksDB data into `None`, because the broker's clients see damaged
/// entries as missing.
fn damaged_as_missing<T>(read: Result<T, DatabaseError>) -> Result<Option<T>, ReadError> {
    match read {
        Ok(read) => Ok(Some(read)),
        Err(DatabaseError::Unread(error)) => Err(error),
        Err(DatabaseError::Damaged { .. }) => Ok(None),
    }
}

impl StartupContext<'_> {
    /// Opens the queue database and loads the bounds of each queue
    /// (`RocksDBConsumeQueueStore#load`).
    pub(crate) fn load_rocksdb_queues(&mut self) -> StartupResult {
        let mut rocksdb = RocksDbQueues {
            database: Rc::new(self.open_queue_database()?),
            max_phy_offset: 0,
            bounds: BTreeMap::new(),
            virtual_files: BTreeMap::new(),
        };
        if self.is_rule_enabled(&rules::ROCKSDB_QUEUES) {
            let (max_phy_offset, all_bounds) = read_queue_bounds(&rocksdb.database)?;
            let finding = damaged_sst_file_finding(self.store, &rocksdb.database, &all_bounds)?;
            self.observations.findings.extend(finding);
            rocksdb.max_phy_offset = max_phy_offset;
            for (key, bounds) in all_bounds {
                let queue_index = self.find_or_create_queue(&key.topic, key.id);
                rocksdb.bounds.insert(queue_index, bounds);
            }
        }
        let facts = facts! { queues = self.queues.len(), offset = rocksdb.max_phy_offset };
        let bounds_by_index = rocksdb.bounds.clone();
        // Setting a queue's last entry reads it through `self.rocksdb`.
        self.rocksdb = Some(rocksdb);
        for (queue_index, bounds) in bounds_by_index {
            let change = self.set_last_rocksdb_entry(queue_index, bounds.max, LaneMove::Read)?;
            self.dispatched.changes.extend(change);
        }
        self.record_step_with_dispatch(&rules::ROCKSDB_QUEUES, None, facts);
        Ok(())
    }

    /// Opens the queue database. Damage fails startup, or gives an empty database if that rule is
    /// disabled.
    fn open_queue_database(&mut self) -> StartupResult<Database> {
        match open_database(self.store).and_then(verify_max_offset_readable) {
            Ok(database) => Ok(database),
            Err(DatabaseError::Unread(error)) => Err(error.into()),
            Err(DatabaseError::Damaged { file, why })
                if self.is_rule_enabled(&rules::ROCKSDB_DAMAGED) =>
            {
                let location = Some(database_file_location(self.store, &file));
                let facts = facts! { path = &file, reason = why.id() };
                Err(self.record_startup_failure(&rules::ROCKSDB_DAMAGED, location, facts))
            }
            Err(DatabaseError::Damaged { .. }) => Ok(Database::default()),
        }
    }

    /// Moves the end of a RocksDB queue in the broker's memory to its entry `last`. Returns the
    /// change to the diagram of the store, if the end has moved.
    fn set_last_rocksdb_entry(
        &mut self,
        queue_index: usize,
        last: Option<PhyAndCqOffset>,
        movement: LaneMove,
    ) -> StartupResult<Option<Change>> {
        let entry = match last {
            Some(last) => self.read_rocksdb_queue_entry(queue_index, last.cq)?,
            None => None,
        };
        let Some(queue) = self.queues.get_mut(queue_index) else {
            return Ok(None);
        };
        let from = queue.end();
        queue.next_in_rocksdb = Some(last.map_or(0, |last| last.cq.wrapping_add(1)));
        // If the entry cannot be read, only the start of its message is known.
        let message_start = last.map_or(NO_OFFSET, |last| last.phy);
        queue.max_physic_offset = entry.map_or(message_start, Unit::end);
        let to = queue.end();
        Ok((from != to).then_some(Change::Lane {
            lane: queue.lane,
            from,
            to,
            how: movement,
        }))
    }

    fn virtual_file_start(&self, queue_offset: i64) -> i64 {
        queue_file_start(
            queue_offset,
            i64::from(self.settings.mapped_file_size_consume_queue),
        )
    }

    /// Reads the entry at a queue offset, including entries written during this startup
    /// (`getCQInKV`).
    fn read_rocksdb_queue_entry(
        &self,
        queue_index: usize,
        queue_offset: i64,
    ) -> StartupResult<Option<Unit>> {
        let (Some(rocksdb), Some(queue)) = (&self.rocksdb, self.queues.get(queue_index)) else {
            return Ok(None);
        };
        let file_start = self.virtual_file_start(queue_offset);
        let Some(file) = rocksdb.virtual_files.get(&(queue_index, file_start)) else {
            return read_original_queue_entry(&rocksdb.database, &queue.key, queue_offset);
        };
        let position = queue_offset
            .wrapping_mul(i64::from(UNIT))
            .wrapping_sub(file_start);
        let mut bytes = [0; 20];
        self.disk
            .reader(*file)
            .read_exact_at(pos_of(position), &mut bytes)?;
        Ok(parse_nonempty_queue_entry(&bytes))
    }

    /// Returns the view that presents a RocksDB queue's entries from byte offset `from` as a
    /// consume queue file. Creates the view if necessary.
    fn virtual_queue_file(&mut self, queue_index: usize, from: i64) -> Option<FileNo> {
        let size = pos_of(i64::from(self.settings.mapped_file_size_consume_queue));
        let queue = self.queues.get(queue_index)?.key.clone();
        let rocksdb = self.rocksdb.as_mut()?;
        let database = &rocksdb.database;
        let file = rocksdb
            .virtual_files
            .entry((queue_index, from))
            .or_insert_with(|| {
                let path = queue.folder().join(&file_name(from));
                let first_queue_offset = java_div(from, i64::from(UNIT));
                let database = database.clone();
                let units = VirtualQueueFile {
                    database,
                    queue,
                    first_queue_offset,
                    size,
                };
                self.disk.add_scratch_file(path, Rc::new(units))
            });
        Some(*file)
    }

    /// Writes a message's entry at its queue offset and makes it the queue's last entry
    /// (`putMessagePosition0`).
    pub(crate) fn put_in_rocksdb(&mut self, record: &DispatchRecord<'_>) -> StartupResult {
        let request = record.request;
        if !self.is_rule_enabled(&rules::ROCKSDB_PUT) {
            return Ok(());
        }
        let queue_index = self.find_or_create_record_queue(record);
        let entry = Unit {
            offset: request.commit_log_offset,
            size: request.msg_size,
            tags_code: record.tags_code(),
        };
        let queue_offset = request.queue_offset;
        self.write_virtual_entry(queue_index, queue_offset, entry)?;
        if let Some(rocksdb) = &mut self.rocksdb {
            rocksdb.max_phy_offset = entry.end();
            rocksdb.bounds.entry(queue_index).or_default().max = Some(PhyAndCqOffset {
                phy: entry.offset,
                cq: queue_offset,
            });
        }
        if let Some(queue) = self.queues.get_mut(queue_index) {
            if queue.save_end_before_change(entry.offset) {
                self.dispatched.queue_changed(queue_index);
            }
            queue.next_in_rocksdb = Some(queue_offset.wrapping_add(1));
            queue.max_physic_offset = entry.end();
            queue.rebuilt = queue.rebuilt.saturating_add(1);
        }
        self.dispatched.count_queued();
        if self.settings.release.policy().rocksdb_moves_checkpoint {
            self.checkpoint.logics_msg_timestamp = request.store_timestamp;
        }
        Ok(())
    }

    /// Writes an entry to the view that presents a RocksDB queue as files. The database itself is
    /// never written.
    #[inline]
    fn write_virtual_entry(
        &mut self,
        queue_index: usize,
        queue_offset: i64,
        entry: Unit,
    ) -> StartupResult {
        let file_start = self.virtual_file_start(queue_offset);
        if let Some(file) = self.virtual_queue_file(queue_index, file_start) {
            let position = queue_offset
                .wrapping_mul(i64::from(UNIT))
                .wrapping_sub(file_start);
            self.disk.write(file, pos_of(position), &entry.to_bytes())?;
        }
        Ok(())
    }

    fn queue_bounds(&self, queue_index: usize) -> QueueBounds {
        let rocksdb = self.rocksdb.as_ref();
        let bounds = rocksdb.and_then(|rocksdb| rocksdb.bounds.get(&queue_index));
        bounds.copied().unwrap_or_default()
    }

    fn set_queue_bounds(&mut self, queue_index: usize, bounds: QueueBounds) {
        if let Some(rocksdb) = &mut self.rocksdb {
            rocksdb.bounds.insert(queue_index, bounds);
        }
    }

    /// Lowers the maximum of each queue that points at or after the end of the log
    /// (`RocksDBConsumeQueueStore#truncateDirty`). No entry is deleted.
    pub(crate) fn truncate_rocksdb_queues(&mut self, process_offset: i64) -> StartupResult {
        let ahead = self.rocksdb.as_mut().filter(|rocksdb| {
            // Truncate only if the last dispatched message ends past the end of the log. That is
            // never so once the scan has dispatched a message, because dispatch overwrites
            // `max_phy_offset`.
            rocksdb.max_phy_offset > process_offset
        });
        let Some(rocksdb) = ahead else {
            return Ok(());
        };
        rocksdb.max_phy_offset = process_offset;
        let dirty = |(queue_index, bounds): (&usize, &QueueBounds)| {
            let max = bounds.max.filter(|max| max.phy >= process_offset);
            max.map(|max| (*queue_index, max))
        };
        let dirty: Vec<_> = rocksdb.bounds.iter().filter_map(dirty).collect();
        for (queue_index, max) in dirty {
            self.correct_max_cq_offset(queue_index, max, process_offset)?;
        }
        Ok(())
    }

    /// Lowers one queue's maximum, `old_last`, to its last entry before `log_end`
    /// (`correctMaxCqOffset`).
    fn correct_max_cq_offset(
        &mut self,
        queue_index: usize,
        old_last: PhyAndCqOffset,
        log_end: i64,
    ) -> StartupResult {
        let mut bounds = self.queue_bounds(queue_index);
        let read_entry = |queue_offset| self.read_rocksdb_queue_entry(queue_index, queue_offset);
        let truncation = bounds.plan_truncation((self.log.min_offset(), log_end), &read_entry)?;
        self.set_queue_bounds(queue_index, bounds);
        match truncation {
            TruncationResult::Unchanged => Ok(()),
            TruncationResult::To(new_last) => {
                self.truncate_rocksdb_queue(queue_index, old_last, new_last, log_end)
            }
            TruncationResult::Throws => {
                self.handle_truncation_error(queue_index, old_last, log_end)
            }
        }
    }

    /// Handles a queue that cannot be truncated, because even its first entry points after
    /// `log_end`. Up to 5.3.1 startup fails. Later releases leave the queue unchanged.
    fn handle_truncation_error(
        &mut self,
        queue_index: usize,
        last: PhyAndCqOffset,
        log_end: i64,
    ) -> StartupResult {
        let queue = self.queue_label_fact(queue_index);
        if self.is_rule_enabled(&rules::ROCKSDB_CUT_FAILS) {
            let facts = facts! { queue = queue, offset = log_end };
            return Err(self.record_startup_failure(&rules::ROCKSDB_CUT_FAILS, None, facts));
        }
        if self.is_rule_enabled(&rules::ROCKSDB_NOT_CUT) {
            let entries = last.cq.wrapping_add(1);
            let facts = facts! { queue = queue, offset = log_end, entries = entries };
            self.record_decision(&rules::ROCKSDB_NOT_CUT, None, facts);
            return Ok(());
        }
        // A test has disabled the release's rule to see its effect, so the queue is truncated after
        // all, as far as possible.
        let first = self.queue_bounds(queue_index).min.unwrap_or(last);
        self.truncate_rocksdb_queue(queue_index, last, first, log_end)
    }

    /// Moves a queue's last entry back from `old_last` to `new_last`, and records that as a step.
    fn truncate_rocksdb_queue(
        &mut self,
        queue_index: usize,
        old_last: PhyAndCqOffset,
        new_last: PhyAndCqOffset,
        log_end: i64,
    ) -> StartupResult {
        if !self.is_rule_enabled(&rules::ROCKSDB_CUT) {
            return Ok(());
        }
        let removed_entries = old_last.cq.wrapping_sub(new_last.cq);
        if let Some(rocksdb) = &mut self.rocksdb {
            rocksdb.bounds.entry(queue_index).or_default().max = Some(new_last);
        }
        if let Some(queue) = self.queues.get_mut(queue_index) {
            queue.add_truncated_entries(removed_entries);
        }
        let change = self.set_last_rocksdb_entry(queue_index, Some(new_last), LaneMove::Cut)?;
        let facts = facts! {
            queue = self.queue_label_fact(queue_index),
            cut = removed_entries,
            entries = new_last.cq.wrapping_add(1),
            offset = log_end,
        };
        self.record_step(&rules::ROCKSDB_CUT, None, facts, Vec::from_iter(change));
        Ok(())
    }

    /// Recreates the queue database because there is no commit log. The broker keeps the old queue
    /// ends in memory.
    pub(crate) fn destroy_rocksdb_queues(&mut self) {
        if let Some(rocksdb) = &mut self.rocksdb {
            rocksdb.database = Rc::default();
            rocksdb.max_phy_offset = 0;
            for bounds in rocksdb.bounds.values_mut() {
                (bounds.max, bounds.min) = (None, None);
            }
        }
    }

    /// Computes each RocksDB queue's minimum offset, as a client request would, and attaches views
    /// that let the analysis read its entries as consume queue files.
    pub(crate) fn present_rocksdb_queues_as_files(&mut self) -> StartupResult {
        let log_start = self.log.min_offset();
        for queue_index in self.queues.indices_in_broker_order() {
            let mut bounds = self.queue_bounds(queue_index);
            let read_entry =
                |queue_offset| self.read_rocksdb_queue_entry(queue_index, queue_offset);
            let first_unexpired = bounds.min_cq_offset(log_start, &read_entry)?;
            // If a test disables the rule, the queue keeps its expired entries.
            let min_offset = if self.is_rule_enabled(&rules::ROCKSDB_MIN) {
                first_unexpired
            } else {
                0
            };
            self.set_queue_bounds(queue_index, bounds);
            let Some(queue) = self.queues.get_mut(queue_index) else {
                continue;
            };

            queue.min_logic_offset = min_offset.wrapping_mul(i64::from(UNIT));
            let next_offset = queue.next_in_rocksdb.unwrap_or(0);
            self.attach_virtual_files(queue_index, min_offset, next_offset)?;
        }
        self.record_step_with_dispatch(
            &rules::ROCKSDB_MIN,
            None,
            facts! { queues = self.queues.len() },
        );
        Ok(())
    }

    /// Attaches views that present a RocksDB queue's entries `min..next` as consume queue files.
    /// They replace any earlier views, because a node that becomes master recomputes its queues.
    fn attach_virtual_files(&mut self, queue_index: usize, min: i64, next: i64) -> StartupResult {
        if let Some(queue) = self.queues.get_mut(queue_index) {
            queue.files.files.clear();
        }
        if next <= 0 {
            return Ok(());
        }
        let file_size = i64::from(self.settings.mapped_file_size_consume_queue);
        let queue_end = next.wrapping_mul(i64::from(UNIT));
        for file_start in self.virtual_file_starts(queue_index, min, next)? {
            let wrote = java_int(queue_end.wrapping_sub(file_start).min(file_size));
            if let Some(file) = self.virtual_queue_file(queue_index, file_start)
                && let Some(queue) = self.queues.get_mut(queue_index)
            {
                queue.files.files.push(MappedFile {
                    wrote,
                    flushed: wrote,
                    ..MappedFile::empty(file, OFF_MAP, file_name(file_start), file_start)
                });
            }
        }
        Ok(())
    }

    /// Returns the sorted start offsets of the files that would hold a queue's entries `min..next`.
    /// Files without entries, except the last, are left out, because a corrupt message may have put
    /// one entry far past all others.
    fn virtual_file_starts(
        &self,
        queue_index: usize,
        min: i64,
        next: i64,
    ) -> StartupResult<Vec<i64>> {
        let (Some(rocksdb), Some(queue)) = (&self.rocksdb, self.queues.get(queue_index)) else {
            return Ok(Vec::new());
        };
        let first_start = self.virtual_file_start(min);
        let last_start = self.virtual_file_start(next.wrapping_sub(1));
        // A damaged queue can end before it begins, and `range` panics on reversed bounds.
        let keys = (queue_index, first_start)..=(queue_index, last_start.max(first_start));
        // Dispatch writes only to virtual files, so the database lacks the entries of this startup.
        let written = rocksdb.virtual_files.range(keys);
        let mut starts: Vec<i64> = written.map(|((_, start), _)| *start).collect();
        // The last file is needed even if it is empty, because its write position marks the queue's
        // end.
        starts.push(last_start);
        let file_size = i64::from(self.settings.mapped_file_size_consume_queue);
        let first_entry = Some((queue.key.clone(), min));
        visit_first_entry_per_file(
            &rocksdb.database,
            first_entry,
            file_size,
            &mut |key, queue_offset| {
                let is_in_range = queue_offset < next && *key == queue.key;
                if is_in_range {
                    starts.push(self.virtual_file_start(queue_offset));
                }
                is_in_range
            },
        )?;
        starts.sort();
        starts.dedup();
        Ok(starts)
    }
}

/// Reads the end offset of the last dispatched message and the bounds of every queue.
pub(super) fn read_queue_bounds(
    database: &Database,
) -> Result<(i64, BTreeMap<QueueKey, QueueBounds>), ReadError> {
    let (mut end, mut queues) = (0, BTreeMap::<_, QueueBounds>::new());
    let offsets = database.family(format::OFFSETS);
    let entries = offsets
        .map(|family| family.from(&[]))
        .map(damaged_as_missing);
    if let Some(Some(mut entries)) = entries.transpose()? {
        while let Some((key, value)) = damaged_as_missing(entries.next_entry())?.flatten() {
            match format::parse_offset_record(&key, &value) {
                Some(OffsetRecord::End(offset)) => end = offset,
                Some(OffsetRecord::Max(queue, max)) => {
                    queues.entry(queue).or_default().max = Some(max)
                }
                Some(OffsetRecord::Min(queue, min)) => {
                    queues.entry(queue).or_default().min = Some(min)
                }
                None => {}
            }
        }
    }
    Ok((end, queues))
}

/// Fails if damage in the newest SST file of the `offset` column family hides the stored maximum
/// physical offset. The broker reads that value first, so its `load()` fails too.
pub(super) fn verify_max_offset_readable(database: Database) -> Result<Database, DatabaseError> {
    if let Some(family) = database.family(format::OFFSETS)
        && let Err(DatabaseError::Damaged { file, why }) = family.get(&format::end_key())
        && family.is_newest(&file)
    {
        return Err(DatabaseError::Damaged { file, why });
    }
    Ok(database)
}

/// Returns a finding for a damaged SST file, which RocksDB's background compaction will hit during
/// or after startup. The newest tables are compacted next, and so are those with a queue's last
/// entry. Damage in an older one shows as messages without an entry.
pub(super) fn damaged_sst_file_finding(
    store: &Store,
    database: &Database,
    queues: &BTreeMap<QueueKey, QueueBounds>,
) -> StartupResult<Option<Finding>> {
    let last_units = queues.iter().filter_map(|(queue, bounds)| {
        Some((format::UNITS, format::unit_key(queue, bounds.max?.cq)))
    });
    let mut probes = last_units.chain([(format::OFFSETS, format::end_key())]);
    let verified = database
        .verify_newest_tables(VERIFIED_BYTES)
        .and_then(|()| {
            probes.try_for_each(|(family, key)| match database.family(family) {
                Some(family) => family.get(&key).map(drop),
                None => Ok(()),
            })
        });
    match verified {
        Ok(()) => Ok(None),
        Err(DatabaseError::Unread(error)) => Err(error.into()),
        Err(DatabaseError::Damaged { file, .. }) => {
            let place = Some(database_file_location(store, &file));
            let facts = facts! { path = &file };
            let id = ids::ROCKSDB_TABLE;
            Ok(Some(Finding::new(id, Severity::Error, place, facts)))
        }
    }
}

/// Reads a queue entry from the unmodified database.
pub(super) fn read_original_queue_entry(
    database: &Database,
    queue: &QueueKey,
    queue_offset: i64,
) -> StartupResult<Option<Unit>> {
    let Some(family) = database.family(format::UNITS) else {
        return Ok(None);
    };
    let value = damaged_as_missing(family.get(&format::unit_key(queue, queue_offset)))?;
    Ok(value
        .flatten()
        .and_then(|value| parse_nonempty_queue_entry(&value)))
}

fn parse_nonempty_queue_entry(bytes: &[u8]) -> Option<Unit> {
    let unit = consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ()).ok();
    unit.filter(|unit| unit.size != 0)
}

/// Returns the location of a damaged or missing database file.
pub(crate) fn database_file_location(store: &Store, file: &StorePath) -> Location {
    let size = store.get(file).map(|file| file.size());
    size.map_or_else(
        || Location::missing(file),
        |size| Location::whole(file, size),
    )
}

/// Visits the first RocksDB entry in each range of queue offsets that would form one consume queue
/// file of `file_size` bytes. Starts at the entry `from`, if given, and goes queue by queue until
/// `visit` returns false.
fn visit_first_entry_per_file(
    database: &Database,
    from: Option<(QueueKey, i64)>,
    file_size: i64,
    visit: &mut dyn FnMut(&QueueKey, i64) -> bool,
) -> Result<(), ReadError> {
    let Some(family) = database.family(format::UNITS) else {
        return Ok(());
    };
    let mut seek_key = match from {
        Some((queue, queue_offset)) => format::unit_key(&queue, queue_offset),
        None => Vec::new(),
    };
    while let Some(mut entries) = damaged_as_missing(family.from(&seek_key))?
        && let Some((key, _)) = damaged_as_missing(entries.next_entry())?.flatten()
        && let Some((queue, queue_offset)) = format::parse_queue_entry_key(&key)
    {
        if !visit(&queue, queue_offset) {
            break;
        }
        seek_key = next_file_seek_key(&key, &queue, queue_offset, file_size);
    }
    Ok(())
}

/// Returns the key at which the queue file after that of the entry `key` begins. The result is
/// always greater than `key`, even if a corrupt queue offset is negative or overflows.
fn next_file_seek_key(key: &[u8], queue: &QueueKey, queue_offset: i64, file_size: i64) -> Vec<u8> {
    let next_file = queue_file_start(queue_offset, file_size).saturating_add(file_size);
    let successor = [key, &[0]].concat();
    format::unit_key(queue, java_div(next_file, i64::from(UNIT))).max(successor)
}

/// Returns the start offset in bytes of the queue file that would hold entry `queue_offset`, for
/// files of the given size.
fn queue_file_start(queue_offset: i64, size: i64) -> i64 {
    let offset = queue_offset.wrapping_mul(i64::from(UNIT));
    offset.wrapping_sub(offset.checked_rem_euclid(size).unwrap_or(0))
}

/// The path and content of a view that presents RocksDB queue entries as a consume queue file.
pub(crate) type PathAndContent = (StorePath, Rc<dyn ReadAt>);

/// Presents the store's RocksDB queues as consume queue files, for the loss analysis.
pub(crate) fn virtual_queue_files(
    store: &Store,
    settings: &Settings,
) -> Result<Vec<PathAndContent>, ReadError> {
    let mut files: Vec<PathAndContent> = Vec::new();
    let Some(database) = damaged_as_missing(open_database(store))? else {
        return Ok(files);
    };
    let database = Rc::new(database);
    let file_size = i64::from(settings.mapped_file_size_consume_queue);
    visit_first_entry_per_file(&database, None, file_size, &mut |queue, queue_offset| {
        let file_start = queue_file_start(queue_offset, file_size);
        let view = VirtualQueueFile {
            database: database.clone(),
            queue: queue.clone(),
            first_queue_offset: java_div(file_start, i64::from(UNIT)),
            size: pos_of(file_size),
        };
        files.push((queue.folder().join(&file_name(file_start)), Rc::new(view)));
        true
    })?;
    Ok(files)
}

/// Returns the queues in RocksDB whose last message is before `log_start`, each with the offset at
/// which it ends. Compaction removes their entries, so only the table of offsets has them.
pub(crate) fn idle_queue_ends(
    store: &Store,
    log_start: i64,
) -> Result<BTreeMap<QueueKey, i64>, ReadError> {
    let Some(database) = damaged_as_missing(open_database(store))? else {
        return Ok(BTreeMap::new());
    };
    let (_, mut queues) = read_queue_bounds(&database)?;
    queues.retain(|_, bounds| {
        bounds
            .max
            .is_some_and(|max| max.phy < log_start && max.cq >= 0)
    });
    Ok(queues
        .into_iter()
        .map(|(queue, bounds)| (queue, bounds.next_offset()))
        .collect())
}

/// Returns true if the queue database opens, and its newest tables pass their checksums.
pub(crate) fn has_intact_tables(store: &Store) -> Result<bool, ReadError> {
    let verified = open_database(store).and_then(|it| it.verify_newest_tables(VERIFIED_BYTES));
    Ok(damaged_as_missing(verified)?.is_some())
}

/// Opens the queue database in whichever of its possible directories has one.
pub(crate) fn open_database(store: &Store) -> Result<Database, DatabaseError> {
    let folders = format::FOLDERS.map(StorePath::new);
    let current = |folder: &&StorePath| store.get(&folder.join("CURRENT")).is_some();
    let folder = folders.iter().find(current).or(folders.first());
    let folder = folder.cloned().unwrap_or_else(layout::consume_queue_dir);
    let how = OpenOptions {
        families: Some(&[format::UNITS, format::OFFSETS]),
        replay: WalRecoveryMode::ToTheDamage,
    };
    Database::open(store, &folder, how)
}

#[cfg(test)]
mod tests {
    use super::*;
    use storescope_rocksdb::varint::masked_crc;

    /// Returns a manifest or write-ahead log that holds one record.
    fn record_log(record: &[u8]) -> Rc<dyn ReadAt> {
        let type_and_data = [&[1_u8][..], record].concat();
        let crc = masked_crc(crc32c::crc32c(&type_and_data)).to_le_bytes();
        let length = u16::try_from(record.len()).unwrap().to_le_bytes();
        Rc::new([&crc[..], &length[..], &type_and_data[..]].concat())
    }

    /// Returns a database that holds these entries of `queue`, each with its queue offset.
    fn database_with(queue: &QueueKey, entries: &[(i64, [u8; 20])]) -> Database {
        const PUT: u8 = 1;
        let sequence = 1_u64;
        let mut batch = sequence.to_le_bytes().to_vec();
        batch.extend(u32::try_from(entries.len()).unwrap().to_le_bytes());
        for (queue_offset, value) in entries {
            let key = format::unit_key(queue, *queue_offset);
            batch.push(PUT);
            for field in [&key[..], &value[..]] {
                batch.push(u8::try_from(field.len()).unwrap());
                batch.extend_from_slice(field);
            }
        }
        // The required fields are the log number, the next file number and the last sequence.
        let manifest = [2, 0, 3, 3, 4, 0];
        let folder = StorePath::new("consumequeue");
        let mut store = Store::default();
        store.insert(folder.join("CURRENT"), Rc::new(b"MANIFEST-1\n".to_vec()));
        store.insert(folder.join("MANIFEST-1"), record_log(&manifest));
        store.insert(folder.join("2.log"), record_log(&batch));
        open_database(&store).unwrap()
    }

    #[test]
    fn a_negative_queue_offset_does_not_overwrite_the_first_entry() {
        let queue = QueueKey {
            topic: "orders".into(),
            id: 0,
        };
        let file = VirtualQueueFile {
            database: Rc::new(database_with(&queue, &[(0, [1; 20]), (-1, [2; 20])])),
            queue,
            first_queue_offset: 0,
            size: 200,
        };
        let mut entry = [0_u8; 20];
        file.read_exact_at(0, &mut entry).unwrap();
        assert_eq!(entry, [1; 20]);
    }

    #[test]
    fn attaching_virtual_files_again_replaces_them() {
        let store = Store::default();
        let settings = Settings::default();
        let layout = layout::Layout::of(&store);
        let mut on_progress = |_| {};
        let mut context = StartupContext::new(&store, &settings, &layout, &mut on_progress);
        context.rocksdb = Some(RocksDbQueues {
            database: Rc::default(),
            max_phy_offset: 0,
            bounds: BTreeMap::new(),
            virtual_files: BTreeMap::new(),
        });
        let queue_index = context.find_or_create_queue("orders", 0);
        assert!(context.attach_virtual_files(queue_index, 0, 1).is_ok());
        assert!(context.attach_virtual_files(queue_index, 0, 3).is_ok());
        let files = &context.queues.get(queue_index).unwrap().files.files;
        let write_positions: Vec<i32> = files.iter().map(|file| file.wrote).collect();
        assert_eq!(write_positions, [60]);
    }

    #[test]
    fn the_seek_key_advances_for_any_queue_offset() {
        let queue = QueueKey {
            topic: "orders".into(),
            id: 0,
        };
        let key = |offset| format::unit_key(&queue, offset);
        let next = |offset| next_file_seek_key(&key(offset), &queue, offset, 200);
        assert_eq!(next(3), key(10));
        for offset in [-1, i64::MIN, 1 << 62, i64::MAX] {
            assert!(next(offset) > key(offset), "{offset}");
        }
    }
}
