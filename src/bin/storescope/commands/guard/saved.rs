//! The capsules in the `--save` folder. Their names are the only record that `guard` keeps:
//!
//! ```text
//! guard-1798761600000-3fa2c4d1e5b67890-crash-first.zip
//!       saved at (ms) state of store   kind  begins an incident
//! ```

use super::checker::text_of;
use crate::args::CommonArgs;
use crate::clock::now_ms;
use crate::commands::capsule::pack_and_write;
use crate::companion_files::CapsuleFiles;
use crate::output_file::{OutputRules, ensure_outside_stores};
use sha2::{Digest, Sha256};
use std::path::{Path, PathBuf};
use std::{fs, io};
use storescope_bytes::store::Store;
use storescope_engine::analysis::names_file_path;
use storescope_engine::{Analysis, GuardAnalysis};

const MAX_CAPSULES: usize = 20;
/// A startup after this long a quiet time begins a new incident. Supervisors retry within minutes.
const INCIDENT_GAP_MS: i64 = 60 * 60 * 1000;
const STATE_DIGITS: usize = 16;

/// The parts of a capsule's file name, which sort by time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct CapsuleName {
    saved_ms: i64,
    state: String,
    is_held: bool,
    /// The first capsule of an incident shows the store before any recovery has changed it.
    is_first: bool,
}

impl CapsuleName {
    /// Names the capsule that follows `previous`.
    fn after(previous: Option<&Self>, now_ms: i64, state: String, is_held: bool) -> Self {
        Self {
            // The names stay in order if the clock is set back.
            saved_ms: previous.map_or(now_ms, |it| now_ms.max(it.saved_ms + 1)),
            state,
            is_held,
            is_first: previous
                .is_none_or(|it| now_ms - it.saved_ms > INCIDENT_GAP_MS || is_held && !it.is_held),
        }
    }

    /// Returns `None` for a file that `guard` did not write.
    fn parse(file_name: &str) -> Option<Self> {
        let mut parts = file_name.strip_suffix(".zip")?.split('-').skip(1);
        let name = Self {
            saved_ms: parts.next().filter(|time| time.len() == 13)?.parse().ok()?,
            state: parts.next().filter(|it| it.len() == STATE_DIGITS)?.into(),
            is_held: parts.next()? == "held",
            is_first: parts.next().is_some(),
        };
        (name.file_name() == file_name).then_some(name)
    }

    fn file_name(&self) -> String {
        let kind = if self.is_held { "held" } else { "crash" };
        let first = if self.is_first { "-first" } else { "" };
        format!(
            "guard-{:013}-{}-{kind}{first}.zip",
            self.saved_ms, self.state
        )
    }
}

/// Saves a redacted capsule unless the folder has one for this state of the store, and returns its
/// path. `quick` identifies that state, so `analysis` does no work for a capsule that exists.
pub fn save_once(
    args: &CommonArgs,
    quick: &GuardAnalysis,
    analysis: &mut Analysis,
    folder: &Path,
    is_held: bool,
) -> Result<PathBuf, String> {
    create_outside_stores(args, folder)?;
    let mut names = list_capsules(folder).map_err(text_of)?;
    let state = state_of(analysis.store(), quick)?;
    if let Some(known) = names.iter().find(|name| name.state == state) {
        return Ok(folder.join(known.file_name()));
    }
    let name = CapsuleName::after(names.last(), now_ms().unwrap_or(0), state, is_held);
    let path = folder.join(name.file_name());
    let redacted = OutputRules {
        is_private: false,
        ..args.output_rules()
    };
    let files = CapsuleFiles::admit(redacted, &args.paths, &path)?;
    pack_and_write(args, analysis, &files, None)?;
    while let Some(surplus) = take_surplus(&mut names) {
        remove_capsule(&folder.join(surplus.file_name())).map_err(text_of)?;
    }
    Ok(path)
}

/// Removes one of the `earlier` capsules from the list, if a new one does not fit beside them. The
/// first capsules of incidents go last.
fn take_surplus(earlier: &mut Vec<CapsuleName>) -> Option<CapsuleName> {
    let oldest_repeat = earlier.iter().position(|name| !name.is_first);
    (earlier.len() >= MAX_CAPSULES).then(|| earlier.remove(oldest_repeat.unwrap_or(0)))
}

/// Creates the folder and its missing parents. Each is checked before it is created.
fn create_outside_stores(args: &CommonArgs, folder: &Path) -> Result<(), String> {
    let is_missing = |it: &&Path| !it.as_os_str().is_empty() && !it.exists();
    let missing = Vec::from_iter(folder.ancestors().take_while(is_missing));
    for ancestor in missing.into_iter().rev() {
        ensure_outside_stores(&args.paths, ancestor, args.language)?;
        fs::create_dir_all(ancestor).map_err(text_of)?;
    }
    ensure_outside_stores(&args.paths, folder, args.language)
}

/// Returns the capsules that `guard` has saved, oldest first.
fn list_capsules(folder: &Path) -> io::Result<Vec<CapsuleName>> {
    let mut names = Vec::new();
    for entry in fs::read_dir(folder)? {
        names.extend(entry?.file_name().to_str().and_then(CapsuleName::parse));
    }
    names.sort();
    Ok(names)
}

fn remove_capsule(capsule: &Path) -> io::Result<()> {
    fs::remove_file(capsule)?;
    match fs::remove_file(names_file_path(capsule)) {
        // A capsule without aliases has no such file.
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        removed => removed,
    }
}

/// Identifies the state of the store by its listing and by what the startup finds. A write through
/// a memory mapping may leave the listing as it was.
fn state_of(store: &Store, quick: &GuardAnalysis) -> Result<String, String> {
    let mut digest = Sha256::new();
    for (path, file) in store.files() {
        digest.update(format!("{path:?} {} {:?}\n", file.size(), file.modified()));
    }
    let outcome = quick.startup(&mut drop).map_err(text_of)?;
    digest.update(serde_json::to_vec(&(&outcome.marks, outcome.ledger)).map_err(text_of)?);
    Ok(storescope_bytes::decode::hex(
        &digest.finalize()[..STATE_DIGITS / 2],
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    const START_MS: i64 = 1_798_761_600_000;

    fn save(names: &mut Vec<CapsuleName>, now_ms: i64) -> CapsuleName {
        let name = CapsuleName::after(names.last(), now_ms, format!("{now_ms:016x}"), false);
        while take_surplus(names).is_some() {}
        names.push(name.clone());
        name
    }

    #[test]
    fn a_crash_loop_of_days_keeps_its_first_capsule_even_in_a_full_folder() {
        let mut names = Vec::new();
        for day in 0..30 {
            save(&mut names, START_MS + day * 86_400_000);
        }
        let loop_start = START_MS + 30 * 86_400_000;
        let first = save(&mut names, loop_start);
        for retry in 1..1000 {
            let newest = save(&mut names, loop_start + retry * 300_000);
            assert!(names.contains(&first) && names.contains(&newest));
        }
        assert_eq!(names.len(), MAX_CAPSULES);
    }

    #[test]
    fn only_its_own_names_are_recognised() {
        let name = CapsuleName::after(None, START_MS, "0".repeat(STATE_DIGITS), true);
        assert_eq!(CapsuleName::parse(&name.file_name()), Some(name.clone()));
        let copies = [".zip", "-first"].map(|part| name.file_name().replace(part, "-copy.zip"));
        for foreign in copies.iter().map(String::as_str).chain(["guard-1.zip"]) {
            assert_eq!(CapsuleName::parse(foreign), None, "{foreign}");
        }
    }
}
