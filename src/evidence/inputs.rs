//! The lengths and checksums of a store's files, with which a reader of a report can verify that
//! they have the same files.
//!
//! Only unredacted reports contain the checksums, because the checksum of a short file would let a
//! redacted name in that file be found by brute force.

use crate::decode::hex;
use crate::decode::num::{u64_of, usize_of};
use crate::recovery::Progress;
use crate::recovery::result::outcome::{Fate, FileFate};
use crate::store::{ReadError, Store, StorePath};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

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
    for (path, file) in store.files() {
        let size = file.size();
        let mut hasher = Sha256::new();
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
            sha256: hex(&hasher.finalize()),
        });
    }
    Ok(inputs)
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

#[doc(hidden)]
pub use crate::evidence::compat::inputs::*;
