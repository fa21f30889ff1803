//! The released module `brokers`, which is now `input` and `operations`.

pub use self::message_search as hits;
pub use self::released_list::{ALL, Brokers, broker_for, broker_for as of};
pub use crate::broker::{
    BadRequest, BrokerConf, LogRecordSpan as Record, RecordKind, RecoveryOptions as Asked,
    RecoveryResult as Recovered,
};
pub use crate::contents::filter;
pub use crate::input::*;
pub use crate::input::{
    OpenedStore as Opened, deserialize_scanner as look_from, options_open_same_store as opens_alike,
};
pub use crate::operations::{
    add_retention_forecast, check, check_store_with_outcome, consumer_offsets, count_losses,
    first_hour_retention, losses, parse_consumer_offsets, preview_from_listing, preview_startup,
    recover,
};
pub use crate::operations::{
    add_retention_forecast as clean_up, check_store_with_outcome as check_with,
    check_store_with_outcome as check_started, consumer_offsets as positions,
    first_hour_retention as first_hour, parse_consumer_offsets as read_positions,
    preview_from_listing as glance, preview_startup as foresee,
};

pub mod rows {
    pub use crate::contents::rows::{RecoveredLogState as Known, *};
}

pub mod message_search {
    use crate::contents::rows::RecoveredLogState;
    pub use crate::operations::message_search::MessageSearch as Hits;
    pub use crate::operations::message_search::*;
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

/// The list of brokers for implementations of the released trait.
mod released_list {
    use crate::broker::{
        BadRequest, Broker, BrokerAdapter, BrokerModel, RecoveryOptions, RecoveryResult,
    };
    use crate::input::{BrokerList, OpenedStore};
    use crate::kafka::Kafka;
    use crate::model::Progress;
    use crate::model::result::losses::{Loss, LossCount};
    use crate::rocketmq::RocketMq;
    use crate::store::{ReadError, Store, StorePath};

    #[derive(Clone, Copy)]
    pub struct Brokers(pub &'static [&'static dyn Broker]);

    pub const ALL: Brokers = Brokers(&[&Kafka, &RocketMq]);

    pub fn broker_for(store: &Store, options: &RecoveryOptions) -> &'static dyn Broker {
        ALL.of(store, options)
    }

    impl Brokers {
        /// Calls `task` with the same brokers in a [`BrokerList`].
        fn with_list<T>(self, task: impl FnOnce(BrokerList<'_>) -> T) -> T {
            let adapters: Vec<_> = self.0.iter().copied().map(BrokerAdapter).collect();
            let models = adapters
                .iter()
                .map(|adapter| -> &dyn BrokerModel { adapter.0.as_model().unwrap_or(adapter) });
            task(BrokerList(&models.collect::<Vec<_>>()))
        }

        pub fn of(self, store: &Store, options: &RecoveryOptions) -> &'static dyn Broker {
            let name = self.with_list(|list| list.of(store, options).info().name);
            let broker = self.0.iter().find(|broker| broker.family().name == name);
            broker.copied().unwrap_or(&RocketMq)
        }

        pub fn is_store(self, input: &Store, folder: &StorePath) -> bool {
            self.with_list(|list| list.is_store(input, folder))
        }

        pub fn know(self, input: &Store, folder: &StorePath) -> bool {
            self.is_store(input, folder)
        }

        pub fn open(
            self,
            input: Store,
            options: &RecoveryOptions,
            progress: &mut dyn FnMut(Progress),
        ) -> Result<OpenedStore, BadRequest> {
            self.with_list(|list| list.open(input, options, progress))
        }

        pub fn open_nodes(
            self,
            input: Store,
            options: &RecoveryOptions,
            progress: &mut dyn FnMut(Progress),
        ) -> Vec<(String, OpenedStore)> {
            self.with_list(|list| list.open_nodes(input, options, progress))
        }

        pub fn losses(
            self,
            original: &Store,
            started: &RecoveryResult,
            options: &RecoveryOptions,
            visit: &mut dyn FnMut(Loss),
            progress: &mut dyn FnMut(Progress),
        ) -> Result<Option<LossCount>, ReadError> {
            self.with_list(|list| list.losses(original, started, options, visit, progress))
        }

        pub fn count_losses(
            self,
            original: &Store,
            started: &mut RecoveryResult,
            options: &RecoveryOptions,
            visit: &mut dyn FnMut(Loss),
        ) -> Result<(), ReadError> {
            self.with_list(|list| list.count_losses(original, started, options, visit))
        }
    }
}
