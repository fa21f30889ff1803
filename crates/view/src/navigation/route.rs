//! The navigation state of the page: the store, the view, the step, the selection and the filters.
//! All of it is in the URL fragment, so that a shared link shows the same thing and the browser's
//! back button works.
//!
//! `#sample=torn-tail&view=messages&step=31&place=commitlog/00000000000000000000@4096,301&filter.messages=topic:Order`
//!
//! The page itself manages the browser's history, and each view parses its own filter text.

use super::answers::Answers;
use super::course::{self, CourseRoute};
use super::inputs;
pub use crate::common::store_state::StoreState;
use crate::compare::designs::FaultScenario;
use crate::course::scene::Scene;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use std::collections::BTreeMap;
use storescope_bytes::store::StorePath;
use storescope_language::keys;
use storescope_model::Location;
use storescope_model::broker::RecoveryOptions;
use storescope_model::lab_action::SimulatedWriteOrFault;
use storescope_model::replay::trace::StoreSnapshotPoint;

/// A view of a recovered store.
///
/// [`View::Result`] and [`View::Recovery`] are the Recovery screen with its two tabs: what to do,
/// and what the broker does. A link without a view opens the second, as in every release.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum View {
    #[default]
    Recovery,
    Lesson,
    Lab,
    Plans,
    Positions,
    Partitions,
    Files,
    Losses,
    Messages,
    Queues,
    Index,
    Bytes,
    Check,
    Releases,
    Report,
    Result,
}

impl View {
    pub const ALL: [Self; 16] = [
        Self::Recovery,
        Self::Lesson,
        Self::Lab,
        Self::Plans,
        Self::Positions,
        Self::Partitions,
        Self::Files,
        Self::Losses,
        Self::Messages,
        Self::Queues,
        Self::Index,
        Self::Bytes,
        Self::Check,
        Self::Releases,
        Self::Report,
        Self::Result,
    ];

    /// Returns the view's ID in URLs and style sheets.
    pub fn id(self) -> &'static str {
        match self {
            Self::Recovery => "recovery",
            Self::Lesson => "lesson",
            Self::Lab => "lab",
            Self::Plans => "plans",
            Self::Positions => "positions",
            Self::Partitions => "partitions",
            Self::Files => "files",
            Self::Losses => "losses",
            Self::Messages => "messages",
            Self::Queues => "queues",
            Self::Index => "index",
            Self::Bytes => "bytes",
            Self::Check => "check",
            Self::Releases => "releases",
            Self::Report => "report",
            Self::Result => "result",
        }
    }

    /// Returns the text key of the view's title.
    pub fn title(self) -> &'static str {
        match self {
            Self::Recovery => keys::NAV_RECOVERY,
            Self::Lesson => keys::NAV_LESSON,
            Self::Lab => keys::NAV_LAB,
            Self::Plans => keys::NAV_PLANS,
            Self::Positions => keys::NAV_POSITIONS,
            Self::Partitions => keys::NAV_PARTITIONS,
            Self::Files => keys::NAV_FILES,
            Self::Losses => keys::NAV_LOSSES,
            Self::Messages => keys::NAV_MESSAGES,
            Self::Queues => keys::NAV_QUEUES,
            Self::Index => keys::NAV_INDEX,
            Self::Bytes => keys::NAV_BYTES,
            Self::Check => keys::NAV_CHECK,
            Self::Releases => keys::NAV_RELEASES,
            Self::Report => keys::NAV_REPORT,
            Self::Result => keys::NAV_RESULT,
        }
    }

    fn from_id(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|view| view.id() == word)
    }
}

/// Where a store comes from.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum StoreSource {
    /// One of the sample stores that are served with the page.
    Sample(String),
    /// The user's own files, by their [key](inputs). Local files have no URL, so a link to such a
    /// store works only after the user selects the files again.
    Own(String),
    /// A capsule, which is a small .zip file with the analysis of a store. The value is a URL
    /// relative to the page, or `data:` followed by the file in base64.
    Capsule(String),
}

