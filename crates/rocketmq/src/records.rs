//! Reads the commit log from front to back, as records and the corrupt ranges between them.
//!
//! Recovery stops at the first invalid record, but this reader continues after it. Bytes count as a
//! record if all of these hold:
//!
//! 1. They have a message's magic code.
//! 2. They begin where the previous record ends, or their `physicalOffset` is their real offset.
//! 3. Their size field is plausible: the field lengths add up to it, or other evidence supports it
//!    (see [`is_plausible_size`]).
//!
//! The contents of such a record may still be damaged.

use crate::format::layout::{FileRole, Layout};
use crate::format::message::{
    self, FRAME_LEN, Frame, MessageVersion, RecordHeaderAndBody, RecordParseError,
    TopicAndProperties, Transaction,
};
use crate::format::topics;
use crate::startup::record::check_message::RecordCheckOptions;
use crate::startup::record::log_walker::LogWalker;
use crate::startup::record::run_totals::RunTotals;
use crate::startup::record::summaries::RecordSummaries;
use crate::startup::record::summary::{RecordSummary, integrity_options};
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::decode::crc::rocketmq_crc32;
use storescope_bytes::decode::num::{long_of, pos_of, u32_bits, u64_of, usize_of};
use storescope_bytes::decode::{Cursor, CursorError};
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, ResultsByFiles, Store, StorePath};
use storescope_model::Location;

/// The size of a record with no body, topic or properties.
pub const MIN_RECORD_SIZE: i64 = 91;
/// A record that claims to be larger than this is treated as corrupt. By default the broker accepts
/// messages of up to 4 MiB.
const MAX_RECORD_SIZE: u64 = 64 << 20;

/// The stored length of an IPv4 address with its port.
const IPV4_HOST_LEN: i32 = 8;
/// The stored length of an IPv6 address with its port.
const IPV6_HOST_LEN: i32 = 20;

/// One item that a scan of the log yields.
pub enum ScanItem<'r> {
    Record(Record<'r>),
    /// A log range without a record: corrupt bytes, a missing file, unwritten space, or everything
    /// after the last file.
    Corrupt(Range<i64>),
    /// Announces a run of ordinary records. They follow one by one, unless the visitor has what it
    /// needs from the totals and sets `skip`. A log with overlapping files has no runs.
    Run {
        run: Run<'r>,
        skip: &'r mut bool,
    },
}

/// A run of ordinary records, with its place.
#[derive(Clone, Copy)]
pub struct Run<'r> {
    pub totals: &'r RunTotals,
    path: &'r StorePath,
    position: u64,
}

impl Run<'_> {
    /// Yields the records other than plain messages, from the `notes` of [`RunTotals::staged`].
    /// Only op records have their bytes.
    pub fn staged_records<'n>(self, notes: &'n [u8]) -> impl Iterator<Item = Record<'n>> {
        RecordSummary::parse_all(notes).map(move |summary| {
            let offset = summary.fields().commit_log_offset;
            let at = (self.position).saturating_add(offset.abs_diff(self.totals.log_offsets.start));
            Record {
                bytes: summary.op_record(),
                ..Record::from_summary(summary, self.path, at, offset)
            }
        })
    }
}

impl ScanItem<'_> {
    /// Returns the log offsets of damage, or of a filler that a repair wrote over damage.
    #[inline]
    pub fn destroyed_range(&self) -> Option<Range<i64>> {
        match self {
            Self::Corrupt(range) => Some(range.clone()),
            Self::Record(record)
                if !record.is_intact() || message::is_repair_filler(record.stored.sys_flag) =>
            {
                Some(record.offset..record.end())
            }
            Self::Record(_) | Self::Run { .. } => None,
        }
    }
}

/// A record whose size and magic code are intact. Its other fields may be damaged.
pub struct Record<'r> {
    pub place: Location,
    /// The real commit log offset.
    pub offset: i64,
    pub size: i64,
    /// The complete record. It is empty unless the scan's [`RecordDetail`] asks for it.
    pub bytes: &'r [u8],
    pub stored: StoredHeaderFields,
    pub store_timestamp: Option<i64>,
    /// The topic, or `None` if it is unreadable.
    pub topic: Option<&'r [u8]>,
    pub properties: &'r [u8],
    /// True if the field lengths add up to the record's size.
    pub has_valid_lengths: bool,
    /// True if the body is the one that was originally stored.
    pub has_intact_body: bool,
    /// True if both hosts have a valid port. A client fails to decode a message with an invalid
    /// one.
    pub has_valid_ports: bool,
    /// The checksum of the original body: computed if the body is intact, and otherwise the stored
    /// value.
    pub body_crc: u32,
}

