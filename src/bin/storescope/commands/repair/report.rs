//! Prints the result of the `repair` command as text or JSON, and chooses its exit status.

use super::choice::{BEST_PLAN_NUMBER, Choice};
use super::failure::revert_command;
use super::promise::Promise;
use super::result::{Assessment, Recovered, RepairResult, WrittenTo};
use super::settings::{PathSettings, Replacement};
use super::target::Target;
use super::uncopied::{self, Remaining, UncopiedLog};
use crate::answer::Layout;
use crate::args::CommonArgs;
use crate::exit::{EXIT_NEEDS_ATTENTION, EXIT_OK, attention_status};
use crate::incident::Closing;
use crate::store_writer::links::Link;
use crate::store_writer::{Error, Step, UndoFile, shown};
use crate::terminal::{queue_note, terminal_width};
use crate::wrap::wrap_line;
use std::process::ExitCode;
use storescope_advice::omit_intended_effects;
use storescope_language::keys;
use storescope_model::facts;
use storescope_model::result::advice::{Advice, AdvisedAction};
use storescope_model::result::outcome::SCHEMA;
use storescope_model::{Fact, Facts};
use storescope_view::report::script::properties_escapes;
use storescope_view::results::plans as plan_text;
use storescope_view::summary::summary;

/// The output of one run.
pub struct Report<'a> {
    args: &'a CommonArgs,
    promise: &'a Promise,
    lines: Vec<String>,
    settings: serde_json::Map<String, serde_json::Value>,
    links: Vec<serde_json::Value>,
    /// What `recover` says about the files that were written.
    advice: Option<Advice>,
    /// True if files were written, and then found to be as intended.
    is_verified: bool,
    uncopied: Vec<UncopiedLog>,
    unready_nodes: Vec<String>,
    closing: Option<Closing>,
}

impl<'a> Report<'a> {
    pub fn new(args: &'a CommonArgs, promise: &'a Promise) -> Self {
        Self {
            args,
            promise,
            lines: Vec::new(),
            settings: serde_json::Map::new(),
            links: Vec::new(),
            advice: None,
            is_verified: false,
            uncopied: Vec::new(),
            unready_nodes: Vec::new(),
            closing: None,
        }
    }

    /// Makes the report name the incident folder, and end with the steps that remain.
    pub fn with_closing(self, closing: Option<Closing>) -> Self {
        Self { closing, ..self }
    }

    /// Returns true if the folder's steps take the place of the advice. That advice would count and
    /// save the losses a second time.
    fn continues_steps(&self) -> bool {
        (self.closing.iter()).any(|closing| closing.has_losses && closing.has_startup)
    }

    /// Prints the result for a plan that changes no file.
    pub fn print_unchanged(
        mut self,
        choice: &Choice<'_>,
        uncopied: Result<Remaining, Error>,
    ) -> ExitCode {
        self.add_folder();
        if !is_complete(&uncopied) || has_unready_nodes(&uncopied) {
            self.closing
                .iter_mut()
                .for_each(|it| it.has_startup = false);
        }
        if !is_complete(&uncopied) {
            self.add_text(keys::REPAIR_NOTHING_COPIED, facts! {});
            self.add_plan_settings();
            self.add_uncopied(uncopied);
            return self.finish(EXIT_NEEDS_ATTENTION);
        }
        if has_unready_nodes(&uncopied) {
            self.add_text(
                keys::REPAIR_NOTHING_ON_NODE,
                facts! { node = shown(&self.args.path) },
            );
            self.add_plan_settings();
            self.add_uncopied(uncopied);
            return self.finish(EXIT_NEEDS_ATTENTION);
        }
        let commands = choice.open_steps.iter().flat_map(|step| &step.commands);
        let is_open = choice.number == BEST_PLAN_NUMBER && !choice.open_steps.is_empty();
        self.add_text(
            if is_open {
                keys::REPAIR_STEPS_REMAIN
            } else {
                keys::REPAIR_NOTHING
            },
            facts! {},
        );
        if choice.number == BEST_PLAN_NUMBER && (is_open || !self.continues_steps()) {
            self.add_sentence(&choice.advice);
            self.lines
                .extend(commands.map(|command| format!("  {command}")));
        }
        let has_settings = !choice.plan.is_unrepaired();
        if has_settings {
            self.add_plan_settings();
        }
        let is_done = choice.action == AdvisedAction::Start && choice.unsettled_premises.is_empty();
        self.finish(attention_status(has_settings || is_open || !is_done))
    }

