//! The names of the decoded fields that other code looks up.

pub const BODY: &str = "body";
pub const PROPERTIES: &str = "properties";
pub const RECORDS: &str = "records";
pub const STORE_TIMESTAMP: &str = "storeTimestamp";
pub const TIMESTAMP: &str = "timestamp";
pub const TOPIC: &str = "topic";
pub const VALUE: &str = "value";
