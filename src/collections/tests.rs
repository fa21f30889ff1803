//! Compares the sorted map and set with the standard B-trees, under random operations.

use super::{SortedMap, SortedSet};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

/// Large enough that a run has only eight entries.
type Value = [u64; 128];

fn bound(random: &mut fastrand::Rng, key: u16) -> Bound<u16> {
    [Bound::Included(key), Bound::Excluded(key), Bound::Unbounded][random.usize(..3)]
}

#[test]
fn a_map_behaves_as_a_b_tree() {
    let mut random = fastrand::Rng::with_seed(1);
    for keys in [3, 30, 300] {
        let (mut map, mut tree) = (SortedMap::<u16, Value>::new(), BTreeMap::new());
        for turn in 0..5000 {
            let (key, value) = (random.u16(..keys), [turn; 128]);
            match random.u8(..100) {
                0..40 => assert_eq!(map.insert(key, value), tree.insert(key, value)),
                40..60 => assert_eq!(
                    map.entry(key).or_insert(value),
                    tree.entry(key).or_insert(value)
                ),
                60..90 => assert_eq!(map.remove(&key), tree.remove(&key)),
                90..95 => assert_eq!(map.pop_first(), tree.pop_first()),
                95..99 => assert_eq!(map.pop_last(), tree.pop_last()),
                _ => {
                    map.retain(|other, _| other / 20 != key / 20);
                    tree.retain(|other, _| other / 20 != key / 20);
                }
            }
            let start = random.u16(..keys);
            let end = random.u16(start + 1..=keys);
            let range = (bound(&mut random, start), bound(&mut random, end));
            assert_eq!((map.len(), map.get(&start)), (tree.len(), tree.get(&start)));
            let key_of = |(key, _): (&u16, &Value)| *key;
            let (mut own, mut expected) =
                (map.range(range).map(key_of), tree.range(range).map(key_of));
            assert!(own.clone().rev().eq(expected.clone().rev()));
            assert_eq!(own.next_back(), expected.next_back());
            assert!(own.eq(expected));
        }
        assert!(map.into_iter().eq(tree));
    }
}

#[test]
fn equal_sets_are_equal_however_they_were_filled() {
    let ascending = SortedSet::from_iter(0..10_000);
    let descending = SortedSet::from_iter((0..10_000).rev().chain(0..10));
    assert_eq!(ascending, descending);
    assert!(descending.iter().eq(&BTreeSet::from_iter(0..10_000)));
    assert_eq!(
        ascending
            .range((Bound::Included(9_000), Bound::Excluded(10)))
            .count(),
        0
    );
}

#[test]
fn the_last_value_of_a_key_is_collected() {
    let map = SortedMap::from([(2, 'a'), (1, 'b'), (2, 'c')]);
    assert_eq!(Vec::from_iter(map), [(1, 'b'), (2, 'c')]);
}
