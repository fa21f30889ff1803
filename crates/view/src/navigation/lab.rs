//! The view model of the crash lab, in which the user damages a copy of the store. It describes the
//! simulated faults, offers further ones, and implements undo and redo.
//!
//! The applied and the undone actions are part of the route (the state in the URL), so a link
//! reproduces both. `storescope_engine::lab::faults` applies the actions to the store's bytes.

use super::route::Route;
use crate::common::broker_terms;
use crate::compare::side_by_side::{self, ComparedValue, RecoveryComparison};
use storescope_bytes::decode::field_names;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::decode::{FieldRow, FieldTree, Value};
use storescope_bytes::store::StorePath;
use storescope_language::{Language, Sentence, keys};
use storescope_model::broker::{LogRecordSpan, RecoveryOptions};
use storescope_model::facts;
use storescope_model::lab_action::{
    PAGE, PowerLossRisk, SimulatedMessageSpec, SimulatedWriteOrFault, SurvivingPages, WriteStage,
};
use storescope_model::result::difference::ComparedVerdictField;
use storescope_model::result::outcome::SettingSource;
use storescope_model::{Fact, Location, Outcome};

impl Route {
    /// Returns this navigation state with one more crash lab action (a simulated fault or write)
    /// applied. This clears the redo list. An action on the entire store also clears the selection,
    /// so that the lab selects the new last record.
    pub fn with_lab_action(&self, action: SimulatedWriteOrFault) -> Self {
        let place = self.place.clone().filter(|_| action.file().is_some());
        let mut actions = self.asked.actions.clone();
        actions.push(action);
        Self {
            place,
            ..self.with_actions(actions, Vec::new())
        }
    }

    /// Returns this navigation state with a crash lab action that empties the store. Settings that
    /// were inferred from the files are set explicitly, because an empty store has no files to
    /// infer them from.
    pub fn emptied(&self, outcome: &Outcome) -> Self {
        let mut route = self.with_lab_action(SimulatedWriteOrFault::Empty);
        let is_inferred =
            |name: &String| outcome.options.assumed.get(name) == Some(&SettingSource::Files);
        let mut inferred = outcome.options.settings_as_strings();
        inferred.retain(|name, _| is_inferred(name));
        route.asked.settings.extend(inferred);
        route
    }

    /// Returns this navigation state with the last crash lab action undone, or `None` if there is
    /// no action.
    pub fn undone(&self) -> Option<Self> {
        let mut actions = self.asked.actions.clone();
        let mut undone = self.undone.clone();
        undone.push(actions.pop()?);
        Some(self.with_actions(actions, undone))
    }

    /// Returns this navigation state with the last undone crash lab action applied again, or `None`
    /// if there is none.
    pub fn redone(&self) -> Option<Self> {
        let mut actions = self.asked.actions.clone();
        let mut undone = self.undone.clone();
        actions.push(undone.pop()?);
        Some(self.with_actions(actions, undone))
    }

    /// Returns this navigation state without the crash lab action at index `number`. The later
    /// actions still apply.
    pub fn without_lab_action(&self, number: usize) -> Self {
        let mut actions = self.asked.actions.clone();
        if number < actions.len() {
            actions.remove(number);
        }
        self.with_actions(actions, self.undone.clone())
    }

    /// Returns this navigation state with all crash lab actions undone and available for redo.
    pub fn all_undone(&self) -> Self {
        let last_first = self.asked.actions.iter().rev().cloned();
        let undone = self.undone.iter().cloned().chain(last_first).collect();
        self.with_actions(Vec::new(), undone)
    }

    fn with_actions(
        &self,
        actions: Vec<SimulatedWriteOrFault>,
        undone: Vec<SimulatedWriteOrFault>,
    ) -> Self {
        Self {
            undone,
            place: self.place.clone(),
            ..self.with_options(RecoveryOptions {
                actions,
                ..self.asked.clone()
            })
        }
    }
}

