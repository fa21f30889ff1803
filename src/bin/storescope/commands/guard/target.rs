//! Completes the arguments of `guard` from the broker's command: the settings, the directories and
//! the version. Given options win.

use super::args::GuardedStore;
use super::broker_command::BrokerCommand;
use super::checker::Failure;
use crate::host;
use crate::settings_file::{SettingsFile, apply_version, version_among};
use std::path::{Path, PathBuf};
use std::{fs, io};
use storescope_bytes::store::Store;
use storescope_bytes::store::host::Host;
use storescope_engine::input::SUPPORTED;
use storescope_language::keys;
use storescope_model::broker::{BadRequest, RecoveryOptions};
use storescope_model::facts;

/// Why the broker may use other files than those at the paths of the arguments.
#[derive(Default)]
pub struct Gaps {
    /// These have a harmless explanation, such as a first startup.
    pub doubts: Vec<String>,
    /// These mean that a part of the startup is not checked.
    pub blind_spots: Vec<String>,
    /// The broker's directories outside those paths.
    pub unread_directories: Vec<PathBuf>,
}

/// Fills in `args`. The error says why there is nothing to check.
pub fn complete(args: &mut GuardedStore) -> Result<Gaps, Failure> {
    require_known_version(&args.common.options)?;
    let command = BrokerCommand::parse(&args.guard.command);
    let mut gaps = Gaps::default();
    let file = read_settings(args, &command, &mut gaps)?;
    let jars = command.jars();
    let mut brokers = SUPPORTED.0.iter();
    let of_command = brokers.find_map(|broker| version_among(*broker, &jars));
    apply_version(&mut args.common.options, of_command);
    match file {
        Some(file) => apply_settings(args, &file, &command, &mut gaps)?,
        None if args.common.paths.is_empty() => {
            return Err(args
                .common
                .language
                .plain(keys::GUARD_NO_STORE, &facts! {})
                .into());
        }
        None => {}
    }
    if let Some(installed) = args.common.options.installed.clone() {
        repeat_option(args, "--broker", installed.release);
    }
    Ok(gaps)
}

/// Fails if no broker has the given version. A new store is never simulated, so the mistake would
/// otherwise show only at the next startup.
fn require_known_version(given: &RecoveryOptions) -> Result<(), Failure> {
    let Some(asked) = given.release.clone() else {
        return Ok(());
    };
    let options = RecoveryOptions {
        release: Some(asked.clone()),
        ..RecoveryOptions::default()
    };
    let is_unknown = SUPPORTED.0.iter().all(|broker| {
        let startup = broker.simulate_startup(&Store::default(), &options, false, &mut drop);
        matches!(startup, Err(BadRequest::Release { .. }))
    });
    if is_unknown {
        return Err(Failure::of_request(&BadRequest::Release { asked }, given));
    }
    Ok(())
}

/// Reads the file of `--conf`, or else that of the command.
fn read_settings(
    args: &GuardedStore,
    command: &BrokerCommand,
    gaps: &mut Gaps,
) -> Result<Option<SettingsFile>, Failure> {
    let defaults = || {
        let name = command.broker_with_defaults()?;
        let broker = SUPPORTED.0.iter().find(|broker| broker.info().name == name);
        Some(SettingsFile::of_defaults(*broker?))
    };
    let given = args.guard.settings_file.as_ref();
    let Some(path) = given.or(command.settings.as_ref()) else {
        return Ok(defaults());
    };
    let why = match SettingsFile::read(path) {
        Ok(file) => return Ok(Some(file)),
        Err(why) => why,
    };
    let is_unreadable = is_unreadable(path);
    if given.is_some() && !is_unreadable {
        return Err(Failure::WrongArgument(why));
    }
    if let Some(defaults) = defaults().filter(|_| given.is_none()) {
        return Ok(Some(defaults));
    }
    if args.common.paths.is_empty() {
        return Err(why.into());
    }
    // An absent file may be named with a shell variable, for which PATH is the documented remedy.
    let reasons = if is_unreadable {
        &mut gaps.blind_spots
    } else {
        &mut gaps.doubts
    };
    reasons.push((args.common.language).plain(keys::GUARD_NO_SETTINGS, &facts! { why = why }));
    Ok(None)
}

