//! Reproduces Java behaviour that recovery results depend on: decoding text, hashing strings and
//! parsing numbers.

use super::num::java_int;
use std::borrow::Cow;

/// Decodes bytes like `new String(bytes, UTF_8)`. Unlike Rust's lossy decoding, Java replaces an
/// encoded surrogate, complete or truncated, with one replacement character instead of one for each
/// byte.
pub fn string(bytes: &[u8]) -> Cow<'_, str> {
    match std::str::from_utf8(bytes) {
        Ok(text) => Cow::Borrowed(text),
        Err(_) => Cow::Owned(decode_malformed(bytes)),
    }
}

/// Decodes invalid UTF-8 as Java does. Unlike Rust, Java replaces an encoded surrogate with a
/// single U+FFFD.
fn decode_malformed(bytes: &[u8]) -> String {
    let mut text = String::with_capacity(bytes.len());
    let mut rest = bytes;
    while let Some(chunk) = rest.utf8_chunks().next() {
        text.push_str(chunk.valid());
        if chunk.invalid().is_empty() {
            break;
        }
        text.push(char::REPLACEMENT_CHARACTER);
        let malformed = rest.get(chunk.valid().len()..).unwrap_or_default();
        rest = match malformed {
            // These are the encodings of U+D800 to U+DFFF, with or without their last byte.
            [0xed, 0xa0..=0xbf, 0x80..=0xbf, tail @ ..] | [0xed, 0xa0..=0xbf, tail @ ..] => tail,
            _ => malformed.get(chunk.invalid().len()..).unwrap_or_default(),
        };
    }
    text
}

/// Computes `String.hashCode()`, a wrapping hash over UTF-16 code units.
pub fn hash(text: &str) -> i32 {
    hash_onto(0, text)
}

/// Returns the hash of a string whose prefix hashes to `head` and whose remainder is `text`.
#[inline]
pub fn hash_onto(head: i32, text: &str) -> i32 {
    hash_utf8(head, text.as_bytes())
}

/// Continues the Java string hash `head` over UTF-8 bytes. ASCII input, which most tags and keys
/// are, is hashed without decoding.
#[inline]
pub fn hash_utf8(head: i32, bytes: &[u8]) -> i32 {
    hash_ascii(head, bytes).unwrap_or_else(|| hash_utf16(head, bytes))
}

#[cold]
fn hash_utf16(head: i32, bytes: &[u8]) -> i32 {
    string(bytes).encode_utf16().fold(head, |hash, unit| {
        hash.wrapping_mul(31).wrapping_add(i32::from(unit))
    })
}

/// Continues the Java string hash `head` over ASCII bytes, or returns `None` for other text. For
/// speed, eight bytes are hashed at once: three multiplications combine them into pairs, then
/// groups of four, then one value.
#[inline]
fn hash_ascii(head: i32, bytes: &[u8]) -> Option<i32> {
    let join = |word: u64, bits: u32, every_other: u64, times: u64| {
        let first = word & every_other;
        let second = word.wrapping_shr(bits) & every_other;
        first.wrapping_mul(times).wrapping_add(second)
    };
    let (rounds, rest) = bytes.as_chunks::<8>();
    let hash = rounds.iter().try_fold(head, |hash, round| {
        let word = u64::from_le_bytes(*round);
        let pairs = join(word, 8, 0x00ff_00ff_00ff_00ff, 31);
        let fours = join(pairs, 16, 0x0000_ffff_0000_ffff, 31 * 31);
        let eight = java_int(join(fours, 32, 0xffff_ffff, 31 * 31 * 31 * 31).cast_signed());
        let before = hash.wrapping_mul(const { 31i32.wrapping_pow(8) });
        (word & 0x8080_8080_8080_8080 == 0).then_some(before.wrapping_add(eight))
    })?;
    rest.iter().try_fold(hash, |hash, &unit| {
        unit.is_ascii()
            .then_some(hash.wrapping_mul(31).wrapping_add(i32::from(unit)))
    })
}

/// Sorts entries into the iteration order of a `ConcurrentHashMap` with `bins` initial bins: by
/// bin, and then by insertion. A real map that has been resized may order the entries of one bin
/// differently.
pub fn hash_map_order<T>(bins: usize, mut entries: Vec<T>, hash: impl Fn(&T) -> i32) -> Vec<T> {
    let mut bins = bins.max(1);
    while entries.len() >= bins.saturating_sub(bins / 4) {
        bins = bins.saturating_mul(2);
    }
    let last_bin = u32::try_from(bins.saturating_sub(1)).unwrap_or(u32::MAX);
    entries.sort_by_cached_key(|entry| {
        let hash = hash(entry).cast_unsigned();
        (hash ^ (hash >> 16)) & last_bin
    });
    entries
}

