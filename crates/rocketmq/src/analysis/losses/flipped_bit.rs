//! Finds a flipped bit in a record's properties, given a hash of what they were.

use crate::records::Record;
use crate::startup::record::dispatch_request::DispatchProperties;
use storescope_bytes::decode::num::u64_of;

/// Longer properties are not searched, which takes quadratic time.
const MAX_SEARCHED_BYTES: usize = 2000;

/// `bit` is flipped in the byte at `position` of a record.
#[derive(Clone, Copy)]
pub(crate) struct FlippedBit {
    position: u64,
    bit: u8,
}

impl FlippedBit {
    /// Finds the only bit with whose flip `judge` accepts the properties, and what it returns then.
    pub(super) fn find<T>(
        record: &Record<'_>,
        judge: impl Fn(&DispatchProperties<'_>) -> Option<T>,
    ) -> Option<(Self, T)> {
        if record.properties.len() > MAX_SEARCHED_BYTES {
            return None;
        }
        let mut properties = record.properties.to_vec();
        let mut found = Vec::new();
        for (index, bit) in
            (0..properties.len()).flat_map(|at| (0..8).map(move |bit| (at, 1u8 << bit)))
        {
            *properties.get_mut(index)? ^= bit;
            found.extend(judge(&DispatchProperties::parse(&properties)).map(|it| (index, bit, it)));
            *properties.get_mut(index)? ^= bit;
        }
        let [(index, bit, verdict)] = found.try_into().ok()?;
        // The properties are the last part of a record.
        let from_end = u64_of(properties.len().saturating_sub(index));
        let position = record.place.length.saturating_sub(from_end);
        Some((Self { position, bit }, verdict))
    }

    /// Returns the bytes of the `record` with the bit as it was.
    pub fn undo(self, record: &[u8]) -> Vec<u8> {
        let flip = |(at, byte): (u64, &u8)| {
            if at == self.position {
                byte ^ self.bit
            } else {
                *byte
            }
        };
        (0..).zip(record).map(flip).collect()
    }
}
