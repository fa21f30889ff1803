//! Files as some host gives them: read in blocks of any size, and by any number of threads. No start may hang on either, so every case is read
//! so; which way is drawn from the file's name, and is the same each time.

use std::rc::Rc;
use std::sync::Arc;
use storescope::store::stripes::{Crew, Task, Threads};
use storescope::store::{ReadAt, ReadError};

#[derive(Clone)]
pub struct OnSomeHost {
    bytes: Arc<Vec<u8>>,
    block: usize,
    threads: usize,
}

impl OnSomeHost {
    pub fn file(path: &str, bytes: Vec<u8>) -> Rc<dyn ReadAt> {
        let drawn = crc32fast::hash(path.as_bytes()).wrapping_add(bytes.len() as u32);
        Rc::new(Self {
            bytes: Arc::new(bytes),
            // From a single byte to 64 MiB.
            block: 1 << (drawn % 27),
            threads: (drawn / 27 % 4) as usize,
        })
    }
}

impl ReadAt for OnSomeHost {
    fn size(&self) -> u64 {
        self.bytes.size()
    }

    fn block(&self) -> usize {
        self.block
    }

    fn crew(&self, task: Task) -> Option<Crew> {
        Threads::crew(self, task, self.threads)
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        self.bytes.read_exact_at(offset, buf)
    }
}
