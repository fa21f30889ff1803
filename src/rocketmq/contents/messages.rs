//! Reads the messages of a store for the dump, the message table and the message panel. Like the
//! broker's own decoder, the dump stops reading a file at the first record that does not decode.
//! The table continues at the next message, and has a row for the damaged range.
//!
//! Whether recovery keeps a message comes from the recovery outcome.

use super::inspect;
use crate::broker::{BrowseContext, RecoveryOptions};
use crate::contents::filter::Filter;
use crate::contents::rows::{
    Explanation, LogScanProgress, Message, MessageDetails, MessageRow, PayloadPart,
    RecoveredLogState, RowContent, ScanPosition, TargetMessage,
};
use crate::decode::crc::rocketmq_crc32;
use crate::decode::num::{long_of, pos_of, u64_of, usize_of};
use crate::decode::{Cursor, FieldTree, Value, java};
use crate::facts;
use crate::recovery::versions::release::ActiveRules;
use crate::recovery::{Fact, Location};
use crate::rocketmq::format::message::{
    self, Frame, Host, RecordHeaderAndBody, TopicAndProperties,
};
use crate::rocketmq::format::{body, dledger, layout};
use crate::rocketmq::options::Settings;
use crate::rocketmq::release::Release;
use crate::rocketmq::rules;
use crate::rocketmq::startup::record::check_message::{
    RecordCheckOptions, RecordCheckResult, check_message,
};
use crate::rocketmq::startup::record::reject::RejectReason;
use crate::rocketmq::startup::record::summary::integrity_options;
use crate::store::find::{self, end_of_data};
use crate::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};
use serde_json::{Map, Value as Json, json};
use std::borrow::Cow;
use std::ops::ControlFlow;
use std::rc::Rc;

/// One item that the scan of a file yields.
enum DumpItem<'w> {
    Message(DecodedMessage<'w>),
    /// The scan of a file has ended. The fields are the reason, named as in the dumps of real
    /// brokers, and the header values found there.
    End(&'static str, Vec<(&'static str, i64)>),
}

/// A message that was decoded successfully.
struct DecodedMessage<'w> {
    bytes: &'w [u8],
    frame: Frame,
    head: RecordHeaderAndBody<'w>,
    tail: TopicAndProperties<'w>,
    /// The number of bytes that the fields take. It is less than the size in the frame if one of
    /// the two is damaged.
    fields_size: u64,
}

/// Returns true if the requested release supports IPv6 hosts, as all do since 4.6. Returns true if
/// no release was requested.
fn supports_ipv6_hosts(options: &RecoveryOptions) -> bool {
    let release = options.release.as_deref().map(Release::parse);
    release.is_none_or(|release| {
        release.is_ok_and(|release| ActiveRules::of(release.known).has(&rules::CHECK_V6_HOSTS))
    })
}

/// Returns the commit log files in listing order.
fn log_files(store: &Store) -> Vec<(StorePath, Rc<dyn ReadAt>)> {
    let dir = layout::log_dir(store);
    let entries = store.list(&dir).unwrap_or_default();
    let paths = entries.iter().map(|entry| dir.join(&entry.name));
    paths
        .filter_map(|path| {
            let file = store.get(&path)?.clone();
            Some((path, file))
        })
        .collect()
}

