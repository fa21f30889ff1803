//! Finds when destroyed messages were stored, from the intact ones on both sides.

use std::collections::BTreeMap;
use std::ops::Range;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::salvage::Salvager;
use storescope_model::contents::log_records::{LogPoint, LogRecord};
use storescope_model::result::losses::{Loss, Slot};
use storescope_view::incident::Period;

pub(super) struct DestroyedPeriods<'s> {
    salvager: &'s dyn Salvager,
    store: &'s Store,
    options: &'s RecoveryOptions,
    /// The offsets without an intact message that each log is known to have.
    known: BTreeMap<StorePath, Vec<(Range<i64>, Period)>>,
}

impl<'s> DestroyedPeriods<'s> {
    pub fn new(salvager: &'s dyn Salvager, store: &'s Store, options: &'s RecoveryOptions) -> Self {
        Self {
            salvager,
            store,
            options,
            known: BTreeMap::new(),
        }
    }

    /// Returns `None` if no intact message is known on either side of `loss`.
    pub fn of(&mut self, loss: &Loss) -> Result<Option<Period>, ReadError> {
        let offset = match loss.slot {
            Slot::Queue { .. } => loss.damage_start.or(loss.physical_offset),
            Slot::Partition { offset, .. } => Some(offset),
        };
        let Some(offset) = offset else {
            return Ok(None);
        };
        let log = loss.log();
        let mut known = self.known.get(&log).into_iter().flatten();
        let period = match known.rfind(|(offsets, _)| offsets.contains(&offset)) {
            Some((_, period)) => *period,
            None => {
                let (offsets, period) = self.search(&log, offset)?;
                self.known.entry(log).or_default().push((offsets, period));
                period
            }
        };
        Ok(period.since.or(period.until).map(|_| period))
    }

    fn search(&self, log: &StorePath, offset: i64) -> Result<(Range<i64>, Period), ReadError> {
        let (mut offsets, mut period) = (i64::MIN..i64::MAX, Period::default());
        let visit = &mut |record: LogRecord| {
            match record.time_ms {
                Some(_) if record.to <= offset => {
                    (offsets.start, period.since) = (record.to, record.time_ms)
                }
                Some(_) if record.from > offset => {
                    (offsets.end, period.until) = (record.from, record.time_ms)
                }
                _ => {}
            }
            period.until.is_none()
        };
        let from = LogPoint::Offset(offset.saturating_sub(1));
        (self.salvager).read_log(self.store, self.options, log.as_str(), &from, visit)?;
        // Kafka's producers choose the times, so those need not rise.
        if period.until.is_some() && period.until < period.since {
            (period.since, period.until) = (period.until, period.since);
        }
        Ok((offsets, period))
    }
}
