//! Turns the controls of a figure into lab actions, and applies them to the essay's empty store.

use super::workload;
use crate::analysis::Analysis;
use crate::input;
use crate::lab::{SimulationError, faults};
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::decode::Value;
use storescope_bytes::decode::num::{long_len, pos_of, u64_of, usize_of};
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::Location;
use storescope_model::broker::{BrokerModel, BrowseContext, RecoveryOptions};
use storescope_model::contents::filter::Filter;
use storescope_model::contents::rows::{MessageRow, RecoveredLogState, RowContent, ScanPosition};
use storescope_model::edit;
use storescope_model::lab_action::{SimulatedWriteOrFault as Action, SurvivingPages};
use storescope_view::course::control::{Control, LETTERS, NEVER_INDEXED, SECONDS_PER_MESSAGE};
use storescope_view::course::essay::Essay;
use storescope_view::course::figure::{LogFile, Message, MessageBytes, Stream};
use storescope_view::course::scene::Scene;

/// This bit turns the digit 1 into a 9.
const FLIPPED_BIT: u8 = 3;
const MINUTE_MS: i64 = 60_000;

/// The store of a figure.
pub(super) struct Stage {
    /// The files that the broker starts on.
    pub store: Store,
    /// The files before the faults.
    pub written: Store,
    pub options: RecoveryOptions,
    pub records: Vec<Record>,
    pub files: Vec<LogFile>,
    /// The messages of Kafka's second partition, which no fault touches.
    pub other_partition: Vec<Message>,
}

/// A message with its place in the files.
pub(super) struct Record {
    pub message: Message,
    pub place: Location,
    /// The bytes of its batch, in the same file.
    pub batch_bytes: Range<u64>,
    /// The file position of its body.
    body: u64,
    pub time_ms: i64,
    pub is_on_disk: bool,
}

impl Stage {
    pub fn new(scene: &Scene) -> Result<Self, SimulationError> {
        let essay = scene.section.essay;
        let mut empty = Store::new(&essay.sample());
        for (path, bytes) in essay.empty_store() {
            empty.insert(StorePath::new(path), Rc::new(bytes));
        }
        let options = workload::options(scene, &empty);
        let empty = edit::apply(&empty, &options.edits)?;
        let written = faults::apply_actions(&empty, &options, &options.actions)?.store;
        let (records, other): (Vec<_>, Vec<_>) = list_records(&written, &options)?
            .into_iter()
            .partition(|record| essay == Essay::RocketMq || record.message.stream == Stream::Pay);
        let mut stage = Self {
            store: written.clone(),
            files: list_files(essay, &records),
            written,
            options,
            records,
            other_partition: other.into_iter().map(|record| record.message).collect(),
        };
        stage.apply(stage.faults(scene)?)?;
        Ok(stage)
    }

    /// Damages the store, and notes what has become of each message.
    pub fn apply(&mut self, faults: Vec<Action>) -> Result<(), SimulationError> {
        self.store = faults::apply_actions(&self.store, &self.options, &faults)?.store;
        self.options.actions.extend(faults);
        for record in &mut self.records {
            let body = body_in(&self.store, record)?;
            record.is_on_disk = body.is_some();
            record.message.altered = body.filter(|body| *body != record.message.body);
        }
        Ok(())
    }

    pub fn analysis(&self) -> Result<Analysis, SimulationError> {
        let analysis = Analysis::from_files(self.store.clone(), &self.options, &mut drop)?;
        Ok(analysis.with_unedited_store(self.written.clone()))
    }

    /// Yields the messages of the figure's log.
    pub fn messages(&self) -> impl Iterator<Item = &Message> {
        self.records.iter().map(|record| &record.message)
    }

    /// Returns the message whose index a control has.
    pub fn record(&self, scene: &Scene, control: Control) -> Option<&Record> {
        self.records.get(usize_of(scene.value(control).into()))
    }

