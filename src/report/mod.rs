//! The evidence as a document to attach to an incident: the author's words, verdict, picture, what is lost, the ways to start that were
//! tried, the groups concerned, steps, ledger, inputs with their checksums, settings.
//!
//! | file | what it does |
//! |---|---|
//! | [`aftermath`] | what is lost, what can be done, where consumers go on |
//! | [`picture`] | the timeline as SVG |
//! | [`html`], [`markdown`] | the document |
//! | [`markup`] | what both it and the picture need |
//! | [`loss_lines`] | the lost messages one by one, for those who must send them again |
//!
//! It holds offsets, counts, times and the names that every store has. Names are taken out before anything is written, not while it
//! is: what a writer does not have it cannot leak.
//!
//! Not here: where the document goes, and the clock; who asks for a report says what time it is.

pub mod aftermath;
mod html;
pub mod loss_lines;
mod markdown;
mod markup;
mod picture;
pub mod script;

use crate::evidence::Evidence;
use crate::evidence::aliases::Aliases;
use crate::evidence::inputs::Input;
use crate::facts;
use crate::language::obeyed::spelled_lines;
use crate::language::{Language, Sentence, numbers};
use crate::recovery::advice::Action;
use crate::recovery::losses::LossFate;
use crate::recovery::map::MapNow;
use crate::recovery::outcome::{Amount, Fate, Source};
use crate::recovery::rule::Phase;
use crate::recovery::trace::Mark;
use crate::recovery::{Outcome, Step};
use crate::store::StorePath;
use crate::view_model::advice;
use crate::view_model::losses;
use crate::view_model::map_table::fate_word;
use crate::view_model::verdict::{self, Verdict};
use crate::view_model::{Tone, plans, positions, side_by_side, steps};
use aftermath::{Tried, Words};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Format {
    Html,
    Markdown,
    Json,
    /// The picture alone.
    Svg,
}

