//! Keeps the released names in `worker` working; see `docs/development/library.md`.
//!
//! Each module here holds the aliases of the module whose path it is named after.

pub(crate) mod root {
    pub use crate::worker::RequestHandler as Reader;
    use crate::{protocol::Response, store::Store, worker::WorkerHost};
    use std::io::Write;

    /// The released form of [`WorkerHost`].
    #[doc(hidden)]
    pub trait Host: 'static {
        type File: Write + Default;

        fn dropped(&self) -> Result<Store, String>;
        fn expect_reading(&self);
        fn post(&self, response: &Response, file: Option<Self::File>);
        fn now(&self) -> i64;
        fn memory(&self) -> f64;
        fn has_idle_time(&self) -> bool {
            false
        }
    }

    impl<H: Host> WorkerHost for H {
        type File = H::File;

        fn input_files(&self) -> Result<Store, String> {
            self.dropped()
        }
        fn prefetch_input_files(&self) {
            self.expect_reading();
        }
        fn send_response(&self, response: &Response, file: Option<H::File>) {
            self.post(response, file);
        }
        fn now_ms(&self) -> i64 {
            self.now()
        }
        fn used_memory_bytes(&self) -> f64 {
            self.memory()
        }
        fn verifies_zeros_when_idle(&self) -> bool {
            self.has_idle_time()
        }
    }
}
