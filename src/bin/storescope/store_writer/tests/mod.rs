//! Interrupts and fails every operation of a repair in turn, on a small store that has every kind
//! of change.

mod confinement;
mod copies;
mod faults;
mod fixture;
mod interruptions;
mod locks;
mod marks;
mod refusals;