impl<'r> Record<'r> {
    /// Builds the record that is at position `at` of a file and at log offset `offset`.
    #[inline(always)]
    fn from_summary(summary: RecordSummary<'r>, path: &StorePath, at: u64, offset: i64) -> Self {
        let fields = summary.fields();
        let size = i64::from(fields.msg_size);
        Self {
            place: Location::before(path, at, pos_of(size)),
            offset,
            size,
            bytes: &[],
            stored: StoredHeaderFields {
                body_crc: summary.body_crc(),
                queue_id: fields.queue_id,
                queue_offset: fields.queue_offset,
                physical_offset: fields.commit_log_offset,
                sys_flag: fields.sys_flag,
            },
            store_timestamp: Some(fields.store_timestamp),
            topic: Some(fields.topic_bytes(summary.texts)),
            properties: fields.property_bytes(summary.texts),
            has_valid_lengths: true,
            has_intact_body: true,
            has_valid_ports: true,
            body_crc: summary.body_crc(),
        }
    }

    /// Returns the log offset at which the record ends.
    pub fn end(&self) -> i64 {
        self.offset.saturating_add(self.size)
    }

    /// Returns the body. It is empty unless the scan's [`RecordDetail`] asks for it.
    pub(crate) fn body(&self) -> &[u8] {
        let flag = self.stored.sys_flag;
        let hosts = (message::born_host_len(flag), message::store_host_len(flag));
        body_at(self.bytes, hosts).map_or(&[], |(body, _)| body)
    }

    /// Returns true if the lengths are consistent and the body is the original one.
    #[inline]
    pub(crate) fn is_readable(&self) -> bool {
        self.has_valid_lengths && self.has_intact_body
    }

    /// Returns true if the record is still what the broker stored, as far as its lengths, checksum
    /// and properties show.
    pub(crate) fn is_intact(&self) -> bool {
        self.is_readable() && self.topic.is_some() && !self.has_zeroed_key_properties()
    }

    /// Returns true if the record's topic is readable and equals `topic`.
    pub(crate) fn is_in_topic(&self, topic: &str) -> bool {
        self.topic == Some(topic.as_bytes())
    }

    /// Returns true if zeros have overwritten the end of the properties, which are text.
    pub(crate) fn has_zeroed_properties(&self) -> bool {
        self.properties.ends_with(&[0])
    }

    /// Returns true if zeros have overwritten a property that identifies or routes the message,
    /// such as `KEYS` or `REAL_TOPIC`.
    ///
    /// The body checksum does not cover the properties, so recovery accepts such a record.
    pub(crate) fn has_zeroed_key_properties(&self) -> bool {
        if !self.has_zeroed_properties() {
            return false;
        }
        let needed: &[&str] = match self.topic.map(message::decode_text).as_deref() {
            Some(topics::SCHEDULE | topics::HALF) => &["REAL_TOPIC", "REAL_QID"],
            Some(topics::TIMER) => &["REAL_TOPIC", "REAL_QID", "TIMER_OUT_MS"],
            Some(topics::OP) => &["TAGS"],
            _ => &["KEYS"],
        };
        needed.iter().any(|name| {
            message::property_value(self.properties, name).is_none_or(|value| value.contains(&0))
        })
    }

    /// Returns true if the record belongs in a consume queue. Prepared and rolled-back transactions
    /// do not, and have no queue offset.
    pub fn belongs_in_queue(&self) -> bool {
        let transaction = message::transaction(self.stored.sys_flag);
        matches!(transaction, Transaction::None | Transaction::Commit)
            || self.stored.queue_offset != 0
    }
}

/// The stored values of the fields at the front of a record. No checksum covers them.
#[derive(Clone, Copy)]
pub struct StoredHeaderFields {
    pub body_crc: u32,
    pub queue_id: i32,
    pub queue_offset: i64,
    pub physical_offset: i64,
    pub sys_flag: i32,
}

