//! Finds the broker's own log among the input files, with its rotated and gzipped predecessors.

use std::cmp::Reverse;
use std::rc::Rc;
use storescope_bytes::decode::text;
use storescope_bytes::store::archive::{self, ArchiveFormat, Limits};
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath, read_range};
use storescope_model::facts;
use storescope_model::server_log::PASTED_FILE;
use storescope_model::{Fact, Finding, Severity, ids};

/// The maximum number of bytes to keep for the comparison with the simulated startup. The last
/// startup is near the end of the log.
const MAX_BYTES: u64 = 32 << 20;

/// Returns the end of the log, oldest lines first. `name` is the name of the current file, such as
/// `server.log`. A file that cannot be unpacked or decoded adds a finding.
pub(super) fn read_server_log(
    input: &Store,
    name: &str,
    findings: &mut Vec<Finding>,
) -> Option<String> {
    let mut texts = Vec::new();
    let mut remaining_bytes = MAX_BYTES;
    for (path, file) in log_files_newest_first(input, name) {
        if remaining_bytes == 0 {
            break;
        }
        // Skip a file that cannot be read, because the server log is optional. The store records
        // the failure.
        if let Some(file) = decompress_if_gzip(path, file, findings) {
            if read_head(&*file).is_ok_and(|head| text::is_unmarked_utf16(&head)) {
                findings.push(encoding_finding(path.as_str(), Severity::Info));
                continue;
            }
            texts.extend(read_text_from(&*file, tail_start(&*file, remaining_bytes)).ok());
            remaining_bytes = remaining_bytes.saturating_sub(file.size());
        }
    }
    texts.reverse();
    (!texts.is_empty()).then(|| texts.join("\n"))
}

/// Says that a log is in UTF-16 without a byte order mark, and so was not read.
pub(super) fn encoding_finding(path: &str, severity: Severity) -> Finding {
    let facts = facts! { path = Fact::path(path) };
    Finding::new(ids::SERVER_LOG_ENCODING, severity, None, facts)
}

/// Returns the end of the text that was pasted into the page before the store was dropped.
pub(super) fn read_pasted_log(input: &Store) -> Option<String> {
    let mut files = input.files();
    let (_, file) = files.find(|(path, _)| path.as_str() == PASTED_FILE)?;
    // The store records a failure.
    read_text_from(&**file, tail_start(&**file, MAX_BYTES)).ok()
}

/// Returns the log file `name` and its rotated files, from the folder that has the newest one.
fn log_files_newest_first<'s>(
    input: &'s Store,
    name: &str,
) -> Vec<(&'s StorePath, &'s Rc<dyn ReadAt>)> {
    let mut files: Vec<_> = input
        .files()
        .filter_map(|(path, file)| Some((rotation_age(path.name(), name)?, path, file)))
        .collect();
    files.sort_by_cached_key(|(age, ..)| age.clone());
    // Keep only one broker's logs, because the input may hold several. RocketMQ moves its rotated
    // logs into the subdirectory `otherdays`.
    let Some((_, newest_path, _)) = files.first() else {
        return Vec::new();
    };
    let folder = newest_path.parent();
    files.retain(|(_, path, _)| {
        path.parent() == folder || path.parent() == folder.join("otherdays")
    });
    files
        .into_iter()
        .map(|(_, path, file)| (path, file))
        .collect()
}

/// Returns true if `file` is the name of the log file `name`, or of one of its rotated
/// predecessors.
pub(super) fn is_log_file(file: &str, name: &str) -> bool {
    rotation_age(file, name).is_some()
}

/// Returns the path of the current file of the log that `path` belongs to, and the age of `path`.
pub(super) fn rotation_of(path: &StorePath) -> (String, RotationAge) {
    let stem = path.name().split('.').next().unwrap_or_default();
    let name = format!("{stem}.log");
    let folder = match path.parent() {
        folder if folder.name() == "otherdays" => folder.parent(),
        folder => folder,
    };
    // Logs that are named after addresses, such as `10.0.0.1.log`, are not rotated files.
    let is_address = !stem.contains(char::is_alphabetic) && !path.name().starts_with(&name);
    match rotation_age(path.name(), &name).filter(|_| !is_address) {
        Some(age) => (folder.join(&name).as_str().to_owned(), age),
        None => (path.as_str().to_owned(), RotationAge::Current),
    }
}

