//! The report's appendix for maintainers: losses, repair plans, findings, the decisive steps with
//! source references, files and settings.

use super::document::{
    Block, Document, MAX_ROWS, count_cell, join_sentences, monospace, optional_count_cell,
};
use super::{ReportContext, consequences};
use crate::evidence::inputs;
use crate::facts;
use crate::language::{Language, Sentence, numbers};
use crate::recovery::replay::rule::{Phase, StepKind};
use crate::recovery::replay::trace::{Mark, StoreSnapshotPoint};
use crate::recovery::result::outcome::{Fate, FileFate, SettingSource};
use crate::recovery::{Finding, Severity, Step};
use crate::view_model::common::broker_terms::broker_specific_text_key;
use crate::view_model::common::steps;
use crate::view_model::compare::side_by_side;
use crate::view_model::layout::map_table::fate_id;
use crate::view_model::layout::selection;
use crate::view_model::{Tone, text};
use std::collections::BTreeMap;

const MAX_INPUT_ROWS: usize = 1000;
/// The maximum number of steps listed for one recovery rule. A rule can apply to thousands of
/// queues, and a few examples are enough.
const STEPS_PER_RULE: usize = 3;

/// Adds the appendix to the document.
pub(super) fn write_appendix(report: &ReportContext<'_>, document: &mut Document) {
    document.push(Block::Appendix(report.translate("report.appendix")));
    consequences::write_consequences(report, document);
    write_findings(report, document);
    write_check_results(report, document);
    write_decisive_steps(report, document);
    write_byte_totals(report, document);
    write_offsets_before_and_after(report, document);
    let others = side_by_side::describe_other_releases(report.outcome, report.language);
    let others = others.into_iter().map(|other| [other]);
    document.titled_table("report.versions", ["report.difference"], others, 10);
    write_changed_files(report, document);
    write_settings(report, document);
    if report.options.with_names {
        write_input_files(report, document);
    }
}

fn finding_rows(
    mut findings: Vec<&Finding>,
    language: Language,
) -> impl Iterator<Item = [Sentence; 3]> {
    findings.sort_by_key(|finding| finding.severity);
    findings.into_iter().map(move |finding| {
        let place = finding
            .place
            .as_ref()
            .map(|place| match (place.image, place.offset) {
                (StoreSnapshotPoint::Missing, _) | (_, 0) => monospace(place.file.as_str()),
                _ => monospace(&format!("{}:{}", place.file, place.offset)),
            });
        let severity = Sentence::plain(text::severity_label(finding.severity, language));
        [
            severity,
            language.finding(finding),
            place.unwrap_or_default(),
        ]
    })
}

const FINDING_COLUMNS: [&str; 3] = ["report.severity", "report.finding", "report.place"];

fn write_findings(report: &ReportContext<'_>, document: &mut Document) {
    let all = report
        .outcome
        .findings
        .iter()
        .chain(&report.evidence.first_hour);
    let rows = finding_rows(all.collect(), report.language);
    document.titled_table("report.findings", FINDING_COLUMNS, rows, MAX_ROWS);
}

/// Lists every error and the first warnings from the store's integrity check, except for findings
/// that the recovery already reported.
fn write_check_results(report: &ReportContext<'_>, document: &mut Document) {
    document.heading("report.check");
    let Some(checked) = &report.evidence.checked else {
        return document.add_translated_paragraph("report.check.not-run", &facts! {});
    };
    let is_listed = |finding: &Finding| {
        let mut listed = report.outcome.findings.iter();
        listed.any(|other| other.id == finding.id && other.facts == finding.facts)
    };
    let all = checked.findings.iter();
    let serious: Vec<&Finding> = all
        .filter(|finding| finding.severity < Severity::Info && !is_listed(finding))
        .collect();
    let errors = serious
        .iter()
        .filter(|finding| finding.severity == Severity::Error)
        .count();
    let facts = facts! {
        messages = checked.seen.messages, errors = errors, warnings = serious.len().saturating_sub(errors),
    };
    document.add_translated_paragraph(
        &broker_specific_text_key(report.outcome, "report.check.found", report.language),
        &facts,
    );
    let rows = finding_rows(serious, report.language);
    document.table(FINDING_COLUMNS, rows, errors.saturating_add(MAX_ROWS));
}

fn write_decisive_steps(report: &ReportContext<'_>, document: &mut Document) {
    let outcome = report.outcome;
    let language = report.language;
    let deciding = selection::deciding_step(outcome);
    let is_decisive = |step: &&Step| {
        step.phase != Phase::Shutdown
            && (step.number == deciding || steps::tone(outcome, step) != Tone::Plain)
    };
    let decisive = outcome.trace.steps.iter().filter(is_decisive);
    // Rebuilding queue or index entries is routine, so one example step is enough.
    let limit_for = |step: &Step| {
        if step.kind == StepKind::Rebuild {
            1
        } else {
            STEPS_PER_RULE
        }
    };
    let mut totals: BTreeMap<&str, usize> = BTreeMap::new();
    let mut shown = Vec::new();
    for step in decisive {
        let total = totals.entry(&step.rule).or_default();
        *total = total.saturating_add(1);
        if *total <= limit_for(step) || step.number == deciding {
            shown.push((step, *total));
        }
    }
    let rows = shown.into_iter().map(|(step, nth)| {
        let more = totals
            .get(&*step.rule)
            .map_or(0, |total| total.saturating_sub(nth));
        let more = (nth == limit_for(step) && more > 0)
            .then(|| language.sentence("report.more-steps", &facts! { n = more }));
        let does = steps::sentence(step, language).ended(report.translate("verdict.full-stop"));
        let fault = steps::describe_known_bug(outcome, &step.rule, language).filter(|_| nth == 1);
        let source = outcome
            .rules
            .get(&step.rule)
            .map(|rule| monospace(&rule.source));
        [
            count_cell(step.number.into()),
            join_sentences([does].into_iter().chain(fault).chain(more)),
            source.unwrap_or_default(),
            monospace(&step.rule),
        ]
    });
    let columns = [
        "#report.step",
        "report.step-does",
        "report.source",
        "report.rule",
    ];
    document.titled_table("report.steps", columns, rows, usize::MAX);
}

