//! Chooses the undo file or folder for a printed `repair` command, so that it runs as printed.

use crate::args::Args;
use crate::output_file::ensure_outside_stores;
use std::path::{Path, PathBuf};
use storescope::language::numbers;

/// The search for a folder outside the store ends this many levels above the current one.
const MAX_LEVELS: usize = 16;

/// Returns a new undo file in the current folder, or else in the nearest one outside the store.
pub fn for_store(args: &Args) -> String {
    let stores = [args.paths.clone(), args.other_stores.concat()].concat();
    unused(args, &stores, "undo", ".zip")
}

/// Returns a new undo folder. Other hosts cannot be asked for their folders here, so the name then
/// has the time of the analysis.
pub fn for_nodes(args: &Args) -> String {
    let folder = args.nodes.suggested_undo_folder();
    let is_remote = args.nodes.addresses.iter().any(|node| node.host.is_some());
    match args.startup_options().at.filter(|_| is_remote) {
        Some(time) => {
            let time = numbers::time(time);
            let digits = time.chars().filter(char::is_ascii_digit);
            format!(
                "{folder}-{}",
                digits.take("YYYYMMDDhhmmss".len()).collect::<String>()
            )
        }
        None => unused(args, &args.nodes.local_paths(), folder, ""),
    }
}

fn unused(args: &Args, stores: &[PathBuf], stem: &str, extension: &str) -> String {
    let is_outside = |above: &String| {
        let path = format!("{above}{stem}{extension}");
        ensure_outside_stores(stores, Path::new(&path), args.language).is_ok()
    };
    let mut folders = (0..MAX_LEVELS).map(|levels| "../".repeat(levels));
    // If there is no such folder, `repair` itself says why.
    let above = folders.find(is_outside).unwrap_or_default();
    let name = |number: u32| match number {
        1 => format!("{above}{stem}{extension}"),
        _ => format!("{above}{stem}-{number}{extension}"),
    };
    let mut names = (1..).map(name);
    names
        .find(|name| !Path::new(name).exists())
        .unwrap_or_default()
}
