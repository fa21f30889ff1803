//! What the page saves: every export of an edited store says so at the top, and a report can be
//! saved with or without names.

use crate::input;
use crate::worker::RequestHandler;
use crate::worker::WorkerHost;
use analysed::texts::shows_with;
use analysed::views::report_options;
use analysed::{case, recovery_options, store_of};
use std::cell::RefCell;
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};
use storescope_language::Language;
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit::Edit;
use storescope_model::facts;
use storescope_view::protocol::{Answer, Question, Request, Response};
use storescope_view::report::loss_export::ExportFormat;
use storescope_view::report::{Figure, Format, ReportOptions};
use storescope_view::summary::edited_notice_from_findings;

const CASE: &str = "crash-intact";
const NOTICE: &str = "Simulation on an edited copy.";

#[derive(Default)]
struct Page {
    answered: RefCell<Option<(Answer, Vec<u8>)>>,
}

impl WorkerHost for Page {
    type File = Vec<u8>;

    fn input_files(&self) -> Result<Store, String> {
        Ok(store_of(case(CASE).store()))
    }

    fn prefetch_input_files(&self) {}

    fn send_response(&self, response: &Response, file: Option<Vec<u8>>) {
        if let Response::Answered { answer, .. } = response {
            *self.answered.borrow_mut() = Some((answer.clone(), file.unwrap_or_default()));
        }
    }

    fn now_ms(&self) -> i64 {
        1_700_000_000_000
    }

    fn used_memory_bytes(&self) -> f64 {
        0.0
    }
}

/// Opens the case with some edits, and returns a function that asks its reader.
fn opened(edits: Vec<Edit>) -> impl FnMut(Question) -> (Answer, Vec<u8>) {
    let page = Rc::new(Page::default());
    let mut reader = RequestHandler::new(page.clone());
    let asked = RecoveryOptions {
        edits,
        ..recovery_options(&case(CASE))
    };
    reader.answer(Request::Recover { asked }, "").unwrap();
    move |question| {
        reader.answer(Request::Ask { id: 1, question }, "").unwrap();
        page.answered.take().unwrap()
    }
}

fn without_a_log_file() -> Vec<Edit> {
    vec![Edit::delete(StorePath::new(
        "commitlog/00000000000000016384",
    ))]
}

fn report(format: Format, with_names: bool) -> Question {
    Question::Report(ReportOptions {
        made_ms: None,
        with_names,
        ..report_options(format, Language::English)
    })
}

fn text((answer, file): (Answer, Vec<u8>)) -> String {
    match answer {
        Answer::Report(text) | Answer::Json(text) => text,
        Answer::Script(script) => script.unwrap().0.text,
        _ => String::from_utf8(file).unwrap(),
    }
}

#[test]
fn every_export_of_an_edited_store_starts_with_a_notice() {
    for (edits, is_edited) in [(without_a_log_file(), true), (Vec::new(), false)] {
        let mut ask = opened(edits);
        let Answer::Plans(Ok(plans)) = ask(Question::Plans).0 else {
            panic!("no plans");
        };
        let list = |lines| Question::LossLines {
            filter: Box::default(),
            lines,
        };
        let script = Question::Script {
            plan: Box::new(plans[0].clone()),
            as_it_is: plans[0].expect,
            language: Language::English,
        };
        let formats = [Format::Html, Format::Markdown, Format::Json, Format::Svg];
        let reports = formats.map(|format| report(format, false));
        for question in reports.into_iter().chain([
            Question::Json,
            list(ExportFormat::Csv),
            list(ExportFormat::Json),
            script,
        ]) {
            let saved = text(ask(question));
            let body = saved.split("<main>").last().unwrap();
            let top: String = body.chars().take(160).collect();
            assert_eq!(top.contains(NOTICE), is_edited, "{top}");
            assert!(!is_edited || !saved.contains("changed no file"));
        }
        for with_names in [true, false] {
            let (_, zip) = ask(Question::Capsule {
                with_names,
                page: None,
                choices: String::new(),
            });
            let mut dropped = Store::new("case.zip");
            dropped.insert(StorePath::new("case.zip"), Rc::new(zip));
            let capsule = input::open(dropped);
            assert_eq!(
                edited_notice_from_findings(&capsule.findings, Language::English).is_some(),
                is_edited
            );
            assert_eq!(capsule.capsule.unwrap().edited.is_some(), is_edited);
        }
    }
}

#[test]
fn the_report_of_an_edited_store_counts_the_losses_that_the_page_lists() {
    let mut ask = opened(without_a_log_file());
    let list = Question::LossLines {
        filter: Box::default(),
        lines: ExportFormat::Json,
    };
    let listed = text(ask(list));
    let lost = listed
        .lines()
        .filter(|row| row.contains(r#""kind":"user""#))
        .count();
    let saved = text(ask(report(Format::Markdown, false)));
    assert!(
        lost > 1 && shows_with(&saved, "report.impact.loses", &facts! { n = lost as i64 }),
        "{lost}: {saved}"
    );
}

#[test]
fn the_page_saves_a_report_with_or_without_names() {
    let mut ask = opened(without_a_log_file());
    for with_names in [true, false] {
        assert_eq!(
            text(ask(report(Format::Html, with_names))).contains("TopicA"),
            with_names
        );
    }
}

#[test]
fn a_view_of_the_timeline_keeps_its_single_messages_in_a_report() {
    let mut ask = opened(Vec::new());
    let [named, aliased] = [true, false].map(|with_names| {
        let html = text(ask(Question::ReportWithFigures {
            options: ReportOptions {
                with_names,
                ..report_options(Format::Html, Language::English)
            },
            figures: vec![Figure {
                window: Some((65_536, 69_000)),
                ..Figure::default()
            }],
        }));
        assert_eq!(html.contains("TopicA"), with_names);
        let counts = html.split("data-messages=\"").skip(1);
        counts
            .map(|rest| rest.split('"').next().unwrap().to_owned())
            .collect::<Vec<_>>()
    });
    // The log and its topics each have a row of messages.
    assert!(named.len() > 2, "{named:?}");
    assert_eq!(named, aliased);
}
