//! Reports, their redaction, and the exports of the page.

pub mod document;
mod exports;
mod redaction;
mod sharing;
