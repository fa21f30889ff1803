//! The list of problems, each with its cost as it is and after the steps.

use crate::app::views::sentence;
use storescope_language::{Language, keys};
use storescope_model::facts;
use storescope_view::Tone;
use storescope_view::navigation::route::StoreState;
use storescope_view::summary::{CostLabels, ListedCause};
use yew::prelude::*;

/// A longer list is folded after this many problems, so that the first step stays in view. The
/// serious ones are shown before any other.
const FIRST_PROBLEMS: usize = 3;

#[derive(PartialEq, Properties)]
pub struct ProblemsProps {
    pub causes: Vec<ListedCause>,
    #[prop_or_default]
    pub other_costs: Option<CostLabels>,
    pub language: Language,
    /// True if the simulated startup lies in the past.
    #[prop_or_default]
    pub is_past: bool,
    pub selected: Option<usize>,
    /// What the selected problem opens to show.
    #[prop_or_default]
    pub details: Option<Html>,
    pub on_select: Callback<usize>,
}

/// Shows the list, or nothing if the startup costs nothing. The selected problem is described in
/// full.
#[component]
pub fn Problems(props: &ProblemsProps) -> Html {
    let is_unfolded = use_state(|| false);
    if props.causes.is_empty() && props.other_costs.is_none() {
        return html! {};
    }
    let text = |key| props.language.text(key);
    let more = props.causes.len().saturating_sub(FIRST_PROBLEMS);
    let is_folded = more > 0 && !*is_unfolded;
    let (serious, others): (Vec<_>, _) = (1..)
        .zip(&props.causes)
        .partition(|(_, it)| it.costs.tone == Tone::Lost);
    let first = serious.into_iter().chain(others).take(FIRST_PROBLEMS);
    let first: Vec<_> = first.map(|(number, _)| number).collect();
    let is_listed =
        |number| !is_folded || first.contains(&number) || props.selected == Some(number);
    let rows = (1..).zip(&props.causes);
    let rows = rows.filter(|(number, _)| is_listed(*number));
    let toggle = move |_| is_unfolded.set(!*is_unfolded);
    let toggle_label = if is_folded {
        (props.language).plain(keys::RESULT_MORE_PROBLEMS, &facts! { n = more })
    } else {
        text(keys::RESULT_FEWER_PROBLEMS).to_owned()
    };
    html! {
        <ul id="cause" aria-label={text(keys::RESULT_WRONG)}>
            <>{ for rows.map(|(number, cause)| render_problem(props, number, cause)) }</>
            if let Some(costs) = props.other_costs.as_ref().filter(|_| !is_folded) {
                <li id="other-costs" class="quiet">
                    { text(if props.causes.is_empty() { keys::RESULT_NO_PROBLEM } else { keys::RESULT_OTHER_COSTS }) }
                    { render_costs(props, costs, true) }
                </li>
            }
            if more > 0 {
                <li>
                    <button id="more-problems" class="plain link" aria-expanded={(!is_folded).to_string()} onclick={toggle}>
                        { toggle_label }
                    </button>
                </li>
            }
        </ul>
    }
}

fn render_problem(props: &ProblemsProps, number: usize, cause: &ListedCause) -> Html {
    let is_selected = props.selected == Some(number);
    let words = if is_selected {
        cause.sentence.clone()
    } else {
        cause.short(props.language)
    };
    let name = props
        .language
        .plain(keys::TRACKS_PROBLEM, &facts! { n = number });
    html! {
        <>
            <li data-problem={number.to_string()} class={classes!(is_selected.then_some("on"))}
                onclick={props.on_select.reform(move |_| number)}>
                <button class={pin_class(cause.costs.tone)} aria-label={name}
                        aria-expanded={is_selected.to_string()}>{ number }</button>
                <p class="cause">{ sentence::render_sentence(&words) }</p>
                { render_costs(props, &cause.costs, is_selected) }
            </li>
            if let Some(details) = props.details.clone().filter(|_| is_selected) {
                <li id="problem-details">{ details }</li>
            }
        </>
    }
}

pub fn pin_class(tone: Tone) -> String {
    format!("number-pin pin-{}", tone.id())
}

/// Renders the cost of starting as it is, and the cost after the steps if that is another. A closed
/// problem shows only its worst harm, unless the steps leave that as it is.
fn render_costs(props: &ProblemsProps, costs: &CostLabels, is_open: bool) -> Html {
    let text = |key| props.language.text(key);
    let [now, after] = if is_open || costs.as_it_is.first() == costs.after_steps.first() {
        costs.joined(props.language)
    } else {
        [&costs.as_it_is, &costs.after_steps]
            .map(|harms| harms.first().cloned().unwrap_or_default())
    };
    let is_known = costs.tone != Tone::Unread;
    html! {
        <dl class="costs">
            <div>
                <dt>{ text(StoreState::Started.title_at(props.is_past)) }</dt>
                <dd class={format!("as-is cost-{}", costs.tone.id())}>{ now }</dd>
            </div>
            if is_known && (costs.tone != Tone::Plain || costs.after_steps != costs.as_it_is) {
                <div>
                    <dt>{ text(keys::RESULT_AFTER_STEPS) }</dt>
                    <dd class="after">{ after }</dd>
                </div>
            }
        </dl>
    }
}
