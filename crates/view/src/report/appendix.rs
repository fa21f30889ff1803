//! The report's appendix for maintainers: losses, repair plans, findings, the decisive steps with
//! source references, files and settings.

use super::document::{
    ColumnKey, Document, MAX_ROWS, count_cell, join_sentences, monospace, optional_count_cell,
};
use super::{ReportContext, consequences};
use crate::common::broker_terms::broker_specific_text_key;
use crate::common::steps;
use crate::compare::side_by_side;
use crate::layout::map_table::fate_id;
use crate::layout::selection;
use crate::{Tone, text};
use std::collections::BTreeMap;
use storescope_language::{Language, Sentence, keys, numbers};
use storescope_model::evidence::inputs;
use storescope_model::facts;
use storescope_model::replay::rule::{Phase, StepKind};
use storescope_model::replay::trace::{Mark, StoreSnapshotPoint};
use storescope_model::result::outcome::{EndKind, Fate, FileFate, SettingSource};
use storescope_model::{Fact, Finding, Severity, Step, ids};

const MAX_VERSION_ROWS: usize = 10;
/// This many findings of one kind share a row, which names the first places.
const MIN_GROUPED_FINDINGS: usize = 3;
const MAX_PLACES: usize = 5;

const MAX_INPUT_ROWS: usize = 1000;
/// The maximum number of steps listed for one recovery rule. A rule can apply to thousands of
/// queues, and a few examples are enough.
const STEPS_PER_RULE: usize = 3;

/// Adds the appendix to the document.
pub(super) fn write_appendix(report: &ReportContext<'_>, document: &mut Document) {
    consequences::write_consequences(report, document);
    write_findings(report, document);
    write_check_results(report, document);
    write_decisive_steps(report, document);
    write_byte_totals(report, document);
    write_offsets_before_and_after(report, document);
    let others = side_by_side::describe_other_releases(report.outcome, report.language);
    let others = others.into_iter().map(|other| [other]);
    document.titled_table(
        keys::REPORT_VERSIONS,
        [ColumnKey::Text(keys::REPORT_DIFFERENCE)],
        others,
        MAX_VERSION_ROWS,
    );
    if report.outcome.end.kind != EndKind::Unreadable {
        write_changed_files(report, document);
    }
    write_settings(report, document);
    if report.options.with_names {
        write_input_files(report, document);
    }
}

/// Returns the rows of the findings, the most severe first. Repeated findings share a row.
fn finding_rows(mut findings: Vec<&Finding>, language: Language) -> Vec<[Sentence; 3]> {
    findings.sort_by_key(|finding| finding.severity);
    let mut groups: Vec<Vec<&Finding>> = Vec::new();
    for finding in findings {
        let is_alike = |other: &&Finding| {
            other.severity == finding.severity && kind_of(other) == kind_of(finding)
        };
        match groups
            .iter_mut()
            .find(|group| group.first().is_some_and(is_alike))
        {
            Some(group) => group.push(finding),
            None => groups.push(vec![finding]),
        }
    }
    let rows = groups.iter().flat_map(|group| match group.len() {
        ..MIN_GROUPED_FINDINGS => group.chunks(1),
        all => group.chunks(all),
    });
    rows.filter_map(|group| finding_row(group, language))
        .collect()
}

/// Returns a finding's id, or the id of those that it counts in place of listing them.
fn kind_of(finding: &Finding) -> &str {
    let counted = finding
        .facts
        .get("kind")
        .filter(|_| finding.id == ids::NOT_LISTED);
    counted.and_then(Fact::as_text).unwrap_or(&finding.id)
}

fn occurrences(finding: &Finding) -> i64 {
    let counted = finding
        .facts
        .get("more")
        .filter(|_| finding.id == ids::NOT_LISTED);
    counted.and_then(Fact::as_number).unwrap_or(1)
}

