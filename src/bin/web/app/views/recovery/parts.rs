//! What the parts of the recovery view are shown, and what they say to it. None of them knows the view itself.

use crate::app::views::self_check;
use storescope::broker::Record;
use storescope::contents::Seen;
use storescope::protocol::Answer;
use storescope::recovery::Place;
use storescope::recovery::moments::{Moments, Stretch};
use storescope::store::ReadError;
use storescope::view_model::diagram::Command;
use storescope::view_model::lane_choice::LaneChoice;
use storescope::view_model::selection::Move;
use web_sys::{KeyboardEvent, PointerEvent, WheelEvent};
use yew::Callback;

/// The way from a part to the view.
#[derive(Clone)]
pub struct Link(pub Callback<Msg>);

impl Link {
    pub fn callback<E: 'static>(&self, says: impl Fn(E) -> Msg + 'static) -> Callback<E> {
        self.batch_callback(move |event| Some(says(event)))
    }

    /// Of an event that may mean nothing, or more than one thing.
    pub fn batch_callback<E: 'static, M: IntoIterator<Item = Msg>>(
        &self,
        says: impl Fn(E) -> M + 'static,
    ) -> Callback<E> {
        let view = self.0.clone();
        Callback::from(move |event| {
            for said in says(event) {
                view.emit(said);
            }
        })
    }
}

pub enum Msg {
    Select(u32),
    /// The step that a story speaks of, which stays in sight.
    Watch(u32),
    Move(Move),
    Scrub(PointerEvent),
    Decide,
    /// Opens or closes the group that begins with a step.
    Fold {
        first: u32,
    },
    /// Opens or closes the group that the selection is in.
    FoldHere,
    ShiftSteps(isize),
    /// The list of steps comes to where a jump has led.
    CatchUp,
    Play,
    Tick,
    Speed(usize),
    Faster(bool),
    /// Inside a step that reads many messages: to one by its number, or by one.
    Message(i64),
    ByMessage {
        forward: bool,
    },
    Moments(Stretch, Result<Moments, String>),
    Zoom(Zoom),
    Wheel(WheelEvent),
    Drag(PointerEvent),
    Drop,
    Lanes(LaneChoice),
    Map(Command),
    Partitions(Command),
    Near((i64, i64), Answer),
    Table,
    SelfCheck(self_check::Msg),
    /// Shows where consumer groups go on, or hides it; and what the worker says of it.
    ToggleReaders,
    Show(Panel),
    Record(Place),
    Bytes {
        from: u64,
    },
    Field(Option<usize>),
    Copy(String),
    Key(KeyboardEvent),
    Width(f64),
    Looked(Look),
    Found(Records),
}

/// What the lower part of the side shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Panel {
    /// Of a sample: what happened to it, and what the broker makes of it.
    Story,
    Why,
    Bytes,
}

/// Bytes that were asked for. Until the answer is here, `seen` is `None`.
#[derive(Clone, Debug, PartialEq)]
pub struct Look {
    pub place: Place,
    pub from: Option<u64>,
    pub seen: Option<Result<Seen, ReadError>>,
}

/// Records of the log that were asked for.
#[derive(Clone, Debug, PartialEq)]
pub struct Records {
    pub around: i64,
    pub records: Option<Result<Vec<Record>, ReadError>>,
}

/// How many bytes of a record are shown at once.
pub const LOOK_BYTES: u64 = 256;

/// The log from near: what was asked for a window, and the answers.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct CloseUp {
    pub window: Option<(i64, i64)>,
    pub records: Option<Result<Vec<Record>, ReadError>>,
    pub bytes: Option<Result<Seen, ReadError>>,
    /// Where the bytes' file begins in the log.
    pub file_start: i64,
}

/// What to show of the log.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Zoom {
    In,
    Out,
    Fit,
    /// The bytes of the selected step.
    Step,
    /// By a share of what is seen.
    Pan(f64),
    /// Closer or farther, around a pixel of the map.
    At {
        x: f64,
        factor: f64,
    },
}
