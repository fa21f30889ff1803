//! Recognises a broker that also dispatches messages to the queues that their property
//! `INNER_MULTI_DISPATCH` names. Light message queues (LMQ) work this way.
//!
//! That dispatch is not simulated. With `enableLmq`, the broker also keeps all committed offsets in
//! `lmqConsumerOffset.json`, which is not read.
//!
//! Source: `ConsumeQueue#multiDispatchLmqQueue`, `LmqConsumerOffsetManager` (4.9.3 to 5.5).

use super::raw_message::sample_newest_messages;
use crate::broker::RecoveryOptions;
use crate::facts;
use crate::model::{Finding, Location, Severity};
use crate::rocketmq::format::{layout, topics};
use crate::rocketmq::ids;
use crate::store::{ReadError, Store, StorePath};

const SETTINGS: [&str; 2] = ["enableLmq", "enableMultiDispatch"];

/// Returns a file or folder which shows that the broker has dispatched messages in this way.
pub(crate) fn find_evidence(store: &Store) -> Result<Option<StorePath>, ReadError> {
    let queues = layout::consume_queue_dir();
    let mut folders = store.list(&queues).into_iter().flatten();
    if let Some(light) = folders.find(|folder| topics::is_light_queue(&folder.name)) {
        return Ok(Some(queues.join(&light.name)));
    }
    let offsets = layout::config_dir().join(layout::LMQ_CONSUMER_OFFSETS);
    if store.get(&offsets).is_some() {
        return Ok(Some(offsets));
    }
    let mut samples = sample_newest_messages(store)?.into_iter();
    let dispatched = samples.find(|(message, _)| message.is_multi_dispatched);
    Ok(dispatched.map(|(_, location)| location.file))
}

/// Limits the result for a store with such queues. A setting takes precedence: an enabled one has
/// its own finding, and a broker with a disabled one loads these queues like any other.
pub(crate) fn finding(
    store: &Store,
    options: &RecoveryOptions,
) -> Result<Option<Finding>, ReadError> {
    if SETTINGS
        .iter()
        .any(|key| options.settings.contains_key(*key))
    {
        return Ok(None);
    }
    Ok(find_evidence(store)?.map(|path| {
        let place = Some(Location::whole(&path, 0));
        let facts = facts! { path = &path };
        Finding::new(ids::MULTI_DISPATCH, Severity::Warning, place, facts).limiting()
    }))
}
