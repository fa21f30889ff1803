//! Shows an HTML report inside the page.
//!
//! A frame would inherit the page's security policy, which forbids the report's `style` element. So
//! the report goes into a shadow root, with its styles in a constructed style sheet.

use crate::js;
use js_sys::{Array, Object, Reflect};
use storescope_language::{Language, keys};
use wasm_bindgen::prelude::*;
use yew::prelude::*;

#[wasm_bindgen]
extern "C" {
    type Host;
    #[wasm_bindgen(method, catch, js_name = attachShadow)]
    fn attach_shadow(this: &Host, options: &Object) -> Result<Root, JsValue>;
    #[wasm_bindgen(method, getter, js_name = shadowRoot)]
    fn shadow_root(this: &Host) -> Option<Root>;

    type Root;
    #[wasm_bindgen(method, setter, js_name = innerHTML)]
    fn set_inner_html(this: &Root, html: &str);
    #[wasm_bindgen(method, setter, js_name = adoptedStyleSheets)]
    fn set_style_sheets(this: &Root, sheets: &Array);

    #[wasm_bindgen(js_name = CSSStyleSheet)]
    type StyleSheet;
    #[wasm_bindgen(constructor, js_class = CSSStyleSheet)]
    fn new() -> StyleSheet;
    #[wasm_bindgen(method, js_name = replaceSync)]
    fn replace(this: &StyleSheet, rules: &str);
}

#[derive(PartialEq, Properties)]
pub struct PreviewProps {
    /// The complete document, in which the library has escaped all text.
    pub report: AttrValue,
    pub language: Language,
}

#[component]
pub fn ReportPreview(PreviewProps { report, language }: &PreviewProps) -> Html {
    let (host, error) = (use_node_ref(), use_state_eq(|| None));
    let (node, set_error) = (host.clone(), error.setter());
    use_effect_with(report.clone(), move |report| {
        let shown = node
            .get()
            .map_or(Ok(()), |host| show(host.unchecked_ref(), report));
        set_error.set(shown.err().map(|error| js::error_message(&error)));
    });
    html! {
        <div class="preview" role="group" tabindex="0" aria-label={language.text(keys::EXPORT_PREVIEW)}>
            if let Some(error) = &*error { <p class="problem-inline" role="alert">{ error }</p> }
            <div id="report-preview" ref={host}></div>
        </div>
    }
}

fn show(host: &Host, report: &str) -> Result<(), JsValue> {
    let part = |tag: &str| {
        let (_, rest) = report.split_once(&format!("<{tag}>"))?;
        Some(rest.rsplit_once(&format!("</{tag}>"))?.0)
    };
    // The report is empty while the worker renders it.
    let (style, body) = part("style")
        .zip(part("body"))
        .or(report.is_empty().then_some(("", "")))
        .ok_or("the report has no body")?;
    let root = match host.shadow_root() {
        Some(root) => root,
        None => {
            let options = Object::new();
            Reflect::set(&options, &"mode".into(), &"open".into())?;
            host.attach_shadow(&options)?
        }
    };
    let sheet = StyleSheet::new();
    sheet.replace(style);
    root.set_style_sheets(&Array::of1(&sheet));
    root.set_inner_html(body);
    Ok(())
}
