//! Limits the slowest tests to a fixed sample of the cases. Comparisons with the real brokers'
//! recovery must use all cases.

/// Returns every `nth` case. The variable `EVERY` overrides `nth`.
pub fn sample<T>(cases: impl IntoIterator<Item = T>, nth: usize) -> Vec<T> {
    let nth = std::env::var("EVERY").map_or(nth, |every| every.parse().unwrap());
    cases.into_iter().step_by(nth).collect()
}