/// Scans a file from the record at `from`. Returns the position at which to resume if `visit` stops
/// the scan, and `None` at the end.
fn scan_file(
    file: &dyn ReadAt,
    from: u64,
    block: usize,
    v6_hosts: bool,
    mut visit: impl FnMut(u64, DumpItem<'_>) -> ControlFlow<()>,
) -> Result<Option<u64>, ReadError> {
    let mut window = ReadWindow::with_block(file, block);
    let size = file.size();
    let mut at = from;
    loop {
        let left = size.saturating_sub(at);
        let head = window.bytes_at(at, dledger::HEADER)?;
        let end = match message::parse_size_and_magic(&mut Cursor::new(head, left), &mut ()) {
            Err(_) => DumpItem::End("endOfFile", Vec::new()),
            Ok(frame) => match scan_end_for_invalid_frame(frame, left) {
                Some(_) if dledger::parse_valid_entry_header(head).is_some() => {
                    at = at.saturating_add(dledger::BODY_AT);
                    continue;
                }
                Some(_) if dledger::is_filler(head, left) => {
                    DumpItem::End("blank", vec![("totalSize", long_of(left))])
                }
                Some(end) => end,
                None => {
                    let total = pos_of(i64::from(frame.total_size));
                    let bytes = window.bytes_at(at, usize_of(total))?;
                    match decode(bytes, frame, v6_hosts) {
                        Some(decoded) => {
                            let next = at.saturating_add(total);
                            if visit(at, DumpItem::Message(decoded)).is_break() {
                                return Ok(Some(next));
                            }
                            at = next;
                            continue;
                        }
                        None => DumpItem::End("undecodable", size_and_magic_fields(frame)),
                    }
                }
            },
        };
        // The scan of this file ends here, so the visitor's result is ignored.
        let _ = visit(at, end);
        return Ok(None);
    }
}

fn size_and_magic_fields(frame: Frame) -> Vec<(&'static str, i64)> {
    vec![
        ("totalSize", i64::from(frame.total_size)),
        ("magic", i64::from(frame.magic)),
    ]
}

/// Returns the item that ends the scan if `frame` cannot begin a message.
fn scan_end_for_invalid_frame(frame: Frame, left: u64) -> Option<DumpItem<'static>> {
    let total = i64::from(frame.total_size);
    if frame.magic == message::BLANK_MAGIC {
        return Some(DumpItem::End("blank", vec![("totalSize", total)]));
    }
    let why = if !message::MessageVersion::is_message(frame.magic) {
        if total == 0 && frame.magic == 0 {
            "zero"
        } else {
            "badMagic"
        }
    } else if total <= 0 || pos_of(total) > left {
        "badTotalSize"
    } else {
        return None;
    };
    Some(DumpItem::End(why, size_and_magic_fields(frame)))
}

/// Decodes a message like `MessageDecoder.decode`. Returns `None` if a field extends past the
/// record or a port is invalid.
fn decode(bytes: &[u8], frame: Frame, v6_hosts: bool) -> Option<DecodedMessage<'_>> {
    let total = pos_of(i64::from(frame.total_size));
    let bytes = bytes.get(..usize_of(total)).unwrap_or(bytes);
    let mut cursor = Cursor::new(bytes, total);
    let version = message::MessageVersion::from_magic(frame.magic)?;
    message::parse_size_and_magic(&mut cursor, &mut ()).ok()?;
    let head = message::parse_head_for_release(&mut cursor, None, true, v6_hosts, &mut ()).ok()?;
    let tail = message::parse_topic_and_properties(&mut cursor, version, None, &mut ()).ok()?;
    let is_port = |host: Host<'_>| (0..=65_535).contains(&host.port());
    (is_port(head.born_host) && is_port(head.store_host)).then_some(DecodedMessage {
        bytes,
        frame,
        head,
        tail,
        fields_size: u64_of(cursor.pos()),
    })
}

impl<'w> DecodedMessage<'w> {
    /// Returns the value of the last property with this name.
    fn property(&self, name: &str) -> Option<Cow<'w, str>> {
        message::properties(self.tail.properties)
            .filter(|(found, _)| *found == name.as_bytes())
            .last()
            .map(|(_, value)| message::decode_text(value))
    }
}

/// Passes every message of the commit log to `line` as a JSON object, decoded as the broker's own
/// decoder does. Each file ends at the first record that does not decode, with an object that gives
/// the reason.
pub fn dump(
    store: &Store,
    options: &RecoveryOptions,
    mut line: impl FnMut(Json),
) -> Result<(), ReadError> {
    let v6_hosts = supports_ipv6_hosts(options);
    for (path, file) in log_files(store) {
        let name = path.name();
        scan_file(
            &*file,
            0,
            file.preferred_read_size(),
            v6_hosts,
            |at, item| {
                line(match item {
                    DumpItem::Message(decoded) => message_json(&decoded, name, at),
                    DumpItem::End(why, more) => end_of_file_json(why, &more, name, at),
                });
                ControlFlow::Continue(())
            },
        )
        .map_err(|error| error.in_file(path.as_str()))?;
    }
    Ok(())
}

