//! The `losses` command lists every message that consumers will not receive as it was stored, one
//! per line.

use super::recovery::{AfterRepairOptions, severe_hazard_lines};
use crate::args::CommonArgs;
use crate::exit::{EXIT_OK, fail};
use crate::input::open_store;
use crate::output_options::KeptOutputOption;
use crate::progress::with_streaming_progress;
use crate::sent_keys::{print_missing, read_sent};
use crate::store_options::StoreArgs;
use crate::terminal::{ResultWriter, queue_note};
use std::path::PathBuf;
use std::process::ExitCode;
use storescope_advice::Status;
use storescope_engine::Analysis;
use storescope_language::Language;
use storescope_model::Outcome;
use storescope_model::result::losses::Loss;
use storescope_model::result::plan::LossTotals;
use storescope_view::report::loss_export::{ExportFormat, spreadsheet_row};
use storescope_view::results::losses;
use storescope_view::summary::edited_notice;

const DETAILS: &str = "\
Examples:
  storescope losses /data/store
  storescope losses /data/store --after-repair --user-messages --csv --excel -o lost.csv
  storescope losses /data/store --sent acknowledged-keys.txt

Use --after-repair before you repair, and with the same replicas: a repaired store no longer shows
what it has lost.

Exit status: 0 nothing is lost; 1 messages are lost; 2 the broker does not start; 3 the store could
not be read, or the arguments are wrong.";

/// List every message that consumers would not receive
#[derive(clap::Args)]
#[command(override_usage = "storescope losses PATH... [OPTIONS]")]
#[command(after_long_help = DETAILS)]
pub struct LossesArgs {
    /// Print JSON
    #[arg(long, conflicts_with_all = ["csv", "excel"])]
    json: bool,
    /// Print CSV
    #[arg(long)]
    csv: bool,
    /// With --csv: keep long numbers and Chinese intact in a spreadsheet
    #[arg(long, hide_short_help = true)]
    excel: bool,
    /// List only lost user messages: no internal, aborted or expired ones
    #[arg(long)]
    user_messages: bool,
    /// List the keys or message IDs of this file, one on each line, that no consumer can read
    #[arg(long, value_name = "FILE")]
    sent: Option<PathBuf>,
    #[command(flatten)]
    startup: AfterRepairOptions,
    #[command(flatten)]
    output: KeptOutputOption,
    #[command(flatten)]
    store: StoreArgs,
}

impl LossesArgs {
    pub fn run(self, language: Language) -> Result<ExitCode, String> {
        let mut args = self.startup.resolve(self.store.clone(), language)?;
        (args.json, args.is_data) = (self.json, export_format(&self).is_some());
        args.other_inputs.extend(self.sent.clone());
        let sent = self
            .sent
            .as_deref()
            .map(|path| read_sent(path, language))
            .transpose()?;
        args.output = self.output.admit(&args)?;
        let analysis = open_store(&mut args)?;
        Ok(self
            .startup
            .run_on_losses(&args, &analysis, |analysis, outcome| match &sent {
                Some(_) if !analysis.opened().has_all_bytes() => {
                    fail("--sent needs the store itself, because a capsule has no keys")
                }
                Some(sent) if outcome.end.is_loaded() => {
                    let format = (export_format(&self), self.excel);
                    print_missing(sent, &args, analysis, format)
                        .unwrap_or_else(|error| fail(&error))
                }
                _ => print_losses(&self, &args, analysis, outcome),
            }))
    }
}

/// Prints the lost messages as text, JSON or CSV.
fn print_losses(
    own: &LossesArgs,
    args: &CommonArgs,
    analysis: &Analysis,
    outcome: &Outcome,
) -> ExitCode {
    let (format, language) = (export_format(own), args.language);
    let mut output = args.result_writer(EXIT_OK);
    // Without a startup there are no rows, and a file with only a header would block the next run.
    if outcome.end.is_loaded() || args.output.is_none() {
        write_header(&mut output, own, outcome, language);
    }
    let text_line = losses::line_formatter(args.language);
    // The analysis reports consecutive losses as one run, but each message gets its own line.
    let mut write_run = |run: Loss| {
        for loss in run.each().filter(|loss| is_listed(loss, own, format)) {
            match format {
                Some(ExportFormat::Csv) if own.excel => output.write_line(&spreadsheet_row(&loss)),
                Some(format) => output.write_line(&format.row(&loss)),
                None => output.write_line(&text_line(&loss)),
            }
        }
    };
    let result = with_streaming_progress(args, |progress| {
        analysis.list_losses(&mut write_run, progress)
    });
    let totals = match result {
        Ok(totals) => totals,
        Err(error) => {
            // The rows so far are still printed, but an incomplete file is not kept.
            drop(output);
            return fail(&error.to_string());
        }
    };
    if format.is_none() {
        write_text_footer(&mut output, outcome, &totals, args.language);
    } else if let Some(note) = losses::describe_unlisted(&totals, args.language) {
        queue_note(&note.to_string());
    }
    output.finish(Status::of_totals(outcome, &totals).code())
}

/// Returns the format that the arguments select, or `None` for text.
fn export_format(own: &LossesArgs) -> Option<ExportFormat> {
    if own.json {
        Some(ExportFormat::Json)
    } else if own.csv || own.excel {
        Some(ExportFormat::Csv)
    } else {
        None
    }
}

/// Returns true if a message gets a line in the output. `format` is `None` for text.
fn is_listed(loss: &Loss, own: &LossesArgs, format: Option<ExportFormat>) -> bool {
    if own.user_messages && !loss.is_lost_user_message() {
        return false;
    }
    // Messages that retention deleted are not losses, so the text output omits them. JSON and CSV
    // list them with that reason.
    format.is_some() || loss.fate.is_loss()
}

/// Writes what comes before the first loss.
fn write_header(
    output: &mut ResultWriter<'_>,
    own: &LossesArgs,
    outcome: &Outcome,
    language: Language,
) {
    let format = export_format(own);
    if own.excel {
        output.write_byte_order_mark();
    }
    if let Some(notice) = edited_notice(outcome, language) {
        let notice = notice.to_string();
        match format {
            Some(format) => output.write_line(&format.format_notice_line(&notice)),
            None => output.write_line(&notice),
        }
    }
    if let Some(header) = format.and_then(ExportFormat::head) {
        output.write_line(header);
    }
}

/// Writes the meaning of each kind of loss, the severe risks and the totals.
fn write_text_footer(
    output: &mut ResultWriter<'_>,
    outcome: &Outcome,
    totals: &LossTotals,
    language: Language,
) {
    let count = totals.count.as_ref();
    for definition in losses::loss_kind_definitions(count, &outcome.broker, language) {
        output.write_line(&definition);
    }
    for hazard in severe_hazard_lines(outcome, language) {
        output.write_line(&hazard);
    }
    output.write_line(&losses::describe_all(totals, &outcome.broker, language).to_string());
}
