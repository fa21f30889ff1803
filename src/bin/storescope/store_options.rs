//! Parses the options that describe a store and its broker.

use super::repair_mode::Mode;
use super::settings_file::{SettingsFile, apply_version};
use super::{broker_version, flags, host, values};
use std::path::{Path, PathBuf};
use storescope_bytes::store::StorePath;
use storescope_bytes::store::host::{DirectoryRole, Host};
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit::{Edit, HexBytes};

/// Returns the recovery options for both sides of a comparison: those before `--with`, and those
/// after it if `--with` is given.
pub fn parse_comparison_options(
    options: &[(&str, &str)],
) -> Result<(RecoveryOptionsBuilder, Option<RecoveryOptionsBuilder>), String> {
    let mut left = RecoveryOptionsBuilder::default();
    let mut right = None;
    for (name, value) in options {
        match *name {
            flags::WITH => right = Some(left.clone()),
            _ => right
                .as_mut()
                .unwrap_or(&mut left)
                .apply_option(name, value)?,
        }
    }
    if !left.options.edits.is_empty() {
        return Err("--delete and --create are for compare, after --with".to_owned());
    }
    Ok((left, right))
}

/// Returns true if the file of `--conf` names exactly the directories at `paths`. The
/// file has been read before, which has reported any error.
pub fn names_the_store(store_options: &[String], paths: &[PathBuf]) -> bool {
    let options = store_options.as_chunks().0.iter();
    let options = options.map(|[name, value]| (name.trim_start_matches('-'), value.as_str()));
    parse_comparison_options(&Vec::from_iter(options)).is_ok_and(|(given, _)| {
        given
            .host()
            .is_some_and(|it| host::is_certainly_at(&it, paths))
    })
}

/// Collects the store options of one side of a comparison.
#[derive(Clone, Default)]
pub struct RecoveryOptionsBuilder {
    options: RecoveryOptions,
    file: Option<SettingsFile>,
}

impl RecoveryOptionsBuilder {
    /// Applies one use of an option that describes or edits the store. The other options belong to
    /// the command.
    fn apply_option(&mut self, option: &str, value: &str) -> Result<(), String> {
        let options = &mut self.options;
        match option {
            flags::STORE => options.store = Some(value.to_owned()),
            flags::AT => options.at = Some(values::parse_startup_time(value)?),
            flags::REPLICAS => {
                let usage = "--replicas takes the number of copies, this node included";
                options.replicas = Some(values::parse_positive(usage, value)?);
            }
            flags::BACKUP if value == "none" => options.has_no_backup = true,
            flags::BACKUP => return Err(format!("--backup takes none, and got {value}")),
            flags::DISK_USAGE => options.disk_usage = Some(parse_disk_usage(value)?),
            flags::USER => options.user = Some(values::parse_user(value)?),
            flags::BROKER => options.release = Some(broker_version::normalize(value)?),
            flags::SET => {
                let (key, value) = value
                    .split_once('=')
                    .ok_or_else(|| format!("--set takes KEY=VALUE, and got {value}"))?;
                options.settings.insert(key.to_owned(), value.to_owned());
            }
            flags::DELETE => options.edits.push(Edit::delete(StorePath::new(value))),
            flags::CREATE => options.edits.push(Edit::Create {
                path: StorePath::new(value),
                bytes: HexBytes::default(),
            }),
            flags::SETTINGS => {
                options.topics = serde_json::from_str(value).map_err(|error| {
                    format!("--settings takes JSON, topic → setting → value: {error}")
                })?;
            }
            flags::CONF => self.file = Some(SettingsFile::read(value.as_ref())?),
            _ => {}
        }
        Ok(())
    }

    /// Returns where the broker of the settings file has its files, if this is its host.
    pub fn host(&self) -> Option<Host> {
        let file = self.file.as_ref()?;
        Some(host::locate(file, &self.clone().finish(Some(&[])), None))
    }

    /// Returns the directories that the settings file names, for a command
    /// without PATH. There are none without that file.
    pub fn configured_directories(&self, mode: &Mode) -> Result<Vec<PathBuf>, String> {
        let Some((file, host)) = self.file.as_ref().zip(self.host()) else {
            return Ok(Vec::new());
        };
        // An empty shell variable must not select the live store.
        if matches!(mode, Mode::InPlace(_) | Mode::Revert { .. }) {
            return Err("--in-place and --revert need PATH, even with --conf".to_owned());
        }
        host::require_literal(&host)?;
        let paths = host.input_paths();
        // Without any directory, only an installation or a misread setting shows that this is the
        // broker's host. A default and a relative path also depend on who starts it, and where.
        let is_host = host.directories.iter().any(|directory| {
            let path = Path::new(&directory.path);
            let is_fixed = path.is_absolute() && !directory.is_default;
            directory.role != DirectoryRole::Nearby && path.try_exists().unwrap_or(true)
                || directory.role == DirectoryRole::Store
                    && is_fixed
                    && file.installation().is_some()
        });
        match paths.first().filter(|_| !is_host) {
            Some(path) => Err(format!(
                "a broker with the settings in {} uses {}, which does not exist here; give the store as PATH",
                file.path.display(),
                path.display()
            )),
            None => Ok(paths),
        }
    }

    /// Returns the options with the file's settings. If they are for the one store at `paths`, the
    /// file's installation can give the version.
    pub fn finish(self, paths: Option<&[PathBuf]>) -> RecoveryOptions {
        let mut options = (self.options).with_config(self.file.as_ref().map(|file| &file.conf));
        if let Some((file, paths)) = self.file.zip(paths) {
            let installed = file.installed_version(&host::locate(&file, &options, None), paths);
            apply_version(&mut options, installed);
        }
        options
    }
}

fn parse_disk_usage(text: &str) -> Result<u8, String> {
    match text.strip_suffix('%').unwrap_or(text).parse() {
        Ok(percent @ 0..=100) => Ok(percent),
        _ => Err(format!(
            "--disk-usage takes a percentage from 0 to 100, and got {text}"
        )),
    }
}
