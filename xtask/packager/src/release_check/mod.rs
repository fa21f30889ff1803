//! `cargo xtask release-check`: runs the files of `cargo xtask release` on damaged stores, and
//! checks that all programs give the same results.

mod runner;

use crate::{Result, release, site, workspace};
use runner::Runner;
use serde_json::Value;
use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::{self, BufReader, Read},
    path::{Path, PathBuf},
    process::{ExitCode, Output},
};

/// The stores in `tests/cases/incidents/`, each with its path inside the archive. All have a
/// repair.
const STORES: [(&str, &str); 5] = [
    ("rocketmq-master-two-pages", "master"),
    ("rocketmq-delay-offsets-zeroed", "store"),
    ("kafka-replica-3-page-zeroed", "."),
    ("kafka-abort-markers-zeroed", "."),
    ("kafka-jbod-nul-checkpoint", "jbod-nul-checkpoint"),
];
/// The stores were written shortly before this time, so retention does not apply to them.
const OPTIONS: [&str; 4] = ["--at", "2026-12-25T23:30Z", "--replicas", "1"];

/// The members of the result of `recover` that depend on how full the disk is, and on the owners.
const DEPENDS_ON_HOST: [&str; 3] = ["advice", "files", "findings"];
/// The name of a store's archive in a runner's folder.
const ARCHIVE: &str = "store.tar.zst";

/// The SHA-256 of each result, by the store and the command.
type Results = BTreeMap<String, String>;

/// Runs every program that this host can, and compares its results with those in the file
/// `expected`, or else with those of the first program.
pub fn run(expected: Option<&Path>) -> Result<ExitCode> {
    let work = workspace::target_dir()?.join("release-check");
    let mut reference: Option<Results> = match expected {
        Some(file) => {
            let text = fs::read(file).map_err(|error| format!("{}: {error}", file.display()))?;
            Some(serde_json::from_slice(&text)?)
        }
        None => None,
    };
    site::recreate_dir(&work)?;
    let mut status = ExitCode::SUCCESS;
    for runner in Runner::all(&verified_files()?, &work)? {
        let results = results_of(&runner).map_err(|error| format!("{}: {error}", runner.name))?;
        let reference = reference.get_or_insert_with(|| results.clone());
        let differs = |(name, digest): &(&String, &String)| reference.get(*name) != Some(digest);
        let different: Vec<_> = results.iter().filter(differs).map(|one| one.0).collect();
        if different.is_empty() {
            println!("{}: {} results agree", runner.name, results.len());
        } else {
            let folder = runner.folder.display();
            println!(
                "{}: these files in {folder} differ: {different:?}",
                runner.name
            );
            status = ExitCode::FAILURE;
        }
    }
    fs::write(
        work.join("results.json"),
        serde_json::to_vec_pretty(&reference)?,
    )?;
    Ok(status)
}

/// Returns the release files, after it has verified their checksums.
fn verified_files() -> Result<Vec<PathBuf>> {
    let folder = release::folder()?;
    let list = folder.join(release::CHECKSUMS);
    let checksums = fs::read_to_string(&list)
        .map_err(|error| format!("{}: {error}; run `cargo xtask release`", list.display()))?;
    let mut files = Vec::new();
    for line in checksums.lines() {
        let (digest, name) = line.split_once("  ").ok_or("a checksum has no file name")?;
        if release::sha256(&fs::read(folder.join(name))?) != digest {
            return Err(format!("{name} does not have the checksum in {}", list.display()).into());
        }
        files.push(folder.join(name));
    }
    Ok(files)
}

