//! Tests of the library that apply to both brokers: archives, invalid input, reports, capsules,
//! samples and comparisons.

mod support;

mod page {
    mod archives;
    mod bad_input;
    mod capsule;
    mod capsule_schema;
    mod claims;
    mod damage;
    mod designs;
    mod diagram;
    mod exports;
    mod forms;
    mod happened;
    mod lab;
    mod lab_writes;
    mod lessons;
    mod loose_files;
    mod parsers;
    mod past_damage;
    mod power;
    mod preview;
    mod report;
    mod samples;
    mod secrets;
    mod summary;
    mod what_if;
}
