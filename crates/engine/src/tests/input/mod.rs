//! The forms in which a store arrives, and invalid input.

pub mod bad_input;
mod forms;
mod logged_startup;
mod loose_files;
