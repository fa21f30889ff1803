//! Detects a broker that runs on Windows, which does not rename or delete a file that is mapped
//! into memory. Kafka maps its indexes, so its log directory goes offline when retention or
//! compaction replaces a segment (KAFKA-1194).

use crate::format::layout;
use crate::ids;
use crate::options::file::split_list;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::{Finding, Location, Severity};

/// Reports a log directory on a Windows drive, and a segment that was left half renamed. Elsewhere
/// that only shows a crash between two renames.
pub(crate) fn windows_findings(store: &Store, options: &RecoveryOptions) -> Vec<Finding> {
    let is_windows = ["log.dirs", "log.dir"]
        .into_iter()
        .filter_map(|key| options.host_settings.get(key))
        .flat_map(|dirs| split_list(dirs))
        .any(has_drive_letter);
    let mut findings = Vec::from_iter(
        is_windows.then(|| Finding::new(ids::K_WINDOWS, Severity::Warning, None, facts! {})),
    );
    let mut paths = store.files().map(|(path, _)| path);
    if let Some(path) = paths.find(|path| is_half_renamed(store, path)) {
        let severity = match is_windows {
            true => Severity::Warning,
            false => Severity::Info,
        };
        let (place, facts) = (Some(Location::whole(path, 0)), facts! { path = path });
        findings.push(Finding::new(ids::K_HALF_RENAMED, severity, place, facts));
    }
    findings
}

/// Returns true for a segment that has its new suffix while an index of it has not.
/// `LogSegment#changeFileSuffixes` renames the segment first.
fn is_half_renamed(store: &Store, path: &StorePath) -> bool {
    let renames = [(layout::DELETED, ""), (layout::SWAP, layout::CLEANED)];
    renames.into_iter().any(|(new, old)| {
        let stem = path.as_str().strip_suffix(new);
        let Some(stem) = stem.and_then(|stem| stem.strip_suffix(layout::LOG)) else {
            return false;
        };
        let has = |extension| {
            store
                .get(&StorePath::new(&format!("{stem}{extension}{old}")))
                .is_some()
        };
        !has(layout::LOG) && (has(layout::INDEX) || has(layout::TIME_INDEX))
    })
}

fn has_drive_letter(dir: &str) -> bool {
    matches!(dir.as_bytes(), [letter, b':', ..] if letter.is_ascii_alphabetic())
}
