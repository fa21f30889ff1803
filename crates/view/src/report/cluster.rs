//! The report of a cluster: what happened, the picture of its logs, the problems and the steps.

use super::document::{Block, Column, Document, MAX_ROWS, monospace};
use super::first_page::{
    assumptions_of, names_label, redaction_notice, write_assumptions, write_author_notes,
    write_problems, write_recommendation,
};
use super::picture::{WIDTH, svg_file};
use super::saved_picture::caption;
use super::{Format, ReportOptions, html, markdown};
use crate::cluster::advice::{self, with_commands_of, with_words};
use crate::cluster::incident::ClusterIncident;
use crate::cluster::shared::SharedCluster;
use crate::cluster::words::{ClusterWords, NODE_PLACEHOLDER};
use crate::summary::{Invocation, Summary};
use crate::{compare, diagram};
use serde_json::json;
use std::collections::BTreeSet;
use storescope_language::escape::escape_control_keeping_lines;
use storescope_language::{Language, Sentence, keys, numbers};
use storescope_model::contents::node_report::{NodeStep, Translations};
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::evidence::aliases::{AliasTable, Aliases};
use storescope_model::facts;

/// Renders the report of all nodes of a comparison.
pub fn cluster_report(mut cluster: SharedCluster, options: &ReportOptions) -> String {
    if !options.with_names {
        redact_comparison(&mut cluster.comparison, &mut Aliases::default());
    }
    let (comparison, language) = (&cluster.comparison, options.language);
    let past = cluster.startup.past_notice(language);
    let past = past.as_ref();
    // The appendix explains the placeholders, so the steps need not.
    let invocation = &Invocation {
        is_archived: false,
        ..cluster.startup.invocation(comparison)
    };
    let blocks = || {
        with_commands_of(invocation, comparison, language, |it| {
            blocks(it, past, options)
        })
    };
    match options.format {
        Format::Html => html::render(&blocks(), options),
        Format::Markdown => markdown::render(&blocks(), options),
        Format::Svg => with_words(comparison, language, |words| {
            saved_picture(words, past, options)
        }),
        Format::Json => {
            let mut report = json!({
                "madeMs": options.made_ms,
                "withNames": options.with_names,
                "words": options.words,
                "replicas": advice::json(comparison),
            });
            if let Some((notice, members)) = past.zip(report.as_object_mut()) {
                members.insert("past".to_owned(), notice.to_string().into());
            }
            escape_control_keeping_lines(&format!("{report:#}")).into_owned()
        }
    }
}

/// Replaces the names of hosts and topics. A node has already put its own problems into words, with
/// and without its names. Returns the real name for each alias.
pub(crate) fn redact_comparison(
    comparison: &mut ReplicaComparison,
    aliases: &mut Aliases,
) -> AliasTable {
    let mut table = AliasTable::new();
    let problems = comparison
        .nodes
        .iter()
        .flat_map(|node| &node.report.problems);
    let mut sentences: Vec<_> = problems.map(|problem| problem.sentence.clone()).collect();
    sentences.sort();
    for (number, node) in (1..).zip(&mut comparison.nodes) {
        let alias = format!("node-{number}");
        table.insert(alias.clone(), std::mem::replace(&mut node.name, alias));
        for problem in &mut node.report.problems {
            problem.rank = sentences.partition_point(|other| *other < problem.sentence);
            problem.sentence = translations(keys::CLUSTER_REPORT_OWN);
            for (tag, labels) in &mut problem.labels {
                if labels.precaution.is_some() {
                    labels.precaution = translations(keys::CLUSTER_REPORT_PRECAUTION).remove(tag);
                }
                labels.cause.clone_from(&labels.redacted_cause);
                problem.sentence.insert(tag.clone(), labels.cause.clone());
            }
        }
        let later = std::mem::take(&mut node.report.later_findings);
        if !later.is_empty() || node.report.after_startup.is_some() {
            node.report.after_startup = Some(NodeStep {
                sentence: translations(keys::CLUSTER_REPORT_OWN_STEP),
                commands: Vec::new(),
            });
        }
    }
    rename_logs(comparison, aliases);
    table.extend(aliases.table());
    table
}

/// Puts back the names of the nodes and the logs. The nodes' own problems stay in general terms.
pub(crate) fn restore_comparison(comparison: &mut ReplicaComparison, table: &AliasTable) {
    for node in &mut comparison.nodes {
        if let Some(name) = table.get(&node.name) {
            node.name.clone_from(name);
        }
    }
    rename_logs(comparison, &mut Aliases::for_restoring_real_names(table));
}

fn rename_logs(comparison: &mut ReplicaComparison, aliases: &mut Aliases) {
    let problems = comparison
        .nodes
        .iter_mut()
        .flat_map(|node| &mut node.report.problems);
    let names = comparison.logs.iter_mut().map(|log| &mut log.name);
    for name in names
        .chain(&mut comparison.recreated)
        .chain(&mut comparison.gone.waiting)
        .chain(&mut comparison.gone.lost)
        .chain(&mut comparison.gone.stale)
        .chain(&mut comparison.gone.possibly_stale)
        .chain(comparison.gone.unwritable.iter_mut().map(|(name, _)| name))
        .chain(problems.flat_map(|problem| &mut problem.logs))
    {
        // A commit log has no partition number, and the same name in every store.
        if let Some((topic, partition)) = name.rsplit_once('-') {
            *name = format!("{}-{partition}", aliases.topic_alias(topic));
        }
    }
}

