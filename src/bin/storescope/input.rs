//! Opens the store that the arguments name, and reports problems with that input.

use super::args::CommonArgs;
use super::failed_reads;
use super::marks::Mark;
use super::paths::is_stream;
use super::progress::{with_listing_progress, with_read_progress};
use super::store_options::names_the_store;
use super::stream;
use super::terminal::{print_error, queue_note};
use super::undo_path;
use crate::incident_place::{place_for_steps, replayed_restarts};
use std::path::PathBuf;
use storescope::types::{OpenedStore, Store};
use storescope_engine::Analysis;
use storescope_engine::analysis::ReplicaError;
use storescope_engine::analysis::nodes::read_summaries;
use storescope_language::{Language, keys};
use storescope_model::broker::RecoveryOptions;
use storescope_model::finding::FindingRole;
use storescope_model::{Finding, Outcome, Severity, ids};
use storescope_view::capsule;
use storescope_view::compare::nodes::explain_why_not_comparable;
use storescope_view::summary::{Invocation, store_placeholders};

/// The findings that say why a file of redacted names was not used.
const UNUSED_NAMES_FINDINGS: [&str; 3] = [
    ids::NAMES_AMBIGUOUS,
    ids::NAMES_OF_ANOTHER,
    ids::NAMES_UNREADABLE,
];

/// Lists the files of one store, which is at one path, in a stream or in several directories.
pub fn list_files(paths: &[PathBuf]) -> Result<Store, String> {
    if let [path] = paths
        && let Some(files) = stream::read_archive_from_stream(path)
    {
        return files.map_err(|error| format!("{}: {error}", path.display()));
    }
    with_listing_progress(|progress| Analysis::list_files(paths, progress))
        .map_err(|error| error.to_string())
}

/// Opens the store of a command that reads one, with any replicas that the arguments name.
pub fn open_store(args: &mut CommonArgs) -> Result<Analysis, String> {
    let (analysis, _) = open_with_other_nodes(args)?;
    if !args.json && is_summary(args, &analysis) {
        return Err(format!(
            "{} is the summary of a node, and not its store; compare it with the other nodes by `storescope replicas`",
            args.path.display()
        ));
    }
    if analysis.opened().stores.is_empty() && capsule::cluster::open(analysis.store()).is_some() {
        return Err(format!(
            "{} is the capsule of a cluster; open it on the page, or with `storescope replicas`",
            args.path.display()
        ));
    }
    note_unfinished_repair(args, &analysis);
    Ok(analysis.reporting_unfinished_repair())
}

/// Opens the first store of the arguments, for the analysis that their command needs. The settings
/// of its configuration file are added to the arguments.
pub fn open_for_command(args: &mut CommonArgs) -> Result<Analysis, String> {
    let analysis = open_first(args)?;
    prepare(args, analysis, &OtherNodes::default())
}

/// Like [`open_for_command`], but does not scan the `unedited` files of an earlier analysis again.
pub fn open_again(args: &mut CommonArgs, unedited: &Store) -> Result<Analysis, String> {
    let mut files = list_first(args)?;
    files.reuse_cached_files(unedited);
    let analysis = open_listed(files, &args.options)?;
    prepare(args, analysis, &OtherNodes::default())
}

/// Like [`open_for_command`], but attaches the other stores, and returns those that are replicas.
pub fn open_with_other_nodes(args: &mut CommonArgs) -> Result<(Analysis, OtherNodes), String> {
    let (analysis, mut others) = (open_first(args)?, OtherNodes::open(args)?);
    let analysis = prepare(args, analysis, &others)?;
    others.0.retain(|(_, it)| !analysis.has_older_copy(it));
    Ok((analysis, others))
}

