//! Ends the process as a kill would, so that tests can stop a whole command at any write. A release
//! build never stops.

use std::sync::atomic::{AtomicUsize, Ordering};

/// Counts one kind of write. The environment variable has the number that may succeed.
pub struct WriteLimit {
    variable: &'static str,
    done: AtomicUsize,
}

pub static STORE_WRITES: WriteLimit = WriteLimit::new("STORESCOPE_STOP_AFTER_WRITES");
pub static FOLDER_WRITES: WriteLimit = WriteLimit::new("STORESCOPE_STOP_AFTER_FOLDER_WRITES");

impl WriteLimit {
    const fn new(variable: &'static str) -> Self {
        let done = AtomicUsize::new(0);
        Self { variable, done }
    }

    /// Call this before each write.
    pub fn stop_if_reached(&self) {
        const STATUS_AFTER_SIGKILL: i32 = 137;
        if cfg!(debug_assertions) {
            let done = self.done.fetch_add(1, Ordering::Relaxed).to_string();
            if std::env::var_os(self.variable).is_some_and(|limit| limit == *done) {
                std::process::exit(STATUS_AFTER_SIGKILL);
            }
        }
    }
}
