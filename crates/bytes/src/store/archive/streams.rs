//! Decodes Zstandard, xz and Deflate64. Their decoders cannot be cloned to resume later, so each
//! stream is decoded once into a [`RandomAccessStreamBuffer`].

use super::sequential::BufferedReader;
use super::spool::{PageStorage, RandomAccessStreamBuffer};
use super::stored::FileSlice;
use super::{ArchiveDamage, ArchiveError};
use crate::decode::num::usize_of;
use crate::store::{ReadAt, ReadError};
use ruzstd::decoding::errors::{FrameDecoderError, ReadFrameHeaderError};
use ruzstd::decoding::{FrameDecoder, StreamingDecoder};
use std::cell::OnceCell;
use std::io::{self, BufReader, Read};
use std::rc::Rc;

const CORRUPT: &str = "the compressed data is corrupt";
const BAD_CHECKSUM: &str = "the unpacked data does not match its checksum";

/// The size of a decoder's window that every host can afford.
const SMALL_WINDOW_BYTES: u64 = 128 << 20;

/// Returns the most memory that a decoder may take for its window. `zstd --long=31` needs 2 GiB,
/// which a browser does not have.
fn max_window_bytes(storage: &PageStorage) -> u64 {
    // A decoder aborts if an allocation fails, so the memory is tried first. While a window
    // doubles, its old half is still in use.
    let is_available = |bytes: &u64| {
        let mut probe = Vec::<u8>::new();
        let needed = bytes
            .saturating_add(bytes / 2)
            .saturating_add(SMALL_WINDOW_BYTES);
        probe.try_reserve_exact(usize_of(needed)).is_ok()
            && std::hint::black_box(&probe).capacity() > 0
    };
    let large = [2 << 30, 1 << 30, 512 << 20, 256 << 20].into_iter();
    let mut large = large.filter(|_| storage.can_spill());
    large.find(is_available).unwrap_or(SMALL_WINDOW_BYTES)
}

/// Decompresses all frames of a Zstandard file, and returns the data up to any damage. `progress`
/// receives the compressed bytes read and their total. A frame whose window does not fit in memory
/// makes the file unsupported ([`ArchiveError::Foreign`]).
pub(super) fn decompress_zstd(
    source: Rc<dyn ReadAt>,
    storage: Rc<PageStorage>,
    progress: &mut dyn FnMut(u64, u64),
) -> Result<(RandomAccessStreamBuffer, Option<ArchiveDamage>), ArchiveError> {
    let size = source.size();
    let mut input = BufferedReader::new(source);
    let mut output = RandomAccessStreamBuffer::new(storage.clone());
    let mut max_window = SMALL_WINDOW_BYTES;
    let damage_reason = loop {
        let frame_start = input.offset();
        match StreamingDecoder::new_with_max_window_size(&mut input, max_window) {
            Ok(frame) => {
                storage.check_decompressed_size_limit(frame.decoder.content_size())?;
                let report_offset = &mut |offset| progress(offset, size);
                if let Some(damage_reason) = append_zstd_frame(frame, &mut output, report_offset)? {
                    break Some(damage_reason);
                }
            }
            // pzstd writes a skippable frame before each data frame.
            Err(FrameDecoderError::ReadFrameHeaderError(ReadFrameHeaderError::SkipFrame {
                length,
                ..
            })) => {
                input.set_offset(input.offset().saturating_add(u64::from(length)));
            }
            // Retry the frame with the largest window that this host can afford.
            Err(FrameDecoderError::WindowSizeTooBig { requested, .. }) => {
                max_window = max_window_bytes(&storage);
                if requested > max_window {
                    return Err(ArchiveError::Foreign {
                        packer: "zstd --long",
                    });
                }
                input.set_offset(frame_start);
            }
            Err(_) => break Some(CORRUPT),
        }
        if input.offset() >= size {
            break None;
        }
    };
    let damage = damage_from_decoder_error(&input, size, damage_reason)?;
    Ok((output, damage))
}

/// Decompresses one frame into `output`, and returns what is wrong with it, if anything. `progress`
/// receives the offset in the compressed file.
fn append_zstd_frame(
    mut frame: StreamingDecoder<&mut BufferedReader, FrameDecoder>,
    output: &mut RandomAccessStreamBuffer,
    progress: &mut dyn FnMut(u64),
) -> Result<Option<&'static str>, ArchiveError> {
    let decode_result = output.append(&mut frame, &mut |frame, _| {
        progress(frame.get_ref().buffer_offset());
    })?;
    if decode_result.is_err() {
        return Ok(Some(CORRUPT));
    }
    let stored = frame.decoder.get_checksum_from_data();
    let is_mismatch = stored.is_some() && stored != frame.decoder.get_calculated_checksum();
    Ok(is_mismatch.then_some(BAD_CHECKSUM))
}

