//! Decompresses Kafka's batches, and reproduces which malformed streams the broker's libraries
//! accept.
//!
//! | codec | form |
//! |---|---|
//! | gzip | RFC 1952 members; bytes after the last member that are not a header end the stream |
//! | snappy | xerial framing: a 16-byte header, then length-prefixed blocks; without that header, one raw block |
//! | lz4 | an lz4 frame of independent blocks; v0 messages have a wrong header checksum, which is not verified |
//! | zstd | RFC 8878 frames; v2 only |

use crate::decode::num;
use lz4_flex::block::DecompressError;
use miniz_oxide::inflate::TINFLStatus;
use miniz_oxide::inflate::core::inflate_flags::TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
use miniz_oxide::inflate::core::{DecompressorOxide, decompress};
use std::io::Read;
use std::ops::RangeInclusive;

/// A compression codec of Kafka.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Codec {
    None,
    Gzip,
    Snappy,
    Lz4,
    Zstd,
}

impl Codec {
    /// Returns the codec with this id, or `None` where `CompressionType.forId` throws.
    pub fn from_id(id: i64) -> Option<Self> {
        Some(match id {
            0 => Self::None,
            1 => Self::Gzip,
            2 => Self::Snappy,
            3 => Self::Lz4,
            4 => Self::Zstd,
            _ => return None,
        })
    }

    /// Returns the codec's name as `compression.type` spells it.
    pub fn name(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Gzip => "gzip",
            Self::Snappy => "snappy",
            Self::Lz4 => "lz4",
            Self::Zstd => "zstd",
        }
    }
}

/// The output of a decompression, which may have ended early.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct DecompressedData {
    pub bytes: Vec<u8>,
    /// The reason why the stream failed, or `None` if it ended normally.
    pub fault: Option<&'static str>,
}

/// The limit on decompressed bytes, so that a tiny input cannot exhaust the browser's memory.
const MAX_OUTPUT_BYTES: usize = 128 << 20;
/// The error for a stream that exceeds storescope's decompression limit.
pub const TOO_LARGE: &str = "the decompressed size exceeds storescope's limit";

/// The most that one zstd block can expand to.
const ZSTD_BLOCK_BYTES: usize = 128 << 10;

/// Returns the least and the most that a zstd stream expands to, from the block headers of its
/// first frame.
///
/// A few bytes of zstd can expand without a practical bound, also in real data. Readers therefore
/// charge this size to a budget.
pub(crate) fn zstd_size_bounds(stream: &[u8]) -> RangeInclusive<usize> {
    const RAW: u8 = 0;
    const ONE_BYTE_REPEATED: u8 = 1;
    let mut rest = skip_zstd_frame_header(stream).unwrap_or(&[]);
    let mut least = 0usize;
    let mut most = 0usize;
    while let Some((&[low, middle, high], after)) = rest.split_first_chunk() {
        let size = num::usize_of(u64::from(u32::from_le_bytes([low, middle, high, 0]) >> 3));
        let (stored, known) = match low >> 1 & 3 {
            RAW => (size, Some(size.min(after.len()))),
            ONE_BYTE_REPEATED => (1, Some(size.min(ZSTD_BLOCK_BYTES))),
            _ => (size, None),
        };
        least = least.saturating_add(known.unwrap_or(0));
        most = most.saturating_add(known.unwrap_or(ZSTD_BLOCK_BYTES));
        rest = after.get(stored..).unwrap_or(&[]);
        if low & 1 == 1 {
            break;
        }
    }
    // Further frames may follow, and four bytes are enough for a block.
    let later = rest.len().div_ceil(4).saturating_mul(ZSTD_BLOCK_BYTES);
    least.min(MAX_OUTPUT_BYTES)..=most.saturating_add(later).min(MAX_OUTPUT_BYTES)
}

