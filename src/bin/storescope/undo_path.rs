//! Chooses the files that the printed commands write, so that they run as printed.

use crate::args::CommonArgs;
use crate::exported_set::is_export;
use crate::output_file::ensure_outside_stores;
use std::fs;
use std::path::{Path, PathBuf};
use storescope_language::numbers;
use storescope_view::summary::Invocation;

/// The search for a folder outside the store ends this many levels above the current one.
const MAX_LEVELS: usize = 16;

/// Returns a new undo file in the current folder, or else in the nearest one outside the store.
pub fn for_store(args: &CommonArgs) -> String {
    let stores = [args.paths.clone(), args.other_stores.concat()].concat();
    unused(args, &stores, "undo", ".zip")
}

/// Returns a new undo folder. Other hosts cannot be asked for their folders here, so the name then
/// has the time of the analysis.
pub fn for_nodes(args: &CommonArgs) -> String {
    let folder = args.nodes.suggested_undo_folder();
    let is_remote = args.nodes.addresses.iter().any(|node| node.host.is_some());
    match args.startup_options().at.filter(|_| is_remote) {
        Some(time) => format!("{folder}-{}", time_digits(time)),
        None => unused(args, &args.nodes.local_paths(), folder, ""),
    }
}

/// Returns a time in UTC for a file name.
pub fn time_digits(time_ms: i64) -> String {
    let time = numbers::time(time_ms);
    let digits = time.chars().filter(char::is_ascii_digit);
    digits.take("YYYYMMDDhhmmss".len()).collect()
}

/// Tells `invocation` which lists and exports exist where its commands write theirs.
pub fn with_existing_outputs(mut invocation: Invocation) -> Invocation {
    let folder = Path::new(".").join(invocation.output_folder());
    // In a folder that cannot be listed, the command itself refuses to replace a file.
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let outputs = entries.filter(|entry| {
        let path = entry.path();
        let extension = path.extension().unwrap_or_default();
        (extension == "jsonl" || extension == "csv")
            && entry.metadata().is_ok_and(|file| file.len() > 0)
    });
    let names = outputs.filter_map(|entry| entry.file_name().into_string().ok());
    invocation.existing_outputs = names.collect();
    invocation.existing_outputs.sort();
    let sent = (invocation.existing_outputs.iter()).filter(|name| is_name_of_sent_export(name));
    let paths = sent.map(|name| format!("{}{name}", invocation.output_folder()));
    invocation.earlier_exports = paths.filter(|path| is_export(path.as_ref())).collect();
    invocation
}

/// Returns true for a name such as `lost-2.jsonl`, which a step gives to a file that is sent in
/// full.
fn is_name_of_sent_export(name: &str) -> bool {
    const STEMS: [&str; 6] = ["lost", "timed", "stray", "aborted", "fork", "records"];
    let is_number = |letter: char| letter == '-' || letter.is_ascii_digit();
    let stem = name.strip_suffix(".jsonl");
    stem.is_some_and(|stem| STEMS.contains(&stem.trim_end_matches(is_number)))
}

/// Returns a name that is not taken, in the nearest folder outside the `stores`.
pub fn unused(args: &CommonArgs, stores: &[PathBuf], stem: &str, extension: &str) -> String {
    let is_outside = |above: &String| {
        let path = format!("{above}{stem}{extension}");
        ensure_outside_stores(stores, Path::new(&path), args.language).is_ok()
    };
    let mut folders = (0..MAX_LEVELS).map(|levels| "../".repeat(levels));
    // If there is no such folder, `repair` itself says why.
    let above = folders.find(is_outside).unwrap_or_default();
    first_free(&format!("{above}{stem}"), extension)
}

/// Returns the first of `undo.zip`, `undo-2.zip` and so on that does not exist.
pub fn first_free(stem: &str, extension: &str) -> String {
    let mut names = (1u32..).map(|number| match number {
        1 => format!("{stem}{extension}"),
        _ => format!("{stem}-{number}{extension}"),
    });
    names
        .find(|name| !Path::new(name).exists())
        .unwrap_or_default()
}
