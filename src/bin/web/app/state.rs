//! The application's state: the current screen, the load in progress, and the finished recovery
//! with the data derived from it.

use super::crash_reason::CrashReason;
use super::input::{FolderWalkProgress, InputFiles};
use super::pending::PendingWork;
use std::cell::RefCell;
use std::rc::Rc;
use storescope_advice::Diagnosis;
use storescope_language::Language;
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::loss_map::LossMap;
use storescope_model::result::losses::LossCount;
use storescope_model::result::plan::Plan;
use storescope_model::result::preview::StartupPreview;
use storescope_model::{Finding, Outcome};
use storescope_view::common::glossary::Glossary;
use storescope_view::diagram::DiagramInput;
use storescope_view::diagram::data::DiagramData;
use storescope_view::layout::replay::ReplayCache;
use storescope_view::layout::timeline::TimelineLayout;
use storescope_view::navigation::route::{StoreSource, View};
use storescope_view::navigation::sections;
use storescope_view::navigation::stories;
use storescope_view::protocol::{OutcomeChunk, OutcomeDetail, StoreSummary};
use storescope_view::results::overview::Overview;
use storescope_view::summary;
use wasm_bindgen::JsValue;

/// The screen that the application shows.
#[derive(Clone, PartialEq)]
pub enum Screen {
    Landing,
    /// The input is empty or contains no store.
    NoStore(Rc<InputWithoutStore>),
    /// The input has only the summaries of several nodes.
    Nodes,
    Failed(Rc<LoadFailure>),
    Recovery(PtrEqRc<LoadedStore>),
}

/// An input that contains no store.
#[derive(Clone, Debug, PartialEq)]
pub struct InputWithoutStore {
    pub summary: StoreSummary,
    /// The path and size of each input file.
    pub files: Vec<(String, u64)>,
}

/// A load that ended without an outcome.
#[derive(Clone, Debug, PartialEq)]
pub struct LoadFailure {
    pub cause: FailureCause,
    /// The bytes read before the failure, and the total.
    pub progress: Option<(u64, u64)>,
    /// The source and options of the load, for a retry.
    pub retry: Option<(StoreSource, RecoveryOptions)>,
}

/// The cause of a failed load or query.
#[derive(Clone, Debug, PartialEq)]
pub enum FailureCause {
    WorkerCrash(CrashReason),
    /// The worker is still running, but the request failed.
    RequestFailed(String),
    /// The drop contained no files.
    EmptyInput,
    Drop(String),
    /// A sample or the texts could not be fetched.
    Fetch(String),
}

/// A load in progress. Messages with another token belong to an earlier load and are ignored.
pub struct LoadJob {
    pub token: u32,
    pub name: String,
    pub stage: LoadStage,
    /// True once the load has run long enough to show its progress.
    pub shows_progress: bool,
    /// True for the background load of the landing page's example.
    pub is_example: bool,
    pub source: StoreSource,
    /// The release and settings to recover with.
    pub options: RecoveryOptions,
    /// The early result that is shown while the log is scanned.
    pub preview: Option<Box<StartupPreview>>,
    pub _work: PendingWork,
}

/// The phase that a load has reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LoadStage {
    Walking(FolderWalkProgress),
    /// `storescope open` is listing the files on its host.
    Listing {
        files: usize,
    },
    Starting,
    Reading {
        bytes: u64,
        of: u64,
    },
}

/// A recovery outcome that is still arriving from the worker in chunks. Its steps are replayed
/// chunk by chunk, so that the page is never blocked for long.
#[derive(Default)]
pub struct PartialOutcome {
    outcome: Option<Outcome>,
    replay: ReplayCache,
    chunks: Vec<(OutcomeDetail, JsValue)>,
}

impl PartialOutcome {
    /// Adds a chunk. Its JSON is kept so that it can be forwarded to other workers.
    pub fn add_chunk(&mut self, part: OutcomeChunk, json: JsValue) {
        if matches!(part, OutcomeChunk::Head(_)) {
            // This is the first chunk of a new outcome, so discard any chunks of a cancelled
            // recovery.
            *self = Self::default();
        }
        self.chunks.push((part.detail_level(), json));
        part.merge_into(&mut self.outcome);
        if let Some(outcome) = &self.outcome {
            self.replay.replay_new_steps(outcome);
        }
    }

    /// Completes the outcome. Returns `None` if its first chunk never arrived.
    pub fn finish(
        self,
        load: &LoadJob,
        summary: StoreSummary,
        overview: Overview,
    ) -> Option<LoadedStore> {
        self.into_loaded_store(load.token, &load.source, &load.options, summary, overview)
    }

    /// Completes another outcome of the store of `old`: a corrected one, or that after the repair.
    pub fn finish_like(self, old: &LoadedStore, overview: Overview) -> Option<LoadedStore> {
        self.into_loaded_store(
            old.token,
            &old.source,
            &old.options,
            old.summary.clone(),
            overview,
        )
    }

