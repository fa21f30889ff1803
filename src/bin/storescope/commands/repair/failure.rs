//! Reports a run that is refused, fails or is interrupted, and says how to continue.

use super::interruption::{self, print_failure};
use super::{Mode, Result};
use crate::args::CommonArgs;
use crate::exit::{EXIT_NEEDS_ATTENTION, fail};
use crate::store_writer::{Error, copy};
use crate::terminal::EXIT_FAILED;
use std::path::Path;
use std::process::ExitCode;
use storescope_language::escape::shell_word;
use storescope_language::keys;
use storescope_model::facts;

/// Prints an error. The status 3 promises that the store is as it was.
pub fn report(args: &CommonArgs, mode: &Mode, error: Error) -> ExitCode {
    if !error.is_store_changed {
        let error = error.then_text(keys::REPAIR_STOPPED_UNCHANGED);
        return fail(&error.text(args.language));
    }
    print_failure(&partly_changed(
        args,
        mode,
        error.then_text(keys::REPAIR_STOPPED_REMOVE_CAUSE),
    ));
    ExitCode::from(EXIT_NEEDS_ATTENTION)
}

/// Makes a signal report that the store may be partly changed.
pub fn expect_changes(args: &CommonArgs, mode: &Mode) -> Result<()> {
    let (args, mode) = (args.clone(), mode.clone());
    interruption::report_with(EXIT_NEEDS_ATTENTION, move || {
        partly_changed(
            &args,
            &mode,
            Error::new(keys::REPAIR_STOPPED_SIGNAL, facts! {}),
        )
    })
}

/// Makes a signal report that the copy in `folder` is not ready.
pub fn expect_copy(args: &CommonArgs, folder: &Path) -> Result<()> {
    let (language, folder) = (args.language, folder.to_owned());
    interruption::report_with(EXIT_FAILED, move || {
        let key = match copy::ensure_empty(&folder) {
            Ok(()) => keys::REPAIR_STOPPED_COPY,
            Err(_already_complete) => keys::REPAIR_STOPPED_COPY_UNASSESSED,
        };
        let signal = Error::new(keys::REPAIR_STOPPED_SIGNAL, facts! {});
        vec![signal.then(Error::at(key, &folder)).text(language)]
    })
}

/// Returns the lines for a repair or a revert that has stopped midway.
fn partly_changed(args: &CommonArgs, mode: &Mode, cause: Error) -> Vec<String> {
    let Mode::InPlace(undo) = mode else {
        let error = cause.then_text(keys::REPAIR_STOPPED_PARTLY);
        return vec![error.text(args.language)];
    };
    if !undo.exists() {
        let error = cause.then_text(keys::REPAIR_STOPPED_UNREPAIRED);
        return vec![error.text(args.language)];
    }
    let error = cause.then_text(keys::REPAIR_STOPPED_PARTLY);
    let error = error.then_text(keys::REPAIR_STOPPED_OR_REVERT);
    vec![error.text(args.language), revert_command(args, undo)]
}

/// Returns an indented line with the shell command that reverts a repair.
pub fn revert_command(args: &CommonArgs, undo: &Path) -> String {
    let quote = |path: &Path| {
        let text = path.to_string_lossy();
        // The prefix keeps a name that begins with `-` from being read as an option.
        let prefix = if text.starts_with('-') { "./" } else { "" };
        let word = format!("{prefix}{text}");
        // cmd.exe knows no single quotes, and a Windows path cannot contain double ones.
        if cfg!(windows) {
            return format!("\"{word}\"");
        }
        shell_word(&word)
    };
    let paths: Vec<_> = args.paths.iter().map(|path| quote(path)).collect();
    format!(
        "  storescope repair {} --revert {}",
        paths.join(" "),
        quote(undo)
    )
}
