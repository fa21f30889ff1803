//! Shortens a list of names.

use storescope_language::{Language, keys};
use storescope_model::facts;

/// Joins `names`, and says how many `more` there are.
pub(crate) fn join_names(names: &[String], more: usize, language: Language) -> String {
    let names = names.join(language.text(keys::LOSSES_AND));
    match more {
        0 => names,
        _ => language.plain(keys::CAUSE_MORE_NAMES, &facts! { names = names, n = more }),
    }
}

/// Names the first `most` of `names`, and counts the others.
pub(crate) fn first_names<'n>(
    names: impl IntoIterator<Item = &'n str>,
    most: usize,
    language: Language,
) -> String {
    let mut names = names.into_iter();
    let first: Vec<_> = names.by_ref().take(most).map(str::to_owned).collect();
    join_names(&first, names.count(), language)
}
