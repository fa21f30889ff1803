//! Sorts the paths on the command line into stores. Several directories of one broker are one
//! store.

use std::fs;
use std::path::{Path, PathBuf};
use storescope_bytes::store::disk;
use storescope_bytes::store::host::Host;
use storescope_engine::Analysis;
use storescope_engine::input::{DirectoryIdentity, DirectoryRelation};
use storescope_model::broker::RecoveryOptions;

/// What several paths mean to a command.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Grouping {
    /// They are the directories of one broker, and then any older copies of them.
    OneStore,
    /// They are the directories of one broker, and then those of its replicas.
    StoreAndReplicas,
    /// They are the directories of any number of brokers.
    Stores,
    /// They are the directories of one broker, or one path for each of two.
    OneOrTwoStores,
    /// Like `OneOrTwoStores`, but two paths are two stores even if they could be one.
    Pair,
    /// Each path is a node.
    Nodes,
}

/// Returns the paths of each store, in the order of the arguments. The directories of `host` belong
/// together even if one is empty.
pub fn group_into_stores(
    grouping: Grouping,
    paths: &[PathBuf],
    host: Option<&Host>,
) -> Result<Vec<Vec<PathBuf>>, String> {
    let apart = || paths.iter().map(|path| vec![path.clone()]).collect();
    let mut splits = (2..=paths.len()).rev().map(|count| paths.split_at(count));
    let of_host = splits.find(|(own, _)| host.is_some_and(|host| host.is_at(own)));
    match (grouping, paths.len()) {
        (_, ..=1) | (Grouping::Nodes, _) => Ok(apart()),
        _ if let Some((own, [])) = of_host => Ok(vec![own.to_vec()]),
        (Grouping::Pair, 2) => Ok(apart()),
        (Grouping::StoreAndReplicas | Grouping::Stores, _) => Ok(match of_host {
            Some((own, others)) => [vec![own.to_vec()], group_by_broker(others)].concat(),
            None => group_by_broker(paths),
        }),
        (Grouping::Pair | Grouping::OneOrTwoStores, _) => match group_by_broker(paths) {
            stores if stores.len() == 1 || paths.len() == 2 => Ok(stores),
            _ => Err(
                "two nodes are compared by one PATH each; for a node with several directories, give the folder that holds them"
                    .to_owned(),
            ),
        },
        _ => require_one_broker(paths).map(|()| match group_by_broker(paths) {
            stores if are_store_and_older_copies(&stores) => stores,
            _ => vec![paths.to_vec()],
        }),
    }
}

/// Only the logs tell an older copy from a directory of the broker that has the same partitions.
fn are_store_and_older_copies(stores: &[Vec<PathBuf>]) -> bool {
    let open = |paths: &Vec<PathBuf>| {
        let files = Analysis::list_files(paths, &mut drop).ok()?;
        Analysis::from_files(files, &RecoveryOptions::default(), &mut drop).ok()
    };
    let [own, others @ ..] = stores else {
        return false;
    };
    let is_older = |own: &Analysis, other| open(other).is_some_and(|it| own.has_older_copy(&it));
    !others.is_empty() && open(own).is_some_and(|own| others.iter().all(|it| is_older(&own, it)))
}

/// Returns true unless `paths` are the parts of one broker's store.
pub fn are_several_nodes(paths: &[PathBuf]) -> bool {
    paths.len() > 1 && require_one_broker(paths).is_err()
}

fn identify(path: &Path) -> DirectoryIdentity {
    let shown = path.display().to_string();
    match disk::open_top_level(path) {
        Ok(names) => DirectoryIdentity::read(names, &shown),
        Err(error) => DirectoryIdentity::unknown(format!("{shown}: {error}")),
    }
}

/// Groups the directories that complement each other. A copy of a directory is a store of its own,
/// which can serve as a replica.
fn group_by_broker(paths: &[PathBuf]) -> Vec<Vec<PathBuf>> {
    let mut stores: Vec<Vec<(PathBuf, DirectoryIdentity)>> = Vec::new();
    for path in paths {
        let identity = identify(path);
        let store = stores.iter_mut().find(|store| {
            let mut relations = store.iter().map(|(_, other)| other.relation_to(&identity));
            relations.all(|relation| relation == DirectoryRelation::SameBroker)
        });
        match store {
            Some(store) => store.push((path.clone(), identity)),
            None => stores.push(vec![(path.clone(), identity)]),
        }
    }
    let paths_of = |store: Vec<(PathBuf, _)>| store.into_iter().map(|(path, _)| path).collect();
    stores.into_iter().map(paths_of).collect()
}

/// Fails unless all paths are directories of one broker. A partition may be in two of them, because
/// the analysis reports that.
pub fn require_one_broker(paths: &[PathBuf]) -> Result<(), String> {
    let mut earlier: Vec<(&PathBuf, DirectoryIdentity)> = Vec::new();
    for path in paths {
        let identity = identify(path);
        for (other_path, other) in &earlier {
            if let DirectoryRelation::Separate(why) = other.relation_to(&identity) {
                return Err(format!(
                    "unexpected PATH: {} and {} cannot be read as one broker's directories ({why}); give one store or the folder that holds it, \
                     or compare nodes with `storescope replicas`",
                    other_path.display(),
                    path.display()
                ));
            }
        }
        earlier.push((path, identity));
    }
    Ok(())
}

/// Returns true for `-`, and for a pipe such as `/dev/stdin` or `<(ssh HOST tar c store)`.
pub fn is_stream(path: &Path) -> bool {
    path == Path::new("-") || fs::metadata(path).is_ok_and(|meta| is_pipe(&meta))
}

#[cfg(unix)]
fn is_pipe(meta: &fs::Metadata) -> bool {
    std::os::unix::fs::FileTypeExt::is_fifo(&meta.file_type())
}

#[cfg(not(unix))]
fn is_pipe(_: &fs::Metadata) -> bool {
    false
}
