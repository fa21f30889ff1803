//! Decodes a stream of bytes, and splits it into lines of limited length.

use storescope_bytes::decode::text::{self, decode_text_file};
use storescope_bytes::store::find::is_zeros;

/// A longer line is passed on in parts.
const MAX_LINE_BYTES: usize = 64 << 10;
/// The number of bytes that show whether a file is text.
const SAMPLE_BYTES: usize = 512;
/// A sample with this many runs of control characters is not text.
const MIN_BINARY_RUNS: usize = 6;

pub(super) struct RawLine<'t> {
    pub text: &'t str,
    /// The line's number, from 1.
    pub number: u64,
    /// True if the rest of the line follows.
    pub is_partial: bool,
}

/// What the beginning of a file shows it to be.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum FileKind {
    /// UTF-8 or GBK, which is decided for each line.
    Text,
    /// UTF-16, with its byte order mark.
    Utf16([u8; 2]),
    /// UTF-16 without a byte order mark, which is not read.
    UnmarkedUtf16,
    Binary,
}

impl FileKind {
    fn of(head: &[u8]) -> Self {
        if let Some(mark) = head.first_chunk().filter(|_| text::is_utf16(head)) {
            return Self::Utf16(*mark);
        }
        let pairs = head.as_chunks::<2>().0.iter();
        let sample = pairs.skip_while(|pair| **pair == [0, 0]);
        let sample: Vec<u8> = sample.flatten().take(SAMPLE_BYTES).copied().collect();
        if text::is_unmarked_utf16(&sample) {
            return Self::UnmarkedUtf16;
        }
        let is_control = |byte: u8| byte < b' ' && !b"\t\n\r\x1b".contains(&byte);
        let neighbours = sample.iter().zip(sample.iter().skip(1));
        let runs = neighbours.filter(|(before, byte)| is_control(**byte) && !is_control(**before));
        if runs.count() >= MIN_BINARY_RUNS {
            Self::Binary
        } else {
            Self::Text
        }
    }
}

#[derive(Default)]
pub(super) struct LineSplitter {
    /// `None` until a chunk has more than zeros.
    pub kind: Option<FileKind>,
    line: Vec<u8>,
    finished_lines: u64,
    is_after_return: bool,
}

impl LineSplitter {
    pub fn push(&mut self, chunk: &[u8], visit: &mut dyn FnMut(RawLine<'_>)) {
        // A power failure or a log rotation leaves long runs of zeros in a log.
        if is_zeros(chunk) {
            return;
        }
        match *self.kind.get_or_insert_with(|| FileKind::of(chunk)) {
            FileKind::Text => self.split(chunk, visit),
            FileKind::Utf16(mark) => {
                self.split(text::decode_text_file_part(&mark, chunk).as_bytes(), visit);
            }
            FileKind::UnmarkedUtf16 | FileKind::Binary => {}
        }
    }

    pub fn finish(&mut self, visit: &mut dyn FnMut(RawLine<'_>)) {
        self.emit(self.line.len(), false, visit);
    }

    fn split(&mut self, mut bytes: &[u8], visit: &mut dyn FnMut(RawLine<'_>)) {
        while let Some(end) = memchr::memchr3(b'\n', b'\r', 0, bytes)
            && let Some((text, [separator, rest @ ..])) = bytes.split_at_checked(end)
        {
            self.append(text, visit);
            self.finish(visit);
            let completes_crlf = *separator == b'\n' && self.is_after_return && text.is_empty();
            if *separator != 0 && !completes_crlf {
                self.finished_lines = self.finished_lines.saturating_add(1);
            }
            self.is_after_return = *separator == b'\r';
            let zeros = rest.iter().take_while(|byte| **byte == 0).count();
            bytes = rest.get(zeros..).unwrap_or_default();
        }
        self.is_after_return &= bytes.is_empty();
        self.append(bytes, visit);
    }

    fn append(&mut self, bytes: &[u8], visit: &mut dyn FnMut(RawLine<'_>)) {
        for part in bytes.chunks(MAX_LINE_BYTES) {
            self.line.extend_from_slice(part);
            if self.line.len() > MAX_LINE_BYTES {
                let last_space = memchr::memrchr(b' ', &self.line);
                let end = last_space.filter(|space| *space > MAX_LINE_BYTES / 2);
                self.emit(end.unwrap_or(self.line.len()), true, visit);
            }
        }
    }

    /// Passes on the first `len` bytes of the current line.
    fn emit(&mut self, len: usize, is_partial: bool, visit: &mut dyn FnMut(RawLine<'_>)) {
        if let Some(bytes) = self.line.get(..len).filter(|bytes| !bytes.is_empty()) {
            visit(RawLine {
                text: &decode_text_file(bytes),
                number: self.finished_lines.saturating_add(1),
                is_partial,
            });
            self.line.drain(..len);
        }
    }
}
