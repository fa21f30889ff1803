//! Builds the web page. xtask uses this crate, and so does the build script that embeds the page in
//! the program. No program links it.

#[cfg(feature = "assembly")]
pub mod assembly;
#[cfg(feature = "assembly")]
pub mod embedded_page;
pub mod modules;
pub mod version;

#[cfg(feature = "assembly")]
type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;