/// Returns one row with the first finding's text, the number of the others, and the first places.
fn finding_row(group: &[&Finding], language: Language) -> Option<[Sentence; 3]> {
    let first = group
        .iter()
        .min_by_key(|finding| finding.id == ids::NOT_LISTED)?;
    let mut text = consequences::describe_finding(first, language);
    if group.len() > 1 {
        let total = group
            .iter()
            .map(|finding| occurrences(finding))
            .fold(0, i64::saturating_add);
        let facts = facts! { n = total.saturating_sub(1) };
        text = text.then(language.sentence(keys::REPORT_SIMILAR_FINDINGS, &facts));
    }
    let places = group.iter().filter_map(|finding| finding.place.as_ref());
    let mut places = places.map(|place| match (place.image, place.offset) {
        (StoreSnapshotPoint::Missing, _) | (_, 0) => monospace(place.file.as_str()),
        _ => monospace(&format!("{}:{}", place.file, place.offset)),
    });
    let listed = join_sentences(places.by_ref().take(MAX_PLACES));
    let more = places.next().map(|_| Sentence::plain("…"));
    let severity = Sentence::plain(text::severity_label(first.severity, language));
    Some([severity, text, listed.then(more.unwrap_or_default())])
}

const FINDING_COLUMNS: [ColumnKey; 3] = [
    ColumnKey::Text(keys::REPORT_SEVERITY),
    ColumnKey::Text(keys::REPORT_FINDING),
    ColumnKey::Text(keys::REPORT_PLACE),
];

fn write_findings(report: &ReportContext<'_>, document: &mut Document) {
    let all = report
        .outcome
        .findings
        .iter()
        .chain(&report.evidence.first_hour);
    let rows = finding_rows(all.collect(), report.language);
    document.titled_table(keys::REPORT_FINDINGS, FINDING_COLUMNS, rows, MAX_ROWS);
}

/// Lists every kind of error and the first warnings from the store's integrity check, except for
/// findings that the recovery already reported.
fn write_check_results(report: &ReportContext<'_>, document: &mut Document) {
    document.heading(keys::REPORT_CHECK);
    let Some(check) = &report.evidence.checked else {
        document.add_translated_paragraph(keys::REPORT_CHECK_NOT_RUN, &facts! {});
        return;
    };
    let is_already_reported = |finding: &Finding| {
        report
            .outcome
            .findings
            .iter()
            .any(|other| other.id == finding.id && other.facts == finding.facts)
    };
    let problems: Vec<&Finding> = check
        .findings
        .iter()
        .filter(|finding| finding.severity != Severity::Info && !is_already_reported(finding))
        .collect();
    let error_count = problems
        .iter()
        .filter(|finding| finding.severity == Severity::Error)
        .count();
    let facts = facts! {
        messages = check.seen.messages,
        errors = error_count,
        warnings = problems.len().saturating_sub(error_count),
    };
    document.add_translated_paragraph(
        &broker_specific_text_key(report.outcome, keys::REPORT_CHECK_FOUND, report.language),
        &facts,
    );
    // The rows are sorted with the errors first, so the limit applies only to the warnings.
    let rows = finding_rows(problems, report.language);
    document.table(FINDING_COLUMNS, rows, error_count.saturating_add(MAX_ROWS));
}

/// Lists the step that decides the verdict and the steps that lose, rebuild or limit something.
/// Only the first few steps of each rule get a row.
fn write_decisive_steps(report: &ReportContext<'_>, document: &mut Document) {
    let rows = decisive_step_rows(report);
    let columns = [
        ColumnKey::Number(keys::REPORT_STEP),
        ColumnKey::Text(keys::REPORT_STEP_DOES),
        ColumnKey::Text(keys::REPORT_SOURCE),
        ColumnKey::Text(keys::REPORT_RULE),
    ];
    document.titled_table(keys::REPORT_STEPS, columns, rows, usize::MAX);
}