/// Returns true if a permission or the disk keeps a file from being read.
fn is_unreadable(path: &Path) -> bool {
    use io::ErrorKind::{NotADirectory, NotFound};
    match path.metadata() {
        Ok(meta) => meta.is_file() && fs::read(path).is_err(),
        Err(error) => !matches!(error.kind(), NotFound | NotADirectory),
    }
}

/// Applies the settings, and takes the directories from them unless some are given. Adds a gap
/// for each directory that they name and that will not be read, or may be the wrong one.
fn apply_settings(
    args: &mut GuardedStore,
    file: &SettingsFile,
    command: &BrokerCommand,
    gaps: &mut Gaps,
) -> Result<(), String> {
    let effective = file.with_overrides(&command.effective_overrides())?;
    if args.guard.settings_file.is_none() && !file.path.as_os_str().is_empty() {
        repeat_option(args, "--conf", file.path.to_string_lossy().into_owned());
    }
    // A printed command needs only the overrides that matter, and must not show a password.
    let mut overridden = effective.conf.settings.clone();
    overridden.retain(|key, value| {
        file.conf.settings.get(key) != Some(value)
            && !args.common.options.settings.contains_key(key)
    });
    for (key, value) in overridden {
        repeat_option(args, "--set", format!("{key}={value}"));
    }
    args.common.options = args.common.options.with_config(Some(&effective.conf));
    let locate = |args: &GuardedStore| {
        host::locate(&effective, &args.common.options, Some(command.launch()))
    };
    let of_settings = effective.installed_version(&locate(args), &args.common.paths);
    apply_version(&mut args.common.options, of_settings);

    // The directories depend on the version.
    let host = locate(args);
    let language = args.common.language;
    if args.common.paths.is_empty() {
        host::require_literal(&host)?;
        let mut paths = host.paths().into_iter();
        if let Some(path) = paths.find(|path| command.changes_directory && path.is_relative()) {
            let facts = facts! { path = path.display().to_string() };
            (gaps.blind_spots).push(language.plain(keys::GUARD_OTHER_DIRECTORY, &facts));
        }
        args.common.paths = host.input_paths();
        let describe = |path| language.plain(keys::GUARD_INFERRED_EMPTY, &facts! { path = path });
        (gaps.doubts).extend(inferred_empty_directories(&host, command).map(describe));
        args.common.host = Some(host);
        return Ok(());
    }
    for path in host.paths() {
        if !is_unread(&path, &args.common.paths) {
            continue;
        }
        let facts = facts! { path = path.display().to_string() };
        let reason = language.plain(keys::GUARD_UNREAD_DIRECTORY, &facts);
        // PATH is the documented way to correct a default, or a path that shell text may change.
        let mut named = host.directories.iter().filter(|named| !named.is_default);
        let is_certain = !command.is_scripted && named.any(|named| Path::new(&named.path) == path);
        if is_certain && host::has_files(&path) {
            gaps.blind_spots.push(reason);
            gaps.unread_directories.push(path);
        } else {
            gaps.doubts.push(reason);
        }
    }
    args.common.host = Some(host).filter(|it| host::is_certainly_at(it, &args.common.paths));
    Ok(())
}

/// Yields the directories that have no files, and that no plain setting names.
fn inferred_empty_directories(
    host: &Host,
    command: &BrokerCommand,
) -> impl Iterator<Item = String> {
    let outermost = host.paths();
    (host.directories.iter())
        .filter(|it| it.is_opened() && (it.is_default || command.is_scripted))
        .map(|directory| directory.path.clone())
        .filter(move |path| outermost.contains(&path.into()) && !host::has_files(path.as_ref()))
}

/// Returns true if `directory` exists outside all `paths`. If it is absent, they are a copy of it.
fn is_unread(directory: &Path, paths: &[PathBuf]) -> bool {
    let mut given = paths.iter().filter_map(|path| path.canonicalize().ok());
    (directory.canonicalize()).is_ok_and(|named| !given.any(|path| named.starts_with(path)))
}

/// Adds an option to the commands that a hold prints.
fn repeat_option(args: &mut GuardedStore, name: &str, value: String) {
    args.common.store_options.extend([name.to_owned(), value]);
}
