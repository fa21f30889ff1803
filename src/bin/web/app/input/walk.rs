//! Turns dropped or picked files and folders into paths and file handles. Folders are walked
//! recursively.
//!
//! A large folder is walked in time slices, so that the page stays responsive.

use super::files::{InputFiles, InputPaths, files_from_picker};
use super::fs_handles;
use crate::js;
use crate::landing::drag_drop::DroppedOrPickedFiles;
use js_sys::{Array, Function, Map, Promise};
use storescope_model::result::preview;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    FileSystemDirectoryEntry, FileSystemDirectoryReader, FileSystemEntry, FileSystemFileEntry,
};
use yew::Callback;

/// The progress of reading a dropped folder: the number of files listed, and the number that the
/// browser has opened.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FolderWalkProgress {
    pub listed: usize,
    pub opened: usize,
}

// The indexes of the parts of `DroppedOrPickedFiles`.
const ENTRIES_INDEX: u32 = 0;
const PLAIN_FILES_INDEX: u32 = 1;
const FOLDER_HANDLES_INDEX: u32 = 2;

/// Collects all dropped or picked files, including those in subfolders. For a large folder,
/// `on_listed` receives the listing early, so that a preview of the result can be shown. Files that
/// the preview does not need have `null` handles in that listing.
pub async fn collect_files(
    input: DroppedOrPickedFiles,
    on_progress: Callback<FolderWalkProgress>,
    on_listed: Callback<InputFiles>,
) -> Result<InputFiles, String> {
    let roots = dropped_items_at(&input, ENTRIES_INDEX);
    // Only folders need their entries, which Chromium cannot read in a page that was opened from
    // disk. A file picker provides none.
    if roots.iter().all(FileSystemEntry::is_file) {
        let picked = dropped_items_at(&input, PLAIN_FILES_INDEX);
        return Ok(files_from_picker(&picked));
    }
    let mut slicer = TimeSlicer {
        on_progress,
        slice_start_ms: js_sys::Date::now(),
    };
    let mut names = InputPaths::default();
    let entries = list_recursively(roots, &mut names, &mut slicer).await?;
    let opened_by_path = if entries.len() > LARGE_FOLDER_FILES {
        if let Some(files) = files_for_preview(&names, &entries).await {
            yield_to_browser().await;
            on_listed.emit(files.strip_root_folder());
        }
        open_through_handles(&input, entries.len(), &slicer.on_progress).await
    } else {
        Map::new()
    };
    let files = open_entries(names, &entries, &opened_by_path, &mut slicer).await?;
    Ok(files.strip_root_folder())
}

/// Returns, by full path, those of the `listed` files that the faster handle API can open.
async fn open_through_handles(
    DroppedOrPickedFiles(parts): &DroppedOrPickedFiles,
    listed: usize,
    on_progress: &Callback<FolderWalkProgress>,
) -> Map {
    let on_progress = on_progress.reform(move |opened| FolderWalkProgress { listed, opened });
    let opened = fs_handles::open_files(&parts.get(FOLDER_HANDLES_INDEX), on_progress).await;
    // After a failure, `open_entries` opens the files instead, and reports any error.
    opened.unwrap_or_default()
}

/// Opens the file of each entry, unless `opened_by_path` already has it. `entries` is in the order
/// of `names.files`.
async fn open_entries(
    names: InputPaths,
    entries: &[FileSystemEntry],
    opened_by_path: &Map,
    slicer: &mut TimeSlicer,
) -> Result<InputFiles, String> {
    let listed = entries.len();
    let already_opened = opened_by_path.size() as usize;
    let mut paths = names.files.into_iter();
    let mut files = InputFiles::default();
    files.names.dirs = names.dirs;
    for chunk in entries.chunks(CONCURRENT_REQUESTS) {
        let requests = chunk
            .iter()
            .map(|entry| opened_or_requested_file(entry, opened_by_path));
        let handles = await_all(requests).await?;
        for (handle, path) in handles.into_iter().zip(&mut paths) {
            files.push(path, &handle);
        }
        // The files in `opened_by_path` have been reported already, and progress must not go back.
        let opened = files.handles.len().max(already_opened);
        slicer
            .yield_if_due(FolderWalkProgress { listed, opened })
            .await;
    }
    Ok(files)
}

/// Returns the file of `entry` if `opened_by_path` has it, or else a promise of that file.
fn opened_or_requested_file(entry: &FileSystemEntry, opened_by_path: &Map) -> JsValue {
    let file = opened_by_path.get(&entry.full_path().into());
    if file.is_undefined() {
        request_file_for_entry(entry.unchecked_ref()).into()
    } else {
        file
    }
}

