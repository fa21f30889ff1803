//! The closing report of an incident folder: what happened, what was done, what became of each
//! topic's messages, and what is still to do.

use super::document::{Block, ColumnKey, Document, count_cell, join_sentences, monospace};
use super::first_page::{metadata_lines, redaction_notice, write_author_notes};
use super::picture::{WIDTH, result_diagram, svg_file};
use super::{Format, Outcomes, ReportContext, ReportOptions};
use super::{cluster, html, json_members, markdown, prepare_evidence, saved_picture};
use crate::cluster::advice::with_words;
use crate::cluster::incident::ClusterIncident;
use crate::cluster::words::ClusterWords;
use crate::diagram::caption::Caption;
use crate::diagram::{self, Diagram};
use crate::incident::{IncidentRecord, RecordedStart, TopicAccount, remaining_steps};
use crate::results::plans::changes_to_files;
use crate::summary::{DescribedStep, Diagnosed, Invocation, join_clauses};
use storescope_advice::Diagnosis;
use storescope_language::escape::escape_control_keeping_lines;
use storescope_language::{Language, Sentence, keys};
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::evidence::Evidence;
use storescope_model::evidence::aliases::Aliases;
use storescope_model::result::plan::Plan;
use storescope_model::{Facts, facts};

/// The store or the nodes of an incident, before the repair and after it.
#[derive(Clone)]
pub enum IncidentSubject {
    Store(Box<Outcomes>),
    Cluster {
        before: Box<ReplicaComparison>,
        /// It is `None` until the repair is verified.
        after: Option<Box<ReplicaComparison>>,
    },
}

impl ReportOptions {
    /// Returns the options of the report that is saved in an incident folder.
    pub fn for_incident_folder(language: Language, made_ms: Option<i64>) -> Self {
        Self {
            format: Format::Html,
            language,
            made_ms,
            with_names: false,
            words: Default::default(),
            picture: None,
        }
    }
}

/// The parts of the report that differ between one store and a cluster.
struct Story {
    metadata: Vec<(&'static str, String)>,
    cause: Sentence,
    /// One sentence for each of the record's starts.
    done: Vec<Sentence>,
    picture: Option<Diagram>,
    /// The advice, of which the record says what remains.
    steps: Vec<DescribedStep>,
    /// The messages that the repairs have saved.
    saved: u64,
    json: serde_json::Map<String, serde_json::Value>,
}

/// Renders the report of an incident.
pub fn closing_report(
    (subject, mut record): (IncidentSubject, IncidentRecord),
    options: &ReportOptions,
) -> String {
    let mut story = match subject {
        IncidentSubject::Store(outcomes) => Story::of_store(*outcomes, &mut record, options),
        IncidentSubject::Cluster { before, after } => {
            Story::of_cluster(*before, after.map(|it| *it), &mut record, options)
        }
    };
    match options.format {
        Format::Html => html::render(&blocks(story, &record, options), options),
        Format::Markdown => markdown::render(&blocks(story, &record, options), options),
        Format::Svg => picture(story, &record, options.language),
        Format::Json => {
            story
                .json
                .insert("incident".to_owned(), serde_json::json!(record));
            let json = format!("{:#}", serde_json::Value::Object(story.json));
            escape_control_keeping_lines(&json).into_owned()
        }
    }
}

impl Story {
    /// Also redacts `record`, unless the report has names.
    fn of_store(
        mut outcomes: Outcomes,
        record: &mut IncidentRecord,
        options: &ReportOptions,
    ) -> Self {
        if let Some(mut aliases) = prepare_evidence(&mut outcomes, &mut [], options.with_names) {
            record.redact(&mut aliases);
        }
        let report = ReportContext {
            is_closing: true,
            ..ReportContext::new(&outcomes, options, &[])
        };
        // The evidence has only the plans for the first state of the store.
        let plans = report.evidence.plans.as_deref().unwrap_or_default();
        let plans = std::iter::once(plans).chain(std::iter::repeat(&[][..]));
        let starts = record.starts.iter().zip(plans);
        let describe = |(start, plans): (&RecordedStart, &[Plan])| {
            describe_start(start, plans.get(start.plan), options.language)
        };
        Self {
            metadata: metadata_lines(&report),
            cause: report.incident.cause.clone(),
            done: starts.map(describe).collect(),
            picture: result_diagram(&report, None),
            steps: report.summary.steps.clone(),
            saved: record.total(|topic| topic.saved),
            json: match options.format {
                Format::Json => json_members(outcomes.0.clone(), options),
                _ => serde_json::Map::new(),
            },
        }
    }

