//! Reproduces `LeaderEpochFileCache`, which keeps the start offset of each leader epoch in
//! `leader-epoch-checkpoint`.

use super::{BrokerException, ExceptionDetails, StartupContext, StartupResult, fatal_exception_at};
use crate::format::checkpoint::{self, TextFileError, epoch_entry};
use crate::format::layout;
use crate::release::LeaderEpochLoadingMode;
use crate::rules;
use storescope_bytes::store::StorePath;
use storescope_model::facts;
use storescope_model::{Facts, Location, Rule};

/// The leader epoch cache of one partition.
pub(crate) struct LeaderEpochs {
    path: StorePath,
    /// Pairs of epoch and start offset.
    pub entries: Vec<(i32, i64)>,
}

impl LeaderEpochs {
    /// Creates an empty cache for a release that predates leader epochs.
    pub fn empty(dir: &StorePath) -> Self {
        Self {
            path: dir.join(layout::LEADER_EPOCHS),
            entries: Vec::new(),
        }
    }

    /// Reads the checkpoint file, and creates an empty one if it is missing.
    pub fn load(broker: &mut StartupContext<'_>, dir: &StorePath) -> StartupResult<Self> {
        let mut epochs = Self::empty(dir);
        let Some(file) = broker.disk.find(&epochs.path) else {
            broker.disk.create(epochs.path.clone(), 0);
            return Ok(epochs);
        };
        let bytes = broker.read_text(file)?;
        let entries = match checkpoint::entries(&bytes, epoch_entry) {
            Ok(entries) => entries,
            Err(_) if !broker.is_rule_enabled(&rules::EPOCHS_UNREADABLE) => Vec::new(),
            Err(error) => return Err(epochs.malformed_file_exception(broker, &error)),
        };
        if broker.policy.epoch_loading == LeaderEpochLoadingMode::OneByOne {
            for (epoch, offset) in entries {
                epochs.assign(epoch, offset)?;
            }
        } else {
            epochs.entries = entries;
        }
        Ok(epochs)
    }

    /// Returns the exception for a malformed `leader-epoch-checkpoint`. The exception normally
    /// takes the directory offline. It fails startup instead before 1.0, and from 3.1 if a field is
    /// not a number.
    fn malformed_file_exception(
        &self,
        broker: &StartupContext<'_>,
        bad: &TextFileError,
    ) -> BrokerException {
        let failure = ExceptionDetails {
            rule: &rules::EPOCHS_UNREADABLE,
            place: Some(Location::whole(&self.path, 0)),
            facts: super::malformed_file_message_args(&self.path, bad),
        };
        let is_plain =
            matches!(bad, TextFileError::Number(_)) && !broker.policy.bad_number_is_malformed;
        if is_plain || !broker.policy.takes_directories_offline {
            BrokerException::Fatal(failure)
        } else {
            BrokerException::Storage(failure)
        }
    }

    /// Returns the latest epoch, if there is one.
    pub fn latest(&self) -> Option<i32> {
        self.entries.last().map(|(epoch, _)| *epoch)
    }

    fn latest_epoch_start_offset(&self) -> Option<i64> {
        self.entries.last().map(|(_, start)| *start)
    }

    /// Adds an epoch and removes the entries that it contradicts. Returns true if the cache
    /// changed.
    fn assign(&mut self, epoch: i32, offset: i64) -> StartupResult<bool> {
        if epoch < 0 || offset < 0 {
            return Err(fatal_exception_at(
                &self.path,
                0,
                "a leader epoch or its offset is below zero",
            ));
        }
        let last = self.entries.last();
        let is_needed = last.is_none_or(|(latest, start)| epoch != *latest || offset < *start);
        if is_needed {
            self.entries
                .retain(|(known, start)| *known < epoch && *start < offset);
            self.entries.push((epoch, offset));
        }
        Ok(is_needed)
    }

