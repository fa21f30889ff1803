//! Gets messages back from a RocketMQ store: by export, after a restart, and from a replica.

mod export;
mod inspect;
mod log_copy;
mod log_entries;
mod log_reader;
mod producer_topic;
mod progress;
mod staged;

use super::contents::running::BrokerStateAfterStartup;
use super::earlier_truncation::{self, EarlierLogTruncation};
use super::format::broker_identity::{BrokerIdentity, parse_identity};
use super::format::layout;
use super::options::{BROKER_NAME, CLUSTER_NAME, DLEDGER_ID};
use crate::contents::inspect::settings_of;
use crate::open::replication::{replication_role, waits_for_slave};
use crate::options::{FLUSH_TYPE, SYNC_FLUSH};
use crate::{ids, rules};
use std::collections::BTreeMap;
use storescope_bytes::store::{ReadError, Store, StorePath, read_range};
use storescope_model::broker::replication::Membership;
use storescope_model::broker::salvage::{
    ExportSelection, ExportSummary, GroupIdentity, LogCopies, LoggedFailure, Salvager,
};
use storescope_model::broker::{BrowseContext, RecoveryOptions, RecoveryResult};
use storescope_model::contents::filter::Filter;
use storescope_model::contents::log_records::{LogPoint, LogRecord};
use storescope_model::contents::replicas::{IdentityKind, ReplicaState};
use storescope_model::result::damage::RecordInspection;
use storescope_model::result::effects::ReplicationRole;
use storescope_model::result::losses::Loss;
use storescope_model::server_log::explain::ExplainedLine;
use storescope_model::{Finding, Progress};

const LOG_NAME: &str = "commitlog";

pub(super) struct RocketMqSalvager;

impl Salvager for RocketMqSalvager {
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

