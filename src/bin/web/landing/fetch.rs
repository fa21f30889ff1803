//! Fetches the application's own files on demand.

use crate::js;
use storescope_language::{Language, fetched};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{Response, Window};

/// Fetches the localized texts that are not compiled in, unless they are already loaded. These are
/// all the Chinese texts, or the English texts that describe stores.
pub async fn load_localized_texts(language: Language) -> Result<(), String> {
    if fetched::is_loaded(language) {
        return Ok(());
    }
    let texts = fetch_text(match language {
        Language::English => "en.json",
        Language::Chinese => "zh.json",
    });
    fetched::load_json_for_page(language, &texts.await?)
}

/// Fetches one of the application's files as text.
pub async fn fetch_text(file: &str) -> Result<String, String> {
    let text = fetch_asset(file).await?.text();
    let text = await_promise(text.map_err(|error| js::error_message(&error))?).await?;
    Ok(text.as_string().unwrap_or_default())
}

/// Returns the URL of one of the application's files. In the single-file build, `static/boot.js`
/// provides the URLs.
pub fn asset_url(file: &str) -> String {
    let parts = js::get_property(&js_sys::global(), "parts");
    let inside = parts.and_then(|parts| js::get_property(&parts, file)?.as_string());
    inside.unwrap_or_else(|| format!("./{file}"))
}

/// Fetches one of the application's files. An HTTP error status is an error.
pub async fn fetch_asset(file: &str) -> Result<Response, String> {
    await_ok_response(window()?.fetch_with_str(&asset_url(file)), file).await
}

/// Returns the global `window` object.
pub fn window() -> Result<Window, String> {
    web_sys::window().ok_or_else(|| "there is no window".to_owned())
}

/// Awaits a fetch of `file`, and converts an HTTP error status into an error.
pub async fn await_ok_response(pending: js_sys::Promise, file: &str) -> Result<Response, String> {
    let response: Response = await_promise(pending).await?.unchecked_into();
    if !response.ok() {
        return Err(format!(
            "{file}: {} {}",
            response.status(),
            response.status_text()
        ));
    }
    Ok(response)
}

/// Awaits a JavaScript promise and converts a rejection into its message.
pub async fn await_promise(promise: impl Into<js_sys::Promise>) -> Result<JsValue, String> {
    JsFuture::from(promise.into())
        .await
        .map_err(|error| js::error_message(&error))
}
