//! Opens the store that the arguments name, and reports problems with that input.

use super::args::{Args, Command};
use super::failed_reads;
use super::progress::{with_listing_progress, with_read_progress};
use super::stream;
use super::terminal::{print_error, queue_note};
use std::path::{Path, PathBuf};
use storescope::Analysis;
use storescope::broker::RecoveryOptions;
use storescope::brokers::{self, OpenedStore};
use storescope::capsule::NAMES_FILE_SUFFIX;
use storescope::language::Language;
use storescope::recovery::{Finding, Outcome, Severity, ids};
use storescope::store::{Store, disk};
use storescope::view_model::compare::nodes::explain_why_not_comparable;

/// Lists the files of one store, which is at one path or in several directories. `listed` receives
/// the number of files found so far.
pub fn list_input_files(paths: &[PathBuf], listed: &mut dyn FnMut(usize)) -> Result<Store, String> {
    match paths {
        [path] if !path.is_dir() => list_file(path, listed),
        directories => disk::open_directories(directories, brokers::NEARBY_SETTINGS, listed)
            .map_err(|error| error.to_string()),
    }
}

fn list_file(path: &Path, listed: &mut dyn FnMut(usize)) -> Result<Store, String> {
    let mut files = |path: &Path| {
        disk::open(path, listed).map_err(|error| format!("{}: {error}", path.display()))
    };
    let mut input = files(path)?;
    // A saved analysis (a capsule) has redacted names. Also load the file that maps them to the
    // real names, if it is next to the input.
    let names = alias_table_path(path);
    if names.is_file() {
        for (name, file) in files(&names)?.files() {
            input.insert(name.clone(), file.clone());
        }
    }
    Ok(input)
}

/// Returns the files at `path`, which may also be a stream.
pub fn read(path: &Path) -> Result<Store, String> {
    match stream::read_archive_from_stream(path) {
        Some(read) => read.map_err(|error| format!("{}: {error}", path.display())),
        None => with_listing_progress(|listed| list_input_files(&[path.to_owned()], listed)),
    }
}

/// Opens the store that the arguments name, for the analysis that their command needs.
pub fn open_analysis(args: &mut Args) -> Result<Analysis, String> {
    let mut options = args.options.clone();
    let opened = open_with_replicas(args, &args.paths, &mut options)?;
    args.options = options;
    let analysis = Analysis::new(opened, &args.startup_options(), args.assessment_scope());
    Ok(analysis.with_state(args.command == Command::Recover && args.state))
}

/// Like [`open_paths`], and attaches the other nodes in the arguments if the command can repair
/// from them.
pub fn open_with_replicas(
    args: &Args,
    paths: &[PathBuf],
    options: &mut RecoveryOptions,
) -> Result<OpenedStore, String> {
    let mut opened = open_paths(paths, options)?;
    if matches!(args.command, Command::Plan | Command::Repair) {
        add_replicas(args, &mut opened)?;
    }
    Ok(opened)
}

/// Opens the stores after the first one on the command line, and attaches them to `opened` as
/// replicas.
fn add_replicas(args: &Args, opened: &mut OpenedStore) -> Result<(), String> {
    let family = |store: &Store| {
        brokers::model_for(store, &RecoveryOptions::default())
            .info()
            .name
    };
    let open_replica = |paths: &Vec<PathBuf>| {
        let replica = open_paths(paths, &mut RecoveryOptions::default())?;
        let name = paths[0].display().to_string();
        let stores = [
            (opened.store.name(), &opened.store),
            (name.as_str(), &replica.store),
        ];
        if family(&replica.store) == family(&opened.store) {
            storescope::salvage::ensure_same_group(stores)
                .map_err(|why| explain_why_not_comparable(&why, args.language))?;
        }
        match !replica.stores.is_empty()
            && replica.capsule.is_none()
            && family(&replica.store) == family(&opened.store)
        {
            true => Ok(replica.store),
            false => Err(format!(
                "{} is not a {} store, so it cannot serve as a replica",
                paths[0].display(),
                family(&opened.store)
            )),
        }
    };
    let replicas: Vec<Store> = args
        .other_stores
        .iter()
        .map(open_replica)
        .collect::<Result<_, _>>()?;
    if !replicas.is_empty() {
        opened.store.set_replicas(replicas);
    }
    Ok(())
}

/// Opens the store at `path`, and adds the settings of its configuration file, if it has one, to
/// the recovery options.
pub fn open_store(path: &Path, options: &mut RecoveryOptions) -> Result<OpenedStore, String> {
    open_paths(&[path.to_owned()], options)
}

/// Like [`open_store`], for a store that may be in several directories.
pub fn open_paths(paths: &[PathBuf], options: &mut RecoveryOptions) -> Result<OpenedStore, String> {
    let input = match paths {
        [path] => read(path)?,
        several => with_listing_progress(|listed| list_input_files(several, listed))?,
    };
    let opened = with_read_progress(|progress| brokers::SUPPORTED.open(input, options, progress));
    let opened = opened.map_err(|bad| bad.to_string())?;
    failed_reads::watch(&opened.store);
    *options = options.with_config(opened.conf.as_ref());
    if let Some(about) = &opened.capsule {
        queue_note(&Language::English.plain("capsule.of", &about.facts()));
        let findings = opened.findings.iter();
        for unused in findings.filter(|finding| finding.id.starts_with("names-")) {
            queue_note(&Language::English.finding(unused).to_string());
        }
        about.edited.iter().for_each(|notice| queue_note(notice));
    }
    if let [first, others @ ..] = opened.stores.as_slice()
        && !others.is_empty()
        && options.store.is_none()
    {
        queue_note(&format!(
            "found {} stores and read {first}; to read another, use --store {}; to compare them, use `storescope replicas`",
            opened.stores.len(),
            others.join(", --store ")
        ));
    }
    Ok(opened)
}

/// Reports unreadable input on standard error, where it is visible even if the result goes to a
/// file or a pipe.
pub fn report_unreadable(opened: &OpenedStore) {
    let gravest = |finding: &&Finding| finding.severity == Severity::Error;
    for finding in opened.findings.iter().filter(gravest) {
        print_error(&Language::English.finding(finding).to_string());
    }
}

/// Notes input that has no effect, such as a mistyped `--set` key or an unreadable file that the
/// broker does not use.
pub fn note_ignored_input(args: &Args, outcome: &Outcome) {
    let findings = outcome.findings.iter();
    let ignored = [
        ids::CAPSULE_UNUSED,
        ids::CONF_SEVERAL,
        ids::CONF_UNUSED,
        ids::FOLDER_FOR_FILE,
        ids::OWNERS_UNKNOWN,
        ids::SERVER_LOG_DAMAGED,
        ids::SETTING_IGNORED,
        ids::SETTING_TOPIC_UNKNOWN,
        ids::UNLISTED_ASIDE,
    ];
    for finding in findings.filter(|finding| ignored.contains(&finding.id.as_str())) {
        queue_note(&args.language.finding(finding).to_string());
    }
}

/// Returns the path of the file that maps the redacted names in a saved analysis to real names:
/// `case.names.json` for `case.zip`.
pub fn alias_table_path(capsule: &Path) -> PathBuf {
    capsule.with_extension(NAMES_FILE_SUFFIX.trim_start_matches('.'))
}