/// Specifies how much of each record a visitor needs.
#[derive(Clone, Copy, PartialEq)]
pub enum RecordDetail {
    /// The visitor needs [`Record::bytes`].
    Bytes,
    /// Like [`Self::Bytes`], and runs are announced.
    BytesOrRuns,
    /// The visitor needs every field except [`Record::bytes`], so the summaries of intact records
    /// are enough.
    Fields,
    /// Like [`Self::Fields`], and runs are announced.
    Runs,
    /// Like [`Self::Fields`], but plain messages may be left out; see [`RunTotals::staged`].
    Staged,
    /// The visitor needs the bytes of op records, and of the records that recovery may reject with
    /// this `forceVerifyPropCRC`. Runs are announced.
    BytesForRepair { with_property_crc: bool },
}

impl RecordDetail {
    fn is_covered_by(self, summary: RecordSummary<'_>) -> bool {
        let Self::BytesForRepair { with_property_crc } = self else {
            return true;
        };
        let accepted = summary.accepted_under(&RecordCheckOptions {
            property_crc: with_property_crc,
            ..integrity_options()
        });
        accepted.is_some_and(|request| request.topic_bytes(summary.texts) != topics::OP.as_bytes())
    }
}

/// Scans all files of the log, and visits the records and corrupt ranges in log order.
pub fn scan_log(
    store: &Store,
    detail: RecordDetail,
    visit: &mut dyn FnMut(ScanItem<'_>) -> Result<(), ReadError>,
) -> Result<(), ReadError> {
    scan_log_from(store, i64::MIN, detail, visit)
}

/// Scans the log like [`scan_log`], but skips the files that begin before the offset `from`.
pub fn scan_log_from(
    store: &Store,
    from: i64,
    detail: RecordDetail,
    visit: &mut dyn FnMut(ScanItem<'_>) -> Result<(), ReadError>,
) -> Result<(), ReadError> {
    let files = commit_log_files(store);
    // Visitors identify a run by its log offsets alone, which are ambiguous if files overlap.
    let has_runs = !has_overlapping_files(store, &files);
    let visit = &mut |item: ScanItem<'_>| match item {
        ScanItem::Run { .. } if !has_runs => Ok(()),
        ScanItem::Run { run, skip } if detail == RecordDetail::Staged => {
            let notes = run.totals.staged.bytes();
            *skip = notes.is_some();
            (run.staged_records(&notes.unwrap_or_default()))
                .try_for_each(|record| visit(ScanItem::Record(record)))
        }
        item => visit(item),
    };
    let mut end = None;
    for (start, path) in files {
        if start < from {
            continue;
        }
        if let Some(end) = end.filter(|end| *end < start) {
            visit(ScanItem::Corrupt(end..start))?;
        }
        end = Some(match store.get(&path) {
            Some(file) => scan_file(&**file, &path, start, detail, visit)?,
            None => start,
        });
    }
    visit(ScanItem::Corrupt(end.unwrap_or(0)..i64::MAX))
}

/// Returns true if one of the sorted log `files` reaches into the next, as a wrong name or size can
/// cause.
fn has_overlapping_files(store: &Store, files: &[(i64, StorePath)]) -> bool {
    let mut neighbours = files.iter().zip(files.iter().skip(1));
    neighbours.any(|((start, path), (next_start, _))| {
        store
            .get(path)
            .is_some_and(|file| file.size() > next_start.abs_diff(*start))
    })
}

/// Reads the record at a log offset. `start` is the log offset of the file that `window` reads.
pub fn read_record_at<'w>(
    window: &'w mut ReadWindow<'_>,
    path: &StorePath,
    start: i64,
    offset: i64,
) -> Result<Option<Record<'w>>, ReadError> {
    let position = pos_of(offset.saturating_sub(start));
    let candidate = RecordCandidate {
        path,
        position,
        log_offset: offset,
        bytes_left: window.file_size().saturating_sub(position),
        follows_record: true,
    };
    Ok(match probe_record(window, &candidate)? {
        RecordProbeResult::Record(record) => Some(record),
        _ => None,
    })
}

/// Returns a read buffer for a single record of `size` bytes.
pub(crate) fn window_for_one_record(file: &dyn ReadAt, size: u64) -> ReadWindow<'_> {
    // Reading a record includes the size and magic code of the next one.
    ReadWindow::for_point_reads(file).at_most(size.saturating_add(FRAME_LEN))
}

