//! The paths and file handles of an input, in the form in which the workers receive them.

use crate::js;
use js_sys::{Array, Reflect};
use storescope_view::compare::nodes::SERVED_STORE_SUFFIX;
use storescope_view::navigation::drops::{self, Listing};
use wasm_bindgen::prelude::*;
use web_sys::File;

/// The paths of the input. If the input is a single folder, they are relative to it.
#[derive(Clone, Default)]
pub struct InputPaths {
    /// The name of the folder or archive, as the page shows it.
    pub name: String,
    /// True if the input is a single folder.
    pub is_folder: bool,
    pub files: Vec<String>,
    pub dirs: Vec<String>,
}

impl InputPaths {
    /// Returns the name of the folder that contains every path, if there is one.
    fn root_folder(&self) -> Option<String> {
        let paths = || self.files.iter().chain(&self.dirs);
        let root = paths().next()?.split('/').next()?.to_owned();
        let prefix = format!("{root}/");
        let is_folder =
            self.dirs.contains(&root) || self.files.iter().all(|path| path.starts_with(&prefix));
        let contains_all = paths().all(|path| *path == root || path.starts_with(&prefix));
        (is_folder && contains_all).then_some(root)
    }
}

/// The input paths, with their handles and sizes in the same order. A handle is a `Blob`, or a
/// small file that `static/folder.js` has read.
#[derive(Clone, Default)]
pub struct InputFiles {
    pub names: InputPaths,
    pub handles: Vec<JsValue>,
    pub sizes: Vec<u64>,
    /// True for a store that `storescope open` serves. Its files stay on the host, so none can be
    /// added.
    pub is_served: bool,
}

impl InputFiles {
    /// Returns true if there are no files and no folders.
    pub fn is_empty(&self) -> bool {
        self.names.files.is_empty() && self.names.dirs.is_empty()
    }

    /// Adds a file.
    pub fn push(&mut self, path: String, handle: &JsValue) {
        self.names.files.push(path);
        let size = js::get_property(handle, "size").and_then(|size| size.as_f64());
        self.sizes.push(size.unwrap_or_default() as u64);
        self.handles.push(handle.clone());
    }

    /// Returns the names of the files.
    pub fn listing(&self) -> Listing<'_> {
        Listing {
            folder: self.names.is_folder.then_some(self.names.name.as_str()),
            files: &self.names.files,
        }
    }

    /// Returns these files together with those of a later drop. `store` is the path of the open
    /// store within this input.
    pub fn combined_with(&self, store: &str, dropped: &Self) -> Self {
        let paths = drops::combine(self.listing(), store, dropped.listing());
        let mut combined = Self::default();
        if paths.keeps_folder {
            combined.names.name = self.names.name.clone();
            combined.names.is_folder = true;
        }
        let (open_prefix, dropped_prefix) = paths.prefixes;
        combined.append(self, &open_prefix, paths.open);
        combined.append(
            dropped,
            &dropped_prefix,
            paths.dropped.into_iter().map(Some),
        );
        combined
    }

    /// Adds the folders of `input` under `prefix`, and its files under their `new_paths`. A file
    /// without a new path is left out.
    fn append(
        &mut self,
        input: &Self,
        prefix: &str,
        new_paths: impl IntoIterator<Item = Option<String>>,
    ) {
        let dirs = input.names.dirs.iter().map(|dir| format!("{prefix}{dir}"));
        let folder = prefix.strip_suffix('/').map(str::to_owned);
        self.names.dirs.extend(folder.into_iter().chain(dirs));
        for ((path, handle), size) in new_paths.into_iter().zip(&input.handles).zip(&input.sizes) {
            if let Some(path) = path {
                self.names.files.push(path);
                self.handles.push(handle.clone());
                self.sizes.push(*size);
            }
        }
    }

    /// If everything is inside one folder, names the input after that folder and makes the paths
    /// relative to it.
    pub(super) fn strip_root_folder(mut self) -> Self {
        if let [only] = self.names.files.as_slice()
            && self.names.dirs.is_empty()
            && !only.contains('/')
        {
            // A single file is probably an archive. Name the input after the file, because links
            // identify an input by its name.
            self.names.name.clone_from(only);
            return self;
        }
        let Some(root) = self.names.root_folder() else {
            return self;
        };
        self.names.dirs.retain(|dir| *dir != root);
        for path in self.names.files.iter_mut().chain(&mut self.names.dirs) {
            path.drain(..root.len() + "/".len());
        }
        self.names.name = root;
        self.names.is_folder = true;
        self
    }
}

/// Collects the files of a picker, with paths relative to the picked folder if there is one.
pub(super) fn files_from_picker(list: &[File]) -> InputFiles {
    let mut files = InputFiles::default();
    for file in list {
        let relative = Reflect::get(file, &"webkitRelativePath".into())
            .ok()
            .and_then(|path| path.as_string());
        let path = relative
            .filter(|path| !path.is_empty())
            .unwrap_or_else(|| file.name());
        files.push(path, file);
    }
    files.strip_root_folder()
}

/// Returns the stores that the `storescope open` command serves, in order. Each store is
/// represented by an empty placeholder file, whose name tells the worker which store to read.
pub fn stores_served_by_cli() -> impl Iterator<Item = InputFiles> {
    let window = web_sys::window();
    let nodes = window.and_then(|window| Reflect::get(&window, &"storescope-nodes".into()).ok());
    let nodes = nodes.and_then(|nodes| nodes.dyn_into::<Array>().ok());
    let files = nodes.unwrap_or_default().into_iter();
    files.map(|file| InputFiles {
        is_served: true,
        ..files_from_picker(&[file.unchecked_into()])
    })
}

/// Returns the JSON of the nodes that `storescope open` has compared.
pub fn cluster_served_by_cli() -> Option<String> {
    js::get_property(&js_sys::global(), "storescope-cluster")?.as_string()
}

/// Returns the served stores. If all nodes are elsewhere, an empty input stands for them.
pub fn inputs_served_by_cli() -> Vec<InputFiles> {
    let mut inputs: Vec<_> = stores_served_by_cli().collect();
    if inputs.is_empty() && cluster_served_by_cli().is_some() {
        let names = InputPaths {
            name: format!("nodes{SERVED_STORE_SUFFIX}"),
            ..InputPaths::default()
        };
        inputs.push(InputFiles {
            names,
            is_served: true,
            ..InputFiles::default()
        });
    }
    inputs
}
