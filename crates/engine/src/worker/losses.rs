//! Lists and exports the lost messages, as it is or after the advised repair.

use super::error::WorkerError;
use crate::{Analysis, operations};
use std::io::Write;
use std::ops::Range;
use storescope_bytes::store::ReadError;
use storescope_language::Language;
use storescope_language::escape::escape_control;
use storescope_model::Progress;
use storescope_model::contents::loss_table::{LossFilter, LossTable, LostRows, LostTopic};
use storescope_model::result::losses::Loss;
use storescope_view::report::loss_export::ExportFormat;
use storescope_view::summary::edited_notice_from_findings;

/// The number of topics in the menu above the table of lost messages.
const MAX_TOPICS: usize = 50;

/// Lists the messages that `losses --user-messages` prints.
pub(super) fn count_user_losses(
    analysis: &Analysis,
    progress: &mut dyn FnMut(Progress),
) -> Result<LossTable, WorkerError> {
    let clock = &analysis.startup(progress)?.outcome.map.clock;
    let mut table = LossTable::default();
    let add = &mut |loss: Loss| {
        if loss.is_user_message() {
            table.add(&loss, clock);
        }
    };
    analysis
        .losses(add, progress)?
        .ok_or(WorkerError::NoRepair)?;
    Ok(table)
}

/// Reads the log again, for the rows that a table does not keep in memory.
struct LossSource<'s> {
    analysis: &'s Analysis,
    has_only_user_messages: bool,
}

impl LossSource<'_> {
    fn read(
        &self,
        visit: &mut dyn FnMut(Loss),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<(), ReadError> {
        let analysis = self.analysis;
        let Some(started) = analysis.known_startup() else {
            return Ok(());
        };
        let visit = &mut |loss: Loss| {
            if loss.is_user_message() || !self.has_only_user_messages {
                visit(loss);
            }
        };
        operations::losses(
            analysis.baseline(),
            started,
            analysis.options(),
            visit,
            progress,
        )
        .map(drop)
    }
}

/// The lost messages of one startup.
pub(super) struct LossList<'s> {
    source: LossSource<'s>,
    table: &'s mut LossTable,
}

impl<'s> LossList<'s> {
    pub fn as_it_is(analysis: &'s Analysis, table: &'s mut LossTable) -> Self {
        let source = LossSource {
            analysis,
            has_only_user_messages: false,
        };
        Self { source, table }
    }

    /// Returns the list for a `table` from [`count_user_losses`].
    pub(crate) fn of_users(analysis: &'s Analysis, table: &'s mut LossTable) -> Self {
        let source = LossSource {
            analysis,
            has_only_user_messages: true,
        };
        Self { source, table }
    }

    pub fn rows(
        self,
        filter: &LossFilter,
        rows: Range<u64>,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<LostRows, ReadError> {
        self.table
            .rows(filter, rows, &mut |visit| self.source.read(visit, progress))
    }

    pub fn topics(self) -> Vec<LostTopic> {
        self.table.topics.top_by_losses(MAX_TOPICS)
    }

    /// Writes every row that [`Self::rows`] lists for `filter`.
    pub fn export(
        self,
        filter: &LossFilter,
        format: ExportFormat,
        text: &mut impl Write,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<(), WorkerError> {
        let findings = &self.source.analysis.opened().findings;
        let notice = edited_notice_from_findings(findings, Language::English);
        let notice = notice.map(|notice| format.format_notice_line(&notice.to_string()));
        let mut top = notice.as_deref().into_iter().chain(format.head());
        let mut written = top.try_for_each(|line| writeln!(text, "{line}"));
        let write = &mut |run: Loss| {
            if written.is_ok() {
                written = write_rows(text, format, run);
            }
        };
        self.table.each(
            filter,
            &mut |visit| self.source.read(visit, progress),
            write,
        )?;
        Ok(written?)
    }
}

/// Writes one row for each message of a run of losses, escaped as the command line does.
fn write_rows(text: &mut impl Write, format: ExportFormat, run: Loss) -> std::io::Result<()> {
    run.each()
        .try_for_each(|loss| writeln!(text, "{}", escape_control(&format.row(&loss))))
}

#[cfg(test)]
mod tests {
    use super::*;
    use storescope_model::result::losses::Slot;

    #[test]
    fn a_key_that_damage_has_zeroed_stays_text() {
        let slot = Slot::Partition {
            partition: 0,
            offset: 1,
        };
        let mut loss = Loss::bare("orders".to_owned(), slot);
        loss.keys = Some("k\0".to_owned());
        let mut csv = Vec::new();
        write_rows(&mut csv, ExportFormat::Csv, loss).unwrap();
        assert!(String::from_utf8(csv).unwrap().contains(",k\\u0000,"));
    }
}
