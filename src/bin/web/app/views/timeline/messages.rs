//! The UI messages and data types that the timeline shares with its panels and drawings, so that
//! these do not depend on the timeline component.

use super::skipped_check;
use storescope::broker::LogRecordSpan;
use storescope::contents::InspectedBytes;
use storescope::recovery::Location;
use storescope::recovery::replay::sub_steps::{SubStepRange, SubSteps};
use storescope::store::ReadError;
use storescope::view_model::diagram::DiagramClickAction;
use storescope::view_model::layout::lane_filter::QueueRowFilter;
use storescope::view_model::layout::selection::StepMove;
use web_sys::{KeyboardEvent, PointerEvent, WheelEvent};
use yew::Callback;

/// Sends UI messages from one of the timeline's panels or drawings to the timeline component.
#[derive(Clone)]
pub struct TimelineSender(pub Callback<TimelineMsg>);

impl TimelineSender {
    /// Returns a callback that turns each event into one message.
    pub fn callback<E: 'static>(
        &self,
        to_message: impl Fn(E) -> TimelineMsg + 'static,
    ) -> Callback<E> {
        self.batch_callback(move |event| Some(to_message(event)))
    }

    /// Returns a callback that turns each event into any number of messages.
    pub fn batch_callback<E: 'static, M: IntoIterator<Item = TimelineMsg>>(
        &self,
        to_message: impl Fn(E) -> M + 'static,
    ) -> Callback<E> {
        let view = self.0.clone();
        Callback::from(move |event| {
            for message in to_message(event) {
                view.emit(message);
            }
        })
    }
}

/// A user action or a worker reply in the timeline.
pub enum TimelineMsg {
    Select(u32),
    /// Selects the step that a sample's description refers to, and keeps that description open.
    SelectFromStory(u32),
    Move(StepMove),
    Scrub(PointerEvent),
    SelectDeciding,
    /// Expands or collapses the group that starts at a step.
    ToggleGroup {
        first: u32,
    },
    /// Expands or collapses the group that contains the selected step.
    ToggleSelectedGroup,
    ShiftSteps(isize),
    /// Scrolls the step list to the selected step, one frame after a long jump.
    RevealSelectedStep,
    TogglePlayback,
    Tick,
    SetSpeed(usize),
    Faster,
    Slower,
    /// Goes to the message with this number inside the selected step.
    SelectMessage(i64),
    NextMessage,
    PreviousMessage,
    SubSteps(SubStepRange, Result<SubSteps, String>),
    Zoom(ZoomCommand),
    Wheel(WheelEvent),
    Drag(PointerEvent),
    EndDrag,
    FilterQueues(QueueRowFilter),
    LogClicked(DiagramClickAction),
    PartitionClicked(DiagramClickAction),
    /// The worker's reply with the records in this zoomed-in range of the log.
    CloseUpRecords((i64, i64), Result<Vec<LogRecordSpan>, ReadError>),
    /// The worker's reply with the bytes in this zoomed-in range of the log.
    CloseUpBytes((i64, i64), Result<InspectedBytes, ReadError>),
    ToggleTable,
    SkippedCheck(skipped_check::SkippedValidationMsg),
    /// Shows or hides the offsets at which consumer groups resume.
    ToggleConsumers,
    ShowPanel(SidePanel),
    SelectRecord(Location),
    ShowBytes {
        from: u64,
    },
    SelectField(Option<usize>),
    Copy(String),
    Key(KeyboardEvent),
    Width(f64),
    BytesLoaded(BytesRequest),
    RecordsLoaded(RecordsRequest),
}

impl TimelineMsg {
    /// Returns true if the user is selecting a step, or a message inside one.
    pub fn is_manual_selection(&self) -> bool {
        matches!(
            self,
            Self::Select(_)
                | Self::Move(_)
                | Self::Scrub(_)
                | Self::SelectDeciding
                | Self::SelectMessage(_)
                | Self::NextMessage
                | Self::PreviousMessage
        )
    }
}

/// The panel that is shown below the step list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SidePanel {
    /// The description of a sample store: what happened to the store, and how the broker reacts.
    Story,
    Rule,
    Bytes,
}

/// A request for the bytes of a location, with its reply once that has arrived.
#[derive(Clone, Debug, PartialEq)]
pub struct BytesRequest {
    pub location: Location,
    pub from: Option<u64>,
    pub inspected: Option<Result<InspectedBytes, ReadError>>,
}

/// A request for the records around a log offset, with its reply once that has arrived.
#[derive(Clone, Debug, PartialEq)]
pub struct RecordsRequest {
    pub around: i64,
    pub records: Option<Result<Vec<LogRecordSpan>, ReadError>>,
}

/// How many bytes of a record are shown at once.
pub const PAGE_BYTES: u64 = 256;

/// The records and bytes that have been fetched for a closely zoomed range of the log.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ZoomedRecordsAndBytes {
    pub window: Option<(i64, i64)>,
    pub records: Option<Result<Vec<LogRecordSpan>, ReadError>>,
    pub bytes: Option<Result<InspectedBytes, ReadError>>,
    /// The log offset at which the file that contains `bytes` starts.
    pub file_start: i64,
}

/// A command that zooms or pans the diagram of the log.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum ZoomCommand {
    In,
    Out,
    Fit,
    /// Zooms to the bytes of the selected step.
    Step,
    /// Pans by this fraction of the visible range.
    Pan(f64),
    /// Zooms by a factor around a pixel position in the diagram.
    At {
        x: f64,
        factor: f64,
    },
}
