//! Computes checksums as the brokers do, and locates small corruptions from a checksum mismatch.

/// Computes CRC-32 (IEEE) with the top bit cleared, because RocketMQ keeps it in a Java `int`
/// (`UtilAll.crc32`).
pub fn rocketmq_crc32(bytes: &[u8]) -> u32 {
    crc32(bytes) & 0x7fff_ffff
}

#[cfg(not(target_arch = "wasm32"))]
pub use {::crc32c::crc32c, crc32fast::hash as crc32};

#[cfg(target_arch = "wasm32")]
pub use super::crc_fold::{crc32, crc32c};

/// The CRC-32 polynomial in reflected form, with the lowest power in the highest bit.
pub const IEEE: u32 = 0xedb8_8320;
/// The CRC-32C polynomial in reflected form.
pub const CASTAGNOLI: u32 = 0x82f6_3b78;

/// Locates a single flipped bit from `difference`, the XOR of the stored and the computed checksum
/// of `len` bytes. Returns the byte position and the bit mask, or `None` if no single bit explains
/// the mismatch.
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

/// The longest RocketMQ body in which a flipped bit is corrected. Other damage matches one of the
/// body's bits with a probability of 8 × length in 2³¹, which is below 1 in 10,000 up to here.
const MAX_CORRECTED_BODY_BYTES: usize = 26 << 10;

/// Returns the two differences of the full CRC-32 that a `difference` of RocketMQ's checksums can
/// stand for, because their top bit is unknown.
pub fn full_crc32_differences(difference: u32) -> [u32; 2] {
    [difference, difference ^ (1 << 31)]
}

/// Locates the flipped bit in a RocketMQ `body` that should have the checksum `stored`. Returns the
/// byte position and the bit mask, or `None` unless exactly one bit fits and the body is short
/// enough to trust the match.
pub fn flipped_bit_in_rocketmq_body(body: &[u8], stored: u32) -> Option<(usize, u8)> {
    if body.len() > MAX_CORRECTED_BODY_BYTES {
        return None;
    }
    let differences = full_crc32_differences(stored ^ rocketmq_crc32(body)).into_iter();
    let mut candidates = differences.filter_map(|bits| flipped_bit(IEEE, bits, body.len()));
    candidates.next().filter(|_| candidates.next().is_none())
}

/// Finds the one byte whose change explains `difference`, the XOR of the stored and the computed
/// checksum of `len` bytes. Returns its position and the bits that changed, or `None` unless
/// exactly one byte fits.
///
/// Other damage is mistaken for a single changed byte with a probability of `len` in 2²⁴, so
/// callers should limit `len`.
pub fn locate_single_corrupt_byte(
    polynomial: u32,
    difference: u32,
    len: usize,
) -> Option<(usize, u8)> {
    let mut remainder = difference;
    let mut candidates = (0..len).rev().filter_map(|position| {
        // Runs the checksum's shift register backwards over one byte.
        for _ in 0..8 {
            remainder = match remainder.leading_zeros() {
                0 => (remainder ^ polynomial).wrapping_shl(1) | 1,
                _ => remainder.wrapping_shl(1),
            };
        }
        Some((position, u8::try_from(remainder).ok()?))
    });
    candidates.next().filter(|_| candidates.next().is_none())
}

#[cfg(test)]
mod tests {
    #[test]
    fn locates_a_changed_byte_from_the_checksum_difference() {
        let written: Vec<u8> = (0..=255).collect();
        for (position, bits) in [(0, 0xff), (100, 0x5a), (255, 0x81)] {
            let mut damaged = written.clone();
            damaged[position] ^= bits;
            let difference = crc32c::crc32c(&written) ^ crc32c::crc32c(&damaged);
            assert_eq!(
                super::locate_single_corrupt_byte(super::CASTAGNOLI, difference, 256),
                Some((position, bits))
            );
        }
        assert_eq!(
            super::locate_single_corrupt_byte(super::CASTAGNOLI, 0x1234_5678, 256),
            None
        );
    }

    #[test]
    fn locates_a_flipped_bit_from_the_checksum_difference() {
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
    fn locates_every_bit_of_a_rocketmq_body_although_the_top_bit_is_cleared() {
        let written = b"pay 100 to 2";
        let stored = super::rocketmq_crc32(written);
        for (byte, bit) in (0..written.len()).flat_map(|byte| (0..8).map(move |bit| (byte, bit))) {
            let mut damaged = *written;
            damaged[byte] ^= 1 << bit;
            let found = super::flipped_bit_in_rocketmq_body(&damaged, stored);
            assert_eq!(found, Some((byte, 1 << bit)));
        }
    }

    #[test]
    fn trusts_a_bit_only_if_a_false_match_is_rarer_than_one_in_ten_thousand() {
        let limit = super::MAX_CORRECTED_BODY_BYTES;
        // The 32 bits of the stored checksum are candidates too.
        assert!((8 * limit as u64 + 32) * 10_000 < 1 << 31);
        for (len, expected) in [(limit, Some((9, 4))), (limit + 1, None)] {
            let mut body = vec![b'a'; len];
            let stored = super::rocketmq_crc32(&body);
            body[9] ^= 4;
            assert_eq!(super::flipped_bit_in_rocketmq_body(&body, stored), expected);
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
