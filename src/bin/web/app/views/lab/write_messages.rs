//! The crash lab's form for writing messages to a copy of the store with a simulated broker, and
//! for choosing when that broker crashes.

use crate::app::views::ViewProps;
use storescope::broker::RecoveryOptions;
use storescope::recovery::lab_action::{SimulatedMessageSpec, SimulatedWriteOrFault, WriteStage};
use storescope::view_model::navigation::lab;
use storescope::view_model::navigation::route::{Navigation, Route};
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// A form field: its id, its current value, and the function that applies typed text to the
/// message.
type FormField = (&'static str, String, fn(&mut SimulatedMessageSpec, String));

/// The component of the form.
#[component]
pub fn WriteMessagesForm(props: &ViewProps) -> Html {
    let ViewProps {
        loaded,
        language,
        route,
        go,
        ..
    } = props;
    let language = *language;
    // Prefill the form with the message that the user wrote last, if there is one.
    let message = use_state(|| {
        let last = route.asked.actions.iter().rev();
        let written = last.filter_map(|action| match action {
            SimulatedWriteOrFault::Live { message, .. } => Some(message.clone()),
            _ => None,
        });
        let mut written = written;
        written
            .next()
            .unwrap_or_else(|| lab::default_message_to_write(&loaded.outcome))
    });
    let outcome = &loaded.outcome;
    let mut fields: Vec<FormField> = vec![
        ("topic", message.topic.clone(), |message, typed| {
            message.topic = typed;
        }),
        ("queue", message.queue.to_string(), |message, typed| {
            message.queue = typed.trim().parse().unwrap_or(0);
        }),
        ("body", message.body.clone(), |message, typed| {
            message.body = typed;
        }),
        ("keys", message.keys.clone(), |message, typed| {
            message.keys = typed;
        }),
        ("count", message.count.to_string(), |message, typed| {
            message.count = typed.trim().parse().unwrap_or(1);
        }),
    ];
    let has_records = outcome.broker.has_records();
    if !has_records {
        fields.push(("tag", message.tag.clone(), |message, typed| {
            message.tag = typed;
        }));
        fields.push(("delay", message.delay.to_string(), |message, typed| {
            message.delay = typed.trim().parse().unwrap_or(0);
        }));
    }
    let field = |(word, value, take): FormField| {
        let message = message.clone();
        let oninput = move |event: InputEvent| {
            let typed = event.target_unchecked_into::<HtmlInputElement>().value();
            let mut next = (*message).clone();
            take(&mut next, typed);
            message.set(next);
        };
        let label = lab::write_form_label(outcome, word, language);
        html! { <label>{ label }<input data-write={word} {value} {oninput} spellcheck="false" /></label> }
    };
    let half = {
        let message = message.clone();
        move |_: Event| {
            let half = !message.half;
            message.set(SimulatedMessageSpec {
                half,
                ..(*message).clone()
            });
        }
    };
    let run = |(word, until): (&'static str, WriteStage)| {
        let action = SimulatedWriteOrFault::Live {
            message: (*message).clone(),
            until,
        };
        let (go, to) = (
            go.clone(),
            route_with_pinned_release(props).with_lab_action(action),
        );
        let onclick = move |_: MouseEvent| go.emit(Navigation::To(Box::new(to.clone())));
        html! { <button type="button" class="small" data-until={word} {onclick}>{ lab::write_form_label(outcome, word, language) }</button> }
    };
    let empty = {
        let (go, to) = (
            go.clone(),
            route_with_pinned_release(props).emptied(outcome),
        );
        move |_: MouseEvent| go.emit(Navigation::To(Box::new(to.clone())))
    };
    html! {
        <section class="lab-write" aria-labelledby="lab-write">
            <h2 id="lab-write">{ language.text("lab.write") }</h2>
            <button type="button" class="small" id="lab-empty" onclick={empty}>{ language.text("lab.write.empty") }</button>
            <div class="lab-fields">{ for fields.into_iter().map(field) }</div>
            if !has_records {
                <label><input type="checkbox" data-write="half" checked={message.half} onchange={half} />{ language.text("lab.write.half") }</label>
            }
            <p class="quiet">{ language.text("lab.write.lead") }</p>
            <div class="lab-until">{ for lab::write_stages(outcome).into_iter().map(run) }</div>
        </section>
    }
}

/// Returns the current route with the detected release filled in, so that damage to the copy cannot
/// change which release is used.
pub fn route_with_pinned_release(props: &ViewProps) -> Route {
    Route {
        asked: RecoveryOptions {
            release: props.options_with_pinned_release().release,
            ..props.route.asked.clone()
        },
        ..props.route.clone()
    }
}
