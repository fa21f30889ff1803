//! A broker has thousands of 6 MB queue files that are mostly unwritten. These tests check that
//! little of them is read.

use analysed::{case, losses, store_of};
use std::cell::Cell;
use std::rc::Rc;
use storescope_bytes::store::{ReadAt, ReadError, StorePath};
use storescope_model::broker::RecoveryOptions;

/// A sparse queue file that reports its holes.
struct Sparse {
    units: Vec<(u64, Vec<u8>)>,
    read: Cell<usize>,
}

impl ReadAt for Sparse {
    fn size(&self) -> u64 {
        6_000_000
    }

    fn data_from(&self, offset: u64) -> Option<u64> {
        let (at, _) = self.units.iter().find(|(at, _)| offset < at + 20)?;
        Some(offset.max(*at))
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        self.read.update(|read| read + buf.len());
        buf.fill(0);
        for (at, unit) in &self.units {
            for (at, byte) in (*at..).zip(unit.iter().copied()) {
                let into = at
                    .checked_sub(offset)
                    .and_then(|at| buf.get_mut(at as usize));
                into.into_iter().for_each(|into| *into = byte);
            }
        }
        Ok(())
    }
}

/// Builds a queue with entries at `numbers`, all for messages that never reached the disk. Returns
/// the lost offsets and the bytes read.
fn lost_and_read(numbers: &[u64]) -> (Vec<i64>, usize) {
    const LOG: &str = "commitlog/00000000000000000000";
    let mut files = case("crash-tiny").store();
    files.files.retain(|path, _| path == LOG || path == "abort");
    let log = files.files.get_mut(LOG).unwrap();
    log.resize(1 << 20, 0);
    let unit = |number: &u64| {
        [
            &(500_000 + number * 100).to_be_bytes()[..],
            &100u32.to_be_bytes(),
            &[0; 8],
        ]
        .concat()
    };
    let queue = Rc::new(Sparse {
        units: numbers.iter().map(|no| (no * 20, unit(no))).collect(),
        read: Cell::new(0),
    });
    let mut store = store_of(files);
    let path = StorePath::new("consumequeue/Idle/0/00000000000000000000");
    store.insert(path, queue.clone());
    let lost = losses::lost_messages(&store, &RecoveryOptions::default()).into_iter();
    let lost = lost.filter(|loss| loss.topic == "Idle");
    (
        lost.map(|loss| loss.slot.offset()).collect(),
        queue.read.get(),
    )
}

#[test]
fn a_short_queue_costs_a_few_pages_for_the_verdict_and_its_losses() {
    let (lost, read) = lost_and_read(&[0, 1, 2]);
    assert_eq!(lost, [0, 1, 2]);
    assert!(read < 64 << 10, "{read} bytes");
}

/// The queue's pages were written to disk out of sequence.
#[test]
fn a_queue_entry_far_after_a_hole_still_names_its_message() {
    let (lost, _) = lost_and_read(&[0, 1, 2, 5000]);
    assert_eq!(lost.last(), Some(&5000));
}
