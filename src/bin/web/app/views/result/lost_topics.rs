//! The summary of the losses by topic, above the table of the Losses view. Each number is a button
//! that filters the table.

use crate::app::views::ViewProps;
use storescope::contents::loss_table::LostTopic;
use storescope::decode::num::long_of;
use storescope::facts;
use storescope::language::numbers;
use storescope::view_model::browse::{loss_filter, message_filter};
use storescope::view_model::navigation::route::{Navigation, View};
use storescope::view_model::results::losses;
use yew::prelude::*;

/// The topics after this many are folded.
const MAX_UNFOLDED_TOPICS: usize = 10;
const MAX_TOPICS: usize = 200;
/// The maximum number of hours that are listed separately for a topic.
const MAX_HOURS: usize = 12;

/// Renders the lost user messages of each topic, or else its other lost records. `topics` counts
/// both kinds together.
pub fn render_losses_by_topic(view: &ViewProps, topics: &[LostTopic], of_users: bool) -> Html {
    let (loaded, language) = (&view.loaded, view.language);
    let mut counts = loaded.diagram.user_losses_by_topic(&loaded.outcome);
    if !of_users {
        let user = |topic: &str| {
            counts
                .iter()
                .find(|(name, _)| *name == topic)
                .map_or(0, |(_, lost)| *lost)
        };
        let others = topics.iter().map(|one| {
            (
                one.topic.as_str(),
                one.lost.saturating_sub(user(&one.topic)),
            )
        });
        counts = others.filter(|(_, lost)| *lost > 0).collect();
    }
    let button = |(topic, lost): &(&str, u64)| {
        let label = html! { <>{ *topic }{ " " }<b>{ numbers::grouped(long_of(*lost)) }</b></> };
        render_filter_toggle(&[topic_term(topic)], label, view)
    };
    let (first, more) = counts.split_at(counts.len().min(MAX_UNFOLDED_TOPICS));
    let count = loaded.outcome.losses.unwrap_or_default();
    let others = count.lost().saturating_sub(count.lost_user_messages());
    let filter = view.route.filter(View::Losses);
    let chosen = counts
        .iter()
        .find(|(topic, _)| loss_filter::has_terms(filter, &[topic_term(topic)]));
    let hours = chosen.and_then(|(name, lost)| {
        let topic = topics.iter().find(|one| one.topic == *name)?;
        Some(render_hours(topic, topic.lost == *lost, view))
    });
    html! {
        <div class="lost-topics" id="lost-topics" role="group" aria-label={language.text("losses.topics")}>
            { for first.iter().map(button) }
            if (1..count.lost()).contains(&others) {
                { render_filter_toggle(&["is:internal".to_owned()], html! { language.plain("losses.internal", &facts! { n = others }) }, view) }
            }
            if !more.is_empty() {
                <details>
                    <summary>{ language.plain("diagram.more", &facts! { n = more.len() }) }</summary>
                    <div>{ for more.iter().take(MAX_TOPICS).map(button) }</div>
                </details>
            }
            { hours }
        </div>
    }
}

fn topic_term(topic: &str) -> String {
    message_filter::format_term("topic", topic)
}

/// Renders the hours in which a topic's lost messages were stored. Their counts include every kind
/// of record, so they are only shown if the table lists all of the topic's losses.
fn render_hours(topic: &LostTopic, is_all_listed: bool, view: &ViewProps) -> Html {
    let hours = topic.hours.iter().take(MAX_HOURS).map(|(hour, lost)| {
        let time = numbers::time(*hour);
        let label = html! {
            <>{ time.get(..16).unwrap_or(&time) }{ " UTC " }if is_all_listed { <b>{ numbers::grouped(long_of(*lost)) }</b> }</>
        };
        render_filter_toggle(&[loss_filter::hour_term(*hour)], label, view)
    });
    let rest = losses::describe_losses_in_unlisted_hours(topic, MAX_HOURS, view.language);
    html! {
        <div id="lost-hours">
            { for hours }
            if let Some(rest) = rest.filter(|_| is_all_listed) { <span class="quiet">{ rest }</span> }
        </div>
    }
}

/// Renders a button that toggles these terms in the filter.
pub fn render_filter_toggle(terms: &[String], label: Html, view: &ViewProps) -> Html {
    let text = view.route.filter(View::Losses);
    let next = loss_filter::toggle_terms(text, terms);
    let onclick = view
        .go
        .reform(move |_: MouseEvent| Navigation::Filter(View::Losses, next.clone()));
    html! {
        <button class="small" aria-pressed={loss_filter::has_terms(text, terms).to_string()} data-only={terms.join(" ")} {onclick}>{ label }</button>
    }
}
