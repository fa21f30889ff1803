//! Reads one copy of a log into blocks of entries. The digest of any range is then a sum of blocks,
//! and needs only the two at its ends to be read again.

use super::summary::Run;
use std::collections::BTreeSet;
use std::ops::Bound::{Excluded, Included};
use std::ops::Range;
use storescope_bytes::store::{ReadError, StorePath};
use storescope_model::Location;
use storescope_model::broker::replication::{LogFiles, end_of};
use storescope_model::broker::salvage::{LogEntry, LogEntryOrDamage, LogReplica};

const BLOCK_BYTES: u64 = 256 << 10;
/// A last entry that skips more offsets has a damaged offset, which no later entry contradicts.
const MAX_SKIPPED_OFFSETS: u64 = 1 << 24;

/// The offsets at which runs are divided. An entry belongs to the side on which it starts.
pub(super) type Cuts = BTreeSet<i64>;

/// Returns true if entries at these two offsets are on different sides of a cut.
pub(super) fn is_cut_between(cuts: &Cuts, first: i64, second: i64) -> bool {
    first < second
        && cuts
            .range((Excluded(first), Included(second)))
            .next()
            .is_some()
}

/// Entries that are adjacent in one file.
#[derive(Clone)]
pub(super) struct Block {
    pub run: Run,
    pub place: Location,
}

pub(super) struct LogIndex {
    pub copy: Box<dyn LogReplica>,
    pub files: Vec<(i64, StorePath)>,
    /// The offset before which no file was read.
    pub read_from: Option<i64>,
    /// That offset before any other node asked for more.
    pub affected_from: Option<i64>,
    pub blocks: Vec<Block>,
    pub ends_in_damage: bool,
}

impl LogIndex {
    /// Prepares an index, and reads nothing yet.
    pub fn new(copy: Box<dyn LogReplica>) -> Self {
        Self {
            files: copy.log_files().map(LogFiles::files).unwrap_or_default(),
            copy,
            read_from: None,
            affected_from: None,
            blocks: Vec::new(),
            ends_in_damage: false,
        }
    }

    /// Reads the log from the file that holds `offset`, or from further back until there is an
    /// intact entry at which other copies can join.
    pub fn read(&mut self, offset: i64, on_bytes: &mut dyn FnMut(u64)) -> Result<(), ReadError> {
        for first in (0..=self.file_at(offset)).rev() {
            self.blocks.clear();
            self.read_from = self
                .files
                .get(first)
                .filter(|_| first > 0)
                .map(|file| file.0);
            self.read_files(first, on_bytes)?;
            if !self.blocks.is_empty() {
                break;
            }
        }
        Ok(())
    }

    /// Returns the index of `copy`, which is this log after a change to some of its files.
    pub(crate) fn updated(
        &self,
        copy: Box<dyn LogReplica>,
        is_changed: impl Fn(&StorePath) -> bool,
    ) -> Result<Self, ReadError> {
        let mut index = Self::new(copy);
        let pairs = self.files.iter().zip(&index.files);
        let unchanged = pairs.take_while(|(old, new)| old == new && !is_changed(&old.1));
        // How the log ends depends on the files after its last entry.
        let last_entry = self.blocks.last().map_or(i64::MIN, |last| last.run.offset);
        let first = unchanged.count().min(index.file_at(last_entry));
        let from = index
            .files
            .get(first)
            .filter(|_| first > 0)
            .map(|file| file.0);
        let earlier = self
            .blocks
            .iter()
            .take_while(|block| Some(block.run.offset) < from);
        index.blocks = earlier.cloned().collect();
        index.read_from = self.read_from.min(from);
        index.affected_from = self.affected_from;
        index.read_files(first, &mut drop)?;
        Ok(index)
    }

    fn file_at(&self, offset: i64) -> usize {
        let begun = self.files.partition_point(|(start, _)| *start <= offset);
        begun.saturating_sub(1)
    }

