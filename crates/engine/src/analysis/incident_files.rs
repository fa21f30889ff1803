//! Makes the files of an incident folder, for the command line and for the page.

use super::Analysis;
use super::export::{ExportedLine, ExportedSet};
use super::incident::{Listing, LossLists};
use crate::SimulationError;
use std::collections::HashSet;
use std::error::Error;
use std::io::{self, Write};
use storescope_language::escape::escape_control;
use storescope_model::Progress;
use storescope_model::broker::RecoveryOptions;
use storescope_model::finding::FindingRole;
use storescope_model::result::losses::Loss;
use storescope_model::result::plan::Plan;
use storescope_view::incident::{self as files, IncidentRecord, RecordedStart};
use storescope_view::report::loss_export::{ExportFormat, spreadsheet_row};

/// The name and the content of a file.
pub type NamedFile<W> = (&'static str, W);
pub type NamedBytes = NamedFile<Vec<u8>>;

/// Writes `resend.jsonl` and `lost.csv`.
pub struct Lists<W> {
    resend: W,
    lost: W,
    pub has_exports: bool,
    /// The first three cells of each earlier row, which are its position.
    listed: HashSet<String>,
    /// The messages that were saved at other stops, with the path of each export. What a startup
    /// has truncated or set aside can still be on disk at the next one, and must be sent only once.
    pub others: Vec<(String, ExportedSet)>,
    /// The paths of those that have a message of this stop.
    used: Vec<String>,
    written: io::Result<()>,
}

impl<W: Write> Lists<W> {
    /// `rows` is the list of gone messages that the folder already has.
    pub fn new(resend: W, mut lost: W, rows: Option<String>) -> Self {
        let header = format!("\u{feff}{}\n", ExportFormat::Csv.head().unwrap_or_default());
        let rows = rows.unwrap_or(header);
        Self {
            written: lost.write_all(rows.as_bytes()),
            resend,
            lost,
            has_exports: false,
            listed: rows.lines().map(position_in).collect(),
            others: Vec::new(),
            used: Vec::new(),
        }
    }

    /// Returns the two files, and the resend program if there is anything to send. Adds the other
    /// exports that they rely on to `record`.
    pub fn finish(
        self,
        record: &mut IncidentRecord,
    ) -> io::Result<([NamedFile<W>; 2], Option<NamedBytes>)> {
        record.earlier_exports.extend(self.used);
        let lists = [(files::RESEND, self.resend), (files::LOST, self.lost)];
        let (name, source) = files::resend_program(record.has_partitions);
        let is_needed = self.has_exports || !record.earlier_exports.is_empty();
        let program = is_needed.then(|| (name, source.into()));
        self.written.map(|()| (lists, program))
    }
}

impl<W: Write> LossLists for Lists<W> {
    fn export(&mut self, line: &str) {
        let message = self.others.first().and_then(|_| ExportedLine::parse(line));
        let other =
            message.and_then(|it| self.others.iter().find(|(_, other)| other.contains(&it)));
        if let Some((path, _)) = other {
            if !self.used.contains(path) {
                self.used.push(path.clone());
            }
        } else if self.written.is_ok() {
            self.has_exports = true;
            self.written = writeln!(self.resend, "{}", escape_control(line));
        }
    }

    fn list(&mut self, loss: &Loss) {
        let row = spreadsheet_row(loss);
        if self.written.is_ok() && !self.listed.contains(&position_in(&row)) {
            self.written = writeln!(self.lost, "{}", escape_control(&row));
        }
    }
}

fn position_in(row: &str) -> String {
    row.split_inclusive(',').take(3).collect()
}

impl Analysis {
    /// Lists what stays lost under `plan`, and adds `start` to the record, completed from this
    /// analysis. For the first start of a folder, returns the files that describe the store.
    pub fn record_incident(
        &self,
        plan: &Plan,
        start: RecordedStart,
        mut listing: Listing<'_>,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Vec<NamedBytes>, Box<dyn Error>> {
        let account = self.list_incident(plan, &mut listing, progress)?;
        let chosen = self.with_options(&RecoveryOptions {
            chosen_plan: Some(start.plan),
            ..self.options().clone()
        });
        let mut follows_plan = |analysis: &Self| -> Result<bool, SimulationError> {
            let best = Plan::best_local(analysis.plans(progress)?);
            Ok(best.is_some_and(|best| best.remedies == plan.remedies))
        };
        // The groups need other offsets after another plan than the advised one.
        let (described, index, is_advised) = match follows_plan(self)? {
            true => (self, start.plan, true),
            false if follows_plan(&chosen)? => (&chosen, 0, true),
            false => (self, start.plan, false),
        };
        let diagnosis = described.diagnosis(progress)?;
        let mut findings = diagnosis.problems().iter().flat_map(|it| &it.findings);
        let leaves_stale_entries =
            plan.is_unrepaired() && findings.any(|it| it.is(FindingRole::OutlastsTruncation));
        let (record, time_ms) = (listing.record, start.time_ms);
        record.address = self.client_address(record.has_partitions);
        let saved = self.record_saved(record, &account.lost, progress)?;
        record.add_start(RecordedStart {
            plan: index,
            is_advised,
            leaves_stale_entries,
            has_unlisted_losses: account.has_unlisted_losses,
            saved,
            ..start
        });
        if record.starts.len() > 1 {
            return Ok(Vec::new());
        }
        let (capsule, mut bytes) = (described.capsule_of_advice(time_ms, progress)?, Vec::new());
        capsule.write(&mut bytes)?;
        Ok(vec![
            (files::NAMES, capsule.table_as_json().into_bytes()),
            (files::CAPSULE, bytes),
            (files::REPAIRED, files::encode_result(&account.result)?),
        ])
    }

    /// Returns the address that the broker's settings give to its clients.
    pub(super) fn client_address(&self, has_partitions: bool) -> Option<String> {
        let setting = |key| self.options().any_setting(key).map(|it| it.trim());
        if !has_partitions {
            return setting("namesrvAddr")
                .filter(|it| !it.is_empty())
                .map(str::to_owned);
        }
        let mut listeners = setting("advertised.listeners")
            .or(setting("listeners"))?
            .split(',');
        let address =
            listeners.find_map(|listener| listener.trim().strip_prefix("PLAINTEXT://"))?;
        let lacks_host = address.starts_with(':') || address.starts_with("0.0.0.0:");
        let port = address.rsplit(':').next()?;
        Some(if lacks_host {
            format!("localhost:{port}")
        } else {
            address.to_owned()
        })
    }
}