/// Returns a frame with only the first block of a zstd stream. The decoder would otherwise fill the
/// stream's entire window before it returns a byte.
fn first_zstd_block_as_frame(stream: &[u8]) -> Option<Vec<u8>> {
    const ONE_BYTE_REPEATED: u8 = 0b010;
    const WINDOW_OF_ONE_BLOCK: u8 = 0x38;
    let (&[low, middle, high], rest) = skip_zstd_frame_header(stream)?.split_first_chunk()?;
    let size = match low & 0b110 {
        ONE_BYTE_REPEATED => 1,
        _ => num::usize_of(u64::from(u32::from_le_bytes([low, middle, high, 0]) >> 3)),
    };
    let headers = [0, WINDOW_OF_ONE_BLOCK, low | 1, middle, high];
    Some([ZSTD_MAGIC.as_slice(), headers.as_slice(), rest.get(..size)?].concat())
}

/// Returns the bytes after the header of a zstd frame (RFC 8878, 3.1.1.1).
fn skip_zstd_frame_header(stream: &[u8]) -> Option<&[u8]> {
    let (flags, rest) = stream.strip_prefix(&ZSTD_MAGIC)?.split_first()?;
    let is_single_segment = flags & 0x20 != 0;
    let dictionary_id = *[0, 1, 2, 4].get(usize::from(flags & 3))?;
    let content_size = *[usize::from(is_single_segment), 2, 4, 8].get(usize::from(flags >> 6))?;
    let rest = rest.get(usize::from(!is_single_segment)..)?;
    rest.get(dictionary_id..)?.get(content_size..)
}

const ZSTD_MAGIC: [u8; 4] = [0x28, 0xb5, 0x2f, 0xfd];

/// How a release's zstd library handles trailing bytes that are shorter than a frame header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ZstdTrailingBytesHandling {
    /// The bytes are ignored (zstd-jni up to 1.5.2).
    ToTheLastFrame,
    /// The bytes must be a prefix of a frame header (from 1.5.5).
    ToTheEnd,
}

/// The checks that a release's compression libraries apply to a stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CodecChecks {
    /// True if the checksum of an lz4 frame header is verified.
    pub lz4_header: bool,
    pub snappy: SnappyHeaderCheck,
    pub zstd: ZstdTrailingBytesHandling,
}

/// Which part of the first header of a snappy stream is verified.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SnappyHeaderCheck {
    /// The magic and the version (snappy-java up to 1.1.1).
    MagicAndVersion,
    /// Only the first byte (snappy-java 1.1.2.4).
    FirstByte,
    /// Only the magic (snappy-java from 1.1.2.6).
    Magic,
}

impl CodecChecks {
    /// The checks of the newest release.
    pub const NEWEST: Self = Self {
        lz4_header: true,
        snappy: SnappyHeaderCheck::Magic,
        zstd: ZstdTrailingBytesHandling::ToTheEnd,
    };
}

/// Decompresses `bytes`. On an error, the result still holds the output produced before it.
pub fn decompress_stream(codec: Codec, bytes: &[u8], checks: CodecChecks) -> DecompressedData {
    let mut out = DecompressedData::default();
    let ended = match codec {
        Codec::None => {
            out.bytes.extend_from_slice(bytes);
            Ok(())
        }
        Codec::Gzip => decompress_gzip(bytes, &mut out.bytes),
        Codec::Snappy => decompress_snappy(bytes, checks.snappy, &mut out.bytes),
        Codec::Lz4 => decompress_lz4(bytes, checks.lz4_header, &mut out.bytes),
        // A stream that is certain to exceed the limit can only show whether its first records are
        // valid.
        Codec::Zstd if *zstd_size_bounds(bytes).start() == MAX_OUTPUT_BYTES => {
            let first = first_zstd_block_as_frame(bytes).unwrap_or_default();
            decompress_zstd(&first, checks.zstd, &mut out.bytes).and(Err(TOO_LARGE))
        }
        Codec::Zstd => decompress_zstd(bytes, checks.zstd, &mut out.bytes).or_else(|fault| {
            let plain = rewrite_empty_zstd_blocks(bytes).ok_or(fault)?;
            out.bytes.clear();
            decompress_zstd(&plain, checks.zstd, &mut out.bytes)
        }),
    };
    out.fault = ended.err();
    out
}

