//! The project's structure: module dependencies, the interface for other brokers, and the
//! documentation.

mod comments;
pub mod direction;
mod discarded_errors;
mod docs;
mod holes;
mod ids;
mod open;
mod third_party_broker;
pub mod toy;
mod version;
mod writes;
