//! Finds files and folders that the broker needs and that its user may not read or write.
//!
//! No file says which user runs the broker. Unless the options name one, it is taken to be the
//! user, other than root, who owns most of the files that the broker writes.

use std::collections::{BTreeMap, BTreeSet};
use std::iter::successors;
use storescope_bytes::store::access::Ownership;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::{BrokerModel, BrokerUnixUser, RecoveryOptions, RequiredFileAccess};
use storescope_model::facts;
use storescope_model::{Fact, Finding, Location, Severity, ids};

const ROOT: u32 = 0;

/// Returns a finding if the broker's user lacks a file permission that the broker needs. `store`
/// was opened from `folder` of the input. If the options name no user, an entirely read-only store
/// is treated as a copy made for analysis, and gets only a note. If they name a user but the owners
/// are unknown, a note says that instead.
pub(super) fn check_file_permissions(
    broker: &dyn BrokerModel,
    input: &Store,
    folder: &StorePath,
    store: &Store,
    options: &RecoveryOptions,
) -> Option<Finding> {
    let accesses = &input.accesses;
    let Some(folder_ownership) = accesses.get(folder) else {
        return options.user.is_some().then(|| note(ids::OWNERS_UNKNOWN));
    };
    match options.user {
        // Permissions do not restrict root.
        Some(user) if user.uid == ROOT => None,
        // The broker's user cannot be inferred from owners that were replaced or are all the same.
        None if accesses.may_be_replaced => None,
        None if accesses.has_uniform_owner_and_mode() => {
            let owner_may_write =
                folder_ownership.allows_read_and_write(folder_ownership.uid, folder_ownership.gid);
            let is_read_only = accesses.is_read_only_here || !owner_may_write;
            is_read_only.then(read_only_note)
        }
        Some(_) | None => check_each_used_file(broker, input, folder, store, options),
    }
}

/// Compares the owner and mode of each file that the broker uses with the access that it needs.
/// Returns `None` if nothing is denied, or if the owners or the broker's user are unknown.
fn check_each_used_file(
    broker: &dyn BrokerModel,
    input: &Store,
    folder: &StorePath,
    store: &Store,
    options: &RecoveryOptions,
) -> Option<Finding> {
    let accesses = &input.accesses;
    let folder_ownership = accesses.get(folder)?;
    let ownership = |path: &StorePath| match path.as_str() {
        "" => folder_ownership,
        relative => accesses
            .get(&folder.join(relative))
            .unwrap_or(folder_ownership),
    };
    let required_access = broker.required_permissions(store, options);
    let mut used_files = files_below(input, folder);
    used_files.retain(|path| required_access(path) != RequiredFileAccess::Unused);
    let permissions = Permissions::of_broker_user(
        options.user,
        store,
        &used_files,
        &required_access,
        &ownership,
    )?;
    // The broker has to create its files in an empty directory.
    let top = StorePath::new("");
    let mut on_host = input.host.iter().flat_map(|host| &host.opened);
    if used_files.is_empty()
        && !permissions.may_write(&top)
        && let Some((directory, _)) = on_host.find(|(_, own)| own.as_ref() == Some(folder))
    {
        let mut finding = permissions.warning(ids::OWNERS_MIXED, vec![&top])?;
        (finding.facts).insert("path".into(), Fact::path(&directory.path));
        return Some(finding);
    }
    if options.user.is_some() {
        return permissions.denied_access_finding(&used_files);
    }
    // A store that the inferred user cannot write at all is taken for a copy made for analysis.
    if permissions.denies_all_writes(&used_files) {
        return Some(read_only_note());
    }
    permissions
        .denied_access_finding(&used_files)
        .or_else(|| accesses.is_read_only_here.then(read_only_note))
}

fn read_only_note() -> Finding {
    note(ids::STORE_READ_ONLY)
}

fn note(id: &str) -> Finding {
    Finding::new(id, Severity::Info, None, facts! {})
}

/// What the broker's user may do with the paths of a store.
struct Permissions<'s> {
    store: &'s Store,
    required_access: &'s dyn Fn(&StorePath) -> RequiredFileAccess,
    ownership: &'s dyn Fn(&StorePath) -> Ownership,
    uid: u32,
    gid: u32,
}

impl<'s> Permissions<'s> {
    /// Returns the permissions of `user`, or else of the user that is inferred from the owners of
    /// the files that the broker writes. Returns `None` if there is neither.
    fn of_broker_user(
        user: Option<BrokerUnixUser>,
        store: &'s Store,
        used_files: &[StorePath],
        required_access: &'s dyn Fn(&StorePath) -> RequiredFileAccess,
        ownership: &'s dyn Fn(&StorePath) -> Ownership,
    ) -> Option<Self> {
        let is_written = |path: &&StorePath| required_access(path) != RequiredFileAccess::Read;
        let owners = used_files.iter().filter(is_written).map(ownership);
        let (uid, gid) = match user {
            Some(user) => (user.uid, infer_broker_gid(user, owners)),
            None => infer_broker_uid_and_gid(owners)?,
        };
        Some(Self {
            store,
            required_access,
            ownership,
            uid,
            gid,
        })
    }

    /// Returns true if the user may write none of the files that the broker writes.
    fn denies_all_writes(&self, used_files: &[StorePath]) -> bool {
        used_files
            .iter()
            .filter(|path| (self.required_access)(path) != RequiredFileAccess::Read)
            .all(|path| !self.may_write(path))
    }

