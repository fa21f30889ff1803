//! The `export` command prints intact messages with their bodies, as JSON Lines.

use crate::args::Args;
use crate::exit::{EXIT_NO_STARTUP, EXIT_OK, attention_status, fail, usage_error};
use crate::progress::with_streaming_progress;
use crate::terminal::queue_note;
use std::process::ExitCode;
use storescope::Analysis;
use storescope::broker::salvage::ExportSelection;
use storescope::facts;
use storescope::language::keys;
use storescope::model::Outcome;
use storescope::view_model::browse::message_filter;
use storescope::view_model::results::export;

/// Prints the selected messages. The status is 1 if some of them could not be exported, and 2 if
/// `--lost` was given for a store that the broker cannot load.
pub fn run(args: &Args, analysis: &Analysis, outcome: &Outcome) -> ExitCode {
    let field_names = message_filter::fields_for_broker(outcome);
    let parsed = message_filter::parse(&args.filter, field_names);
    if let Some(word) = parsed.unknown.first() {
        return usage_error(&format!(
            "--filter does not understand {word}; a word is TEXT or NAME:VALUE, with one of {}",
            field_names.join(", ")
        ));
    }
    if !parsed.searched_as_text.is_empty() {
        let facts = facts! { words = parsed.searched_as_text.join(", ") };
        queue_note(&args.language.plain(keys::MESSAGES_NOT_A_FIELD, &facts));
    }
    let selection = ExportSelection {
        only_lost: args.only_lost,
        filter: parsed.filter,
    };
    let mut output = args.result_writer(EXIT_OK);
    let result = with_streaming_progress(args, |progress| {
        analysis.export(&selection, &mut |line| output.write_line(line), progress)
    });
    let summary = match result {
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
    if args.only_lost && !outcome.end.is_loaded() {
        queue_note(args.language.text(keys::EXPORTED_NO_STARTUP));
        return output.finish(EXIT_NO_STARTUP);
    }
    output.finish(attention_status(!summary.is_complete()))
}

/// Prints the script that writes the topics back into an empty ZooKeeper.
pub fn print_znodes(args: &Args, analysis: Analysis) -> ExitCode {
    if args.only_lost || !args.filter.is_empty() {
        return usage_error("--znodes covers every topic, so it takes neither --lost nor --filter");
    }
    match analysis.znode_script() {
        Ok(script) => args.print_result_lines(script.lines(), EXIT_OK),
        Err(error) => fail(&error.to_string()),
    }
}
