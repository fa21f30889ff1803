//! Lays out the diagnosis of a cluster on one screen, in the form of `recover`.

use super::screen::{LABEL_COLUMNS, label_first_row, screen_width, wrap_shell_command};
use crate::args::Args;
use crate::node_address::Address;
use crate::settings_file::is_settings_file;
use crate::wrap;
use std::path::Path;
use std::process::ExitCode;
use storescope::advice::ClusterDiagnosis;
use storescope::contents::replicas::ReplicaComparison;
use storescope::facts;
use storescope::language::{Language, Sentence, keys};
use storescope::view_model::cluster::advice::json_of;
use storescope::view_model::cluster::words::{ClusterWords, NODE_PLACEHOLDER};
use storescope::view_model::compare::replicas;
use storescope::view_model::summary::{DescribedStep, Invocation};
use textwrap::core::display_width;

/// Further problems are only counted, unless `--verbose` is given.
const MAX_CAUSES: usize = 5;

pub struct ClusterScreen<'s> {
    args: &'s Args,
    diagnosis: ClusterDiagnosis<'s>,
    invocation: Invocation,
    is_repaired: bool,
    pub language: Language,
    pub headline: Sentence,
    /// The label and the content of a section about the changes of a repair.
    pub section: (&'static str, Vec<DescribedStep>),
    pub steps: Vec<DescribedStep>,
}

/// Returns how a suggested command names the nodes. A summary or an archive cannot be repaired, so
/// it has a placeholder.
pub fn invocation<'n>(args: &Args, names: impl Iterator<Item = &'n str>) -> Invocation {
    let is_node = |name: &str| {
        let path = Path::new(name);
        path.is_dir()
            || Address::parse(path).is_ok_and(|node| node.host.is_some())
            || is_settings_file(path)
    };
    let paths: Vec<_> = names
        .map(|name| {
            if is_node(name) {
                name
            } else {
                NODE_PLACEHOLDER
            }
            .to_owned()
        })
        .collect();
    let options = args.store_options.as_chunks().0.iter().cloned();
    Invocation {
        is_archived: paths.iter().any(|path| path == NODE_PLACEHOLDER),
        paths,
        options: options
            .map(|[option, value]| (option, value))
            .chain(args.nodes.typed.clone())
            .collect(),
        scans_entire_log: args.scans_entire_log,
        undo_file: args.nodes.suggested_undo_folder().to_owned(),
        ..Invocation::default()
    }
}

impl<'s> ClusterScreen<'s> {
    pub fn new(args: &'s Args, comparison: &'s ReplicaComparison) -> Self {
        Self::with_undo_folder(args, comparison, None)
    }

    pub fn after_repair(args: &'s Args, comparison: &'s ReplicaComparison, folder: &Path) -> Self {
        Self::with_undo_folder(args, comparison, Some(folder))
    }

    fn with_undo_folder(
        args: &'s Args,
        comparison: &'s ReplicaComparison,
        used: Option<&Path>,
    ) -> Self {
        let mut invocation = invocation(args, comparison.nodes.iter().map(|node| &*node.name));
        if let Some(folder) = used {
            invocation.undo_file = format!("{}-2", folder.components().as_path().display());
        }
        let mut screen = Self {
            args,
            diagnosis: ClusterDiagnosis::new(comparison),
            invocation,
            is_repaired: used.is_some(),
            language: if args.json {
                Language::English
            } else {
                args.language
            },
            headline: Sentence::default(),
            section: (keys::ALL_NODES_CHANGES, Vec::new()),
            steps: Vec::new(),
        };
        (screen.headline, screen.steps) = (screen.words().headline(), screen.words().steps());
        screen
    }

    pub fn words(&self) -> ClusterWords<'_> {
        ClusterWords {
            diagnosis: &self.diagnosis,
            language: self.language,
            invocation: &self.invocation,
            is_repaired: self.is_repaired,
        }
    }

    pub fn json(&self) -> serde_json::Value {
        json_of(&self.words(), &self.steps)
    }

    /// Prints the screen, or its JSON with the members of `more`.
    pub fn print(&self, status: u8, more: serde_json::Value) -> ExitCode {
        if !self.args.json {
            return self.args.print_result_lines(self.lines(), status);
        }
        let mut json = self.json();
        for (name, value) in more.as_object().into_iter().flatten() {
            json[name] = value.clone();
        }
        self.args.print_result_lines([json.to_string()], status)
    }

    pub fn lines(&self) -> Vec<String> {
        let width = screen_width(self.args).saturating_sub(LABEL_COLUMNS);
        let wrap = |sentence: &Sentence| wrap::wrap_line(&sentence.to_string(), width);
        let step_rows = |steps: &[DescribedStep]| -> Vec<String> {
            let rows = steps.iter().flat_map(|step| {
                let commands = step
                    .commands
                    .iter()
                    .flat_map(|command| wrap_shell_command(command, width));
                wrap(&step.sentence).into_iter().chain(commands)
            });
            rows.collect()
        };
        let mut lines = wrap::wrap_line(&self.headline.to_string(), screen_width(self.args));
        lines.push(String::new());
        for (label, rows) in [
            (keys::SCREEN_CAUSE, self.cause_rows(width)),
            (self.section.0, step_rows(&self.section.1)),
            (
                if self.is_repaired {
                    keys::SCREEN_NEXT
                } else {
                    keys::SCREEN_FIX
                },
                step_rows(&self.steps),
            ),
            (
                keys::SCREEN_NOTE,
                self.words().notes().iter().flat_map(wrap).collect(),
            ),
        ] {
            lines.extend(label_first_row(self.language.text(label), rows));
        }
        let (headings, mut rows) = replicas::table(self.diagnosis.comparison, self.language);
        if self.args.verbose && !rows.is_empty() {
            rows.insert(0, headings.into_iter().map(str::to_owned).collect());
            lines.push(String::new());
            lines.extend(align_columns(&rows));
        }
        lines
    }

    fn cause_rows(&self, width: usize) -> Vec<String> {
        let causes = self.words().causes();
        let shown = if self.args.verbose {
            causes.len()
        } else {
            MAX_CAUSES
        };
        let mut rows = Vec::new();
        for (number, cause) in (1..=shown).zip(&causes) {
            let label = if causes.len() > 1 {
                format!("{number}. ")
            } else {
                String::new()
            };
            rows.extend(wrap::wrap_after_label(&label, &cause.to_string(), width));
        }
        if let n @ 1.. = causes.len().saturating_sub(shown) {
            rows.push(
                self.language
                    .plain(keys::ALL_NODES_MORE_PROBLEMS, &facts! { n = n }),
            );
        }
        rows
    }
}

/// Returns one line for each row, with left-aligned columns. There must be at least one row.
fn align_columns(rows: &[Vec<String>]) -> Vec<String> {
    const COLUMN_GAP: usize = 2;
    let column_width = |column: usize| {
        let cell_widths = rows.iter().map(|row| display_width(&row[column]));
        cell_widths.max().unwrap_or(0) + COLUMN_GAP
    };
    let widths: Vec<usize> = (0..rows[0].len()).map(column_width).collect();
    let format_row = |row: &Vec<String>| {
        let cells = row.iter().zip(&widths);
        let line: String = cells
            .map(|(cell, width)| wrap::pad_to_width(cell, *width))
            .collect();
        line.trim_end().to_owned()
    };
    rows.iter().map(format_row).collect()
}
