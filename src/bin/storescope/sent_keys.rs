//! Reads a producer's record of its acknowledged messages, and prints those that are missing.

use crate::args::CommonArgs;
use crate::exit::attention_status;
use crate::progress::with_read_progress;
use crate::terminal::queue_note;
use std::fs;
use std::path::Path;
use std::process::ExitCode;
use storescope_engine::Analysis;
use storescope_language::Language;
use storescope_view::report::loss_export::ExportFormat;
use storescope_view::results::sent_keys::SentKeys;

pub fn read_sent(path: &Path, language: Language) -> Result<SentKeys, String> {
    let shown = path.display().to_string();
    let bytes = fs::read(path).map_err(|error| format!("{shown}: {error}"))?;
    SentKeys::parse(shown, &bytes, language)
}

/// Prints each message of `sent` that no consumer can read. `format` is `None` for text.
pub fn print_missing(
    sent: &SentKeys,
    args: &CommonArgs,
    analysis: &Analysis,
    (format, is_for_spreadsheet): (Option<ExportFormat>, bool),
) -> Result<ExitCode, String> {
    let language = args.language;
    let compared =
        with_read_progress(|progress| analysis.compare_with_sent(sent, language, progress))?;
    let status = attention_status(!compared.missing.is_empty());
    let mut output = args.result_writer(status);
    if is_for_spreadsheet {
        output.write_byte_order_mark();
    }
    match format {
        Some(format) => {
            (compared.rows(format, is_for_spreadsheet)).for_each(|row| output.write_line(&row))
        }
        None => (compared.missing.iter()).for_each(|it| output.write_line(&it.describe(language))),
    }
    compared
        .notes(language)
        .iter()
        .for_each(|note| queue_note(note));
    Ok(output.finish(status))
}
