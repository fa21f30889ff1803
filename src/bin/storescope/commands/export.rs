//! The `export` command prints intact messages with their bodies, as JSON Lines.

use super::recovery::AfterRepairOptions;
use crate::args::CommonArgs;
use crate::exit::{EXIT_NO_STARTUP, EXIT_OK, attention_status, fail, usage_error};
use crate::exported_set::read_export;
use crate::input::open_store;
use crate::output_options::KeptOutputOption;
use crate::progress::{with_read_progress, with_streaming_progress};
use crate::store_options::StoreArgs;
use crate::terminal::queue_note;
use std::path::PathBuf;
use std::process::ExitCode;
use storescope_engine::Analysis;
use storescope_engine::analysis::export::{ExportedSet, export_each_once};
use storescope_language::{Language, keys};
use storescope_model::Outcome;
use storescope_model::broker::salvage::ExportSelection;
use storescope_model::facts;
use storescope_view::browse::message_export::ExportRequest;
use storescope_view::browse::message_filter;
use storescope_view::results::export;

const DETAILS: &str = "\
Examples:
  storescope export /data/store --lost -o lost.jsonl
  storescope export /data/store --filter 'topic:orders key:4711'

Exit status: 0 done; 1 done, but some lost messages are destroyed; 2 with --lost, the broker does not
start; 3 the store could not be read, or the arguments are wrong.";

/// Print intact messages with their bodies as JSON Lines, reading past any damage
#[derive(clap::Args)]
#[command(override_usage = "storescope export PATH... [OPTIONS]")]
#[command(after_long_help = DETAILS)]
pub struct ExportArgs {
    /// Only messages that the next startup loses, or an earlier one lost
    #[arg(long)]
    lost: bool,
    /// Only messages that match, such as 'topic:orders offset:100..200'; repeat it to add more
    #[arg(long = "filter", value_name = "TEXT")]
    filters: Vec<String>,
    /// Leave out the messages that this earlier export has; can be repeated
    #[arg(long = "except", value_name = "FILE", hide_short_help = true)]
    earlier_exports: Vec<PathBuf>,
    /// Print a script that writes Kafka's topics back into an empty ZooKeeper
    #[arg(long, hide_short_help = true)]
    znodes: bool,
    /// Print JSON, as without this option
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    startup: AfterRepairOptions,
    #[command(flatten)]
    output: KeptOutputOption,
    #[command(flatten)]
    store: StoreArgs,
}

impl ExportArgs {
    fn request(&self) -> ExportRequest {
        ExportRequest {
            filters: self.filters.clone(),
            only_lost: self.lost,
            is_after_repair: self.startup.after_repair,
        }
    }

    pub fn run(mut self, language: Language) -> Result<ExitCode, String> {
        let request = self.request().with_options_of_filters();
        (self.lost, self.startup.after_repair) = (request.only_lost, request.is_after_repair);
        if self.startup.after_repair && !self.lost {
            return Err("--after-repair selects among the lost messages; add --lost".to_owned());
        }
        if self.znodes && (self.lost || !self.filters.is_empty()) {
            return Err(
                "--znodes covers every topic, so it takes neither --lost nor --filter".to_owned(),
            );
        }
        let mut args = self.startup.resolve(self.store.clone(), language)?;
        (args.json, args.is_data) = (self.json, true);
        args.other_inputs.extend_from_slice(&self.earlier_exports);
        args.output = self.output.admit(&args)?;
        let analysis = open_store(&mut args)?;
        if self.znodes {
            return Ok(print_znodes(&args, &analysis));
        }
        analysis.conserve_memory();
        Ok(self
            .startup
            .run_on_losses(&args, &analysis, |analysis, outcome| {
                print_messages(&self, &args, analysis, outcome)
            }))
    }
}

/// Prints the selected messages. The status is 1 if some of them could not be exported, and 2 if
/// `--lost` was given for a store that the broker cannot load.
fn print_messages(
    own: &ExportArgs,
    args: &CommonArgs,
    analysis: &Analysis,
    outcome: &Outcome,
) -> ExitCode {
    let selections = match selections(own, args.language, outcome) {
        Ok(selections) => selections,
        Err(error) => return usage_error(&error),
    };
    let mut seen = ExportedSet::default();
    let mut earlier = own.earlier_exports.iter();
    if let Err(error) = earlier.try_for_each(|path| read_export(path, &mut seen, args.language)) {
        return fail(&error);
    }
    let mut output = args.result_writer(EXIT_OK);
    let ignores_repair = own.lost && !own.startup.after_repair;
    let mut written = ExportedSet::default();
    let write = &mut |line: &str| output.write_line(line);
    let remembered = ignores_repair.then_some(&mut written);
    let exported = with_streaming_progress(args, |progress| {
        export_each_once(analysis, &selections, seen, write, remembered, progress)
    });
    let summary = match exported {
        Ok(summary) => summary,
        Err(error) => {
            // Dropping the writer deletes the incomplete output file.
            drop(output);
            return fail(&error.to_string());
        }
    };
    for sentence in export::sentences(&summary, args.language) {
        queue_note(&sentence.to_string());
    }
    if own.lost && !outcome.end.is_loaded() {
        queue_note(args.language.text(keys::EXPORTED_NO_STARTUP));
        return output.finish(EXIT_NO_STARTUP);
    }
    // The file is completed first, because the search for a repair takes time, and can fail.
    let status = output.finish(attention_status(!summary.is_complete()));
    if ignores_repair && summary.exported > 0 {
        note_saved_by_repair(args, analysis, written);
    }
    status
}

/// Returns one selection for each filter, or a single one without a filter.
fn selections(
    own: &ExportArgs,
    language: Language,
    outcome: &Outcome,
) -> Result<Vec<ExportSelection>, String> {
    let field_names = message_filter::fields_for_broker(outcome);
    let (export, searched_as_text) = own.request().parse(field_names).map_err(|word| {
        format!(
            "--filter does not understand {word}; a word is TEXT or NAME:VALUE, with one of {}",
            field_names.join(", ")
        )
    })?;
    if !searched_as_text.is_empty() {
        let facts = facts! { words = searched_as_text.join(", ") };
        queue_note(&language.plain(keys::MESSAGES_NOT_A_FIELD, &facts));
    }
    Ok(export.selections)
}

/// Says how many of the `written` messages would arrive twice after the advised repair.
fn note_saved_by_repair(args: &CommonArgs, analysis: &Analysis, written: ExportedSet) {
    let saved = with_read_progress(|progress| written.count_saved_by_repair(analysis, progress));
    let (key, facts) = match saved {
        Ok(None) => return,
        Ok(Some(0)) => (keys::EXPORTED_REPAIR_SAVES_NONE, facts! {}),
        Ok(Some(saved)) => (keys::EXPORTED_REPAIR_SAVES, facts! { n = saved }),
        Err(why) => (
            keys::EXPORTED_REPAIR_UNKNOWN,
            facts! { why = why.to_string() },
        ),
    };
    queue_note(&args.language.plain(key, &facts));
}

/// Prints the script that writes the topics back into an empty ZooKeeper.
fn print_znodes(args: &CommonArgs, analysis: &Analysis) -> ExitCode {
    match analysis.znode_script() {
        Ok(script) => args.print_result_lines(script.lines(), EXIT_OK),
        Err(error) => fail(&error.to_string()),
    }
}
