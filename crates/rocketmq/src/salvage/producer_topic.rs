//! Finds the topic to which a producer sent a message that the broker stored under another.

use crate::format::message::{decode_text, property_value};
use crate::format::topics;
use crate::records;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::result::losses::Loss;

/// Returns `None` for a delayed, timed, half or retried message whose properties are destroyed.
pub(super) fn of_loss(store: &Store, loss: &Loss) -> Result<Option<String>, ReadError> {
    if topics::is_producers_topic(loss.topic.as_bytes()) {
        return Ok(Some(loss.topic.clone()));
    }
    let (Some(place), Some(offset)) = (&loss.place, loss.physical_offset) else {
        return Ok(None);
    };
    let Some(file) = store.get(&place.file) else {
        return Ok(None);
    };
    let mut window = records::window_for_one_record(&**file, place.length);
    let file_start = offset.saturating_sub(long_of(place.offset));
    let record = records::read_record_at(&mut window, &place.file, file_start, offset)?;
    Ok(record.and_then(|record| {
        let names = ["RETRY_TOPIC", "REAL_TOPIC"].into_iter();
        let mut values = names.filter_map(|name| property_value(record.properties, name));
        let topic = values.find(|topic| topics::is_producers_topic(topic))?;
        Some(decode_text(topic).into_owned())
    }))
}
