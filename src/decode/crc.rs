//! Checksums over a span, as the brokers compute them.

/// `UtilAll.crc32`: CRC-32 (IEEE) with the top bit cleared, since RocketMQ keeps it in a Java `int`.
pub fn rocketmq_crc32(bytes: &[u8]) -> u32 {
    crc32(bytes) & 0x7fff_ffff
}

#[cfg(not(target_arch = "wasm32"))]
pub use {crc32c::crc32c, libdeflater::crc32};

#[cfg(target_arch = "wasm32")]
pub use super::crc_fold::{crc32, crc32c};

/// The polynomials, the lowest power in the highest bit.
pub const IEEE: u32 = 0xedb8_8320;
pub const CASTAGNOLI: u32 = 0x82f6_3b78;

/// Which bit of so many bytes was turned, if it was a single one: no other makes this difference between the stored checksum and that of
/// the bytes as they are. Gives the byte, and the bit in it.
pub fn flipped_bit(polynomial: u32, difference: u32, len: usize) -> Option<(usize, u8)> {
    let mut left_by_bit = polynomial;
    for byte in (0..len).rev() {
        for bit in (0..8).rev() {
            if left_by_bit == difference {
                return Some((byte, 1u8.wrapping_shl(bit)));
            }
            let is_odd = left_by_bit & 1 == 1;
            left_by_bit = left_by_bit.wrapping_shr(1) ^ if is_odd { polynomial } else { 0 };
        }
    }
    None
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_only_wrong_bit_is_found_by_what_it_does_to_the_checksum() {
        let written = b"a record of some bytes".to_vec();
        for (polynomial, crc) in [
            (super::IEEE, crc32fast::hash as fn(&[u8]) -> u32),
            (super::CASTAGNOLI, crc32c::crc32c),
        ] {
            for (byte, bit) in [(0, 1), (7, 128), (21, 16)] {
                let mut damaged = written.clone();
                damaged[byte] ^= bit;
                let difference = crc(&written) ^ crc(&damaged);
                let found = super::flipped_bit(polynomial, difference, written.len());
                assert_eq!(found, Some((byte, bit)));
            }
            let found = super::flipped_bit(polynomial, 0x1234_5678, written.len());
            assert_eq!(found, None);
        }
    }

    #[test]
    fn the_top_bit_is_cleared() {
        assert_eq!(
            super::rocketmq_crc32(b"123456789"),
            0xcbf4_3926 & 0x7fff_ffff
        );
    }
}