/// The maximum size of a capsule (a .zip file with a store's analysis) that a link can embed, in
/// base64 characters. That is 12 KiB of data.
pub const MAX_INLINE_CAPSULE: usize = 16 << 10;
/// The prefix of a capsule (a .zip file with a store's analysis) that is embedded in the link as
/// base64.
pub const INLINE_PREFIX: &str = "data:";

impl StoreSource {
    /// Returns the store's display name.
    pub fn name(&self) -> &str {
        match self {
            Self::Sample(name) => name,
            Self::Own(key) => inputs::name_in(key),
            Self::Capsule(address) if address.starts_with(INLINE_PREFIX) => CAPSULE,
            Self::Capsule(address) => address.rsplit('/').next().unwrap_or(address),
        }
    }
}

/// The complete navigation state of the page.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Route {
    /// The store. It is `None` on the start screen, in the course, and on the page that compares
    /// the designs of RocketMQ and Kafka.
    pub source: Option<StoreSource>,
    /// If set, the page shows the comparison of RocketMQ and Kafka for this fault instead of a
    /// store. `step` is then the number of the selected question in that comparison.
    pub designs: Option<FaultScenario>,
    /// If set, the page shows the course instead of a store.
    pub course: Option<CourseRoute>,
    /// The requested release and settings, and the selected store if the input has several.
    pub asked: RecoveryOptions,
    /// The chosen node of a cluster, unless that is a folder of the input.
    pub node: Option<String>,
    /// True if the user was looking at all nodes, and the view shows one because it must.
    pub is_node_implied: bool,
    pub answers: Answers,
    pub view: View,
    pub state: StoreState,
    /// The selected step. `None` shows the final state, and explains the decisive step.
    pub step: Option<u32>,
    /// For a step that scans many messages, the log offset up to which the scan is shown. `None`
    /// means the end of the step.
    pub inside: Option<i64>,
    /// The partition that the timeline shows, whose record offsets `zoom` and `range` then are.
    /// Without it, they count the bytes of all partitions, as in the links of earlier releases.
    pub partition: Option<String>,
    /// The range of log offsets that the store diagram shows. `None` shows the entire log.
    pub zoom: Option<(i64, i64)>,
    /// The range of log offsets that is selected on the timeline.
    pub range: Option<(i64, i64)>,
    /// The selected message, queue entry or file, whose bytes are shown.
    pub place: Option<Location>,
    /// The filter of each view, as the user typed it.
    pub filters: BTreeMap<View, String>,
    /// The crash lab actions (simulated faults and writes) that were undone. Redo takes them from
    /// the end of the list.
    pub undone: Vec<SimulatedWriteOrFault>,
}

/// A change of the navigation state that the user requests. Only `To` adds an entry to the
/// browser's history.
#[derive(Clone, Debug, PartialEq)]
pub enum Navigation {
    /// Goes to another route.
    To(Box<Route>),
    /// Selects a step in the same view.
    Step(u32),
    /// Selects a point within a step: after the message that ends at this log offset.
    Inside(u32, i64),
    Zoom(Option<(i64, i64)>),
    Choose(Option<Location>),
    Filter(View, String),
    /// Changes the state of a figure in the course.
    Figure(Scene),
}

impl Route {
    /// Returns the initial route for a store.
    pub fn new(source: StoreSource) -> Self {
        Self {
            source: Some(source),
            ..Self::default()
        }
    }

    /// Returns the route to a page of the course.
    pub fn to_course(course: CourseRoute) -> Self {
        Self {
            course: Some(course),
            ..Self::default()
        }
    }

    /// Returns the route's recovery options if the route refers to `source`.
    pub fn recovery_options_for_store(&self, source: &StoreSource) -> Option<&RecoveryOptions> {
        (self.source.as_ref() == Some(source)).then_some(&self.asked)
    }

    /// Returns the route with other recovery options. The step and the selection are reset, and so
    /// are the filters if the store changes.
    pub fn with_options(&self, options: RecoveryOptions) -> Self {
        let is_same_store = options.store == self.asked.store;
        Self {
            source: self.source.clone(),
            asked: options,
            node: self.node.clone(),
            answers: self.answers.clone(),
            view: self.view,
            filters: if is_same_store {
                self.filters.clone()
            } else {
                BTreeMap::new()
            },
            ..Self::default()
        }
    }

