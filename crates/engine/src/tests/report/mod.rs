//! Reports, their redaction, and the exports of the page.

mod author;
pub mod document;
mod exports;
mod laws;
mod redaction;
mod sharing;
