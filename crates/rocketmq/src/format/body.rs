//! Decompresses a message body. Producers compress bodies of 4 KiB and more by default.
//!
//! | `sysFlag` bits | meaning |
//! |---|---|
//! | 0 | the body is compressed |
//! | 8 to 10 | 1 is an LZ4 frame, 2 is a Zstandard frame, and 3 or 0 is zlib |
//!
//! Source: `MessageSysFlag#getCompressionType`, `CompressionType#findByValue`.

use super::message;
use std::borrow::Cow;
use std::io::Read;
use storescope_bytes::decode::num::u64_of;

/// The size limit for a decompressed body, so that a small malicious body cannot exhaust memory.
const MAX_BODY_BYTES: usize = 64 << 20;

/// Returns the body as the application sent it, or `None` if it cannot be decompressed.
pub(crate) fn decompress_body(stored: &[u8], sys_flag: i32) -> Option<Cow<'_, [u8]>> {
    if !message::is_compressed(sys_flag) {
        return Some(Cow::Borrowed(stored));
    }
    let body = match (sys_flag >> 8) & 7 {
        0 | 3 => {
            miniz_oxide::inflate::decompress_to_vec_zlib_with_limit(stored, MAX_BODY_BYTES).ok()
        }
        1 => read_with_size_limit(lz4_flex::frame::FrameDecoder::new(stored)),
        2 => read_with_size_limit(ruzstd::decoding::StreamingDecoder::new(stored).ok()?),
        _ => None,
    };
    body.map(Cow::Owned)
}

fn read_with_size_limit(decoder: impl Read) -> Option<Vec<u8>> {
    let mut body = Vec::new();
    decoder
        .take(u64_of(MAX_BODY_BYTES))
        .read_to_end(&mut body)
        .ok()?;
    (body.len() < MAX_BODY_BYTES).then_some(body)
}

#[cfg(test)]
mod tests {
    use super::*;
    use ruzstd::encoding::{CompressionLevel, compress_to_vec};
    use std::io::Write;

    #[test]
    fn each_codec_gives_the_original_body_and_garbage_gives_none() {
        let body = b"order 17, ".repeat(1000);
        let zlib = miniz_oxide::deflate::compress_to_vec_zlib(&body, 5);
        let mut lz4 = lz4_flex::frame::FrameEncoder::new(Vec::new());
        lz4.write_all(&body).unwrap();
        let zstd = compress_to_vec(body.as_slice(), CompressionLevel::Fastest);
        for (flag, stored) in [
            (0, body.clone()),
            (1, zlib.clone()),
            (0x301, zlib),
            (0x101, lz4.finish().unwrap()),
            (0x201, zstd),
        ] {
            assert_eq!(
                decompress_body(&stored, flag).as_deref(),
                Some(&body[..]),
                "{flag:x}"
            );
        }
        for flag in [1, 0x101, 0x201, 0x701] {
            assert_eq!(decompress_body(b"not compressed", flag), None);
        }
    }
}
