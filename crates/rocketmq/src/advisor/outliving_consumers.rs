//! Recognises a store whose host went down, and warns of the consumers that kept running.
//!
//! Such a consumer may have read messages that were only in the page cache. It keeps its offset in
//! memory, and the broker corrects that only if it is still past the end of the queue at the next
//! pull. A restarted consumer takes the committed offset instead.

use crate::format::layout;
use crate::ids;
use storescope_bytes::store::Store;
use storescope_model::facts;
use storescope_model::{Finding, Scope, Severity};

/// `input` is the store before any repair. Its log `lacks_tail` if other files know later messages.
pub(super) fn finding(input: &Store, lacks_tail: bool) -> Option<Finding> {
    // The broker rewrites these files every few seconds without flushing them, so a power failure
    // often leaves them empty.
    let paths = [layout::CONSUMER_OFFSETS, layout::DELAY_OFFSETS];
    let mut paths = paths.iter().map(|name| layout::config_dir().join(name));
    let empty_file = paths.find(|path| input.get(path).is_some_and(|file| file.size() == 0));
    input.get(&layout::abort_file())?;
    let id = ids::CONSUMERS_OUTLIVE_HOST;
    let finding = Finding::new(id, Severity::Warning, None, facts! {});
    match empty_file {
        _ if lacks_tail => Some(finding),
        file => file.map(|path| finding.about(Scope::file(&path))),
    }
}
