//! Compares the broker's server log, pasted or included in the input, with the simulation. Each log
//! line of the last startup is linked to its simulated step, and marked if it differs. Older lines
//! that report a truncation or a deletion get an explanation.

use crate::app::query;
use crate::app::views::widgets::table_screen::render_folded;
use crate::app::views::widgets::view_links::render_step_button;
use crate::app::views::{ViewProps, sentence};
use std::rc::Rc;
use storescope_language::{Language, keys};
use storescope_model::facts;
use storescope_model::server_log::{LineMatch, MatchedLine, OtherEnding, ServerLogCheck};
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

/// The maximum number of log lines shown.
const MAX_LINES: usize = 300;

/// The field for pasting a server log, and the comparison below it.
#[component]
pub fn ServerLogComparison(props: &ViewProps) -> Html {
    let language = props.language;
    let pasted = Some(props.pasted_log.clone()).filter(|text| !text.is_empty());
    let was_pasted = pasted.is_some();
    let log_check = use_log_check(pasted, props);
    let is_from_input = !was_pasted && log_check.is_some();
    let oninput = props.paste_log.reform(|event: InputEvent| {
        event
            .target_unchecked_into::<HtmlTextAreaElement>()
            .value()
            .into()
    });
    let content = html! {
        <>
            if is_from_input { <p class="say">{ language.text(keys::OWN_LOG_DROPPED) }</p> }
            <label>
                { language.text(keys::OWN_LOG_PASTE) }
                <textarea id="own-log-pasted" rows="4" spellcheck="false" data-own-keys="true"
                          value={props.pasted_log.clone()} {oninput} />
            </label>
            if let Some(check) = log_check.as_deref() { { render_check(check, props) } }
        </>
    };
    // A log in the input is unfolded if it contradicts the simulation.
    let differs = log_check
        .as_ref()
        .is_some_and(|check| check.differences() > 0);
    let title = language.text(keys::PROBLEMS_COMPARE_LOG);
    render_folded("own-log", title, differs || was_pasted, content)
}

/// Returns the worker's latest check of a server log. Without pasted text, the worker checks the
/// log among the input files, if there is one.
#[hook]
fn use_log_check(pasted: Option<AttrValue>, props: &ViewProps) -> Option<Rc<ServerLogCheck>> {
    let log_check = use_state(|| None);
    let queries = props.queries.clone();
    let setter = log_check.setter();
    use_effect_with(pasted, move |pasted| {
        let pasted = pasted.as_ref().map(ToString::to_string);
        queries.send(query::CheckServerLog { pasted }, move |check| {
            setter.set(check.map(Rc::from))
        });
    });
    (*log_check).clone()
}

/// Renders how many log lines match the simulation, and the first lines.
fn render_check(check: &ServerLogCheck, props: &ViewProps) -> Html {
    let counts = facts! { same = check.same, others = check.differences(), before = check.before };
    let lines = check
        .lines
        .iter()
        .take(MAX_LINES)
        .map(|line| render_log_line(line, props));
    html! {
        <>
            <p class="say" id="own-log-held" data-same={check.same.to_string()}
               data-others={check.others.to_string()} data-before={check.before.to_string()}
               data-differences={check.differences().to_string()} role="status">
                { props.language.plain(keys::OWN_LOG_HELD, &counts) }
            </p>
            <ol class="log">
                { check.ending.as_ref().map(|ending| render_ending(ending, props.language)) }
                { for lines }
            </ol>
        </>
    }
}

/// Says how the real startup ended instead, after the line that shows it.
fn render_ending(ending: &OtherEnding, language: Language) -> Html {
    let (key, line) = match ending {
        OtherEnding::Failed(line) => (keys::OWN_LOG_FAILED, line.as_ref()),
        OtherEnding::FatalError(line) => (keys::OWN_LOG_FATAL, Some(line)),
        OtherEnding::Completed => (keys::OWN_LOG_COMPLETED, None),
    };
    html! {
        <li class="tone-lost" id="own-log-ending">
            if let Some(line) = line { <code>{ line }</code><br /> }
            <b>{ language.text(key) }</b>
        </li>
    }
}

/// Renders a log line with a link to its simulated step, and an explanation unless they match.
fn render_log_line(matched: &MatchedLine, props: &ViewProps) -> Html {
    let line_match = &matched.says;
    let step = match line_match {
        LineMatch::Same { step } | LineMatch::Other { step, .. } | LineMatch::Absent { step } => {
            Some(*step)
        }
        LineMatch::Alone | LineMatch::Before { .. } => None,
    };
    let differs = !matches!(
        line_match,
        LineMatch::Same { .. } | LineMatch::Before { .. }
    );
    let explanation = explain_line(line_match, props.language);
    html! {
        <li class={differs.then_some("tone-lost")}>
            if let Some(step) = step { { render_step_button(step, props) }{ " " } }
            <code>{ &matched.line }</code>
            if let Some(explanation) = explanation { <br />{ explanation } }
        </li>
    }
}

/// Says how a log line differs from the simulation, or which earlier event it reports.
fn explain_line(line_match: &LineMatch, language: Language) -> Option<Html> {
    match line_match {
        LineMatch::Same { .. } => None,
        LineMatch::Other { expected, .. } => Some(html! {
            <>{ language.text(keys::OWN_LOG_EXPECTED) }{ " " }<code>{ expected }</code></>
        }),
        LineMatch::Alone => Some(html! { language.text(keys::OWN_LOG_ALONE) }),
        LineMatch::Absent { .. } => Some(html! { language.text(keys::OWN_LOG_ABSENT) }),
        LineMatch::Before { id, facts } => {
            let explanation = language.sentence(&format!("own-log.{id}"), facts);
            Some(sentence::render_sentence(&explanation))
        }
    }
}
