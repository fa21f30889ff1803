//! Compares each headline figure across the views of the page, the terminal and the report.
//! `invariants` applies this to every store.

use crate::support::advice::bare_evidence;
use storescope_engine::Analysis;
use storescope_language::{Language, Sentence};
use storescope_model::broker::salvage::ExportSelection;
use storescope_model::contents::loss_map::LossMap;
use storescope_model::contents::loss_table::{LostTopic, LostTopics};
use storescope_model::evidence::Evidence;
use storescope_model::facts;
use storescope_model::result::losses::{Loss, LossCount};
use storescope_model::result::plan::Plan;
use storescope_model::{Facts, Outcome};
use storescope_view::report::{Format, ReportOptions, report};
use storescope_view::results::amounts::amounts;
use storescope_view::results::{consumer_offsets, losses, plans, reconcile};
use storescope_view::summary::happened::{shutdown_and_recovery, what_happened};
use storescope_view::summary::{Summary, summary};

const ENGLISH: Language = Language::English;
/// The headlines that give the number of lost user messages.
const LOSS_HEADLINES: [&str; 5] = [
    "summary.start.loses",
    "summary.unknown.loses",
    "summary.wait.discards",
    "summary.wait.loses",
    "summary.wait.missing",
];

/// Removes markup, line breaks and the spaces within numbers, and calls Kafka's records messages.
fn normalize(text: &str) -> String {
    let text = text
        .replace(['*', '`', '\\'], "")
        .replace("record", "message");
    let mut joined = String::new();
    for word in text.split_whitespace() {
        let digits = word.bytes().take_while(u8::is_ascii_digit).count();
        if digits != 3 || !joined.ends_with(|c: char| c.is_ascii_digit()) {
            joined.push(' ');
        }
        joined += word;
    }
    joined
}

/// The figures of one store, and the disagreements found so far.
struct Figures<'a> {
    analysis: &'a Analysis,
    outcome: Outcome,
    plans: &'a [Plan],
    summary: Summary,
    /// The counts of the rows of the Losses view, which every other figure must follow from.
    rows: LossCount,
    topics: Vec<LostTopic>,
    map: LossMap,
    disagreements: Vec<String>,
}

