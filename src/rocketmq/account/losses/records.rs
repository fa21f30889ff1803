//! The log as it was dropped, from front to back: records, and the trouble between them.
//!
//! A start ends at the first record that is not good; this goes on behind it. Something is a record if and only if (1) its magic code is a
//! message's, (2) it begins where the one before it ends, or says that it stands where it stands, and (3) its size is the one that was
//! stored: the lengths of its parts sum to it, or no other record begins before its end and something speaks for it (see [`is_size`]).
//! What is in it may be damaged all the same.

mod whole;

pub(crate) use whole::WholeRecords;

use crate::decode::crc::rocketmq_crc32;
use crate::decode::num::{long_of, pos_of, u32_bits, u64_of, usize_of};
use crate::decode::{Cursor, Stop};
use crate::recovery::Place;
use crate::rocketmq::format::layout::{Layout, Role};
use crate::rocketmq::format::message::{self, Broken, Frame, Head, Tail, Transaction, Version};
use crate::rocketmq::format::{dledger, topics};
use crate::store::stripes::{Offer, Stripes};
use crate::store::{ReadError, Store, StorePath, Window};
use std::ops::Range;

/// Bytes of a record with neither body nor topic nor properties.
pub const SHORTEST: i64 = 91;
/// A size beyond it is taken for damage: the largest message that a broker takes is 4 MiB, unless its settings say more.
const LONGEST: u64 = 64 << 20;

pub enum Piece<'r> {
    Record(Record<'r>),
    /// Log offsets at which no record stands: damage, a file that is missing, what was never written, all behind the last file.
    Trouble(Range<i64>),
}

/// A record with the size and the magic code that were stored.
pub struct Record<'r> {
    pub place: Place,
    /// Where it stands in the log.
    pub offset: i64,
    pub size: i64,
    /// All of it; nothing for who [`Needs::Fields`].
    pub bytes: &'r [u8],
    pub says: Says,
    pub store_timestamp: Option<i64>,
    /// `None` where none can be read.
    pub topic: Option<&'r [u8]>,
    pub properties: &'r [u8],
    /// The parts have the lengths that they say.
    pub is_sound: bool,
    /// The body is the one that was stored.
    pub has_its_body: bool,
    /// Its hosts have ports that there can be: of any other a client makes no address, and gives up.
    pub has_ports: bool,
    /// The checksum of the body that was stored, as far as anybody knows.
    pub body_crc: u32,
}

impl Record<'_> {
    /// Where it ends in the log.
    pub fn end(&self) -> i64 {
        self.offset.saturating_add(self.size)
    }

    /// Returns the body, which is empty for a visitor that [`Needs::Fields`].
    pub(crate) fn body(&self) -> &[u8] {
        let flag = self.says.sys_flag;
        let hosts = (message::born_host_len(flag), message::store_host_len(flag));
        body_at(self.bytes, hosts).map_or(&[], |(body, _)| body)
    }

    pub(crate) fn is_in_topic(&self, topic: &str) -> bool {
        self.topic == Some(topic.as_bytes())
    }

    /// Returns true if zeros have replaced the properties by which an application finds the message or the broker routes it.
    ///
    /// The body checksum does not cover the properties, so recovery accepts such a record.
    pub(crate) fn has_lost_identity(&self) -> bool {
        if !self.properties.ends_with(&[0]) {
            return false;
        }
        let needed: &[&str] = match self.topic.map(message::text).as_deref() {
            Some(topics::SCHEDULE | topics::HALF) => &["REAL_TOPIC", "REAL_QID"],
            Some(topics::TIMER) => &["REAL_TOPIC", "REAL_QID", "TIMER_OUT_MS"],
            Some(topics::OP) => &["TAGS"],
            _ => &["KEYS"],
        };
        needed.iter().any(|name| {
            message::property_value(self.properties, name).is_none_or(|value| value.contains(&0))
        })
    }

    /// Prepared and rolled-back transactions are in no queue, and have no offset in one.
    pub fn is_of_a_queue(&self) -> bool {
        let transaction = message::transaction(self.says.sys_flag);
        matches!(transaction, Transaction::None | Transaction::Commit)
            || self.says.queue_offset != 0
    }
}

/// The fields at the front of a record, which no checksum covers.
#[derive(Clone, Copy)]
pub struct Says {
    pub body_crc: u32,
    pub queue_id: i32,
    pub queue_offset: i64,
    pub physical_offset: i64,
    pub sys_flag: i32,
}

