//! The unused space at the end of a preallocated file.
//!
//! A host that reports no holes, such as a browser, must read up to a gigabyte of zeros to prove
//! where the data of a file ends. A few sample reads (probes) almost always find the same offset. A
//! first result relies on the probes, and the zeros are verified afterwards, one slice at a time.

use crate::decode::num::usize_of;
use crate::store::ReadAt;
use crate::store::find::{end_of_data_expecting_zeros, is_zeros};
use std::cell::Cell;

const PROBE_BYTES: u64 = 16 << 10;

#[derive(Clone, Copy, Default)]
enum TailState {
    #[default]
    Unknown,
    /// The bytes in `start..verified_from` are assumed to be zeros but have not been read. All
    /// later bytes are known to be zeros.
    Assumed {
        start: u64,
        verified_from: u64,
    },
    Verified(u64),
}

/// What is known about the zeros at the end of a file.
#[derive(Default)]
pub(super) struct TrailingZerosTracker(Cell<TailState>);

impl TrailingZerosTracker {
    /// Returns an offset from which all bytes are zeros, or are assumed to be.
    pub fn start(&self) -> Option<u64> {
        match self.0.get() {
            TailState::Unknown => None,
            TailState::Assumed { start, .. } | TailState::Verified(start) => Some(start),
        }
    }

    /// Returns an offset from which all bytes are known to be zeros.
    pub(crate) fn verified_start(&self) -> Option<u64> {
        self.start().filter(|_| self.unverified_bytes() == 0)
    }

    /// Returns the number of bytes that are assumed to be zeros and have not been read.
    pub(crate) fn unverified_bytes(&self) -> u64 {
        match self.0.get() {
            TailState::Assumed {
                start,
                verified_from,
            } => verified_from.saturating_sub(start),
            TailState::Unknown | TailState::Verified(_) => 0,
        }
    }

    /// Records that all bytes from `start` are known to be zeros.
    pub(crate) fn set_verified(&self, start: u64) {
        self.0.set(TailState::Verified(start));
    }

    /// Records the unverified assumption that all bytes from `start` are zeros.
    pub(crate) fn assume_zeros_from(&self, start: u64, file_size: u64) {
        self.0.set(TailState::Assumed {
            start,
            verified_from: file_size,
        });
    }

    /// Reads the last `bytes` bytes of the range that is only assumed to be zeros. Returns false if
    /// they are not all zeros.
    pub(crate) fn verify_assumed_zeros(&self, file: &dyn ReadAt, bytes: u64) -> bool {
        let TailState::Assumed {
            start,
            verified_from,
        } = self.0.get()
        else {
            return true;
        };
        let from = verified_from.saturating_sub(bytes).max(start);
        // An unreadable range counts as data, so the next recovery reads it and reports the error.
        let end = end_of_data_expecting_zeros(file, from..verified_from).unwrap_or(verified_from);
        self.0.set(if end == from && from > start {
            TailState::Assumed {
                start,
                verified_from: from,
            }
        } else {
            TailState::Verified(end)
        });
        end == from
    }
}

/// Returns true if the bytes at `offset` are not all zeros, or cannot be read.
pub(super) fn has_data_at(file: &dyn ReadAt, offset: u64) -> bool {
    let mut bytes = vec![0; usize_of(file.size().saturating_sub(offset).min(PROBE_BYTES))];
    file.read_exact_at(offset, &mut bytes).is_err() || !is_zeros(&bytes)
}

/// Estimates where the data of an append-only file ends, given that it reaches `known_end`.
///
/// The probes (sample reads) continue to the end of the file at growing distances, so a zeroed
/// range inside the data is rarely mistaken for the end.
pub(super) fn estimate_data_end(file: &dyn ReadAt, known_end: u64) -> u64 {
    const DISTANCE_GROWTH: u64 = 16;
    let last_probe = file.size().saturating_sub(PROBE_BYTES);
    if has_data_at(file, last_probe) {
        return file.size();
    }

    // The end is between the last probe with data and the first probe of zeros after that one.
    let mut data_end = known_end;
    let mut zeros_start = last_probe;
    let distances = std::iter::successors(Some(PROBE_BYTES), |distance| {
        distance.checked_mul(DISTANCE_GROWTH)
    });
    for distance in std::iter::once(0).chain(distances) {
        let probe = known_end.saturating_add(distance);
        if probe >= last_probe {
            break;
        }
        if has_data_at(file, probe) {
            data_end = probe.saturating_add(PROBE_BYTES);
            zeros_start = last_probe;
        } else {
            zeros_start = zeros_start.min(probe);
        }
    }

    // A binary search narrows that range to the size of one probe.
    while zeros_start.saturating_sub(data_end) > PROBE_BYTES {
        let probe = data_end.midpoint(zeros_start);
        if has_data_at(file, probe) {
            data_end = probe.saturating_add(PROBE_BYTES);
        } else {
            zeros_start = probe;
        }
    }
    data_end.max(zeros_start)
}
