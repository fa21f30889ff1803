//! Creates a capsule (a saved analysis): chooses the byte ranges to include, redacts the names, and
//! writes the .zip.

use super::{
    BYTES_FILE, EVIDENCE_FILE, MANIFEST_FILE, Manifest, ManifestFile, SCHEMA, names, stored,
};
use crate::decode::num::usize_of;
use crate::evidence::Evidence;
use crate::evidence::aliases::{AliasTable, Aliases};
use crate::language::Language;
use crate::recovery::Location;
use crate::recovery::replay::trace::StoreSnapshotPoint;
use crate::store::as_zip::write_zip;
use crate::store::in_page::embed_zip_in_html;
use crate::store::{ReadError, Store, StorePath};
use crate::view_model::summary::edited_notice_from_findings;
use std::collections::BTreeMap;
use std::io::Write;
use std::ops::Range;

/// The maximum number of store bytes to save with an analysis. A smaller store is included
/// completely, so every analysis can run again.
const MAX_INCLUDED_BYTES: u64 = 4 << 20;
/// The number of bytes to include around each file position that a recovery step or finding refers
/// to, and at each end of a file.
const CONTEXT_BYTES: u64 = 4 << 10;
/// Files up to this size, such as checkpoints, flags and configuration, are included completely.
const SMALL_FILE_BYTES: u64 = 64 << 10;

/// A capsule (an analysis with parts of its store) in memory, ready to be written as a .zip file.
pub struct PackedCapsule {
    manifest: Manifest,
    evidence: Evidence,
    bytes: Vec<u8>,
    /// The real name for each placeholder such as `topic-1`. The table is not written into the
    /// .zip, because only the store's owner should have it.
    pub table: AliasTable,
}

/// Packs a store and its analysis into a capsule (a file for sharing). `made` is the current time
/// in Unix milliseconds.
pub fn pack(
    store: &Store,
    mut evidence: Evidence,
    made: i64,
    with_names: bool,
) -> Result<PackedCapsule, ReadError> {
    let outcome = &evidence.outcome;
    let mut manifest = Manifest {
        edited: edited_notice_from_findings(&evidence.findings, Language::English)
            .map(|notice| notice.to_string()),
        schema: SCHEMA.to_owned(),
        evidence_version: stored::VERSION,
        tool: env!("STORESCOPE_VERSION").to_owned(),
        made,
        broker: format!("{} {}", outcome.broker.family, outcome.broker.release),
        verdict: String::new(),
        with_names,
        name: StorePath::new(store.name()),
        dirs: store.dirs().cloned().collect(),
        files: Vec::new(),
    };
    let mut pieces = if with_names {
        choose_included_byte_ranges(store, &evidence)
    } else {
        BTreeMap::new()
    };
    let mut bytes = Vec::new();
    let inputs = evidence.inputs.iter().flatten();
    let sums: BTreeMap<_, _> = inputs.map(|input| (&input.path, &input.sha256)).collect();
    for (path, file) in store.files() {
        let pieces = pieces.remove(path).unwrap_or_default();
        for piece in &pieces {
            let at = bytes.len();
            let length = usize_of(piece.end.saturating_sub(piece.start));
            bytes.resize(at.saturating_add(length), 0);
            let read_result =
                file.read_exact_at(piece.start, bytes.get_mut(at..).unwrap_or_default());
            read_result.map_err(|error| error.in_file(path.as_str()))?;
        }
        let length = |piece: &Range<u64>| piece.end.saturating_sub(piece.start);
        manifest.files.push(ManifestFile {
            path: path.clone(),
            length: file.size(),
            sha256: sums.get(path).map(|sum| (*sum).clone()),
            pieces: pieces
                .iter()
                .map(|piece| (piece.start, length(piece)))
                .collect(),
        });
    }
    let mut table = AliasTable::default();
    if !with_names {
        let mut aliases = Aliases::default();
        evidence.redact(&mut aliases);
        manifest.apply_aliases(&mut aliases);
        for file in &mut manifest.files {
            file.sha256 = None;
        }
        table = aliases.table();
    }
    let mut rendered = evidence.outcome.clone();
    crate::view_model::text::fill_sentences(&mut rendered);
    manifest.verdict = rendered.end.sentence;
    Ok(PackedCapsule {
        manifest,
        evidence,
        bytes,
        table,
    })
}

