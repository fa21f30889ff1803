//! The names of the byte totals and entry counts in which two outcomes can differ.

pub const BLANK: &str = "blank";
pub const CUT_READABLE: &str = "cutReadable";
pub const CUT_UNREADABLE: &str = "cutUnreadable";
pub const INDEX_ENTRIES_LOST: &str = "indexEntriesLost";
pub const INDEX_ENTRIES_REBUILT: &str = "indexEntriesRebuilt";
pub const KEPT: &str = "kept";
pub const QUEUE_ENTRIES_CUT: &str = "queueEntriesCut";
pub const QUEUE_ENTRIES_REBUILT: &str = "queueEntriesRebuilt";
pub(crate) const TOTAL: &str = "total";
pub const UNREAD: &str = "unread";
pub const UNWRITTEN: &str = "unwritten";
