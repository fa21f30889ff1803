//! The [`StoreAnalyzer`] trait.

use super::StoreDetector;
use crate::Progress;
use crate::broker::{BadRequest, RecoveryOptions, RecoveryResult, advisor, salvage};
use crate::contents::consumer_offsets::ConsumerOffsets;
use crate::result::check_report::CheckReport;
use crate::result::losses::Loss;
use crate::result::outcome::Outcome;
use crate::retention::RetentionForecast;
use storescope_bytes::store::{ReadError, Store, StorePath};

/// What a search for lost messages finds, apart from the messages.
#[derive(Clone, Copy, Debug, Default)]
pub struct LossSearch {
    /// The number of locations at which a consumer's decoder fails or resumes at the wrong byte.
    pub blocking: u64,
    /// The least number of lost messages whose offsets the files do not show.
    pub unlisted: u64,
}

/// Works out the damage in a store, and the effect of a startup on applications.
pub trait StoreAnalyzer: StoreDetector {
    /// Reads the entire store and reports all damage, including damage that startup does not look
    /// for. `outcome` is the result of a simulated startup, and is used to flag the findings that
    /// affect that startup.
    fn check_integrity(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        outcome: &Outcome,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<CheckReport, BadRequest>;

    /// Passes to `visit` every message that consumers will no longer receive as it was stored.
    ///
    /// `original` is the unmodified store, and `started` is the simulated startup on that store or
    /// on an edited copy. Returns the number of locations at which a consumer's decoder fails or
    /// resumes at the wrong byte. At such a location the consumer skips the rest of what it pulled.
    fn for_each_lost_message(
        &self,
        _original: &Store,
        _started: &RecoveryResult,
        _options: &RecoveryOptions,
        _visit: &mut dyn FnMut(Loss),
        _progress: &mut dyn FnMut(Progress),
    ) -> Result<u64, ReadError> {
        Err(ReadError::unsupported(
            self.info().name,
            "the loss analysis",
        ))
    }

    /// Like [`Self::for_each_lost_message`], but also counts the messages that cannot be listed.
    fn list_lost_messages(
        &self,
        original: &Store,
        started: &RecoveryResult,
        options: &RecoveryOptions,
        visit: &mut dyn FnMut(Loss),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<LossSearch, ReadError> {
        let blocking = self.for_each_lost_message(original, started, options, visit, progress)?;
        Ok(LossSearch {
            blocking,
            unlisted: 0,
        })
    }

    /// Predicts what retention deletes in the first hour after a startup at the given time, in Unix
    /// milliseconds.
    fn forecast_retention(
        &self,
        _original: &Store,
        _started: &RecoveryResult,
        _options: &RecoveryOptions,
        _at: i64,
    ) -> Result<RetentionForecast, ReadError> {
        Err(ReadError::unsupported(
            self.info().name,
            "the simulation of retention",
        ))
    }

    /// Works out where each consumer group resumes after startup. `original` is the unmodified
    /// store, and `started` is the result of simulating a startup on that store.
    fn consumer_offsets(
        &self,
        _original: &Store,
        _started: &RecoveryResult,
        _options: &RecoveryOptions,
    ) -> Result<ConsumerOffsets, ReadError> {
        Err(ReadError::unsupported(
            self.info().name,
            "the analysis of consumer offsets",
        ))
    }

    /// Parses the broker's consumer offset file without a store. Returns `None` if `text` is not
    /// such a file.
    fn parse_consumer_offset_file(
        &self,
        _file: &StorePath,
        _text: &str,
    ) -> Option<ConsumerOffsets> {
        None
    }

    /// Counts the messages that consumers receive a second time after a startup on an edited copy
    /// of the store. Returns `None` if the consumer offsets are unknown.
    fn count_redeliveries(
        &self,
        _original: &Store,
        _edited: &Store,
        _started: &RecoveryResult,
        _options: &RecoveryOptions,
    ) -> Result<Option<u64>, ReadError> {
        Ok(None)
    }

    /// Returns the object that predicts a startup's effects on applications, or `None` if that is
    /// not implemented for this broker.
    fn impact_analyzer(&self) -> Option<&dyn advisor::StartupImpactAnalyzer> {
        None
    }

    /// Returns the object that exports messages and compares replicas, or `None` if that is not
    /// implemented for this broker.
    fn salvager(&self) -> Option<&dyn salvage::Salvager> {
        None
    }
}
