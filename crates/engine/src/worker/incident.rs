//! Saves the incident folder from the page, and compares a producer's record with the store.

use super::error::WorkerError;
use super::session::StoreSession;
use crate::analysis::export::ExportedSet;
use crate::analysis::incident::Listing;
use crate::analysis::incident_files::{Lists, NamedBytes};
use crate::planner::assessment::AssessmentScope;
use std::error::Error;
use std::io::Write;
use storescope_bytes::store::as_zip::write_zip;
use storescope_language::escape::escape_control;
use storescope_language::{Language, keys};
use storescope_model::Progress;
use storescope_model::result::plan::Plan;
use storescope_view::incident::{self as files, IncidentRecord, Journal, RecordedStart};
use storescope_view::protocol::MissingKeys;
use storescope_view::report::loss_export::ExportFormat;
use storescope_view::report::{IncidentSubject, ReportOptions, closing_report};
use storescope_view::results::sent_keys::SentKeys;

/// The page shows this many missing messages. The file has all.
const MAX_SHOWN_KEYS: usize = 20;

impl StoreSession {
    /// Writes the files that `repair --in-place` would save, without an undo file.
    pub(super) fn export_incident(
        &mut self,
        language: Language,
        now_ms: i64,
        zip: &mut impl Write,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<(), WorkerError> {
        self.analysis.set_scope(AssessmentScope::default());
        let files = self.incident_files(language, now_ms, progress);
        let files = files.map_err(|error| WorkerError::Input(error.to_string()))?;
        let entries = Vec::from_iter(files.iter().map(|(name, bytes)| (*name, bytes.as_slice())));
        write_zip(&entries, zip).map_err(|error| WorkerError::Input(error.to_string()))
    }

    fn incident_files(
        &self,
        language: Language,
        now_ms: i64,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Vec<NamedBytes>, Box<dyn Error>> {
        let analysis = &self.analysis;
        let plans = analysis.plans(progress)?;
        let plan = Plan::best_local(plans).filter(|plan| plan.expect.starts);
        let plan = plan.ok_or(language.text(keys::TO_DO_INCIDENT_NO_STARTUP))?;
        let start = RecordedStart {
            time_ms: now_ms,
            plan: plans.iter().position(|it| it == plan).unwrap_or(0),
            is_scripted: plan.steps().any(|edit| edit.path().is_some()),
            ..RecordedStart::default()
        };
        let has_partitions = analysis.startup(progress)?.outcome.broker.has_partitions();
        let mut record = IncidentRecord::new(has_partitions);
        let mut lists = Lists::new(Vec::new(), Vec::new(), None);
        let listing = Listing {
            record: &mut record,
            lists: &mut lists,
            earlier: ExportedSet::default(),
            partitions: None,
        };
        let mut all = analysis.record_incident(plan, start, listing, progress)?;
        let ([resend, lost], program) = lists.finish(&mut record)?;
        all.extend(program);
        record.count(str::from_utf8(&lost.1)?);
        for line in str::from_utf8(&resend.1)?.lines() {
            Journal::default().count(line, &mut record)?;
        }
        all.extend([resend, lost, (files::RECORD, record.to_json().into_bytes())]);

        let outcomes = (
            analysis.evidence_of_advice(progress)?,
            analysis.repaired_startup(progress)?,
        );
        let subject = IncidentSubject::Store(Box::new(outcomes));
        let report = closing_report(
            (subject, record),
            &ReportOptions::for_incident_folder(language, Some(now_ms)),
        );
        all.push((files::REPORT, report.into_bytes()));
        Ok(all)
    }

    /// Writes the messages of `sent` that no consumer can read, for a spreadsheet.
    pub(super) fn export_missing(
        &self,
        sent: &SentKeys,
        language: Language,
        csv: &mut impl Write,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<MissingKeys, WorkerError> {
        let compared = self.analysis.compare_with_sent(sent, language, progress);
        let compared = compared.map_err(WorkerError::Input)?;
        write!(csv, "\u{feff}")?;
        for row in compared.rows(ExportFormat::Csv, true) {
            writeln!(csv, "{}", escape_control(&row))?;
        }
        let first = compared.missing.iter().take(MAX_SHOWN_KEYS);
        Ok(MissingKeys {
            count: compared.missing.len(),
            notes: compared.notes(language),
            first: first.map(|it| it.describe(language)).collect(),
        })
    }
}
