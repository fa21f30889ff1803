//! Fuzzes [`parsers::capsule`].

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| parsers::capsule(bytes));
