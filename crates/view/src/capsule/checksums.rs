//! Decides how a capsule identifies the files of its store.

use storescope_bytes::store::Store;
use storescope_model::Outcome;
use storescope_model::evidence::Evidence;

/// A larger store's preallocated space would take most of the time of hashing it.
const MAX_HASHED_BYTES: u64 = 256 << 20;

/// What the checksums in a capsule cover.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Checksums {
    EntireFiles,
    /// Each file without its trailing zeros.
    Data,
    Nothing,
}

impl Checksums {
    /// Chooses the checksums for a capsule with the real names.
    pub fn choose(store: &Store, outcome: &Outcome, is_full: bool) -> Self {
        // The files of another capsule lack most of their bytes.
        if store.precomputed_results::<Evidence>().is_some() {
            Self::Nothing
        } else if is_full || store.bytes() <= MAX_HASHED_BYTES {
            Self::EntireFiles
        } else if outcome.has_large_log() {
            Self::Nothing
        } else {
            Self::Data
        }
    }
}
