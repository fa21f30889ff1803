//! Fuzzes [`parsers::fastjson`].

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| parsers::fastjson(bytes));