    /// Combines the received outcome with the data that the views share. Returns `None` if the
    /// outcome's first chunk never arrived.
    fn into_loaded_store(
        self,
        token: u32,
        source: &StoreSource,
        options: &RecoveryOptions,
        summary: StoreSummary,
        overview: Overview,
    ) -> Option<LoadedStore> {
        let outcome = self.outcome?;
        let Overview {
            ground: layout,
            basis: verdict_data,
            is_past,
            now_ms,
        } = overview;
        let final_state = &self.replay.last;
        // The worker sends the loss map and the retention findings after the outcome.
        let diagram = DiagramData::new(&outcome, &layout, final_state, LossMap::default());
        Some(LoadedStore {
            diagram: diagram.into(),
            token,
            summary,
            source: source.clone(),
            options: options.clone(),
            chunks: self.chunks.into(),
            outcome,
            replay: self.replay.into(),
            layout: layout.into(),
            deciding_step: verdict_data.deciding,
            is_past,
            now_ms,
            retention_findings: Vec::new(),
            glossary_cache: RefCell::default(),
            diagnosis_cache: DiagnosisCache::default(),
        })
    }
}

/// A finished recovery, with the derived data that the views share.
#[derive(Clone)]
pub struct LoadedStore {
    pub token: u32,
    pub summary: StoreSummary,
    pub source: StoreSource,
    pub options: RecoveryOptions,
    /// The JSON chunks of the outcome, kept for forwarding to other workers.
    pub chunks: Rc<[(OutcomeDetail, JsValue)]>,
    pub outcome: Outcome,
    /// Findings about the data that retention will delete within an hour of the startup. They
    /// arrive after the outcome.
    pub retention_findings: Vec<Finding>,
    pub replay: Rc<ReplayCache>,
    pub layout: Rc<TimelineLayout>,
    pub diagram: Rc<DiagramData>,
    /// The step that decides the result.
    pub deciding_step: u32,
    /// The worker decides this, so that the page agrees with what it saves.
    pub(super) is_past: bool,
    /// The worker's clock at the recovery of the user's own store.
    pub(super) now_ms: Option<i64>,

    /// Caches the glossary for the most recently used language.
    pub(super) glossary_cache: RefCell<Option<(Language, Rc<Glossary>)>>,
    pub(super) diagnosis_cache: DiagnosisCache,
}

/// The recovery of a store after the advised repair, or why it could not be simulated.
pub type RepairedStore = Result<PtrEqRc<LoadedStore>, String>;

/// The diagnosis of an outcome, with the plans that it was made from. A clone is empty, because a
/// store is cloned in order to change its outcome.
#[derive(Default)]
pub(super) struct DiagnosisCache(RefCell<Option<(KnownPlans, Rc<Diagnosis>)>>);

type KnownPlans = Option<PtrEqRc<Vec<Plan>>>;

impl Clone for DiagnosisCache {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl LoadedStore {
    /// Returns true for the user's own store, where a broker may be started now and retention by
    /// the current time therefore matters. Returns false for a sample or an exported analysis.
    pub fn is_users_live_store(&self) -> bool {
        matches!(self.source, StoreSource::Own(_)) && self.summary.capsule.is_none()
    }

    /// Returns true if the user, or the author of the capsule, has moved the startup of their own
    /// store into the past.
    pub fn starts_in_the_past(&self) -> bool {
        self.is_past
    }

    /// Returns true if the user, or the author of the capsule, has edited the store.
    pub fn is_simulation(&self) -> bool {
        !self.options.has_no_store_edits()
            || self.summary.capsule.is_some() && summary::is_edited(&self.outcome)
    }

    /// Returns the options with the startup time that the recovery used, which may be the clock's.
    pub fn options_with_startup_time(&self) -> RecoveryOptions {
        RecoveryOptions {
            at: self.outcome.options.at,
            ..self.options.clone()
        }
    }

    /// Returns false for an exported analysis that omits the files. Nothing can then be repaired,
    /// exported or simulated again.
    pub fn has_file_contents(&self) -> bool {
        (self.summary.capsule.as_ref()).is_none_or(|capsule| capsule.is_whole)
    }

    /// Returns true if the startup after the repair can be simulated, or an incident folder has it.
    pub fn knows_repaired_state(&self) -> bool {
        (self.summary.capsule.as_ref()).is_none_or(|it| it.is_whole || it.has_repaired_result)
    }

    /// Returns false for a redacted capsule, which has no bytes of the store at all.
    pub fn has_any_bytes(&self) -> bool {
        (self.summary.capsule.as_ref()).is_none_or(|capsule| capsule.is_whole || capsule.with_names)
    }

    /// Returns true if a view applies to this store. For example, an edited copy has no view of
    /// repair plans.
    pub fn has_view(&self, view: View) -> bool {
        match view {
            View::Partitions => !self.outcome.partitions.is_empty(),
            View::Lesson => self.summary.lesson.is_some(),
            View::Plans => !self.is_simulation(),
            View::Messages | View::Queues | View::Index | View::Bytes => self.has_any_bytes(),
            View::Lab => self.has_file_contents(),
            _ => true,
        }
    }

