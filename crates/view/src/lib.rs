//! Turns results into the boxes, rows and sentences that the page, the command line and reports
//! show. This crate needs no browser, even for its tests.
//!
//! It depends neither on a specific broker, whose rules arrive as data, nor on the DOM.
//! Boxes are plain numbers, and colours are values such as [`Tone::Lost`]. A view only renders what
//! is computed here.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | [`course`] | The outline of the essays, their figures, and lessons. |
//! | `fixture` | An outcome for unit tests. |
//! | [`common`] | Building blocks that several views share. |
//! | [`browse`] | Files, partitions, queues, messages and bytes, and their filters. |
//! | [`layout`] | The layout of the map at each step. |
//! | [`results`] | Descriptions of the verdict, losses, plans and consumer offsets. |
//! | [`compare`] | Comparisons of recoveries, releases, replicas and designs. |
//! | [`diagram`] | The diagrams as SVG element trees. |
//! | [`navigation`] | Routes, sections, the command palette and the crash lab. |
//! | [`essay`] | The pages of the course as HTML element trees. |
//! | [`summary`] | The summary of a result: action, cause, fix and numbers. |
//! | [`cluster`] | The same for several nodes. |
//! | [`problems`] | Every finding under its problem, and what has been checked. |
//! | [`wanted_input`] | What the user can add to change the answer. |
//! | `advice` | The advice and the problems as JSON. |
//! | [`prediction`] | The question about a sample whose result is hidden. |
//! | [`explained_log`] | The explanation of a log without its store. |
//! | [`text`] | An outcome as lines of text for the command line. |
//! | [`incident`] | The files of an incident folder, its record, and the steps that remain. |
//! | [`report`] | The evidence as a document, and repair scripts. |
//! | [`capsule`] | Small files with the evidence, which open in place of the store. |
//! | [`protocol`] | The messages between the page and its workers. |

#![cfg_attr(test, allow(clippy::restriction, reason = "tests may panic"))]

mod advice;
pub mod browse;
pub mod capsule;
pub mod cluster;
pub mod common;
pub mod compare;
pub mod course;
pub mod diagram;
pub mod essay;
pub mod explained_log;
#[cfg(test)]
pub(crate) mod fixture;
pub mod incident;
pub mod layout;
pub mod navigation;
pub mod prediction;
pub mod problems;
pub mod protocol;
pub mod report;
pub mod results;
pub mod summary;
pub mod text;
pub mod wanted_input;

/// The meaning of a colour. Views always add a pattern or a label, so that colour is never the only
/// cue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Tone {
    Plain,
    /// Recovery read the data, and every check passed.
    Verified,
    /// Recovery keeps the data without reading it.
    Trusted,
    /// Recovery has not reached the data yet.
    Unread,
    /// The data is truncated, deleted or destroyed.
    Lost,
    /// Recovery rebuilds the data.
    Rebuilt,
    /// The range holds end-of-file padding, or was never written.
    Blank,
    /// The item needs the user's attention.
    Warn,
}

impl Tone {
    /// Returns the tone's name in style sheets and tests.
    pub fn id(self) -> &'static str {
        match self {
            Self::Plain => "plain",
            Self::Verified => "verified",
            Self::Trusted => "trusted",
            Self::Unread => "unread",
            Self::Lost => "lost",
            Self::Rebuilt => "rebuilt",
            Self::Blank => "blank",
            Self::Warn => "warn",
        }
    }
}

/// A coloured part of a row, with its position in pixels.
#[derive(Clone, Debug, PartialEq)]
pub struct Bar {
    pub x: f64,
    pub width: f64,
    pub tone: Tone,
    /// The text for a tooltip and for screen readers.
    pub title: String,
}
