//! Finds a broker's files on this host from its settings file.

mod home;
mod logs;

use crate::settings_file::{SettingsFile, file_names};
use std::path::{Path, PathBuf};
use storescope_bytes::store::host::{DirectoryRole, Host, HostDirectory};
use storescope_bytes::store::{Store, disk};
use storescope_model::broker::RecoveryOptions;
use walkdir::WalkDir;

/// What the command that is about to start the broker shows.
pub struct Launch<'c> {
    pub installation: Option<PathBuf>,
    /// The words before the broker's own arguments.
    pub words: &'c [String],
}

/// Returns where a broker with `file` and `options` has its files. Before a `launch`, its logs are
/// left out, because they must not decide whether it starts.
pub fn locate(file: &SettingsFile, options: &RecoveryOptions, launch: Option<Launch<'_>>) -> Host {
    let resolve = |home: &str, top: &Store| file.broker.directories_on_host(options, home, top);
    let unseen = Store::default();
    let of_launch = launch.as_ref().and_then(|it| it.installation.clone());
    let installation = of_launch.or_else(|| file.installation());
    let words = launch.as_ref().map_or(&[][..], |it| it.words);
    let home = home::set_for_java(installation.as_deref(), words).unwrap_or_else(|| {
        let named = resolve("", &unseen).into_iter().next();
        let store = named.filter(|it| !it.is_default).map(|it| it.path);
        home::of_broker_user(options.user, store.as_deref())
    });
    let mut directories = resolve(&home, &unseen);
    // The files suggest the version. If they cannot be listed, the analysis reports that.
    if options.release.is_none()
        && let Some(Ok(top)) =
            (directories.first()).map(|it| disk::open_top_level(it.path.as_ref()))
    {
        directories = resolve(&home, &top);
    }
    let intended = Vec::from_iter(directories.iter().filter_map(intended_directory));
    let nearby = nearby_logs(&directories);
    directories.extend(intended.into_iter().chain(nearby));
    Host {
        broker: file.broker.info().name.to_owned(),
        directories,
        logs: match launch {
            Some(_) => Vec::new(),
            None => logs::find(file, installation.as_deref(), &home),
        },
        settings_file: file.path.to_string_lossy().into_owned(),
    }
}

/// Fails if a shell or a config provider decides one of the directories.
pub fn require_literal(host: &Host) -> Result<(), String> {
    let mut opened = host.directories.iter().filter(|it| it.is_opened());
    match opened.find(|it| has_variable(&it.path)) {
        Some(HostDirectory { setting, path, .. }) => Err(format!(
            "{}: {setting} names its directory with a variable ({path}); give the directory as PATH",
            host.settings_file
        )),
        None => Ok(()),
    }
}

/// Returns true if `paths` are known to be the directories of `host`.
pub fn is_certainly_at(host: &Host, paths: &[PathBuf]) -> bool {
    require_literal(host).is_ok() && host.is_at(paths)
}

pub fn has_variable(text: &str) -> bool {
    text.contains(['$', '`'])
}

/// Returns false for an absent or empty directory. Any other error is left to the analysis.
pub fn has_files(directory: &Path) -> bool {
    let entries = WalkDir::new(directory).into_iter();
    let mut entries = entries.filter_entry(|entry| entry.file_name() != "lost+found");
    directory.try_exists().unwrap_or(true)
        && entries.any(|entry| !entry.is_ok_and(|it| it.depth() == 0 || it.file_type().is_dir()))
}

/// Returns the directory that a person reads in a setting. The broker keeps quotation marks, a
/// comment and sometimes spaces, and reads UTF-8 as Latin-1.
fn intended_directory(directory: &HostDirectory) -> Option<HostDirectory> {
    let bytes = directory.path.chars().map(|it| u8::try_from(it).ok());
    let decoded = (bytes.collect::<Option<_>>()).and_then(|bytes| String::from_utf8(bytes).ok());
    let text = decoded.as_ref().unwrap_or(&directory.path);
    let path = text.split('#').next()?.trim().trim_matches(['"', '\'']);
    let is_other = directory.is_opened() && path != directory.path && Path::new(path).is_dir();
    is_other.then(|| HostDirectory::new(&directory.setting, path, DirectoryRole::Intended))
}

/// Returns the folders with log files beside the directories of a commit log that has none.
fn nearby_logs(directories: &[HostDirectory]) -> Vec<HostDirectory> {
    let has_log = |folder: &Path| file_names(folder).iter().any(|it| it.starts_with("00000"));
    let logs = || (directories.iter()).filter(|it| it.role == DirectoryRole::Log);
    let mut nearby = Vec::new();
    if logs().any(|log| has_log(log.path.as_ref())) {
        return nearby;
    }
    for log in logs() {
        let parent = Path::new(".").join(&log.path).with_file_name("");
        let siblings = file_names(&parent).into_iter().map(|it| parent.join(it));
        nearby.extend(siblings.filter(|it| has_log(it)).map(|folder| {
            HostDirectory::new(
                &log.setting,
                &folder.to_string_lossy(),
                DirectoryRole::Nearby,
            )
        }));
    }
    nearby
}
