//! A map that keeps its entries in sorted vectors.

use super::entries::Entries;
use std::borrow::Borrow;
use std::iter::Map;
use std::ops::{Bound, RangeBounds};
use std::{fmt, slice, vec};

/// A run is split at this size, so that an insertion never moves more.
const MAX_RUN_BYTES: usize = 8192;

type Run<K, V> = Vec<(K, V)>;
type Projected<I, Item> = Map<I, fn(<I as Iterator>::Item) -> Item>;
type Borrowed<'a, K, V> = Entries<slice::Iter<'a, Run<K, V>>, slice::Iter<'a, (K, V)>>;
type BorrowedMut<'a, K, V> = Entries<slice::IterMut<'a, Run<K, V>>, slice::IterMut<'a, (K, V)>>;
type Owned<K, V> = Entries<vec::IntoIter<Run<K, V>>, vec::IntoIter<(K, V)>>;
pub(crate) type Iter<'a, K, V> = Projected<Borrowed<'a, K, V>, (&'a K, &'a V)>;
pub(crate) type IterMut<'a, K, V> = Projected<BorrowedMut<'a, K, V>, (&'a K, &'a mut V)>;
pub(crate) type Keys<'a, K, V> = Projected<Borrowed<'a, K, V>, &'a K>;
pub(crate) type IntoKeys<K, V> = Projected<Owned<K, V>, K>;

/// A map with the methods and the order of a `BTreeMap`. A small one is a single sorted vector.
#[derive(Clone)]
pub(crate) struct SortedMap<K, V> {
    /// None is empty, and the keys ascend within and across them.
    runs: Vec<Run<K, V>>,
    len: usize,
}

/// The position of an entry, or of the gap before it.
#[derive(Clone, Copy, Default, PartialEq, PartialOrd)]
struct Place {
    run: usize,
    index: usize,
}

impl<K, V> SortedMap<K, V> {
    pub const fn new() -> Self {
        Self {
            runs: Vec::new(),
            len: 0,
        }
    }

    pub fn len(&self) -> usize {
        self.len
    }

    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    pub fn clear(&mut self) {
        *self = Self::new();
    }

