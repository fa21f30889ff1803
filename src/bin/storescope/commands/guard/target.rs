//! Completes the arguments of `guard` from the broker's command: the settings, the directories and
//! the version. Given options win.

use super::broker_command::BrokerCommand;
use crate::args::Args;
use crate::settings_file::{SettingsFile, apply_version, version_among};
use crate::{flags, host};
use std::path::{Path, PathBuf};
use storescope::facts;
use storescope::input::SUPPORTED;
use storescope::language::keys;
use storescope::store::host::Host;

/// Fills in `args`, and returns the reasons why the broker may use other files than those at its
/// paths. The error says why there is nothing to check.
pub fn complete(args: &mut Args) -> Result<Vec<String>, String> {
    let command = BrokerCommand::parse(&args.guard.command);
    let mut doubts = Vec::new();
    let file = match (&args.guard.settings_file, &command.settings) {
        (Some(given), _) => Some(SettingsFile::read(given)?),
        (None, Some(found)) => match SettingsFile::read(found) {
            Err(why) if !args.paths.is_empty() => {
                doubts.push((args.language).plain(keys::GUARD_NO_SETTINGS, &facts! { why = why }));
                None
            }
            read => Some(read?),
        },
        (None, None) => None,
    };
    let jars = command.jars();
    let mut brokers = SUPPORTED.0.iter();
    let of_command = brokers.find_map(|broker| version_among(*broker, &jars));
    apply_version(&mut args.options, of_command);
    match file {
        Some(file) => doubts.extend(apply_settings(args, &file, &command)?),
        None if args.paths.is_empty() => {
            return Err(args.language.plain(keys::GUARD_NO_STORE, &facts! {}));
        }
        None => {}
    }
    if let Some(installed) = args.options.installed.clone() {
        repeat_option(args, flags::BROKER, installed.release);
    }
    Ok(doubts)
}

/// Applies the settings, and takes the directories from them unless some are given. Returns a
/// sentence for each directory that they name and that will not be read, or may be the wrong one.
fn apply_settings(
    args: &mut Args,
    file: &SettingsFile,
    command: &BrokerCommand,
) -> Result<Vec<String>, String> {
    let effective = file.with_overrides(&command.effective_overrides())?;
    if args.guard.settings_file.is_none() {
        repeat_option(args, flags::CONF, file.path.to_string_lossy().into_owned());
    }
    // A printed command needs only the overrides that matter, and must not show a password.
    let mut overridden = effective.conf.settings.clone();
    overridden.retain(|key, value| {
        file.conf.settings.get(key) != Some(value) && !args.options.settings.contains_key(key)
    });
    for (key, value) in overridden {
        repeat_option(args, flags::SET, format!("{key}={value}"));
    }
    args.options = args.options.with_config(Some(&effective.conf));
    let locate = |args: &Args| host::locate(&effective, &args.options, Some(command.launch()));
    let of_settings = effective.installed_version(&locate(args), &args.paths);
    apply_version(&mut args.options, of_settings);

    // The directories depend on the version.
    let host = locate(args);
    if args.paths.is_empty() {
        host::require_literal(&host)?;
        args.paths = host.input_paths();
        let describe =
            |path| (args.language).plain(keys::GUARD_INFERRED_EMPTY, &facts! { path = path });
        let doubts = inferred_empty_directories(&host, command)
            .map(describe)
            .collect();
        args.host = Some(host);
        return Ok(doubts);
    }
    let named = host.paths();
    args.host = Some(host).filter(|it| host::is_certainly_at(it, &args.paths));
    let unread = named.iter().filter(|it| is_unread(it, &args.paths));
    let describe = |directory: &PathBuf| {
        let facts = facts! { path = directory.display().to_string() };
        args.language.plain(keys::GUARD_UNREAD_DIRECTORY, &facts)
    };
    Ok(unread.map(describe).collect())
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
fn repeat_option(args: &mut Args, name: &str, value: String) {
    args.store_options.extend([format!("--{name}"), value]);
}
