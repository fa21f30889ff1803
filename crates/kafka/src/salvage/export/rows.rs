//! Saves a list of records with exactly its rows. They come from the search that fills the table.

use super::{
    ExportedRecord, PartitionOffsets, Service, is_user_topic, policy_of, transaction_member,
};
use crate::analysis::coordinator_log::TransactionCoordinatorLog;
use crate::analysis::transactions::{TransactionHistory, TransactionOutcome};
use crate::contents::records::{RowSource, search_with_records};
use crate::format::layout::{self, DirSuffix, PartitionDirName};
use crate::release::SegmentReadMode;
use crate::startup::batches::LocatedBatchHeader;
use crate::survey::offset_evidence::scan_offsets;
use crate::survey::segments::input_segments;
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
    let policy = policy_of(recovery, options);
    let mut writer = RowWriter {
        store,
        read_mode: policy.read_mode,
        coordinator: TransactionCoordinatorLog::new(store),
        offsets: PartitionOffsets::read(store, recovery, &policy)?,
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
    offsets: PartitionOffsets<'w>,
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
        let service = name.and_then(|name| self.offsets.service(&name, &dir));
        // Startup can move the log start offset past the records that it truncates.
        let is_unserved =
            service.is_none_or(|it| record.offset < it.log_start && row.fate != RowFate::Cut);
        let reasons = [
            (!row.wrong.is_empty(), SkipReason::Damaged),
            (shown.batch.control, SkipReason::Marker),
            (!is_user_topic(&shown.topic), SkipReason::Internal),
            (
                outcome == Some(TransactionOutcome::Aborted),
                SkipReason::Aborted,
            ),
            (is_unserved, SkipReason::Unserved),
        ];
        let exported = ExportedRecord {
            transaction: transaction_member(outcome),
            skip: (reasons.into_iter()).find_map(|(applies, reason)| applies.then_some(reason)),
            ..ExportedRecord::new(&shown.topic, shown.partition.unwrap_or(-1), batch, record)
        };
        let service = service.unwrap_or(Service::NONE);
        service
            .annotate(exported, &row.place.file)
            .write(&mut self.summary, emit_line);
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
            let segments = input_segments(store, mode, dir)?;
            let runs = scan_offsets(&segments, mode, &mut drop)?.runs;
            let history =
                TransactionHistory::read(store, name, &segments, &runs, mode, &self.coordinator)?;
            self.transactions = Some((dir.clone(), history));
        }
        Ok((self.transactions.as_ref()).and_then(|(_, history)| history.outcome_of(batch)))
    }
}