/// Visits every message of the commit log with its physical offset and its bytes. Files whose name
/// is not an offset are skipped.
pub fn for_each_message(
    store: &Store,
    options: &RecoveryOptions,
    visit: &mut dyn FnMut(i64, &[u8]),
) -> Result<(), ReadError> {
    let v6_hosts = supports_ipv6_hosts(options);
    for (path, file) in log_files(store) {
        let Some(start) = java::parse_long(path.name()) else {
            continue;
        };
        scan_file(
            &*file,
            0,
            file.preferred_read_size(),
            v6_hosts,
            |at, item| {
                if let DumpItem::Message(decoded) = item {
                    visit(start.saturating_add(long_of(at)), decoded.bytes);
                }
                ControlFlow::Continue(())
            },
        )
        .map_err(|error| error.in_file(path.as_str()))?;
    }
    Ok(())
}

fn end_of_file_json(why: &str, more: &[(&str, i64)], name: &str, at: u64) -> Json {
    let mut object = Map::new();
    object.insert("file".into(), json!(name));
    object.insert("pos".into(), json!(at));
    object.insert("end".into(), json!(why));
    for (key, value) in more {
        object.insert((*key).into(), json!(value));
    }
    Json::Object(object)
}

/// Returns every field of the message at the position `at` of the file `name`, for a dump.
fn message_json(decoded: &DecodedMessage<'_>, name: &str, at: u64) -> Json {
    let DecodedMessage {
        frame, head, tail, ..
    } = decoded;
    let host = |host: Host<'_>| format!("{}|{}", host.address(), host.port());
    let properties = (tail.properties_len > 0).then(|| {
        message::properties(tail.properties)
            .map(|(name, value)| (message::decode_text(name), message::decode_text(value)))
            .collect::<std::collections::BTreeMap<_, _>>()
    });
    json!({
        "file": name,
        "pos": at,
        "totalSize": frame.total_size,
        "magic": frame.magic,
        "bodyCrc": head.body_crc,
        "queueId": head.queue_id,
        "flag": head.flag,
        "queueOffset": head.queue_offset,
        "physicalOffset": head.physical_offset,
        "sysFlag": head.sys_flag,
        "bornTimestamp": head.born_timestamp,
        "bornHost": host(head.born_host),
        "storeTimestamp": head.store_timestamp,
        "storeHost": host(head.store_host),
        "reconsumeTimes": head.reconsume_times,
        "preparedTransactionOffset": head.prepared_transaction_offset,
        "bodyLength": head.body.len(),
        "bodyCrcComputed": rocketmq_crc32(head.body),
        "topic": message::decode_text(tail.topic),
        "properties": properties,
        "msgId": message_id(head.store_host, head.physical_offset),
    })
}

/// Returns the message id, which is the store host and the physical offset in hex
/// (`createMessageId`).
fn message_id(host: Host<'_>, physical_offset: i64) -> String {
    let bytes = host.0.iter().copied().chain(physical_offset.to_be_bytes());
    bytes.map(|byte| format!("{byte:02X}")).collect()
}

