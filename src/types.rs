//! The types that [`Analysis`](storescope_engine::Analysis) and the traits in
//! [`broker`](storescope_model::broker) take and return.
//!
//! An [`Outcome`] has the result of a startup, its [`Advice`] in words, and each [`Finding`].
//! A [`Plan`] is one way to start the broker, and a [`Loss`] is a message that it would not
//! deliver.

#[doc(inline)]
pub use storescope_bytes::decode::fields::{FieldRow, FieldTree, Value};
#[doc(inline)]
pub use storescope_bytes::store::overlay::Overlay;
#[doc(inline)]
pub use storescope_bytes::store::stripes::{
    RecordScanner, ScanBuffer, ScanProgress, ScanTask, StripeResults, VerifiedRecordRange,
};
#[doc(inline)]
pub use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
#[doc(inline)]
pub use storescope_engine::AssessmentScope;
#[doc(inline)]
pub use storescope_engine::SimulationError;
#[doc(inline)]
pub use storescope_engine::input::OpenedStore;
#[doc(inline)]
pub use storescope_model::Progress;
#[doc(inline)]
pub use storescope_model::Scope;
#[doc(inline)]
pub use storescope_model::contents::consumer_offsets::{
    ConsumerOffsetFile, ConsumerOffsets, DispatchLag, GroupProgress, LogEnds, MessageSpan,
    NextDelivery, QueueEnds, ReplicaEpochState, RetentionDeadline,
};
#[doc(inline)]
pub use storescope_model::contents::epochs::Epochs;
#[doc(inline)]
pub use storescope_model::contents::filter::{Filter, RowCategory, TextPattern};
#[doc(inline)]
pub use storescope_model::contents::loss_table::{LostOffsets, LostTopic};
#[doc(inline)]
pub use storescope_model::contents::rows::{
    Batch, BatchRecord, EntryRow, Explanation, FetchFrom, FetchRequest, FetchResponse, FetchStep,
    FileEntryRange, HashChainEntry, HashSlot, IndexFileSearch, InternalRecord, KeyMatch, KeyQuery,
    KeyQueryResult, LogScanProgress, Message, MessageDetails, MessageRow, PayloadPart, PullRequest,
    PullResponse, PulledEntry, QueueOrIndexEntryList, RecoveredLogState, RowContent, RowFate,
    ScanPosition, TargetMessage, TextPrefix,
};
#[doc(inline)]
pub use storescope_model::edit::{Edit, HexBytes};
#[doc(inline)]
pub use storescope_model::evidence::Evidence;
#[doc(inline)]
pub use storescope_model::evidence::inputs::InputFile;
#[doc(inline)]
pub use storescope_model::finding::{Finding, Hazard, Severity, StepReference};
#[doc(inline)]
pub use storescope_model::lab_action::{
    SimulatedMessageSpec, SimulatedWriteOrFault, SurvivingPages, UnflushedRange, WriteStage,
};
#[doc(inline)]
pub use storescope_model::replay::fact::{Fact, Facts, UserDataKind};
#[doc(inline)]
pub use storescope_model::replay::lane::{Lane, LaneKind};
#[doc(inline)]
pub use storescope_model::replay::map::{DiskExtents, MapFile, StoreMap};
#[doc(inline)]
pub use storescope_model::replay::rule::{Phase, RuleCitation, StepKind, UpstreamBug};
#[doc(inline)]
pub use storescope_model::replay::sub_steps::{SubStep, SubStepRange, SubSteps};
#[doc(inline)]
pub use storescope_model::replay::trace::{
    Change, LaneEnd, LaneMove, Location, LogLevel, LogLine, Mark, RedactableName, RuleId, Step,
    StoreSnapshotPoint, Trace,
};
#[doc(inline)]
pub use storescope_model::result::advice::{Advice, AdvisedAction};
#[doc(inline)]
pub use storescope_model::result::amount::{Amount, BeforeAfter};
#[doc(inline)]
pub use storescope_model::result::basis::{Basis, Premise, PremiseState, StatedPremise, Subject};
#[doc(inline)]
pub use storescope_model::result::check_report::{CheckReport, CheckTotals};
pub use storescope_model::result::claim::{Claim, ClaimState, ClaimSubject, StatedClaim};
#[doc(inline)]
pub use storescope_model::result::damage::{DamageKind, NamedDamage, RecordInspection};
#[doc(inline)]
pub use storescope_model::result::destruction::Destruction;
#[doc(inline)]
pub use storescope_model::result::effects::StartupSideEffects;
#[doc(inline)]
pub use storescope_model::result::losses::{
    Loss, LossCount, LossEvidence, LossFate, LossKind, Slot,
};
#[doc(inline)]
pub use storescope_model::result::outcome::{
    AffectedMessageCount, AlternativeReleases, BrokerInfo, BrokerUsed, ComparedVerdictField,
    EndKind, EntryCounts, Fate, FileFate, Ledger, LogEntryKind, OptionsUsed, Outcome,
    SettingSource, Stage, StageName, StartupEnd, StateTree,
};
#[doc(inline)]
pub use storescope_model::result::partition::{PartitionFate, PartitionVerdict};
#[doc(inline)]
pub use storescope_model::result::plan::{ExpectedPlanResult, ManualPrerequisite, Plan, Repair};
#[doc(inline)]
pub use storescope_model::result::preview::StartupPreview;
#[doc(inline)]
pub use storescope_model::retention::{DeletionReason, RetentionForecast, ScheduledDeletion};
#[doc(inline)]
pub use storescope_model::server_log::explain::{
    ExplainedLine, LogExplanation, LoggedNode, LoggedStartup,
};
#[doc(inline)]
pub use storescope_model::server_log::{PastEventLogPattern, RecoveryLogMarkers};
#[doc(inline)]
pub use storescope_model::versions::matrix::{ReleaseTestResult, TestedRelease};
#[doc(inline)]
pub use storescope_model::versions::release::ReleaseGroups;
#[doc(inline)]
pub use storescope_view::capsule::{Manifest, ManifestFile};
