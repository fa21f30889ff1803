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
        let entry = |index| items.get(index)?.webkit_get_as_entry().ok().flatten();
        let entries: Array = (0..items.length()).filter_map(entry).collect();
        let plain = transfer.files().map(|files| Array::from(&files));
        let is_folder = |index: &u32| entry(*index).is_some_and(|entry| entry.is_directory());
        let folders = (0..items.length()).filter(is_folder);
        let handles = request_folder_handles(folders.filter_map(|index| items.get(index)));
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
        let get_handle: Function = js::get_property(&folder, "getAsFileSystemHandle")?
            .dyn_into()
            .ok()?;
        get_handle.call0(&folder).ok()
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
    let listen = |name: &'static str, to_drop_event: fn(&DragEvent) -> Option<DropEvent>| {
        let root = root.clone();
        let on_drag = on_drag.clone();
        EventListener::new_with_options(&window, name, options, move |event| {
            if !root.is_connected() {
                return;
            }
            if let Some(drop_event) = event.dyn_ref().and_then(to_drop_event) {
                on_drag.emit(drop_event);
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
        listen("drop", |event| {
            if event.default_prevented() {
                return Some(DropEvent::Left);
            }
            let files = DroppedOrPickedFiles::from_drop(&event.data_transfer()?);
            Some(DropEvent::Dropped(files))
        }),
    ]
}