    /// Prints what a plan would change.
    pub fn print_changes(
        mut self,
        choice: &Choice<'_>,
        target: &Target<'_>,
        links: &[Link],
        uncopied: Result<Remaining, Error>,
    ) -> ExitCode {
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
        self.add_links(keys::REPAIR_LINK_PLANNED, links);
        self.lines.push(String::new());
        self.add_plan_settings();
        for sentence in plan_text::describe_caveats_and_side_effects(plan, language) {
            self.add_sentence(&sentence.to_string());
        }
        self.add_uncopied(uncopied);
        let can_repair_in_place = target.location_on_disk().is_ok();
        let next_step_key = if can_repair_in_place {
            keys::REPAIR_NEXT_APPLY
        } else {
            keys::REPAIR_NEXT_APPLY_ELSEWHERE
        };
        self.add_text(next_step_key, facts! {});
        if let Err(unsettled) = choice.ensure_settled() {
            self.warn(&unsettled.text(language));
        }
        self.finish(EXIT_NEEDS_ATTENTION)
    }

    /// Prints what was checked and what to set, and then what `recover` says.
    pub fn print_written(mut self, written: &RepairResult, assessment: Assessment) -> ExitCode {
        let (recovered, verification) = assessment;
        self.is_verified = verification.is_ok();
        let is_complete = recovered
            .as_ref()
            .is_none_or(|result| is_complete(&result.uncopied));
        match &written.place {
            WrittenTo::Copy {
                folder,
                settings,
                is_from_archive,
            } => {
                self.add_text(keys::REPAIR_COPIED, facts! { path = shown(folder) });
                if *is_from_archive {
                    self.warn(
                        &self
                            .args
                            .language
                            .plain(keys::REPAIR_COPIED_ARCHIVE, &facts! {}),
                    );
                }
                self.add_verification(verification, is_complete);
                self.add_path_settings(settings);
                self.add_next_steps(
                    keys::REPAIR_NEXT_KEEP_ORIGINAL,
                    keys::REPAIR_NEXT_INSPECT_COPY,
                );
            }
            WrittenTo::Store(store, links) => {
                self.add_undo_file(&store.undo);
                self.add_links(keys::REPAIR_LINK_WRITTEN, links);
                self.add_verification(verification, is_complete);
                self.add_plan_settings();
                self.add_next_steps(keys::REPAIR_NEXT_KEEP_UNDO, keys::REPAIR_NEXT_INSPECT);
            }
        }
        match recovered {
            Some(recovered) => self.add_advice(recovered),
            None => self
                .closing
                .iter_mut()
                .for_each(|it| it.has_startup = false),
        }
        let action = self.advice.as_ref().map(|advice| advice.action);
        let is_ready = action == Some(AdvisedAction::Start) && self.unready_nodes.is_empty();
        self.is_verified &= is_complete;
        let status = attention_status(!(self.is_verified && is_ready));
        self.finish(status)
    }

    fn add_undo_file(&mut self, undo: &UndoFile) {
        self.add_text(keys::REPAIR_REPAIRED, facts! {});
        self.lines.push(revert_command(self.args, undo.path()));
        self.add_folder();
        if undo.discarded_bytes > 0 {
            self.add_text(
                keys::REPAIR_DISCARDED,
                facts! { bytes = undo.discarded_bytes },
            );
        }
    }

    fn add_folder(&mut self) {
        if let Some(closing) = &self.closing {
            self.add_sentence(&closing.location(self.args.language));
        }
    }

    /// Names each symbolic link and its target, in the text for `key`.
    fn add_links(&mut self, key: &str, links: &[Link]) {
        for Link { path, target } in links {
            let facts = facts! { path = shown(path), target = shown(target) };
            self.add_sentence(&self.args.language.plain(key, &facts));
            let [path, target] = [path, target].map(|path| path.to_string_lossy());
            self.links
                .push(serde_json::json!({ "path": path, "target": target }));
        }
    }

    /// Says what the nodes still lack, or why that is unknown, and how to repair them all.
    fn add_uncopied(&mut self, uncopied: Result<Remaining, Error>) {
        let language = self.args.language;
        match uncopied {
            Ok(remaining) => {
                (self.uncopied, self.unready_nodes) = (remaining.uncopied, remaining.unready_nodes);
                if self.uncopied.is_empty() && self.unready_nodes.is_empty() {
                    return;
                }
            }
            Err(error) => self.warn(&error.text(language)),
        }
        if !self.uncopied.is_empty() {
            self.warn(&uncopied::describe(&self.uncopied, language));
        }
        if !self.unready_nodes.is_empty() {
            let nodes = &self.unready_nodes;
            let facts = facts! { nodes = Fact::text(nodes.join(", ")), n = nodes.len() };
            self.warn(&language.plain(keys::REPAIR_UNREADY_NODES, &facts));
        }
        self.warn(language.text(keys::REPAIR_USE_ALL_NODES));
        self.add_line_or_note(format!("  {}", uncopied::repair_of_all_nodes(self.args)));
    }

