//! Follows the advice with `storescope repair --in-place`, as the broker's own user.

use super::{
    files,
    prediction::{Plan, Storescope},
    sandbox,
    settings::Settings,
};
use crate::Result;
use serde::Deserialize;
use std::{fs, path::Path, process::Command};

#[derive(Deserialize)]
struct Answer {
    steps: Vec<serde_json::Value>,
    settings: Settings,
    verified: bool,
}

/// Repairs the store of `storescope`, and returns the settings that the plan itself changes.
/// `number` chooses a plan that the advice does not lead to. The undo file and the answer stay in
/// `folder`.
pub fn repair(
    storescope: &Storescope,
    plan: &Plan,
    number: Option<usize>,
    folder: &Path,
) -> Result<Settings> {
    let undo = folder.join("undo");
    files::recreate(&undo)?;
    let mut command = match sandbox::broker_user()? {
        Some(id) => {
            sandbox::give_to_broker(storescope.store)?;
            sandbox::give_to_broker(&undo)?;
            let mut command = Command::new("setpriv");
            command.args(sandbox::as_user(id)).arg(storescope.program);
            command
        }
        None => Command::new(storescope.program),
    };
    command.args(storescope.arguments("repair"));
    command.args(number.map(|number| format!("--plan={number}")));
    command.args(["--json", "--in-place", "--undo"]);
    // The status is 1 until the settings that the advice asks for are applied.
    let printed = files::output_with_status(command.arg(undo.join("undo.zip")), &[0, 1])?;
    fs::write(folder.join("repair.json"), &printed)?;

    let answer: Answer = serde_json::from_str(&printed)?;
    if answer.steps != plan.steps {
        return Err("`repair` and `plan` have different steps".into());
    }
    let is_setting = |step: &serde_json::Value| step["do"] == "set";
    if !answer.verified && !plan.steps.iter().all(is_setting) {
        return Err("`repair` did not verify its result".into());
    }
    let is_planned = |name: &String| plan.steps.iter().any(|step| step["setting"] == **name);
    let mut settings = answer.settings;
    settings.retain(|name, _| is_planned(name));
    Ok(settings)
}
