//! Compresses written pages in memory, column by column.
//!
//! A recovery writes millions of short rows, such as consume queue and index entries. They could be
//! recomputed from the log, but it is cheaper to keep the few bits in which each row differs from
//! the previous one. Each 32-bit word of a row forms a column, which is stored with as few bits per
//! value as it needs. The encoding is lossless for any page.

use crate::decode::num::{u64_of, usize_of};

/// The row lengths that compression tries, in 32-bit words. A consume queue entry has five words.
/// Six words hold three entries of Kafka's offset index, or two entries of its time index.
const ROW_LENGTHS: [usize; 2] = [5, 6];
/// The maximum size of a column's dictionary.
const MAX_DICTIONARY_LEN: usize = 32;

const WORD_BITS: u8 = 32;

/// A page of fixed-size entries, such as consume queue entries, that is compressed column by
/// column.
#[derive(Clone)]
pub(super) struct CompressedPage {
    columns: Box<[ColumnEncoding]>,
    bits: Box<[u64]>,
    words: usize,
}

/// The encoding of one column. By default, each value is stored as its difference from `min`. With
/// `is_delta`, the values are deltas from the previous word. If `dictionary_len` is not zero, a
/// dictionary of that many words comes first, and the values are indexes into it.
#[derive(Clone, Copy, Default)]
struct ColumnEncoding {
    width: u8,
    /// The values are Rice-coded: the part above `width` bits is stored in unary. That suits values
    /// that are mostly small.
    is_rice_coded: bool,
    is_delta: bool,
    dictionary_len: u8,
    min: u32,
    /// For delta coding, the value that the first delta is added to: the column's first word minus
    /// `min`.
    before: u32,
}

impl CompressedPage {
    /// Compresses a page. Returns `None` if the result would be more than half the original size.
    pub(crate) fn compress(page: &[u8]) -> Option<Self> {
        ROW_LENGTHS
            .into_iter()
            .find_map(|row| Self::compress_rows(row, page))
    }

    fn compress_rows(row: usize, page: &[u8]) -> Option<Self> {
        let (words, []) = page.as_chunks::<4>() else {
            return None;
        };
        let mut bits = BitWriter::default();
        let mut columns = vec![ColumnEncoding::default(); row].into_boxed_slice();
        for (no, column) in columns.iter_mut().enumerate() {
            let words = words.iter().skip(no).step_by(row);
            let words: Vec<u32> = words.map(|word| u32::from_be_bytes(*word)).collect();
            *column = ColumnEncoding::choose_and_encode(&words, &mut bits);
        }
        let bits = bits.finish();
        let is_small = bits.len().saturating_mul(8) <= page.len() / 2;
        is_small.then_some(Self {
            columns,
            bits,
            words: words.len(),
        })
    }

    /// Returns the original bytes of the page.
    pub fn decompress(&self) -> Vec<u8> {
        let mut words = vec![[0; 4]; self.words];
        let mut bits = BitReader {
            words: &self.bits,
            at: 0,
        };
        for (index, column) in self.columns.iter().enumerate() {
            let column_words = words.iter_mut().skip(index).step_by(self.columns.len());
            column.decode(&mut bits, column_words);
        }
        words.into_flattened()
    }
}

impl ColumnEncoding {
    /// Writes a column to `bits` in the encoding that needs the fewest bits for each value, and
    /// returns that encoding.
    fn choose_and_encode(words: &[u32], bits: &mut BitWriter) -> Self {
        let plain = Self::plain_encoding(words);
        let delta = Self::delta_encoding(words);
        let encoding = if delta.width < plain.width {
            delta
        } else {
            plain
        };
        // A constant value or a constant step needs no bits.
        if encoding.width == 0 {
            return encoding;
        }
        if encoding.width > 1
            && let Some(dictionary) = distinct_words(words)
            && index_width(dictionary.len()) < encoding.width
        {
            return Self::encode_with_dictionary(words, &dictionary, bits);
        }
        encoding.encode_differences(words, bits)
    }

    /// Writes `dictionary`, and then each word's index into it.
    fn encode_with_dictionary(words: &[u32], dictionary: &[u32], bits: &mut BitWriter) -> Self {
        let width = index_width(dictionary.len());
        for entry in dictionary {
            bits.write(*entry, WORD_BITS);
        }
        for word in words {
            let index = dictionary.iter().position(|entry| entry == word);
            bits.write(u32::try_from(index.unwrap_or(0)).unwrap_or(0), width);
        }
        Self {
            width,
            dictionary_len: u8::try_from(dictionary.len()).unwrap_or(0),
            ..Self::default()
        }
    }

