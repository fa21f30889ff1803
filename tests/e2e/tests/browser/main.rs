//! The built page in a real browser. One program for all of it, so that the page is served once and no processor waits for the last test of a file.

#[expect(dead_code, reason = "shared with the native tests, which use the rest")]
#[path = "../../../support/case.rs"]
mod case;
#[path = "../../../support/docs.rs"]
mod docs;
#[path = "../../../support/kafka_archive.rs"]
#[expect(dead_code, reason = "the library's tests read more of a case")]
mod kafka_archive;

mod accessibility;
mod alone;
mod boot;
mod client;
mod designs;
mod edited;
mod firefox;
mod first_screen;
mod habits;
mod kafka;
mod kafka_views;
mod lab;
mod links;
mod losses;
mod manual;
mod old_links;
mod open;
mod plans;
mod positions;
mod read_ahead;
mod recovery;
mod releases;
mod report;
mod result;
mod stores;
mod trouble;
mod views;
mod ways_in;
