//! Expands the archives among the input files, and reports what could not be opened or listed.

use crate::facts;
use crate::recovery::{Fact, Finding, Location, Severity, ids};
use crate::store::archive::{self, ArchiveError, ArchiveFormat, OpenedArchive, SkipReason};
use crate::store::{ReadAt, ReadError, Store, StorePath, in_page, read_range};
use std::rc::Rc;

/// The maximum nesting depth of archives, such as a .tar.gz inside a support ticket's .zip.
const MAX_DEPTH: usize = 4;

/// The maximum number of archives in subfolders to expand. An input with more is unlikely to come
/// from one incident, so none is expanded.
const MAX_NESTED: usize = 8;

/// The size limit for reading a saved copy of storescope's HTML page. The page takes a few MiB, and
/// its embedded analysis a few more.
const MAX_PAGE_BYTES: u64 = 64 << 20;

/// Returns the folders of an input that are stores.
type StoreFinder<'f> = &'f dyn Fn(&Store) -> Vec<StorePath>;

/// Expands the archives at the top level of the input. If an archive is the only file, its contents
/// replace it; otherwise each archive becomes a folder. Archives in subfolders are expanded only if
/// `find_stores` finds no store without them. `progress` reports progress in bytes.
pub(super) fn expand_archives(
    input: Store,
    find_stores: StoreFinder<'_>,
    progress: &mut dyn FnMut(u64, u64),
) -> (Store, Vec<Finding>) {
    let mut findings = Vec::new();
    let mut alone = extract_embedded_capsules(input);
    for _ in 0..MAX_DEPTH {
        archive::join_split_archives(&mut alone, &|input| find_stores(input).is_empty());
        let Some((path, file)) = only_file(&alone).filter(|(path, file)| {
            is_archive(path) || ArchiveFormat::by_content(&**file).is_ok_and(|kind| kind.is_some())
        }) else {
            return expand_into_folders(alone, findings, find_stores, progress);
        };
        match open_archive(&path, &file, progress, &mut findings) {
            Ok(mut store) => {
                if let Err(unread) = alone.is_listed() {
                    store.note_unlisted(StorePath::new(""), unread);
                }
                alone = store;
            }
            Err(unread) => {
                alone.note_unlisted(StorePath::new(""), unread);
                return (alone, findings);
            }
        }
    }
    (alone, findings)
}

/// Replaces each HTML file that embeds a saved analysis (capsule) with the .zip file of that
/// analysis.
fn extract_embedded_capsules(mut opened: Store) -> Store {
    let is_page =
        |path: &StorePath| path.parent().as_str().is_empty() && path.as_str().ends_with(".html");
    let pages = opened.files().filter(|(path, _)| is_page(path));
    let pages: Vec<_> = pages
        .map(|(path, file)| (path.clone(), file.clone()))
        .collect();
    for (path, file) in &pages {
        let name = path.as_str().trim_end_matches(".html");
        match read_range(&**file, 0..file.size().min(MAX_PAGE_BYTES)) {
            Ok(page) => {
                if let Some(zip) = in_page::extract_zip_from_html(&String::from_utf8_lossy(&page)) {
                    opened.remove(path);
                    opened.insert(StorePath::new(&format!("{name}.zip")), Rc::new(zip));
                }
            }
            Err(error) => opened.note_unlisted(path.clone(), error.in_file(path.as_str())),
        }
    }
    opened
}

/// Returns the file if the store contains exactly one, and no unrelated folders.
fn only_file(store: &Store) -> Option<(StorePath, Rc<dyn ReadAt>)> {
    let mut files = store.files();
    let (path, file) = files.next()?;
    let holds_it = |dir: &StorePath| path.below(dir).is_some();
    let alone = files.next().is_none() && store.dirs().all(holds_it);
    alone.then(|| (path.clone(), file.clone()))
}

