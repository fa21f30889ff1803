//! Support code for testing the built page in a real browser. [`Page`] serves the page, and
//! [`Browser`] drives Chromium through chromedriver.
//!
//! The project has its own WebDriver client, because dropping a real directory on the page needs
//! the Chrome DevTools Protocol. The rest of WebDriver is a few JSON requests to a local port.
//!
//! The tests are in `tests/browser/`. In this library, only the module `app` knows the elements of
//! the page.

mod app;
mod browser;
mod firefox;
mod keys;
mod page;
mod pool;
mod session;
mod temp_dir;
pub mod usage;
mod webdriver;
mod webkit;

pub use app::section_of;
pub use browser::{Browser, ColourScheme};
pub use firefox::Firefox;
pub use page::{Page, command_line};
pub use temp_dir::TempDir;
pub use webkit::WebKit;

/// The result of a test step. An error is only ever printed, so it says what the test expected and
/// what it found.
pub type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

/// A browser other than Chromium, in which only the main path is tested.
pub trait OtherEngine {
    /// Navigates to `url`.
    fn goto(&mut self, url: &str) -> Result<()>;
    /// Waits for an element and for the page's pending replies, and clicks the element once.
    fn click(&mut self, css: &str) -> Result<()>;
    /// Types into an element. For a file input, `text` is the path to choose.
    fn type_into(&mut self, css: &str, text: &str) -> Result<()>;
    /// Waits for an element and returns its visible text.
    fn text(&mut self, css: &str) -> Result<String>;
    /// Waits for an element and returns its id.
    fn wait_for(&mut self, css: &str) -> Result<serde_json::Value>;
}