    fn count_rescued(
        &self,
        store: &Store,
        started: &RecoveryResult,
        options: &RecoveryOptions,
    ) -> Result<u64, ReadError> {
        export::count_rescued(store, started, options)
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

    fn start_of_truncated_remains(&self, store: &Store) -> Result<Option<i64>, ReadError> {
        Ok(EarlierLogTruncation::find(store)?.map(|truncation| truncation.survivors_from))
    }

    fn judge_logged_failure(
        &self,
        store: &Store,
        _options: &RecoveryOptions,
        cause: &ExplainedLine,
    ) -> Option<LoggedFailure> {
        let on_host = [
            ids::LOCK_HELD,
            ids::LOCK_FOLDER,
            ids::LOG_FOLDER_SHARED,
            ids::PORT_NONE,
        ];
        let in_config = [rules::CONFIG.id, rules::DELAY_OFFSETS.id];
        let is_checked = store.host.is_some() && on_host.contains(&cause.id.as_str())
            || layout::has_config(store) && in_config.contains(&cause.id.as_str());
        is_checked.then_some(LoggedFailure::Simulated)
    }

    fn earlier_truncations(
        &self,
        store: &Store,
        _options: &RecoveryOptions,
    ) -> Result<Vec<Finding>, ReadError> {
        earlier_truncation::findings(store)
    }

    fn read_log(
        &self,
        store: &Store,
        _options: &RecoveryOptions,
        _log: &str,
        from: &LogPoint,
        visit: &mut dyn FnMut(LogRecord) -> bool,
    ) -> Result<(), ReadError> {
        log_reader::read_log(store, from, visit)
    }

    fn inspect_damaged_record(&self, bytes: &[u8]) -> RecordInspection {
        inspect::inspect_damaged_record(bytes)
    }

    fn logged_truncations(&self, store: &Store, server_log: &str) -> Vec<Finding> {
        earlier_truncation::logged_truncations(store, server_log)
    }

    fn producer_topic(&self, store: &Store, loss: &Loss) -> Result<Option<String>, ReadError> {
        producer_topic::of_loss(store, loss)
    }

    fn log_copies(&self, store: &Store, options: &RecoveryOptions) -> Result<LogCopies, ReadError> {
        let mut copies = LogCopies::new();
        copies.insert(
            LOG_NAME.to_owned(),
            Box::new(log_copy::ReplicaCommitLog::new(store, options)?),
        );
        Ok(copies)
    }

    fn group_identity(&self, store: &Store) -> Result<GroupIdentity, ReadError> {
        group_identity(store)
    }

    /// `brokerId` is no identity: it is -1 on every node with a controller, and often left at 0.
    fn node_identity(
        &self,
        store: &Store,
        options: &RecoveryOptions,
    ) -> Result<Option<(IdentityKind, String)>, ReadError> {
        if let Some(folder) = layout::dledger_dir(store) {
            let named = folder.name().strip_prefix("dledger-");
            let id = options.any_setting(DLEDGER_ID).map(|id| id.trim());
            return Ok(id
                .or(named)
                .map(|id| (IdentityKind::DledgerId, id.to_owned())));
        }
        Ok(stored_identity(store)?.map(|own| (IdentityKind::BrokerIdentity, own.id.to_string())))
    }

    fn membership(
        &self,
        store: &Store,
        options: &RecoveryOptions,
    ) -> Result<Membership, ReadError> {
        Ok(Membership {
            node_count: layout::dledger_dir(store).map_or(0, |_| dledger_peer_count(options)),
            ..Membership::default()
        })
    }

    fn votes_while_empty(&self, _: &Store, options: &RecoveryOptions) -> Result<bool, ReadError> {
        Ok(crate::options::uses_dledger(options) && dledger_peer_count(options) > 1)
    }

    fn replica_state(
        &self,
        store: &Store,
        _started: &RecoveryResult,
        options: &RecoveryOptions,
    ) -> ReplicaState {
        let settings = settings_of(store, options);
        let role = replication_role(store, options, &settings);
        let can_follow = matches!(role, ReplicationRole::Follower | ReplicationRole::Elected);
        // A slave with a fixed role never leads, so it need not wait for its master.
        let is_dledger = layout::dledger_dir(store).is_some();
        let can_be_elected = role == ReplicationRole::Elected || can_follow && is_dledger;
        // DLedger flushes in the background, whatever the setting says.
        let flush_type = options.settings.get(FLUSH_TYPE);
        let flush_type = flush_type.filter(|_| !is_dledger);
        ReplicaState {
            has_replicas: can_follow || role == ReplicationRole::Source,
            led_elsewhere: can_be_elected.then(String::new).into_iter().collect(),
            sign_of_life: Some(layout::lock_file()),
            flushes_each_message: flush_type.is_some_and(|value| value == SYNC_FLUSH),
            waits_for_slave: !can_follow && waits_for_slave(store, options, &settings),
            ..ReplicaState::default()
        }
    }

    fn lock_file(&self) -> Option<StorePath> {
        Some(layout::lock_file())
    }

    fn uses_file(&self, path: &StorePath) -> bool {
        super::open::file_use::is_used_file(path)
    }

    fn dispensable_entries(&self, directory: &Store) -> Vec<StorePath> {
        // Only a process id in `abort` would show that a broker has run since, and has left this.
        let abort = directory.get(&layout::abort_file());
        let backup = (abort.filter(|file| file.size() > 0)).map(|_| StorePath::new("abort.bak"));
        [layout::lock_file()].into_iter().chain(backup).collect()
    }

    fn is_foreign_entry(&self, store: &Store, path: &StorePath) -> bool {
        super::open::file_use::is_foreign_entry(store, path)
    }

    fn log_ends(&self, started: &RecoveryResult) -> BTreeMap<String, i64> {
        let memory = started.memory.downcast_ref::<BrokerStateAfterStartup>();
        memory
            .map(|memory| (LOG_NAME.to_owned(), memory.log.max_offset()))
            .into_iter()
            .collect()
    }
}

fn dledger_peer_count(options: &RecoveryOptions) -> usize {
    let peers = options.any_setting("dLegerPeers");
    peers.map_or(0, |peers| peers.trim().split_terminator(';').count())
}

/// Returns the names of the broker group and its cluster, from the identity file of controller mode
/// or else from the store's settings file.
fn group_identity(store: &Store) -> Result<GroupIdentity, ReadError> {
    if let Some(stored) = stored_identity(store)? {
        return Ok([(BROKER_NAME, stored.broker), (CLUSTER_NAME, stored.cluster)].into());
    }
    let configured = |key| Some((key, store.host_settings.get(key)?.trim().to_owned()));
    // A cluster has many groups, so its name alone identifies none.
    Ok(match configured(BROKER_NAME) {
        Some(name) => [name].into_iter().chain(configured(CLUSTER_NAME)).collect(),
        None => GroupIdentity::new(),
    })
}

fn stored_identity(store: &Store) -> Result<Option<BrokerIdentity>, ReadError> {
    let [name, _] = layout::IDENTITY;
    Ok(read_start(store, name)?.and_then(|bytes| parse_identity(&bytes, false)))
}

/// Reads up to 1 MiB of a small file, or returns `None` if it is absent.
fn read_start(store: &Store, name: &str) -> Result<Option<Vec<u8>>, ReadError> {
    let file = store.get(&StorePath::new(name));
    let bytes = file.map(|file| read_range(&**file, 0..file.size().min(1 << 20)));
    bytes.transpose().map_err(|error| error.in_file(name))
}
