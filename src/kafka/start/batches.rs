//! Batches of a segment's file, one after the other, as `FileLogInputStream` gives them: without looking whether they are sound.

use super::ahead::Ahead;
use super::{Failure, Run, Thrown, failure};
use crate::decode::num::usize_of;
use crate::facts;
use crate::kafka::format::batch::{self, Beyond, Header};
use crate::kafka::format::compression::Zstd;
use crate::kafka::format::legacy::{self, Message};
use crate::kafka::format::metadata_record;
use crate::kafka::format::record::{self, Fault, Record, Records};
use crate::kafka::release::Reading;
use crate::kafka::rules;
use crate::recovery::{Fact, Place};
use crate::store::{ReadAt, ReadError, StorePath, Window};
use std::ops::Range;

/// A top-level batch or message.
#[derive(Clone, Debug)]
pub(crate) struct Batch {
    pub position: u64,
    /// With offset and length field.
    pub size: u64,
    pub offset: i64,
    pub magic: i8,
    pub header: Header,
    /// Read by a release that knows no v2: whatever the magic says, it is a message.
    is_message: bool,
    /// Another thread has found that its checksum holds.
    pub is_sound: bool,
}

/// The largest message that a release reads, where it looks.
pub(crate) type Largest = Option<i32>;

pub(crate) struct Batches<'f> {
    pub window: Window<'f>,
    path: &'f StorePath,
    position: u64,
    end: u64,
    largest: Largest,
    reading: Reading,
    /// Bytes that came out of batches so far.
    opened: u64,
    pub ahead: Option<Ahead>,
}

impl<'f> Batches<'f> {
    /// From a position to an end, which may be before the file's.
    pub fn new(file: &'f dyn ReadAt, path: &'f StorePath, position: u64, end: u64) -> Self {
        Self {
            window: Window::scan(file).at_most(end.saturating_sub(position)),
            path,
            position,
            end,
            largest: None,
            reading: Reading::Batches,
            opened: 0,
            ahead: None,
        }
    }

    /// For a check of each batch in a part of its file, from front to back: a crew helps.
    pub fn helped(mut self, file: &dyn ReadAt, part: Range<u64>) -> Self {
        self.ahead = Ahead::of(file, part);
        self
    }

    /// For a few batches: reads less at once.
    pub fn look(file: &'f dyn ReadAt, path: &'f StorePath, position: u64, end: u64) -> Self {
        Self {
            window: Window::look(file).at_most(end.saturating_sub(position)),
            ..Self::new(file, path, position, end)
        }
    }

    pub fn path(&self) -> &StorePath {
        self.path
    }

    pub fn position(&self) -> u64 {
        self.position
    }

    pub fn next(&mut self) -> Run<Option<Batch>> {
        let least = match self.is_of_messages() {
            false => batch::HEADER_TO_MAGIC,
            true => batch::LOG_OVERHEAD,
        };
        let header_end = self.position.saturating_add(least);
        // Up to 0.10.1 the last twelve bytes of a file are read as a header, though nothing can follow them.
        if header_end > self.end || header_end == self.end && !self.reading.ends_at_short() {
            return Ok(None);
        }
        let ahead = self.ahead.as_mut();
        let (header, is_sound) = match ahead.and_then(|ahead| ahead.sound_at(self.position)) {
            Some(header) => (header, !self.is_of_messages()),
            None => (self.header()?, false),
        };
        let (Ok(offset), Ok(length)) = (header.offset(), header.length()) else {
            return Err(self.beyond().into());
        };
        let magic = header.magic().unwrap_or(0);
        if length < legacy::SMALLEST && self.reading.ends_at_short() {
            return Ok(None);
        }
        if length < legacy::SMALLEST {
            return Err(Thrown::Corrupt(Failure {
                rule: &rules::CHECK_SIZE,
                place: Some(Place::before(self.path, self.position.saturating_add(8), 4)),
                facts: facts! { path = self.path, at = self.position, size = length, least = legacy::SMALLEST },
            }));
        }
        if let Some(largest) = self.largest.filter(|largest| length > *largest) {
            return Err(Thrown::Corrupt(Failure {
                rule: &rules::CHECK_LARGEST,
                place: Some(Place::before(self.path, self.position.saturating_add(8), 4)),
                facts: facts! { path = self.path, at = self.position, size = length, largest = largest },
            }));
        }
        let size = u64::try_from(length)
            .unwrap_or(0)
            .saturating_add(batch::LOG_OVERHEAD);
        let end = self.position.saturating_add(size);
        let is_taken_to_fit = self.reading == Reading::BatchesOfAnySize && end > MOST_BYTES;
        if is_taken_to_fit {
            return Err(failure(
                self.path,
                self.position,
                "a size that fits into no file",
            ));
        }
        if end > self.end {
            return Ok(None);
        }
        let batch = Batch {
            position: self.position,
            size,
            offset,
            magic,
            header,
            is_message: self.is_of_messages(),
            is_sound,
        };
        self.position = self.position.saturating_add(size);
        Ok(Some(batch))
    }

