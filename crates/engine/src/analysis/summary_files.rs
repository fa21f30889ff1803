//! Finds and reads the summaries of nodes, also if they are compressed or in an archive.

use crate::cluster::peer::{Result, Saved};
use crate::cluster::summary::NodeSummary;
use crate::cluster::unread;
use crate::input::{NamedFile, OpenedStore, SUPPORTED, files_named_as_summaries};
use std::rc::Rc;
use storescope_bytes::store::archive::{self, Limits};
use storescope_bytes::store::{ReadAt, ReadError, Store, read_at_most};
use storescope_model::Fact;
use storescope_model::contents::rows::Explanation;
use storescope_model::facts;

/// A summary file is one of the given files, or is in a given folder.
const MAX_DEPTH: usize = 2;

/// Returns the summaries among `files`. Beside a store they are known by their names, because a
/// look into each of its files would be slow.
pub fn read_summaries(files: Store) -> Result<Vec<Saved>> {
    read_expanded_summaries(&SUPPORTED.expand_archives(files, &mut drop).0)
}

/// Like [`read_summaries`], for files whose archives are already expanded.
pub(super) fn read_expanded_summaries(files: &Store) -> Result<Vec<Saved>> {
    let found = if SUPPORTED.store_folders(files).is_empty() {
        files_that_begin_as_summaries(files)
    } else {
        files_named_as_summaries(files)
    };
    found.iter().map(read_summary).collect()
}

/// Like [`read_summaries`], for an input that is already open. It does not parse them.
pub(crate) fn summary_files(by_name: Vec<NamedFile>, opened: &OpenedStore) -> Vec<NamedFile> {
    if opened.stores.is_empty() && opened.capsule.is_none() {
        files_that_begin_as_summaries(&opened.store)
    } else {
        by_name
    }
}

fn files_that_begin_as_summaries(input: &Store) -> Vec<NamedFile> {
    let files = input
        .files()
        .filter(|(path, _)| path.as_str().split('/').count() <= MAX_DEPTH);
    let judged = files.map(|(path, file)| {
        let named = (path.to_string(), file.clone());
        (begins_as_summary(&named), named)
    });
    // An unreadable file is kept, so that the comparison reports it and does not leave a node out.
    let found: Vec<_> = judged.filter(|(begins, _)| *begins != Ok(false)).collect();
    if found.iter().all(|(begins, _)| begins.is_err()) {
        return Vec::new();
    }
    found.into_iter().map(|(_, named)| named).collect()
}

fn begins_as_summary(named: &NamedFile) -> std::result::Result<bool, ReadError> {
    let head = read_at_most(&*content_of(named)?, 0, NodeSummary::HEAD_BYTES)?;
    Ok(NodeSummary::is_start_of_file(&head))
}

/// Decompresses a file whose name ends in `.gz`.
fn content_of((name, file): &NamedFile) -> std::result::Result<Rc<dyn ReadAt>, ReadError> {
    if !name.ends_with(".gz") {
        return Ok(file.clone());
    }
    let unpacked = archive::open(name, file.clone(), Limits::default(), &mut |_, _| {})
        .map_err(|error| ReadError::of_file(name, error.to_string()))?;
    let only = unpacked.store.files().next();
    Ok(only.map_or(file, |(_, content)| content).clone())
}

pub(super) fn read_summary(named: &NamedFile) -> Result<Saved> {
    let name = &named.0;
    let unreadable = |error: ReadError| unread(error.in_file(name));
    let file = content_of(named).map_err(unreadable)?;
    if file.size() > NodeSummary::MAX_BYTES {
        let facts = facts! { path = Fact::path(name), limit = NodeSummary::MAX_BYTES };
        return Err(Explanation::new("summary-too-large", facts));
    }
    let bytes = read_at_most(&*file, 0, file.size()).map_err(unreadable)?;
    Ok(Saved {
        name: name.clone(),
        summary: NodeSummary::from_json(name, &bytes)?,
    })
}
