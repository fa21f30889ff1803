//! The Unix user that runs a broker.

use serde::{Deserialize, Serialize};
use std::fmt;
use std::num::ParseIntError;
use std::str::FromStr;

/// A user and a group by number. The text form is `UID` or `UID:GID`, as in `docker run --user`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BrokerUnixUser {
    pub uid: u32,
    /// The group id. If it is `None`, the group of the files that this user owns is assumed. If the
    /// user owns no files, `uid` is used.
    pub gid: Option<u32>,
}

impl FromStr for BrokerUnixUser {
    type Err = ParseIntError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (uid, gid) = match text.split_once(':') {
            Some((uid, gid)) => (uid, Some(gid.parse()?)),
            None => (text, None),
        };
        let uid = uid.parse()?;
        Ok(Self { uid, gid })
    }
}

impl fmt::Display for BrokerUnixUser {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.gid {
            Some(gid) => write!(f, "{}:{gid}", self.uid),
            None => write!(f, "{}", self.uid),
        }
    }
}
