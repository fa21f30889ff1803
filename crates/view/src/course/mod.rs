//! The course: two essays with interactive figures, and lessons on real stores.
//!
//! | module | responsibility |
//! |---|---|
//! | [`lesson`] | Parses `lesson.toml`: a story and a question about a store. |
//! | [`essay`] | Outlines the essays and their sections. |
//! | [`control`] | The controls with which a reader changes a figure. |
//! | `traps` | Draws the store of an exercise from its seed. |
//! | [`scene`] | The state of a figure's controls. |
//! | [`figure`] | What a figure shows. |
//! | [`question`] | The questions of the sections and the exercises, and the score. |
//! | `sources` | The broker code that each section describes. |

pub mod control;
pub mod essay;
pub mod figure;
pub mod lesson;
pub mod question;
pub mod scene;
pub(crate) mod sources;
mod traps;
