//! The nodes of an input that has several, and their comparison.

use super::input::{self, InputFiles};
use super::state::PtrEqRc;
use std::rc::Rc;
use storescope_language::Language;
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::contents::rows::Explanation;
use storescope_model::{Finding, facts};
use storescope_view::cluster::nodes::{Node, NodePlace, ServedCluster, route_to_all_nodes};
use storescope_view::cluster::shared::{ClusterStartup, SharedCluster};
use storescope_view::cluster::summary::cluster_summary;
use storescope_view::navigation::answers::ClusterAnswers;
use storescope_view::navigation::route::Route;
use storescope_view::protocol::StoreSummary;
use storescope_view::summary::{Invocation, Summary};

#[derive(Clone)]
pub struct Cluster {
    pub nodes: Vec<Node>,
    /// `None` while a worker compares the nodes.
    pub comparison: Option<Result<PtrEqRc<ReplicaComparison>, Explanation>>,
    /// True while a worker reads the files that `comparison` has left out.
    pub is_provisional: bool,
    pub options: RecoveryOptions,
    pub answers: ClusterAnswers,
    /// The comparison that came with the input, from `storescope open` or in a capsule. The page
    /// cannot repeat it.
    given: Option<Rc<ServedCluster>>,
    /// The choices of a capsule's author.
    pub saved_startup: Option<ClusterStartup>,
    /// Why the names files beside a capsule were not used.
    pub saved_warnings: Vec<Finding>,
    files: Rc<InputFiles>,
}

/// The comparison that a report or a capsule is to show.
#[derive(Clone, PartialEq)]
pub struct ShownCluster {
    pub comparison: PtrEqRc<ReplicaComparison>,
    pub startup: ClusterStartup,
}

impl ShownCluster {
    pub fn to_shared(&self) -> Box<SharedCluster> {
        Box::new(SharedCluster {
            startup: self.startup.clone(),
            comparison: ReplicaComparison::clone(&self.comparison),
            warnings: Vec::new(),
        })
    }
}

/// Returns the comparison that came with the input, if one did.
fn given_comparison(files: &InputFiles, summary: &StoreSummary) -> Option<ServedCluster> {
    let given = match input::cluster_served_by_cli().filter(|_| files.is_served) {
        Some(json) => serde_json::from_str(&json).map_err(|error| error.to_string()),
        None => summary.saved_cluster.clone()?.map(ServedCluster::from),
    };
    Some(given.unwrap_or_else(|why| ServedCluster {
        nodes: Vec::new(),
        comparison: Err(why),
        invocation: Invocation::default(),
    }))
}

impl Cluster {
    /// Returns `None` for the input of a single node.
    pub fn of(
        files: &Rc<InputFiles>,
        summary: &StoreSummary,
        options: &RecoveryOptions,
        answers: ClusterAnswers,
    ) -> Option<Self> {
        let stores = summary.stores.iter().map(|folder| Node {
            name: if folder == "." { &summary.name } else { folder }.clone(),
            place: NodePlace::Folder(folder.clone()),
        });
        let summaries = summary.node_summaries.iter().map(|name| Node {
            name: name.clone(),
            place: NodePlace::Elsewhere,
        });
        let given = given_comparison(files, summary).map(Rc::new);
        let has_several = summary.stores.len() > 1 || !summary.node_summaries.is_empty();
        let saved = summary.saved_cluster.iter().flatten();
        let cluster = Self {
            nodes: match &given {
                Some(given) => given.nodes.clone(),
                None if has_several => stores.chain(summaries).collect(),
                None => return None,
            },
            comparison: None,
            is_provisional: false,
            options: options.clone(),
            answers: ClusterAnswers::default(),
            given,
            saved_warnings: saved
                .clone()
                .flat_map(|saved| saved.warnings.clone())
                .collect(),
            saved_startup: saved.map(|saved| saved.startup.clone()).next(),
            files: files.clone(),
        };
        Some(cluster.with_answers(answers))
    }

    /// Returns true if the page itself compares the nodes, and can do so under other options.
    pub fn can_compare_again(&self) -> bool {
        self.given.is_none()
    }

    /// Returns the choices for the startup. `is_past` is what the open store says about its time.
    pub fn startup(&self, is_past: bool) -> ClusterStartup {
        self.saved_startup.clone().unwrap_or(ClusterStartup {
            release: self.options.release.clone(),
            at: self.options.at,
            is_past,
        })
    }