    pub fn iter(&self) -> Iter<'_, K, V> {
        Entries::of(self.runs.iter()).map(|(key, value)| (key, value))
    }

    pub fn iter_mut(&mut self) -> IterMut<'_, K, V> {
        Entries::of(self.runs.iter_mut()).map(|(key, value)| (key, value))
    }

    pub fn keys(&self) -> Keys<'_, K, V> {
        Entries::of(self.runs.iter()).map(|(key, _)| key)
    }

    pub fn values(&self) -> Projected<Borrowed<'_, K, V>, &V> {
        Entries::of(self.runs.iter()).map(|(_, value)| value)
    }

    pub fn values_mut(&mut self) -> Projected<BorrowedMut<'_, K, V>, &mut V> {
        Entries::of(self.runs.iter_mut()).map(|(_, value)| value)
    }

    pub fn into_keys(self) -> IntoKeys<K, V> {
        self.into_iter().map(|(key, _)| key)
    }

    pub fn into_values(self) -> Projected<Owned<K, V>, V> {
        self.into_iter().map(|(_, value)| value)
    }

    pub fn first_key_value(&self) -> Option<(&K, &V)> {
        self.iter().next()
    }

    pub fn last_key_value(&self) -> Option<(&K, &V)> {
        self.iter().next_back()
    }

    pub fn pop_first(&mut self) -> Option<(K, V)> {
        self.remove_at(Place::default())
    }

    pub fn pop_last(&mut self) -> Option<(K, V)> {
        let Place { run, index } = self.end();
        let index = index.checked_sub(1)?;
        self.remove_at(Place { run, index })
    }

    pub fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        self.runs.retain_mut(|run| {
            run.retain_mut(|(key, value)| keep(key, value));
            !run.is_empty()
        });
        self.len = self.runs.iter().map(Vec::len).sum();
    }

    fn end(&self) -> Place {
        Place {
            run: self.runs.len().saturating_sub(1),
            index: self.runs.last().map_or(0, Vec::len),
        }
    }

    /// Returns the place after the last key that `precedes`.
    fn place_after(&self, precedes: impl Fn(&K) -> bool) -> Place {
        let run_precedes = |run: &Run<K, V>| run.last().is_some_and(|(key, _)| precedes(key));
        let run = self.runs.partition_point(run_precedes);
        match self.runs.get(run) {
            Some(entries) => Place {
                run,
                index: entries.partition_point(|(key, _)| precedes(key)),
            },
            None => self.end(),
        }
    }

    fn at(&self, place: Place) -> Option<&(K, V)> {
        self.runs.get(place.run)?.get(place.index)
    }

    fn value_at(&mut self, place: Place) -> Option<&mut V> {
        let (_, value) = self.runs.get_mut(place.run)?.get_mut(place.index)?;
        Some(value)
    }

    #[expect(
        clippy::indexing_slicing,
        clippy::arithmetic_side_effects,
        reason = "the place comes from a search of this map, whose size memory bounds"
    )]
    fn insert_at(&mut self, Place { mut run, mut index }: Place, key: K, value: V) -> &mut V {
        let max_len = (MAX_RUN_BYTES / size_of::<(K, V)>().max(1)).max(8);
        match self.runs.get_mut(run) {
            None => self.runs.push(Run::new()),
            Some(full) if full.len() >= max_len => {
                // Ascending keys, which are common, leave full runs behind.
                let kept = if index == full.len() {
                    index
                } else {
                    max_len / 2
                };
                let rest = full.split_off(kept);
                self.runs.insert(run + 1, rest);
                if index >= kept {
                    (run, index) = (run + 1, index - kept);
                }
            }
            Some(_) => {}
        }
        self.len += 1;
        &mut self.runs[run].insert_mut(index, (key, value)).1
    }

    fn remove_at(&mut self, place: Place) -> Option<(K, V)> {
        let run = self.runs.get_mut(place.run)?;
        let entry = run.remove(place.index);
        if run.is_empty() {
            self.runs.remove(place.run);
        }
        self.len = self.len.saturating_sub(1);
        Some(entry)
    }
}

impl<K: Ord, V> SortedMap<K, V> {
    /// Returns the place of `key`, or else the place where it belongs.
    fn find<Q: Ord + ?Sized>(&self, key: &Q) -> Result<Place, Place>
    where
        K: Borrow<Q>,
    {
        let place = self.place_after(|other| other.borrow() < key);
        match self.at(place) {
            Some((found, _)) if found.borrow().cmp(key).is_eq() => Ok(place),
            _ => Err(place),
        }
    }

