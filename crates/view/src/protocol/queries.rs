//! The questions that views ask about the open store, and their answers.

use crate::browse::message_export::MessageExport;
use crate::cluster::shared::SharedCluster;
use crate::compare::side_by_side::RecoveryComparison;
use crate::report::loss_export::ExportFormat;
use crate::report::script::Script;
use crate::report::{Figure, ReportOptions};
use crate::results::overview::Overview;
use crate::results::sent_keys::SentKeys;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use storescope_bytes::store::find::SearchResult;
use storescope_bytes::store::{ReadError, StorePath};
use storescope_language::Language;
use storescope_model::broker::salvage::ExportSummary;
use storescope_model::broker::{LogRecordSpan, RecoveryOptions};
use storescope_model::contents::InspectedBytes;
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::contents::filter::Filter;
use storescope_model::contents::log_records::{LogSlice, LogWindow, TopicTotals, WindowRequest};
use storescope_model::contents::loss_map::LossMap;
use storescope_model::contents::loss_table::{LossFilter, LostRows, LostTopic};
use storescope_model::contents::node_pair::NodePairComparison;
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::contents::rows::{
    EntryRow, Explanation, FetchRequest, FetchResponse, KeyQuery, KeyQueryResult, LogScanProgress,
    MessageDetails, MessageRow, PullRequest, PullResponse, QueueOrIndexEntryList,
};
use storescope_model::edit::Edit;
use storescope_model::lab_action::PowerLossRisk;
use storescope_model::replay::map::{DiskExtents, LaneKind};
use storescope_model::replay::sub_steps::{SubStepRange, SubSteps};
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_model::result::check_report::CheckReport;
use storescope_model::result::plan::{ExpectedPlanResult, Plan, Repair};
use storescope_model::server_log::ServerLogCheck;
use storescope_model::versions::matrix;
use storescope_model::what_if::{OutcomeSummary, WhatIf};
use storescope_model::{Location, Step};

