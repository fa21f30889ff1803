//! CRC-32 (IEEE) and CRC-32C (Castagnoli) for wasm, which has no carry-less multiply.
//!
//! A CRC is the remainder of the message, read as a polynomial, divided by a polynomial P. Adding a
//! multiple of P does not change the remainder. With a *sparse* multiple, a few XORs fold the front
//! of the message into later bytes, until only the last bytes are left for a table lookup. With y =
//! 1/x, these are such multiples (found by search, and verified by the tests):
//!
//! | polynomial | sparse multiple |
//! |---|---|
//! | IEEE | y³⁷ + y⁴⁹ + y⁶⁰ + y⁶² + y⁷⁵ + y⁸⁰ + y¹⁰⁹ = 1 |
//! | Castagnoli | y⁴⁷ + y⁵¹ + y⁵⁵ + y⁸⁵ + y⁹⁰ + y¹⁰⁰ + y¹⁰⁴ = 1 |
//!
//! Squaring only doubles each exponent, so the same identities hold for bytes as for bits: a byte
//! can be replaced by XORing it into the bytes at those distances after it. All exponents are
//! between 16 and 7·16, so each 16-byte word is computed at once from the seven words before it.
//! Native builds use libraries with the processor's own instructions instead.

mod word;

use word::Word;

/// The constants of one CRC variant.
trait Polynomial {
    /// The polynomial with its bits reversed, as the tables need it.
    const REVERSED: u32;
    /// To shorten the input without changing its CRC, a byte is dropped and XORed into the later
    /// bytes at these distances.
    const DISTANCES: [usize; 7];
    /// `TABLES[n][byte]` is the remainder of a byte that is followed by `n` more bytes.
    const TABLES: &'static [[u32; 256]; 16];
}

struct Ieee;
impl Polynomial for Ieee {
    const REVERSED: u32 = 0xedb8_8320;
    const DISTANCES: [usize; 7] = [37, 49, 60, 62, 75, 80, 109];
    const TABLES: &'static [[u32; 256]; 16] = &build_tables(Self::REVERSED);
}

struct Castagnoli;
impl Polynomial for Castagnoli {
    const REVERSED: u32 = 0x82f6_3b78;
    const DISTANCES: [usize; 7] = [47, 51, 55, 85, 90, 100, 104];
    const TABLES: &'static [[u32; 256]; 16] = &build_tables(Self::REVERSED);
}

/// Computes CRC-32, as used by zip, gzip and `java.util.zip.CRC32`.
pub fn crc32(bytes: &[u8]) -> u32 {
    crc_by_folding::<Ieee>(bytes)
}

/// Computes CRC-32C, as used by iSCSI, ext4 and `java.util.zip.CRC32C`.
pub fn crc32c(bytes: &[u8]) -> u32 {
    crc_by_folding::<Castagnoli>(bytes)
}

/// The maximum distance, in 16-byte words, at which the CRC computation XORs an input byte into a
/// later one.
const MAX_DISTANCE_WORDS: usize = 7;

fn crc_by_folding<P: Polynomial>(bytes: &[u8]) -> u32 {
    let (words, rest) = bytes.as_chunks::<16>();
    let Some(([first, front @ ..], last)) = words.split_last_chunk::<MAX_DISTANCE_WORDS>() else {
        return !crc_by_table::<P>(!0, bytes);
    };
    let mut folded = FoldedWords([Word::ZERO; MAX_DISTANCE_WORDS]);
    // The CRC register starts with all ones.
    folded.push(Word::from_bytes(first) ^ Word::from_bytes(&0xffff_ffff_u128.to_le_bytes()));
    for word in front {
        folded.push(Word::from_bytes(word) ^ folded.xor_mask_for_next_word::<P>());
    }
    let mut left = *last;
    for word in &mut left {
        *word = (Word::from_bytes(word) ^ folded.xor_mask_for_next_word::<P>()).bytes();
        folded.push(Word::ZERO);
    }
    !crc_by_table::<P>(crc_by_table::<P>(0, left.as_flattened()), rest)
}

/// The last seven 16-byte words that the CRC computation has folded (XORed into later input), the
/// newest first.
struct FoldedWords([Word; MAX_DISTANCE_WORDS]);

impl FoldedWords {
    #[inline(always)]
    fn push(&mut self, word: Word) {
        let [a, b, c, d, e, f, _] = self.0;
        self.0 = [word, a, b, c, d, e, f];
    }