    pub fn model(&self) -> &'static dyn BrokerModel {
        input::model_for(&self.written, &self.options)
    }

    fn faults(&self, scene: &Scene) -> Result<Vec<Action>, ReadError> {
        let mut faults = match scene.section.essay {
            Essay::RocketMq => self.rocketmq_faults(scene),
            Essay::Kafka => self.kafka_faults(scene)?,
        };
        let letter = scene.value(Control::Letter).checked_sub(1);
        if let Some((record, letter)) = self.record(scene, Control::Message).zip(letter) {
            faults.push(Action::Flip {
                file: record.place.file.clone(),
                at: record.body.saturating_add(letter.into()),
                bit: FLIPPED_BIT,
            });
        }
        faults.extend(self.discard_end_of_log(scene));
        Ok(faults)
    }

    fn rocketmq_faults(&self, scene: &Scene) -> Vec<Action> {
        const ENTRY_BYTES: u64 = 20;
        let Some(first) = self.records.first() else {
            return Vec::new();
        };
        let minute = first.time_ms.saturating_sub(first.time_ms % MINUTE_MS);
        let times = [
            (Control::LogTime, "physicMsgTimestamp"),
            (Control::QueueTime, "logicsMsgTimestamp"),
            (Control::IndexTime, "indexMsgTimestamp"),
        ];
        let mut faults = Vec::from_iter(times.map(|(control, field)| {
            let second = match scene.section.controls.contains(&Control::Flushed) {
                true => (scene.value(Control::Flushed)).saturating_mul(SECONDS_PER_MESSAGE),
                false => scene.value(control),
            };
            let time = match control {
                Control::IndexTime if second == NEVER_INDEXED => 0,
                _ => minute.saturating_add(i64::from(second).saturating_mul(1000)),
            };
            Action::Set {
                file: StorePath::new("checkpoint"),
                at: 0,
                field: field.to_owned(),
                value: time.to_string(),
            }
        }));
        faults.extend(
            (self.record(scene, Control::Flushed)).map(|record| Action::PowerLoss {
                file: record.place.file.clone(),
                at: record.place.offset,
                kept: SurvivingPages::Nothing,
            }),
        );
        for stream in Stream::ALL {
            let mut unqueued = self
                .messages()
                .skip(usize_of(scene.value(Control::Queued).into()));
            let first = unqueued.find(|message| message.stream == stream);
            faults.extend(first.map(|message| Action::Zero {
                file: StorePath::new(&format!("consumequeue/{}/0/{:020}", stream.topic(), 0)),
                at: pos_of(message.entry).saturating_mul(ENTRY_BYTES),
                length: None,
            }));
        }
        if scene.is_on(Control::WithoutQueues) {
            let folders = ["consumequeue", "index"].map(StorePath::new);
            faults.extend(folders.map(|file| Action::Delete { file }));
        }
        faults
    }

    fn kafka_faults(&self, scene: &Scene) -> Result<Vec<Action>, ReadError> {
        let mut faults = Vec::new();
        let checkpoints = [
            (Control::RecoveryPoint, "recovery-point-offset-checkpoint"),
            (Control::Watermark, "replication-offset-checkpoint"),
        ];
        for (control, name) in checkpoints {
            let file = StorePath::new(name);
            let place = Location::before(&file, 0, 0);
            let lines = (self.model()).decode_fields_at(&self.written, &self.options, &place)?;
            let mut lines = lines.rows.into_iter();
            let is_own = |value: &Value| matches!(value, Value::Text(it) if it.starts_with("pay "));
            let offset = i64::from(scene.value(control)).min(long_len(self.records.len()));
            faults.extend(lines.find(|it| is_own(&it.value)).map(|line| Action::Set {
                file,
                at: 0,
                field: line.name,
                value: format!("pay 0 {offset}"),
            }));
        }
        if scene.is_on(Control::Crash) {
            let file = StorePath::new(".kafka_cleanshutdown");
            faults.push(Action::Delete { file });
        }
        Ok(faults)
    }

    /// Returns the faults that remove the messages which did not reach the disk.
    fn discard_end_of_log(&self, scene: &Scene) -> Vec<Action> {
        let on_disk = usize_of(scene.value(Control::OnDisk).into());
        let affected = self.files.iter().filter(|it| it.messages.end > on_disk);
        let discard = |log_file: &LogFile| {
            let index = log_file.messages.start.max(on_disk);
            let record = self.records.get(index)?;
            let at = match record.message.batch.start == index {
                true => record.batch_bytes.start,
                false => record.place.offset,
            };
            let file = record.place.file.clone();
            Some(match scene.section.essay {
                _ if at == 0 && index > 0 => Action::Delete { file },
                // A commit log file has its full size from the beginning.
                Essay::RocketMq => Action::Zero {
                    file,
                    at,
                    length: None,
                },
                Essay::Kafka => Action::Cut { file, at },
            })
        };
        affected.filter_map(discard).collect()
    }

    /// Reads the selected message from the damaged store.
    pub fn selected_bytes(&self, scene: &Scene) -> Result<Option<MessageBytes>, ReadError> {
        let Some(record) = self.record(scene, Control::Message) else {
            return Ok(None);
        };
        let Range { start, end } = record.batch_bytes;
        let place = Location::before(&record.place.file, start, 0);
        let fields = (self.model()).decode_fields_at(&self.store, &self.options, &place)?;
        let is_checksum = |name: &str| name.to_ascii_lowercase().ends_with("crc");
        let field = fields.rows.iter().find(|field| is_checksum(&field.name));
        let checksums = field.and_then(|field| match field.value {
            Value::Hex(stored) => Some((stored, stored)),
            Value::Differs { stored, computed } => Some((stored, computed)),
            _ => None,
        });
        let body = body_in(&self.store, record)?;
        Ok(body
            .zip(checksums)
            .map(|(body, (stored, computed))| MessageBytes {
                size: end.saturating_sub(start),
                stored_checksum: stored,
                computed_checksum: computed,
                body,
            }))
    }
}

