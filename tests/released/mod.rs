//! The files and the output of released versions keep working.

mod files;
