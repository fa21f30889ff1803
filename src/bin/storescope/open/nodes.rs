//! Opens the nodes that `open` names, and compares them if there are several. That is done before
//! the page is served, so that errors and the prompts of ssh appear in the terminal.

use super::worker_process::HostSettings;
use crate::args::CommonArgs;
use crate::commands::{cluster_screen, replicas};
use crate::node_address::Address;
use crate::nodes::open::{arguments, shared_options};
use crate::settings_file::is_settings_file;
use crate::{input, terminal};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use storescope_view::cluster::nodes::{Node, NodePlace, ServedCluster};
use storescope_view::compare::nodes::SERVED_STORE_SUFFIX;
use storescope_view::navigation::route::{Route, StoreSource, View};

/// A store on this host, which the page reads through worker processes.
pub struct ServedStore {
    pub name: String,
    pub paths: Vec<PathBuf>,
    pub host: HostSettings,
    /// The route that opens its Result with its options.
    pub route: Route,
}

impl ServedStore {
    fn new(name: String, args: &CommonArgs) -> Self {
        Self {
            route: Route {
                asked: args.options.clone(),
                view: View::Result,
                ..Route::new(StoreSource::Own(name.clone()))
            },
            name,
            paths: args.paths.clone(),
            host: HostSettings {
                settings: args.options.host_settings.clone(),
                files: args.host.clone(),
            },
        }
    }
}

#[derive(Default)]
pub struct ServedNodes {
    pub stores: Vec<ServedStore>,
    pub cluster: Option<ServedCluster>,
}

impl ServedNodes {
    pub fn open(args: &CommonArgs) -> Result<Self, String> {
        if args.paths.is_empty() {
            return Ok(Self::default());
        }
        let all_paths: Vec<_> = [&args.paths]
            .into_iter()
            .chain(&args.other_stores)
            .collect();
        let first_paths = all_paths
            .iter()
            .map(|paths| paths[0].canonicalize().unwrap_or_else(|_| paths[0].clone()));
        let mut names = unique_store_display_names(&first_paths.collect::<Vec<_>>());
        if all_paths.len() > 1 {
            return Self::compare(args, names.into_iter().zip(all_paths));
        }
        if let Some(host) = Address::parse(&args.path)?.host {
            return Err(format!(
                "to see one node, run `storescope open` on {host}; to compare it, also name the other nodes"
            ));
        }
        input::open_first(args)?;
        Ok(Self {
            stores: vec![ServedStore::new(names.remove(0), args)],
            cluster: None,
        })
    }

    fn compare<'p>(
        args: &CommonArgs,
        named: impl Iterator<Item = (String, &'p Vec<PathBuf>)>,
    ) -> Result<Self, String> {
        let (mut stores, mut nodes, mut peers) = (Vec::new(), Vec::new(), Vec::new());
        for (store_name, paths) in named {
            let typed: Vec<_> = paths.iter().map(|path| path.to_string_lossy()).collect();
            let name = typed.join(", ");
            let elsewhere = replicas::nodes_elsewhere(args, &Address::parse(&paths[0])?)?;
            if elsewhere.is_empty() {
                let mut own = arguments_of_node(args, paths)?;
                let store = ServedStore::new(store_name, &own);
                let analysis = input::open_for_command(&mut own)?;
                peers.push(replicas::in_process(args, &name, analysis));
                let place = NodePlace::Served(store.route.fragment());
                stores.push(store);
                nodes.push(Node { name, place });
            }
            for peer in elsewhere {
                let (name, place) = (peer.name().to_owned(), NodePlace::Elsewhere);
                nodes.push(Node { name, place });
                peers.push(Ok(peer));
            }
        }
        let peers: Result<_, String> = peers.into_iter().collect();
        let comparison = peers.and_then(|peers| replicas::compare(args, peers));
        match &comparison {
            // Stores that are no replicas of each other can still be viewed.
            Err(why) if stores.len() == nodes.len() => terminal::queue_note(why),
            Err(why) => return Err(why.clone()),
            Ok(_) => {}
        }
        let invocation = cluster_screen::invocation(args, nodes.iter().map(|node| &*node.name));
        Ok(Self {
            stores,
            cluster: Some(ServedCluster {
                nodes,
                comparison,
                invocation,
            }),
        })
    }
}

/// Returns the arguments for a node on this host. The paths in `--conf` are the first node's.
fn arguments_of_node(args: &CommonArgs, paths: &[PathBuf]) -> Result<CommonArgs, String> {
    if let [path] = paths
        && is_settings_file(path)
    {
        return arguments(path, &shared_options(args));
    }
    let mut own = args.clone();
    if paths != args.paths {
        own.paths = paths.to_vec();
        own.host = None;
        own.options.host_settings.clear();
    }
    Ok(own)
}

/// Returns the name under which the web page shows each store. A suffix distinguishes served stores
/// from folders that the user drops onto the page. Stores with the same folder name are prefixed
/// with parent folders until they differ.
fn unique_store_display_names(nodes: &[PathBuf]) -> Vec<String> {
    let deepest = nodes.iter().map(|node| node.components().count()).max();
    let names = |parts: usize| {
        let name = |node: &PathBuf| {
            format!(
                "{}{SERVED_STORE_SUFFIX}",
                join_last_path_components(node, parts)
            )
        };
        nodes.iter().map(name).collect::<Vec<_>>()
    };
    let differ = |names: &Vec<String>| names.iter().collect::<BTreeSet<_>>().len() == names.len();
    let deepest = deepest.unwrap_or(1);
    let distinct = (1..=deepest).map(names).find(differ);
    distinct.unwrap_or_else(|| names(deepest))
}

/// Joins the last `parts` components of a path: two parts of `/data/broker-a/store` give
/// `broker-a:store`.
fn join_last_path_components(node: &Path, parts: usize) -> String {
    let all: Vec<_> = node.iter().map(|part| part.to_string_lossy()).collect();
    let above = all.len().saturating_sub(parts);
    all.get(above..).unwrap_or(&all).join(":")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn folders_with_the_same_name_are_distinguished_by_their_parents() {
        let names = |paths: &[&str]| {
            unique_store_display_names(&paths.iter().map(PathBuf::from).collect::<Vec<_>>())
        };
        assert_eq!(names(&["/a/store"]), ["store (storescope open)"]);
        assert_eq!(
            names(&["/data/a/store", "/data/b/store"]),
            ["a:store (storescope open)", "b:store (storescope open)"]
        );
    }
}
