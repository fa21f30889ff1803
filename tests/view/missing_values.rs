//! No text prints a missing value as if it were data. `invariants` applies the rule to the stores
//! in `incidents/`, and this file to those in `all_clear/`.

use crate::advice::invariants::analyse;
use crate::support::scratch::{Scratch, cases};
use rayon::prelude::*;
use std::collections::BTreeSet;
use storescope_engine::Analysis;
use storescope_language::{Language, Sentence, keys};
use storescope_model::evidence::Evidence;
use storescope_model::facts;
use storescope_model::result::outcome::{AffectedMessageCount, ComparedVerdictField};
use storescope_view::browse::inventory::{Inventory, KindState};
use storescope_view::compare::side_by_side::describe_main_difference;
use storescope_view::report::{self, Format, ReportOptions};
use storescope_view::results::{consumer_offsets, losses, reconcile};
use storescope_view::summary::summary;
use storescope_view::text;

const SEVERAL_DAMAGES: &str = "advice/all_clear/rocketmq-several-damages";

/// Returns the sign of a missing value that a line has, if any.
pub fn missing_value(line: &str) -> Option<&'static str> {
    const SIGNS: [&str; 12] = [
        "1970-01-01",
        "1969-12-31",
        "an unknown time",
        "时间未知）",
        "offset -1",
        "offset `-1",
        "偏移量 -1",
        " `` ",
        " ()",
        "（）",
        "[[",
        "Some(",
    ];
    let has_empty_slot = line.split('{').skip(1).any(|rest| {
        let name = rest.split_once('}').map_or("", |(name, _)| name);
        !name.is_empty() && name.chars().all(|letter| letter.is_ascii_alphabetic())
    });
    let lacks_topic = line.split([' ', '`']).any(|word| {
        word.strip_prefix('/')
            .is_some_and(|queue| queue.parse::<u32>().is_ok())
    });
    let sign = SIGNS.into_iter().find(|sign| line.contains(sign));
    sign.or(has_empty_slot.then_some("an empty slot"))
        .or(lacks_topic.then_some("a queue without a topic"))
}

/// Collects the answers that the analysis already has, which `Analysis::evidence` would work out
/// again for a wider scope.
fn evidence(analysis: &Analysis) -> Evidence {
    let mut lost = Vec::new();
    analysis
        .losses(&mut |loss| lost.push(loss), &mut drop)
        .unwrap();
    let outcome = analysis.outcome(&mut drop).unwrap();
    let is_ready = outcome.end.gets_ready();
    Evidence {
        asked: analysis.options().clone(),
        findings: Vec::new(),
        plans: Some(analysis.plans(&mut drop).unwrap().to_vec()),
        checked: Some(analysis.check(&mut drop).unwrap()),
        positions: is_ready.then(|| analysis.consumer_offsets(&mut drop).unwrap().clone()),
        inputs: None,
        first_hour: Vec::new(),
        damage: Vec::new(),
        times: Vec::new(),
        lost_topics: None,
        losses: Some(lost),
        outcome,
    }
}

fn markdown(evidence: &Evidence, language: Language) -> String {
    let options = ReportOptions {
        format: Format::Markdown,
        language,
        made_ms: None,
        with_names: true,
        words: Default::default(),
        picture: None,
    };
    report::report(evidence.clone(), &options)
}

/// Returns the report, which has the summary and the plans, and every warning, finding, step, loss
/// and consumer group.
fn all_lines(evidence: &Evidence, language: Language) -> Vec<String> {
    let (outcome, plans) = (&evidence.outcome, evidence.plans.as_deref());
    let mut lines = text::detail_lines(outcome, language);
    lines.extend(markdown(evidence, language).lines().map(str::to_owned));
    lines.extend(text::check_lines(
        evidence.checked.as_ref().unwrap(),
        language,
    ));
    lines.extend(
        evidence
            .losses
            .iter()
            .flatten()
            .map(losses::line_formatter(language)),
    );
    let mut sentences = Vec::new();
    for warning in summary(outcome, plans, &[], language).warnings {
        sentences.extend([warning.short, language.finding(&warning.finding)]);
    }
    for step in &outcome.trace.steps {
        let explain = |part| language.sentence(&format!("rule.{}.{part}", step.rule), &step.facts);
        sentences.extend(["when", "then"].map(explain));
    }
    if let Some(offsets) = &evidence.positions {
        lines.extend(consumer_offsets::lines(offsets, language));
        sentences.push(reconcile::describe_consumer_totals(
            offsets,
            plans.unwrap(),
            language,
        ));
    }
    lines.extend(sentences.iter().map(Sentence::to_string));
    lines
}

/// Returns the first lines with a missing value as the error.
pub fn no_text_has_a_missing_value(analysis: &Analysis) -> Result<bool, String> {
    let evidence = evidence(analysis);
    let lines = Language::ALL
        .into_iter()
        .flat_map(|language| all_lines(&evidence, language));
    let found = lines.filter_map(|line| Some(format!("{}: {line}", missing_value(&line)?)));
    let found = Vec::from_iter(BTreeSet::from_iter(found).into_iter().take(4));
    if found.is_empty() {
        Ok(true)
    } else {
        Err(found.join("\n"))
    }
}