impl Figures<'_> {
    fn equal(&mut self, what: &str, left: u64, right: u64) {
        if left != right {
            self.disagreements
                .push(format!("{what}: {left}, not {right}"));
        }
    }

    fn shows(&mut self, view: &str, text: &str, expected: &Sentence) {
        let (text, expected) = (normalize(text), normalize(&expected.to_string()));
        if !text.contains(&expected) {
            self.disagreements
                .push(format!("{view} lacks{expected}:{text}"));
        }
    }

    fn shows_text(&mut self, view: &str, text: &str, key: &str, facts: &Facts) {
        assert!(ENGLISH.find(key).is_some(), "no text {key}");
        self.shows(view, text, &ENGLISH.sentence(key, facts));
    }

    /// Returns a count from the summary's table, which leaves out zeros.
    fn number(&self, key: &'static str) -> u64 {
        let mut rows = self.summary.numbers.iter();
        let row = rows.find(|(label, _)| label.to_string() == ENGLISH.text(key));
        row.map_or(0, |(_, count)| *count)
    }

    /// Returns the redeliveries as it is. The table of options has them, if there is one.
    fn redelivered(&self) -> u64 {
        let unrepaired = self.plans.iter().position(Plan::is_unrepaired);
        let row = self
            .summary
            .options
            .iter()
            .find(|row| Some(row.plan) == unrepaired);
        let counted = self.number("number.redelivered");
        assert!(
            row.is_none() || counted == 0,
            "the summary has the figure twice"
        );
        row.and_then(|row| row.redelivered).unwrap_or(counted)
    }

    fn unlisted(&self) -> u64 {
        self.number("number.hidden") + self.number("number.uncounted")
    }

    fn compare_summary(&mut self) {
        let (lost, listed) = (
            self.summary.lost,
            self.rows.permanently_lost_user_messages(),
        );
        self.equal("Summary, lost", lost, listed + self.unlisted());
        if self.unlisted() > 0 {
            self.equal("Summary, listed", self.number("number.listed"), listed);
        }
        let refetched = self.rows.refetched_user_messages();
        self.equal(
            "Summary, refetched",
            self.number("number.refetched"),
            refetched,
        );
        let headline = self.summary.headline.to_string();
        for key in LOSS_HEADLINES {
            let (lead, _) = ENGLISH.text(key).split_once('{').unwrap();
            let count = headline.strip_prefix(lead);
            let is_count = |rest: &&str| rest.starts_with(|c: char| c.is_ascii_digit());
            let mut words = count.filter(is_count).map(normalize).unwrap_or_default();
            words.retain(|c| c != '.');
            if let [count, "message" | "messages", ..] =
                words.split_whitespace().collect::<Vec<_>>()[..]
            {
                self.equal("Summary, headline", count.parse().unwrap(), lost);
            }
        }
    }

    fn compare_plans(&mut self) {
        let unrepaired = self.plans.iter().find(|plan| plan.is_unrepaired()).unwrap();
        if let Some(lost) = unrepaired.expect.user_lost() {
            self.equal("Plans, as it is", lost, self.summary.lost);
        }
        let options = self.summary.options.clone();
        for row in &options {
            let (plan, Some(lost)) = (&self.plans[row.plan], row.lost) else {
                continue;
            };
            let label = plans::result_label(plan, ENGLISH).0.to_string();
            self.shows_text("Plans", &label, "plan.result.lost", &facts! { lost = lost });
            let result = plans::describe_result(plan, &unrepaired.expect, ENGLISH)[0].to_string();
            let saved = self.summary.lost.saturating_sub(lost);
            if lost > 0 {
                let key = if saved > 0 {
                    "plan.why.saves"
                } else {
                    "plan.why.lost"
                };
                self.shows_text(
                    "Plans",
                    &result,
                    key,
                    &facts! { lost = lost, saved = saved },
                );
            }
            let best = options
                .iter()
                .find(|row| row.is_advised)
                .unwrap_or(&options[0]);
            if row.plan != best.plan && row.lost == best.lost && row.drawback.is_none() {
                self.disagreements
                    .push(format!("Options, no reason for row {}", row.plan));
            }
        }
    }

    fn compare_timeline(&mut self, happened: &str) {
        let last = self.outcome.map.at(&self.outcome.trace, u32::MAX);
        let (losses, counts) = (self.outcome.losses.unwrap_or_default(), self.outcome.counts);
        let lost = losses.permanently_lost_user_messages() + self.unlisted();
        self.equal("Timeline, lost", lost, self.summary.lost);
        self.equal(
            "Timeline, refetched",
            losses.refetched_user_messages(),
            self.number("number.refetched"),
        );
        if !self.outcome.end.is_loaded() {
            return;
        }
        for (count, key) in [
            (counts.queue_entries_cut, "happened.queue-truncated"),
            (
                self.outcome.known_rebuilt_queue_entries(),
                "happened.queue-rebuilt",
            ),
            (counts.index_entries_rebuilt, "happened.index-rebuilt"),
            (counts.index_entries_lost, "happened.index-lost"),
        ] {
            if count > 0 {
                self.shows_text("Summary", happened, key, &facts! { n = count });
            }
        }
        if let Some(offset) = amounts(&self.outcome, &last).process_offset {
            let expected = Sentence::plain(&format!("processOffset {offset}"));
            self.shows("Summary", happened, &expected);
        }
    }

    fn compare_losses_and_export(&mut self) {
        let listed = self.rows.lost_user_messages();
        let Some(count) = self.outcome.losses else {
            return self.equal("Losses, rows without a count", listed, 0);
        };
        self.equal("Losses, total", count.lost_user_messages(), listed);
        let by_topic = self.topics.iter().map(|topic| topic.lost).sum();
        self.equal("Losses, by topic", by_topic, listed);
        let by_row = self.map.rows.values().map(|row| row.user).sum();
        self.equal("diagram, by row", by_row, listed);
        if listed == 0 {
            return;
        }
        let totals = losses::describe_totals(Some(&count), &self.outcome.broker, ENGLISH);
        let totals = totals.to_string().replace("user ", "");
        self.shows(
            "Losses",
            &totals,
            &Sentence::plain(&format!("{listed} message")),
        );
        if self.unlisted() > 0 {
            let note = reconcile::describe_unlisted_losses(self.plans, ENGLISH).unwrap_or_default();
            let facts = facts! { n = self.unlisted(), total = self.summary.lost };
            self.shows_text("Losses", &note.to_string(), "reconcile.unlisted", &facts);
        }
        // An export also has the messages that an earlier startup truncated, and none from remote
        // storage.
        let is_tiered = (self.outcome.findings.iter()).any(|it| it.id == "k-tiered-storage");
        if !self.outcome.was_truncated_earlier() && !is_tiered {
            let selection = ExportSelection {
                only_lost: true,
                ..ExportSelection::default()
            };
            let export = self
                .analysis
                .export(&selection, &mut |_| {}, &mut drop)
                .unwrap();
            let intact = export.exported - export.rescued;
            self.equal("export", intact + export.destroyed, listed);
            // What a repair saves takes the place of that count.
            let pair = plans::best_repair(self.plans).zip(Plan::unrepaired(self.plans));
            let saved =
                pair.map(|(best, plain)| plans::messages_saved_by(&best.expect, &plain.expect));
            if self.summary.lost > 0 && saved.unwrap_or(0) == 0 {
                self.equal("export, intact", intact, self.number("number.intact"));
            }
        }
    }

    fn compare_consumers(&mut self) {
        let offsets = self.analysis.consumer_offsets(&mut drop).unwrap();
        let groups = consumer_offsets::totals_by_group(offsets);
        let again: u64 = groups.iter().map(|group| group.again).sum();
        let note = reconcile::describe_consumer_totals(offsets, self.plans, ENGLISH).to_string();
        let (total, lost) = (self.redelivered(), self.summary.lost);
        if total > again {
            let facts = facts! { total = total, n = total - again };
            self.shows_text("Consumers", &note, "reconcile.redelivered", &facts);
        } else if self.outcome.end.gets_ready() {
            self.equal("Consumers, redelivered", again, total);
        }
        if lost > 0 {
            self.shows_text("Consumers", &note, "reconcile.lost", &facts! { n = lost });
        }
        let unconsumed = self.number("number.unconsumed");
        if unconsumed > 0 {
            self.shows_text(
                "Consumers",
                &note,
                "reconcile.unconsumed",
                &facts! { n = unconsumed },
            );
        }
    }

    /// Compares the terminal's output or the report with the summary.
    fn compare_text(&mut self, view: &str, text: &str, happened: &Sentence) {
        if text.contains(['\u{a0}', '\u{202f}']) {
            self.disagreements
                .push(format!("{view} has a no-break space"));
        }
        let summary = self.summary.clone();
        for sentence in [&summary.headline, happened]
            .into_iter()
            .chain(summary.causes.iter().map(|cause| &cause.sentence))
        {
            self.shows(view, text, sentence);
        }
        let table = text.replace(" | ", "  ");
        let has_row = |label: &str, count: u64| {
            let cells = table
                .lines()
                .filter_map(|line| Some(line.split_once(label)?.1));
            let mut first = cells.filter_map(|cells| cells.trim().split("  ").next());
            // A report also says if the count may be higher.
            let least = |cell: &str| cell.replace("at least", "").replace("Not known", "0");
            first.any(|cell| least(cell).replace([' ', '|'], "") == count.to_string())
        };
        let options = summary.options.iter().take(2);
        let options = options.filter_map(|row| Some((row.explained_label(ENGLISH), row.lost?)));
        // The terminal leaves out the last counts if the screen is full.
        let numbers = summary.numbers.iter().cloned();
        let numbers =
            numbers.filter(|(label, _)| view == "report" || text.contains(&label.to_string()));
        for (label, count) in options.chain(numbers) {
            let label = label.to_string().replace(['\u{a0}', '\u{202f}'], " ");
            if !has_row(&label, count) {
                self.disagreements
                    .push(format!("{view} lacks {label}: {count}\n{text}"));
            }
        }
    }

    fn compare_report(&mut self, happened: &Sentence) {
        let evidence = Evidence {
            plans: Some(self.plans.to_vec()),
            lost_topics: Some(self.topics.clone()),
            ..bare_evidence(self.outcome.clone())
        };
        let options = ReportOptions {
            format: Format::Markdown,
            language: ENGLISH,
            made_ms: None,
            with_names: true,
            words: Default::default(),
            picture: None,
        };
        let report = report(evidence, &options);
        self.compare_text("report", &report, happened);
        if self.summary.lost > 0 && self.outcome.end.gets_ready() {
            let (_, impact) = report.split_once("## Impact").unwrap();
            let (impact, _) = impact.split_once("that applications sent").unwrap();
            let expected = Sentence::plain(&format!("{} message", self.summary.lost));
            self.shows("report, impact", impact, &expected);
        }
    }
}

