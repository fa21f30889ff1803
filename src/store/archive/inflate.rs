//! Random access to deflated data: a .gz file, or an entry of a .zip file.
//!
//! Deflate can only be decoded forwards. The output is therefore divided into spans of 2 MiB, and a
//! read decodes from the nearest earlier span for which a decoder state was saved. [`SeekIndex`]
//! limits the number of saved states per archive, so the states are further apart in a larger
//! archive. Stores contain many spans of zeros, and each of those is decoded only once.

use super::sequential::BufferedReader;
use super::{ArchiveDamage, past_end_error, read_by_blocks};
use crate::decode::num::{u64_of, usize_of};
use crate::store::find::is_zeros;
use crate::store::{ReadAt, ReadError};
use miniz_oxide::inflate::stream::{InflateState, MinReset, inflate};
use miniz_oxide::{DataFormat, MZFlush, MZStatus};
use std::cell::{Cell, Ref, RefCell};
use std::collections::BTreeMap;
use std::ops::Range;
use std::rc::Rc;

/// The size of a span, the chunk in which decompressed data is decoded and cached. Decoder states
/// are saved only at the start of a span.
const SPAN_BYTES: usize = 2 << 20;
/// The maximum number of saved decoder states. Each takes 43 KiB.
const MAX_SAVED_DECODERS: usize = 2048;
/// The maximum number of decompressed 2 MiB chunks that are cached.
const MAX_CACHED_SPANS: usize = 48;
/// The number of decoders that are kept at the end of a recent read, so that sequential reads can
/// resume.
const MAX_PARKED_DECODERS: usize = 8;

/// The container format around the deflated data.
#[derive(Clone, Copy)]
pub(super) enum DeflateContainer {
    /// An entry of a .zip file, whose checksum is known in advance.
    Raw { crc: u32 },
    /// One or several gzip members.
    Gzip,
}

/// Identifies a span (2 MiB of decompressed data) by the number of its file and its index within
/// that file.
type SpanKey = (u64, usize);

/// The saved decoder states and the cache of decompressed data that give random access to all
/// deflated files of one archive.
pub(super) struct SeekIndex {
    compressed: BufferedReader,
    file_count: Cell<u64>,
    /// The decoder states from which decompression can resume. One is saved every `save_interval`
    /// spans (2 MiB chunks of output).
    saved_decoders: RefCell<BTreeMap<SpanKey, Rc<ResumableInflater>>>,
    save_interval: Cell<usize>,
    parked_decoders: RefCell<Vec<(SpanKey, ResumableInflater)>>,
    cached_spans: RefCell<Vec<(SpanKey, DecodedSpan)>>,
}

impl SeekIndex {
    /// Creates an empty index for an archive.
    pub fn new(archive: Rc<dyn ReadAt>) -> Rc<Self> {
        Rc::new(Self {
            compressed: BufferedReader::new(archive),
            file_count: Cell::new(0),
            saved_decoders: RefCell::default(),
            save_interval: Cell::new(1),
            parked_decoders: RefCell::default(),
            cached_spans: RefCell::default(),
        })
    }

    /// Returns the closest decoder state from which decompression can reach a span (2 MiB of
    /// output), with the index of the span at which that decoder resumes.
    fn nearest_decoder(&self, (file, number): SpanKey) -> Option<(usize, ResumableInflater)> {
        let saved_decoders = self.saved_decoders.borrow();
        let start = saved_decoders.range((file, 0)..=(file, number)).next_back();
        let mut parked_decoders = self.parked_decoders.borrow_mut();
        let is_nearer = |((of, at), _): &(SpanKey, ResumableInflater)| {
            *of == file && *at <= number && start.is_none_or(|((_, start), _)| start <= at)
        };
        match parked_decoders.iter().position(is_nearer) {
            Some(at) => {
                let ((_, at), decoder) = parked_decoders.remove(at);
                Some((at, decoder))
            }
            None => start.map(|((_, at), decoder)| (*at, ResumableInflater::clone(decoder))),
        }
    }

