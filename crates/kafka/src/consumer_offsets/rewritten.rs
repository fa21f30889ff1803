//! Finds the offsets that were assigned again after a group had committed them.

use std::ops::Range;
use storescope_bytes::store::ReadError;

/// Record timestamps come from the producer's clock, which may be ahead of the broker's by this
/// much.
pub(crate) const CLOCK_SKEW_MS: i64 = 5000;

/// Returns the first of the `consumed` offsets whose record is newer than their commit.
/// `timestamp_at` gives `None` past the end of the log.
pub(crate) fn first_rewritten_offset(
    consumed: Range<i64>,
    commit_ms: i64,
    mut timestamp_at: impl FnMut(i64) -> Result<Option<i64>, ReadError>,
) -> Result<Option<i64>, ReadError> {
    let is_newer = |time: i64| time > commit_ms.saturating_add(CLOCK_SKEW_MS);
    let (mut low, mut high) = (consumed.start, consumed.end);
    while low < high {
        let middle = low.midpoint(high);
        if timestamp_at(middle)?.is_none_or(is_newer) {
            high = middle;
        } else {
            low = middle.saturating_add(1);
        }
    }
    Ok((low < consumed.end && timestamp_at(low)?.is_some_and(is_newer)).then_some(low))
}
