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
    fn nearest_decoder(&self, (file, target): SpanKey) -> Option<(usize, ResumableInflater)> {
        let saved_decoders = self.saved_decoders.borrow();
        let saved = saved_decoders.range((file, 0)..=(file, target)).next_back();
        let saved_span = saved.map_or(0, |((_, span), _)| *span);
        let nearer_keys = (file, saved_span)..=(file, target);
        let mut parked = self.parked_decoders.borrow_mut();
        if let Some(index) = parked.iter().position(|(key, _)| nearer_keys.contains(key)) {
            let ((_, span), decoder) = parked.remove(index);
            return Some((span, decoder));
        }
        saved.map(|(_, decoder)| (saved_span, ResumableInflater::clone(decoder)))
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

impl DecodedSpan {
    /// Returns true if the data ends or is damaged in this span.
    fn is_last(&self) -> bool {
        self.len < SPAN_BYTES || self.damage.is_some()
    }
}

const ZERO_SPAN: DecodedSpan = DecodedSpan {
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
    /// For each span (2 MiB of output), true if the span is complete, intact and all zeros.
    is_zero_span: RefCell<Vec<bool>>,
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
            is_zero_span: RefCell::default(),
        }
    }

    /// Decodes the entire file, and returns its readable length and any damage.
    pub(crate) fn decode_to_end(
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
            if span.is_last() {
                return Ok((size, span.damage));
            }
        }
        Ok((size, None))
    }

    /// Returns the decompressed 2 MiB span with index `target`, from the cache if possible. The
    /// span is empty past the end of the data.
    fn get_or_decode_span(&self, target: usize) -> Result<DecodedSpan, ReadError> {
        if self.is_zero_span.borrow().get(target) == Some(&true) {
            return Ok(ZERO_SPAN);
        }
        let key = self.span_key(target);
        if let Some(span) = self.seek_index.cached_span(key) {
            return Ok(span);
        }

        // Deflate decodes only forwards, so first decode the spans that precede `target`.
        let (first, mut decoder) = self.seek_index.nearest_decoder(key).unwrap_or_else(|| {
            let decoder = ResumableInflater::starting_at(self.compressed.start, self.container);
            (0, decoder)
        });
        for index in first..target {
            let span = self.decode_and_cache_span(index, &mut decoder)?;
            if span.is_last() {
                let empty = DecodedSpan {
                    bytes: None,
                    len: 0,
                    damage: span.damage,
                };
                self.seek_index.cache_span(key, empty.clone());
                return Ok(empty);
            }
        }
        let span = self.decode_and_cache_span(target, &mut decoder)?;
        if !span.is_last() {
            let next = self.span_key(target.saturating_add(1));
            self.seek_index.keep_decoder_for_next_read(next, decoder);
        }
        Ok(span)
    }

    fn span_key(&self, index: usize) -> SpanKey {
        (self.number, index)
    }

    /// Like [`Self::decode_span`], and keeps the decoder state and the result for later reads.
    fn decode_and_cache_span(
        &self,
        index: usize,
        decoder: &mut ResumableInflater,
    ) -> Result<DecodedSpan, ReadError> {
        let key = self.span_key(index);
        self.seek_index.save_decoder(key, decoder);
        let span = self.decode_span(index, decoder)?;
        let is_zeros = span.bytes.is_none() && !span.is_last();
        if !is_zeros {
            self.seek_index.cache_span(key, span.clone());
        }
        let mut zeros = self.is_zero_span.borrow_mut();
        if index == zeros.len() {
            zeros.push(is_zeros);
        }
        Ok(span)
    }

    /// Returns the buffer size for a span that starts `remaining` bytes before the declared end.
    /// The last span gets a spare byte, which makes the decoder continue to the end of the data and
    /// verify the checksum there.
    fn span_buffer_len(&self, remaining: usize) -> usize {
        let has_spare_byte = match self.container {
            DeflateContainer::Raw { .. } => remaining <= SPAN_BYTES,
            // A .gz file was verified when it was opened, so a full span needs no spare byte.
            DeflateContainer::Gzip => remaining < SPAN_BYTES,
        };
        if has_spare_byte {
            remaining.saturating_add(1)
        } else {
            SPAN_BYTES
        }
    }

    /// Says how a span of `len` bytes contradicts the declared size, which leaves `remaining` bytes
    /// for it and all later spans.
    fn size_mismatch(&self, len: usize, remaining: usize) -> Option<&'static str> {
        // The size of a .gz file is unknown until it has been decoded.
        let is_size_known = matches!(self.container, DeflateContainer::Raw { .. });
        if len > remaining {
            Some("the data is longer than its declared size")
        } else if is_size_known && len < remaining.min(SPAN_BYTES) {
            Some("the data is shorter than its declared size")
        } else {
            None
        }
    }

    /// Decompresses the 2 MiB span at `index`. `decoder` must be positioned at its start. Damage
    /// ends the span early and is recorded in it. Only a failed read of the archive is an error.
    fn decode_span(
        &self,
        index: usize,
        decoder: &mut ResumableInflater,
    ) -> Result<DecodedSpan, ReadError> {
        let source = &self.seek_index.compressed;
        let span_start = u64_of(index).saturating_mul(u64_of(SPAN_BYTES));
        let declared_remaining = usize_of(self.size.saturating_sub(span_start));
        let mut bytes = vec![0; self.span_buffer_len(declared_remaining)];
        let mut filled = 0usize;
        let mut damage = None;
        while let Some(output) = unfilled_part(&mut bytes, filled) {
            match decoder.read(source, self.compressed.end, self.container, output) {
                Ok(0) => break,
                Ok(len) => filled = filled.saturating_add(len),
                Err(DecodeFailure::Unreadable(error)) => return Err(error),
                Err(DecodeFailure::Damaged(error)) => {
                    damage = Some(error);
                    break;
                }
            }
        }
        let damage = damage.or_else(|| {
            Some(ArchiveDamage {
                offset: decoder.input_offset,
                why: self.size_mismatch(filled, declared_remaining)?.to_owned(),
            })
        });
        bytes.truncate(filled);
        Ok(DecodedSpan {
            len: filled,
            bytes: (!is_zeros(&bytes)).then(|| Rc::new(bytes)),
            damage,
        })
    }
}

