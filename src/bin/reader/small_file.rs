//! A small file of a large folder, which came with its bytes: `static/folder.js` has read it.

use crate::wire;
use js_sys::Uint8Array;
use storescope::store::{ReadAt, ReadError};
use wasm_bindgen::{JsCast, JsValue};

pub struct SmallFile {
    bytes: Vec<u8>,
    modified: i64,
}

impl SmallFile {
    /// None of a `Blob`.
    pub fn of(handle: &JsValue) -> Option<Self> {
        let bytes: Uint8Array = wire::get(handle, "bytes")?.dyn_into().ok()?;
        Some(Self {
            bytes: bytes.to_vec(),
            modified: wire::get(handle, "lastModified")?.as_f64()? as i64,
        })
    }
}

impl ReadAt for SmallFile {
    fn size(&self) -> u64 {
        self.bytes.size()
    }

    fn modified(&self) -> Option<i64> {
        Some(self.modified)
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        self.bytes.read_exact_at(offset, buf)
    }
}
