//! The result after the repair: `after.msgpack`. It is not redacted.

use super::{IncidentRecord, RECORD, REPAIRED};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use storescope_bytes::store::{Store, read_at_most};
use storescope_model::Outcome;
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::contents::loss_map::LossMap;
use storescope_model::contents::repaired::RepairedStartup;
use storescope_model::result::losses::Loss;

/// What the file has for one store. For a cluster, it has the comparison of the repaired nodes.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct RepairedResult {
    pub outcome: Outcome,
    /// What stays lost, counted against the unrepaired store.
    pub losses: LossMap,
    /// The rows of those messages, as a capsule has them.
    pub rows: Option<Vec<Loss>>,
    pub offsets: Option<ConsumerOffsets>,
}

impl RepairedResult {
    /// Reads the result, if the `input` has the incident folder of one repaired store.
    pub fn find(input: &Store) -> Result<Option<Self>, String> {
        let Some((record, _)) = input.files().find(|(path, _)| path.name() == RECORD) else {
            return Ok(None);
        };
        let read = |name| {
            let path = record.parent().join(name);
            let file = input
                .get(&path)
                .ok_or_else(|| format!("{path} is missing"))?;
            read_at_most(&**file, 0, u64::MAX).map_err(|error| format!("{path}: {error}"))
        };
        let record = IncidentRecord::parse(&read(RECORD)?)?;
        (record.begins_with_repair() && !record.is_of_cluster)
            .then(|| decode_result(&read(REPAIRED)?))
            .transpose()
    }

    pub fn into_startup(self) -> RepairedStartup {
        RepairedStartup {
            outcome: self.outcome,
            losses: self.losses,
        }
    }
}

pub fn encode_result(result: &impl Serialize) -> Result<Vec<u8>, String> {
    rmp_serde::to_vec_named(result).map_err(|error| error.to_string())
}

pub fn decode_result<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, String> {
    rmp_serde::from_slice(bytes).map_err(|error| error.to_string())
}
