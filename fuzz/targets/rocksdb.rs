//! Fuzzes [`parsers::rocksdb`].

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| parsers::rocksdb(bytes));
