//! The views of a RocketMQ store agree with the dump and the real broker's state: messages, filter
//! matches, queue and index entries, and key look-ups.

use crate::input;
use crate::operations::message_search::MessageSearch;
use analysed::{case, case_of, cases, parallel_map, recover, recovery_options, store_of};
use serde_json::Value;
use std::collections::BTreeSet;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::{BrowseContext, RecoveryOptions};
use storescope_model::contents::filter::{Filter, RowCategory, TextPattern};
use storescope_model::contents::rows::{
    KeyQuery, MessageRow, PullRequest, RecoveredLogState, RowContent, RowFate,
};
use storescope_model::replay::map::LaneKind;
use storescope_model::replay::trace::StoreSnapshotPoint;

fn dump(store: &Store) -> Vec<Value> {
    let mut lines = Vec::new();
    let asked = RecoveryOptions::default();
    input::model_for(store, &asked)
        .dump_log_as_json(store, &asked, &mut |line| lines.push(line))
        .unwrap();
    lines
}

/// Returns all rows that match a filter. It searches and reads in small steps, as the page does.
fn rows(store: &Store, known: &RecoveredLogState, filter: &Filter) -> Vec<MessageRow> {
    let mut hits = MessageSearch::of(filter.clone(), &RecoveryOptions::default());
    while hits.read().next.is_some() {
        hits.resume(store, known, 700).unwrap();
    }
    let mut rows = Vec::new();
    while (rows.len() as u64) < hits.rows() {
        let from = rows.len() as u64;
        let window = hits.get(store, known, from, 7).unwrap();
        assert!(!window.is_empty(), "row {from} of {}", hits.rows());
        for (at, row) in (from..).zip(&window) {
            let found = hits.row_of(store, known, &row.place).unwrap();
            assert_eq!(found, Some(at), "{row:?}");
        }
        rows.extend(window);
    }
    rows
}

type Id = (String, u64);

fn id(row: &MessageRow) -> Id {
    (row.place.file.name().to_owned(), row.place.offset)
}

fn line_id(line: &Value) -> Id {
    let file = line["file"].as_str().unwrap().to_owned();
    (file, line["pos"].as_u64().unwrap())
}

/// Returns true if a row matches a line of the dump.
fn agree(row: &MessageRow, line: &Value) -> bool {
    let text = |name: &str| line["properties"][name].as_str().map(str::to_owned);
    match &row.what {
        RowContent::End(why) => line["end"] == why.as_str(),
        RowContent::Record(_) => false,
        RowContent::Message(message) => {
            line["end"].is_null()
                && line["topic"] == message.topic.as_str()
                && line["queueId"] == message.queue
                && line["queueOffset"] == message.queue_offset
                && line["physicalOffset"] == message.log_offset
                && line["storeTimestamp"] == message.store_ms
                && line["bornTimestamp"] == message.born_ms
                && line["totalSize"] == row.place.length
                && line["bodyLength"] == message.body_bytes
                && text("TAGS") == message.tag
                && text("KEYS") == message.keys
                && text("UNIQ_KEY") == message.unique_key
        }
    }
}

/// Returns filters that suit a case, each with its expected matches in the dump.
fn filters(lines: &[Value]) -> Vec<(Filter, Vec<Id>)> {
    let messages: Vec<&Value> = lines.iter().filter(|line| line["end"].is_null()).collect();
    let mut filters = Vec::new();
    let mut ask = |filter: Filter, is: &dyn Fn(&Value) -> bool| {
        let wanted = messages.iter().filter(|line| is(line));
        filters.push((filter, wanted.map(|line| line_id(line)).collect()));
    };
    for line in [
        messages.first(),
        messages.get(messages.len() / 2),
        messages.last(),
    ]
    .into_iter()
    .flatten()
    {
        let int = |name: &str| line[name].as_i64().unwrap();
        let topic = line["topic"].as_str().unwrap();
        let filter = Filter {
            topic: Some(TextPattern::new(topic)),
            ..Filter::default()
        };
        ask(filter, &|line| line["topic"] == topic);
        let queue = int("queueId");
        let filter = Filter {
            queue: Some(queue..=queue),
            ..Filter::default()
        };
        ask(filter, &|line| line["queueId"] == queue);
        for (name, put) in [
            ("queueOffset", 0),
            ("physicalOffset", 1),
            ("storeTimestamp", 2),
        ] {
            let value = int(name);
            let range = value.saturating_sub(2000)..=value;
            let mut filter = Filter::default();
            match put {
                0 => filter.queue_offset = Some(range.clone()),
                1 => filter.log_offset = Some(range.clone()),
                _ => filter.store_ms = Some(range.clone()),
            }
            ask(filter, &|line| {
                range.contains(&line[name].as_i64().unwrap())
            });
        }
        for (name, value) in line["properties"].as_object().into_iter().flatten() {
            let value = value.as_str().unwrap();
            let filter = Filter {
                properties: vec![(name.clone(), Some(TextPattern::new(value)))],
                ..Filter::default()
            };
            ask(filter, &|line| line["properties"][name] == value);
            let filter = Filter {
                properties: vec![(name.clone(), None)],
                ..Filter::default()
            };
            ask(filter, &|line| !line["properties"][name].is_null());
            let word = Some(TextPattern::new(value));
            match name.as_str() {
                "TAGS" => ask(
                    Filter {
                        tag: word,
                        ..Filter::default()
                    },
                    &|line| line["properties"][name] == value,
                ),
                "UNIQ_KEY" => ask(
                    Filter {
                        unique_key: word,
                        ..Filter::default()
                    },
                    &|line| line["properties"][name] == value,
                ),
                "KEYS" => {
                    let Some(key) = value.split(' ').find(|key| !key.is_empty()) else {
                        continue;
                    };
                    let filter = Filter {
                        key: Some(TextPattern::new(key)),
                        ..Filter::default()
                    };
                    ask(filter, &|line| {
                        let keys = line["properties"][name].as_str().unwrap_or("");
                        keys.split(' ').any(|found| found == key)
                    });
                }
                _ => {}
            }
        }
    }
    filters
}