/// A query about the open store or its recovery. A new query needs a variant here, a variant of
/// [`Answer`] and a match arm in the worker.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[allow(
    clippy::large_enum_variant,
    reason = "the fields are public API, and only one question exists at a time"
)]
pub enum Question {
    /// Returns the decoded fields of the record at `place`, and `length` raw bytes of its file from
    /// offset `from`.
    Look {
        place: Location,
        from: Option<u64>,
        length: u64,
    },
    /// Simulates the figure of an essay's section in the given state. It needs no open store.
    Figure { section: String, state: String },
    /// Returns the log records around an offset.
    Records { around: i64, bytes: u64 },
    /// Returns the records and times for one picture of a log.
    LogWindow(WindowRequest),
    /// Like [`Self::LogWindow`], with only the times. They need no recovery, so they are available
    /// while the losses and the plans are worked out.
    LogTimes(WindowRequest),
    /// Counts the messages in a part of a log by topic.
    SliceTotals(LogSlice),
    /// Returns what a power failure may lose from `place` onwards.
    AtRisk { place: Location },
    /// Measures how far the files are written.
    Extents,
    /// Checks the entire store for damage, and reports progress with
    /// [`super::Response::Answering`].
    Check,
    /// Returns where each consumer group resumes.
    Positions,
    /// Compares this node's consumer offsets (`ours`) with another node's. The worker's input files
    /// are that node's store or its exported consumer offsets.
    OtherNode {
        ours: Box<ConsumerOffsets>,
        asked: RecoveryOptions,
    },
    /// Compares the simulated startup with a real broker's log: the text in `pasted`, or else the
    /// log file provided with the store.
    OwnLog { pasted: Option<String> },
    /// Summarizes the startup under other options or edits, and reports progress.
    WhatIf(Box<WhatIf>),
    /// Returns the recovery steps that involve a file, starting with those that decided whether it
    /// is kept, truncated or deleted.
    StepsOf { file: StorePath },
    /// Returns the recovery result as the command line prints it with `--json`.
    Json,
    /// Renders an incident report.
    Report(ReportOptions),
    /// Like [`Self::Report`], with views of the Timeline that the author has added.
    ReportWithFigures {
        options: ReportOptions,
        figures: Vec<Figure>,
    },
    /// Returns the broker's state after each message of a recovery step that processes many
    /// messages.
    Moments { stretch: SubStepRange },
    /// Returns the broker releases that could have written the files, and all later ones, grouped
    /// by recovery behaviour.
    Courses,
    /// Returns every published release of the broker, with how the simulation was tested against
    /// it.
    Matrix,
    /// Compares this startup step by step with one under other options or edits, and reports
    /// progress.
    Beside(Box<WhatIf>),
    /// Searches for repair plans that lose fewer messages than an unmodified startup, and reports
    /// progress.
    Plans,
    /// Like [`Self::Plans`], for a store that is about to be started: retention is simulated for
    /// the current time.
    PlansNow,
    /// Like [`Self::Plans`] or [`Self::PlansNow`], without the files of a large log that the
    /// startup does not affect.
    QuickPlans { is_now: bool },
    /// Like [`Self::Cluster`], without those files.
    QuickCluster(Box<RecoveryOptions>, BTreeSet<String>),
    /// Returns the individual repairs that the user can combine.
    Remedies,
    /// Renders a repair plan as a shell script. All files are read to compute their checksums.
    Script {
        plan: Box<Plan>,
        as_it_is: ExpectedPlanResult,
        language: Language,
    },
    /// Exports the store with these edits applied, as an archive. The answer is a download URL.
    Archive { steps: Vec<Edit> },
    /// Exports a capsule (a saved analysis), as a .zip file or embedded in the HTML of `page`.
    Capsule {
        with_names: bool,
        page: Option<String>,
        /// See [`crate::capsule::choices`].
        choices: String,
    },
    /// Exports a redacted copy of the analysis in base64, for use in a URL.
    Link { choices: String },
    /// Exports intact messages as a JSON Lines file, apart from those of the `earlier` exports.
    /// Each export names its own state of the store.
    Messages {
        export: MessageExport,
        earlier: Vec<MessageExport>,
    },
    /// Like [`Self::Messages`], for the stores of a [`Self::Cluster`]. Each export has the index of
    /// its node.
    NodeMessages {
        options: Box<RecoveryOptions>,
        export: (usize, MessageExport),
        earlier: Vec<(usize, MessageExport)>,
    },
    /// Writes the script that puts the topics back into an empty ZooKeeper.
    Znodes,
    /// Saves every row that [`Self::Find`] finds, in the same format. The answer is
    /// [`Answer::Messages`].
    RowLines(Box<Filter>),
    /// Compares the logs of all nodes in the input, under the version and the startup time of these
    /// options. The nodes with these IDs will never return.
    Cluster(Box<RecoveryOptions>, BTreeSet<String>),
    /// Like [`Self::Report`], for all nodes of a comparison.
    ClusterReport {
        cluster: Box<SharedCluster>,
        options: ReportOptions,
    },
    /// Like [`Self::Capsule`], for all nodes of a comparison.
    ClusterCapsule {
        cluster: Box<SharedCluster>,
        with_names: bool,
        page: Option<String>,
    },
    /// Like [`Self::Link`], for all nodes of a comparison.
    ClusterLink(Box<SharedCluster>),
    /// Continues the search for messages that match `filter`, and reads about `budget` more bytes
    /// of the log.
    Find { filter: Box<Filter>, budget: u64 },
    /// Returns a range of the rows that the search has found so far.
    Rows {
        filter: Box<Filter>,
        from: u64,
        count: u64,
    },
    /// Returns the number of the search result that contains `place`.
    RowOf {
        filter: Box<Filter>,
        place: Location,
    },
    /// Returns a message with its properties and its body.
    Open { place: Location },
    /// Describes a consume queue or an index file as a list of entries for browsing.
    List {
        kind: LaneKind,
        name: String,
        image: StoreSnapshotPoint,
    },
    /// Returns the name of the queue or index (as `kind` selects) that the file of `place` belongs
    /// to.
    ListOf { kind: LaneKind, place: Location },
    /// Returns the entries of a consume queue or an index file, or a range of those entries.
    Entries { list: QueueOrIndexEntryList },
    /// Returns the row number of the first invalid entry of a consume queue or an index file.
    FirstWrong { list: QueueOrIndexEntryList },
    /// Simulates a query by key.
    LookUp {
        key: KeyQuery,
        image: StoreSnapshotPoint,
    },
    /// Simulates a fetch from a partition.
    Fetch {
        fetch: FetchRequest,
        image: StoreSnapshotPoint,
    },
    /// Simulates a pull from a consume queue.
    Pull {
        pull: PullRequest,
        image: StoreSnapshotPoint,
    },
    /// Returns a range of the lost messages. If they have not been counted yet, the entire log is
    /// read first.
    Losses {
        filter: Box<LossFilter>,
        from: u64,
        count: u64,
    },
    /// Returns the topics with the most losses, and when the lost messages were stored.
    LostTopics,
    /// Exports all lost messages that match `filter` as a text file.
    LossLines {
        filter: Box<LossFilter>,
        lines: ExportFormat,
    },
    /// Compares a producer's record with what consumers can read, and exports the rest as CSV.
    Sent { sent: SentKeys, language: Language },
    /// Exports the incident folder of the advised steps as a .zip file. The answer is
    /// [`Answer::Archive`].
    Incident(Language),
    /// Asks about the store after the advised repair. The answer is that of the inner question.
    /// `Losses`, `LostTopics` and `LossLines` cover only the user messages that stay lost.
    AfterRepair(Box<Question>),
    /// Simulates the startup after the advised repair. Its outcome precedes the answer, as
    /// [`super::Response::Part`].
    RepairedStartup,
    /// Searches the file of `place` for `needle`, starting at `place`.
    Seek {
        place: Location,
        needle: Vec<u8>,
        budget: u64,
    },
}

