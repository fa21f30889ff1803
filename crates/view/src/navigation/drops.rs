//! Decides what a drop does to the open store, and under which paths the files of both are
//! combined.
//!
//! Only names are known at this point, so the decision is a default. The page always offers the
//! other action too.

use std::collections::HashSet;
use storescope_model::contents::replicas::SUMMARY_ENDING;
use storescope_model::server_log::PASTED_FILE;

/// The suffix of the file that maps the aliases in a redacted capsule to the real names:
/// `case.names.json`.
pub const NAMES_FILE_SUFFIX: &str = ".names.json";
/// The folders of a store that users drop one at a time.
const PART_FOLDERS: [&str; 5] = [
    "commitlog",
    "consumequeue",
    "batchconsumequeue",
    "index",
    "config",
];
const ARCHIVE_ENDINGS: [&str; 6] = [".zip", ".tar", ".gz", ".tgz", ".xz", ".zst"];
/// The files that are given beside a store or a capsule.
const COMPANION_ENDINGS: [&str; 4] = [".conf", ".properties", NAMES_FILE_SUFFIX, SUMMARY_ENDING];
/// The files of which a store has one, so that a second one among other files belongs to another
/// store. Dropped alone, it is a corrected copy.
const UNIQUE_FILES: [&str; 3] = [
    "checkpoint",
    "meta.properties",
    "recovery-point-offset-checkpoint",
];

/// What a drop does to the open store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DropAction {
    Add,
    Replace,
}

/// The names of the files of one drop.
#[derive(Clone, Copy, Debug)]
pub struct Listing<'l> {
    /// The name of the folder, if the drop was a single folder. `files` are then relative to it.
    pub folder: Option<&'l str>,
    pub files: &'l [String],
}

impl Listing<'_> {
    /// Returns the prefix that restores the paths as they were dropped.
    fn prefix(&self) -> String {
        self.folder
            .map_or_else(String::new, |folder| format!("{folder}/"))
    }

    fn has_file(&self, name: &str) -> bool {
        self.files
            .iter()
            .any(|path| path.rsplit('/').next() == Some(name))
    }

    fn has_only(&self, endings: &[&str]) -> bool {
        self.files.iter().all(|path| has_ending(path, endings))
    }

    /// Returns true if a file is an archive, into which nothing can be put.
    pub fn has_archive(&self) -> bool {
        let mut files = self.files.iter();
        self.folder.is_none() && files.any(|path| has_ending(path, &ARCHIVE_ENDINGS))
    }

    /// Returns true if the drop is an archive, or a folder with named subfolders as a store has
    /// them.
    pub fn is_store(&self) -> bool {
        let prefix = self.prefix();
        let is_in_store_folder = |path: &String| {
            let path = format!("{prefix}{path}");
            match path.split('/').collect::<Vec<_>>().as_slice() {
                // The folders of queues are numbered.
                [top, .., parent, _] => !PART_FOLDERS.contains(top) && !is_number(parent),
                _ => false,
            }
        };
        self.has_archive() || self.files.iter().any(is_in_store_folder)
    }
}

fn has_ending(path: &str, endings: &[&str]) -> bool {
    endings.iter().any(|ending| path.ends_with(ending))
}

fn is_number(name: &str) -> bool {
    !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_digit())
}

/// Returns what a drop most likely means. Parts of a store are added, and another store replaces
/// the open one. Nothing can be put into an archive, so only its companion files are added to
/// one. A pasted log is kept as evidence.
pub fn default_action(open: Listing<'_>, dropped: Listing<'_>) -> DropAction {
    let repeats_file = UNIQUE_FILES
        .iter()
        .any(|name| open.has_file(name) && dropped.has_file(name));
    let replaces = dropped.is_store()
        || repeats_file && !dropped.has_only(&UNIQUE_FILES)
        || open.has_archive() && !dropped.has_only(&COMPANION_ENDINGS);
    if replaces && open.files != [PASTED_FILE] {
        DropAction::Replace
    } else {
        DropAction::Add
    }
}

/// The paths of the files of two drops in their combination.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Combination {
    /// True if the files were added inside the open folder, so that the combination keeps its name.
    pub keeps_folder: bool,
    /// What to put before the paths of the open input, and before those of the drop.
    pub prefixes: (String, String),
    /// The new path of each file of the open input, or `None` if a dropped file replaces it.
    pub open: Vec<Option<String>>,
    pub dropped: Vec<String>,
}

/// Combines a drop with the open input. `store` is the path of the open store within that input.
pub fn combine(open: Listing<'_>, store: &str, dropped: Listing<'_>) -> Combination {
    // Parts of a store go into the folder of the open store. Anything else goes beside it.
    let keeps_folder = open.folder.is_some() && open.is_store() && !dropped.is_store();
    let (open_prefix, drop_prefix) = if keeps_folder {
        (String::new(), prefix_inside_store(store, &dropped))
    } else {
        (open.prefix(), prefix_beside(&open, &dropped))
    };
    let with_prefix = |prefix: &str, files: &[String]| -> Vec<String> {
        files.iter().map(|path| format!("{prefix}{path}")).collect()
    };
    let open_paths = with_prefix(&open_prefix, open.files);
    let mut dropped_paths = with_prefix(&drop_prefix, dropped.files);
    number_ambiguous_paths(&mut dropped_paths, &open_paths);
    let replaced: HashSet<&String> = dropped_paths.iter().collect();
    let unless_replaced = |path: String| (!replaced.contains(&path)).then_some(path);
    Combination {
        keeps_folder,
        prefixes: (open_prefix, drop_prefix),
        open: open_paths.into_iter().map(unless_replaced).collect(),
        dropped: dropped_paths,
    }
}

