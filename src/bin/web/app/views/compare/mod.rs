//! Compares the shown recovery with other releases and stores, and runs those simulations in the
//! background.

pub mod background_runs;
mod other_store;
mod release_rows;
pub mod releases;
pub mod run_progress;
pub mod second_store;
pub mod side_by_side_table;
mod test_matrix;
