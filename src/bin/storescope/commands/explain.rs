//! The `explain` command says what a broker's log means, and which files to examine next.

use crate::args::Args;
use crate::exit::{attention_status, fail};
use crate::progress::with_read_progress;
use crate::terminal::{print_error, queue_note};
use crate::{input, stream};
use std::io::{self, IsTerminal, Read};
use std::path::Path;
use std::process::ExitCode;
use std::rc::Rc;
use storescope::brokers::{self, ExplainedInput};
use storescope::facts;
use storescope::language::keys;
use storescope::recovery::Severity;
use storescope::recovery::server_log::explain::LogExplanation;
use storescope::store::{Store, StorePath};
use storescope::view_model::explained_log;

/// Explains the logs that the arguments name.
pub fn run(args: &Args) -> ExitCode {
    let explained = match read_and_explain(args) {
        Ok(explained) => explained,
        Err(error) => return fail(&error),
    };
    for finding in &explained.findings {
        let text = args.language.finding(finding).to_string();
        match finding.severity {
            Severity::Error => print_error(&text),
            _ => queue_note(&text),
        }
    }
    let Some(log) = explained.explanation else {
        return fail(
            &args
                .language
                .plain(keys::EXPLAIN_NOT_A_LOG_COMMAND, &facts! {}),
        );
    };
    if !explained.ignored.is_empty() {
        let facts = facts! { files = explained.ignored.join(", "), broker = &log.broker };
        queue_note(&args.language.plain(keys::EXPLAIN_IGNORED, &facts));
    }
    let status = attention_status(log.needs_attention());
    if args.json {
        args.print_result_lines([explained_log::to_json(&log)], status)
    } else {
        args.print_wrapped_text(text_lines(args, &log), status)
    }
}

fn read_and_explain(args: &Args) -> Result<ExplainedInput, String> {
    let mut files = Store::new("logs");
    for (number, path) in (1..).zip(&args.paths) {
        let read = read_path(path)?;
        read.is_listed().map_err(|error| error.to_string())?;
        for (name, file) in read.files() {
            // The logs of two nodes, or two pipes, can have the same name.
            let name = match files.get(name) {
                Some(_) => StorePath::new(&format!("{number}/{}", name.as_str())),
                None => name.clone(),
            };
            files.insert(name, file.clone());
        }
    }
    with_read_progress(|progress| brokers::SUPPORTED.explain_logs(files, &args.options, progress))
        .map_err(|error| error.to_string())
}

fn read_path(path: &Path) -> Result<Store, String> {
    if !stream::is_stream(path) {
        return input::list_files(&[path.to_owned()]);
    }
    let mut bytes = Vec::new();
    let read = if path != Path::new("-") {
        std::fs::File::open(path).and_then(|mut pipe| pipe.read_to_end(&mut bytes))
    } else {
        if io::stdin().is_terminal() {
            let hint = "Paste the log, and then press Ctrl-D (Ctrl-Z and Enter on Windows).";
            crate::terminal::print_stderr_line(hint);
        }
        io::stdin().read_to_end(&mut bytes)
    };
    read.map_err(|error| format!("{}: {error}", path.display()))?;
    let mut store = Store::new("input");
    store.insert(StorePath::new("input.log"), Rc::new(bytes));
    Ok(store)
}

fn text_lines(args: &Args, log: &LogExplanation) -> Vec<String> {
    let language = args.language;
    let mut lines = vec![explained_log::headline(log, language).to_string()];
    for event in explained_log::by_importance(log) {
        lines.extend([
            String::new(),
            explained_log::label(event, language),
            format!("  > {}", event.quote),
            format!("  {}", explained_log::meaning(event, language)),
        ]);
    }
    lines.push(String::new());
    let limits = explained_log::limits(log, language);
    lines.extend(limits.iter().map(ToString::to_string));
    lines.push(language.plain(keys::EXPLAIN_NEXT_COMMAND, &facts! {}));
    if !log.needs.is_empty() {
        let facts = facts! { paths = log.needs.join(", ") };
        lines.push(language.plain(keys::EXPLAIN_NEEDS, &facts));
    }
    lines
}