fn expand_into_folders(
    input: Store,
    mut findings: Vec<Finding>,
    find_stores: StoreFinder<'_>,
    progress: &mut dyn FnMut(u64, u64),
) -> (Store, Vec<Finding>) {
    let archives = input.files().filter(|(path, _)| is_archive(path));
    let (at_top, nested): (Vec<_>, Vec<_>) = archives
        .map(|(path, file)| (path.clone(), file.clone()))
        .partition(|(path, _)| path.parent().as_str().is_empty());
    let has_store = |store: &Store| !find_stores(store).is_empty();
    let mut unpack = |store: &mut Store, archives: Vec<(StorePath, Rc<dyn ReadAt>)>| {
        let mut contents = Vec::new();
        for (path, file) in archives {
            // An archive that cannot be opened has a finding, and stays in the store as an ordinary
            // file.
            if let Ok(inner) = open_archive(&path, &file, progress, &mut findings) {
                store.remove(&path);
                contents.push((path.parent(), inner));
            }
        }
        match assemble_store(store, &contents, find_stores) {
            Some(assembled) => *store = assembled,
            None => contents
                .iter()
                .for_each(|(parent, inner)| insert_as_subfolder(store, parent, inner)),
        }
    };
    let mut opened = input;
    if !(at_top.is_empty() && nested.is_empty() || has_store(&opened)) {
        // Forget the recorded file owners and permissions. They describe the archives, and not the
        // store's files inside them.
        opened.accesses = Default::default();
    }
    unpack(&mut opened, at_top);
    if (1..=MAX_NESTED).contains(&nested.len()) && !has_store(&opened) {
        unpack(&mut opened, nested);
    }
    (opened, findings)
}

fn is_archive(path: &StorePath) -> bool {
    ArchiveFormat::by_name(path.name()).is_some()
}

/// Opens an archive as a store, and adds any problems with it to `findings`.
fn open_archive(
    path: &StorePath,
    file: &Rc<dyn ReadAt>,
    progress: &mut dyn FnMut(u64, u64),
    findings: &mut Vec<Finding>,
) -> Result<Store, ReadError> {
    let size = file.size();
    let unread = |offset: u64, why: String| ReadError {
        file: path.as_str().to_owned(),
        offset,
        len: size.saturating_sub(offset),
        why,
    };
    match archive::open_with_disk_spill(path.name(), file.clone(), progress) {
        Ok(mut unpacked) => {
            report_archive_problems(path, size, &unpacked, findings);
            if let Some(damage) = unpacked.damage {
                let unread = unread(damage.offset.min(size), damage.why);
                unpacked.store.note_unlisted(StorePath::new(""), unread);
            }
            Ok(unpacked.store)
        }
        Err(refused) => {
            findings.push(archive_error_finding(path, size, &refused));
            Err(unread(0, refused.to_string()))
        }
    }
}

fn insert_as_subfolder(store: &mut Store, parent: &StorePath, inner: &Store) {
    let taken = |store: &Store, name: &str| {
        let path = parent.join(name);
        store.is_dir(&path) || store.get(&path).is_some()
    };
    let mut folder = inner.name().to_owned();
    while taken(store, &folder) {
        folder.push('+');
    }
    insert_at(store, parent.join(&folder), inner);
}

/// Unpacks all archives in place, if they are the folders of one store that were packed one by one.
/// `archives` are their contents, each with the folder that the archive was in.
fn assemble_store(
    loose: &Store,
    archives: &[(StorePath, Store)],
    find_stores: StoreFinder<'_>,
) -> Option<Store> {
    // An archive beside a store that is already unpacked is more likely a backup of one of its
    // folders than a part of it.
    let is_unpacked = || {
        find_stores(loose)
            .iter()
            .any(|root| loose.dirs().filter(|dir| dir.parent() == *root).count() > 1)
    };
    if archives.is_empty() || is_unpacked() {
        return None;
    }
    let mut assembled = loose.clone();
    for (parent, inner) in archives {
        if inner
            .files()
            .any(|(path, _)| assembled.get(&parent.join(path.as_str())).is_some())
        {
            return None;
        }
        insert_at(&mut assembled, parent.clone(), inner);
    }
    let stores = find_stores(&assembled);
    let [root] = stores.as_slice() else {
        return None;
    };
    let mut sources = usize::from(loose.files().any(|(path, _)| path.below(root).is_some()));
    for (parent, inner) in archives {
        let dirs = inner.dirs().map(|dir| parent.join(dir.as_str()));
        // An archive with several of the store's folders is a store by itself.
        match dirs.filter(|dir| dir.parent() == *root).count() {
            0 => {}
            1 => sources = sources.saturating_add(1),
            _ => return None,
        }
    }
    (sources > 1).then_some(assembled)
}