fn prepare(
    args: &mut CommonArgs,
    analysis: Analysis,
    others: &OtherNodes,
) -> Result<Analysis, String> {
    let analysis = analysis.with_scope(args.assessment_scope());
    let analysis = others.attach_to(analysis, args.language)?;
    args.options.clone_from(analysis.options());
    if !args.needs.local_commands {
        return Ok(analysis.with_options(&args.startup_options()));
    }
    let invocation = invocation(args, analysis.opened());
    args.options.replayed_restarts = replayed_restarts(&invocation);
    Ok(analysis
        .with_options(&args.startup_options())
        .with_invocation(invocation))
}

/// Returns how a suggested command names the store of `args`.
pub fn invocation(args: &CommonArgs, opened: &OpenedStore) -> Invocation {
    let mut invocation = undo_path::with_existing_outputs(Invocation {
        undo_file: undo_path::for_store(args),
        has_older_copies: opened.store.replicas.is_empty() && !opened.store.older_copies.is_empty(),
        ..invocation_of_paths(args)
    });
    // A capsule is not the store.
    if opened.capsule.is_some() {
        let paths = invocation
            .paths
            .iter_mut()
            .chain(&mut invocation.other_stores);
        paths.for_each(|path| Invocation::PLACEHOLDER.clone_into(path));
    }
    if invocation.paths == [Invocation::PLACEHOLDER] {
        invocation.paths = store_placeholders(&opened.findings);
    }
    invocation.may_gain_directories |= has_misplaced_log(opened);
    invocation.is_archived =
        opened.capsule.is_none() && args.paths.iter().all(|path| path.is_file());
    if opened.capsule.is_none() && args.paths.iter().all(|path| path.is_dir()) {
        invocation.incident = Some(place_for_steps(args, invocation.output_folder()));
    }
    invocation
}

/// Returns the part of the [`invocation`] that the arguments alone decide.
pub fn invocation_of_paths(args: &CommonArgs) -> Invocation {
    // A pipe cannot be read a second time.
    let name = |path: &PathBuf| match is_stream(path) {
        true => Invocation::PLACEHOLDER.to_owned(),
        false => path.to_string_lossy().into_owned(),
    };
    let options = args.store_options.as_chunks().0.iter().cloned();
    Invocation {
        paths: args.paths.iter().map(name).collect(),
        other_stores: args.other_stores.iter().flatten().map(name).collect(),
        options: options.map(|[option, value]| (option, value)).collect(),
        is_named_by_settings: names_the_store(&args.store_options, &args.paths),
        may_gain_directories: (args.host.as_ref())
            .is_some_and(|host| host.paths().len() > args.paths.len()),
        is_full: args.depth.full,
        is_quick: args.depth.quick,
        ..Invocation::default()
    }
}

/// Returns true if the input has no store, but what `storescope summary` has written.
fn is_summary(args: &CommonArgs, analysis: &Analysis) -> bool {
    let opened = analysis.opened();
    opened.stores.is_empty()
        && opened.capsule.is_none()
        && !is_stream(&args.path)
        && read_summaries(opened.store.clone()).is_ok_and(|summaries| !summaries.is_empty())
}

/// Returns true if the broker's host has the log in a directory that the settings do not name.
pub fn has_misplaced_log(opened: &OpenedStore) -> bool {
    (opened.findings.iter()).any(|finding| finding.id == ids::LOG_MISPLACED)
}

/// The stores of the other nodes, each with its name. They are opened once, because a pipe cannot
/// be read again, and an archive would be extracted again.
#[derive(Default)]
pub struct OtherNodes(pub Vec<(String, Analysis)>);

