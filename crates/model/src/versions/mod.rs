//! The broker versions: which one to simulate, and how each was tested.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | [`matrix`] | How each published release was tested. |
//! | `newer_format` | Data that the chosen version cannot read. |
//! | [`release`] | Chooses the version to simulate, and its rules. |

pub mod matrix;
pub mod newer_format;
pub mod release;
