//! Turns the input files into a store, and reports what is missing, unusual or not simulated.
//!
//! | module | purpose |
//! |---|---|
//! | `file_kind` | recognises a single file by its contents or its name |
//! | `raw_message` | decodes single messages before the settings are known |
//! | [`loose_files`] | places files that were provided without their folders |
//! | [`log_roots`] | merges a commit log that is spread over several folders |
//! | `misplaced_log` | finds a commit log that is not where the settings say |
//! | `shared_log_folder` | finds a log directory that holds the broker's other files |
//! | `preflight` | checks the lock file, the ports and other settings that can prevent startup |
//! | `identity` | which broker a directory or a settings file belongs to |
//! | `installation` | the version in a jar's name, and the directories in the settings |
//! | `file_use` | lists the permissions that RocketMQ needs in its store |
//! | [`broker_conf`] | finds and parses `broker.conf` |
//! | [`client_offsets`] | imports the offset files of broadcasting clients |
//! | [`auxiliary`] | reports auxiliary stores that are not simulated |
//! | [`detect_version`] | infers which release wrote the store |
//! | `multi_dispatch` | recognises light message queues |
//! | `newer_formats` | finds messages that the chosen release cannot read |
//! | [`parts`] | detects parts of the store that were not provided |
//! | `replication` | determines whether the node has other replicas |

pub mod auxiliary;
pub mod broker_conf;
pub mod client_offsets;
pub mod detect_version;
mod file_kind;
pub(crate) mod file_use;
pub(crate) mod identity;
pub(crate) mod installation;
pub mod log_roots;
pub mod loose_files;
pub(crate) mod misplaced_log;
pub(crate) mod multi_dispatch;
pub(crate) mod newer_formats;
pub mod parts;
pub(crate) mod preflight;
mod raw_message;
pub(crate) mod replication;
pub(crate) mod shared_log_folder;
