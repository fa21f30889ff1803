//! Writes a download that may be larger than memory. The browser receives it in chunks, which it
//! can move to disk.

use crate::js;
use js_sys::{Array, Uint8Array};
use std::io::{self, Write};
use storescope_bytes::store::find::is_zeros;
use wasm_bindgen::JsValue;
use web_sys::{Blob, FileReaderSync};

/// The size of each chunk but the last.
const CHUNK_BYTES: usize = 8 << 20;

const NO_ROOM: &str = "the browser has no room for this file. Free disk space, leave the private \
                       window, or use the script or the command line";

/// A writer whose output becomes a `Blob`.
#[derive(Default)]
pub struct BlobWriter {
    parts: Array,
    buffer: Vec<u8>,
    /// Stands for every chunk of zeros. Most of a store with default file sizes is preallocated,
    /// and a private window has room for only 2 GiB.
    zeros: Option<Blob>,
    /// False in a WebKit page that was opened from disk, which cannot read its own blobs.
    can_read_back: bool,
}

impl BlobWriter {
    /// Flushes the buffer and joins all chunks into one `Blob`.
    pub fn into_blob(mut self) -> Result<Blob, String> {
        let joined = (self.flush_chunk()).and_then(|()| Blob::new_with_blob_sequence(&self.parts));
        let blob = joined.map_err(|error| js::error_message(&error))?;
        // A browser without room creates the `Blob` all the same, and fails only to read it.
        if self.can_read_back {
            read_last_byte(&blob).map_err(|_| NO_ROOM)?;
        }
        Ok(blob)
    }

    fn flush_chunk(&mut self) -> Result<(), JsValue> {
        let is_blank = self.buffer.len() == CHUNK_BYTES && is_zeros(&self.buffer);
        let chunk = match self.zeros.clone().filter(|_| is_blank) {
            Some(zeros) => zeros,
            None => {
                let bytes = Uint8Array::from(self.buffer.as_slice());
                Blob::new_with_u8_array_sequence(&Array::of1(&bytes))?
            }
        };
        if self.parts.push(&chunk) == 1 {
            self.can_read_back = read_last_byte(&chunk).is_ok();
        }
        if is_blank {
            self.zeros = Some(chunk);
        }
        self.buffer.clear();
        Ok(())
    }
}

fn read_last_byte(blob: &Blob) -> Result<(), JsValue> {
    FileReaderSync::new()?.read_as_array_buffer(&blob.slice_with_i32(-1)?)?;
    Ok(())
}

impl Write for BlobWriter {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let room = CHUNK_BYTES.saturating_sub(self.buffer.len());
        let taken = bytes.get(..room).unwrap_or(bytes);
        self.buffer.extend_from_slice(taken);
        if self.buffer.len() == CHUNK_BYTES {
            self.flush_chunk()
                .map_err(|error| io::Error::other(js::error_message(&error)))?;
        }
        Ok(taken.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
