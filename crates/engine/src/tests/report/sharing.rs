//! The reader of a capsule or a report gets the result that its author saw.

use super::author::{Author, NOW_MS};
use crate::Analysis;
use analysed::kafka::KafkaCase;
use storescope_bytes::store::StorePath;
use storescope_language::Language;
use storescope_model::contents::loss_map::{DiagramRowLosses, LossClass, LossMap};
use storescope_model::lab_action::SimulatedWriteOrFault;
use storescope_view::protocol::{Answer, Question};
use storescope_view::report::{Figure, Format};

const DAMAGED: &str = "crash-crc-last-file";

fn commands(reader: &Analysis) -> String {
    let steps = reader.advice().unwrap().unwrap().steps.into_iter();
    Vec::from_iter(steps.filter_map(|step| step.command)).join("\n")
}

#[test]
fn a_capsule_keeps_the_authors_number_of_replicas() {
    for with_names in [true, false] {
        let assumed = Author::new(DAMAGED, |_| {}).share(with_names);
        assert!(commands(&assumed).contains("--replicas 1 --in-place"));

        let reader = Author::new(DAMAGED, |asked| asked.replicas = Some(2)).share(with_names);
        // A redacted capsule is not analysed again, so its results stand for the options.
        assert_eq!(reader.options().replicas, with_names.then_some(2));
        assert!(!commands(&reader).contains("--replicas 1 --in-place"));
    }
}

#[test]
fn a_startup_in_the_past_says_so_and_has_no_commands() {
    let mut author = Author::new(DAMAGED, |asked| asked.at = Some(NOW_MS - 3_600_000));
    for with_names in [true, false] {
        let reader = author.share(with_names);
        let findings = &reader.opened().findings;
        assert!(findings.iter().any(|it| it.id == "past-startup"));
        let advice = reader.advice().unwrap().unwrap().sentence;
        assert!(advice.contains("startup would have lost"), "{advice}");
        assert_eq!(commands(&reader), "");
    }
    for format in [Format::Markdown, Format::Svg] {
        let report = author.report(format, Vec::new());
        assert!(
            report.contains("If started then") && report.contains("not advice"),
            "{report}"
        );
        assert!(
            !report.contains("If you start now") && !report.contains("--in-place"),
            "{report}"
        );
    }

    let mut today = Author::new(DAMAGED, |asked| asked.at = Some(NOW_MS));
    assert!(
        today
            .report(Format::Markdown, Vec::new())
            .contains("--in-place")
    );
}

#[test]
fn a_simulation_keeps_the_authors_losses_and_has_no_commands() {
    // The files alone do not show what a deleted file held.
    let deleted = ["commitlog/00000000000000016384", "consumequeue"];
    let actions = deleted.map(|path| SimulatedWriteOrFault::Delete {
        file: StorePath::new(path),
    });
    let mut author = Author::new("crash-intact", |asked| asked.actions = actions.into());
    let lost = author.lost();
    assert!(lost > Some(0));
    for with_names in [true, false] {
        let reader = author.share(with_names);
        let counted = reader.losses(&mut drop, &mut drop).unwrap();
        assert_eq!(counted.map(|count| count.lost()), lost);
        assert_eq!(commands(&reader), "");
    }
    assert!(
        !author
            .report(Format::Markdown, Vec::new())
            .contains("storescope repair")
    );
}

#[test]
fn the_headline_for_an_input_without_config_travels_with_the_result() {
    let caveat = Language::English.text("known.no-config");
    let mut author = Author::new("crash-intact", |_| {});
    for reader in [author.share(true), author.share(false), author.share_link()] {
        let findings = &reader.opened().findings;
        assert!(findings.iter().any(|it| it.id == "config-wanted"));
        let advice = reader.advice().unwrap().unwrap().sentence;
        assert!(advice.contains(caveat), "{advice}");
    }
    for format in [Format::Markdown, Format::Html] {
        assert!(author.report(format, Vec::new()).contains(caveat));
    }
}

#[test]
fn a_redacted_kafka_capsule_has_the_times_of_its_most_affected_partition() {
    let mut checked = 0;
    for name in ["crc-flip-first-batch", "torn-tail"] {
        let case = analysed::kafka::case("3.9.2", name);
        let mut author = Author::of(case.store(), case.recovery_options());
        let evidence = author.share(false).evidence(&mut drop).unwrap();
        let losses = LossMap::from_iter(evidence.losses.iter().flatten());
        let truncated = |row: &&DiagramRowLosses| row.classes.contains_key(&LossClass::Truncated);
        for times in &evidence.times {
            let mut partitions = evidence.outcome.partitions.iter();
            assert!(
                partitions.any(|it| it.name == times.log.as_str()),
                "{times:?}"
            );
            if losses
                .of_log(times.log.as_str())
                .filter(truncated)
                .is_some()
            {
                checked += usize::from(times.samples.len() > 1);
            }
        }
    }
    assert!(checked > 0);
}

#[test]
fn one_names_file_fits_every_capsule_of_a_result() {
    let mut author = Author::new(DAMAGED, |_| {});
    let [first, second] = [(); 2].map(|()| {
        match author
            .ask(Question::Capsule {
                with_names: false,
                page: None,
                choices: String::new(),
            })
            .0
        {
            Answer::Capsule(Ok((_, Some(names)))) => names,
            other => panic!("{other:?}"),
        }
    });
    assert_eq!(first, second);
}

#[test]
fn a_view_of_the_repaired_store_is_drawn_as_repaired() {
    let mut author = Author::new(DAMAGED, |_| {});
    let [as_it_is, repaired] = [false, true].map(|is_repaired| {
        let figure = Figure {
            is_repaired,
            ..Figure::default()
        };
        let report = author.report(Format::Html, vec![figure]);
        ["After the repair", "data-paint=\"lost\""].map(|text| report.matches(text).count())
    });
    assert_eq!(repaired[0], as_it_is[0] + 1);
    assert!(repaired[1] < as_it_is[1], "{repaired:?} {as_it_is:?}");
}