    /// Adds an epoch that recovery found in the log, and rewrites the file if the cache changed.
    pub fn assign_and_write(
        &mut self,
        broker: &mut StartupContext<'_>,
        epoch: i32,
        offset: i64,
    ) -> StartupResult {
        let goes_back = self
            .latest_epoch_start_offset()
            .is_some_and(|last| offset < last);
        let is_skipped =
            goes_back && broker.policy.epoch_loading == LeaderEpochLoadingMode::Appended;
        if is_skipped || !broker.is_rule_enabled(&rules::EPOCH_FOUND) {
            return Ok(());
        }
        if self.assign(epoch, offset)? {
            self.write(broker)?;
            let facts = facts! { path = &self.path, epoch = epoch, offset = offset };
            self.record_step(broker, &rules::EPOCH_FOUND, facts);
        }
        Ok(())
    }

    fn file_contents(&self) -> Vec<u8> {
        checkpoint::write_epochs(&self.entries)
    }

    /// Rewrites `leader-epoch-checkpoint` immediately.
    fn write(&self, broker: &mut StartupContext<'_>) -> StartupResult {
        broker.replace_file(&self.path, &self.file_contents())
    }

    /// Rewrites `leader-epoch-checkpoint` after a truncation. From 3.8, a background task writes
    /// the file after loading, so the file stays unchanged if startup fails.
    fn write_after_truncation(&self, broker: &mut StartupContext<'_>) -> StartupResult {
        if !broker.policy.defers_epoch_checkpoint {
            return self.write(broker);
        }
        broker
            .scheduled_writes
            .push((self.path.clone(), self.file_contents()));
        Ok(())
    }

    fn record_step(&self, broker: &mut StartupContext<'_>, rule: &'static Rule, facts: Facts) {
        broker.record_step_at(rule, Location::whole(&self.path, 0), facts);
    }

    /// Removes the epochs that begin at or after the log end offset.
    pub fn truncate_from_end(
        &mut self,
        broker: &mut StartupContext<'_>,
        end: i64,
    ) -> StartupResult {
        let has_any = self
            .latest_epoch_start_offset()
            .is_some_and(|start| start >= end);
        if end < 0 || !has_any || !broker.is_rule_enabled(&rules::EPOCHS_BEHIND_END) {
            return Ok(());
        }
        self.entries.retain(|(_, start)| *start < end);
        self.write_after_truncation(broker)?;
        let facts = facts! { path = &self.path, end = end };
        self.record_step(broker, &rules::EPOCHS_BEHIND_END, facts);
        Ok(())
    }

    /// Removes the epochs that end before the log start offset, and moves the epoch that contains
    /// it to begin there.
    pub fn truncate_from_start(
        &mut self,
        broker: &mut StartupContext<'_>,
        log_start: i64,
    ) -> StartupResult {
        if !broker.is_rule_enabled(&rules::EPOCHS_BEFORE_START) {
            return Ok(());
        }
        let Some(&(epoch, _)) = self
            .entries
            .iter()
            .rfind(|(_, offset)| *offset <= log_start)
        else {
            return Ok(());
        };
        let mut retained = vec![(epoch, log_start)];
        retained.extend(
            self.entries
                .iter()
                .filter(|(_, offset)| *offset > log_start),
        );
        if retained == self.entries {
            // From 2.0.1, the broker rewrites the file even though the entries are unchanged, which
            // can normalise its formatting.
            let rewrites_unchanged_file =
                broker.policy.epoch_loading != LeaderEpochLoadingMode::Appended;
            if rewrites_unchanged_file {
                self.write_after_truncation(broker)?;
            }
            return Ok(());
        }
        self.entries = retained;
        self.write_after_truncation(broker)?;
        let facts = facts! { path = &self.path, start = log_start, epoch = epoch };
        self.record_step(broker, &rules::EPOCHS_BEFORE_START, facts);
        Ok(())
    }

    /// Removes all epochs and rewrites the file.
    pub fn clear(&mut self, broker: &mut StartupContext<'_>) -> StartupResult {
        self.entries.clear();
        self.write(broker)
    }
}