impl OtherNodes {
    /// Opens the other nodes that the arguments name.
    pub fn open(args: &CommonArgs) -> Result<Self, String> {
        let mut nodes = Vec::new();
        for paths in &args.other_stores {
            let name = paths[0].display().to_string();
            nodes.push((name, open(paths, &RecoveryOptions::default())?));
        }
        Ok(Self(nodes))
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns `analysis` with these nodes as its replicas, unless one cannot be its replica.
    pub fn attach_to(&self, analysis: Analysis, language: Language) -> Result<Analysis, String> {
        let mut replicas = Vec::new();
        for (name, replica) in &self.0 {
            match analysis.check_replica(name, replica) {
                Ok(()) => replicas.push(replica.with_options(replica.options())),
                Err(ReplicaError::OtherGroup(why)) => {
                    return Err(explain_why_not_comparable(&why, language));
                }
                Err(ReplicaError::NotAStore { broker }) => {
                    return Err(format!(
                        "{name} is not a {broker} store, so it cannot serve as a replica"
                    ));
                }
            }
        }
        Ok(analysis.with_replicas(&replicas))
    }
}

/// Opens the store at `paths`, and queues the notes about that input.
pub fn open(paths: &[PathBuf], options: &RecoveryOptions) -> Result<Analysis, String> {
    open_listed(list_files(paths)?, options)
}

/// Like [`open`], for the first store of the arguments, which may be on its broker's host.
pub fn open_first(args: &CommonArgs) -> Result<Analysis, String> {
    open_listed(list_first(args)?, &args.options)
}

fn list_first(args: &CommonArgs) -> Result<Store, String> {
    let (paths, host) = (&args.paths, args.host.as_ref());
    if host.is_none() {
        return list_files(paths);
    }
    with_listing_progress(|progress| Analysis::list_files_of_host(paths, host, progress))
        .map_err(|error| error.to_string())
}

/// Like [`open`], for files that are already listed.
pub fn open_listed(files: Store, options: &RecoveryOptions) -> Result<Analysis, String> {
    let analysis = with_read_progress(|progress| Analysis::from_files(files, options, progress))
        .map_err(|error| error.to_string())?;
    failed_reads::watch(analysis.store());
    crate::progress::expect_to_read(analysis.store().bytes());
    queue_notes_about_input(analysis.opened(), options);
    Ok(analysis)
}

fn queue_notes_about_input(opened: &OpenedStore, options: &RecoveryOptions) {
    if let Some(about) = &opened.capsule {
        queue_note(&Language::English.plain(keys::CAPSULE_OF, &about.facts()));
        let findings = opened.findings.iter();
        for unused in
            findings.filter(|finding| UNUSED_NAMES_FINDINGS.contains(&finding.id.as_str()))
        {
            queue_note(&Language::English.finding(unused).to_string());
        }
        about.edited.iter().for_each(|notice| queue_note(notice));
    }
    if let Some(note) = note_about_other_stores(opened).filter(|_| options.store.is_none()) {
        queue_note(&note);
    }
}

/// Says that only the first of several stores was read.
pub fn note_about_other_stores(opened: &OpenedStore) -> Option<String> {
    let (first, others) = opened.stores.split_first()?;
    (!others.is_empty()).then(|| format!(
        "found {} stores and read {first}; to read another, use --store {}; to compare them, use `storescope replicas`",
        opened.stores.len(),
        others.join(", --store ")
    ))
}

/// Reports unreadable input on standard error, where it is visible even if the result goes to a
/// file or a pipe.
pub fn report_unreadable(opened: &OpenedStore) {
    let gravest = |finding: &&Finding| finding.severity == Severity::Error;
    for finding in opened.findings.iter().filter(gravest) {
        print_error(&Language::English.finding(finding).to_string());
    }
}

/// Notes that the files are those of an unfinished repair, which `guard` holds.
pub fn note_unfinished_repair(args: &CommonArgs, analysis: &Analysis) {
    if let Some(mark) = Mark::of_store(analysis.store()) {
        let texts = [mark.ways_out(), mark.last_resort()];
        queue_note(
            &texts
                .map(|(key, facts)| args.language.plain(key, &facts))
                .join(" "),
        );
    }
}

/// Notes input that has no effect, such as a mistyped `--set` key or an unreadable file that the
/// broker does not use, and the host's limits that the store may exceed.
pub fn note_ignored_input(args: &CommonArgs, outcome: &Outcome) {
    let findings = outcome.findings.iter();

    for finding in findings.filter(|finding| finding.is(FindingRole::InputNote)) {
        queue_note(&args.language.finding(finding).to_string());
    }
}
