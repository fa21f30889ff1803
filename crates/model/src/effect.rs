//! What a finding means for the advice. [`super::ids`] gives each finding its effect.

use super::harm::Harm;
use serde::{Deserialize, Serialize};

/// When a finding does its harm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum When {
    Never,
    Past,
    NextStartup,
    /// When the node joins the others, so that the order of their startups matters.
    Joining,
    Running,
    /// While the node serves clients. A RocketMQ slave also copies `config/` from its master.
    AsMaster,
}

/// How strong the evidence for a finding is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Grade {
    Measured,
    /// The files also have a harmless explanation, so the finding never holds a startup back.
    Guessed,
}

/// What removes the harm of a finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cure {
    Nothing,
    /// A step that the operator may take before the startup.
    Precaution,
    /// A step with the broker's own tools, before consumers connect.
    AfterStartup,
    /// Producers must send the messages again.
    Resend,
    /// A repair plan, if the search finds one.
    Repair,
    /// A repair plan, or else files from a backup or a replica.
    RepairOrRestore,
    Restore,
    /// Log files from a backup or a replica. A follower fetches them by itself.
    RestoreLog,
    /// Making a slave's log equal to its master's, which no repair of one node can.
    CopyFromMaster,
    Configure,
    /// Stopping the broker that runs on the files.
    StopBroker,
    /// Completing or reverting a repair that was interrupted.
    FinishRepair,
    FreeSpace,
    OtherVersion,
    /// Moving or replacing files that no repair may delete, or pointing the broker at them.
    MoveFiles,
    /// A more complete input.
    ProvideFiles,
    /// The file that shows how the broker stopped, which may have been left out of the input.
    ProvideMarker,
    /// The finding is shown only with its plan, to help the operator choose.
    ChoosePlan,
}

/// The effect of a finding. No member has a default.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Effect {
    pub when: When,
    pub harm: Harm,
    pub grade: Grade,
    pub cure: Cure,
}

impl Effect {
    /// Returns true if any crash can do this harm, and nothing is wrong with the files.
    pub fn is_price_of_crash(self) -> bool {
        self.harm == Harm::LostIndex || self.harm == Harm::Redelivery && self.cure == Cure::Nothing
    }

    /// Returns true if the finding describes the input or a plan, and no fault of the store.
    pub fn is_note(self) -> bool {
        self.harm == Harm::Nothing && matches!(self.when, When::Never | When::Joining)
    }

    /// Returns true if the simulated startup means little until the finding is cured.
    pub fn precedes_startup(self) -> bool {
        [Cure::MoveFiles, Cure::FinishRepair, Cure::CopyFromMaster].contains(&self.cure)
            || self.harm == Harm::FailedStartup
                && matches!(self.cure, Cure::FreeSpace | Cure::OtherVersion)
    }
}

