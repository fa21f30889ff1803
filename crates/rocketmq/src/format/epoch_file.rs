//! `epochFileCheckpoint` (controller mode, since 5.0) records the log offset at which each master
//! began to write. It is a text file.
//!
//! | line | meaning |
//! |---|---|
//! | 1 | how many epochs follow |
//! | 2 | CRC-32 of the following lines with the top bit cleared; 0 disables the check |
//! | 3 … | `EPOCH-OFFSET`: an epoch number and its start offset |
//!
//! The file is valid if (1) it is UTF-8, (2) all numbers parse, (3) the epoch count matches and (4)
//! the CRC matches. The broker handles a failure of (2) differently from the others; see
//! [`EpochFileError`]. Source: `CheckpointFile`, `EpochEntrySerializer`.

use storescope_bytes::decode::crc::rocketmq_crc32;
use storescope_bytes::decode::java;
use storescope_bytes::decode::num::u64_of;
use storescope_model::contents::epochs::Epochs;

/// The reason why an epoch file cannot be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EpochFileError {
    /// The encoding, the epoch count or the CRC is wrong. The broker catches the `IOException` and
    /// tries the backup file.
    Refused,
    /// The line at byte `at` causes an uncaught `NumberFormatException`. An empty or all-zero file
    /// fails in this way too.
    NoNumber { at: u64 },
}

/// Parses an epoch file as the broker does. A line that does not have two fields counts towards the
/// CRC, but is not an epoch.
pub fn parse_epochs(bytes: &[u8]) -> Result<Epochs, EpochFileError> {
    let text = std::str::from_utf8(bytes).map_err(|_| EpochFileError::Refused)?;
    let mut lines = lines_with_offsets(text);
    let mut next_number = || {
        let (at, line) = lines.next().unwrap_or((u64_of(text.len()), ""));
        java::parse_int(line).ok_or(EpochFileError::NoNumber { at })
    };
    let declared_count = next_number()?;
    let stored_crc = next_number()?;
    let mut epochs = Vec::new();
    let mut checksummed_text = String::new();
    for (at, line) in lines {
        checksummed_text.push_str(line);
        checksummed_text.push('\n');
        // Trim trailing `-` separators first, because the broker's `String#split` drops trailing
        // empty fields.
        let parts: Vec<&str> = line.trim_end_matches('-').split('-').collect();
        if let [epoch, start] = parts.as_slice() {
            let parsed = java::parse_int(epoch).zip(java::parse_long(start));
            epochs.push(parsed.ok_or(EpochFileError::NoNumber { at })?);
        }
    }
    let count_matches = i32::try_from(epochs.len()) == Ok(declared_count);
    // A stored CRC of 0 disables the check.
    let crc_matches = stored_crc == 0
        || i64::from(stored_crc) == i64::from(rocketmq_crc32(checksummed_text.as_bytes()));
    if count_matches && crc_matches {
        Ok(epochs.into_iter().collect())
    } else {
        Err(EpochFileError::Refused)
    }
}

/// Splits text as `BufferedReader#readLine` does, and yields each line with its byte offset.
fn lines_with_offsets(text: &str) -> impl Iterator<Item = (u64, &str)> {
    let mut rest = text;
    std::iter::from_fn(move || {
        if rest.is_empty() {
            return None;
        }
        let at = u64_of(text.len().saturating_sub(rest.len()));
        let (line, after) = rest.split_once(['\n', '\r']).unwrap_or((rest, ""));
        let ended_by = rest.get(line.len()..).unwrap_or("");
        rest = ended_by.strip_prefix("\r\n").unwrap_or(after);
        Some((at, line))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_a_file_written_by_the_broker() {
        let read = parse_epochs(b"2\n776421420\n2-0\n3-62308\n").unwrap();
        assert_eq!(read.iter().collect::<Vec<_>>(), [(2, 0), (3, 62308)]);
    }

    #[test]
    fn empty_or_zeroed_file_throws_instead_of_falling_back() {
        assert_eq!(parse_epochs(b""), Err(EpochFileError::NoNumber { at: 0 }));
        assert_eq!(
            parse_epochs(&[0; 24]),
            Err(EpochFileError::NoNumber { at: 0 })
        );
        assert_eq!(
            parse_epochs(b"1\n0\n1-x\n"),
            Err(EpochFileError::NoNumber { at: 4 })
        );
        assert_eq!(parse_epochs(b"2\n0\n1-0\n"), Err(EpochFileError::Refused));
        assert_eq!(
            parse_epochs(b"1\n0\r\n1-0-"),
            Ok([(1, 0)].into_iter().collect())
        );
    }
}