/// Searches the log from the position `from` for messages that match `filter`. The search stops
/// after about `budget` bytes, or when `hit` returns false. `hit` receives each match's position,
/// the number of log bytes before it, and its table row.
pub fn search(
    BrowseContext {
        store,
        asked: options,
        known: recovered,
    }: BrowseContext<'_>,
    filter: &Filter,
    from: ScanPosition,
    budget: u64,
    hit: &mut dyn FnMut(ScanPosition, u64, &MessageRow) -> bool,
) -> Result<LogScanProgress, ReadError> {
    let (files, v6_hosts) = (log_files(store), supports_ipv6_hosts(options));
    let sizes = files.iter().map(|(_, file)| file.size());
    let of = sizes.clone().fold(0u64, u64::saturating_add);
    let mut before = sizes.take(from.file).fold(0u64, u64::saturating_add);
    let mut left = budget;
    let search_block = (budget == u64::MAX).then_some(256 << 10);
    for (number, (path, file)) in files.iter().enumerate().skip(from.file) {
        let log_file = LogFile {
            path,
            file: &**file,
            base: java::parse_long(path.name()),
            block: search_block.unwrap_or_else(|| file.preferred_read_size()),
            v6_hosts,
        };
        let Some(wanted) = filter.positions_in_file(log_file.base, file.size()) else {
            before = before.saturating_add(file.size());
            continue;
        };
        let (mut enough, mut is_past) = (false, false);
        let visit = |row: &MessageRow, decoded: Option<&DecodedMessage<'_>>| {
            let at = row.place.offset;
            let here = ScanPosition {
                file: number,
                pos: at,
            };
            if filter.matches_row(row, |name| decoded?.property(name)) {
                enough = !hit(here, before.saturating_add(at), row);
            }
            left = left.saturating_sub(row.place.length);
            is_past = at.saturating_add(row.place.length) > *wanted.end();
            if enough || is_past || left == 0 {
                ControlFlow::Break(())
            } else {
                ControlFlow::Continue(())
            }
        };
        let start = match number == from.file && from.pos > 0 {
            true => Ok(from.pos),
            false => log_file.scan_start(*wanted.start(), recovered),
        };
        let next = start
            .and_then(|start| log_file.visit_rows(start, recovered, visit))
            .map_err(|error| error.in_file(path.as_str()))?
            .filter(|_| !is_past);
        if let Some(pos) = next {
            return Ok(LogScanProgress {
                next: Some(ScanPosition { file: number, pos }),
                bytes: before.saturating_add(pos),
                of,
            });
        }
        before = before.saturating_add(file.size());
        if enough {
            break;
        }
    }
    Ok(LogScanProgress {
        next: None,
        bytes: before,
        of,
    })
}

/// A commit log file, as the message table reads it.
struct LogFile<'f> {
    path: &'f StorePath,
    file: &'f dyn ReadAt,
    /// The log offset in the file's name.
    base: Option<i64>,
    block: usize,
    v6_hosts: bool,
}

impl LogFile<'_> {
    /// Returns a position from which a scan reaches the row that contains the position `first`.
    fn scan_start(&self, first: u64, recovered: &RecoveredLogState) -> Result<u64, ReadError> {
        let Some(base) = self
            .base
            .filter(|_| first > 0 && recovered.reads_past_damage)
        else {
            return Ok(0);
        };
        let first = first.min(end_of_data(self.file, 0)?);
        Ok(inspect::nearest_message_start(self.file, base, first)?.unwrap_or(0))
    }

    /// Returns the position of the first message in `from..end` that stores its real offset, which
    /// is how the export finds it too.
    fn next_message(&self, from: u64, end: u64) -> Result<Option<u64>, ReadError> {
        let Some(base) = self.base else {
            return Ok(None);
        };
        let next = message::find_next_record(&mut ReadWindow::growing(self.file), from, end, base)?;
        Ok((next < end).then_some(next))
    }

    /// Visits the rows from position `from` on. Returns the position at which to resume if `visit`
    /// stops the scan, and `None` at the end.
    fn visit_rows(
        &self,
        mut from: u64,
        recovered: &RecoveredLogState,
        mut visit: impl FnMut(&MessageRow, Option<&DecodedMessage<'_>>) -> ControlFlow<()>,
    ) -> Result<Option<u64>, ReadError> {
        let continues = recovered.reads_past_damage;
        loop {
            let (mut end, mut inner, mut flow) = (None, Ok(None), ControlFlow::Continue(()));
            let next = scan_file(self.file, from, self.block, self.v6_hosts, |at, item| {
                let mut row = message_row(self.path, self.base, at, &item, recovered);
                let DumpItem::Message(decoded) = &item else {
                    end = Some(row);
                    return ControlFlow::Break(());
                };
                // A size field that is too large would hide the messages that follow.
                if continues && decoded.fields_size < row.place.length {
                    inner = self
                        .next_message(at.saturating_add(1), at.saturating_add(row.place.length));
                }
                if let Ok(Some(inner)) = inner {
                    row.place.length = inner.saturating_sub(at);
                }
                flow = visit(&row, Some(decoded));
                match inner {
                    Ok(None) => flow,
                    _ => ControlFlow::Break(()),
                }
            })?;
            from = match (inner?, end) {
                (Some(inner), _) => inner,
                (None, None) => return Ok(next),
                (None, Some(mut row)) => {
                    let next = match continues {
                        true => self.extend_to_next_message(&mut row)?,
                        false => None,
                    };
                    flow = visit(&row, None);
                    let Some(next) = next else {
                        return Ok(None);
                    };
                    next
                }
            };
            if flow.is_break() {
                return Ok(Some(from));
            }
        }
    }

    /// If a message follows the row at which the decoder stopped, turns that row into the damaged
    /// range before the message, and returns the message's position.
    fn extend_to_next_message(&self, row: &mut MessageRow) -> Result<Option<u64>, ReadError> {
        if matches!(&row.what, RowContent::End(why) if why == "blank") {
            return Ok(None);
        }
        let at = row.place.offset;
        let data_end = end_of_data(self.file, at)?;
        let Some(next) = self.next_message(at.saturating_add(1), data_end)? else {
            return Ok(None);
        };
        // The zeros usually end inside a message, whose remainder is then part of the range.
        let mut window = ReadWindow::growing(self.file);
        let nonzero = find::search(&mut window, at, next, 1, |bytes| {
            bytes.iter().position(|byte| *byte != 0)
        })?;
        let why = match nonzero.map(|nonzero| nonzero.saturating_sub(at)) {
            None => "zeroed",
            Some(8..) => "zeroed-front",
            Some(_) => "damaged",
        };
        row.place.length = next.saturating_sub(at);
        row.what = RowContent::End(why.to_owned());
        row.wrong = vec![Explanation::new("gap", facts! {})];
        Ok(Some(next))
    }
}