    /// Says what has been checked, or which check has failed. A repair that has left messages on
    /// other nodes is not called verified.
    fn add_verification(&mut self, verification: Result<(), Error>, is_complete: bool) {
        if let Err(why) = verification {
            let broken = Error::new(keys::REPAIR_BROKEN, facts! {}).then(why);
            return self.warn(&broken.text(self.args.language));
        }
        if !is_complete {
            return;
        }
        match self.promise.intact_messages {
            Some(_) => self.add_text(keys::REPAIR_VERIFIED, facts! {}),
            None => self.add_text(keys::REPAIR_VERIFIED_FILES, facts! {}),
        }
        if let Some(lost) = self.promise.user_lost.filter(|lost| *lost > 0) {
            self.add_text(keys::REPAIR_VERIFIED_LOSSES, facts! { lost = lost });
        }
    }

    /// Adds the text for a verified result after the notes of the plan, or else the other text.
    fn add_next_steps(&mut self, if_verified: &str, otherwise: &str) {
        if !self.is_verified {
            return self.add_text(otherwise, facts! {});
        }
        for note in self.promise.notes(self.args.language) {
            self.add_sentence(note);
        }
        self.add_text(if_verified, facts! {});
    }

    /// Ends the report with the advice of `recover`, after its cause and its warnings.
    fn add_advice(&mut self, recovered: Recovered) {
        let Recovered {
            mut outcome,
            mut plans,
            uncopied,
        } = recovered;
        omit_intended_effects(&self.promise.steps, &mut outcome, &mut plans);
        let language = self.args.language;
        let summary = summary(&outcome, Some(&plans), &[], language);
        // `recover` knows neither the original nor the other nodes, so it cannot overrule them.
        let may_start = is_complete(&uncopied) && !has_unready_nodes(&uncopied);
        let is_ready = self.is_verified && may_start && summary.action == AdvisedAction::Start;
        // No step may start a broker that is not ready.
        if let Some(closing) = self.closing.as_mut().filter(|_| !is_ready) {
            closing.has_startup = false;
        }
        if is_ready && !self.continues_steps() || summary.action != AdvisedAction::Start {
            self.lines.push(String::new());
            self.add_text(keys::REPAIR_ADVICE, facts! {});
            let warnings = summary.warnings.iter().map(|warning| &warning.short);
            for finding in summary.causes.iter().map(|it| &it.sentence).chain(warnings) {
                self.add_sentence(&format!("  - {finding}"));
            }
            self.add_sentence(&summary.paragraph().to_string());
        }
        self.add_uncopied(uncopied);
        self.advice = outcome.advice;
    }

    /// Prints that the store has been restored. `other_change` is the first file that a forced
    /// revert has left as it was.
    pub fn print_reverted(mut self, links: &[Link], other_change: Option<Error>) -> ExitCode {
        match other_change {
            None => self.add_text(keys::REPAIR_REVERTED, facts! {}),
            Some(change) => {
                let forced = Error::new(keys::REPAIR_REVERTED_FORCED, facts! {}).then(change);
                self.warn(&forced.text(self.args.language));
            }
        }
        self.add_links(keys::REPAIR_LINK_WRITTEN, links);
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
        self.add_text(keys::REPAIR_NEXT_RECOVER, facts! {});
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
    fn finish(mut self, status: u8) -> ExitCode {
        if !self.args.json {
            let layout = Layout::new(self.args);
            self.lines
                .extend(self.closing.iter().flat_map(|it| it.step_lines(&layout)));
            return self.args.print_result_lines(self.lines, status);
        }
        let mut answer = serde_json::json!({
            "schema": SCHEMA,
            "steps": self.promise.steps,
            "settings": self.settings,
            "verified": self.is_verified,
            "links": self.links,
            "uncopied": self.uncopied,
            "unreadyNodes": self.unready_nodes,
        });
        if let Some(closing) = &self.closing {
            answer["incident"] = closing.path.to_string_lossy().into();
        }
        // The advice knows only one node, so its "start" would be wrong while another is not ready.
        let is_wrong = |advice: &Advice| {
            advice.action == AdvisedAction::Start && !self.unready_nodes.is_empty()
        };
        if let Some(advice) = self.advice.filter(|advice| !is_wrong(advice)) {
            answer["advice"] = serde_json::json!(advice);
        }
        self.args.print_result_lines([answer.to_string()], status)
    }
}

/// Returns true if the node is known to have all that the other nodes have.
fn is_complete(uncopied: &Result<Remaining, Error>) -> bool {
    uncopied
        .as_ref()
        .is_ok_and(|remaining| remaining.uncopied.is_empty())
}

fn has_unready_nodes(remaining: &Result<Remaining, Error>) -> bool {
    (remaining.as_ref()).is_ok_and(|remaining| !remaining.unready_nodes.is_empty())
}

fn are_writes_to_same_file(first: &Step, second: &Step) -> bool {
    matches!((first, second), (Step::Write(path, ..), Step::Write(other, ..)) if path == other)
}

fn bytes_written(step: &Step) -> usize {
    match step {
        Step::Create(_, bytes) => bytes.len(),
        Step::Write(_, _, bytes) => bytes.len() as usize,
        Step::Delete(_) | Step::Truncate(..) | Step::Rename(..) => 0,
    }
}
