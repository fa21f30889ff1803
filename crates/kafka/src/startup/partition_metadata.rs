//! Reproduces `PartitionMetadataFile`, which stores the topic id in a partition's folder.

use super::batches::read_small_file;
use super::{BrokerException, ExceptionDetails, StartupContext, StartupResult, fatal_exception_at};
use crate::format::checkpoint::{self, PartitionMetadataError};
use crate::format::layout;
use crate::rules;
use storescope_bytes::store::StorePath;
use storescope_model::Location;

/// Returns the topic id, or `None` if the partition has no `partition.metadata`
/// (`PartitionMetadataFile.read`).
pub(crate) fn read_topic_id(
    broker: &mut StartupContext<'_>,
    dir: &StorePath,
) -> StartupResult<Option<String>> {
    let path = dir.join(layout::PARTITION_METADATA);
    let file = broker.disk.find(&path);
    if !broker.is_rule_enabled(&rules::METADATA_UNREADABLE) {
        return Ok(None);
    }
    let Some(file) = file else {
        return Ok(None);
    };
    let bytes =
        read_small_file(broker.disk.reader(file)).map_err(|error| error.in_file(path.as_str()))?;
    match checkpoint::topic_id(&bytes, broker.policy.has_local_log_start) {
        Ok(id) => Ok(Some(id)),
        Err(PartitionMetadataError::Text(bad)) => Err(BrokerException::Storage(ExceptionDetails {
            rule: &rules::METADATA_UNREADABLE,
            place: Some(Location::whole(&path, broker.disk.size(file))),
            facts: super::malformed_file_message_args(&path, &bad),
        })),
        Err(PartitionMetadataError::Id) => Err(fatal_exception_at(&path, 0, "an invalid topic id")),
    }
}