/// Runs all commands on all stores. The results stay in the runner's folder, for `diff`.
fn results_of(runner: &Runner) -> Result<Results> {
    let mut results = Results::new();
    for (name, inner) in STORES {
        let (input, copy) = (runner.folder.join("input"), runner.folder.join("copy"));
        let archive = workspace::root().join(format!("tests/cases/incidents/{name}.tar.zst"));
        let tar = ruzstd::decoding::StreamingDecoder::new(BufReader::new(File::open(&archive)?))?;
        tar::Archive::new(tar).unpack(&input)?;
        runner.give_access(&input)?;
        let store = format!("input/{inner}");
        let run = |call: &[&str]| runner.run(&[call, &[store.as_str()], &OPTIONS].concat());

        let recovered = comparable(&run(&["recover", "--json"])?, &DEPENDS_ON_HOST)?;
        // An archive has neither a disk nor owners, so its entire result is compared.
        fs::copy(&archive, runner.folder.join(ARCHIVE))?;
        let from_archive = runner.run(&[&["recover", "--json", ARCHIVE], &OPTIONS[..]].concat())?;
        let recovered_archive = comparable(&accept(from_archive, &[0, 1, 2])?, &[])?;
        // The status is 1 if the export has skipped damage.
        let exported = accept(run(&["export"])?, &[0, 1])?.stdout;
        if exported.is_empty() {
            return Err(format!("{name}: the export is empty").into());
        }
        // The status is 1 unless the advice for the copy is to start it.
        let repaired = accept(run(&["repair", "--json", "--copy", "copy"])?, &[0, 1])?;
        if serde_json::from_slice::<Value>(&repaired.stdout)?["verified"] != true {
            return Err(format!("{name}: the copy was not verified").into());
        }
        let repaired = comparable(&repaired, &DEPENDS_ON_HOST)?;
        let mut listing = String::new();
        list_tree(&copy, "", &mut listing)?;
        for (command, bytes) in [
            ("recover", recovered),
            ("recover-archive", recovered_archive),
            ("export", exported),
            ("repair", repaired),
            ("copy", listing.into_bytes()),
        ] {
            let result = format!("{name}.{command}");
            fs::write(runner.folder.join(&result), &bytes)?;
            results.insert(result, release::sha256(&bytes));
        }
        fs::remove_dir_all(input)?;
        fs::remove_dir_all(copy)?;
    }
    Ok(results)
}

/// Fails unless the exit status is one of `statuses`.
fn accept(output: Output, statuses: &[i32]) -> Result<Output> {
    if output
        .status
        .code()
        .is_some_and(|code| statuses.contains(&code))
    {
        return Ok(output);
    }
    let errors = String::from_utf8_lossy(&output.stderr);
    Err(format!("storescope failed ({}): {errors}", output.status).into())
}

/// Returns the exit status and the JSON output, without the members that are `left_out`.
fn comparable(output: &Output, left_out: &[&str]) -> Result<Vec<u8>> {
    let mut json: Value = serde_json::from_slice(&output.stdout).map_err(|error| {
        let errors = String::from_utf8_lossy(&output.stderr);
        format!(
            "storescope printed no JSON ({}; {error}): {errors}",
            output.status
        )
    })?;
    if let Some(members) = json.as_object_mut() {
        members.retain(|name, _| !left_out.contains(&name.as_str()));
    }
    if let Some(Value::Object(settings)) = json.get_mut("settings") {
        // A nearly full disk adds a setting for retention.
        settings.retain(|name, _| name != "fileReservedTime");
        // The settings of a copy have its absolute path.
        for value in settings.values_mut() {
            if let Some(paths) = value.as_str() {
                *value = relative_to_copy(paths).into();
            }
        }
    }
    Ok(format!("{:?}\n{json:#}\n", output.status.code()).into_bytes())
}

fn relative_to_copy(paths: &str) -> String {
    let paths = paths.replace('\\', "/");
    let relative = paths
        .split(',')
        .map(|path| path.rfind("/copy").map_or(path, |at| &path[at..]));
    relative.collect::<Vec<_>>().join(",")
}

/// Appends a line for each folder, and one with the length and the checksum for each file.
fn list_tree(folder: &Path, prefix: &str, listing: &mut String) -> Result<()> {
    let mut entries = fs::read_dir(folder)?.collect::<io::Result<Vec<_>>>()?;
    entries.sort_by_key(fs::DirEntry::file_name);
    let mut buffer = vec![0; 1 << 20];
    for entry in entries {
        let name = format!("{prefix}/{}", entry.file_name().display());
        if entry.file_type()?.is_dir() {
            *listing += &format!("{name}/\n");
            list_tree(&entry.path(), &name, listing)?;
            continue;
        }
        // The preallocated files have gigabytes, for which SHA-256 would be too slow.
        let (mut file, mut checksum) = (File::open(entry.path())?, crc32fast::Hasher::new());
        while let length @ 1.. = file.read(&mut buffer)? {
            checksum.update(&buffer[..length]);
        }
        let length = file.metadata()?.len();
        *listing += &format!("{name} {length} {:08x}\n", checksum.finalize());
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_paths_of_a_copy_are_the_same_on_every_system() {
        for paths in [r"Z:\work\copy\a,Z:\work\copy\b", "/tmp/copy/a,/tmp/copy/b"] {
            assert_eq!(relative_to_copy(paths), "/copy/a,/copy/b");
        }
        assert_eq!(relative_to_copy("false"), "false");
    }
}