/// Returns the row for the message or end marker at the position `at`. `base` is the log offset
/// of the file, if its name gives one.
fn message_row(
    path: &StorePath,
    base: Option<i64>,
    at: u64,
    item: &DumpItem<'_>,
    recovered: &RecoveredLogState,
) -> MessageRow {
    let log_offset = base.map(|base| base.saturating_add(long_of(at)));
    match item {
        DumpItem::Message(decoded) => MessageRow {
            place: Location::before(path, at, pos_of(i64::from(decoded.frame.total_size))),
            log_offset,
            fate: recovered.fate(log_offset),
            what: RowContent::Message(Box::new(message_of(decoded))),
            wrong: message_defects(decoded, log_offset, recovered),
        },
        DumpItem::End(why, _) => MessageRow {
            place: Location::before(path, at, 8),
            log_offset,
            fate: recovered.fate(log_offset),
            what: RowContent::End((*why).to_owned()),
            wrong: Vec::new(),
        },
    }
}

fn message_of(decoded: &DecodedMessage<'_>) -> Message {
    let text = |name: &str| decoded.property(name).map(Cow::into_owned);
    let head = &decoded.head;
    Message {
        topic: message::decode_text(decoded.tail.topic).into_owned(),
        queue: head.queue_id,
        queue_offset: head.queue_offset,
        log_offset: head.physical_offset,
        born_ms: head.born_timestamp,
        store_ms: head.store_timestamp,
        tag: text("TAGS"),
        keys: text("KEYS"),
        unique_key: text("UNIQ_KEY"),
        body_bytes: u64_of(head.body.len()),
    }
}

/// Returns the defects of a message: a failure of the broker's own check, and a stored offset that
/// is not the real one.
fn message_defects(
    decoded: &DecodedMessage<'_>,
    log_offset: Option<i64>,
    recovered: &RecoveredLogState,
) -> Vec<Explanation> {
    let check = RecordCheckOptions {
        crc: recovered.sums,
        ..integrity_options()
    };
    let mut found = Vec::new();
    if let Ok(RecordCheckResult::Bad(bad)) = check_message(&mut Cursor::whole(decoded.bytes), check)
    {
        found.push(match bad.reject {
            RejectReason::BodyCrc { stored, computed } => Explanation::new(
                "body-crc",
                facts! { stored = Fact::content(stored), computed = Fact::content(computed) },
            ),
            RejectReason::Lengths {
                total_size, sum, ..
            } => Explanation::new("lengths", facts! { total = total_size, sum = sum }),
            other => Explanation::new("check", facts! { rule = other.rule().id }),
        });
    }
    let own = decoded.head.physical_offset;
    if log_offset.is_some_and(|offset| offset != own) {
        found.push(Explanation::new(
            "misplaced",
            facts! { says = own, stands = log_offset.unwrap_or(-1) },
        ));
    }
    found
}

