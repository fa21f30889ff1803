//! Keeps the released names in `broker` working; see `docs/upgrading.md`.
//!
//! Each module here holds the aliases of the module whose path it is named after.

mod released_trait;

mod config {
    use crate::broker::config::BrokerConf;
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
    use crate::broker::options::RecoveryOptions;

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

pub(super) mod root {
    pub use super::released_trait::Broker;
    pub(crate) use super::released_trait::BrokerAdapter;
    pub use crate::broker::{
        BrowseContext as Contents, LogRecordSpan as Record, RecoveryOptions as Asked,
        RecoveryResult as Recovered,
    };
}
