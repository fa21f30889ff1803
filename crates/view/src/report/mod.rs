//! A document to attach to an incident: a one-page summary, then an appendix for maintainers.
//!
//! | module | job |
//! |---|---|
//! | `first_page` | what happened, what it costs and what to do, for any reader |
//! | `operator` | the commands, the plan and the basis |
//! | `appendix`, [`consequences`] | losses, consumers, plans, findings, steps, files and settings |
//! | `cluster` | the report of several nodes |
//! | `closing` | the report of an incident folder |
//! | `document` | the blocks that the first page and the appendix consist of |
//! | `html`, `markdown` | lay out the blocks |
//! | `picture` | the diagrams as SVG |
//! | `outcomes` | the picture of the repaired startup below the other |
//! | `saved_picture` | the picture as a file of its own |
//! | `markup` | the style sheet and the escaping for HTML and SVG |
//! | [`loss_export`] | the lost messages as CSV or JSON lines |
//! | [`script`] | a plan as a shell script |
//!
//! A redacted report contains only offsets, counts, times and the names that every store has. The
//! evidence is redacted before any renderer sees it, so a renderer cannot leak a name.
//!
//! This module writes no files and reads no clock. The caller supplies the time and saves the
//! result.

mod appendix;
mod closing;
mod cluster;
pub mod consequences;
mod document;
mod first_page;
mod html;
pub mod loss_export;
mod markdown;
mod markup;
mod operator;
mod outcomes;
mod picture;
mod saved_picture;
pub mod script;

pub use closing::{IncidentSubject, advised_steps, closing_report};
pub use cluster::cluster_report;
pub(crate) use cluster::{redact_comparison, restore_comparison};
pub use picture::Figure;

use crate::common::broker_terms::broker_specific_text_key;
use crate::summary::{Diagnosed, Incident, Summary, edited_notice};
use crate::{advice, text};
use consequences::AuthorNotes;
use document::{Block, Document};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::cell::LazyCell;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use storescope_advice::Diagnosis;
use storescope_bytes::store::{ReadError, StorePath};
use storescope_language::escape::escape_control_keeping_lines;
use storescope_language::{Language, Sentence, keys};
use storescope_model::contents::log_records::{LogWindow, WindowRequest};
use storescope_model::contents::loss_table::{LostTopic, LostTopics};
use storescope_model::contents::repaired::RepairedStartup;
use storescope_model::evidence::aliases::Aliases;
use storescope_model::evidence::redact::Redact;
use storescope_model::evidence::{Evidence, inputs};
use storescope_model::facts;
use storescope_model::replay::map::StoreStateAtStep;
use storescope_model::{Facts, Outcome};

/// The file format of a report.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Format {
    Html,
    Markdown,
    Json,
    /// Only the diagram.
    Svg,
}

impl Format {
    /// Returns the format that the extension of a file name stands for.
    pub fn from_file_name(name: &str) -> Option<Self> {
        let (_, ending) = name.rsplit_once('.')?;
        match ending.to_ascii_lowercase().as_str() {
            "html" | "htm" => Some(Self::Html),
            "md" | "markdown" => Some(Self::Markdown),
            "json" => Some(Self::Json),
            "svg" => Some(Self::Svg),
            _ => None,
        }
    }
}

/// The options for a report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ReportOptions {
    pub format: Format,
    pub language: Language,
    /// The creation time in Unix milliseconds. If it is `None`, the report states no time.
    pub made_ms: Option<i64>,
    /// True to keep the real names, and false to redact them.
    pub with_names: bool,
    pub words: AuthorNotes,
    /// The name of the diagram's file, for a Markdown report that is saved together with one.
    pub picture: Option<String>,
}

/// Renders a report. Sections for analyses that were not run are left out.
pub fn report(evidence: Evidence, options: &ReportOptions) -> String {
    report_with_figures(evidence, options, &[])
}

/// Like [`report`]. HTML and Markdown show the `figures` after the author's notes, and SVG shows
/// the first in place of the whole log.
pub fn report_with_figures(
    evidence: Evidence,
    options: &ReportOptions,
    figures: &[Figure],
) -> String {
    let figures = figures.iter().map(|figure| (figure.clone(), None));
    render((evidence, None), options, figures.collect())
}

