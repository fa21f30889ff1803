//! Saves a list of messages with exactly its rows. They come from the search that fills the table.

use super::{Exporter, RecordDeliveryState, config_tables};
use crate::contents::messages::search;
use crate::format::{message, topics};
use crate::records::{self, Record};
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::ReadError;
use storescope_model::Progress;
use storescope_model::broker::salvage::{ExportSelection, ExportSummary};
use storescope_model::broker::{BrowseContext, RecoveryResult};
use storescope_model::contents::filter::Filter;
use storescope_model::contents::rows::{MessageRow, RowContent, ScanPosition};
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
    let (all, tables) = (ExportSelection::default(), config_tables(store, recovery)?);
    let mut exporter = Exporter::new(store, recovery, options, &all, &tables, progress)?;
    let of = recovery.outcome.ledger.total.bytes;
    let mut written = Ok(());
    let start = ScanPosition::default();
    search(contents, filter, start, u64::MAX, &mut |_, bytes, row| {
        progress(Progress { bytes, of });
        written = exporter.line_of_row(row).map(|line| emit_line(&line));
        written.is_ok()
    })?;
    written.map(|()| exporter.summary)
}

impl Exporter<'_> {
    /// Returns the line of a row, and counts it.
    fn line_of_row(&mut self, row: &MessageRow) -> Result<String, ReadError> {
        let place = &row.place;
        if let (RowContent::Message(_), Some(file)) = (&row.what, self.store.get(&place.file)) {
            let offset = row.log_offset.unwrap_or(long_of(place.offset));
            let file_start = offset.saturating_sub(long_of(place.offset));
            let mut window = records::window_for_one_record(&**file, place.length);
            let record = records::read_record_at(&mut window, &place.file, file_start, offset)?;
            if let Some(record) = record
                && let Some(line) = self.line_of_record(&record)?
            {
                return Ok(line);
            }
        }
        self.summary.skipped = self.summary.skipped.saturating_add(1);
        Ok(line_without_message(row))
    }

    /// Returns the line of a record and counts it, unless the record cannot be decoded.
    fn line_of_record(&mut self, record: &Record<'_>) -> Result<Option<String>, ReadError> {
        let mut delivery = if message::is_repair_filler(record.stored.sys_flag) {
            skipped_as_stored(record, SkipReason::Internal)
        } else if record.is_intact() {
            let delivery = self.delivery_state_of(record)?;
            delivery.unwrap_or_else(|| skipped_as_stored(record, SkipReason::Internal))
        } else {
            skipped_as_stored(record, SkipReason::Damaged)
        };
        if delivery.skip.is_none()
            && let Some(id) = self.repeated_message_id(record, &delivery.real_topic)
        {
            let is_retry = topics::is_retry_or_dead_letter(&delivery.real_topic);
            delivery.skip = (self.is_duplicate(record, id, is_retry)).then_some(SkipReason::Copy);
            self.exported_ids.insert(id);
        }
        let Ok(Some(message)) = self.encode_if_passes_filter(record, &delivery) else {
            return Ok(None);
        };
        match delivery.skip {
            Some(_) => self.summary.skipped = self.summary.skipped.saturating_add(1),
            None => self.count_exported(&message, &delivery, None),
        }
        Ok(Some(message.json))
    }
}

/// Returns the state of a record that has no destination other than its own topic.
fn skipped_as_stored<'r>(record: &Record<'r>, reason: SkipReason) -> RecordDeliveryState<'r> {
    let topic = message::decode_text(record.topic.unwrap_or_default());
    RecordDeliveryState {
        stored_topic: topic.clone(),
        real_topic: topic,
        is_staged: false,
        deliver_at: None,
        is_undecided: false,
        has_destroyed_copy: false,
        skip: Some(reason),
    }
}
