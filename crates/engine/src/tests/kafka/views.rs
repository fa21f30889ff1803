//! The views of a Kafka directory list the same records and filter matches as the real broker's
//! dump.

use crate::input;
use crate::operations::message_search::MessageSearch;
use crate::tests::checks::check_without_plans;
use analysed::kafka::Recover;
use analysed::kafka::{Case, KafkaCase, case, cases, representative_cases};
use analysed::{assert_none, parallel_map};
use serde_json::Value;
use std::cell::Cell;
use std::collections::BTreeSet;
use std::rc::Rc;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::Location;
use storescope_model::broker::{BrowseContext, RecoveryOptions};
use storescope_model::contents::filter::{Filter, RowCategory, TextPattern};
use storescope_model::contents::rows::{
    BatchRecord, EntryRow, FetchFrom, FetchRequest, MessageRow, RecoveredLogState, RowContent,
    RowFate,
};
use storescope_model::replay::map::LaneKind;
use storescope_model::replay::trace::StoreSnapshotPoint;

/// Returns all rows that match a filter. It searches and reads in small steps, as the page does.
fn rows(
    store: &Store,
    asked: &RecoveryOptions,
    known: &RecoveredLogState,
    filter: &Filter,
) -> Vec<MessageRow> {
    let mut hits = MessageSearch::of(filter.clone(), asked);
    while hits.read().next.is_some() {
        hits.resume(store, known, 700).unwrap();
    }
    let mut rows = Vec::new();
    while (rows.len() as u64) < hits.rows() {
        let from = rows.len() as u64;
        let window = hits.get(store, known, from, 37).unwrap();
        assert!(!window.is_empty(), "row {from} of {}", hits.rows());
        rows.extend(window);
    }
    rows
}

fn of_record(row: &MessageRow) -> Option<&BatchRecord> {
    match &row.what {
        RowContent::Record(record) => Some(record),
        RowContent::Message(_) | RowContent::End(_) => None,
    }
}

/// A record's line in the dump, with the lines of its batch and its segment.
struct Line<'d> {
    file: &'d str,
    batch: &'d Value,
    record: &'d Value,
}

fn lines(dump: &[Value]) -> Vec<Line<'_>> {
    let (mut file, mut batch) = ("", &Value::Null);
    let mut found = Vec::new();
    for line in dump {
        match line["t"].as_str().unwrap() {
            "log" => file = line["file"].as_str().unwrap(),
            "batch" => batch = line,
            "rec" => found.push(Line {
                file,
                batch,
                record: line,
            }),
            _ => {}
        }
    }
    found
}

fn size_and_crc(bytes: Option<&[u8]>) -> Value {
    match bytes {
        Some(bytes) => serde_json::json!([bytes.len(), crc32fast::hash(bytes)]),
        None => Value::Null,
    }
}

/// Describes how a row or its decoded record differs from the real broker's dump.
fn difference(
    store: &Store,
    asked: &RecoveryOptions,
    row: &MessageRow,
    line: &Line<'_>,
) -> Option<String> {
    let record = of_record(row)?;
    let opened = input::model_for(store, asked)
        .message_details(store, asked, &row.place)
        .unwrap();
    let part = |no: usize| size_and_crc(opened.parts[no].bytes.as_deref());
    let time = line.record["ts"].as_i64().filter(|time| *time >= 0);
    let batch = &record.batch;
    let known = |name: &str, ours: Value| line.batch[name].is_null() || line.batch[name] == ours;
    let headers = line.record["hdr"].as_array().map_or(0, Vec::len);
    let agree = [
        ("file", row.place.file.as_str() == line.file),
        ("pos", line.batch["pos"] == batch.position),
        ("size", line.batch["size"] == batch.size),
        ("base", known("base", batch.base_offset.into())),
        ("magic", line.batch["magic"] == batch.magic),
        ("codec", known("codec", batch.codec.clone().into())),
        ("pid", known("pid", batch.producer_id.into())),
        ("epoch", known("epoch", batch.producer_epoch.into())),
        ("txn", known("txn", batch.transactional.into())),
        ("control", known("control", batch.control.into())),
        ("off", line.record["off"] == record.offset),
        ("ts", time == record.time_ms),
        ("key", part(0) == line.record["key"]),
        ("val", part(1) == line.record["val"]),
        ("hdr", headers == record.headers.len()),
    ];
    let differs = agree.iter().find(|(_, agrees)| !agrees)?.0;
    Some(format!(
        "{differs}: {row:?} and {} {}",
        line.batch, line.record
    ))
}