/// Passes the body of a record of `store` to `visit`, and reads it if the scan has omitted it.
pub fn reread_body(
    store: &Store,
    record: &Record<'_>,
    visit: impl FnOnce(&[u8]),
) -> Result<(), ReadError> {
    if !record.bytes.is_empty() {
        visit(record.body());
        return Ok(());
    }
    let location = &record.place;
    let Some(file) = store.get(&location.file) else {
        return Ok(());
    };
    let mut window = window_for_one_record(&**file, location.length);
    let file_start = record.offset.saturating_sub(long_of(location.offset));
    if let Some(complete) = read_record_at(&mut window, &location.file, file_start, record.offset)?
    {
        visit(complete.body());
    }
    Ok(())
}

/// Returns the commit log files with their start offsets, in log order.
pub fn commit_log_files(store: &Store) -> Vec<(i64, StorePath)> {
    let layout = Layout::of(store);
    let starts = layout.files().filter_map(|(path, role)| match role {
        FileRole::CommitLog { start } => Some(((*start)?, path.clone())),
        _ => None,
    });
    let mut files: Vec<_> = starts.collect();
    files.sort();
    files
}

/// Returns what `compute` gives for the log of `store`. It runs once for all copies of the store
/// that have the same log files, so its result must depend on nothing else.
pub(crate) fn known_for_log<T: 'static>(
    store: &Store,
    compute: impl FnOnce() -> Result<T, ReadError>,
) -> Result<Rc<T>, ReadError> {
    let names = commit_log_files(store);
    let files = names.iter().filter_map(|(_, path)| store.get(path));
    let known = store.memo.get::<ResultsByFiles<_, T>>();
    known.get_or_compute(&StorePath::new(""), names.clone(), files, compute)
}

/// Returns the log offset of the first commit log file, or 0 if there is none.
pub(crate) fn log_start(store: &Store) -> i64 {
    commit_log_files(store)
        .first()
        .map_or(0, |(start, _)| *start)
}

