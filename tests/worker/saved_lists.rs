//! A saved list has the rows that were shown, and what a row shows finds that row again. The stores
//! and the filters are drawn from seeds.

use super::host::Worker;
use crate::support::incidents::incident;
use crate::support::scratch::{Scratch, json_lines, list};
use fastrand::Rng;
use rayon::prelude::*;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use storescope_language::numbers;
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::salvage::SavedByRepair;
use storescope_model::contents::rows::{MessageRow, RowContent, TextPrefix};
use storescope_model::result::losses::{Loss, LossCount};
use storescope_view::browse::filter_terms::format_term;
use storescope_view::browse::loss_filter;
use storescope_view::browse::message_export::ExportRequest;
use storescope_view::browse::message_filter::{self, FilterFields};
use storescope_view::protocol::{Answer, Question};
use storescope_view::report::loss_export::ExportFormat;

const STORES: [&str; 6] = [
    "kafka-abort-markers-zeroed",
    "kafka-compacted-page",
    "kafka-page-zeroed",
    "rocketmq-5.3.3-page-zeroed",
    "rocketmq-5.3.3-shared-ids",
    "rocketmq-dledger-bit-flipped",
];
const FILTERS_FOR_EACH_LIST: usize = 4;

/// The lists of one store, as the page asks for them.
struct Lists {
    worker: Worker,
    fields: FilterFields,
    is_after_repair: bool,
}

impl Lists {
    fn of(store: &Scratch) -> Self {
        let worker = Worker::new(list(&store.store)).recover(RecoveryOptions::default());
        let analysis = store.open();
        let outcome = &analysis.startup(&mut |_| {}).unwrap().outcome;
        Self {
            worker,
            fields: message_filter::fields_for_broker(outcome),
            is_after_repair: false,
        }
    }

    fn ask(&mut self, mut question: Question) -> (Answer, Vec<u8>) {
        if self.is_after_repair {
            question = Question::AfterRepair(Box::new(question));
        }
        self.worker.ask(question)
    }

    fn save(&mut self, question: Question) -> Vec<Value> {
        let (answer, file) = self.ask(question);
        assert!(
            matches!(answer, Answer::Messages(Ok(_)) | Answer::LossLines(Ok(_))),
            "{answer:?}"
        );
        let lines = serde_json::Deserializer::from_slice(&file).into_iter();
        lines.map(Result::unwrap).collect()
    }

    /// Returns the rows that `text` lists and the lines that it saves, which must be the same.
    fn messages(&mut self, text: &str) -> (Vec<MessageRow>, Vec<Value>) {
        let parsed = message_filter::parse(text, self.fields);
        assert_eq!(parsed.unknown, [""; 0], "{text}");
        let filter = Box::new(parsed.filter);
        self.ask(Question::Find {
            filter: filter.clone(),
            budget: u64::MAX,
        });
        let all = Question::Rows {
            filter: filter.clone(),
            from: 0,
            count: u64::MAX,
        };
        let Answer::Rows(Ok(rows)) = self.ask(all).0 else {
            panic!("no rows for {text}");
        };
        let lines = self.save(Question::RowLines(filter));
        assert_eq!(lines.len(), rows.len(), "{text}");
        for (row, line) in rows.iter().zip(&lines) {
            assert!(is_line_of(line, row), "{text}: {line} for {row:?}");
        }
        (rows, lines)
    }

    /// Like [`Self::messages`], for the lost ones.
    fn losses(&mut self, text: &str) -> Vec<Loss> {
        let parsed = loss_filter::parse_for_view(text, &LossCount::default());
        assert_eq!(parsed.unknown, [""; 0], "{text}");
        let filter = Box::new(parsed.filter);
        let all = Question::Losses {
            filter: filter.clone(),
            from: 0,
            count: u64::MAX,
        };
        let Answer::Losses(Ok(listed)) = self.ask(all).0 else {
            panic!("no losses for {text}");
        };
        let lines = self.save(Question::LossLines {
            filter,
            lines: ExportFormat::Json,
        });
        assert!(json!(lines) == json!(listed.rows), "{text}");
        listed.rows
    }
}

fn is_line_of(line: &Value, row: &MessageRow) -> bool {
    match &row.what {
        _ if line["skip"] == "noMessage" => {
            let is_sound = row.wrong.is_empty() && !matches!(row.what, RowContent::End(_));
            !is_sound
                && line["file"] == row.place.file.as_str()
                && line["position"] == row.place.offset
        }
        RowContent::Message(message) => {
            let topic = line.get("storedTopic").unwrap_or(&line["topic"]);
            *topic == message.topic && line["physicalOffset"] == json!(row.log_offset)
        }
        RowContent::Record(record) => {
            let saved = json!([line["topic"], line["partition"], line["offset"]]);
            saved == json!([record.topic, record.partition, record.offset])
                && (!record.batch.control || line["skip"].is_string())
        }
        RowContent::End(_) => false,
    }
}

/// Returns the filters that a user makes by pasting a cell, alone and after its field.
fn pasted(field: &str, cell: Option<String>) -> Vec<String> {
    let cell = cell.filter(|cell| !cell.is_empty());
    cell.map_or_else(Vec::new, |cell| vec![format_term(field, &cell), cell])
}

fn time_cell(time_ms: Option<i64>) -> Vec<String> {
    pasted(
        "time",
        time_ms.map(|ms| numbers::time(ms).replace(" UTC", "")),
    )
}