impl ReadAt for DeflatedFile {
    fn size(&self) -> u64 {
        self.size
    }

    fn preferred_read_size(&self) -> usize {
        SPAN_BYTES
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        let len = buf.len();
        let past_end = || past_end_error(offset, len, self.size);
        if offset.saturating_add(u64_of(len)) > self.size {
            return Err(past_end());
        }
        // Damage in a .gz file was reported when it was opened, so the bytes before the damage can
        // be read. A zip entry may not have been verified, so any read of its damaged span fails.
        let is_damage_reported = matches!(self.container, DeflateContainer::Gzip);
        read_by_blocks(offset, buf, u64_of(SPAN_BYTES), |index, start, output| {
            let span = self.get_or_decode_span(index)?;
            let end = start.saturating_add(output.len());
            if let Some(damage) = &span.damage
                && (!is_damage_reported || end > span.len)
            {
                return Err(damage.to_read_error(offset, len));
            }
            match &span.bytes {
                Some(bytes) => output.copy_from_slice(bytes.get(start..end).ok_or_else(past_end)?),
                // A span without bytes consists of zeros.
                None if end <= span.len => output.fill(0),
                None => return Err(past_end()),
            }
            Ok(())
        })
    }
}

/// Returns the rest of `buffer` after `filled` bytes, or `None` if it is full.
fn unfilled_part(buffer: &mut [u8], filled: usize) -> Option<&mut [u8]> {
    buffer.get_mut(filled..).filter(|rest| !rest.is_empty())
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
    input_offset: u64,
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

const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];
const GZIP_TRAILER_BYTES: usize = 8;

