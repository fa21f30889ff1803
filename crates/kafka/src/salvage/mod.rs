//! Salvages records from a Kafka log directory: exports them, detects earlier truncations, and
//! copies missing batches from a replica.

mod cleaner_log;
mod export;
mod inspect;
mod log_copy;
mod log_reader;
mod logged_failure;
mod membership;
mod older_copy;
mod past_crash;
mod quorum_copy;
mod repaired_copy;
mod skipped;
mod splice;
mod truncation;

use super::analysis::consumer::LoadedBroker;
use super::analysis::history_patterns;
use super::format::layout::{LOCK, META_PROPERTIES, parse_dir_name};
use super::startup::batches::read_small_file;
use crate::ids;
use std::collections::BTreeMap;
use storescope_bytes::decode::properties::properties;
use storescope_bytes::store::spliced::SplicedFile;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::repaired_copy::CopyLayout;
use storescope_model::broker::replication::{Membership, QuorumCopy};
use storescope_model::broker::salvage::{
    ExportSelection, ExportSummary, GroupIdentity, LogCopies, LoggedFailure, Salvager,
};
use storescope_model::broker::staging::Staging;
use storescope_model::broker::{BrowseContext, RecoveryOptions, RecoveryResult};
use storescope_model::contents::filter::Filter;
use storescope_model::contents::log_records::{LogPoint, LogRecord};
use storescope_model::contents::replicas::ReplicaState;
use storescope_model::facts;
use storescope_model::history::MAX_LISTED;
use storescope_model::result::damage::RecordInspection;
use storescope_model::result::plan::Plan;
use storescope_model::server_log;
use storescope_model::server_log::explain::ExplainedLine;
use storescope_model::{Facts, Finding, Progress, Scope, Severity};

pub(super) struct KafkaSalvager;

impl Salvager for KafkaSalvager {
    fn export(
        &self,
        store: &Store,
        started: &RecoveryResult,
        options: &RecoveryOptions,
        selection: &ExportSelection,
        line: &mut dyn FnMut(&str),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<ExportSummary, ReadError> {
        export::export(store, started, options, selection, line, progress)
    }

    fn export_rows(
        &self,
        contents: BrowseContext<'_>,
        started: &RecoveryResult,
        filter: &Filter,
        line: &mut dyn FnMut(&str),
        progress: &mut dyn FnMut(Progress),
    ) -> Result<ExportSummary, ReadError> {
        export::rows::export(contents, started, filter, line, progress)
    }

    fn znode_script(&self, store: &Store, options: &RecoveryOptions) -> Result<String, ReadError> {
        super::repairs::znode_script(store, options)
    }

    fn judge_logged_failure(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        cause: &ExplainedLine,
    ) -> Option<LoggedFailure> {
        logged_failure::judge(store, options, cause)
    }

    fn earlier_truncations(
        &self,
        store: &Store,
        options: &RecoveryOptions,
    ) -> Result<Vec<Finding>, ReadError> {
        let crash = past_crash::PastCrash::find(store)?;
        let mut findings = truncation::earlier_truncation_findings(store, options, crash.as_ref())?;
        findings.extend(older_copy::findings(store)?);
        findings.extend(crash.and_then(|crash| crash.finding(store)));
        Ok(findings)
    }

    fn is_older_copy(&self, store: &Store, other: &Store) -> Result<bool, ReadError> {
        Ok(!older_copy::truncated_tails(store, other)?.is_empty())
    }

    fn read_log(
        &self,
        store: &Store,
        options: &RecoveryOptions,
        log: &str,
        from: &LogPoint,
        visit: &mut dyn FnMut(LogRecord) -> bool,
    ) -> Result<(), ReadError> {
        log_reader::read_log(store, options, log, from, visit)
    }

    fn inspect_damaged_record(&self, bytes: &[u8]) -> RecordInspection {
        inspect::inspect_damaged_record(bytes)
    }

    fn logged_truncations(&self, store: &Store, server_log: &str) -> Vec<Finding> {
        let patterns = history_patterns::ALL
            .iter()
            .filter(|pattern| pattern.id == history_patterns::CORRUPTION);
        let wordings: Vec<&str> = patterns.map(|pattern| pattern.wording).collect();
        let finding = |line: Facts| {
            let [partition, offset, time] =
                ["partition", "offset", "time"].map(|name| line.get(name).cloned());
            let partition = partition?;
            let name = partition.as_text()?;
            let scope = Scope::partition(&StorePath::new(name));
            let topic = parse_dir_name(name, &[])?.topic;
            let offset = offset?;
            let number = offset
                .as_number()
                .or_else(|| offset.as_text()?.parse().ok())?;
            let mut facts = Facts::new();
            if !crate::topics::is_internal(&topic) {
                facts = truncation::period_at(store, name, number).unwrap_or_default();
                facts.extend(facts! { path = partition.clone() });
            }
            facts.extend(facts! { partition = partition, offset = offset });
            // A log's layout need not have dates.
            let time = time.filter(|time| time.as_text() != Some(""));
            facts.extend(time.map(|time| ("time".into(), time)));
            Some(Finding::new(ids::K_TRUNCATED_IN_LOG, Severity::Warning, None, facts).about(scope))
        };
        let lines =
            server_log::values_from_matching_lines(server_log, "Corruption found", &wordings);
        lines.filter_map(finding).take(MAX_LISTED).collect()
    }

    fn cleaner_log_file_name(&self) -> Option<&'static str> {
        Some("log-cleaner.log")
    }

