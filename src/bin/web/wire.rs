//! Encodes messages for `postMessage` as `{ message, text, files }`. The message is JSON, so that
//! 64-bit numbers have one encoding and the program needs only one decoder. A long text and file
//! handles are attached without encoding.

use crate::js::{error_message, get_property};
use js_sys::{Array, Object, Reflect, Uint8Array};
use serde::{Serialize, de::DeserializeOwned};
use wasm_bindgen::prelude::*;

pub const MESSAGE: &str = "message";
pub const TEXT: &str = "text";
/// The property that holds the attached file handles.
pub const FILES: &str = "files";

/// The attachments of a message.
#[derive(Default)]
pub struct WorkerMessageAttachments<'b> {
    pub text: Option<&'b JsValue>,
    pub files: &'b [JsValue],
}

/// Builds the object to post for a message and its attachments.
pub fn encode_message(
    message: &impl Serialize,
    attachments: WorkerMessageAttachments<'_>,
) -> Result<JsValue, String> {
    let message = serde_json::to_string(message).map_err(|error| error.to_string())?;
    let object = Object::new();
    set_property(&object, MESSAGE, &message.into())?;
    if let Some(text) = attachments.text {
        set_property(&object, TEXT, text)?;
    }
    if !attachments.files.is_empty() {
        set_property(&object, FILES, &attachments.files.iter().collect::<Array>())?;
    }
    Ok(object.into())
}

fn set_property(object: &Object, key: &str, value: &JsValue) -> Result<(), String> {
    Reflect::set(object, &key.into(), value)
        .map(|_| ())
        .map_err(|error| error_message(&error))
}

#[wasm_bindgen]
extern "C" {
    /// The browser's UTF-8 encoder. It replaces `JsValue::as_string`, which copies one character at
    /// a time and is too slow for a recovery result with millions of characters.
    type TextEncoder;
    #[wasm_bindgen(constructor)]
    fn new() -> TextEncoder;
    #[wasm_bindgen(method)]
    fn encode(this: &TextEncoder, text: &JsValue) -> Uint8Array;
}

/// Copies a property that holds a long string.
pub fn string_property(object: &JsValue, key: &str) -> Result<String, String> {
    let text = get_property(object, key).filter(JsValue::is_string);
    let text = text.ok_or_else(|| format!("malformed {key}"))?;
    String::from_utf8(TextEncoder::new().encode(&text).to_vec()).map_err(|error| error.to_string())
}

/// Parses the JSON message of a received object.
pub fn decode_message<M: DeserializeOwned>(data: &JsValue) -> Result<M, String> {
    let message = string_property(data, MESSAGE)?;
    grow_heap(message.len().saturating_mul(64).min(16 << 20));
    serde_json::from_str(&message).map_err(|error| error.to_string())
}

/// Grows the heap in one step before many allocations, by reserving `bytes` and freeing them again;
/// the allocator keeps the freed memory. WebAssembly memory otherwise grows in 64 KiB steps, each
/// of which is a call to the browser.
pub fn grow_heap(bytes: usize) {
    let mut reserved = Vec::<u8>::new();
    // Ignore a failed reservation: `bytes` is only an estimate, and the real allocations may still
    // succeed.
    let _ = reserved.try_reserve(bytes);
    std::hint::black_box(reserved);
}
