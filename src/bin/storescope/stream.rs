//! Reads an archive from standard input or a pipe:
//! `kubectl exec POD -- tar c /data | storescope recover -`.

use crate::paths::is_stream;
use crate::terminal::queue_note;
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use base64::read::DecoderReader;
use std::fs::File;
use std::io::{self, IsTerminal, Read};
use std::path::Path;
use storescope_bytes::store::Store;
use storescope_bytes::store::archive::{self, ArchiveFormat};

/// An archive is looked for in this many bytes at the beginning of a stream.
const HEAD_BYTES: u64 = 8 << 10;
/// This many base64 digits hold a tar header, which is the longest signature.
const SIGNATURE_DIGITS: usize = 684;
/// Encoders wrap their lines at 64 or 76 digits.
const MIN_BASE64_LINE: usize = 64;

/// Reads the archive from a stream. Returns `None` if `path` is not a stream.
pub fn read_archive_from_stream(path: &Path) -> Option<io::Result<Store>> {
    is_stream(path).then(|| {
        if path != Path::new("-") {
            return open_wrapped("pipe", File::open(path)?);
        }
        if io::stdin().is_terminal() {
            let why = "standard input is a terminal; pipe an archive into it, or give a path";
            return Err(io::Error::other(why));
        }
        open_wrapped("standard input", io::stdin().lock())
    })
}

/// Reads an archive that may be in base64, and may follow messages of `kubectl`, `ssh` or `tar`.
fn open_wrapped(name: &str, mut stream: impl Read) -> io::Result<Store> {
    let mut head = Vec::new();
    stream.by_ref().take(HEAD_BYTES).read_to_end(&mut head)?;
    let mut rest = head.as_slice();
    for line in head.split_inclusive(|byte| *byte == b'\n') {
        let is_plain = is_archive(rest.to_vec())?;
        if is_plain || is_base64_archive(rest)? {
            if rest.len() < head.len() {
                queue_note(&format!("{name}: skipped the text before the archive"));
            }
            let bytes = rest.chain(stream);
            if is_plain {
                return archive::open_stream(name, bytes);
            }
            let decoded = DecoderReader::new(WithoutWhitespace(bytes), &BASE64_STANDARD);
            return archive::open_stream(name, decoded);
        }
        // Binary data or base64 is a damaged archive, whose beginning must not be skipped.
        let is_digits =
            line.len() >= MIN_BASE64_LINE && BASE64_STANDARD.decode(line.trim_ascii()).is_ok();
        if is_digits || line.contains(&0) || str::from_utf8(line).is_err() {
            break;
        }
        rest = rest.get(line.len()..).unwrap_or_default();
    }
    archive::open_stream(name, head.as_slice().chain(stream))
}

fn is_archive(head: Vec<u8>) -> io::Result<bool> {
    let format = ArchiveFormat::by_content(&head).map_err(io::Error::other)?;
    Ok(format.is_some())
}

fn is_base64_archive(head: &[u8]) -> io::Result<bool> {
    let digits = head
        .iter()
        .copied()
        .filter(|byte| !byte.is_ascii_whitespace());
    match BASE64_STANDARD.decode(Vec::from_iter(digits.take(SIGNATURE_DIGITS))) {
        Ok(decoded) => is_archive(decoded),
        Err(_) => Ok(false),
    }
}

/// Removes the line breaks of base64 text.
struct WithoutWhitespace<R>(R);

impl<R: Read> Read for WithoutWhitespace<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        loop {
            let count = self.0.read(buffer)?;
            let mut kept = Vec::from_iter(buffer.iter().copied().take(count));
            kept.retain(|byte| !byte.is_ascii_whitespace());
            if count == 0 || !kept.is_empty() {
                return kept.as_slice().read(buffer);
            }
        }
    }
}
