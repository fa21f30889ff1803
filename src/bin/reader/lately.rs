//! What was read lately. Short reads come in crowds: thousands of small files inside one archive, the entries of an index, both ends of
//! each of a thousand queues. Each would be a call to the browser, and take a millisecond.

use std::cell::{Cell, RefCell};
use std::collections::{HashMap, VecDeque};

/// An archive has its folders in any order, and each is come to several times: this holds the small files of two thousand partitions.
const ROOM: u64 = 48 << 20;
/// A start goes round all files several times, and comes to about so many places in each.
const BLOCKS_OF_A_FILE: u64 = 4;
const SHORTEST_BLOCK: u64 = 4 << 10;
const LONGEST_BLOCK: u64 = 128 << 10;
/// Who reads on where the last call ended, as the listing of an archive does, gets twice as much each time, up to so many blocks.
const LONGEST_CALL: u64 = 32;

/// The number of a file, and a place in it.
type At = (u64, u64);

#[derive(Default)]
pub struct Lately {
    files: Cell<u64>,
    blocks: RefCell<HashMap<At, Vec<u8>>>,
    /// The oldest first.
    order: RefCell<VecDeque<At>>,
    /// Where the last call ended, and how much it read.
    last_call: Cell<(At, u64)>,
}

impl Lately {
    /// One more file that will be read through it, before any is. Returns its number.
    pub fn add_file(&self) -> u64 {
        self.files.replace(self.files.get() + 1)
    }

    /// The more files, the shorter.
    fn block(&self) -> u64 {
        let share = ROOM / BLOCKS_OF_A_FILE / self.files.get().max(1);
        1 << share.clamp(SHORTEST_BLOCK, LONGEST_BLOCK).ilog2()
    }

    /// Whether a read of this length is one of a crowd. Those that list an archive are: its small files lie between the headers.
    pub fn takes(len: usize) -> bool {
        len as u64 <= 2 * LONGEST_BLOCK
    }

    /// Fills `buf`; `read` is asked for bytes from a place on, and how many, where no block has them.
    pub fn fill(
        &self,
        (file, size): (u64, u64),
        offset: u64,
        mut buf: &mut [u8],
        read: impl Fn(u64, u64) -> Result<Vec<u8>, String>,
    ) -> Result<(), String> {
        let (mut at, needed) = (offset, offset + buf.len() as u64);
        while at < needed {
            let start = at - at % self.block();
            if !self.blocks.borrow().contains_key(&(file, start)) {
                let end = self.end_of_call((file, start), needed).min(size);
                self.keep((file, start), &read(start, end.saturating_sub(start))?);
            }
            let blocks = self.blocks.borrow();
            let block = blocks.get(&(file, start));
            let there = block.and_then(|block| block.get((at - start) as usize..));
            let there = there.filter(|there| !there.is_empty());
            let there = there.ok_or_else(|| format!("the file ends before {at}"))?;
            let len = buf.len().min(there.len());
            let (now, later) = buf.split_at_mut(len);
            now.copy_from_slice(&there[..len]);
            (at, buf) = (at + len as u64, later);
        }
        Ok(())
    }

    fn keep(&self, (file, start): At, bytes: &[u8]) {
        let (mut blocks, mut order) = (self.blocks.borrow_mut(), self.order.borrow_mut());
        let block = self.block();
        while order.len() as u64 >= ROOM / block
            && let Some(oldest) = order.pop_front()
        {
            blocks.remove(&oldest);
        }
        for (no, bytes) in (0..).zip(bytes.chunks(block as usize)) {
            let at = (file, start + no * block);
            if blocks.insert(at, bytes.to_vec()).is_none() {
                order.push_back(at);
            }
        }
    }

    fn end_of_call(&self, (file, start): At, needed: u64) -> u64 {
        let (ended, len) = self.last_call.get();
        let mut end = needed.next_multiple_of(self.block());
        if ended == (file, start) {
            end = end.max(start + (2 * len).min(LONGEST_CALL * self.block()));
        }
        self.last_call.set(((file, end), end - start));
        end
    }
}
