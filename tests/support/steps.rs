//! Reads the advice of `recover`, and follows its steps.

use super::incidents::json;
use super::scratch::{Scratch, stdout};
use serde_json::Value;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

/// Returns the text of `recover` up to its basis, on one line.
pub fn screen(store: &Scratch) -> String {
    let output = store.run("recover");
    let text = stdout(&output).split("\nBasis").next().unwrap();
    Vec::from_iter(text.split_whitespace()).join(" ")
}

pub fn assert_says(store: &Scratch, parts: &[&str]) {
    let text = screen(store);
    for part in parts {
        assert!(text.contains(part), "no {part}: {text}");
    }
}

pub fn commands(answer: &Value) -> Vec<&str> {
    let steps = answer["advice"]["steps"].as_array().unwrap().iter();
    let commands = steps.filter_map(|step| step["command"].as_str());
    commands.flat_map(str::lines).collect()
}

/// Runs the steps' storescope command `name` as it is printed, beside the store.
pub fn run_printed(store: &Scratch, name: &str) -> Option<Output> {
    let answer = json(store, "recover");
    let prefix = format!("storescope {name} ");
    let arguments = commands(&answer)
        .into_iter()
        .find_map(|line| line.strip_prefix(&prefix))?;
    let output = Command::new("sh")
        .args(["-c", &format!("\"$0\" {name} {arguments}")])
        .arg(env!("CARGO_BIN_EXE_storescope"))
        .current_dir(store.folder.path())
        .output();
    Some(output.unwrap())
}

/// Runs the `repair` command of the steps. Returns false if they have none.
pub fn run_printed_repair(store: &Scratch) -> bool {
    let Some(output) = run_printed(store, "repair") else {
        return false;
    };
    assert!(stdout(&output).contains("undo.zip"), "{output:?}");
    assert!(incident_folder(store).join("undo.zip").exists());
    true
}

/// Runs the step that writes the incident folder, and returns its list and its export.
pub fn saved_by_steps(store: &Scratch) -> [String; 2] {
    let output = run_printed(store, "report").or_else(|| run_printed(store, "repair"));
    assert!(
        output.as_ref().is_some_and(|it| it.status.code() < Some(2)),
        "{output:?}"
    );
    let folder = incident_folder(store);
    ["lost.csv", "resend.jsonl"].map(|name| std::fs::read_to_string(folder.join(name)).unwrap())
}

/// Runs that step, and counts the messages in both files.
pub fn count_saved_by_steps(store: &Scratch) -> usize {
    saved_by_steps(store).concat().lines().skip(1).count()
}

/// Returns the only incident folder beside the store.
pub fn incident_folder(store: &Scratch) -> PathBuf {
    let entries = std::fs::read_dir(store.folder.path())
        .unwrap()
        .map(|it| it.unwrap().path());
    let folders = Vec::from_iter(entries.filter(|path| path.join("incident.json").exists()));
    assert_eq!(folders.len(), 1, "{folders:?}");
    folders[0].clone()
}

/// Returns the user messages that all problems lose as it is, and after the steps.
pub fn stated_losses(store: &Scratch) -> [u64; 2] {
    let answer = json(store, "recover");
    ["asItIs", "advised"].map(|column| {
        let problems = answer["problems"].as_array().unwrap().iter();
        problems
            .filter_map(|problem| problem["lost"][column].as_u64())
            .sum()
    })
}

/// Runs a printed command in `folder` with `sh`, which finds storescope.
pub fn run_in_shell(command: &str, folder: &Path) -> Output {
    let script = format!("storescope() {{ \"$0\" \"$@\"; }}\n{command}");
    let mut shell = Command::new("sh");
    shell.args(["-c", &script, env!("CARGO_BIN_EXE_storescope")]);
    let shell = shell.env_remove("COLUMNS").current_dir(folder);
    shell.output().unwrap()
}
