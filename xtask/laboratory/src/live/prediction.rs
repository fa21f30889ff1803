//! Asks storescope about a damaged store, and runs the scripts that it prints.

use super::{
    admin,
    events::Place,
    files,
    settings::{self, Settings},
};
use crate::Result;
use serde::Deserialize;
use serde_json::{Map, Value};
use std::{
    collections::BTreeSet,
    ffi::OsString,
    fs,
    path::{Path, PathBuf},
    process::{Command, Output},
};

#[derive(Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LossRow {
    pub topic: Option<String>,
    #[serde(alias = "partition")]
    pub queue_id: Option<i64>,
    #[serde(alias = "offset")]
    pub queue_offset: Option<i64>,
    pub physical_offset: Option<u64>,
    pub uniq_key: Option<String>,
    pub fate: String,
    pub kind: Option<String>,
}

impl LossRow {
    pub fn place(&self) -> Option<Place> {
        Some((
            format!("{}-{}", self.topic.as_ref()?, self.queue_id?),
            self.queue_offset?,
        ))
    }

    /// A row without a kind claims to be a user message, as the headline then counts it.
    pub fn is_user_loss(&self) -> bool {
        self.fate != "cleaned" && self.kind.as_deref().is_none_or(|kind| kind == "user")
    }
}

#[derive(Debug, Deserialize)]
pub struct Plan {
    pub title: String,
    pub steps: Vec<Value>,
    pub expect: Value,
    /// These are the other members, which explain the plan in words.
    #[serde(flatten)]
    pub notes: Map<String, Value>,
}

impl Plan {
    pub fn is_local(&self) -> bool {
        self.steps.iter().all(|step| step["do"] != "restore")
    }

    pub fn is_as_it_is(&self) -> bool {
        self.steps.is_empty()
    }

    /// Returns true if the plan announces the side effect with a positive count.
    pub fn names(&self, effect: &str) -> bool {
        self.expect[effect].as_u64().is_some_and(|count| count > 0)
    }
}

#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Advice {
    pub action: String,
    pub sentence: String,
    #[serde(default)]
    depends_on: Vec<String>,
    #[serde(default)]
    steps: Vec<Step>,
}

#[derive(Clone, Debug, Deserialize)]
struct Step {
    #[serde(default)]
    sentence: String,
    command: Option<String>,
}

#[derive(Debug, Deserialize)]
pub struct Problem {
    sentence: String,
    lost: Value,
}

impl Advice {
    pub fn depends_on_role(&self) -> bool {
        self.depends_on.iter().any(|subject| subject == "role")
    }

    /// Returns the `repair` command of the steps, without the program's name.
    pub fn repair_command(&self) -> Option<&str> {
        let mut commands = self.steps.iter().filter_map(|it| it.command.as_deref());
        commands.find_map(|it| {
            it.strip_prefix("storescope ")
                .filter(|it| it.starts_with("repair "))
        })
    }

    /// Returns the commands of the steps that save an incident folder, with or without a repair.
    pub fn saving_commands(&self) -> Vec<String> {
        let commands = self.steps.iter().filter_map(|it| it.command.clone());
        let saves = |it: &String| it.contains(" --in-place") || it.contains(" --incident");
        commands.filter(saves).collect()
    }

    /// Returns the sentences of the advice and of its steps, one on each line.
    pub fn text(&self) -> String {
        let steps = self.steps.iter().map(|step| &step.sentence);
        let sentences = [&self.sentence].into_iter().chain(steps);
        sentences.flat_map(|it| [it, "\n"]).collect()
    }

    /// Returns the commands of the steps that use the broker's own tools.
    fn tool_commands(&self) -> Vec<String> {
        let commands = self.steps.iter().filter_map(|it| it.command.as_deref());
        let lines = commands.flat_map(str::lines);
        let of_tools = lines.filter(|line| admin::is_tool_command(line));
        of_tools.map(String::from).collect()
    }

