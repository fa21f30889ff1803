//! Keeps the released names in `brokers` working; see `docs/upgrading.md`.
//!
//! Each module here holds the aliases of the module whose path it is named after.

pub(super) mod message_search {
    pub use crate::brokers::message_search::MessageSearch as Hits;
    use crate::brokers::message_search::MessageSearch;
    use crate::contents::rows::RecoveredLogState;
    use crate::store::{ReadError, Store};

    #[doc(hidden)]
    impl MessageSearch {
        pub fn go_on(
            &mut self,
            store: &Store,
            recovered_log: &RecoveredLogState,
            budget: u64,
        ) -> Result<(), ReadError> {
            self.resume(store, recovered_log, budget)
        }
    }
}

pub(super) mod root {
    pub use crate::broker::{
        BadRequest, BrokerConf, LogRecordSpan as Record, RecordKind, RecoveryOptions as Asked,
        RecoveryResult as Recovered,
    };
    use crate::brokers::Brokers;
    pub use crate::brokers::{
        OpenedStore as Opened, add_retention_forecast as clean_up, broker_for as of,
        check_store_with_outcome as check_with, check_store_with_outcome as check_started,
        consumer_offsets as positions, deserialize_scanner as look_from,
        first_hour_retention as first_hour, message_search as hits,
        options_open_same_store as opens_alike, parse_consumer_offsets as read_positions,
        preview_from_listing as glance, preview_startup as foresee,
    };
    pub use crate::contents::filter;
    use crate::store::{Store, StorePath};

    pub mod rows {
        pub use crate::contents::rows::{RecoveredLogState as Known, *};
    }

    #[doc(hidden)]
    impl Brokers {
        pub fn know(self, input: &Store, folder: &StorePath) -> bool {
            self.is_store(input, folder)
        }
    }
}
