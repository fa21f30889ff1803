//! A broker's settings file on this host, and what it shows: the store's directories, and the
//! installation.

use crate::flags;
use std::fs;
use std::path::{Path, PathBuf};
use storescope::broker::{BrokerConf, BrokerModel, InstalledVersion, RecoveryOptions};
use storescope::input::{self, JAR_FOLDERS};
use storescope::store::StorePath;

/// `config/kraft/server.properties` is this many levels below its installation.
const MAX_LEVELS: usize = 3;

#[derive(Clone)]
pub struct SettingsFile {
    pub path: PathBuf,
    pub broker: &'static dyn BrokerModel,
    pub conf: BrokerConf,
    bytes: Vec<u8>,
}

impl SettingsFile {
    pub fn read(path: &Path) -> Result<Self, String> {
        let bytes = fs::read(path).map_err(|error| format!("{}: {error}", path.display()))?;
        Self::parse(path, bytes)
    }

    fn parse(path: &Path, bytes: Vec<u8>) -> Result<Self, String> {
        let name = path.to_string_lossy();
        let (broker, conf) = input::read_conf_with_broker(&StorePath::new(&name), &bytes)
            .ok_or_else(|| {
                format!("{name} contains no settings for a broker, or those of several")
            })?;
        let path = path.to_owned();
        Ok(Self {
            path,
            broker,
            conf,
            bytes,
        })
    }

    /// Returns the file as if it ended with these lines of the form `KEY=VALUE`.
    pub fn with_overrides(&self, overrides: &[String]) -> Result<Self, String> {
        let lines = overrides
            .iter()
            .map(|it| format!("\n\n{}", it.replace('\\', r"\\")));
        let appended = String::from_iter(lines).into_bytes();
        Self::parse(&self.path, [self.bytes.clone(), appended].concat())
    }

    /// Returns the directories that the broker uses, which need not exist. `options` include these
    /// settings. `home` replaces the home directory of this process's user.
    pub fn directories(&self, options: &RecoveryOptions, home: Option<&str>) -> Vec<PathBuf> {
        let home = home.map_or_else(home_directory, str::to_owned);
        let named = self.broker.directories_in_settings(options, &home);
        let mut directories: Vec<PathBuf> = Vec::new();
        for directory in named.into_iter().map(PathBuf::from) {
            if !directories.iter().any(|outer| directory.starts_with(outer)) {
                directories.push(directory);
            }
        }
        directories
    }

    /// Fails if the broker fills in a variable in one of the `directories`.
    pub fn require_literal(&self, directories: &[PathBuf]) -> Result<(), String> {
        let mut names = directories.iter().map(|path| path.to_string_lossy());
        match names.find(|name| name.contains('$')) {
            Some(name) => Err(format!(
                "{} names its directory with a variable ({name}); give the directory as PATH",
                self.path.display()
            )),
            None => Ok(()),
        }
    }

    /// Returns the version of the installation that holds this file, provided that the file names
    /// one of `paths`, or that there are none. A copy of a store may come from any version.
    pub fn installed_version(
        &self,
        options: &RecoveryOptions,
        paths: &[PathBuf],
    ) -> Option<InstalledVersion> {
        let named = self.directories(options, None);
        let is_named = |path: &PathBuf| named.iter().any(|it| is_same_directory(it, path));
        if !paths.is_empty() && !paths.iter().any(is_named) {
            return None;
        }
        let file = std::path::absolute(&self.path).ok()?;
        let mut above = file.ancestors().skip(1).take(MAX_LEVELS);
        above.find_map(|root| version_among(self.broker, &jars_of_installation(root)))
    }
}

/// Returns true if the file of `--conf` names exactly the directories at `paths`. The
/// file has been read before, which has reported any error.
pub fn names_the_store(store_options: &[String], paths: &[PathBuf]) -> bool {
    let mut options = store_options.as_chunks().0.iter();
    let given = options.rfind(|[option, _]| option.strip_prefix("--") == Some(flags::CONF));
    let Some(Ok(file)) = given.map(|[_, path]| SettingsFile::read(path.as_ref())) else {
        return false;
    };
    let named = file.directories(
        &RecoveryOptions::default().with_config(Some(&file.conf)),
        None,
    );
    let is_given = |named: &PathBuf| paths.iter().any(|path| is_same_directory(named, path));
    named.len() == paths.len() && named.iter().all(is_given)
}

/// Makes `installed` the version of `options`, unless they have one.
pub fn apply_version(options: &mut RecoveryOptions, installed: Option<InstalledVersion>) {
    if let Some(installed) = installed.filter(|_| options.release.is_none()) {
        options.release = Some(installed.release.clone());
        options.installed = Some(installed);
    }
}

/// Returns the version of `broker`, if `jars` have exactly one.
pub fn version_among(broker: &dyn BrokerModel, jars: &[String]) -> Option<InstalledVersion> {
    input::installed_version(broker, jars.iter().map(String::as_str))
}

pub fn jars_of_installation(root: &Path) -> Vec<String> {
    let folders = JAR_FOLDERS.iter().map(|folder| root.join(folder));
    folders.flat_map(|folder| file_names(&folder)).collect()
}

/// Lists a folder that may hold jars. An error only leaves the version unknown, which the result
/// then says, and most such folders do not exist.
pub fn file_names(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    Vec::from_iter(entries.filter_map(|entry| entry.file_name().into_string().ok()))
}

fn is_same_directory(one: &Path, other: &Path) -> bool {
    (one.canonicalize().ok()).is_some_and(|one| other.canonicalize().is_ok_and(|it| it == one))
}

/// Returns Java's `user.home`. Java asks the user database first, whatever `HOME` says.
fn home_directory() -> String {
    let from_variable = || Some(std::env::home_dir()?.to_string_lossy().into_owned());
    home_in_user_database()
        .or_else(from_variable)
        .unwrap_or_default()
}

#[cfg(unix)]
fn home_in_user_database() -> Option<String> {
    let uid = rustix::process::getuid().as_raw().to_string();
    let users = fs::read_to_string("/etc/passwd").ok()?;
    users
        .lines()
        .find_map(|line| match Vec::from_iter(line.split(':'))[..] {
            [_, _, id, _, _, home, ..] if id == uid => Some(home.to_owned()),
            _ => None,
        })
}

#[cfg(not(unix))]
fn home_in_user_database() -> Option<String> {
    None
}