fn cells_of_row(row: &MessageRow) -> Vec<String> {
    match &row.what {
        RowContent::Message(message) => [
            vec![format!("{} # {}", message.queue, message.queue_offset)],
            pasted("topic", Some(message.topic.clone())),
            pasted("key", message.keys.clone()),
            pasted("tag", message.tag.clone()),
            time_cell(Some(message.store_ms)),
        ]
        .concat(),
        RowContent::Record(record) => {
            let shown = |part: &Option<TextPrefix>| {
                let text = part.as_ref().map_or("null".to_owned(), TextPrefix::shown);
                record.means.is_none().then_some(text)
            };
            [
                vec![format!("offset:{}", record.offset)],
                pasted("partition", Some(row.place.file.parent().to_string())),
                pasted("key", shown(&record.key)),
                pasted("value", shown(&record.value)),
                time_cell(record.time_ms),
            ]
            .concat()
        }
        RowContent::End(_) => vec!["is:end".to_owned()],
    }
}

fn cells_of_loss(loss: &Loss) -> Vec<String> {
    let kind = if loss.is_user_message() {
        "is:user"
    } else {
        "is:internal"
    };
    let slot = format!("{} # {}", loss.slot.queue_number(), loss.slot.offset());
    [
        vec![slot, loss.queue_name(), kind.to_owned()],
        pasted("topic", Some(loss.topic.clone())),
        pasted("key", loss.keys.clone()),
        time_cell(loss.store_timestamp),
    ]
    .concat()
}

/// Draws a row and a filter from two of its cells, and checks that the filter lists the row.
fn check_drawn_filters<R: PartialEq + std::fmt::Debug>(
    rng: &mut Rng,
    cells_of: fn(&R) -> Vec<String>,
    mut rows_for: impl FnMut(&str) -> Vec<R>,
) {
    let all = rows_for("");
    for _ in 0..FILTERS_FOR_EACH_LIST {
        let Some(row) = rng.choice(&all) else { return };
        let cells = cells_of(row);
        let text = [(); 2]
            .map(|()| rng.choice(&cells).unwrap().as_str())
            .join(" ");
        assert!(rows_for(&text).contains(row), "{text} misses {row:?}");
    }
}

#[test]
fn a_saved_list_has_the_rows_that_were_shown() {
    let seeds = 0..24 / fixtures::sampling::step(4);
    seeds.into_par_iter().for_each(|seed| {
        let mut rng = Rng::with_seed(seed as u64);
        let store = incident(STORES[seed % STORES.len()]);
        let mut lists = Lists::of(&store);
        lists.is_after_repair = rng.u8(..3) == 0;
        check_drawn_filters(&mut rng, cells_of_row, |text| lists.messages(text).0);
        check_drawn_filters(&mut rng, cells_of_loss, |text| lists.losses(text));
    });
}

#[test]
fn the_rows_without_a_label_are_those_of_the_export() {
    for (name, labels) in [
        (
            "kafka-abort-markers-zeroed",
            &["aborted", "marker", "internal"][..],
        ),
        (
            "rocketmq-5.3.3-shared-ids",
            &["internal", "copy", "noMessage"],
        ),
    ] {
        let store = incident(name);
        let (_, mut lines) = Lists::of(&store).messages("");
        let found = BTreeSet::from_iter(lines.iter().filter_map(|line| line["skip"].as_str()));
        assert!(
            labels.iter().all(|label| found.contains(label)),
            "{found:?}"
        );
        lines.retain(|line| line.get("skip").is_none());
        let sorted = |lines: Vec<Value>| BTreeSet::from_iter(lines.iter().map(Value::to_string));
        assert!(
            sorted(lines) == sorted(json_lines(&store.run("export"))),
            "{name}"
        );
    }
}

#[test]
fn a_dead_letter_topic_is_saved_and_exported_if_it_is_named() {
    let store = incident("rocketmq-5.3.3-page-zeroed");
    let (rows, lines) = Lists::of(&store).messages("topic:%DLQ%g_push");
    assert_eq!(rows.len(), 43);
    assert_eq!(
        json_lines(&store.run("export --filter topic:%DLQ%g_push")),
        lines
    );
}

#[test]
fn the_export_of_a_step_leaves_out_an_earlier_one() {
    let store = incident("kafka-page-zeroed");
    let mut lists = Lists::of(&store);
    let [lost, all] = ["is:lost", ""].map(|filter| {
        let request = ExportRequest {
            filters: vec![filter.to_owned()],
            ..ExportRequest::default()
        };
        request
            .with_options_of_filters()
            .parse(lists.fields)
            .unwrap()
            .0
    });
    let rest = lists.save(Question::Messages {
        export: all,
        earlier: vec![lost],
    });
    let lost = json_lines(&store.run("export --filter is:lost"));
    assert!(!lost.is_empty() && lost == json_lines(&store.run("export --lost")));
    let mut expected = json_lines(&store.run("export"));
    expected.retain(|line| !lost.contains(line));
    assert!(!rest.is_empty() && rest == expected);
}

#[test]
fn an_export_before_the_repair_counts_the_messages_that_the_repair_saves() {
    let store = incident("kafka-page-zeroed");
    let mut lists = Lists::of(&store);
    let [before, after] = [false, true].map(|is_after_repair| {
        let request = ExportRequest {
            only_lost: true,
            is_after_repair,
            ..ExportRequest::default()
        };
        let export = request.parse(lists.fields).unwrap().0;
        let earlier = Vec::new();
        match lists.ask(Question::Messages { export, earlier }).0 {
            Answer::Messages(Ok((_, summary))) => summary,
            other => panic!("{other:?}"),
        }
    });
    let saved = before.exported - after.exported;
    assert!(saved > 0);
    assert_eq!(before.saved_by_repair, SavedByRepair::Messages(saved));
    assert_eq!(after.saved_by_repair, SavedByRepair::NoRepair);
}