    /// Writes how much each word or delta exceeds `min`. Returns this encoding, switched to Rice
    /// coding if that is shorter.
    fn encode_differences(mut self, words: &[u32], bits: &mut BitWriter) -> Self {
        let mut previous = self.before;
        let mut differences = Vec::with_capacity(words.len());
        for word in words {
            differences.push(word.wrapping_sub(previous).wrapping_sub(self.min));
            if self.is_delta {
                previous = *word;
            }
        }
        if let Some(width) = rice_width(&differences, self.width) {
            self.width = width;
            self.is_rice_coded = true;
        }
        for difference in differences {
            if self.is_rice_coded {
                // The high part is written in unary: that many zeros, and then a one.
                let high = difference.wrapping_shr(u32::from(self.width));
                let unary_bits = saturating_u8(high).saturating_add(1);
                bits.write(1u32.wrapping_shl(high), unary_bits);
            }
            bits.write(difference & low_bits_mask(self.width), self.width);
        }
        self
    }

    /// Reads one column from `bits` into `words`.
    fn decode<'w>(&self, bits: &mut BitReader<'_>, words: impl Iterator<Item = &'w mut [u8; 4]>) {
        let dictionary: Vec<u32> = (0..self.dictionary_len)
            .map(|_| bits.read_bits(WORD_BITS))
            .collect();
        let has_bits = self.width > 0 || self.is_rice_coded;
        let mut previous = self.before;
        for word in words {
            let code = if has_bits { bits.read_value(self) } else { 0 };
            let value = match dictionary.get(usize_of(u64::from(code))) {
                Some(entry) => *entry,
                None => previous.wrapping_add(self.min).wrapping_add(code),
            };
            if self.is_delta {
                previous = value;
            }
            *word = value.to_be_bytes();
        }
    }

    fn plain_encoding(words: &[u32]) -> Self {
        let min = words.iter().copied().min().unwrap_or(0);
        let max = words.iter().copied().max().unwrap_or(0);
        Self {
            width: bit_width(max.wrapping_sub(min)),
            min,
            ..Self::default()
        }
    }

    fn delta_encoding(words: &[u32]) -> Self {
        let steps = words.iter().zip(words.iter().skip(1));
        let steps = steps.map(|(before, word)| word.wrapping_sub(*before).cast_signed());
        let (min, max) = steps.fold((i32::MAX, i32::MIN), |(min, max), step| {
            (min.min(step), max.max(step))
        });
        let min = min.cast_unsigned();
        Self {
            width: bit_width(max.cast_unsigned().wrapping_sub(min)),
            min,
            is_delta: true,
            before: words.first().map_or(0, |first| first.wrapping_sub(min)),
            ..Self::default()
        }
    }
}

/// Returns the distinct words, if they fit in a dictionary.
fn distinct_words(words: &[u32]) -> Option<Vec<u32>> {
    let mut dictionary = Vec::new();
    for word in words {
        if !dictionary.contains(word) {
            if dictionary.len() == MAX_DICTIONARY_LEN {
                return None;
            }
            dictionary.push(*word);
        }
    }
    Some(dictionary)
}

/// Returns the Rice coding parameter (the number of low bits stored verbatim), or `None` if plain
/// `width`-bit values are no larger.
fn rice_width(numbers: &[u32], width: u8) -> Option<u8> {
    let sum = numbers.iter().copied().map(u64::from).sum::<u64>();
    let below = sum.checked_div(u64_of(numbers.len()))?.checked_ilog2()?;
    let zeros = |number: &u32| u64::from(number.wrapping_shr(below));
    let all = u64_of(numbers.len()).saturating_mul(u64::from(below).saturating_add(1));
    let all = all.saturating_add(numbers.iter().map(zeros).sum::<u64>());
    let is_less = all < u64_of(numbers.len()).saturating_mul(u64::from(width));
    let is_short = numbers.iter().map(zeros).max() < Some(u64::from(u32::BITS));
    (is_less && is_short).then_some(saturating_u8(below))
}

fn saturating_u8(number: u32) -> u8 {
    u8::try_from(number).unwrap_or(u8::MAX)
}

/// Returns the number of bits needed for values up to `max`.
fn bit_width(max: u32) -> u8 {
    saturating_u8(u32::BITS.saturating_sub(max.leading_zeros()))
}

/// Returns the number of bits needed for an index into a dictionary of this size.
fn index_width(dictionary_len: usize) -> u8 {
    bit_width(u32::try_from(dictionary_len.saturating_sub(1)).unwrap_or(u32::MAX))
}

fn low_bits_mask(width: u8) -> u32 {
    let above = u32::BITS.saturating_sub(u32::from(width));
    u32::MAX.checked_shr(above).unwrap_or(0)
}

/// Writes numbers of any bit width consecutively.
#[derive(Default)]
struct BitWriter {
    words: Vec<u64>,
    last: u64,
    used: u32,
}

