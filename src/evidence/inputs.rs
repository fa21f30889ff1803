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
    let files: Vec<_> = store.files().collect();
    let mut current = Progress {
        bytes: 0,
        of: store.bytes(),
    };
    let mut inputs = Vec::with_capacity(files.len());
    let mut buffer = Vec::new();
    for (path, data) in files {
        let mut hash = Sha256::new();
        let mut at = 0;
        let size = data.size();
        while at < size {
            let len = u64_of(data.block()).min(size.saturating_sub(at));
            buffer.resize(usize_of(len), 0);
            data.read_exact_at(at, &mut buffer)
                .map_err(|error| error.in_file(path.as_str()))?;
            hash.update(&buffer);
            at = at.saturating_add(len);
            current.bytes = current.bytes.saturating_add(len);
            progress(current);
        }
        inputs.push(InputFile {
            path: path.clone(),
            length: size,
            sha256: hex(&hash.finalize()),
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
