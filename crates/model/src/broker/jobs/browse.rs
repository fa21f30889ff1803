//! The [`StoreBrowser`] trait.

use super::StoreDetector;
use crate::Location;
use crate::broker::{BrowseContext, LogRecordSpan, RecoveryOptions};
use crate::contents::filter::Filter;
use crate::contents::rows::{
    EntryRow, FetchRequest, FetchResponse, KeyQuery, KeyQueryResult, LogScanProgress,
    MessageDetails, MessageRow, PullRequest, PullResponse, QueueOrIndexEntryList, ScanPosition,
};
use crate::replay::map::{DiskExtents, LaneKind, StoreMap};
use crate::replay::trace::StoreSnapshotPoint;
use crate::result::outcome::Outcome;
use storescope_bytes::decode::FieldTree;
use storescope_bytes::store::{ReadError, Store, StorePath};

/// Reads the contents of a store.
pub trait StoreBrowser: StoreDetector {
    /// Passes each readable message or batch to `visit`, as its log name, offset and bytes. After
    /// an error, the listing is incomplete.
    fn for_each_log_entry(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        _visit: &mut dyn FnMut(&str, i64, &[u8]),
    ) -> Result<(), ReadError> {
        Err(ReadError::unsupported(self.info().name, "listing the log"))
    }

    /// Passes each readable message or batch to `line`, as a JSON object in the format of the real
    /// broker's dump.
    fn dump_log_as_json(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        _line: &mut dyn FnMut(serde_json::Value),
    ) -> Result<(), ReadError> {
        Err(ReadError::unsupported(self.info().name, "dumping the log"))
    }

    /// Scans the log from `from`, and calls `hit` for each message that matches `filter`. `hit`
    /// also gets the message's position and the number of log bytes before it. The scan stops after
    /// about `budget` bytes, or when `hit` returns false.
    fn search_messages(
        &self,
        contents: BrowseContext<'_>,
        filter: &Filter,
        from: ScanPosition,
        budget: u64,
        hit: &mut dyn FnMut(ScanPosition, u64, &MessageRow) -> bool,
    ) -> Result<LogScanProgress, ReadError>;

    /// Returns the message or record at `place`, with its properties and payload.
    fn message_details(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        place: &Location,
    ) -> Result<MessageDetails, ReadError> {
        Ok(MessageDetails {
            fields: self.decode_fields_at(store, options, place)?,
            ..MessageDetails::default()
        })
    }

    /// Decodes the fields of the structure at `place`. The tree is empty if no structure is known
    /// there.
    fn decode_fields_at(
        &self,
        _store: &Store,
        _options: &RecoveryOptions,
        place: &Location,
    ) -> Result<FieldTree, ReadError> {
        Ok(FieldTree::new("", place.offset))
    }

    /// Returns the log records within `bytes` bytes on either side of the log offset `around`.
    fn log_records_around(
        &self,
        _store: &Store,
        _outcome: &Outcome,
        _around: i64,
        _bytes: u64,
    ) -> Result<Vec<LogRecordSpan>, ReadError> {
        Err(ReadError::unsupported(
            self.info().name,
            "listing log records",
        ))
    }

    /// Reads how far the files of `map` are written.
    fn extents_on_disk(&self, _store: &Store, _map: &StoreMap) -> Result<DiskExtents, ReadError> {
        Err(ReadError::unsupported(self.info().name, "measuring files"))
    }

    /// Describes a consume queue, an index file or the indexes of a partition as a list of entries.
    fn queue_or_index_entry_list(
        &self,
        _contents: BrowseContext<'_>,
        kind: LaneKind,
        name: &str,
        image: StoreSnapshotPoint,
    ) -> Result<QueueOrIndexEntryList, ReadError> {
        Ok(QueueOrIndexEntryList {
            kind,
            name: name.to_owned(),
            image,
            columns: Vec::new(),
            pieces: Vec::new(),
        })
    }

    /// Returns the name of the queue or index (as `kind` selects) that `file` belongs to.
    fn queue_or_index_of_file(
        &self,
        _store: &Store,
        _kind: LaneKind,
        _file: &StorePath,
    ) -> Option<String> {
        None
    }

    /// Checks each queue or index entry of `list` against the message or batch that it points to.
    /// Passes each checked entry to `visit`, until `visit` returns false.
    fn for_each_queue_or_index_entry(
        &self,
        _contents: BrowseContext<'_>,
        _list: &QueueOrIndexEntryList,
        _visit: &mut dyn FnMut(u64, EntryRow) -> bool,
    ) -> Result<(), ReadError> {
        Err(ReadError::unsupported(self.info().name, "listing entries"))
    }

    /// Returns all entries of `list`, each checked against its message or batch.
    fn check_all_entries(
        &self,
        contents: BrowseContext<'_>,
        list: &QueueOrIndexEntryList,
    ) -> Result<Vec<EntryRow>, ReadError> {
        let mut rows = Vec::new();
        self.for_each_queue_or_index_entry(contents, list, &mut |_, row| {
            rows.push(row);
            true
        })?;
        Ok(rows)
    }

    /// Returns the row number of the first invalid entry of `list`.
    fn first_invalid_entry(
        &self,
        contents: BrowseContext<'_>,
        list: &QueueOrIndexEntryList,
    ) -> Result<Option<u64>, ReadError> {
        let mut found = None;
        self.for_each_queue_or_index_entry(contents, list, &mut |row, entry| {
            if entry.wrong.is_some() {
                found = Some(row);
            }
            found.is_none()
        })?;
        Ok(found)
    }

    /// Simulates a query by key in the broker's index.
    fn query_by_key(
        &self,
        _contents: BrowseContext<'_>,
        _key: &KeyQuery,
        _image: StoreSnapshotPoint,
    ) -> Result<KeyQueryResult, ReadError> {
        Err(ReadError::unsupported(self.info().name, "querying by key"))
    }

    /// Simulates a consumer's pull from a consume queue.
    fn simulate_pull(
        &self,
        _contents: BrowseContext<'_>,
        _pull: &PullRequest,
        _image: StoreSnapshotPoint,
    ) -> Result<PullResponse, ReadError> {
        Err(ReadError::unsupported(
            self.info().name,
            "pulling from a queue",
        ))
    }

    /// Simulates a consumer's fetch from a partition, starting at an offset or a timestamp.
    fn simulate_fetch(
        &self,
        _contents: BrowseContext<'_>,
        _fetch: &FetchRequest,
        _image: StoreSnapshotPoint,
    ) -> Result<FetchResponse, ReadError> {
        Err(ReadError::unsupported(
            self.info().name,
            "fetching from a partition",
        ))
    }
}