impl Question {
    /// Returns how much of the recovery result a worker needs to answer this question.
    pub fn needs(&self) -> OutcomeDetail {
        match self {
            Self::Check | Self::WhatIf(_) | Self::Beside(_) => OutcomeDetail::All,
            _ => OutcomeDetail::Outline,
        }
    }

    /// Returns the stage of the store that a worker must have to answer the question.
    ///
    /// The page uses the stage to choose a worker. Only the worker that ran the recovery has the
    /// recovered files, so a question that needs any other state of that worker also returns
    /// [`StoreSnapshotPoint::AfterReput`].
    pub fn required_snapshot(&self) -> StoreSnapshotPoint {
        match self {
            Self::Records { .. }
            | Self::LogTimes(_)
            | Self::AtRisk { .. }
            | Self::Extents
            | Self::Check
            | Self::OtherNode { .. }
            | Self::Cluster(..)
            | Self::QuickCluster(..)
            | Self::ClusterReport { .. }
            | Self::ClusterCapsule { .. }
            | Self::ClusterLink(_)
            | Self::NodeMessages { .. }
            | Self::Figure { .. }
            | Self::WhatIf(_)
            | Self::Courses
            | Self::Matrix
            | Self::Beside(_)
            | Self::Find { .. }
            | Self::Rows { .. }
            | Self::RowOf { .. } => StoreSnapshotPoint::Before,
            // Only the worker that ran the recovery can redact a report. The JSON copy for other
            // workers does not say which values are user data.
            Self::Report(_) | Self::ReportWithFigures { .. } => StoreSnapshotPoint::AfterReput,
            // Only the recovering worker has the broker's log lines, because they are not forwarded
            // to other workers.
            Self::OwnLog { .. } | Self::Json => StoreSnapshotPoint::AfterReput,
            // The worker that ran the recovery answers, because another worker would have to
            // receive all recovery steps first.
            Self::StepsOf { .. } => StoreSnapshotPoint::AfterReput,
            // The worker that ran the recovery answers, because it has cached the result, the
            // repair plans and the file contents.
            Self::Plans
            | Self::PlansNow
            | Self::QuickPlans { .. }
            | Self::Positions
            | Self::Remedies
            | Self::Script { .. }
            | Self::Archive { .. }
            | Self::Capsule { .. }
            | Self::Messages { .. }
            | Self::RowLines(_)
            | Self::Znodes
            | Self::Sent { .. }
            | Self::Incident { .. }
            | Self::Link { .. } => StoreSnapshotPoint::AfterReput,
            // These questions repeat the startup or its loss analysis. Only the worker that ran the
            // recovery has the necessary state.
            Self::Moments { .. }
            | Self::Losses { .. }
            | Self::LostTopics
            | Self::LogWindow(_)
            | Self::SliceTotals(_)
            | Self::AfterRepair(_)
            | Self::RepairedStartup
            | Self::LossLines { .. } => StoreSnapshotPoint::AfterReput,
            Self::Look { place, .. }
            | Self::Open { place }
            | Self::ListOf { place, .. }
            | Self::Seek { place, .. } => place.image,
            Self::Entries { list } | Self::FirstWrong { list } => list.image,
            Self::List { image, .. }
            | Self::LookUp { image, .. }
            | Self::Fetch { image, .. }
            | Self::Pull { image, .. } => *image,
        }
    }
}

