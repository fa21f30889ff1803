//! Every command gives the same counts for one or two seeded faults in an aged store.
//!
//! `LAW_SEEDS=FIRST..END` tries other seeds.

use crate::support::aged::aged;
use crate::support::faults::{STORES, damaged, draw, possible_faults, seeds};
use crate::support::incidents::json;
use crate::support::scratch::{Scratch, json_lines, stdout};
use crate::support::steps::{run_printed, screen, stated_losses};
use fastrand::Rng;
use rayon::prelude::*;
use serde_json::Value;

/// Returns the rows of the user messages that no replica sends again.
fn listed(store: &Scratch, options: &str) -> Vec<Value> {
    let mut rows = json_lines(&store.run(&format!("losses --json --user-messages{options}")));
    rows.retain(|row| row["refetched"] != true);
    rows
}

/// Returns the number after `words` in the first line of `text`.
fn number_after(text: &str, words: &str) -> Option<u64> {
    let (_, rest) = text.lines().next()?.split_once(words)?;
    let number = rest.split(char::is_alphabetic).next()?;
    number.replace(char::is_whitespace, "").parse().ok()
}

/// Compares the rows with the plans' counts and with the export. Returns the intact messages.
fn assert_lists_agree(store: &Scratch, trial: &str) -> u64 {
    let plans = json(store, "plan")["plans"].take();
    let plans = plans.as_array().unwrap();
    let is_local = |plan: &&Value| !plan["steps"].to_string().contains(r#""do":"restore""#);
    let as_it_is = plans.iter().find(|plan| plan["steps"][0].is_null());
    let cases = [
        (as_it_is, ""),
        (plans.iter().find(is_local), " --after-repair"),
    ];
    let intact = cases.map(|(plan, options)| {
        let expect = &plan.unwrap()["expect"];
        let rows = listed(store, options);
        let intact = rows.iter().filter(|row| row["readable"] == true).count();
        if expect["starts"] == true {
            let unlisted = expect["uncountedLosses"].as_u64().unwrap_or(0);
            assert_eq!(
                expect["userLost"],
                rows.len() as u64 + unlisted,
                "{trial}{options}"
            );
            let exported = json_lines(&store.run(&format!("export --lost{options}")));
            // The export also has what an earlier startup has set aside, and names its file.
            let is_listed = |row: &&Value| {
                let is_same = |it: &Value| {
                    ["topic", "partition", "offset"]
                        .iter()
                        .all(|key| it[key] == row[key])
                };
                row["file"].is_null() || rows.iter().any(is_same)
            };
            let exported = exported.iter().filter(is_listed).count();
            assert!(
                (intact..=rows.len()).contains(&exported),
                "{exported} of {intact}, {trial}{options}"
            );
        }
        intact as u64
    });
    intact[0]
}

/// A queue that `offsets` shows ends before every message that is truncated from it.
fn assert_offsets_agree(store: &Scratch, trial: &str) {
    let output = store.run("offsets --json");
    let answer: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
    let queues = answer["topics"].as_array().cloned().unwrap_or_default();
    for row in listed(store, "").iter().filter(|row| row["fate"] == "cut") {
        let either = |one, other| row.get(one).unwrap_or(&row[other]);
        let is_own = |it: &&Value| {
            it["topic"] == row["topic"] && it["queueId"] == *either("queueId", "partition")
        };
        let end = queues
            .iter()
            .find(is_own)
            .and_then(|queue| queue["maxOffset"].as_i64());
        assert!(
            end <= either("queueOffset", "offset").as_i64(),
            "{row}, {trial}"
        );
    }
}

/// Returns whether messages were lost, the startup was held, and a repair was applied.
fn judge(seed: u64) -> [bool; 3] {
    let mut random = Rng::with_seed(!seed);
    let name = STORES[seed as usize % STORES.len()];
    let mut possible = possible_faults(&aged(name, 0).store, &mut random);
    let first = draw(&possible, &mut random);
    possible.retain(|fault| fault.subject != first.subject);
    let second = draw(&possible, &mut random);
    let faults = &[&first, &second][..random.usize(1..=2)];
    let (store, trial) = (
        damaged(name, faults),
        format!("seed {seed}, {name}: {faults:?}"),
    );

    let (recovered, checked) = (json(&store, "recover"), json(&store, "check"));
    assert_eq!(recovered["advice"], checked["advice"], "{trial}");
    assert_eq!(recovered["losses"], checked["losses"], "{trial}");
    let intact = assert_lists_agree(&store, &trial);
    assert_offsets_agree(&store, &trial);

    let [lost, _] = stated_losses(&store);
    let path = store.folder.path().join("report.md");
    store.run(&format!("report --no-redact -o {}", path.display()));
    let report = std::fs::read_to_string(path)
        .unwrap()
        .replace(char::is_whitespace, "");
    assert!(
        lost == 0 || report.contains(&lost.to_string()),
        "{lost} lost, {trial}"
    );

    let guard = store.run("guard");
    let claimed = number_after(&String::from_utf8_lossy(&guard.stderr), "would destroy ");
    let is_held = guard.status.code() == Some(4);
    let internal = recovered["losses"]["readableOther"].as_u64().unwrap_or(0);
    assert!(
        claimed.unwrap_or(0) <= intact + internal,
        "{claimed:?} of {intact}, {trial}"
    );
    assert!(
        !is_held || store.run("recover").status.code() != Some(0),
        "{trial}"
    );

    let has_no_backup = screen(&store).contains("assumes that you have nothing to restore from");
    let repair = run_printed(&store, "repair");
    if let Some(repair) = &repair {
        let says_wait = |text: &str| text.contains("Do not start");
        let after = store.run(match has_no_backup {
            true => "recover --backup none",
            false => "recover",
        });
        assert_eq!(
            says_wait(stdout(repair)),
            says_wait(stdout(&after)),
            "{repair:?}, {trial}"
        );
    }
    [lost > 0, is_held, repair.is_some()]
}

#[test]
fn every_command_has_the_same_counts() {
    let applied = Vec::from_par_iter(seeds(24).into_par_iter().map(judge));
    for law in 0..3 {
        assert!(
            applied.iter().any(|laws| laws[law]),
            "law {law} never applies"
        );
    }
}