    /// Returns true if an operator who has a replica should restore files from it.
    pub fn prefers_a_replica(&self) -> bool {
        self.asks_for_files() || self.sentence.contains("or a replica, restore ")
    }

    /// Returns true if the advice itself names files to get first, with or without a repair.
    fn asks_for_files(&self) -> bool {
        self.action == "restore" || self.sentence.contains("from another node of the group")
    }

    /// Returns the words that look like a path or the name of a log.
    fn paths(&self) -> impl Iterator<Item = &str> {
        let words = self.sentence.split_whitespace();
        let words = words.map(|word| word.trim_matches(['(', ')', ',', '.', ':', ';']));
        words.filter(|word| {
            word.contains(['/', '-']) || ["commitlog", "consumequeue"].contains(word)
        })
    }
}

pub struct Prediction {
    pub advice: Advice,
    /// This is false if `recover` and `plan` give different advice for the same input.
    pub consistent: bool,
    pub problems: Vec<Problem>,
    pub plans: Vec<Plan>,
    pub losses: Vec<LossRow>,
}

impl Prediction {
    /// Returns true if the advice, or the advised plan to restore, asks for the other nodes'
    /// stores.
    pub fn asks_for_other_stores(&self) -> bool {
        let mut text = self.advice.sentence.clone();
        if self.advice.prefers_a_replica() {
            let plans = self.plans.iter().filter(|plan| !plan.is_local());
            text.extend(plans.flat_map(|plan| plan.notes.values().map(Value::to_string)));
        }
        text.contains("storescope replicas") || text.contains("storescope plan STORE OTHER_STORE")
    }

    /// Returns the plan that an operator follows who has nothing, or nothing more, to restore.
    pub fn local_choice(&self) -> Result<usize> {
        let mut plans = self.plans.iter();
        Ok(if let Some(command) = self.advice.repair_command() {
            let mut words = command.split(' ').skip_while(|word| *word != "--plan");
            words.nth(1).map_or(Ok(1), str::parse::<usize>)? - 1
        } else if self.advice.action == "start" {
            let found = plans.position(Plan::is_as_it_is);
            found.ok_or("the advice is to start, but no plan starts the store as it is")?
        } else {
            plans.position(Plan::is_local).ok_or("no plan is local")?
        })
    }

    /// Returns true if a repair is advised although the broker would start and serve without it.
    pub fn repairs_only_to_save_messages(&self) -> bool {
        let serves = |plan: &Plan| {
            let [starts, goes_on] = ["starts", "goesOn"].map(|it| plan.expect[it] == true);
            starts && goes_on && plan.names("userLost") && !plan.names("blocking")
        };
        let mut as_it_is = self.plans.iter().filter(|plan| plan.is_as_it_is());
        self.advice.repair_command().is_some() && as_it_is.any(serves)
    }

    /// Returns the commands for the broker's tools that follow the chosen `plan`. There are none if
    /// the steps do not name that repair, because their offsets then describe another log.
    pub fn commands_after(&self, plan: &Plan) -> Vec<String> {
        match plan.is_as_it_is() || self.advice.repair_command().is_some() {
            true => self.advice.tool_commands(),
            false => Vec::new(),
        }
    }

    pub fn mentions(&self, name: &str) -> bool {
        self.problems.iter().any(|it| it.sentence.contains(name))
    }

    /// Returns how many messages the problems lose after the steps, unless that is unknown or they
    /// call it a lower bound.
    pub fn promised_loss(&self) -> Option<u64> {
        let is_bound = |problem: &Problem| problem.sentence.contains("loses at least");
        let lost = |it: &Problem| it.lost["advised"].as_u64().filter(|_| !is_bound(it));
        self.problems.iter().map(lost).sum()
    }

