//! What runs beside the page, in a worker of its own: how far it is, and the way to stop it.

use super::ViewProps;
use super::others::{Msg, Run};
use storescope::facts;
use yew::prelude::*;

/// What a view is given that shows other starts than the one that has run.
#[derive(Clone, PartialEq, Properties)]
pub struct StartsProps {
    pub view: ViewProps,
    /// How far the start is that runs.
    pub progress: Option<(u64, u64)>,
    pub run: Callback<Msg>,
}

/// Nothing where nothing runs.
pub fn running(props: &StartsProps) -> Html {
    let Some(run) = &props.view.others.runs else {
        return html! {};
    };
    let (done, of) = props.progress.unzip();
    let stop = props.run.reform(|_: MouseEvent| Msg::Stop);
    html! {
        <>
        <progress max={of.map(|of| of.max(1).to_string())} value={done.map(|done| done.to_string())} />
        <span class="quiet" role="status">{ line(run, props) }</span>
        // The page offers to cancel a long question to the main worker, which is where the plans are simulated.
        if *run != Run::Plans { <button class="small" id="beside-stop" onclick={stop}>{ props.view.language.text("beside.stop") }</button> }
        </>
    }
}

fn line(run: &Run, props: &StartsProps) -> String {
    let ViewProps {
        loaded, language, ..
    } = &props.view;
    let (alone, with_bytes) = match run {
        Run::Courses => return language.text("beside.finding").to_owned(),
        Run::Plans => ("plans.running", "plans.running-of"),
        Run::Remedies | Run::WhatIf(_) => ("by-hand.running", "by-hand.running-of"),
        Run::Script(_) => ("plans.script.making", "plans.script.making-of"),
        Run::Archive(_) => ("plans.archive.making", "plans.archive.making-of"),
        Run::Release(_) => ("beside.running", "beside.running-of"),
    };
    let release = match run {
        Run::Release(release) => loaded.outcome.broker.named(release),
        _ => String::new(),
    };
    match props.progress {
        None => language.plain(alone, &facts! { release = release }),
        Some((bytes, of)) => {
            let facts = facts! { release = release, bytes = bytes, of = of };
            language.plain(with_bytes, &facts)
        }
    }
}