/// The position of a log file in the rotation. The newest file sorts first.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum RotationAge {
    Current,
    /// `store.1.log.gz` or `server.log.2`: a higher number is older.
    Numbered(u16),
    /// A name such as `server.log.2026-12-17-15`.
    Dated(Reverse<String>),
}

fn rotation_age(file: &str, name: &str) -> Option<RotationAge> {
    let rest = file.strip_prefix(name.strip_suffix(".log")?)?;
    let rest = rest.trim_end_matches(".gz").trim_end_matches(".txt");
    let mark = rest
        .strip_prefix(".log")
        .or_else(|| rest.strip_suffix(".log"))?;
    let mark = mark.trim_start_matches(['.', '-', '_']);
    let is_date = mark
        .bytes()
        .all(|byte| byte.is_ascii_digit() || b".-_".contains(&byte));
    match mark.parse() {
        _ if mark.is_empty() => Some(RotationAge::Current),
        Ok(number) => Some(RotationAge::Numbered(number)),
        Err(_) => is_date.then(|| RotationAge::Dated(Reverse(mark.to_owned()))),
    }
}

fn decompress_if_gzip(
    path: &StorePath,
    file: &Rc<dyn ReadAt>,
    findings: &mut Vec<Finding>,
) -> Option<Rc<dyn ReadAt>> {
    if ArchiveFormat::by_content(&**file).ok()? != Some(ArchiveFormat::TarGz) {
        return Some(file.clone());
    }
    let (files, problem) =
        match archive::open(path.name(), file.clone(), Limits::default(), &mut |_, _| {}) {
            Ok(unpacked) => (unpacked.store, unpacked.damage.map(|damage| damage.why)),
            Err(error) => (Store::default(), Some(error.to_string())),
        };
    findings.extend(problem.map(|why| {
        let facts = facts! { path = path, why = why };
        Finding::new(ids::SERVER_LOG_DAMAGED, Severity::Info, None, facts)
    }));
    files.files().next().map(|(_, file)| file.clone())
}

/// Returns the offset of the last `max_bytes` of a file. It is even, so that UTF-16 stays aligned.
fn tail_start(file: &dyn ReadAt, max_bytes: u64) -> u64 {
    file.size().saturating_sub(max_bytes).next_multiple_of(2)
}

/// Returns the bytes that show a file's encoding.
fn read_head(file: &dyn ReadAt) -> Result<Vec<u8>, ReadError> {
    read_range(file, 0..file.size().min(512))
}

/// Decodes a text file from `start` to its end, in the encoding that its byte order mark names.
fn read_text_from(file: &dyn ReadAt, start: u64) -> Result<String, ReadError> {
    let head = read_head(file)?;
    let tail = read_range(file, start.min(file.size())..file.size())?;
    Ok(text::decode_text_file_part(&head, &tail))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log_of(name: &str, paths: &[&str]) -> Option<String> {
        let mut store = Store::new("dropped");
        for (number, path) in paths.iter().enumerate() {
            store.insert(
                StorePath::new(path),
                Rc::new(number.to_string().into_bytes()),
            );
        }
        read_server_log(&store, name, &mut Vec::new())
    }

    #[test]
    fn rotated_files_come_before_the_current_one_oldest_first() {
        let kafka = [
            "a/server.log.2026-12-16-23",
            "a/server.log.2026-12-17-09",
            "a/server.log",
            "b/server.log",
        ];
        assert_eq!(log_of("server.log", &kafka).unwrap(), "0\n1\n2");
        let rocketmq = [
            "otherdays/store.10.log",
            "otherdays/store.2.log",
            "store.log",
            "storeerror.log",
        ];
        assert_eq!(log_of("store.log", &rocketmq).unwrap(), "0\n1\n2");
        assert_eq!(
            log_of("server.log", &["server.properties", "server-gc.log"]),
            None
        );
    }
}
