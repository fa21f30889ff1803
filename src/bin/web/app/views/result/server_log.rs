//! Compares the broker's server log, pasted or included in the input, with the simulation. Each log
//! line of the last startup is linked to its simulated step, and marked if it differs. Older lines
//! that report a truncation or a deletion get an explanation.

use crate::app::query;
use crate::app::views::{ViewProps, sentence};
use std::rc::Rc;
use storescope::facts;
use storescope::recovery::server_log::{LineMatch, MatchedLine, ServerLogCheck};
use storescope::view_model::navigation::route::Navigation;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

/// The maximum number of log lines shown.
const MAX_LINES: usize = 300;

/// The field for pasting a server log, and the comparison below it.
#[component]
pub fn ServerLogComparison(props: &ViewProps) -> Html {
    let pasted = use_state(|| None::<String>);
    let matched = use_state(|| None::<Rc<ServerLogCheck>>);
    let (ask, set) = (props.ask.clone(), matched.clone());
    use_effect_with((*pasted).clone(), move |pasted| {
        let pasted = pasted.clone();
        ask.send(query::CheckServerLog { pasted }, move |check| {
            set.set(check.map(Rc::from))
        });
    });
    let language = props.language;
    let is_from_input = pasted.is_none() && matched.is_some();
    let oninput = move |event: InputEvent| {
        let text = event.target_unchecked_into::<HtmlTextAreaElement>().value();
        pasted.set(Some(text).filter(|text| !text.is_empty()));
    };
    html! {
        <section id="own-log">
            if is_from_input { <p class="say">{ language.text("own-log.dropped") }</p> }
            <label>{ language.text("own-log.paste") }
                <textarea id="own-log-pasted" rows="4" spellcheck="false" data-own-keys="true" {oninput} /></label>
            if let Some(matched) = matched.as_deref() {
                <p class="say" id="own-log-held" data-same={matched.same.to_string()} data-others={matched.others.to_string()}
                    data-before={matched.before.to_string()} role="status">
                    { language.plain("own-log.held", &facts! { same = matched.same, others = matched.others, before = matched.before }) }</p>
                <ol class="log">{ for matched.lines.iter().take(MAX_LINES).map(|matched| render_log_line(matched, props)) }</ol>
            }
        </section>
    }
}

fn render_log_line(matched: &MatchedLine, props: &ViewProps) -> Html {
    let language = props.language;
    let at = |step: u32| {
        let to = props.route.at_step(step);
        let go = props
            .go
            .reform(move |_: MouseEvent| Navigation::To(Box::new(to.clone())));
        html! {
            <><button class="small" data-step={step.to_string()} onclick={go}>{ language.plain("check.step", &facts! { step = step }) }</button>{ " " }</>
        }
    };
    let (step, explanation) = match &matched.says {
        LineMatch::Same { step } => (at(*step), Html::default()),
        LineMatch::Other { step, expected } => {
            let explanation = html! { <>{ language.text("own-log.expected") }{ " " }<code>{ expected }</code></> };
            (at(*step), explanation)
        }
        LineMatch::Alone => (Html::default(), html! { language.text("own-log.alone") }),
        LineMatch::Before { id, facts } => {
            let explanation = language.sentence(&format!("own-log.{id}"), facts);
            (Html::default(), sentence::render_sentence(&explanation))
        }
    };
    let differs = matches!(matched.says, LineMatch::Other { .. } | LineMatch::Alone);
    html! {
        <li class={differs.then_some("tone-lost")}>
            { step }<code>{ &matched.line }</code>
            if !matches!(matched.says, LineMatch::Same { .. }) { <br />{ explanation } }
        </li>
    }
}
