//! The version that results and capsules record, such as `0.1.0+7fba2fa1c`. Each program passes its
//! commit in, so that a new commit does not recompile the library.

use std::sync::OnceLock;

static VERSION: OnceLock<String> = OnceLock::new();

/// Returns the commit from which the calling program is compiled.
#[macro_export]
macro_rules! commit_of_program {
    () => {
        match option_env!("STORESCOPE_COMMIT") {
            None | Some("") => git_version::git_version!(
                args = ["--always", "--abbrev=40", "--exclude=*"],
                fallback = "unknown"
            ),
            Some(commit) => commit,
        }
    };
}

/// Sets the commit. Only the first call has an effect.
pub fn set_commit(commit: &str) {
    VERSION.get_or_init(|| format!("{}+{commit:.9}", env!("CARGO_PKG_VERSION")));
}

/// Returns the version. Its commit is `unknown` unless the program has set one.
pub fn version() -> &'static str {
    VERSION.get().map_or(
        concat!(env!("CARGO_PKG_VERSION"), "+unknown"),
        String::as_str,
    )
}