/// Reads messages by log offset. Like the broker, it computes the file name from the offset and the
/// configured file size.
pub(crate) struct MessageReader<'s> {
    pub(crate) store: &'s Store,
    dir: StorePath,
    file_size: i64,
    v6_hosts: bool,
    /// The file and block that were read last.
    window: Option<(StorePath, ReadWindow<'s>)>,
}

/// The result of reading at a log offset.
pub(crate) enum MessageLookup<'l> {
    NoFile,
    /// The file exists, but no message begins at the offset.
    NoMessage,
    Message(Box<LocatedMessage<'l>>),
}

/// A message that was read by log offset, with the fields that queue and index entries are checked
/// against.
pub(crate) struct LocatedMessage<'l> {
    pub target: TargetMessage,
    pub size: i32,
    pub queue_id: i32,
    pub queue_offset: i64,
    pub sys_flag: i32,
    topic: &'l [u8],
    properties: &'l [u8],
}

impl LocatedMessage<'_> {
    /// Returns the topic.
    pub fn topic(&self) -> Cow<'_, str> {
        message::decode_text(self.topic)
    }

    /// Returns the value of the last property with this name.
    pub fn property(&self, name: &[u8]) -> Option<Cow<'_, str>> {
        message::properties(self.properties)
            .filter(|(found, _)| *found == name)
            .last()
            .map(|(_, value)| message::decode_text(value))
    }

    /// Returns the unique key, followed by the message keys.
    pub fn keys(&self) -> Vec<String> {
        let unique = self.property(b"UNIQ_KEY").map(Cow::into_owned);
        let keys = self.property(b"KEYS").unwrap_or_default();
        let each = keys.split(' ').filter(|key| !key.is_empty());
        unique.into_iter().chain(each.map(str::to_owned)).collect()
    }
}

impl<'s> MessageReader<'s> {
    /// Creates a reader for the commit log of a store.
    pub fn new(store: &'s Store, settings: &Settings) -> Self {
        Self {
            store,
            dir: layout::log_dir(store),
            file_size: i64::from(settings.mapped_file_size_commit_log),
            v6_hosts: ActiveRules::of(settings.release).has(&rules::CHECK_V6_HOSTS),
            window: None,
        }
    }

    /// Returns the offset of the oldest file (`getMinOffset`).
    pub fn min_offset(&self) -> Option<i64> {
        let files = log_files(self.store);
        let (path, _) = files.first()?;
        java::parse_long(path.name())
    }

    /// Reads the message that begins at a log offset.
    pub fn read_at(
        &mut self,
        log_offset: i64,
        recovered: &RecoveredLogState,
    ) -> Result<MessageLookup<'_>, ReadError> {
        let start =
            log_offset.saturating_sub(crate::decode::num::java_rem(log_offset, self.file_size));
        let path = self.dir.join(&layout::file_name(start));
        let Some(file) = self.store.get(&path).filter(|_| log_offset >= 0) else {
            return Ok(MessageLookup::NoFile);
        };
        let pos = pos_of(log_offset.saturating_sub(start));
        let cached = self.window.take().filter(|(cached, _)| *cached == path);
        let (_, window) = self.window.insert(
            cached.unwrap_or_else(|| (path.clone(), ReadWindow::with_block(&**file, 256 << 10))),
        );
        let left = file.size().saturating_sub(pos);
        let error = |error: ReadError| error.in_file(path.as_str());
        let bytes = window.bytes_at(pos, 8).map_err(error)?;
        let frame = match message::parse_size_and_magic(&mut Cursor::new(bytes, left), &mut ()) {
            Ok(frame) if scan_end_for_invalid_frame(frame, left).is_none() => frame,
            _ => return Ok(MessageLookup::NoMessage),
        };
        let total = pos_of(i64::from(frame.total_size));
        let bytes = window.bytes_at(pos, usize_of(total)).map_err(error)?;
        let Some(decoded) = decode(bytes, frame, self.v6_hosts) else {
            return Ok(MessageLookup::NoMessage);
        };
        let (head, tail) = (decoded.head, decoded.tail);
        Ok(MessageLookup::Message(Box::new(LocatedMessage {
            target: TargetMessage {
                place: Location::before(&path, pos, total),
                log_offset,
                label: format!(
                    "{}/{} #{}",
                    message::decode_text(tail.topic),
                    head.queue_id,
                    head.queue_offset
                ),
                fate: recovered.fate(Some(log_offset)),
            },
            size: frame.total_size,
            queue_id: head.queue_id,
            queue_offset: head.queue_offset,
            sys_flag: head.sys_flag,
            topic: tail.topic,
            properties: tail.properties,
        })))
    }
}

