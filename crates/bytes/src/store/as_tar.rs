//! Writes a store as a tar archive, so that a copy that was edited in memory can be moved to the
//! broker's host.

use super::{ReadAt, Store};
use crate::decode::num::{u64_of, usize_of};
use std::io::{self, BufReader, Read, Write};
use tar::{Builder, EntryType, Header};

/// The size of one read. In a browser, the overhead of a call is as large as the cost of reading a
/// megabyte.
const READ_BYTES: usize = 1 << 20;

/// Writes all files and folders of a store to `output`. They get the modification time `now_s`, in
/// Unix seconds, so that retention does not delete them. `progress` receives the number of bytes of
/// file content copied so far, without headers and padding.
pub fn write_tar(
    store: &Store,
    now_s: u64,
    output: &mut dyn Write,
    progress: &mut dyn FnMut(u64),
) -> io::Result<()> {
    let mut archive = Builder::new(output);
    for dir in store.dirs().filter(|dir| !dir.as_str().is_empty()) {
        let mut header = new_header(EntryType::Directory, 0, now_s);
        archive.append_data(&mut header, format!("{dir}/"), io::empty())?;
    }
    let mut bytes_copied = 0u64;
    for (path, file) in store.files() {
        let mut header = new_header(EntryType::Regular, file.size(), now_s);
        let reader = ProgressReader {
            file: file.as_ref(),
            offset: 0,
            progress: &mut |offset| progress(bytes_copied.saturating_add(offset)),
        };
        let content = BufReader::with_capacity(READ_BYTES, reader);
        archive.append_data(&mut header, path.as_str(), content)?;
        bytes_copied = bytes_copied.saturating_add(file.size());
    }
    archive.finish()
}

fn new_header(kind: EntryType, size: u64, modified_s: u64) -> Header {
    let mut header = Header::new_gnu();
    header.set_entry_type(kind);
    header.set_mode(if kind.is_dir() { 0o755 } else { 0o644 });
    header.set_mtime(modified_s);
    header.set_size(size);
    header
}

struct ProgressReader<'f> {
    file: &'f dyn ReadAt,
    offset: u64,
    progress: &'f mut dyn FnMut(u64),
}

impl Read for ProgressReader<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let left = self.file.size().saturating_sub(self.offset);
        let len = buffer.len().min(usize_of(left));
        let Some(part) = buffer.get_mut(..len) else {
            return Ok(0);
        };
        self.file
            .read_exact_at(self.offset, part)
            .map_err(io::Error::other)?;
        self.offset = self.offset.saturating_add(u64_of(len));
        (self.progress)(self.offset);
        Ok(len)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::StorePath;
    use std::rc::Rc;

    #[test]
    fn the_archive_has_every_file_and_folder_of_the_store() {
        let long = format!("consumequeue/{}/0/00000000000000000000", "t".repeat(120));
        let mut store = Store::new("store");
        store.insert_dir(StorePath::new("consumequeue/empty/0"));
        store.insert(StorePath::new("abort"), Rc::new(Vec::new()));
        store.insert(StorePath::new(&long), Rc::new(vec![7; 3 << 20]));
        let mut bytes = Vec::new();
        let mut last = 0;
        write_tar(&store, 1_700_000_000, &mut bytes, &mut |at| last = at).unwrap();
        assert_eq!(last, 3 << 20);

        let mut seen = tar::Archive::new(bytes.as_slice());
        let seen = seen.entries().unwrap().map(|entry| {
            let mut entry = entry.unwrap();
            assert_eq!(entry.header().mtime().unwrap(), 1_700_000_000);
            let path = entry.path().unwrap().to_string_lossy().into_owned();
            let mut inside = Vec::new();
            entry.read_to_end(&mut inside).unwrap();
            (path, inside.len())
        });
        let seen: Vec<(String, usize)> = seen.collect();
        assert!(
            seen.contains(&("consumequeue/empty/0/".to_owned(), 0)),
            "{seen:?}"
        );
        assert!(seen.contains(&("abort".to_owned(), 0)));
        assert!(seen.contains(&(long, 3 << 20)));
    }
}
