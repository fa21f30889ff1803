//! Has the nodes of an input compared, once for all of them.

use super::Loader;
use crate::app::cluster::Cluster;
use crate::app::routing::Router;
use crate::app::state::{LoadedStore, PtrEqRc, Screen};
use crate::app::workers::WorkerRole;
use crate::app::{AppMsg, query};
use std::rc::Rc;
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::contents::rows::Explanation;
use storescope_model::facts;
use storescope_view::cluster::nodes::NodePlace;
use storescope_view::navigation::answers::ClusterAnswers;
use storescope_view::navigation::route::{Route, View};
use storescope_view::protocol::StoreSummary;

/// The id of the explanation for a comparison whose worker has failed.
const INTERRUPTED: &str = "interrupted";

impl Loader {
    /// Finds the nodes of the open input. Their comparison is kept if only the chosen one changes.
    pub(super) fn update_cluster(&mut self, loaded: &LoadedStore, answers: &ClusterAnswers) {
        let (files, options) = (self.files().clone(), &loaded.options);
        let earlier = (self.cluster.take())
            .filter(|cluster| cluster.applies_to(&files, options) && cluster.answers == *answers);
        let find = || Cluster::of(&files, &loaded.summary, options, answers.clone());
        self.cluster = earlier.or_else(|| find().map(PtrEqRc::new));
        self.request_comparison();
    }

    /// Compares the nodes again if the answers differ from those of their comparison.
    pub(super) fn follow_answers(&mut self, answers: &ClusterAnswers) {
        if let Some(cluster) = self.cluster.as_mut().filter(|it| it.answers != *answers) {
            *cluster = PtrEqRc::new(cluster.with_answers(answers.clone()));
            self.request_comparison();
        }
    }

    /// Ends the load of an input without a store, if it has summaries. Returns false otherwise.
    pub(super) fn show_nodes_without_store(
        &mut self,
        router: &mut Router,
        summary: &StoreSummary,
    ) -> bool {
        let Some(load) = &self.load else {
            return false;
        };
        let route = Some(router.route()).filter(|it| it.source.as_ref() == Some(&load.source));
        let answers = route
            .map(|it| it.answers.cluster.clone())
            .unwrap_or_default();
        let cluster = Cluster::of(self.files(), summary, &load.options, answers);
        let Some(cluster) =
            cluster.filter(|cluster| summary.capsule.is_none() && !cluster.has_store())
        else {
            return false;
        };
        router.show(load.source.clone(), load.options.clone(), View::Result);
        self.cancel_load();
        self.cluster = Some(PtrEqRc::new(cluster));
        self.screen = Screen::Nodes;
        self.request_comparison();
        true
    }

    /// Returns the route with the shown node chosen, if its view is about one node. A node that is
    /// merely the first of several stores is analysed without its role in the cluster.
    pub fn route_with_node(&self, route: &Route) -> Option<Route> {
        let is_open = self.load.is_none() && matches!(self.screen, Screen::Recovery(_));
        let cluster = self.cluster.as_ref().filter(|_| is_open)?;
        let needs_node = route.view != View::Result
            && route.asked.store.is_none()
            && route.asked.has_no_store_edits()
            && cluster.chosen_node(route).is_none();
        let NodePlace::Folder(folder) = &cluster.shown_node(route).filter(|_| needs_node)?.place
        else {
            return None;
        };
        let mut route = route.clone();
        route.asked.store = Some(folder.clone());
        route.is_node_implied = true;
        Some(route)
    }

    /// Returns to all nodes on the only view that shows them, unless the user has chosen one.
    pub fn leave_implied_node(&self, next: &mut Route) {
        if let Some(cluster) = &self.cluster
            && next.is_node_implied
            && next.view == View::Result
        {
            *next = cluster.route_to_all(next);
        }
    }

    pub fn choose_node(&mut self, router: &mut Router) {
        let old = router.route().clone();
        if let Some(route) = self.route_with_node(&old) {
            router.replace(route);
            self.follow_route(router, &old);
        }
    }

    /// Returns the cluster if it waits for a comparison on which no worker is working.
    fn stalled_cluster(&self) -> Option<PtrEqRc<Cluster>> {
        let is_awaited =
            |cluster: &PtrEqRc<Cluster>| cluster.comparison.is_none() || cluster.is_provisional;
        (self.cluster.clone())
            .filter(|cluster| is_awaited(cluster) && !self.queries.is_comparing_nodes())
    }

    /// Repeats a comparison that a cancelled load has ended.
    pub(super) fn resume_comparison(&self) {
        if self.stalled_cluster().is_some() {
            self.request_comparison();
        }
    }

    /// Stops waiting for a comparison that was lost in a worker's failure.
    pub(super) fn abandon_comparison(&mut self) {
        if let Some(cluster) = self.stalled_cluster() {
            self.on_nodes_compared(&cluster, Err(Explanation::new(INTERRUPTED, facts! {})));
        }
    }

    /// Asks for the quick comparison, or for the complete one if that is provisional.
    fn request_comparison(&self) {
        let Some(cluster) = self.cluster.clone() else {
            return;
        };
        let (link, sender) = (self.link.clone(), self.queries.sender());
        let options = Box::new(cluster.options.clone());
        let gone = cluster.answers.gone.clone();
        if cluster.comparison.is_none() {
            sender.send(
                query::CompareReplicasQuickly { options, gone },
                move |reply| {
                    link.send_message(AppMsg::NodesCompared(cluster.clone(), reply));
                },
            );
        } else if cluster.is_provisional && !self.queries.is_comparing_nodes() {
            sender.send(query::CompareReplicas { options, gone }, move |reply| {
                let reply = reply.map(|comparison| (comparison, false));
                link.send_message(AppMsg::NodesCompared(cluster.clone(), reply));
            });
        }
    }

    /// Keeps the comparison of `cluster`, unless that has been closed. The flag in the reply is
    /// true if it is provisional.
    pub fn on_nodes_compared(
        &mut self,
        cluster: &PtrEqRc<Cluster>,
        reply: Result<(Box<ReplicaComparison>, bool), Explanation>,
    ) {
        if self.cluster.as_ref() == Some(cluster) {
            let mut compared = Cluster::clone(cluster);
            compared.is_provisional = matches!(reply, Ok((_, true)));
            compared.set_comparison(reply.map(|(comparison, _)| *comparison));
            self.cluster = Some(PtrEqRc::new(compared));
            self.request_comparison();
        }
    }

    /// Repeats the queries of the views, and an unfinished comparison.
    pub fn repeat_queries(&mut self) {
        if let Some(cluster) = &mut self.cluster
            && matches!(&cluster.comparison, Some(Err(why)) if why.id == INTERRUPTED)
        {
            Rc::make_mut(&mut cluster.0).comparison = None;
        }
        self.queries.recreate_views();
        self.request_comparison();
    }

    /// Cancels the slow queries, and with them an unfinished comparison. A quick one stays.
    pub fn cancel_queries(&mut self) {
        self.queries.cancel_slow_queries();
        self.queries.is_cancelled = !self.queries.workers.is_running(WorkerRole::Recover);
        self.queries.recreate_views();
        if let Some(cluster) = self.cluster.as_mut().filter(|it| it.is_provisional) {
            Rc::make_mut(&mut cluster.0).is_provisional = false;
        }
        if let Some(cluster) = self.cluster.clone().filter(|it| it.comparison.is_none()) {
            self.on_nodes_compared(&cluster, Err(Explanation::new("cancelled", facts! {})));
        }
    }
}
