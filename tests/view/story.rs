//! The Timeline's story accounts for the result, and the screens around it say the same. [`check`]
//! runs wherever `tracks` applies its rule, and here on the aged stores.

use crate::advice::invariants::analyse;
use crate::support::scratch::{Scratch, cases, stdout};
use crate::support::views::report_options;
use crate::view::tracks::{Page, elements, ensure, texts};
use rayon::prelude::*;
use storescope_language::{Language, keys};
use storescope_model::contents::consumer_offsets::{GroupProgress, RetentionDeadline};
use storescope_model::facts;
use storescope_model::replay::rule::Phase;
use storescope_model::{Fact, Finding, Severity};
use storescope_view::diagram::tracks::axis;
use storescope_view::layout::story::{Chapter, chapters, main_chapter};
use storescope_view::report::{Format, ReportOptions, report};
use storescope_view::results::groups::{ConsumerState, consumer_groups_under_plans};
use storescope_view::summary::summary;

fn story(page: &Page<'_>) -> Vec<Chapter> {
    let input = page.input(Language::English);
    chapters(
        &page.outcome,
        &page.last,
        axis::most_affected_log(&input),
        0,
    )
}

/// Checks that the toolbar and the tracks count the same entries, and that the steps cite the
/// method that runs.
pub fn check(page: &Page<'_>) -> Result<(), String> {
    let outcome = &page.outcome;
    if !outcome.broker.has_partitions() {
        let counted = [
            outcome.counts.queue_entries_rebuilt,
            outcome.counts.index_entries_rebuilt,
        ];
        let drawn = [page.last.of_queues.rebuilt, page.last.of_index.rebuilt].map(|it| it as u64);
        ensure!(
            counted == drawn,
            "{counted:?} entries are rebuilt, but {drawn:?} are drawn"
        );
    }

    for (shutdown, other_method) in [
        ("load.abort-absent", "CommitLog#recoverAbnormally"),
        ("load.abort-present", "CommitLog#recoverNormally"),
    ] {
        let cites_other = outcome
            .rules
            .values()
            .any(|rule| rule.source == other_method);
        ensure!(
            !(outcome.rules.contains_key(shutdown) && cites_other),
            "{shutdown} cites {other_method}"
        );
    }
    Ok(())
}

