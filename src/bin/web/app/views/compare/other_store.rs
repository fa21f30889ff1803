//! Compares the shown recovery with that of another store, such as a replica or the same store
//! after a repair. The other store may also be given as a capsule (an exported analysis).

use super::second_store::SecondStoreComparison;
use super::side_by_side_table::{ComparedRecovery, render_side_by_side};
use crate::app::query;
use crate::app::state::LoadedStore;
use crate::app::views::ViewProps;
use std::rc::Rc;
use storescope_language::keys;
use storescope_model::broker::RecoveryOptions;
use storescope_model::what_if::WhatIf;
use storescope_view::compare::side_by_side::RecoveryComparison;
use storescope_view::protocol::StoreSummary;
use yew::prelude::*;

/// Renders the drop zone for the other store, and then the comparison.
pub fn render_store_comparison(view: &ViewProps) -> Html {
    let loaded = view.loaded.clone();
    let query = move |summary: Option<Box<StoreSummary>>| {
        let what_if = WhatIf {
            asked: options_for_other_store(summary.as_deref(), &loaded),
            edits: Vec::new(),
        };
        query::CompareWhatIf { what_if }
    };
    let show = {
        let view = view.clone();
        move |reply: Rc<Result<Box<RecoveryComparison>, String>>| match &*reply {
            Ok(comparison) => Ok(render_comparison(comparison, &view)),
            Err(error) => Err(error.clone()),
        }
    };
    html! {
        <SecondStoreComparison<query::CompareWhatIf> id="other-start"
            instruction_key={keys::BESIDE_OTHER_STORE}
            language={view.language} shown={view.loaded.source.clone()}
            baseline={view.loaded.clone()} {query} {show} />
    }
}

/// Returns the options with which the other store is recovered. An exported analysis records its
/// own release and settings. Any other input gets those of the open store.
fn options_for_other_store(other: Option<&StoreSummary>, loaded: &LoadedStore) -> RecoveryOptions {
    if other.is_some_and(|summary| summary.capsule.is_some()) {
        return RecoveryOptions::default();
    }
    let broker = &loaded.outcome.broker;
    RecoveryOptions {
        release: Some(broker.release_option(&broker.release)),
        settings: loaded.options.settings.clone(),
        topics: loaded.options.topics.clone(),
        at: loaded.outcome.options.at,
        ..RecoveryOptions::default()
    }
}

fn render_comparison(comparison: &RecoveryComparison, view: &ViewProps) -> Html {
    let other = ComparedRecovery {
        name: view.language.text(keys::BESIDE_THAT_STORE).to_owned(),
        comparison,
        route: None,
    };
    render_side_by_side(view.language.text(keys::BESIDE_THIS_STORE), &other, view)
}
