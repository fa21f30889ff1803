//! Random access to a browser `Blob`. This works only in a worker, because `FileReaderSync` blocks.
//!
//! Each browser read takes about a millisecond whatever its size. A store may have ten thousand
//! small files, so [`preload_small_files`] reads them in batches and keeps them in memory.

use super::block_cache::{self, BlockCache, BlockSource};
use super::read_ahead::{self, ReadAhead};
use crate::js;
use js_sys::{Array, Uint8Array};
use std::cell::{OnceCell, RefCell};
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::store::stripes::{ScanTask, StripeResults};
use storescope_bytes::store::{ReadAt, ReadError};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Blob, File, FileReaderSync};

/// Reads ranges of blobs, and waits for the result.
struct BlobReader(FileReaderSync);

impl BlobReader {
    /// Fills `into` with all `ranges` in one call, which costs about half of a call for each.
    ///
    /// The buffer is left to the garbage collector. Detaching it would not free it in Chromium, but
    /// would hide its size from the collector.
    fn read_into(&self, ranges: &[(&Blob, Range<u64>)], into: &mut [u8]) -> Result<(), String> {
        let buffer = concatenate(ranges).and_then(|blob| self.0.read_as_array_buffer(&blob));
        let buffer = buffer.map_err(|error| js::error_message(&error))?;
        let (read, len) = (buffer.byte_length() as usize, into.len());
        if read != len {
            return Err(format!("the browser returned {read} of {len} bytes"));
        }
        Uint8Array::new(&buffer).copy_to(into);
        Ok(())
    }
}

impl BlockSource for BlobReader {
    type File = Blob;

    fn read(&self, ranges: &[(&Blob, Range<u64>)]) -> Result<Vec<u8>, String> {
        let len: u64 = ranges
            .iter()
            .map(|(_, range)| range.end - range.start)
            .sum();
        let mut bytes = vec![0; len as usize];
        self.read_into(ranges, &mut bytes)?;
        Ok(bytes)
    }
}

/// Joins ranges into one blob. It creates as few blobs as it can, because each costs about as much
/// as a read.
fn concatenate(ranges: &[(&Blob, Range<u64>)]) -> Result<Blob, JsValue> {
    let slice = |(blob, range): &(&Blob, Range<u64>)| {
        // A browser file has at most 2^53 bytes, so an `f64` represents every offset exactly.
        match (range.start as f64, range.end as f64) {
            (0.0, end) if end == blob.size() => Ok(Blob::clone(blob)),
            (start, end) => blob.slice_with_f64_and_f64(start, end),
        }
    };
    if let [range] = ranges {
        return slice(range);
    }
    let parts: Array = ranges.iter().map(slice).collect::<Result<_, _>>()?;
    Blob::new_with_blob_sequence(&parts)
}

/// The means of reading that the files of one store share.
pub struct StoreReader {
    blobs: BlobReader,
    cache: RefCell<BlockCache<BlobReader>>,
    ahead: Option<ReadAhead>,
}

impl StoreReader {
    pub fn new(reader: FileReaderSync, ahead: Option<ReadAhead>) -> Self {
        Self {
            cache: BlockCache::new(BlobReader(reader.clone())).into(),
            blobs: BlobReader(reader),
            ahead,
        }
    }
}

/// An input file that is read through the browser, with caching and read-ahead.
pub struct BlobFile {
    name: String,
    blob: Blob,
    /// The size is cached because it is needed too often to ask the browser each time.
    size: u64,
    reader: Rc<StoreReader>,
    /// The id of this file in the block cache.
    cache_id: usize,
    /// The complete content, if this is a small file that has been preloaded.
    preloaded: OnceCell<Vec<u8>>,
}

impl BlobFile {
    /// Wraps `blob` and registers it with the block cache.
    pub fn new(name: String, blob: Blob, reader: Rc<StoreReader>) -> Self {
        let size = blob.size() as u64;
        let cache_id = reader.cache.borrow_mut().add_file(blob.clone(), size);
        Self {
            name,
            blob,
            size,
            reader,
            cache_id,
            preloaded: OnceCell::new(),
        }
    }

