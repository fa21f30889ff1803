//! A gzip stream of an exact size, with which a repair stretches a batch over destroyed bytes. The
//! padding is in the extra field of each member, which decompressors skip (RFC 1952, 2.3.1.1).
//!
//! | at | bytes | field | |
//! |---|---|---|---|
//! | 0 | 10 | member header | only the flag `FEXTRA` is set |
//! | 10 | 2 | `XLEN` | little-endian, like every number here |
//! | 12 | 2 | subfield id | `SS` |
//! | 14 | 2 | subfield length | |
//! | 16 | 4 | checksum | of the batch as the broker wrote it; first member only |
//! | 20 | 4 | size | of that batch; first member only |
//! | | | padding | zeros; earlier releases left the destroyed bytes there |
//! | | | deflate stream, CRC-32, length | |
//!
//! An extra field holds at most 64 KiB, so more padding goes into further, empty members. The first
//! member has all the data, because librdkafka reads no other.

/// The magic, the method deflate, the flag `FEXTRA`, no time, and an unknown operating system.
const MEMBER_HEADER: [u8; 10] = [0x1f, 0x8b, 8, 4, 0, 0, 0, 0, 0, 0xff];
const SUBFIELD_ID: [u8; 2] = *b"SS";
/// The size of a subfield's id and length.
const SUBFIELD_HEADER_BYTES: u16 = 4;
/// The position of a member's subfield data.
const SUBFIELD_DATA: usize = 16;
/// An empty deflate stream, with its CRC-32 and length.
const NO_DATA: [u8; 10] = [3, 0, 0, 0, 0, 0, 0, 0, 0, 0];
/// The subfield length of each member but the last. It is so far below the limit that the last
/// member always has room for its own header.
const FULL_SUBFIELD_BYTES: u16 = 64_000;
const MAX_SUBFIELD_BYTES: u16 = 65_000;
const COMPRESSION_LEVEL: u8 = 6;

/// The number of bytes that [`OriginalBatch::read`] needs.
pub(crate) const PREFIX_BYTES: usize = 24;

/// Identifies a batch as it was before it was padded, which is how other replicas still have it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct OriginalBatch {
    pub crc: u32,
    pub size: u32,
}

impl OriginalBatch {
    /// Reads the start of a gzip stream. Returns `None` unless [`encode_over`] wrote it.
    pub fn read(stream: &[u8]) -> Option<Self> {
        let (_, subfield) = stream
            .strip_prefix(&MEMBER_HEADER)?
            .split_first_chunk::<2>()?;
        let (_, data) = subfield
            .strip_prefix(&SUBFIELD_ID)?
            .split_first_chunk::<2>()?;
        let (crc, rest) = data.split_first_chunk()?;
        Some(Self {
            crc: u32::from_le_bytes(*crc),
            size: u32::from_le_bytes(*rest.first_chunk()?),
        })
    }
}

/// Turns all of `space` into a gzip stream of `data`. The padding keeps its bytes.
/// Returns `None` if the stream does not fit.
pub(crate) fn encode_over(space: &mut [u8], data: &[u8], original: OriginalBatch) -> Option<()> {
    let mut compressed = miniz_oxide::deflate::compress_to_vec(data, COMPRESSION_LEVEL);
    compressed.extend(crc32fast::hash(data).to_le_bytes());
    compressed.extend(u32::try_from(data.len()).ok()?.to_le_bytes());
    let identity = [original.crc.to_le_bytes(), original.size.to_le_bytes()];
    let mut rest = encode_member(space, identity.as_flattened(), &compressed)?;
    while !rest.is_empty() {
        rest = encode_member(rest, &[], &NO_DATA)?;
    }
    Some(())
}

/// Writes a member whose subfield begins with `prefix` and whose other bytes are `compressed`.
/// Returns the part of `space` that the member cannot cover.
fn encode_member<'s>(
    space: &'s mut [u8],
    prefix: &[u8],
    compressed: &[u8],
) -> Option<&'s mut [u8]> {
    let (header, rest) = space.split_at_mut_checked(SUBFIELD_DATA)?;
    let length = match u16::try_from(rest.len().checked_sub(compressed.len())?) {
        Ok(length @ ..=MAX_SUBFIELD_BYTES) => length,
        _ => FULL_SUBFIELD_BYTES,
    };
    let extra_length = length.saturating_add(SUBFIELD_HEADER_BYTES);
    let fields = [
        extra_length.to_le_bytes(),
        SUBFIELD_ID,
        length.to_le_bytes(),
    ];
    header.copy_from_slice(&[&MEMBER_HEADER, fields.as_flattened()].concat());
    let (subfield, rest) = rest.split_at_mut_checked(length.into())?;
    subfield.get_mut(..prefix.len())?.copy_from_slice(prefix);
    let (data, rest) = rest.split_at_mut_checked(compressed.len())?;
    data.copy_from_slice(compressed);
    Some(rest)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Read;

    #[test]
    fn a_stream_fills_every_size_from_its_smallest_on() {
        let original = OriginalBatch { crc: 7, size: 99 };
        for size in (0..100).chain(65_000..65_100).chain(129_000..129_100) {
            let mut stream = vec![0xee; size];
            let fits = encode_over(&mut stream, b"abc", original).is_some();
            assert_eq!(fits, size >= 37, "{size}");
            if fits {
                let mut data = Vec::new();
                let mut decoder = flate2::read::MultiGzDecoder::new(&stream[..]);
                decoder.read_to_end(&mut data).unwrap();
                assert_eq!(data, b"abc");
                assert_eq!(OriginalBatch::read(&stream[..PREFIX_BYTES]), Some(original));
            }
        }
    }
}