    fn read_files(&mut self, first: usize, on_bytes: &mut dyn FnMut(u64)) -> Result<(), ReadError> {
        let info = self.copy.replication_info();
        let (items, block_bytes) = match self.copy.log_files() {
            Some(files) => (files.read_from_file(first)?, BLOCK_BYTES),
            None => (self.copy.read_entries()?, 0),
        };
        let mut blocks = std::mem::take(&mut self.blocks);
        let mut is_in_damage = false;
        for item in items {
            let end = blocks.last().map(|last| last.run.end);
            match item? {
                // An entry that starts before the previous one ends has a corrupt offset.
                LogEntryOrDamage::Entry(entry)
                    if Some(entry.offset) >= end && entry.offset < entry.end =>
                {
                    on_bytes(entry.place.length);
                    is_in_damage |= end.is_some_and(|end| self.lacks_offsets(end..entry.offset));
                    let may_join = |last: &Block| last.run.bytes < block_bytes;
                    push_entry(
                        &mut blocks,
                        entry,
                        is_in_damage,
                        info.compacted_to,
                        may_join,
                    );
                    is_in_damage = false;
                }
                _ => is_in_damage = true,
            }
        }
        while ends_implausibly(&blocks) {
            blocks.pop();
            is_in_damage = true;
        }
        let end = blocks.last().map_or(info.start, |last| last.run.end);
        // A log of byte offsets allocates its next file in advance.
        self.ends_in_damage =
            is_in_damage || !info.needs_overlap && self.lacks_offsets(end..i64::MAX);
        self.blocks = blocks;
        Ok(())
    }

    /// Returns true if a file begins after the first of the `skipped` offsets, so that the file
    /// before it has lost its end.
    fn lacks_offsets(&self, skipped: Range<i64>) -> bool {
        !skipped.is_empty()
            && self
                .files
                .get(self.file_at(skipped.end))
                .is_some_and(|(start, _)| {
                    *start > skipped.start.max(self.copy.replication_info().compacted_to)
                })
    }

    /// Divides the blocks at `cuts`.
    pub fn split(&mut self, cuts: &Cuts) -> Result<(), ReadError> {
        let Some(files) = self.copy.log_files() else {
            return Ok(());
        };
        let mut blocks = Vec::new();
        for block in &self.blocks {
            let Block { run, place } = block;
            if run.entries == 1 || !is_cut_between(cuts, run.offset, run.end.saturating_sub(1)) {
                blocks.push(block.clone());
                continue;
            }
            let mut parts = Vec::new();
            for entry in files.entries_at(place)? {
                let (offset, follows_damage) =
                    (entry.offset, run.follows_damage && parts.is_empty());
                let may_join = |last: &Block| !is_cut_between(cuts, last.run.offset, offset);
                push_entry(&mut parts, entry, follows_damage, i64::MAX, may_join);
            }
            if parts
                .iter()
                .map(|part| part.run.hash)
                .fold(0, u64::wrapping_add)
                != run.hash
            {
                return Err(ReadError::of_file(
                    &place.file,
                    "it has changed since it was read",
                ));
            }
            blocks.extend(parts);
        }
        self.blocks = blocks;
        Ok(())
    }

    /// Joins the blocks into the longest runs that no cut divides.
    pub fn runs(&self, cuts: &Cuts) -> Vec<Run> {
        let compacted_to = self.copy.replication_info().compacted_to;
        let mut runs: Vec<Run> = Vec::new();
        for Block { run, .. } in &self.blocks {
            let is_joined = runs.last_mut().is_some_and(|last| {
                !is_cut_between(cuts, last.offset, run.offset) && last.try_append(run, compacted_to)
            });
            runs.extend((!is_joined).then_some(*run));
        }
        runs
    }

    /// Returns the blocks that start before `offset`, and the others.
    pub fn around(&self, offset: i64) -> (&[Block], &[Block]) {
        let before = self
            .blocks
            .partition_point(|block| block.run.offset < offset);
        self.blocks.split_at(before)
    }
}

fn push_entry(
    blocks: &mut Vec<Block>,
    entry: LogEntry,
    follows_damage: bool,
    compacted_to: i64,
    may_join: impl Fn(&Block) -> bool,
) {
    let (run, place) = (Run::of(&entry, follows_damage), entry.place);
    if let Some(last) = blocks.last_mut()
        && end_of(&last.place) == place.offset
        && last.place.file == place.file
        && may_join(last)
        && last.run.try_append(&run, compacted_to)
    {
        last.place.length = last.run.bytes;
    } else {
        blocks.push(Block { run, place });
    }
}

/// A broker pads a file only for a message that goes into the next one.
fn ends_implausibly(blocks: &[Block]) -> bool {
    match blocks {
        [.., last] if last.run.is_padding() => true,
        [.., previous, last] => {
            last.run.entries == 1
                && end_of(&previous.place) == last.place.offset
                && last.run.offset.abs_diff(previous.run.end) > MAX_SKIPPED_OFFSETS
        }
        _ => false,
    }
}
