//! Decodes text files that users supply: UTF-8 with or without a byte order mark, UTF-16 from
//! PowerShell, or GBK from a Chinese Windows.
//!
//! Files that a broker reads itself are not decoded here, because the broker does not accept these
//! forms.

use super::charset;
use encoding_rs::{Encoding, GB18030, UTF_8};
use std::borrow::Cow;

/// Decodes a file. Without a byte order mark, each line is UTF-8 if it can be, and GBK otherwise.
pub fn decode_text_file(bytes: &[u8]) -> String {
    let (encoding, mark_len) = encoding_of(bytes);
    decode_as(encoding, bytes.get(mark_len..).unwrap_or_default())
}

/// Decodes the end of a file that starts with `head`. For UTF-16, `tail` must start at an even
/// offset.
pub fn decode_text_file_tail(head: &[u8], tail: &[u8]) -> String {
    let text = decode_as(encoding_of(head).0, tail);
    text.strip_prefix('\u{feff}')
        .map(str::to_owned)
        .unwrap_or(text)
}

/// Returns true if a file begins with a byte order mark of UTF-16, as PowerShell writes it.
pub fn is_utf16(head: &[u8]) -> bool {
    encoding_of(head).0 != UTF_8
}

fn encoding_of(head: &[u8]) -> (&'static Encoding, usize) {
    Encoding::for_bom(head).unwrap_or((UTF_8, 0))
}

fn decode_as(encoding: &'static Encoding, bytes: &[u8]) -> String {
    if encoding != UTF_8 {
        return charset::decode_lossy(encoding, bytes);
    }
    if let Ok(text) = str::from_utf8(bytes) {
        return text.to_owned();
    }
    let lines = bytes.split_inclusive(|byte| *byte == b'\n');
    let decoded =
        lines.map(|line| utf8_or_gbk(line).unwrap_or_else(|| String::from_utf8_lossy(line)));
    decoded.collect()
}

fn utf8_or_gbk(bytes: &[u8]) -> Option<Cow<'_, str>> {
    let utf8 = str::from_utf8(bytes).ok().map(Cow::from);
    utf8.or_else(|| charset::decode_strict(GB18030, bytes).map(Cow::from))
}

/// Decodes a path in an archive. Bytes of an unknown encoding become `%xx`, so that different names
/// stay different.
pub(crate) fn decode_path(bytes: &[u8]) -> String {
    utf8_or_gbk(bytes).map_or_else(
        || percent_encoding::percent_encode(bytes, percent_encoding::CONTROLS).to_string(),
        Cow::into_owned,
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_common_encoding_gives_the_same_text() {
        let text = "title = \"半条消息\"\r\n";
        let marked = format!("\u{feff}{text}");
        let utf16 = |order: fn(u16) -> [u8; 2]| marked.encode_utf16().flat_map(order).collect();
        let forms: [Vec<u8>; 5] = [
            text.into(),
            marked.clone().into(),
            utf16(u16::to_le_bytes),
            utf16(u16::to_be_bytes),
            GB18030.encode(text).0.into(),
        ];
        for bytes in forms {
            assert_eq!(decode_text_file(&bytes), text);
            assert_eq!(decode_text_file_tail(&bytes, &bytes), text);
        }
    }

    #[test]
    fn paths_in_an_unknown_encoding_stay_different() {
        assert_eq!(decode_path(b"\xd6\xf7/a"), "主/a");
        assert_eq!(
            [b"\xe9/a", b"\xe8/a"].map(|name| decode_path(name)),
            ["%E9/a", "%E8/a"]
        );
    }
}
