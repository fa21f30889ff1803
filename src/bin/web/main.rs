//! The browser application. Its data comes from web workers, which run `reader.rs`.
//!
//! This crate only renders. The library simulates the brokers, and `storescope_view` decides
//! what to show.
//!
//! `first.rs` and `reader.rs` are programs too. They are in this directory because they share the
//! modules `js`, `landing` and `wire` with this one.

mod app;
mod js;
mod landing;
mod wire;

fn main() {
    console_error_panic_hook::set_once();
    app::mount_app();
}
