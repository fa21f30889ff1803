//! Keeps the released names in `worker` working; see `docs/upgrading.md`.
//!
//! Each module here holds the aliases of the module whose path it is named after.

pub(super) mod root {
    pub use crate::worker::RequestHandler as Reader;
}
