//! Plays the steps of a recovery on the tracks, with a caption, a button and a slider. The start
//! page and the lessons use it.

use super::form::input_value;
use super::play_button::{Player, prefers_less_motion};
use crate::app::state::{LoadedStore, PtrEqRc};
use crate::app::views::sentence;
use gloo::timers::callback::Timeout;
use std::collections::BTreeSet;
use storescope_language::Language;
use storescope_model::replay::map::StoreStateAtStep;
use storescope_view::common::steps::StepRow;
use storescope_view::layout::{selection, story};
use yew::prelude::*;

const STEP_MS: u32 = 1500;
/// The pause on the last step before a repeating playback starts again.
const END_PAUSE_MS: u32 = 3200;

/// The position of a playback. Its owner draws the tracks, and calls [`Self::advance`] on each
/// tick.
pub struct RecoveryPlayer {
    /// `None` shows the final state, with the caption of the step that decides the verdict.
    step: Option<u32>,
    rows: Vec<StepRow>,
    chapters: Vec<story::Chapter>,
    repeats: bool,
    timer: Option<Timeout>,
    on_tick: Callback<()>,
}

impl RecoveryPlayer {
    /// Creates a player that shows the final state.
    pub fn new(loaded: &LoadedStore, repeats: bool, on_tick: Callback<()>) -> Self {
        let (outcome, last) = (&loaded.outcome, &loaded.replay.last);
        let chapters = story::chapters(outcome, last, "", loaded.deciding_step);
        Self {
            step: None,
            rows: story::stops(&chapters, &BTreeSet::new()),
            chapters,
            repeats,
            timer: None,
            on_tick,
        }
    }

    /// Starts the playback without being asked, unless the user prefers less motion.
    pub fn start_by_itself(&mut self, loaded: &LoadedStore) {
        match self.repeats {
            _ if prefers_less_motion() => {}
            true => self.schedule_tick(END_PAUSE_MS / 2),
            false => self.advance(loaded),
        }
    }

    pub fn is_playing(&self) -> bool {
        self.timer.is_some()
    }

    /// Stops the playback, and shows a step or the final state.
    pub fn show(&mut self, step: Option<u32>) {
        (self.timer, self.step) = (None, step);
    }

    pub fn pause(&mut self) {
        self.timer = None;
    }

    pub fn toggle(&mut self) {
        if self.timer.take().is_none() {
            self.schedule_tick(0);
        }
    }

    /// Shows the next step. After the last one, the playback begins again or ends.
    pub fn advance(&mut self, loaded: &LoadedStore) {
        let trace = &loaded.outcome.trace;
        let after =
            |step| selection::step_after_move(trace, &self.rows, step, selection::StepMove::Next);
        let may_begin = self.repeats || self.step.is_none();
        let first = self
            .rows
            .first()
            .filter(|_| may_begin)
            .map(StepRow::selected_step);
        let Some(next) = self.step.and_then(after).or(first) else {
            return self.show(None);
        };
        self.step = Some(next);
        let is_last = self.rows.last().is_some_and(|row| row.contains_step(next));
        self.schedule_tick(if is_last && self.repeats {
            END_PAUSE_MS
        } else {
            STEP_MS
        });
    }

    fn schedule_tick(&mut self, after_ms: u32) {
        let on_tick = self.on_tick.clone();
        self.timer = Some(Timeout::new(after_ms, move || on_tick.emit(())));
    }

    /// Returns the number of the shown step.
    pub fn step(&self, loaded: &LoadedStore) -> u32 {
        self.step.unwrap_or(loaded.step_count())
    }

    /// Returns the state for the tracks, or `None` for the final one.
    pub fn state(&self, loaded: &LoadedStore) -> Option<PtrEqRc<StoreStateAtStep>> {
        let step = self.step.filter(|step| *step < loaded.step_count())?;
        Some(PtrEqRc::new(
            loaded.outcome.map.at(&loaded.outcome.trace, step),
        ))
    }

    pub fn render_controls(
        &self,
        loaded: &LoadedStore,
        language: Language,
        on_toggle: Callback<MouseEvent>,
        on_step: &Callback<Option<u32>>,
    ) -> Html {
        let player = Player {
            id: "picture-play".into(),
            is_playing: self.is_playing(),
            step: self.step(loaded),
            step_count: loaded.step_count(),
            on_toggle,
            on_slide: on_step.reform(|event: InputEvent| input_value(&event).parse().ok()),
        };
        player.render(language)
    }

    pub fn render_caption(&self, loaded: &LoadedStore, language: Language) -> Html {
        let step = self.step.unwrap_or(loaded.deciding_step);
        let chapter = self.chapters.iter().find(|chapter| chapter.contains(step));
        let title = chapter.map(|chapter| chapter.title(&loaded.outcome, language));
        html! { <p class="caption">{ title.as_ref().map(sentence::render_sentence) }</p> }
    }
}
