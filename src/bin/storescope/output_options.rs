//! Reads `-o` and `--force`, and checks every file that the command will write before it reads the
//! store.

use crate::companion_files::{CapsuleFiles, picture_path};
use crate::flags;
use crate::grammar::Command;
use crate::output_file::{NULL_DEVICE, OutputFile, OutputRules};
use crate::values::parse_language;
use std::path::{Path, PathBuf};
use storescope_bytes::store::host::Host;
use storescope_engine::analysis::{displaced_names_path, names_file_path};
use storescope_language::Language;

/// Where a command writes its result.
pub struct OutputOptions {
    /// The path that `-o` names.
    pub path: Option<PathBuf>,
    /// The file that replaces standard output. `report` and `capsule` open their own files.
    pub file: Option<OutputFile>,
    pub rules: OutputRules,
}

impl OutputOptions {
    /// `values` returns the value of each use of an option.
    pub fn parse<'a>(
        command: Command,
        output: Option<&str>,
        values: impl Fn(&str) -> Vec<&'a str>,
        stores: &[PathBuf],
        host: Option<&Host>,
    ) -> Result<Self, String> {
        use Command::{Capsule, Export, Losses, Report};
        let has = |option| !values(option).is_empty();
        let is_redacted = matches!(command, Report | Capsule) && !has(flags::NO_REDACT);
        let rules = OutputRules {
            inputs: input_files(&values, stores, host),
            keeps_content: matches!(command, Losses | Export | Report | Capsule)
                && !has(flags::FORCE),
            is_private: !is_redacted,
            language: (values(flags::LANGUAGE).pop()).map_or(Language::English, parse_language),
        };
        let (path, file) = match (command, output) {
            (Capsule, Some(path)) => {
                CapsuleFiles::admit(&rules, stores, path.as_ref())?;
                (output, None)
            }
            (Report, Some(path)) => {
                for path in [path.into()].into_iter().chain(picture_path(path.as_ref())) {
                    rules.admit(stores, &path)?;
                }
                (output, None)
            }
            (_, None | Some("-" | "/dev/stdout")) => (None, None),
            (_, Some(NULL_DEVICE)) => (output, Some(OutputFile::null_device())),
            (_, Some(path)) => (output, Some(rules.admit(stores, path.as_ref())?)),
        };
        let path = path.map(PathBuf::from);
        Ok(Self { path, file, rules })
    }
}

/// Returns the files that the command may read although they are outside its stores.
fn input_files<'a>(
    values: impl Fn(&str) -> Vec<&'a str>,
    stores: &[PathBuf],
    host: Option<&Host>,
) -> Vec<PathBuf> {
    let named = [flags::CONF, flags::WORDS, flags::EXCEPT].map(values);
    let mut files: Vec<_> = named.into_iter().flatten().map(PathBuf::from).collect();
    files.extend(host.iter().flat_map(|host| &host.logs).map(PathBuf::from));
    for store in stores {
        let extension = store.extension().unwrap_or_default();
        if extension == "zip" || extension == "html" {
            files.extend([names_file_path(store), displaced_names_path(store)]);
        } else if store == Path::new("-") {
            files.push("/dev/stdin".into());
        }
    }
    files
}