/// Visits the records and corrupt ranges of the file that begins at the log offset `start`, and
/// returns the log offset at which the file ends. A corrupt range extends to the next record, or
/// else to the end of the file, including any padding.
pub(crate) fn scan_file(
    file: &dyn ReadAt,
    path: &StorePath,
    start: i64,
    detail: RecordDetail,
    visit: &mut dyn FnMut(ScanItem<'_>) -> Result<(), ReadError>,
) -> Result<i64, ReadError> {
    let size = file.size();
    let end = start.saturating_add(long_of(size));
    let in_file = |error: ReadError| error.in_file(path.as_str());
    let mut walker = match detail {
        RecordDetail::Bytes => LogWalker::new(ReadWindow::scan(file), start, 0..size),
        _ => LogWalker::with_summaries(file, start, 0..size),
    };
    let mut corrupt_from: Option<i64> = None;
    let mut read_until = 0;
    while walker.position().saturating_add(FRAME_LEN) <= size {
        let (position, log_offset) = (walker.position(), walker.log_offset());
        // Do not use a summary right after a corrupt range. A record there is accepted only if its
        // `physicalOffset` field is correct.
        if let Some(summaries) = &mut walker.summaries
            && corrupt_from.is_none()
            && position >= read_until
            && let Some(len) = visit_summarized(
                summaries,
                path,
                position,
                log_offset,
                detail,
                &mut read_until,
                visit,
            )?
        {
            walker.advance(len);
            continue;
        }
        match probe_current(&mut walker, path, corrupt_from.is_none()).map_err(in_file)? {
            RecordProbeResult::Blank => break,
            RecordProbeResult::Record(mut record) => {
                // The visitor sees the same record whether or not a summary was available.
                if matches!(
                    detail,
                    RecordDetail::Fields | RecordDetail::Runs | RecordDetail::Staged
                ) {
                    record.bytes = &[];
                }
                if let Some(from) = corrupt_from.take() {
                    visit(ScanItem::Corrupt(from..log_offset))?;
                }
                let len = record.place.length;
                visit(ScanItem::Record(record))?;
                walker.advance(len);
            }
            RecordProbeResult::NotARecord => {
                if !walker.skip_framing().map_err(in_file)? {
                    corrupt_from.get_or_insert(log_offset);
                    walker.skip_damage().map_err(in_file)?;
                }
            }
        }
    }
    if let Some(from) = corrupt_from {
        visit(ScanItem::Corrupt(from..end))?;
    }
    Ok(end)
}

/// Visits the records and corrupt ranges that begin at the `positions` of one file, with small
/// reads. Returns false as soon as `visit` does.
pub(crate) fn scan_part(
    file: &dyn ReadAt,
    path: &StorePath,
    start: i64,
    positions: Range<u64>,
    visit: &mut dyn FnMut(ScanItem<'_>) -> bool,
) -> Result<bool, ReadError> {
    let mut walker = LogWalker::new(ReadWindow::growing(file), start, positions);
    let mut wants_more = true;
    while wants_more && !walker.is_done() {
        match probe_current(&mut walker, path, true)? {
            RecordProbeResult::Blank => break,
            RecordProbeResult::Record(record) => {
                let len = record.place.length;
                wants_more = visit(ScanItem::Record(record));
                walker.advance(len);
            }
            RecordProbeResult::NotARecord => {
                let from = walker.log_offset();
                if !walker.skip_framing()? {
                    walker.skip_damage()?;
                    wants_more = visit(ScanItem::Corrupt(from..walker.log_offset()));
                }
            }
        }
    }
    Ok(wants_more)
}

/// Visits the run or the record at `position` without reading it. Returns its length, or `None` if
/// the record must be read. If all of a run must be read, `read_until` is set to its end.
#[inline(always)]
fn visit_summarized(
    summaries: &mut RecordSummaries<'_>,
    path: &StorePath,
    position: u64,
    log_offset: i64,
    detail: RecordDetail,
    read_until: &mut u64,
    visit: &mut dyn FnMut(ScanItem<'_>) -> Result<(), ReadError>,
) -> Result<Option<u64>, ReadError> {
    if detail != RecordDetail::Fields
        && let Some(totals) = &summaries.run_at(position, log_offset)
    {
        let mut is_skipped = false;
        visit(ScanItem::Run {
            run: Run {
                totals,
                path,
                position,
            },
            skip: &mut is_skipped,
        })?;
        if is_skipped {
            return Ok(Some(totals.record_bytes()));
        }
        if detail == RecordDetail::BytesOrRuns {
            *read_until = position.saturating_add(totals.record_bytes());
        }
    }
    if detail == RecordDetail::BytesOrRuns {
        return Ok(None);
    }
    let summary = summaries.at(position);
    let Some(summary) = summary.filter(|summary| detail.is_covered_by(*summary)) else {
        return Ok(None);
    };
    let record = Record::from_summary(summary, path, position, log_offset);
    let len = record.place.length;
    visit(ScanItem::Record(record))?;
    Ok(Some(len))
}

/// Probes the bytes that `walker` has reached.
pub(crate) fn probe_current<'w>(
    walker: &'w mut LogWalker<'_>,
    path: &StorePath,
    follows_record: bool,
) -> Result<RecordProbeResult<'w>, ReadError> {
    let candidate = RecordCandidate {
        path,
        position: walker.position(),
        log_offset: walker.log_offset(),
        bytes_left: walker.bytes_left(),
        follows_record,
    };
    probe_record(&mut walker.window, &candidate)
}

/// A position at which a record may begin.
struct RecordCandidate<'p> {
    path: &'p StorePath,
    /// The position in the file.
    position: u64,
    log_offset: i64,
    /// The number of bytes up to the end of the file.
    bytes_left: u64,
    /// True if the previous record ends here.
    follows_record: bool,
}

pub(crate) enum RecordProbeResult<'w> {
    Record(Record<'w>),
    /// A blank record, which pads the rest of the file.
    Blank,
    NotARecord,
}