#[test]
fn the_story_of_each_aged_store_accounts_for_its_result() {
    let files = std::fs::read_dir(cases().join("advice/history")).unwrap();
    let names = files.map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let names =
        Vec::from_iter(names.filter_map(|name| Some(name.split_once(".tar.")?.0.to_owned())));
    assert!(names.len() > 20, "{names:?}");
    let faults = names.par_iter().filter_map(|name| {
        let store = Scratch::unpack(&format!("advice/history/{name}"));
        let fault = check(&Page::open(&analyse(&store))).err()?;
        Some(format!("{name}: {fault}"))
    });
    assert_eq!(faults.collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn an_ordinary_crash_opens_on_the_checkpoint_and_draws_its_three_times() {
    let store = Scratch::unpack("advice/history/rocketmq-abandoned-group");
    let analysis = analyse(&store);
    let page = Page::open(&analysis);
    let steps = story(&page);
    let opening = main_chapter(&steps).unwrap();
    let step = &page.outcome.trace.steps[opening.key_step as usize - 1];
    assert_eq!(step.phase, Phase::StartFile);
    let detail = opening.detail(&page.outcome, Language::English).unwrap();
    assert!(detail.to_string().contains("1501707"), "{detail}");

    let diagram = page
        .draw(&page.input(Language::English), "", None)
        .0
        .diagram;
    let marks = Vec::from_iter(elements(&diagram).filter_map(|it| it.attribute("data-mark")));
    assert_eq!(
        marks,
        [
            "physicMsgTimestamp",
            "logicsMsgTimestamp",
            "indexMsgTimestamp"
        ]
    );
    let labels = texts(&diagram);
    assert!(
        labels.iter().any(|label| label.contains(" Nov ")),
        "{labels:?}"
    );
}

#[test]
fn a_corrupt_checkpoint_is_named_and_the_verified_records_are_drawn() {
    let store = Scratch::unpack("incidents/kafka-three-nul-checkpoints");
    let analysis = analyse(&store);
    let page = Page::open(&analysis);
    let plans = analysis.plans(&mut drop).ok();
    let summary = summary(&page.outcome, plans, &[], Language::English);
    let cause = summary.causes[0].sentence.to_string();
    assert!(cause.contains("checkpoint"), "{cause}");
    let (from, to) = axis::extent(&page.input(Language::English), "payments-1");
    assert_eq!(to - from, 1650);
}

#[test]
fn a_saved_picture_has_real_names_only_on_request() {
    for (name, topic) in [
        ("advice/all_clear/rocketmq-several-damages", "Orders"),
        ("incidents/kafka-torn-tails", "payments"),
    ] {
        let store = Scratch::unpack(name);
        let evidence = analyse(&store).evidence(&mut drop).unwrap();
        let [redacted, named] = [false, true].map(|with_names| {
            let options = ReportOptions {
                with_names,
                ..report_options(Format::Svg, Language::English)
            };
            report(evidence.clone(), &options)
        });
        let analysis = analyse(&store);
        let offsets = analysis.consumer_offsets(&mut drop).unwrap();
        assert!(
            named.contains(topic) && redacted.contains("topic-"),
            "{name}"
        );
        let groups = offsets.groups.iter().map(|row| row.group.as_str());
        for secret in groups.chain([topic, "clicks"]) {
            assert!(!redacted.contains(secret), "{name}: {secret}");
        }
        let shapes = |svg: &str| svg.matches("data-paint").count();
        assert_eq!(shapes(&redacted), shapes(&named), "{name}");
        assert!(redacted.contains(Language::English.text(keys::LEGEND_VERIFIED)));
    }
}

#[test]
fn check_does_not_blame_consumers_for_bytes_that_the_startup_removes() {
    let store = Scratch::unpack("incidents/kafka-torn-tails");
    let report = analyse(&store).check(&mut drop).unwrap();
    let torn = Vec::from_iter(report.findings.iter().filter(|it| it.id == "k-no-batch"));
    assert_eq!(torn.len(), 2);
    assert!(
        torn.iter()
            .all(|it| it.sentence.contains("Startup will remove")),
        "{torn:?}"
    );
}

#[test]
fn a_group_past_the_end_comes_first_and_an_abandoned_one_is_not_active() {
    let states = |name: &str| {
        let store = Scratch::unpack(name);
        let analysis = analyse(&store);
        let groups =
            consumer_groups_under_plans(analysis.consumer_offsets(&mut drop).unwrap(), &[]);
        Vec::from_iter(groups.iter().map(|group| (group.state, group.is_active())))
    };
    assert_eq!(
        states("advice/all_clear/rocketmq-several-damages")[0],
        (ConsumerState::PastEnd, true)
    );
    let aged = states("advice/history/rocketmq-abandoned-group");
    assert!(
        aged.contains(&(ConsumerState::Overtaken, false)),
        "{aged:?}"
    );
}

#[test]
fn a_figure_that_differs_from_the_other_views_says_what_it_counts() {
    let screen = |name: &str| {
        let output = Scratch::unpack(name)
            .with("--at 2026-12-31T02:00Z")
            .run("recover");
        Vec::from_iter(stdout(&output).split_whitespace()).join(" ")
    };
    let restarted = screen("incidents/rocketmq-restarted-after-zeroed-page");
    assert!(
        restarted.contains("12 901 messages that can still be saved")
            && restarted.contains("In all, the next startup loses 12 938 messages"),
        "{restarted}"
    );
    let damaged = screen("advice/all_clear/rocketmq-several-damages");
    assert!(
        damaged.contains("twice. After the steps, at least 24 will be"),
        "{damaged}"
    );
}

/// The index file fills up during recovery, which advances the index's time.
#[test]
fn the_checkpoint_is_drawn_as_the_broker_reads_it() {
    let store = Scratch::unpack("rocketmq/4.9.3/crash-index-newer-than-checkpoint/store");
    let analysis = analyse(&store);
    let page = Page::open(&analysis);
    let (tracks, _) = page.draw(&page.input(Language::English), "", None);
    let labels = texts(&tracks.diagram);
    let index = labels.iter().find(|label| label.contains("index flushed"));
    assert!(index.unwrap().ends_with("1 Jan 00:00:00"), "{labels:?}");
}

#[test]
fn a_group_is_judged_by_all_of_its_queues() {
    let store = Scratch::unpack("advice/all_clear/rocketmq-several-damages");
    let analysis = analyse(&store);
    let mut offsets = analysis.consumer_offsets(&mut drop).unwrap().clone();
    offsets.findings.clear();
    let read = |row: &&GroupProgress| row.group == "g_lite" && row.topic == "Orders";
    let row = offsets.groups.iter().find(read).unwrap().clone();
    let mut state_with = |other: GroupProgress| {
        offsets.groups = vec![row.clone(), other];
        consumer_groups_under_plans(&offsets, &[])[0].state
    };
    let overtaken = GroupProgress {
        consumer_offset: Some(-1),
        ..row.clone()
    };
    assert_eq!(state_with(overtaken), ConsumerState::Resumes);
    let mut commit_truncated = row.clone();
    (
        commit_truncated.consumer_offset,
        commit_truncated.next.offset,
    ) = (None, None);
    commit_truncated.next.why.id = "k-no-position".into();
    assert_eq!(state_with(commit_truncated), ConsumerState::Undecided);
}

#[test]
fn the_warning_about_retention_is_about_every_group_that_loses_unread_messages() {
    let store = Scratch::unpack("advice/all_clear/rocketmq-several-damages");
    let analysis = analyse(&store);
    let mut offsets = analysis.consumer_offsets(&mut drop).unwrap().clone();
    let facts = facts! { group = Fact::group("g_lite") };
    offsets.findings = vec![Finding::new(
        "positions-unread-goes",
        Severity::Warning,
        None,
        facts,
    )];
    offsets.groups.retain(|row| row.group == "g_seq");
    assert_eq!(
        consumer_groups_under_plans(&offsets, &[])[0].state,
        ConsumerState::Resumes
    );
    offsets.groups[0].kept = Some(RetentionDeadline {
        until: 1,
        left: -1,
        files_before: 0,
    });
    assert_eq!(
        consumer_groups_under_plans(&offsets, &[])[0].state,
        ConsumerState::Warned
    );
}
