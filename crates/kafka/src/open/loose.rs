//! Builds a log directory around segments that were provided without one: a partition folder under
//! any name, or single files.

use crate::format::batch::{self, BatchHeader};
use crate::format::layout;
use crate::format::legacy::LegacyMessage;
use crate::ids;
use storescope_bytes::decode::num::usize_of;
use storescope_bytes::store::stripes::MAX_RECORD_BYTES;
use storescope_bytes::store::{ReadAt, ReadWindow, Store, StorePath};
use storescope_model::facts;
use storescope_model::{Fact, Finding, Severity};

/// The folder for segments whose partition is not known.
const UNKNOWN_PARTITION: &str = "unknown-0";

/// Builds a log directory around segment files that the user provided without one. Returns `None`
/// if no top-level file is recognised as a segment, by name or by content.
pub(crate) fn wrap_loose_segments(input: &Store) -> Option<(Store, Vec<Finding>)> {
    if super::is_lone_partition(input) {
        return Some((super::as_log_dir(input), Vec::new()));
    }
    let folder = partition_from_copy_name(input.name());
    let mut partition = Store::new(folder);
    partition.set_disk_usage(input.disk());
    if let Err(why) = input.is_listed() {
        partition.note_unlisted(StorePath::new(""), why);
    }
    for (path, file) in input.files() {
        let is_at_top = path.parent().as_str().is_empty();
        let renamed = is_at_top
            .then(|| infer_segment_file_name(path.name(), &**file))
            .flatten();
        let is_free = |name: &StorePath| input.get(name).or(partition.get(name)).is_none();
        let name = renamed.filter(is_free).unwrap_or_else(|| path.clone());
        partition.insert(name, file.clone());
    }
    let facts = facts! { path = Fact::path(input.name()), folder = Fact::path(folder) };
    let finding = Finding::new(ids::K_LOOSE_PLACED, Severity::Info, None, facts);
    super::is_lone_partition(&partition).then(|| (super::as_log_dir(&partition), vec![finding]))
}

/// Finds the partition in the name of a copied folder, such as `orders-0.bak` or `orders-0 (1)`.
fn partition_from_copy_name(name: &str) -> &str {
    let ends = name
        .char_indices()
        .rev()
        .filter(|(_, c)| !c.is_ascii_digit());
    let mut starts = std::iter::once(name).chain(ends.filter_map(|(end, _)| name.get(..end)));
    let partition = starts.find(|start| layout::parse_dir_name(start, &[]).is_some());
    partition.unwrap_or(UNKNOWN_PARTITION)
}

/// Returns the segment file name that a broker would give this file, or `None` if the file is not a
/// segment with a valid first batch.
fn infer_segment_file_name(name: &str, file: &dyn ReadAt) -> Option<StorePath> {
    // Metadata snapshots and `.deleted`, `.cleaned` or `.swap` files also begin with a valid batch,
    // so they are excluded by their extension.
    let number = name
        .get(..20)
        .filter(|number| number.bytes().all(|byte| byte.is_ascii_digit()));
    let brokers_own = [".checkpoint", ".deleted", ".cleaned", ".swap"];
    if brokers_own.iter().any(|ending| name.ends_with(ending)) {
        return None;
    }
    let first = first_valid_batch_offset(file)?;
    let base = number.map_or_else(|| format!("{first:020}"), str::to_owned);
    Some(StorePath::new(&format!("{base}{}", layout::LOG)))
}

fn first_valid_batch_offset(file: &dyn ReadAt) -> Option<u64> {
    let mut window = ReadWindow::growing(file);
    let header = BatchHeader::new(window.bytes_at(0, batch::HEADER).ok()?);
    let length = u64::try_from(header.length().ok()?).ok()?;
    let size = usize_of(length.saturating_add(batch::LOG_OVERHEAD));
    let bytes = window
        .bytes_at(0, size.min(MAX_RECORD_BYTES))
        .ok()?
        .get(..size)?;
    let is_valid = match header.magic().ok()? {
        2 => header.crc() == Ok(batch::computed_crc(bytes)),
        0 | 1 => {
            length > 4
                && header.legacy_crc() == Ok(LegacyMessage::new(bytes.get(12..)?).computed_crc())
        }
        _ => false,
    };
    u64::try_from(header.offset().ok()?)
        .ok()
        .filter(|_| is_valid)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_partition_is_found_in_the_name_of_a_copy() {
        for name in [
            "orders-12.bak",
            "orders-12 (1)",
            "orders-12_old",
            "orders-12 - Copy",
        ] {
            assert_eq!(partition_from_copy_name(name), "orders-12");
        }
        assert_eq!(partition_from_copy_name("segment.bin"), UNKNOWN_PARTITION);
    }
}