/// Adds the table of log bytes by what recovery does with them, without the empty parts.
fn write_byte_totals(report: &ReportContext<'_>, document: &mut Document) {
    let ledger = &report.outcome.ledger;
    let parts = [
        ("report.ledger.kept", ledger.kept),
        ("report.ledger.cut-readable", ledger.cut_readable),
        ("report.ledger.cut-unreadable", ledger.cut_unreadable),
        ("report.ledger.blank", ledger.blank),
        ("report.ledger.unwritten", ledger.unwritten),
        ("report.ledger.unread", ledger.unread),
        ("report.ledger.total", ledger.total),
    ];
    let present = parts.into_iter().filter(|(_, amount)| amount.bytes > 0);
    let rows = present.map(|(key, amount)| {
        [
            Sentence::plain(report.translate(key)),
            count_cell(amount.bytes),
        ]
    });
    document.titled_table(
        "report.ledger",
        ["report.part", "#report.bytes"],
        rows,
        MAX_ROWS,
    );
}

/// Lists the broker's named offsets and timestamps, such as processOffset, before and after
/// recovery. Kafka has several per partition, so for Kafka only those that change are listed.
fn write_offsets_before_and_after(report: &ReportContext<'_>, document: &mut Document) {
    let outcome = report.outcome;
    let shown = |mark: &Mark, value: Option<i64>| match value {
        Some(time) if mark.is_time() => Sentence::plain(&report.language.time(time)),
        Some(value) => Sentence::plain(&numbers::offset(value)),
        None => optional_count_cell(None),
    };
    let moves = |before: Option<i64>, after| before.is_some() && before != after;
    let marks = outcome.marks.iter();
    let marks = marks
        .filter(|(_, moved)| outcome.partitions.is_empty() || moves(moved.before, moved.after));
    let rows = marks.map(|(mark, moved)| {
        [
            monospace(&mark.0),
            shown(mark, moved.before),
            shown(mark, moved.after),
        ]
    });
    document.titled_table(
        "report.marks",
        ["report.name", "#report.before", "#report.after"],
        rows,
        MAX_ROWS,
    );
}

/// Lists the files that prevent startup or that recovery changes. Log files come before the files
/// that are derived from them.
fn write_changed_files(report: &ReportContext<'_>, document: &mut Document) {
    let files = report.outcome.files.iter();
    let mut files: Vec<&FileFate> = files
        .filter(|file| !matches!(file.fate, Fate::Kept | Fate::Ignored))
        .collect();
    files.sort_by_key(|file| {
        let is_log = ["commitLog", "segment"].contains(&file.role.as_str());
        (file.fate != Fate::Refused, !is_log, file.fate != Fate::Cut)
    });
    let rows = files.into_iter().map(|file| {
        let after = match file.fate {
            Fate::Cut => file.written.or(file.after),
            _ => file.after,
        };
        let fate = format!("fate.{}", fate_id(file.fate));
        let fate = report.language.sentence(&fate, &facts! {});
        [
            monospace(file.path.as_str()),
            optional_count_cell(file.before),
            optional_count_cell(after),
            fate,
        ]
    });
    let columns = [
        "report.file",
        "#report.bytes-before",
        "#report.bytes-after",
        "report.fate",
    ];
    document.titled_table("report.files", columns, rows, MAX_ROWS);
}

fn write_settings(report: &ReportContext<'_>, document: &mut Document) {
    let options = &report.outcome.options;
    let rows = options.settings.iter().map(|(key, value)| {
        let from = match options.assumed.get(key) {
            None => "report.given",
            Some(SettingSource::Files) => "report.from-files",
            Some(SettingSource::Default) => "report.default",
        };
        [
            monospace(key),
            Sentence::plain(&value.to_string()),
            Sentence::plain(report.translate(from)),
        ]
    });
    let columns = ["report.setting", "report.value", "report.from"];
    document.titled_table("report.settings", columns, rows, usize::MAX);
}

fn write_input_files(report: &ReportContext<'_>, document: &mut Document) {
    let Some(inputs) = &report.evidence.inputs else {
        return;
    };
    document.heading("report.inputs");
    document.add_translated_paragraph("report.digest", &facts! { digest = inputs::digest(inputs) });
    let rows = inputs.iter();
    let rows = rows.map(|input| {
        [
            monospace(input.path.as_str()),
            count_cell(input.length),
            monospace(&input.sha256),
        ]
    });
    document.table(
        ["report.file", "#report.bytes", "report.sha256"],
        rows,
        MAX_INPUT_ROWS,
    );
}
