//! Compares the simulation with the recorded results of the real broker. Begin with `oracle`.

mod cluster_image;
mod ids;
mod oracle;
mod partitions;
mod records;
mod server_log;
mod support;
mod versions;
mod writing;
