//! The closing report of an incident folder: what happened, what was done, what became of each
//! topic's messages, and what is still to do.

use super::document::{Block, ColumnKey, Document, count_cell, join_sentences, monospace};
use super::first_page::{metadata_lines, redaction_notice, write_author_notes};
use super::picture::{result_diagram, svg_file};
use super::{Format, Outcomes, ReportContext, ReportOptions};
use super::{html, json_members, markdown, prepare_evidence, saved_picture};
use crate::diagram::caption::Caption;
use crate::incident::{IncidentRecord, RecordedStart, TopicAccount, remaining_steps};
use crate::results::plans::changes_to_files;
use crate::summary::{DescribedStep, Diagnosed, Invocation, join_clauses};
use storescope_advice::Diagnosis;
use storescope_language::escape::escape_control_keeping_lines;
use storescope_language::{Language, Sentence, keys};
use storescope_model::evidence::Evidence;
use storescope_model::{Facts, facts};

/// Renders the report of an incident. `outcomes` are those of the store as it was.
pub fn closing_report(
    (mut outcomes, mut record): (Outcomes, IncidentRecord),
    options: &ReportOptions,
) -> String {
    if let Some(mut aliases) = prepare_evidence(&mut outcomes, &mut [], options.with_names) {
        record.redact(&mut aliases);
    }
    let context = || ReportContext {
        is_closing: true,
        ..ReportContext::new(&outcomes, options, &[])
    };
    match options.format {
        Format::Html => html::render(&blocks(&context(), &record), options),
        Format::Markdown => markdown::render(&blocks(&context(), &record), options),
        Format::Svg => picture(&context(), &record),
        Format::Json => {
            let mut members = json_members(outcomes.0, options);
            members.insert("incident".to_owned(), serde_json::json!(record));
            let json = format!("{:#}", serde_json::Value::Object(members));
            escape_control_keeping_lines(&json).into_owned()
        }
    }
}

/// Returns the steps for the store as it was, with the commands of `invocation`.
pub fn advised_steps(
    evidence: Evidence,
    invocation: &Invocation,
    language: Language,
) -> Vec<DescribedStep> {
    let mut outcomes = (evidence, None);
    prepare_evidence(&mut outcomes, &mut [], true);
    let (outcome, plans) = (&outcomes.0.outcome, outcomes.0.plans.as_deref());
    let diagnosed = Diagnosed {
        diagnosis: &Diagnosis::new(outcome, plans),
        outcome,
        plans: plans.unwrap_or_default(),
    };
    diagnosed.summary(&[], language, invocation).steps
}

fn has_unlisted(record: &IncidentRecord) -> bool {
    record.starts.iter().any(|start| start.has_unlisted_losses)
}

/// Returns the picture as a file of its own.
fn picture(report: &ReportContext<'_>, record: &IncidentRecord) -> String {
    let language = report.language;
    let all = Vec::from_iter(record.topics.values());
    let caption = Caption {
        title: language.text(keys::CLOSING_TITLE).to_owned(),
        verdict: report.incident.cause.to_string(),
        lead: join_sentences(account(&all, has_unlisted(record), language)).to_string(),
        ..Caption::default()
    };
    let diagram = result_diagram(report, None).unwrap_or_else(saved_picture::nothing);
    svg_file(&caption.around(diagram, language))
}

fn blocks(report: &ReportContext<'_>, record: &IncidentRecord) -> Vec<Block> {
    let language = report.language;
    let mut document = Document {
        language,
        blocks: Vec::new(),
    };
    document.push(Block::Title(language.text(keys::CLOSING_TITLE).to_owned()));
    document.push(Block::Metadata(metadata_lines(report)));
    let unlisted = has_unlisted(record);
    let all = Vec::from_iter(record.topics.values());
    let how = unlisted.then(|| language.sentence(keys::CLOSING_FIND_UNLISTED, &facts! {}));
    document.paragraph(account(&all, unlisted, language).chain(how));
    write_author_notes(report.options, &mut document);

    document.heading(keys::CLOSING_HAPPENED);
    document.paragraph(
        period(&all, language)
            .into_iter()
            .chain([report.incident.cause.clone()]),
    );
    document.heading(keys::CLOSING_DONE);
    let starts = record.starts.iter().enumerate();
    document.list(starts.map(|(index, start)| describe_start(report, start, index == 0)));
    document
        .blocks
        .extend(result_diagram(report, None).map(Block::Picture));

    for (name, topic) in &record.topics {
        write_topic(&mut document, name, topic, unlisted);
    }

    document.heading(keys::CLOSING_TO_DO);
    let steps = remaining_steps(&report.summary.steps, record, None, language);
    if steps.is_empty() {
        document.add_translated_paragraph(keys::CLOSING_NOTHING_TO_DO, &facts! {});
    } else {
        document.push(Block::Steps(
            steps.into_iter().map(|step| step.sentence).collect(),
        ));
    }
    let method = language.sentence(keys::CLOSING_METHOD, &facts! {});
    document.push(Block::SmallPrint(
        method.then(redaction_notice(report.options)),
    ));
    document.blocks
}