    fn read_from_browser(&self, offset: u64, buf: &mut [u8]) -> Result<(), String> {
        let StoreReader {
            blobs,
            cache,
            ahead,
        } = &*self.reader;
        if block_cache::should_cache(buf.len()) {
            return cache.borrow_mut().read(self.cache_id, offset, buf);
        }
        let ahead = ahead.as_ref();
        if ahead
            .and_then(|ahead| ahead.read(&self.blob, offset, buf))
            .is_none()
        {
            let range = offset..offset + buf.len() as u64;
            blobs.read_into(&[(&self.blob, range)], buf)?;
        }
        Ok(())
    }
}

impl ReadAt for BlobFile {
    fn size(&self) -> u64 {
        self.size
    }

    fn modified(&self) -> Option<i64> {
        let file: &File = self.blob.dyn_ref()?;
        Some(file.last_modified() as i64)
    }

    /// Returns the preferred read size. Each browser read costs about a millisecond, so the size is
    /// large unless read-ahead hides that cost.
    fn preferred_read_size(&self) -> usize {
        match &self.reader.ahead {
            Some(ahead)
                if ahead.workers.is_healthy()
                    && self.size() > ahead.workers.config.min_scan_bytes =>
            {
                read_ahead::READ_BYTES
            }
            _ => 4 << 20,
        }
    }

    fn start_parallel_scan(&self, task: ScanTask) -> Option<StripeResults> {
        let workers = &self.reader.ahead.as_ref()?.workers;
        workers.start_scan(&self.blob, &task, workers.config.max_stripe_bytes)
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        if buf.is_empty() {
            return Ok(());
        }
        if let Some(preloaded) = self.preloaded.get() {
            return preloaded
                .read_exact_at(offset, buf)
                .map_err(|error| error.in_file(&self.name));
        }
        self.read_from_browser(offset, buf)
            .map_err(|why| ReadError {
                file: self.name.clone(),
                offset,
                len: buf.len() as u64,
                why,
            })
    }
}

const SMALL_FILE_BYTES: u64 = 64 << 10;
/// The limit on preloaded bytes. Files beyond it are read on demand.
const MAX_PRELOADED_BYTES: u64 = 96 << 20;
const BATCH_BYTES: u64 = 4 << 20;
const BATCH_FILES: usize = 500;

/// Preloads the small files in batches, up to `MAX_PRELOADED_BYTES` including those that are
/// already preloaded. If a batch fails, its files are read one by one on demand, so that the error
/// names the right file.
pub fn preload_small_files(files: &[Rc<BlobFile>]) {
    let is_preloaded = |file: &BlobFile| file.preloaded.get().is_some();
    let preloaded = files.iter().filter(|file| is_preloaded(file));
    let mut total_bytes: u64 = preloaded.map(|file| file.size()).sum();
    let mut batch: Vec<&BlobFile> = Vec::new();
    let mut batch_bytes = 0;
    for file in files {
        let is_small = (1..=SMALL_FILE_BYTES).contains(&file.size());
        if !is_small || is_preloaded(file) {
            continue;
        }
        total_bytes += file.size();
        if total_bytes > MAX_PRELOADED_BYTES {
            break;
        }
        if batch_bytes + file.size() > BATCH_BYTES || batch.len() == BATCH_FILES {
            preload_batch(&batch);
            batch.clear();
            batch_bytes = 0;
        }
        batch_bytes += file.size();
        batch.push(file);
    }
    preload_batch(&batch);
}

/// Reads a batch of files in one browser call, by concatenating their blobs.
fn preload_batch(batch: &[&BlobFile]) {
    let Some(first) = batch.first() else { return };
    let ranges = Vec::from_iter(batch.iter().map(|file| (&file.blob, 0..file.size)));
    let Ok(bytes) = first.reader.blobs.read(&ranges) else {
        return;
    };
    let mut at = 0;
    for file in batch {
        let end = at + file.size() as usize;
        if let Some(content) = bytes.get(at..end) {
            // This cannot fail, because each file is in only one batch.
            let _ = file.preloaded.set(content.to_vec());
        }
        at = end;
    }
}
