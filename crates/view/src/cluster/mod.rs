//! Describes the diagnosis of a cluster.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | `node_report` | One node's own diagnosis, for another host. |
//! | [`words`] | The headline, the problems and the notes. |
//! | `commands` | The commands in the steps. |
//! | `obstacles` | The steps that only an operator can take. |
//! | `steps` | What to do, in order. |
//! | [`summary`] | All of these in the structure of every answer. |
//! | [`advice`] | The same as a paragraph, and as JSON. |
//! | `incident` | The title and the opening of a report. |
//! | [`shared`] | The result with its choices, for a report or a capsule. |
//! | `nodes` | The nodes that the page offers. |

pub mod advice;
mod commands;
mod gone;
pub(crate) mod incident;
pub mod node_report;
pub mod nodes;
mod obstacles;
pub mod shared;
mod steps;
pub mod summary;
pub mod words;