    fn of_cluster(
        mut before: ReplicaComparison,
        mut after: Option<ReplicaComparison>,
        record: &mut IncidentRecord,
        options: &ReportOptions,
    ) -> Self {
        let language = options.language;
        if !options.with_names {
            let aliases = &mut Aliases::default();
            for comparison in std::iter::once(&mut before).chain(&mut after) {
                cluster::redact_comparison(comparison, aliases);
            }
            record.redact(aliases);
        }
        let is_applied = record
            .starts
            .last()
            .is_some_and(|it| it.is_verified && !it.is_reverted);
        let steps_after = |words: &ClusterWords<'_>| {
            ClusterWords {
                is_repaired: true,
                ..*words
            }
            .steps()
        };
        let steps = after
            .filter(|_| is_applied)
            .map(|after| with_words(&after, language, steps_after));
        let (incident, (saved, _)) = with_words(&before, language, |words| {
            (
                ClusterIncident::new(words),
                words.diagnosis.saved_and_exported(),
            )
        });
        let starts = record.starts.iter();
        Self {
            metadata: cluster::metadata(&before, &incident, options),
            cause: incident.opening.into_iter().next().unwrap_or_default(),
            done: starts
                .map(|start| describe_start(start, None, language))
                .collect(),
            picture: Some(diagram::replicas::draw(&before, language, WIDTH)),
            steps: steps.unwrap_or_default(),
            saved: if is_applied { saved } else { 0 },
            json: [("replicas".to_owned(), crate::cluster::advice::json(&before))]
                .into_iter()
                .collect(),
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

/// Returns the picture as a file of its own.
fn picture(story: Story, record: &IncidentRecord, language: Language) -> String {
    let all = Vec::from_iter(record.topics.values());
    let lead = account(&all, story.saved, record.has_unlisted_losses(), language);
    let caption = Caption {
        title: language.text(keys::CLOSING_TITLE).to_owned(),
        verdict: story.cause.to_string(),
        lead: join_sentences(lead).to_string(),
        ..Caption::default()
    };
    let diagram = story.picture.unwrap_or_else(saved_picture::nothing);
    svg_file(&caption.around(diagram, language))
}

fn blocks(story: Story, record: &IncidentRecord, options: &ReportOptions) -> Vec<Block> {
    let language = options.language;
    let mut document = Document {
        language,
        blocks: Vec::new(),
    };
    document.push(Block::Title(language.text(keys::CLOSING_TITLE).to_owned()));
    document.push(Block::Metadata(story.metadata));
    let unlisted = record.has_unlisted_losses();
    let all = Vec::from_iter(record.topics.values());
    let how = unlisted.then(|| language.sentence(keys::CLOSING_FIND_UNLISTED, &facts! {}));
    document.paragraph(account(&all, story.saved, unlisted, language).chain(how));
    write_author_notes(options, &mut document);

    document.heading(keys::CLOSING_HAPPENED);
    document.paragraph(period(&all, language).into_iter().chain([story.cause]));
    document.heading(keys::CLOSING_DONE);
    let sent = Some(record.total(|topic| topic.exported.sent)).filter(|n| *n > 0);
    let sent = sent.map(|n| language.sentence(keys::CLOSING_SENT, &facts! { n = n }));
    document.list(story.done.into_iter().chain(sent).collect::<Vec<_>>());
    document.blocks.extend(story.picture.map(Block::Picture));

    for (name, topic) in &record.topics {
        write_topic(&mut document, name, topic, record);
    }

    document.heading(keys::CLOSING_TO_DO);
    let steps = remaining_steps(&story.steps, record, None, language);
    if steps.is_empty() {
        document.add_translated_paragraph(keys::CLOSING_NOTHING_TO_DO, &facts! {});
    } else {
        let with_commands = |step: DescribedStep| {
            let commands = step.commands.iter().filter(|it| it.subcommand.is_none());
            let commands = commands.map(|command| monospace(&command.to_string()));
            commands.fold(step.sentence, Sentence::then)
        };
        document.push(Block::Steps(steps.into_iter().map(with_commands).collect()));
    }
    let method = language.sentence(keys::CLOSING_METHOD, &facts! {});
    document.push(Block::SmallPrint(method.then(redaction_notice(options))));
    document.blocks
}

/// Says what became of the messages of `topics`, with one sentence for each fate.
fn account(
    topics: &[&TopicAccount],
    saved: u64,
    has_unlisted: bool,
    language: Language,
) -> impl Iterator<Item = Sentence> {
    let total = |count: fn(&TopicAccount) -> u64| topics.iter().copied().map(count).sum::<u64>();
    let gone = total(|it| it.gone);
    let fates = [
        (keys::CLOSING_SAVED, saved),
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

fn describe_start(start: &RecordedStart, plan: Option<&Plan>, language: Language) -> Sentence {
    let key = match start {
        _ if !start.changes_files() => keys::CLOSING_NOT_REPAIRED,
        _ if start.is_scripted => keys::CLOSING_SCRIPTED,
        _ if start.is_reverted => keys::CLOSING_REVERTED,
        _ if !start.is_verified => keys::CLOSING_UNVERIFIED,
        _ if start.undo_folder.is_some() => keys::CLOSING_NODES_REPAIRED,
        _ => keys::CLOSING_REPAIRED,
    };
    let changes = plan.map_or_else(Vec::new, |plan| changes_to_files(plan, language));
    let mut facts: Facts = facts! { time = start.time_ms };
    if !changes.is_empty() {
        facts.extend(facts! { changes = join_clauses(changes, language) });
    }
    language.sentence(key, &facts)
}

/// Adds a section that can be handed to the topic's team by itself.
fn write_topic(document: &mut Document, name: &str, topic: &TopicAccount, record: &IncidentRecord) {
    let language = document.language;
    document.push(Block::NamedHeading(match name {
        "" => language.text(keys::CLOSING_UNKNOWN_TOPIC).to_owned(),
        _ => language.plain(keys::CLOSING_TOPIC, &facts! { name = name.to_owned() }),
    }));
    if name.is_empty() {
        document.add_translated_paragraph(keys::CLOSING_UNKNOWN_TOPIC_MEANING, &facts! {});
    }
    let sentences = period(&[topic], language).into_iter();
    document.paragraph(sentences.chain(account(
        &[topic],
        topic.saved,
        record.has_unlisted_losses(),
        language,
    )));
    let columns = [
        keys::CLOSING_COLUMN_SAVED,
        keys::CLOSING_COLUMN_EXPORTED,
        keys::CLOSING_COLUMN_RECEIVED,
        keys::CLOSING_COLUMN_SENT,
        keys::CLOSING_COLUMN_GONE,
    ];
    let counts = [
        topic.saved,
        topic.exported.total(),
        topic.exported.received,
        topic.exported.sent,
        topic.gone,
    ];
    let (columns, counts) = (columns.map(ColumnKey::Number), counts.map(count_cell));
    if record.is_of_cluster {
        // A comparison of nodes counts the saved messages by log, and not by topic.
        let ([_, columns @ ..], [_, counts @ ..]) = (columns, counts);
        document.table(columns, [counts], 1);
    } else {
        document.table(columns, [counts], 1);
    }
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
