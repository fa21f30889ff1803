//! What happened to the bytes of a damaged record, in an operator's terms rather than as the check
//! that the record fails.

use crate::replay::trace::Location;
use serde::{Deserialize, Serialize};
use storescope_bytes::decode::crc::{flipped_bit, locate_single_corrupt_byte};

/// A checksum that covers more bytes than this would too often suggest a flipped bit by chance.
pub const MAX_BYTES_FOR_BIT: u64 = 1 << 20;
/// The same limit for a corrupt byte, which has 32 times as many variants.
const MAX_BYTES_FOR_BYTE: usize = 16 << 10;

/// The kind of damage in a record of a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum DamageKind {
    FlippedBit,
    CorruptByte,
    /// The log ends in the middle of the record.
    TornWrite,
    /// This many bytes of zeros are where data should be.
    Zeros(u64),
}

impl DamageKind {
    /// Returns the id of a problem with this damage.
    pub(crate) fn as_str(self) -> &'static str {
        match self {
            Self::FlippedBit => "flipped-bit",
            Self::CorruptByte => "corrupt-byte",
            Self::TornWrite => "torn-write",
            Self::Zeros(_) => "zeros",
        }
    }

    /// Explains a checksum mismatch over `len` bytes by one bit or byte, in the data or in the
    /// stored checksum. `difference` is the XOR of the stored and the computed checksum.
    pub fn from_checksum_difference(polynomial: u32, difference: u32, len: usize) -> Option<Self> {
        if difference == 0 {
            return None;
        }
        if difference.is_power_of_two() || flipped_bit(polynomial, difference, len).is_some() {
            return Some(Self::FlippedBit);
        }
        let is_one_byte = len <= MAX_BYTES_FOR_BYTE
            && locate_single_corrupt_byte(polynomial, difference, len).is_some();
        is_one_byte.then_some(Self::CorruptByte)
    }
}

/// The damage that explains a recovery step or a lost message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NamedDamage {
    /// The location of that step or lost message, by which the damage is looked up.
    pub place: Location,
    pub kind: DamageKind,
}

/// What the header and the checksum of one record show about its damage.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RecordInspection {
    /// The record's size, or `None` if its header cannot be trusted.
    pub size: Option<u64>,
    /// The damage, if the checksum alone identifies it.
    pub kind: Option<DamageKind>,
}
