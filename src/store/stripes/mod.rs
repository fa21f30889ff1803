//! A file in stripes, each looked through by another thread or worker, and what they noted in the order of the file.
//!
//! A stripe begins anywhere, so whoever looks has to guess where its first record is, and a body may hold what looks like one. So a scan takes
//! a [`Stretch`] only if that begins exactly where it has come to. What nobody offers, and every bad record, it reads itself: the records are
//! the same with any [`Crew`], and with none.
//!
//! | file | what it has |
//! |---|---|
//! | [`walk`] | the way through one stripe, in whatever pieces its bytes come |
//! | [`threads`] | the crew of a host that has threads |
//!
//! Not here: what is looked for, which is each broker's [`Look`]; and the browser's crew (`src/bin/reader`).

mod threads;
mod walk;

pub use threads::Threads;
pub use walk::Walk;

use super::ReadAt;
use std::iter::Peekable;
use std::ops::Range;
use std::sync::Arc;

/// How good records are found, and what is noted of each. Notes are bytes, so that they pass between workers as they are.
pub trait Look: Send + Sync {
    /// Where the first record seems to begin in bytes that stand `at` a place, by no more than its first [`HEAD`] bytes.
    fn first_in(&self, bytes: &[u8], at: u64) -> Option<usize>;

    /// Notes the good records at the front of what is in sight.
    fn note(&self, sight: Sight<'_>, notes: &mut Vec<u8>) -> Noted;

    /// For a worker, which shares no objects: [`crate::brokers::look_from`] makes it again.
    fn in_words(&self) -> String;
}

pub const HEAD: usize = 64;
/// A longer record is left to the scan itself: a guess that is wrong may claim any length.
pub const LONGEST: usize = 8 << 20;

/// Bytes from the begin of a record on.
#[derive(Clone, Copy)]
pub struct Sight<'b> {
    pub bytes: &'b [u8],
    /// So many the file has from there on.
    pub left: u64,
    /// Records that begin here or behind are somebody else's.
    pub until: usize,
}

pub struct Noted {
    /// Bytes of good records.
    pub good: usize,
    /// So much of the next record has to be in sight. `None` where nothing more is to be noted.
    pub needs: Option<usize>,
}

/// Good records that stand one behind the other.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stretch {
    pub start: u64,
    pub stop: u64,
    pub notes: Vec<u8>,
}

impl Stretch {
    pub fn empty_at(at: u64) -> Self {
        Self {
            start: at,
            stop: at,
            notes: Vec::new(),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.start == self.stop
    }
}

/// What a crew is asked for.
#[derive(Clone)]
pub struct Task {
    /// The part of its file that counts as the file: places are told from its begin on.
    pub part: Range<u64>,
    pub look: Arc<dyn Look>,
}

impl Task {
    pub fn size(&self) -> u64 {
        self.part.end.saturating_sub(self.part.start)
    }
}

/// The stretches of each stripe in turn, and behind them an empty one at the stripe's end. Its work ends when it is dropped.
pub type Crew = Box<dyn Iterator<Item = Stretch>>;

/// What a crew has for the place to which a scan has come.
#[derive(Debug, PartialEq, Eq)]
pub enum Offer {
    Stretch(Stretch),
    NothingBefore(u64),
}

/// A scan's side of it.
pub struct Stripes(Peekable<Crew>);

impl Stripes {
    /// `None` where the host has nobody for it.
    pub fn of(file: &dyn ReadAt, look: impl Look + 'static) -> Option<Self> {
        Self::of_part(file, 0..file.size(), look)
    }

    pub fn of_part(file: &dyn ReadAt, part: Range<u64>, look: impl Look + 'static) -> Option<Self> {
        if part.is_empty() {
            return None;
        }
        let (from, look) = (part.start, Arc::new(look));
        let in_file = move |stretch: Stretch| Stretch {
            start: from.saturating_add(stretch.start),
            stop: from.saturating_add(stretch.stop),
            ..stretch
        };
        let crew: Crew = Box::new(file.crew(Task { part, look })?.map(in_file));
        Some(Self(crew.peekable()))
    }

    /// Asked from front to back.
    pub fn offer_at(&mut self, at: u64) -> Offer {
        let is_passed = |stretch: &Stretch| stretch.start < at || stretch.stop == at;
        while self.0.next_if(is_passed).is_some() {}
        match self.0.next_if(|stretch| stretch.start == at) {
            Some(stretch) => Offer::Stretch(stretch),
            None => Offer::NothingBefore(self.0.peek().map_or(u64::MAX, |next| next.start)),
        }
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::store::ReadError;

    /// A file that three more threads read.
    #[derive(Clone)]
    pub struct ByThree {
        pub bytes: Vec<u8>,
        pub block: usize,
    }

    impl ReadAt for ByThree {
        fn size(&self) -> u64 {
            self.bytes.size()
        }

        fn block(&self) -> usize {
            self.block
        }

        fn crew(&self, task: Task) -> Option<Crew> {
            Threads::crew(self, task, 3)
        }

        fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
            self.bytes.read_exact_at(offset, buf)
        }
    }

    #[test]
    fn behind_a_wrong_guess_the_scan_reads_for_itself_until_it_meets_a_stretch_again() {
        let stretch = |start, stop| Stretch {
            stop,
            ..Stretch::empty_at(start)
        };
        // Stripes of 100. The second began in the body of the record that ends at 130.
        let noted = [(0, 130), (100, 100), (105, 120), (200, 200), (210, 250)];
        let crew: Crew = Box::new(noted.map(|(start, stop)| stretch(start, stop)).into_iter());
        let mut stripes = Stripes(crew.peekable());
        assert_eq!(
            [0, 130, 200, 210, 250].map(|at| stripes.offer_at(at)),
            [
                Offer::Stretch(stretch(0, 130)),
                Offer::NothingBefore(200),
                Offer::NothingBefore(210),
                Offer::Stretch(stretch(210, 250)),
                Offer::NothingBefore(u64::MAX),
            ]
        );
    }
}
