//! A form with four fields for the report author's own notes.

use storescope_language::{Language, keys};
use storescope_view::report::consequences::AuthorNotes;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// An accessor for one field of [`AuthorNotes`].
type FieldAccessor = fn(&mut AuthorNotes) -> &mut String;

const FIELDS: [(&str, FieldAccessor); 4] = [
    (keys::REPORT_WORDS_SUMMARY, |notes| &mut notes.summary),
    (keys::REPORT_WORDS_IMPACT, |notes| &mut notes.impact),
    (keys::REPORT_WORDS_TIMELINE, |notes| &mut notes.timeline),
    (keys::REPORT_WORDS_NEXT, |notes| &mut notes.next),
];

/// Renders the form and writes each edit to the state handle.
pub fn render_author_notes(notes: &UseStateHandle<AuthorNotes>, language: Language) -> Html {
    let field = |(key, of): (&'static str, FieldAccessor)| {
        let text = of(&mut (**notes).clone()).clone();
        let notes = notes.clone();
        let oninput = move |event: InputEvent| {
            let mut next = (*notes).clone();
            // A textarea has the same `value` property as an input.
            *of(&mut next) = event.target_unchecked_into::<HtmlInputElement>().value();
            notes.set(next);
        };
        html! {
            <label>
                { language.text(key) }
                <textarea id={key.replace('.', "-")} rows="2" value={text} {oninput} />
            </label>
        }
    };
    html! { <div id="authors-words">{ for FIELDS.into_iter().map(field) }</div> }
}