/// The error for a gzip stream that ends early, where Java throws `EOFException`.
pub const GZIP_TRUNCATED: &str = "gzip: cut off";

type DecompressionStatus = Result<(), &'static str>;

fn decompress_gzip(bytes: &[u8], out: &mut Vec<u8>) -> DecompressionStatus {
    let mut rest = skip_gzip_header(bytes).ok_or("gzip: no header")?;
    loop {
        let from = out.len();
        rest = inflate(rest, out)?;
        let (trailer, after) = rest.split_first_chunk::<8>().ok_or(GZIP_TRUNCATED)?;
        let member = out.get(from..).unwrap_or(&[]);
        let [a, b, c, d, e, f, g, h] = *trailer;
        #[expect(clippy::as_conversions, reason = "the length modulo 2³²")]
        let length = member.len() as u32;
        if crc32fast::hash(member) != u32::from_le_bytes([a, b, c, d])
            || length != u32::from_le_bytes([e, f, g, h])
        {
            return Err("gzip: trailer mismatch");
        }
        match skip_gzip_header(after) {
            Some(next) => rest = next,
            None => return Ok(()),
        }
    }
}

/// Returns the bytes after a gzip member's header, or `None` if there is no valid header.
fn skip_gzip_header(bytes: &[u8]) -> Option<&[u8]> {
    let (header, mut rest) = bytes.split_first_chunk::<10>()?;
    let [0x1f, 0x8b, 8, flags, ..] = *header else {
        return None;
    };
    if flags & 4 != 0 {
        let (length, after) = rest.split_first_chunk::<2>()?;
        rest = after.get(usize::from(u16::from_le_bytes(*length))..)?;
    }
    for flag in [8, 16] {
        if flags & flag != 0 {
            let end = rest.iter().position(|byte| *byte == 0)?;
            rest = rest.get(end.checked_add(1)?..)?;
        }
    }
    if flags & 2 != 0 {
        rest = rest.get(2..)?;
    }
    Some(rest)
}

/// Inflates one deflate stream and returns the input bytes after the stream. All output stays in
/// one buffer, so that a back-reference that points before the start of the output is an error, as
/// in zlib.
fn inflate<'a>(bytes: &'a [u8], out: &mut Vec<u8>) -> Result<&'a [u8], &'static str> {
    let mut state = DecompressorOxide::new();
    let mut decompressed = vec![
        0;
        bytes
            .len()
            .saturating_mul(2)
            .clamp(4 << 10, MAX_OUTPUT_BYTES)
    ];
    let mut read = 0usize;
    let mut wrote = 0usize;
    loop {
        let rest = bytes.get(read..).unwrap_or(&[]);
        let flags = TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
        let (status, consumed, made) =
            decompress(&mut state, rest, &mut decompressed, wrote, flags);
        read = read.saturating_add(consumed);
        wrote = wrote.saturating_add(made);
        let ended = match status {
            TINFLStatus::Done => Ok(bytes.get(read..).unwrap_or(&[])),
            TINFLStatus::HasMoreOutput if out.len().saturating_add(wrote) > MAX_OUTPUT_BYTES => {
                Err(TOO_LARGE)
            }
            TINFLStatus::HasMoreOutput => {
                decompressed.resize(decompressed.len().saturating_mul(2), 0);
                continue;
            }
            TINFLStatus::NeedsMoreInput | TINFLStatus::FailedCannotMakeProgress => {
                Err(GZIP_TRUNCATED)
            }
            _ => Err("gzip: broken"),
        };
        out.extend_from_slice(decompressed.get(..wrote).unwrap_or(&[]));
        return ended;
    }
}

