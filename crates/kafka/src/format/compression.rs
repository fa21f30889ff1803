//! Decompresses Kafka's batches, and reproduces which malformed streams the broker's libraries
//! accept.
//!
//! | codec | form |
//! |---|---|
//! | gzip | RFC 1952 members; bytes after the last member that are not a header end the stream |
//! | snappy | xerial framing: a 16-byte header, then length-prefixed blocks; without that header, one raw block |
//! | lz4 | an lz4 frame of independent blocks; v0 messages have a wrong header checksum, which is not verified |
//! | zstd | RFC 8878 frames; v2 only |

use miniz_oxide::inflate::TINFLStatus;
use miniz_oxide::inflate::core::inflate_flags::TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
use miniz_oxide::inflate::core::{DecompressorOxide, decompress};
use std::io::Read;
use std::ops::RangeInclusive;
use storescope_bytes::decode::num;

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

// A zstd block header is a little-endian number: a last-block flag, two type bits, and the size.
const ZSTD_BLOCK_HEADER_BYTES: usize = 3;
const ZSTD_LAST_BLOCK: u8 = 0b001;
const ZSTD_BLOCK_TYPE_MASK: u8 = 0b110;
const ZSTD_RAW_BLOCK: u8 = 0b000;
/// A run-length block stores one byte, and its size field says how often that byte is repeated.
const ZSTD_RLE_BLOCK: u8 = 0b010;
const ZSTD_COMPRESSED_BLOCK: u8 = 0b100;

/// Returns the size field of a zstd block header.
fn zstd_block_size([low, middle, high]: [u8; ZSTD_BLOCK_HEADER_BYTES]) -> usize {
    num::usize_of(u64::from(u32::from_le_bytes([low, middle, high, 0]) >> 3))
}

/// Returns the number of bytes that a zstd block stores after its header.
fn zstd_stored_size(header @ [low, ..]: [u8; ZSTD_BLOCK_HEADER_BYTES]) -> usize {
    match low & ZSTD_BLOCK_TYPE_MASK {
        ZSTD_RLE_BLOCK => 1,
        _ => zstd_block_size(header),
    }
}

