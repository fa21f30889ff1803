//! What is on the screen. A view is a function from what the view model worked out to elements; it computes nothing itself.
//!
//! Only what a person can be in the middle of has a state of its own: the page ([`super::App`]), the open store with its views
//! ([`workbench`]), each such view ([`recovery`] and its siblings), and the first screen's picture ([`picture`]). Where a person is stands in
//! the route, not in a view.

mod authors_words;
pub mod by_hand;
pub mod byte_view;
pub mod bytes;
pub mod check;
pub mod close_up;
pub mod copying;
pub mod counters;
pub mod designs;
pub mod doors;
mod export;
pub mod failure;
pub mod files;
pub mod grid;
mod grounds;
pub mod header;
pub mod help;
pub mod inside;
pub mod keyboard;
pub mod lab;
pub mod legend;
pub mod lesson;
pub mod lists;
pub mod look_up;
pub mod losses;
pub mod magnifier;
pub mod map;
pub mod map_table;
pub mod map_tools;
mod matrix;
pub mod message_panel;
pub mod messages;
pub mod no_store;
mod notices;
pub mod other_node;
mod other_start;
pub mod others;
pub mod own_log;
pub mod palette;
pub mod partitions;
pub mod picture;
pub mod plans;
pub mod playback;
pub mod player;
pub mod positions;
pub mod recovery;
pub mod release;
pub mod releases;
mod result;
pub mod roll_up;
pub mod running;
mod saving;
mod second_store;
pub mod self_check;
pub mod settings;
pub mod steps;
pub mod story;
pub mod strip;
mod svg;
mod tabs;
pub mod terms;
pub mod two_starts;
pub mod why;
pub mod width;
pub mod workbench;
pub mod working;
pub mod write_own;

use crate::app::state::{Ask, Compare, Loaded, Shared};
use crate::first::{icons, picker, sentence};
use others::Others;
use std::rc::Rc;
use storescope::broker::Asked;
use storescope::contents::positions::Positions;
use storescope::language::Language;
use storescope::recovery::map::MapNow;
use storescope::recovery::plan::Plan;
use storescope::view_model::message_filter::{self, Names};
use storescope::view_model::route::{Go, Route};
use storescope::view_model::terms::Terms;
use storescope::view_model::words;
use yew::{Callback, MouseEvent, Properties};

/// What every view of an open store is given.
#[derive(Clone, PartialEq, Properties)]
pub struct ViewProps {
    pub loaded: Shared<Loaded>,
    /// Where that is a changed copy of the store: the start as it is, if it has run.
    #[prop_or_default]
    pub as_it_is: Option<Shared<Loaded>>,
    pub language: Language,
    /// Where the person is: the view, the step, what is chosen and filtered.
    pub route: Route,
    /// For questions to the workers.
    pub ask: Callback<Ask>,
    /// For going elsewhere.
    pub go: Callback<Go>,
    /// For the start under other releases, and what is known of it by now.
    pub compare: Callback<Compare>,
    #[prop_or_default]
    pub others: Others,
    /// Where consumers go on, once somebody wanted to know and it is worked out.
    #[prop_or_default]
    pub positions: Option<Result<Shared<Positions>, String>>,
    #[prop_or_default]
    pub find_positions: Callback<()>,
    /// Puts a text on the clipboard, and says so.
    #[prop_or_default]
    pub copy: Callback<String>,
}

impl ViewProps {
    /// The step that is selected: the first to be shown, until a person selects another.
    pub fn step(&self) -> u32 {
        let steps = 1..=self.loaded.steps();
        let asked = self.route.step.filter(|step| steps.contains(step));
        asked.unwrap_or_else(|| self.loaded.first_step())
    }

    /// What was asked for, with the release that it came to: what is changed in a copy says nothing of the release that will start.
    pub fn asked_and_found(&self) -> Asked {
        let broker = &self.loaded.outcome.broker;
        Asked {
            release: Some(broker.asked_as(&broker.release)),
            ..self.loaded.asked.clone()
        }
    }

    /// Returns the plans, best first, once they have been simulated.
    pub fn plans(&self) -> Option<&[Plan]> {
        Some(self.others.plans.as_ref()?.as_ref().ok()?.as_slice())
    }

    /// Returns a click handler that navigates to a route.
    pub fn go_to(&self, route: Route) -> Callback<MouseEvent> {
        self.go.reform(move |_| Go::To(Box::new(route.clone())))
    }

    pub fn found_positions(&self) -> Option<&Positions> {
        let found = self.positions.as_ref()?.as_ref();
        found.ok().map(|found| &**found)
    }

    /// The words of the store's broker that explain themselves.
    pub fn terms(&self) -> Rc<Terms> {
        self.loaded.terms(self.language)
    }

    /// A text in the words of the store's broker.
    pub fn own(&self, key: &str) -> &'static str {
        words::own_text(&self.loaded.outcome, key, self.language)
    }

    /// The parts of a message or a record that a filter may name.
    pub fn names(&self) -> Names {
        message_filter::names(&self.loaded.outcome)
    }
}

/// What all views of a recovery are about: the store as it is after a step.
#[derive(Clone, Copy)]
pub struct Shown<'s> {
    pub loaded: &'s Loaded,
    /// Before the step, or before the folded steps that it stands for.
    pub before: &'s MapNow,
    pub now: &'s MapNow,
    pub selected: u32,
    /// Of the drawings, in pixels.
    pub width: f64,
    pub language: Language,
}

impl Shown<'_> {
    /// The words of the store's broker that explain themselves.
    pub fn terms(&self) -> Rc<Terms> {
        self.loaded.terms(self.language)
    }

    /// The number of steps.
    pub fn of(&self) -> u32 {
        self.loaded.steps()
    }
}
