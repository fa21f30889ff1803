//! Finds a capsule (a saved analysis in a .zip file) among the input files, and opens it as a
//! store.

use super::{
    BYTES_FILE, EVIDENCE_FILE, MANIFEST_FILE, Manifest, REASON_NOT_INCLUDED, REASON_REDACTED,
    SCHEMA, names, read_member, stored,
};
use crate::broker::BrokerConf;
use crate::evidence::Evidence;
use crate::evidence::aliases::Aliases;
use crate::store::partial_file::{AvailableRange, PartialFile};
use crate::store::{ReadAt, ReadError, Store, StorePath};
use std::rc::Rc;

/// A saved analysis that has been opened: its manifest, its results, and a store that serves the
/// included bytes.
pub struct Capsule {
    pub about: Manifest,
    pub evidence: Rc<Evidence>,
    pub store: Store,
}

impl Capsule {
    /// Returns the recovery options with which the saved analysis was computed. They apply unless
    /// the user overrides them.
    pub fn conf(&self) -> BrokerConf {
        let options = &self.evidence.asked;
        BrokerConf {
            topics: options.topics.clone(),
            release: options.release.clone(),
            at: options.at,
            file_settings: options.file_settings.clone(),
            ..BrokerConf::new(StorePath::new(MANIFEST_FILE), options.settings.clone())
        }
    }
}

/// Opens the saved analysis among the input files, or returns `None` if there is none. Redacted
/// names are restored if the input also has the matching `.names.json` file.
pub fn open(input_files: &Store) -> Option<Result<Capsule, ReadError>> {
    let mut files = input_files.files();
    let (path, file) = files.find(|(path, _)| path.name() == MANIFEST_FILE)?;
    let folder = path.parent();
    Some(read_capsule(input_files, &folder, file, path))
}

fn read_capsule(
    input_files: &Store,
    folder: &StorePath,
    about: &Rc<dyn ReadAt>,
    path: &StorePath,
) -> Result<Capsule, ReadError> {
    let bad = |path: &StorePath, reason: String| ReadError {
        file: path.to_string(),
        offset: 0,
        len: 0,
        why: reason,
    };
    let part = |name: &str| {
        let path = folder.join(name);
        let file = input_files.get(&path).cloned();
        let file =
            file.ok_or_else(|| bad(&path, "the capsule does not contain this file".to_owned()))?;
        Ok::<_, ReadError>((path, file))
    };
    let mut about: Manifest = serde_json::from_slice(&read_member(about, path)?)
        .map_err(|error| bad(path, format!("not a valid capsule: {error}")))?;
    if about.schema != SCHEMA {
        let reason = format!(
            "the capsule has format {} from storescope {}, but this version reads {SCHEMA}",
            about.schema, about.tool
        );
        return Err(bad(path, reason));
    }
    let (path, file) = part(EVIDENCE_FILE)?;
    let encoded = read_member(&file, &path)?;
    let mut evidence =
        stored::decode(&encoded, about.evidence_version).map_err(|reason| bad(&path, reason))?;
    if !about.with_names {
        let own_fingerprint = names::fingerprint(about.made, &encoded);
        match names::find_alias_table(input_files, &about, &evidence, &own_fingerprint) {
            Ok(table) => {
                let mut names = Aliases::for_restoring_real_names(&table);
                evidence.rename(&mut names);
                about.apply_aliases(&mut names);
            }
            Err(warnings) => evidence.findings.extend(warnings),
        }
    }
    let (_, bytes) = part(BYTES_FILE)?;
    let evidence = Rc::new(evidence);
    let mut store = store_from_included_ranges(&about, &bytes);
    if !about.includes_all_store_bytes() {
        store.attach_precomputed_results(evidence.clone());
    }
    Ok(Capsule {
        about,
        evidence,
        store,
    })
}

/// Rebuilds a store from the byte ranges that a capsule includes, which are stored back to back
/// in `bytes`. Reading any other range fails and says why.
fn store_from_included_ranges(about: &Manifest, bytes: &Rc<dyn ReadAt>) -> Store {
    let reason = match about.with_names {
        true => REASON_NOT_INCLUDED,
        false => REASON_REDACTED,
    };
    let mut store = Store::new(about.name.as_str());
    for dir in &about.dirs {
        store.insert_dir(dir.clone());
    }
    let mut at = 0u64;
    for file in &about.files {
        let mut pieces = Vec::new();
        for (offset, length) in &file.pieces {
            pieces.push(AvailableRange {
                offset: *offset,
                length: *length,
                at,
            });
            at = at.saturating_add(*length);
        }
        pieces.sort_by_key(|piece| piece.offset);
        let pieces = PartialFile {
            size: file.length,
            pieces,
            bytes: bytes.clone(),
            why: reason,
        };
        store.insert(file.path.clone(), Rc::new(pieces));
    }
    store
}
