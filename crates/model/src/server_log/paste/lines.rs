//! Decodes a stream of bytes, and splits it into lines of limited length.

use storescope_bytes::decode::text::decode_text_file;
use storescope_bytes::store::find::is_zeros;

/// A longer line is passed on in parts.
const MAX_LINE_BYTES: usize = 64 << 10;
/// The number of bytes from which the encoding is detected.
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

#[derive(Clone, Copy)]
enum Encoding {
    /// UTF-8 or GBK, which is decided for each line.
    Bytes,
    /// UTF-16, with the function that reads its byte order.
    Utf16(fn([u8; 2]) -> u16),
}

#[derive(Default)]
pub(super) struct LineSplitter {
    pub is_binary: bool,
    encoding: Option<Encoding>,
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
        let encoding = self.encoding.unwrap_or_else(|| self.detect_encoding(chunk));
        self.encoding = Some(encoding);
        match encoding {
            _ if self.is_binary => {}
            Encoding::Bytes => self.split(chunk, visit),
            Encoding::Utf16(read) => {
                let codes = chunk.as_chunks().0.iter().copied().map(read);
                let text = String::from_utf16_lossy(&Vec::from_iter(codes));
                self.split(text.as_bytes(), visit);
            }
        }
    }

    pub fn finish(&mut self, visit: &mut dyn FnMut(RawLine<'_>)) {
        self.emit(self.line.len(), false, visit);
    }

    fn detect_encoding(&mut self, chunk: &[u8]) -> Encoding {
        let pairs = chunk.as_chunks::<2>().0.iter();
        let sample = pairs.skip_while(|pair| **pair == [0, 0]);
        let sample = Vec::from_iter(sample.take(SAMPLE_BYTES / 2).copied());
        for read in [u16::from_le_bytes, u16::from_be_bytes] {
            let codes = || sample.iter().copied().map(read);
            let ascii = codes().filter(|code| (0x20..0x7f).contains(code)).count();
            if codes().next() == Some(0xfeff) || ascii > sample.len() / 2 {
                return Encoding::Utf16(read);
            }
        }
        let is_control = |byte: u8| byte < b' ' && !b"\t\n\r\x1b".contains(&byte);
        let bytes = sample.as_flattened();
        let neighbours = bytes.iter().zip(bytes.iter().skip(1));
        let runs = neighbours.filter(|(before, byte)| is_control(**byte) && !is_control(**before));
        self.is_binary = runs.count() >= MIN_BINARY_RUNS;
        Encoding::Bytes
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