    pub fn get_key_value<Q: Ord + ?Sized>(&self, key: &Q) -> Option<(&K, &V)>
    where
        K: Borrow<Q>,
    {
        let (key, value) = self.at(self.find(key).ok()?)?;
        Some((key, value))
    }

    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.get_key_value(key).map(|(_, value)| value)
    }

    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        self.value_at(self.find(key).ok()?)
    }

    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.find(key).is_ok()
    }

    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        let (_, value) = self.remove_at(self.find(key).ok()?)?;
        Some(value)
    }

    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.find(&key) {
            Ok(place) => Some(std::mem::replace(self.value_at(place)?, value)),
            Err(place) => {
                self.insert_at(place, key, value);
                None
            }
        }
    }

    pub fn entry(&mut self, key: K) -> Entry<'_, K, V> {
        let place = self.find(&key);
        Entry {
            map: self,
            key,
            place,
        }
    }

    /// Returns the places at which `range` starts and ends. A reversed range is empty.
    fn bounds<Q: Ord + ?Sized>(&self, range: impl RangeBounds<Q>) -> (Place, Place)
    where
        K: Borrow<Q>,
    {
        let place = |bound: Bound<&Q>, is_end: bool| match bound {
            Bound::Unbounded if is_end => self.end(),
            Bound::Unbounded => Place::default(),
            Bound::Included(key) | Bound::Excluded(key) => match self.find(key) {
                Ok(Place { run, index }) if is_end == matches!(bound, Bound::Included(_)) => {
                    Place {
                        run,
                        index: index.saturating_add(1),
                    }
                }
                Ok(place) | Err(place) => place,
            },
        };
        let [start, end] = [
            place(range.start_bound(), false),
            place(range.end_bound(), true),
        ];
        (start, if start <= end { end } else { start })
    }

    pub fn range<Q: Ord + ?Sized>(&self, range: impl RangeBounds<Q>) -> Iter<'_, K, V>
    where
        K: Borrow<Q>,
    {
        let (start, end) = self.bounds(range);
        let entries = match self.runs.get(start.run..=end.run).unwrap_or_default() {
            [] => Entries::of([].iter()),
            [only] => Entries {
                front: only.get(start.index..end.index).unwrap_or_default().iter(),
                ..Entries::of([].iter())
            },
            [first, runs @ .., last] => Entries {
                front: first.get(start.index..).unwrap_or_default().iter(),
                runs: runs.iter(),
                back: last.get(..end.index).unwrap_or_default().iter(),
            },
        };
        entries.map(|(key, value)| (key, value))
    }
}

/// The place of a key in a map, which may have no value for it yet.
pub(crate) struct Entry<'a, K, V> {
    map: &'a mut SortedMap<K, V>,
    key: K,
    place: Result<Place, Place>,
}

impl<'a, K, V> Entry<'a, K, V> {
    #[expect(clippy::indexing_slicing, reason = "the entry was found at this place")]
    pub fn or_insert_with_key(self, value: impl FnOnce(&K) -> V) -> &'a mut V {
        match self.place {
            Ok(place) => &mut self.map.runs[place.run][place.index].1,
            Err(place) => {
                let value = value(&self.key);
                self.map.insert_at(place, self.key, value)
            }
        }
    }

    pub fn or_insert_with(self, value: impl FnOnce() -> V) -> &'a mut V {
        self.or_insert_with_key(|_| value())
    }

    pub fn or_insert(self, value: V) -> &'a mut V {
        self.or_insert_with_key(|_| value)
    }

    pub fn or_default(self) -> &'a mut V
    where
        V: Default,
    {
        self.or_insert_with_key(|_| V::default())
    }
}

impl<K, V> Default for SortedMap<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: PartialEq, V: PartialEq> PartialEq for SortedMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.len == other.len && self.iter().eq(other)
    }
}

impl<K: Eq, V: Eq> Eq for SortedMap<K, V> {}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for SortedMap<K, V> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_map().entries(self).finish()
    }
}

impl<K: Ord, V> Extend<(K, V)> for SortedMap<K, V> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        for (key, value) in entries {
            self.insert(key, value);
        }
    }
}

impl<K: Ord, V> FromIterator<(K, V)> for SortedMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::new();
        map.extend(entries);
        map
    }
}

impl<K: Ord, V, const N: usize> From<[(K, V); N]> for SortedMap<K, V> {
    fn from(entries: [(K, V); N]) -> Self {
        Self::from_iter(entries)
    }
}

impl<K, V> IntoIterator for SortedMap<K, V> {
    type Item = (K, V);
    type IntoIter = Owned<K, V>;

    fn into_iter(self) -> Self::IntoIter {
        Entries::of(self.runs.into_iter())
    }
}

impl<'a, K, V> IntoIterator for &'a SortedMap<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Iter<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<'a, K, V> IntoIterator for &'a mut SortedMap<K, V> {
    type Item = (&'a K, &'a mut V);
    type IntoIter = IterMut<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter_mut()
    }
}
