//! Prints the result of the `repair` command as text or JSON, and chooses its exit status.

use super::choice::{BEST_PLAN_NUMBER, Choice};
use super::promise::{Promise, Verdict};
use super::settings::{PathSettings, Replacement};
use super::target::Target;
use crate::args::Args;
use crate::exit::{EXIT_NEEDS_ATTENTION, EXIT_OK, attention_status};
use crate::store_writer::{Step, UndoFile};
use crate::terminal::{queue_note, terminal_width};
use crate::wrap::wrap_line;
use std::path::Path;
use std::process::ExitCode;
use storescope::facts;
use storescope::language::keys;
use storescope::recovery::result::advice::AdvisedAction;
use storescope::recovery::result::outcome::SCHEMA;
use storescope::recovery::{Fact, Facts};
use storescope::report::script::properties_escapes;
use storescope::view_model::results::plans as plan_text;

/// What has been written.
pub enum Done<'a> {
    Copy(&'a Path, PathSettings),
    InPlace(&'a UndoFile),
}

/// The output of one run.
pub struct Report<'a> {
    args: &'a Args,
    promise: &'a Promise,
    lines: Vec<String>,
    settings: serde_json::Map<String, serde_json::Value>,
    /// True if files were written, and then found to be as intended.
    is_verified: bool,
}

impl<'a> Report<'a> {
    pub fn new(args: &'a Args, promise: &'a Promise) -> Self {
        Self {
            args,
            promise,
            lines: Vec::new(),
            settings: serde_json::Map::new(),
            is_verified: false,
        }
    }

    /// Prints the result for a plan that changes no file.
    pub fn print_unchanged(mut self, choice: &Choice<'_>) -> ExitCode {
        self.add_text(keys::REPAIR_NOTHING, facts! {});
        if choice.number == BEST_PLAN_NUMBER {
            self.add_sentence(&choice.advice);
        }
        let has_settings = !choice.plan.is_unrepaired();
        if has_settings {
            self.add_plan_settings();
        }
        let is_done = choice.action == AdvisedAction::Start && choice.unsettled_premises.is_empty();
        self.finish(attention_status(has_settings || !is_done))
    }

    /// Prints what a plan would change.
    pub fn print_changes(mut self, choice: &Choice<'_>, target: &Target<'_>) -> ExitCode {
        let language = self.args.language;
        let plan = choice.plan;
        self.add_text(keys::REPAIR_PLAN, facts! { n = choice.number });
        for sentence in plan_text::instructions(plan, language) {
            self.add_sentence(&format!("  - {sentence}"));
        }
        for sentence in plan_text::describe_result(plan, &choice.unrepaired, language) {
            self.add_sentence(&sentence.to_string());
        }
        self.lines.push(String::new());
        self.add_steps(&target.steps);
        self.lines.push(String::new());
        self.add_plan_settings();
        for sentence in plan_text::describe_caveats_and_side_effects(plan, language) {
            self.add_sentence(&sentence.to_string());
        }
        let can_repair_in_place = target.location_on_disk().is_ok();
        let next_step_key = if can_repair_in_place {
            keys::REPAIR_NEXT_APPLY
        } else {
            keys::REPAIR_NEXT_APPLY_ELSEWHERE
        };
        self.add_text(next_step_key, facts! {});
        if let Some(text) = choice.unsettled_text(language) {
            self.warn(&text);
        }
        self.finish(EXIT_NEEDS_ATTENTION)
    }

    /// Assesses the files that were written, and prints the verdict and the next steps.
    pub fn verify_and_print(mut self, done: &Done<'_>) -> ExitCode {
        let verdict = match done {
            Done::Copy(copy, settings) => self.verify_copy(copy, settings),
            Done::InPlace(undo) => self.verify_in_place(undo),
        };
        let is_verified = matches!(verdict, Verdict::Holds);
        if is_verified {
            for note in self.promise.notes(self.args.language) {
                self.add_sentence(note);
            }
        }
        let next_step_key = match (done, is_verified) {
            (Done::Copy(..), true) => keys::SCRIPT_KEEP_ORIGINAL,
            (Done::InPlace(_), true) => keys::REPAIR_NEXT_START,
            (Done::Copy(..), false) => keys::REPAIR_NEXT_INSPECT_COPY,
            (Done::InPlace(_), false) => keys::REPAIR_NEXT_INSPECT,
        };
        self.add_text(next_step_key, facts! {});
        self.is_verified = is_verified;
        self.finish(attention_status(!is_verified))
    }

    /// Verifies a repaired copy, and adds its path, the verdict and the settings that point to it.
    fn verify_copy(&mut self, copy: &Path, settings: &PathSettings) -> Verdict {
        let path = Fact::path(copy.display().to_string());
        self.add_text(keys::REPAIR_COPIED, facts! { path = path });
        let verdict = self.promise.verify(self.args, &[copy.to_path_buf()]);
        self.add_verdict(&verdict);
        self.add_path_settings(settings);
        verdict
    }

    /// Verifies the repaired store, and adds the undo file, the verdict and the plan's settings.
    fn verify_in_place(&mut self, undo: &UndoFile) -> Verdict {
        let path = Fact::path(undo.path().display().to_string());
        self.add_text(keys::REPAIR_REPAIRED, facts! { path = path });
        if undo.discarded_bytes > 0 {
            self.add_text(
                keys::REPAIR_DISCARDED,
                facts! { bytes = undo.discarded_bytes },
            );
        }
        let verdict = self.promise.verify(self.args, &self.args.paths);
        self.add_verdict(&verdict);
        self.add_plan_settings();
        verdict
    }

