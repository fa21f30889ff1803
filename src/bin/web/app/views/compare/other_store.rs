//! Compares the shown recovery with that of another store, such as a replica or the same store
//! after a repair. The other store may also be given as a capsule (an exported analysis).

use super::second_store::SecondStoreComparison;
use super::side_by_side_table::{ComparedRecovery, render_side_by_side};
use crate::app::query;
use crate::app::views::ViewProps;
use std::rc::Rc;
use storescope::broker::RecoveryOptions;
use storescope::protocol::StoreSummary;
use storescope::view_model::compare::side_by_side::RecoveryComparison;
use storescope::what_if::WhatIf;
use yew::prelude::*;

/// Renders the drop zone for the other store, and then the comparison.
pub fn render_store_comparison(view: &ViewProps) -> Html {
    let language = view.language;
    let (broker, ours) = (
        view.loaded.outcome.broker.clone(),
        view.loaded.request.clone(),
    );
    let query = move |opened: Option<Box<StoreSummary>>| {
        // An exported analysis records its own release and settings. Any other input is recovered
        // with the open store's release and settings.
        let is_capsule = opened.is_some_and(|opened| opened.capsule.is_some());
        let asked = match is_capsule {
            true => RecoveryOptions::default(),
            false => RecoveryOptions {
                release: Some(broker.release_option(&broker.release)),
                settings: ours.settings.clone(),
                topics: ours.topics.clone(),
                at: ours.at,
                ..RecoveryOptions::default()
            },
        };
        let edits = Vec::new();
        let what_if = WhatIf { asked, edits };
        query::CompareWhatIf { what_if }
    };
    let show = {
        let view = view.clone();
        move |reply: Rc<Result<Box<RecoveryComparison>, String>>| match &*reply {
            Ok(comparison) => {
                let other = ComparedRecovery {
                    name: language.text("beside.that-store").to_owned(),
                    comparison,
                    route: None,
                };
                let left = language.text("beside.this-store");
                Ok(render_side_by_side(left, &other, &view))
            }
            Err(why) => Err(why.clone()),
        }
    };
    html! { <SecondStoreComparison<query::CompareWhatIf> id="other-start" lead="beside.other-store" {language} shown={view.loaded.source.clone()} baseline={view.loaded.clone()} {query} {show} /> }
}
