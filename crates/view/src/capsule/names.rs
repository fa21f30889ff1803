//! Finds the names file of a redacted capsule (a saved analysis). That file maps each alias, such
//! as `topic-1`, to the real name.
//!
//! The file is one JSON object from alias to name. Its key [`FINGERPRINT_KEY`] holds the
//! fingerprint of its capsule. Files from the first release of storescope have no fingerprint, so
//! they are matched by comparing their aliases with those in the capsule.

use super::{Manifest, read_member};
use sha2::{Digest, Sha256};
use std::collections::BTreeSet;
use std::rc::Rc;
use storescope_bytes::decode::hex;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::evidence::Evidence;
use storescope_model::evidence::aliases::{AliasTable, Aliases};
use storescope_model::facts;
use storescope_model::{Finding, Severity, ids};

/// The JSON key for the hash that ties a file of real names to its redacted analysis. The other
/// keys are placeholders such as `topic-1`, which never start with `$`.
const FINGERPRINT_KEY: &str = "$capsule";

/// Returns a hash that identifies a saved analysis by its contents. The contents are redacted, so
/// the hash reveals no name.
pub(super) fn fingerprint(made: i64, evidence: &[u8]) -> String {
    hex(&Sha256::new()
        .chain_update(made.to_be_bytes())
        .chain_update(evidence)
        .finalize())
}

/// Returns the contents of the names file for the capsule with this fingerprint.
pub(super) fn file_contents(mut table: AliasTable, fingerprint: String) -> String {
    table.insert(FINGERPRINT_KEY.to_owned(), fingerprint);
    serde_json::to_string_pretty(&table).unwrap_or_default()
}

/// Returns true for `case.names.json`, and also for `case.names (1).json`, which is how browsers
/// name a second download.
fn is_names_file(path: &StorePath) -> bool {
    path.name().contains(".names") && path.name().ends_with(".json")
}

/// Finds the input file that lists the real names for this redacted analysis, and returns its
/// table. If no file matches, returns a warning for each rejected file. If different files without
/// a fingerprint match, returns a warning for each of those.
pub(super) fn find_alias_table(
    input_files: &Store,
    manifest: &Manifest,
    evidence: &Evidence,
    capsule_fingerprint: &str,
) -> Result<AliasTable, Vec<Finding>> {
    // A table without a fingerprint is accepted only for format 1, and only if its aliases fit.
    let fits_without_fingerprint = |table: &AliasTable| {
        manifest.evidence_version == 1 && matches_capsule_aliases(table, manifest, evidence)
    };
    find_table_where(input_files, capsule_fingerprint, &fits_without_fingerprint)
}

/// Like [`find_alias_table`], for a capsule whose names file always has a fingerprint.
pub(super) fn find_table_by_fingerprint(
    input_files: &Store,
    capsule_fingerprint: &str,
) -> Result<AliasTable, Vec<Finding>> {
    find_table_where(input_files, capsule_fingerprint, &|_| false)
}

fn find_table_where(
    input_files: &Store,
    capsule_fingerprint: &str,
    fits_without_fingerprint: &dyn Fn(&AliasTable) -> bool,
) -> Result<AliasTable, Vec<Finding>> {
    let mut warnings = Vec::new();
    let mut matches_by_aliases = Vec::new();
    for (path, file) in input_files.files().filter(|(path, _)| is_names_file(path)) {
        let table = match read_alias_table(file, path) {
            Ok(table) => table,
            Err(error) => {
                warnings.push(warning(ids::NAMES_UNREADABLE, path, error.to_string()));
                continue;
            }
        };
        match table.get(FINGERPRINT_KEY) {
            Some(fingerprint) if fingerprint == capsule_fingerprint => return Ok(table),
            None if fits_without_fingerprint(&table) => matches_by_aliases.push((path, table)),
            _ => warnings.push(warning(ids::NAMES_OF_ANOTHER, path, String::new())),
        }
    }

    // Copies of one file, such as repeated downloads, are not ambiguous.
    matches_by_aliases.dedup_by(|(_, left), (_, right)| left == right);
    if matches_by_aliases.len() > 1 {
        return Err(matches_by_aliases
            .iter()
            .map(|(path, _)| warning(ids::NAMES_AMBIGUOUS, path, String::new()))
            .collect());
    }
    match matches_by_aliases.pop() {
        Some((_, table)) => Ok(table),
        None => Err(warnings),
    }
}

/// The reason why a names file cannot be used. Its finding names the file.
#[derive(Debug, thiserror::Error)]
enum NamesError {
    #[error("{}", .0.why)]
    Read(#[from] ReadError),
    #[error(transparent)]
    Json(#[from] serde_json::Error),
}

/// Parses a names file, which may begin with a byte order mark.
fn read_alias_table(file: &Rc<dyn ReadAt>, path: &StorePath) -> Result<AliasTable, NamesError> {
    let bytes = read_member(file, path)?;
    let json = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&bytes);
    Ok(serde_json::from_slice(json)?)
}

fn warning(id: &'static str, path: &StorePath, reason: String) -> Finding {
    let facts = facts! { path = path, why = reason };
    Finding::new(id, Severity::Warning, None, facts)
}

/// Returns true if `table` fits the redacted analysis: both have the same `topic-N` and `group-N`
/// placeholders, and the table has every `name-N` that the analysis uses.
fn matches_capsule_aliases(table: &AliasTable, manifest: &Manifest, evidence: &Evidence) -> bool {
    // Redact a copy of the analysis again, only to collect the placeholder names that occur in it.
    let mut collector = Aliases::default();
    evidence.clone().rename(&mut collector);
    manifest.clone().apply_aliases(&mut collector);
    let used = collector.table();
    let numbered = |names: &mut dyn Iterator<Item = &String>, prefix: &str| -> BTreeSet<u32> {
        names
            .filter_map(|name| name.strip_prefix(prefix)?.parse().ok())
            .collect()
    };
    let both = |prefix| {
        (
            numbered(&mut used.values(), prefix),
            numbered(&mut table.keys(), prefix),
        )
    };
    let [topics, groups, others] = ["topic-", "group-", "name-"].map(both);
    topics.0 == topics.1 && groups.0 == groups.1 && others.0.is_subset(&others.1)
}