    fn logged_cleaner_failure(&self, cleaner_log: &str) -> Option<Finding> {
        cleaner_log::failure(cleaner_log)
    }

    fn log_copies(&self, store: &Store, options: &RecoveryOptions) -> Result<LogCopies, ReadError> {
        log_copy::read_partition_replicas(store, options)
    }

    fn local_copies(&self, store: &Store) -> Option<Store> {
        log_copy::future_replicas(store)
    }

    fn split_plan_by_directory<'s>(
        &self,
        store: &'s Store,
        options: &RecoveryOptions,
        plan: &Plan,
        location: Option<&str>,
    ) -> Result<CopyLayout<'s>, ReadError> {
        repaired_copy::copy_layout(store, options, plan, location)
    }

    fn group_identity(&self, store: &Store) -> Result<GroupIdentity, ReadError> {
        const SETTING: &str = "cluster.id";
        let bytes = read_if_present(store, &StorePath::new(META_PROPERTIES))?;
        let name = bytes.and_then(|bytes| properties(&bytes).remove(SETTING));
        Ok(GroupIdentity::from_iter(
            name.map(|name| (SETTING, name.trim().to_owned())),
        ))
    }

    fn membership(
        &self,
        store: &Store,
        options: &RecoveryOptions,
    ) -> Result<Membership, ReadError> {
        membership::read(store, options)
    }

    fn replica_state(
        &self,
        store: &Store,
        started: &RecoveryResult,
        options: &RecoveryOptions,
    ) -> ReplicaState {
        let loaded = started.memory.downcast_ref::<LoadedBroker>();
        let state = loaded.map(|loaded| membership::replica_state(store, loaded, options));
        state.unwrap_or_default()
    }

    fn adopt_metadata(
        &self,
        copy: &QuorumCopy,
        files: BTreeMap<StorePath, SplicedFile>,
        staging: &mut Staging,
    ) -> Result<(), ReadError> {
        quorum_copy::adopt(copy, files, staging)
    }

    fn lock_file(&self) -> Option<StorePath> {
        Some(StorePath::new(LOCK))
    }

    fn uses_file(&self, path: &StorePath) -> bool {
        super::open::file_use::is_used_file(path)
    }

    fn dispensable_entries(&self, _directory: &Store) -> Vec<StorePath> {
        vec![StorePath::new(LOCK)]
    }

    fn is_foreign_entry(&self, _store: &Store, path: &StorePath) -> bool {
        super::open::file_use::is_foreign_entry(path)
    }

    fn log_ends(&self, started: &RecoveryResult) -> BTreeMap<String, i64> {
        let partitions = started
            .memory
            .downcast_ref::<LoadedBroker>()
            .into_iter()
            .flat_map(|loaded| &loaded.partitions);
        // A stray partition's log end counts as 0, because the broker does not serve its data and
        // the partition starts again empty.
        let ends =
            partitions.map(|log| (log.dir.to_string(), if log.is_stray { 0 } else { log.end }));
        let fates = started
            .outcome
            .partitions
            .iter()
            .filter_map(|fate| Some((fate.name.clone(), fate.log_end.after?)));
        fates.chain(ends).collect()
    }
}

/// Reads a small file, or returns `None` if it is absent.
fn read_if_present(store: &Store, path: &StorePath) -> Result<Option<Vec<u8>>, ReadError> {
    let bytes = store.get(path).map(|file| read_small_file(&**file));
    bytes
        .transpose()
        .map_err(|error| error.in_file(path.as_str()))
}
