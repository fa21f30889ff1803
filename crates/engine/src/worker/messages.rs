//! Saves messages with their bodies as JSON Lines: an export, or the rows of a list.

use super::error::WorkerError;
use super::session::StoreSession;
use crate::analysis::export::{ExportedSet, export_each_once};
use crate::{Analysis, operations};
use std::io::Write;
use storescope_model::Progress;
use storescope_model::broker::salvage::{ExportSummary, SavedByRepair};
use storescope_model::contents::filter::Filter;
use storescope_view::browse::message_export::MessageExport;

impl StoreSession {
    /// Writes the messages that `export` has, and none of the `earlier` ones. They are read from
    /// the files as they were before any edit.
    pub(super) fn export_messages(
        &mut self,
        export: &MessageExport,
        earlier: &[MessageExport],
        file: &mut impl Write,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<ExportSummary, WorkerError> {
        let mut written = ExportedSet::default();
        let ignores_repair =
            !export.is_after_repair && export.selections.iter().all(|it| it.only_lost);
        let mut summary = write_export(export, earlier, file, |each, seen, write| {
            let session = if each.is_after_repair {
                self.repaired(progress)?
            } else {
                &mut *self
            };
            let remembered = (ignores_repair && std::ptr::eq(each, export)).then_some(&mut written);
            let (analysis, selections) = (&session.analysis, &each.selections);
            Ok(export_each_once(
                analysis, selections, seen, write, remembered, progress,
            )?)
        })?;
        if ignores_repair && summary.exported > 0 {
            summary.saved_by_repair = match written.count_saved_by_repair(&self.analysis, progress)
            {
                Ok(saved) => saved.map_or(SavedByRepair::NoRepair, SavedByRepair::Messages),
                Err(_) => SavedByRepair::Unknown,
            };
        }
        Ok(summary)
    }

    /// Writes every row of the list of messages that has `filter`.
    pub(super) fn save_rows(
        &self,
        filter: &Filter,
        file: &mut impl Write,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<ExportSummary, WorkerError> {
        let started = self.analysis.startup(progress)?;
        let contents = self.browse_state.context(self.analysis.store());
        let salvager = operations::salvager_for(contents.store, contents.asked)?;
        write_lines(file, |write| {
            Ok(salvager.export_rows(contents, started, filter, write, progress)?)
        })
    }
}

/// Like [`StoreSession::export_messages`], where each export has the index of one of the `stores`.
pub(super) fn export_messages_of_nodes(
    stores: &[(String, Analysis)],
    export: &(usize, MessageExport),
    earlier: &[(usize, MessageExport)],
    file: &mut impl Write,
    progress: &mut dyn FnMut(Progress),
) -> Result<ExportSummary, WorkerError> {
    write_export(export, earlier, file, |(node, export), seen, write| {
        let (_, analysis) = stores.get(*node).ok_or(WorkerError::NothingOpen)?;
        Ok(export_each_once(
            analysis,
            &export.selections,
            seen,
            write,
            None,
            progress,
        )?)
    })
}

/// Lets `run` make the `earlier` exports to learn their messages, and then `export` without those.
fn write_export<E>(
    export: &E,
    earlier: &[E],
    file: &mut impl Write,
    mut run: impl FnMut(&E, ExportedSet, &mut dyn FnMut(&str)) -> Result<ExportSummary, WorkerError>,
) -> Result<ExportSummary, WorkerError> {
    let mut seen = ExportedSet::default();
    for export in earlier {
        let remember = &mut |line: &str| seen.insert_line(line);
        run(export, ExportedSet::default(), remember)?;
    }
    write_lines(file, |write| run(export, seen, write))
}

/// Writes each line that `export` produces. Fails if one of them could not be written.
fn write_lines(
    file: &mut impl Write,
    export: impl FnOnce(&mut dyn FnMut(&str)) -> Result<ExportSummary, WorkerError>,
) -> Result<ExportSummary, WorkerError> {
    let mut written = Ok(());
    let summary = export(&mut |line| {
        if written.is_ok() {
            written = writeln!(file, "{line}");
        }
    });
    written?;
    summary
}