const XERIAL: [u8; 8] = [0x82, b'S', b'N', b'A', b'P', b'P', b'Y', 0];

fn decompress_snappy(
    bytes: &[u8],
    header_check: SnappyHeaderCheck,
    out: &mut Vec<u8>,
) -> DecompressionStatus {
    let Some((header, mut rest)) = bytes.split_first_chunk::<16>() else {
        return if bytes.is_empty() {
            Err("snappy: empty")
        } else {
            decompress_snappy_block(bytes, out)
        };
    };
    let is_framed = match header_check {
        SnappyHeaderCheck::FirstByte => header.first() == XERIAL.first(),
        SnappyHeaderCheck::Magic | SnappyHeaderCheck::MagicAndVersion => {
            header.starts_with(&XERIAL)
        }
    };
    if !is_framed {
        return decompress_snappy_block(bytes, out);
    }
    if header_check == SnappyHeaderCheck::MagicAndVersion {
        ensure_snappy_version(header)?;
    }
    // An incomplete length field ends the stream without an error.
    while let Some((length, after)) = rest.split_first_chunk::<4>() {
        if *length == [0x82, b'S', b'N', b'A'] {
            // Streams may be concatenated.
            let (header, after) = rest
                .split_first_chunk::<16>()
                .ok_or("snappy: a header is cut off")?;
            if !header.starts_with(&XERIAL) {
                return Ok(());
            }
            ensure_snappy_version(header)?;
            rest = after;
            continue;
        }
        let length = usize::try_from(i32::from_be_bytes(*length))
            .map_err(|_| "snappy: a length below zero")?;
        let block = after.get(..length).ok_or("snappy: a block is cut off")?;
        decompress_snappy_block(block, out)?;
        rest = after.get(length..).unwrap_or(&[]);
    }
    Ok(())
}

fn ensure_snappy_version(header: &[u8; 16]) -> DecompressionStatus {
    let [.., a, b, c, d, _, _, _, _] = *header;
    if i32::from_be_bytes([a, b, c, d]) < 1 {
        return Err("snappy: a version that is not supported");
    }
    Ok(())
}

fn decompress_snappy_block(block: &[u8], out: &mut Vec<u8>) -> DecompressionStatus {
    let length = snap::raw::decompress_len(block).map_err(|_| "snappy: broken")?;
    if length.saturating_add(out.len()) > MAX_OUTPUT_BYTES {
        return Err(TOO_LARGE);
    }
    let decompressed = snap::raw::Decoder::new()
        .decompress_vec(block)
        .map_err(|_| "snappy: broken")?;
    out.extend_from_slice(&decompressed);
    Ok(())
}