/// What a visitor needs of the records.
#[derive(Clone, Copy, PartialEq)]
pub enum Needs {
    /// [`Record::bytes`]
    Bytes,
    /// All else: so a crew can read those that are whole.
    Fields,
}

/// Reads all files of the log. Told of trouble, a visitor knows that no record stands there; records come in the order of the log.
pub fn each_piece(
    store: &Store,
    needs: Needs,
    visit: &mut dyn FnMut(Piece<'_>) -> Result<(), ReadError>,
) -> Result<(), ReadError> {
    each_piece_from(store, i64::MIN, needs, visit)
}

/// The same without the files that begin before an offset.
pub fn each_piece_from(
    store: &Store,
    from: i64,
    needs: Needs,
    visit: &mut dyn FnMut(Piece<'_>) -> Result<(), ReadError>,
) -> Result<(), ReadError> {
    let mut end = None;
    for (start, path) in files(store) {
        if start < from {
            continue;
        }
        if let Some(end) = end.filter(|end| *end < start) {
            visit(Piece::Trouble(end..start))?;
        }
        end = Some(each_in_file(store, &path, start, needs, visit)?);
    }
    visit(Piece::Trouble(end.unwrap_or(0)..i64::MAX))
}

/// The record at a log offset, in the file that begins at `start`.
pub fn at<'w>(
    window: &'w mut Window<'_>,
    path: &StorePath,
    start: i64,
    offset: i64,
) -> Result<Option<Record<'w>>, ReadError> {
    let at = pos_of(offset.saturating_sub(start));
    let stretch = Stretch {
        path,
        at,
        offset,
        left: window.file_size().saturating_sub(at),
        in_line: true,
    };
    Ok(match look(window, &stretch)? {
        Look::Record(record) => Some(record),
        _ => None,
    })
}

/// Where each file of the log begins, in order.
pub fn files(store: &Store) -> Vec<(i64, StorePath)> {
    let layout = Layout::of(store);
    let starts = layout.files().filter_map(|(path, role)| match role {
        Role::CommitLog { start } => Some(((*start)?, path.clone())),
        _ => None,
    });
    let mut files: Vec<_> = starts.collect();
    files.sort_unstable();
    files
}

/// Says where the file ends in the log.
fn each_in_file(
    store: &Store,
    path: &StorePath,
    start: i64,
    needs: Needs,
    visit: &mut dyn FnMut(Piece<'_>) -> Result<(), ReadError>,
) -> Result<i64, ReadError> {
    let Some(file) = store.get(path) else {
        return Ok(start);
    };
    let size = file.size();
    let offset = |at: u64| start.saturating_add(long_of(at));
    let error = |error: ReadError| error.in_file(path.as_str());
    let mut window = Window::scan(&**file);
    let mut at = 0u64;
    let mut trouble: Option<u64> = None;
    let stripes = (needs == Needs::Fields).then(|| Stripes::of(&**file, WholeRecords));
    let mut stripes = stripes.flatten();
    while at.saturating_add(8) <= size {
        // Behind trouble a record has to say that it stands there, which no crew asks.
        if let Some(stripes) = stripes.as_mut().filter(|_| trouble.is_none())
            && let Offer::Stretch(whole) = stripes.offer_at(at)
        {
            whole::noted(&whole, path, start)
                .try_for_each(|record| visit(Piece::Record(record)))?;
            at = whole.stop;
            continue;
        }
        let stretch = Stretch {
            path,
            at,
            offset: offset(at),
            left: size.saturating_sub(at),
            in_line: trouble.is_none(),
        };
        match look(&mut window, &stretch).map_err(error)? {
            Look::Filler => break,
            Look::Record(mut record) => {
                if needs == Needs::Fields {
                    record.bytes = &[];
                }
                if let Some(from) = trouble.take() {
                    visit(Piece::Trouble(offset(from)..offset(at)))?;
                }
                at = at.saturating_add(pos_of(record.size));
                visit(Piece::Record(record))?;
            }
            Look::Nothing => {
                let bytes = window.from(at, dledger::HEADER).map_err(error)?;
                if let Some(own) = dledger::own_bytes(bytes, stretch.offset, stretch.left) {
                    at = at.saturating_add(own);
                    continue;
                }
                trouble.get_or_insert(at);
                at = message::next_begin(&mut window, at.saturating_add(1), size, start)
                    .map_err(error)?;
            }
        }
    }
    if let Some(from) = trouble {
        visit(Piece::Trouble(offset(from)..offset(size)))?;
    }
    Ok(offset(size))
}

/// Where a record may begin.
struct Stretch<'p> {
    path: &'p StorePath,
    at: u64,
    offset: i64,
    /// Bytes to the end of the file.
    left: u64,
    /// The record before it ends here.
    in_line: bool,
}

