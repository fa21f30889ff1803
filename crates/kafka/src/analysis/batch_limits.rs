//! How large a padded batch may be. Before 2.6, a follower refuses a batch above its topic's
//! `max.message.bytes`.
//!
//! Those versions keep a topic's settings in ZooKeeper. Unless the user gives the topic's limit,
//! only the batches that the broker has accepted show what it is at least.

use crate::format::layout::{self, DirSuffix};
use crate::ids;
use crate::open::cluster::is_zookeeper_directory;
use crate::release::{ReleaseBehavior, SupportedRelease};
use crate::survey::repair_traces::BatchSizes;
use crate::survey::segments::InputSegment;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::{Fact, Finding, Location, Severity, facts};

pub(crate) const TOPIC_LIMIT_KEY: &str = "max.message.bytes";
pub(crate) const BROKER_LIMIT_KEY: &str = "message.max.bytes";

/// No topic is assumed to have a lower limit, unless a setting says so.
const LOWEST_LIMIT: u64 = 1000;

/// Returns the behaviour of 2.5 in place of a later `policy` if the segment may be that old. No
/// file tells 2.5 from 2.6, but topic ids appear in 2.8.
pub(crate) fn strictest_possible(
    policy: &ReleaseBehavior,
    store: &Store,
    segment: &StorePath,
) -> ReleaseBehavior {
    let topic_id = segment.parent().join(layout::PARTITION_METADATA);
    if policy.replicated_batch_limit.is_none()
        && store.get(&topic_id).is_none()
        && is_zookeeper_directory(store)
    {
        SupportedRelease::R2_5_1.recovery_behavior()
    } else {
        *policy
    }
}

/// The size limit for the batches of one segment, and the padded batches that it applies to.
pub(crate) struct BatchLimit {
    /// The setting that `configured` comes from.
    pub setting: &'static str,
    configured: u64,
    sizes: BatchSizes,
}

impl BatchLimit {
    /// Returns the limit for a segment, or `None` if this version copies any batch.
    pub fn of_segment(
        segment: &InputSegment,
        options: &RecoveryOptions,
        policy: &ReleaseBehavior,
    ) -> Result<Option<Self>, ReadError> {
        let name = layout::parse_dir_name(segment.path.parent().as_str(), &DirSuffix::ALL);
        let Some((default, name)) = policy.replicated_batch_limit.zip(name) else {
            return Ok(None);
        };
        let of_topic = options.topics.get(&name.topic).unwrap_or(&options.settings);
        let sources = [
            (TOPIC_LIMIT_KEY, of_topic),
            (BROKER_LIMIT_KEY, &options.settings),
        ];
        // The simulated startup reports a value that is not a number.
        let (setting, configured) = sources
            .into_iter()
            .find_map(|(key, settings)| Some((key, settings.get(key)?.trim().parse().ok()?)))
            .unwrap_or((BROKER_LIMIT_KEY, default));
        Ok(Some(Self {
            setting,
            configured,
            sizes: segment.survey(policy.read_mode)?.sizes.clone(),
        }))
    }

    /// Returns a size that the topic allows even if it has a limit of its own.
    pub fn certain(&self) -> u64 {
        match self.setting {
            TOPIC_LIMIT_KEY => self.likely(),
            _ => self
                .sizes
                .largest_accepted
                .max(LOWEST_LIMIT.min(self.configured)),
        }
    }

    /// Returns the limit if the topic has no unknown, lower one.
    pub fn likely(&self) -> u64 {
        self.configured.max(self.sizes.largest_accepted)
    }

    /// Returns the largest padded batch, unless the topic is certain to allow it.
    pub fn doubtful_padding(&self) -> Option<&Location> {
        let padded = self.sizes.largest_padded.as_ref();
        padded.filter(|batch| batch.length > self.certain())
    }
}

/// Reports the largest padded batch of a segment of `store` if followers may refuse it.
pub(crate) fn padding_finding(
    store: &Store,
    segment: &InputSegment,
    options: &RecoveryOptions,
    policy: &ReleaseBehavior,
) -> Result<Option<Finding>, ReadError> {
    if segment
        .survey(policy.read_mode)?
        .sizes
        .largest_padded
        .is_none()
    {
        return Ok(None);
    }
    let policy = match options.release {
        Some(_) => *policy,
        None => strictest_possible(policy, store, &segment.path),
    };
    let limit = BatchLimit::of_segment(segment, options, &policy)?;
    Ok(limit.and_then(|limit| {
        let batch = limit.doubtful_padding()?;
        let (id, severity) = if batch.length > limit.likely() {
            (ids::K_PADDING_TOO_LARGE, Severity::Error)
        } else {
            (ids::K_PADDING_NEEDS_LIMIT, Severity::Warning)
        };
        let size = Fact::word(batch.length.to_string());
        let facts = facts! { path = &batch.file, at = batch.offset, size = size };
        Some(Finding::new(id, severity, Some(batch.clone()), facts))
    }))
}
