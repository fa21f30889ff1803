//! Compares the simulation with the recorded results of the real broker. Begin with `oracle`.

mod config_files;
mod fields;
mod oracle;
mod playback;
mod rules;
mod server_log;
mod support;
mod timer;
mod versions;
mod writing;
