//! Helpers for JavaScript values.

use js_sys::Reflect;
use wasm_bindgen::JsValue;

/// Returns a property of a JavaScript object, or `None` if it is undefined.
pub fn get_property(data: &JsValue, key: &str) -> Option<JsValue> {
    Reflect::get(data, &key.into())
        .ok()
        .filter(|value| !value.is_undefined())
}

/// Returns the message of a JavaScript error.
pub fn error_message(error: &JsValue) -> String {
    let message = get_property(error, "message").and_then(|text| text.as_string());
    message
        .or_else(|| error.as_string())
        .unwrap_or_else(|| format!("{error:?}"))
}