impl BitWriter {
    fn write(&mut self, number: u32, width: u8) {
        let number = u64::from(number);
        self.last |= number.wrapping_shl(self.used);
        let end = self.used.saturating_add(u32::from(width));
        if end < u64::BITS {
            self.used = end;
            return;
        }
        self.words.push(self.last);
        let written = u64::BITS.saturating_sub(self.used);
        self.last = number.checked_shr(written).unwrap_or(0);
        self.used = end.saturating_sub(u64::BITS);
    }

    fn finish(mut self) -> Box<[u64]> {
        self.words.push(self.last);
        self.words.into()
    }
}

struct BitReader<'b> {
    words: &'b [u64],
    at: u64,
}

impl BitReader<'_> {
    fn read_value(&mut self, column: &ColumnEncoding) -> u32 {
        let mut zeros = 0;
        if column.is_rice_coded {
            zeros = self.peek().trailing_zeros();
            self.at = self.at.saturating_add(u64::from(zeros)).saturating_add(1);
        }
        self.read_bits(column.width) | zeros.checked_shl(u32::from(column.width)).unwrap_or(0)
    }

    fn read_bits(&mut self, width: u8) -> u32 {
        let bits = self.peek() & low_bits_mask(width);
        self.at = self.at.saturating_add(u64::from(width));
        bits
    }

    /// Returns the next 32 bits without consuming them.
    fn peek(&self) -> u32 {
        let word = |no: u64| self.words.get(usize_of(no)).copied().unwrap_or(0);
        let no = self.at / 64;
        let used = u32::try_from(self.at % 64).unwrap_or(0);
        let mut bits = word(no).wrapping_shr(used);
        if used > 32 {
            bits |= word(no.saturating_add(1)).wrapping_shl(u64::BITS.saturating_sub(used));
        }
        u32::try_from(bits & u64::from(u32::MAX)).unwrap_or(0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn round_trip_size(page: &[u8]) -> Option<usize> {
        let packed = CompressedPage::compress(page)?;
        assert!(packed.decompress() == page, "another page came out");
        Some(packed.bits.len() * 8)
    }

    /// Returns a page of one of eight consume queues. Log offsets also grow by the other queues'
    /// messages, and sizes and tags vary.
    fn queue_page(sizes: u64, tags: u64) -> Vec<u8> {
        let (mut seed, mut offset) = (1u64, u64::from(u32::MAX) - 100_000);
        let mut random = |below: u64| {
            seed = seed
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(99);
            (seed >> 33) % below
        };
        let mut page = Vec::new();
        while page.len() < 17 << 10 {
            let size = 200 + random(sizes);
            page.extend(offset.to_be_bytes());
            page.extend((size as u32).to_be_bytes());
            page.extend((random(tags) as i64 * 77_777_777 - 99_999_999).to_be_bytes());
            offset += size;
            while random(8) > 0 {
                offset += 200 + random(sizes);
            }
        }
        // The page starts in the middle of an entry.
        page[16..][..16 << 10].to_vec()
    }

    #[test]
    fn consume_queue_entries_compress_to_at_most_three_bytes() {
        for (sizes, tags, max) in [(1, 1, 1.7), (100, 4, 3.0)] {
            let taken = round_trip_size(&queue_page(sizes, tags)).unwrap();
            let each = taken as f64 / 819.0;
            assert!(each <= max, "{each} bytes a unit with {sizes} sizes");
        }
    }

    #[test]
    fn entries_of_kafkas_indexes_take_a_third_or_less() {
        let about = |n: u32, step: u32| n * step + n.wrapping_mul(0x9e37_79b9) % (step / 2);
        let of_offsets = (9000..).flat_map(|n| [about(n, 8), about(n, 5000)]);
        let of_times = (9000..).flat_map(|n| [395, 3_000_000_000 + about(n, 200), about(n, 8)]);
        for words in [&mut { of_offsets } as &mut dyn Iterator<Item = u32>, &mut {
            of_times
        }] {
            let page: Vec<u8> = words.take(4096).flat_map(u32::to_be_bytes).collect();
            assert!(round_trip_size(&page).unwrap() <= page.len() / 3);
        }
    }

    #[test]
    fn any_page_round_trips_or_stays_uncompressed() {
        assert_eq!(round_trip_size(&[]), None);
        assert_eq!(round_trip_size(&[0; 16 << 10]), Some(8));
        assert_eq!(
            round_trip_size(&[1, 2, 3]),
            None,
            "not a multiple of four bytes"
        );
        let noise: Vec<u8> = (0..4096u32)
            .flat_map(|n| n.wrapping_mul(0x9e37_79b9).to_be_bytes())
            .collect();
        assert!(round_trip_size(&noise).is_none_or(|taken| taken < noise.len()));
        let mut jumps = vec![0xff; 400];
        jumps.extend([0; 400]);
        jumps.extend([0x80; 400]);
        round_trip_size(&jumps);
    }
}