/// The evidence, and the startup after the advised repair if that was simulated.
pub type Outcomes = (Evidence, Option<RepairedStartup>);

/// Like [`report`]. Its picture shows both outcomes, one above the other.
pub fn report_of_outcomes(outcomes: Outcomes, options: &ReportOptions) -> String {
    render(outcomes, options, Vec::new())
}

/// Like [`report_of_outcomes`], with `figures`. It has `read` fetch the records in view, so that a
/// figure shows single messages where the page does.
pub fn report_with_records(
    outcomes: Outcomes,
    options: &ReportOptions,
    figures: &[Figure],
    read: impl Fn(WindowRequest) -> Result<LogWindow, ReadError>,
) -> Result<String, ReadError> {
    let context = LazyCell::new(|| ReportContext::new(&outcomes, options, &[]));
    let figures = figures.iter().map(|figure| {
        let records = read(picture::figure_tracks(&context, figure, None).request)?;
        Ok((figure.clone(), Some(records)))
    });
    let figures = figures.collect::<Result<_, ReadError>>()?;
    drop(context);
    Ok(render(outcomes, options, figures))
}

/// A figure with the records in its view, if they were read.
type FigureRecords = (Figure, Option<LogWindow>);

fn render(
    mut outcomes: Outcomes,
    options: &ReportOptions,
    mut figures: Vec<FigureRecords>,
) -> String {
    prepare_evidence(&mut outcomes, &mut figures, options.with_names);
    let context = || ReportContext::new(&outcomes, options, &figures);
    match options.format {
        Format::Html => html::render(&context().build_document_blocks(), options),
        Format::Markdown => markdown::render(&context().build_document_blocks(), options),
        Format::Svg => saved_picture::render(&context()),
        Format::Json => render_json(outcomes.0, options),
    }
}

/// Reduces the evidence to what a report may show, and adds the advice. Returns the aliases if it
/// has redacted the evidence.
fn prepare_evidence(
    (evidence, repaired): &mut Outcomes,
    figures: &mut [FigureRecords],
    with_names: bool,
) -> Option<Aliases> {
    // A report does not include the broker's in-memory state.
    evidence.outcome.state = None;
    // The findings from opening the store come before those of its recovery.
    let mut open_findings = std::mem::take(&mut evidence.findings);
    open_findings.retain(|finding| !evidence.outcome.findings.contains(finding));
    evidence.outcome.findings.splice(0..0, open_findings);
    remove_unused_inputs(evidence);
    let mut aliases = (!with_names).then(Aliases::default);
    if let Some(aliases) = &mut aliases {
        evidence.redact(aliases);
        repaired.apply(aliases);
        for (_, records) in figures {
            records.apply(aliases);
        }
    }
    // Redaction removes the advice, so it is rendered afterwards.
    evidence.outcome.advice = Some(advice::advice_for_json(
        &evidence.outcome,
        evidence.plans.as_deref(),
    ));
    aliases
}

/// Removes the files that recovery does not read from the list of input files.
fn remove_unused_inputs(evidence: &mut Evidence) {
    let Some(input_files) = &mut evidence.inputs else {
        return;
    };
    let used_paths: BTreeSet<&StorePath> = evidence
        .outcome
        .files
        .iter()
        .filter(|file| inputs::is_used_by_recovery(file))
        .map(|file| &file.path)
        .collect();
    input_files.retain(|input| used_paths.contains(&input.path));
}

/// Renders the evidence as one JSON object, with its sentences in English.
fn render_json(evidence: Evidence, options: &ReportOptions) -> String {
    let json = format!(
        "{:#}",
        serde_json::Value::Object(json_members(evidence, options))
    );
    escape_control_keeping_lines(&json).into_owned()
}

