//! Gets at the bytes of a broker's files, and knows nothing of what they mean.
//!
//! | module | responsibility |
//! |---|---|
//! | `decode` | Decodes bytes into numbers, text and named fields. |
//! | `store` | Reads files from directories or archives, and keeps simulated writes in memory. |

#![cfg_attr(test, allow(clippy::restriction, reason = "tests may panic"))]

pub mod decode;
pub mod store;
