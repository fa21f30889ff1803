//! Checks that the offsets and queue counts in the files of `config/` are numbers. The broker
//! treats a value that it cannot convert like a syntax error: it loads nothing from the file, and
//! tries the `.bak`.

use crate::format::{fastjson, layout};
use serde_json::Value;

/// Parses the text of the metadata file `name`. An error holds the byte offset of a syntax error,
/// or of the name of an invalid member.
pub(crate) fn parse(name: &str, text: &str) -> Result<Value, usize> {
    let json = fastjson::parse(text)?;
    let table = |name| json.get(name).filter(|table| !table.is_null());
    let invalid = match name {
        layout::DELAY_OFFSETS => table(OFFSETS)
            .filter(|levels| !is_offset_map(levels))
            .map(|_| OFFSETS),
        layout::CONSUMER_OFFSETS => {
            table(OFFSETS).and_then(|table| invalid_member(OFFSETS, table, is_offset_map))
        }
        layout::TOPICS => {
            table(TOPICS).and_then(|table| invalid_member(TOPICS, table, has_queue_counts))
        }
        _ => None,
    };
    match invalid.map(|member| text.find(member).unwrap_or(0)) {
        Some(at) => Err(at),
        None => Ok(json),
    }
}

const OFFSETS: &str = "offsetTable";
const TOPICS: &str = "topicConfigTable";

/// Returns the name of the first invalid member of a table, or the table's own `name` if it is not
/// an object.
fn invalid_member<'j>(
    name: &'j str,
    table: &'j Value,
    is_valid: fn(&Value) -> bool,
) -> Option<&'j str> {
    let Some(members) = table.as_object() else {
        return Some(name);
    };
    let (name, _) = members.iter().find(|(_, value)| !is_valid(value))?;
    Some(name)
}

fn is_offset_map(map: &Value) -> bool {
    map.as_object().is_some_and(|members| {
        members
            .iter()
            .all(|(key, offset)| fastjson::int_key(key).and(fastjson::long(offset)).is_some())
    })
}

/// Returns true if a topic's queue counts are numbers. A null or an empty string leaves the default
/// in place.
fn has_queue_counts(topic: &Value) -> bool {
    let counts = ["readQueueNums", "writeQueueNums"].into_iter();
    counts.filter_map(|name| topic.get(name)).all(|count| {
        count.is_null() || count.as_str() == Some("") || fastjson::int(count).is_some()
    })
}