    /// Reports those of `files` and their folders for which the broker lacks a permission. Paths
    /// that stop startup take precedence over those that fail later.
    fn denied_access_finding(&self, files: &[StorePath]) -> Option<Finding> {
        let paths: BTreeSet<StorePath> = files.iter().flat_map(path_and_ancestors).collect();
        let stops_startup = |path: &&StorePath| self.denies_access_at_startup(path);
        let fails_later = |path: &&StorePath| self.denies_access_after_startup(path);
        self.warning(
            ids::OWNERS_MIXED,
            paths.iter().filter(stops_startup).collect(),
        )
        .or_else(|| {
            self.warning(
                ids::OWNERS_UNSAVED,
                paths.iter().filter(fails_later).collect(),
            )
        })
    }

    /// Returns a warning that counts the `denied` paths and names the first, if there is any.
    fn warning(&self, id: &str, denied: Vec<&StorePath>) -> Option<Finding> {
        let first = *denied.first()?;
        let facts = facts! {
            path = Fact::path(super::display_path(first)),
            count = denied.len(),
            owner = Fact::word((self.ownership)(first).uid.to_string()),
            user = Fact::word(self.uid.to_string()),
        };
        let location = Location::whole(first, 0);
        Some(Finding::new(id, Severity::Warning, Some(location), facts))
    }

    fn has_permission(&self, path: &StorePath, allows: fn(Ownership, u32, u32) -> bool) -> bool {
        match (self.ownership)(path) {
            // If the broker's user appears to be root, the real user is unknown. Check each path
            // against its own owner instead.
            own if self.uid == ROOT => allows(own, own.uid, own.gid),
            own => allows(own, self.uid, self.gid),
        }
    }

    fn may_read(&self, path: &StorePath) -> bool {
        self.has_permission(path, Ownership::allows_reading)
    }

    fn may_write(&self, path: &StorePath) -> bool {
        self.has_permission(path, Ownership::allows_read_and_write)
    }

    /// Returns true if the broker does not see `path`. That happens when it may not list a parent
    /// folder and treats that folder as empty.
    fn is_in_unlistable_folder(&self, path: &StorePath) -> bool {
        let hides = |(depth, folder): (usize, StorePath)| {
            let is_open = match depth {
                0 => self.has_permission(&folder, Ownership::allows_listing),
                _ => self.may_read(&folder),
            };
            (self.required_access)(&folder) == RequiredFileAccess::Scanned && !is_open
        };
        path_and_ancestors(path).skip(1).enumerate().any(hides)
    }

    /// Returns true if startup fails for lack of a permission on `path`.
    fn denies_access_at_startup(&self, path: &StorePath) -> bool {
        match (self.required_access)(path) {
            RequiredFileAccess::Unused
            | RequiredFileAccess::Scanned
            | RequiredFileAccess::Optional => false,
            RequiredFileAccess::Read | RequiredFileAccess::Extended => !self.may_read(path),
            RequiredFileAccess::Written => {
                !(self.may_write(path) && self.may_read(&path.parent())
                    || self.is_in_unlistable_folder(path))
            }
            // The broker reads the `.bak` file if the main file is unreadable, and fails if both
            // are. Files in an unreadable folder just count as missing.
            RequiredFileAccess::Saved => {
                let backup = StorePath::new(&format!("{}.bak", path.as_str()));
                let has_bad_backup = self.store.get(&backup).is_some() && !self.may_read(&backup);
                has_bad_backup && !self.may_read(path) && self.may_read(&path.parent())
            }
        }
    }

    /// Returns true if a broker that has started lacks a permission on `path`.
    fn denies_access_after_startup(&self, path: &StorePath) -> bool {
        use RequiredFileAccess::{Extended, Optional, Saved, Scanned};
        matches!(
            (self.required_access)(path),
            Extended | Scanned | Saved | Optional
        ) && !self.may_write(path)
    }
}

/// Returns the paths of the files in `folder` and its subfolders, relative to `folder`.
fn files_below(input: &Store, folder: &StorePath) -> Vec<StorePath> {
    // A file that storescope cannot open may be one that the broker cannot open either.
    let unopened = input.unlisted().map(|(path, _)| path);
    let unopened = unopened.filter(|path| !input.is_dir(path));
    let paths = input.files().map(|(path, _)| path).chain(unopened);
    let paths = paths.filter_map(|path| path.below(folder));
    paths.map(StorePath::new).collect()
}

/// Yields a path and then each of its parent folders, up to the store's root.
fn path_and_ancestors(path: &StorePath) -> impl Iterator<Item = StorePath> + use<> {
    let parent = |path: &StorePath| (!path.as_str().is_empty()).then(|| path.parent());
    successors(Some(path.clone()), parent)
}

fn infer_broker_gid(user: BrokerUnixUser, files: impl Iterator<Item = Ownership>) -> u32 {
    let of_own_files = || infer_broker_uid_and_gid(files.filter(|file| file.uid == user.uid));
    user.gid
        .or_else(|| of_own_files().map(|(_, gid)| gid))
        .unwrap_or(user.uid)
}

fn infer_broker_uid_and_gid(files: impl Iterator<Item = Ownership>) -> Option<(u32, u32)> {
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
            list_only: 0,
        });
        assert_eq!(
            infer_broker_uid_and_gid([root, root, broker].into_iter()),
            Some((1000, 1000))
        );
        assert!(
            broker.allows_read_and_write(1000, 1000) && !root.allows_read_and_write(1000, 1000)
        );
        assert!(
            Ownership {
                gid: 1000,
                mode: 0o664,
                ..root
            }
            .allows_read_and_write(1000, 1000)
        );
    }
}
