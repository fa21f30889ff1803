//! Describes comparisons between two recoveries, releases, replicas or broker designs.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | [`designs`] | The designs of RocketMQ and Kafka. |
//! | [`nodes`] | What is lost if either of two nodes takes over. |
//! | [`replicas`] | The state of each copy of a replicated log. |
//! | [`side_by_side`] | The results and steps in which two recoveries differ. |
//! | [`release_groups`] | Groups of releases that recover alike. |
//! | [`versions`] | The distinct results of all versions. |

pub mod designs;
pub mod nodes;
pub mod release_groups;
pub mod replicas;
pub mod side_by_side;
pub mod versions;
