//! The texts: their terms, their slots, and the findings that they describe.

mod files;
mod slots;
mod terms;