impl Format {
    /// By a file's ending.
    pub fn of(name: &str) -> Option<Self> {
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

/// How a report is wanted.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Wanted {
    pub format: Format,
    pub language: Language,
    /// When it is made, in milliseconds since 1970; it says nothing about it where nobody knows.
    pub made_ms: Option<i64>,
    /// With the names that stand in the store.
    pub with_names: bool,
    pub words: Words,
    /// The picture's file, where one lies beside a Markdown text.
    pub picture: Option<String>,
}

/// The document. What was not worked out has no section in it.
pub fn report(mut evidence: Evidence, wanted: &Wanted) -> String {
    evidence.outcome.state = None;
    let found = std::mem::take(&mut evidence.findings);
    evidence.outcome.findings.splice(0..0, found);
    if let Some(inputs) = &mut evidence.inputs {
        let files = evidence.outcome.files.iter();
        let read: BTreeSet<&StorePath> = files
            .filter(|file| inputs::is_read(file))
            .map(|file| &file.path)
            .collect();
        inputs.retain(|input| read.contains(&input.path));
    }
    if !wanted.with_names {
        evidence.take_names_out(&mut Aliases::default());
    }
    evidence.outcome.advice = Some(advice::advice(&evidence.outcome, evidence.plans.as_deref()));
    match wanted.format {
        Format::Html => html::write(&Report::of(&evidence, wanted)),
        Format::Markdown => markdown::write(&Report::of(&evidence, wanted)),
        Format::Json => json(evidence, wanted),
        Format::Svg => picture::alone(&Report::of(&evidence, wanted)),
    }
}

fn json(evidence: Evidence, wanted: &Wanted) -> String {
    let mut outcome = evidence.outcome;
    crate::view_model::text::fill_sentences(&mut outcome);
    let mut whole = serde_json::json!({
        "schema": outcome.schema,
        "madeMs": wanted.made_ms,
        "withNames": wanted.with_names,
        "words": wanted.words,
        "outcome": outcome,
    });
    // What was not worked out is left out: no losses are none, and none that are known.
    let known = [
        (
            "losses",
            evidence.losses.map(|losses| serde_json::json!(losses)),
        ),
        (
            "plans",
            evidence.plans.map(|plans| serde_json::json!(plans)),
        ),
        (
            "positions",
            evidence
                .positions
                .map(|positions| serde_json::json!(positions)),
        ),
        (
            "inputs",
            evidence.inputs.map(|inputs| serde_json::json!(inputs)),
        ),
    ];
    if let Some(members) = whole.as_object_mut() {
        let known = known.into_iter();
        members.extend(known.filter_map(|(name, value)| Some((name.to_owned(), value?))));
    }
    let written = serde_json::to_string_pretty(&whole).unwrap_or_default();
    spelled_lines(&written).into_owned()
}

/// Everything a writer puts down, in words.
struct Report<'r> {
    language: Language,
    outcome: &'r Outcome,
    last: MapNow,
    verdict: Verdict,
    picture: Option<&'r str>,
    /// The author's, each with its heading.
    words: Vec<(&'static str, String)>,
    lost: Vec<[String; 5]>,
    /// What the words mean by which it is lost.
    meanings: Vec<String>,
    tried: Vec<Tried>,
    /// How the best of them is carried out, where anything is to be done.
    how: Option<Sentence>,
    concerned: Vec<(String, Vec<Sentence>)>,
    /// What it was made with and for: a line each.
    about: Vec<(&'static str, String)>,
    ledger: Vec<[String; 3]>,
    marks: Vec<[String; 3]>,
    findings: Vec<(&'static str, Sentence)>,
    /// The steps that decided, cut, wrote again or failed.
    loud: Vec<StepLine>,
    more_loud: usize,
    steps: Vec<StepLine>,
    more_steps: usize,
    files: Vec<[String; 4]>,
    more_files: usize,
    settings: Vec<[String; 3]>,
    inputs: Vec<[String; 3]>,
    more_inputs: usize,
    digest: String,
    with_names: bool,
}

struct StepLine {
    number: u32,
    tone: Tone,
    rule: String,
    sentence: Sentence,
}

/// Steps on the first page.
const LOUD: usize = 40;
/// Rows of a table; what is left over is counted. The JSON has all.
const ROWS: usize = 1000;

impl<'r> Report<'r> {
    fn of(evidence: &'r Evidence, wanted: &'r Wanted) -> Self {
        let language = wanted.language;
        let outcome = &evidence.outcome;
        let inputs = evidence.inputs.as_deref().unwrap_or_default();
        let words = wanted.words.said();
        let last = outcome.map.at(&outcome.trace, u32::MAX);
        let verdict = verdict::verdict(outcome, &last, language);
        let all_plans = evidence.plans.as_deref();
        let action = Action::of(outcome, all_plans);
        let better = all_plans
            .and_then(plans::better)
            .filter(|_| action == Action::Repair);
        // The reader has no page that lists the plans, so the steps follow the advice.
        let steps = better
            .into_iter()
            .flat_map(|plan| plans::to_do(plan, language));
        let next = steps.fold(
            advice::sentence(outcome, all_plans, language),
            Sentence::then,
        );
        let can_save = evidence.plans.as_deref().and_then(plans::saved);
        let can_save =
            can_save.map(|saved| language.sentence("report.can-save", &facts! { n = saved }));
        let how = better.is_some();
        let how = how.then(|| language.sentence("report.how", &facts! {}));
        let consumers = evidence.positions.as_ref();
        let grave = consumers.map(|found| positions::grave(found, language));
        let grave = grave.filter(|grave| !grave.is_empty());
        let label = Sentence::plain(language.text("positions.consumers"));
        let concerned: Vec<Sentence> = grave
            .map(|grave| label.then(Sentence::plain(&grave.join(" · "))))
            .into_iter()
            .collect();
        let may_start = verdict.may_start();
        let line = |step: &Step| StepLine {
            number: step.number,
            tone: steps::tone(outcome, step),
            rule: step.rule.to_string(),
            sentence: steps::sentence(step, language),
        };
        // How it would stop again is no part of its start.
        let steps = outcome.trace.steps.iter();
        let steps = steps.filter(|step| step.phase != Phase::Shutdown);
        let loud = steps.clone();
        let loud = loud.filter(|step| steps::tone(outcome, step) != Tone::Plain);
        let more_loud = loud.clone().count().saturating_sub(LOUD);
        let files = outcome.files.iter().map(|file| file_row(file, language));
        Self {
            language,
            words: words
                .map(|(key, text)| (language.text(key), text.to_owned()))
                .collect(),
            picture: wanted.picture.as_deref(),
            lost: aftermath::lost(evidence, language),
            meanings: losses::glossary(outcome.losses.as_ref(), &outcome.broker, language),
            tried: aftermath::tried(evidence, language),
            how,
            concerned: aftermath::concerned(evidence, language),
            about: about(outcome, wanted),
            ledger: ledger(outcome, language),
            marks: marks(outcome, language),
            findings: findings(outcome, language),
            loud: loud.take(LOUD).map(line).collect(),
            more_loud,
            more_steps: steps.clone().count().saturating_sub(ROWS),
            steps: steps.take(ROWS).map(line).collect(),
            files: files.take(ROWS).collect(),
            more_files: outcome.files.len().saturating_sub(ROWS),
            settings: settings(outcome, language),
            inputs: inputs.iter().take(ROWS).map(input_row).collect(),
            more_inputs: inputs.len().saturating_sub(ROWS),
            digest: inputs::digest(inputs),
            verdict: Verdict {
                tone: match advice::tone(action) {
                    Some(tone) if verdict.tone != Tone::Lost => tone,
                    None if may_start && !concerned.is_empty() => Tone::Warn,
                    _ => verdict.tone,
                },
                headline: can_save.into_iter().fold(verdict.headline, Sentence::then),
                next,
                because: concerned.into_iter().chain(verdict.because).collect(),
                ..verdict
            },
            last,
            outcome,
            with_names: wanted.with_names,
        }
    }

    fn text(&self, key: &'static str) -> &'static str {
        self.language.text(key)
    }
}

fn about(outcome: &Outcome, wanted: &Wanted) -> Vec<(&'static str, String)> {
    let text = |key| wanted.language.text(key);
    let broker = &outcome.broker;
    let mut release = format!("{} {}", broker.family, broker.release);
    if let Some(rules) = broker.stand_in() {
        let facts = facts! { release = release, rules = rules };
        release = wanted.language.plain("release.rules-of", &facts);
    }
    if broker.found != "asked" {
        let facts = facts! { release = release };
        release = wanted.language.plain("report.assumed", &facts);
    }
    let others = side_by_side::candidates(outcome, wanted.language).into_iter();
    let release = others.fold(release, |release, other| format!("{release}. {other}"));
    let mut about = vec![
        (text("report.release"), release),
        (text("report.tool"), format!("storescope {}", outcome.tool)),
    ];
    if let Some(made) = wanted.made_ms {
        about.push((text("report.made"), numbers::time(made)));
    }
    about
}

fn ledger(outcome: &Outcome, language: Language) -> Vec<[String; 3]> {
    let ledger = &outcome.ledger;
    let row = |key, amount: Amount| {
        let messages = match amount.messages {
            Some(messages) => grouped(messages),
            None => language.text("report.unknown").to_owned(),
        };
        [
            language.text(key).to_owned(),
            grouped(amount.bytes),
            messages,
        ]
    };
    let lost = outcome.losses.iter().flat_map(|losses| {
        let fates = LossFate::ALL.into_iter().filter(|fate| fate.is_loss());
        fates.map(|fate| (fate, losses.of(fate)))
    });
    let lost = lost.filter(|(_, messages)| *messages > 0);
    let lost = lost.map(|(fate, messages)| {
        let fate = losses::fate(fate, language);
        let label = language.plain("report.ledger.lost", &facts! { how = fate });
        [label, String::new(), grouped(messages)]
    });
    // Where the lost messages were counted, that is the number, and no other stands beside it.
    let cut = |key, amount: Amount| {
        let [label, bytes, messages] = row(key, amount);
        let messages = outcome.losses.map_or(messages, |_| "–".to_owned());
        [label, bytes, messages]
    };
    let ledger = [
        row("report.ledger.kept", ledger.kept),
        cut("report.ledger.cut-readable", ledger.cut_readable),
        cut("report.ledger.cut-unreadable", ledger.cut_unreadable),
        row("report.ledger.blank", ledger.blank),
        row("report.ledger.unwritten", ledger.unwritten),
        row("report.ledger.unread", ledger.unread),
        row("report.ledger.total", ledger.total),
    ];
    ledger.into_iter().chain(lost).collect()
}

fn grouped(number: u64) -> String {
    numbers::grouped(crate::decode::num::long_of(number))
}

fn marks(outcome: &Outcome, language: Language) -> Vec<[String; 3]> {
    let shown = |mark: &Mark, value: Option<i64>| match value {
        Some(time) if mark.is_time() => language.time(time),
        Some(value) => numbers::grouped(value),
        None => "–".to_owned(),
    };
    let rows = outcome.marks.iter().map(|(mark, moved)| {
        [
            mark.0.to_string(),
            shown(mark, moved.before),
            shown(mark, moved.after),
        ]
    });
    rows.collect()
}

fn findings(outcome: &Outcome, language: Language) -> Vec<(&'static str, Sentence)> {
    let mut findings: Vec<_> = outcome.findings.iter().collect();
    findings.sort_by_key(|finding| finding.severity);
    findings
        .into_iter()
        .take(ROWS)
        .map(|finding| {
            (
                crate::view_model::text::severity(finding.severity, language),
                language.finding(finding),
            )
        })
        .collect()
}

fn file_row(file: &crate::recovery::outcome::FileFate, language: Language) -> [String; 4] {
    let length = |length: Option<u64>| length.map_or_else(|| "–".to_owned(), grouped);
    let fate = format!("fate.{}", fate_word(file.fate));
    let after = match (file.fate, file.written) {
        (Fate::Cut, Some(written)) => grouped(written),
        _ => length(file.after),
    };
    [
        file.path.to_string(),
        length(file.before),
        after,
        language.find(&fate).unwrap_or_default().to_owned(),
    ]
}

fn settings(outcome: &Outcome, language: Language) -> Vec<[String; 3]> {
    let options = &outcome.options;
    let rows = options.settings.iter().map(|(key, value)| {
        let from = match options.assumed.get(key) {
            None => language.text("report.given"),
            Some(Source::Files) => language.text("report.from-files"),
            Some(Source::Default) => language.text("report.default"),
        };
        [key.clone(), value.to_string(), from.to_owned()]
    });
    rows.collect()
}

fn input_row(input: &Input) -> [String; 3] {
    [
        input.path.to_string(),
        grouped(input.length),
        input.sha256.clone(),
    ]
}

// Aliases for the former paths of moved items; see docs/upgrading.md.
pub use crate::evidence::inputs;
