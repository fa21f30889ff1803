//! Finds the messages of a producer's own record that no consumer can read.

use super::export::ExportedLine;
use super::incident::{Exported, only_lost, stays_lost};
use super::{Analysis, Answers};
use crate::SimulationError;
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde::Deserialize;
use std::collections::HashMap;
use storescope_bytes::decode::hex;
use storescope_language::{Language, keys};
use storescope_model::broker::salvage::ExportSelection;
use storescope_model::result::losses::Loss;
use storescope_model::{Progress, facts};
use storescope_view::incident::RetryMark;
use storescope_view::report::loss_export::{ExportFormat, sent_row};
use storescope_view::results::sent_keys::SentKeys;

/// One acknowledged message that no consumer can read.
pub struct MissingMessage<'k> {
    pub key: &'k str,
    /// It is `None` if the store has no record of the message.
    pub loss: Option<Loss>,
    /// True if the export of the lost messages has it.
    pub is_exported: bool,
}

/// The comparison of a producer's record with the store.
pub struct SentComparison<'k> {
    /// They are in the order of the record.
    pub missing: Vec<MissingMessage<'k>>,
    /// The number of messages in the record.
    sent: usize,
    /// The times of the store's oldest and newest message, in Unix milliseconds.
    period: Option<(i64, i64)>,
}

impl MissingMessage<'_> {
    fn is_absent(&self) -> bool {
        self.loss.is_none() && !self.is_exported
    }

    pub fn describe(&self, language: Language) -> String {
        let text = match (self.is_exported, &self.loss) {
            (true, _) => keys::SENT_ROW_EXPORTED,
            (false, Some(_)) => keys::SENT_ROW_LOST,
            (false, None) => keys::SENT_ROW_ABSENT,
        };
        language.plain(text, &facts! { key = self.key.to_owned() })
    }
}

impl SentComparison<'_> {
    /// Returns the lines of a file with the missing messages, with any heading first.
    pub fn rows(
        &self,
        format: ExportFormat,
        is_for_spreadsheet: bool,
    ) -> impl Iterator<Item = String> {
        let heading = format
            .head()
            .map(|columns| format!("key,{columns},exported"));
        let row = move |it: &MissingMessage<'_>| {
            sent_row(
                format,
                is_for_spreadsheet,
                it.key,
                it.loss.as_ref(),
                it.is_exported,
            )
        };
        heading.into_iter().chain(self.missing.iter().map(row))
    }

    /// Returns the total, and the period that the store covers if it lacks a key.
    pub fn notes(&self, language: Language) -> Vec<String> {
        let total = language.plain(
            keys::SENT_TOTAL,
            &facts! { n = self.missing.len(), sent = self.sent },
        );
        let period = self
            .period
            .filter(|_| self.missing.iter().any(MissingMessage::is_absent));
        let period = period
            .map(|(from, to)| language.plain(keys::SENT_PERIOD, &facts! { from = from, to = to }));
        [total].into_iter().chain(period).collect()
    }
}

/// The members of an exported line by which a producer knows its message.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Names {
    /// Kafka's key, in Base64.
    key: Option<String>,
    keys: Option<String>,
    uniq_key: Option<String>,
    #[serde(alias = "storeTimestamp")]
    timestamp: Option<i64>,
    stored_topic: Option<String>,
    #[serde(default)]
    properties: RetryMark,
}

/// What the store has under one key.
#[derive(Default)]
struct Tally {
    readable: u64,
    exported: u64,
    /// The newest comes last.
    losses: Vec<Loss>,
}

struct Tallies<'k> {
    by_key: HashMap<&'k str, Tally>,
    /// RocketMQ gives a message several keys, with spaces between them.
    splits_keys: bool,
}

impl Tallies<'_> {
    /// Passes the tally of each listed name of one message to `update`.
    fn update(&mut self, keys: Option<&str>, id: Option<&str>, update: impl Fn(&mut Tally)) {
        let several = keys.filter(|keys| self.splits_keys && keys.contains(' '));
        let parts = several.into_iter().flat_map(str::split_whitespace);
        for name in parts.chain(keys).chain(id.filter(|id| Some(*id) != keys)) {
            self.by_key.get_mut(name).into_iter().for_each(&update);
        }
    }

    /// Like [`Self::update`], for an exported line. Returns its time.
    fn update_for_line(
        &mut self,
        line: &str,
        counts_retries: bool,
        update: impl Fn(&mut Tally),
    ) -> Option<i64> {
        let names: Names = serde_json::from_str(line).ok()?;
        let bytes = names.key.and_then(|key| BASE64_STANDARD.decode(key).ok());
        let text = bytes
            .as_deref()
            .and_then(|bytes| str::from_utf8(bytes).ok());
        let id = (names.uniq_key).or_else(|| Some(format!("0x{}", hex(bytes.as_ref()?))));
        // A retry serves one group, so its loss does not take the message from its topic.
        if counts_retries || !names.properties.is_retry(names.stored_topic.as_deref()) {
            self.update(names.keys.as_deref().or(text), id.as_deref(), update);
        }
        names.timestamp
    }
}

