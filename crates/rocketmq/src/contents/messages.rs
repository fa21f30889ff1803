//! Reads the messages of a store for the dump, the message table and the message panel. Like the
//! broker's own decoder, the dump stops reading a file at the first record that does not decode.
//! The table continues at the next message, and has a row for the damaged range.
//!
//! Whether recovery keeps a message comes from the recovery outcome.

use super::inspect;
use crate::format::message::{self, Frame, Host, RecordHeaderAndBody, TopicAndProperties};
use crate::format::{body, dledger, layout};
use crate::options::Settings;
use crate::release::Release;
use crate::rules;
use crate::startup::record::check_message::{RecordCheckOptions, RecordCheckResult, check_message};
use crate::startup::record::log_walker::LogWalker;
use crate::startup::record::reject::RejectReason;
use crate::startup::record::summary::integrity_options;
use serde_json::{Map, Value as Json, json};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::convert::Infallible;
use std::ops::ControlFlow;
use std::rc::Rc;
use storescope_bytes::decode::crc::rocketmq_crc32;
use storescope_bytes::decode::field_names;
use storescope_bytes::decode::num::{java_int, java_rem, long_of, pos_of, u64_of, usize_of};
use storescope_bytes::decode::{Cursor, FieldTree, Value, java};
use storescope_bytes::store::find::{self, end_of_data};
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, Store, StorePath, read_at_most};
use storescope_model::broker::{BrowseContext, RecoveryOptions};
use storescope_model::contents::filter::Filter;
use storescope_model::contents::rows::{
    Explanation, LogScanProgress, Message, MessageDetails, MessageRow, PayloadPart,
    RecoveredLogState, RowContent, ScanPosition, TargetMessage,
};
use storescope_model::facts;
use storescope_model::ids::dump_markers;
use storescope_model::versions::release::ActiveRules;
use storescope_model::{Fact, Location};

/// The size of one read in a search of the entire log, and in reads by log offset.
const READ_BLOCK_BYTES: usize = 256 << 10;
/// The maximum number of body bytes that are shown.
const MAX_BODY_BYTES: u64 = 1 << 20;
/// The maximum number of bytes of a compressed body that are read to decompress it.
const MAX_COMPRESSED_BYTES: u64 = 64 << 20;

