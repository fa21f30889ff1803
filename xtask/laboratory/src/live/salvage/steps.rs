//! Runs the `storescope` commands of the printed steps, and reads what they leave to the operator.

use crate::{
    Result,
    live::{
        admin, files,
        prediction::{LossRow, Prediction, Storescope},
        settings::Settings,
    },
};
use jiff::civil::DateTime;
use std::{
    fs,
    ops::RangeInclusive,
    path::{Path, PathBuf},
    process::Command,
};

const TIME_FORM: &str = "2000-01-01 00:00:00.000";

/// What remains to be done when the broker starts.
pub struct Remaining {
    pub settings: Settings,
    pub tool_commands: Vec<String>,
    /// This is absent if no step has saved an incident folder.
    incident: Option<PathBuf>,
    /// The steps, and what their commands have printed.
    text: String,
}

impl Remaining {
    /// Runs the commands in the new directory `desk`. There is never a backup to restore.
    pub fn after(storescope: &Storescope, prediction: &Prediction, desk: &Path) -> Result<Self> {
        let number = prediction.local_choice()?;
        let plan = &prediction.plans[number];
        let mut commands = prediction.advice.saving_commands();
        if commands.is_empty() && !plan.is_as_it_is() {
            let repair = storescope.command_line("repair");
            commands.push(format!("{repair} --plan {} --in-place", number + 1));
        }
        let setting = |step: &serde_json::Value| {
            Some((
                step["setting"].as_str()?.into(),
                step["value"].as_str()?.into(),
            ))
        };
        Ok(Self {
            settings: plan.steps.iter().filter_map(setting).collect(),
            tool_commands: prediction.commands_after(plan),
            ..Self::after_commands(storescope, prediction.advice.text(), &commands, desk)?
        })
    }

    /// Saves the incident folder of the store as it is, and takes the steps that this prints.
    pub fn without_repair(storescope: &Storescope, desk: &Path) -> Result<Self> {
        let command = format!("{} --incident incident", storescope.command_line("report"));
        Self::after_commands(storescope, String::new(), &[command], desk)
    }

    fn after_commands(
        storescope: &Storescope,
        mut text: String,
        commands: &[String],
        desk: &Path,
    ) -> Result<Self> {
        files::recreate(desk)?;
        for command in commands {
            let mut shell = Command::new("sh");
            let script = format!(r#"storescope() {{ "$0" "$@"; }}; {command}"#);
            shell.args(["-c", &script]).current_dir(desk);
            shell.arg(std::path::absolute(storescope.program)?);
            // The statuses 1 and 2 describe the store.
            text += &files::output_with_status(&mut shell, &[0, 1, 2])?;
        }
        fs::write(desk.join("steps.txt"), &text)?;
        let mut saved = files::below(desk)?.into_iter();
        let record = saved.find(|file| file.ends_with("incident.json"));
        let unwrapped = text.replace("\\\n", "");
        let lines = unwrapped.lines();
        let lines = lines.map(|line| Vec::from_iter(line.split_whitespace()).join(" "));
        Ok(Self {
            settings: Settings::new(),
            tool_commands: lines.filter(|it| admin::is_tool_command(it)).collect(),
            incident: record.and_then(|file| Some(file.parent()?.to_owned())),
            text,
        })
    }

    /// Returns a file of the incident folder, unless it is absent or empty.
    pub fn saved(&self, name: &str) -> Option<PathBuf> {
        let file = self.incident.as_ref()?.join(name);
        (file.metadata().ok()?.len() > 0).then_some(file)
    }

    /// Returns the rows of `lost.csv`. No cell of the recorded traffic needs quotes.
    pub fn listed(&self) -> Result<Vec<LossRow>> {
        let text = self.saved("lost.csv").map(fs::read_to_string).transpose()?;
        let text = text.unwrap_or_default();
        let mut lines = text.lines().map(|line| Vec::from_iter(line.split(',')));
        let header = lines.next().unwrap_or_default();
        let row = |cells: Vec<&str>| {
            // The first name follows a byte order mark.
            let cell = |name| cells.get(header.iter().position(|it| it.ends_with(name))?);
            let number = |name| cell(name)?.parse::<i64>().ok();
            LossRow {
                topic: cell("topic").map(|&it| it.into()),
                queue_id: number("queue"),
                queue_offset: number("offset"),
                physical_offset: number("physicalOffset").map(i64::cast_unsigned),
                uniq_key: cell("uniqKey").map(|&it| it.into()),
                ..LossRow::default()
            }
        };
        Ok(lines.map(row).collect())
    }

    pub fn periods(&self) -> Vec<RangeInclusive<i64>> {
        periods_in(&self.text)
    }
}

/// Returns the periods, in Unix milliseconds, of which the text says that sends may be gone.
fn periods_in(text: &str) -> Vec<RangeInclusive<i64>> {
    let text = Vec::from_iter(text.split_whitespace()).join(" ");
    let names_sends = |it: &&str| it.contains("what they sent") || it.contains("sends after");
    let mut periods = Vec::new();
    for sentence in text.split(". ").filter(names_sends) {
        let times = Vec::from_iter(sentence.split(" UTC").filter_map(time_at_end));
        periods.extend(times.chunks(2).map(|pair| match pair {
            [_] if ends_only(sentence) => 0..=pair[0],
            _ => pair[0]..=pair.get(1).copied().unwrap_or(i64::MAX),
        }));
    }
    periods
}

fn ends_only(sentence: &str) -> bool {
    sentence.contains("shortly before")
        || sentence.contains(" until ") && !sentence.contains(" from ")
}

fn time_at_end(text: &str) -> Option<i64> {
    let time = text.get(text.len().checked_sub(TIME_FORM.len())?..)?;
    let time = time.parse::<DateTime>().ok()?;
    let time = time.to_zoned(jiff::tz::TimeZone::UTC).ok()?;
    Some(time.timestamp().as_millisecond())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_times_of_sends_are_periods() {
        let text = "It restarted at 1970-01-01 00:00:09.000 UTC. Send again what they sent between
            1970-01-01 00:00:01.000 UTC and 1970-01-01 00:00:02.500 UTC. If the host crashed, sends
            after 1970-01-01 00:00:03.000 UTC may be gone.";
        assert_eq!(periods_in(text), [1000..=2500, 3000..=i64::MAX]);
    }
}
