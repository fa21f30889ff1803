//! Recognises a broker that also dispatches messages to the queues that their property
//! `INNER_MULTI_DISPATCH` names. Light message queues (LMQ) work this way.
//!
//! That dispatch is not simulated. With `enableLmq`, the broker also keeps all committed offsets in
//! `lmqConsumerOffset.json`, which is not read.
//!
//! Source: `ConsumeQueue#multiDispatchLmqQueue`, `LmqConsumerOffsetManager` (4.9.3 to 5.5).

use super::raw_message::sample_newest_messages;
use crate::format::{layout, topics};
use crate::ids;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::{Finding, Location, Severity};

const LIGHT_QUEUES: &str = "enableLmq";
const SETTINGS: [&str; 2] = [LIGHT_QUEUES, "enableMultiDispatch"];

fn first_light_queue(store: &Store) -> Option<StorePath> {
    let queues = layout::consume_queue_dir();
    let mut folders = store.list(&queues).into_iter().flatten();
    let light = folders.find(|folder| topics::is_light_queue(&folder.name))?;
    Some(queues.join(&light.name))
}

/// Returns a file or folder which shows that the broker has dispatched messages in this way.
pub(crate) fn find_evidence(store: &Store) -> Result<Option<StorePath>, ReadError> {
    if let Some(light) = first_light_queue(store) {
        return Ok(Some(light));
    }
    let offsets = layout::config_dir().join(layout::LMQ_CONSUMER_OFFSETS);
    if store.get(&offsets).is_some() {
        return Ok(Some(offsets));
    }
    let mut samples = sample_newest_messages(store)?.into_iter();
    let dispatched = samples.find(|(message, _)| message.is_multi_dispatched);
    Ok(dispatched.map(|(_, location)| location.file))
}

/// Limits the result for a store with such queues. An enabled setting has its own finding, and a
/// broker whose settings turn the queues off loads them like any other, but serves them to nobody.
pub(crate) fn finding(
    store: &Store,
    options: &RecoveryOptions,
) -> Result<Option<Finding>, ReadError> {
    let about = |id, path: StorePath| {
        let place = Some(Location::whole(&path, 0));
        Finding::new(id, Severity::Warning, place, facts! { path = &path })
    };
    let is_set = |key: &&str| options.settings.contains_key(*key);
    if !SETTINGS.iter().any(is_set) {
        return Ok(find_evidence(store)?.map(|path| about(ids::MULTI_DISPATCH, path).limiting()));
    }
    let setting = options.settings.get(LIGHT_QUEUES);
    let are_served = setting.is_some_and(|value| value.trim().eq_ignore_ascii_case("true"));
    let unserved = first_light_queue(store).filter(|_| !are_served);
    Ok(unserved.map(|path| about(ids::LIGHT_QUEUES_DISABLED, path)))
}
