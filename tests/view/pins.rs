//! Every problem has a pin in every picture, and its numbers do not depend on redaction.
//! `invariants` applies the rule to the stores in `incidents/`.

use crate::advice::invariants::analyse;
use crate::support::advice::bare_evidence;
use crate::support::aged::{aged, index};
use crate::support::incidents::{incident, site};
use crate::support::scratch::{Scratch, list, stdout};
use crate::support::views::report_options;
use crate::view::figures::figures_agree;
use crate::view::missing_values::missing_value;
use crate::view::tracks::{Page, elements, ensure, texts};
use rayon::prelude::*;
use std::collections::BTreeSet;
use storescope_engine::AssessmentScope;
use storescope_engine::{Analysis, input};
use storescope_language::Language;
use storescope_model::broker::RecoveryOptions;
use storescope_model::evidence::Evidence;
use storescope_model::evidence::aliases::Aliases;
use storescope_model::result::plan::Plan;
use storescope_view::Tone;
use storescope_view::diagram::Diagram;
use storescope_view::diagram::pin::Pins;
use storescope_view::diagram::svg::{Element, text_width};
use storescope_view::diagram::tracks::{self, TrackOptions};
use storescope_view::report::{Format, ReportOptions, report};
use storescope_view::results::groups::{ConsumerState, consumer_groups_under_plans};
use storescope_view::summary::{Summary, summary};

const ENGLISH: Language = Language::English;

fn summary_of(page: &Page<'_>) -> Summary {
    let plans = page.analysis.plans(&mut drop).ok();
    summary(&page.outcome, plans, &[], ENGLISH)
}

/// Draws the tracks of a report and of the page, with the problem `selected`.
fn pictures(
    page: &Page<'_>,
    summary: &Summary,
    selected: Option<usize>,
    width: f64,
) -> [Diagram; 2] {
    let input = page.input(ENGLISH);
    let mut options = TrackOptions::compact(&input, &page.last, width);
    let pins = Pins {
        all: &summary.pins,
        selected,
    };
    options.log = pins.log(&input).unwrap_or(options.log);
    options.window = pins.selection().and_then(|it| it.window(&input));
    (options.height, options.is_final) = (Some(400.0), true);
    [tracks::draw_summary, tracks::draw_with_pins].map(|draw| draw(&input, &options, pins).diagram)
}

/// Returns the numbers of the pins that are inside the picture.
fn pinned(diagram: &Diagram) -> BTreeSet<usize> {
    let pins = elements(diagram).filter_map(|pin| {
        let number = pin.attribute("data-problem")?.parse().ok()?;
        let at = |name| pin.children[0].attribute(name).unwrap().parse().unwrap();
        let is_inside =
            (0.0..diagram.width).contains(&at("cx")) && (0.0..diagram.height).contains(&at("cy"));
        is_inside.then_some(number)
    });
    pins.collect()
}

/// Returns the sum of the cells that count lost messages.
fn lost_in<'c>(cells: impl Iterator<Item = &'c String>) -> u64 {
    let counts = cells.filter_map(|cell| {
        let cell = cell.trim_start_matches("at least ");
        let mut endings = [" lost", " delivered altered", " uncertain"].into_iter();
        let count = endings.find_map(|ending| cell.strip_suffix(ending))?;
        count.replace('\u{202f}', "").parse::<u64>().ok()
    });
    counts.sum()
}

/// Returns the texts of a saved picture that have counts or offsets, and no names.
fn figures_in(svg: &str) -> Vec<&str> {
    let classes = [
        "on-bar",
        "count",
        "lost-count",
        "rebuilt-count",
        "tick",
        "damage-name",
    ];
    let texts = svg.split("<text class=\"").skip(1);
    let texts = texts.filter(|it| classes.iter().any(|class| it.starts_with(class)));
    let mut texts = Vec::from_iter(texts.filter_map(|it| it.split(['>', '<']).nth(1)));
    texts.sort();
    texts
}