/// Returns true for bytes that are not a batch. The real broker stops reading there, but the table
/// continues.
fn is_gap(row: &MessageRow) -> bool {
    matches!(&row.what, RowContent::End(word) if word == "no-batch" || word == "zeros")
}

/// Every dumped record, in every format and codec, is a row that can be opened. Extra rows occur
/// only after the real reader has stopped.
#[test]
fn the_records_table_matches_the_real_brokers_dump() {
    let cases = representative_cases();
    let found = parallel_map(&cases, |case| {
        let (store, asked) = (case.store(), case.recovery_options());
        let all = rows(
            &store,
            &asked,
            &RecoveredLogState::default(),
            &Filter::default(),
        );
        let dump = case.dump();
        let mut lines = lines(&dump);
        lines.sort_by_key(|line| line.file);
        let mut lines = lines.iter();
        for rows in all.chunk_by(|one, two| one.place.file == two.place.file) {
            let reached = rows.iter().take_while(|row| !is_gap(row));
            for row in reached.filter(|row| of_record(row).is_some()) {
                let Some(line) = lines.next() else {
                    return Some(format!("the dump has no {row:?}"));
                };
                if let Some(difference) = difference(&store, &asked, row, line) {
                    return Some(difference);
                }
            }
        }
        let more = lines.next()?;
        Some(format!("no row of {} {}", more.file, more.record))
    });
    assert_none(cases.iter().map(|case| case.label()), found);
}

/// Overwrites the middle of a segment. Only the records of the affected batches disappear.
#[test]
fn records_after_a_corrupt_range_are_found() {
    let case = case("3.9.2", "crash-undamaged");
    let (asked, known) = (case.recovery_options(), RecoveredLogState::default());
    let path = "mix-0/00000000000000000143.log";
    let of_file = |store: &Store| {
        let mut all = rows(store, &asked, &known, &Filter::default());
        all.retain(|row| row.place.file.as_str() == path);
        all
    };
    let before = of_file(&case.store());
    let (from, to) = (2000, 2100);
    let mut bytes = case.files()[path].clone();
    bytes[from..to].fill(0xff);
    let mut store = case.store();
    store.insert(StorePath::new(path), Rc::new(bytes));
    let after = of_file(&store);
    let is_hit = |row: &&MessageRow| {
        let batch = &of_record(row).unwrap().batch;
        let end = batch.position + batch.size;
        batch.position < to as u64 && end > from as u64
    };
    let hit = before.iter().filter(is_hit).count();
    let left = after.iter().filter(|row| of_record(row).is_some());
    let sound: Vec<_> = left.filter(|row| row.wrong.is_empty()).collect();
    assert!(hit > 0 && hit < before.len());
    assert_eq!(sound.len(), before.len() - hit);
    let last = sound.last().unwrap();
    let opened = input::model_for(&store, &asked)
        .message_details(&store, &asked, &last.place)
        .unwrap();
    let heading = format!("mix-0 #{}", of_record(last).unwrap().offset);
    assert_eq!(opened.heading, Some(heading));
}

/// Any byte of a record or batch header leads to the record's row. In a compressed batch it leads
/// to the requested record.
#[test]
fn every_record_is_found_by_its_location() {
    for case in [
        case("3.9.2", "crash-undamaged"),
        case("0.10.2.2", "crash-undamaged"),
    ] {
        let (store, asked, known) = (
            case.store(),
            case.recovery_options(),
            RecoveredLogState::default(),
        );
        let mut hits = MessageSearch::of(Filter::default(), &asked);
        while hits.read().next.is_some() {
            hits.resume(&store, &known, 700).unwrap();
        }
        let rows = hits.get(&store, &known, 0, hits.rows()).unwrap();
        let mut inner = 0;
        for (at, row) in (0u64..).zip(&rows) {
            let found = hits.row_of(&store, &known, &row.place).unwrap();
            assert_eq!(found, Some(at), "{}: {row:?}", case.label());
            inner += usize::from(row.place.inner.is_some_and(|inner| inner > 0));
            let Some(record) = of_record(row) else {
                continue;
            };
            let mut head = row.place.clone();
            (head.offset, head.inner) = (record.batch.position, None);
            let first = hits.row_of(&store, &known, &head).unwrap().unwrap();
            let begins = |row: &MessageRow| (row.place.file.clone(), row.begins());
            assert_eq!(begins(&rows[first as usize]), begins(row));
            assert!(first == 0 || begins(&rows[first as usize - 1]) != begins(row));
        }
        assert!(inner > 0 && rows.len() > 64, "{}", case.label());
    }
}

