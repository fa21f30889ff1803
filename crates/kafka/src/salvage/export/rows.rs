//! Saves a list of records with exactly its rows. They come from the search that fills the table.

use super::{ExportedRecord, is_user_topic, log_start_offsets, transaction_member};
use crate::analysis::consumer::LoadedBroker;
use crate::analysis::coordinator_log::TransactionCoordinatorLog;
use crate::analysis::losses::{self, CommittedOffsetRanges};
use crate::analysis::offset_evidence::scan_known_offsets;
use crate::analysis::transactions::{TransactionHistory, TransactionOutcome};
use crate::consumer_offsets;
use crate::contents::records::{RowSource, search_with_records};
use crate::contents::walk::requested_release;
use crate::format::layout::{self, DirSuffix, PartitionDirName};
use crate::release::SegmentReadMode;
use crate::startup::batches::LocatedBatchHeader;
use std::collections::BTreeMap;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::Progress;
use storescope_model::broker::salvage::ExportSummary;
use storescope_model::broker::{BrowseContext, RecoveryResult};
use storescope_model::contents::filter::Filter;
use storescope_model::contents::rows::{MessageRow, RowContent, RowFate, ScanPosition};
use storescope_model::contents::saved_rows::{SkipReason, line_without_message};

/// See [`storescope_model::broker::salvage::Salvager::export_rows`].
pub(in crate::salvage) fn export(
    contents: BrowseContext<'_>,
    recovery: &RecoveryResult,
    filter: &Filter,
    emit_line: &mut dyn FnMut(&str),
    progress: &mut dyn FnMut(Progress),
) -> Result<ExportSummary, ReadError> {
    let (store, options) = (contents.store, contents.asked);
    let policy = requested_release(options).recovery_behavior();
    let loaded = recovery.memory.downcast_ref::<LoadedBroker>();
    let mut writer = RowWriter {
        store,
        read_mode: policy.read_mode,
        coordinator: TransactionCoordinatorLog::new(store),
        committed: consumer_offsets::committed_offset_ranges(store, options, policy.coordinator)?,
        log_starts: loaded.map(log_start_offsets).unwrap_or_default(),
        transactions: None,
        summary: ExportSummary::default(),
    };
    let of = recovery.outcome.ledger.total.bytes;
    let mut written = Ok(());
    let start = ScanPosition::default();
    search_with_records(
        contents,
        filter,
        start,
        u64::MAX,
        &mut |_, bytes, row, source| {
            progress(Progress { bytes, of });
            if written.is_ok() {
                written = writer.write(row, source, emit_line);
            }
            written.is_ok()
        },
    )?;
    written.map(|()| writer.summary)
}

struct RowWriter<'w> {
    store: &'w Store,
    read_mode: SegmentReadMode,
    coordinator: TransactionCoordinatorLog<'w>,
    committed: CommittedOffsetRanges,
    log_starts: BTreeMap<&'w StorePath, i64>,
    /// The transactions of the last partition that needed them.
    transactions: Option<(StorePath, TransactionHistory)>,
    summary: ExportSummary,
}

impl RowWriter<'_> {
    fn write(
        &mut self,
        row: &MessageRow,
        source: RowSource<'_>,
        emit_line: &mut dyn FnMut(&str),
    ) -> Result<(), ReadError> {
        let (RowContent::Record(shown), Some((batch, record))) = (&row.what, source) else {
            emit_line(&line_without_message(row));
            self.summary.skipped = self.summary.skipped.saturating_add(1);
            return Ok(());
        };
        let dir = row.place.file.parent();
        let name = layout::parse_dir_name(dir.as_str(), &DirSuffix::ALL);
        let outcome = match &name {
            Some(name) if shown.batch.transactional && !shown.batch.control => {
                self.outcome_of(name, &dir, batch)?
            }
            _ => None,
        };
        let mark = name.map(|name| name.mark);
        // Startup can move the log start offset past the records that it truncates.
        let is_deleted = row.fate != RowFate::Cut
            && (self.log_starts.get(&dir)).is_some_and(|start| record.offset < *start);
        let is_set_aside = !matches!(mark, Some(DirSuffix::None | DirSuffix::Stray));
        let reasons = [
            (!row.wrong.is_empty(), SkipReason::Damaged),
            (shown.batch.control, SkipReason::Marker),
            (!is_user_topic(&shown.topic), SkipReason::Internal),
            (
                outcome == Some(TransactionOutcome::Aborted),
                SkipReason::Aborted,
            ),
            (is_deleted || is_set_aside, SkipReason::Unserved),
        ];
        let committed = self.committed.get(dir.as_str());
        let exported = ExportedRecord {
            transaction: transaction_member(outcome),
            consumed: committed.map(|range| record.offset < *range.start()),
            file: (mark != Some(DirSuffix::None)).then_some(row.place.file.as_str()),
            skip: (reasons.into_iter()).find_map(|(applies, reason)| applies.then_some(reason)),
            ..ExportedRecord::new(&shown.topic, shown.partition.unwrap_or(-1), batch, record)
        };
        exported.write(&mut self.summary, emit_line);
        Ok(())
    }

    /// Returns the outcome of a transactional batch in the partition `name`, whose folder is `dir`.
    fn outcome_of(
        &mut self,
        name: &PartitionDirName,
        dir: &StorePath,
        batch: &LocatedBatchHeader,
    ) -> Result<Option<TransactionOutcome>, ReadError> {
        if (self.transactions.as_ref()).is_none_or(|(known, _)| known != dir) {
            let (store, mode) = (self.store, self.read_mode);
            let segments = losses::input_segments(store, mode, dir)?;
            let runs = scan_known_offsets(&segments, mode, &mut drop)?;
            let history =
                TransactionHistory::read(store, name, &segments, &runs, mode, &self.coordinator)?;
            self.transactions = Some((dir.clone(), history));
        }
        Ok((self.transactions.as_ref()).and_then(|(_, history)| history.outcome_of(batch)))
    }
}
