//! A crew of threads: each stripe goes to whichever is free. The bytes of a record stay with the thread that read them, and in its processor's
//! cache.

use super::{Crew, Stretch, Task, Walk};
use crate::decode::num::{u64_of, usize_of};
use crate::store::ReadAt;
use std::collections::VecDeque;
use std::ops::Range;
use std::sync::mpsc::{Receiver, Sender, SyncSender, channel, sync_channel};
use std::sync::{Arc, Mutex, Weak};

pub struct Threads {
    /// Of the thread that scans.
    own: Hand,
    jobs: Arc<Mutex<Receiver<Job>>>,
    deal: Sender<Job>,
    /// What will be found in the stripes up to `dealt_to`.
    dealt: VecDeque<Receiver<Vec<Stretch>>>,
    dealt_to: u64,
}

type Job = (Range<u64>, SyncSender<Vec<Stretch>>);

/// Reads in a stripe: so many that the search for its first record hardly counts.
const READS: u64 = 16;
/// Stripes dealt out for each thread: so many that none falls asleep, which costs as much as a hundred messages do.
const AHEAD: usize = 4;
/// Most records are shorter: so far a stripe's last one is read beyond it at first.
const BEYOND: u64 = 4 << 10;

impl Threads {
    /// With so many threads beside the one that scans.
    pub fn crew<F>(file: &F, task: Task, threads: usize) -> Option<Crew>
    where
        F: ReadAt + Clone + Send + 'static,
    {
        if threads == 0 {
            return None;
        }
        let hand = || Hand {
            file: Box::new(file.clone()),
            task: task.clone(),
            walk: Walk::new(task.clone()),
        };
        let (deal, jobs) = channel();
        let mut crew = Self {
            own: hand(),
            jobs: Arc::new(Mutex::new(jobs)),
            deal,
            dealt: VecDeque::new(),
            dealt_to: 0,
        };
        for _ in 0..threads {
            (0..AHEAD).for_each(|_| crew.deal_one());
            let (hand, jobs) = (hand(), Arc::downgrade(&crew.jobs));
            // What a thread that is not started would have done, the others do.
            let _ = std::thread::Builder::new().spawn(move || hand.serve(&jobs));
        }
        let stripes = std::iter::from_fn(move || crew.next_stripe());
        Some(Box::new(stripes.flatten()))
    }

    fn deal_one(&mut self) {
        let len = u64_of(self.own.file.block()).saturating_mul(READS);
        let start = self.dealt_to;
        self.dealt_to = start.saturating_add(len).min(self.own.task.size());
        let (tell, found) = sync_channel(1);
        if start < self.dealt_to && self.deal.send((start..self.dealt_to, tell)).is_ok() {
            self.dealt.push_back(found);
        }
    }

    /// Who would wait takes a stripe too: so there are no more threads than cores, and none is idle.
    fn next_stripe(&mut self) -> Option<Vec<Stretch>> {
        self.deal_one();
        let found = self.dealt.pop_front()?;
        loop {
            if let Ok(found) = found.try_recv() {
                return Some(found);
            }
            let jobs = self.jobs.try_lock().ok();
            match jobs.and_then(|jobs| jobs.try_recv().ok()) {
                Some(job) => self.own.work(job),
                None => return found.recv().ok(),
            }
        }
    }
}

/// What one thread works with.
struct Hand {
    file: Box<dyn ReadAt + Send>,
    task: Task,
    walk: Walk,
}

impl Hand {
    /// As long as the scan goes on.
    fn serve(mut self, jobs: &Weak<Mutex<Receiver<Job>>>) {
        let next = || jobs.upgrade()?.lock().ok()?.recv().ok();
        while let Some(job) = next() {
            self.work(job);
        }
    }

    fn work(&mut self, (stripe, tell): Job) {
        let mut found = Vec::new();
        self.walk.begin(stripe.clone());
        while let Some(from) = self.walk.wants() {
            let len = match from.checked_sub(stripe.end) {
                None => u64_of(self.file.block()),
                Some(beyond) => beyond.max(BEYOND),
            };
            let left = self.task.size().saturating_sub(from);
            let room = self.walk.room_for(usize_of(len.min(left)));
            // What is wrong, the scan will learn and tell.
            let from = self.task.part.start.saturating_add(from);
            if self.file.read_exact_at(from, room).is_err() {
                break;
            }
            // A copy: written one by one into new memory, each note would wait for what another core has read last.
            found.extend(self.walk.go_on().cloned());
        }
        found.push(self.walk.end());
        // The scan may have ended.
        let _ = tell.send(found);
    }
}