/// Decompresses an lz4 frame as `Lz4BlockInputStream` does.
fn decompress_lz4(bytes: &[u8], checked_header: bool, out: &mut Vec<u8>) -> DecompressionStatus {
    const TRUNCATED: &str = "lz4: cut off";
    let (magic, frame) = bytes.split_first_chunk::<4>().ok_or(TRUNCATED)?;
    if u32::from_le_bytes(*magic) != 0x184d_2204 {
        return Err("lz4: no frame");
    }
    let [flags, block, ..] = *frame else {
        return Err(TRUNCATED);
    };
    if flags >> 6 != 1 || flags & 0x20 == 0 || flags & 0x03 != 0 {
        return Err("lz4: a frame of a kind that is not supported");
    }
    let limit = match block >> 4 {
        size @ 4..=7 if block & 0x0f == 0 => 1usize
            .checked_shl(u32::from(size).saturating_mul(2).saturating_add(8))
            .unwrap_or(0),
        _ => return Err("lz4: a block size that is not supported"),
    };
    let described = if flags & 0x08 != 0 { 10 } else { 2 };
    let (descriptor, rest) = frame.split_at_checked(described).ok_or(TRUNCATED)?;
    let (stored, mut rest) = rest.split_first().ok_or(TRUNCATED)?;
    let [_, computed, ..] = xxhash(descriptor).to_le_bytes();
    if checked_header && computed != *stored {
        return Err("lz4: header checksum mismatch");
    }
    loop {
        let (length, after) = rest.split_first_chunk::<4>().ok_or(TRUNCATED)?;
        let length = u32::from_le_bytes(*length);
        let is_plain = length >> 31 == 1;
        let length = length & 0x7fff_ffff;
        if length == 0 {
            return Ok(());
        }
        let length = num::usize_of(u64::from(length));
        if length > limit {
            return Err("lz4: a block larger than its frame allows");
        }
        let block = after.get(..length).ok_or(TRUNCATED)?;
        if out.len().saturating_add(limit) > MAX_OUTPUT_BYTES {
            return Err(TOO_LARGE);
        }
        if is_plain {
            out.extend_from_slice(block);
        } else {
            let decompressed = match lz4_flex::block::decompress(block, limit) {
                Err(DecompressError::OffsetZero) => decompress_lz4_with_zero_distance(block, limit),
                decompressed => decompressed.ok(),
            };
            out.extend(decompressed.ok_or("lz4: broken")?);
        }
        rest = after.get(length..).unwrap_or(&[]);
        if flags & 0x10 != 0 {
            let (stored, after) = rest.split_first_chunk::<4>().ok_or(TRUNCATED)?;
            if u32::from_le_bytes(*stored) != xxhash(block) {
                return Err("lz4: block checksum mismatch");
            }
            rest = after;
        }
    }
}

/// Decompresses an lz4 block that has a back-reference of distance 0. The lz4 format forbids that
/// distance, but the broker's library accepts it and outputs zeros.
fn decompress_lz4_with_zero_distance(mut block: &[u8], limit: usize) -> Option<Vec<u8>> {
    fn read_lz4_length(nibble: u8, block: &mut &[u8]) -> Option<usize> {
        let mut length = usize::from(nibble);
        let mut has_more = nibble == 15;
        while has_more {
            let more = *block.split_off_first()?;
            (length, has_more) = (length.checked_add(more.into())?, more == 255);
        }
        Some(length)
    }
    let mut out = Vec::new();
    loop {
        let token = *block.split_off_first()?;
        let literals = read_lz4_length(token >> 4, &mut block)?;
        out.extend(block.split_off(..literals)?);
        if block.is_empty() {
            return (out.len() <= limit).then_some(out);
        }
        let distance = u16::from_le_bytes(block.split_off(..2)?.try_into().ok()?);
        let from = out.len().checked_sub(distance.into())?;
        let copied = read_lz4_length(token & 15, &mut block)?.checked_add(4)?;
        for at in from..from.checked_add(copied).filter(|end| *end <= limit)? {
            out.push(out.get(at).copied().unwrap_or(0));
        }
    }
}

fn xxhash(bytes: &[u8]) -> u32 {
    twox_hash::XxHash32::oneshot(0, bytes)
}

/// Appends the content of consecutive zstd frames to `out`. `checks` says which bytes may
/// follow the last frame.
fn decompress_zstd(
    bytes: &[u8],
    checks: ZstdTrailingBytesHandling,
    out: &mut Vec<u8>,
) -> DecompressionStatus {
    let mut rest = bytes;
    loop {
        let mut decoder =
            ruzstd::decoding::StreamingDecoder::new(&mut rest).map_err(|_| "zstd: no frame")?;
        let limit = num::u64_of(MAX_OUTPUT_BYTES.saturating_sub(out.len())).saturating_add(1);
        let mut limited = (&mut decoder).take(limit);
        limited.read_to_end(out).map_err(|_| "zstd: broken")?;
        if out.len() > MAX_OUTPUT_BYTES {
            return Err(TOO_LARGE);
        }
        let frame = &decoder.decoder;
        if frame
            .get_checksum_from_data()
            .is_some_and(|stored| frame.get_calculated_checksum() != Some(stored))
        {
            return Err("zstd: checksum mismatch");
        }
        drop(decoder);
        let is_too_short = rest.len() < ZSTD_HEADER;
        if is_too_short
            && (checks == ZstdTrailingBytesHandling::ToTheLastFrame || is_zstd_frame_prefix(rest))
        {
            return Ok(());
        }
    }
}