#[test]
fn records_are_marked_truncated_exactly_where_the_real_loader_truncated() {
    let mut cases = representative_cases();
    cases.retain(|case| case.starts());
    let marked = parallel_map(&cases, |case| {
        let outcome = case.recover();
        let known = RecoveredLogState::of(&outcome);
        let all = rows(
            &case.store(),
            &case.recovery_options(),
            &known,
            &Filter::default(),
        );
        let cut = Filter {
            only: Some(RowCategory::Cut),
            ..Filter::default()
        };
        let cut = rows(&case.store(), &case.recovery_options(), &known, &cut);
        let mut expected = Vec::new();
        for row in all.iter().filter(|row| of_record(row).is_some()) {
            let fate = outcome
                .files
                .iter()
                .find(|file| file.path == row.place.file);
            let left = fate.and_then(|file| file.after).unwrap_or(0);
            let is_cut = row.begins() >= left;
            assert_eq!(
                row.fate == RowFate::Cut,
                is_cut,
                "{}: {row:?}",
                case.label()
            );
            if is_cut {
                expected.push(row.clone());
            }
        }
        assert_eq!(cut, expected, "{}", case.label());
        cut.len()
    });
    assert!(marked.iter().filter(|cut| **cut > 0).count() > 20);
}

/// The expected matches are computed from the unfiltered rows and their records.
#[test]
fn filters_select_records_by_their_own_and_their_batches_fields() {
    let case = case("3.9.2", "crash-undamaged");
    let (store, asked) = (case.store(), case.recovery_options());
    let known = RecoveredLogState::of(&case.recover());
    let all = rows(&store, &asked, &known, &Filter::default());
    let opened = |row: &MessageRow| {
        input::model_for(&store, &asked)
            .message_details(&store, &asked, &row.place)
            .unwrap()
    };
    let middle = &all[all.len() / 2];
    let record = of_record(middle).unwrap();
    let key = String::from_utf8(opened(middle).parts[0].bytes.clone().unwrap()).unwrap();
    let value = opened(middle).parts[1].bytes.clone().unwrap();
    let text = String::from_utf8_lossy(&value[1..value.len().min(9)]).into_owned();
    let holds = |bytes: &Option<Vec<u8>>, text: &str| {
        let bytes = bytes.as_deref().unwrap_or(&[]);
        bytes
            .windows(text.len())
            .any(|part| part == text.as_bytes())
    };
    type RecordPredicate<'a> = Box<dyn Fn(&MessageRow, &BatchRecord) -> bool + 'a>;
    let asks: [(Filter, RecordPredicate); 8] = [
        (
            Filter {
                topic: Some(TextPattern::new(&record.topic)),
                queue: Some(0..=0),
                ..Filter::default()
            },
            Box::new(|_, one| one.topic == record.topic && one.partition == Some(0)),
        ),
        (
            Filter {
                queue_offset: Some(record.offset - 5..=record.offset),
                ..Filter::default()
            },
            Box::new(|_, one| (record.offset - 5..=record.offset).contains(&one.offset)),
        ),
        (
            Filter {
                key: Some(TextPattern::new(&key)),
                ..Filter::default()
            },
            Box::new(|row, _| opened(row).parts[0].bytes.as_deref() == Some(key.as_bytes())),
        ),
        (
            Filter {
                value: Some(TextPattern::new(&text)),
                ..Filter::default()
            },
            Box::new(|row, _| holds(&opened(row).parts[1].bytes, &text)),
        ),
        (
            Filter {
                store_ms: record.time_ms.map(|time| time - 3..=time),
                ..Filter::default()
            },
            Box::new(|_, one| {
                let time = record.time_ms.unwrap();
                one.time_ms
                    .is_some_and(|one| (time - 3..=time).contains(&one))
            }),
        ),
        (
            Filter {
                codec: Some(TextPattern::new("zstd")),
                ..Filter::default()
            },
            Box::new(|_, one| one.batch.codec.as_deref() == Some("zstd")),
        ),
        (
            Filter {
                producer: Some(-1..=-1),
                ..Filter::default()
            },
            Box::new(|_, one| one.batch.producer_id == -1),
        ),
        (
            Filter {
                any: vec![TextPattern::new(&key)],
                ..Filter::default()
            },
            Box::new(|row, _| {
                let opened = opened(row);
                let headers = opened
                    .properties
                    .iter()
                    .flat_map(|(name, value)| [name, value]);
                opened.parts.iter().any(|part| holds(&part.bytes, &key))
                    || headers.into_iter().any(|text| text.contains(&key))
            }),
        ),
    ];
    for (filter, is) in asks {
        let records = all.iter().filter_map(|row| Some((row, of_record(row)?)));
        let expected: Vec<&MessageRow> = records
            .filter(|(row, record)| is(row, record))
            .map(|(row, _)| row)
            .collect();
        assert!(!expected.is_empty(), "{filter:?}");
        let found = rows(&store, &asked, &known, &filter);
        assert_eq!(found.iter().collect::<Vec<_>>(), expected, "{filter:?}");
    }
}

