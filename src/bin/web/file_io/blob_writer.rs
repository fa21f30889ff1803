//! Writes a download that may be larger than memory. The browser receives it in chunks, which it
//! can move to disk.

use crate::js;
use js_sys::{Array, Uint8Array};
use std::io::{self, Write};
use wasm_bindgen::JsValue;
use web_sys::Blob;

/// The number of buffered bytes at which a chunk is passed to the browser.
const CHUNK_BYTES: usize = 8 << 20;

/// A writer whose output becomes a `Blob`.
#[derive(Default)]
pub struct BlobWriter {
    parts: Array,
    buffer: Vec<u8>,
}

impl BlobWriter {
    /// Flushes the buffer and joins all chunks into one `Blob`.
    pub fn into_blob(mut self) -> Result<Blob, String> {
        self.flush_chunk()
            .map_err(|error| js::error_message(&error))?;
        Blob::new_with_blob_sequence(&self.parts).map_err(|error| js::error_message(&error))
    }

    fn flush_chunk(&mut self) -> Result<(), JsValue> {
        let bytes = Uint8Array::from(self.buffer.as_slice());
        let chunk = Blob::new_with_u8_array_sequence(&Array::of1(&bytes))?;
        self.parts.push(&chunk);
        self.buffer.clear();
        Ok(())
    }
}

impl Write for BlobWriter {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.buffer.extend_from_slice(bytes);
        if self.buffer.len() >= CHUNK_BYTES {
            self.flush_chunk()
                .map_err(|error| io::Error::other(js::error_message(&error)))?;
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
