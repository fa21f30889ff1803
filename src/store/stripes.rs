//! A file in stripes, each looked through by whichever thread is free, and what they found in the order of the file.
//!
//! Not here: what is looked for. A stripe begins anywhere, so whoever looks has to guess where its first record is.

use super::ReadAt;
use crate::decode::num::u64_of;
use std::collections::VecDeque;
use std::ops::Range;
use std::sync::mpsc::{Receiver, Sender, SyncSender, channel, sync_channel};
use std::sync::{Arc, Mutex};

pub struct Stripes<'f, T> {
    file: &'f dyn ReadAt,
    shared: Arc<Shared<T>>,
    deal: Sender<Job<T>>,
    /// What will be found in the stripes from `next` on.
    dealt: VecDeque<Receiver<T>>,
    next: u64,
}

struct Shared<T> {
    look: Box<Look<T>>,
    jobs: Mutex<Receiver<Job<T>>>,
}

type Look<T> = dyn Fn(&dyn ReadAt, Range<u64>) -> T + Send + Sync;
type Job<T> = (Range<u64>, SyncSender<T>);

/// Reads in a stripe: so many that the search for its first record hardly counts.
const READS: u64 = 16;
/// Stripes dealt out for each thread: so many that none falls asleep, which costs as much as a hundred messages do.
const AHEAD: usize = 4;

/// A longer record is left to the scan itself: a guess that is wrong may claim any length.
pub const LONGEST: usize = 8 << 20;

impl<'f, T: Send + 'static> Stripes<'f, T> {
    /// `None` where the host has no thread for it. The threads end when this is dropped.
    pub fn of(
        file: &'f dyn ReadAt,
        look: impl Fn(&dyn ReadAt, Range<u64>) -> T + Send + Sync + 'static,
    ) -> Option<Self> {
        let files = Some(file.for_threads()).filter(|files| !files.is_empty())?;
        let (deal, jobs) = channel();
        let (look, jobs) = (Box::new(look), Mutex::new(jobs));
        let mut stripes = Self {
            file,
            shared: Arc::new(Shared { look, jobs }),
            deal,
            dealt: VecDeque::new(),
            next: 0,
        };
        for own in files {
            (0..AHEAD).for_each(|_| stripes.deal_one());
            let shared = stripes.shared.clone();
            // What a thread that is not started would have done, the others do.
            let _ = std::thread::Builder::new().spawn(move || shared.serve(&*own));
        }
        Some(stripes)
    }

    /// What was found in the stripe in which a place lies: once, when the first place in it is reached.
    pub fn reach(&mut self, at: u64) -> Option<T> {
        let mut reached = None;
        while self.next <= at {
            self.deal_one();
            reached = self.dealt.pop_front();
            self.next = self.next.saturating_add(self.len());
        }
        self.wait_for(&reached?)
    }

    /// Where the stripe ends that was reached last.
    pub fn end(&self) -> u64 {
        self.next
    }

    fn len(&self) -> u64 {
        u64_of(self.file.block()).saturating_mul(READS)
    }

    fn deal_one(&mut self) {
        let dealt = u64_of(self.dealt.len()).saturating_mul(self.len());
        let start = self.next.saturating_add(dealt);
        let end = start.saturating_add(self.len()).min(self.file.size());
        let (tell, found) = sync_channel(1);
        if start < end && self.deal.send((start..end, tell)).is_ok() {
            self.dealt.push_back(found);
        }
    }

    /// Who would wait takes a stripe too: so there are no more threads than cores, and none is idle.
    fn wait_for(&self, found: &Receiver<T>) -> Option<T> {
        loop {
            if let Ok(found) = found.try_recv() {
                return Some(found);
            }
            let jobs = self.shared.jobs.try_lock().ok();
            match jobs.and_then(|jobs| jobs.try_recv().ok()) {
                Some(job) => self.shared.work(self.file, job),
                None => return found.recv().ok(),
            }
        }
    }
}

impl<T> Shared<T> {
    fn serve(&self, file: &dyn ReadAt) {
        let next = || self.jobs.lock().ok()?.recv().ok();
        while let Some(job) = next() {
            self.work(file, job);
        }
    }

    fn work(&self, file: &dyn ReadAt, (stripe, tell): Job<T>) {
        // The scan may have passed it, or ended.
        let _ = tell.send((self.look)(file, stripe));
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

        fn for_threads(&self) -> Vec<Box<dyn ReadAt + Send>> {
            (0..3).map(|_| Box::new(self.clone()) as _).collect()
        }

        fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
            self.bytes.read_exact_at(offset, buf)
        }
    }

    #[test]
    fn each_stripe_comes_once_however_many_a_long_record_passes() {
        let (bytes, block) = (vec![0; 1000], 1);
        let file = ByThree { bytes, block };
        let mut stripes = Stripes::of(&file, |_, stripe| stripe).unwrap();
        assert_eq!(
            [0, 15, 16, 810, 999, 1008].map(|at| stripes.reach(at)),
            [
                Some(0..16),
                None,
                Some(16..32),
                Some(800..816),
                Some(992..1000),
                None
            ]
        );
    }
}