/// Reads the bytes at `candidate`, and decides by the rules in the module's documentation whether
/// they are a record.
fn probe_record<'w>(
    window: &'w mut ReadWindow<'_>,
    candidate: &RecordCandidate<'_>,
) -> Result<RecordProbeResult<'w>, ReadError> {
    let bytes_left = candidate.bytes_left;
    let frame_bytes = window.bytes_at(candidate.position, usize_of(FRAME_LEN))?;
    let Ok(frame) =
        message::parse_size_and_magic(&mut Cursor::new(frame_bytes, bytes_left), &mut ())
    else {
        return Ok(RecordProbeResult::NotARecord);
    };
    let size = pos_of(i64::from(frame.total_size));
    if frame.magic == message::BLANK_MAGIC && size == bytes_left {
        return Ok(RecordProbeResult::Blank);
    }
    if i64::from(frame.total_size) < MIN_RECORD_SIZE || size > bytes_left.min(MAX_RECORD_SIZE) {
        return Ok(RecordProbeResult::NotARecord);
    }
    let Some(version) = MessageVersion::from_magic(frame.magic) else {
        return Ok(RecordProbeResult::NotARecord);
    };
    let Some(read_len) = len_to_decode(window, candidate, size, version)? else {
        return Ok(RecordProbeResult::NotARecord);
    };
    let bytes = window.bytes_at(candidate.position, usize_of(read_len))?;
    let Ok(parts) = decode_parts(bytes, bytes_left, version) else {
        return Ok(RecordProbeResult::NotARecord);
    };

    let record = build_record(bytes, frame, &parts, candidate);
    let stores_real_offset = record.stored.physical_offset == candidate.log_offset;
    if !candidate.follows_record && !stores_real_offset {
        return Ok(RecordProbeResult::NotARecord);
    }
    if record.has_valid_lengths
        || is_plausible_size(bytes, candidate, &record, parts.field_lengths_sum)
    {
        Ok(RecordProbeResult::Record(record))
    } else {
        Ok(RecordProbeResult::NotARecord)
    }
}

/// Returns how many bytes are needed to decode a record whose size field is `size`, or `None` if
/// its field lengths ask for more than [`MAX_RECORD_SIZE`].
#[inline(always)]
fn len_to_decode(
    window: &mut ReadWindow<'_>,
    candidate: &RecordCandidate<'_>,
    size: u64,
    version: MessageVersion,
) -> Result<Option<u64>, ReadError> {
    // Also read the next record's size and magic code, which show whether this record's size is
    // right.
    let mut len = size.saturating_add(FRAME_LEN);
    loop {
        let bytes = window.bytes_at(candidate.position, usize_of(len))?;
        let needed = match decode_parts(bytes, candidate.bytes_left, version) {
            Err(NeededBytes(needed)) => needed,
            Ok(parts) => parts
                .field_lengths_sum
                .unwrap_or(0)
                .saturating_add(FRAME_LEN),
        };
        if needed <= len {
            return Ok(Some(len));
        }
        if needed > MAX_RECORD_SIZE {
            return Ok(None);
        }
        len = needed;
    }
}

/// Returns true if a record's size field is plausible although the field lengths do not add up to
/// that size. `bytes` begin with the record, and include the size and magic code of the next one.
fn is_plausible_size(
    bytes: &[u8],
    candidate: &RecordCandidate<'_>,
    record: &Record<'_>,
    field_lengths_sum: Option<u64>,
) -> bool {
    let size = pos_of(record.size);
    let frame_at = |position: u64| {
        let rest = bytes.get(usize_of(position)..).unwrap_or(&[]);
        message::parse_size_and_magic(&mut Cursor::whole(rest), &mut ()).ok()
    };
    let begins_record = |frame: Frame| {
        MessageVersion::is_message(frame.magic) || frame.magic == message::BLANK_MAGIC
    };
    let is_unwritten = |frame: Frame| frame.magic == 0 && frame.total_size == 0;
    // The size field must be the corrupt one if the other fields end exactly where another record
    // or unwritten space begins. In the case of unwritten space, the body and the properties must
    // also be intact.
    let ends_elsewhere = field_lengths_sum.and_then(frame_at).is_some_and(|frame| {
        begins_record(frame)
            || (is_unwritten(frame)
                && record.has_intact_body
                && is_nonempty_without_zeros(record.properties))
    });
    if ends_elsewhere || contains_other_record(bytes, size) {
        return false;
    }
    // Either the record's start or its end must fit into the log.
    if candidate.follows_record && record.stored.physical_offset == candidate.log_offset {
        return true;
    }
    match frame_at(size) {
        Some(frame) => begins_record(frame) || is_unwritten(frame),
        None => size == candidate.bytes_left,
    }
}

/// Returns true if `bytes` have the magic code of a record that would begin at `1..size`.
fn contains_other_record(bytes: &[u8], size: u64) -> bool {
    let search_start = usize_of(message::MAGIC_AT.saturating_add(1));
    let search_end = usize_of(size.saturating_add(FRAME_LEN - 1)).min(bytes.len());
    bytes
        .get(search_start..search_end)
        .is_some_and(|inside| message::find_magic(inside).is_some())
}