/// Says what became of the messages of `topics`, with one sentence for each fate.
fn account(
    topics: &[&TopicAccount],
    has_unlisted: bool,
    language: Language,
) -> impl Iterator<Item = Sentence> {
    let total = |count: fn(&TopicAccount) -> u64| topics.iter().copied().map(count).sum::<u64>();
    let gone = total(|it| it.gone);
    let fates = [
        (keys::CLOSING_SAVED, total(|it| it.saved)),
        (keys::CLOSING_SENT, total(|it| it.exported.sent)),
        (keys::CLOSING_PENDING, total(|it| it.exported.pending)),
        (keys::CLOSING_RECEIVED, total(|it| it.exported.received)),
        (keys::CLOSING_HELD, total(|it| it.exported.held)),
        (keys::CLOSING_GONE, gone),
        (keys::CLOSING_GONE_CONSUMED, total(|it| it.gone_consumed)),
    ];
    let stated = fates.into_iter().filter(|(_, n)| *n > 0);
    let all = stated.chain((gone == 0 && !has_unlisted).then_some((keys::CLOSING_NONE_GONE, 0)));
    let all = all.chain(has_unlisted.then_some((keys::CLOSING_UNLISTED, 0)));
    all.map(move |(key, n)| language.sentence(key, &facts! { n = n }))
}

fn period(topics: &[&TopicAccount], language: Language) -> Option<Sentence> {
    let periods = topics.iter().filter_map(|topic| topic.period);
    let (from, to) = periods.reduce(|one, other| (one.0.min(other.0), one.1.max(other.1)))?;
    let mut facts = facts! { from = from };
    facts.extend((from != to).then(|| ("to".into(), to.into())));
    let key = if topics.iter().any(|topic| topic.has_timeless) {
        keys::CLOSING_PERIOD_IN_PART
    } else {
        keys::CLOSING_PERIOD
    };
    Some(language.sentence(key, &facts))
}

/// The evidence has only the plans for the first state of the store.
fn describe_start(report: &ReportContext<'_>, start: &RecordedStart, is_first: bool) -> Sentence {
    let language = report.language;
    let key = match (&start.undo_file, start.is_verified, start.is_reverted) {
        (None, ..) => keys::CLOSING_NOT_REPAIRED,
        (_, _, true) => keys::CLOSING_REVERTED,
        (_, true, _) => keys::CLOSING_REPAIRED,
        (_, false, _) => keys::CLOSING_UNVERIFIED,
    };
    let plans = report.evidence.plans.as_deref().filter(|_| is_first);
    let plan = plans.and_then(|plans| plans.get(start.plan));
    let changes = plan.map_or_else(Vec::new, |plan| changes_to_files(plan, language));
    let mut facts: Facts = facts! { time = start.time_ms };
    if !changes.is_empty() {
        facts.extend(facts! { changes = join_clauses(changes, language) });
    }
    language.sentence(key, &facts)
}

/// Adds a section that can be handed to the topic's team by itself.
fn write_topic(document: &mut Document, name: &str, topic: &TopicAccount, has_unlisted: bool) {
    let language = document.language;
    document.push(Block::NamedHeading(match name {
        "" => language.text(keys::CLOSING_UNKNOWN_TOPIC).to_owned(),
        _ => language.plain(keys::CLOSING_TOPIC, &facts! { name = name.to_owned() }),
    }));
    let sentences = period(&[topic], language).into_iter();
    document.paragraph(sentences.chain(account(&[topic], has_unlisted, language)));
    let columns = [
        keys::CLOSING_COLUMN_SAVED,
        keys::CLOSING_COLUMN_EXPORTED,
        keys::CLOSING_COLUMN_SENT,
        keys::CLOSING_COLUMN_GONE,
    ];
    let counts = [
        topic.saved,
        topic.exported.total(),
        topic.exported.sent,
        topic.gone,
    ];
    document.table(columns.map(ColumnKey::Number), [counts.map(count_cell)], 1);
    let columns = [
        ColumnKey::Text(keys::CLOSING_COLUMN_GROUP),
        ColumnKey::Number(keys::CLOSING_COLUMN_REPEATED),
        ColumnKey::Number(keys::CLOSING_COLUMN_SKIPPED),
    ];
    let groups = topic.groups.iter();
    let rows = groups.map(|(name, it)| {
        [
            monospace(name),
            count_cell(it.repeated),
            count_cell(it.skipped),
        ]
    });
    document.table(columns, rows, usize::MAX);
}
