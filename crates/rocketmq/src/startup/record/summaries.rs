//! Moves through a commit log file by its runs and by the summaries of its intact records.

use super::run_totals::RunTotals;
use super::scanner::{IntactRecordScanner, ScannerOutput};
use super::summary::{self, RecordSummary};
use super::survey::{KnownRun, Surveyor};
use std::rc::Rc;
use storescope_bytes::store::ReadAt;
use storescope_bytes::store::stripes::{ParallelScan, VerifiedRecordRange};

pub(crate) use super::survey::STEP_BYTES;

/// A cursor over a file's intact records. Its positions must not decrease.
pub(crate) struct RecordSummaries<'f> {
    file: &'f dyn ReadAt,
    /// The end of the part of the file that is summarized.
    end: u64,
    /// It is set once the caller asks for runs.
    surveyor: Option<Surveyor<'f>>,
    /// The position of the known run that was found last, until the caller looks into it.
    known_run: Option<u64>,
    /// True while the run that was offered last continues beyond the current piece.
    has_offered_long_run: bool,
    scan: Option<ParallelScan>,
    /// The scan ends where the survey has the next run.
    scan_end: u64,
    /// The current piece of records, with only their summaries. Its start moves with the cursor.
    records: VerifiedRecordRange,
    /// The position of the cursor in the piece's notes.
    note_at: usize,
}

impl<'f> RecordSummaries<'f> {
    /// Prepares to summarize the records before the position `end`. A file without a cache or
    /// workers has no summaries.
    pub fn of(file: &'f dyn ReadAt, end: u64) -> Self {
        Self {
            file,
            end,
            surveyor: None,
            known_run: None,
            has_offered_long_run: false,
            scan: None,
            scan_end: 0,
            records: VerifiedRecordRange::default(),
            note_at: 0,
        }
    }

    /// Returns the totals of the run that starts at position `at` and at `log_offset`, if there
    /// is one. The caller may then continue at `at` or after the run.
    #[inline(always)]
    pub fn run_at(&mut self, at: u64, log_offset: i64) -> Option<Rc<RunTotals>> {
        if at < self.records.stop {
            return None;
        }
        self.find_run(at)
            .filter(|run| run.log_offsets.start == log_offset)
    }

    fn find_run(&mut self, at: u64) -> Option<Rc<RunTotals>> {
        if self.surveyor.is_none() {
            self.surveyor = Surveyor::of(self.file);
        }
        let Some(run) = self.surveyor.as_ref()?.run_at(at) else {
            let long_run = self
                .load_piece(at)
                .and_then(|totals| self.offer_run(at, totals, true));
            self.has_offered_long_run = long_run.is_some();
            return long_run.or_else(|| self.offer_piece(at));
        };
        (self.known_run, self.scan, self.scan_end) = (Some(at), None, at);
        self.has_unedited(at, &run.totals).then_some(run.totals)
    }

    /// Returns true if the summarized part of the file still has all of the run at position `at`.
    fn has_unedited(&self, at: u64, run: &RunTotals) -> bool {
        let positions = at..at.saturating_add(run.record_bytes());
        positions.end <= self.end && self.file.memo(&positions).is_some()
    }

    /// Returns the summary of the record at position `at`, if there is one.
    #[inline(always)]
    pub fn at(&mut self, at: u64) -> Option<RecordSummary<'_>> {
        if self.records.stop <= at {
            self.load_piece(at);
            self.offer_piece(at);
        } else if self.has_offered_long_run {
            self.has_offered_long_run = false;
            self.surveyor.as_mut()?.forget_piece();
            self.offer_piece(at);
        }
        if let Some(surveyor) = &mut self.surveyor {
            surveyor.visit_piece(at);
        }
        while self.records.start < at {
            self.next()?;
        }
        (self.records.start == at).then(|| self.next())?
    }

    #[inline(always)]
    fn next(&mut self) -> Option<RecordSummary<'_>> {
        let summary = RecordSummary::parse(self.records.notes.get(self.note_at..)?)?;
        self.note_at = self.note_at.saturating_add(summary.encoded.len());
        self.records.start = self.records.start.saturating_add(summary.record_len());
        Some(summary)
    }

    /// Moves on to the piece that has the position `at`. Returns the totals of a longer run, if the
    /// piece begins one there.
    fn load_piece(&mut self, at: u64) -> Option<RunTotals> {
        self.has_offered_long_run = false;
        if self.known_run.take() == Some(at) {
            self.surveyor.as_mut()?.divide(at);
        }
        if self.scan_end <= at {
            let next_run = (self.surveyor.as_ref()).and_then(|it| it.next_run_after(at));
            self.scan_end = next_run.unwrap_or(u64::MAX).min(self.end);
            self.scan =
                ParallelScan::start_in_range(self.file, at..self.scan_end, IntactRecordScanner);
        }
        (self.records, self.note_at) = (self.scan.as_mut()?.range_around(at)?, 0);
        let output = ScannerOutput::of(&self.records.notes);
        let is_wanted = self.surveyor.is_some() && self.records.start == at;
        let totals = is_wanted.then(|| RunTotals::decode(output.totals));
        self.records.notes.truncate(output.summaries.len());
        totals
            .flatten()
            .filter(|totals| self.has_unedited(at, totals))
    }

    /// Like [`Self::offer_run`], for the current piece if it begins at position `at`.
    fn offer_piece(&mut self, at: u64) -> Option<Rc<RunTotals>> {
        let positions = self.records.start..self.records.stop;
        let is_new = positions.start == at
            && !positions.is_empty()
            && self.surveyor.as_ref()?.is_unknown(&positions);
        let totals = is_new.then(|| summary::add_up([self.records.notes.as_slice()]))??;
        self.offer_run(at, totals, false)
    }

    /// Adds the run at position `at` to the survey and returns it, unless the survey has a part of
    /// it.
    fn offer_run(
        &mut self,
        at: u64,
        totals: RunTotals,
        is_divisible: bool,
    ) -> Option<Rc<RunTotals>> {
        let positions = at..at.saturating_add(totals.record_bytes());
        let surveyor = self
            .surveyor
            .as_mut()
            .filter(|it| it.is_unknown(&positions))?;
        let totals = Rc::new(totals);
        let run = KnownRun {
            totals: totals.clone(),
            is_divisible,
        };
        surveyor.begin_piece(positions, run);
        Some(totals)
    }
}
