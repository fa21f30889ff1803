//! Decodes text files that users supply: UTF-8 with or without a byte order mark, UTF-16 from
//! PowerShell, or GBK from a Chinese Windows.
//!
//! Files that a broker reads itself are not decoded here, because the broker does not accept these
//! forms.

use encoding_rs::{Encoding, GB18030, UTF_8};
use std::borrow::Cow;

/// Decodes a file. Without a byte order mark, each line is UTF-8 if it can be, and GBK otherwise.
pub fn decode_text_file(bytes: &[u8]) -> String {
    decode_text_file_part(bytes, bytes)
}

/// Decodes a part of a file that starts with `head`. For UTF-16, `part` must start at an even
/// offset.
pub fn decode_text_file_part(head: &[u8], part: &[u8]) -> String {
    let text = match utf16_of(head) {
        Some(encoding) => encoding.decode_without_bom_handling(part).0.into_owned(),
        // One torn character in a log must not change how its other lines are read.
        None => part
            .split_inclusive(|byte| *byte == b'\n')
            .map(|line| utf8_or_gbk(line).unwrap_or_else(|| String::from_utf8_lossy(line)))
            .collect(),
    };
    match text.strip_prefix('\u{feff}') {
        Some(rest) => rest.to_owned(),
        None => text,
    }
}

/// Returns true if a file begins with a byte order mark of UTF-16, as PowerShell writes it.
pub fn is_utf16(head: &[u8]) -> bool {
    utf16_of(head).is_some()
}

/// Returns true if a file looks like UTF-16 without a byte order mark. Such a file is not decoded,
/// so this only chooses the error.
pub fn is_unmarked_utf16(head: &[u8]) -> bool {
    let units = head.as_chunks::<2>().0.iter().take(256);
    let is_ascii = |unit: &&[u8; 2]| matches!(unit, [b' '..=b'~', 0] | [0, b' '..=b'~']);
    !is_utf16(head) && units.clone().filter(is_ascii).count() > units.len() / 2
}

fn utf16_of(head: &[u8]) -> Option<&'static Encoding> {
    let (encoding, _) = Encoding::for_bom(head)?;
    (encoding != UTF_8).then_some(encoding)
}

fn utf8_or_gbk(bytes: &[u8]) -> Option<Cow<'_, str>> {
    let utf8 = str::from_utf8(bytes).ok().map(Cow::from);
    utf8.or_else(|| GB18030.decode_without_bom_handling_and_without_replacement(bytes))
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
            assert!(!is_unmarked_utf16(&bytes));
        }
    }

    #[test]
    fn a_part_that_begins_inside_a_character_keeps_its_other_lines() {
        let file = "数据\n/数据/commitlog\n".as_bytes();
        assert!(decode_text_file_part(file, &file[1..]).ends_with("\n/数据/commitlog\n"));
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
