//! Classifies the crash of a web worker.

/// The reason why a worker crashed.
#[derive(Clone, Debug, PartialEq)]
pub enum CrashReason {
    /// The worker and the page come from different builds.
    OtherBuild,
    OutOfMemory,
    Error(String),
}

impl CrashReason {
    /// Classifies a crash that sent no panic message. Rust aborts without a message only when
    /// allocation fails, which the browser reports as `unreachable`.
    pub(super) fn from_browser_error(browser: &str) -> Self {
        if browser.contains("unreachable") {
            Self::OutOfMemory
        } else {
            Self::Error(browser.to_owned())
        }
    }
}
