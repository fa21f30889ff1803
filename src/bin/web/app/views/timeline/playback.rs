//! Tracks the playback position in the recovery and the state of the store at that position, and
//! advances the position during playback.
//!
//! Inside a step that reads many messages, playback can stop at any message. These stops are called
//! sub-steps. A worker computes them on demand, and until they arrive, the store is shown as it was
//! before the step. Any other scan, truncation or rebuild is played in interpolated frames, at
//! which playback cannot stop.

use crate::app::state::LoadedStore;
use gloo::timers::callback::Timeout;
use std::collections::VecDeque;
use storescope_model::replay::map::StoreStateAtStep;
use storescope_model::replay::sub_steps::{RunOfMessages, SubStepRange, SubSteps};
use storescope_view::common::steps::{self, StepRow};
use storescope_view::layout::animation::{self, Frame, GROWTH_MS};
use storescope_view::navigation::route::Navigation;

/// The state of the timeline's player.
pub struct Playback {
    pub selected: u32,
    /// The log offset up to which the selected step has read, if the player is inside that step.
    pub offset_in_step: Option<i64>,
    pub before: StoreStateAtStep,
    pub now: StoreStateAtStep,
    sub_steps: SubStepRequestState,
    pub speed_index: usize,
    playing: Option<Timeout>,
    /// The frame that is shown, and those that remain of its row in the list of steps.
    frames: VecDeque<Frame>,
}

/// The state of the request for the sub-steps (the states after single messages) in one range of
/// the log.
enum SubStepRequestState {
    Nothing,
    Waiting(SubStepRange),
    Loaded(SubSteps),
    /// The request failed, so the step is shown as a whole instead of message by message.
    Failed(SubStepRange, String),
}

/// The playback speeds and their labels.
pub const SPEEDS: [(f64, &str); 5] = [
    (0.5, "0.5×"),
    (1.0, "1×"),
    (2.0, "2×"),
    (4.0, "4×"),
    (8.0, "8×"),
];
/// How long the end of a step is shown after its messages, in milliseconds at normal speed.
const STEP_MS: u32 = 900;
/// The approximate number of frames in which one step's messages are played.
const FRAMES_PER_STEP: usize = 24;
/// Playback goes through a step message by message only for stores up to this size, because
/// computing those states repeats the recovery.
const MAX_AUTO_SUB_STEP_BYTES: u64 = 256 << 20;
/// A step with fewer messages than this is played as a whole instead of message by message.
const MIN_MESSAGES_TO_ENTER: i64 = 4;

impl Default for Playback {
    fn default() -> Self {
        Self {
            selected: 0,
            offset_in_step: None,
            before: StoreStateAtStep::default(),
            now: StoreStateAtStep::default(),
            sub_steps: SubStepRequestState::Nothing,
            speed_index: 1,
            playing: None,
            frames: VecDeque::new(),
        }
    }
}

impl Playback {
    /// Returns a stopped player with the same speed.
    pub fn for_another_recovery(&self) -> Self {
        Self {
            speed_index: self.speed_index,
            ..Self::default()
        }
    }

    /// Moves to the state after `step`, or to `offset_in_step` if the step reads several messages.
    /// `requester` asks a worker for the sub-steps in a range of the log.
    pub fn seek(
        &mut self,
        loaded: &LoadedStore,
        step: u32,
        offset_in_step: Option<i64>,
        requester: &dyn Fn(SubStepRange),
    ) {
        self.selected = step;
        let previous_step = step.saturating_sub(1);
        self.before = loaded.replay.at(&loaded.outcome.trace, previous_step);
        if let Some(offset) = offset_in_step
            && let Some(run) = self.messages_in_selected_step(loaded)
        {
            self.offset_in_step = Some(offset);
            self.request_sub_steps(run.stretch, requester);
            self.now = self.state_at_offset(loaded, offset, &run);
        } else {
            self.offset_in_step = None;
            self.now = self.state_in_current_frame(loaded);
        }
    }

    /// Moves to before the first step, where the store is in this `state`.
    pub fn seek_to_disk(&mut self, state: StoreStateAtStep) {
        (self.selected, self.offset_in_step) = (0, None);
        (self.before, self.now) = (state.clone(), state);
    }

    /// Returns the interpolated state while the selected step is animated, and otherwise the state
    /// after that step.
    fn state_in_current_frame(&self, loaded: &LoadedStore) -> StoreStateAtStep {
        let step = self.selected;
        let frame = self.frames.front().filter(|frame| frame.step == step);
        match frame.and_then(|frame| frame.share) {
            Some(share) => animation::state_during(&loaded.outcome, &loaded.replay, step, share),
            None => loaded.replay.at(&loaded.outcome.trace, step),
        }
    }

