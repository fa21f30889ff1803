//! Converts text from other encodings to UTF-8. A byte order mark is kept as a character.
//!
//! The page uses the browser's decoder, which implements the same standard as `encoding_rs`. The
//! crate's decoder would add the tables of every East Asian encoding to the download.

pub(super) use platform::{decode_lossy, decode_strict};

#[cfg(not(all(target_arch = "wasm32", feature = "web")))]
mod platform {
    use encoding_rs::Encoding;

    /// Replaces malformed sequences with U+FFFD.
    pub fn decode_lossy(encoding: &'static Encoding, bytes: &[u8]) -> String {
        encoding.decode_without_bom_handling(bytes).0.into_owned()
    }

    /// Returns `None` if a sequence is malformed.
    pub fn decode_strict(encoding: &'static Encoding, bytes: &[u8]) -> Option<String> {
        let text = encoding.decode_without_bom_handling_and_without_replacement(bytes)?;
        Some(text.into_owned())
    }
}

#[cfg(all(target_arch = "wasm32", feature = "web"))]
mod platform {
    use encoding_rs::Encoding;
    use wasm_bindgen::prelude::*;

    #[wasm_bindgen]
    extern "C" {
        type Options;
        #[wasm_bindgen(method, setter)]
        fn set_fatal(this: &Options, fatal: bool);
        #[wasm_bindgen(method, setter = ignoreBOM)]
        fn set_ignore_bom(this: &Options, ignore: bool);

        type TextDecoder;
        #[wasm_bindgen(constructor)]
        fn new(label: &str, options: &Options) -> TextDecoder;
        #[wasm_bindgen(method)]
        fn decode(this: &TextDecoder, bytes: &[u8]) -> String;
        #[wasm_bindgen(method, catch, js_name = decode)]
        fn try_decode(this: &TextDecoder, bytes: &[u8]) -> Result<String, JsValue>;
    }

    fn decoder(encoding: &'static Encoding, fatal: bool) -> TextDecoder {
        let options: Options = js_sys::Object::new().unchecked_into();
        options.set_fatal(fatal);
        options.set_ignore_bom(true);
        TextDecoder::new(encoding.name(), &options)
    }

    /// Replaces malformed sequences with U+FFFD.
    pub fn decode_lossy(encoding: &'static Encoding, bytes: &[u8]) -> String {
        decoder(encoding, false).decode(bytes)
    }

    /// Returns `None` if a sequence is malformed, which the browser reports by throwing.
    pub fn decode_strict(encoding: &'static Encoding, bytes: &[u8]) -> Option<String> {
        decoder(encoding, true).try_decode(bytes).ok()
    }
}
