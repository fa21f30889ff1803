//! The six jobs of a supported broker, with one trait for each.

mod analyse;
mod browse;
mod detect;
mod faults;
mod repair;
mod simulate;

pub use analyse::LossSearch;
pub use analyse::StoreAnalyzer;
pub use browse::StoreBrowser;
pub use detect::StoreDetector;
pub use faults::FaultSimulator;
pub use repair::RepairProposer;
pub use repair::{Expendable, MessageTally};
pub use simulate::StartupSimulator;

/// One kind of broker, such as RocketMQ or Kafka. Every type that does the six jobs has this trait.
///
/// Five methods are required: `info`, `is_store`, `simulate_startup`, `check_integrity` and
/// `search_messages`. The default of an analysis returns an error for which
/// [`is_unsupported`](storescope_bytes::store::ReadError::is_unsupported) is true, because an empty
/// result would be read as "nothing is lost". The default of an optional feature, such as a preview
/// or a repair, returns an empty result.
pub trait BrokerModel:
    StoreDetector
    + StartupSimulator
    + StoreAnalyzer
    + RepairProposer
    + FaultSimulator
    + StoreBrowser
    + Sync
{
}

impl<T> BrokerModel for T where
    T: StoreDetector
        + StartupSimulator
        + StoreAnalyzer
        + RepairProposer
        + FaultSimulator
        + StoreBrowser
        + Sync
{
}
