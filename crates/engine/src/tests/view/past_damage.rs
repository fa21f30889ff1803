//! Tests that the message table continues after damage, and finds the rows at an offset or in a
//! range.

use crate::operations::message_search::MessageSearch;
use analysed::kafka::KafkaCase;
use analysed::{case, kafka, recover, recovery_options, store_of};
use storescope_bytes::store::Store;
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::filter::{Filter, RowCategory};
use storescope_model::contents::rows::{MessageRow, RecoveredLogState, RowContent};

const LOG: &str = "commitlog/00000000000000000000";

struct Table {
    store: Store,
    asked: RecoveryOptions,
    state: RecoveredLogState,
}

impl Table {
    fn of(store: Store, asked: RecoveryOptions) -> Self {
        let state = RecoveredLogState::of(&recover(&store, &asked).outcome);
        Self {
            store,
            asked,
            state,
        }
    }

    fn damaged(damage: impl FnOnce(&mut Vec<u8>)) -> Self {
        let case = case("crash-intact");
        let mut files = case.store();
        damage(files.files.get_mut(LOG).unwrap());
        Self::of(store_of(files), recovery_options(&case))
    }

    /// Searches and reads in small steps, as the page does.
    fn rows(&self, filter: Filter) -> Vec<MessageRow> {
        let mut search = MessageSearch::of(filter, &self.asked);
        while search.read().next.is_some() {
            search.resume(&self.store, &self.state, 700).unwrap();
        }
        let pages = (0..search.rows()).step_by(50);
        let rows = pages.flat_map(|from| search.get(&self.store, &self.state, from, 50).unwrap());
        let rows: Vec<MessageRow> = rows.collect();
        assert_eq!(rows.len() as u64, search.rows());
        rows
    }
}

fn offsets(rows: &[MessageRow]) -> Vec<i64> {
    let messages = rows
        .iter()
        .filter(|row| !matches!(row.what, RowContent::End(_)));
    messages.map(|row| row.log_offset.unwrap()).collect()
}

fn filter_at(offset: i64) -> Filter {
    Filter {
        stands_at: Some(offset..=offset),
        ..Filter::default()
    }
}

fn filter_in((from, to): (i64, i64), only: RowCategory) -> Filter {
    Filter {
        stands_at: Some(from..=to),
        only: Some(only),
        ..Filter::default()
    }
}

#[test]
fn a_damaged_range_is_one_row_and_every_later_message_is_listed() {
    let intact = offsets(&Table::damaged(|_| {}).rows(Filter::default()));
    let [from, to] = [intact[3], intact[6]].map(|offset| offset as usize);
    let remaining = [&intact[..3], &intact[6..]].concat();
    for (byte, end, why) in [
        (0, to, "zeroed"),
        (0, to - 9, "zeroed-front"),
        (0x5a, to, "damaged"),
    ] {
        let table = Table::damaged(|log| log[from..end].fill(byte));
        let rows = table.rows(Filter::default());
        assert_eq!(offsets(&rows), remaining, "{why}");
        let gap = &rows[3];
        assert_eq!(gap.what, RowContent::End(why.to_owned()));
        assert_eq!(
            (gap.place.offset, gap.place.length),
            (from as u64, (to - from) as u64)
        );
        let inside = table.rows(filter_at(intact[4]));
        assert_eq!(inside, std::slice::from_ref(gap));
        assert_eq!(
            table.rows(filter_in((0, intact[9]), RowCategory::Wrong)),
            inside
        );
    }
}

#[test]
fn a_size_field_that_is_too_large_hides_no_message() {
    let intact = offsets(&Table::damaged(|_| {}).rows(Filter::default()));
    let table = Table::damaged(|log| log[intact[3] as usize + 2] |= 0x10);
    assert_eq!(offsets(&table.rows(Filter::default())), intact);
}

#[test]
fn an_offset_or_a_range_finds_the_rows_that_a_full_scan_has_there() {
    let records = kafka::case("3.9.2", "crc-flip-first-batch");
    let records = Table::of(
        store_of(records.unpacked.clone()),
        records.recovery_options(),
    );
    for table in [Table::damaged(|log| log[2000..3000].fill(0)), records] {
        let all = offsets(&table.rows(Filter::default()));
        assert!(all.len() > 20);
        for offset in all.iter().step_by(7) {
            let found = offsets(&table.rows(filter_at(offset + 5)));
            assert_eq!(found.first(), Some(offset));
            assert!(found.iter().all(|other| other == offset));
        }
        let range = (all[all.len() / 4] + 1, all[all.len() - 3]);
        let inside = |offset: &&i64| (range.0..=range.1).contains(*offset);
        let counted = [RowCategory::Kept, RowCategory::Cut]
            .map(|only| offsets(&table.rows(filter_in(range, only))));
        assert_eq!(
            counted.concat(),
            Vec::from_iter(all.iter().filter(inside).copied())
        );
    }
}