/// Returns the least and the most that a zstd stream expands to, from the block headers of its
/// first frame.
///
/// A few bytes of zstd can expand without a practical bound, also in real data. Readers therefore
/// charge this size to a budget.
pub(crate) fn zstd_size_bounds(stream: &[u8]) -> RangeInclusive<usize> {
    let mut rest = skip_zstd_frame_header(stream).unwrap_or(&[]);
    let mut least = 0usize;
    let mut most = 0usize;
    while let Some((&header, after)) = rest.split_first_chunk() {
        let size = zstd_block_size(header);
        let [low, ..] = header;
        let known = match low & ZSTD_BLOCK_TYPE_MASK {
            ZSTD_RAW_BLOCK => Some(size.min(after.len())),
            ZSTD_RLE_BLOCK => Some(size.min(ZSTD_BLOCK_BYTES)),
            _ => None,
        };
        least = least.saturating_add(known.unwrap_or(0));
        most = most.saturating_add(known.unwrap_or(ZSTD_BLOCK_BYTES));
        rest = after.get(zstd_stored_size(header)..).unwrap_or(&[]);
        if low & ZSTD_LAST_BLOCK != 0 {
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
    const WINDOW_OF_ONE_BLOCK: u8 = 0x38;
    let (&[low, middle, high], rest) = skip_zstd_frame_header(stream)?.split_first_chunk()?;
    let size = zstd_stored_size([low, middle, high]);
    let headers = [0, WINDOW_OF_ONE_BLOCK, low | ZSTD_LAST_BLOCK, middle, high];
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
    let mut out = Vec::new();
    let status = match codec {
        Codec::None => {
            out.extend_from_slice(bytes);
            Ok(())
        }
        Codec::Gzip => decompress_gzip(bytes, &mut out),
        Codec::Snappy => decompress_snappy(bytes, checks.snappy, &mut out),
        Codec::Lz4 => decompress_lz4(bytes, checks.lz4_header, &mut out),
        Codec::Zstd => decompress_zstd(bytes, checks.zstd, &mut out),
    };
    DecompressedData {
        bytes: out,
        fault: status.err(),
    }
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
    const MIN_BUFFER_BYTES: usize = 4 << 10;
    /// One more byte shows that the output exceeds the limit.
    const MAX_BUFFER_BYTES: usize = MAX_OUTPUT_BYTES + 1;
    const FLAGS: u32 = TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
    let mut state = DecompressorOxide::new();
    let estimated_size = bytes.len().saturating_mul(2);
    let mut buffer = vec![0; estimated_size.clamp(MIN_BUFFER_BYTES, MAX_OUTPUT_BYTES)];
    let mut input = bytes;
    let mut output_len = 0usize;
    let result = loop {
        let (status, consumed, produced) =
            decompress(&mut state, input, &mut buffer, output_len, FLAGS);
        input = input.get(consumed..).unwrap_or(&[]);
        output_len = output_len.saturating_add(produced);
        if out.len().saturating_add(output_len) > MAX_OUTPUT_BYTES {
            break Err(TOO_LARGE);
        }
        match status {
            TINFLStatus::Done => break Ok(input),
            TINFLStatus::HasMoreOutput => {
                let doubled = buffer.len().saturating_mul(2);
                buffer.resize(doubled.min(MAX_BUFFER_BYTES), 0);
            }
            TINFLStatus::NeedsMoreInput | TINFLStatus::FailedCannotMakeProgress => {
                break Err(GZIP_TRUNCATED);
            }
            _ => break Err("gzip: broken"),
        }
    };
    // The output before an error is kept too.
    out.extend_from_slice(buffer.get(..output_len).unwrap_or(&[]));
    result
}

const XERIAL: [u8; 8] = [0x82, b'S', b'N', b'A', b'P', b'P', b'Y', 0];

/// The size of the xerial header: the magic and two version fields.
const XERIAL_HEADER_BYTES: usize = 16;

/// Decompresses a snappy stream as `SnappyInputStream` does. Without a xerial header, the input is
/// one raw block.
fn decompress_snappy(
    bytes: &[u8],
    header_check: SnappyHeaderCheck,
    out: &mut Vec<u8>,
) -> DecompressionStatus {
    if bytes.is_empty() {
        return Err("snappy: empty");
    }
    let Some((header, blocks)) = bytes.split_first_chunk::<XERIAL_HEADER_BYTES>() else {
        return decompress_snappy_block(bytes, out);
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
    decompress_xerial_blocks(blocks, out)
}

/// Decompresses the length-prefixed blocks that follow a xerial header.
fn decompress_xerial_blocks(mut input: &[u8], out: &mut Vec<u8>) -> DecompressionStatus {
    // An incomplete length field ends the stream without an error.
    while let Some((length, after_length)) = input.split_first_chunk() {
        // Streams may be concatenated, so another header can take the place of a length.
        if XERIAL.first_chunk() == Some(length) {
            let (header, after_header) = input
                .split_first_chunk::<XERIAL_HEADER_BYTES>()
                .ok_or("snappy: a header is cut off")?;
            // A header with only the first half of the magic also ends the stream without an error.
            if !header.starts_with(&XERIAL) {
                return Ok(());
            }
            ensure_snappy_version(header)?;
            input = after_header;
            continue;
        }
        let length = usize::try_from(i32::from_be_bytes(*length))
            .map_err(|_| "snappy: a length below zero")?;
        let (block, after_block) = after_length
            .split_at_checked(length)
            .ok_or("snappy: a block is cut off")?;
        decompress_snappy_block(block, out)?;
        input = after_block;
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
    /// The densest element of a block copies 64 bytes and takes three.
    const MAX_EXPANSION: usize = 22;
    let length = snap::raw::decompress_len(block).map_err(|_| "snappy: broken")?;
    // A damaged length field must not pass for a block that is too large to read.
    if length > block.len().saturating_mul(MAX_EXPANSION) {
        return Err("snappy: broken");
    }
    if length.saturating_add(out.len()) > MAX_OUTPUT_BYTES {
        return Err(TOO_LARGE);
    }
    let decompressed = snap::raw::Decoder::new()
        .decompress_vec(block)
        .map_err(|_| "snappy: broken")?;
    append_block(out, decompressed);
    Ok(())
}

/// Most batches have a single block, which need not be copied.
fn append_block(out: &mut Vec<u8>, block: Vec<u8>) {
    if out.is_empty() {
        *out = block;
    } else {
        out.extend(block);
    }
}

const LZ4_TRUNCATED: &str = "lz4: cut off";

/// The settings in the header of an lz4 frame.
struct Lz4FrameHeader {
    max_block_size: usize,
    has_block_checksums: bool,
}

/// Reads the header of an lz4 frame from the front of `input`. Kafka supports only version 1 with
/// independent blocks and no dictionary.
fn read_lz4_header(
    input: &mut &[u8],
    verifies_checksum: bool,
) -> Result<Lz4FrameHeader, &'static str> {
    const MAGIC: u32 = 0x184d_2204;
    const VERSION_MASK: u8 = 0xc0;
    const VERSION_1: u8 = 0x40;
    const INDEPENDENT_BLOCKS: u8 = 0x20;
    const BLOCK_CHECKSUMS: u8 = 0x10;
    const CONTENT_SIZE: u8 = 0x08;
    const RESERVED_OR_DICTIONARY: u8 = 0x03;
    if read_lz4_u32(input)? != MAGIC {
        return Err("lz4: no frame");
    }
    let [flags, block_descriptor, ..] = **input else {
        return Err(LZ4_TRUNCATED);
    };
    let checked_flags = flags & (VERSION_MASK | INDEPENDENT_BLOCKS | RESERVED_OR_DICTIONARY);
    if checked_flags != VERSION_1 | INDEPENDENT_BLOCKS {
        return Err("lz4: a frame of a kind that is not supported");
    }
    let max_block_size = match block_descriptor {
        0x40 => 64 << 10,
        0x50 => 256 << 10,
        0x60 => 1 << 20,
        0x70 => 4 << 20,
        _ => return Err("lz4: a block size that is not supported"),
    };
    // The descriptor is the two bytes above, and an optional content size of eight bytes.
    let descriptor_len = if flags & CONTENT_SIZE != 0 { 10 } else { 2 };
    let descriptor = input.split_off(..descriptor_len).ok_or(LZ4_TRUNCATED)?;
    let stored_checksum = *input.split_off_first().ok_or(LZ4_TRUNCATED)?;
    // The frame format defines the header checksum as the second byte of the hash.
    let [_, computed_checksum, ..] = xxhash(descriptor).to_le_bytes();
    if verifies_checksum && computed_checksum != stored_checksum {
        return Err("lz4: header checksum mismatch");
    }
    Ok(Lz4FrameHeader {
        max_block_size,
        has_block_checksums: flags & BLOCK_CHECKSUMS != 0,
    })
}

fn read_lz4_u32(input: &mut &[u8]) -> Result<u32, &'static str> {
    let (bytes, rest) = input.split_first_chunk().ok_or(LZ4_TRUNCATED)?;
    *input = rest;
    Ok(u32::from_le_bytes(*bytes))
}

/// Decompresses an lz4 frame as `Lz4BlockInputStream` does.
fn decompress_lz4(
    mut input: &[u8],
    verifies_header_checksum: bool,
    out: &mut Vec<u8>,
) -> DecompressionStatus {
    const UNCOMPRESSED_FLAG: u32 = 1 << 31;
    let header = read_lz4_header(&mut input, verifies_header_checksum)?;
    let max_block_size = header.max_block_size;
    loop {
        let block_header = read_lz4_u32(&mut input)?;
        let length = num::usize_of(u64::from(block_header & !UNCOMPRESSED_FLAG));
        // An empty block marks the end of the frame.
        if length == 0 {
            return Ok(());
        }
        if length > max_block_size {
            return Err("lz4: a block larger than its frame allows");
        }
        let block = input.split_off(..length).ok_or(LZ4_TRUNCATED)?;
        if out.len().saturating_add(max_block_size) > MAX_OUTPUT_BYTES {
            return Err(TOO_LARGE);
        }
        if block_header & UNCOMPRESSED_FLAG != 0 {
            out.extend_from_slice(block);
        } else {
            append_block(
                out,
                decompress_lz4_block(block, max_block_size).ok_or("lz4: broken")?,
            );
        }
        if header.has_block_checksums && read_lz4_u32(&mut input)? != xxhash(block) {
            return Err("lz4: block checksum mismatch");
        }
    }
}

fn decompress_lz4_block(block: &[u8], limit: usize) -> Option<Vec<u8>> {
    /// The format requires a block with a match to end with this many literals.
    const LAST_LITERALS: usize = 5;
    match lz4_flex::block::decompress(block, limit) {
        // This spares intact blocks a second pass. A damaged one can pass it by coincidence.
        Ok(out) if out.last_chunk::<LAST_LITERALS>() == block.last_chunk() => Some(out),
        _ => decompress_irregular_lz4_block(block, limit),
    }
}

/// Decompresses a block that may break the lz4 format, as the broker's library does. Unlike
/// `lz4_flex`, it accepts a match of distance 0, for which it outputs zeros, and it rejects most
/// matches that are too near the end of the block.
///
/// These are the bounds of lz4-java 1.10. Older versions reject a few more matches near the end.
fn decompress_irregular_lz4_block(mut block: &[u8], limit: usize) -> Option<Vec<u8>> {
    const MIN_MATCH_LEN: usize = 4;
    /// The bytes that must follow the literals before a match: its distance, a token, and the last
    /// literals.
    const MIN_AFTER_LITERALS: usize = 8;
    /// The library does not check short literals if this many bytes follow their token.
    const UNCHECKED_AFTER_TOKEN: usize = 17;
    /// The bytes that must follow a match length that continues after the token.
    const MIN_AFTER_LONG_MATCH: usize = 4;
    let mut out = Vec::new();
    loop {
        // A token holds the literal length in its high nibble and the match length in its low one.
        let token = *block.split_off_first()?;
        let is_checked = token >> 4 == LZ4_LONG_LENGTH || block.len() < UNCHECKED_AFTER_TOKEN;
        let literal_len = read_lz4_length(token >> 4, &mut block)?;
        out.extend(block.split_off(..literal_len)?);
        if block.is_empty() {
            return (out.len() <= limit).then_some(out);
        }
        if is_checked && block.len() < MIN_AFTER_LITERALS {
            return None;
        }
        let distance = u16::from_le_bytes(block.split_off(..2)?.try_into().ok()?);
        let match_start = out.len().checked_sub(distance.into())?;
        let match_len = read_lz4_length(token & 0x0f, &mut block)?.checked_add(MIN_MATCH_LEN)?;
        let match_end = match_start.checked_add(match_len)?;
        let is_long_match = token & 0x0f == LZ4_LONG_LENGTH;
        if match_end > limit || (is_long_match && block.len() < MIN_AFTER_LONG_MATCH) {
            return None;
        }
        for position in match_start..match_end {
            out.push(out.get(position).copied().unwrap_or(0));
        }
    }
}

/// The value of a token's nibble for a length that continues after the token.
const LZ4_LONG_LENGTH: u8 = 0x0f;

/// Reads a length that begins in a token's `nibble`. A long length continues in `block` up to the
/// first byte below 255.
fn read_lz4_length(nibble: u8, block: &mut &[u8]) -> Option<usize> {
    let mut length = usize::from(nibble);
    let mut has_more = nibble == LZ4_LONG_LENGTH;
    while has_more {
        let byte = *block.split_off_first()?;
        length = length.checked_add(byte.into())?;
        has_more = byte == u8::MAX;
    }
    Some(length)
}

fn xxhash(bytes: &[u8]) -> u32 {
    twox_hash::XxHash32::oneshot(0, bytes)
}

/// Decompresses a zstd stream into the empty buffer `out`, as the broker's library does.
fn decompress_zstd(
    bytes: &[u8],
    trailing_bytes: ZstdTrailingBytesHandling,
    out: &mut Vec<u8>,
) -> DecompressionStatus {
    // A stream that is certain to exceed the limit can only show whether its first records are
    // valid.
    if *zstd_size_bounds(bytes).start() == MAX_OUTPUT_BYTES {
        let first_block = first_zstd_block_as_frame(bytes).unwrap_or_default();
        decompress_zstd_frames(&first_block, trailing_bytes, out)?;
        return Err(TOO_LARGE);
    }
    decompress_zstd_frames(bytes, trailing_bytes, out).or_else(|error| {
        let rewritten = rewrite_empty_zstd_blocks(bytes).ok_or(error)?;
        out.clear();
        decompress_zstd_frames(&rewritten, trailing_bytes, out)
    })
}

/// Appends the content of consecutive zstd frames to `out`. `trailing_bytes` says which bytes may
/// follow the last frame.
fn decompress_zstd_frames(
    mut input: &[u8],
    trailing_bytes: ZstdTrailingBytesHandling,
    out: &mut Vec<u8>,
) -> DecompressionStatus {
    let ignores_trailing_bytes = trailing_bytes == ZstdTrailingBytesHandling::ToTheLastFrame;
    loop {
        decompress_zstd_frame(&mut input, out)?;
        if input.len() < ZSTD_HEADER && (ignores_trailing_bytes || is_zstd_frame_prefix(input)) {
            return Ok(());
        }
    }
}

/// Reads one zstd frame from the front of `input`, and appends its content to `out`.
fn decompress_zstd_frame(input: &mut &[u8], out: &mut Vec<u8>) -> DecompressionStatus {
    match decompress_ordinary_zstd_frame(input, out) {
        Some(()) => Ok(()),
        None => stream_zstd_frame(input, out),
    }
}

/// Decodes an intact frame of a usual size at once, which is several times faster than streaming
/// it. For any other frame, this returns `None` and changes neither argument.
fn decompress_ordinary_zstd_frame(input: &mut &[u8], out: &mut Vec<u8>) -> Option<()> {
    const MAX_BYTES: usize = 16 << 20;
    /// The window descriptor for that size.
    const MAX_WINDOW: u8 = 0x70;
    const SINGLE_SEGMENT: u8 = 0x20;
    let &[flags, window] = input.strip_prefix(&ZSTD_MAGIC)?.first_chunk()?;
    if flags & SINGLE_SEGMENT == 0 && window > MAX_WINDOW {
        return None;
    }
    let room = MAX_BYTES.checked_sub(out.len())?;
    let frame = zrip_decode::decompress_frame_into(input, out, room).ok()?;
    *input = input.get(frame.consumed..).unwrap_or_default();
    Some(())
}

/// Decodes any frame as a stream, so that `out` also gets the bytes before an error.
fn stream_zstd_frame(input: &mut &[u8], out: &mut Vec<u8>) -> DecompressionStatus {
    let mut decoder =
        ruzstd::decoding::StreamingDecoder::new(input).map_err(|_| "zstd: no frame")?;
    // One byte more than the limit shows whether the frame exceeds it.
    let read_limit = num::u64_of(MAX_OUTPUT_BYTES.saturating_sub(out.len())).saturating_add(1);
    let mut limited = (&mut decoder).take(read_limit);
    limited.read_to_end(out).map_err(|_| "zstd: broken")?;
    if out.len() > MAX_OUTPUT_BYTES {
        return Err(TOO_LARGE);
    }
    let frame = &decoder.decoder;
    if let Some(stored) = frame.get_checksum_from_data()
        && frame.get_calculated_checksum() != Some(stored)
    {
        return Err("zstd: checksum mismatch");
    }
    Ok(())
}

/// Returns a copy of a zstd frame in which empty compressed blocks are marked as raw blocks, or
/// `None` if the frame has no such block. The broker's library accepts empty compressed blocks, but
/// `ruzstd` rejects them.
fn rewrite_empty_zstd_blocks(frame: &[u8]) -> Option<Vec<u8>> {
    // Initialising a decoder advances `blocks` past the frame header.
    let mut blocks = frame;
    ruzstd::decoding::FrameDecoder::new()
        .init(&mut blocks)
        .ok()?;
    let mut rewritten = frame.to_vec();
    let mut position = frame.len().checked_sub(blocks.len())?;
    while let Some([low, middle, high, ..]) = rewritten.get_mut(position..) {
        let stored_size = zstd_stored_size([*low, *middle, *high]);
        if *low & ZSTD_BLOCK_TYPE_MASK == ZSTD_COMPRESSED_BLOCK && stored_size == 0 {
            // A raw block has the type 0.
            *low &= !ZSTD_BLOCK_TYPE_MASK;
        }
        if *low & ZSTD_LAST_BLOCK != 0 {
            break;
        }
        position = position
            .checked_add(ZSTD_BLOCK_HEADER_BYTES)?
            .checked_add(stored_size)?;
    }
    (rewritten != frame).then_some(rewritten)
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_gzip_member_cannot_exceed_the_output_limit() {
        let member = miniz_oxide::deflate::compress_to_vec(b"abc", 1);
        let mut out = vec![0; MAX_OUTPUT_BYTES - 3];
        assert_eq!(inflate(&member, &mut out), Ok(&[][..]));
        assert_eq!(inflate(&member, &mut out), Err(TOO_LARGE));
    }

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
    fn a_damaged_zstd_frame_gives_the_same_result_at_once_and_as_a_stream() {
        use ruzstd::encoding::{CompressionLevel, compress_to_vec};
        let text = String::from_iter((0..300).map(|n| format!("order {},", n * n * 7919)));
        let mut intact = compress_to_vec(text.as_bytes(), CompressionLevel::Fastest);
        // Kafka's frames have no checksum, so much damage goes unnoticed.
        intact[4] &= !4;
        intact.truncate(intact.len() - 4);
        let header = (0..16).flat_map(|at| (0..=255).map(move |bits| (at, bits)));
        let mut accepted = 0;
        for (at, bits) in header.chain((16..intact.len()).map(|at| (at, 1 << (at % 8)))) {
            let mut frame = intact.clone();
            frame[at] ^= bits;
            let [mut at_once, mut streamed] = [(); 2].map(|()| (&frame[..], Vec::new()));
            if decompress_ordinary_zstd_frame(&mut at_once.0, &mut at_once.1).is_some() {
                accepted += 1;
                let status = stream_zstd_frame(&mut streamed.0, &mut streamed.1);
                assert_eq!(status, Ok(()), "byte {at} ^ {bits}");
            }
            assert!(at_once == streamed, "byte {at} ^ {bits}");
        }
        assert!(accepted > 100);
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

    /// These results were observed with lz4-java 1.11.2, the library of Kafka 4.4.0.
    #[test]
    fn an_lz4_match_near_the_end_of_a_block_is_rejected() {
        let first = [&[0xf0, 5][..], &[b'a'; 20], &[1, 0]].concat();
        for (literals, long_match, last_literals, is_accepted) in [
            (0, &[][..], 5, true),
            (0, &[], 4, false),
            (0, &[], 0, false),
            (9, &[], 4, false),
            (10, &[], 4, true),
            (10, &[], 3, false),
            (14, &[], 0, true),
            (0, &[0], 4, true),
            (0, &[0], 3, false),
            (0, &[255, 255, 75], 3, true),
            (0, &[255, 255, 75], 2, false),
        ] {
            for distance in [0, 1, 9] {
                let match_nibble = if long_match.is_empty() { 0 } else { 0x0f };
                let mut block = first.clone();
                block.push(literals << 4 | match_nibble);
                block.extend(vec![b'a'; literals.into()]);
                block.extend([distance, 0]);
                block.extend(long_match);
                block.push(last_literals << 4);
                block.extend(vec![b'z'; last_literals.into()]);
                let out = decompress_lz4_block(&block, 64 << 10);
                assert_eq!(out.is_some(), is_accepted, "{block:x?}");
            }
        }
    }

    #[test]
    fn a_snappy_block_that_claims_more_than_it_can_hold_is_broken() {
        let read = |bytes: &[u8]| decompress_stream(Codec::Snappy, bytes, CodecChecks::NEWEST);
        let claims_256_mib = [0x80, 0x80, 0x80, 0x80, 0x01, 0, b'a'];
        assert_eq!(read(&claims_256_mib).fault, Some("snappy: broken"));

        let zeros = vec![0; 1 << 20];
        let densest = snap::raw::Encoder::new().compress_vec(&zeros).unwrap();
        assert!(read(&densest).bytes == zeros);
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