    fn state_at_offset(
        &mut self,
        loaded: &LoadedStore,
        offset: i64,
        run: &RunOfMessages,
    ) -> StoreStateAtStep {
        let after = |step| loaded.replay.at(&loaded.outcome.trace, step);
        match &self.sub_steps {
            SubStepRequestState::Loaded(sub_steps) if sub_steps.stretch == run.stretch => {
                let Some(sub_step) = sub_steps.at(offset) else {
                    return self.before.clone();
                };
                if let Some(earlier) = sub_step.checked_sub(1) {
                    self.before = sub_steps.map(after, earlier);
                }
                sub_steps.map(after, sub_step)
            }
            SubStepRequestState::Failed(..) => after(self.selected),
            _ => self.before.clone(),
        }
    }

    /// Returns the messages that the selected step reads, if there are several.
    pub fn messages_in_selected_step(&self, loaded: &LoadedStore) -> Option<RunOfMessages> {
        messages_read_in_step(loaded, self.selected)
    }

    fn loaded_sub_steps(&self, range: SubStepRange) -> Option<&SubSteps> {
        match &self.sub_steps {
            SubStepRequestState::Loaded(sub_steps) if sub_steps.stretch == range => Some(sub_steps),
            _ => None,
        }
    }

    fn request_sub_steps(&mut self, range: SubStepRange, requester: &dyn Fn(SubStepRange)) {
        let is_requested = match &self.sub_steps {
            SubStepRequestState::Nothing => false,
            SubStepRequestState::Waiting(requested) | SubStepRequestState::Failed(requested, _) => {
                *requested == range
            }
            SubStepRequestState::Loaded(sub_steps) => sub_steps.stretch == range,
        };
        if !is_requested {
            self.sub_steps = SubStepRequestState::Waiting(range);
            requester(range);
        }
    }

    /// Returns why the requested step cannot be shown message by message.
    pub fn sub_step_error(&self) -> Option<&str> {
        match &self.sub_steps {
            SubStepRequestState::Failed(_, error) => Some(error),
            _ => None,
        }
    }

    /// Stores the worker's reply with the store's state after each message of a step. It is ignored
    /// if `range` is no longer wanted.
    pub fn on_sub_steps(&mut self, range: SubStepRange, sub_steps: Result<SubSteps, String>) {
        let is_awaited = matches!(
            &self.sub_steps,
            SubStepRequestState::Waiting(requested) if *requested == range
        );
        if is_awaited {
            self.sub_steps = match sub_steps {
                Ok(sub_steps) => SubStepRequestState::Loaded(sub_steps),
                Err(error) => SubStepRequestState::Failed(range, error),
            };
        }
    }

    /// Returns the navigation to the next message at which playback can stop inside the selected
    /// step, or `None` at the end of the step.
    pub fn navigation_to_next_message(&self, run: &RunOfMessages) -> Option<Navigation> {
        let Some(sub_steps) = self.loaded_sub_steps(run.stretch) else {
            // The messages' offsets are not known yet, so enter the step at its start.
            return Some(Navigation::Inside(self.selected, run.stretch.from));
        };
        let next = self
            .current_sub_step(sub_steps)
            .map_or(0, |index| index + 1);
        self.navigation_to_sub_step(sub_steps, next)
    }

    /// Returns the navigation to the previous message at which playback can stop inside the
    /// selected step, or `None` at the start of the step.
    pub fn navigation_to_previous_message(&self, run: &RunOfMessages) -> Option<Navigation> {
        let SubStepRange { from, to, .. } = run.stretch;
        let Some(sub_steps) = self.loaded_sub_steps(run.stretch) else {
            // The messages' offsets are not known yet, so enter the step at its last byte.
            return Some(Navigation::Inside(self.selected, to - 1));
        };
        match self.current_sub_step(sub_steps)?.checked_sub(1) {
            Some(previous) => self.navigation_to_sub_step(sub_steps, previous),
            None => Some(Navigation::Inside(self.selected, from)),
        }
    }

    /// Returns the index of the shown sub-step, or `None` before the step's first message.
    fn current_sub_step(&self, sub_steps: &SubSteps) -> Option<usize> {
        match self.offset_in_step {
            None => sub_steps.moments.len().checked_sub(1),
            Some(offset) => sub_steps.at(offset),
        }
    }

    /// Returns the navigation to a sub-step. The last sub-step is the end of the step itself.
    fn navigation_to_sub_step(&self, sub_steps: &SubSteps, index: usize) -> Option<Navigation> {
        let sub_step = sub_steps.moments.get(index)?;
        Some(if index + 1 == sub_steps.moments.len() {
            Navigation::Step(self.selected)
        } else {
            Navigation::Inside(self.selected, sub_step.log_offset)
        })
    }