/// Opens only the files that the preview of the result needs. Returns `None` if there are too many,
/// or if one cannot be opened. The error is then reported later, when all files are opened.
async fn files_for_preview(names: &InputPaths, entries: &[FileSystemEntry]) -> Option<InputFiles> {
    let is_needed = preview::preview_file_filter(names.dirs.iter().map(String::as_str));
    let needed = |at: &usize| is_needed(&names.files[*at]);
    let needed: Vec<usize> = (0..entries.len()).filter(needed).collect();
    if needed.len() > LARGE_FOLDER_FILES {
        return None;
    }
    let mut handles = vec![JsValue::NULL; entries.len()];
    for chunk in needed.chunks(CONCURRENT_REQUESTS) {
        let files = chunk
            .iter()
            .map(|at| request_file_for_entry(entries[*at].unchecked_ref()));
        for (at, file) in chunk.iter().zip(await_all(files).await.ok()?) {
            handles[*at] = file;
        }
    }
    yield_to_browser().await;
    Some(InputFiles {
        names: names.clone(),
        handles,
        ..InputFiles::default()
    })
}

/// A folder with more files than this counts as large: it gets an early preview, and its files are
/// opened through the faster handle API.
const LARGE_FOLDER_FILES: usize = 500;
/// The number of concurrent requests. It is small because the page is blocked while the browser
/// resolves each entry.
const CONCURRENT_REQUESTS: usize = 32;
/// The length of one time slice, after which the page may render and handle input.
const TIME_SLICE_MS: f64 = 25.0;

/// Reports progress and yields to the browser once per time slice.
struct TimeSlicer {
    on_progress: Callback<FolderWalkProgress>,
    slice_start_ms: f64,
}

impl TimeSlicer {
    async fn yield_if_due(&mut self, progress: FolderWalkProgress) {
        if js_sys::Date::now() - self.slice_start_ms > TIME_SLICE_MS {
            self.on_progress.emit(progress);
            yield_to_browser().await;
            self.slice_start_ms = js_sys::Date::now();
        }
    }
}

/// Lists the folders recursively. Returns the entries of all files, in the order in which their
/// paths are added to `names`.
async fn list_recursively(
    mut unvisited: Vec<FileSystemEntry>,
    names: &mut InputPaths,
    slicer: &mut TimeSlicer,
) -> Result<Vec<FileSystemEntry>, String> {
    let mut file_entries = Vec::new();
    let mut readers = Vec::new();
    loop {
        for entry in unvisited.drain(..) {
            if entry.is_file() {
                names.files.push(entry_path(&entry));
                file_entries.push(entry);
            } else {
                names.dirs.push(entry_path(&entry));
                let folder: FileSystemDirectoryEntry = entry.unchecked_into();
                readers.push(folder.create_reader());
            }
        }
        if readers.is_empty() {
            return Ok(file_entries);
        }
        let chunk = readers.split_off(readers.len().saturating_sub(CONCURRENT_REQUESTS));
        let batches = await_all(chunk.iter().map(read_entries)).await?;
        // Each `readEntries` call returns up to a hundred entries, so a folder is read again until
        // the call returns an empty list.
        for (reader, batch) in chunk.into_iter().zip(batches) {
            let batch = Array::from(&batch);
            if batch.length() > 0 {
                readers.push(reader);
            }
            unvisited.extend(batch.iter().map(JsCast::unchecked_into));
        }
        let listed = file_entries.len();
        slicer
            .yield_if_due(FolderWalkProgress { listed, opened: 0 })
            .await;
    }
}

async fn await_all(promises: impl Iterator<Item = impl Into<JsValue>>) -> Result<Array, String> {
    let promises: Array = promises.map(Into::<JsValue>::into).collect();
    let done = JsFuture::from(Promise::all(&promises)).await;
    Ok(Array::from(
        &done.map_err(|error| js::error_message(&error))?,
    ))
}

fn entry_path(entry: &FileSystemEntry) -> String {
    entry.full_path().trim_start_matches('/').to_owned()
}

fn request_file_for_entry(entry: &FileSystemFileEntry) -> Promise {
    Promise::new(&mut |found, failed| {
        entry.file_with_callback_and_callback(found.unchecked_ref(), failed.unchecked_ref());
    })
}

fn read_entries(reader: &FileSystemDirectoryReader) -> Promise {
    Promise::new(&mut |found, failed| {
        let found = found.unchecked_ref();
        let failed = failed.unchecked_ref::<Function>();
        if let Err(error) = reader.read_entries_with_callback_and_callback(found, failed) {
            // This rejects the promise, so the error surfaces where the promise is awaited.
            let _ = failed.call1(&JsValue::NULL, &error);
        }
    })
}

/// Yields to the browser, so that it can render and handle input.
async fn yield_to_browser() {
    let promise = Promise::new(&mut |done, _| {
        let window = web_sys::window();
        let scheduled = window.map(|window| window.set_timeout_with_callback(&done));
        if !matches!(scheduled, Some(Ok(_))) {
            let _ = done.call0(&JsValue::NULL);
        }
    });
    // This promise is never rejected.
    let _ = JsFuture::from(promise).await;
}

/// Returns one of the arrays that were captured from a drop or a file picker.
fn dropped_items_at<T: JsCast>(input: &DroppedOrPickedFiles, at: u32) -> Vec<T> {
    let list = Array::from(&input.0.get(at));
    list.iter().map(JsCast::unchecked_into).collect()
}
