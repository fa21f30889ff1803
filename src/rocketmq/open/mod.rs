//! From what was dropped to a store: files without their folders, a log in several folders, a settings file, the release that the files tell.
//!
//! | file | tells |
//! |---|---|
//! | [`place_loose`] | files dropped without their folders |
//! | [`log_roots`] | a commit log in several folders |
//! | [`boot`] | the lock and the ports, with which a broker may not come up |
//! | [`broker_conf`] | `broker.conf`, as `Properties` reads it |
//! | [`client_offsets`] | positions of broadcasting clients, dropped beside it |
//! | [`beside`] | what stands in a store and is not followed, and how it limits a verdict |
//! | [`narrow`] | which release wrote a store, as far as its files show |
//! | [`parts`] | which parts of a store did not come along |
//! | `replication` | whether the node has other replicas |

pub mod beside;
pub(crate) mod boot;
pub mod broker_conf;
pub mod client_offsets;
pub mod log_roots;
pub mod narrow;
pub mod parts;
pub mod place_loose;
pub(crate) mod replication;
