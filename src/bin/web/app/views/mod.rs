//! The views, which render what the view model computes. They are grouped by the sections of the
//! page, plus shared widgets and the shell.
//!
//! Most views are plain functions. A component has state only for an interaction in progress, such
//! as a search or playback. The user's position (view, step, selection and filter) is always in the
//! route.

mod browse;
mod compare;
mod consumers;
pub mod course;
pub mod lab;
pub mod recovery;
pub mod shell;
mod timeline;
pub mod widgets;

use crate::app::cluster::{Cluster, ShownCluster};
use crate::app::query::Query;
use crate::app::query_sender::{ComparisonWorkerHandle, QuerySender};
use crate::app::state::{LoadedStore, PtrEqRc, RepairedStore};
use crate::landing::drag_drop::DroppedOrPickedFiles;
use crate::landing::samples::Sample;
use crate::landing::sentence;
use compare::background_runs::BackgroundSimulationQueue;
use shell::workbench::Dialog;
use std::rc::Rc;
use storescope_language::Language;
use storescope_model::Location;
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::result::plan::Plan;
use storescope_view::browse::message_filter::{self, FilterFields};
use storescope_view::common::broker_terms;
use storescope_view::common::glossary::Glossary;
use storescope_view::navigation::route::{Navigation, Route, StoreState};
use storescope_view::summary::Diagnosed;
use widgets::icons;
use yew::{AttrValue, Callback, Component, Context, MouseEvent, Properties};

/// The properties that every view of an open store receives.
#[derive(Clone, PartialEq, Properties)]
pub struct ViewProps {
    pub loaded: PtrEqRc<LoadedStore>,
    /// The recovery of the unmodified store, if an edited copy is shown and that recovery has run.
    #[prop_or_default]
    pub unmodified: Option<PtrEqRc<LoadedStore>>,
    /// The store after the advised repair, once it has been requested and simulated.
    #[prop_or_default]
    pub repaired: Option<RepairedStore>,
    /// The store without the repair, while `loaded` is the repaired one.
    #[prop_or_default]
    pub unrepaired: Option<PtrEqRc<LoadedStore>>,
    pub language: Language,
    /// The current view, step, selection and filters.
    pub route: Route,
    /// Sends a query to the workers.
    pub queries: QuerySender,
    /// Navigates to another route.
    pub on_navigate: Callback<Navigation>,
    /// Controls the comparison worker.
    pub comparison_worker: ComparisonWorkerHandle,
    #[prop_or_default]
    pub background: BackgroundSimulationQueue,
    /// The nodes of the input, unless the advice is for one store alone.
    #[prop_or_default]
    pub cluster: Option<PtrEqRc<Cluster>>,
    /// The consumer offsets, once a view has requested them and the worker has replied.
    #[prop_or_default]
    pub consumer_offsets: Option<Result<PtrEqRc<ConsumerOffsets>, String>>,
    #[prop_or_default]
    pub request_offsets: Callback<()>,
    #[prop_or_default]
    pub open_dialog: Callback<Dialog>,
    /// Adds files to the input, if it is made of dropped files.
    #[prop_or_default]
    pub add_files: Option<Callback<DroppedOrPickedFiles>>,
    /// Copies a text to the clipboard and shows a confirmation.
    #[prop_or_default]
    pub copy: Callback<String>,
    /// The broker's log that the user has pasted for this store. It may be empty.
    #[prop_or_default]
    pub pasted_log: AttrValue,
    #[prop_or_default]
    pub paste_log: Callback<AttrValue>,
    /// The place of the open sample in the course, if it is one of the built-in lessons.
    #[prop_or_default]
    pub course: Option<CoursePlace>,
}

/// The place of a lesson in the course.
#[derive(Clone, PartialEq)]
pub struct CoursePlace {
    /// All lessons, in order.
    pub lessons: Vec<Sample>,
    /// The index of the open one.
    pub index: usize,
}

impl ViewProps {
    /// Returns true if the input has several nodes, and the user has not chosen one.
    pub fn shows_all_nodes(&self) -> bool {
        self.cluster
            .as_ref()
            .is_some_and(|cluster| cluster.chosen_node(&self.route).is_none())
    }

    /// Returns the comparison from which the advice comes. A chosen store keeps its own advice if
    /// nothing shows that the others are its replicas.
    pub fn comparison(&self) -> Option<&PtrEqRc<ReplicaComparison>> {
        match &self.cluster.as_ref()?.comparison {
            Some(Ok(nodes)) if !nodes.is_unconfirmed || self.shows_all_nodes() => Some(nodes),
            _ => None,
        }
    }

    /// Returns that comparison as a report or a capsule gets it.
    pub fn shown_cluster(&self) -> Option<ShownCluster> {
        Some(ShownCluster {
            comparison: self.comparison()?.clone(),
            startup: (self.cluster.as_ref()?).startup(self.loaded.starts_in_the_past()),
        })
    }

    /// Returns true if the node is advised alone because its options are not the compared ones.
    pub fn differs_from_comparison(&self) -> bool {
        self.comparison().is_some()
            && self
                .cluster
                .as_ref()
                .is_some_and(|cluster| cluster.ignores_options_of(&self.route))
    }

    /// Returns true while the advice waits for the comparison of the nodes.
    pub fn awaits_comparison(&self) -> bool {
        self.cluster
            .as_ref()
            .is_some_and(|cluster| cluster.comparison.is_none())
    }

