//! Random access to a browser `Blob`. This works only in a worker, because `FileReaderSync` blocks.
//!
//! Each browser read takes about a millisecond whatever its size. A store may have ten thousand
//! small files, so [`preload_small_files`] reads them in batches and keeps them in memory.

use super::block_cache::BlockCache;
use super::read_ahead::{self, ReadAhead};
use js_sys::{Array, Uint8Array};
use std::cell::OnceCell;
use std::rc::Rc;
use storescope::store::stripes::{ScanTask, StripeResults};
use storescope::store::{ReadAt, ReadError};
use wasm_bindgen::JsCast;
use web_sys::{Blob, File, FileReaderSync};

/// An input file that is read through the browser, with caching and read-ahead.
pub struct BlobFile {
    name: String,
    blob: Blob,
    /// The size is cached because it is needed too often to ask the browser each time.
    size: u64,
    reader: Rc<FileReaderSync>,
    cache: Rc<BlockCache>,
    /// The id of this file in the block cache.
    cache_id: u64,
    ahead: Option<Rc<ReadAhead>>,
    /// The complete content, if this is a small file that has been preloaded.
    preloaded: OnceCell<Vec<u8>>,
}

impl BlobFile {
    /// Wraps `blob` and registers it with the block cache.
    pub fn new(
        name: String,
        blob: Blob,
        reader: Rc<FileReaderSync>,
        cache: Rc<BlockCache>,
        ahead: Option<Rc<ReadAhead>>,
    ) -> Self {
        Self {
            name,
            size: blob.size() as u64,
            blob,
            reader,
            cache_id: cache.allocate_file_id(),
            cache,
            ahead,
            preloaded: OnceCell::new(),
        }
    }

    fn read_cached(&self, offset: u64, buf: &mut [u8]) -> Result<(), String> {
        if BlockCache::should_cache(buf.len()) {
            let block = |start, len| Ok(self.read_from_browser(start, len)?.to_vec());
            return self
                .cache
                .read_through_cache(self.cache_id, self.size(), offset, buf, block);
        }
        self.read_from_browser(offset, buf.len() as u64)?
            .copy_to(buf);
        Ok(())
    }

    fn read_from_browser(&self, offset: u64, len: u64) -> Result<Uint8Array, String> {
        // A browser file has at most 2^53 bytes, so an `f64` represents every offset exactly.
        let start = offset as f64;
        let end = (offset + len) as f64;
        let slice = self
            .blob
            .slice_with_f64_and_f64(start, end)
            .map_err(|error| crate::js::error_message(&error))?;
        let bytes = read_blob(&self.reader, &slice)?;
        if u64::from(bytes.length()) == len {
            Ok(bytes)
        } else {
            Err(format!(
                "the browser returned {} of {len} bytes",
                bytes.length()
            ))
        }
    }
}

fn read_blob(reader: &FileReaderSync, blob: &Blob) -> Result<Uint8Array, String> {
    let buffer = reader
        .read_as_array_buffer(blob)
        .map_err(|error| crate::js::error_message(&error))?;
    Ok(Uint8Array::new(&buffer))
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
        match &self.ahead {
            Some(ahead)
                if ahead.workers.is_healthy()
                    && self.size() > ahead.workers.config.min_scan_bytes =>
            {
                read_ahead::READ_BYTES
            }
            _ => 16 << 20,
        }
    }

    fn start_parallel_scan(&self, task: ScanTask) -> Option<StripeResults> {
        let workers = &self.ahead.as_ref()?.workers;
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
        if let Some(ahead) = &self.ahead
            && !BlockCache::should_cache(buf.len())
            && ahead.read(&self.blob, offset, buf).is_some()
        {
            return Ok(());
        }
        self.read_cached(offset, buf).map_err(|why| ReadError {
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
    let parts: Array = batch.iter().map(|file| &file.blob).collect();
    let Ok(all) = Blob::new_with_blob_sequence(&parts) else {
        return;
    };
    let Ok(bytes) = read_blob(&first.reader, &all) else {
        return;
    };
    let bytes = bytes.to_vec();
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
