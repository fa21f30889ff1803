//! Tests of the built page in a real browser. They are one program, so that the page is served once
//! and both cores stay busy to the end.

mod accessibility;
mod basis;
mod boot;
mod capsule_buttons;
mod client;
mod cluster;
mod consumer_offsets;
mod course;
mod designs;
mod drops;
mod edited;
mod essays;
mod explain;
mod first_screen;
mod interaction;
mod kafka;
mod kafka_views;
mod lab;
mod layout;
mod links;
mod losses;
mod manual;
mod old_links;
mod open;
mod opening;
mod other_engines;
mod parallel_scan;
mod picture;
mod plans;
mod quick;
mod recovery;
mod releases;
mod report;
mod result;
mod salvage;
mod screens;
mod standalone;
mod states;
mod stores;
mod table_screens;
mod texts;
mod timeline;
mod views;
mod worker_failures;

use fixtures::{case, docs, kafka_archive, sampling};