    /// Returns the view that opens first. A sample with a lesson opens at its quiz question, so
    /// that the result is not given away.
    pub fn initial_view(&self) -> View {
        match self.summary.lesson {
            Some(_) => View::Lesson,
            None if stories::is_sample_with_explanation(&self.source) => View::Recovery,
            None => View::Result,
        }
    }

    /// Returns the views of a page section that apply to this store.
    pub fn available_views_in_section(
        &self,
        section: sections::PageSection,
    ) -> impl Iterator<Item = View> {
        section
            .views()
            .iter()
            .copied()
            .filter(|view| self.has_view(*view))
    }

    /// Returns the view to show: the requested one, or Recovery if the requested view does not
    /// apply to this store.
    pub fn requested_view_or_fallback(&self, requested: View) -> View {
        let has_view = |section| {
            self.available_views_in_section(section)
                .any(|view| view == requested)
        };
        // A sample without a lesson has no tab for it, but a link can ask for a prediction.
        if requested == View::Releases
            || requested == View::Lesson && matches!(self.source, StoreSource::Sample(_))
            || sections::PageSection::containing(requested).is_some_and(has_view)
        {
            requested
        } else {
            View::Recovery
        }
    }

    /// Returns the inputs for drawing the diagram.
    pub fn diagram_input(&self, language: Language) -> DiagramInput<'_> {
        DiagramInput {
            outcome: &self.outcome,
            ground: &self.layout,
            last: &self.replay.last,
            data: &self.diagram,
            language,
        }
    }

    /// Returns a copy whose diagram shows where the lost messages are.
    pub fn with_loss_map(&self, mut losses: LossMap) -> Self {
        let mut marked = self.clone();
        if !losses.expiring.is_empty() {
            (marked.outcome).mark_expiring_files(&losses.expiring.drain(..).collect());
        }
        let diagram = DiagramData::new(&marked.outcome, &self.layout, &self.replay.last, losses);
        marked.diagram = diagram.into();
        marked
    }

    /// Returns the step that a sample's description highlights.
    pub fn step_to_watch(&self) -> Option<u32> {
        match &self.source {
            StoreSource::Sample(id) if self.options.has_no_store_edits() => {
                stories::step_to_watch(id, &self.outcome.trace)
            }
            _ => None,
        }
    }

    /// Returns the one diagnosis that all views show.
    pub fn diagnosis(&self, plans: KnownPlans) -> Rc<Diagnosis> {
        let mut cached = self.diagnosis_cache.0.borrow_mut();
        cached.take_if(|(known, _)| *known != plans);
        let (_, diagnosis) = cached.get_or_insert_with(|| {
            let diagnosis = Diagnosis::new(&self.outcome, plans.as_ref().map(|it| it.as_slice()));
            (plans.clone(), diagnosis.into())
        });
        diagnosis.clone()
    }

    /// Returns the glossary of this broker's terms, which the views show as tooltips.
    pub fn broker_glossary(&self, language: Language) -> Rc<Glossary> {
        let mut cached = self.glossary_cache.borrow_mut();
        cached.take_if(|(of, _)| *of != language);
        let find = || {
            (
                language,
                Glossary::new(&self.outcome.broker, language).into(),
            )
        };
        cached.get_or_insert_with(find).1.clone()
    }

    /// Returns a copy with the count of lost messages and the updated verdict sentence.
    pub fn with_losses(&self, losses: LossCount, sentence: String) -> Self {
        let mut counted = self.clone();
        counted.outcome.end.sentence = sentence;
        counted.outcome.losses = Some(losses);
        counted
    }

    /// Returns true if this recovery is of an edited copy of the store that `other` recovered
    /// unmodified, with the same release.
    pub fn is_edited_copy_of(&self, other: &LoadedStore) -> bool {
        self.source == other.source
            && self.options.store == other.options.store
            && self.outcome.broker.release == other.outcome.broker.release
            && other.options.has_no_store_edits()
            && !self.options.has_no_store_edits()
    }

    /// Returns the number of steps, which is also the number of the last step.
    pub fn step_count(&self) -> u32 {
        self.outcome
            .trace
            .steps
            .last()
            .map_or(0, |step| step.number)
    }
}

/// An `Rc` that compares by pointer, so that Yew does not compare large immutable values.
pub struct PtrEqRc<T>(pub Rc<T>);

impl<T> PtrEqRc<T> {
    /// Moves a value into a new allocation.
    pub fn new(value: T) -> Self {
        Self(Rc::new(value))
    }
}

impl<T> Clone for PtrEqRc<T> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<T> PartialEq for PtrEqRc<T> {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl<T> std::ops::Deref for PtrEqRc<T> {
    type Target = T;
    fn deref(&self) -> &T {
        &self.0
    }
}

/// Returns the path and size of each input file.
pub fn file_paths_and_sizes(files: &InputFiles) -> Vec<(String, u64)> {
    files
        .names
        .files
        .iter()
        .cloned()
        .zip(files.sizes.iter().copied())
        .collect()
}
