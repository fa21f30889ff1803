//! What was read lately. Short reads come in crowds: thousands of small files inside one archive, the entries of an index. Each would be a
//! call to the browser, and take a millisecond.

use std::cell::RefCell;
use std::collections::VecDeque;

const BLOCK: u64 = 128 << 10;
/// An archive has its folders in any order, and each is come to several times: 48 MiB hold the small files of two thousand partitions.
const KEPT: usize = 384;

struct Block {
    file: String,
    start: u64,
    bytes: Vec<u8>,
}

#[derive(Default)]
pub struct Lately(RefCell<VecDeque<Block>>);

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
            let start = at - at % BLOCK;
            let mut blocks = self.0.borrow_mut();
            let known = blocks
                .iter()
                .position(|block| block.start == start && block.file == file);
            let block = match known.and_then(|known| blocks.remove(known)) {
                Some(block) => block,
                None => Block {
                    file: file.to_owned(),
                    start,
                    bytes: read(start, BLOCK.min(size.saturating_sub(start)))?,
                },
            };
            let there = block.bytes.get((at - start) as usize..).unwrap_or(&[]);
            let len = rest.len().min(there.len());
            if len == 0 {
                return Err(format!("the file ends before {at}"));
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

    /// Whether a read of this length is one of a crowd.
    pub fn takes(len: usize) -> bool {
        (len as u64) < BLOCK / 2
    }
}