/// Returns the entries of every index file of every partition.
fn entries(
    case: &Case,
    known: &RecoveredLogState,
    is_wanted: impl Fn(&StorePath) -> bool,
) -> Vec<(LaneKind, EntryRow)> {
    let (store, asked) = (case.store(), case.recovery_options());
    let mut found = Vec::new();
    let partitions = store.dirs().map(|dir| (LaneKind::Queue, dir.clone()));
    let files = store
        .files()
        .map(|(path, _)| (LaneKind::Index, path.clone()));
    for (kind, path) in partitions.chain(files) {
        if kind == LaneKind::Index && !is_wanted(&path) {
            continue;
        }
        let image = StoreSnapshotPoint::Before;
        let list = input::model_for(&store, &asked)
            .queue_or_index_entry_list(
                BrowseContext::of(&store, &asked, known),
                kind,
                path.as_str(),
                image,
            )
            .unwrap();
        let rows = input::model_for(&store, &asked)
            .check_all_entries(BrowseContext::of(&store, &asked, known), &list)
            .unwrap();
        assert_eq!(rows.len() as u64, list.rows());
        for (at, row) in (0u64..).zip(&rows) {
            assert_eq!(row.fields.rows.len(), list.columns.len(), "{row:?}");
            assert_eq!(list.row_at(&row.place), Some(at));
            let whose = input::model_for(&store, &asked).queue_or_index_of_file(
                &store,
                kind,
                &row.place.file,
            );
            assert_eq!(whose.as_deref(), Some(path.as_str()));
        }
        found.extend(rows.into_iter().map(|row| (kind, row)));
    }
    found
}

/// Covers cleanly shut down directories and crashed ones without damage.
#[test]
fn every_entry_of_an_intact_index_matches_its_batch() {
    let mut sound = cases();
    sound.retain(|case| ["clean-shutdown", "crash-undamaged"].contains(&case.name.as_str()));
    assert!(sound.len() >= 10);
    let wrong = parallel_map(&sound, |case| {
        let all = entries(case, &RecoveredLogState::of(&case.recover()), |_| true);
        let linked = all.iter().filter(|(_, row)| row.target.is_some());
        assert!(linked.count() > 30, "{}", case.label());
        let wrong = all.iter().find(|(_, row)| row.wrong.is_some());
        wrong.map(|wrong| format!("{wrong:?}"))
    });
    assert_none(sound.iter().map(|case| case.label()), wrong);
}

/// `check` finds every entry that the list marks as wrong. It can find more in a damaged log,
/// because it scans and the list only looks up. In an intact log both agree.
#[test]
fn wrong_entries_are_those_that_a_check_finds() {
    let cases = cases();
    let marked = parallel_map(&cases, |case| {
        let checked =
            check_without_plans(&case.store(), &case.recovery_options(), &mut |_| {}).unwrap();
        let findings = checked.findings.into_iter();
        let of_check: BTreeSet<_> = findings
            .filter(|finding| finding.id == "k-index-entry")
            .map(|finding| finding.place.unwrap())
            .map(|place| (place.file, place.offset))
            .collect();
        let files: BTreeSet<_> = of_check.iter().map(|(file, _)| file.clone()).collect();
        let of_list: BTreeSet<_> = entries(case, &RecoveredLogState::default(), |path| {
            files.contains(path)
        })
        .into_iter()
        .filter(|(kind, row)| {
            let says = row.wrong.as_ref().map_or("", |why| why.id.as_str());
            *kind == LaneKind::Index && ["k-no-batch", "k-entry-offset", "short"].contains(&says)
        })
        .map(|(_, row)| (row.place.file, row.place.offset))
        .collect();
        // A check lists no more than so many of a kind in one file.
        if of_check.len() < 50 {
            assert!(of_list.is_subset(&of_check), "{}", case.label());
        }
        if case.name.starts_with("index-") && of_check.len() < 50 {
            assert_eq!(of_list, of_check, "{}", case.label());
        }
        of_list.len()
    });
    assert!(marked.iter().filter(|marked| **marked > 0).count() > 100);
}

