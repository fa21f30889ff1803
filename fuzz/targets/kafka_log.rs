//! Fuzzes [`parsers::kafka_log`].

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| parsers::kafka_log(bytes));
