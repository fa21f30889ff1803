//! Building blocks that several views share: scales, virtual scrolling, the list of steps, and the
//! terms of each broker.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | [`broker_terms`] | Chooses a text where the brokers use different terms. |
//! | `element` | The element tree of diagrams and essays. |
//! | [`glossary`] | Finds technical terms in sentences. |
//! | `name_list` | Shortens a list of names. |
//! | [`scale`] | Converts between log offsets and pixels. |
//! | [`scroll`] | Virtual scrolling of long tables. |
//! | [`steps`] | The text, colour and grouping of recovery steps. |
//! | `store_state` | On disk, after a startup, and after the repair. |

pub mod broker_terms;
pub(crate) mod element;
pub mod glossary;
pub(crate) mod name_list;
pub mod scale;
pub mod scroll;
pub mod steps;
pub(crate) mod store_state;