impl PackedCapsule {
    /// Returns the contents of the `.names.json` file: the real name for each placeholder, and a
    /// hash that identifies this saved analysis.
    pub fn table_as_json(&self) -> String {
        let evidence = stored::encode(&self.evidence).unwrap_or_default();
        let mut table = self.table.clone();
        table.insert(
            names::FINGERPRINT_KEY.to_owned(),
            names::fingerprint(self.manifest.made, &evidence),
        );
        serde_json::to_string_pretty(&table).unwrap_or_default()
    }

    /// Writes the manifest, the analysis results and the included store bytes as a .zip file.
    pub fn write(&self, to: impl Write) -> Result<(), String> {
        let manifest =
            serde_json::to_vec_pretty(&self.manifest).map_err(|error| error.to_string())?;
        let evidence = stored::encode(&self.evidence)?;
        let files = [
            (MANIFEST_FILE, &*manifest),
            (EVIDENCE_FILE, &evidence),
            (BYTES_FILE, &self.bytes),
        ];
        write_zip(&files, to).map_err(|error| error.to_string())
    }

    /// Writes the single-file HTML build of storescope (`page`) with this analysis embedded.
    /// Opening the file then shows the analysis.
    pub fn write_page(&self, page: &str, mut to: impl Write) -> Result<(), String> {
        let mut zip = Vec::new();
        self.write(&mut zip)?;
        let page = embed_zip_in_html(page, &zip).ok_or("this page cannot embed a capsule")?;
        to.write_all(page.as_bytes())
            .map_err(|error| error.to_string())
    }
}

type RangesByFile = BTreeMap<StorePath, Vec<Range<u64>>>;

/// Chooses the byte ranges to save with an analysis. A small store is included completely. For a
/// large store, the order of priority is: small files, the positions of recovery steps, findings
/// and lost messages, and both ends of each file.
fn choose_included_byte_ranges(store: &Store, evidence: &Evidence) -> RangesByFile {
    let mut kept = RangesByFile::new();
    if store.bytes() <= MAX_INCLUDED_BYTES {
        for (path, file) in store.files().filter(|(_, file)| file.size() > 0) {
            let all = 0..file.size();
            kept.insert(path.clone(), Vec::from([all]));
        }
        return kept;
    }
    let mut budget = MAX_INCLUDED_BYTES;
    let mut keep = |path: &StorePath, from: u64, to: u64| {
        let size = store.get(path).map_or(0, |file| file.size());
        let piece = from.saturating_sub(CONTEXT_BYTES)..to.saturating_add(CONTEXT_BYTES).min(size);
        let length = piece.end.saturating_sub(piece.start);
        if length > 0 && length <= budget {
            budget = budget.saturating_sub(length);
            kept.entry(path.clone()).or_default().push(piece);
        }
    };
    for (path, file) in store
        .files()
        .filter(|(_, file)| file.size() <= SMALL_FILE_BYTES)
    {
        keep(path, 0, file.size());
    }
    let steps = evidence.outcome.trace.steps.iter();
    let steps = steps.filter_map(|step| step.place.as_ref());
    let findings = evidence.outcome.findings.iter();
    let findings = findings.chain(
        evidence
            .checked
            .iter()
            .flat_map(|checked| &checked.findings),
    );
    let findings = findings.filter_map(|finding| finding.place.as_ref());
    let lost = evidence.losses.iter().flatten();
    let lost = lost.filter_map(|loss| loss.place.as_ref());
    let is_original = |place: &&Location| place.image == StoreSnapshotPoint::Before;
    for Location {
        file,
        offset,
        length,
        ..
    } in steps.chain(findings).chain(lost).filter(is_original)
    {
        keep(file, *offset, *offset);
        let end = offset.saturating_add(*length);
        keep(file, end, end);
    }
    for (path, file) in store
        .files()
        .filter(|(_, file)| file.size() > SMALL_FILE_BYTES)
    {
        keep(path, 0, 0);
        keep(path, file.size(), file.size());
    }
    kept.values_mut().for_each(merge_ranges);
    kept
}

/// Sorts ranges and merges those that overlap or touch.
fn merge_ranges(pieces: &mut Vec<Range<u64>>) {
    pieces.sort_by_key(|piece| piece.start);
    let mut merged: Vec<Range<u64>> = Vec::new();
    for piece in pieces.drain(..) {
        match merged.last_mut() {
            Some(last) if piece.start <= last.end => last.end = last.end.max(piece.end),
            _ => merged.push(piece),
        }
    }
    *pieces = merged;
}

#[doc(hidden)]
pub use crate::capsule::compat::pack::*;
