//! Creates a capsule (a saved analysis): chooses the byte ranges to include, redacts the names, and
//! writes the .zip.

use super::checksums::Checksums;
use super::{
    BYTES_FILE, EVIDENCE_FILE, MANIFEST_FILE, Manifest, ManifestFile, SCHEMA, choices, names,
    stored,
};
use crate::summary::edited_notice_from_findings;
use std::collections::BTreeMap;
use std::io::Write;
use std::ops::Range;
use storescope_bytes::store::as_zip::write_zip;
use storescope_bytes::store::{ReadError, Store, StorePath, read_range};
use storescope_language::Language;
use storescope_model::Location;
use storescope_model::evidence::Evidence;
use storescope_model::evidence::aliases::{AliasTable, Aliases};
use storescope_model::evidence::inputs::checksum_of_data;
use storescope_model::replay::trace::StoreSnapshotPoint;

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

impl PackedCapsule {
    /// Packs a store and its analysis with their real names. `created_ms` is the current time in
    /// Unix milliseconds.
    pub fn named(
        store: &Store,
        evidence: Evidence,
        created_ms: i64,
        checksums: Checksums,
    ) -> Result<Self, ReadError> {
        Ok(Contents::named(store, evidence, checksums)?.into_capsule(created_ms))
    }

    /// Packs an analysis without its names, and without any bytes or checksums of the store.
    pub fn redacted(store: &Store, evidence: Evidence, created_ms: i64) -> Self {
        Contents::redacted(store, evidence).into_capsule(created_ms)
    }
}

/// Everything that a capsule may show. The capsule is built from this alone, without the store, so
/// a redacted one has only what [`Self::redacted`] provides.
struct Contents {
    with_names: bool,
    evidence: Evidence,
    name: StorePath,
    dirs: Vec<StorePath>,
    files: Vec<ManifestFile>,
    bytes: Vec<u8>,
    table: AliasTable,
}

impl Contents {
    fn named(store: &Store, evidence: Evidence, checksums: Checksums) -> Result<Self, ReadError> {
        let ranges = choose_included_byte_ranges(store, &evidence);
        Ok(Self {
            with_names: true,
            name: StorePath::new(store.name()),
            dirs: store.dirs().cloned().collect(),
            files: manifest_files(store, &evidence, &ranges, checksums),
            bytes: read_included_bytes(store, &ranges)?,
            table: AliasTable::new(),
            evidence,
        })
    }

    fn redacted(store: &Store, mut evidence: Evidence) -> Self {
        let mut aliases = Aliases::default();
        evidence.redact(&mut aliases);
        let mut alias_of = |mut path: StorePath| {
            aliases.replace_in_path(&mut path);
            path
        };
        let name = alias_of(StorePath::new(store.name()));
        let dirs = store.dirs().cloned().map(&mut alias_of).collect();
        let files = store.files().map(|(path, file)| ManifestFile {
            path: alias_of(path.clone()),
            length: file.size(),
            // The checksum of a short file would let a name in it be found by brute force.
            sha256: None,
            data: None,
            pieces: Vec::new(),
        });
        Self {
            with_names: false,
            evidence,
            name,
            dirs,
            files: files.collect(),
            bytes: Vec::new(),
            table: aliases.table(),
        }
    }

    fn into_capsule(self, created_ms: i64) -> PackedCapsule {
        let evidence = self.evidence;
        let broker = &evidence.outcome.broker;
        let edited = edited_notice_from_findings(&evidence.findings, Language::English);
        let manifest = Manifest {
            keeps_results: edited.is_some(),
            edited: edited.map(|notice| notice.to_string()),
            choices: String::new(),
            schema: SCHEMA.to_owned(),
            evidence_version: stored::VERSION,
            tool: storescope_model::tool::version().to_owned(),
            made: created_ms,
            broker: format!("{} {}", broker.family, broker.release),
            verdict: crate::text::verdict_sentence(&evidence.outcome),
            with_names: self.with_names,
            has_restored_names: false,
            name: self.name,
            dirs: self.dirs,
            files: self.files,
        };
        PackedCapsule {
            manifest,
            evidence,
            bytes: self.bytes,
            table: self.table,
        }
    }
}

/// Reads `ranges` into one buffer, in the order of the store's files.
fn read_included_bytes(store: &Store, ranges: &RangesByFile) -> Result<Vec<u8>, ReadError> {
    let mut bytes = Vec::new();
    for (path, file) in store.files() {
        for range in ranges.get(path).into_iter().flatten() {
            let piece = read_range(file.as_ref(), range.clone())
                .map_err(|error| error.in_file(path.as_str()))?;
            bytes.extend(piece);
        }
    }
    Ok(bytes)
}

