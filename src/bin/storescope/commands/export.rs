//! The `export` command prints intact messages with their bodies, as JSON Lines.

use crate::args::Args;
use crate::exit::{fail, usage_error};
use crate::progress::with_read_progress;
use crate::terminal::queue_note;
use std::io::{IsTerminal, stdout};
use std::process::ExitCode;
use storescope::Analysis;
use storescope::broker::salvage::ExportSelection;
use storescope::recovery::Outcome;
use storescope::view_model::browse::message_filter;
use storescope::view_model::results::export;

/// Prints the selected messages. The status is 1 if some of them could not be exported.
pub fn run(args: &Args, analysis: &Analysis, outcome: &Outcome) -> ExitCode {
    let names = message_filter::fields_for_broker(outcome);
    let parsed = message_filter::parse(&args.filter, names);
    if let Some(word) = parsed.unknown.first() {
        return usage_error(&format!(
            "--filter does not understand {word}; a word is TEXT or NAME:VALUE, with one of {}",
            names.join(", ")
        ));
    }
    let selection = ExportSelection {
        only_lost: args.only_lost,
        filter: parsed.filter,
    };
    let mut answer = args.result_writer(0);
    let summary = with_read_progress(|progress| {
        // The progress line would overwrite the messages on a terminal.
        let silent = &mut |_| {};
        let progress = if args.output.is_none() && stdout().is_terminal() {
            silent
        } else {
            progress
        };
        analysis.export(&selection, &mut |line| answer.write_line(line), progress)
    });
    let summary = match summary {
        Ok(summary) => summary,
        Err(error) => {
            // Dropping the writer deletes the incomplete output file.
            drop(answer);
            return fail(&error.to_string());
        }
    };
    export::sentences(&summary, args.language)
        .iter()
        .for_each(|sentence| queue_note(&sentence.to_string()));
    if args.only_lost && !outcome.end.is_loaded() {
        queue_note(args.language.text("exported.no-startup"));
        return answer.finish(2);
    }
    answer.finish(u8::from(!summary.is_complete()))
}