    /// Returns the same store and step in another view. A lesson asks about the unedited store, so
    /// going there discards the edits, and moves the lab's actions to the redo list.
    pub fn in_view(&self, view: View) -> Self {
        if view == View::Lesson && !self.asked.has_no_store_edits() {
            let mut unedited = self.all_undone();
            unedited.asked.edits.clear();
            return Self { view, ..unedited };
        }
        Self {
            view,
            ..self.clone()
        }
    }

    /// Returns the route to another state, with the same zoom and selection.
    pub fn in_state(&self, state: StoreState) -> Self {
        Self {
            state,
            step: None,
            inside: None,
            ..self.clone()
        }
    }

    /// Returns the route that shows a location in `view`.
    pub fn at(&self, view: View, place: Location) -> Self {
        Self {
            place: Some(place),
            ..self.in_view(view)
        }
    }

    /// Returns the route that shows a step of the recovery.
    pub fn at_step(&self, step: u32) -> Self {
        Self {
            state: self.state.with_steps(),
            step: Some(step),
            inside: None,
            place: None,
            ..self.in_view(View::Recovery)
        }
    }

    /// Returns the route that shows a partition on the timeline, in its final state.
    pub fn at_partition(&self, name: String) -> Self {
        Self {
            partition: Some(name),
            state: self.state,
            step: None,
            zoom: None,
            range: None,
            ..self.at_step(0)
        }
    }

    /// Returns the route that shows `view` with a filter.
    pub fn in_filtered(&self, view: View, filter: String) -> Self {
        self.in_view(view)
            .navigate(Navigation::Filter(view, filter))
    }

    /// Returns the filter text of a view.
    pub fn filter(&self, view: View) -> &str {
        self.filters.get(&view).map_or("", String::as_str)
    }

    /// Returns the route that results from a navigation.
    pub fn navigate(&self, navigation: Navigation) -> Self {
        let mut next = self.clone();
        match navigation {
            Navigation::To(route) => return *route,
            Navigation::Step(step) => {
                next.state = self.state.with_steps();
                next.step = Some(step);
                next.inside = None;
                next.place = None;
            }
            Navigation::Inside(step, log_offset) => {
                next.state = self.state.with_steps();
                next.step = Some(step);
                next.inside = Some(log_offset);
                next.place = None;
            }
            Navigation::Zoom(window) => next.zoom = window,
            Navigation::Choose(location) => next.place = location,
            Navigation::Filter(view, text) if text.is_empty() => {
                next.filters.remove(&view);
            }
            Navigation::Filter(view, text) => {
                next.filters.insert(view, text);
            }
            Navigation::Figure(scene) => {
                next.course = next.course.map(|course| course.with_scene(&scene));
            }
        }
        next
    }

    /// Parses a URL fragment. Unknown or invalid parts are ignored, so that an old link opens as
    /// far as possible.
    pub fn parse(fragment: &str) -> Self {
        let mut route = Self::default();
        let pairs = fragment.split('&').filter_map(|pair| {
            // `#designs` and `#course` need no value, so that they are easy to type.
            let bare = [DESIGNS, course::COURSE]
                .contains(&pair)
                .then_some((pair, ""));
            pair.split_once('=').or(bare)
        });
        for (key, value) in pairs {
            let decoded = |text| percent_decode_str(text).decode_utf8().ok();
            if let (Some(key), Some(value)) = (decoded(key), decoded(value)) {
                route.apply_parameter(&key, &value);
            }
        }
        route.in_view(route.view)
    }

