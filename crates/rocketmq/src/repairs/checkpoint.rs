//! Moves `checkpoint` back, so that crash recovery begins early enough to complete the queues.
//!
//! Only the two fields about the queues change. The time of the commit log stays, because it shows
//! whether the log has lost its end.

use crate::format::checkpoint::{FIELD_LEN, FIELDS_WITH_LOGICS_OFFSET};
use crate::format::layout;
use crate::ids;
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::Scope;
use storescope_model::edit::Edit;
use storescope_model::result::plan::Repair;

/// Returns the repair after which recovery scans the message with this log offset and store time.
/// It is `None` if the checkpoint is absent, torn or early enough.
pub(crate) fn move_checkpoint_back(
    store: &Store,
    offset: i64,
    store_time: i64,
) -> Result<Option<Repair>, ReadError> {
    let path = layout::checkpoint_file();
    let length = FIELD_LEN.saturating_mul(u64_of(FIELDS_WITH_LOGICS_OFFSET));
    let Some(file) = store.get(&path).filter(|file| file.size() >= length) else {
        return Ok(None);
    };
    let mut before = [[0; size_of::<i64>()]; FIELDS_WITH_LOGICS_OFFSET];
    file.read_exact_at(0, before.as_flattened_mut())
        .map_err(|error| error.in_file(path.as_str()))?;
    let mut fields = before.map(i64::from_be_bytes);
    let [_, logics_msg_timestamp, .., logics_physical_offset] = &mut fields;
    // The next log file may begin in the same millisecond.
    *logics_msg_timestamp = store_time.saturating_sub(1).min(*logics_msg_timestamp);
    *logics_physical_offset = offset.min(*logics_physical_offset);
    let after = fields.map(i64::to_be_bytes);
    let edits = vec![Edit::write(path, 0, after.concat())];
    Ok((after != before)
        .then(|| Repair::new(ids::REPAIR_CHECKPOINT_BACK, edits).about(Scope::Store)))
}
