//! The delay levels of `ScheduleMessageService`, which define how long a delayed message waits.

use serde::{Deserialize, Serialize};
use storescope_bytes::decode::{java, num};

/// The delay of each level in milliseconds. Levels start at 1.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DelayLevels {
    waits: Vec<i64>,
    /// The highest level. It may be a level that failed to parse and therefore has no delay.
    highest: i32,
}

impl DelayLevels {
    pub const NONE: Self = Self {
        waits: Vec::new(),
        highest: 0,
    };

    /// Parses a list such as `1s 5s 2h` (`parseDelayLevel`). Returns `None` where the broker
    /// throws.
    pub fn parse(text: &str) -> Option<Self> {
        let waits: Option<Vec<i64>> = split_levels(text).map(Self::parse_level).collect();
        waits.map(|waits| Self {
            highest: level_count(&waits),
            waits,
        })
    }

    /// Parses the list as 5.x does: it keeps the levels before the first invalid one, and counts
    /// that one as a level without a delay.
    pub fn parse_until_error(text: &str) -> Self {
        let waits: Vec<i64> = split_levels(text).map_while(Self::parse_level).collect();
        let unread = split_levels(text).nth(waits.len());
        let counts = unread.is_some_and(|word| !word.is_empty());
        Self {
            highest: level_count(&waits).saturating_add(i32::from(counts)),
            waits,
        }
    }

    fn parse_level(word: &str) -> Option<i64> {
        let unit_at = word.char_indices().next_back()?.0;
        let (number, unit) = word.split_at_checked(unit_at)?;
        let unit = match unit {
            "s" => 1_000,
            "m" => 60_000,
            "h" => 3_600_000,
            "d" => 86_400_000,
            _ => return None,
        };
        Some(java::parse_long(number)?.wrapping_mul(unit))
    }

    /// Returns the highest delay level.
    pub fn max_level(&self) -> i32 {
        self.highest
    }

    /// Returns the due time of a message of this level (`computeDeliverTimestamp`).
    pub fn deliver_at(&self, level: i32, store_timestamp: i64) -> i64 {
        let wait = usize::try_from(level.saturating_sub(1))
            .ok()
            .and_then(|at| self.waits.get(at))
            .copied()
            .unwrap_or(1_000);
        store_timestamp.wrapping_add(wait)
    }
}

fn level_count(waits: &[i64]) -> i32 {
    num::java_int(num::long_len(waits.len()))
}

/// Splits like Java's `split(" ")`: trailing empty strings are dropped, but an empty text yields
/// one empty string.
fn split_levels(text: &str) -> impl Iterator<Item = &str> {
    let trimmed = text.trim_end_matches(' ');
    let none = trimmed.is_empty() && !text.is_empty();
    trimmed.split(' ').filter(move |_| !none)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_valid_and_invalid_level_lists_like_the_broker() {
        let delays = DelayLevels::parse("1s 5s 2h").unwrap();
        assert_eq!(delays.deliver_at(2, 100), 5_100);
        assert_eq!(delays.max_level(), 3);
        assert_eq!(DelayLevels::parse("1s  5s"), None, "an empty word throws");
        assert_eq!(DelayLevels::parse("1x"), None);
        assert_eq!(DelayLevels::parse("1s ").unwrap().max_level(), 1);
        let front = DelayLevels::parse_until_error("1s 5s 10 2h");
        assert_eq!(front.max_level(), 3, "the one that cannot be read counts");
        assert_eq!(front.deliver_at(3, 100), 1_100, "as a level without a wait");
    }
}