/// What a finding of any broker means to the views.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FindingRole {
    FullDisk,
    /// It says only that a file prevents the startup, which the startup's end explains.
    RepeatsFailure,
    /// The directory is empty, and the broker does not start on an empty one.
    Unformatted,
    TornSnapshot,
    TruncatedMetadata,
    /// The node fetches its truncated metadata from the other controllers.
    NeedsControllers,
    /// The node fetches its truncated messages from the leader or the master.
    NeedsLeader,
    /// The compacted partitions in its scopes lose records that cannot be listed.
    UnlistedLoss,
    /// The metadata log is absent, or lacks a segment.
    MissingMetadata,
    /// The cluster's metadata does not assign a log to this node.
    UnknownToMetadata,
    MissingLogFile,
    /// The log lacks its oldest files, and the step for that says to include or restore them.
    LacksOlderFiles,
    /// The input lacks queues of a special kind, so the simulation creates ordinary ones for them.
    LacksQueues,
    /// One of several directories is empty, and has not been formatted.
    UnformattedDirectory,
    /// One of the directories is empty, and the broker would take it for a new one.
    EmptyDirectory,
    /// The broker has a directory that is not in the input.
    OmittedDirectory,
    OutdatedRepair,
    UnreadExpires,
    /// Data or committed offsets expire, only because time has passed.
    Expires,
    EarlierTruncation,
    /// An older copy of the node has the truncated messages.
    InOlderCopy,
    /// It belongs to the problem of an earlier truncation, and not to that of the next startup.
    FollowsEarlierTruncation,
    /// The running broker aborts a committed transaction, whose records no export then has.
    UndoneCommit,
    /// Loose files were put where the broker would look for them.
    PlacedFiles,
    UnplacedFile,
    /// A part of the input has no effect, or the store may exceed a limit of the host.
    InputNote,
    /// A feature is in use that is not simulated, and that does not change how the log recovers.
    UnsimulatedFeature,
    /// A range of a log is not a valid record.
    LogDamage,
    /// An entry or a record is wrong, which damage at its offset in the log would explain.
    FollowsLogDamage,
    /// A queue skips offsets, which any earlier damage in the log would explain.
    SkipsLogDamage,
    /// Messages are kept from a live consumer, so `check` warns even if that is history.
    WithholdsMessages,
    /// The last messages lack their queue or index entries, which a startup may rebuild.
    MissingEntries,
    /// A log lacks offsets, which the losses show too.
    LacksData,
    /// Lost messages in the same log would explain it.
    FollowsLoss,
    /// The broker's stored progress has passed messages that it never delivered.
    PassedMessages,
    /// Groups have no committed offsets left.
    LacksCommittedOffsets,
    /// Its step sets committed offsets on the running broker, before consumers connect.
    SetsOffsets,
    /// Its step stops the consumers.
    StopsConsumers,
    /// Its step exports messages that are then to be sent again.
    ExportsMessages,
    /// The timer never delivers some messages.
    SkipsTimers,
    /// A check for destroyed data could not be completed.
    GaveUp,
    /// It describes how consumers behave, which the startup does not change.
    Workload,
    /// The log lacks a message of the finding's topic, which later damage would explain.
    MissesDeliveredCopy,
    /// Queues that have had messages begin again at offset 0.
    RestartsQueues,
    /// Queue entries stay in the files after their messages are gone, and will point into new ones.
    OutlastsTruncation,
    /// The plan with this note makes groups receive stored messages, which they may have had.
    DeliversUnread,
    /// Startup adds queue entries that are older than a crash explains.
    AddsOldEntries,
    /// Whatever is wrong with the finding's queue may be history, which only its file would show.
    HidesHistory,
    /// The plan with this note deletes intact messages to free a full disk.
    ReleasesSpace,
    /// The lost topics could be rebuilt, if the user said that this is the only node.
    OffersRebuild,
    RulesOutRebuild,
    /// It says what to check before the topics are rebuilt.
    PrecedesRebuild,
    /// It says what to do once the broker serves the rebuilt topics.
    FollowsRebuild,
    /// The metadata is outside the store, so a script rebuilds the topics.
    RebuiltByScript,
    /// The store consists of `count` directories, all of which a command needs.
    JoinsDirectories,
    /// A broker has run on the directory, but it holds no log, as if its volume were not mounted.
    NoLog,
}

/// What a claim is about. `docs/json.md` says when each one holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ClaimSubject {
    Partitions,
    LogFiles,
    LogEnds,
    MetadataLog,
    Timer,
    Topics,
    CommittedOffsets,
    Identity,
    Version,
    Features,
    SecondStartup,
    BrokerLog,
    OtherNodes,
}

impl ClaimSubject {
    /// Returns true if the claim needs more than the files of one simulated startup.
    pub fn is_beyond_startup(self) -> bool {
        matches!(
            self,
            Self::Version
                | Self::Features
                | Self::SecondStartup
                | Self::BrokerLog
                | Self::OtherNodes
        )
    }
}

/// The recommended action for a store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum AdvisedAction {
    /// Start the broker without repairs. This is advised if nothing will be lost, if no repair can
    /// save the lost messages, or if other replicas will send them again.
    Start,
    /// Apply the best repair plan before starting.
    Repair,
    /// Get files from a replica or a backup before starting.
    Restore,
    /// Change a setting, a permission or the version before starting.
    Configure,
    /// The analysis is incomplete.
    Unknown,
}

impl AdvisedAction {
    /// Returns the id that is used in JSON and in style sheets.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Start => "start",
            Self::Repair => "repair",
            Self::Restore => "restore",
            Self::Configure => "configure",
            Self::Unknown => "unknown",
        }
    }
}
