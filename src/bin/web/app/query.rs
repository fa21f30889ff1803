//! The queries that the page sends to its workers, each tied to the type of its reply.
//!
//! On the wire, a query is a [`Question`] and a reply is an [`Answer`]. This module is the only
//! place that pairs their variants.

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
    EntryRow, Explanation, FetchRequest, FetchResponse, KeyQuery, KeyQueryResult, MessageDetails,
    MessageRow, PullRequest, PullResponse, QueueOrIndexEntryList,
};
use storescope_model::edit::Edit;
use storescope_model::lab_action::PowerLossRisk;
use storescope_model::replay::map::{DiskExtents, LaneKind};
use storescope_model::replay::sub_steps::{SubStepRange, SubSteps};
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_model::result::check_report::CheckReport;
use storescope_model::result::plan::{ExpectedPlanResult, Plan, Repair};
use storescope_model::server_log::ServerLogCheck;
use storescope_model::versions::matrix::TestedRelease;
use storescope_model::what_if::{OutcomeSummary, WhatIf};
use storescope_model::{Location, Step};
use storescope_view::browse::message_export::MessageExport;
use storescope_view::cluster::shared::SharedCluster;
use storescope_view::compare::side_by_side::RecoveryComparison;
use storescope_view::course;
use storescope_view::protocol::{Answer, MissingKeys, Question, SearchProgress};
use storescope_view::report::loss_export::ExportFormat;
use storescope_view::report::script::Script;
use storescope_view::report::{Figure, ReportOptions};
use storescope_view::results::overview::Overview;
use storescope_view::results::sent_keys::SentKeys;

/// A query for a worker. Each query is sent as a [`Question`] variant, and the documentation of
/// that variant explains what it asks for.
pub trait Query: PartialEq + 'static {
    /// What the worker replies with.
    type Reply: PartialEq;

    /// Converts the query to its wire form.
    fn into_question(self) -> Question;

    /// Extracts the reply from its wire form. Returns `None` if the answer belongs to another kind
    /// of query.
    fn reply_from(answer: Answer) -> Option<Self::Reply>;
}

/// A query about the store as it is, or after the advised repair.
#[derive(PartialEq)]
pub struct AfterRepair<Q> {
    pub query: Q,
    pub is_after_repair: bool,
}

impl<Q: Query> Query for AfterRepair<Q> {
    type Reply = Q::Reply;

    fn into_question(self) -> Question {
        let question = self.query.into_question();
        if self.is_after_repair {
            Question::AfterRepair(Box::new(question))
        } else {
            question
        }
    }

    fn reply_from(answer: Answer) -> Option<Self::Reply> {
        Q::reply_from(answer)
    }
}

/// Defines a type and its [`Query`] implementation for each row:
/// `Name { fields } = question => answer variant(reply type);`.
macro_rules! queries {
    (@struct $name:ident) => {
        #[derive(PartialEq)]
        pub struct $name;
    };
    (@struct $name:ident { $($field:ident: $type:ty),+ }) => {
        #[derive(PartialEq)]
        pub struct $name { $(pub $field: $type),+ }
    };
    ($($name:ident $({ $($field:ident: $type:ty),+ })? = $question:expr => Answer::$answer:ident($reply:ty);)+) => {$(
        queries!(@struct $name $({ $($field: $type),+ })?);

        impl Query for $name {
            type Reply = $reply;

            fn into_question(self) -> Question {
                $(let Self { $($field),+ } = self;)?
                $question
            }

            fn reply_from(answer: Answer) -> Option<Self::Reply> {
                match answer {
                    Answer::$answer(reply) => Some(reply),
                    _ => None,
                }
            }
        }
    )+};
}