/// Describes a crash lab action (a simulated fault or write) in one sentence.
pub fn describe_lab_action(
    outcome: &Outcome,
    action: &SimulatedWriteOrFault,
    language: Language,
) -> Sentence {
    use SimulatedWriteOrFault as Action;
    let (key, mut facts) = match action {
        Action::Live { message, until } => {
            return describe_simulated_writes(outcome, message, until, language);
        }
        Action::Empty => (keys::LAB_DID_EMPTY, facts! {}),
        Action::Cut { at, .. } => (keys::LAB_DID_CUT, facts! { at = *at }),
        Action::Flip { at, bit, .. } => (
            keys::LAB_DID_FLIP,
            facts! { at = *at, bit = i64::from(*bit) },
        ),
        Action::Zero { at, length, .. } => match length {
            None => (keys::LAB_DID_UNWRITTEN, facts! { at = *at }),
            Some(length) => (keys::LAB_DID_ZERO, facts! { at = *at, n = *length }),
        },
        Action::Garbage {
            at, length, seed, ..
        } => (
            keys::LAB_DID_GARBAGE,
            facts! { at = *at, n = *length, seed = *seed },
        ),
        Action::Delete { .. } => (keys::LAB_DID_DELETE, facts! {}),
        Action::Create { .. } => (keys::LAB_DID_CREATE, facts! {}),
        Action::Swap { with, .. } => (keys::LAB_DID_SWAP, facts! { with = with }),
        Action::Set { field, value, .. } => {
            (keys::LAB_DID_SET, facts! { field = field, value = value })
        }
        Action::Checksum { at, .. } => (keys::LAB_DID_CHECKSUM, facts! { at = *at }),
        Action::PowerLoss { at, kept, .. } => match kept {
            SurvivingPages::Nothing => (keys::LAB_DID_POWER_NOTHING, facts! { at = *at }),
            SurvivingPages::Log => (keys::LAB_DID_POWER_LOG, facts! { at = *at }),
            SurvivingPages::Queues => (keys::LAB_DID_POWER_QUEUES, facts! { at = *at }),
            SurvivingPages::Some { seed } => {
                (keys::LAB_DID_POWER_SOME, facts! { at = *at, seed = *seed })
            }
        },
    };
    if let Some(file) = action.file() {
        facts.extend(facts! { path = file });
    }
    language.sentence(key, &facts)
}

/// Says why a crash lab action changed nothing.
pub fn describe_ineffective_action(action: &SimulatedWriteOrFault, language: Language) -> Sentence {
    match (action, action.file()) {
        (SimulatedWriteOrFault::Set { field, value, .. }, _) => {
            let facts = facts! { field = field, value = value };
            language.sentence(keys::LAB_NO_EFFECT_SET, &facts)
        }
        (_, Some(path)) => language.sentence(keys::LAB_NO_EFFECT_FAULT, &facts! { path = path }),
        (_, None) => language.sentence(keys::LAB_NO_EFFECT_WRITE, &facts! {}),
    }
}

fn describe_simulated_writes(
    outcome: &Outcome,
    message: &SimulatedMessageSpec,
    until: &WriteStage,
    language: Language,
) -> Sentence {
    let facts = facts! {
        n = i64::from(message.limited_count()),
        queue = Fact::queue(format!("{}/{}", message.topic, message.queue)),
    };
    let key = match until {
        WriteStage::Stored => keys::LAB_DID_LIVE_STORED,
        WriteStage::Dispatched => keys::LAB_DID_LIVE_DISPATCHED,
        WriteStage::Forced => keys::LAB_DID_LIVE_FORCED,
        WriteStage::Stopped => keys::LAB_DID_LIVE_STOPPED,
    };
    language.sentence(
        &broker_terms::broker_specific_text_key(outcome, key, language),
        &facts,
    )
}

/// Returns the points at which a simulated write can stop, each with its ID. A broker without
/// consume queues has no dispatch stage.
pub fn write_stages(outcome: &Outcome) -> Vec<(&'static str, WriteStage)> {
    let all = [
        ("stored", WriteStage::Stored),
        ("dispatched", WriteStage::Dispatched),
        ("forced", WriteStage::Forced),
        ("stopped", WriteStage::Stopped),
    ];
    let dispatches = outcome.broker.rebuilds_entries;
    let all = all.into_iter();
    all.filter(|(_, until)| dispatches || *until != WriteStage::Dispatched)
        .collect()
}

/// Returns a label of the form for writing messages, in the broker's own terms.
pub fn write_form_label(outcome: &Outcome, word: &str, language: Language) -> &'static str {
    broker_terms::broker_text(outcome, &format!("lab.write.{word}"), language)
}