/// The rows are compared in every case, and the filters in every eighth.
#[test]
fn the_messages_table_holds_what_the_dump_prints() {
    // Each filter reads the store again, and most cases have the same messages.
    let cases: Vec<_> = (0..).zip(cases()).collect();
    let answers = parallel_map(&cases, |(nth, case)| {
        let store = store_of(case.store());
        let lines = dump(&store);
        let known = RecoveredLogState::default();
        let all = rows(&store, &known, &Filter::default());
        assert_eq!(all.len(), lines.len(), "{}", case.label());
        for (row, line) in all.iter().zip(&lines) {
            assert!(agree(row, line), "{}: {row:?} and {line}", case.label());
        }
        if nth % 8 > 0 {
            return 0;
        }
        let filters = filters(&lines);
        for (filter, wanted) in &filters {
            let hits: Vec<Id> = rows(&store, &known, filter).iter().map(id).collect();
            assert_eq!(&hits, wanted, "{}: {filter:?}", case.label());
        }
        filters.len()
    });
    assert!(answers.iter().sum::<usize>() > 1000, "filters were tried");
}

/// A bit is flipped in a body in the last file. That message is marked as corrupt, and it and all
/// later ones as truncated.
#[test]
fn truncated_and_corrupt_messages_are_marked() {
    let case = case("crash-crc-last-file");
    let store = store_of(case.store());
    let outcome = recover(&store, &recovery_options(&case)).outcome;
    let known = RecoveredLogState::of(&outcome);
    let process_offset = case.golden["recovery"]["processOffset"].as_i64().unwrap();
    let only = |only| Filter {
        only: Some(only),
        ..Filter::default()
    };
    let cut = rows(&store, &known, &only(RowCategory::Cut));
    assert_eq!(
        cut.len() as u64,
        outcome.ledger.cut_readable.messages.unwrap()
            + outcome.ledger.cut_unreadable.messages.unwrap()
    );
    assert!(
        cut.iter()
            .all(|row| row.log_offset.unwrap() >= process_offset)
    );
    let kept = rows(&store, &known, &only(RowCategory::Kept));
    assert!(
        kept.iter()
            .all(|row| row.log_offset.unwrap() < process_offset && row.fate == RowFate::Kept)
    );
    let wrong = rows(&store, &known, &only(RowCategory::Wrong));
    assert_eq!(wrong.len(), 1);
    assert_eq!(wrong[0].log_offset, Some(process_offset));
    assert_eq!(wrong[0].wrong[0].id, "body-crc");
}

fn settings(asked: &RecoveryOptions, outcome: &storescope_model::Outcome) -> RecoveryOptions {
    RecoveryOptions {
        settings: outcome.options.settings_as_strings(),
        ..asked.clone()
    }
}

