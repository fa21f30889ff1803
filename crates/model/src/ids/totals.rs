//! The names of the byte totals and entry counts in which two outcomes can differ.

pub(crate) const BLANK: &str = "blank";
pub(crate) const CUT_READABLE: &str = "cutReadable";
pub(crate) const CUT_UNREADABLE: &str = "cutUnreadable";
pub(crate) const INDEX_ENTRIES_LOST: &str = "indexEntriesLost";
pub(crate) const INDEX_ENTRIES_REBUILT: &str = "indexEntriesRebuilt";
pub(crate) const KEPT: &str = "kept";
pub(crate) const QUEUE_ENTRIES_CUT: &str = "queueEntriesCut";
pub(crate) const QUEUE_ENTRIES_REBUILT: &str = "queueEntriesRebuilt";
pub(crate) const TOTAL: &str = "total";
pub(crate) const UNREAD: &str = "unread";
pub(crate) const UNWRITTEN: &str = "unwritten";