/// Returns the length of the gzip header (RFC 1952) that `bytes` begin with: ten bytes, then the
/// optional fields that its flags announce. Returns `None` if it is invalid or incomplete.
fn gzip_header_len(bytes: &[u8]) -> Option<usize> {
    const METHOD_DEFLATE: u8 = 8;
    const FHCRC: u8 = 1 << 1;
    const FEXTRA: u8 = 1 << 2;
    const FNAME: u8 = 1 << 3;
    const FCOMMENT: u8 = 1 << 4;

    let (fixed_fields, mut rest) = bytes.split_first_chunk::<10>()?;
    let [METHOD_DEFLATE, flags, ..] = *fixed_fields.strip_prefix(&GZIP_MAGIC)? else {
        return None;
    };
    if flags & FEXTRA != 0 {
        let (extra_len, after_len) = rest.split_first_chunk()?;
        rest = after_len.get(usize::from(u16::from_le_bytes(*extra_len))..)?;
    }
    for string_flag in [FNAME, FCOMMENT] {
        if flags & string_flag != 0 {
            let terminator = rest.iter().position(|byte| *byte == 0)?;
            rest = rest.get(terminator.saturating_add(1)..)?;
        }
    }
    if flags & FHCRC != 0 {
        rest = rest.get(size_of::<u16>()..)?;
    }
    bytes.len().checked_sub(rest.len())
}

