//! The `losses` command lists every message that consumers will not receive as it was stored, one
//! per line.

use super::recovery::severe_hazard_lines;
use crate::args::Args;
use crate::exit::{fail, usage_error};
use crate::progress;
use std::io::{IsTerminal, stdout};
use std::process::ExitCode;
use storescope::Analysis;
use storescope::recovery::Outcome;
use storescope::recovery::result::losses::Loss;
use storescope::recovery::result::outcome::EndKind;
use storescope::report::loss_export::{ExportFormat, spreadsheet_row};
use storescope::view_model::results::losses;
use storescope::view_model::summary::edited_notice;

/// Prints the lost messages as text, JSON or CSV.
pub fn run(args: &Args, analysis: &Analysis, outcome: &Outcome) -> ExitCode {
    let lines = match (args.json, args.csv) {
        (true, false) => Some(ExportFormat::Json),
        (false, true) => Some(ExportFormat::Csv),
        (false, false) => None,
        (true, true) => return usage_error("give either --json or --csv"),
    };
    let mut output = args.result_writer(0);
    if args.excel {
        output.write_byte_order_mark();
    }
    if let Some(notice) = edited_notice(outcome, args.language) {
        let notice = notice.to_string();
        output.write_line(&lines.map_or(notice.clone(), |lines| lines.format_notice_line(&notice)));
    }
    if let Some(head) = lines.and_then(ExportFormat::head) {
        output.write_line(head);
    }
    let line = losses::line_formatter(args.language);
    let mut show = |loss: Loss| match lines {
        _ if args.user_messages && !loss.is_lost_user_message() => {}
        Some(_) if args.excel => output.write_line(&spreadsheet_row(&loss)),
        Some(lines) => output.write_line(&lines.row(&loss)),
        // Messages that retention deleted are not losses, so the text output omits them. JSON and
        // CSV list them with that reason.
        None if !loss.fate.is_loss() => {}
        None => output.write_line(&line(&loss)),
    };
    let show = &mut |run: Loss| run.each().for_each(&mut show);
    let count = progress::with_read_progress(|progress| {
        // The progress line would overwrite rows that go to the same terminal.
        let silent = &mut |_| {};
        let progress = if args.output.is_none() && stdout().is_terminal() {
            silent
        } else {
            progress
        };
        analysis.losses(show, progress)
    });
    let count = match count {
        Ok(count) => count,
        Err(error) => {
            // The rows so far are still printed, but an incomplete file is not kept.
            drop(output);
            return fail(&error.to_string());
        }
    };
    if lines.is_none() {
        for word in losses::loss_kind_definitions(count.as_ref(), &outcome.broker, args.language) {
            output.write_line(&word);
        }
        for finding in severe_hazard_lines(outcome, args.language) {
            output.write_line(&finding);
        }
        let sum = losses::describe_totals(count.as_ref(), &outcome.broker, args.language);
        output.write_line(&sum.to_string());
    }
    let end = &outcome.end;
    output.finish(match end.kind {
        EndKind::Refused | EndKind::Hangs if end.fails() => 2,
        _ => {
            let lost = count.is_some_and(|count| count.lost() > 0 || count.torn_bytes > 0);
            let needs_attention = severe_hazard_lines(outcome, args.language).next().is_some();
            u8::from(lost || needs_attention || outcome.is_limited())
        }
    })
}
