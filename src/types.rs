//! The types that [`Analysis`](crate::Analysis) and the traits in [`broker`](crate::broker) take
//! and return.
//!
//! Begin with [`Outcome`], which has the result of a startup, its [`Advice`] and each [`Finding`].
//! A [`Plan`] is one way to start the broker, and a [`Loss`] is a message that it would not
//! deliver.

#[doc(inline)]
pub use crate::brokers::OpenedStore;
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
pub use crate::recovery::Progress;
#[doc(inline)]
pub use crate::recovery::edit::{Edit, HexBytes};
#[doc(inline)]
pub use crate::recovery::finding::{Finding, Hazard, Severity, StepReference};
#[doc(inline)]
pub use crate::recovery::lab_action::{
    SimulatedMessageSpec, SimulatedWriteOrFault, SurvivingPages, UnflushedRange, WriteStage,
};
#[doc(inline)]
pub use crate::recovery::replay::fact::{Fact, Facts, UserDataKind};
#[doc(inline)]
pub use crate::recovery::replay::lane::{Lane, LaneKind};
#[doc(inline)]
pub use crate::recovery::replay::map::{MapFile, StoreMap};
#[doc(inline)]
pub use crate::recovery::replay::rule::{Phase, RuleCitation, StepKind, UpstreamBug};
#[doc(inline)]
pub use crate::recovery::replay::sub_steps::{SubStep, SubStepRange, SubSteps};
#[doc(inline)]
pub use crate::recovery::replay::trace::{
    Change, LaneEnd, LaneMove, Location, LogLevel, LogLine, Mark, RedactableName, RuleId, Step,
    StoreSnapshotPoint, Trace,
};
#[doc(inline)]
pub use crate::recovery::result::advice::{Advice, AdvisedAction};
#[doc(inline)]
pub use crate::recovery::result::amount::{Amount, BeforeAfter};
#[doc(inline)]
pub use crate::recovery::result::basis::{Basis, Premise, PremiseState, StatedPremise, Subject};
#[doc(inline)]
pub use crate::recovery::result::check_report::{CheckReport, CheckTotals};
pub use crate::recovery::result::claim::{Claim, ClaimState, ClaimSubject, StatedClaim};
#[doc(inline)]
pub use crate::recovery::result::damage::{DamageKind, NamedDamage, RecordInspection};
#[doc(inline)]
pub use crate::recovery::result::destruction::Destruction;
#[doc(inline)]
pub use crate::recovery::result::effects::StartupSideEffects;
#[doc(inline)]
pub use crate::recovery::result::losses::{
    Loss, LossCount, LossEvidence, LossFate, LossKind, Slot,
};
#[doc(inline)]
pub use crate::recovery::result::outcome::{
    AffectedMessageCount, AlternativeReleases, BrokerInfo, BrokerUsed, ComparedVerdictField,
    EndKind, EntryCounts, Fate, FileFate, Ledger, LogEntryKind, OptionsUsed, Outcome,
    SettingSource, Stage, StageName, StartupEnd, StateTree,
};
#[doc(inline)]
pub use crate::recovery::result::partition::{PartitionFate, PartitionVerdict};
#[doc(inline)]
pub use crate::recovery::result::plan::{ExpectedPlanResult, ManualPrerequisite, Plan, Repair};
#[doc(inline)]
pub use crate::recovery::result::preview::StartupPreview;
#[doc(inline)]
pub use crate::recovery::retention::{DeletionReason, RetentionForecast, ScheduledDeletion};
#[doc(inline)]
pub use crate::recovery::server_log::explain::{
    ExplainedLine, LogExplanation, LoggedNode, LoggedStartup,
};
#[doc(inline)]
pub use crate::recovery::server_log::{PastEventLogPattern, RecoveryLogMarkers};
#[doc(inline)]
pub use crate::recovery::versions::matrix::{ReleaseTestResult, TestedRelease};
#[doc(inline)]
pub use crate::recovery::versions::release::ReleaseGroups;
#[doc(inline)]
pub use crate::store::overlay::Overlay;
#[doc(inline)]
pub use crate::store::stripes::{
    RecordScanner, ScanBuffer, ScanProgress, ScanTask, StripeResults, VerifiedRecordRange,
};
#[doc(inline)]
pub use crate::store::{ReadAt, ReadError, Store, StorePath};
#[doc(inline)]
pub use crate::what_if::SimulationError;
#[doc(inline)]
pub use crate::what_if::assessment::AssessmentScope;
