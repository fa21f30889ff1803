//! Sorted maps, sets and sorts that compile to little code.
//!
//! The standard B-trees and sorts are compiled again for each element type, at several kilobytes
//! each. The library has hundreds of such types, so it uses these instead, with the same results.
//! Public items keep the standard types. So may anything with the same elements, whose code is
//! compiled anyway.

mod entries;
mod map;
mod order;
mod set;
#[cfg(test)]
mod tests;

pub(crate) use map::SortedMap;
pub(crate) use order::Order;
pub(crate) use set::SortedSet;