/// Reads the fields, the properties and the body of the message at a location.
pub fn read_message_details(
    store: &Store,
    place: &Location,
    settings: &Settings,
) -> Result<MessageDetails, ReadError> {
    /// The maximum number of body bytes that are shown.
    const MAX_BODY_BYTES: u64 = 1 << 20;
    const MAX_COMPRESSED_BYTES: u64 = 64 << 20;
    let fields = inspect::fields(store, place, settings)?;
    let (mut open, mut sys_flag) = (MessageDetails::default(), 0);
    let Some(file) = store.get(&place.file) else {
        return Ok(MessageDetails { fields, ..open });
    };
    let read = |start: u64, len: u64| {
        let len = len.min(file.size().saturating_sub(start));
        let mut bytes = vec![0; usize_of(len)];
        file.read_exact_at(start, &mut bytes)
            .map_err(|error| error.in_file(place.file.as_str()))?;
        Ok::<_, ReadError>(bytes)
    };
    for row in &fields.rows {
        match row.name.as_str() {
            "body" => {
                open.parts = vec![PayloadPart {
                    name: "body".to_owned(),
                    bytes: Some(read(row.start, row.len.min(MAX_BODY_BYTES))?),
                    size: row.len,
                    at: Some(row.start),
                }];
            }
            "properties" => {
                let bytes = read(row.start, row.len)?;
                open.properties = message::properties(&bytes)
                    .map(|(name, value)| {
                        let text = |bytes| message::decode_text(bytes).into_owned();
                        (text(name), text(value))
                    })
                    .collect();
            }
            "sysFlag" => {
                if let Value::Int(flag) = row.value {
                    sys_flag = crate::decode::num::java_int(flag);
                    open.compressed = message::is_compressed(sys_flag);
                }
            }
            _ => {}
        }
    }
    if let Some(part) = open.parts.first_mut().filter(|_| open.compressed) {
        let stored = read(part.at.unwrap_or(0), part.size.min(MAX_COMPRESSED_BYTES))?;
        if let Some(mut body) = body::decompress_body(&stored, sys_flag).map(Cow::into_owned) {
            (part.size, part.at, open.compressed) = (u64_of(body.len()), None, false);
            body.truncate(usize_of(MAX_BODY_BYTES));
            part.bytes = Some(body);
        }
    }
    Ok(MessageDetails {
        heading: message_title(&fields),
        fields,
        ..open
    })
}

/// Returns the title of a message, such as `TopicA/0 #12`.
fn message_title(fields: &FieldTree) -> Option<String> {
    let value = |name: &str| {
        fields
            .rows
            .iter()
            .find(|row| row.name == name)
            .map(|row| &row.value)
    };
    let number = |name: &str| match value(name) {
        Some(Value::Int(number)) => Some(*number),
        _ => None,
    };
    let Some(Value::Text(topic)) = value("topic") else {
        return None;
    };
    Some(match (number("queueId"), number("queueOffset")) {
        (Some(queue), Some(offset)) => format!("{topic}/{queue} #{offset}"),
        _ => topic.clone(),
    })
}

#[doc(hidden)]
pub use crate::rocketmq::compat::contents_messages::*;
