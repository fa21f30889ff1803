//! Shares values that are slow to compute between the tests of one program.

use std::collections::BTreeMap;
use std::sync::{Mutex, OnceLock};

/// A map whose values are computed on first use, and live until the program exits.
pub struct Cache<K, V: 'static>(Mutex<BTreeMap<K, &'static OnceLock<V>>>);

impl<K: Ord, V> Default for Cache<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: Ord, V> Cache<K, V> {
    pub const fn new() -> Self {
        Self(Mutex::new(BTreeMap::new()))
    }

    /// Returns the value of `key`. While `compute` runs, only callers with the same key wait.
    pub fn get_or_init(&self, key: K, compute: impl FnOnce() -> V) -> &'static V {
        let mut cells = self.0.lock().unwrap();
        let cell = *cells
            .entry(key)
            .or_insert_with(|| Box::leak(Box::default()));
        drop(cells);
        cell.get_or_init(compute)
    }
}
