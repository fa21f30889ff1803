//! What was read lately. Short reads come in crowds: thousands of small files inside one archive, the entries of an index. Each would be a
//! call to the browser, and take a millisecond.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;

const BLOCK: u64 = 128 << 10;
/// An archive has its folders in any order, and each is come to several times: 48 MiB hold the small files of two thousand partitions.
const KEPT: usize = 384;
/// Who reads on where the last call ended, as the listing of an archive does, gets twice as much each time, up to this.
const LONGEST_CALL: u64 = 32 * BLOCK;

struct Block {
    file: String,
    start: u64,
    bytes: Vec<u8>,
}

#[derive(Default)]
pub struct Lately {
    /// The one that was used last comes first.
    blocks: RefCell<VecDeque<Block>>,
    /// From where to where the last call read.
    last_call: Cell<(u64, u64)>,
}

impl Lately {
    /// Fills `buf`; `read` is asked for bytes from a place on, and how many, where no block has them.
    pub fn fill(
        &self,
        (file, size): (&str, u64),
        offset: u64,
        buf: &mut [u8],
        read: impl Fn(u64, u64) -> Result<Vec<u8>, String>,
    ) -> Result<(), String> {
        let mut at = offset;
        let mut rest = buf;
        while !rest.is_empty() {
            let ended = || format!("the file ends before {at}");
            let start = at - at % BLOCK;
            let mut blocks = self.blocks.borrow_mut();
            let known = blocks
                .iter()
                .position(|block| block.start == start && block.file == file);
            let block = match known.and_then(|known| blocks.remove(known)) {
                Some(block) => block,
                None => {
                    let is_same_file = blocks.front().is_some_and(|block| block.file == file);
                    let end = self.end_of_call(start, at + rest.len() as u64, is_same_file);
                    let bytes = read(start, end.min(size).saturating_sub(start))?;
                    let mut new =
                        (0..)
                            .zip(bytes.chunks(BLOCK as usize))
                            .map(|(no, bytes)| Block {
                                file: file.to_owned(),
                                start: start + no * BLOCK,
                                bytes: bytes.to_vec(),
                            });
                    let first = new.next().ok_or_else(ended)?;
                    new.for_each(|block| blocks.push_front(block));
                    first
                }
            };
            let there = block.bytes.get((at - start) as usize..).unwrap_or(&[]);
            let len = rest.len().min(there.len());
            if len == 0 {
                return Err(ended());
            }
            let (now, later) = rest.split_at_mut(len);
            now.copy_from_slice(&there[..len]);
            at += len as u64;
            rest = later;
            blocks.push_front(block);
            blocks.truncate(KEPT);
        }
        Ok(())
    }

    fn end_of_call(&self, start: u64, needed: u64, is_same_file: bool) -> u64 {
        let (from, to) = self.last_call.get();
        let mut end = needed.next_multiple_of(BLOCK);
        if is_same_file && start == to {
            end = end.max(start + LONGEST_CALL.min(2 * (to - from)));
        }
        self.last_call.set((start, end));
        end
    }

    /// Whether a read of this length is one of a crowd. Those that list an archive are: its small files lie between the headers.
    pub fn takes(len: usize) -> bool {
        len as u64 <= 2 * BLOCK
    }
}