/// Covers a cleanly shut down store, and a crashed one after recovery.
#[test]
fn every_queue_and_index_entry_of_an_intact_store_matches_its_message() {
    for (release, name, image) in [
        ("4.9.3", "clean-shutdown", StoreSnapshotPoint::Before),
        ("4.9.3", "crash-intact", StoreSnapshotPoint::AfterReput),
        // This version also indexes tags.
        ("5.5.0", "clean-shutdown", StoreSnapshotPoint::Before),
    ] {
        let case = case_of(release, name);
        let before = store_of(case.store());
        let recovered = recover(&before, &recovery_options(&case));
        let asked = settings(&recovery_options(&case), &recovered.outcome);
        let known = RecoveredLogState::of(&recovered.outcome);
        let store = match image {
            StoreSnapshotPoint::Before => before.clone(),
            _ => recovered.stages.last().unwrap().after.to_store(),
        };
        let mut seen = 0;
        let lanes = &recovered.outcome.map.lanes;
        for lane in lanes.iter().filter(|lane| lane.kind != LaneKind::Log) {
            let list = input::model_for(&store, &asked)
                .queue_or_index_entry_list(
                    BrowseContext::of(&store, &asked, &known),
                    lane.kind,
                    &lane.name,
                    image,
                )
                .unwrap();
            let rows = input::model_for(&store, &asked)
                .check_all_entries(BrowseContext::of(&store, &asked, &known), &list)
                .unwrap();
            assert_eq!(rows.len() as u64, list.rows());
            for row in rows {
                assert_eq!(row.wrong, None, "{name} {}: {row:?}", lane.name);
                seen += usize::from(row.target.is_some());
            }
        }
        assert!(seen > 20, "{name}: {seen} links");
    }
}

/// The queue points past the new end of the log.
#[test]
fn entries_of_truncated_messages_are_wrong_before_startup_and_gone_after_it() {
    let case = case("crash-crc-last-file");
    let before = store_of(case.store());
    let recovered = recover(&before, &recovery_options(&case));
    let asked = settings(&recovery_options(&case), &recovered.outcome);
    let known = RecoveredLogState::of(&recovered.outcome);
    let after = recovered.stages.last().unwrap().after.to_store();
    let wrong = |store: &Store, image| {
        let lanes = recovered.outcome.map.lanes.iter();
        let mut ids = Vec::new();
        for lane in lanes.filter(|lane| lane.kind == LaneKind::Queue) {
            let list = input::model_for(store, &asked)
                .queue_or_index_entry_list(
                    BrowseContext::of(store, &asked, &known),
                    lane.kind,
                    &lane.name,
                    image,
                )
                .unwrap();
            let first = input::model_for(store, &asked)
                .first_invalid_entry(BrowseContext::of(store, &asked, &known), &list)
                .unwrap();
            let rows = input::model_for(store, &asked)
                .check_all_entries(BrowseContext::of(store, &asked, &known), &list)
                .unwrap();
            assert_eq!(
                first,
                rows.iter()
                    .position(|row| row.wrong.is_some())
                    .map(|at| at as u64)
            );
            ids.extend(
                rows.into_iter()
                    .filter_map(|row| row.wrong)
                    .map(|why| why.id),
            );
        }
        ids
    };
    let cut = wrong(&before, StoreSnapshotPoint::Before);
    assert_eq!(cut.len() as u64, recovered.outcome.counts.queue_entries_cut);
    assert!(cut.iter().all(|id| id == "cut"));
    assert_eq!(
        wrong(&after, StoreSnapshotPoint::AfterReput),
        Vec::<String>::new()
    );
}

#[test]
fn entries_of_messages_that_retention_deleted_are_not_wrong() {
    let case = case("clean-shutdown");
    let mut store = store_of(case.store());
    let oldest = StorePath::new("commitlog/00000000000000000000");
    assert!(store.get(&oldest).is_some());
    store.remove(&oldest);
    let outcome = recover(&store, &recovery_options(&case)).outcome;
    let asked = settings(&recovery_options(&case), &outcome);
    let known = RecoveredLogState::of(&outcome);
    let broker = input::model_for(&store, &asked);
    let context = || BrowseContext::of(&store, &asked, &known);
    for kind in [LaneKind::Queue, LaneKind::Index] {
        let mut expired = 0;
        for lane in outcome.map.lanes.iter().filter(|lane| lane.kind == kind) {
            let list = broker.queue_or_index_entry_list(
                context(),
                kind,
                &lane.name,
                StoreSnapshotPoint::Before,
            );
            for row in broker.check_all_entries(context(), &list.unwrap()).unwrap() {
                assert_eq!(row.wrong, None, "{}: {row:?}", lane.name);
                expired += usize::from(row.note.is_some_and(|note| note.id == "expired"));
            }
        }
        assert!(expired > 0, "{kind:?}");
    }
}