impl ResumableInflater {
    fn starting_at(input_offset: u64, container: DeflateContainer) -> Self {
        Self {
            inflate: InflateState::new(DataFormat::Raw),
            input_offset,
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
            offset: self.input_offset,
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
        let left = usize_of(end.saturating_sub(self.input_offset));
        let bytes = source
            .bytes_from(self.input_offset, want.min(left))
            .map_err(DecodeFailure::Unreadable)?;
        Ok(Ref::map(bytes, |bytes| bytes.get(..left).unwrap_or(bytes)))
    }

    /// Inflates the buffered input into `output`, and returns the number of bytes written. `end` is
    /// the end of the compressed data.
    fn decode_data(
        &mut self,
        source: &BufferedReader,
        end: u64,
        output: &mut [u8],
    ) -> Result<usize, DecodeFailure> {
        let min_len = 1;
        let input = self.peek_compressed_bytes(source, end, min_len)?;
        let mut unread = &*input;
        let mut filled = 0usize;
        while self.stage == DecoderStage::Data
            && let Some(unfilled) = unfilled_part(output, filled)
        {
            let result = inflate(&mut self.inflate, unread, unfilled, MZFlush::None);
            self.input_offset = self
                .input_offset
                .saturating_add(u64_of(result.bytes_consumed));
            filled = filled.saturating_add(result.bytes_written);
            match result.status {
                Ok(MZStatus::StreamEnd) => self.stage = DecoderStage::Trailer,
                Ok(_) if result.bytes_consumed > 0 || result.bytes_written > 0 => {}
                // The decoder has used up the buffered input. The next call reads more, unless the
                // file has ended.
                _ if unread.is_empty() => break,
                _ => return Err(self.damage_at_current_offset("the compressed data is corrupt")),
            }
            unread = unread.get(result.bytes_consumed..).unwrap_or(&[]);
        }
        self.count_output(output.get(..filled).unwrap_or(&[]));
        if filled == 0 && self.stage == DecoderStage::Data && self.input_offset >= end {
            return Err(self.damage_at_current_offset("the compressed data ends too soon"));
        }
        Ok(filled)
    }

    /// Adds decoded bytes to the checksum and the length.
    fn count_output(&mut self, bytes: &[u8]) {
        self.crc.update(bytes);
        // A gzip trailer stores the length modulo 2^32.
        let len = u32::try_from(bytes.len()).unwrap_or(u32::MAX);
        self.member_bytes = self.member_bytes.wrapping_add(len);
    }

    /// Verifies the checksum of the data that has ended. For a gzip member, it also verifies the
    /// length, and prepares for the next member if one follows.
    fn check_trailer(
        &mut self,
        source: &BufferedReader,
        end: u64,
        container: DeflateContainer,
    ) -> Result<(), DecodeFailure> {
        let computed_crc = self.crc.clone().finalize();
        let is_intact = match container {
            DeflateContainer::Raw { crc } => crc == computed_crc,
            DeflateContainer::Gzip => {
                let (stored_crc, stored_len) = self.read_gzip_trailer(source, end)?;
                stored_crc == computed_crc && stored_len == self.member_bytes
            }
        };
        self.stage = DecoderStage::End;
        if !is_intact {
            return Err(
                self.damage_at_current_offset("the unpacked data does not match its checksum")
            );
        }
        if matches!(container, DeflateContainer::Gzip) {
            let following = self.peek_compressed_bytes(source, end, GZIP_MAGIC.len())?;
            if following.starts_with(&GZIP_MAGIC) {
                self.crc = crc32fast::Hasher::new();
                self.member_bytes = 0;
                self.inflate.reset_as(MinReset);
                self.stage = DecoderStage::Header;
            }
        }
        Ok(())
    }

    /// Consumes a gzip trailer, and returns the checksum and the length that it stores.
    fn read_gzip_trailer(
        &mut self,
        source: &BufferedReader,
        end: u64,
    ) -> Result<(u32, u32), DecodeFailure> {
        let bytes = self.peek_compressed_bytes(source, end, GZIP_TRAILER_BYTES)?;
        let ([crc, len, ..], _) = bytes.as_chunks() else {
            return Err(self.damage_at_current_offset("the checksum is missing"));
        };
        self.input_offset = self.input_offset.saturating_add(u64_of(GZIP_TRAILER_BYTES));
        Ok((u32::from_le_bytes(*crc), u32::from_le_bytes(*len)))
    }

    /// Skips the header of a gzip member.
    fn skip_header(&mut self, source: &BufferedReader, end: u64) -> Result<(), DecodeFailure> {
        const MAX_HEADER_BYTES: usize = 128 << 10;
        let bytes = self.peek_compressed_bytes(source, end, MAX_HEADER_BYTES)?;
        let Some(len) = gzip_header_len(&bytes) else {
            return Err(self.damage_at_current_offset("the gzip header is invalid"));
        };
        self.input_offset = self.input_offset.saturating_add(u64_of(len));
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

    #[test]
    fn a_zip_entry_must_have_exactly_its_declared_size() {
        let is_damaged = |declared_size| {
            let deflated = miniz_oxide::deflate::compress_to_vec(b"data", 1);
            let range = 0..u64_of(deflated.len());
            let container = DeflateContainer::Raw {
                crc: crc32fast::hash(b"data"),
            };
            let seek_index = SeekIndex::new(Rc::new(deflated));
            let file = DeflatedFile::new(range, container, declared_size, seek_index);
            matches!(file.decode_to_end(&mut |_, _| {}), Ok((_, Some(_))))
        };
        assert_eq!([3, 4, 5].map(is_damaged), [true, false, true]);
    }

    #[test]
    fn a_zip_entry_that_fills_its_last_span_is_verified() {
        let zeros = vec![0u8; SPAN_BYTES];
        let open = |crc| {
            let deflated = miniz_oxide::deflate::compress_to_vec(&zeros, 1);
            let range = 0..u64_of(deflated.len());
            let seek_index = SeekIndex::new(Rc::new(deflated));
            let container = DeflateContainer::Raw { crc };
            DeflatedFile::new(range, container, u64_of(SPAN_BYTES), seek_index)
        };
        let crc = crc32fast::hash(&zeros);
        assert!(open(crc).read_exact_at(0, &mut [0]).is_ok());
        let damaged = open(!crc);
        assert!(damaged.read_exact_at(0, &mut [0]).is_err());
        // The second read is served from the cache.
        assert!(damaged.read_exact_at(0, &mut [0]).is_err());
    }
}
