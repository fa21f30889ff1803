//! The result diagram of every recorded case marks each loss.

use crate::operations;
use analysed::kafka::KafkaCase;
use analysed::views::draw_result;
use analysed::{kafka, parallel_map};
use storescope_bytes::store::Store;
use storescope_language::Language;
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::loss_map::LossMap;
use storescope_view::diagram::data::DiagramData;
use storescope_view::diagram::svg::Element;
use storescope_view::diagram::{Diagram, DiagramInput};
use storescope_view::layout::timeline::TimelineLayout;

/// The width of the diagram in a window of 1280 pixels.
const WIDTH: f64 = 890.0;
/// Even the loss of one byte must be drawn this wide.
const MIN_LOSS_WIDTH: f64 = 5.0;

struct Drawn {
    diagram: Diagram,
    has_loss: bool,
    user_lost: u64,
}

fn drawn(store: &Store, asked: &RecoveryOptions) -> Drawn {
    let started = analysed::recover(store, asked);
    let mut losses = LossMap::default();
    let count = operations::losses(
        store,
        &started,
        asked,
        &mut |loss| losses.add(&loss),
        &mut drop,
    );
    let count = count.unwrap().unwrap_or_default();
    let outcome = &started.outcome;
    let last = outcome.map.at(&outcome.trace, u32::MAX);
    let ground = TimelineLayout::new(outcome, &last);
    let subject = DiagramInput {
        outcome,
        ground: &ground,
        last: &last,
        data: &DiagramData::new(outcome, &ground, &last, losses),
        language: Language::English,
    };
    Drawn {
        diagram: draw_result(&subject, WIDTH),
        has_loss: count.lost() > 0 || count.torn_bytes > 0,
        user_lost: count.lost_user_messages(),
    }
}

fn elements(diagram: &Diagram) -> impl Iterator<Item = &Element> + Clone {
    let all: Vec<_> = diagram
        .elements
        .iter()
        .flat_map(Element::descendants)
        .collect();
    all.into_iter()
}

fn number(element: &Element, name: &str) -> f64 {
    element
        .attribute(name)
        .map_or(0.0, |value| value.parse().unwrap())
}

fn is_loss(element: &&Element) -> bool {
    element.attribute("class") == Some("bar loss")
}

/// Returns the width of the widest run of loss bars that touch each other.
fn widest_loss(diagram: &Diagram) -> f64 {
    let bars = elements(diagram).filter(is_loss);
    let mut bars: Vec<_> = bars
        .map(|bar| ["y", "x", "width"].map(|name| number(bar, name)))
        .collect();
    bars.sort_by(|a, b| a.partial_cmp(b).unwrap());
    bars.dedup_by(|[y, x, width], [last_y, last_x, last_width]| {
        let touches = y == last_y && *x <= *last_x + *last_width + 0.2;
        if touches {
            *last_width = last_width.max(*x + *width - *last_x);
        }
        touches
    });
    bars.iter().map(|[_, _, width]| *width).fold(0.0, f64::max)
}

fn defect(store: &Store, asked: &RecoveryOptions) -> Option<String> {
    let Drawn {
        diagram,
        has_loss,
        user_lost,
    } = drawn(store, asked);
    let counted: f64 = elements(&diagram)
        .map(|element| number(element, "data-lost"))
        .sum();
    let is_outside = |bar: &Element| {
        let (from, to) = (number(bar, "x"), number(bar, "x") + number(bar, "width"));
        // The background of a row reaches into the margin.
        bar.attribute("class") != Some("row-back") && (from < 0.0 || to > WIDTH + 0.2)
    };
    let checks = [
        (
            "a loss is not marked",
            has_loss && !elements(&diagram).any(|element| is_loss(&element)),
        ),
        (
            "the losses are too narrow",
            has_loss && widest_loss(&diagram) < MIN_LOSS_WIDTH,
        ),
        ("the rows do not add up", counted != user_lost as f64),
        ("a bar is outside", elements(&diagram).any(is_outside)),
        (
            "a text has an empty slot",
            elements(&diagram).any(|element| element.text.contains('{')),
        ),
    ];
    let (defect, _) = checks.into_iter().find(|(_, fails)| *fails)?;
    Some(defect.to_owned())
}

#[test]
fn every_rocketmq_loss_is_drawn() {
    let cases = analysed::cases_of_all_layouts();
    let found = parallel_map(&cases, |case| {
        defect(
            &analysed::store_of(case.store()),
            &analysed::recovery_options(case),
        )
    });
    analysed::assert_none(cases.iter().map(|case| case.label()), found);
}

#[test]
fn every_kafka_loss_is_drawn() {
    let others = kafka::of_subject("rare");
    let mut cases = kafka::representative_cases();
    cases.extend(&others);
    let found = parallel_map(&cases, |case| {
        defect(&case.store(), &case.recovery_options())
    });
    analysed::assert_none(cases.iter().map(|case| case.label()), found);
}

#[test]
fn an_emptied_kafka_segment_is_marked_and_named() {
    let case = kafka::case("3.9.2", "zero-length-middle");
    let diagram = drawn(&case.store(), &case.recovery_options()).diagram;
    let texts: Vec<&str> = elements(&diagram)
        .map(|element| element.text.as_str())
        .collect();
    let counts = elements(&diagram).filter(|element| element.attribute("data-lost").is_some());
    let counts: Vec<&str> = counts.map(|element| element.text.as_str()).collect();
    assert_eq!(counts, ["31"], "{texts:?}");
    assert!(texts.contains(&"…126.log: damaged or missing"), "{texts:?}");
}

#[test]
fn an_intact_store_has_no_loss_in_its_diagram() {
    let case = analysed::case("clean-shutdown");
    let diagram = drawn(
        &analysed::store_of(case.store()),
        &analysed::recovery_options(&case),
    )
    .diagram;
    assert_eq!(elements(&diagram).filter(is_loss).count(), 0);
    assert!(elements(&diagram).any(|element| element.text.starts_with("processOffset ")));
}
