//! Fuzzes [`parsers::rocketmq_log`].

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| parsers::rocketmq_log(bytes));
