//! Imports the offset files of broadcasting clients. They are kept in each client's home folder,
//! and may be provided with the store.

use crate::format::layout::CLIENT_OFFSETS;
use storescope_bytes::store::{Store, StorePath};

/// Copies the client offset files, wherever they are in `input`, into `store`.
pub fn import_client_offsets(input: &Store, store: &mut Store) {
    for (path, file) in input.files() {
        let parts = path.as_str().split('/').collect::<Vec<_>>();
        if let [.., folder, client, group, name] = parts.as_slice()
            && *folder == CLIENT_OFFSETS
        {
            let inside = [*folder, *client, *group, *name].join("/");
            store.insert(StorePath::new(&inside), file.clone());
        }
    }
}