    /// Applies one parameter of the URL fragment. Unknown keys and invalid values are not errors,
    /// so that any link still opens.
    fn apply_parameter(&mut self, key: &str, value: &str) {
        if CourseRoute::apply_parameter(&mut self.course, key, value) {
            return;
        }
        let options = &mut self.asked;
        if let Some(setting) = key.strip_prefix(SETTING) {
            options
                .settings
                .insert(setting.to_owned(), value.to_owned());
            return;
        }
        if let Some(view) = key.strip_prefix(FILTER).and_then(View::from_id) {
            self.filters.insert(view, value.to_owned());
            return;
        }
        match key {
            SAMPLE if is_valid_sample_name(value) => {
                self.source = Some(StoreSource::Sample(value.to_owned()));
            }
            STORE => self.source = Some(StoreSource::Own(value.to_owned())),
            CAPSULE => self.source = Some(StoreSource::Capsule(value.to_owned())),
            DESIGNS => self.designs = Some(FaultScenario::from_id(value).unwrap_or_default()),
            FOLDER => options.store = Some(value.to_owned()),
            NODE => self.node = Some(value.to_owned()),
            NODES => self.is_node_implied = value == ALL_NODES,
            RELEASE => options.release = Some(value.to_owned()),
            STARTUP_TIME => options.at = value.parse().ok(),
            REPLICAS => options.replicas = value.parse().ok().filter(|copies| *copies > 0),
            MARKER => options.has_no_marker = value == NO_MARKER,
            BACKUP => options.has_no_backup = value == NO_BACKUP,
            USER => options.user = value.parse().ok(),
            DISK_USAGE => options.disk_usage = value.parse().ok().filter(|used| *used <= 100),
            FILE_SETTINGS => options.file_settings = serde_json::from_str(value).ok(),
            TOPICS => options.topics = serde_json::from_str(value).unwrap_or_default(),
            EDITS => options.edits = serde_json::from_str(value).unwrap_or_default(),
            ACTIONS => options.actions = serde_json::from_str(value).unwrap_or_default(),
            UNDONE => self.undone = serde_json::from_str(value).unwrap_or_default(),
            VIEW => self.view = View::from_id(value).unwrap_or_default(),
            STATE => {
                let state = StoreState::ALL.into_iter().find(|it| it.id() == value);
                self.state = state.unwrap_or_default();
            }
            STEP => self.step = value.parse().ok(),
            INSIDE => self.inside = value.parse().ok(),
            PARTITION => self.partition = Some(value.to_owned()),
            ZOOM => self.zoom = parse_range(value),
            RANGE => self.range = parse_range(value),
            PLACE => self.place = parse_location(value),
            _ => self.answers.apply_parameter(key, value),
        }
    }

    /// Returns the URL fragment without its `#`. It is empty for the start screen, where no store
    /// is open.
    pub fn fragment(&self) -> String {
        let mut fragment = FragmentBuilder::default();
        match &self.source {
            Some(StoreSource::Sample(name)) => fragment.add(SAMPLE, name),
            Some(StoreSource::Own(name)) => fragment.add(STORE, name),
            Some(StoreSource::Capsule(address)) => fragment.add(CAPSULE, address),
            None => {}
        }
        fragment.add_optional(DESIGNS, self.designs.map(FaultScenario::id));
        for (key, value) in self.course.iter().flat_map(CourseRoute::parameters) {
            fragment.add(&key, &value);
        }
        fragment.add_recovery_options(&self.asked);
        fragment.add_optional(NODE, self.node.as_ref());
        fragment.add_optional(NODES, self.is_node_implied.then_some(ALL_NODES));
        for (key, value) in self.answers.parameters() {
            fragment.add(key, value);
        }
        fragment.add_list(UNDONE, &self.undone);
        if self.view != View::default() {
            fragment.add(VIEW, self.view.id());
        }
        if self.state != StoreState::default() {
            fragment.add(STATE, self.state.id());
        }
        fragment.add_optional(STEP, self.step);
        fragment.add_optional(INSIDE, self.inside);
        fragment.add_optional(PARTITION, self.partition.as_ref());
        fragment.add_optional(ZOOM, self.zoom.map(format_range));
        fragment.add_optional(RANGE, self.range.map(format_range));
        fragment.add_optional(PLACE, self.place.as_ref().map(format_location));
        for (view, text) in &self.filters {
            fragment.add(&format!("{FILTER}{}", view.id()), text);
        }
        fragment.pairs.join("&")
    }
}

