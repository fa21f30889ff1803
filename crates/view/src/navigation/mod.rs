//! The page's navigation: routes and sections, the command palette, the explanations of the sample
//! stores, and the crash lab's undo history.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | [`answers`] | The user's replies to the questions of the advice. |
//! | [`inputs`] | The keys that tell the user's inputs apart. |
//! | [`course`] | The page of the course, and the state of its figures. |
//! | [`route`] | The navigation state, as it is written in a URL. |
//! | [`drops`] | What a drop does to the open store. |
//! | [`lab`] | The simulated faults of the crash lab. |
//! | [`palette`] | The search of the command palette. |
//! | [`sections`] | The five sections and their views. |
//! | [`stories`] | The stories of the sample stores. |

pub mod answers;
pub mod course;
pub mod drops;
pub mod inputs;
pub mod lab;
pub mod palette;
pub mod route;
pub mod sections;
pub mod stories;
