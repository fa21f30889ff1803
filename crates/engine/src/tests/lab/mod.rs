//! Trials on a changed store: other versions and settings, and the crash lab.

mod compare;
mod faults;
mod power;
mod writes;