enum Look<'w> {
    Record(Record<'w>),
    /// Written on purpose, to the end of the file.
    Filler,
    Nothing,
}

fn look<'w>(window: &'w mut Window<'_>, stretch: &Stretch<'_>) -> Result<Look<'w>, ReadError> {
    let left = stretch.left;
    let bytes = window.from(stretch.at, 8)?;
    let Ok(frame) = message::frame(&mut Cursor::new(bytes, left), &mut ()) else {
        return Ok(Look::Nothing);
    };
    let size = pos_of(i64::from(frame.total_size));
    if frame.magic == message::BLANK_MAGIC && size == left {
        return Ok(Look::Filler);
    }
    let fits = i64::from(frame.total_size) >= SHORTEST && size <= left.min(LONGEST);
    let Some(version) = Version::of(frame.magic).filter(|_| fits) else {
        return Ok(Look::Nothing);
    };
    // Up to the frame behind the record: what stands there tells whether the size is right.
    let mut want = size.saturating_add(8);
    loop {
        let bytes = window.from(stretch.at, usize_of(want))?;
        let need = match parts(bytes, left, version) {
            Err(more) => u64_of(more),
            Ok(parts) => parts.sum.unwrap_or(0).saturating_add(8),
        };
        if need <= want {
            break;
        }
        if need > LONGEST {
            return Ok(Look::Nothing);
        }
        want = need;
    }
    let bytes = window.from(stretch.at, usize_of(want))?;
    let Ok(parts) = parts(bytes, left, version) else {
        return Ok(Look::Nothing);
    };
    let record = record(bytes, frame, &parts, stretch);
    let stands_here = record.says.physical_offset == stretch.offset;
    let is_one = (stretch.in_line || stands_here)
        && (record.is_sound
            || is_size(
                bytes,
                left,
                &record,
                parts.sum,
                stretch.in_line && stands_here,
            ));
    Ok(if is_one {
        Look::Record(record)
    } else {
        Look::Nothing
    })
}

/// Whether the size of a record whose parts do not sum to it is the one that was stored. `is_expected`: a record was to begin here, and this
/// one says that it does.
fn is_size(
    bytes: &[u8],
    left: u64,
    record: &Record<'_>,
    sum: Option<u64>,
    is_expected: bool,
) -> bool {
    let size = pos_of(record.size);
    let frame_at = |at: u64| {
        let behind = bytes.get(usize_of(at)..).unwrap_or(&[]);
        message::frame(&mut Cursor::whole(behind), &mut ()).ok()
    };
    let begins =
        |frame: Frame| Version::is_message(frame.magic) || frame.magic == message::BLANK_MAGIC;
    let is_nothing = |frame: Frame| frame.magic == 0 && frame.total_size == 0;
    // Its parts are whole, properties and all, and end elsewhere, where the log goes on or nothing was written: then the size is what is
    // damaged.
    let ends_elsewhere = sum.and_then(frame_at).is_some_and(|frame| {
        begins(frame) || (is_nothing(frame) && record.has_its_body && is_text(record.properties))
    });
    let end = usize_of(size.saturating_add(7)).min(bytes.len());
    let holds_another = bytes
        .get(5..end)
        .is_some_and(|inside| message::find_magic(inside).is_some());
    let log_goes_on = || match frame_at(size) {
        Some(frame) => begins(frame) || is_nothing(frame),
        None => size == left,
    };
    !ends_elsewhere && !holds_another && (is_expected || log_goes_on())
}

/// As much of a record as can be read.
struct Parts<'w> {
    says: Says,
    head: Option<Head<'w>>,
    tail: Option<Tail<'w>>,
    /// What its parts sum to.
    sum: Option<u64>,
}

/// `Err`: so many bytes are needed.
#[inline(always)]
fn parts(bytes: &[u8], left: u64, version: Version) -> Result<Parts<'_>, usize> {
    let mut cursor = Cursor::new(bytes, left);
    let more = |stop: Stop| match stop {
        Stop::NeedMore { bytes } => bytes,
        Stop::Underflow { .. } => usize::MAX,
    };
    let says = says(&mut cursor.clone()).map_err(more)?;
    message::frame(&mut cursor, &mut ()).map_err(more)?;
    let head = match message::head(&mut cursor, None, true, &mut ()) {
        Err(Broken::Stop(Stop::NeedMore { bytes })) => return Err(bytes),
        head => head.ok(),
    };
    let tail = match head.map(|_| message::tail(&mut cursor, version, None, &mut ())) {
        Some(Err(Broken::Stop(Stop::NeedMore { bytes }))) => return Err(bytes),
        tail => tail.and_then(Result::ok),
    };
    Ok(Parts {
        says,
        head,
        tail,
        sum: tail.map(|_| u64_of(cursor.pos())),
    })
}

