//! Salvage trials: checks that following the manual gets every surviving message to a consumer.

pub mod delivery;
pub mod export;
pub mod guarded;
pub mod replicated;
pub mod resend;
mod scenario;
pub mod session;
mod supervisor;
mod truncation;