/// Returns a copy of a zstd frame in which empty compressed blocks are marked as raw blocks, or
/// `None` if the frame has no such block. The broker's library accepts empty compressed blocks, but
/// `ruzstd` rejects them.
fn rewrite_empty_zstd_blocks(frame: &[u8]) -> Option<Vec<u8>> {
    const KIND: u8 = 0b110;
    const ONE_BYTE_REPEATED: u8 = 0b010;
    const COMPRESSED: u8 = 0b100;
    let mut blocks = frame;
    ruzstd::decoding::FrameDecoder::new()
        .init(&mut blocks)
        .ok()?;
    let mut plain = frame.to_vec();
    let mut at = frame.len().checked_sub(blocks.len())?;
    while let Some([low, middle, high, ..]) = plain.get_mut(at..) {
        let mut size = u32::from_le_bytes([*low, *middle, *high, 0]) >> 3;
        match *low & KIND {
            ONE_BYTE_REPEATED => size = 1,
            COMPRESSED if size == 0 => *low &= !KIND,
            _ => {}
        }
        let is_last = *low & 1 == 1;
        if is_last {
            break;
        }
        at = at.checked_add(3)?.checked_add(size.try_into().ok()?)?;
    }
    (plain != frame).then_some(plain)
}

/// The shortest prefix that identifies a zstd frame.
const ZSTD_HEADER: usize = 5;

/// Returns true if these bytes can be the start of a zstd frame or of a skippable frame.
fn is_zstd_frame_prefix(bytes: &[u8]) -> bool {
    let skipped = match bytes {
        [] => return true,
        [first, rest @ ..] => first & 0xf0 == 0x50 && [0x2a, 0x4d, 0x18].starts_with(rest),
    };
    skipped || ZSTD_MAGIC.starts_with(bytes)
}

#[doc(hidden)]
pub use crate::kafka::compat::format_compression::*;

#[cfg(test)]
mod tests {
    use super::*;

    /// These results were observed with Kafka's own classes: 2.8.2 and 3.1.2 ignore the extra
    /// bytes, and 3.6.2 and 3.9.2 reject them.
    #[test]
    fn only_newer_releases_reject_a_few_bytes_after_a_zstd_frame() {
        let frame = [
            0x28, 0xb5, 0x2f, 0xfd, 0, 0x58, 0x19, 0, 0, b'a', b'b', b'c',
        ];
        let after = |bytes: &[u8], zstd| {
            let decompressed = decompress_stream(
                Codec::Zstd,
                &[&frame, bytes].concat(),
                CodecChecks {
                    zstd,
                    ..CodecChecks::NEWEST
                },
            );
            assert_eq!(decompressed.bytes, b"abc");
            decompressed.fault.is_none()
        };
        for (bytes, old, new) in [
            (&[][..], true, true),
            (&[0, 0], true, false),
            (&[0x28, 0xb5], true, true),
            (&[0x53, 0x2a, 0x4d, 0x18], true, true),
            (&[0, 0, 0, 0, 0], false, false),
        ] {
            assert_eq!(
                after(bytes, ZstdTrailingBytesHandling::ToTheLastFrame),
                old,
                "{bytes:?}"
            );
            assert_eq!(
                after(bytes, ZstdTrailingBytesHandling::ToTheEnd),
                new,
                "{bytes:?}"
            );
        }
    }