/// Collects the percent-encoded `key=value` pairs of a URL fragment.
#[derive(Default)]
struct FragmentBuilder {
    pairs: Vec<String>,
}

impl FragmentBuilder {
    fn add(&mut self, key: &str, value: &str) {
        let key = utf8_percent_encode(key, ENCODED);
        let value = utf8_percent_encode(value, ENCODED);
        self.pairs.push(format!("{key}={value}"));
    }

    fn add_optional(&mut self, key: &str, value: Option<impl ToString>) {
        if let Some(value) = value {
            self.add(key, &value.to_string());
        }
    }

    /// Adds a list as JSON, unless it is empty or too long for a link.
    fn add_list(&mut self, key: &str, list: &[impl serde::Serialize]) {
        if !list.is_empty()
            && let Ok(json) = serde_json::to_string(list)
            && json.len() <= MAX_EDITS_BYTES
        {
            self.add(key, &json);
        }
    }

    fn add_recovery_options(&mut self, options: &RecoveryOptions) {
        self.add_optional(FOLDER, options.store.as_ref());
        self.add_optional(RELEASE, options.release.as_ref());
        for (key, value) in &options.settings {
            self.add(&format!("{SETTING}{key}"), value);
        }
        if let Some(keys) = &options.file_settings
            && let Ok(keys) = serde_json::to_string(keys)
        {
            self.add(FILE_SETTINGS, &keys);
        }
        self.add_optional(STARTUP_TIME, options.at);
        self.add_optional(REPLICAS, options.replicas);
        self.add_optional(MARKER, options.has_no_marker.then_some(NO_MARKER));
        self.add_optional(BACKUP, options.has_no_backup.then_some(NO_BACKUP));
        self.add_optional(USER, options.user);
        self.add_optional(DISK_USAGE, options.disk_usage);
        if !options.topics.is_empty()
            && let Ok(topics) = serde_json::to_string(&options.topics)
        {
            self.add(TOPICS, &topics);
        }
        self.add_list(EDITS, &options.edits);
        self.add_list(ACTIONS, &options.actions);
    }
}

const SAMPLE: &str = "sample";
const STORE: &str = "store";
const CAPSULE: &str = "capsule";
const DESIGNS: &str = "designs";
const FOLDER: &str = "folder";
const NODE: &str = "node";
const NODES: &str = "nodes";
const ALL_NODES: &str = "all";
const RELEASE: &str = "release";
const SETTING: &str = "set.";
/// The URL parameter that lists the settings which come from the broker's settings file.
const FILE_SETTINGS: &str = "file-settings";
/// The URL parameter for the startup time, in Unix milliseconds.
const STARTUP_TIME: &str = "at";
/// The URL parameter for the user that runs the broker, as `UID` or `UID:GID`.
const USER: &str = "user";
/// The URL parameter for the number of copies of the data.
const REPLICAS: &str = "replicas";
/// The URL parameter and its value that say that the store has no shutdown marker.
const MARKER: &str = "marker";
const NO_MARKER: &str = "none";
const BACKUP: &str = "backup";
const NO_BACKUP: &str = "none";
/// The URL parameter for the usage of the broker's disk, in percent.
const DISK_USAGE: &str = "disk-usage";
/// The URL parameter for the per-topic settings.
const TOPICS: &str = "topics";
const EDITS: &str = "edits";
const ACTIONS: &str = "lab";
const UNDONE: &str = "undone";
const VIEW: &str = "view";
const STATE: &str = "state";
const STEP: &str = "step";
const INSIDE: &str = "inside";
const PARTITION: &str = "partition";
const ZOOM: &str = "zoom";
const RANGE: &str = "range";
const PLACE: &str = "place";
const FILTER: &str = "filter.";

/// The size limit for a list of edits or lab actions in a link, in bytes of JSON.
/// A longer list is left out, so the link shows the unedited store.
const MAX_EDITS_BYTES: usize = 16 << 10;

