//! Remembers the results of searches through the commit log. Most repairs leave the log as it is,
//! so the startups of a plan search would repeat them.

use crate::records;
use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;
use storescope_bytes::store::same_bytes::{have_same_origin, have_same_prefix};
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};

/// Enough for the log before and after its repair.
const KEPT_RESULTS: usize = 2;

type LogFiles = Vec<(StorePath, Rc<dyn ReadAt>)>;

/// A search whose result depends only on `self` and on the bytes of the log.
pub(crate) trait LogSearch: PartialEq + Sized + 'static {
    type Found: 'static;

    fn scan(&self, store: &Store) -> Result<Self::Found, ReadError>;

    /// Scans the log, unless an equal search has just run on an equal log.
    fn run(self, store: &Store) -> Result<Rc<Self::Found>, ReadError> {
        let paths = records::commit_log_files(store).into_iter();
        let log: LogFiles = paths
            .filter_map(|(_, path)| Some((path.clone(), store.get(&path)?.clone())))
            .collect();
        let memo = store.memo.get::<RefCell<VecDeque<Remembered<Self>>>>();
        for known in memo.borrow().iter() {
            if known.search == self && is_same_log(&known.log, &log)? {
                return Ok(known.found.clone());
            }
        }
        let found = Rc::new(self.scan(store)?);
        let mut memo = memo.borrow_mut();
        memo.push_front(Remembered {
            search: self,
            log,
            found: found.clone(),
        });
        memo.truncate(KEPT_RESULTS);
        Ok(found)
    }
}

struct Remembered<S: LogSearch> {
    search: S,
    log: LogFiles,
    found: Rc<S::Found>,
}

/// Compares two logs, and reads only the ranges that were edited in either.
fn is_same_log(one: &LogFiles, other: &LogFiles) -> Result<bool, ReadError> {
    for ((path, file), (other_path, other_file)) in one.iter().zip(other) {
        let in_file = |error: ReadError| error.in_file(path.as_str());
        if path != other_path
            || file.size() != other_file.size()
            || !have_same_origin(file, other_file)
            || !have_same_prefix(file, other_file, file.size()).map_err(in_file)?
        {
            return Ok(false);
        }
    }
    Ok(one.len() == other.len())
}

#[cfg(test)]
mod tests {
    use super::*;
    use storescope_bytes::store::read_range;
    use storescope_model::edit::{self, Edit, HexBytes};

    const LOG: &str = "commitlog/00000000000000000000";

    #[derive(PartialEq)]
    struct FirstBytes(u64);

    impl LogSearch for FirstBytes {
        type Found = Vec<u8>;

        fn scan(&self, store: &Store) -> Result<Vec<u8>, ReadError> {
            read_range(store.get(&StorePath::new(LOG)).unwrap(), 0..self.0)
        }
    }

    #[test]
    fn a_result_is_reused_only_for_the_same_search_and_bytes() {
        let mut store = Store::new("store");
        store.insert(StorePath::new(LOG), Rc::new(vec![7u8; 100]));
        let with_first_byte = |byte| {
            let (path, bytes) = (StorePath::new(LOG), HexBytes(vec![byte]));
            edit::apply(
                &store,
                &[Edit::Write {
                    path,
                    offset: 0,
                    bytes,
                }],
            )
            .unwrap()
        };
        let first = FirstBytes(1).run(&with_first_byte(8)).unwrap();
        assert_eq!(*FirstBytes(1).run(&store).unwrap(), [7]);
        assert!(Rc::ptr_eq(
            &first,
            &FirstBytes(1).run(&with_first_byte(8)).unwrap()
        ));
        assert_eq!(*FirstBytes(2).run(&store).unwrap(), [7, 7]);
    }
}
