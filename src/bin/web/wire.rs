//! How a message is put into what `postMessage` takes: `{ message, text, files }`. The message is JSON: one encoding for 64-bit numbers
//! everywhere, and one decoder in the program. A long text and file handles go beside it as they are.

use js_sys::{Array, Object, Reflect, Uint8Array};
use serde::{Serialize, de::DeserializeOwned};
use wasm_bindgen::prelude::*;

pub const MESSAGE: &str = "message";
pub const TEXT: &str = "text";
/// File handles that came with a message.
pub const FILES: &str = "files";

/// What goes beside a message.
#[derive(Default)]
pub struct Beside<'b> {
    pub text: Option<&'b JsValue>,
    pub files: &'b [JsValue],
}

pub fn pack(message: &impl Serialize, beside: Beside<'_>) -> Result<JsValue, String> {
    let message = serde_json::to_string(message).map_err(|error| error.to_string())?;
    let object = Object::new();
    set(&object, MESSAGE, &message.into())?;
    if let Some(text) = beside.text {
        set(&object, TEXT, text)?;
    }
    if !beside.files.is_empty() {
        set(&object, FILES, &beside.files.iter().collect::<Array>())?;
    }
    Ok(object.into())
}

fn set(object: &Object, key: &str, value: &JsValue) -> Result<(), String> {
    Reflect::set(object, &key.into(), value)
        .map(|_| ())
        .map_err(|error| describe(&error))
}

/// A part of a message.
pub fn get(data: &JsValue, key: &str) -> Option<JsValue> {
    Reflect::get(data, &key.into())
        .ok()
        .filter(|value| !value.is_undefined())
}

#[wasm_bindgen]
extern "C" {
    /// `as_string` copies letter by letter, and an outcome may have millions.
    type TextEncoder;
    #[wasm_bindgen(constructor)]
    fn new() -> TextEncoder;
    #[wasm_bindgen(method)]
    fn encode(this: &TextEncoder, text: &JsValue) -> Uint8Array;
}

pub fn unpack<M: DeserializeOwned>(data: &JsValue) -> Result<M, String> {
    let message = get(data, MESSAGE).filter(JsValue::is_string);
    let message = TextEncoder::new()
        .encode(&message.ok_or("a message without words")?)
        .to_vec();
    let message = String::from_utf8(message).map_err(|error| error.to_string())?;
    make_room(message.len().saturating_mul(64).min(16 << 20));
    serde_json::from_str(&message).map_err(|error| error.to_string())
}

/// Before much is built. By itself wasm's memory grows by 64 KiB at a time, each of which costs a call to the browser; what is given back here
/// stays with the allocator.
pub fn make_room(bytes: usize) {
    let mut room = Vec::<u8>::new();
    // Where there is not so much, there may be enough.
    let _ = room.try_reserve(bytes);
    std::hint::black_box(room);
}

/// The browser's own words for what went wrong.
pub fn describe(error: &JsValue) -> String {
    let message = get(error, "message").and_then(|text| text.as_string());
    message
        .or_else(|| error.as_string())
        .unwrap_or_else(|| format!("{error:?}"))
}
