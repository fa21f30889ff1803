//! The files that are written beside the one that `-o` names: a capsule's names, and a report's
//! picture.

use crate::output_file::{OutputFile, OutputRules};
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use storescope_engine::analysis::{displaced_names_path, names_file_path};
use storescope_view::capsule::pack::PackedCapsule;
use storescope_view::report::Format;

/// The capsule's file, and those for the real names behind its aliases.
pub struct CapsuleFiles {
    pub capsule: OutputFile,
    /// The capsule is private exactly if it is not redacted.
    pub rules: OutputRules,
    names: Vec<OutputFile>,
}

impl CapsuleFiles {
    pub fn admit(rules: OutputRules, stores: &[PathBuf], output: &Path) -> Result<Self, String> {
        let capsule = rules.admit(stores, output)?;
        let mut names = Vec::new();
        let is_redacted = !rules.is_private;
        if is_redacted {
            let mut rules = rules_for_names(&rules);
            let (shared, own) = (names_file_path(output), displaced_names_path(output));
            if own.exists() {
                names.push(rules.admit(stores, &own)?);
            }
            // The names of the sibling are copied before this file is replaced.
            if sibling_of(output).is_file() {
                rules.keeps_content = false;
                rules.inputs.clear();
            }
            names.push(rules.admit(stores, &shared)?);
        }
        Ok(Self {
            capsule,
            rules,
            names,
        })
    }

    /// Writes the capsule, embedded in `page` if there is one, and the real names if any were
    /// replaced.
    pub fn write(&self, capsule: &PackedCapsule, page: Option<&str>) -> Result<(), String> {
        let mut bytes = Vec::new();
        match page {
            Some(page) => capsule.write_page(page, &mut bytes)?,
            None => capsule.write(&mut bytes)?,
        }
        let table = capsule.table_as_json();
        let names = self.names.iter().filter(|_| !capsule.table.is_empty());
        let names = names.map(|file| (file, table.as_bytes()));
        OutputFile::write_all(names.chain([(&self.capsule, bytes.as_slice())]))
    }
}

/// Returns `case.html` for `case.zip`, and the reverse. The two have the same names file.
pub fn sibling_of(output: &Path) -> PathBuf {
    let is_zip = output.extension() == Some(OsStr::new("zip"));
    output.with_extension(if is_zip { "html" } else { "zip" })
}

pub fn rules_for_names(rules: &OutputRules) -> OutputRules {
    OutputRules {
        is_private: true,
        ..rules.clone()
    }
}

/// Returns the file for the picture of a Markdown report. The extension is appended, so that it is
/// not the name of another report. If an earlier picture must stay, the name gets a number.
pub fn picture_path(report: &Path, rules: &OutputRules) -> Option<PathBuf> {
    if Format::from_file_name(&report.to_string_lossy()) != Some(Format::Markdown) {
        return None;
    }
    let numbered = (2..u32::MAX).map(|number| format!("{number}.svg"));
    let endings = ["svg".to_owned()].into_iter().chain(numbered);
    let has_content = |path: &Path| path.metadata().is_ok_and(|file| file.len() > 0);
    endings
        .map(|ending| report.with_added_extension(ending))
        .find(|path| !(rules.keeps_content && has_content(path)))
}
