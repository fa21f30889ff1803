//! The project's structure: module dependencies, the interface for other brokers, and the
//! documentation.

mod boundaries;
mod comments;
mod discarded_errors;
mod docs;
mod holes;
mod ids;
mod module_order;
mod open;
pub mod sources;
mod third_party_broker;
pub mod toy;
mod version;
mod writes;