/// The characters to percent-encode. Punctuation that is valid in a fragment is kept, so that links
/// stay readable.
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'-')
    .remove(b'_')
    .remove(b'.')
    .remove(b'~')
    .remove(b'/')
    .remove(b':')
    .remove(b'@')
    .remove(b'!')
    .remove(b',');

/// Returns true if a sample's name is safe to use in the URL that fetches it: only letters, digits
/// and dashes.
fn is_valid_sample_name(name: &str) -> bool {
    !name.is_empty()
        && name
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
}

/// Formats a location as `commitlog/00000000000000000000@4096,301`. A suffix such as `,reput` names
/// the stage of recovery, unless the location refers to the files before recovery. `@4096~5,301`
/// means the sixth record inside the compressed data at 4096.
fn format_location(place: &Location) -> String {
    let image = match place.image {
        StoreSnapshotPoint::Before => "",
        StoreSnapshotPoint::AfterLoad => ",load",
        StoreSnapshotPoint::AfterReput => ",reput",
        StoreSnapshotPoint::Missing => ",missing",
    };
    let inner = place.inner.map_or(String::new(), |no| format!("~{no}"));
    format!(
        "{}@{}{inner},{}{image}",
        place.file.as_str(),
        place.offset,
        place.length
    )
}

fn format_range((from, to): (i64, i64)) -> String {
    format!("{from},{to}")
}

fn parse_range(text: &str) -> Option<(i64, i64)> {
    let (from, to) = text.split_once(',')?;
    Some((from.parse().ok()?, to.parse().ok()?)).filter(|(from, to)| from < to)
}