/// Looks up every record by offset through the index, and by time as the first record that is not
/// older.
#[test]
fn every_record_is_read_as_a_consumer_reads_it() {
    let mut sound = cases();
    sound.retain(|case| case.name == "clean-shutdown");
    let found = parallel_map(&sound, |case| {
        let (store, asked) = (case.store(), case.recovery_options());
        let outcome = case.recover();
        let known = RecoveredLogState::of(&outcome);
        let all = rows(&store, &asked, &known, &Filter::default());
        let fetch = |partition: &str, from| {
            let fetch = FetchRequest {
                partition: partition.to_owned(),
                from,
            };
            input::model_for(&store, &asked)
                .simulate_fetch(
                    BrowseContext::of(&store, &asked, &known),
                    &fetch,
                    StoreSnapshotPoint::Before,
                )
                .unwrap()
        };
        for partition in &outcome.partitions {
            let start = partition.log_start.after.unwrap();
            let records: Vec<&MessageRow> = all
                .iter()
                .filter(|row| row.place.file.parent().as_str() == partition.name)
                .filter(|row| of_record(row).is_some_and(|record| record.offset >= start))
                .collect();
            for row in &records {
                let record = of_record(row).unwrap();
                let found = fetch(&partition.name, FetchFrom::Offset(record.offset));
                let last = found.steps.last().and_then(|step| step.target.as_ref());
                if found.status != "FOUND" || last.map(|target| &target.place) != Some(&row.place) {
                    return Some(format!("{record:?}: {found:?}"));
                }
                let Some(time) = record.time_ms else {
                    continue;
                };
                let found = fetch(&partition.name, FetchFrom::Time(time));
                if case.release.starts_with("0.8") {
                    assert_eq!(found.status, "NO_TIME_INDEX");
                    continue;
                }
                let young = |row: &&&MessageRow| of_record(row).unwrap().time_ms >= Some(time);
                let first = records.iter().find(young).map(|row| &row.place);
                let last = found.steps.last().and_then(|step| step.target.as_ref());
                if found.status != "FOUND" || last.map(|target| &target.place) != first {
                    return Some(format!("{time}, first {first:?}: {found:?}"));
                }
            }
            let end = partition.log_end.after.unwrap();
            let at = |offset| fetch(&partition.name, FetchFrom::Offset(offset)).status;
            assert_eq!(at(end), "AT_THE_END");
            assert_eq!(at(end + 1), "OFFSET_OUT_OF_RANGE");
            assert_eq!(at(start - 1), "OFFSET_OUT_OF_RANGE");
        }
        None
    });
    assert_none(sound.iter().map(|case| case.label()), found);
}

/// A file that counts the bytes read from it.
struct CountingFile {
    bytes: Vec<u8>,
    read: Rc<Cell<usize>>,
}

impl ReadAt for CountingFile {
    fn size(&self) -> u64 {
        self.bytes.size()
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        self.read.set(self.read.get() + buf.len());
        self.bytes.read_exact_at(offset, buf)
    }
}

/// Simulates a click on the last batch of a large segment.
#[test]
fn inspecting_one_batch_does_not_read_the_earlier_ones() {
    let case = case("3.9.2", "crash-rp-zero");
    let mut logs = case
        .files()
        .iter()
        .filter(|(path, _)| path.ends_with(".log"));
    let (_, log) = logs.find(|(_, bytes)| bytes.len() > 100).unwrap();
    let size = 12 + u32::from_be_bytes(log[8..12].try_into().unwrap()) as usize;
    let (mut bytes, mut index) = (Vec::new(), Vec::new());
    let mut last = 0;
    for number in 0u32..(8 << 20) / size as u32 {
        last = bytes.len() as u64;
        if number % 32 == 0 {
            index.extend([number * 100, last as u32].map(u32::to_be_bytes).concat());
        }
        // A batch's checksum leaves out its offset.
        bytes.extend(u64::from(number * 100).to_be_bytes());
        bytes.extend(&log[8..size]);
    }
    let (read, all) = (Rc::new(Cell::new(0)), bytes.len());
    let path = StorePath::new("orders-0/00000000000000000000.log");
    let mut store = Store::new("logs");
    store.insert(
        path.clone(),
        Rc::new(CountingFile {
            bytes,
            read: read.clone(),
        }),
    );
    let named = StorePath::new("orders-0/00000000000000000000.index");
    store.insert(named, Rc::new(index));

    let place = Location::before(&path, last + 5, 1);
    let fields = input::model_for(&store, &case.recovery_options()).decode_fields_at(
        &store,
        &case.recovery_options(),
        &place,
    );
    assert_eq!(fields.unwrap().start, last);
    assert!(read.get() < all / 8, "{} of {all} bytes", read.get());
}
