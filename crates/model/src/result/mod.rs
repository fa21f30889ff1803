//! The results of analysing a store: the outcome of a startup, its losses, the repair plans and the
//! advice.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | [`basis`] | The premises of the advice. |
//! | [`claim`] | What the files claim about each other. |
//! | [`advice`] | The recommended action. |
//! | [`amount`] | Quantities of bytes and messages. |
//! | [`effects`] | What a startup does to applications, apart from losses. |
//! | [`damage`] | What happened to the bytes of a damaged record. |
//! | [`losses`] | Lost messages and their counts. |
//! | [`missed`] | The lost messages that each group has not consumed. |
//! | [`destruction`] | The intact data that a startup destroys. |
//! | [`partition`] | What recovery does to each partition. |
//! | [`preview`] | An early result for a store of any size. |
//! | [`outcome`] | The result of a recovery. |
//! | [`finding_scope`] | The part of the store that a finding is about. |
//! | [`coverage`] | How many queues an input of loose files covers. |
//! | [`difference`] | Compares two outcomes. |
//! | [`partial_log`] | Findings for a log whose older files are absent. |
//! | `problem` | A cause with its costs and its remedies. |
//! | [`plan`] | Repair plans and their expected results. |
//! | `premises` | Finds the basis of an outcome and its plans. |
//! | [`check_report`] | The result of checking a store for damage. |

pub mod advice;
pub mod amount;
pub mod basis;
pub mod check_report;
pub mod claim;
pub mod coverage;
pub mod damage;
pub mod destruction;
pub mod difference;
pub mod effects;
pub mod finding_scope;
pub mod losses;
pub mod missed;
pub mod outcome;
pub mod partial_log;
pub mod partition;
pub mod plan;
pub mod premises;
pub mod preview;
pub mod problem;
