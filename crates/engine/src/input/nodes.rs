//! Finds the stores of several nodes in one input.

use super::{BrokerList, OpenedStore};
use std::collections::BTreeSet;
use std::rc::Rc;
use storescope_bytes::store::{ReadAt, Store, StorePath};
use storescope_model::Finding;
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::replicas::SUMMARY_ENDING;

/// The maximum number of other nodes whose files are used as sources for a repair.
const MAX_REPLICAS: usize = 8;

impl BrokerList<'_> {
    /// Like [`Self::open_nodes`], for an input whose archives are expanded. Each node gets the
    /// warnings among their `findings`, because it may lack the files that were left out.
    pub(crate) fn open_expanded_nodes(
        self,
        input: &Store,
        findings: &[Finding],
        options: &RecoveryOptions,
    ) -> Vec<(String, OpenedStore)> {
        let folders = self.store_folders(input);
        if self.split_store_main_folder(input, &folders).is_some() {
            return Vec::new();
        }
        let open = |node: StorePath| {
            let mut opened = self.open_node(input, &node, options)?;
            let warnings = findings.iter().filter(|finding| finding.is_serious());
            opened.findings.extend(warnings.cloned());
            Some((node.to_string(), opened))
        };
        let mut nodes = node_folders(&folders);
        nodes.extend(folders_of_wiped_nodes(input, &nodes));
        nodes.into_iter().filter_map(open).collect()
    }

    /// Returns the stores of the other nodes in an input. `folders` are all its stores, and
    /// `chosen` is the one that is analysed.
    pub(super) fn open_other_node_stores(
        self,
        input: &Store,
        folders: &[StorePath],
        chosen: &StorePath,
        options: &RecoveryOptions,
    ) -> Vec<Store> {
        let others = node_folders(folders)
            .into_iter()
            .filter(|node| node != chosen && chosen.below(node).is_none());
        others
            .take(MAX_REPLICAS)
            .filter_map(|node| Some(self.open_node(input, &node, options)?.store))
            .collect()
    }

    fn open_node(
        self,
        input: &Store,
        node: &StorePath,
        options: &RecoveryOptions,
    ) -> Option<OpenedStore> {
        let options = RecoveryOptions {
            store: None,
            ..options.clone()
        };
        self.open(input.rooted_at(node), &options, &mut |_| {}).ok()
    }
}

pub(crate) type NamedFile = (String, Rc<dyn ReadAt>);

/// Returns the files with the name of a summary, except the `._` files that macOS adds to archives.
pub(crate) fn files_named_as_summaries(expanded: &Store) -> Vec<NamedFile> {
    expanded
        .files()
        .filter(|(path, _)| {
            let name = path.name().trim_end_matches(".gz");
            name.ends_with(SUMMARY_ENDING) && !name.starts_with("._")
        })
        .map(|(path, file)| (path.to_string(), file.clone()))
        .collect()
}

/// Returns one folder for each broker node. These are the direct subfolders of the stores' deepest
/// common ancestor.
fn node_folders(stores: &[StorePath]) -> BTreeSet<StorePath> {
    let [first, _, ..] = stores else {
        return BTreeSet::new();
    };
    let parent = |folder: &StorePath| (!folder.as_str().is_empty()).then(|| folder.parent());
    let mut ancestors = std::iter::successors(Some(first.parent()), parent);
    let contains_all_stores =
        |folder: &StorePath| stores.iter().all(|store| store.below(folder).is_some());
    let common_ancestor = ancestors
        .find(contains_all_stores)
        .unwrap_or_else(|| StorePath::new(""));
    let node_folder_of = |store: &StorePath| {
        let name = store.below(&common_ancestor)?.split('/').next()?;
        (!name.is_empty()).then(|| common_ancestor.join(name))
    };
    stores.iter().filter_map(node_folder_of).collect()
}

/// Returns the folders beside `nodes` that have the same settings file as all of those. A node that
/// has lost its directories has nothing else by which to recognise it.
fn folders_of_wiped_nodes(input: &Store, nodes: &BTreeSet<StorePath>) -> Vec<StorePath> {
    let Some(first) = nodes.first() else {
        return Vec::new();
    };
    let has = |folder: &StorePath, name: &str| input.get(&folder.join(name)).is_some();
    let mut names = input.list(first).unwrap_or_default();
    names.retain(|entry| {
        let name = entry.name.as_str();
        let is_settings =
            name.ends_with(".conf") || name.ends_with(".properties") && name != "meta.properties";
        is_settings && nodes.iter().all(|node| has(node, name))
    });
    let beside = input.dirs().filter(|dir| dir.parent() == first.parent());
    let with_settings = beside.filter(|dir| names.iter().any(|entry| has(dir, &entry.name)));
    with_settings.cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_is_the_folder_in_which_the_paths_of_the_stores_first_differ() {
        let nodes = |stores: &[&str]| {
            let stores: Vec<StorePath> = stores.iter().map(|path| StorePath::new(path)).collect();
            node_folders(&stores)
                .iter()
                .map(ToString::to_string)
                .collect::<Vec<_>>()
        };
        assert_eq!(nodes(&["a/store", "b/store"]), ["a", "b"]);
        assert_eq!(nodes(&["x/n1/d1", "x/n1/d2", "x/n2/d1"]), ["x/n1", "x/n2"]);
        assert_eq!(nodes(&["", "backup"]), ["backup"]);
        assert!(nodes(&["a/store"]).is_empty());
    }
}
