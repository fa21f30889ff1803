//! The lengths and checksums of a store's files, with which a reader of a report can verify that
//! they have the same files.
//!
//! Only unredacted reports contain the checksums, because the checksum of a short file would let a
//! redacted name in that file be found by brute force.

use crate::Progress;
use crate::result::outcome::{Fate, FileFate};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::collections::BTreeMap;
use std::rc::Rc;
use storescope_bytes::decode::hex;
use storescope_bytes::decode::num::{u64_of, usize_of};
use storescope_bytes::store::find::{end_of_data, is_zeros};
use storescope_bytes::store::spliced::FileSlice;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};

/// An input file with its length and checksum.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InputFile {
    pub path: StorePath,
    pub length: u64,
    /// The checksum of the entire file, in hex.
    pub sha256: String,
}

/// Returns true if the file exists before startup and recovery depends on it, whether or not
/// recovery reads its contents.
pub fn is_used_by_recovery(file: &FileFate) -> bool {
    file.before.is_some() && file.fate != Fate::Ignored
}

/// Reads every file of a store and returns its length and checksum.
pub fn checksum_files(
    store: &Store,
    progress: &mut dyn FnMut(Progress),
) -> Result<Vec<InputFile>, ReadError> {
    let mut overall = Progress {
        bytes: 0,
        of: store.bytes(),
    };
    let mut inputs = Vec::new();
    let mut buffer = Vec::new();
    let mut hasher = FileHasher::default();
    for (path, file) in store.files() {
        let size = file.size();
        let mut offset = 0;
        while offset < size {
            let len = u64_of(file.preferred_read_size()).min(size.saturating_sub(offset));
            buffer.resize(usize_of(len), 0);
            file.read_exact_at(offset, &mut buffer)
                .map_err(|error| error.in_file(path.as_str()))?;
            hasher.update(&buffer);
            offset = offset.saturating_add(len);
            overall.bytes = overall.bytes.saturating_add(len);
            progress(overall);
        }
        inputs.push(InputFile {
            path: path.clone(),
            length: size,
            sha256: hasher.finish_file(),
        });
    }
    Ok(inputs)
}

/// Returns the length and the checksum of a file without its trailing zeros. With the file's
/// length, they identify all of it.
pub fn checksum_of_data(file: &Rc<dyn ReadAt>) -> Result<(u64, String), ReadError> {
    let length = end_of_data(&**file, 0)?;
    let mut hash = Sha256::new();
    for chunk in FileSlice::new(file.clone(), 0..length).chunks() {
        hash.update(chunk.read()?);
    }
    Ok((length, hex(&hash.finalize())))
}

/// Computes the SHA-256 of one file after another. Small files of only zeros are hashed once for
/// each length, because a Kafka directory can have gigabytes of empty, preallocated indexes.
#[derive(Default)]
struct FileHasher {
    /// The number of zeros at the start of the current file whose hashing was deferred.
    leading_zeros: u64,
    /// The state of the hash, unless all of the current file's bytes so far are deferred.
    state: Option<Sha256>,
    checksums_of_zeros: BTreeMap<u64, String>,
}

impl FileHasher {
    fn update(&mut self, bytes: &[u8]) {
        /// Deferred zeros are hashed in one step, during which progress is not reported.
        const MAX_DEFERRED_BYTES: u64 = 32 << 20;
        if self.state.is_none() && self.leading_zeros < MAX_DEFERRED_BYTES && is_zeros(bytes) {
            self.leading_zeros = self.leading_zeros.saturating_add(u64_of(bytes.len()));
        } else {
            let state = self
                .state
                .get_or_insert_with(|| hash_zeros(self.leading_zeros));
            state.update(bytes);
        }
    }

    /// Returns the checksum of the current file in hex, and starts the next file.
    fn finish_file(&mut self) -> String {
        let zeros = std::mem::take(&mut self.leading_zeros);
        if let Some(state) = self.state.take() {
            return hex(&state.finalize());
        }
        let checksum = self.checksums_of_zeros.entry(zeros);
        checksum
            .or_insert_with(|| hex(&hash_zeros(zeros).finalize()))
            .clone()
    }
}

fn hash_zeros(len: u64) -> Sha256 {
    const BLOCK_BYTES: u64 = 64 << 10;
    let mut state = Sha256::new();
    let mut block = vec![0; usize_of(len.min(BLOCK_BYTES))];
    for _ in 0..len / BLOCK_BYTES {
        state.update(&block);
    }
    block.truncate(usize_of(len % BLOCK_BYTES));
    state.chain_update(&block)
}

/// Returns one checksum for all inputs: the SHA-256 of the lines `sha256 length`, in the order of
/// the list.
pub fn digest(inputs: &[InputFile]) -> String {
    let mut hash = Sha256::new();
    for input in inputs {
        hash.update(format!("{} {}\n", input.sha256, input.length));
    }
    hex(&hash.finalize())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn zeros_beyond_the_limit_are_hashed_as_they_are_read() {
        let file = vec![0; 33 << 20];
        let mut hasher = FileHasher::default();
        file.chunks(1 << 20).for_each(|chunk| hasher.update(chunk));
        assert!(hasher.state.is_some());
        assert_eq!(hasher.finish_file(), hex(&Sha256::digest(&file)));
    }

    #[test]
    fn zeros_anywhere_in_a_file_give_its_plain_checksum() {
        let mut hasher = FileHasher::default();
        for len in [0, 1, 1000, 1 << 16, 150_000] {
            let zeros = vec![0; len];
            for middle in [&b""[..], b"data", b""] {
                let file = [&zeros, middle, &zeros].concat();
                file.chunks(1000).for_each(|chunk| hasher.update(chunk));
                assert_eq!(hasher.finish_file(), hex(&Sha256::digest(&file)), "{len}");
            }
        }
    }
}
