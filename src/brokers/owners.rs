//! Finds files and folders that the broker needs and that its user may not read or write.
//!
//! No file says which user runs the broker. Unless the options name one, it is taken to be the user, other than root, who owns most of
//! the files that the broker writes.

use crate::broker::{Broker, BrokerUser, FileUse};
use crate::facts;
use crate::recovery::finding::{MIXED_OWNERS, UNSAVED_STATE};
use crate::recovery::{Fact, Finding, Location, Severity};
use crate::store::access::Ownership;
use crate::store::{Store, StorePath};
use std::collections::{BTreeMap, BTreeSet};
use std::iter::successors;

const ROOT: u32 = 0;

/// Returns a finding if the broker lacks a permission that it needs. `store` was opened from `folder` of the input. Unless the
/// user is named, a store that is entirely read-only is taken to be a copy for analysis, and only gets a note.
pub(super) fn check_ownership(
    broker: &dyn Broker,
    input: &Store,
    folder: &StorePath,
    store: &Store,
    named: Option<BrokerUser>,
) -> Option<Finding> {
    let accesses = &input.accesses;
    let note = |id| Finding::new(id, Severity::Info, None, facts! {});
    let read_only = || note("store-read-only");
    let Some(top) = accesses.get(folder) else {
        return named.map(|_| note("owners-unknown"));
    };
    match named {
        Some(user) if user.uid == ROOT => return None,
        None if accesses.may_be_replaced => return None,
        None if accesses.is_uniform() => {
            return (accesses.is_read_only_here || !top.allows(top.uid, top.gid)).then(read_only);
        }
        _ => {}
    }
    let use_of = |path: &StorePath| broker.file_use(store, path);
    let inner = input.files().filter_map(|(path, _)| path.below(folder));
    let files: Vec<StorePath> = inner
        .map(StorePath::new)
        .filter(|path| use_of(path) != FileUse::Unused)
        .collect();
    let written = files.iter().filter(|path| use_of(path) != FileUse::Read);
    let access = |path: &StorePath| match path.as_str() {
        "" => top,
        inner => accesses.get(&folder.join(inner)).unwrap_or(top),
    };
    let owners = written.clone().map(access);
    let (uid, gid) = match named {
        Some(user) => (user.uid, likeliest_group(user, owners)),
        None => likeliest_user(owners)?,
    };
    // If root owns every file, the owners of the folders say nothing.
    let may = |path: &StorePath, allows: fn(Ownership, u32, u32) -> bool| match access(path) {
        own if uid == ROOT => allows(own, own.uid, own.gid),
        own => allows(own, uid, gid),
    };
    let may_read = |path: &StorePath| may(path, Ownership::allows_reading);
    let may_write = |path: &StorePath| may(path, Ownership::allows);
    if named.is_none() && !written.clone().any(may_write) {
        return Some(read_only());
    }
    let stops_startup = |path: &&StorePath| match use_of(path) {
        FileUse::Unused => false,
        FileUse::Read | FileUse::Extended => !may_read(path),
        FileUse::Written => !may_write(path),
        // An unreadable file is replaced by its backup, and a file in a closed folder counts as missing.
        FileUse::Saved => {
            let backup = StorePath::new(&format!("{}.bak", path.as_str()));
            let has_bad_backup = store.get(&backup).is_some() && !may_read(&backup);
            has_bad_backup && !may_read(path) && may_read(&path.parent())
        }
    };
    let fails_later = |path: &&StorePath| {
        matches!(use_of(path), FileUse::Extended | FileUse::Saved) && !may_write(path)
    };
    let parent = |path: &StorePath| (!path.as_str().is_empty()).then(|| path.parent());
    let paths: BTreeSet<StorePath> = files
        .iter()
        .flat_map(|file| successors(Some(file.clone()), parent))
        .collect();
    let report = |id, denied: Vec<&StorePath>| {
        let first = *denied.first()?;
        let word = |id: u32| Fact::word(id.to_string());
        let facts = facts! {
            path = Fact::path(super::display_path(first)),
            count = denied.len(),
            owner = word(access(first).uid),
            user = word(uid),
        };
        let place = Some(Location::whole(first, 0));
        Some(Finding::new(id, Severity::Warning, place, facts))
    };
    report(MIXED_OWNERS, paths.iter().filter(stops_startup).collect())
        .or_else(|| report(UNSAVED_STATE, paths.iter().filter(fails_later).collect()))
        .or_else(|| (accesses.is_read_only_here && named.is_none()).then(read_only))
}

fn likeliest_group(user: BrokerUser, files: impl Iterator<Item = Ownership>) -> u32 {
    let of_own_files = || likeliest_user(files.filter(|file| file.uid == user.uid));
    user.gid
        .or_else(|| of_own_files().map(|(_, gid)| gid))
        .unwrap_or(user.uid)
}

fn likeliest_user(files: impl Iterator<Item = Ownership>) -> Option<(u32, u32)> {
    let mut counts: BTreeMap<(u32, u32), usize> = BTreeMap::new();
    for file in files {
        let count = counts.entry((file.uid, file.gid)).or_default();
        *count = count.saturating_add(1);
    }
    let commonest = counts
        .into_iter()
        .max_by_key(|((uid, _), count)| (*uid != ROOT, *count));
    commonest.map(|(user, _)| user)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_broker_is_the_user_other_than_root_even_if_root_owns_more_files() {
        let [broker, root] = [1000, ROOT].map(|uid| Ownership {
            uid,
            gid: uid,
            mode: 0o644,
        });
        assert_eq!(
            likeliest_user([root, root, broker].into_iter()),
            Some((1000, 1000))
        );
        assert!(broker.allows(1000, 1000) && !root.allows(1000, 1000));
        assert!(
            Ownership {
                gid: 1000,
                mode: 0o664,
                ..root
            }
            .allows(1000, 1000)
        );
    }
}
