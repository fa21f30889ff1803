//! Finds a capsule (a saved analysis in a .zip file) among the input files, and opens it as a
//! store.

use super::{
    BYTES_FILE, EVIDENCE_FILE, MANIFEST_FILE, Manifest, REASON_NOT_INCLUDED, REASON_REDACTED,
    SCHEMA, choices, names, read_member, stored,
};
use std::rc::Rc;
use storescope_bytes::store::partial_file::{AvailableRange, PartialFile};
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::broker::BrokerConf;
use storescope_model::evidence::Evidence;
use storescope_model::evidence::aliases::Aliases;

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
            replicas: options.replicas,
            disk_usage: options.disk_usage,
            has_no_marker: options.has_no_marker,
            has_no_backup: options.has_no_backup,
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
    Some(read_capsule(input_files, file, path))
}

/// Reads the capsule with this manifest. Its other files are in the same folder of `input_files`.
fn read_capsule(
    input_files: &Store,
    manifest_file: &Rc<dyn ReadAt>,
    manifest_path: &StorePath,
) -> Result<Capsule, ReadError> {
    let folder = manifest_path.parent();
    let mut manifest = read_manifest(manifest_file, manifest_path)?;

    let evidence_path = folder.join(EVIDENCE_FILE);
    let encoded = read_member(
        required_member(input_files, &evidence_path)?,
        &evidence_path,
    )?;
    let mut evidence = stored::decode(&encoded, manifest.evidence_version)
        .map_err(|error| ReadError::of_file(&evidence_path, error.to_string()))?;
    if !manifest.with_names {
        let fingerprint = names::fingerprint(manifest.made, &encoded);
        restore_real_names(input_files, &fingerprint, &mut manifest, &mut evidence);
    }
    let evidence = Rc::new(evidence);

    let bytes = required_member(input_files, &folder.join(BYTES_FILE))?;
    let mut store = store_from_included_ranges(&manifest, bytes);
    if !manifest.can_be_analysed_again() {
        store.attach_precomputed_results(evidence.clone());
    }
    Ok(Capsule {
        about: manifest,
        evidence,
        store,
    })
}

/// Undoes the redaction if `input_files` include the capsule's alias table. Otherwise the aliases
/// remain, and each rejected table becomes a warning.
fn restore_real_names(
    input_files: &Store,
    fingerprint: &str,
    manifest: &mut Manifest,
    evidence: &mut Evidence,
) {
    match names::find_alias_table(input_files, manifest, evidence, fingerprint) {
        Ok(table) => {
            let mut aliases = Aliases::for_restoring_real_names(&table);
            evidence.rename(&mut aliases);
            manifest.apply_aliases(&mut aliases);
            manifest.has_restored_names = true;
            manifest.choices = choices::with_real_names(&manifest.choices, &table);
        }
        Err(warnings) => evidence.findings.extend(warnings),
    }
}

/// Parses a manifest, and rejects one in a format that this version does not read.
fn read_manifest(file: &Rc<dyn ReadAt>, path: &StorePath) -> Result<Manifest, ReadError> {
    let manifest: Manifest = serde_json::from_slice(&read_member(file, path)?)
        .map_err(|error| ReadError::of_file(path, format!("not a valid capsule: {error}")))?;
    if manifest.schema != SCHEMA {
        let reason = format!(
            "the capsule has format {} from storescope {}, but this version reads {SCHEMA}",
            manifest.schema, manifest.tool
        );
        return Err(ReadError::of_file(path, reason));
    }
    Ok(manifest)
}

fn required_member<'s>(
    input_files: &'s Store,
    path: &StorePath,
) -> Result<&'s Rc<dyn ReadAt>, ReadError> {
    input_files.get(path).ok_or_else(|| {
        ReadError::of_file(path, "the capsule does not contain this file".to_owned())
    })
}

/// Rebuilds a store from the pieces of files that a capsule includes, which are stored back to back
/// in `bytes`. Reading outside these pieces fails and says why.
fn store_from_included_ranges(manifest: &Manifest, bytes: &Rc<dyn ReadAt>) -> Store {
    let reason = if manifest.with_names {
        REASON_NOT_INCLUDED
    } else {
        REASON_REDACTED
    };
    let mut store = Store::new(manifest.name.as_str());
    for dir in &manifest.dirs {
        store.insert_dir(dir.clone());
    }
    let mut offset_in_bytes = 0u64;
    for file in &manifest.files {
        let mut pieces = Vec::new();
        for &(offset, length) in &file.pieces {
            pieces.push(AvailableRange {
                offset,
                length,
                at: offset_in_bytes,
            });
            offset_in_bytes = offset_in_bytes.saturating_add(length);
        }
        // The manifest's order gives the offsets in `bytes`, so sorting must come last.
        pieces.sort_by_key(|piece| piece.offset);
        let partial_file = PartialFile {
            size: file.length,
            pieces,
            bytes: Rc::clone(bytes),
            why: reason,
        };
        store.insert(file.path.clone(), Rc::new(partial_file));
    }
    store
}
