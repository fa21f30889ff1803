//! Determines what recovery does to each file of the store.
//!
//! The byte totals of the commit log are computed in [`super::ledger`].

use crate::decode::num::{long_of, pos_of};
use crate::recovery::result::outcome::{EndKind, Fate, FileFate, StartupEnd};
use crate::rocketmq::format::auxiliary::AuxiliaryStore;
use crate::rocketmq::format::consume_queue::UNIT_U64;
use crate::rocketmq::format::layout::{self, FileRole, Layout};
use crate::rocketmq::startup::StartupContext;
use crate::rocketmq::startup::common::mapped_file_queue::MappedFile;
use crate::store::overlay::FileNo;
use std::collections::BTreeMap;

impl StartupContext<'_> {
    /// Returns true if the input queue file has non-zero bytes at the recovered write position.
    fn has_data_after_write_position(&self, file: &MappedFile) -> bool {
        let mut unit = [0; 20];
        let at = pos_of(i64::from(file.wrote));
        let original = self.store.get(&self.disk.path(file.file));
        original.is_some_and(|original| {
            at.saturating_add(UNIT_U64) <= original.size()
                && original.read_exact_at(at, &mut unit).is_ok()
                && unit.iter().any(|byte| *byte != 0)
        })
    }

    /// Returns what recovery does to every file, including new files. `dirty` lists the commit log
    /// ranges that hold truncated data.
    pub(crate) fn file_fates(
        &self,
        layout: &Layout,
        end: &StartupEnd,
        dirty: &[(i64, i64)],
    ) -> Vec<FileFate> {
        let refused = match (&end.kind, end.facts.get("path")) {
            (EndKind::Refused, Some(path)) => path.as_text(),
            _ => None,
        };
        // Trailing zeros were never written, so a file counts as truncated only if it has data
        // after its new end.
        let is_cut = |file: &MappedFile| {
            let (from, end) = (file.from, file.from.saturating_add(i64::from(file.wrote)));
            let size = long_of(self.disk.size(file.file));
            dirty
                .iter()
                .any(|(low, high)| *high > end && *low < from.saturating_add(size))
        };
        let mut written: BTreeMap<FileNo, (i32, bool)> = BTreeMap::new();
        for file in &self.log.files {
            written.insert(file.file, (file.wrote, is_cut(file)));
        }
        for queue in self.queues.iter() {
            for file in &queue.files.files {
                let is_cut = queue.cut > 0 || self.has_data_after_write_position(file);
                written.insert(file.file, (file.wrote, is_cut));
            }
            for file in queue.extension.iter().flat_map(|of| &of.files.files) {
                written.insert(
                    file.file,
                    (file.wrote, self.has_data_after_write_position(file)),
                );
            }
        }
        for file in self.dledger.iter().flat_map(|own| &own.index.files.files) {
            written.insert(file.file, (file.wrote, false));
        }
        let indexed: Vec<FileNo> = self.index.files.iter().map(|file| file.file).collect();
        self.disk
            .numbers()
            .map(|no| {
                let path = self.disk.path(no);
                let role = layout.role(&path);
                let before = self.disk.size_before(no);
                let present = self.disk.is_present(no);
                let after = present.then(|| self.disk.size(no));
                let written = written.get(&no);
                let wrote = written.map(|(wrote, _)| pos_of(i64::from(*wrote)));
                let is_cut = written.is_some_and(|(_, is_cut)| *is_cut);
                let is_dledgers = self.dledger.is_some() && role == FileRole::Beside(AuxiliaryStore::DLedger);
                let is_read = match role {
                    FileRole::CommitLog { .. } | FileRole::Queue { .. } => wrote.is_some() || !present,
                    FileRole::Beside(AuxiliaryStore::QueueExtension) => wrote.is_some(),
                    FileRole::Index => indexed.contains(&no) || !present,
                    FileRole::Checkpoint | FileRole::Abort | FileRole::Lock => true,
                    FileRole::Config => path == layout::delay_offset_file(),
                    FileRole::Beside(_) | FileRole::Other => is_dledgers,
                };
                let fate = if refused == Some(path.as_str()) {
                    Fate::Refused
                } else if !present {
                    Fate::Deleted
                } else if before.is_none() {
                    Fate::Created
                } else if end.kind == EndKind::Refused && !end.after_load {
                    Fate::Kept
                } else if matches!(role, FileRole::Beside(kind) if kind != AuxiliaryStore::QueueExtension && !is_dledgers)
                    || (end.kind == EndKind::Unreadable && end.rule.is_some())
                {
                    Fate::NotFollowed
                } else if !is_read {
                    Fate::Ignored
                } else if is_cut && wrote.zip(after).is_some_and(|(wrote, after)| wrote < after) {
                    Fate::Cut
                } else if self.disk.is_written(no) {
                    Fate::Changed
                } else {
                    Fate::Kept
                };
                FileFate {
                    role: role.id().to_owned(),
                    before,
                    after,
                    written: wrote,
                    fate,
                    goes: None,
                    path,
                }
            })
            .collect()
    }
}