queries! {
    // Bytes and records.
    Inspect { location: Location, from: Option<u64>, length: u64 } = Question::Look { place: location, from, length }
        => Answer::Look(Result<InspectedBytes, ReadError>);
    Records { around: i64, bytes: u64 } = Question::Records { around, bytes }
        => Answer::Records(Result<Vec<LogRecordSpan>, ReadError>);
    AtRisk { location: Location } = Question::AtRisk { place: location }
        => Answer::AtRisk(Result<PowerLossRisk, ReadError>);
    MeasureFiles = Question::Extents => Answer::Extents(Result<DiskExtents, ReadError>);
    SearchBytes { location: Location, needle: Vec<u8>, budget: u64 } = Question::Seek { place: location, needle, budget }
        => Answer::Seek(Result<SearchResult, ReadError>);

    // Messages.
    ReadWindow { request: WindowRequest }
        = Question::LogWindow(request) => Answer::LogWindow(Result<Box<LogWindow>, ReadError>);
    ReadTimes { request: WindowRequest }
        = Question::LogTimes(request) => Answer::LogWindow(Result<Box<LogWindow>, ReadError>);
    CountSlice { slice: LogSlice }
        = Question::SliceTotals(slice) => Answer::SliceTotals(Result<Vec<TopicTotals>, ReadError>);
    SearchMessages { filter: Box<Filter>, budget: u64 } = Question::Find { filter, budget }
        => Answer::Find(Result<SearchProgress, ReadError>);
    MessageRows { filter: Box<Filter>, from: u64, count: u64 } = Question::Rows { filter, from, count }
        => Answer::Rows(Result<Vec<MessageRow>, ReadError>);
    RowOf { filter: Box<Filter>, location: Location } = Question::RowOf { filter, place: location }
        => Answer::RowOf(Result<Option<u64>, ReadError>);
    OpenMessage { location: Location } = Question::Open { place: location }
        => Answer::Open(Result<Box<MessageDetails>, ReadError>);

    // Queues and indexes.
    List { kind: LaneKind, name: String, snapshot: StoreSnapshotPoint } = Question::List { kind, name, image: snapshot }
        => Answer::List(Result<QueueOrIndexEntryList, ReadError>);
    ListOf { kind: LaneKind, location: Location } = Question::ListOf { kind, place: location }
        => Answer::ListOf(Option<String>);
    Entries { list: QueueOrIndexEntryList } = Question::Entries { list }
        => Answer::Entries(Result<Vec<EntryRow>, ReadError>);
    FirstInvalidEntry { list: QueueOrIndexEntryList } = Question::FirstWrong { list }
        => Answer::FirstWrong(Result<Option<u64>, ReadError>);
    LookUpKey { key: KeyQuery, snapshot: StoreSnapshotPoint } = Question::LookUp { key, image: snapshot }
        => Answer::LookUp(Result<Box<KeyQueryResult>, ReadError>);
    Pull { pull: PullRequest, snapshot: StoreSnapshotPoint } = Question::Pull { pull, image: snapshot }
        => Answer::Pull(Result<Box<PullResponse>, ReadError>);
    Fetch { fetch: FetchRequest, snapshot: StoreSnapshotPoint } = Question::Fetch { fetch, image: snapshot }
        => Answer::Fetch(Result<Box<FetchResponse>, ReadError>);

    // The recovery and its effects.
    StepsOf { file: StorePath } = Question::StepsOf { file }
        => Answer::StepsOf(Vec<Step>);
    SubStepsOf { range: SubStepRange } = Question::Moments { stretch: range }
        => Answer::Moments(Result<SubSteps, String>);
    RepairedStartup = Question::RepairedStartup
        => Answer::RepairedStartup(Result<Box<(Overview, LossMap)>, String>);
    Check = Question::Check
        => Answer::Check(Box<CheckReport>);
    CheckServerLog { pasted: Option<String> } = Question::OwnLog { pasted }
        => Answer::OwnLog(Option<Box<ServerLogCheck>>);
    Offsets = Question::Positions
        => Answer::Positions(Result<Box<ConsumerOffsets>, String>);
    Losses { filter: Box<LossFilter>, from: u64, count: u64 } = Question::Losses { filter, from, count }
        => Answer::Losses(Result<LostRows, ReadError>);
    LostTopics = Question::LostTopics
        => Answer::LostTopics(Result<Vec<LostTopic>, ReadError>);

    // Other releases, edits and nodes.
    ReleaseGroups = Question::Courses
        => Answer::Courses(Vec<Vec<String>>);
    TestedReleases = Question::Matrix
        => Answer::Matrix(Vec<TestedRelease>);
    SummarizeWhatIf { what_if: WhatIf } = Question::WhatIf(Box::new(what_if))
        => Answer::WhatIf(Result<Box<OutcomeSummary>, String>);
    CompareWhatIf { what_if: WhatIf } = Question::Beside(Box::new(what_if))
        => Answer::Beside(Result<Box<RecoveryComparison>, String>);
    CompareNode { ours: Box<ConsumerOffsets>, options: RecoveryOptions } = Question::OtherNode { ours, asked: options }
        => Answer::OtherNode(Result<Box<NodePairComparison>, Explanation>);
    ExportClusterReport { cluster: Box<SharedCluster>, options: ReportOptions }
        = Question::ClusterReport { cluster, options }
        => Answer::Report(String);
    ExportClusterCapsule { cluster: Box<SharedCluster>, with_names: bool, page: Option<String> }
        = Question::ClusterCapsule { cluster, with_names, page }
        => Answer::Capsule(Result<(String, Option<String>), String>);
    ExportClusterLink { cluster: Box<SharedCluster> } = Question::ClusterLink(cluster)
        => Answer::Link(Result<String, String>);
    CompareReplicas { options: Box<RecoveryOptions>, gone: BTreeSet<String> } = Question::Cluster(options, gone)
        => Answer::Replicas(Result<Box<ReplicaComparison>, Explanation>);
    Plans { is_about_to_start: bool } = if is_about_to_start { Question::PlansNow } else { Question::Plans }
        => Answer::Plans(Result<Vec<Plan>, String>);
    QuickPlans { is_about_to_start: bool } = Question::QuickPlans { is_now: is_about_to_start }
        => Answer::QuickPlans(Option<Vec<Plan>>);
    CompareReplicasQuickly { options: Box<RecoveryOptions>, gone: BTreeSet<String> }
        = Question::QuickCluster(options, gone)
        => Answer::QuickReplicas(Result<(Box<ReplicaComparison>, bool), Explanation>);
    Repairs = Question::Remedies
        => Answer::Remedies(Result<Vec<Repair>, String>);

    // The course.
    SimulateFigure { section: String, state: String } = Question::Figure { section, state }
        => Answer::Figure(Result<Box<course::figure::Figure>, String>);

    // Exports.
    ExportJson = Question::Json
        => Answer::Json(String);
    ExportReport { options: ReportOptions, figures: Vec<Figure> }
        = Question::ReportWithFigures { options, figures }
        => Answer::Report(String);
    ExportCapsule { with_names: bool, page: Option<String>, choices: String }
        = Question::Capsule { with_names, page, choices }
        => Answer::Capsule(Result<(String, Option<String>), String>);
    ExportLink { choices: String } = Question::Link { choices }
        => Answer::Link(Result<String, String>);
    ExportMessages { export: MessageExport, earlier: Vec<MessageExport> } = Question::Messages { export, earlier }
        => Answer::Messages(Result<(String, ExportSummary), String>);
    ExportNodeMessages { options: Box<RecoveryOptions>, export: (usize, MessageExport), earlier: Vec<(usize, MessageExport)> }
        = Question::NodeMessages { options, export, earlier }
        => Answer::Messages(Result<(String, ExportSummary), String>);
    ExportIncident { language: Language } = Question::Incident(language)
        => Answer::Archive(Result<String, String>);
    CompareSent { sent: SentKeys, language: Language } = Question::Sent { sent, language }
        => Answer::Sent(Result<(String, MissingKeys), String>);
    ExportZnodes = Question::Znodes
        => Answer::Znodes(Result<String, String>);
    SaveRows { filter: Box<Filter> } = Question::RowLines(filter)
        => Answer::Messages(Result<(String, ExportSummary), String>);
    ExportLosses { filter: Box<LossFilter>, format: ExportFormat } = Question::LossLines { filter, lines: format }
        => Answer::LossLines(Result<String, String>);
    ExportScript { plan: Box<Plan>, unrepaired: ExpectedPlanResult, language: Language } = Question::Script { plan, as_it_is: unrepaired, language }
        => Answer::Script(Result<(Script, String), String>);
    ExportArchive { steps: Vec<Edit> } = Question::Archive { steps }
        => Answer::Archive(Result<String, String>);
}
