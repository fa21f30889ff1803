//! Keeps the released names in `input` working; see `docs/development/library.md`.

pub(crate) mod root {
    use crate::broker::BrokerConf;
    use crate::input::read_conf_with_broker;
    use crate::store::{ReadAt, StorePath};

    /// Parses the configuration file of any supported broker. Returns `None` if it is not one, or
    /// cannot be read.
    pub fn read_conf(file: &StorePath, bytes: &dyn ReadAt) -> Option<BrokerConf> {
        read_conf_with_broker(file, bytes).map(|(_, conf)| conf)
    }
}

mod explain {
    use crate::broker::RecoveryOptions;
    use crate::input::{BrokerList, ExplainedInput};
    use crate::model::Progress;
    use crate::store::{ReadError, Store};

    #[doc(hidden)]
    impl BrokerList<'_> {
        /// Explains the logs in the input, which may be compressed or in archives. Of the options,
        /// only the broker counts.
        pub fn explain_logs(
            self,
            input: Store,
            options: &RecoveryOptions,
            progress: &mut dyn FnMut(Progress),
        ) -> Result<ExplainedInput, ReadError> {
            let mut reader = self.log_reader(options);
            reader.read_files(input, progress)?;
            Ok(reader.finish())
        }
    }
}
