//! The RocketMQ part of [`crate::oracle`]: compares storescope with the real `DefaultMessageStore`.

use crate::{
    Result,
    cases::{case, case::Case, compare},
    oracle::{Comparison, Stores},
    shrink::shrink,
    workspace,
};
use serde_json::Value;
use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
    process::Command,
};

/// Creates the stores in `folder` with the Java harness, and compares storescope's result on each
/// with the real one.
pub fn compare(
    storescope: &Path,
    release: &str,
    stores: Stores,
    folder: &Path,
) -> Result<Vec<Comparison>> {
    let mut broker = Command::new(workspace::root().join("tests/brokers/rocketmq/run.sh"));
    broker.arg(release).arg("corpus").arg(folder);
    broker.env("ZSTD_CLEVEL", "1"); // the archives are temporary
    workspace::run(match stores {
        Stores::Named => broker.args(["named", "1"]),
        Stores::Seeds(from, to) => broker.args(["fuzz", &from.to_string(), &to.to_string()]),
    })?;
    let mut compared = Vec::new();
    for case in case::of_release(folder) {
        if case.is_excused() {
            println!(
                "{}: skipped, because the real broker ran out of heap",
                case.name
            );
            continue;
        }
        compared.push(Comparison {
            difference: first_difference(
                storescope,
                &case,
                &folder.join(&case.name).join("extracted"),
            )?,
            name: case.name,
        });
    }
    Ok(compared)
}

/// Returns the first difference between the real broker and storescope, in the outcome or in the
/// dump. The store is extracted into `folder`.
fn first_difference(storescope: &Path, case: &Case, folder: &Path) -> Result<Option<String>> {
    fs::create_dir_all(folder)?;
    case.store().write_to(folder);
    let compared = first_difference_on_disk(storescope, case, folder);
    fs::remove_dir_all(folder)?;
    compared
}

fn first_difference_on_disk(
    storescope: &Path,
    case: &Case,
    folder: &Path,
) -> Result<Option<String>> {
    let mut recover = Command::new(storescope);
    recover
        .arg("recover")
        .arg(folder)
        .args(["--json", "--state"]);
    let broker = format!("rocketmq-{}", case.release);
    recover.args(["--broker", &broker]);
    for (key, value) in case.settings() {
        recover.arg("--set").arg(format!("{key}={value}"));
    }
    let output = recover.output()?;
    let starts = match output.status.code() {
        Some(0 | 1) => true,
        Some(2) => false,
        _ => {
            return Ok(Some(format!(
                "{}: {}",
                output.status,
                String::from_utf8_lossy(&output.stderr).trim()
            )));
        }
    };
    if starts != case.starts() {
        return Ok(Some(format!(
            "the real broker starts: {}, but storescope predicts: {starts}",
            case.starts()
        )));
    }
    let outcome: Value = serde_json::from_slice(&output.stdout)?;
    if let Some(difference) = compare::states(&case.golden, &outcome["state"]) {
        return Ok(Some(difference));
    }

    let Some(want) = case.dump() else {
        return Ok(None);
    };
    let output = Command::new(storescope)
        .arg("dump")
        .arg(folder)
        .args(["--json", "--broker", &broker])
        .output()?;
    let lines = String::from_utf8(output.stdout)?;
    let got = lines
        .lines()
        .map(serde_json::from_str)
        .collect::<std::result::Result<Vec<Value>, _>>()?;
    Ok(compare::difference(
        &Value::from(want),
        &Value::from(got),
        "dump",
    ))
}

/// Reduces a differing case to the fewest changes that still differ, and returns its directory,
/// which the tests also read.
pub fn reduce_and_keep(storescope: &Path, release: &str, made: &Path) -> Result<PathBuf> {
    let case = Case::open(made);
    let kept = case::cases_folder(workspace::root())
        .join(format!("{release}-new"))
        .join(&case.name);
    let seed = case.name.trim_start_matches("fuzz-");
    let make = |left_out: &BTreeSet<usize>| -> Result<Case> {
        let mut broker = Command::new(workspace::root().join("tests/brokers/rocketmq/run.sh"));
        broker.args([release, "fuzz", seed]).arg(&kept);
        workspace::run(broker.args(left_out.iter().map(usize::to_string)))?;
        Ok(Case::open(&kept))
    };
    let changes = case.about()["surgery"].as_array().map_or(0, Vec::len);
    let left_out = shrink(changes, |left_out| {
        let extracted = kept.join("extracted");
        Ok(first_difference(storescope, &make(left_out)?, &extracted)?.is_some())
    })?;
    make(&left_out)?;
    Ok(kept)
}