fn insert_at(store: &mut Store, folder: StorePath, inner: &Store) {
    let targets = inner.link_targets.iter();
    store
        .link_targets
        .extend(targets.map(|path| folder.join(path.as_str())));
    store.insert_dir(folder.clone());
    for dir in inner.dirs() {
        store.insert_dir(folder.join(dir.as_str()));
    }
    for (path, file) in inner.files() {
        store.insert(folder.join(path.as_str()), file.clone());
    }
    if let Err(why) = inner.is_listed() {
        store.note_unlisted(folder, why);
    }
}

/// Adds findings for the damage and the skipped entries of an opened archive.
fn report_archive_problems(
    path: &StorePath,
    size: u64,
    unpacked: &OpenedArchive,
    findings: &mut Vec<Finding>,
) {
    if let Some(damage) = &unpacked.damage {
        findings.push(Finding::new(
            ids::ARCHIVE_CUT,
            Severity::Error,
            Some(Location::before(path, damage.offset.min(size), 0)),
            facts! { path = path, offset = damage.offset, why = damage.why.clone() },
        ));
    }
    for (why, left) in &unpacked.left_out {
        let severity = match why {
            SkipReason::Cut | SkipReason::Damaged | SkipReason::Encrypted | SkipReason::Method => {
                Severity::Error
            }
            SkipReason::Name | SkipReason::Earlier | SkipReason::Link => Severity::Warning,
            SkipReason::Special => Severity::Info,
        };
        findings.push(Finding::new(
            &format!("archive-left-{}", why.as_str()),
            severity,
            Some(Location::whole(path, size)),
            facts! { path = path, count = left.count, first = Fact::path(left.first.as_str()) },
        ));
    }
}

/// Returns the finding that explains why an archive was not opened.
fn archive_error_finding(path: &StorePath, size: u64, refused: &ArchiveError) -> Finding {
    let (id, facts) = match refused {
        ArchiveError::NoArchive => (ids::ARCHIVE_NONE, facts! { path = path }),
        ArchiveError::Foreign { packer } => (
            ids::ARCHIVE_FOREIGN,
            facts! { path = path, packer = *packer },
        ),
        ArchiveError::TooLarge { limit } => {
            (ids::ARCHIVE_LARGE, facts! { path = path, limit = *limit })
        }
        ArchiveError::TooMuchToHold { limit } => {
            (ids::ARCHIVE_HELD, facts! { path = path, limit = *limit })
        }
        ArchiveError::Damaged(damage) => (
            ids::ARCHIVE_DAMAGED,
            facts! { path = path, offset = damage.offset, why = damage.why.clone() },
        ),
        ArchiveError::Unreadable(error) => (
            ids::ARCHIVE_UNREADABLE,
            facts! { path = path, offset = error.offset, why = error.why.clone() },
        ),
    };
    Finding::new(
        id,
        Severity::Error,
        Some(Location::whole(path, size)),
        facts,
    )
}

/// Returns findings for the paths that could not be listed or opened. Paths that the broker does
/// not read are only informational, because most disks have an unreadable `lost+found`.
pub(super) fn unreadable_path_findings(
    store: &mut Store,
    is_read: impl Fn(&StorePath) -> bool,
) -> Vec<Finding> {
    // Skip the root path. It counts as unlisted when an archive is truncated, and another finding
    // already reports that truncation.
    let places = store
        .unlisted()
        .filter(|(path, _)| !path.as_str().is_empty());
    let (read, unused): (Vec<_>, Vec<_>) = places
        .map(|(path, why)| (path.clone(), why.why.clone()))
        .partition(|(path, _)| is_read(path));
    for (path, _) in &unused {
        store.forget_unlisted(path);
    }
    let progress = |id, severity, places: &[(StorePath, String)]| {
        let (path, why) = places.first()?;
        let facts = facts! { path = path, why = why.to_owned(), count = places.len() };
        Some(Finding::new(
            id,
            severity,
            Some(Location::before(path, 0, 0)),
            facts,
        ))
    };
    [
        progress("unlisted", Severity::Error, &read),
        progress(ids::UNLISTED_ASIDE, Severity::Info, &unused),
    ]
    .into_iter()
    .flatten()
    .collect()
}
