//! Saves a picture of the tracks as a download.

use crate::app::views::widgets::download::{download_text, download_url};
use crate::js;
use js_sys::{Promise, encode_uri_component};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

/// A PNG has this many pixels for each one of the page, so that it stays sharp on a slide.
const PNG_SCALE: u32 = 2;

#[derive(Clone, Copy, PartialEq)]
pub enum PictureFormat {
    Png,
    Svg,
}

#[wasm_bindgen]
extern "C" {
    type Image;
    #[wasm_bindgen(constructor)]
    fn new() -> Image;
    #[wasm_bindgen(method, setter)]
    fn set_src(this: &Image, url: &str);
    #[wasm_bindgen(method)]
    fn decode(this: &Image) -> Promise;
    #[wasm_bindgen(method, getter, js_name = naturalWidth)]
    fn natural_width(this: &Image) -> u32;
    #[wasm_bindgen(method, getter, js_name = naturalHeight)]
    fn natural_height(this: &Image) -> u32;

    type Canvas;
    #[wasm_bindgen(method, catch, js_name = getContext)]
    fn context(this: &Canvas, kind: &str) -> Result<Option<Context>, JsValue>;
    #[wasm_bindgen(method, catch, js_name = toDataURL)]
    fn to_png_url(this: &Canvas) -> Result<String, JsValue>;

    type Context;
    #[wasm_bindgen(method, catch, js_name = drawImage)]
    fn draw(
        this: &Context,
        image: &Image,
        x: u32,
        y: u32,
        width: u32,
        height: u32,
    ) -> Result<(), JsValue>;
}

/// Downloads an SVG file as it is, or as a PNG file. `stem` is fixed, so that the name reveals
/// nothing about the store.
pub async fn save(svg: String, format: PictureFormat, stem: &'static str) -> Result<(), String> {
    let saved = match format {
        PictureFormat::Svg => download_text(&svg, &format!("{stem}.svg")),
        PictureFormat::Png => {
            let url = png_url(&svg).await;
            url.and_then(|url| download_url(&url, &format!("{stem}.png")))
        }
    };
    saved.map_err(|error| js::error_message(&error))
}

async fn png_url(svg: &str) -> Result<String, JsValue> {
    let image = Image::new();
    // The page's content security policy allows images from `data:` URLs, but not from blobs.
    image.set_src(&format!("data:image/svg+xml,{}", encode_uri_component(svg)));
    JsFuture::from(image.decode()).await?;
    let [width, height] = [image.natural_width(), image.natural_height()].map(|it| it * PNG_SCALE);
    let canvas = gloo::utils::document().create_element("canvas")?;
    canvas.set_attribute("width", &width.to_string())?;
    canvas.set_attribute("height", &height.to_string())?;
    let canvas: Canvas = canvas.unchecked_into();
    let context = canvas.context("2d")?.ok_or("the browser has no canvas")?;
    context.draw(&image, 0, 0, width, height)?;
    canvas.to_png_url()
}
