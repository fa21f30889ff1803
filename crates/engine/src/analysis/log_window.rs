//! Reads the records in a part of a log, and gives each the fate that the list of losses has.

use super::Analysis;
use std::collections::BTreeMap;
use storescope_bytes::store::ReadError;
use storescope_model::Progress;
use storescope_model::contents::log_records::{
    LogPoint, LogRecord, LogSlice, LogWindow, MAX_WINDOW_RECORDS, MessageIdentity, TopicTotals,
    WindowRequest,
};
use storescope_model::contents::loss_map::{LossClass, offsets_in_log};
use storescope_model::contents::loss_table::{LossFilter, LossTable};
use storescope_model::result::losses::{Loss, Slot};

impl Analysis {
    /// Reads what one picture of a log needs. `losses` are those of this analysis.
    pub fn log_window(
        &self,
        losses: &LossTable,
        request: WindowRequest,
    ) -> Result<LogWindow, ReadError> {
        let LogSlice { log, from, to } = &request.slice;
        let mut records = Vec::new();
        self.read_log(log, &LogPoint::Offset(*from), &mut |record| {
            let is_before_end = record.from < *to;
            if is_before_end && record.to > *from {
                records.push(record);
            }
            is_before_end && records.len() <= MAX_WINDOW_RECORDS
        })?;
        let first_omitted = records.get(MAX_WINDOW_RECORDS).map(|record| record.from);
        records.truncate(MAX_WINDOW_RECORDS);
        let read = (*from, first_omitted.unwrap_or(*to));
        let destroyed = self.assign_fates(losses, log, read, &mut records)?;
        records.extend(destroyed);

        let mut neighbours = match &request.focus {
            Some(focus) => self.neighbours(log, focus)?,
            None => Vec::new(),
        };
        if let (Some(first), Some(last)) = (neighbours.first(), neighbours.last()) {
            self.assign_fates(losses, log, (first.from, last.to), &mut neighbours)?;
        }
        Ok(LogWindow {
            records,
            is_complete: first_omitted.is_none(),
            neighbours,
            ..self.log_times(request)?
        })
    }

    /// Reads only the times for the axis of a picture.
    pub(crate) fn log_times(&self, request: WindowRequest) -> Result<LogWindow, ReadError> {
        let mut times = Vec::new();
        for &tick in &request.ticks {
            let record = self.last_record_by(&request.slice.log, tick)?;
            let time = record.and_then(|record| record.time_ms.filter(|_| tick < record.to));
            times.extend(time.map(|time| (tick, time)));
        }
        Ok(LogWindow {
            request,
            times,
            ..LogWindow::default()
        })
    }

