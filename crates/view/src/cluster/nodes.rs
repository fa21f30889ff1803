//! The nodes of the cluster that the page shows, and the route to each.

use super::shared::SharedCluster;
use crate::navigation::route::{Route, View};
use crate::summary::Invocation;
use serde::{Deserialize, Serialize};
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::replicas::ReplicaComparison;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Node {
    pub name: String,
    pub place: NodePlace,
}

/// Where the page finds the files of a node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum NodePlace {
    /// This folder of the input.
    Folder(String),
    /// A store that `storescope open` serves under this URL fragment.
    Served(String),
    /// Only a summary is here.
    Elsewhere,
}

impl Node {
    pub fn is_chosen_by(&self, route: &Route) -> bool {
        match (&route.node, &self.place) {
            (Some(name), _) => *name == self.name,
            (None, NodePlace::Folder(folder)) => route.asked.store.as_ref() == Some(folder),
            (None, _) => false,
        }
    }

    /// Returns the route that shows this node in the view of `route`.
    pub fn route_from(&self, route: &Route) -> Route {
        let node = Some(self.name.clone());
        match &self.place {
            NodePlace::Folder(folder) => in_folder(route, Some(folder.clone())),
            NodePlace::Served(fragment) => Route {
                node,
                answers: route.answers.clone(),
                ..Route::parse(fragment).in_view(route.view)
            },
            NodePlace::Elsewhere => Route {
                node,
                ..route.clone()
            },
        }
    }
}

/// Returns the route to Result, which is the only view of all nodes together.
pub fn route_to_all_nodes(route: &Route) -> Route {
    in_folder(route, None).in_view(View::Result)
}

fn in_folder(route: &Route, store: Option<String>) -> Route {
    let options = RecoveryOptions {
        store,
        edits: Vec::new(),
        actions: Vec::new(),
        ..route.asked.clone()
    };
    Route {
        node: None,
        ..route.with_options(options)
    }
}

/// Nodes that were compared elsewhere: by `storescope open`, or for a capsule.
#[derive(Serialize, Deserialize)]
pub struct ServedCluster {
    pub nodes: Vec<Node>,
    /// The error says why the nodes cannot be compared.
    pub comparison: Result<ReplicaComparison, String>,
    pub invocation: Invocation,
}

impl From<SharedCluster> for ServedCluster {
    fn from(saved: SharedCluster) -> Self {
        let nodes = saved.comparison.nodes.iter().map(|node| Node {
            name: node.name.clone(),
            place: NodePlace::Elsewhere,
        });
        Self {
            nodes: nodes.collect(),
            invocation: saved.startup.invocation(&saved.comparison),
            comparison: Ok(saved.comparison),
        }
    }
}
