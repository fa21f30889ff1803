//! Checks that every finding has the texts that it needs, and has them all in one file.

use std::path::Path;
use storescope_language::FindingText::{self, *};
use storescope_texts::{Entries, add_file};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

const FINDINGS_TABLE: &str = "crates/model/src/ids/findings.rs";

/// The kinds whose prefix no other text has, so that an unknown id after it is a misspelling.
const EXCLUSIVE_KINDS: [FindingText; 7] = [
    Title, Warning, Doubt, Headline, Statement, Restore, Condition,
];

/// The cures for which the operator needs instructions, because no repair plan applies them.
const MANUAL_CURES: [&str; 12] = [
    "AfterStartup",
    "Configure",
    "CopyFromMaster",
    "FreeSpace",
    "MoveFiles",
    "OtherVersion",
    "Precaution",
    "RepairOrRestore",
    "Resend",
    "Restore",
    "RestoreLog",
    "StopBroker",
];

/// A row of the table of findings, with two members of its group's effect.
struct Row<'t> {
    id: &'t str,
    harm: &'t str,
    cure: &'t str,
}

/// Checks the texts against the source code of the table of findings.
fn check(table: &str, entries: &Entries) -> Result<()> {
    let rows = rows(table);
    if rows.is_empty() {
        return Err(format!("{FINDINGS_TABLE} lists no finding").into());
    }
    rows.iter()
        .try_for_each(|row| require_texts(row, entries))?;
    entries
        .keys()
        .try_for_each(|key| require_same_file(key, entries))
}

fn rows(table: &str) -> Vec<Row<'_>> {
    let mut rows = Vec::new();
    let mut effect = Vec::new();
    for line in table.lines().map(str::trim) {
        if let Some(members) = line.strip_prefix('[').and_then(|it| it.strip_suffix("] {")) {
            effect = members.split(", ").collect();
        } else if let [_, harm, _, cure] = effect[..]
            && !line.starts_with("//")
            && let Some(id) = line.split('"').nth(1)
        {
            rows.push(Row { id, harm, cure });
        }
    }
    rows
}

fn require_texts(Row { id, harm, cure }: &Row<'_>, entries: &Entries) -> Result<()> {
    let require = |kinds: &[FindingText]| -> Result<()> {
        let keys = Vec::from_iter(kinds.iter().map(|kind| kind.key(id)));
        if keys.iter().any(|key| entries.contains_key(key)) {
            return Ok(());
        }
        Err(format!("the finding {id} needs the text {}", keys.join(" or ")).into())
    };
    require(&[Full])?;
    if MANUAL_CURES.contains(cure) && !entries[&Full.key(id)].says_what_to_do {
        require(&[Next, Restore, Fix])?;
    }
    // The headline for these findings would otherwise blame the version.
    if *harm == "FailedStartup" && ["FreeSpace", "MoveFiles"].contains(cure) {
        require(&[WaitHeadline])?;
    }
    Ok(())
}

/// Fails if `key` is a text of a finding, and is not in the file of that finding's full text.
fn require_same_file(key: &str, entries: &Entries) -> Result<()> {
    let file = entries[key].file.display();
    for (kind, _) in FindingText::ALL {
        let Some(rest) = key.strip_prefix(&kind.key("")) else {
            continue;
        };
        let id = rest.split_once('.').map_or(rest, |(id, _variant)| id);
        match entries.get(&Full.key(id)) {
            Some(full) if full.file != entries[key].file => {
                let home = full.file.display();
                return Err(format!("{file}: move {key} to its finding, in {home}").into());
            }
            None if EXCLUSIVE_KINDS.contains(kind) => {
                return Err(format!("{file}: {key} names no finding").into());
            }
            _ => {}
        }
    }
    Ok(())
}

#[test]
fn every_finding_has_its_texts_in_one_file() -> Result<()> {
    let table = std::fs::read_to_string(fixtures::root().join(FINDINGS_TABLE))?;
    check(&table, &storescope_texts::read()?)
}

/// Returns the error for a table with the finding `x`, and the keys of two files.
fn error(effect: &str, files: [&[&str]; 2]) -> Option<String> {
    let table = format!("[NextStartup, {effect}] {{\n pub X = \"x\" as FullDisk,\n}}");
    let mut entries = Entries::new();
    for (name, keys) in ["one", "two"].into_iter().zip(files) {
        let entry = |key: &&str| format!("{key:?} = {{ en = 'a', zh = 'b' }}\n");
        let source = String::from_iter(keys.iter().map(entry));
        add_file(&mut entries, Path::new(name), &source).unwrap();
    }
    check(&table, &entries).err().map(|it| it.to_string())
}

const REPAIRED: &str = "Unserved, Measured, Repair";

#[test]
fn a_finding_needs_the_texts_that_its_effect_calls_for() {
    assert_eq!(error(REPAIRED, [&["finding.x"], &[]]), None);
    let missing = |effect, keys| {
        let error = error(effect, [keys, &[]])?;
        Some(error.replace("the finding x needs the text ", ""))
    };
    assert_eq!(missing(REPAIRED, &["next.x"]).unwrap(), "finding.x");
    let manual = "FailedStartup, Measured, MoveFiles";
    let advice = "next.x or restore.x or fix.x";
    assert_eq!(missing(manual, &["finding.x"]).unwrap(), advice);
    let headline = "summary.wait.x";
    assert_eq!(missing(manual, &["finding.x", "fix.x"]).unwrap(), headline);
    assert_eq!(missing(manual, &["finding.x", "fix.x", headline]), None);
}

#[test]
fn the_texts_of_a_finding_must_share_a_file() {
    for key in ["next.x", "summary.start.x", "finding.x.on-page"] {
        assert_eq!(error(REPAIRED, [&["finding.x", key], &[]]), None);
        let expected = format!("two: move {key} to its finding, in one");
        assert_eq!(error(REPAIRED, [&["finding.x"], &[key]]), Some(expected));
    }
    assert_eq!(error(REPAIRED, [&["finding.x"], &["next.label"]]), None);
}

#[test]
fn a_text_for_a_misspelt_finding_is_rejected() {
    let error = error(REPAIRED, [&["finding.x", "warning.y"], &[]]);
    assert_eq!(error.unwrap(), "one: warning.y names no finding");
}