/// Returns the second of a time. All times of a figure are within one minute.
pub(super) fn second_of(time_ms: i64) -> i64 {
    time_ms % MINUTE_MS / 1000
}

fn list_records(store: &Store, options: &RecoveryOptions) -> Result<Vec<Record>, ReadError> {
    let model = input::model_for(store, options);
    let known = RecoveredLogState::default();
    let mut rows: Vec<MessageRow> = Vec::new();
    model.search_messages(
        BrowseContext::of(store, options, &known),
        &Filter::default(),
        ScanPosition::default(),
        u64::MAX,
        &mut |_, _, row| {
            rows.push(row.clone());
            true
        },
    )?;
    rows.retain(|row| stream_of(row).is_some());
    let mut records = Vec::new();
    for ((count, row), stream) in (1..).zip(&rows).zip(rows.iter().filter_map(stream_of)) {
        let (number, offset, entry, time_ms, size) = match &row.what {
            RowContent::Message(it) => (
                count,
                it.log_offset,
                it.queue_offset,
                it.store_ms,
                row.place.length,
            ),
            RowContent::Record(it) => (it.offset, it.offset, it.offset, 0, it.batch.size),
            RowContent::End(_) => continue,
        };
        let mut parts = model.message_details(store, options, &row.place)?.parts;
        let body = parts.pop().and_then(|part| part.bytes);
        let batch = indexes_of(&rows, |other| {
            (&other.place.file, other.begins()) == (&row.place.file, row.begins())
        });
        records.push(Record {
            message: Message {
                number,
                offset,
                batch,
                stream,
                entry,
                body: String::from_utf8_lossy(body.as_deref().unwrap_or_default()).into_owned(),
                altered: None,
            },
            place: row.place.clone(),
            batch_bytes: row.begins()..row.begins().saturating_add(size),
            body: position_of(body.as_deref(), store, &row.place)?,
            time_ms,
            is_on_disk: true,
        });
    }
    Ok(records)
}

fn stream_of(row: &MessageRow) -> Option<Stream> {
    Stream::ALL.into_iter().find(|stream| match &row.what {
        RowContent::Message(message) => message.topic == stream.topic(),
        RowContent::Record(record) => record.topic == stream.topic(),
        RowContent::End(_) => false,
    })
}

/// Returns the file position of a record's body.
fn position_of(body: Option<&[u8]>, store: &Store, record: &Location) -> Result<u64, ReadError> {
    let mut stored = vec![0; usize_of(record.length)];
    if let Some(file) = store.get(&record.file) {
        file.read_exact_at(record.offset, &mut stored)?;
    }
    let within = body.and_then(|body| memchr::memmem::find(&stored, body));
    let missing =
        || ReadError::of_file(record.file.as_str(), "a message of the figure has no body");
    let within = within.ok_or_else(missing)?;
    Ok(record.offset.saturating_add(u64_of(within)))
}

fn list_files(essay: Essay, records: &[Record]) -> Vec<LogFile> {
    let firsts = records.chunk_by(|a, b| a.place.file == b.place.file);
    let file = |(count, first): (i64, &Record)| LogFile {
        number: match essay {
            Essay::RocketMq => count,
            Essay::Kafka => first.message.offset,
        },
        first_time: second_of(first.time_ms),
        messages: indexes_of(records, |it| it.place.file == first.place.file),
    };
    (1..)
        .zip(firsts.filter_map(<[_]>::first))
        .map(file)
        .collect()
}

/// Returns the indexes of the matching items, which must be adjacent.
fn indexes_of<T>(items: &[T], matches: impl Fn(&T) -> bool) -> Range<usize> {
    let start = items.iter().position(&matches).unwrap_or(0);
    start..start.saturating_add(items.iter().filter(|it| matches(it)).count())
}

/// Returns the body of a message, or `None` if the store does not have it.
fn body_in(store: &Store, record: &Record) -> Result<Option<String>, ReadError> {
    let end = record.body.saturating_add(LETTERS.into());
    let Some(file) = store.get(&record.place.file).filter(|it| it.size() >= end) else {
        return Ok(None);
    };
    let mut body = vec![0; usize_of(LETTERS.into())];
    file.read_exact_at(record.body, &mut body)?;
    Ok(body
        .iter()
        .any(|byte| *byte != 0)
        .then(|| String::from_utf8_lossy(&body).into_owned()))
}
