//! Keeps the released names in `broker` working; see `docs/development/library.md`.
//!
//! Each module here holds the aliases of the module whose path it is named after.

mod released_trait;

mod config {
    use crate::broker::BrokerConf;
    use crate::store::ReadAt;
    use std::collections::BTreeMap;

    #[doc(hidden)]
    impl BrokerConf {
        pub fn all_in(file: &dyn ReadAt) -> Option<BTreeMap<String, String>> {
            Self::read_properties(file)
        }
    }
}

mod options {
    use crate::broker::BrokerConf;
    use crate::broker::RecoveryOptions;

    #[doc(hidden)]
    impl RecoveryOptions {
        pub fn is_as_dropped(&self) -> bool {
            self.has_no_store_edits()
        }
        pub fn with(&self, conf: Option<&BrokerConf>) -> Self {
            self.with_config(conf)
        }
    }
}

pub(crate) mod root {
    pub use super::released_trait::Broker;
    pub(crate) use super::released_trait::BrokerAdapter;
    pub use crate::broker::{
        BrowseContext as Contents, LogRecordSpan as Record, RecoveryOptions as Asked,
        RecoveryResult as Recovered,
    };
}

pub(crate) mod salvage {
    use crate::broker::replication::LogFiles;
    use crate::broker::salvage::{LogEntryIterator, LogGap, LogReplica, LogReplicationInfo};
    use crate::model::edit::Edit;
    use crate::store::{ReadError, Store};

    /// The released form of [`LogReplica`]. Every replica implements it.
    #[doc(hidden)]
    pub trait LogCopy {
        fn info(&self) -> LogReplicationInfo;
        fn id(&self) -> Option<&str> {
            None
        }
        fn as_files(&self) -> Option<&dyn LogFiles> {
            None
        }
        fn items(&self) -> Result<LogEntryIterator<'_>, ReadError>;
        fn fill(&self, gap: &LogGap, source: &Store) -> Result<Option<Vec<Edit>>, ReadError>;
    }

    impl<R: LogReplica> LogCopy for R {
        fn info(&self) -> LogReplicationInfo {
            self.replication_info()
        }
        fn id(&self) -> Option<&str> {
            self.unique_log_id()
        }
        fn as_files(&self) -> Option<&dyn LogFiles> {
            self.log_files()
        }
        fn items(&self) -> Result<LogEntryIterator<'_>, ReadError> {
            self.read_entries()
        }
        fn fill(&self, gap: &LogGap, source: &Store) -> Result<Option<Vec<Edit>>, ReadError> {
            self.edits_to_fill_gap(gap, source)
        }
    }

    impl LogReplica for dyn LogCopy + '_ {
        fn replication_info(&self) -> LogReplicationInfo {
            self.info()
        }
        fn unique_log_id(&self) -> Option<&str> {
            self.id()
        }
        fn log_files(&self) -> Option<&dyn LogFiles> {
            self.as_files()
        }
        fn read_entries(&self) -> Result<LogEntryIterator<'_>, ReadError> {
            self.items()
        }
        fn edits_to_fill_gap(
            &self,
            gap: &LogGap,
            source: &Store,
        ) -> Result<Option<Vec<Edit>>, ReadError> {
            self.fill(gap, source)
        }
    }
}
