//! The SVG fill patterns of the diagrams, and the legend that explains them.

use super::svg;
use storescope_language::{Language, keys};
use storescope_view::Tone;
use storescope_view::diagram::Diagram;
use storescope_view::diagram::paint::{self, Paint};
use yew::prelude::*;

/// Returns the SVG `fill` value for a tone, which is a colour with a meaning such as "verified" or
/// "lost".
pub fn fill_for_tone(tone: Tone) -> String {
    Paint::from_tone(tone).fill()
}

/// Renders the SVG definitions of the fill patterns, which all diagrams of the page share.
pub fn render_pattern_defs() -> Html {
    html! {
        <svg class="patterns" width="0" height="0" aria-hidden="true">
            { svg::render_static_element(&paint::fill_pattern_definitions()) }
        </svg>
    }
}

/// Renders a legend with one entry for each fill style and frame of `diagram`.
pub fn render_diagram_legend(diagram: Option<&Diagram>, language: Language) -> Html {
    let paints = diagram.map(Diagram::fills_needing_legend);
    let expiry = html! {
        if diagram.is_some_and(Diagram::shows_expiry) {
            <li>
                <svg width="12" height="12" aria-hidden="true">
                    <rect class="expires" x="1" y="1" width="10" height="10" />
                </svg>
                { language.text(keys::LEGEND_EXPIRES) }
            </li>
        }
    };
    let rows = paints.into_iter().flatten();
    render_legend_entries(
        rows.map(|paint| (paint, paint.legend_text_key())),
        expiry,
        language,
    )
}

/// Renders a legend with custom labels, given as text keys.
pub fn render_custom_legend(rows: &[(Tone, &'static str)], language: Language) -> Html {
    render_legend_entries(
        rows.iter()
            .map(|(tone, key)| (Paint::from_tone(*tone), *key)),
        Html::default(),
        language,
    )
}

fn render_legend_entries(
    rows: impl Iterator<Item = (Paint, &'static str)>,
    last: Html,
    language: Language,
) -> Html {
    html! {
        <ul class="legend">
            { for rows.map(|(paint, key)| html! {
                <li>
                    <svg width="12" height="12" aria-hidden="true">
                        <rect width="12" height="12" rx="2" fill={paint.fill()} />
                    </svg>
                    { language.text(key) }
                </li>
            }) }
            { last }
        </ul>
    }
}
