//! Keeps the released names in `operations` working; see `docs/development/library.md`.

pub(crate) mod root {
    use crate::broker::{RecoveryOptions, RecoveryResult};
    use crate::operations::first_hour_retention;
    use crate::store::Store;

    /// Adds the effect of retention in the first hour to the outcome. Does nothing unless the
    /// options give a startup time.
    pub fn add_retention_forecast(
        original: &Store,
        started: &mut RecoveryResult,
        options: &RecoveryOptions,
    ) {
        if let Some(at) = options.at
            && let Some(clean_up) = first_hour_retention(original, started, options, at)
        {
            started.outcome.add_retention(at, clean_up);
        }
    }
}
