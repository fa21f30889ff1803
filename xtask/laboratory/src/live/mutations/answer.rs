//! Asks storescope whether to start.

use crate::{Result, live::prediction::Storescope};
use serde_json::Value;
use std::{fs, path::Path};

pub struct Answer {
    /// This is the advised action, or `refused` if the input was not taken for a store.
    pub action: String,
    pub is_all_clear: bool,
    /// This is all that the command has printed.
    pub(super) json: Value,
}

impl Answer {
    /// Saves the command and its output in `folder`.
    pub fn of(storescope: &Storescope, folder: &Path) -> Result<Self> {
        let command = match storescope.peers.len() {
            0 => "recover",
            _ => "plan",
        };
        let output = storescope.output(command, &["--json"])?;
        fs::write(folder.join("command.txt"), storescope.command_line(command))?;
        fs::write(folder.join("answer.json"), &output.stdout)?;
        let result: Value = match output.status.code() {
            Some(3) if output.stdout.is_empty() => Value::Null,
            Some(0..=3) => serde_json::from_slice(&output.stdout)?,
            _ => return Err(format!("storescope failed ({})", output.status).into()),
        };
        let advice = &result["advice"];
        let sentence = advice["sentence"].as_str().unwrap_or_default();
        let promises = ["no message will be lost", "no record will be lost"];
        Ok(Self {
            action: advice["action"].as_str().unwrap_or("refused").into(),
            is_all_clear: advice["action"] == "start"
                && advice["dependsOn"][0].is_null()
                && promises.iter().any(|words| sentence.contains(words)),
            json: result.clone(),
        })
    }

    pub fn describe(&self) -> String {
        match self.is_all_clear {
            true => "all-clear".into(),
            false => self.action.clone(),
        }
    }

    /// Returns true if the advice is not to start the store as it is.
    pub fn holds_back(&self) -> bool {
        matches!(&*self.action, "repair" | "restore" | "configure")
    }

    /// Returns true if the advice is to compare all nodes, in case they all went down.
    pub fn refers_to_other_nodes(&self) -> bool {
        let sentence = self.json["advice"]["sentence"].as_str();
        sentence.is_some_and(|text| text.contains("storescope replicas"))
    }

    /// Returns false for `unknown` and for a refusal, which advise nothing.
    pub fn advises(&self) -> bool {
        self.holds_back() || self.action == "start"
    }
}
