//! Remembers where the zeros at the end of a preallocated file begin.
//!
//! An assessment runs several recoveries, and each one asks where the data of a file ends. On a host that reports no holes, such as a
//! browser, the answer costs reading up to a gigabyte. [`ZeroTail`] finds it once and then reports the zeros as a hole.

use super::find::end_of_data;
use super::stripes::{Crew, Task};
use super::{ReadAt, ReadError, Store};
use std::cell::OnceCell;
use std::rc::Rc;

/// Smaller files are cheap to read again.
const SMALLEST: u64 = 2 << 20;

struct ZeroTail {
    file: Rc<dyn ReadAt>,
    start: OnceCell<u64>,
}

/// Returns the same store with every large file wrapped.
pub(crate) fn remembered(mut store: Store) -> Store {
    for file in store
        .files
        .values_mut()
        .filter(|file| file.size() >= SMALLEST)
    {
        *file = Rc::new(ZeroTail {
            file: file.clone(),
            start: OnceCell::new(),
        });
    }
    store
}

impl ReadAt for ZeroTail {
    fn size(&self) -> u64 {
        self.file.size()
    }

    fn block(&self) -> usize {
        self.file.block()
    }

    fn crew(&self, task: Task) -> Option<Crew> {
        self.file.crew(task)
    }

    fn data_from(&self, offset: u64) -> Option<u64> {
        let data = self.file.data_from(offset)?;
        // After a read error nothing counts as zeros, so the caller reads the range and meets the error itself.
        let start = self
            .start
            .get_or_init(|| end_of_data(&*self.file, 0).unwrap_or(self.size()));
        (data < *start).then_some(data)
    }

    fn at_hand(&self, offset: u64) -> u64 {
        self.file.at_hand(offset)
    }

    fn modified(&self) -> Option<i64> {
        self.file.modified()
    }

    fn is_locked(&self) -> bool {
        self.file.is_locked()
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        let end = offset.saturating_add(crate::decode::num::u64_of(buf.len()));
        if self
            .start
            .get()
            .is_some_and(|start| *start <= offset && end <= self.size())
        {
            buf.fill(0);
            return Ok(());
        }
        self.file.read_exact_at(offset, buf)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::StorePath;
    use std::cell::Cell;

    struct Counted(Vec<u8>, Cell<usize>);

    impl ReadAt for Counted {
        fn size(&self) -> u64 {
            self.0.size()
        }

        fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
            self.1.update(|read| read + buf.len());
            self.0.read_exact_at(offset, buf)
        }
    }

    #[test]
    fn the_zeros_are_read_once_however_often_the_end_is_searched() {
        let mut bytes = vec![0; 32 << 20];
        bytes[5000] = 1;
        let (file, path) = (Rc::new(Counted(bytes, Cell::new(0))), StorePath::new("log"));
        let mut store = Store::new("store");
        store.insert(path.clone(), file.clone());
        let store = remembered(store);
        for _ in 0..10 {
            assert_eq!(end_of_data(&**store.get(&path).unwrap(), 0), Ok(5001));
        }
        assert!(file.1.get() < 33 << 20, "{} bytes were read", file.1.get());
    }
}
