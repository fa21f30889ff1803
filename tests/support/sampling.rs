//! Limits the slowest tests to a fixed sample of the cases. Comparisons with the real brokers'
//! recovery must use all cases.

/// Returns every `nth` case. The variable `EVERY` overrides `nth`. Newly recorded `CASES` are all
/// returned.
pub fn sample<T>(cases: impl IntoIterator<Item = T>, nth: usize) -> Vec<T> {
    if std::env::var_os("CASES").is_some() {
        return cases.into_iter().collect();
    }
    let nth = std::env::var("EVERY").map_or(nth, |every| every.parse().unwrap());
    cases.into_iter().step_by(nth).collect()
}