fn check_redaction(page: &Page<'_>, shown: &Summary, plans: &[Plan]) -> Result<(), String> {
    let named_evidence = Evidence {
        plans: Some(plans.to_vec()),
        ..bare_evidence(page.outcome.clone())
    };
    let mut evidence = named_evidence.clone();
    evidence.redact(&mut Aliases::default());
    let redacted = summary(&evidence.outcome, evidence.plans.as_deref(), &[], ENGLISH);
    let costs = |it: &Summary| Vec::from_iter(it.causes.iter().map(|it| it.costs.clone()));
    ensure!(
        costs(shown) == costs(&redacted) && shown.numbers == redacted.numbers,
        "redaction turns {:?} into {:?}",
        costs(shown),
        costs(&redacted)
    );
    let [named, aliased] = [true, false].map(|with_names| {
        let options = ReportOptions {
            with_names,
            ..report_options(Format::Svg, ENGLISH)
        };
        report(named_evidence.clone(), &options)
    });
    for number in 1..=shown.pins.len() {
        let pin = format!("data-problem=\"{number}\"");
        let has_key = |svg: &str| {
            svg.rsplit(">After the steps<")
                .next()
                .unwrap()
                .contains(&pin)
        };
        ensure!(
            has_key(&named) && has_key(&aliased),
            "pin {number} has no key"
        );
    }
    let [named, aliased] = [&named, &aliased].map(|svg| figures_in(svg));
    // A real name can be so long that it leaves no room for a label.
    ensure!(
        named.iter().all(|text| aliased.contains(text)),
        "redaction turns {named:?} into {aliased:?}"
    );
    Ok(())
}

/// Returns whether the store has a problem.
pub fn problems_agree(analysis: &Analysis) -> Result<bool, String> {
    let page = Page::open(analysis);
    let summary = summary_of(&page);
    let numbers = BTreeSet::from_iter(1..=summary.causes.len());
    let selections = numbers.iter().copied().take(4).map(Some).chain([None]);
    for (selected, width) in selections.flat_map(|it| [(it, 360.0), (it, 890.0)]) {
        for picture in pictures(&page, &summary, selected, width) {
            let pinned = pinned(&picture);
            ensure!(
                pinned == numbers,
                "{selected:?} at {width} shows the pins {pinned:?}"
            );
        }
    }
    let costs = Vec::from_iter(
        summary
            .causes
            .iter()
            .map(|it| &it.costs)
            .chain(&summary.other_costs),
    );
    for cell in costs
        .iter()
        .flat_map(|it| it.as_it_is.iter().chain(&it.after_steps))
    {
        ensure!(missing_value(cell).is_none(), "a cost says {cell:?}");
    }
    let Ok(plans) = analysis.plans(&mut drop) else {
        return Ok(false);
    };
    let lost = lost_in(costs.iter().flat_map(|it| &it.as_it_is));
    ensure!(
        lost == summary.lost || !page.outcome.end.gets_ready(),
        "the table has {lost} lost, and the headline {}",
        summary.lost
    );
    let [_, tracks] = pictures(&page, &summary, None, 890.0);
    let counts = elements(&tracks).filter_map(|it| it.attribute("data-lost"));
    let drawn: u64 = counts.map(|count| count.parse::<u64>().unwrap()).sum();
    let denies_loss = summary.headline.to_string().contains(" will be lost");
    ensure!(!denies_loss || drawn == 0, "no loss, but {drawn} are drawn");
    if let Ok(offsets) = analysis.consumer_offsets(&mut drop) {
        for group in consumer_groups_under_plans(offsets, plans) {
            let ([missed, _], name) = (group.missed(), &group.totals.group);
            ensure!(missed <= Some(summary.lost), "{name} misses {missed:?}");
            ensure!(
                missed <= Some(0) || group.state != ConsumerState::Resumes,
                "{name} resumes normally, and misses {missed:?}"
            );
        }
    }
    if let Some(repaired) = analysis.repaired_startup(&mut drop).unwrap() {
        let counts = [
            repaired.outcome.losses,
            Plan::best_local(plans).unwrap().expect.losses,
        ];
        let [drawn, planned] = counts.map(|losses| Some(losses?.lost_user_messages()));
        ensure!(
            drawn == planned,
            "the repair loses {planned:?}, but its picture {drawn:?}"
        );
    }
    check_redaction(&page, &summary, plans)?;
    Ok(!numbers.is_empty())
}

/// Analyses a store with its version and time. Its settings are removed.
fn analyse_as_recorded(store: &mut Scratch) -> Analysis {
    for file in store
        .options
        .iter()
        .filter_map(|it| it.strip_prefix("--conf="))
    {
        std::fs::remove_file(file).unwrap();
    }
    store.options.retain(|option| !option.starts_with("--conf"));
    let value = |name: &str| {
        let position = store.options.iter().rposition(|it| it == name)?;
        store.options.get(position + 1).cloned()
    };
    let options = RecoveryOptions {
        at: value("--at").map(|time| {
            let instant = || {
                time.replace('Z', ":00Z")
                    .parse::<jiff::Timestamp>()
                    .unwrap()
            };
            time.parse().unwrap_or_else(|_| instant().as_millisecond())
        }),
        release: value("--broker"),
        ..RecoveryOptions::default()
    };
    Analysis::new(
        input::open(list(&store.store)),
        &options,
        AssessmentScope::default(),
    )
}

