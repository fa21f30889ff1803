//! `losses`: every message that consumers will not get as it was stored, a line each.

use super::call::Call;
use super::terminal::{Answer, FAILED};
use super::{failed, progress, uncounted, wrong_call};
use std::io::{IsTerminal, stdout};
use std::process::ExitCode;
use storescope::broker::Recovered;
use storescope::brokers::{self, Opened};
use storescope::language::Language;
use storescope::recovery::losses::Loss;
use storescope::recovery::outcome::EndKind;
use storescope::report::loss_lines::Lines;
use storescope::view_model::losses;

pub fn losses(call: &Call, opened: &Opened, started: &Recovered) -> ExitCode {
    let lines = match (call.json, call.csv) {
        (true, false) => Some(Lines::Json),
        (false, true) => Some(Lines::Csv),
        (false, false) => None,
        (true, true) => return wrong_call("--json or --csv?"),
    };
    let mut answer = Answer::new(0);
    if let Some(head) = lines.and_then(Lines::head) {
        answer.line(head);
    }
    let line = losses::lines(Language::English);
    let mut show = |loss: Loss| match lines {
        Some(lines) => answer.line(&lines.row(&loss)),
        // What was cleaned up is in the lists for programs, by its fate.
        None if !loss.fate.is_loss() => {}
        None => answer.line(&line(&loss)),
    };
    let show = &mut |run: Loss| run.each().for_each(&mut show);
    let count = progress::telling(|progress| {
        // Where the lines go to the terminal too, the two would write over each other.
        let silent = &mut |_| {};
        let progress = if stdout().is_terminal() {
            silent
        } else {
            progress
        };
        brokers::losses(&opened.store, started, &call.asked, show, progress)
    });
    let count = match count {
        Ok(count) => count,
        Err(error) => {
            answer.end(FAILED);
            return failed(&error.to_string());
        }
    };
    if lines.is_none() {
        for word in losses::glossary(count.as_ref(), &started.outcome.broker, Language::English) {
            answer.line(&word);
        }
        for finding in uncounted(&started.outcome) {
            answer.line(&finding);
        }
        let sum = losses::sum(count.as_ref(), &started.outcome.broker, Language::English);
        answer.line(&sum.to_string());
    }
    let end = &started.outcome.end;
    answer.end(match end.kind {
        EndKind::Refused | EndKind::Hangs if end.fails() => 2,
        _ => {
            let lost = count.is_some_and(|count| count.lost() > 0 || count.torn_bytes > 0);
            let needs_a_look = uncounted(&started.outcome).next().is_some();
            u8::from(lost || needs_a_look || started.outcome.is_limited())
        }
    })
}
