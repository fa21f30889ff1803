//! Writes to the clipboard, and finds the text to copy under the pointer or the keyboard focus.
//! That text is a number without separators, or a row with tabs between its cells.

use storescope_language::{Language, keys};
use storescope_view::browse::byte_rows;
use wasm_bindgen::JsCast;
use web_sys::{Document, Element, HtmlElement};
use yew::prelude::*;

/// Renders the buttons that copy bytes as hex and as a Java literal.
pub fn render_copy_buttons(bytes: &[u8], copy: &Callback<String>, language: Language) -> Html {
    let button = |id: &'static str, name: &'static str, key: &'static str, text: String| {
        let label = language.text(key);
        let onclick = copy.reform(move |_: MouseEvent| text.clone());
        html! {
            <button {id} class="turn copy" title={label} aria-label={label} {onclick}>
                { name }
            </button>
        }
    };
    html! {
        <>
            { button("copy-hex", "hex", keys::BYTES_COPY_HEX, byte_rows::hex(bytes)) }
            { button("copy-java", "Java", keys::BYTES_COPY_JAVA, byte_rows::java_array_literal(bytes)) }
        </>
    }
}

/// Returns what to copy from the hovered or focused element: the unformatted value behind a
/// displayed number, or else its text.
pub fn value_to_copy() -> Option<String> {
    let element = hovered_or_focused_element()?;
    let exact = element
        .closest("[data-copy], [data-value]")
        .ok()
        .flatten()
        .and_then(|holder| {
            let copy = holder.get_attribute("data-copy");
            copy.or_else(|| holder.get_attribute("data-value"))
        });
    let text = exact.or_else(|| element_text(&element))?;
    Some(strip_digit_separators_and_newlines(&text)).filter(|text| !text.is_empty())
}

/// Returns the table or list row under the pointer or the keyboard focus, with tabs between its
/// cells.
pub fn row_to_copy() -> Option<String> {
    let element = hovered_or_focused_element()?;
    let row = element.closest("tr, li, [role=row]").ok().flatten()?;
    let cells = row
        .query_selector_all("th, td, [role=cell], [role=gridcell]")
        .ok()?;
    let cells: Vec<String> = (0..cells.length())
        .filter_map(|at| cells.get(at)?.dyn_into::<Element>().ok())
        .filter_map(|cell| element_text(&cell))
        .map(|text| strip_digit_separators_and_newlines(&text))
        .collect();
    let text = if cells.is_empty() {
        strip_digit_separators_and_newlines(&element_text(&row)?)
    } else {
        cells.join("\t")
    };
    Some(text).filter(|text| !text.is_empty())
}

fn document() -> Option<Document> {
    web_sys::window()?.document()
}

/// Returns the innermost element under the pointer, or the focused element if the pointer is only
/// over a layout container.
fn hovered_or_focused_element() -> Option<Element> {
    let document = document()?;
    let focused = document
        .active_element()
        .filter(|element| element.matches(":focus-visible").unwrap_or(false))
        .filter(|element| element.tag_name() != "BODY");
    let hovered = document.query_selector_all(":hover").ok().and_then(|all| {
        let last = all.length().checked_sub(1)?;
        all.get(last)?.dyn_into::<Element>().ok()
    });
    let hovered = hovered.filter(|element| {
        let is_frame = element.matches("html, body, #app, .app, main, section, .center, .side");
        !is_frame.unwrap_or(true)
    });
    hovered.or(focused)
}

/// Returns an element's visible text, or its tooltip if that holds the exact value of a rounded or
/// drawn number.
fn element_text(element: &Element) -> Option<String> {
    let title = element.get_attribute("title");
    let is_number = |title: &String| title.starts_with(|letter: char| letter.is_ascii_digit());
    if let Some(exact) = title.filter(is_number) {
        return Some(exact);
    }
    match element.dyn_ref::<HtmlElement>() {
        Some(element) => Some(element.inner_text()),
        None => element.text_content(),
    }
}

/// Removes digit group separators and joins the lines.
fn strip_digit_separators_and_newlines(text: &str) -> String {
    let letters: Vec<char> = text.trim().chars().collect();
    let is_digit = |at: Option<usize>| {
        let letter = at.and_then(|at| letters.get(at));
        letter.is_some_and(char::is_ascii_digit)
    };
    let mut plain = String::new();
    for (at, letter) in letters.iter().enumerate() {
        let is_group = matches!(letter, '\u{202f}' | '\u{a0}')
            && is_digit(at.checked_sub(1))
            && is_digit(Some(at + 1));
        match letter {
            _ if is_group => {}
            '\n' | '\u{a0}' | '\u{202f}' => plain.push(' '),
            letter => plain.push(*letter),
        }
    }
    plain
}

/// Copies text to the clipboard. Returns false if the browser denies access.
pub async fn copy_to_clipboard(text: &str) -> bool {
    let Some(window) = web_sys::window() else {
        return false;
    };
    let clipboard = window.navigator().clipboard();
    if clipboard.is_undefined() {
        return copy_by_selection(text).unwrap_or(false);
    }
    wasm_bindgen_futures::JsFuture::from(clipboard.write_text(text))
        .await
        .is_ok()
}

/// Copies text by selecting it in a temporary text area. This is the fallback for a page served
/// over plain HTTP, which has no Clipboard API.
fn copy_by_selection(text: &str) -> Option<bool> {
    let document: web_sys::HtmlDocument = web_sys::window()?.document()?.unchecked_into();
    let focused = document.active_element();
    let area: web_sys::HtmlTextAreaElement =
        document.create_element("textarea").ok()?.unchecked_into();
    area.set_class_name("visually-hidden");
    area.set_value(text);
    document.body()?.append_child(&area).ok()?;
    area.select();
    let is_copied = document.exec_command("copy").ok();
    area.remove();
    if let Some(focused) = focused {
        let _ = focused.unchecked_into::<web_sys::HtmlElement>().focus();
    }
    is_copied
}
