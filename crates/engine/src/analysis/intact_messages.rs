//! Compares the intact messages of a store before and after a plan, independently of the plan's own
//! count of losses. Only the files that the plan edits are read.

use super::Analysis;
use crate::input;
use foldhash::fast::FixedState;
use std::collections::{BTreeMap, HashSet};
use std::ops::Range;
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::Location;
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::salvage::{LogEntry, LogEntryOrDamage};
use storescope_model::edit::{self, Edit};

/// What a plan does to the intact messages in the files that it edits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct IntactMessages {
    /// The number of intact messages in those files after the plan.
    pub remaining: u64,
    /// The number of intact messages whose bytes no step touches, but that can no longer be read.
    pub unreachable: u64,
}

/// The bytes that some edits replace or remove, by file or folder.
struct EditedRanges<'e>(BTreeMap<&'e StorePath, Vec<Range<u64>>>);

impl<'e> EditedRanges<'e> {
    fn of(steps: &'e [Edit]) -> Self {
        let mut ranges = BTreeMap::<_, Vec<_>>::new();
        for step in steps {
            let Some(path) = step.path() else { continue };
            ranges.entry(path).or_default().push(match step {
                Edit::Write { offset, bytes, .. } => {
                    *offset..offset.saturating_add(u64_of(bytes.0.len()))
                }
                Edit::Truncate { length, .. } => *length..u64::MAX,
                _ => 0..u64::MAX,
            });
            if let Edit::Rename { to, .. } = step {
                ranges.entry(to).or_default().push(0..u64::MAX);
            }
        }
        Self(ranges)
    }

    /// Yields the ranges of a file, including those of the folders above it.
    fn in_file(&self, file: &StorePath) -> impl Iterator<Item = &Range<u64>> {
        let parent = |path: &StorePath| (!path.as_str().is_empty()).then(|| path.parent());
        std::iter::successors(Some(file.clone()), parent)
            .filter_map(|path| self.0.get(&path))
            .flatten()
    }

    fn overlap(&self, place: &Location) -> bool {
        let end = place.offset.saturating_add(place.length);
        self.in_file(&place.file)
            .any(|range| range.start < end && place.offset < range.end)
    }
}

impl Analysis {
    /// Applies `steps` in memory, and looks for each intact message of the edited files in the
    /// result.
    pub fn intact_messages_after(&self, steps: &[Edit]) -> Result<IntactMessages, ReadError> {
        let edited = EditedRanges::of(steps);
        let (mut counts, mut hashes) = (
            IntactMessages::default(),
            HashSet::with_hasher(FixedState::default()),
        );
        self.visit_intact(&edit::apply(self.store(), steps)?, &edited, &mut |entry| {
            counts.remaining = counts.remaining.saturating_add(entry.messages);
            hashes.insert(entry.hash);
        })?;
        self.visit_intact(self.store(), &edited, &mut |entry| {
            if !hashes.contains(&entry.hash) && !edited.overlap(&entry.place) {
                counts.unreachable = counts.unreachable.saturating_add(entry.messages);
            }
        })?;
        Ok(counts)
    }

    /// Counts the intact messages in the files that `steps` name. After those steps, that is
    /// `IntactMessages::remaining`.
    pub fn intact_messages_in_files_of(&self, steps: &[Edit]) -> Result<u64, ReadError> {
        let mut count = 0u64;
        self.visit_intact(self.store(), &EditedRanges::of(steps), &mut |entry| {
            count = count.saturating_add(entry.messages);
        })?;
        Ok(count)
    }

    /// Returns the files that `steps` do not name.
    pub fn files_unedited_by(&self, steps: &[Edit]) -> Store {
        let (edited, mut unedited) = (EditedRanges::of(steps), Store::new(self.store().name()));
        for (path, file) in self.store().files() {
            if edited.in_file(path).next().is_none() {
                unedited.insert(path.clone(), file.clone());
            }
        }
        unedited
    }

    /// Passes each intact message or batch in the `edited` files of `store` to `visit`, except
    /// fillers. The files are read without the options, so that a wrong version hides nothing.
    fn visit_intact(
        &self,
        store: &Store,
        edited: &EditedRanges<'_>,
        visit: &mut dyn FnMut(&LogEntry),
    ) -> Result<(), ReadError> {
        let Some(salvager) = input::model_for(self.store(), &self.options).salvager() else {
            return Ok(());
        };
        let mut files = Store::new(store.name());
        for (path, file) in store.files() {
            if edited.in_file(path).next().is_some() {
                files.insert(path.clone(), file.clone());
            }
        }
        for log in salvager
            .log_copies(&files, &RecoveryOptions::default())?
            .values()
        {
            for item in log.read_entries()? {
                match item? {
                    LogEntryOrDamage::Entry(entry) if !entry.is_filler => visit(&entry),
                    LogEntryOrDamage::Entry(_) | LogEntryOrDamage::Damage => {}
                }
            }
        }
        Ok(())
    }
}