/// Parses `FILE@OFFSET[~INNER],LENGTH[,SNAPSHOT]`.
fn parse_location(text: &str) -> Option<Location> {
    // A file name may contain an @, so split at the last one.
    let (file, suffix) = text.rsplit_once('@')?;
    let mut parts = suffix.split(',');
    let position = parts.next()?;
    let (offset, inner) = match position.split_once('~') {
        Some((offset, inner)) => (offset, Some(inner.parse().ok()?)),
        None => (position, None),
    };
    let offset = offset.parse().ok()?;
    let length = parts.next()?.parse().ok()?;
    let image = match parts.next() {
        None => StoreSnapshotPoint::Before,
        Some("load") => StoreSnapshotPoint::AfterLoad,
        Some("reput") => StoreSnapshotPoint::AfterReput,
        Some("missing") => StoreSnapshotPoint::Missing,
        Some(_) => return None,
    };
    Some(Location {
        file: StorePath::new(file),
        offset,
        length,
        image,
        inner,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use storescope_model::edit::Edit;

    fn place(file: &str, image: StoreSnapshotPoint) -> Location {
        Location::before(&StorePath::new(file), 4096, 301).in_snapshot(image)
    }

    #[test]
    fn a_route_round_trips_through_its_fragment() {
        let sources = [
            None,
            Some(StoreSource::Sample("torn-tail".to_owned())),
            Some(StoreSource::Own("my store & more=1 #é 商店".to_owned())),
            Some(StoreSource::Own(String::new())),
            Some(StoreSource::Capsule("cases/broker-7.zip".to_owned())),
            Some(StoreSource::Capsule("data:UEsDBA-_".to_owned())),
        ];
        let places = [
            None,
            Some(place(
                "commitlog/00000000000000000000",
                StoreSnapshotPoint::Before,
            )),
            Some(place(
                "consumequeue/%RETRY%group@1/0/0",
                StoreSnapshotPoint::AfterLoad,
            )),
            Some(place("index/a,b", StoreSnapshotPoint::AfterReput)),
            Some(place("checkpoint", StoreSnapshotPoint::Missing)),
            Some(Location {
                inner: Some(5),
                ..place("t-0/00000000000000000000.log", StoreSnapshotPoint::Before)
            }),
        ];
        for source in &sources {
            for view in View::ALL {
                for chosen in &places {
                    let route = Route {
                        node: Some("k1:/data".to_owned()),
                        is_node_implied: chosen.is_some(),
                        answers: Route::parse("denied=a&denied=b,c&gone=1&gone=4&hosts=up").answers,
                        course: None,
                        source: source.clone(),
                        partition: None,
                        asked: RecoveryOptions {
                            release: chosen.as_ref().map(|_| "rocketmq-4.9.3".to_owned()),
                            settings: [
                                ("checkCRCOnRecover".to_owned(), "false".to_owned()),
                                ("odd = & key".to_owned(), "1s 5s".to_owned()),
                            ]
                            .into(),
                            file_settings: chosen
                                .as_ref()
                                .map(|_| ["odd = & key".to_owned()].into()),
                            store: chosen.as_ref().map(|_| "a/b c".to_owned()),
                            replicas: chosen.as_ref().map(|_| 3),
                            disk_usage: chosen.as_ref().map(|_| 92),
                            has_no_marker: chosen.is_some(),
                            has_no_backup: chosen.is_some(),
                            user: chosen.as_ref().map(|_| "3000:0".parse().unwrap()),
                            edits: vec![Edit::delete(StorePath::new("abort & \"%\" 商店"))],
                            actions: vec![SimulatedWriteOrFault::Delete {
                                file: StorePath::new("abort & \"%\" 商店"),
                            }],
                            ..RecoveryOptions::default()
                        },
                        view,
                        state: chosen
                            .as_ref()
                            .map_or(StoreState::OnDisk, |_| StoreState::Repaired),
                        step: chosen.as_ref().map(|_| 31),
                        inside: chosen.as_ref().map(|_| 1 << 60),
                        zoom: chosen.as_ref().map(|_| (-1, i64::MAX)),
                        range: chosen.as_ref().map(|_| (7, 1 << 60)),
                        place: chosen.clone(),
                        filters: View::ALL
                            .iter()
                            .map(|view| (*view, format!("topic:{} 50% & a=b\u{7f}", view.id())))
                            .collect(),
                        undone: vec![SimulatedWriteOrFault::Create {
                            file: StorePath::new("abort"),
                        }],
                        designs: source.is_none().then_some(FaultScenario::Flipped),
                    };
                    // A lesson's route has no edits.
                    let route = route.in_view(view);
                    let fragment = route.fragment();
                    assert_eq!(Route::parse(&fragment), route, "{fragment}");
                    assert!(!fragment.contains([' ', '"', '<', '>', '#']), "{fragment}");
                }
            }
        }
    }

    #[test]
    fn the_first_screen_has_no_fragment() {
        assert_eq!(Route::default().fragment(), "");
        assert_eq!(Route::parse(""), Route::default());
        assert_eq!(Route::parse("designs").designs, Some(FaultScenario::Torn));
    }

    #[test]
    fn a_broken_link_opens_as_far_as_it_can() {
        let route = Route::parse(
            "sample=torn-tail&step=x&inside=&zoom=9,3&view=nowhere&place=a&new=1&filter.no=a&%",
        );
        assert_eq!(
            route,
            Route::new(StoreSource::Sample("torn-tail".to_owned()))
        );
        assert_eq!(
            Route::parse("sample=../secret").source,
            None,
            "a sample's name leads nowhere else"
        );
    }

    #[test]
    fn a_readable_link_stays_readable() {
        let link =
            "sample=torn-tail&view=messages&step=31&place=commitlog/00000000000000000000@4096,301";
        assert_eq!(Route::parse(link).fragment(), link);
    }

    #[test]
    fn selecting_a_step_clears_the_location_and_keeps_the_filters() {
        let here = Route::new(StoreSource::Own("store".to_owned()))
            .at(
                View::Messages,
                place("commitlog/0", StoreSnapshotPoint::Before),
            )
            .navigate(Navigation::Filter(View::Messages, "tag:A".to_owned()));
        let there = here.navigate(Navigation::Step(3));
        assert_eq!((there.step, &there.place), (Some(3), &None));
        assert_eq!(there.filter(View::Messages), "tag:A");
        assert_eq!(
            there
                .navigate(Navigation::Filter(View::Messages, String::new()))
                .filters
                .len(),
            0
        );
    }
}