    #[test]
    fn the_snappy_version_is_checked_only_in_concatenated_streams() {
        let block = snap::raw::Encoder::new().compress_vec(b"abc").unwrap();
        let stream = |version: u8| {
            let length = u8::try_from(block.len()).unwrap();
            let header = [&XERIAL[..], &[0, 0, 0, version, 0, 0, 0, 1]].concat();
            [&header, &[0, 0, 0, length][..], &block].concat()
        };
        let read = |bytes: &[u8]| decompress_stream(Codec::Snappy, bytes, CodecChecks::NEWEST);
        assert_eq!(read(&stream(0)).bytes, b"abc");
        let both = [stream(0), stream(1)].concat();
        assert_eq!(read(&both).bytes, b"abcabc");
        let refused = [stream(1), stream(0)].concat();
        assert!(read(&refused).fault.is_some());

        let read = |bytes: &[u8], snappy| {
            let checks = CodecChecks {
                snappy,
                ..CodecChecks::NEWEST
            };
            decompress_stream(Codec::Snappy, bytes, checks)
        };
        let mut flipped = stream(1);
        flipped[7] ^= 0x10;
        assert!(read(&flipped, SnappyHeaderCheck::Magic).fault.is_some());
        assert_eq!(read(&flipped, SnappyHeaderCheck::FirstByte).bytes, b"abc");
        assert!(
            read(&stream(0), SnappyHeaderCheck::MagicAndVersion)
                .fault
                .is_some()
        );
    }

    #[test]
    fn raw_snappy_is_read_where_the_xerial_header_is_missing() {
        let compressed = snap::raw::Encoder::new()
            .compress_vec(b"snappy snappy snappy")
            .unwrap();
        let decompressed = decompress_stream(Codec::Snappy, &compressed, CodecChecks::NEWEST);
        assert_eq!(decompressed.bytes, b"snappy snappy snappy");
        assert_eq!(decompressed.fault, None);
    }

    #[test]
    fn a_wrong_lz4_header_checksum_is_accepted_only_for_v0() {
        let mut frame = vec![0x04, 0x22, 0x4d, 0x18, 0x60, 0x40, 0];
        frame.extend_from_slice(&[3, 0, 0, 0x80]);
        frame.extend_from_slice(b"abc");
        frame.extend_from_slice(&[0; 4]);
        assert_eq!(
            decompress_stream(
                Codec::Lz4,
                &frame,
                CodecChecks {
                    lz4_header: false,
                    ..CodecChecks::NEWEST
                }
            )
            .bytes,
            b"abc"
        );
        assert!(
            decompress_stream(Codec::Lz4, &frame, CodecChecks::NEWEST)
                .fault
                .is_some()
        );
        frame[6] = xxhash(&[0x60, 0x40]).to_le_bytes()[1];
        assert_eq!(
            decompress_stream(Codec::Lz4, &frame, CodecChecks::NEWEST).bytes,
            b"abc"
        );
    }

    /// Each four-byte zstd block in this test expands to 128 KiB of one repeated byte.
    #[test]
    fn a_decompression_bomb_hits_the_limit() {
        let decompress = |blocks: usize| {
            let mut frame = vec![0x28, 0xb5, 0x2f, 0xfd, 0, 0x58];
            frame.extend([0x02, 0x00, 0x10, b'a'].repeat(blocks - 1));
            frame.extend([0x03, 0x00, 0x10, b'a']);
            decompress_stream(Codec::Zstd, &frame, CodecChecks::NEWEST)
        };
        let large = decompress(32);
        assert_eq!((large.bytes.len(), large.fault), (4 << 20, None));
        let decompressed = decompress(2000);
        assert_eq!(decompressed.fault, Some(TOO_LARGE));
        assert!(decompressed.bytes.len() < 6 << 20);
    }

    #[test]
    fn a_broken_stream_reports_an_error() {
        for codec in [Codec::Gzip, Codec::Snappy, Codec::Lz4, Codec::Zstd] {
            assert!(
                decompress_stream(codec, b"nothing of the kind", CodecChecks::NEWEST)
                    .fault
                    .is_some()
            );
        }
    }
}
