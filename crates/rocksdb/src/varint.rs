//! Decodes RocksDB's integers: fixed-size little-endian ones, and varints with seven bits in each
//! byte.

/// Reads values from the front of a slice. Each method returns `None` if the bytes end too early or
/// are malformed.
#[derive(Clone, Copy)]
pub(crate) struct SliceReader<'a>(pub &'a [u8]);

impl<'a> SliceReader<'a> {
    /// Returns the number of bytes that have not been read.
    pub(super) fn remaining(&self) -> usize {
        self.0.len()
    }

    /// Returns true if all bytes have been read.
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Reads the next `len` bytes.
    pub fn take(&mut self, len: usize) -> Option<&'a [u8]> {
        let (front, rest) = self.0.split_at_checked(len)?;
        self.0 = rest;
        Some(front)
    }

    /// Reads one byte.
    pub(crate) fn byte(&mut self) -> Option<u8> {
        let (first, rest) = self.0.split_first()?;
        self.0 = rest;
        Some(*first)
    }

    /// Reads a little-endian `u32`.
    pub fn u32(&mut self) -> Option<u32> {
        let (four, rest) = self.0.split_first_chunk()?;
        self.0 = rest;
        Some(u32::from_le_bytes(*four))
    }

    /// Reads a little-endian `u64`.
    pub fn u64(&mut self) -> Option<u64> {
        let (eight, rest) = self.0.split_first_chunk()?;
        self.0 = rest;
        Some(u64::from_le_bytes(*eight))
    }

    /// Reads a varint of up to 64 bits.
    pub fn varint(&mut self) -> Option<u64> {
        let mut value = 0u64;
        for shift in (0..64).step_by(7) {
            let byte = self.byte()?;
            value |= u64::from(byte & 0x7f).checked_shl(shift)?;
            if byte & 0x80 == 0 {
                return Some(value);
            }
        }
        None
    }

    /// Reads a varint that must fit into a `usize`.
    pub fn length(&mut self) -> Option<usize> {
        usize::try_from(self.varint()?).ok()
    }

    /// Reads a slice that is prefixed with its length as a varint.
    pub fn slice(&mut self) -> Option<&'a [u8]> {
        let len = self.length()?;
        self.take(len)
    }
}

/// Masks a CRC-32C as RocksDB does before storing it. RocksDB masks checksums because a CRC is weak
/// over data that itself contains CRCs.
pub fn masked_crc(crc: u32) -> u32 {
    crc.rotate_right(15).wrapping_add(0xa282_ead8)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decodes_varints_with_the_low_bits_first() {
        let mut bytes = SliceReader(&[0x05, 0xac, 0x02, 0xff]);
        assert_eq!((bytes.varint(), bytes.varint()), (Some(5), Some(300)));
        assert_eq!(bytes.varint(), None, "the last varint is truncated");
    }
}
