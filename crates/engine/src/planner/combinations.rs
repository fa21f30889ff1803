//! Chooses the combinations of optional repairs that the search for plans simulates.

use std::collections::VecDeque;
use storescope_model::result::plan::Repair;

/// The maximum number of repair combinations to simulate. Six repairs have 63 combinations, but
/// small ones are tried first, and two or three repairs suffice wherever any repair helps.
const MAX_COMBINATIONS: usize = 32;

/// Yields subsets of the repairs, small ones first.
pub(super) struct Combinations<'r> {
    repairs: &'r [Repair],
    /// The combinations still to try, as ascending indexes into `repairs`.
    pending: VecDeque<Vec<usize>>,
    /// The combination that was yielded last. At first, it is the empty one.
    last: Vec<usize>,
    /// The index of a repair, and the variant that is tried in its place first.
    variant: Option<(usize, &'r Repair)>,
    /// True if `last` was yielded with that variant, and is still due without it.
    repeats_last: bool,
}

impl<'r> Combinations<'r> {
    pub fn of(repairs: &'r [Repair]) -> Self {
        let subsets = (1..=repairs.len()).flat_map(|size| subsets(repairs.len(), size));
        Self {
            repairs,
            pending: subsets.take(MAX_COMBINATIONS).collect(),
            last: Vec::new(),
            variant: None,
            repeats_last: false,
        }
    }

    /// Precedes each combination that has the repair `id` by one with `variant` in its place.
    pub(crate) fn prefer(&mut self, variant: &'r Repair, id: &str) {
        let index = self.repairs.iter().position(|repair| repair.id == id);
        self.variant = index.map(|index| (index, variant));
    }

    /// Drops the combinations that only add one of the repairs `ids` to the last one. Larger ones
    /// stay, because a repair can have an effect in other company.
    pub(crate) fn skip_additions(&mut self, ids: &[&str]) {
        for (index, repair) in self.repairs.iter().enumerate() {
            if ids.contains(&repair.id.as_str()) {
                self.pending.retain(|combination| {
                    combination.iter().filter(|it| **it != index).ne(&self.last)
                });
            }
        }
    }
}

impl<'r> Iterator for Combinations<'r> {
    type Item = Vec<&'r Repair>;

    fn next(&mut self) -> Option<Self::Item> {
        let mut variant = None;
        if !self.repeats_last {
            self.last = self.pending.pop_front()?;
            variant = self.variant.filter(|(index, _)| self.last.contains(index));
        }
        self.repeats_last = variant.is_some();
        let repair_at = |at: &usize| match variant {
            Some((index, repair)) if index == *at => Some(repair),
            _ => self.repairs.get(*at),
        };
        self.last.iter().map(repair_at).collect()
    }
}

/// Returns the subsets of `0..count` that have `size` elements, ordered by their last element.
fn subsets(count: usize, size: usize) -> Vec<Vec<usize>> {
    let Some(size_without_last) = size.checked_sub(1) else {
        return vec![Vec::new()];
    };
    let mut all = Vec::new();
    for last in 0..count {
        for mut subset in subsets(last, size_without_last) {
            subset.push(last);
            all.push(subset);
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tried(ineffective_after: fn(&str) -> &'static [&'static str]) -> String {
        let repairs = ["a", "b", "c", "d"].map(|id| Repair::new(id, Vec::new()));
        let mut combinations = Combinations::of(&repairs);
        combinations.skip_additions(ineffective_after(""));
        let mut names = Vec::new();
        while let Some(subset) = combinations.next() {
            let name: String = subset.iter().map(|repair| repair.id.as_str()).collect();
            combinations.skip_additions(ineffective_after(&name));
            names.push(name);
        }
        names.join(" ")
    }

    #[test]
    fn subsets_are_ordered_by_size_and_then_by_their_last_repair() {
        assert_eq!(
            tried(|_| &[]),
            "a b c d ab ac bc ad bd cd abc abd acd bcd abcd"
        );
    }

    #[test]
    fn a_repair_is_skipped_only_where_it_has_no_effect() {
        assert_eq!(tried(|_| &["c"]), "a b d ab ad bd abd");
        assert_eq!(
            tried(|name| if name.contains('b') { &[] } else { &["c"] }),
            "a b d ab bc ad bd abc abd bcd abcd"
        );
    }
}