/// Looks up every key of an intact store with the broker's algorithm.
#[test]
fn every_key_is_found_where_the_broker_finds_it() {
    let case = case("clean-shutdown");
    let store = store_of(case.store());
    let recovered = recover(&store, &recovery_options(&case));
    let asked = settings(&recovery_options(&case), &recovered.outcome);
    let known = RecoveredLogState::of(&recovered.outcome);
    let look = |topic: &str, key: &str| {
        let key = KeyQuery {
            topic: topic.to_owned(),
            key: key.to_owned(),
            from_ms: 0,
            to_ms: i64::MAX,
            most: 64,
        };
        input::model_for(&store, &asked)
            .query_by_key(
                BrowseContext::of(&store, &asked, &known),
                &key,
                StoreSnapshotPoint::Before,
            )
            .unwrap()
    };
    let mut tried = 0;
    let lines = dump(&store);
    for (row, line) in rows(&store, &known, &Filter::default()).iter().zip(&lines) {
        let RowContent::Message(message) = &row.what else {
            continue;
        };
        // The keys of a rolled-back transaction are not indexed.
        if line["sysFlag"].as_i64().unwrap() & 12 == 12 {
            continue;
        }
        let Some(key) = &message.unique_key else {
            continue;
        };
        let found = look(&message.topic, key).found;
        assert!(
            found
                .iter()
                .any(|found| Some(found.log_offset) == row.log_offset && found.has_key),
            "{key}: {found:?}"
        );
        tried += 1;
    }
    assert!(tried > 10, "{tried} keys");
    let none = look("NoSuchTopic", "no-such-key");
    assert!(none.found.iter().all(|found| !found.has_key));
    assert!(
        none.files
            .iter()
            .all(|file| file.slot.is_some() || file.ended.is_none())
    );
}

/// A consumer reads all messages of a queue in sequence. A tag filter accepts those with the tag's
/// hash.
#[test]
fn a_consumer_reads_a_queue_from_entry_to_message() {
    let case = case("clean-shutdown");
    let store = store_of(case.store());
    let recovered = recover(&store, &recovery_options(&case));
    let asked = settings(&recovery_options(&case), &recovered.outcome);
    let known = RecoveredLogState::of(&recovered.outcome);
    let lines = dump(&store);
    let messages = rows(&store, &known, &Filter::default());
    // Prepared and rolled-back transactional messages get no queue entry.
    let consumed = |line: &Value| matches!(line["sysFlag"].as_i64().unwrap_or(0) & 12, 0 | 8);
    let messages: Vec<_> = messages
        .iter()
        .zip(&lines)
        .filter_map(|(row, line)| consumed(line).then_some(row))
        .filter_map(|row| match &row.what {
            RowContent::Message(message) => Some((row, &**message)),
            RowContent::Record(_) | RowContent::End(_) => None,
        })
        .collect();
    let queues: BTreeSet<(String, i32)> = messages
        .iter()
        // A delayed message's entry has its delivery time instead of a tag hash.
        .filter(|(_, message)| message.tag.is_some() && message.topic != "SCHEDULE_TOPIC_XXXX")
        .map(|(_, message)| (message.topic.clone(), message.queue))
        .collect();
    assert!(!queues.is_empty());
    for (topic, queue) in queues {
        let of_queue: Vec<_> = messages
            .iter()
            .filter(|(_, message)| message.topic == topic && message.queue == queue)
            .collect();
        let pull = |offset, tags: &str| {
            let pull = PullRequest {
                queue: format!("{topic}/{queue}"),
                offset,
                tags: tags.to_owned(),
                most: 1000,
            };
            input::model_for(&store, &asked)
                .simulate_pull(
                    BrowseContext::of(&store, &asked, &known),
                    &pull,
                    StoreSnapshotPoint::Before,
                )
                .unwrap()
        };
        let all = pull(0, "*");
        assert_eq!(all.status, "FOUND", "{topic}/{queue}");
        assert_eq!(
            all.units.iter().filter(|unit| unit.taken).count(),
            of_queue.len()
        );
        assert_eq!(all.next_offset, all.max_offset);
        // A subscription splits a tag that contains a separator into two tags.
        let mut tags = of_queue
            .iter()
            .filter_map(|(_, message)| message.tag.clone());
        let Some(tag) = tags.find(|tag| !tag.contains("||")) else {
            continue;
        };
        let with_tag = of_queue
            .iter()
            .filter(|(_, message)| message.tag.as_ref() == Some(&tag));
        let tagged = pull(0, &tag);
        assert_eq!(
            tagged.units.iter().filter(|unit| unit.taken).count(),
            with_tag.count(),
            "{topic}/{queue} {tag}"
        );
        assert_eq!(pull(all.max_offset, "*").status, "OFFSET_OVERFLOW_ONE");
        assert_eq!(
            pull(all.max_offset + 9, "*").status,
            "OFFSET_OVERFLOW_BADLY"
        );
    }
}