    fn header(&mut self) -> Result<Header, ReadError> {
        let head = self.window.from(self.position, batch::HEADER);
        head.map(Header::new)
            .map_err(|error| error.in_file(self.path.as_str()))
    }

    /// Behind the last batch: what is left may be the beginning of one that does not fit. The broker ends its walk there without a word, and
    /// cuts; here it has a rule, for whoever wants to know why.
    pub fn ensure_nothing_is_torn(&mut self) -> Run {
        let left = self.end.saturating_sub(self.position);
        let smallest = batch::LOG_OVERHEAD.saturating_add(legacy::SMALLEST.unsigned_abs().into());
        let torn = self.peek(self.end)?;
        let needed = torn.map_or(smallest, |torn| torn.size.max(smallest));
        if left == 0 || needed <= left {
            return Ok(());
        }
        Err(Thrown::Corrupt(Failure {
            rule: &rules::CHECK_TORN,
            place: Some(Place::before(self.path, self.position, left)),
            facts: facts! { path = self.path, at = self.position, size = needed, left = left },
        }))
    }

    /// Offset and length where the next message would be, whole or not.
    pub fn peek(&mut self, end: u64) -> Run<Option<Batch>> {
        if self.position.saturating_add(batch::LOG_OVERHEAD) >= end {
            return Ok(None);
        }
        let header = self.header()?;
        let (Ok(offset), Ok(length)) = (header.offset(), header.length()) else {
            return Ok(None);
        };
        let size = u64::try_from(length).unwrap_or(0);
        Ok(Some(Batch {
            position: self.position,
            size: size.saturating_add(batch::LOG_OVERHEAD),
            offset,
            magic: header.magic().unwrap_or(0),
            header,
            is_message: true,
            is_sound: false,
        }))
    }

    /// The next one, also above the largest size.
    pub fn next_of_any_size(&mut self) -> Run<Option<Batch>> {
        let largest = self.largest.take();
        let next = self.next();
        self.largest = largest;
        next
    }

    pub fn skip_to(&mut self, position: u64) {
        self.position = position;
    }

    pub fn read_as(mut self, reading: Reading) -> Self {
        self.reading = reading;
        self
    }

    pub fn with_largest(mut self, largest: Largest) -> Self {
        self.largest = largest;
        self
    }

    pub fn is_of_messages(&self) -> bool {
        self.reading.is_of_messages()
    }

    fn inner(&self) -> legacy::Inner {
        match self.reading {
            Reading::Messages => legacy::Inner::Relative { up_to_cuts: false },
            Reading::MessagesUpToCuts => legacy::Inner::Relative { up_to_cuts: true },
            Reading::MessagesToTheFirstShort => legacy::Inner::OfAnyMagic,
            Reading::MessagesOfOneMagic => legacy::Inner::OfOneMagic,
            Reading::MessagesOneByOneInV0 => legacy::Inner::OneByOneInV0,
            Reading::OldestMessages => legacy::Inner::OneByOne,
            Reading::UnpackedMessages => legacy::Inner::AsTheyStand,
            _ => legacy::Inner::Checked,
        }
    }

    fn beyond(&self) -> Failure {
        header_beyond(self.path, self.position)
    }

    /// All bytes of a batch.
    pub fn bytes(&mut self, batch: &Batch) -> Run<&[u8]> {
        let ahead = self.ahead.as_ref();
        if let Some(noted) = ahead.and_then(|ahead| ahead.whole(batch.position..batch.end())) {
            return Ok(noted);
        }
        let size = usize_of(batch.size);
        let bytes = self.window.from(batch.position, size);
        let bytes = bytes.map_err(|error| error.in_file(self.path.as_str()))?;
        Ok(bytes.get(..size).unwrap_or(bytes))
    }

    /// `RecordBatch.ensureValid`: the checksum, and of v2 that there is a whole header.
    pub fn ensure_valid(&mut self, batch: &Batch) -> Run {
        if batch.is_sound {
            return Ok(());
        }
        let corrupt = |rule, place, facts| Err(Thrown::Corrupt(Failure { rule, place, facts }));
        let path = self.path;
        let at = batch.position;
        if batch.is_v2() && batch.size < batch::HEADER_U64 {
            return corrupt(
                &rules::CHECK_OVERHEAD,
                Some(Place::before(path, at, batch.size)),
                facts! { path = path, at = at, size = batch.size, least = batch::HEADER_U64 },
            );
        }
        let bytes = self.bytes(batch)?;
        let (stored, computed) = if batch.is_v2() {
            (batch.header.crc(), batch::computed_crc(bytes))
        } else {
            let message = Message::new(bytes.get(12..).unwrap_or(&[]));
            (batch.header.legacy_crc(), message.computed_crc())
        };
        let stored = stored.unwrap_or(0);
        if stored == computed {
            return Ok(());
        }
        let field = if batch.is_v2() { 17 } else { 12 };
        let rule = if batch.is_v2() {
            &rules::CHECK_CRC32C
        } else {
            &rules::CHECK_CRC32
        };
        corrupt(
            rule,
            Some(Place::before(path, at.saturating_add(field), 4)),
            facts! { path = path, at = at, offset = batch.offset, stored = Fact::content(stored), computed = Fact::content(computed), size = batch.size },
        )
    }

