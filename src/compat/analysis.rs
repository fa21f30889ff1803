//! Keeps the released names in `analysis` working; see `docs/development/library.md`.

pub use crate::course::simulation::simulate_figure;