    /// Returns true while playback is running.
    pub fn is_playing(&self) -> bool {
        self.playing.is_some()
    }

    /// Stops playback, and completes the step if an interpolated frame of it is shown.
    pub fn stop(&mut self, loaded: &LoadedStore) {
        self.playing = None;
        if std::mem::take(&mut self.frames)
            .front()
            .is_some_and(|frame| frame.share.is_some())
        {
            self.now = loaded.replay.at(&loaded.outcome.trace, self.selected);
        }
    }

    /// Calls `tick` when the next frame is due.
    pub fn schedule_frame(&mut self, tick: impl FnOnce() + 'static) {
        let pause = f64::from(
            self.frames
                .front()
                .map_or(GROWTH_MS, |frame| frame.duration_ms),
        );
        let speed = SPEEDS
            .get(self.speed_index)
            .map_or(1.0, |(speed, _)| *speed);
        self.playing = Some(Timeout::new((pause / speed) as u32, tick));
    }

    /// Returns true if there is nothing left to play.
    pub fn is_at_end(&self, loaded: &LoadedStore) -> bool {
        self.offset_in_step.is_none() && self.selected >= loaded.step_count()
    }

    /// Moves on to the next frame, and returns the navigation to it. Returns `None` at the end.
    pub fn advance(&mut self, loaded: &LoadedStore, rows: &[StepRow]) -> Option<Navigation> {
        // The frames are outdated if the user has gone elsewhere, for example with the browser's
        // back button.
        let shown_frame = self.frames.pop_front();
        if shown_frame.is_some_and(|frame| frame.step != self.selected) {
            self.frames.clear();
        }
        if let (Some(offset), Some(run)) =
            (self.offset_in_step, self.messages_in_selected_step(loaded))
        {
            return Some(self.advance_inside_step(&run, offset));
        }
        match self.frames.front() {
            Some(frame) => Some(Navigation::Step(frame.step)),
            None => self.advance_to_next_row(loaded, rows),
        }
    }

    /// Moves to a later message of the selected step, or pauses on the end of that step.
    fn advance_inside_step(&mut self, run: &RunOfMessages, offset: i64) -> Navigation {
        if let Some(next) = self.next_offset_inside(run, offset) {
            return Navigation::Inside(self.selected, next);
        }
        self.frames = [Frame {
            step: self.selected,
            share: None,
            duration_ms: STEP_MS,
        }]
        .into();
        Navigation::Step(self.selected)
    }

    /// Starts playing the next row of the step list. A single step that reads many messages is
    /// played message by message instead of in frames.
    fn advance_to_next_row(
        &mut self,
        loaded: &LoadedStore,
        rows: &[StepRow],
    ) -> Option<Navigation> {
        let frames = animation::frames_after(&loaded.outcome, rows, self.selected);
        let step = frames.last()?.step;
        if step == self.selected + 1
            && let Some(run) = messages_to_play_singly(loaded, step)
        {
            return Some(Navigation::Inside(step, run.stretch.from));
        }
        self.frames = frames.into();
        Some(Navigation::Step(self.frames.front()?.step))
    }

    /// Returns the log offset of the next frame inside the selected step, or `None` if the step
    /// ends with that frame.
    fn next_offset_inside(&self, run: &RunOfMessages, offset: i64) -> Option<i64> {
        let Some(sub_steps) = self.loaded_sub_steps(run.stretch) else {
            // Stay at this position while the per-message states are loading. If loading failed,
            // skip to the end of the step.
            return matches!(self.sub_steps, SubStepRequestState::Waiting(_)).then_some(offset);
        };
        let stride = (sub_steps.moments.len() / FRAMES_PER_STEP).max(1);
        let next = sub_steps.at(offset).map_or(0, |at| at + stride);
        let sub_step = sub_steps.moments.get(next)?;
        (next + 1 < sub_steps.moments.len()).then_some(sub_step.log_offset)
    }
}

fn messages_read_in_step(loaded: &LoadedStore, step: u32) -> Option<RunOfMessages> {
    let step = steps::step(&loaded.outcome.trace, step)?;
    // The states after single messages come from running the recovery again, which needs the files.
    RunOfMessages::of(step).filter(|run| run.messages > 1 && loaded.has_file_contents())
}

/// Returns the messages that a step reads, if playback should go through them one by one.
fn messages_to_play_singly(loaded: &LoadedStore, step: u32) -> Option<RunOfMessages> {
    messages_read_in_step(loaded, step).filter(|run| {
        run.messages >= MIN_MESSAGES_TO_ENTER && loaded.summary.bytes <= MAX_AUTO_SUB_STEP_BYTES
    })
}