    /// The records of a batch, unpacked.
    pub fn records(&mut self, batch: &Batch) -> Run<Records> {
        self.records_by(batch, record::records)
    }

    /// Returns true if a crew has already found that a client gets every offset of the batch that was returned last.
    pub fn is_known_dense(&self, batch: &Batch) -> bool {
        let is_dense = |ahead: &Ahead| ahead.is_dense(batch.position);
        batch.is_sound && self.ahead.as_ref().is_some_and(is_dense) && !self.has_unknown_zstd(batch)
    }

    /// What the first record of a control batch is called.
    pub fn control_name(&mut self, batch: &Batch) -> Run<Option<&'static str>> {
        let read = self.records(batch)?;
        let first = read.records.first().filter(|_| batch.is_control());
        let control = first.and_then(|first| {
            metadata_record::read_control(first.key.as_deref()?, first.value.as_deref()?)
        });
        Ok(control.map(|control| control.name))
    }

    /// The same as a client has them: of a broken batch those before the fault.
    pub fn streamed(&mut self, batch: &Batch) -> Run<Records> {
        self.records_by(batch, record::streamed)
    }

    fn records_by(&mut self, batch: &Batch, read: fn(&[u8], Zstd) -> Records) -> Run<Records> {
        if self.opened > self.most_opened() {
            return Ok(Records::fails(Fault::TooLarge));
        }
        if self.has_unknown_zstd(batch) {
            return Ok(Records::fails(UNKNOWN_CODEC));
        }
        let is_v2 = batch.is_v2();
        let offset = batch.offset;
        let inner = self.inner();
        let zstd = match self.reading {
            Reading::BatchesByOldZstd => Zstd::ToTheLastFrame,
            _ => Zstd::ToTheEnd,
        };
        let bytes = self.bytes(batch)?;
        let records = if is_v2 {
            read(bytes, zstd)
        } else {
            let message = Message::new(bytes.get(12..).unwrap_or(&[]));
            legacy::records(message, offset, inner, i32::MAX)
        };
        let opened = records.records.iter().map(Record::size);
        self.opened = opened.fold(self.opened, u64::saturating_add);
        Ok(records)
    }

    /// Packed by a codec that came later.
    pub fn has_unknown_zstd(&self, batch: &Batch) -> bool {
        let header = &batch.header;
        let codec = match batch.is_v2() {
            true if header.count() == Ok(0) => return false,
            true => header.attributes().map(|bits| bits & batch::CODEC_MASK),
            false => header
                .legacy_attributes()
                .map(|bits| i16::from(bits) & batch::CODEC_MASK),
        };
        self.reading.lacks_zstd() && codec == Ok(batch::ZSTD)
    }

    /// No codec gives so much of what people write: a small file that opens to gigabytes is not opened to its end.
    fn most_opened(&self) -> u64 {
        let packed = self.window.file_size();
        packed.saturating_mul(64).saturating_add(512 << 20)
    }

    /// The messages of a top-level one, as a client has them: offset, and whether the checksum holds.
    pub fn messages(&mut self, batch: &Batch) -> Run<Vec<(i64, bool)>> {
        let (offset, path, at) = (batch.offset, self.path, batch.position);
        let inner = self.inner();
        let bytes = self.bytes(batch)?;
        let message = Message::new(bytes.get(12..).unwrap_or(&[]));
        legacy::messages(message, offset, inner).map_err(|fault| fault_thrown(fault, path, at))
    }

    /// `RecordBatch.baseOffset`: of a wrapper only unpacking tells.
    pub fn base_offset(&mut self, batch: &Batch) -> Run<i64> {
        if batch.is_v2() {
            return Ok(batch.offset);
        }
        let (offset, path) = (batch.offset, self.path);
        let at = batch.position;
        if self.has_unknown_zstd(batch) {
            return Err(fault_thrown(UNKNOWN_CODEC, path, at));
        }
        let inner = self.inner();
        let bytes = self.bytes(batch)?;
        let message = Message::new(bytes.get(12..).unwrap_or(&[]));
        let first = legacy::first_offset(message, offset, inner);
        first.map_err(|fault| match fault_thrown(fault, path, at) {
            Thrown::Corrupt(failure) => Thrown::Corrupt(Failure {
                rule: &rules::CHECK_WRAPPER,
                ..failure
            }),
            other => other,
        })
    }
}

