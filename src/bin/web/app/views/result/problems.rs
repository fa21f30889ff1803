//! The table of problems, each with its cost as it is and after the steps.

use crate::app::views::sentence;
use storescope::facts;
use storescope::language::{Language, keys};
use storescope::view_model::Tone;
use storescope::view_model::summary::{CostLabels, ListedCause};
use yew::prelude::*;

/// A longer table is folded after this many problems, so that the picture stays in view.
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

/// Shows the table, or nothing if the startup costs nothing. The selected problem is described in
/// full.
#[component]
pub fn Problems(props: &ProblemsProps) -> Html {
    let (is_past, selected) = (props.is_past, props.selected);
    let is_unfolded = use_state(|| false);
    if props.causes.is_empty() && props.other_costs.is_none() {
        return html! {};
    }
    let text = |key| props.language.text(key);
    let more = props.causes.len().saturating_sub(FIRST_PROBLEMS);
    let is_folded = more > 1 && !*is_unfolded;
    let rows = (1..)
        .zip(&props.causes)
        .filter(|(number, _)| !is_folded || *number <= FIRST_PROBLEMS || selected == Some(*number));
    let toggle = move |_| is_unfolded.set(!*is_unfolded);
    let other_key = match props.causes.is_empty() {
        true => keys::RESULT_NO_PROBLEM,
        false => keys::RESULT_OTHER_COSTS,
    };
    html! {
        <>
            <div class="problems">
                <table id="cause">
                    <thead>
                        <tr>
                            <td></td>
                            <th scope="col">{ text(keys::RESULT_WRONG) }</th>
                            <th scope="col">{ text(if is_past { keys::RESULT_THEN } else { keys::RESULT_NOW }) }</th>
                            <th scope="col">{ text(keys::RESULT_AFTER_STEPS) }</th>
                        </tr>
                    </thead>
                    <tbody>
                        { for rows.map(|(number, cause)| render_problem(props, number, cause)) }
                        if let Some(costs) = props.other_costs.as_ref().filter(|_| !is_folded) {
                            <tr id="other-costs" class="quiet">
                                <td></td>
                                <th scope="row">{ text(other_key) }</th>
                                { render_costs(props.language, costs) }
                            </tr>
                        }
                    </tbody>
                </table>
            </div>
            if more > 1 {
                <button id="more-problems" class="plain link" aria-expanded={(!is_folded).to_string()} onclick={toggle}>
                    { match is_folded {
                        true => props.language.plain(keys::RESULT_MORE_PROBLEMS, &facts! { n = more }),
                        false => text(keys::RESULT_FEWER_PROBLEMS).to_owned(),
                    } }
                </button>
            }
        </>
    }
}

fn render_problem(props: &ProblemsProps, number: usize, cause: &ListedCause) -> Html {
    let is_selected = props.selected == Some(number);
    let words = if is_selected {
        &cause.sentence
    } else {
        &cause.brief
    };
    let name = props
        .language
        .plain(keys::TRACKS_PROBLEM, &facts! { n = number });
    html! {
        <>
            <tr data-problem={number.to_string()} class={classes!(is_selected.then_some("on"))}
                onclick={props.on_select.reform(move |_| number)}>
                <td>
                    <button class={pin_class(cause.costs.tone)} aria-label={name}
                            aria-expanded={is_selected.to_string()}>{ number }</button>
                </td>
                <th scope="row"><p>{ sentence::render_sentence(words) }</p></th>
                { render_costs(props.language, &cause.costs) }
            </tr>
            if let Some(details) = props.details.clone().filter(|_| is_selected) {
                <tr id="problem-details"><td></td><td colspan="3">{ details }</td></tr>
            }
        </>
    }
}

pub fn pin_class(tone: Tone) -> String {
    format!("number-pin pin-{}", tone.id())
}

fn render_costs(language: Language, costs: &CostLabels) -> Html {
    let lines = |harms: &[String]| html! { for harm in harms { <p>{ harm }</p> } };
    html! {
        <>
            <td class={format!("as-is cost-{}", costs.tone.id())}>{ lines(&costs.as_it_is) }</td>
            <td class="after" data-label={language.text(keys::RESULT_AFTER_STEPS)}>
                { lines(&costs.after_steps) }
            </td>
        </>
    }
}
