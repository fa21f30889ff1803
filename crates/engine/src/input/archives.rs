//! Expands the archives among the input files, and reports what could not be opened or listed.

use std::rc::Rc;
use storescope_bytes::store::archive::{
    self, ArchiveError, ArchiveFormat, OpenedArchive, SkipReason,
};
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath, in_page, read_range};
use storescope_model::facts;
use storescope_model::{Fact, Finding, Location, Severity, ids};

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
/// `find_stores` finds no store without them. Unwrapping stops after [`MAX_DEPTH`] archives that
/// are nested in each other. `progress` reports progress in bytes.
pub(super) fn expand_archives(
    input: Store,
    find_stores: StoreFinder<'_>,
    progress: &mut dyn FnMut(u64, u64),
) -> (Store, Vec<Finding>) {
    let mut findings = Vec::new();
    let mut expanded = extract_embedded_capsules(input);
    let has_no_store = |files: &Store| find_stores(files).is_empty();
    // Each round unwraps one archive whose only file may be another archive.
    for _ in 0..MAX_DEPTH {
        archive::join_split_archives(&mut expanded, &has_no_store);
        let Some((path, file)) = only_archive(&expanded) else {
            return expand_into_folders(expanded, findings, find_stores, progress);
        };
        match open_archive(&path, &file, progress, &mut findings) {
            Ok(mut contents) => {
                // The contents are incomplete if the enclosing input was.
                if let Err(error) = expanded.is_listed() {
                    contents.note_unlisted(StorePath::new(""), error);
                }
                expanded = contents;
            }
            Err(error) => {
                expanded.note_unlisted(StorePath::new(""), error);
                return (expanded, findings);
            }
        }
    }
    (expanded, findings)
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

/// Returns the store's only file, if its name or its content shows that it is an archive.
fn only_archive(store: &Store) -> Option<(StorePath, Rc<dyn ReadAt>)> {
    only_file(store).filter(|(path, file)| {
        is_archive(path) || ArchiveFormat::by_content(&**file).is_ok_and(|kind| kind.is_some())
    })
}

/// Unpacks the archives at the top level of the input. If that gives no store, it also unpacks
/// those in subfolders, unless there are more than [`MAX_NESTED`].
fn expand_into_folders(
    mut input: Store,
    mut findings: Vec<Finding>,
    find_stores: StoreFinder<'_>,
    progress: &mut dyn FnMut(u64, u64),
) -> (Store, Vec<Finding>) {
    let (top_level, nested): (Vec<_>, Vec<_>) = input
        .files()
        .filter(|(path, _)| is_archive(path))
        .map(|(path, file)| (path.clone(), file.clone()))
        .partition(|(path, _)| path.parent().as_str().is_empty());
    let has_archives = !top_level.is_empty() || !nested.is_empty();
    if has_archives && find_stores(&input).is_empty() {
        // Forget the recorded file owners and permissions. They describe the archives, and not the
        // store's files inside them.
        input.accesses = Default::default();
    }
    unpack_archives(&mut input, top_level, find_stores, progress, &mut findings);
    if (1..=MAX_NESTED).contains(&nested.len()) && find_stores(&input).is_empty() {
        unpack_archives(&mut input, nested, find_stores, progress, &mut findings);
    }
    (input, findings)
}

/// Replaces `archives` in `store` by their contents: in place if together they form one store, and
/// otherwise each in a folder of its own.
fn unpack_archives(
    store: &mut Store,
    archives: Vec<(StorePath, Rc<dyn ReadAt>)>,
    find_stores: StoreFinder<'_>,
    progress: &mut dyn FnMut(u64, u64),
    findings: &mut Vec<Finding>,
) {
    let mut unpacked = Vec::new();
    for (path, file) in archives {
        // An archive that cannot be opened has a finding, and stays in the store as an ordinary
        // file.
        if let Ok(contents) = open_archive(&path, &file, progress, findings) {
            store.remove(&path);
            unpacked.push((path.parent(), contents));
        }
    }
    if let Some(assembled) = assemble_store(store, &unpacked, find_stores) {
        *store = assembled;
        return;
    }
    for (parent, contents) in &unpacked {
        insert_as_subfolder(store, parent, contents);
    }
}

fn is_archive(path: &StorePath) -> bool {
    ArchiveFormat::by_name(path.name()).is_some()
}

/// Opens an archive as a store, and adds any problems with it to `findings`.
pub(super) fn open_archive(
    path: &StorePath,
    file: &Rc<dyn ReadAt>,
    progress: &mut dyn FnMut(u64, u64),
    findings: &mut Vec<Finding>,
) -> Result<Store, ReadError> {
    let size = file.size();
    let read_error_from = |offset: u64, why: String| ReadError {
        file: path.as_str().to_owned(),
        offset,
        len: size.saturating_sub(offset),
        why,
    };
    match archive::open_with_disk_spill(path.name(), file.clone(), progress) {
        Ok(mut unpacked) => {
            report_archive_problems(path, size, &unpacked, findings);
            if let Some(damage) = unpacked.damage {
                // The entries after the damage are unknown, so the listing is incomplete.
                let error = read_error_from(damage.offset.min(size), damage.why);
                unpacked.store.note_unlisted(StorePath::new(""), error);
            }
            Ok(unpacked.store)
        }
        Err(error) => {
            findings.push(archive_error_finding(path, size, &error));
            Err(read_error_from(0, error.to_string()))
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
/// `archives` are their contents, each with the folder that the archive was in. Returns `None` if
/// they overlap, or do not combine into exactly one store.
fn assemble_store(
    loose: &Store,
    archives: &[(StorePath, Store)],
    find_stores: StoreFinder<'_>,
) -> Option<Store> {
    // An archive beside a store that is already unpacked is more likely a backup of one of its
    // folders than a part of it.
    if archives.is_empty() || has_unpacked_store(loose, find_stores) {
        return None;
    }
    let mut assembled = loose.clone();
    for (parent, contents) in archives {
        let overwrites_file = contents
            .files()
            .any(|(path, _)| assembled.get(&parent.join(path.as_str())).is_some());
        if overwrites_file {
            return None;
        }
        insert_at(&mut assembled, parent.clone(), contents);
    }
    let stores = find_stores(&assembled);
    let [root] = stores.as_slice() else {
        return None;
    };
    is_packed_in_parts(root, loose, archives).then_some(assembled)
}

/// Returns true if `files` contain a store with several subfolders.
fn has_unpacked_store(files: &Store, find_stores: StoreFinder<'_>) -> bool {
    let subfolder_count =
        |root: &StorePath| files.dirs().filter(|dir| dir.parent() == *root).count();
    find_stores(files)
        .iter()
        .any(|root| subfolder_count(root) > 1)
}

/// Returns true if the store at `root` comes from at least two sources, and no archive has more
/// than one of its folders. All loose files count as one source.
fn is_packed_in_parts(root: &StorePath, loose: &Store, archives: &[(StorePath, Store)]) -> bool {
    let has_loose_part = loose.files().any(|(path, _)| path.below(root).is_some());
    let mut source_count = usize::from(has_loose_part);
    for (parent, contents) in archives {
        let dirs = contents.dirs().map(|dir| parent.join(dir.as_str()));
        match dirs.filter(|dir| dir.parent() == *root).count() {
            0 => {}
            1 => source_count = source_count.saturating_add(1),
            // An archive with several of the store's folders is a store by itself.
            _ => return false,
        }
    }
    source_count > 1
}

fn insert_at(store: &mut Store, folder: StorePath, inner: &Store) {
    let targets = inner.link_targets.iter();
    store
        .link_targets
        .extend(targets.map(|path| folder.join(path.as_str())));
    store.adopt_irregular_entries(inner, &folder);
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
    for (reason, skipped) in &unpacked.left_out {
        let severity = match reason {
            SkipReason::Cut | SkipReason::Damaged | SkipReason::Encrypted | SkipReason::Method => {
                Severity::Error
            }
            SkipReason::Name | SkipReason::Earlier | SkipReason::Link => Severity::Warning,
            SkipReason::Special => Severity::Info,
        };
        findings.push(Finding::new(
            &format!("archive-left-{}", reason.as_str()),
            severity,
            Some(Location::whole(path, size)),
            facts! { path = path, count = skipped.count, first = Fact::path(skipped.first.as_str()) },
        ));
    }
}

/// Returns the finding that explains why an archive was not opened.
fn archive_error_finding(path: &StorePath, size: u64, error: &ArchiveError) -> Finding {
    let (id, facts) = match error {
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
/// not read are only informational, because most disks have an unreadable `lost+found`. The store
/// forgets those paths, so that they do not make it incomplete.
pub(super) fn unreadable_path_findings(
    store: &mut Store,
    is_read_by_broker: impl Fn(&Store, &StorePath) -> bool,
) -> Vec<Finding> {
    // Skip the root path. It counts as unlisted when an archive is truncated, and another finding
    // already reports that truncation.
    let unreadable = store
        .unlisted()
        .filter(|(path, _)| !path.as_str().is_empty());
    let (needed, unused): (Vec<_>, Vec<_>) = unreadable
        .map(|(path, error)| (path.clone(), error.why.clone()))
        .partition(|(path, _)| is_read_by_broker(store, path));
    for (path, _) in &unused {
        store.forget_unlisted(path);
    }
    let errors = unreadable_paths_summary("unlisted", Severity::Error, &needed);
    let notes = unreadable_paths_summary(ids::UNLISTED_ASIDE, Severity::Info, &unused);
    errors.into_iter().chain(notes).collect()
}

/// Returns one finding that counts `paths` and names the first with its reason, if there is any.
fn unreadable_paths_summary(
    id: &str,
    severity: Severity,
    paths: &[(StorePath, String)],
) -> Option<Finding> {
    let (path, reason) = paths.first()?;
    let facts = facts! { path = path, why = reason.to_owned(), count = paths.len() };
    let location = Location::before(path, 0, 0);
    Some(Finding::new(id, severity, Some(location), facts))
}
