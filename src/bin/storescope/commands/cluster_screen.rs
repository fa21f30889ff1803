//! Prints the answer for a cluster, with what a repair of all nodes adds to it.

use crate::answer::Layout;
use crate::args::CommonArgs;
use crate::node_address::Address;
use crate::settings_file::is_settings_file;
use crate::table::TableStyle;
use crate::terminal::terminal_width;
use crate::undo_path;
use std::path::Path;
use std::process::ExitCode;
use storescope_advice::ClusterDiagnosis;
use storescope_language::{Language, Sentence, keys};
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_view::cluster::advice::json_of;
use storescope_view::cluster::words::{ClusterWords, NODE_PLACEHOLDER};
use storescope_view::compare::replicas;
use storescope_view::summary::{DescribedStep, Invocation};

pub struct ClusterScreen<'s> {
    args: &'s CommonArgs,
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
pub fn invocation<'n>(args: &CommonArgs, names: impl Iterator<Item = &'n str>) -> Invocation {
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
    undo_path::with_existing_outputs(Invocation {
        is_archived: paths.iter().any(|path| path == NODE_PLACEHOLDER),
        paths,
        options: options
            .map(|[option, value]| (option, value))
            .chain(args.nodes.typed.clone())
            .collect(),
        is_full: args.depth.full,
        is_quick: args.depth.quick,
        undo_file: undo_path::for_nodes(args),
        ..Invocation::default()
    })
}

impl<'s> ClusterScreen<'s> {
    pub fn new(args: &'s CommonArgs, comparison: &'s ReplicaComparison) -> Self {
        Self::with_undo_folder(args, comparison, None)
    }

    pub fn after_repair(
        args: &'s CommonArgs,
        comparison: &'s ReplicaComparison,
        folder: &Path,
    ) -> Self {
        Self::with_undo_folder(args, comparison, Some(folder))
    }

    fn with_undo_folder(
        args: &'s CommonArgs,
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
            return crate::styled::print_answer(self.args, self.lines(), status);
        }
        let mut json = self.json();
        for (name, value) in more.as_object().into_iter().flatten() {
            json[name] = value.clone();
        }
        self.args.print_result_lines([json.to_string()], status)
    }

    pub fn lines(&self) -> Vec<String> {
        let layout = Layout::new(self.args);
        let summary = self
            .words()
            .summary_with(self.headline.clone(), self.steps.clone());
        let label = if self.is_repaired {
            keys::SCREEN_NEXT
        } else {
            keys::SCREEN_FIX
        };
        let mut lines = [
            layout.headline(&summary.headline),
            vec![String::new()],
            layout.causes(&summary),
            layout.section(self.section.0, layout.unnumbered(&self.section.1)),
            layout.steps(label, summary.question(), &summary.steps),
            layout.paragraphs(keys::SCREEN_NOTE, &summary.conditions),
        ]
        .concat();
        let (headings, mut rows) = replicas::table(self.diagnosis.comparison, self.language);
        if self.args.verbose && !rows.is_empty() {
            rows.insert(0, headings.into_iter().map(str::to_owned).collect());
            lines.push(String::new());
            // In a file or a pipe, each copy stays on one line for `grep`.
            let terminal = terminal_width().filter(|_| self.args.output.is_none());
            let style = TableStyle {
                first_count: usize::MAX,
                gap: 2,
                width: terminal.unwrap_or(u16::MAX.into()),
            };
            lines.extend(style.lines(&rows));
        }
        lines
    }
}