#[test]
fn aged_and_site_stores_show_every_problem_with_the_numbers_of_the_terminal() {
    let sites = include_str!("../cases/advice/problems/index.tsv")
        .lines()
        .skip(1);
    let sites = sites.filter_map(|row| Some((row.split_once('\t')?.0, true)));
    let names = Vec::from_iter(sites.chain(index().map(|[name, ..]| (name, false))));
    let judge = |&(name, is_site): &(&str, bool)| {
        let mut store = if is_site { site(name) } else { aged(name, 0) };
        // This is a cluster, of which the first node is enough.
        if !store.store.exists() {
            let first = std::fs::read_dir(store.store.parent().unwrap()).unwrap();
            let first = first.map(|entry| entry.unwrap().path()).min().unwrap();
            store.store = first.join("data");
        }
        let analysis = analyse_as_recorded(&mut store);
        let screen = stdout(&store.run("recover --verbose")).to_owned();
        let verdict = figures_agree(&screen, &analysis).and_then(|_| problems_agree(&analysis));
        verdict.map_err(|broken| format!("{name}: {broken}"))
    };
    let verdicts = Vec::from_par_iter(names.par_iter().map(judge));
    let broken = Vec::from_iter(verdicts.iter().filter_map(|it| it.as_ref().err()));
    assert!(broken.is_empty(), "{broken:#?}");
    assert!(verdicts.iter().filter(|it| **it == Ok(true)).count() >= 25);
}

fn result_picture(store: &Scratch) -> Diagram {
    let analysis = analyse(store);
    let page = Page::open(&analysis);
    let [result, _] = pictures(&page, &summary_of(&page), None, 890.0);
    result
}

fn has_class(diagram: &Diagram, class: &str) -> bool {
    elements(diagram).any(|it| it.attribute("class") == Some(class))
}

fn number(element: &Element, name: &str) -> f64 {
    element.attribute(name).unwrap().parse().unwrap()
}

fn with_class<'d>(diagram: &'d Diagram, class: &str) -> impl Iterator<Item = &'d Element> {
    elements(diagram).filter(move |element| element.attribute("class") == Some(class))
}

fn paints(element: &Element) -> Vec<&str> {
    element
        .descendants()
        .filter_map(|part| part.attribute("data-paint"))
        .collect()
}

#[test]
fn a_pin_on_a_folded_row_is_at_its_offset_or_beside_the_label() {
    let picture = result_picture(&incident("kafka-powercut-jbod"));
    let x_of = |problem| {
        let pin = elements(&picture).find(|pin| pin.attribute("data-problem") == Some(problem));
        number(&pin.unwrap().children[0], "cx")
    };
    // The zeros are near the end of `payments-1`, and its hanging transaction is no damage.
    assert!(x_of("5") > 700.0 && x_of("7") < tracks::NAMES_WIDTH);
}

#[test]
fn damage_that_loses_no_known_record_is_drawn_in_a_row_of_its_own() {
    for name in ["kafka-offsets-closed-bit", "kafka-changelog-closed-page"] {
        let picture = result_picture(&site(name));
        for class in ["log", "queue chosen"] {
            let row = with_class(&picture, class).next().unwrap();
            assert!(paints(row).contains(&"destroyed"), "{name}: {class}");
        }
    }
}

#[test]
fn a_partition_without_segments_is_drawn_as_missing() {
    let picture = result_picture(&Scratch::unpack("advice/operations/kafka-segments-gone"));
    let mut rows = with_class(&picture, "queue").chain(with_class(&picture, "queue chosen"));
    let row = rows.find(|row| row.attribute("data-row") == Some("metrics-0"));
    assert_eq!(paints(row.unwrap()), ["destroyed"]);
}

#[test]
fn partitions_that_a_failed_startup_never_reads_are_not_blank() {
    let store = Scratch::unpack("advice/all_clear/kafka-3.5.1-newest-snapshot-zeroed");
    let picture = result_picture(&store);
    let rows: Vec<_> = with_class(&picture, "queue").map(paints).collect();
    assert!(
        rows.len() > 2 && rows.iter().all(|row| row == &["unread"]),
        "{rows:?}"
    );
}

