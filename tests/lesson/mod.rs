//! The built-in lessons and samples.

mod lessons;
mod samples;
