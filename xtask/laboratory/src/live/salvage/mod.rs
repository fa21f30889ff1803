//! Salvage trials: checks that following the manual gets every surviving message to a consumer.

mod account;
pub mod delivery;
pub mod export;
pub mod resend;
pub mod session;
mod steps;
mod truncation;
