//! The names of the decoded fields that other code looks up.

pub(crate) const BODY: &str = "body";
pub(crate) const PROPERTIES: &str = "properties";
pub(crate) const RECORDS: &str = "records";
pub(crate) const STORE_TIMESTAMP: &str = "storeTimestamp";
pub const TIMESTAMP: &str = "timestamp";
pub(crate) const TOPIC: &str = "topic";
pub(crate) const VALUE: &str = "value";