/// Returns the rows of the decisive steps, in step order.
fn decisive_step_rows(report: &ReportContext<'_>) -> Vec<[Sentence; 4]> {
    let outcome = report.outcome;
    let deciding = selection::deciding_step(outcome);
    let is_decisive = |step: &&Step| {
        step.phase != Phase::Shutdown
            && (step.number == deciding || steps::tone(outcome, step) != Tone::Plain)
    };
    let mut steps_by_rule: BTreeMap<&str, Vec<&Step>> = BTreeMap::new();
    for step in outcome.trace.steps.iter().filter(is_decisive) {
        steps_by_rule.entry(&step.rule).or_default().push(step);
    }
    let mut rows = Vec::new();
    for rule_steps in steps_by_rule.values() {
        for (ordinal, step) in (1..).zip(rule_steps) {
            if ordinal <= max_examples(step) || step.number == deciding {
                let row = decisive_step_row(report, step, ordinal, rule_steps.len());
                rows.push((step.number, row));
            }
        }
    }
    rows.sort_by_key(|(number, _)| *number);
    rows.into_iter().map(|(_, row)| row).collect()
}

/// Returns how many steps of this step's rule are listed. Rebuilding queue or index entries is
/// routine, so one example is enough.
fn max_examples(step: &Step) -> usize {
    if step.kind == StepKind::Rebuild {
        1
    } else {
        STEPS_PER_RULE
    }
}

/// Returns the row of the step that is number `ordinal`, from 1, of the `total` steps of its rule.
/// The first example names a known bug, and the last one counts the steps that are left out.
fn decisive_step_row(
    report: &ReportContext<'_>,
    step: &Step,
    ordinal: usize,
    total: usize,
) -> [Sentence; 4] {
    let language = report.language;
    let mut sentences =
        vec![steps::sentence(step, language).ended(report.translate(keys::VERDICT_FULL_STOP))];
    if ordinal == 1 {
        sentences.extend(steps::describe_known_bug(
            report.outcome,
            &step.rule,
            language,
        ));
    }
    let omitted = total.saturating_sub(ordinal);
    if ordinal == max_examples(step) && omitted > 0 {
        sentences.push(language.sentence(keys::REPORT_MORE_STEPS, &facts! { n = omitted }));
    }
    let rule = report.outcome.rules.get(&step.rule);
    let source = rule.map(|rule| monospace(&rule.source));
    [
        count_cell(step.number.into()),
        join_sentences(sentences),
        source.unwrap_or_default(),
        monospace(&step.rule),
    ]
}

/// Adds the table of log bytes by what recovery does with them, without the empty parts.
fn write_byte_totals(report: &ReportContext<'_>, document: &mut Document) {
    let ledger = &report.outcome.ledger;
    let parts = [
        (keys::REPORT_LEDGER_KEPT, ledger.kept),
        (keys::REPORT_LEDGER_CUT_READABLE, ledger.cut_readable),
        (keys::REPORT_LEDGER_CUT_UNREADABLE, ledger.cut_unreadable),
        (keys::REPORT_LEDGER_BLANK, ledger.blank),
        (keys::REPORT_LEDGER_UNWRITTEN, ledger.unwritten),
        (keys::REPORT_LEDGER_UNREAD, ledger.unread),
        (keys::REPORT_LEDGER_TOTAL, ledger.total),
    ];
    let non_empty = parts.into_iter().filter(|(_, amount)| amount.bytes > 0);
    let rows = non_empty.map(|(key, amount)| {
        [
            Sentence::plain(report.translate(key)),
            count_cell(amount.bytes),
        ]
    });
    document.titled_table(
        keys::REPORT_LEDGER,
        [
            ColumnKey::Text(keys::REPORT_PART),
            ColumnKey::Number(keys::REPORT_BYTES),
        ],
        rows,
        MAX_ROWS,
    );
}