    /// Returns the paths of the `restore` steps, and those that the advice to restore names.
    pub fn paths_to_restore(&self) -> Vec<String> {
        let steps = self.plans.iter().flat_map(|plan| &plan.steps);
        let restores = steps.filter(|step| step["do"] == "restore");
        let mut paths: BTreeSet<&str> = restores.filter_map(|it| it["path"].as_str()).collect();
        let has_own_plan = self.plans.first().is_some_and(|plan| !plan.is_local());
        if self.advice.asks_for_files() && !has_own_plan {
            paths.extend(self.advice.paths());
        }
        paths.into_iter().map(String::from).collect()
    }
}

/// The program, with the store and options that every call in a trial shares.
#[derive(Clone)]
pub struct Storescope<'a> {
    pub program: &'a Path,
    pub store: &'a Path,
    pub options: Vec<OsString>,
    /// The commands `plan`, `repair` and `replicas` also get these stores of other nodes.
    pub peers: Vec<PathBuf>,
}

impl Storescope<'_> {
    /// Saves the answers in `folder`, so that a failure can be investigated.
    pub fn predict(&self, folder: &Path) -> Result<Prediction> {
        let ask = |command: &str| -> Result<String> {
            let answer = self.call(command, &["--json"])?;
            fs::write(folder.join(format!("{command}.json")), &answer)?;
            Ok(answer)
        };
        let recovery: Value = serde_json::from_str(&ask("recover")?)?;
        let mut plan: Value = serde_json::from_str(&ask("plan")?)?;
        let losses = ask("losses")?;
        let advice: Advice = serde_json::from_value(plan["advice"].take())?;
        Ok(Prediction {
            consistent: !self.peers.is_empty() || recovery["advice"]["action"] == advice.action,
            advice,
            problems: serde_json::from_value(plan["problems"].take())?,
            plans: serde_json::from_value(plan["plans"].take())?,
            losses: losses
                .lines()
                .map(serde_json::from_str)
                .collect::<serde_json::Result<_>>()?,
        })
    }

    /// Runs the script of the plan with this one-based number, or else the default script, and
    /// returns the settings that it printed.
    pub fn run_script(
        &self,
        number: Option<usize>,
        folder: &Path,
        copy: &Path,
    ) -> Result<Settings> {
        let text = match number {
            Some(number) => self.call("plan", &["--sh", "--plan", &number.to_string()])?,
            None => self.call("plan", &["--sh"])?,
        };
        if text.trim().is_empty() {
            return Err("storescope printed no script".into());
        }
        let script: PathBuf = folder.join("plan.sh");
        fs::write(&script, text)?;
        // With an empty first argument, the script copies the folder that it was made for.
        let printed = files::output_of(Command::new("sh").arg(&script).arg("").arg(copy))?;
        fs::write(folder.join("plan.log"), &printed)?;
        Ok(settings::parse(&printed))
    }

    pub fn arguments(&self, command: &str) -> Vec<OsString> {
        let mut all = vec![command.into(), self.store.into()];
        if matches!(command, "plan" | "repair" | "replicas") {
            all.extend(self.peers.iter().map(OsString::from));
        }
        all.extend(self.options.iter().cloned());
        all
    }

    pub fn command_line(&self, command: &str) -> String {
        let arguments = self.arguments(command).join(" ".as_ref());
        format!("storescope {}", arguments.display())
    }

    pub fn output(&self, command: &str, flags: &[&str]) -> Result<Output> {
        Ok(Command::new(self.program)
            .args(self.arguments(command))
            .args(flags)
            .output()
            .map_err(|error| format!("cannot start {}: {error}", self.program.display()))?)
    }

    /// Returns what the command prints, unless it fails.
    pub fn call(&self, command: &str, flags: &[&str]) -> Result<String> {
        let output = self.output(command, flags)?;
        // The statuses 1 and 2 describe the store, not a failure of the program.
        if !matches!(output.status.code(), Some(0..=2)) {
            let errors = String::from_utf8_lossy(&output.stderr);
            let reason = errors.lines().next().unwrap_or_default();
            return Err(
                format!("storescope {command} failed ({}): {reason}", output.status).into(),
            );
        }
        Ok(String::from_utf8(output.stdout)?)
    }
}
