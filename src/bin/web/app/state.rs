//! What the page knows: which screen, which work runs, and a recovery with all that is worked out from it once.

use super::dropped::{Files, Walked};
use super::worker_link::Death;
use std::cell::RefCell;
use std::rc::Rc;
use storescope::broker::Asked;
use storescope::contents::loss_map::LossMap;
use storescope::language::Language;
use storescope::protocol::{Answer, Knowledge, Opened, Part, Question};
use storescope::recovery::foreseen::Foreseen;
use storescope::recovery::losses::LossCount;
use storescope::recovery::{Finding, Outcome};
use storescope::view_model::diagram::Subject;
use storescope::view_model::diagram::data::DiagramData;
use storescope::view_model::overview::Overview;
use storescope::view_model::replay::Replay;
use storescope::view_model::route::{Source, View};
use storescope::view_model::sections;
use storescope::view_model::steps::Run;
use storescope::view_model::stories;
use storescope::view_model::strip::Section;
use storescope::view_model::terms::Terms;
use storescope::view_model::timeline::Ground;
use storescope::view_model::verdict::Basis;
use wasm_bindgen::JsValue;
use yew::Callback;

/// Which screen.
#[derive(Clone, PartialEq)]
pub enum Screen {
    First,
    /// What was dropped is no store; or nothing.
    NoStore(Rc<NoStore>),
    Failed(Rc<Failure>),
    Recovery(Shared<Loaded>),
}

/// Something that was opened and holds no store.
#[derive(Clone, Debug, PartialEq)]
pub struct NoStore {
    pub opened: Opened,
    /// Path and size of what was there.
    pub files: Vec<(String, u64)>,
}

/// Why there is no outcome.
#[derive(Clone, Debug, PartialEq)]
pub struct Failure {
    pub what: What,
    /// How far it had come.
    pub progress: Option<(u64, u64)>,
    /// What was to be read, and how: to be tried again.
    pub wanted: Option<(Source, Asked)>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum What {
    Death(Death),
    /// A worker lives, and cannot say what it was asked.
    Unanswered(String),
    /// An empty drop, or one of things that are no files.
    Nothing,
    Drop(String),
    /// A sample, or texts.
    Fetch(String),
}

/// Something that runs; stale answers are told by its token.
#[derive(Clone, Debug, PartialEq)]
pub struct Work {
    pub token: u32,
    pub name: String,
    pub stage: Stage,
    /// Short work is not shown.
    pub visible: bool,
    /// Of the first screen's picture, which a person did not ask for.
    pub hidden: bool,
    pub source: Source,
    /// The release and settings that were asked for.
    pub asked: Asked,
    /// What is known while the log is read.
    pub foreseen: Option<Box<Foreseen>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    Walking(Walked),
    /// The same on the host of `storescope open`.
    Listing {
        files: usize,
    },
    Starting,
    Reading {
        bytes: u64,
        of: u64,
    },
}

/// An outcome on its way. Its steps are replayed as they come, so that the page is never busy for long.
#[derive(Default)]
pub struct Coming {
    outcome: Option<Outcome>,
    replay: Replay,
    told: Vec<(Knowledge, JsValue)>,
}

impl Coming {
    pub fn add(&mut self, part: Part, words: JsValue) {
        if matches!(part, Part::Head(_)) {
            // The one before may have been cancelled half way.
            *self = Self::default();
        }
        self.told.push((part.belongs_to(), words));
        part.put_into(&mut self.outcome);
        if let Some(outcome) = &self.outcome {
            self.replay.follow(outcome);
        }
    }

    pub fn finish(self, work: &Work, opened: Opened, overview: Overview) -> Option<Loaded> {
        self.load(work.token, &work.source, &work.asked, opened, overview)
    }

    /// Finishes an outcome that replaces a provisional one.
    pub fn revise(self, old: &Loaded, overview: Overview) -> Option<Loaded> {
        self.load(
            old.token,
            &old.source,
            &old.asked,
            old.opened.clone(),
            overview,
        )
    }

    fn load(
        self,
        token: u32,
        source: &Source,
        asked: &Asked,
        opened: Opened,
        overview: Overview,
    ) -> Option<Loaded> {
        let outcome = self.outcome?;
        let diagram = DiagramData::of(
            &outcome,
            &overview.ground,
            &self.replay.last,
            LossMap::default(),
        );
        Some(Loaded {
            diagram: diagram.into(),
            token,
            opened,
            source: source.clone(),
            asked: asked.clone(),
            told: self.told.into(),
            outcome,
            replay: self.replay.into(),
            ground: overview.ground.into(),
            basis: overview.basis,
            runs: overview.runs,
            phases: overview.phases,
            soon: Vec::new(),
            terms: RefCell::default(),
        })
    }
}

/// A recovery, and what every view of it needs.
#[derive(Clone)]
pub struct Loaded {
    pub token: u32,
    pub opened: Opened,
    pub source: Source,
    pub asked: Asked,
    /// The parts of the outcome as the worker told them, to be handed on to others.
    pub told: Rc<[(Knowledge, JsValue)]>,
    pub outcome: Outcome,
    /// What the broker's clean-up would delete within the hour, were it started now. Apart from the outcome, which is the same at any time.
    pub soon: Vec<Finding>,
    pub replay: Rc<Replay>,
    pub ground: Rc<Ground>,
    pub diagram: Rc<DiagramData>,
    pub basis: Basis,
    pub runs: Vec<Run>,
    pub phases: Vec<Section>,
    /// In the language that was asked for last.
    pub(super) terms: RefCell<Option<(Language, Rc<Terms>)>>,
}

impl Loaded {
    /// Returns false for a sample or a capsule, which nobody starts today. Retention by the current time does not apply to them.
    pub fn is_about_to_start(&self) -> bool {
        matches!(self.source, Source::Own(_)) && self.opened.capsule.is_none()
    }