#[test]
fn no_text_about_a_contradictory_store_has_a_missing_value() {
    let archives = std::fs::read_dir(cases().join("advice/all_clear")).unwrap();
    let names: Vec<String> = archives
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .filter_map(|name| Some(format!("advice/all_clear/{}", name.split_once(".tar.")?.0)))
        .collect();
    assert!(names.iter().any(|name| name == SEVERAL_DAMAGES));
    let judge = |name: &String| {
        let store = Scratch::unpack(name);
        let analysis = analyse(&store);
        let found = no_text_has_a_missing_value(&analysis)
            .and(crate::view::tracks::diagrams_agree(&analysis))
            .err()?;
        Some(format!("{name}: {found}"))
    };
    let found: Vec<String> = names.par_iter().filter_map(judge).collect();
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn an_unset_time_is_left_out_or_detected() {
    for language in Language::ALL {
        let retention =
            |until: i64| language.plain(keys::HEADLINE_CLEAN_UP_OLD, &facts! { until = until });
        assert!(retention(1_772_460_131_902).contains("2026-03-02"));
        assert_eq!(missing_value(&retention(0)), None);
        let span = language.plain(keys::REPORT_STORED_AT, &facts! { from = 0i64 });
        assert!(missing_value(&span).is_some(), "{span}");
    }
    for line in ["/5 #233", "at {offset}", "1970-01-01 00:00:00.000 UTC"] {
        assert!(missing_value(line).is_some(), "{line}");
    }
}

#[test]
fn counts_name_their_plan_and_repeated_findings_share_a_row() {
    let store = Scratch::unpack(SEVERAL_DAMAGES);
    let evidence = evidence(&analyse(&store));
    let english = Language::English;
    let report = markdown(&evidence, english);
    for count in [
        "| 10 duplicates | 24 duplicates |",
        "| at least 360 lost | at least 9 lost |",
    ] {
        assert!(report.contains(count), "{report}");
    }

    let offsets = evidence.positions.as_ref().unwrap();
    let groups = consumer_offsets::totals_by_group(offsets);
    let past_the_end = groups
        .iter()
        .find(|totals| totals.group == "g_push")
        .unwrap();
    let [_, skipped, _] = past_the_end.cells(offsets, english);
    assert_eq!(skipped, english.text(keys::POSITIONS_SKIPS_NEW));

    let findings = evidence.checked.iter().flat_map(|check| &check.findings);
    let others = findings
        .filter(|finding| finding.id == "unit-orphan")
        .count()
        - 1;
    let is_orphan =
        |row: &&str| row.contains("where no message begins") && row.contains("consumequeue/");
    let rows = Vec::from_iter(report.lines().filter(is_orphan));
    assert!(
        rows.len() == 1 && rows[0].contains(&format!("occurs {others}")),
        "{rows:?}"
    );
}

#[test]
fn a_version_is_described_by_its_worst_difference() {
    let hazard = |id: &str| ComparedVerdictField::Hazard {
        hazard: id.to_owned(),
        left: None,
        right: Some(AffectedMessageCount::default()),
    };
    let differences = [
        "hazard-index-lost",
        "hazard-timer-lost",
        "hazard-timer-twice",
    ]
    .map(hazard);
    let text = describe_main_difference(&differences, Language::English).unwrap();
    let worst = Language::English.plain(keys::CHIP_HAZARD_TIMER_LOST, &facts! {});
    assert!(text.contains(&worst), "{text}");
}

fn loose_files(folder: &str) -> Scratch {
    let mut files = Scratch::unpack("advice/all_clear/loose-files");
    files.store.push(folder);
    files
}

#[test]
fn loose_files_say_how_many_queues_they_cover() {
    let files = loose_files("five");
    let evidence = evidence(&analyse(&files));
    let state = KindState::Partial {
        provided: 1,
        total: 48,
    };
    assert_eq!(Inventory::of(&evidence.outcome).kinds[1].state, state);
    assert_eq!(evidence.outcome.counts.queue_entries_rebuilt, 402);
    assert_eq!(evidence.outcome.known_rebuilt_queue_entries(), 0);
    let report = markdown(&evidence, Language::English);
    assert!(
        report.contains("1 of 48") && !report.contains("rebuild 402"),
        "{report}"
    );
}

#[test]
fn a_preallocated_log_file_is_empty_and_not_missing() {
    let files = loose_files("five-zero");
    let outcome = analyse(&files).outcome(&mut drop).unwrap();
    let inventory = Inventory::without_log(&outcome.findings).unwrap();
    assert_eq!(inventory.kinds[0].state, KindState::Empty);
    let facts = facts! { path = "00000000000002621440" };
    let empty = Language::English.sentence(keys::FINDING_LOOSE_UNPLACED_PREALLOCATED, &facts);
    assert_eq!(
        summary(&outcome, None, &[], Language::English).cause,
        Some(empty)
    );
}

#[test]
fn the_report_recommends_an_export_after_an_earlier_truncation() {
    let store = Scratch::unpack("incidents/rocketmq-restarted-after-zeroed-page");
    let report = markdown(&evidence(&analyse(&store)), Language::English);
    let says = |key| report.contains(Language::English.text(key));
    assert!(
        says(keys::INCIDENT_EXPORT) && !report.contains("repair the store before startup"),
        "{report}"
    );
}

#[test]
fn the_last_write_of_a_truncated_log_is_that_of_its_last_lost_message() {
    let store = Scratch::unpack("incidents/rocketmq-5.3.3-page-zeroed");
    let report = markdown(&evidence(&analyse(&store)), Language::English);
    let rest_of_line = |start| report.split_once(start).unwrap().1.lines().next().unwrap();
    let (_, last_loss) = rest_of_line("stored between").split_once(" and ").unwrap();
    let (last_loss, _) = last_loss.split_once(" UTC").unwrap();
    assert!(rest_of_line("Last write").contains(last_loss), "{report}");
}