fn translations(key: &str) -> Translations {
    Language::ALL
        .map(|language| (language.tag().to_owned(), language.plain(key, &facts! {})))
        .into()
}

/// Nobody should run a command that was worked out for the past.
fn summary(words: &ClusterWords<'_>, is_past: bool) -> Summary {
    let mut summary = words.summary();
    summary.is_past = is_past;
    for step in summary.steps.iter_mut().filter(|_| is_past) {
        step.commands.clear();
    }
    summary
}

/// Returns the picture with the verdict, and with the problems as the key to its pins.
fn saved_picture(
    words: &ClusterWords<'_>,
    past: Option<&Sentence>,
    options: &ReportOptions,
) -> String {
    let (comparison, language) = (words.diagnosis.comparison, words.language);
    let summary = summary(words, past.is_some());
    let incident = ClusterIncident::new(words);
    let metadata = metadata(comparison, &incident, options);
    let diagram = diagram::replicas::draw(comparison, language, WIDTH);
    let mut caption = caption(incident.title, metadata, &summary, language);
    caption.notice = past.map(Sentence::to_string).unwrap_or_default();
    svg_file(&caption.around(diagram, language))
}

fn blocks(
    words: &ClusterWords<'_>,
    past: Option<&Sentence>,
    options: &ReportOptions,
) -> Vec<Block> {
    let (comparison, language) = (words.diagnosis.comparison, words.language);
    let (summary, incident) = (summary(words, past.is_some()), ClusterIncident::new(words));
    let metadata = Block::Metadata(metadata(comparison, &incident, options));
    let mut document = Document {
        language,
        blocks: vec![Block::Title(incident.title), metadata],
    };
    document.blocks.extend(past.cloned().map(Block::Notice));
    document.paragraph(incident.opening);
    document.push(Block::Picture(diagram::replicas::draw(
        comparison, language, WIDTH,
    )));
    write_problems(&summary, &mut document);
    write_recommendation(&summary, &mut document);
    write_author_notes(options, &mut document);
    write_assumptions(assumptions_of(&summary), &mut document);
    document.push(Block::SmallPrint(
        language
            .sentence(keys::REPORT_METHOD, &facts! {})
            .then(redaction_notice(options)),
    ));
    write_appendix(comparison, &summary, &mut document);
    document.blocks
}

/// Returns the lines below the title, as in the report of one node.
pub(super) fn metadata(
    comparison: &ReplicaComparison,
    incident: &ClusterIncident,
    options: &ReportOptions,
) -> Vec<(&'static str, String)> {
    let language = options.language;
    let names: Vec<_> = comparison.nodes.iter().map(|node| &*node.name).collect();
    let reports = comparison.nodes.iter().map(|node| &node.report);
    let releases: BTreeSet<_> = reports.filter_map(|it| it.release.as_deref()).collect();
    let releases = releases.into_iter().collect::<Vec<_>>().join(", ");
    let lines = [
        (
            keys::REPORT_RELEASE,
            Some(releases).filter(|it| !it.is_empty()),
        ),
        (keys::CLUSTER_REPORT_NODES, Some(names.join(", "))),
        (
            keys::REPORT_LAST_WRITE,
            incident.last_write_ms.map(numbers::time),
        ),
        (keys::REPORT_MADE, options.made_ms.map(numbers::time)),
        (keys::REPORT_NAMES, Some(names_label(options).to_owned())),
        (
            keys::REPORT_TOOL,
            Some(format!("storescope {}", storescope_model::tool::version())),
        ),
    ];
    let known = lines.into_iter();
    known
        .filter_map(|(key, value)| Some((language.text(key), value?)))
        .collect()
}

fn write_appendix(comparison: &ReplicaComparison, summary: &Summary, document: &mut Document) {
    let language = document.language;
    let commands = summary.steps.iter().flat_map(|step| &step.commands);
    let commands: Vec<_> = commands.map(ToString::to_string).collect();
    let (titles, rows) = compare::replicas::table(comparison, language);
    if !commands.is_empty() || !rows.is_empty() {
        document.push(Block::Appendix(language.text(keys::REPORT_APPENDIX)));
    }
    if !commands.is_empty() {
        document.heading(keys::REPORT_ACTION);
        document.list(commands.iter().map(|command| monospace(command)));
    }
    if commands.iter().any(|it| it.contains(NODE_PLACEHOLDER)) {
        document.add_translated_paragraph(keys::CLUSTER_STEP_NAME_NODES, &facts! {});
    }
    if rows.is_empty() {
        return;
    }
    document.heading(keys::CLUSTER_TABLE);
    let columns = titles.into_iter().map(|title| Column {
        title,
        is_number: false,
    });
    let cells = |row: &Vec<String>| row.iter().map(|cell| Sentence::plain(cell)).collect();
    document.push(Block::Table(
        columns.collect(),
        rows.iter().take(MAX_ROWS).map(cells).collect(),
    ));
    if let n @ 1.. = rows.len().saturating_sub(MAX_ROWS) {
        document.add_translated_paragraph(keys::REPORT_MORE, &facts! { n = n });
    }
}
