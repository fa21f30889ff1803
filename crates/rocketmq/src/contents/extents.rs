//! Measures how far the preallocated files of a store are written, without a recovery.

use crate::format::consume_queue::{self, UNIT_U64, Unit};
use crate::format::index_file::read_header;
use std::collections::BTreeMap;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{long_of, pos_of};
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadAt, ReadError, Store, read_range};
use storescope_model::replay::map::{DiskExtents, LaneKind, MapFile, StoreMap};
use storescope_model::replay::trace::LaneEnd;

/// Returns the end of the log, of each queue and of each index file in `map`.
pub(crate) fn extents_on_disk(store: &Store, map: &StoreMap) -> Result<DiskExtents, ReadError> {
    let mut last_first = Vec::from_iter(&map.files);
    last_first.sort_by_key(|file| std::cmp::Reverse(file.start));
    let mut log_end = None;
    let mut ends = BTreeMap::new();
    for entry in last_first {
        let (Some(file), Some(lane)) = (store.get(&entry.path), map.lanes.get(entry.lane)) else {
            continue;
        };
        let in_file = |error: ReadError| error.in_file(entry.path.as_str());
        let end = ends.entry(entry.lane).or_insert(None);
        match lane.kind {
            LaneKind::Log if log_end.is_none() => {
                let written = end_of_data(&**file, 0).map_err(in_file)?;
                log_end = (written > 0).then(|| entry.start.saturating_add(long_of(written)));
            }
            LaneKind::Queue if end.is_none() => {
                *end = queue_end(entry, &**file).map_err(in_file)?
            }
            LaneKind::Index => {
                *end = read_header(&entry.path, &**file)?.map(|header| LaneEnd {
                    entries: header.entries(),
                    log_offset: header.end_phy_offset,
                });
            }
            LaneKind::Log | LaneKind::Queue => {}
        }
    }
    ends.remove(&crate::startup::LOG_LANE);
    let or_empty = |(lane, end): (usize, Option<_>)| (lane, end.unwrap_or(LaneEnd::EMPTY));
    Ok(DiskExtents {
        log_end: log_end.unwrap_or(0),
        lanes: ends.into_iter().map(or_empty).collect(),
    })
}

/// Returns the end of the last entry in a queue file, or `None` if it points to no message.
fn queue_end(entry: &MapFile, file: &dyn ReadAt) -> Result<Option<LaneEnd>, ReadError> {
    let count = end_of_data(file, 0)?.div_ceil(UNIT_U64);
    let end = count.min(file.size() / UNIT_U64).saturating_mul(UNIT_U64);
    let bytes = read_range(file, end.saturating_sub(UNIT_U64)..end)?;
    let last = consume_queue::parse_queue_entry(&mut Cursor::whole(&bytes), &mut ()).ok();
    Ok(last
        .filter(|last| *last != Unit::BLANK)
        .map(|last| LaneEnd {
            entries: long_of(pos_of(entry.start).saturating_add(end) / UNIT_U64),
            log_offset: last.offset.saturating_add(last.size.into()),
        }))
}