const UNKNOWN_CODEC: Fault = Fault::Throws("unknown compression type");

/// Where Java's numbers end.
const MOST_BYTES: u64 = 0x7fff_ffff;

/// A batch whose records cannot be read: damage, or the end of loading.
pub(crate) fn fault_thrown(fault: Fault, path: &StorePath, at: u64) -> Thrown {
    let failure = |rule, why: &'static str| Failure {
        rule,
        place: Some(Place::before(path, at, 0)),
        facts: facts! { path = path, at = at, why = why },
    };
    match fault {
        Fault::Invalid(why) => Thrown::Corrupt(failure(&rules::CHECK_CONTROL, why)),
        Fault::Throws(why) => Thrown::Fails(failure(&rules::LOAD_THROWS, why)),
        Fault::TooLarge => Thrown::Read(ReadError {
            file: path.as_str().to_owned(),
            offset: at,
            len: 0,
            why: fault.why().to_owned(),
        }),
    }
}

fn header_beyond(path: &StorePath, at: u64) -> Failure {
    Failure {
        rule: &rules::LOAD_THROWS,
        place: Some(Place::before(path, at, 0)),
        facts: facts! { path = path, at = at, why = "a header reaches behind the end of the file" },
    }
}

impl Batch {
    /// A client reads no other, though a broker may take it for v2.
    pub fn has_known_magic(&self) -> bool {
        self.is_message || (0..=2).contains(&self.magic)
    }

    /// Whether it has fewer records than offsets: the others were compacted away.
    pub fn lacks_records(&self) -> bool {
        let (count, delta) = (self.header.count(), self.header.last_offset_delta());
        self.is_v2() && count.is_ok_and(|count| delta.is_ok_and(|last| (0..=last).contains(&count)))
    }

    /// Ends of transactions and the like: no consumer sees them.
    pub fn is_control(&self) -> bool {
        let attributes = self.header.attributes();
        self.is_v2() && attributes.is_ok_and(|attributes| attributes & batch::CONTROL != 0)
    }

    /// Returns true for the records and the marker of a transaction.
    pub fn is_transactional(&self) -> bool {
        let attributes = self.header.attributes();
        self.is_v2() && attributes.is_ok_and(|attributes| attributes & batch::TRANSACTIONAL != 0)
    }

    pub fn is_v2(&self) -> bool {
        self.magic >= 2 && !self.is_message
    }

    /// The header's field, or Kafka's exception where the header reaches behind the file.
    pub fn field<T>(&self, path: &StorePath, field: Result<T, Beyond>) -> Run<T> {
        let whole = !self.is_v2() || self.header.is_whole();
        match field {
            Ok(value) if whole => Ok(value),
            _ => Err(header_beyond(path, self.position).into()),
        }
    }

    pub fn last_offset(&self, path: &StorePath) -> Run<i64> {
        if !self.is_v2() {
            return Ok(self.offset);
        }
        let delta = self.field(path, self.header.last_offset_delta())?;
        Ok(self.offset.wrapping_add(i64::from(delta)))
    }

    pub fn max_timestamp(&self, path: &StorePath) -> Run<i64> {
        if self.is_v2() {
            self.field(path, self.header.max_timestamp())
        } else {
            self.field(path, self.header.legacy_timestamp())
        }
    }

    pub fn end(&self) -> u64 {
        self.position.saturating_add(self.size)
    }
}

/// How many records a batch says it has; of a wrapper, unknown without unpacking.
pub(crate) fn record_count(batch: &Batch) -> Option<u64> {
    if !batch.is_v2() {
        let is_plain = batch
            .header
            .legacy_attributes()
            .is_ok_and(|attributes| attributes & 7 == 0);
        return is_plain.then_some(1);
    }
    u64::try_from(batch.header.count().ok()?).ok()
}

/// The most records that so many bytes can hold. Each tells its own offset, which no codec packs into less than a bit; what says that it
/// has more is damaged, and is not to be counted through.
pub(crate) fn most_records(bytes: u64) -> u64 {
    bytes.saturating_mul(8)
}

/// Where the next batch begins.
pub(crate) fn position_after(batch: &Batch) -> u64 {
    batch.end()
}

/// Bytes of a whole file, however large it says to be at most.
pub(crate) fn small_file(file: &dyn ReadAt) -> Result<Vec<u8>, ReadError> {
    const MOST: u64 = 64 << 20;
    let mut bytes = vec![0; usize_of(file.size().min(MOST))];
    file.read_exact_at(0, &mut bytes)?;
    Ok(bytes)
}
