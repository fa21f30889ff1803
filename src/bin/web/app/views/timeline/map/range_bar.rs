//! The bar below the tracks that describes the selected range and leads to its messages.

use crate::app::views::{ViewProps, sentence};
use storescope::capsule::describe_read_error;
use storescope::contents::filter::RowCategory;
use storescope::facts;
use storescope::language::{Sentence, keys};
use storescope::protocol::SearchProgress;
use storescope::store::ReadError;
use storescope::view_model::common::broker_terms::broker_specific_text_key;
use storescope::view_model::layout::readout;
use storescope::view_model::navigation::route::{Route, View};
use yew::prelude::*;

/// The numbers of rows in a range, as far as they have been counted.
pub struct RangeCounts {
    pub range: (i64, i64),
    /// One number for each of the first categories in [`readout::COUNTED`].
    rows: Result<Vec<u64>, ReadError>,
}

impl RangeCounts {
    /// Starts counting a range.
    pub fn new(range: (i64, i64)) -> Self {
        Self {
            range,
            rows: Ok(Vec::new()),
        }
    }

    /// Returns the category to count next, or `None` if counting has ended.
    pub fn next(&self) -> Option<RowCategory> {
        readout::COUNTED
            .get(self.rows.as_ref().ok()?.len())
            .copied()
    }

    /// Records the progress of the search for the current category.
    pub fn add(&mut self, progress: Result<SearchProgress, ReadError>) {
        match (progress, &mut self.rows) {
            (Ok(progress), Ok(rows)) if progress.read.next.is_none() => rows.push(progress.rows),
            (Err(error), rows) => *rows = Err(error),
            _ => {}
        }
    }

    /// Returns the kept, truncated and damaged counts as text, each `None` until it is known.
    fn as_attributes(&self) -> [Option<String>; 3] {
        match &self.rows {
            Ok(rows) => std::array::from_fn(|category| rows.get(category).map(u64::to_string)),
            Err(_) => Default::default(),
        }
    }
}

/// Renders the range, its counts and its buttons.
pub fn render_range_bar(view: &ViewProps, range: (i64, i64), counts: Option<&RangeCounts>) -> Html {
    let outcome = &view.loaded.outcome;
    let language = view.language;
    let (from, to) = range;
    let describe = |offset| readout::describe_offset(outcome, offset, language);
    let heading = language.sentence(
        keys::RANGE_HEAD,
        &facts! { from = describe(from), to = describe(to), bytes = to.saturating_sub(from) },
    );
    let [kept, truncated, damaged] = counts.map(RangeCounts::as_attributes).unwrap_or_default();
    html! {
        <div id="range" class="range-bar" data-from={from.to_string()} data-to={to.to_string()}
             data-kept={kept} data-truncated={truncated} data-damaged={damaged}>
            <div aria-live="polite">
                <p>{ sentence::render_sentence(&heading) }</p>
                if view.loaded.has_any_bytes() {
                    <p>{ sentence::render_sentence(&describe_counts(counts, view)) }</p>
                }
            </div>
            { render_range_buttons(view, range) }
        </div>
    }
}

/// Renders the buttons that list the range's messages, zoom to the range, and clear it.
fn render_range_buttons(view: &ViewProps, range: (i64, i64)) -> Html {
    let route = &view.route;
    let button = |id: &'static str, key: &str, target: Route| {
        html! {
            <button {id} class="small" onclick={view.navigate_on_click(target)}>
                { view.broker_specific_text(key) }
            </button>
        }
    };
    let messages_route = view
        .loaded
        .has_view(View::Messages)
        .then(|| route.in_filtered(View::Messages, readout::filter_text(range)));
    html! {
        <>
            { messages_route.map(|target| button("range-messages", keys::RANGE_MESSAGES, target)) }
            { button("range-zoom", keys::RANGE_ZOOM, Route { zoom: Some(range), ..route.clone() }) }
            { button("range-clear", keys::RANGE_CLEAR, Route { range: None, ..route.clone() }) }
        </>
    }
}

/// Says how many rows of the range are kept, truncated and damaged, or that counting continues.
fn describe_counts(counts: Option<&RangeCounts>, view: &ViewProps) -> Sentence {
    let outcome = &view.loaded.outcome;
    let language = view.language;
    match counts.map(|counts| counts.rows.as_deref()) {
        Some(Ok(&[kept, truncated, damaged])) => {
            let key = if outcome.end.is_loaded() {
                broker_specific_text_key(outcome, keys::RANGE_COUNTS, language)
            } else {
                keys::RANGE_UNDECIDED.to_owned()
            };
            let damage = (damaged > 0)
                .then(|| language.sentence(keys::RANGE_DAMAGED, &facts! { n = damaged }));
            let totals = language.sentence(&key, &facts! { kept = kept, truncated = truncated });
            totals.then(damage.unwrap_or_default())
        }
        Some(Err(error)) => Sentence::plain(&describe_read_error(error, language)),
        _ => Sentence::plain(language.text(keys::RANGE_COUNTING)),
    }
}
