//! Follows the printed steps literally, as an operator does who has no backup.

use super::{Answer, census::Harm};
use crate::{
    Result,
    live::{admin, cluster_advice::ClusterAdvice, files, prediction::Storescope},
};
use std::{fs, io::Write, path::Path, process::Command};

/// The advice is followed again at most this often, if a step says to repeat the analysis.
const MAX_ANALYSES: usize = 4;
/// The steps after a question with these words do without a backup.
const WITHOUT_BACKUP: &str = "nothing to restore from";
/// With one of these, the advice states a loss whose size no file shows.
const UNCOUNTED_LOSSES: [&str; 9] = [
    "lose at least",
    "loses at least",
    "esend th",
    "resend its ",
    "earlier startup",
    "start empty",
    "starts empty",
    "the absent segment",
    "missing from the end of",
];
const STALLS: [&str; 3] = ["stuck", " hang", "will stop"];
/// Both the step and the probe that needed it have these words.
const NEW_PRODUCER: &str = "a new transactional.id";

/// What an operator has done and read by the time of the startup.
#[derive(Default)]
pub struct Followed {
    /// These commands of the broker's own tools come after the startup.
    pub tool_commands: Vec<String>,
    /// This many messages were said to stay lost.
    counted_losses: u64,
    has_uncounted_loss: bool,
    has_stall: bool,
    renames_producer: bool,
}

impl Followed {
    /// Carries out the steps before the startup, in `folder`. Returns `None` if they do not lead to
    /// one without a backup, or without a decision of the operator.
    pub fn steps(storescope: &Storescope, settings: &Path, folder: &Path) -> Result<Option<Self>> {
        let mut followed = Self::default();
        for round in 1..=MAX_ANALYSES {
            let folder = folder.join(format!("steps{round}"));
            files::recreate(&folder)?;
            let answer = Answer::of(storescope, &folder)?;
            followed.read(&answer);
            let steps = answer.json["advice"]["steps"].as_array();
            let mut may_start = matches!(&*answer.action, "start" | "repair");
            let mut has_changed = false;
            let mut steps = steps.into_iter().flatten();
            while let Some(step) = steps.next() {
                let sentence = step["sentence"].as_str().unwrap_or_default();
                let commands = step["command"].as_str().unwrap_or_default();
                if sentence.starts_with("Start the broker.") {
                    let later = steps.filter_map(|step| step["command"].as_str());
                    let lines = later.flat_map(str::lines);
                    let of_tools = lines.filter(|line| admin::is_tool_command(line));
                    followed.tool_commands.extend(of_tools.map(String::from));
                    followed.count_listed_losses(&folder)?;
                    return Ok((may_start || has_changed).then_some(followed));
                }
                if has_changed && commands.starts_with("storescope recover ") {
                    break;
                }
                may_start |= sentence.contains(WITHOUT_BACKUP);
                has_changed |= apply_settings(sentence, settings)?;
                for line in commands.lines() {
                    has_changed |= run(storescope.program, line, &folder)?;
                }
            }
            if !has_changed {
                break;
            }
        }
        Ok(None)
    }

    /// Compares the nodes that `storescope` is given, and runs the printed exports and the repair.
    /// Returns the commands of the broker's own tools, or `None` if no node may be started.
    pub fn steps_for_all_nodes(
        storescope: &Storescope,
        folder: &Path,
    ) -> Result<Option<Vec<String>>> {
        let folder = folder.join("all-nodes");
        files::recreate(&folder)?;
        let printed = storescope.call("replicas", &["--json"])?;
        fs::write(folder.join("answer.json"), &printed)?;
        let advice: ClusterAdvice = serde_json::from_str(&printed)?;
        for arguments in advice.export_commands().chain(advice.repair_command()) {
            run(
                storescope.program,
                &format!("storescope {arguments}"),
                &folder,
            )?;
        }
        Ok(advice.leads_to_startup().then(|| advice.tool_commands()))
    }

    fn read(&mut self, answer: &Answer) {
        let problems = answer.json["problems"].as_array().into_iter().flatten();
        let lost = problems.clone().map(|problem| &problem["lost"]["advised"]);
        self.counted_losses += lost.filter_map(serde_json::Value::as_u64).sum::<u64>();
        let sentences = problems.chain([&answer.json["advice"]]);
        let text: String = sentences.map(|part| part["sentence"].to_string()).collect();
        let has_any = |words: &[&str]| words.iter().any(|word| text.contains(word));
        self.has_uncounted_loss |= has_any(&UNCOUNTED_LOSSES);
        self.renames_producer = text.contains(NEW_PRODUCER);
        self.has_stall = has_any(&STALLS) && !text.contains("prevents that");
    }