/// The bytes at which the messages of a file end.
struct EndMarker {
    /// The reason why they are not a message, named as in the dumps of real brokers.
    reason: &'static str,
    header_fields: Vec<(&'static str, i64)>,
}

impl EndMarker {
    fn new(reason: &'static str, header_fields: Vec<(&'static str, i64)>) -> Self {
        Self {
            reason,
            header_fields,
        }
    }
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

/// The reason why the scan of a file stopped.
enum ScanStop<B> {
    /// The visitor stopped the scan with this value.
    Interrupted(B),
    /// There is no message at this position.
    NoMessage(u64, EndMarker),
}

/// Visits the consecutive messages of a file from the position `from` on, and skips DLedger's entry
/// headers between them.
fn scan_file<B>(
    file: &dyn ReadAt,
    from: u64,
    block_size: usize,
    v6_hosts: bool,
    mut visit: impl FnMut(u64, DecodedMessage<'_>) -> ControlFlow<B>,
) -> Result<ScanStop<B>, ReadError> {
    // The decoder ignores log offsets, so the file's start does not matter.
    let mut walker = LogWalker::new(
        ReadWindow::with_block(file, block_size),
        0,
        from..file.size(),
    );
    let marker = loop {
        let (position, remaining) = (walker.position(), walker.bytes_left());
        let header = walker.header()?;
        let Ok(frame) = message::parse_size_and_magic(&mut Cursor::new(header, remaining), &mut ())
        else {
            break EndMarker::new("endOfFile", Vec::new());
        };
        if let Some(marker) = scan_end_for_invalid_frame(frame, remaining) {
            // DLedger's entry headers and padding are not messages, but they are not damage either.
            if walker.skip_entry_header()? {
                continue;
            }
            if dledger::is_filler(walker.header()?, remaining) {
                break EndMarker::new(dump_markers::BLANK, vec![("totalSize", long_of(remaining))]);
            }
            break marker;
        }
        let total_size = pos_of(i64::from(frame.total_size));
        let bytes = walker.window.bytes_at(position, usize_of(total_size))?;
        let Some(decoded) = decode(bytes, frame, v6_hosts) else {
            break EndMarker::new("undecodable", size_and_magic_fields(frame));
        };
        if let ControlFlow::Break(value) = visit(position, decoded) {
            return Ok(ScanStop::Interrupted(value));
        }
        walker.advance(total_size);
    };
    Ok(ScanStop::NoMessage(walker.position(), marker))
}

fn size_and_magic_fields(frame: Frame) -> Vec<(&'static str, i64)> {
    vec![
        ("totalSize", i64::from(frame.total_size)),
        ("magic", i64::from(frame.magic)),
    ]
}

/// Returns the marker that ends the scan if `frame` cannot begin a message.
fn scan_end_for_invalid_frame(frame: Frame, left: u64) -> Option<EndMarker> {
    let total = i64::from(frame.total_size);
    if frame.magic == message::BLANK_MAGIC {
        return Some(EndMarker::new(
            dump_markers::BLANK,
            vec![("totalSize", total)],
        ));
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
    Some(EndMarker::new(why, size_and_magic_fields(frame)))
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
    head.has_valid_ports().then_some(DecodedMessage {
        bytes,
        frame,
        head,
        tail,
        fields_size: u64_of(cursor.pos()),
    })
}

/// Reads and decodes the message that begins at `position`, if there is one.
fn decode_at<'w>(
    window: &'w mut ReadWindow<'_>,
    position: u64,
    v6_hosts: bool,
) -> Result<Option<DecodedMessage<'w>>, ReadError> {
    let remaining = window.file_size().saturating_sub(position);
    let bytes = window.bytes_at(position, usize_of(message::FRAME_LEN))?;
    let frame = match message::parse_size_and_magic(&mut Cursor::new(bytes, remaining), &mut ()) {
        Ok(frame) if scan_end_for_invalid_frame(frame, remaining).is_none() => frame,
        _ => return Ok(None),
    };
    let bytes = window.bytes_at(position, usize_of(pos_of(i64::from(frame.total_size))))?;
    Ok(decode(bytes, frame, v6_hosts))
}

impl<'w> DecodedMessage<'w> {
    /// Returns the value of the last property with this name.
    fn property(&self, name: &str) -> Option<Cow<'w, str>> {
        message::property_value(self.tail.properties, name).map(message::decode_text)
    }
}

/// Passes every message of the commit log to `emit_line` as a JSON object, decoded as the broker's
/// own decoder does. Each file ends at the first record that does not decode, with an object that
/// gives the reason.
pub fn dump(
    store: &Store,
    options: &RecoveryOptions,
    mut emit_line: impl FnMut(Json),
) -> Result<(), ReadError> {
    let v6_hosts = supports_ipv6_hosts(options);
    for (path, file) in log_files(store) {
        let name = path.name();
        let (end, marker) = scan_entire_file(&path, &*file, v6_hosts, |position, decoded| {
            emit_line(message_json(&decoded, name, position));
        })?;
        emit_line(end_of_file_json(&marker, name, end));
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
        scan_entire_file(&path, &*file, v6_hosts, |position, decoded| {
            visit(start.saturating_add(long_of(position)), decoded.bytes);
        })?;
    }
    Ok(())
}