    /// Saves the decoder state at the start of a span (2 MiB of output). When too many states are
    /// saved, every second one is discarded.
    fn save_decoder(&self, key: SpanKey, decoder: &ResumableInflater) {
        let mut saved_decoders = self.saved_decoders.borrow_mut();
        let is_saved_span = |save_interval: usize, number: usize| {
            number > 0 && number.is_multiple_of(save_interval)
        };
        if !is_saved_span(self.save_interval.get(), key.1) || saved_decoders.contains_key(&key) {
            return;
        }
        saved_decoders.insert(key, Rc::new(decoder.clone()));
        while saved_decoders.len() > MAX_SAVED_DECODERS {
            let save_interval = self.save_interval.get().saturating_mul(2);
            self.save_interval.set(save_interval);
            saved_decoders.retain(|(_, number), _| is_saved_span(save_interval, *number));
        }
    }

    /// Keeps a decoder at the end of a read, so that the next read can resume from it.
    fn keep_decoder_for_next_read(&self, key: SpanKey, decoder: ResumableInflater) {
        push_bounded(
            &mut self.parked_decoders.borrow_mut(),
            MAX_PARKED_DECODERS,
            (key, decoder),
        );
    }

    fn cached_span(&self, key: SpanKey) -> Option<DecodedSpan> {
        let mut cached_spans = self.cached_spans.borrow_mut();
        let at = cached_spans.iter().rposition(|(of, _)| *of == key)?;
        let found = cached_spans.remove(at);
        let span = found.1.clone();
        cached_spans.push(found);
        Some(span)
    }

    fn cache_span(&self, key: SpanKey, span: DecodedSpan) {
        push_bounded(
            &mut self.cached_spans.borrow_mut(),
            MAX_CACHED_SPANS,
            (key, span),
        );
    }
}

fn push_bounded<T>(list: &mut Vec<T>, limit: usize, last: T) {
    if list.len() >= limit {
        list.remove(0);
    }
    list.push(last);
}

/// One chunk of decompressed data, up to 2 MiB long.
#[derive(Clone)]
struct DecodedSpan {
    /// The decompressed bytes, or `None` if they are all zeros.
    bytes: Option<Rc<Vec<u8>>>,
    len: usize,
    /// The error that stopped decompression within this chunk, or a checksum mismatch at the end of
    /// the data.
    damage: Option<ArchiveDamage>,
}

const ZEROS: DecodedSpan = DecodedSpan {
    bytes: None,
    len: SPAN_BYTES,
    damage: None,
};

/// A deflated file that is decoded on demand.
pub(super) struct DeflatedFile {
    compressed: Range<u64>,
    container: DeflateContainer,
    size: u64,
    number: u64,
    seek_index: Rc<SeekIndex>,
    /// For each span (2 MiB of output), true if the span is complete and contains only zeros.
    zeros: RefCell<Vec<bool>>,
}

/// Opens a .gz file. It decodes the file once, up to any damage, to find its length and verify its
/// checksums.
pub(super) fn gunzip(
    source: Rc<dyn ReadAt>,
    progress: &mut dyn FnMut(u64, u64),
) -> Result<(DeflatedFile, Option<ArchiveDamage>), ReadError> {
    let compressed = 0..source.size();
    let seek_index = SeekIndex::new(source);
    let mut file = DeflatedFile::new(compressed, DeflateContainer::Gzip, u64::MAX, seek_index);
    let (size, damage) = file.decode_to_end(progress)?;
    file.size = size;
    Ok((file, damage))
}

impl DeflatedFile {
    /// Creates a file of `size` bytes from the byte range `compressed` of the archive.
    pub fn new(
        compressed: Range<u64>,
        container: DeflateContainer,
        size: u64,
        seek_index: Rc<SeekIndex>,
    ) -> Self {
        let number = seek_index.file_count.get();
        seek_index.file_count.set(number.saturating_add(1));
        Self {
            compressed,
            container,
            size,
            number,
            seek_index,
            zeros: RefCell::default(),
        }
    }

    /// Decodes the entire file, and returns its readable length and any damage.
    pub fn decode_to_end(
        &self,
        progress: &mut dyn FnMut(u64, u64),
    ) -> Result<(u64, Option<ArchiveDamage>), ReadError> {
        let mut size = 0u64;
        for number in 0.. {
            let span = self.get_or_decode_span(number)?;
            size = size.saturating_add(u64_of(span.len));
            progress(
                self.seek_index.compressed.buffer_offset(),
                self.compressed.end,
            );
            if span.len < SPAN_BYTES || span.damage.is_some() {
                return Ok((size, span.damage));
            }
        }
        Ok((size, None))
    }