    /// Counts the messages that begin in a slice, by topic. `losses` are those of this analysis.
    pub fn slice_totals(
        &self,
        losses: &LossTable,
        slice: &LogSlice,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Vec<TopicTotals>, ReadError> {
        let LogSlice { log, from, to } = slice;
        let mut topics: BTreeMap<String, TopicTotals> = BTreeMap::new();
        let add = |count: &mut u64, more: u64| *count = count.saturating_add(more);
        self.read_log(log, &LogPoint::Offset(*from), &mut |record| {
            if let Some(message) = record.message
                && (*from..*to).contains(&record.from)
            {
                add(&mut topics.entry(message.topic).or_default().intact, 1);
                // Only the offsets of a commit log are bytes.
                if log.is_empty() {
                    let (bytes, of) = (record.from.abs_diff(*from), to.abs_diff(*from));
                    progress(Progress { bytes, of });
                }
            }
            record.from < *to
        })?;
        self.each_loss(losses, log, (*from, *to), &mut |loss, (start, end)| {
            let count = match loss.slot {
                Slot::Queue { .. } if start < *from => return,
                Slot::Queue { .. } => loss.messages(),
                Slot::Partition { .. } => end.min(*to).abs_diff(start.max(*from)),
            };
            let totals = topics.entry(loss.topic.clone()).or_default();
            if !loss.readable {
                add(&mut totals.destroyed, count);
            }
            if loss.is_user_message() {
                add(&mut totals.lost, count);
                if let Some(is_consumed) = loss.consumed {
                    let unconsumed = totals.unconsumed.get_or_insert(0);
                    add(unconsumed, if is_consumed { 0 } else { count });
                }
            }
        })?;
        let named = |(topic, totals)| TopicTotals { topic, ..totals };
        Ok(topics.into_iter().map(named).collect())
    }

    /// Visits the losses that overlap `from..to`, each with its offsets.
    fn each_loss(
        &self,
        losses: &LossTable,
        log: &str,
        (from, to): (i64, i64),
        visit: &mut dyn FnMut(Loss, (i64, i64)),
    ) -> Result<(), ReadError> {
        let reread = &mut |visit: &mut dyn FnMut(Loss)| match self.known_startup() {
            Some(started) => self.visit_losses(started, visit, &mut drop).map(drop),
            None => Ok(()),
        };
        losses.each(&LossFilter::default(), reread, &mut |loss| {
            if let Some((start, end)) = offsets_in_log(&loss)
                && start < to
                && end > from
                && (log.is_empty() || log == format!("{}-{}", loss.topic, loss.slot.queue_number()))
            {
                visit(loss, (start, end));
            }
        })
    }

    /// Marks the lost ones among `records`, and returns the destroyed messages in `range`.
    fn assign_fates(
        &self,
        losses: &LossTable,
        log: &str,
        range: (i64, i64),
        records: &mut [LogRecord],
    ) -> Result<Vec<LogRecord>, ReadError> {
        /// A truncation can lose millions of messages, too many to search for each window.
        const MAX_SEARCHED: u64 = 50_000;
        self.mark_truncated(records);
        let mut destroyed = Vec::new();
        let mut classes = (losses.map.of_log(log).into_iter()).flat_map(|row| &row.classes);
        let is_searched = classes.any(|(class, lost)| {
            lost.overlaps(range)
                && (*class != LossClass::Truncated || lost.messages() <= MAX_SEARCHED)
        });
        if !is_searched {
            return Ok(destroyed);
        }
        self.each_loss(losses, log, range, &mut |loss, (from, to)| {
            let is_same = |record: &&mut LogRecord| {
                let slot = record.message.as_ref().map(|message| message.slot);
                record.is_intact
                    && record.from == from
                    && (loss.readable || slot == Some(loss.slot))
            };
            if let Some(record) = records.iter_mut().find(is_same) {
                record.loss = LossClass::from_loss(&loss);
                // In a shifted queue, consumers see another offset than the one in the record.
                if let Some(message) = record
                    .message
                    .as_mut()
                    .filter(|own| own.topic == loss.topic)
                {
                    message.slot = loss.slot;
                }
            } else if !loss.readable && loss.more == 0 && destroyed.len() < MAX_WINDOW_RECORDS {
                destroyed.push(LogRecord {
                    message: Some(MessageIdentity {
                        topic: loss.topic,
                        slot: loss.slot,
                        key: loss.keys,
                        is_indexed: false,
                    }),
                    ..LogRecord::damaged(from, to, None)
                });
            }
        })?;
        Ok(destroyed)
    }

    fn mark_truncated(&self, records: &mut [LogRecord]) {
        let Some(map) = self.known_startup().map(|started| &started.outcome.map) else {
            return;
        };
        let mut file = map.files.first();
        for record in records.iter_mut().filter(|record| record.is_intact) {
            let Some(place) = &record.place else { continue };
            file = (file.into_iter().chain(&map.files)).find(|file| file.path == place.file);
            if let Some(at) = file.map(|file| file.start.saturating_add_unsigned(place.offset))
                && map
                    .dirty
                    .iter()
                    .any(|(from, to)| (*from..*to).contains(&at))
            {
                record.loss = Some(LossClass::Truncated);
            }
        }
    }

    /// Returns the last record that begins at or before `offset`.
    fn last_record_by(&self, log: &str, offset: i64) -> Result<Option<LogRecord>, ReadError> {
        let mut last = None;
        self.read_log(log, &LogPoint::Offset(offset), &mut |record| {
            let is_before = record.to <= offset;
            if record.from <= offset {
                last = Some(record);
            }
            is_before
        })?;
        Ok(last)
    }

    /// Returns two batches before the focus, the one at the focus, and the next.
    fn neighbours(&self, log: &str, focus: &LogPoint) -> Result<Vec<LogRecord>, ReadError> {
        const BEFORE: usize = 2;
        const COUNT: usize = 4;
        let mut start = 0;
        match focus {
            LogPoint::Offset(offset) => start = *offset,
            LogPoint::Byte(byte) => self.read_log(log, focus, &mut |record| {
                let begins_by_byte = (record.place)
                    .is_some_and(|place| place.file == byte.file && place.offset <= byte.offset);
                if begins_by_byte {
                    start = record.batch.0;
                }
                begins_by_byte
            })?,
        }
        for _ in 0..BEFORE {
            let earlier = self.last_record_by(log, start.saturating_sub(1))?;
            start = earlier.map_or(start, |record| record.batch.0);
        }
        let mut batches: Vec<LogRecord> = Vec::new();
        self.read_log(log, &LogPoint::Offset(start), &mut |record| {
            match batches.last_mut() {
                _ if record.from < start => {}
                Some(last) if last.place == record.place => {}
                Some(last) if !last.is_intact && !record.is_intact => last.to = record.to,
                _ => batches.push(record),
            }
            batches.len() < COUNT
        })?;
        Ok(batches)
    }
}