/// Returns whether the store loses messages, or the figures that disagree.
pub fn figures_agree(screen: &str, analysis: &Analysis) -> Result<bool, String> {
    let outcome = analysis.outcome(&mut drop).unwrap();
    let Some(happened) = what_happened(&outcome, ENGLISH) else {
        return Ok(false);
    };
    let plans = analysis.plans(&mut drop).unwrap();
    let (mut rows, mut topics, mut map) = <(LossCount, LostTopics, LossMap)>::default();
    let visit = &mut |loss: Loss| {
        rows.add(&loss);
        map.add(&loss);
        if loss.is_user_message() {
            topics.add(&loss, &[]);
        }
    };
    analysis.losses(visit, &mut drop).unwrap();
    let mut figures = Figures {
        analysis,
        summary: summary(&outcome, Some(plans), &[], ENGLISH),
        outcome,
        plans,
        rows,
        topics: topics.top_by_losses(usize::MAX),
        map,
        disagreements: Vec::new(),
    };
    figures.compare_summary();
    figures.compare_plans();
    figures.compare_timeline(&happened.to_string());
    figures.compare_losses_and_export();
    figures.compare_consumers();
    let repairs = figures.summary.has_repair_command();
    let in_terminal = shutdown_and_recovery(&figures.outcome, repairs, ENGLISH).unwrap();
    figures.compare_text("terminal", screen, &in_terminal);
    figures.compare_report(&happened);
    match figures.disagreements.is_empty() {
        true => Ok(figures.summary.lost > 0),
        false => Err(figures.disagreements.join("\n")),
    }
}
