//! Reaches the nodes of a cluster. A node on another host is this program again, which ssh or
//! `kubectl exec` starts there. No port is opened.
//!
//! | module | responsibility |
//! |---|---|
//! | `origin` | Identifies the files of a node. |
//! | `open` | Opens a node's store on its own host. |
//! | `messages` | What the two programs say to each other. |
//! | `wire` | Sends those messages over a pipe, and notices if it fails. |
//! | `complaints` | Keeps the end of a command's standard error. |
//! | `prompt` | Notices that ssh is asking the user something. |
//! | `link` | The connection to one node. |

mod complaints;
pub mod link;
pub mod messages;
pub mod open;
mod origin;
mod prompt;
pub mod wire;