/// Lists the broker's named offsets and timestamps, such as processOffset, before and after
/// recovery. Kafka has several per partition, so for Kafka only stored values that change are
/// listed.
fn write_offsets_before_and_after(report: &ReportContext<'_>, document: &mut Document) {
    let value_cell = |mark: &Mark, value: Option<i64>| match value {
        Some(time) if mark.is_time() => Sentence::plain(&report.language.time(time)),
        Some(offset) => Sentence::plain(&numbers::offset(offset)),
        None => optional_count_cell(None),
    };
    let has_partitions = !report.outcome.partitions.is_empty();
    let mut rows = Vec::new();
    for (mark, values) in &report.outcome.marks {
        let is_changed = values.before.is_some() && values.before != values.after;
        if is_changed || !has_partitions {
            rows.push([
                monospace(&mark.0),
                value_cell(mark, values.before),
                value_cell(mark, values.after),
            ]);
        }
    }
    let columns = [
        ColumnKey::Text(keys::REPORT_NAME),
        ColumnKey::Number(keys::REPORT_BEFORE),
        ColumnKey::Number(keys::REPORT_AFTER),
    ];
    document.titled_table(keys::REPORT_MARKS, columns, rows, MAX_ROWS);
}

/// Lists the files that prevent startup or that recovery changes. Log files come before the files
/// that are derived from them.
fn write_changed_files(report: &ReportContext<'_>, document: &mut Document) {
    let mut files: Vec<&FileFate> = report
        .outcome
        .files
        .iter()
        .filter(|file| !matches!(file.fate, Fate::Kept | Fate::Ignored))
        .collect();
    files.sort_by_cached_key(|file| {
        let is_log = file.is_log_file();
        // `false` sorts first.
        (file.fate != Fate::Refused, !is_log, file.fate != Fate::Cut)
    });
    let rows = files
        .into_iter()
        .map(|file| changed_file_row(file, report.language));
    let columns = [
        ColumnKey::Text(keys::REPORT_FILE),
        ColumnKey::Number(keys::REPORT_BYTES_BEFORE),
        ColumnKey::Number(keys::REPORT_BYTES_AFTER),
        ColumnKey::Text(keys::REPORT_FATE),
    ];
    document.titled_table(keys::REPORT_FILES, columns, rows, MAX_ROWS);
}

fn changed_file_row(file: &FileFate, language: Language) -> [Sentence; 4] {
    let length_after = match file.fate {
        Fate::Cut => file.written.or(file.after),
        _ => file.after,
    };
    let fate_key = format!("fate.{}", fate_id(file.fate));
    [
        monospace(file.path.as_str()),
        optional_count_cell(file.before),
        optional_count_cell(length_after),
        language.sentence(&fate_key, &facts! {}),
    ]
}

fn write_settings(report: &ReportContext<'_>, document: &mut Document) {
    let options = &report.outcome.options;
    let rows = options.settings.iter().map(|(key, value)| {
        let from = match options.assumed.get(key) {
            None => keys::REPORT_GIVEN,
            Some(SettingSource::Files) => keys::REPORT_FROM_FILES,
            Some(SettingSource::Default) => keys::REPORT_DEFAULT,
        };
        [
            monospace(key),
            Sentence::plain(&value.to_string()),
            Sentence::plain(report.translate(from)),
        ]
    });
    let columns = [
        ColumnKey::Text(keys::REPORT_SETTING),
        ColumnKey::Text(keys::REPORT_VALUE),
        ColumnKey::Text(keys::REPORT_FROM),
    ];
    document.titled_table(keys::REPORT_SETTINGS, columns, rows, usize::MAX);
}

/// Lists the input files with their checksums, if those were computed.
fn write_input_files(report: &ReportContext<'_>, document: &mut Document) {
    let Some(inputs) = &report.evidence.inputs else {
        return;
    };
    document.heading(keys::REPORT_INPUTS);
    document.add_translated_paragraph(
        keys::REPORT_DIGEST,
        &facts! { digest = inputs::digest(inputs) },
    );
    let rows = inputs.iter().map(|input| {
        [
            monospace(input.path.as_str()),
            count_cell(input.length),
            monospace(&input.sha256),
        ]
    });
    document.table(
        [
            ColumnKey::Text(keys::REPORT_FILE),
            ColumnKey::Number(keys::REPORT_BYTES),
            ColumnKey::Text(keys::REPORT_SHA256),
        ],
        rows,
        MAX_INPUT_ROWS,
    );
}