    /// Returns the decompressed 2 MiB chunk with index `number`, from the cache if possible. The
    /// chunk is empty past the end of the data.
    fn get_or_decode_span(&self, number: usize) -> Result<DecodedSpan, ReadError> {
        if self.zeros.borrow().get(number) == Some(&true) {
            return Ok(ZEROS);
        }
        let key = |number: usize| (self.number, number);
        if let Some(span) = self.seek_index.cached_span(key(number)) {
            return Ok(span);
        }
        let nearest = self.seek_index.nearest_decoder(key(number));
        let (mut at, mut decoder) = nearest.unwrap_or_else(|| {
            (
                0,
                ResumableInflater::starting_at(self.compressed.start, self.container),
            )
        });
        loop {
            self.seek_index.save_decoder(key(at), &decoder);
            let span = self.decode_span(at, &mut decoder)?;
            let is_zeros = span.bytes.is_none() && span.len == SPAN_BYTES;
            if !is_zeros {
                self.seek_index.cache_span(key(at), span.clone());
            }
            let mut zeros = self.zeros.borrow_mut();
            if at == zeros.len() {
                zeros.push(is_zeros);
            }
            let is_last = span.len < SPAN_BYTES || span.damage.is_some();
            if is_last && at < number {
                let span = DecodedSpan {
                    bytes: None,
                    len: 0,
                    damage: span.damage,
                };
                self.seek_index.cache_span(key(number), span.clone());
                return Ok(span);
            }
            at = at.saturating_add(1);
            if at > number {
                if !is_last {
                    self.seek_index.keep_decoder_for_next_read(key(at), decoder);
                }
                return Ok(span);
            }
        }
    }

    /// Decompresses the 2 MiB chunk with index `number`. `decoder` must be positioned at the start
    /// of that chunk.
    fn decode_span(
        &self,
        number: usize,
        decoder: &mut ResumableInflater,
    ) -> Result<DecodedSpan, ReadError> {
        let start = u64_of(number).saturating_mul(u64_of(SPAN_BYTES));
        let left = usize_of(self.size.saturating_sub(start));
        // The buffer has one spare byte, which makes the decoder continue to the end of the data
        // and verify the checksum there.
        let mut bytes = vec![0; SPAN_BYTES.min(left.saturating_add(1))];
        let mut filled = 0usize;
        let mut damage = None;
        while let Some(into) = bytes.get_mut(filled..).filter(|into| !into.is_empty()) {
            match decoder.read(
                &self.seek_index.compressed,
                self.compressed.end,
                self.container,
                into,
            ) {
                Ok(0) => break,
                Ok(read) => filled = filled.saturating_add(read),
                Err(DecodeFailure::Unreadable(error)) => return Err(error),
                Err(DecodeFailure::Damaged(found)) => {
                    damage = Some(found);
                    break;
                }
            }
        }
        if filled > left && damage.is_none() {
            damage = Some(ArchiveDamage {
                offset: decoder.at,
                why: "the data is longer than its declared size".to_owned(),
            });
        }
        bytes.truncate(filled);
        let is_zeros = is_zeros(&bytes);
        Ok(DecodedSpan {
            len: filled,
            bytes: (!is_zeros).then(|| Rc::new(bytes)),
            damage,
        })
    }
}

impl ReadAt for DeflatedFile {
    fn size(&self) -> u64 {
        self.size
    }

    fn block(&self) -> usize {
        SPAN_BYTES
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        let len = buf.len();
        if offset.saturating_add(u64_of(len)) > self.size {
            return Err(past_end_error(offset, len, self.size));
        }
        read_by_blocks(offset, buf, u64_of(SPAN_BYTES), |number, skip, into| {
            let span = self.get_or_decode_span(number)?;
            let end = skip.saturating_add(into.len());
            // Damage in a .gz file was reported when it was opened, so the bytes before the damage
            // can be read.
            let is_reported = matches!(self.container, DeflateContainer::Gzip);
            match (&span.damage, &span.bytes) {
                (Some(damage), _) if !is_reported || end > span.len => {
                    Err(damage.to_read_error(offset, len))
                }
                _ if end > span.len => Err(past_end_error(offset, len, self.size)),
                (_, None) => {
                    into.fill(0);
                    Ok(())
                }
                (_, Some(bytes)) => {
                    if let Some(found) = bytes.get(skip..end) {
                        into.copy_from_slice(found);
                    }
                    Ok(())
                }
            }
        })
    }
}

