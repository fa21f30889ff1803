//! The `.store` file of a sample: the length of a JSON header (four bytes, big-endian), the header
//! with every path and size, and then the contents of the files in that order.

use crate::Result;
use serde_json::json;
use std::collections::BTreeMap;

/// The files of a sample by path. Directories are listed too, because an empty one affects
/// recovery.
#[derive(Default)]
pub struct SampleStore {
    pub files: BTreeMap<String, Vec<u8>>,
    pub dirs: Vec<String>,
}

/// Returns the total size of the files in bytes.
pub fn size(store: &SampleStore) -> usize {
    store.files.values().map(Vec::len).sum()
}

/// Encodes a store as a `.store` file.
pub fn pack(store: &SampleStore) -> Result<Vec<u8>> {
    let files: Vec<_> = store
        .files
        .iter()
        .map(|(path, bytes)| json!({"path": path, "size": bytes.len()}))
        .collect();
    let header = json!({"name": "store", "files": files, "dirs": store.dirs}).to_string();
    let mut packed = u32::try_from(header.len())?.to_be_bytes().to_vec();
    packed.extend_from_slice(header.as_bytes());
    packed.extend(store.files.values().flatten());
    Ok(packed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_header_describes_the_packed_files() -> Result<()> {
        let files = [("a".to_owned(), vec![1, 2]), ("b/c".to_owned(), vec![3])];
        let packed = pack(&SampleStore {
            files: files.into(),
            dirs: vec!["b".to_owned()],
        })?;
        let (length, rest) = packed.split_at(4);
        let length = u32::from_be_bytes(length.try_into()?);
        let (header, bytes) = rest.split_at(usize::try_from(length)?);
        let header: serde_json::Value = serde_json::from_slice(header)?;
        assert_eq!(header["files"][1], json!({"path": "b/c", "size": 1}));
        assert_eq!(bytes, [1, 2, 3]);
        Ok(())
    }
}