    /// The problems count no losses if the first advice is to restore files, but the lists do.
    fn count_listed_losses(&mut self, folder: &Path) -> Result<()> {
        let mut listed = 0;
        for entry in fs::read_dir(folder)? {
            let incident = entry?.path();
            for (name, header_lines) in [("lost.csv", 1), ("resend.jsonl", 0)] {
                if incident.join(name).exists() {
                    let list = fs::read_to_string(incident.join(name))?;
                    listed += list.lines().skip(header_lines).count();
                }
            }
        }
        self.counted_losses = self.counted_losses.max(listed.try_into()?);
        Ok(())
    }

    /// Returns what was lost, hidden or blocked although the advice did not say so.
    pub fn unstated(&self, harm: &Harm) -> Vec<String> {
        let mut unstated = Vec::new();
        if harm.shown_losses > self.counted_losses && !self.has_uncounted_loss {
            let (lost, stated) = (harm.shown_losses, self.counted_losses);
            unstated.push(format!("{lost} lost, {stated} stated"));
        }
        if harm.skipping_groups > 0 {
            unstated.push("a group skips new messages".into());
        }
        let blocked = harm.blocked.iter();
        let blocked = blocked.filter(|why| !(self.renames_producer && why.contains(NEW_PRODUCER)));
        let blocked = blocked.filter(|why| !self.has_stall || *why == super::BROKER_FAILS);
        unstated.extend(blocked.map(|why| format!("not stated: {why}")));
        unstated
    }
}

/// Applies each "set NAME=VALUE" or "with NAME=VALUE" of a step. Returns true if there is one.
fn apply_settings(sentence: &str, file: &Path) -> Result<bool> {
    let words: Vec<_> = sentence.split(' ').collect();
    let mut has_changed = false;
    for pair in words.windows(2) {
        if matches!(pair[0], "Set" | "set" | "with") && pair[1].contains('=') {
            let line = pair[1].trim_matches(['`', '.', ',']);
            writeln!(fs::File::options().append(true).open(file)?, "\n{line}")?;
            has_changed = true;
        }
    }
    Ok(has_changed)
}

/// Runs a printed command, unless it only gives advice. Returns true if it changes the store.
fn run(program: &Path, line: &str, folder: &Path) -> Result<bool> {
    let name = line.strip_prefix("storescope ");
    let name = name.and_then(|rest| rest.split(' ').next());
    if !matches!(name, Some("repair" | "losses" | "export")) {
        return Ok(false);
    }
    let mut shell = Command::new("sh");
    shell.args(["-c", &format!(r#"storescope() {{ "$0" "$@"; }}; {line}"#)]);
    shell.arg(std::path::absolute(program)?).current_dir(folder);
    let printed = files::output_with_status(&mut shell, &[0, 1, 2])?;
    fs::write(folder.join(name.unwrap_or_default()), printed)?;
    Ok(name == Some("repair"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workspace;

    fn texts_in(folder: &Path) -> String {
        let paths = fs::read_dir(folder).unwrap().map(|it| it.unwrap().path());
        paths
            .map(|path| match path.is_dir() {
                true => texts_in(&path),
                false => fs::read_to_string(path).unwrap(),
            })
            .collect()
    }

    /// A reworded text would otherwise change the trials' verdicts without a sign.
    #[test]
    fn the_texts_have_every_phrase_that_a_trial_looks_for() {
        let texts = texts_in(&workspace::root().join("crates/texts/data"));
        let texts = (texts.replace('`', ""))
            .replace("[[{bound} ]]", "at least ")
            .replace("{amount}", "at least")
            .replace("|the absent partitions start}", "");
        let others = [WITHOUT_BACKUP, NEW_PRODUCER];
        let phrases = UNCOUNTED_LOSSES.iter().chain(&STALLS).chain(&others);
        let absent = Vec::from_iter(phrases.filter(|phrase| !texts.contains(**phrase)));
        assert!(absent.is_empty(), "{absent:?}");
    }
}