/// Parses like `Integer.parseInt`, with `None` for a `NumberFormatException`. Java accepts a
/// leading sign and digits of any script.
pub fn parse_int(text: &str) -> Option<i32> {
    parse_long(text).and_then(|long| i32::try_from(long).ok())
}

/// Parses like `Long.parseLong`, with `None` for a `NumberFormatException`.
pub fn parse_long(text: &str) -> Option<i64> {
    let (negative, digits) = match text.as_bytes() {
        [b'-', ..] => (true, text.get(1..)?),
        [b'+', ..] => (false, text.get(1..)?),
        _ => (false, text),
    };
    if digits.is_empty() {
        return None;
    }
    digits.chars().try_fold(0i64, |number, c| {
        let digit = i64::from(unicode_digit(c)?);
        let number = number.checked_mul(10)?;
        if negative {
            number.checked_sub(digit)
        } else {
            number.checked_add(digit)
        }
    })
}

/// Returns the decimal value of a digit in any script, like Java's `Character.digit` for one UTF-16
/// code unit. In every script the ten digits are consecutive.
fn unicode_digit(c: char) -> Option<u32> {
    const ZEROS: [u16; 36] = [
        0x0660, 0x06f0, 0x07c0, 0x0966, 0x09e6, 0x0a66, 0x0ae6, 0x0b66, 0x0be6, 0x0c66, 0x0ce6,
        0x0d66, 0x0de6, 0x0e50, 0x0ed0, 0x0f20, 0x1040, 0x1090, 0x17e0, 0x1810, 0x1946, 0x19d0,
        0x1a80, 0x1a90, 0x1b50, 0x1bb0, 0x1c40, 0x1c50, 0xa620, 0xa8d0, 0xa900, 0xa9d0, 0xa9f0,
        0xaa50, 0xabf0, 0xff10,
    ];
    let of_script = |zero: &u16| {
        u32::from(c)
            .checked_sub((*zero).into())
            .filter(|digit| *digit < 10)
    };
    c.to_digit(10).or_else(|| ZEROS.iter().find_map(of_script))
}

/// Reproduces `String#trim`, which removes control characters but no other Unicode space.
pub fn trim(text: &str) -> &str {
    text.trim_matches(|letter| letter <= ' ')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hashes_are_those_of_java() {
        assert_eq!(hash(""), 0);
        assert_eq!(hash("TagA"), 2598919);
        assert_eq!(hash("标签"), 857175);
        assert_eq!(hash("polygenelubricants"), i32::MIN);
        assert_eq!(hash_onto(hash("Topic#"), "key"), hash("Topic#key"));
        assert_eq!(hash_utf8(7, b"a\xff"), hash_onto(7, "a\u{fffd}"));
        assert_eq!(hash("𝄞"), 55348i32.wrapping_mul(31).wrapping_add(56606));
    }

    #[test]
    fn malformed_utf8_is_replaced_as_in_java() {
        assert_eq!(string(b"plain"), "plain");
        assert_eq!(string(b"a\xffb"), "a\u{fffd}b");
        assert_eq!(
            string(b"\xed\xa0\x80!"),
            "\u{fffd}!",
            "an encoded surrogate is one"
        );
        assert_eq!(string(b"x\xed\xa0\x80"), "x\u{fffd}");
        assert_eq!(string(b"\xe6\xa0"), "\u{fffd}", "cut off");
        assert_eq!(string(b"\xe6\xa0a"), "\u{fffd}a");
        assert_eq!(string(b"\xc0\x80"), "\u{fffd}\u{fffd}");
    }

    #[test]
    fn numbers_are_parsed_as_java_does() {
        assert_eq!(parse_long("00000000000000016384"), Some(16384));
        assert_eq!(parse_long("+5"), Some(5));
        assert_eq!(parse_long("-9223372036854775808"), Some(i64::MIN));
        assert_eq!(parse_long("9223372036854775808"), None);
        assert_eq!(parse_long("٤２7"), Some(427));
        assert_eq!(parse_long("𝟒"), None, "two units");
        assert_eq!(parse_long(""), None);
        assert_eq!(parse_long("-"), None);
        assert_eq!(parse_long("1 "), None);
        assert_eq!(parse_int("2147483648"), None);
    }
}
