//! Remembers a commit log file as runs of ordinary records, so that its later scans cost little.
//!
//! Workers deliver the records in pieces of one read each. Neighbouring pieces are joined while a
//! scan treats them alike: it either passes them by their totals, or visits their records. A later
//! scan that must look into a long run reads it again, and divides it in the same way. The survey
//! therefore grows with the places that need a look, and hardly with the number of messages.

use super::run_totals::RunTotals;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::store::{FileMemo, ReadAt};

/// Recovery records a trace step for each this many bytes of a file, and so looks at the records
/// there.
pub(crate) const STEP_BYTES: u64 = 64 << 20;
/// Steps end with a record, so each begins a little after a multiple of [`STEP_BYTES`].
const STEP_DRIFT_BYTES: u64 = 64 << 10;

/// Returns true if a step of recovery can end or begin at one of these positions.
pub(super) fn is_at_step(positions: &Range<u64>) -> bool {
    let step = (positions.end.saturating_sub(1) / STEP_BYTES).saturating_mul(STEP_BYTES);
    positions.start < step.saturating_add(STEP_DRIFT_BYTES)
}

#[derive(Clone)]
pub(super) struct KnownRun {
    pub totals: Rc<RunTotals>,
    /// True if it has several pieces.
    pub is_divisible: bool,
}

/// The runs of one file, by their position.
#[derive(Default)]
struct Survey(RefCell<BTreeMap<u64, KnownRun>>);

/// Consecutive pieces that the current scan has treated alike.
struct Stretch {
    positions: Range<u64>,
    run: KnownRun,
    is_visited: bool,
}

impl Stretch {
    fn try_append(&mut self, next: &Self) -> bool {
        let is_appended = self.positions.end == next.positions.start
            && self.is_visited == next.is_visited
            && !is_at_step(&self.positions)
            && !is_at_step(&next.positions)
            && Rc::make_mut(&mut self.run.totals).try_append(&next.run.totals);
        if is_appended {
            self.positions.end = next.positions.end;
            self.run.is_divisible = true;
        }
        is_appended
    }
}

/// Answers from the survey of a file during one scan, and adds what that scan learns.
pub(super) struct Surveyor<'f> {
    memo: &'f FileMemo,
    survey: Rc<Survey>,
    stretch: Option<Stretch>,
    /// The piece at which the scan is.
    piece: Option<Stretch>,
}

impl<'f> Surveyor<'f> {
    /// Returns `None` for a file without a cache.
    pub fn of(file: &'f dyn ReadAt) -> Option<Self> {
        let memo = file.memo(&(0..0))?;
        Some(Self {
            memo,
            survey: memo.values.get(),
            stretch: None,
            piece: None,
        })
    }

    pub fn run_at(&self, position: u64) -> Option<KnownRun> {
        self.survey.0.borrow().get(&position).cloned()
    }

    /// Returns the position of the first run that starts after `position`.
    pub fn next_run_after(&self, position: u64) -> Option<u64> {
        let runs = self.survey.0.borrow();
        Some(*runs.range(position.saturating_add(1)..).next()?.0)
    }

    /// Returns true if no run has any of these positions.
    pub fn is_unknown(&self, positions: &Range<u64>) -> bool {
        let runs = self.survey.0.borrow();
        let last = runs.range(..positions.end).next_back();
        last.is_none_or(|(at, run)| at.saturating_add(run.totals.record_bytes()) <= positions.start)
    }

    /// Forgets the run at `position` if it has several pieces, so that this scan can divide it.
    pub fn divide(&mut self, position: u64) {
        if let Some(run) = self.run_at(position).filter(|run| run.is_divisible) {
            self.survey.0.borrow_mut().remove(&position);
            self.memo.release(run.totals.memory_bytes());
        }
    }

    /// Notes that the scan has reached new pieces, which count as passed unless they are visited.
    pub fn begin_piece(&mut self, positions: Range<u64>, run: KnownRun) {
        self.end_piece();
        self.piece = Some(Stretch {
            positions,
            run,
            is_visited: false,
        });
    }

    /// Takes back the last [`Self::begin_piece`].
    pub fn forget_piece(&mut self) {
        self.piece = None;
    }

    /// Notes that the scan looks at the record at `position`.
    #[inline(always)]
    pub fn visit_piece(&mut self, position: u64) {
        if let Some(piece) = &mut self.piece {
            piece.is_visited |= position < piece.positions.end;
        }
    }

    fn end_piece(&mut self) {
        if let Some(piece) = self.piece.take()
            && !(self.stretch.as_mut()).is_some_and(|stretch| stretch.try_append(&piece))
        {
            self.end_stretch();
            self.stretch = Some(piece);
        }
    }

    fn end_stretch(&mut self) {
        // A scan within this scan may have surveyed the same records.
        if let Some(Stretch {
            positions, mut run, ..
        }) = self.stretch.take()
            && self.is_unknown(&positions)
            && self.memo.try_reserve(run.totals.memory_bytes())
        {
            Rc::make_mut(&mut run.totals).move_notes_to(self.memo);
            self.survey.0.borrow_mut().insert(positions.start, run);
        }
    }
}

impl Drop for Surveyor<'_> {
    fn drop(&mut self) {
        self.end_piece();
        self.end_stretch();
    }
}
