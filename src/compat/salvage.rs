//! The released module `salvage`, which is now `cluster` and a part of `operations`.

pub use crate::cluster::{Node, compare, ensure_same_group};
pub use crate::operations::{copy_layout, export_intact_messages};