/// Visits every message of a file with its position, and returns where and why they end.
fn scan_entire_file(
    path: &StorePath,
    file: &dyn ReadAt,
    v6_hosts: bool,
    mut visit: impl FnMut(u64, DecodedMessage<'_>),
) -> Result<(u64, EndMarker), ReadError> {
    let block_size = file.preferred_read_size();
    let stop = scan_file(file, 0, block_size, v6_hosts, |position, decoded| {
        visit(position, decoded);
        ControlFlow::<Infallible>::Continue(())
    })
    .map_err(|error| error.in_file(path.as_str()))?;
    let ScanStop::NoMessage(position, marker) = stop;
    Ok((position, marker))
}

fn end_of_file_json(marker: &EndMarker, name: &str, at: u64) -> Json {
    let mut object = Map::new();
    object.insert("file".into(), json!(name));
    object.insert("pos".into(), json!(at));
    object.insert("end".into(), json!(marker.reason));
    for (key, value) in &marker.header_fields {
        object.insert((*key).into(), json!(value));
    }
    Json::Object(object)
}

/// Returns every field of the message at `position` in the named file, for a dump.
fn message_json(decoded: &DecodedMessage<'_>, file_name: &str, position: u64) -> Json {
    let DecodedMessage {
        frame, head, tail, ..
    } = decoded;
    let host = |host: Host<'_>| format!("{}|{}", host.address(), host.port());
    let properties = (tail.properties_len > 0).then(|| {
        message::properties(tail.properties)
            .map(|(name, value)| (message::decode_text(name), message::decode_text(value)))
            .collect::<BTreeMap<_, _>>()
    });
    json!({
        "file": file_name,
        "pos": position,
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
/// after about `budget` bytes, or when `on_match` returns false. `on_match` receives each match's
/// position, the number of log bytes before it, and its table row.
///
/// Only a search that the budget stopped can always be resumed. If `on_match` stops it at the last
/// row of a file, the result has no next position.
pub fn search(
    context: BrowseContext<'_>,
    filter: &Filter,
    from: ScanPosition,
    budget: u64,
    on_match: &mut dyn FnMut(ScanPosition, u64, &MessageRow) -> bool,
) -> Result<LogScanProgress, ReadError> {
    let (options, recovered) = (context.asked, context.known);
    let files = log_files(context.store);
    let v6_hosts = supports_ipv6_hosts(options);
    let sizes = files.iter().map(|(_, file)| file.size());
    let total_bytes = sizes.clone().fold(0, u64::saturating_add);
    let mut scanned_bytes = sizes.take(from.file).fold(0, u64::saturating_add);
    let mut search = MessageSearch {
        recovered,
        filter,
        budget_left: budget,
        has_enough: false,
    };
    let mut next = None;
    for (index, (path, file)) in files.iter().enumerate().skip(from.file) {
        let log_file = LogFile::new(path, &**file, budget, v6_hosts);
        let scan_position = |pos| ScanPosition { file: index, pos };
        let start = if index == from.file { from.pos } else { 0 };
        let emit_row = |row: &MessageRow| {
            let pos = row.place.offset;
            on_match(scan_position(pos), scanned_bytes.saturating_add(pos), row)
        };
        let resume_at = search
            .search_file(&log_file, start, emit_row)
            .map_err(|error| error.in_file(path.as_str()))?;
        next = resume_at.map(scan_position);
        scanned_bytes = scanned_bytes.saturating_add(resume_at.unwrap_or(file.size()));
        if next.is_some() || search.has_enough {
            break;
        }
    }
    Ok(LogScanProgress {
        next,
        bytes: scanned_bytes,
        of: total_bytes,
    })
}

/// The state of a search that lasts from one log file to the next.
struct MessageSearch<'s> {
    recovered: &'s RecoveredLogState,
    filter: &'s Filter,
    budget_left: u64,
    /// True once the caller wants no more rows.
    has_enough: bool,
}

impl MessageSearch<'_> {
    /// Passes the matching rows of a file to `emit_row`, from position `from` on. Returns the
    /// position at which to resume, or `None` if the rest of the file cannot match.
    fn search_file(
        &mut self,
        log_file: &LogFile<'_>,
        from: u64,
        mut emit_row: impl FnMut(&MessageRow) -> bool,
    ) -> Result<Option<u64>, ReadError> {
        let Some(range) = self
            .filter
            .positions_in_file(log_file.start_offset, log_file.file.size())
        else {
            return Ok(None);
        };
        // A resumed search is already at the start of a row. A new one skips to the filter's range.
        let start = if from > 0 {
            from
        } else {
            log_file.scan_start(*range.start(), self.recovered)?
        };
        let mut is_past_range = false;
        let resume_at = log_file.visit_rows(start, self.recovered, |row, decoded| {
            if self.filter.matches_row(row, |name| decoded?.property(name)) {
                self.has_enough = !emit_row(row);
            }
            self.budget_left = self.budget_left.saturating_sub(row.place.length);
            is_past_range = row.place.offset.saturating_add(row.place.length) > *range.end();
            if self.has_enough || is_past_range || self.budget_left == 0 {
                ControlFlow::Break(())
            } else {
                ControlFlow::Continue(())
            }
        })?;
        Ok(if is_past_range { None } else { resume_at })
    }
}

/// The reason why a run of consecutive messages has ended.
enum RunEnd {
    /// The visitor has stopped the scan, which can resume at this position.
    Stopped(u64),
    /// The size field of the last message covers another message at `position`. `flow` is the
    /// visitor's answer to the last message.
    HiddenMessage {
        position: u64,
        flow: ControlFlow<()>,
    },
    /// No message follows. The row for these bytes has not been visited.
    NoMessage(MessageRow),
}

/// A commit log file, as the message table reads it.
struct LogFile<'f> {
    path: &'f StorePath,
    file: &'f dyn ReadAt,
    /// The log offset in the file's name.
    start_offset: Option<i64>,
    block_size: usize,
    v6_hosts: bool,
}

impl<'f> LogFile<'f> {
    /// Prepares a file for a search of `budget` bytes, where `u64::MAX` means the entire log.
    fn new(path: &'f StorePath, file: &'f dyn ReadAt, budget: u64, v6_hosts: bool) -> Self {
        let block_size = if budget == u64::MAX {
            READ_BLOCK_BYTES
        } else {
            file.preferred_read_size()
        };
        Self {
            path,
            file,
            start_offset: java::parse_long(path.name()),
            block_size,
            v6_hosts,
        }
    }

    /// Returns a position from which a scan reaches the row that contains the position `first`.
    fn scan_start(&self, first: u64, recovered: &RecoveredLogState) -> Result<u64, ReadError> {
        let Some(start_offset) = self
            .start_offset
            .filter(|_| first > 0 && recovered.reads_past_damage)
        else {
            return Ok(0);
        };
        let first = first.min(end_of_data(self.file, 0)?);
        Ok(inspect::nearest_message_start(self.file, start_offset, first)?.unwrap_or(0))
    }

    /// Returns the position of the first message in `from..end` that stores its real offset, which
    /// is how the export finds it too.
    fn next_message(&self, from: u64, end: u64) -> Result<Option<u64>, ReadError> {
        let Some(start_offset) = self.start_offset else {
            return Ok(None);
        };
        let next = message::find_next_record(
            &mut ReadWindow::growing(self.file),
            from,
            end,
            start_offset,
        )?;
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
        loop {
            let (next, flow) = match self.visit_consecutive_messages(from, recovered, &mut visit)? {
                RunEnd::Stopped(resume_at) => return Ok(Some(resume_at)),
                RunEnd::HiddenMessage { position, flow } => (Some(position), flow),
                RunEnd::NoMessage(mut row) if recovered.reads_past_damage => {
                    let next = self.extend_to_next_message(&mut row)?;
                    (next, visit(&row, None))
                }
                RunEnd::NoMessage(row) => (None, visit(&row, None)),
            };
            match next {
                Some(position) if flow.is_continue() => from = position,
                _ => return Ok(next),
            }
        }
    }

    /// Visits the messages from position `from` on, for as long as each leads to the next.
    fn visit_consecutive_messages(
        &self,
        from: u64,
        recovered: &RecoveredLogState,
        visit: &mut impl FnMut(&MessageRow, Option<&DecodedMessage<'_>>) -> ControlFlow<()>,
    ) -> Result<RunEnd, ReadError> {
        let visit_message = |start: u64, decoded: DecodedMessage<'_>| {
            let mut row = self.message_row(start, &decoded, recovered);
            let hidden = self.find_hidden_message(&row.place, &decoded, recovered);
            if let Ok(Some(position)) = hidden {
                row.place.length = position.saturating_sub(start);
            }
            // The message itself has been read, so it is visited even if the search in it failed.
            let flow = visit(&row, Some(&decoded));
            ControlFlow::Break(match hidden {
                Ok(None) if flow.is_continue() => return ControlFlow::Continue(()),
                Ok(None) => Ok(RunEnd::Stopped(start.saturating_add(row.place.length))),
                Ok(Some(position)) => Ok(RunEnd::HiddenMessage { position, flow }),
                Err(error) => Err(error),
            })
        };
        match scan_file(
            self.file,
            from,
            self.block_size,
            self.v6_hosts,
            visit_message,
        )? {
            ScanStop::Interrupted(run_end) => run_end,
            ScanStop::NoMessage(position, marker) => Ok(RunEnd::NoMessage(
                self.end_row(position, &marker, recovered),
            )),
        }
    }

    /// Returns the log offset of `position`, if the file's name gives its start.
    fn log_offset(&self, position: u64) -> Option<i64> {
        Some(self.start_offset?.saturating_add(long_of(position)))
    }

    fn message_row(
        &self,
        position: u64,
        decoded: &DecodedMessage<'_>,
        recovered: &RecoveredLogState,
    ) -> MessageRow {
        let log_offset = self.log_offset(position);
        let len = pos_of(i64::from(decoded.frame.total_size));
        MessageRow {
            place: Location::before(self.path, position, len),
            log_offset,
            fate: recovered.fate(log_offset),
            what: RowContent::Message(Box::new(message_of(decoded))),
            wrong: message_defects(decoded, log_offset, recovered),
        }
    }

    /// Returns the row for an end marker, which covers only the size and the magic.
    fn end_row(
        &self,
        position: u64,
        marker: &EndMarker,
        recovered: &RecoveredLogState,
    ) -> MessageRow {
        let log_offset = self.log_offset(position);
        MessageRow {
            place: Location::before(self.path, position, message::FRAME_LEN),
            log_offset,
            fate: recovered.fate(log_offset),
            what: RowContent::End(marker.reason.to_owned()),
            wrong: Vec::new(),
        }
    }

    /// Returns the position of a message that is hidden inside `decoded`, because the size field of
    /// `decoded` is too large. `claimed` is the range that this field claims.
    #[inline]
    fn find_hidden_message(
        &self,
        claimed: &Location,
        decoded: &DecodedMessage<'_>,
        recovered: &RecoveredLogState,
    ) -> Result<Option<u64>, ReadError> {
        if !recovered.reads_past_damage || decoded.fields_size >= claimed.length {
            return Ok(None);
        }
        let claimed_end = claimed.offset.saturating_add(claimed.length);
        self.next_message(claimed.offset.saturating_add(1), claimed_end)
    }

    /// If a message follows the row at which the decoder stopped, turns that row into the damaged
    /// range before the message, and returns the message's position.
    fn extend_to_next_message(&self, row: &mut MessageRow) -> Result<Option<u64>, ReadError> {
        if matches!(&row.what, RowContent::End(why) if why == dump_markers::BLANK) {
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
    let verifies_checksums = recovered.sums;
    let options = RecordCheckOptions {
        crc: verifies_checksums,
        ..integrity_options()
    };
    let mut defects = Vec::new();
    // `Err` only asks for more bytes, which a cursor over the complete record never does.
    if let Ok(RecordCheckResult::Bad(bad)) =
        check_message(&mut Cursor::whole(decoded.bytes), options)
    {
        defects.push(match bad.reject {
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
    let stored_offset = decoded.head.physical_offset;
    if let Some(real_offset) = log_offset
        && real_offset != stored_offset
    {
        let facts = facts! { says = stored_offset, stands = real_offset };
        defects.push(Explanation::new("misplaced", facts));
    }
    defects
}

/// Reads messages by log offset. Like the broker, it computes the file name from the offset and the
/// configured file size.
pub(crate) struct MessageReader<'s> {
    pub(crate) store: &'s Store,
    recovered: &'s RecoveredLogState,
    dir: StorePath,
    file_size: i64,
    v6_hosts: bool,
    /// The offset of the oldest file (`getMinOffset`).
    pub(crate) min_offset: Option<i64>,
    /// The file and block that were read last.
    window: Option<(StorePath, ReadWindow<'s>)>,
}

/// The result of reading at a log offset.
pub(crate) enum MessageLookup<'l> {
    /// The offset is before the oldest file.
    Expired,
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

impl<'l> LocatedMessage<'l> {
    fn new(
        decoded: &DecodedMessage<'l>,
        place: Location,
        log_offset: i64,
        recovered: &RecoveredLogState,
    ) -> Self {
        let DecodedMessage { head, tail, .. } = decoded;
        let topic = message::decode_text(tail.topic);
        Self {
            target: TargetMessage {
                place,
                log_offset,
                label: message::label(&topic, head.queue_id.into(), head.queue_offset),
                fate: recovered.fate(Some(log_offset)),
            },
            size: decoded.frame.total_size,
            queue_id: head.queue_id,
            queue_offset: head.queue_offset,
            sys_flag: head.sys_flag,
            topic: tail.topic,
            properties: tail.properties,
        }
    }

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
    pub fn new(store: &'s Store, recovered: &'s RecoveredLogState, settings: &Settings) -> Self {
        let files = log_files(store);
        let oldest = files.first();
        Self {
            store,
            recovered,
            min_offset: oldest.and_then(|(path, _)| java::parse_long(path.name())),
            dir: layout::log_dir(store),
            file_size: i64::from(settings.mapped_file_size_commit_log),
            v6_hosts: ActiveRules::of(settings.release).has(&rules::CHECK_V6_HOSTS),
            window: None,
        }
    }

    /// Reads the message that begins at a log offset.
    pub fn read_at(&mut self, log_offset: i64) -> Result<MessageLookup<'_>, ReadError> {
        if log_offset < 0 {
            return Ok(MessageLookup::NoFile);
        }
        let file_start = log_offset.saturating_sub(java_rem(log_offset, self.file_size));
        let path = self.dir.join(&layout::file_name(file_start));
        let Some(file) = self.store.get(&path) else {
            return Ok(match self.min_offset {
                Some(min_offset) if log_offset < min_offset => MessageLookup::Expired,
                _ => MessageLookup::NoFile,
            });
        };
        // Reuse the window of the previous read if it is for the same file.
        self.window.take_if(|(cached_path, _)| *cached_path != path);
        let (_, window) = self.window.get_or_insert_with(|| {
            (
                path.clone(),
                ReadWindow::with_block(&**file, READ_BLOCK_BYTES),
            )
        });
        let position = pos_of(log_offset.saturating_sub(file_start));
        let decoded = decode_at(window, position, self.v6_hosts)
            .map_err(|error| error.in_file(path.as_str()))?;
        let Some(decoded) = decoded else {
            return Ok(MessageLookup::NoMessage);
        };
        let size = pos_of(i64::from(decoded.frame.total_size));
        let location = Location::before(&path, position, size);
        let message = LocatedMessage::new(&decoded, location, log_offset, self.recovered);
        Ok(MessageLookup::Message(Box::new(message)))
    }
}

/// Reads the fields, the properties and the body of the message at a location. A compressed body is
/// decompressed, so the result is marked as compressed only if that fails. At most 1 MiB of the
/// body is returned. If the file is missing, the field tree says so and the rest is empty.
pub fn read_message_details(
    store: &Store,
    location: &Location,
    settings: &Settings,
) -> Result<MessageDetails, ReadError> {
    let mut details = MessageDetails {
        fields: inspect::fields(store, location, settings)?,
        ..MessageDetails::default()
    };
    let Some(file) = store.get(&location.file) else {
        return Ok(details);
    };
    let read = |start, len| {
        read_at_most(&**file, start, len).map_err(|error| error.in_file(location.file.as_str()))
    };
    let mut sys_flag = 0;
    for row in &details.fields.rows {
        match (row.name.as_str(), &row.value) {
            (field_names::BODY, _) => {
                details.parts = vec![PayloadPart {
                    name: field_names::BODY.to_owned(),
                    bytes: Some(read(row.start, row.len.min(MAX_BODY_BYTES))?),
                    size: row.len,
                    at: Some(row.start),
                }];
            }
            (field_names::PROPERTIES, _) => {
                details.properties = owned_properties(&read(row.start, row.len)?);
            }
            ("sysFlag", Value::Int(flag)) => sys_flag = java_int(*flag),
            _ => {}
        }
    }
    details.compressed = message::is_compressed(sys_flag);
    if details.compressed
        && let Some(part) = details.parts.first_mut()
        && let Some(decompressed) = read_decompressed_body(part, sys_flag, read)?
    {
        *part = decompressed;
        details.compressed = false;
    }
    details.heading = message_title(&details.fields);
    Ok(details)
}

/// Returns the part that shows the front of the `stored` body after decompression, or `None` if
/// that fails. The body is read again, because `stored` holds at most [`MAX_BODY_BYTES`] of it.
fn read_decompressed_body(
    stored: &PayloadPart,
    sys_flag: i32,
    read: impl Fn(u64, u64) -> Result<Vec<u8>, ReadError>,
) -> Result<Option<PayloadPart>, ReadError> {
    let Some(position) = stored.at else {
        return Ok(None);
    };
    let compressed = read(position, stored.size.min(MAX_COMPRESSED_BYTES))?;
    let Some(mut body) = body::decompress_body(&compressed, sys_flag).map(Cow::into_owned) else {
        return Ok(None);
    };
    let size = u64_of(body.len());
    body.truncate(usize_of(MAX_BODY_BYTES));
    Ok(Some(PayloadPart {
        name: field_names::BODY.to_owned(),
        bytes: Some(body),
        size,
        at: None,
    }))
}

fn owned_properties(bytes: &[u8]) -> Vec<(String, String)> {
    let text = |bytes| message::decode_text(bytes).into_owned();
    message::properties(bytes)
        .map(|(name, value)| (text(name), text(value)))
        .collect()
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
        (Some(queue), Some(offset)) => message::label(topic, queue, offset),
        _ => topic.clone(),
    })
}