impl Analysis {
    /// Compares `sent` with what consumers can read after the startup. A message that is not yet
    /// due counts as readable. The error is in `language` if it is about the record.
    pub fn compare_with_sent<'k>(
        &self,
        sent: &'k SentKeys,
        language: Language,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<SentComparison<'k>, String> {
        let compared = self.compare_with_keys(&sent.keys, progress);
        let mut compared = compared.map_err(|error| error.to_string())?;
        let first = compared.missing.first().zip(sent.keys.first());
        if sent.may_have_heading() && first.is_some_and(|(it, key)| it.is_absent() && it.key == key)
        {
            compared.missing.remove(0);
            compared.sent = compared.sent.saturating_sub(1);
        }
        let mut absent = compared.missing.iter().filter(|it| it.is_absent());
        absent.try_for_each(|it| sent.ensure_unambiguous(it.key, language))?;
        Ok(compared)
    }

    fn compare_with_keys<'k>(
        &self,
        sent: &'k [String],
        progress: &mut dyn FnMut(Progress),
    ) -> Result<SentComparison<'k>, SimulationError> {
        let has_partitions = self.startup(progress)?.outcome.broker.has_partitions();
        let mut tallies = Tallies {
            by_key: sent
                .iter()
                .map(|key| (key.as_str(), Tally::default()))
                .collect(),
            splits_keys: !has_partitions,
        };
        let period = self.count_readable(&mut tallies, progress)?;
        let mut exported = Exported::default();
        let write = &mut |line: &str| {
            ExportedLine::parse(line).inspect(|it| exported.add(it, has_partitions));
            tallies.update_for_line(line, true, |it| it.exported = it.exported.saturating_add(1));
        };
        self.export(&only_lost(), write, progress)?;
        let visit = &mut |loss: Loss| {
            let (keys, id) = (loss.keys.as_deref(), loss.uniq_key.as_deref());
            if stays_lost(&loss) {
                tallies.update(keys, id, |tally| tally.losses.push(loss.clone()));
            }
        };
        self.losses(visit, progress)?;

        let missing = sent.iter().filter_map(|key| {
            let tally = tallies.by_key.get_mut(key.as_str())?;
            if take_one(&mut tally.readable) {
                return None;
            }
            let is_exported = take_one(&mut tally.exported);
            let index = (tally.losses.iter()).rposition(|it| exported.has(it) == is_exported);
            let loss = index.map(|index| tally.losses.remove(index));
            Some(MissingMessage {
                key,
                loss,
                is_exported,
            })
        });
        Ok(SentComparison {
            missing: missing.collect(),
            sent: sent.len(),
            period,
        })
    }

    /// Counts the intact messages that the startup keeps, and returns the period of all intact
    /// ones. They are read from the files that the broker starts on, because a repair can correct a
    /// message.
    fn count_readable(
        &self,
        tallies: &mut Tallies<'_>,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<Option<(i64, i64)>, SimulationError> {
        let own = Self {
            unedited: None,
            answers: Answers {
                startup: self.answers.startup.clone(),
                ..Answers::default()
            },
            ..self.sharing_plans(self.options.at)
        };
        let mut period: Option<(i64, i64)> = None;
        let add = &mut |line: &str| {
            let time = tallies.update_for_line(line, false, |it| {
                it.readable = it.readable.saturating_add(1)
            });
            if let Some(time) = time {
                let (first, last) = period.unwrap_or((time, time));
                period = Some((first.min(time), last.max(time)));
            }
        };
        own.export(&ExportSelection::default(), add, progress)?;
        let remove = &mut |line: &str| {
            tallies.update_for_line(line, false, |it| {
                it.readable = it.readable.saturating_sub(1)
            });
        };
        own.export(&only_lost(), remove, progress)?;
        Ok(period)
    }
}

/// Lowers `count` and returns true, unless it is zero.
fn take_one(count: &mut u64) -> bool {
    count.checked_sub(1).map(|rest| *count = rest).is_some()
}