    /// A lesson asks before anything is seen.
    pub fn first_view(&self) -> View {
        match self.opened.lesson {
            Some(_) => View::Lesson,
            None if stories::is_told(&self.source) => View::Recovery,
            None => View::Result,
        }
    }

    /// Returns the views of a section that apply to this store. An edited copy has no plans.
    pub fn views(&self, section: sections::Section) -> impl Iterator<Item = View> {
        section.views().iter().copied().filter(|view| match view {
            View::Partitions => !self.outcome.partitions.is_empty(),
            View::Lesson => self.opened.lesson.is_some(),
            View::Plans => self.asked.is_as_dropped(),
            _ => true,
        })
    }

    /// Returns the view that a route leads to. A view that this store does not have leads to the timeline.
    pub fn shown_view(&self, asked: View) -> View {
        let has_view = |section| self.views(section).any(|view| view == asked);
        match asked == View::Releases || sections::Section::of(asked).is_some_and(has_view) {
            true => asked,
            false => View::Recovery,
        }
    }

    pub fn subject(&self, language: Language) -> Subject<'_> {
        Subject {
            outcome: &self.outcome,
            ground: &self.ground,
            last: &self.replay.last,
            data: &self.diagram,
            language,
        }
    }

    pub fn with_loss_map(&self, losses: LossMap) -> Self {
        let diagram = DiagramData::of(&self.outcome, &self.ground, &self.replay.last, losses);
        Self {
            diagram: diagram.into(),
            ..self.clone()
        }
    }

    /// Where it opens: of a sample at what its story is about, else at the step that decided.
    pub fn first_step(&self) -> u32 {
        let watched = match &self.source {
            Source::Sample(id) if self.asked.is_as_dropped() => {
                stories::step_to_watch(id, &self.outcome.trace)
            }
            _ => None,
        };
        watched.unwrap_or(self.basis.deciding)
    }

    /// The words of the store's broker that explain themselves.
    pub fn terms(&self, language: Language) -> Rc<Terms> {
        let mut known = self.terms.borrow_mut();
        known.take_if(|(of, _)| *of != language);
        let find = || (language, Terms::of(&self.outcome.broker, language).into());
        known.get_or_insert_with(find).1.clone()
    }

    /// The same with what was counted after it.
    pub fn with_losses(&self, losses: LossCount, sentence: String) -> Self {
        let mut counted = self.clone();
        counted.outcome.end.sentence = sentence;
        counted.outcome.losses = Some(losses);
        counted
    }

    /// Whether this is the same start, but for what was done to the store before.
    pub fn is_changed_copy_of(&self, other: &Loaded) -> bool {
        self.source == other.source
            && self.asked.store == other.asked.store
            && self.outcome.broker.release == other.outcome.broker.release
            && other.asked.is_as_dropped()
            && !self.asked.is_as_dropped()
    }

    /// How many steps there are, and the number of the last one.
    pub fn steps(&self) -> u32 {
        self.outcome
            .trace
            .steps
            .last()
            .map_or(0, |step| step.number)
    }
}

/// Large and never changed: two are equal if they are the same one.
pub struct Shared<T>(pub Rc<T>);

impl<T> Clone for Shared<T> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<T> PartialEq for Shared<T> {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl<T> std::ops::Deref for Shared<T> {
    type Target = T;
    fn deref(&self) -> &T {
        &self.0
    }
}

/// A view wants to know something of the open store. A newer question does not stop an older one: who asked twice compares.
#[derive(Clone, PartialEq)]
pub struct Ask {
    pub question: Question,
    pub reply: Callback<Answer>,
}

/// A question to the worker that runs the start under other releases; there is one at a time.
#[derive(Clone, PartialEq)]
#[expect(
    clippy::large_enum_variant,
    reason = "only one message exists at a time"
)]
pub enum Compare {
    Ask(Question, Callback<Compared>),
    /// Nobody waits for it any more.
    Stop,
}

/// What comes of it.
#[derive(Clone, Debug, PartialEq)]
pub enum Compared {
    SoFar { bytes: u64, of: u64 },
    Answer(Box<Answer>),
    Failed(String),
    Stopped,
}

/// Names and sizes of dropped files, for a look at what is no store.
pub fn listing(files: &Files) -> Vec<(String, u64)> {
    files
        .names
        .files
        .iter()
        .cloned()
        .zip(files.sizes.iter().copied())
        .collect()
}