/// Describes each file of the store, with its checksum and its included `ranges`.
fn manifest_files(
    store: &Store,
    evidence: &Evidence,
    ranges: &RangesByFile,
    wanted: Checksums,
) -> Vec<ManifestFile> {
    let inputs = evidence.inputs.iter().flatten();
    let checksums: BTreeMap<_, _> = inputs.map(|input| (&input.path, &input.sha256)).collect();
    let start_and_length =
        |range: &Range<u64>| (range.start, range.end.saturating_sub(range.start));
    let hashes_data = wanted != Checksums::Nothing && evidence.inputs.is_none();
    let mut files = Vec::new();
    for (path, file) in store.files() {
        // A file that cannot be read to its end gets no checksum.
        let data = if hashes_data {
            checksum_of_data(file).ok()
        } else {
            None
        };
        files.push(ManifestFile {
            path: path.clone(),
            length: file.size(),
            sha256: checksums.get(path).copied().cloned(),
            data,
            pieces: ranges
                .get(path)
                .into_iter()
                .flatten()
                .map(start_and_length)
                .collect(),
        });
    }
    files
}

impl PackedCapsule {
    /// Adds what the author has chosen on the page, redacted if the capsule is.
    pub fn add_choices(&mut self, chosen: &str) {
        self.manifest.choices = match self.manifest.with_names {
            true => chosen.to_owned(),
            false => choices::redacted(chosen, &self.table),
        };
    }

    /// Returns the contents of the `.names.json` file: the real name for each placeholder, and a
    /// hash that identifies this saved analysis.
    pub fn table_as_json(&self) -> String {
        let evidence = stored::encode(&self.evidence).unwrap_or_default();
        let fingerprint = names::fingerprint(self.manifest.made, &evidence);
        names::file_contents(self.table.clone(), fingerprint)
    }

    /// Writes the manifest, the analysis results and the included store bytes as a .zip file.
    pub fn write(&self, to: impl Write) -> Result<(), String> {
        let manifest =
            serde_json::to_vec_pretty(&self.manifest).map_err(|error| error.to_string())?;
        let evidence = stored::encode(&self.evidence).map_err(|error| error.to_string())?;
        let files = [
            (MANIFEST_FILE, &*manifest),
            (EVIDENCE_FILE, &evidence),
            (BYTES_FILE, &self.bytes),
        ];
        write_zip(&files, to).map_err(|error| error.to_string())
    }

    /// Writes the single-file HTML build of storescope (`page`) with this analysis embedded.
    /// Opening the file then shows the analysis.
    pub fn write_page(&self, page: &str, to: impl Write) -> Result<(), String> {
        let mut zip = Vec::new();
        self.write(&mut zip)?;
        super::write_embedded(&zip, Some(page), to)
    }
}

type RangesByFile = BTreeMap<StorePath, Vec<Range<u64>>>;

/// Chooses the byte ranges to save with an analysis. A small store is included completely. For a
/// large store, each of the [`wanted_ranges`] is included with its context, unless it exceeds the
/// remaining budget. Overlapping ranges are each charged in full, so the result may be below the
/// limit.
fn choose_included_byte_ranges(store: &Store, evidence: &Evidence) -> RangesByFile {
    let mut ranges = RangesByFile::new();
    if store.bytes() <= MAX_INCLUDED_BYTES {
        for (path, file) in store.files().filter(|(_, file)| file.size() > 0) {
            ranges.entry(path.clone()).or_default().push(0..file.size());
        }
        return ranges;
    }

    let mut budget = MAX_INCLUDED_BYTES;
    for (path, range) in wanted_ranges(store, evidence) {
        let Some(file) = store.get(path) else {
            continue;
        };
        let start = range.start.saturating_sub(CONTEXT_BYTES);
        let end = range.end.saturating_add(CONTEXT_BYTES).min(file.size());
        let length = end.saturating_sub(start);
        if length > 0 && length <= budget {
            budget = budget.saturating_sub(length);
            ranges.entry(path.clone()).or_default().push(start..end);
        }
    }
    ranges.values_mut().for_each(merge_ranges);
    ranges
}

/// Yields the ranges of a large store that are worth saving, the most important first: small files,
/// both ends of each referenced location, and both ends of each large file. An end is an empty
/// range, of which only the context is saved.
fn wanted_ranges<'a>(
    store: &'a Store,
    evidence: &'a Evidence,
) -> impl Iterator<Item = (&'a StorePath, Range<u64>)> {
    let (small_files, large_files): (Vec<_>, Vec<_>) = store
        .files()
        .map(|(path, file)| (path, 0..file.size()))
        .partition(|(_, range)| range.end <= SMALL_FILE_BYTES);
    let locations = referenced_input_locations(evidence).map(|location| {
        let end = location.offset.saturating_add(location.length);
        (&location.file, location.offset..end)
    });
    let ends = locations
        .chain(large_files)
        .flat_map(|(path, Range { start, end })| [(path, start..start), (path, end..end)]);
    small_files.into_iter().chain(ends)
}

/// Yields the locations in the input files to which steps, findings and lost messages refer.
fn referenced_input_locations(evidence: &Evidence) -> impl Iterator<Item = &Location> {
    let steps = evidence.outcome.trace.steps.iter();
    let check_findings = evidence.checked.iter().flat_map(|report| &report.findings);
    let findings = evidence.outcome.findings.iter().chain(check_findings);
    let losses = evidence.losses.iter().flatten();
    steps
        .filter_map(|step| step.place.as_ref())
        .chain(findings.filter_map(|finding| finding.place.as_ref()))
        .chain(losses.filter_map(|loss| loss.place.as_ref()))
        .filter(|location| location.image == StoreSnapshotPoint::Before)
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
