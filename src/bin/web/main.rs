//! The browser application. Its data comes from web workers, which run `src/bin/reader`.
//!
//! This crate only renders. The library simulates the brokers, and `storescope::view_model` decides
//! what to show.

mod app;
#[path = "../shared/js.rs"]
mod js;
#[path = "../shared/landing/mod.rs"]
mod landing;
#[path = "../shared/wire.rs"]
mod wire;

fn main() {
    console_error_panic_hook::set_once();
    app::mount_app();
}
