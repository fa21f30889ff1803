//! The menus that filter the lost messages. Their choices show the number of losses.

use super::filter;
use crate::app::views::ViewProps;
use crate::app::views::widgets::form::select_value;
use storescope_bytes::decode::num::long_of;
use storescope_language::{keys, numbers};
use storescope_model::contents::loss_table::LostTopic;
use storescope_model::facts;
use storescope_model::result::losses::{LossCount, LossFate};
use storescope_view::browse::{filter_terms, loss_filter};
use storescope_view::results::losses;
use yew::prelude::*;

/// The maximum numbers of topics and of hours in a menu. The filter field selects any others.
const MAX_TOPICS: usize = 200;
const MAX_HOURS: usize = 48;

/// A filter term with its label.
type Choice = (String, String);

/// Renders the menus for the topic, its hours, the reason and the kind of record.
///
/// The counts match the table: they are of user messages if `lists_user_messages` is true, and
/// otherwise of all other records. `topics` counts both kinds together. After the steps, only user
/// messages are listed.
pub fn render_menus(
    view: &ViewProps,
    topics: &[LostTopic],
    totals: LossCount,
    lists_user_messages: bool,
) -> Html {
    let (loaded, language) = (&view.loaded, view.language);
    let user_counts = loaded.diagram.user_losses_by_topic(&loaded.outcome);
    let counts = match lists_user_messages {
        _ if filter::is_after_steps(view) => topics
            .iter()
            .map(|it| (it.topic.as_str(), it.lost))
            .collect(),
        true => user_counts,
        false => other_losses_by_topic(topics, &user_counts),
    };
    let topic_choices = counts.iter().take(MAX_TOPICS).map(|&(topic, lost)| {
        let name = losses::topic_label(topic, language);
        (
            topic_term(topic),
            format!("{name} ({})", numbers::grouped(long_of(lost))),
        )
    });
    let fates = LossFate::ALL
        .into_iter()
        .filter(|fate| totals.count_for_fate(*fate) > 0);
    let fates = fates.map(|fate| {
        let label = losses::loss_kind_label(fate, language);
        (format!("fate:{}", fate.as_str()), label.to_string())
    });
    html! {
        <>
            { render_menu("lost-topics", keys::LOSSES_ALL_TOPICS, topic_choices.collect(), view) }
            { render_menu("lost-hours", keys::LOSSES_ALL_HOURS, hours(&counts, topics, view), view) }
            { render_menu("lost-reasons", keys::LOSSES_ALL_REASONS, fates.collect(), view) }
            { render_menu("lost-kinds", keys::LOSSES_ALL_KINDS, kinds(&totals, view), view) }
        </>
    }
}

/// Offers the intact messages, and the internal records if user messages are lost too.
fn kinds(totals: &LossCount, view: &ViewProps) -> Vec<Choice> {
    let language = view.language;
    let internal = totals.lost().saturating_sub(totals.lost_user_messages());
    let mut choices = Vec::new();
    if totals.readable > 0 {
        choices.push((
            "is:readable".to_owned(),
            language.text(keys::LOSSES_WHOLE).to_owned(),
        ));
    }
    if !filter::is_after_steps(view) && internal > 0 && totals.lost_user_messages() > 0 {
        let label = language.plain(keys::LOSSES_INTERNAL, &facts! { n = internal });
        choices.push(("is:internal".to_owned(), label));
    }
    choices
}

/// Returns the number of lost records that are not user messages, for each topic that has any.
fn other_losses_by_topic<'t>(
    topics: &'t [LostTopic],
    user_counts: &[(&str, u64)],
) -> Vec<(&'t str, u64)> {
    let mut counts = Vec::new();
    for topic in topics {
        let user_count = user_counts
            .iter()
            .find(|(name, _)| *name == topic.topic)
            .map_or(0, |(_, lost)| *lost);
        if topic.lost > user_count {
            counts.push((topic.topic.as_str(), topic.lost - user_count));
        }
    }
    counts
}

/// Offers the hours of the topic that the filter selects. Their counts include every kind of
/// record, so they are shown only if the table lists all of the topic's losses.
fn hours(counts: &[(&str, u64)], topics: &[LostTopic], view: &ViewProps) -> Vec<Choice> {
    let filter = &filter::text(view);
    let is_selected =
        |(name, _): &&(&str, u64)| loss_filter::has_terms(filter, &[topic_term(name)]);
    let Some(&(name, listed)) = counts.iter().find(is_selected) else {
        return Vec::new();
    };
    let topic = topics.iter().filter(|topic| topic.topic == name);
    let hours = topic.flat_map(|topic| {
        topic
            .hours
            .iter()
            .map(move |hour| (hour, topic.lost == listed))
    });
    let choices = hours.take(MAX_HOURS).map(|((hour, lost), is_all_listed)| {
        let time = numbers::time(*hour);
        let count = is_all_listed.then(|| format!(" ({})", numbers::grouped(long_of(*lost))));
        let label = format!(
            "{} UTC{}",
            time.get(..16).unwrap_or(&time),
            count.unwrap_or_default()
        );
        (loss_filter::hour_term(*hour), label)
    });
    choices.collect()
}

fn topic_term(topic: &str) -> String {
    filter_terms::format_term("topic", topic)
}

/// Renders a menu that puts at most one of its terms into the filter, unless it has no choices.
fn render_menu(
    id: &'static str,
    all_key: &'static str,
    choices: Vec<Choice>,
    view: &ViewProps,
) -> Html {
    if choices.is_empty() {
        return Html::default();
    }
    let filter = filter::text(view);
    let mut terms = choices.iter().map(|(term, _)| term);
    let chosen = terms
        .find(|term| loss_filter::has_terms(&filter, &[(*term).clone()]))
        .cloned();
    let options = choices.iter().map(|(term, label)| {
        html! { <option value={term.clone()} selected={chosen.as_ref() == Some(term)}>{ label }</option> }
    });
    let previous = chosen.clone();
    let props = view.clone();
    let onchange = Callback::from(move |event: Event| {
        let next = Some(select_value(&event)).filter(|term| !term.is_empty());
        let toggled = previous.iter().cloned().chain(next);
        let filter = toggled.fold(filter.clone(), |text, term| {
            loss_filter::toggle_terms(&text, &[term])
        });
        filter::apply(&props, filter);
    });
    let all = view.language.text(all_key);
    // A new key makes the browser show the choice of a filter that was typed.
    html! {
        <select {id} key={format!("{id} {}", chosen.clone().unwrap_or_default())} aria-label={all} {onchange}>
            <option value="" selected={chosen.is_none()}>{ all }</option>
            { for options }
        </select>
    }
}