/// Returns the prefix that puts the dropped files into the folder `store`.
fn prefix_inside_store(store: &str, dropped: &Listing<'_>) -> String {
    match store {
        "" | "." => dropped.prefix(),
        _ => format!("{store}/{}", dropped.prefix()),
    }
}

/// Returns the prefix that puts the dropped files beside the open input. The stores of two nodes
/// usually have the same name, so the second becomes `name (2)/`.
fn prefix_beside(open: &Listing<'_>, dropped: &Listing<'_>) -> String {
    if dropped.is_store() && open.folder == dropped.folder {
        dropped.prefix().replace('/', " (2)/")
    } else {
        dropped.prefix()
    }
}

/// Appends a number such as ` (1)` to each ambiguous path that is already in use.
fn number_ambiguous_paths(paths: &mut [String], existing: &[String]) {
    let mut taken: HashSet<String> = existing.iter().cloned().collect();
    for path in paths.iter_mut().filter(|path| is_ambiguous(path)) {
        let copies = (1..=u32::MAX).map(|number| format!("{path} ({number})"));
        let mut names = std::iter::once(path.clone()).chain(copies);
        *path = names.find(|name| !taken.contains(name)).unwrap_or_default();
        taken.insert(path.clone());
    }
}

/// Returns true if different files of one store can have this path. The first files of the commit
/// log and of every queue have the same name.
fn is_ambiguous(path: &str) -> bool {
    let mut parts = path.rsplit('/');
    let name = parts.next().unwrap_or(path);
    let is_numbered = name.split([' ', '(']).next().is_some_and(is_number);
    is_numbered && !parts.any(|folder| PART_FOLDERS.contains(&folder))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn paths(text: &str) -> Vec<String> {
        text.split(',').map(str::to_owned).collect()
    }

    fn listing<'l>(folder: &'l str, files: &'l [String]) -> Listing<'l> {
        Listing {
            folder: Some(folder).filter(|folder| !folder.is_empty()),
            files,
        }
    }

    #[test]
    fn parts_are_added_and_stores_replace() {
        let open = paths("000");
        for (folder, files, expected) in [
            ("", "checkpoint", DropAction::Add),
            ("consumequeue", "Orders/0/000", DropAction::Add),
            ("Orders", "0/000", DropAction::Add),
            ("config", "topics/CURRENT", DropAction::Add),
            ("orders-0", "000.log", DropAction::Add),
            ("store", "abort,commitlog/000", DropAction::Replace),
            ("logs", "orders-0/000.log", DropAction::Replace),
            ("", "store.tar.gz", DropAction::Replace),
        ] {
            let action = default_action(listing("", &open), listing(folder, &paths(files)));
            assert_eq!(action, expected, "{folder} {files}");
        }
    }

    #[test]
    fn the_items_of_a_second_store_replace_those_of_the_first() {
        for items in [
            "abort,checkpoint,commitlog/000,config/topics.json",
            "meta.properties,orders-0/000.log",
        ] {
            let items = paths(items);
            for folder in ["", "store"] {
                assert_eq!(
                    default_action(listing(folder, &items), listing("", &items)),
                    DropAction::Replace
                );
            }
        }
    }

    #[test]
    fn a_names_file_is_added_to_the_open_capsule() {
        let (capsule, names) = (paths("case.zip"), paths("case.names.json"));
        let action = default_action(listing("", &capsule), listing("", &names));
        assert_eq!(action, DropAction::Add);
    }

    #[test]
    fn a_corrected_file_is_added_to_the_open_store() {
        for name in UNIQUE_FILES {
            let open = paths(&format!("{name},log/000"));
            let action = default_action(listing("store", &open), listing("", &paths(name)));
            assert_eq!(action, DropAction::Add, "{name}");
        }
    }

    #[test]
    fn a_queue_file_does_not_replace_the_commit_log_of_the_same_name() {
        let (open, dropped) = (paths("000,checkpoint"), paths("000,checkpoint"));
        let both = combine(listing("", &open), "", listing("", &dropped));
        assert_eq!(both.open, [Some("000".to_owned()), None]);
        assert_eq!(both.dropped, paths("000 (1),checkpoint"));
    }

    #[test]
    fn folders_of_parts_keep_their_names() {
        let (open, dropped) = (paths("000"), paths("Orders/0/000"));
        let both = combine(
            listing("commitlog", &open),
            "",
            listing("consumequeue", &dropped),
        );
        assert_eq!(both.open, [Some("commitlog/000".to_owned())]);
        assert_eq!(both.dropped, paths("consumequeue/Orders/0/000"));
    }

    #[test]
    fn a_part_goes_into_the_open_store_and_another_store_beside_it() {
        let (open, part) = (paths("a/commitlog/000"), paths("topics.json"));
        let both = combine(listing("data", &open), "a", listing("config", &part));
        assert_eq!(both.dropped, paths("a/config/topics.json"));
        let both = combine(listing("data", &open), "a", listing("data", &open));
        assert_eq!(both.dropped, paths("data (2)/a/commitlog/000"));
    }
}