/// The parts of a record that can be decoded.
struct DecodedParts<'w> {
    stored_fields: StoredHeaderFields,
    header: Option<RecordHeaderAndBody<'w>>,
    trailer: Option<TopicAndProperties<'w>>,
    /// The sum of the field lengths, if all of them were read.
    field_lengths_sum: Option<u64>,
}

/// The error for a buffer that ends too early. It has the length that the buffer must have.
struct NeededBytes(u64);

/// Decodes a record up to its first damaged part. `bytes_left` counts to the end of the file.
#[inline(always)]
fn decode_parts(
    bytes: &[u8],
    bytes_left: u64,
    version: MessageVersion,
) -> Result<DecodedParts<'_>, NeededBytes> {
    let mut cursor = Cursor::new(bytes, bytes_left);
    // These fields have fixed positions, so even the shortest record has them.
    let too_short = |_| NeededBytes(pos_of(MIN_RECORD_SIZE));
    let stored_fields = read_stored_fields(&mut cursor.clone()).map_err(too_short)?;
    message::parse_size_and_magic(&mut cursor, &mut ()).map_err(too_short)?;
    let with_body = true;
    let header = decoded_or_needed_bytes(message::parse_header_and_body(
        &mut cursor,
        None,
        with_body,
        &mut (),
    ))?;
    let trailer = if header.is_some() {
        decoded_or_needed_bytes(message::parse_topic_and_properties(
            &mut cursor,
            version,
            None,
            &mut (),
        ))?
    } else {
        None
    };
    Ok(DecodedParts {
        stored_fields,
        header,
        trailer,
        field_lengths_sum: trailer.map(|_| u64_of(cursor.pos())),
    })
}

/// Returns `None` for a damaged part of a record, and the number of bytes needed as the error for
/// an incomplete one.
#[inline(always)]
fn decoded_or_needed_bytes<T>(part: Result<T, RecordParseError>) -> Result<Option<T>, NeededBytes> {
    match part {
        Err(RecordParseError::Stop(CursorError::NeedMore { bytes })) => {
            Err(NeededBytes(u64_of(bytes)))
        }
        part => Ok(part.ok()),
    }
}

fn read_stored_fields(cursor: &mut Cursor<'_>) -> Result<StoredHeaderFields, CursorError> {
    cursor.take(8)?;
    let body_crc = u32_bits(cursor.i32()?);
    let queue_id = cursor.i32()?;
    cursor.take(4)?;
    Ok(StoredHeaderFields {
        body_crc,
        queue_id,
        queue_offset: cursor.i64()?,
        physical_offset: cursor.i64()?,
        sys_flag: cursor.i32()?,
    })
}

/// Builds a record from the parts that could be decoded, and notes which of them are
/// consistent.
fn build_record<'w>(
    bytes: &'w [u8],
    frame: Frame,
    parts: &DecodedParts<'w>,
    candidate: &RecordCandidate<'_>,
) -> Record<'w> {
    let size = pos_of(i64::from(frame.total_size));
    let has_valid_lengths = parts.field_lengths_sum == Some(size);
    let bytes = bytes.get(..usize_of(size)).unwrap_or(bytes);
    let computed_crc = intact_body_crc(bytes, parts.stored_fields, has_valid_lengths);
    let topic = parts.trailer.map(|trailer| trailer.topic);
    Record {
        place: Location::before(candidate.path, candidate.position, size),
        offset: candidate.log_offset,
        size: long_of(size),
        bytes,
        stored: parts.stored_fields,
        store_timestamp: parts.header.map(|header| header.store_timestamp),
        topic: topic.filter(|topic| message::is_topic(topic)),
        properties: parts.trailer.map_or(&[], |trailer| trailer.properties),
        has_valid_lengths,
        has_intact_body: computed_crc.is_some(),
        has_valid_ports: parts
            .header
            .as_ref()
            .is_some_and(RecordHeaderAndBody::has_valid_ports),
        body_crc: computed_crc.unwrap_or(parts.stored_fields.body_crc),
    }
}