    /// Returns true if the steps come from this store's own plans. A cluster's steps replace them,
    /// and an edited copy gets none.
    pub fn has_own_steps(&self) -> bool {
        !self.loaded.is_simulation() && !self.awaits_comparison() && self.comparison().is_none()
    }

    /// Returns true if this store's own steps repair it, given the user's answers.
    pub fn has_repair(&self) -> bool {
        let lacks_copy = self.route.answers.lacks_copy();
        self.has_own_steps()
            && self.with_diagnosis(|diagnosed| diagnosed.diagnosis.advises_repair(lacks_copy))
    }

    /// Returns true while a repair is advised whose simulation has not arrived.
    pub fn awaits_repair(&self) -> bool {
        self.repaired.is_none() && self.has_repair() && self.loaded.knows_repaired_state()
    }

    /// Returns the state that the route names, if the store has it.
    pub fn state(&self) -> StoreState {
        (self.route.state).if_available(|| self.unrepaired.is_some() || self.has_repair())
    }

    /// Returns the properties for the repaired store, if the route names that and it is ready.
    pub fn after_repair(&self) -> Option<Self> {
        let repaired = self.repaired.as_ref()?.as_ref().ok()?;
        (self.state() == StoreState::Repaired).then(|| Self {
            loaded: repaired.clone(),
            unrepaired: Some(self.loaded.clone()),
            queries: self.queries.after_repair(),
            background: BackgroundSimulationQueue::default(),
            consumer_offsets: None,
            request_offsets: Callback::noop(),
            ..self.clone()
        })
    }

    /// Returns the step that the route names, if the recovery has it.
    pub fn requested_step(&self) -> Option<u32> {
        (self.route.step).filter(|step| (1..=self.loaded.step_count()).contains(step))
    }

    /// Returns the recovery options with the detected release filled in, so that edits to a copy
    /// cannot change which release is used.
    pub fn options_with_pinned_release(&self) -> RecoveryOptions {
        let broker = &self.loaded.outcome.broker;
        RecoveryOptions {
            release: Some(broker.release_option(&broker.release)),
            ..self.loaded.options.clone()
        }
    }

    /// Returns the repair plans, best first, once they have been simulated. They are the advice
    /// only if [`Self::has_own_steps`].
    pub fn repair_plans(&self) -> Option<&[Plan]> {
        self.background.found_plans()
    }

    /// Passes the diagnosis of the store to `view`.
    pub fn with_diagnosis<T>(&self, view: impl FnOnce(Diagnosed<'_>) -> T) -> T {
        let plans = self.background.plans.clone().and_then(Result::ok);
        view(Diagnosed {
            diagnosis: &self.loaded.diagnosis(plans),
            outcome: &self.loaded.outcome,
            plans: self.repair_plans().unwrap_or_default(),
        })
    }

    /// Returns the route that opens the store with another release, given by its full name.
    pub fn route_with_release(&self, release: &str) -> Route {
        self.route.with_options(RecoveryOptions {
            release: Some(release.to_owned()),
            ..self.route.asked.clone()
        })
    }

    /// Navigates to a route, as a new history entry.
    pub fn navigate_to(&self, route: Route) {
        self.on_navigate.emit(Navigation::To(Box::new(route)));
    }

    /// Selects a location in a file.
    pub fn select(&self, location: Location) {
        self.on_navigate.emit(Navigation::Choose(Some(location)));
    }

    /// Returns the handler that selects a row of the current view's table. The route keeps the
    /// row's key as the view's filter.
    pub fn select_row(&self) -> Callback<String> {
        let view = self.route.view;
        self.on_navigate
            .reform(move |key| Navigation::Filter(view, key))
    }

    /// Returns a click handler that navigates to a route.
    pub fn navigate_on_click(&self, route: Route) -> Callback<MouseEvent> {
        self.on_navigate
            .reform(move |_| Navigation::To(Box::new(route.clone())))
    }

    /// Returns the consumer offsets, if they have been loaded successfully.
    pub fn loaded_consumer_offsets(&self) -> Option<&ConsumerOffsets> {
        let offsets = self.consumer_offsets.as_ref()?.as_ref();
        offsets.ok().map(|offsets| &**offsets)
    }

    /// Returns the glossary of this broker's terms.
    pub fn broker_glossary(&self) -> Rc<Glossary> {
        self.loaded.broker_glossary(self.language)
    }

    /// Returns the text for a key, in this broker's terminology.
    pub fn broker_specific_text(&self, key: &str) -> &'static str {
        broker_terms::broker_text(&self.loaded.outcome, key, self.language)
    }

    /// Returns the field names that a message filter accepts for this broker.
    pub fn message_filter_fields(&self) -> FilterFields {
        message_filter::fields_for_broker(&self.loaded.outcome)
    }
}

/// Sends a view's query, and passes the reply to the view as a message. `to_message` may return an
/// `Option`, to ignore some replies.
fn send_query<C, Q, M>(ctx: &Context<C>, query: Q, to_message: impl Fn(Q::Reply) -> M + 'static)
where
    C: Component<Properties = ViewProps>,
    Q: Query,
    M: Into<Option<C::Message>>,
{
    let link = ctx.link().clone();
    ctx.props().queries.send(query, move |reply| {
        if let Some(message) = to_message(reply).into() {
            link.send_message(message);
        }
    });
}
