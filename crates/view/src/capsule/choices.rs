//! The author's choices on the page that are no options of the analysis: the replies, the state of
//! the disk and the filters of the messages. A capsule holds them as a URL fragment.

use crate::browse::filter_terms::{format_term, split_terms};
use crate::browse::loss_filter;
use crate::navigation::route::{Route, StoreState, View};
use storescope_model::evidence::aliases::AliasTable;

/// Returns the choices in `route`. The text is empty if the user has made none.
pub fn of_route(route: &Route) -> String {
    let mut choices = Route {
        state: route.state,
        filters: route.filters.clone(),
        ..Route::default()
    };
    choices.answers.denied.clone_from(&route.answers.denied);
    (choices.filters).retain(|view, _| matches!(view, View::Messages | View::Losses));
    choices.fragment()
}

/// Returns `route` with the author's `choices`, unless its reader has made any. The repaired state
/// needs the store's bytes.
pub fn applied_to(choices: &str, route: &Route, has_bytes: bool) -> Route {
    let (saved, mut route) = (Route::parse(choices), route.clone());
    if of_route(&route).is_empty() {
        route.answers.denied = saved.answers.denied;
        route.filters.extend(saved.filters);
        if has_bytes || saved.state != StoreState::Repaired {
            route.state = saved.state;
        }
    }
    route
}

/// Replaces the topics by their aliases in `table`, and leaves out keys and any other search text.
pub(super) fn redacted(choices: &str, table: &AliasTable) -> String {
    let alias_of = |topic: &str| Some(table.iter().find(|(_, name)| *name == topic)?.0);
    with_topics(choices, alias_of)
}

/// Undoes the aliases of [`redacted`].
pub(super) fn with_real_names(choices: &str, table: &AliasTable) -> String {
    with_topics(choices, |alias| table.get(alias))
}

/// Keeps the terms that select lost messages without naming anything, and the topics that `rename`
/// knows. A capsule without bytes has no other list.
fn with_topics<'t>(choices: &str, rename: impl Fn(&str) -> Option<&'t String>) -> String {
    let is_number = |text: &str| text.chars().all(|it| "0123456789.:- TUC".contains(it));
    let keep = |term: String| match term.split_once(':')? {
        ("topic", name) => Some(format_term("topic", rename(name)?)),
        (field @ ("queue" | "offset" | "time"), value) if is_number(value) => {
            Some(format_term(field, value))
        }
        ("is" | "fate" | "after", _) => {
            loss_filter::parse(&term).unknown.is_empty().then_some(term)
        }
        _ => None,
    };
    let mut route = Route::parse(choices);
    let terms = split_terms(route.filter(View::Losses)).into_iter();
    let kept = Vec::from_iter(terms.filter_map(keep)).join(" ");
    route.filters = (!kept.is_empty())
        .then_some((View::Losses, kept))
        .into_iter()
        .collect();
    route.fragment()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn filtered(losses: &str) -> Route {
        let mut route = Route::default().in_state(StoreState::Repaired);
        route
            .answers
            .denied
            .insert("question.files.partial".to_owned());
        route.filters.insert(View::Losses, losses.to_owned());
        route
    }

    #[test]
    fn a_redacted_capsule_has_aliases_and_no_search_text() {
        let table = AliasTable::from([("topic-1".to_owned(), "Pay".to_owned())]);
        let typed = "topic:Pay topic:Sec* key:ann bob queue:Pay-1 offset:3..9 is:readable is:carl";
        let mut route = filtered(typed);
        route
            .filters
            .insert(View::Messages, "value:dora".to_owned());
        let shared = redacted(&of_route(&route), &table);
        assert_eq!(
            shared,
            of_route(&filtered("topic:topic-1 offset:3..9 is:readable"))
        );
        let restored = filtered("topic:Pay offset:3..9 is:readable");
        assert_eq!(with_real_names(&shared, &table), of_route(&restored));
    }

    #[test]
    fn the_reader_begins_with_the_authors_choices_and_keeps_their_own() {
        let (author, reader) = (filtered("key:a"), filtered("key:b"));
        let saved = of_route(&author);
        assert_eq!(applied_to(&saved, &Route::default(), true), author);
        assert_eq!(applied_to(&saved, &reader, true), reader);
        let without_bytes = applied_to(&saved, &Route::default(), false);
        assert_eq!(without_bytes.state, StoreState::default());
    }
}