    fn add_verdict(&mut self, verdict: &Verdict) {
        match (verdict, self.promise.user_lost) {
            (Verdict::Broken(why), _) => {
                let text = self.args.language.plain(keys::REPAIR_BROKEN, &facts! {});
                self.warn(&format!("{text} {why}"));
            }
            (Verdict::Holds, None | Some(0)) => self.add_text(keys::REPAIR_VERIFIED, facts! {}),
            (Verdict::Holds, Some(lost)) => {
                self.add_text(keys::REPAIR_VERIFIED_LOSSES, facts! { lost = lost })
            }
        }
    }

    /// Prints that the store has been restored.
    pub fn print_reverted(mut self) -> ExitCode {
        self.add_text(keys::REPAIR_REVERTED, facts! {});
        let names: Vec<&str> = self
            .promise
            .settings()
            .map(|(name, _)| name.as_str())
            .collect();
        if !names.is_empty() {
            self.add_text(
                keys::REPAIR_REVERTED_SETTINGS,
                facts! { names = Fact::word(names.join(", ")) },
            );
        }
        // A revert succeeds only after it has read the files back.
        self.is_verified = true;
        self.finish(EXIT_OK)
    }

    /// Adds a line for each step. Consecutive writes to one file share a line.
    fn add_steps(&mut self, steps: &[Step]) {
        for group in steps.chunk_by(are_writes_to_same_file) {
            let (path, key, facts) = match &group[0] {
                Step::Delete(path) => (path, keys::REPAIR_STEP_DELETE, facts! {}),
                Step::Create(path, bytes) => (
                    path,
                    keys::REPAIR_STEP_CREATE,
                    facts! { bytes = bytes.len() },
                ),
                Step::Truncate(path, length) => {
                    (path, keys::REPAIR_STEP_LENGTH, facts! { length = *length })
                }
                Step::Rename(path, to) => (
                    path,
                    keys::REPAIR_STEP_RENAME,
                    facts! { to = Fact::path(to.to_string()) },
                ),
                Step::Write(path, offset, _) => {
                    let facts = facts! {
                        bytes = group.iter().map(bytes_written).sum::<usize>(),
                        places = group.len(),
                        offset = Fact::word(offset.to_string()),
                    };
                    (path, keys::REPAIR_STEP_WRITE, facts)
                }
            };
            let change = self.args.language.plain(key, &facts);
            self.lines.push(format!("  {path}: {change}"));
        }
    }

    /// Adds the settings that the plan changes, for a store that stays at its path.
    fn add_plan_settings(&mut self) {
        self.add_settings(keys::REPAIR_SETTINGS, &[]);
    }

    fn add_path_settings(&mut self, paths: &PathSettings) {
        self.add_settings(keys::SCRIPT_SETTINGS, &paths.values);
        if paths.is_inferred {
            self.warn(&self.args.language.plain(keys::SCRIPT_LOG_DIRS, &facts! {}));
        }
        for list in paths
            .replacements
            .chunk_by(|one, next| one.setting == next.setting)
        {
            let facts = facts! { setting = Fact::word(list[0].setting.clone()) };
            self.warn(&self.args.language.plain(keys::SCRIPT_REPLACE_ENTRY, &facts));
            for Replacement { old, new, .. } in list {
                let [old, new] = [old, new].map(|path| properties_escapes(path));
                self.add_line_or_note(format!("  {old} -> {new}"));
            }
        }
        if paths.values.iter().any(|(_, value)| !value.is_ascii()) {
            self.add_text(keys::REPAIR_SETTINGS_ESCAPES, facts! {});
        }
    }

    /// Adds `paths` and the plan's other settings, each on a line that can be pasted into the
    /// broker's settings file.
    fn add_settings(&mut self, heading: &str, paths: &[(String, String)]) {
        let paths = paths.iter().map(|(name, value)| (name, value));
        let settings: Vec<_> = paths.chain(self.promise.settings()).collect();
        if !settings.is_empty() {
            self.add_text(heading, facts! {});
        }
        for (name, value) in settings {
            self.lines
                .push(format!("{name}={}", properties_escapes(value)));
            self.settings.insert(name.clone(), value.as_str().into());
        }
    }

    fn add_text(&mut self, key: &str, facts: Facts) {
        self.add_sentence(&self.args.language.plain(key, &facts));
    }

    fn add_sentence(&mut self, text: &str) {
        match terminal_width() {
            Some(width) => self.lines.extend(wrap_line(text, width)),
            None => self.lines.push(text.to_owned()),
        }
    }

    /// Adds a sentence that the JSON has no member for, and that must not get lost.
    fn warn(&mut self, text: &str) {
        if self.args.json {
            queue_note(text);
        }
        self.add_sentence(text);
    }

    fn add_line_or_note(&mut self, line: String) {
        if self.args.json {
            queue_note(&line);
        }
        self.lines.push(line);
    }

    /// Prints the report as text or JSON.
    fn finish(self, status: u8) -> ExitCode {
        if !self.args.json {
            return self.args.print_result_lines(self.lines, status);
        }
        let answer = serde_json::json!({
            "schema": SCHEMA,
            "steps": self.promise.steps,
            "settings": self.settings,
            "verified": self.is_verified,
        });
        self.args.print_result_lines([answer.to_string()], status)
    }
}

fn are_writes_to_same_file(first: &Step, second: &Step) -> bool {
    matches!((first, second), (Step::Write(path, ..), Step::Write(other, ..)) if path == other)
}

fn bytes_written(step: &Step) -> usize {
    match step {
        Step::Create(_, bytes) | Step::Write(_, _, bytes) => bytes.len(),
        Step::Delete(_) | Step::Truncate(..) | Step::Rename(..) => 0,
    }
}