enum DecodeFailure {
    Unreadable(ReadError),
    Damaged(ArchiveDamage),
}

/// The complete state of decoding. A clone can resume from the same position.
#[derive(Clone)]
struct ResumableInflater {
    inflate: InflateState,
    /// The offset of the next compressed byte.
    at: u64,
    /// The number of bytes decoded so far.
    out: u64,
    /// The checksum of the current gzip member so far.
    crc: crc32fast::Hasher,
    member_bytes: u32,
    stage: DecoderStage,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum DecoderStage {
    Header,
    Data,
    Trailer,
    End,
}

impl ResumableInflater {
    fn starting_at(at: u64, container: DeflateContainer) -> Self {
        Self {
            inflate: InflateState::new(DataFormat::Raw),
            at,
            out: 0,
            crc: crc32fast::Hasher::new(),
            member_bytes: 0,
            stage: match container {
                DeflateContainer::Raw { .. } => DecoderStage::Data,
                DeflateContainer::Gzip => DecoderStage::Header,
            },
        }
    }

    fn damage_at_current_offset(&self, why: &str) -> DecodeFailure {
        DecodeFailure::Damaged(ArchiveDamage {
            offset: self.at,
            why: why.to_owned(),
        })
    }

    /// Decodes more bytes into `into`, and returns their number. Returns 0 at the end of the data.
    fn read(
        &mut self,
        source: &BufferedReader,
        end: u64,
        container: DeflateContainer,
        into: &mut [u8],
    ) -> Result<usize, DecodeFailure> {
        loop {
            match self.stage {
                DecoderStage::Header => self.skip_header(source, end)?,
                DecoderStage::Data => {
                    let read = self.decode_data(source, end, into)?;
                    if read > 0 {
                        return Ok(read);
                    }
                }
                DecoderStage::Trailer => self.check_trailer(source, end, container)?,
                DecoderStage::End => return Ok(0),
            }
        }
    }