/// Returns the initial values of the form for writing messages. They use an existing user queue if
/// there is one.
pub fn default_message_to_write(outcome: &Outcome) -> SimulatedMessageSpec {
    let of_queue = |name: &str| {
        let (topic, queue) = name.rsplit_once(['/', '-'])?;
        Some((topic.to_owned(), queue.parse::<i32>().ok()?))
    };
    let own = |(topic, _): &(String, i32)| {
        !topic.starts_with(['%', '_'])
            && !topic.starts_with("SCHEDULE")
            && !topic.starts_with("RMQ_")
    };
    let lanes = outcome.map.lanes.iter().map(|lane| lane.name.as_str());
    let partitions = outcome.partitions.iter();
    let partitions = partitions.map(|partition| partition.name.as_str());
    let mut queues = partitions.chain(lanes).filter_map(of_queue).filter(own);
    let (topic, queue) = queues.next().unwrap_or(("TopicA".to_owned(), 0));
    SimulatedMessageSpec {
        topic,
        queue,
        body: "hello".to_owned(),
        count: 3,
        ..SimulatedMessageSpec::default()
    }
}

/// Returns the most serious changes that the simulated faults cause in the recovery result, each
/// with the earlier value on the left. Differences in how much of the log is read are ignored.
pub fn main_differences(before: &RecoveryComparison, language: Language) -> Vec<ComparedValue> {
    const MAX_ROWS: usize = 5;
    const MAX_RANK: u8 = 4;
    let mut differs: Vec<&ComparedVerdictField> = before.differs.iter().collect();
    differs.retain(|differs| side_by_side::importance_rank(differs) <= MAX_RANK);
    differs.sort_by_cached_key(|differs| side_by_side::importance_rank(differs));
    let swap_sides = |differs: &ComparedVerdictField| {
        // The comparison has the current recovery on the left. Swap the sides, so that the earlier
        // value is shown first.
        let ComparedValue { label, left, right } = side_by_side::compared_value(differs, language);
        ComparedValue {
            label,
            left: right,
            right: left,
        }
    };
    differs.into_iter().take(MAX_ROWS).map(swap_sides).collect()
}

/// Names a location by the label of the record there, or else by its file and offset.
pub fn describe_location(
    place: &Location,
    records: &[LogRecordSpan],
    language: Language,
) -> Sentence {
    let record = records.iter().find(|record| record.place == *place);
    match record.filter(|record| !record.label.is_empty()) {
        Some(record) => {
            let facts = facts! { what = Fact::queue(record.label.clone()) };
            language.sentence(keys::LAB_AT_RECORD, &facts)
        }
        None => {
            let facts = facts! { path = &place.file, at = long_of(place.offset) };
            language.sentence(keys::LAB_AT_BYTE, &facts)
        }
    }
}

/// A simulated fault that the crash lab offers as a button. The text `lab.do.<id>` labels its
/// button, and `lab.do.<id>.why` names the real fault that it simulates.
#[derive(Clone, Debug, PartialEq)]
pub struct SuggestedLabAction {
    pub id: &'static str,
    pub action: SimulatedWriteOrFault,
}

/// Returns the faults that the crash lab can simulate at a location in a file. `fields` are the
/// fields of the record there, if they are known. A file that is not in the input has no faults,
/// and at a location after its end, a file can only be deleted.
pub fn lab_actions_at_location(
    outcome: &Outcome,
    location: &Location,
    fields: Option<&FieldTree>,
) -> Vec<SuggestedLabAction> {
    let input_file = outcome.files.iter().find(|file| file.path == location.file);
    let Some(file_size) = input_file.and_then(|file| file.before) else {
        return Vec::new();
    };
    let file = || location.file.clone();
    let at = location.offset;
    let mut actions = Vec::new();
    if at < file_size {
        let is_mismatch = |row: &FieldRow| matches!(row.value, Value::Differs { .. });
        if fields.is_some_and(|fields| fields.rows.iter().any(is_mismatch)) {
            actions.push(SuggestedLabAction {
                id: "checksum",
                action: SimulatedWriteOrFault::Checksum { file: file(), at },
            });
        }
        let flip_at = bit_flip_offset(location, fields, file_size);
        actions.extend(damaging_actions(location, flip_at));
    }
    actions.push(SuggestedLabAction {
        id: "delete",
        action: SimulatedWriteOrFault::Delete { file: file() },
    });
    actions
}

/// Returns the offset at which a flipped bit damages the payload of the record at `location`.
fn bit_flip_offset(location: &Location, fields: Option<&FieldTree>, file_size: u64) -> u64 {
    // If the payload's position is unknown, flip a bit in the middle of the record, which is
    // normally inside the payload.
    let record_middle = location
        .offset
        .saturating_add(location.length / 2)
        .min(file_size.saturating_sub(1));
    fields.and_then(payload_midpoint).unwrap_or(record_middle)
}

