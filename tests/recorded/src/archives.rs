//! Packs stores into archives in memory.

use super::case::StoreFiles;
use rawzip::{CompressionMethod, ZipArchiveWriter, path::EntryPath};
use std::io::Write;
use std::rc::Rc;
use storescope_bytes::store::{Store, StorePath};

/// The name and contents of an archive entry. A directory has no contents.
pub type Entry<'e> = (&'e str, Option<&'e [u8]>);

pub fn tar_of(entries: &[Entry<'_>]) -> Vec<u8> {
    let mut tar = tar::Builder::new(Vec::new());
    for (name, body) in entries {
        let mut header = tar::Header::new_gnu();
        header.set_mode(0o644);
        header.set_entry_type(match body {
            Some(_) => tar::EntryType::Regular,
            None => tar::EntryType::Directory,
        });
        let body = body.unwrap_or_default();
        header.set_size(body.len() as u64);
        if name.starts_with('/') || name.contains("..") {
            // Write the name directly, because the tar crate refuses unsafe names.
            header.as_mut_bytes()[..name.len()].copy_from_slice(name.as_bytes());
            header.set_cksum();
            tar.append(&header, body).unwrap();
        } else {
            tar.append_data(&mut header, name, body).unwrap();
        }
    }
    tar.into_inner().unwrap()
}

pub fn zip_of(entries: &[Entry<'_>], method: CompressionMethod) -> Vec<u8> {
    let mut zip = ZipArchiveWriter::new(Vec::new());
    for (name, body) in entries {
        let Some(body) = body else {
            zip.new_dir(format!("{name}/").as_str()).create().unwrap();
            continue;
        };
        let (mut entry, config) = zip
            .new_file(EntryPath::verbatim(name.as_bytes()))
            .compression_method(method)
            .start()
            .unwrap();
        let descriptor = if method == CompressionMethod::DEFLATE {
            let level = flate2::Compression::fast();
            let mut writer = config.wrap(flate2::write::DeflateEncoder::new(&mut entry, level));
            writer.write_all(body).unwrap();
            let (encoder, descriptor) = writer.finish().unwrap();
            encoder.finish().unwrap();
            descriptor
        } else {
            let mut writer = config.wrap(&mut entry);
            writer.write_all(body).unwrap();
            writer.finish().unwrap().1
        };
        entry.finish(descriptor).unwrap();
    }
    zip.finish().unwrap()
}

pub fn gz(bytes: &[u8]) -> Vec<u8> {
    let mut gz = flate2::GzBuilder::new()
        .filename("store.tar")
        .write(Vec::new(), flate2::Compression::fast());
    gz.write_all(bytes).unwrap();
    gz.finish().unwrap()
}

pub fn zst(bytes: &[u8]) -> Vec<u8> {
    ruzstd::encoding::compress_to_vec(bytes, ruzstd::encoding::CompressionLevel::Fastest)
}

/// Returns a store's directories and files as archive entries under `folder/`.
pub fn entries_of<'u>(
    store: &'u StoreFiles,
    names: &'u mut Vec<String>,
    folder: &str,
) -> Vec<Entry<'u>> {
    names.extend(store.dirs.iter().map(|dir| format!("{folder}{dir}")));
    names.extend(store.files.keys().map(|path| format!("{folder}{path}")));
    let bodies = store.files.values().map(|body| Some(body.as_slice()));
    let bodies = store.dirs.iter().map(|_| None).chain(bodies);
    names.iter().map(String::as_str).zip(bodies).collect()
}

pub fn input_files(files: &[(&str, Vec<u8>)]) -> Store {
    let mut store = Store::new("dropped");
    for (path, bytes) in files {
        store.insert(StorePath::new(path), Rc::new(bytes.clone()));
    }
    store
}
