//! The zigzag varints of v2 records (`ByteUtils`). Each byte holds seven bits, and the lowest bit
//! of the number is its sign.

/// The reason why a varint cannot be decoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VarintError {
    /// The input ends within the number.
    Ends,
    /// The number has more bytes than its type allows.
    TooLong,
}

/// Decodes an `int`, and returns it with its encoded length.
#[inline]
pub fn varint(bytes: &[u8]) -> Result<(i32, usize), VarintError> {
    let (raw, len) = read_unsigned(bytes, 5)?;
    #[expect(
        clippy::as_conversions,
        reason = "Java keeps only the low 32 bits of the decoded value"
    )]
    let raw = raw as u32;
    let half = (raw >> 1).cast_signed();
    let sign = (raw & 1).cast_signed().wrapping_neg();
    Ok((half ^ sign, len))
}

/// Decodes a `long`, and returns it with its encoded length.
#[inline]
pub fn varlong(bytes: &[u8]) -> Result<(i64, usize), VarintError> {
    let (raw, len) = read_unsigned(bytes, 10)?;
    let half = (raw >> 1).cast_signed();
    let sign = (raw & 1).cast_signed().wrapping_neg();
    Ok((half ^ sign, len))
}

/// Appends an `int` as a varint.
pub fn put_varint(into: &mut Vec<u8>, value: i32) {
    // The zigzag encoding of a value is the same at either width.
    put_varlong(into, i64::from(value));
}

/// Appends a `long` as a varint.
pub fn put_varlong(into: &mut Vec<u8>, value: i64) {
    let mut left = ((value << 1) ^ (value >> 63)).cast_unsigned();
    loop {
        let [.., seven] = left.to_be_bytes();
        left >>= 7;
        if left == 0 {
            into.push(seven & 0x7f);
            return;
        }
        into.push(seven | 0x80);
    }
}

/// The scan decodes six numbers of each record, and nearly all of them have one or two bytes.
#[inline]
fn read_unsigned(bytes: &[u8], max_len: usize) -> Result<(u64, usize), VarintError> {
    match *bytes {
        [only @ ..0x80, ..] => Ok((only.into(), 1)),
        [low, high @ ..0x80, ..] => Ok((u64::from(low & 0x7f) | (u64::from(high) << 7), 2)),
        _ => read_unsigned_bytewise(bytes, max_len),
    }
}

#[cold]
fn read_unsigned_bytewise(bytes: &[u8], max_len: usize) -> Result<(u64, usize), VarintError> {
    let mut value = 0u64;
    for (at, byte) in bytes.iter().take(max_len).enumerate() {
        let shift = u32::try_from(at).unwrap_or(0).saturating_mul(7);
        value |= u64::from(byte & 0x7f).checked_shl(shift).unwrap_or(0);
        if byte & 0x80 == 0 {
            return Ok((value, at.saturating_add(1)));
        }
    }
    Err(if bytes.len() < max_len {
        VarintError::Ends
    } else {
        VarintError::TooLong
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_numbers_decode_as_they_do_bytewise() {
        for [low, high] in (0..=u16::MAX).map(u16::to_le_bytes) {
            for bytes in [&[low][..], &[low, high], &[low, high, 1]] {
                assert_eq!(read_unsigned(bytes, 5), read_unsigned_bytewise(bytes, 5));
            }
        }
    }

    #[test]
    fn numbers_are_zigzag() {
        assert_eq!(varint(&[0]), Ok((0, 1)));
        assert_eq!(varint(&[1]), Ok((-1, 1)));
        assert_eq!(varint(&[0x80, 1, 9]), Ok((64, 2)));
        assert_eq!(varint(&[0xff, 0xff, 0xff, 0xff, 0x0f]), Ok((i32::MIN, 5)));
        assert_eq!(varint(&[0x80]), Err(VarintError::Ends));
        assert_eq!(varint(&[0x80; 5]), Err(VarintError::TooLong));
        for value in [0, -1, 1, 63, 64, -65, 300, i32::MIN, i32::MAX] {
            let mut bytes = Vec::new();
            put_varint(&mut bytes, value);
            assert_eq!(varint(&bytes), Ok((value, bytes.len())));
        }
        for value in [i64::MIN, i64::MAX, -300] {
            let mut bytes = Vec::new();
            put_varlong(&mut bytes, value);
            assert_eq!(varlong(&bytes), Ok((value, bytes.len())));
        }
        assert_eq!(
            varlong(&[0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1]),
            Ok((i64::MIN, 10))
        );
    }
}
