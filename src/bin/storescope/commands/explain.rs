//! The `explain` command says what a broker's log means, and what to do next.

use crate::args::CommonArgs;
use crate::exit::{attention_status, fail};
use crate::output_options::OutputOption;
use crate::progress::with_read_progress;
use crate::store_options::companion_inputs;
use crate::terminal::{print_error, queue_note};
use crate::{broker_version, input, paths, values};
use std::fs::File;
use std::io::{self, IsTerminal, Read};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use storescope_bytes::store::{Store, StorePath};
use storescope_engine::input::{ExplainedInput, SUPPORTED};
use storescope_language::{Language, keys};
use storescope_model::Severity;
use storescope_model::facts;
use storescope_model::server_log::explain::LogExplanation;
use storescope_view::explained_log;

/// The file name that events get for the lines of a pipe.
const STREAM_NAME: &str = "input.log";

const DETAILS: &str = "\
Examples:
  storescope explain logs/server.log
  kubectl logs --previous kafka-0 | storescope explain -

Exit status: 0 nothing needs attention; 1 something does, or an error is unknown; 3 the text is not
a broker's log, or the arguments are wrong.";

/// Say what a broker's log or stack trace means, and which files to bring
#[derive(clap::Args)]
#[command(override_usage = "storescope explain [FILE]... [OPTIONS]")]
#[command(after_long_help = DETAILS)]
#[command(mut_arg("output", |output| output.help("Write to this file")))]
pub struct ExplainArgs {
    /// A log, a folder or archive of logs, or - for standard input. All are of the same broker
    #[arg(value_name = "FILE", default_value = "-")]
    files: Vec<PathBuf>,
    /// Print JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    output: OutputOption,
    /// The version that wrote the log [default: from the log]
    #[arg(long, value_name = "VERSION", value_parser = broker_version::normalize)]
    broker: Option<String>,
    /// Has no effect here, because a log has its own times
    #[arg(long, value_name = "TIME", hide_short_help = true)]
    #[arg(value_parser = values::parse_startup_time)]
    at: Option<i64>,
}

impl ExplainArgs {
    pub fn run(self, language: Language) -> Result<ExitCode, String> {
        let mut args = CommonArgs {
            other_inputs: companion_inputs(&self.files, None),
            paths: self.files,
            json: self.json,
            language,
            ..CommonArgs::default()
        };
        (args.options.release, args.options.at) = (self.broker, self.at);
        args.output = self.output.admit(&args)?;
        Ok(print_explanation(&args))
    }
}

/// Explains the logs that the arguments name.
fn print_explanation(args: &CommonArgs) -> ExitCode {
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
        let refusal = explained_log::refusal(explained.unattributed_error.as_ref(), args.language);
        return fail(&refusal.to_string());
    };
    if !explained.ignored.is_empty() {
        let facts = facts! { files = explained.ignored.join(", "), broker = &log.broker };
        queue_note(&args.language.plain(keys::EXPLAIN_IGNORED, &facts));
    }
    // An input that was read only in part does not show that all is well.
    let mut findings = explained.findings.iter();
    let is_incomplete = findings.any(|finding| finding.severity == Severity::Error);
    let status = attention_status(log.needs_attention() || is_incomplete);
    if args.json {
        args.print_result_lines([explained_log::to_json(&log)], status)
    } else {
        args.print_wrapped_text(text_lines(args, &log), status)
    }
}

fn read_and_explain(args: &CommonArgs) -> Result<ExplainedInput, String> {
    let mut reader = SUPPORTED.log_reader(&args.options);
    let (streams, paths): (Vec<_>, Vec<_>) =
        args.paths.iter().partition(|path| paths::is_stream(path));
    let files = list_files(&paths)?;
    with_read_progress(|progress| reader.read_files(files, progress))
        .map_err(|error| error.to_string())?;
    for (number, path) in (1..).zip(streams) {
        let name = match number {
            1 => STREAM_NAME.to_owned(),
            _ => format!("{number}/{STREAM_NAME}"),
        };
        open_stream(path)
            .and_then(|mut stream| reader.read_stream(&name, &mut stream))
            .map_err(|error| format!("{}: {error}", path.display()))?;
    }
    Ok(reader.finish())
}

fn list_files(paths: &[&PathBuf]) -> Result<Store, String> {
    let mut files = Store::new("logs");
    for (number, path) in (1..).zip(paths) {
        let listed = input::list_files(&[(*path).clone()])?;
        listed.is_listed().map_err(|error| error.to_string())?;
        // The logs of two nodes can have the same names.
        let is_taken = listed.files().any(|(name, _)| files.get(name).is_some());
        for (name, file) in listed.files() {
            let name = match is_taken {
                true => StorePath::new(&format!("{number}/{}", name.as_str())),
                false => name.clone(),
            };
            files.insert(name, file.clone());
        }
    }
    Ok(files)
}

fn open_stream(path: &Path) -> io::Result<Box<dyn Read>> {
    if path != Path::new("-") {
        return Ok(Box::new(File::open(path)?));
    }
    if io::stdin().is_terminal() {
        let hint = "Paste the log, and then press Ctrl-D (Ctrl-Z and Enter on Windows).";
        crate::terminal::print_stderr_line(hint);
    }
    Ok(Box::new(io::stdin()))
}

fn text_lines(args: &CommonArgs, log: &LogExplanation) -> Vec<String> {
    let language = args.language;
    let mut lines = vec![explained_log::headline(log, language).to_string()];
    let startups = explained_log::startups(log, language);
    lines.extend(startups.iter().map(ToString::to_string));
    for event in explained_log::by_importance(log) {
        lines.extend([String::new(), explained_log::label(event, language)]);
        lines.extend(explained_log::quotes(event).map(|quote| format!("  > {quote}")));
        lines.push(format!("  {}", explained_log::meaning(event, language)));
        let cure = explained_log::labelled_cure(event, language);
        lines.extend(cure.map(|cure| format!("  {cure}")));
    }
    lines.push(String::new());
    lines.push(language.plain(keys::EXPLAIN_NEXT_COMMAND, &facts! {}));
    if !log.needs.is_empty() {
        let facts = facts! { paths = log.needs.join(", ") };
        lines.push(language.plain(keys::EXPLAIN_NEEDS, &facts));
    }
    lines
}