/// Decompresses an xz file, and returns the data up to any damage. `progress` receives the
/// compressed bytes read and their total.
pub(super) fn decompress_xz(
    source: Rc<dyn ReadAt>,
    storage: Rc<PageStorage>,
    progress: &mut dyn FnMut(u64, u64),
) -> Result<(RandomAccessStreamBuffer, Option<ArchiveDamage>), ArchiveError> {
    let size = source.size();
    let memory_limit_kib = u32::try_from(max_window_bytes(&storage) / 1024).unwrap_or(u32::MAX);
    let mut input = BufferedReader::new(source);
    let mut output = RandomAccessStreamBuffer::new(storage);
    let allow_multiple_streams = true;
    let mut decoder =
        lzma_rust2::XzReader::new_mem_limit(&mut input, allow_multiple_streams, memory_limit_kib);
    let decode_result = output.append(&mut decoder, &mut |decoder, _| {
        progress(decoder.inner().buffer_offset(), size);
    })?;
    drop(decoder);
    let damage_reason = match decode_result {
        Ok(()) => None,
        // The file needs more memory than this host allows, so it is unsupported, not damaged.
        Err(error) if error.kind() == io::ErrorKind::OutOfMemory => {
            return Err(ArchiveError::Foreign {
                packer: "xz with a large dictionary",
            });
        }
        Err(_) => Some(CORRUPT),
    };
    let damage = damage_from_decoder_error(&input, size, damage_reason)?;
    Ok((output, damage))
}

/// Converts a decoder error into archive damage at the current input offset. If the cause was a
/// failed read of the input, returns the read error instead.
fn damage_from_decoder_error(
    input: &BufferedReader,
    size: u64,
    damage_reason: Option<&str>,
) -> Result<Option<ArchiveDamage>, ReadError> {
    if let Some(error) = input.failed.take() {
        return Err(error);
    }
    let offset = input.offset().min(size);
    Ok(damage_reason.map(|why| ArchiveDamage {
        offset,
        why: match why {
            CORRUPT if offset >= size => "the compressed data ends too soon".to_owned(),
            why => why.to_owned(),
        },
    }))
}

/// A Deflate64 entry of a zip file. It is decompressed when it is first read.
pub(super) struct Deflate64File {
    packed: Rc<FileSlice>,
    size: u64,
    crc: u32,
    storage: Rc<PageStorage>,
    unpacked: OnceCell<Result<RandomAccessStreamBuffer, ArchiveError>>,
}

impl Deflate64File {
    /// Creates an entry from its compressed bytes, and its expected size and checksum.
    pub fn new(packed: FileSlice, size: u64, crc: u32, storage: Rc<PageStorage>) -> Self {
        Self {
            packed: packed.into(),
            size,
            crc,
            storage,
            unpacked: OnceCell::new(),
        }
    }

    /// Returns the decompressed content, and decompresses it on the first call.
    pub fn content(&self) -> Result<&RandomAccessStreamBuffer, &ArchiveError> {
        self.unpacked.get_or_init(|| self.decompress()).as_ref()
    }

    fn decompress(&self) -> Result<RandomAccessStreamBuffer, ArchiveError> {
        self.storage.check_decompressed_size_limit(self.size)?;
        let mut input = BufferedReader::new(self.packed.clone());
        let decoder = deflate64::Deflate64Decoder::with_buffer(BufReader::new(&mut input));
        // Allow one byte more than the declared size, to detect an entry that is longer than it
        // claims.
        let mut stream = decoder.take(self.size.saturating_add(1));
        let mut spool = RandomAccessStreamBuffer::new(self.storage.clone());
        let mut crc = crc32fast::Hasher::new();
        let read = spool.append(&mut stream, &mut |_, bytes| crc.update(bytes))?;
        drop(stream);
        let is_intact = spool.size() == self.size && crc.finalize() == self.crc;
        let damage_reason = read.map_or(Some(CORRUPT), |()| (!is_intact).then_some(BAD_CHECKSUM));
        match damage_from_decoder_error(&input, self.packed.size, damage_reason)? {
            Some(ArchiveDamage { offset, why }) => {
                let offset = self.packed.start.saturating_add(offset);
                Err(ArchiveError::Damaged(ArchiveDamage { offset, why }))
            }
            None => Ok(spool),
        }
    }
}

impl ReadAt for Deflate64File {
    fn size(&self) -> u64 {
        self.size
    }

    fn data_from(&self, offset: u64) -> Option<u64> {
        let unknown = (offset < self.size).then_some(offset);
        self.content()
            .map_or(unknown, |spool| spool.data_from(offset))
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        match self.content() {
            Ok(spool) => spool.read_exact_at(offset, buf),
            Err(ArchiveError::Damaged(damage)) => Err(damage.to_read_error(offset, buf.len())),
            Err(refused) => Err(ReadError::at(
                offset,
                0,
                format!("{refused}; unpack the archive first"),
            )),
        }
    }
}