/// How much of the recovery result has been forwarded to a worker that did not run the recovery.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum OutcomeDetail {
    Nothing,
    /// Everything except the recovery steps, the per-file results and the loss counts. That is
    /// enough to browse the input files.
    Outline,
    All,
}

/// The reply to the [`Question`] variant of the same name.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Answer {
    Figure(Result<Box<crate::course::figure::Figure>, String>),
    Look(Result<InspectedBytes, ReadError>),
    Records(Result<Vec<LogRecordSpan>, ReadError>),
    AtRisk(Result<PowerLossRisk, ReadError>),
    Extents(Result<DiskExtents, ReadError>),
    Check(Box<CheckReport>),
    Positions(Result<Box<ConsumerOffsets>, String>),
    OtherNode(Result<Box<NodePairComparison>, Explanation>),
    /// `None` if no server log was provided.
    OwnLog(Option<Box<ServerLogCheck>>),
    WhatIf(Result<Box<OutcomeSummary>, String>),
    Json(String),
    Report(String),
    Moments(Result<SubSteps, String>),
    /// Versions such as `4.9.3`, oldest first, grouped by recovery behaviour.
    Courses(Vec<Vec<String>>),
    Matrix(Vec<matrix::TestedRelease>),
    Beside(Result<Box<RecoveryComparison>, String>),
    Plans(Result<Vec<Plan>, String>),
    /// It is `None` if there is no quicker answer than [`Self::Plans`].
    QuickPlans(Option<Vec<Plan>>),
    /// The flag is true if files were left unread.
    QuickReplicas(Result<(Box<ReplicaComparison>, bool), Explanation>),
    Remedies(Result<Vec<Repair>, String>),
    /// The script, and the download URL of its .zip file.
    Script(Result<(Script, String), String>),
    Archive(Result<String, String>),
    /// The download URL of the saved analysis. If it is redacted, the second value maps its
    /// placeholders to the real names, as JSON.
    Capsule(Result<(String, Option<String>), String>),
    Link(Result<String, String>),
    /// The download URL of the exported file, and the counts of the messages in it.
    Messages(Result<(String, ExportSummary), String>),
    Znodes(Result<String, String>),
    Replicas(Result<Box<ReplicaComparison>, Explanation>),
    Find(Result<SearchProgress, ReadError>),
    Rows(Result<Vec<MessageRow>, ReadError>),
    RowOf(Result<Option<u64>, ReadError>),
    Open(Result<Box<MessageDetails>, ReadError>),
    List(Result<QueueOrIndexEntryList, ReadError>),
    ListOf(Option<String>),
    Entries(Result<Vec<EntryRow>, ReadError>),
    FirstWrong(Result<Option<u64>, ReadError>),
    LookUp(Result<Box<KeyQueryResult>, ReadError>),
    Fetch(Result<Box<FetchResponse>, ReadError>),
    Pull(Result<Box<PullResponse>, ReadError>),
    Seek(Result<SearchResult, ReadError>),
    Losses(Result<LostRows, ReadError>),
    LostTopics(Result<Vec<LostTopic>, ReadError>),
    /// The download URL of the exported list of lost messages.
    LossLines(Result<String, String>),
    /// The download URL of the missing messages, and what to show of them.
    Sent(Result<(String, MissingKeys), String>),
    StepsOf(Vec<Step>),
    LogWindow(Result<Box<LogWindow>, ReadError>),
    SliceTotals(Result<Vec<TopicTotals>, ReadError>),
    RepairedStartup(Result<Box<(Overview, LossMap)>, String>),
}

impl Answer {
    /// Sets the download URL of the file attached to this answer. The page creates the URL, because
    /// a page opened from disk cannot use a worker's URLs.
    pub fn set_download_url(&mut self, file: String) {
        if let Self::Archive(Ok(address))
        | Self::LossLines(Ok(address))
        | Self::Messages(Ok((address, _)))
        | Self::Sent(Ok((address, _)))
        | Self::Script(Ok((_, address)))
        | Self::Capsule(Ok((address, _))) = self
        {
            *address = file;
        }
    }
}

/// The progress of a message search: how many rows have matched, and how far the log has been read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SearchProgress {
    pub rows: u64,
    pub read: LogScanProgress,
}

/// The messages of a producer's record that no consumer can read, in words.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MissingKeys {
    pub count: usize,
    pub notes: Vec<String>,
    /// One line for each of the first messages.
    pub first: Vec<String>,
}