    /// Returns the compressed bytes at the current position: at least `want` of them, unless the
    /// data ends first.
    fn peek_compressed_bytes<'s>(
        &self,
        source: &'s BufferedReader,
        end: u64,
        want: usize,
    ) -> Result<Ref<'s, [u8]>, DecodeFailure> {
        let left = usize_of(end.saturating_sub(self.at));
        let bytes = source
            .bytes_from(self.at, want.min(left))
            .map_err(DecodeFailure::Unreadable)?;
        Ok(Ref::map(bytes, |bytes| bytes.get(..left).unwrap_or(bytes)))
    }

    /// Inflates the buffered input into `into`, and returns the number of bytes written. `end` is
    /// the end of the compressed data.
    fn decode_data(
        &mut self,
        source: &BufferedReader,
        end: u64,
        into: &mut [u8],
    ) -> Result<usize, DecodeFailure> {
        let input = self.peek_compressed_bytes(source, end, 1)?;
        let mut used = 0usize;
        let mut filled = 0usize;
        while self.stage == DecoderStage::Data {
            let Some(output) = into.get_mut(filled..).filter(|output| !output.is_empty()) else {
                break;
            };
            let left = input.get(used..).unwrap_or(&[]);
            let done = inflate(&mut self.inflate, left, output, MZFlush::None);
            used = used.saturating_add(done.bytes_consumed);
            filled = filled.saturating_add(done.bytes_written);
            match done.status {
                Ok(MZStatus::StreamEnd) => self.stage = DecoderStage::Trailer,
                Ok(_) if done.bytes_consumed > 0 || done.bytes_written > 0 => {}
                // The decoder has used up the buffered input. The next call reads more, unless the
                // file has ended.
                _ if left.is_empty() => break,
                _ => {
                    self.at = self.at.saturating_add(u64_of(used));
                    return Err(self.damage_at_current_offset("the compressed data is corrupt"));
                }
            }
        }
        let unpacked = into.get(..filled).unwrap_or(&[]);
        self.crc.update(unpacked);
        self.out = self.out.saturating_add(u64_of(filled));
        let low = u32::try_from(filled).unwrap_or(u32::MAX);
        self.member_bytes = self.member_bytes.wrapping_add(low);
        self.at = self.at.saturating_add(u64_of(used));
        if filled == 0 && self.stage == DecoderStage::Data && self.at >= end {
            return Err(self.damage_at_current_offset("the compressed data ends too soon"));
        }
        Ok(filled)
    }

    /// Verifies the checksum and length of the member that has ended, and prepares for the next
    /// gzip member if one follows.
    fn check_trailer(
        &mut self,
        source: &BufferedReader,
        end: u64,
        container: DeflateContainer,
    ) -> Result<(), DecodeFailure> {
        let computed = self.crc.clone().finalize();
        let (stored, len) = match container {
            DeflateContainer::Raw { crc } => (crc, self.member_bytes),
            DeflateContainer::Gzip => {
                let bytes = self.peek_compressed_bytes(source, end, 8)?;
                let Some([a, b, c, d, len @ ..]) = bytes.first_chunk::<8>() else {
                    return Err(self.damage_at_current_offset("the checksum is missing"));
                };
                self.at = self.at.saturating_add(8);
                (
                    u32::from_le_bytes([*a, *b, *c, *d]),
                    u32::from_le_bytes(*len),
                )
            }
        };
        self.stage = DecoderStage::End;
        if stored != computed || len != self.member_bytes {
            return Err(
                self.damage_at_current_offset("the unpacked data does not match its checksum")
            );
        }
        if matches!(container, DeflateContainer::Gzip)
            && self
                .peek_compressed_bytes(source, end, 2)?
                .starts_with(&[0x1f, 0x8b])
        {
            self.crc = crc32fast::Hasher::new();
            self.member_bytes = 0;
            self.inflate.reset_as(MinReset);
            self.stage = DecoderStage::Header;
        }
        Ok(())
    }

    /// Skips a gzip header (RFC 1952): ten bytes, then the optional fields that its flags announce.
    fn skip_header(&mut self, source: &BufferedReader, end: u64) -> Result<(), DecodeFailure> {
        const MAX_HEADER_BYTES: usize = 128 << 10;
        let bytes = self.peek_compressed_bytes(source, end, MAX_HEADER_BYTES)?;
        let invalid_header = || self.damage_at_current_offset("the gzip header is invalid");
        let flags = match bytes.get(..10) {
            Some([0x1f, 0x8b, 8, flags, ..]) => *flags,
            _ => return Err(invalid_header()),
        };
        let mut at = 10usize;
        if flags & 4 != 0 {
            let len = bytes
                .get(at..at.saturating_add(2))
                .ok_or_else(invalid_header)?;
            let len = len.iter().rev().fold(0usize, |len, byte| {
                len.saturating_mul(256).saturating_add(usize::from(*byte))
            });
            at = at.saturating_add(2).saturating_add(len);
        }
        for named in [8, 16] {
            if flags & named != 0 {
                let rest = bytes.get(at..).ok_or_else(invalid_header)?;
                let len = rest
                    .iter()
                    .position(|byte| *byte == 0)
                    .ok_or_else(invalid_header)?;
                at = at.saturating_add(len).saturating_add(1);
            }
        }
        if flags & 2 != 0 {
            at = at.saturating_add(2);
        }
        if at > bytes.len() {
            return Err(invalid_header());
        }
        self.at = self.at.saturating_add(u64_of(at));
        self.stage = DecoderStage::Data;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Saved decoder states must be limited: one 43 KiB state for every 2 MiB of output would be
    /// half a million states per terabyte.
    #[test]
    fn saved_decoder_states_are_thinned_out_at_the_limit() {
        let seek_index = SeekIndex::new(Rc::new(Vec::new()));
        let decoder = ResumableInflater::starting_at(0, DeflateContainer::Gzip);
        (0..3 * MAX_SAVED_DECODERS)
            .for_each(|number| seek_index.save_decoder((7, number), &decoder));
        assert_eq!(seek_index.save_interval.get(), 4);
        assert!(seek_index.saved_decoders.borrow().len() <= MAX_SAVED_DECODERS);
        assert_eq!(seek_index.nearest_decoder((7, 1001)).unwrap().0, 1000);
        assert!(seek_index.nearest_decoder((8, 1001)).is_none());
    }
}