/// Returns the faults that damage the bytes at a location, each with the ID of its button.
fn damaging_actions(location: &Location, flip_at: u64) -> [SuggestedLabAction; 5] {
    const MIN_GARBAGE_BYTES: u64 = 16;
    let file = || location.file.clone();
    let at = location.offset;
    let flip_bit = SimulatedWriteOrFault::Flip {
        file: file(),
        at: flip_at,
        bit: 0,
    };
    let zero_rest = SimulatedWriteOrFault::Zero {
        file: file(),
        at: at.saturating_add(location.length / 2),
        length: None,
    };
    let zero_page = SimulatedWriteOrFault::Zero {
        file: file(),
        at: at.saturating_sub(at % PAGE),
        length: Some(PAGE),
    };
    let garbage = SimulatedWriteOrFault::Garbage {
        file: file(),
        at,
        length: location.length.clamp(MIN_GARBAGE_BYTES, PAGE),
        seed: seed_from_offset(at),
    };
    // Of a selected record the first half remains, and of a single byte nothing.
    let zero_rest_id = if location.length > 1 {
        "half"
    } else {
        "unwritten"
    };
    [
        ("flip", flip_bit),
        (zero_rest_id, zero_rest),
        ("cut", SimulatedWriteOrFault::Cut { file: file(), at }),
        ("zero", zero_page),
        ("garbage", garbage),
    ]
    .map(|(id, action)| SuggestedLabAction { id, action })
}

/// Derives a random seed from an offset, so that different locations get different garbage.
fn seed_from_offset(at: u64) -> u32 {
    u32::try_from(at % 1000).unwrap_or(0)
}

/// Returns the simulated power failures that can lose writes from `place` onwards.
/// There are none if the log and the queues were flushed to disk.
pub fn power_loss_actions(place: &Location, at_risk: PowerLossRisk) -> Vec<SuggestedLabAction> {
    let PowerLossRisk { log, queues } = at_risk;
    let seed = seed_from_offset(place.offset);
    let kept = [
        ("power-nothing", SurvivingPages::Nothing, log),
        ("power-some", SurvivingPages::Some { seed }, log),
        ("power-log", SurvivingPages::Log, queues),
        ("power-queues", SurvivingPages::Queues, log && queues),
    ];
    let may_be = kept.into_iter().filter(|(_, _, may_be)| *may_be);
    may_be
        .map(|(id, kept, _)| SuggestedLabAction {
            id,
            action: SimulatedWriteOrFault::PowerLoss {
                file: place.file.clone(),
                at: place.offset,
                kept,
            },
        })
        .collect()
}

/// Returns the offset of the middle of a record's payload, which the checksum covers.
fn payload_midpoint(fields: &FieldTree) -> Option<u64> {
    let is_payload = |row: &&FieldRow| {
        matches!(
            row.name.as_str(),
            field_names::BODY | field_names::RECORDS | field_names::VALUE
        )
    };
    let row = fields.rows.iter().find(is_payload)?;
    (row.len > 0).then(|| row.start.saturating_add(row.len / 2))
}

/// Returns the action that creates or deletes the shutdown marker file, such as `abort`. Returns
/// `None` if the broker has no such file.
pub fn toggle_shutdown_marker_action(outcome: &Outcome) -> Option<SuggestedLabAction> {
    let file = StorePath::new(outcome.broker.stop_file.as_ref()?);
    let mut files = outcome.files.iter();
    let is_there = files.any(|listed| listed.path == file && listed.before.is_some());
    Some(if is_there {
        SuggestedLabAction {
            id: "stop-file-away",
            action: SimulatedWriteOrFault::Delete { file },
        }
    } else {
        SuggestedLabAction {
            id: "stop-file",
            action: SimulatedWriteOrFault::Create { file },
        }
    })
}

/// Returns the name and the current value of each field that the user can overwrite.
pub fn editable_fields(fields: &FieldTree) -> Vec<(String, String)> {
    let typed = |row: &FieldRow| match &row.value {
        Value::Int(number) | Value::Time(number) if matches!(row.len, 1 | 2 | 4 | 8) => {
            Some(number.to_string())
        }
        Value::Hex(bits) => Some(format!("{bits:08x}")),
        Value::Differs { stored, .. } => Some(format!("{stored:08x}")),
        Value::Text(text) if row.name.starts_with("line ") => Some(text.clone()),
        _ => None,
    };
    let rows = fields.rows.iter();
    rows.filter_map(|row| Some((row.name.clone(), typed(row)?)))
        .collect()
}
