//! The `quorum-state` file, in which a KRaft node stores the current leader and its own vote. It is
//! one line of JSON, and anything after the object is ignored.
//!
//! | `data_version` | members |
//! |---|---|
//! | any | `leaderId`, `leaderEpoch`, `votedId` |
//! | 0 | `clusterId`, `appliedOffset`, `currentVoters`, each with a `voterId` |
//! | 1 | `votedDirectoryId` |

use super::checkpoint::lines;
use serde_json::{Deserializer, Value};

/// The parsed contents of `quorum-state`.
pub struct QuorumState {
    pub version: i64,
    members: Value,
}

/// The length of a 16-byte id in base64.
const ID_LENGTH: usize = 22;

impl QuorumState {
    /// Parses the file. Returns `None` unless it is a JSON object with a `data_version`.
    pub fn read(bytes: &[u8]) -> Option<Self> {
        let line = *lines(std::str::from_utf8(bytes).ok()?).first()?;
        let members: Value = Deserializer::from_str(line).into_iter().next()?.ok()?;
        let version = members.get("data_version")?.as_i64().unwrap_or(0);
        Some(Self { version, members })
    }

    pub(crate) fn leader_epoch(&self) -> Option<i64> {
        self.members.get("leaderEpoch")?.as_i64()
    }

    /// Returns `None` during an election.
    pub(crate) fn leader(&self) -> Option<i64> {
        self.members.get("leaderId")?.as_i64().filter(|id| *id >= 0)
    }

    /// Returns the ids of the controllers. The list is empty for a version 1 file, because the ids
    /// are then stored in the metadata log.
    pub(crate) fn voters(&self) -> Vec<i64> {
        let voters = self.members.get("currentVoters").and_then(Value::as_array);
        voters
            .into_iter()
            .flatten()
            .filter_map(|voter| voter.get("voterId")?.as_i64())
            .collect()
    }

    /// Returns true if the file has every member that `version` requires.
    pub fn has_fields_of_version(&self, version: i64) -> bool {
        let member = |name| self.members.get(name).unwrap_or(&Value::Null);
        let is_int = |value: &Value| value.as_i64().is_some_and(|n| i32::try_from(n).is_ok());
        let is_voter = |voter: &Value| voter.get("voterId").is_some_and(is_int);
        let has_its_own = match version {
            0 => {
                let voters = member("currentVoters").as_array();
                member("clusterId").is_string()
                    && member("appliedOffset").is_i64()
                    && voters.is_some_and(|voters| voters.iter().all(is_voter))
            }
            1 => member("votedDirectoryId").as_str().map(str::len) == Some(ID_LENGTH),
            _ => false,
        };
        let numbers = ["leaderId", "leaderEpoch", "votedId"].map(member);
        has_its_own && numbers.into_iter().all(is_int)
    }
}