/// Returns the computed checksum of the body if the body is the one that was originally stored.
fn intact_body_crc(
    record: &[u8],
    stored: StoredHeaderFields,
    has_valid_lengths: bool,
) -> Option<u32> {
    let host_lengths = (
        message::born_host_len(stored.sys_flag),
        message::store_host_len(stored.sys_flag),
    );
    if let Some((body, after_body)) = body_at(record, host_lengths) {
        let computed = rocketmq_crc32(body);
        let is_intact = if body.is_empty() {
            // Zeroed bytes also look like an empty body with checksum 0, so also require valid
            // lengths or a non-zero byte after the body.
            stored.body_crc == 0 && (has_valid_lengths || after_body.iter().any(|byte| *byte != 0))
        } else {
            // If the queue id is damaged, accept a checksum mismatch: the checksum is stored just
            // before the queue id and was probably overwritten too.
            checksums_nearly_match(stored.body_crc, computed)
                || (has_valid_lengths && !is_queue_id(stored.queue_id))
        };
        if is_intact {
            return Some(computed);
        }
    }
    if has_valid_lengths {
        return None;
    }
    // A corrupt `sysFlag` gives wrong host lengths and so a wrong body position.
    matching_crc_for_any_host_lengths(record, stored.body_crc)
}

/// Locates the body with each combination of IPv4 and IPv6 hosts, and returns the checksum of the
/// first non-empty one that matches `stored_crc`.
fn matching_crc_for_any_host_lengths(record: &[u8], stored_crc: u32) -> Option<u32> {
    let combinations = [
        (IPV4_HOST_LEN, IPV4_HOST_LEN),
        (IPV6_HOST_LEN, IPV4_HOST_LEN),
        (IPV4_HOST_LEN, IPV6_HOST_LEN),
        (IPV6_HOST_LEN, IPV6_HOST_LEN),
    ];
    combinations.into_iter().find_map(|host_lengths| {
        let (body, _) = body_at(record, host_lengths)?;
        let computed = rocketmq_crc32(body);
        (!body.is_empty() && checksums_nearly_match(stored_crc, computed)).then_some(computed)
    })
}

/// Returns the body and the bytes after it, given the lengths of the born host and the store host.
fn body_at(record: &[u8], (born, store): (i32, i32)) -> Option<(&[u8], &[u8])> {
    let at = born.saturating_add(store).saturating_add(68);
    let (length, rest) = record
        .get(usize::try_from(at).ok()?..)?
        .split_first_chunk()?;
    let length = usize::try_from(i32::from_be_bytes(*length)).ok()?;
    rest.split_at_checked(length)
}

/// Returns true if `id` is a plausible queue id. Ids start at 0, and no real topic has 32,768
/// queues.
pub fn is_queue_id(id: i32) -> bool {
    (0..1 << 15).contains(&id)
}

/// Returns true if `bytes` are not empty and contain no zero byte. Zeros in a text field indicate
/// unwritten space.
fn is_nonempty_without_zeros(bytes: &[u8]) -> bool {
    !bytes.is_empty() && !bytes.contains(&0)
}

/// Returns true if two checksums differ in at most one bit. In that case the body is intact and the
/// stored checksum has a flipped bit, because a change to the body would alter many bits of the
/// checksum.
pub fn checksums_nearly_match(stored: u32, computed: u32) -> bool {
    (stored ^ computed).count_ones() <= 1
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::format::layout;
    use crate::startup::record::check_message::tests::encode_message;
    use std::rc::Rc;
    use storescope_bytes::store::cache::Cache;

    const FILE_BYTES: i64 = 1 << 20;

    /// Scans a log of two files.
    fn announces_runs(second_file_start: i64) -> bool {
        let mut store = Store::new("store");
        for start in [0, second_file_start] {
            let mut bytes = encode_message("Orders", b"body", "KEYS\x01k\x02");
            let store_ms = 1i64;
            bytes[28..36].copy_from_slice(&start.to_be_bytes());
            bytes[56..64].copy_from_slice(&store_ms.to_be_bytes());
            bytes.resize(FILE_BYTES as usize, 0);
            let path = layout::commit_log_dir().join(&layout::file_name(start));
            store.insert(path, Rc::new(bytes));
        }
        let _cache = Cache::wrap_store_files(&mut store);
        let mut has_runs = false;
        scan_log(&store, RecordDetail::Runs, &mut |item| {
            has_runs |= matches!(item, ScanItem::Run { .. });
            Ok(())
        })
        .unwrap();
        has_runs
    }

    #[test]
    fn a_log_with_overlapping_files_has_no_runs() {
        assert!(announces_runs(FILE_BYTES));
        assert!(!announces_runs(FILE_BYTES / 2));
    }
}