fn says(cursor: &mut Cursor<'_>) -> Result<Says, Stop> {
    cursor.take(8)?;
    let body_crc = u32_bits(cursor.i32()?);
    let queue_id = cursor.i32()?;
    cursor.take(4)?;
    Ok(Says {
        body_crc,
        queue_id,
        queue_offset: cursor.i64()?,
        physical_offset: cursor.i64()?,
        sys_flag: cursor.i32()?,
    })
}

fn record<'w>(
    bytes: &'w [u8],
    frame: Frame,
    parts: &Parts<'w>,
    stretch: &Stretch<'_>,
) -> Record<'w> {
    let size = pos_of(i64::from(frame.total_size));
    let is_sound = parts.sum == Some(size);
    let bytes = bytes.get(..usize_of(size)).unwrap_or(bytes);
    let body = body(bytes, parts.says, is_sound);
    let topic = parts.tail.map(|tail| tail.topic);
    Record {
        place: Place::before(stretch.path, stretch.at, size),
        offset: stretch.offset,
        size: long_of(size),
        bytes,
        says: parts.says,
        store_timestamp: parts.head.map(|head| head.store_timestamp),
        topic: topic.filter(|topic| is_topic(topic)),
        properties: parts.tail.map_or(&[], |tail| tail.properties),
        is_sound,
        has_its_body: body.is_some(),
        has_ports: parts.head.as_ref().is_some_and(has_ports),
        body_crc: body.unwrap_or(parts.says.body_crc),
    }
}

/// The checksum of the body, if it is the one that was stored.
fn body(record: &[u8], says: Says, is_sound: bool) -> Option<u32> {
    let told = (
        message::born_host_len(says.sys_flag),
        message::store_host_len(says.sys_flag),
    );
    if let Some((body, behind)) = body_at(record, told) {
        let computed = rocketmq_crc32(body);
        let is_it = if body.is_empty() {
            // Zeros look like that too: what follows has to speak for it.
            says.body_crc == 0 && (is_sound || behind.iter().any(|byte| *byte != 0))
        } else {
            // The checksum stands between the magic code and the queue's number: what damaged that one went over it.
            is_checksum(says.body_crc, computed) || (is_sound && !is_queue_id(says.queue_id))
        };
        if is_it {
            return Some(computed);
        }
    }
    if is_sound {
        return None;
    }
    // A damaged flag tells the wrong lengths of the two hosts, and so where the body is.
    let hosts = [(8, 8), (20, 8), (8, 20), (20, 20)];
    hosts.into_iter().find_map(|hosts| {
        let (body, _) = body_at(record, hosts)?;
        let computed = rocketmq_crc32(body);
        (!body.is_empty() && is_checksum(says.body_crc, computed)).then_some(computed)
    })
}

/// The body behind hosts of these lengths, and what follows it.
fn body_at(record: &[u8], (born, store): (i32, i32)) -> Option<(&[u8], &[u8])> {
    let at = born.saturating_add(store).saturating_add(68);
    let (length, rest) = record
        .get(usize::try_from(at).ok()?..)?
        .split_first_chunk()?;
    let length = usize::try_from(i32::from_be_bytes(*length)).ok()?;
    rest.split_at_checked(length)
}

fn has_ports(head: &Head<'_>) -> bool {
    is_port(head.born_host.port()) && is_port(head.store_host.port())
}

pub fn is_port(port: i32) -> bool {
    u16::try_from(port).is_ok()
}

/// Queues are numbered from 0, and no topic has as many.
pub fn is_queue_id(id: i32) -> bool {
    (0..1 << 15).contains(&id)
}

/// `TopicValidator`: what else stands where a topic should be is something else.
pub fn is_topic(bytes: &[u8]) -> bool {
    let is_allowed = |byte: &u8| byte.is_ascii_alphanumeric() || b"%|-_".contains(byte);
    !bytes.is_empty() && bytes.iter().all(is_allowed)
}

/// Zeros were never written.
fn is_text(bytes: &[u8]) -> bool {
    !bytes.is_empty() && !bytes.contains(&0)
}

/// One bit that differs is a bit of the checksum itself: a flipped bit of a body changes many.
pub fn is_checksum(stored: u32, computed: u32) -> bool {
    (stored ^ computed).count_ones() <= 1
}