fn json_members(
    mut evidence: Evidence,
    options: &ReportOptions,
) -> serde_json::Map<String, serde_json::Value> {
    text::fill_sentences(&mut evidence.outcome);
    text::fill_finding_sentences(&mut evidence.first_hour);
    if let Some(check) = &mut evidence.checked {
        text::fill_finding_sentences(&mut check.findings);
    }
    let notice = edited_notice(&evidence.outcome, Language::English);
    let members = [
        ("edited", notice.map(|notice| json!(notice.to_string()))),
        ("schema", Some(json!(evidence.outcome.schema))),
        ("madeMs", Some(json!(options.made_ms))),
        ("withNames", Some(json!(options.with_names))),
        ("words", Some(json!(options.words))),
        ("outcome", Some(json!(evidence.outcome))),
        ("check", evidence.checked.map(|check| json!(check.findings))),
        ("retention", Some(json!(evidence.first_hour))),
        ("losses", evidence.losses.map(|losses| json!(losses))),
        ("plans", evidence.plans.map(|plans| json!(plans))),
        (
            "positions",
            evidence.positions.map(|offsets| json!(offsets)),
        ),
        ("inputs", evidence.inputs.map(|inputs| json!(inputs))),
    ];
    // A part that was not computed is left out, because an empty list would claim that there are no
    // losses.
    members
        .into_iter()
        .filter_map(|(name, value)| Some((name.to_owned(), value?)))
        .collect()
}

/// The inputs of all renderers of a report.
struct ReportContext<'r> {
    language: Language,
    evidence: &'r Evidence,
    outcome: &'r Outcome,
    /// It is `None` unless the steps repair the store.
    repaired: Option<&'r RepairedStartup>,
    /// True for the report of an incident folder, whose startup is in the past.
    is_closing: bool,
    options: &'r ReportOptions,
    figures: &'r [FigureRecords],
    incident: Incident,
    summary: Summary,
    /// The state of the store's files and queues after the last recovery step.
    last: StoreStateAtStep,
    /// The lost user messages by topic, the most affected topic first.
    lost_topics: Vec<LostTopic>,
}

impl<'r> ReportContext<'r> {
    fn new(
        (evidence, repaired): &'r Outcomes,
        options: &'r ReportOptions,
        figures: &'r [FigureRecords],
    ) -> Self {
        let outcome = &evidence.outcome;
        let from_rows = || {
            let mut topics = LostTopics::default();
            for loss in evidence
                .losses
                .iter()
                .flatten()
                .filter(|loss| loss.is_user_message())
            {
                topics.add(loss, &outcome.map.clock);
            }
            topics.top_by_losses(usize::MAX)
        };
        let plans = evidence.plans.as_deref();
        let diagnosis = Diagnosis::new(outcome, plans);
        let diagnosed = Diagnosed {
            diagnosis: &diagnosis,
            outcome,
            plans: plans.unwrap_or_default(),
        };
        let (summary, incident) = diagnosed.incident(&evidence.first_hour, options.language);
        let mut lost_topics = evidence.lost_topics.clone().unwrap_or_else(from_rows);
        // A cause lists equal losses by name, and aliases have another order than the real names.
        lost_topics.sort_by_cached_key(|it| (Reverse(it.lost), it.topic.clone()));
        Self {
            language: options.language,
            evidence,
            outcome,
            repaired: repaired.as_ref(),
            is_closing: false,
            options,
            figures,
            incident,
            summary,
            last: outcome.map.at(&outcome.trace, u32::MAX),
            lost_topics,
        }
    }

    fn translate(&self, key: &'static str) -> &'static str {
        self.language.text(key)
    }

    /// Returns a text in the terms of this report's broker.
    fn sentence(&self, key: &str, facts: &Facts) -> Sentence {
        let key = broker_specific_text_key(self.outcome, key, self.language);
        self.language.sentence(&key, facts)
    }

    fn build_document_blocks(&self) -> Vec<Block> {
        let mut document = Document {
            language: self.language,
            blocks: Vec::new(),
        };
        first_page::write_first_page(self, &self.summary, &mut document);
        document.push(Block::Appendix(self.translate(keys::REPORT_APPENDIX)));
        if !self.summary.causes.is_empty() {
            document.add_translated_paragraph(keys::REPORT_APPENDIX_SCOPE, &facts! {});
        }
        operator::write_advice(self, &self.summary, &mut document);
        appendix::write_appendix(self, &mut document);
        document.blocks
    }
}
