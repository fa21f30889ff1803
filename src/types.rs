//! The types that [`Analysis`](crate::Analysis) and the traits in [`broker`](crate::broker) take
//! and return.
//!
//! An [`Outcome`] has the result of a startup, its [`Advice`] in words, and each [`Finding`].
//! A [`Plan`] is one way to start the broker, and a [`Loss`] is a message that it would not
//! deliver.

#[doc(inline)]
pub use crate::capsule::{Manifest, ManifestFile};
#[doc(inline)]
pub use crate::contents::consumer_offsets::{
    ConsumerOffsetFile, ConsumerOffsets, DispatchLag, GroupProgress, LogEnds, MessageSpan,
    NextDelivery, QueueEnds, ReplicaEpochState, RetentionDeadline,
};
#[doc(inline)]
pub use crate::contents::epochs::Epochs;
#[doc(inline)]
pub use crate::contents::filter::{Filter, RowCategory, TextPattern};
#[doc(inline)]
pub use crate::contents::loss_table::{LostOffsets, LostTopic};
#[doc(inline)]
pub use crate::contents::rows::{
    Batch, BatchRecord, EntryRow, Explanation, FetchFrom, FetchRequest, FetchResponse, FetchStep,
    FileEntryRange, HashChainEntry, HashSlot, IndexFileSearch, InternalRecord, KeyMatch, KeyQuery,
    KeyQueryResult, LogScanProgress, Message, MessageDetails, MessageRow, PayloadPart, PullRequest,
    PullResponse, PulledEntry, QueueOrIndexEntryList, RecoveredLogState, RowContent, RowFate,
    ScanPosition, TargetMessage, TextPrefix,
};
#[doc(inline)]
pub use crate::decode::fields::{FieldRow, FieldTree, Value};
#[doc(inline)]
pub use crate::evidence::Evidence;
#[doc(inline)]
pub use crate::evidence::inputs::InputFile;
#[doc(inline)]
pub use crate::input::OpenedStore;
#[doc(inline)]
pub use crate::lab::SimulationError;
#[doc(inline)]
pub use crate::model::Progress;
#[doc(inline)]
pub use crate::model::Scope;
#[doc(inline)]
pub use crate::model::edit::{Edit, HexBytes};
#[doc(inline)]
pub use crate::model::finding::{Finding, Hazard, Severity, StepReference};
#[doc(inline)]
pub use crate::model::lab_action::{
    SimulatedMessageSpec, SimulatedWriteOrFault, SurvivingPages, UnflushedRange, WriteStage,
};
#[doc(inline)]
pub use crate::model::replay::fact::{Fact, Facts, UserDataKind};
#[doc(inline)]
pub use crate::model::replay::lane::{Lane, LaneKind};
#[doc(inline)]
pub use crate::model::replay::map::{MapFile, StoreMap};
#[doc(inline)]
pub use crate::model::replay::rule::{Phase, RuleCitation, StepKind, UpstreamBug};
#[doc(inline)]
pub use crate::model::replay::sub_steps::{SubStep, SubStepRange, SubSteps};
#[doc(inline)]
pub use crate::model::replay::trace::{
    Change, LaneEnd, LaneMove, Location, LogLevel, LogLine, Mark, RedactableName, RuleId, Step,
    StoreSnapshotPoint, Trace,
};
#[doc(inline)]
pub use crate::model::result::advice::{Advice, AdvisedAction};
#[doc(inline)]
pub use crate::model::result::amount::{Amount, BeforeAfter};
#[doc(inline)]
pub use crate::model::result::basis::{Basis, Premise, PremiseState, StatedPremise, Subject};
#[doc(inline)]
pub use crate::model::result::check_report::{CheckReport, CheckTotals};
pub use crate::model::result::claim::{Claim, ClaimState, ClaimSubject, StatedClaim};
#[doc(inline)]
pub use crate::model::result::damage::{DamageKind, NamedDamage, RecordInspection};
#[doc(inline)]
pub use crate::model::result::destruction::Destruction;
#[doc(inline)]
pub use crate::model::result::effects::StartupSideEffects;
#[doc(inline)]
pub use crate::model::result::losses::{Loss, LossCount, LossEvidence, LossFate, LossKind, Slot};
#[doc(inline)]
pub use crate::model::result::outcome::{
    AffectedMessageCount, AlternativeReleases, BrokerInfo, BrokerUsed, ComparedVerdictField,
    EndKind, EntryCounts, Fate, FileFate, Ledger, LogEntryKind, OptionsUsed, Outcome,
    SettingSource, Stage, StageName, StartupEnd, StateTree,
};
#[doc(inline)]
pub use crate::model::result::partition::{PartitionFate, PartitionVerdict};
#[doc(inline)]
pub use crate::model::result::plan::{ExpectedPlanResult, ManualPrerequisite, Plan, Repair};
#[doc(inline)]
pub use crate::model::result::preview::StartupPreview;
#[doc(inline)]
pub use crate::model::retention::{DeletionReason, RetentionForecast, ScheduledDeletion};
#[doc(inline)]
pub use crate::model::versions::matrix::{ReleaseTestResult, TestedRelease};
#[doc(inline)]
pub use crate::model::versions::release::ReleaseGroups;
#[doc(inline)]
pub use crate::planner::assessment::AssessmentScope;
#[doc(inline)]
pub use crate::server_log::explain::{ExplainedLine, LogExplanation, LoggedNode, LoggedStartup};
#[doc(inline)]
pub use crate::server_log::{PastEventLogPattern, RecoveryLogMarkers};
#[doc(inline)]
pub use crate::store::overlay::Overlay;
#[doc(inline)]
pub use crate::store::stripes::{
    RecordScanner, ScanBuffer, ScanProgress, ScanTask, StripeResults, VerifiedRecordRange,
};
#[doc(inline)]
pub use crate::store::{ReadAt, ReadError, Store, StorePath};
