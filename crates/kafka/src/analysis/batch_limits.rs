//! How large a padded batch may be. Before 2.6, a follower refuses a batch above its topic's
//! `max.message.bytes`.
//!
//! Those versions keep a topic's settings in ZooKeeper. Unless the user gives the topic's limit,
//! only the batches that the broker has accepted show what it is at least.

use super::repair_traces::original_of_padded;
use crate::contents::next_batch::IntactBatchFinder;
use crate::format::layout::{self, DirSuffix};
use crate::open::cluster::is_zookeeper_directory;
use crate::release::{ReleaseBehavior, SupportedRelease};
use crate::startup::batches::LocatedBatchHeader;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::Location;
use storescope_model::broker::RecoveryOptions;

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
    /// The size of the largest batch as the broker wrote it.
    largest_accepted: u64,
    largest_padded: Option<Location>,
}

impl BatchLimit {
    /// Returns the limit from the settings alone, or `None` if this version copies any batch.
    pub fn configured(
        segment: &StorePath,
        options: &RecoveryOptions,
        policy: &ReleaseBehavior,
    ) -> Option<Self> {
        let default = policy.replicated_batch_limit?;
        let name = layout::parse_dir_name(segment.parent().as_str(), &DirSuffix::ALL)?;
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
        Some(Self {
            setting,
            configured,
            largest_accepted: 0,
            largest_padded: None,
        })
    }

    /// Like [`Self::configured`], and also observes all intact batches of the segment.
    pub fn of_segment(
        file: &dyn ReadAt,
        path: &StorePath,
        options: &RecoveryOptions,
        policy: &ReleaseBehavior,
    ) -> Result<Option<Self>, ReadError> {
        let Some(mut limit) = Self::configured(path, options, policy) else {
            return Ok(None);
        };
        let mut finder = IntactBatchFinder::new(file, path).with_workers(0..file.size());
        let mut position = 0;
        while position < file.size() {
            position = match finder.intact_batch_at(position)? {
                Some(batch) => limit.observe(file, path, &batch).map(|()| batch.end())?,
                None => finder.next_intact_position(position)?,
            };
        }
        Ok(Some(limit))
    }

    /// Takes an intact batch into account. Only one that is larger than all before it is read.
    pub fn observe(
        &mut self,
        file: &dyn ReadAt,
        path: &StorePath,
        batch: &LocatedBatchHeader,
    ) -> Result<(), ReadError> {
        if batch.size <= self.largest_accepted {
            return Ok(());
        }
        let original = original_of_padded(file, path, batch)?;
        let accepted = original.map_or(batch.size, |original| original.size.into());
        self.largest_accepted = self.largest_accepted.max(accepted);
        let known = self.largest_padded.as_ref();
        if original.is_some() && known.is_none_or(|known| known.length < batch.size) {
            self.largest_padded = Some(Location::before(path, batch.position, batch.size));
        }
        Ok(())
    }

    /// Returns a size that the topic allows even if it has a limit of its own.
    pub fn certain(&self) -> u64 {
        match self.setting {
            TOPIC_LIMIT_KEY => self.likely(),
            _ => self.largest_accepted.max(LOWEST_LIMIT.min(self.configured)),
        }
    }

    /// Returns the limit if the topic has no unknown, lower one.
    pub fn likely(&self) -> u64 {
        self.configured.max(self.largest_accepted)
    }

    /// Returns the largest padded batch, unless the topic is certain to allow it.
    pub fn doubtful_padding(&self) -> Option<&Location> {
        self.largest_padded
            .as_ref()
            .filter(|batch| batch.length > self.certain())
    }
}