    /// Returns the value to XOR into the next 16 bytes of input, so that the CRC still accounts for
    /// the earlier bytes that were dropped.
    #[inline(always)]
    fn xor_mask_for_next_word<P: Polynomial>(&self) -> Word {
        let [a, b, c, d, e, f, g] = P::DISTANCES;
        let far = self.word_at_distance(g)
            ^ self.word_at_distance(f)
            ^ self.word_at_distance(e)
            ^ self.word_at_distance(d);
        far ^ self.word_at_distance(c) ^ self.word_at_distance(b) ^ self.word_at_distance(a)
    }

    /// Returns the 16 already processed bytes that begin `bytes` bytes before the next input word.
    #[inline(always)]
    fn word_at_distance(&self, bytes: usize) -> Word {
        self.0[bytes / 16 - 1].preceded_by(self.0[bytes / 16], bytes % 16)
    }
}

fn crc_by_table<P: Polynomial>(start: u32, bytes: &[u8]) -> u32 {
    let (quads, rest) = bytes.as_chunks::<4>();
    let (blocks, quads) = quads.as_chunks::<4>();
    let mut remainder = start;
    // The lookups are written out, because a build that is optimised for size unrolls no loop. Only
    // the first four bytes have to wait for the previous remainder.
    for [a, b, c, d] in blocks {
        let later = look_up::<P>(b, 0, 8) ^ look_up::<P>(c, 0, 4) ^ look_up::<P>(d, 0, 0);
        remainder = later ^ look_up::<P>(a, remainder, 12);
    }
    for quad in quads {
        remainder = look_up::<P>(quad, remainder, 0);
    }
    rest.iter().fold(remainder, |remainder, byte| {
        let [low, ..] = remainder.to_le_bytes();
        (remainder >> 8) ^ P::TABLES[0][usize::from(low ^ byte)]
    })
}

/// Returns what four bytes, XORed with the remainder `previous`, contribute to the remainder that
/// is reached `bytes_after` bytes later.
#[inline(always)]
fn look_up<P: Polynomial>(quad: &[u8; 4], previous: u32, bytes_after: usize) -> u32 {
    let of = |byte: u8, distance: usize| P::TABLES[bytes_after + distance][usize::from(byte)];
    let [a, b, c, d] = (u32::from_le_bytes(*quad) ^ previous).to_le_bytes();
    of(a, 3) ^ of(b, 2) ^ of(c, 1) ^ of(d, 0)
}

/// Builds the slicing-by-16 tables for a bit-reversed polynomial. `tables[n][byte]` is the
/// remainder of `byte` followed by `n` zero bytes.
const fn build_tables(reversed_polynomial: u32) -> [[u32; 256]; 16] {
    let mut tables = [[0; 256]; 16];
    // The first table comes from dividing each byte by the polynomial, bit by bit.
    let mut byte = 0;
    while byte < 256 {
        let mut remainder = byte as u32;
        let mut bit = 0;
        while bit < 8 {
            let low_bit = remainder & 1;
            remainder >>= 1;
            if low_bit == 1 {
                remainder ^= reversed_polynomial;
            }
            bit += 1;
        }
        tables[0][byte] = remainder;
        byte += 1;
    }
    // Each further table advances the previous one by a zero byte.
    let mut table = 1;
    while table < 16 {
        let mut byte = 0;
        while byte < 256 {
            let previous = tables[table - 1][byte];
            tables[table][byte] = (previous >> 8) ^ tables[0][(previous & 0xff) as usize];
            byte += 1;
        }
        table += 1;
    }
    tables
}

#[cfg(test)]
mod tests {
    use super::*;

    fn message() -> Vec<u8> {
        let byte = |i: u32| (i.wrapping_mul(2_654_435_761) >> 13) as u8;
        (0..70_000).map(byte).collect()
    }

    #[test]
    fn both_polynomials_give_their_standard_check_values() {
        assert_eq!(crc32(b"123456789"), 0xcbf4_3926);
        assert_eq!(crc32c(b"123456789"), 0xe306_9283);
    }

    #[test]
    fn folding_agrees_with_a_library_at_every_length() {
        let message = message();
        for len in (0..1500).chain([4096, 65_536, 70_000]) {
            let bytes = &message[..len];
            assert_eq!(crc32(bytes), crc32fast::hash(bytes), "{len} bytes");
        }
    }

    #[test]
    fn folding_agrees_with_the_table_at_every_length() {
        let message = message();
        for len in (0..1500).chain([4096, 65_536, 70_000]) {
            let bytes = &message[..len];
            let expected = !crc_by_table::<Castagnoli>(!0, bytes);
            assert_eq!(crc32c(bytes), expected, "{len} bytes");
        }
    }
}
