//! Captures the files and folders that the user drops or picks. The application lists the contents
//! of the folders later.

use crate::js;
use gloo::events::{EventListener, EventListenerOptions};
use js_sys::{Array, Function, Promise};
use wasm_bindgen::JsCast;
use web_sys::{DataTransfer, DataTransferItem, DragEvent, Element, FileList};
use yew::Callback;

/// The raw result of a drop or a file picker: an array of `FileSystemEntry`s, an array of plain
/// files, and a promise of the folder handles. The browser provides these only during the event, so
/// they are captured first and walked later.
pub struct DroppedOrPickedFiles(pub Array);

impl DroppedOrPickedFiles {
    /// Captures the contents of a drop event.
    pub fn from_drop(transfer: &DataTransfer) -> Self {
        let items = transfer.items();
        let entry = |at| items.get(at)?.webkit_get_as_entry().ok().flatten();
        let entries: Array = (0..items.length()).filter_map(entry).collect();
        let plain = transfer.files().map(|files| Array::from(&files));
        let is_folder = |at: &u32| entry(*at).is_some_and(|entry| entry.is_directory());
        let folders = (0..items.length()).filter(is_folder);
        let handles = request_folder_handles(folders.filter_map(|at| items.get(at)));
        Self(Array::of3(&entries, &plain.unwrap_or_default(), &handles))
    }

    /// Captures the files of a file picker.
    pub fn from_picker(files: &FileList) -> Self {
        Self(Array::of2(&Array::new(), &Array::from(files)))
    }
}

/// Requests the handles of the dropped folders. This must be called while the drop event is
/// handled.
fn request_folder_handles(folders: impl Iterator<Item = DataTransferItem>) -> Promise {
    let handle = |folder: DataTransferItem| {
        let ask: Function = js::get_property(&folder, "getAsFileSystemHandle")?
            .dyn_into()
            .ok()?;
        ask.call0(&folder).ok()
    };
    Promise::all_settled(&folders.filter_map(handle).collect::<Array>())
}

/// A drag-and-drop event on the window.
pub enum DropEvent {
    Over,
    Left,
    Dropped(DroppedOrPickedFiles),
}

/// Accepts drops anywhere in the window while `root` is in the document; the browser would
/// otherwise navigate to the file. If both the landing program and the full application are
/// listening, only the listener that was added first receives the event.
pub fn listen_for_drops(root: &Element, on_drag: &Callback<DropEvent>) -> Vec<EventListener> {
    let Some(window) = web_sys::window() else {
        return Vec::new();
    };
    let options = EventListenerOptions::enable_prevent_default();
    let listen = |name: &'static str, then: fn(&DragEvent) -> Option<DropEvent>| {
        let (root, on_drag) = (root.clone(), on_drag.clone());
        EventListener::new_with_options(&window, name, options, move |event| {
            if !root.is_connected() {
                return;
            }
            if let Some(drag) = event.dyn_ref().and_then(then) {
                on_drag.emit(drag);
            }
            event.prevent_default();
            event.stop_immediate_propagation();
        })
    };
    vec![
        listen("dragenter", |_| Some(DropEvent::Over)),
        listen("dragover", |_| Some(DropEvent::Over)),
        // A `dragleave` event has no related target only when the pointer leaves the window. Ignore
        // moves between elements of the page.
        listen("dragleave", |event| {
            event.related_target().is_none().then_some(DropEvent::Left)
        }),
        // A view with its own drop zone may already have handled the event.
        listen("drop", |event| match event.default_prevented() {
            true => Some(DropEvent::Left),
            false => Some(DropEvent::Dropped(DroppedOrPickedFiles::from_drop(
                &event.data_transfer()?,
            ))),
        }),
    ]
}