#[test]
fn the_high_watermark_and_the_recovery_point_do_not_hide_each_other() {
    for name in [
        "kafka-txn-page",
        "kafka-txn-closed-bit",
        "kafka-offsets-closed-bit",
    ] {
        let picture = result_picture(&site(name));
        let markers: Vec<_> = with_class(&picture, "marker")
            .map(|marker| &marker.children)
            .collect();
        let outlines: BTreeSet<_> = markers
            .iter()
            .map(|parts| parts[0].attribute("d").unwrap())
            .collect();
        assert_eq!(outlines.len(), 2, "{name}");
        for outline in outlines {
            let tip = outline[1..].split([' ', 'l']).take(2);
            let tip: Vec<f64> = tip.map(|value| value.parse().unwrap()).collect();
            for label in markers.iter().map(|parts| &parts[1]) {
                let is_beside =
                    (number(label, "x") - tip[0]).abs() >= text_width(&label.text) / 2.0 + 6.0;
                assert!(
                    is_beside || number(label, "y") > tip[1] + 20.0,
                    "{name}: {}",
                    label.text
                );
            }
        }
    }
}

#[test]
fn the_snapshot_that_stops_the_startup_is_red() {
    let store = Scratch::unpack("advice/all_clear/kafka-3.5.1-newest-snapshot-zeroed");
    let picture = result_picture(&store);
    assert!(
        has_class(&picture, "problem-pin pin-lost") && has_class(&picture, "file-chip chip-lost")
    );
    assert!(
        texts(&picture)
            .iter()
            .any(|it| it.ends_with(".checkpoint: Startup fails"))
    );
}

#[test]
fn an_earlier_truncation_is_drawn_and_its_figures_say_what_they_count() {
    let store = incident("rocketmq-restarted-after-zeroed-page");
    let analysis = analyse(&store);
    let page = Page::open(&analysis);
    let summary = summary_of(&page);
    let [picture, _] = pictures(&page, &summary, None, 890.0);
    assert!(has_class(&picture, "earlier-truncation"));
    let headline = summary.headline.to_string().replace('\u{202f}', "");
    assert!(
        headline.contains("12901") && headline.contains("In all, the next startup loses 12938"),
        "{headline}"
    );
}

#[test]
fn files_that_retention_deletes_are_marked() {
    let mut store = aged("kafka-retention", 40);
    let analysis = analyse_as_recorded(&mut store);
    let page = Page::open(&analysis);
    let [picture, _] = pictures(&page, &summary_of(&page), None, 890.0);
    assert!(has_class(&picture, "expires"));
}

#[test]
fn a_group_misses_the_lost_messages_that_it_has_not_consumed() {
    let store = Scratch::unpack("advice/all_clear/rocketmq-several-damages");
    let analysis = analyse(&store);
    let offsets = analysis.consumer_offsets(&mut drop).unwrap();
    let groups = consumer_groups_under_plans(offsets, analysis.plans(&mut drop).unwrap());
    let mut unread = 0;
    let group = groups.iter().max_by_key(|group| group.missed()).unwrap();
    let count = &mut |loss: storescope_model::result::losses::Loss| {
        let is_unread = group.queues.iter().map(|it| it.progress).any(|row| {
            (&row.topic, row.queue_id) == (&loss.topic, loss.slot.queue_number())
                && row
                    .consumer_offset
                    .is_some_and(|offset| offset <= loss.slot.offset())
        });
        unread += u64::from(is_unread && loss.is_user_message() && loss.fate.is_loss());
    };
    analysis.losses(count, &mut drop).unwrap();
    let [as_it_is, after_steps] = group.missed().map(Option::unwrap);
    assert_eq!(as_it_is, unread);
    assert!(after_steps < as_it_is && group.state.needs_attention());
}

#[test]
fn a_startup_in_the_past_gets_no_order_to_start() {
    let store = incident("kafka-killed");
    let analysis = analyse(&store);
    let page = Page::open(&analysis);
    let now = summary_of(&page);
    assert_eq!(now.lead, "Start the broker");
    let past = now.in_the_past(&page.outcome, analysis.plans(&mut drop).ok(), ENGLISH);
    let headline = past.headline.to_string();
    assert!(
        headline.ends_with("13:45:00 UTC, startup would have lost nothing."),
        "{headline}"
    );
    assert!(past.steps.is_empty());
}

#[test]
fn retention_has_a_milder_pin_than_the_damage_beside_it() {
    let store = incident("kafka-page-zeroed");
    let weeks_later = RecoveryOptions {
        at: Some(1_800_000_000_000),
        ..RecoveryOptions::default()
    };
    let analysis = analyse(&store).with_options(&weeks_later);
    let outcome = analysis.outcome(&mut drop).unwrap();
    let summary = summary(&outcome, analysis.plans(&mut drop).ok(), &[], ENGLISH);
    let tones = Vec::from_iter(summary.pins.iter().map(|pin| pin.tone));
    assert_eq!(tones, [Tone::Lost, Tone::Warn]);
}
