//! Reports failed reads after any command, so that a command cannot hide one or exit with 0 after
//! one.

use super::terminal::queue_note;
use std::cell::RefCell;
use std::process::ExitCode;
use storescope_bytes::store::Store;
use storescope_engine::input::failed_read_findings;
use storescope_language::Language;

thread_local! {
    /// Each store that was opened, without its files.
    static OPENED: RefCell<Vec<Store>> = RefCell::default();
}

/// Includes the past and future failed reads of `store` in [`report`].
pub fn watch(store: &Store) {
    OPENED.with_borrow_mut(|opened| opened.push(store.emptied()));
}

/// Fails with the first failed read of `store`, if there is one.
pub fn require_none(store: &Store, language: Language) -> Result<(), String> {
    match failed_read_findings(store).first() {
        Some(finding) => Err(language.finding(finding).to_string()),
        None => Ok(()),
    }
}

/// Queues a note for the failed reads, and returns the exit status. After a failed read, it is 1 in
/// place of 0.
pub fn report(status: ExitCode, language: Language) -> ExitCode {
    let stores = OPENED.take();
    let findings: Vec<_> = stores.iter().flat_map(failed_read_findings).collect();
    for finding in &findings {
        queue_note(&language.finding(finding).to_string());
    }
    if status == ExitCode::SUCCESS && !findings.is_empty() {
        return ExitCode::from(1);
    }
    status
}
