//! The page's block cache, over files in memory that count their reads.

#[path = "../../src/bin/web/file_io/block_cache.rs"]
mod block_cache;

use block_cache::{BlockCache, BlockSource, should_cache};
use std::cell::{Cell, RefCell};
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};

/// Counts its calls.
struct Source(Rc<Cell<u64>>);

impl BlockSource for Source {
    type File = Rc<dyn ReadAt>;

    fn read(&self, ranges: &[(&Self::File, Range<u64>)]) -> Result<Vec<u8>, String> {
        self.0.update(|calls| calls + 1);
        let mut all = Vec::new();
        for (file, range) in ranges {
            let mut bytes = vec![0; (range.end - range.start) as usize];
            file.read_exact_at(range.start, &mut bytes)
                .map_err(|error| error.why)?;
            all.extend(bytes);
        }
        Ok(all)
    }
}

struct CachedFile {
    inner: Rc<dyn ReadAt>,
    id: usize,
    cache: Rc<RefCell<BlockCache<Source>>>,
}

impl ReadAt for CachedFile {
    fn size(&self) -> u64 {
        self.inner.size()
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        if !should_cache(buf.len()) {
            return self.inner.read_exact_at(offset, buf);
        }
        self.cache.borrow_mut().read(self.id, offset, buf).unwrap();
        Ok(())
    }
}

/// Returns `store` as the page reads it, without holes, and the number of the cache's calls.
pub fn through_the_cache(store: &Store) -> (Store, Rc<Cell<u64>>) {
    let calls = Rc::new(Cell::new(0));
    let cache = Rc::new(RefCell::new(BlockCache::new(Source(calls.clone()))));
    let mut cached = Store::new("store");
    for (path, file) in store.files() {
        let id = cache.borrow_mut().add_file(file.clone(), file.size());
        let (inner, cache) = (file.clone(), cache.clone());
        cached.insert(path.clone(), Rc::new(CachedFile { inner, id, cache }));
    }
    (cached, calls)
}

/// Returns files of one size that together exceed the cache. Their data alternates with zeros.
fn equal_files() -> Store {
    let mut store = Store::new("store");
    for number in 0..200 {
        let mut bytes = vec![0; 400_001];
        for data in bytes.chunks_mut(5000 + number).step_by(2) {
            fastrand::Rng::with_seed(number as u64).fill(data);
        }
        store.insert(StorePath::new(&number.to_string()), Rc::new(bytes));
    }
    store
}

#[test]
fn any_read_returns_the_bytes_of_its_file() {
    let (store, mut random) = (equal_files(), fastrand::Rng::with_seed(1));
    let (cached, _) = through_the_cache(&store);
    for _ in 0..5000 {
        let path = StorePath::new(&random.u8(..200).to_string());
        let offset = random.usize(..=400_001);
        let len = random.usize(..100_000).min(400_001 - offset);
        let [expected, found] = [&store, &cached].map(|store| {
            let mut bytes = vec![9; len];
            store
                .get(&path)
                .unwrap()
                .read_exact_at(offset as u64, &mut bytes)
                .unwrap();
            bytes
        });
        assert!(found == expected, "{len} bytes at {offset} of {path}");
    }
}

#[test]
fn the_same_block_of_many_files_is_read_in_batches() {
    let (cached, calls) = through_the_cache(&equal_files());
    for (_, file) in cached.files() {
        file.read_exact_at(300_000, &mut [0; 20]).unwrap();
    }
    assert_eq!(calls.get(), 13);
}

#[test]
fn an_unreadable_file_fails_no_other_file_of_its_batch() {
    let mut cache = BlockCache::new(Source(Rc::default()));
    for id in 0..20 {
        cache.add_file(Rc::new(vec![1; if id == 10 { 5 } else { 100 }]), 100);
    }
    let failed = (0..20).filter(|id| cache.read(*id, 0, &mut [0; 20]).is_err());
    assert_eq!(Vec::from_iter(failed), [10]);
}
