//! Draws changes from the listing of a node's folder, or from the lines of its settings.

use super::design::Design;
use crate::{
    Result,
    live::{
        files,
        settings::{self, Settings},
    },
};
use fastrand::Rng;
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    io::{Seek, SeekFrom, Write},
    path::{Path, PathBuf},
    process::Command,
};

/// The clients find the broker through these settings.
const ADDRESSES: [&str; 4] = ["brokerIP1", "brokerIP2", "listenPort", "namesrvAddr"];
const PAGE_BYTES: usize = 4096;
const ZEROS: [u8; PAGE_BYTES] = [0; PAGE_BYTES];

pub struct Mutation {
    pub description: String,
    /// The result can be a store whose files all agree: an entire directory was replaced, the end
    /// of a file is gone, or the oldest file of the commit log was removed, as by retention.
    pub may_leave_no_trace: bool,
}

/// Changes one or two things in `store`. `older` and `other` are an older copy of that folder and
/// the folder of another node.
pub fn change_files(
    store: &Path,
    older: &Path,
    other: &Path,
    random: &mut Rng,
) -> Result<Mutation> {
    let first = change_one(store, older, other, random)?;
    if random.bool() || files::below(store)?.len() < 2 {
        return Ok(first);
    }
    let second = change_one(store, older, other, random)?;
    Ok(Mutation {
        description: format!("{}, {}", first.description, second.description),
        // One change can remove the witness of the other.
        may_leave_no_trace: true,
    })
}

/// Removes, empties, damages or replaces one file or folder.
fn change_one(store: &Path, older: &Path, other: &Path, random: &mut Rng) -> Result<Mutation> {
    let kinds = paths_by_kind(store)?;
    loop {
        let path = random.choice(&kinds).and_then(|kind| random.choice(kind));
        let path = path.ok_or("the store is empty")?;
        let target = store.join(path);
        let is_directory = path.iter().count() == 1;
        let (verb, may_leave_no_trace) = match random.usize(..10) {
            0 | 4 => {
                let is_oldest = is_oldest_log_file(store, &target)?;
                files::remove(&target)?;
                ("removed", is_oldest)
            }
            1 | 5 if empty(&target)? => ("emptied", false),
            2 if replace(&target, &older.join(path))? => ("older", is_directory),
            3 if replace(&target, &other.join(path))? => ("another node's", is_directory),
            6 | 7 if zero_page(&target, random)? => ("zeroed a page of", true),
            8 | 9 if cut_tail(&target, random)? => ("cut the tail of", true),
            _ => continue,
        };
        return Ok(Mutation {
            description: format!("{verb} {}", path.display()),
            may_leave_no_trace,
        });
    }
}

/// Returns true for the first file of a commit log, which can be spread over several folders.
fn is_oldest_log_file(store: &Path, target: &Path) -> Result<bool> {
    let mut log = files::below(store)?;
    log.retain(|file| file.parent().is_some_and(|it| it.ends_with("commitlog")));
    let oldest = log.iter().min_by_key(|file| file.file_name());
    Ok(oldest.is_some_and(|file| file == target))
}

/// Groups the files and folders whose paths differ only in digits, so that a kind with many files
/// is drawn no more often than another. The settings file is left out.
fn paths_by_kind(store: &Path) -> Result<Vec<BTreeSet<PathBuf>>> {
    let mut kinds = BTreeMap::<String, BTreeSet<PathBuf>>::new();
    for file in files::below(store)? {
        if file.parent() == Some(store) {
            continue;
        }
        let paths = file.strip_prefix(store)?.ancestors();
        for path in paths.filter(|path| path.parent().is_some()) {
            let kind = path.to_string_lossy().replace(char::is_numeric, "");
            kinds.entry(kind).or_default().insert(path.into());
        }
    }
    Ok(kinds.into_values().collect())
}

/// Returns false if the file was empty already.
fn empty(target: &Path) -> Result<bool> {
    if target.is_dir() {
        files::recreate(target)?;
    } else if target.metadata()?.len() > 0 {
        fs::write(target, "")?;
    } else {
        return Ok(false);
    }
    Ok(true)
}

/// Returns the positions of the pages that hold data. A folder has none.
fn written_pages(target: &Path) -> Result<Vec<u64>> {
    if !target.is_file() {
        return Ok(Vec::new());
    }
    let bytes = fs::read(target)?;
    let pages = (0..).step_by(PAGE_BYTES).zip(bytes.chunks(PAGE_BYTES));
    let written = pages.filter(|(_, page)| **page != ZEROS[..page.len()]);
    Ok(written.map(|(position, _)| position).collect())
}

/// Returns false if the file has no data.
fn zero_page(target: &Path, random: &mut Rng) -> Result<bool> {
    let Some(position) = random.choice(written_pages(target)?) else {
        return Ok(false);
    };
    let mut file = fs::File::options().write(true).open(target)?;
    let rest = usize::try_from(file.metadata()?.len() - position)?;
    file.seek(SeekFrom::Start(position))?;
    file.write_all(&ZEROS[..rest.min(PAGE_BYTES)])?;
    Ok(true)
}

/// Shortens the file to somewhere in a page with data. Returns false if it has none.
fn cut_tail(target: &Path, random: &mut Rng) -> Result<bool> {
    let Some(position) = random.choice(written_pages(target)?) else {
        return Ok(false);
    };
    let file = fs::File::options().write(true).open(target)?;
    let end = file.metadata()?.len().min(position + PAGE_BYTES as u64);
    file.set_len(random.u64(position..end))?;
    Ok(true)
}

/// Returns false if `source` does not exist, or has the same contents.
fn replace(target: &Path, source: &Path) -> Result<bool> {
    let mut diff = Command::new("diff");
    diff.arg("-rq").args([source, target]);
    let differs = source.exists() && !files::output_with_status(&mut diff, &[0, 1])?.is_empty();
    if differs {
        files::copy_store(source, target)?;
    }
    Ok(differs)
}

/// Removes or changes a line, or adds the line of a switch.
pub fn change_setting(design: &Design, own: &mut Settings, random: &mut Rng) -> Result<Mutation> {
    let mut lines = design.switch_lines();
    lines.extend(own.clone());
    lines.retain(|key, _| !ADDRESSES.contains(&key.as_str()));
    let description = loop {
        let (key, value) = random.choice(&lines).ok_or("there are no settings")?;
        let new = match own.contains_key(key) {
            true => another_value(value).filter(|_| random.bool()),
            false => Some(value.clone()),
        };
        if let Some(new) = new {
            own.insert(key.clone(), new.clone());
            break format!("set {key}={new}");
        }
        // The default directory is outside the trial's folder.
        if key != settings::directory_key(design.setup.broker) {
            own.remove(key);
            break format!("unset {key}");
        }
    };
    Ok(Mutation {
        description,
        may_leave_no_trace: false,
    })
}

/// Doubles a number, negates a flag, or drops the last element of a list.
fn another_value(value: &str) -> Option<String> {
    if let Ok(number) = value.parse::<u64>() {
        return Some((number * 2).max(1).to_string());
    }
    if let Ok(flag) = value.parse::<bool>() {
        return Some((!flag).to_string());
    }
    value.rsplit_once(',').map(|(rest, _)| rest.into())
}