    pub fn set_comparison(&mut self, comparison: Result<ReplicaComparison, Explanation>) {
        self.comparison = Some(comparison.map(|mut comparison| {
            comparison
                .resend_from_ms
                .take_if(|_| self.answers.hosts_stayed_up);
            PtrEqRc::new(comparison)
        }));
    }

    /// Returns these nodes under other answers. Unless their comparison came with the input, they
    /// must be compared again.
    pub fn with_answers(&self, answers: ClusterAnswers) -> Self {
        let mut cluster = Self {
            comparison: None,
            is_provisional: false,
            answers,
            ..self.clone()
        };
        if let Some(given) = &self.given {
            let explain = |why| Explanation::new("not-compared", facts! { why = why });
            cluster.set_comparison(given.comparison.clone().map_err(explain));
        }
        cluster
    }

    /// Returns true if another comparison would have the same result, or would not be shown.
    pub fn applies_to(&self, files: &Rc<InputFiles>, options: &RecoveryOptions) -> bool {
        let is_same_startup =
            options.release == self.options.release && options.at == self.options.at;
        Rc::ptr_eq(files, &self.files) && (is_same_startup || !options.has_no_store_edits())
    }

    /// Returns the options of `route` as the comparison has applied them to its store. The page
    /// compares again for another version or time, whereas `storescope open` compares only once.
    fn compared_options(&self, route: &Route) -> RecoveryOptions {
        let mut served = self.nodes.iter().filter_map(|node| match &node.place {
            NodePlace::Served(fragment) => Some(Route::parse(fragment)),
            _ => None,
        });
        let store = route.asked.store.clone();
        match served.find(|served| served.source == route.source) {
            Some(served) => RecoveryOptions {
                store,
                ..served.asked
            },
            None => RecoveryOptions {
                store,
                release: route.asked.release.clone(),
                at: route.asked.at,
                ..RecoveryOptions::default()
            },
        }
    }

    /// Returns true if the user has given the shown node options that the comparison ignores.
    pub fn ignores_options_of(&self, route: &Route) -> bool {
        // Whoever adds nodes to a store with changed options first wants to see them together.
        let is_as_opened = self.can_compare_again()
            && self.chosen_node(route).is_none()
            && route.asked == self.options;
        !is_as_opened && route.asked != self.compared_options(route)
    }

    /// Returns `route` without the options that the comparison ignores.
    pub fn route_as_compared(&self, route: &Route) -> Route {
        route.with_options(self.compared_options(route))
    }

    pub fn route_to_all(&self, route: &Route) -> Route {
        route_to_all_nodes(&self.route_as_compared(route))
    }

    /// Returns the route to `node`, with any version and time that the user has chosen.
    pub fn route_to(&self, node: &Node, route: &Route) -> Route {
        let (mut next, compared) = (node.route_from(route), self.compared_options(route));
        if route.asked.release != compared.release {
            next.asked.release.clone_from(&route.asked.release);
        }
        if route.asked.at != compared.at {
            next.asked.at = route.asked.at;
        }
        next
    }

    pub fn has_store(&self) -> bool {
        self.nodes
            .iter()
            .any(|node| node.place != NodePlace::Elsewhere)
    }

    /// Returns true if the page's input has the store of the node with this index in `comparison`,
    /// which lists the stores before the summaries.
    pub fn has_store_of(&self, comparison: &ReplicaComparison, node: usize) -> bool {
        let summaries = self
            .nodes
            .iter()
            .filter(|it| it.place == NodePlace::Elsewhere);
        self.can_compare_again() && node + summaries.count() < comparison.nodes.len()
    }

    pub fn chosen_node(&self, route: &Route) -> Option<&Node> {
        self.nodes.iter().find(|node| node.is_chosen_by(route))
    }

    /// Returns the node that the views of one node show: the chosen one, or else the open one.
    pub fn shown_node(&self, route: &Route) -> Option<&Node> {
        let is_open = |node: &&Node| {
            node.place != NodePlace::Elsewhere && node.route_from(route).source == route.source
        };
        self.chosen_node(route)
            .or_else(|| self.nodes.iter().find(is_open))
            .or(self.nodes.first())
    }

    pub fn describe(&self, comparison: &ReplicaComparison, language: Language) -> Summary {
        let invocation = match &self.given {
            Some(given) => given.invocation.clone(),
            None => self.startup(false).invocation(comparison),
        };
        cluster_summary(comparison, language, &invocation)
    }
}
