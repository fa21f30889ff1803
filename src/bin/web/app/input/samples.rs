//! Fetches a sample store or a capsule (an exported analysis). Each sample store is one bundle
//! file:
//!
//! | bytes | content |
//! |---|---|
//! | 4 | the length of the header, big-endian |
//! | that length | the header in JSON: the path and size of each file, and the folders |
//! | the rest | the contents of the files, concatenated |
//!
//! Each file becomes a slice of the bundle, so a sample is then loaded like any dropped store.

use super::files::InputFiles;
use crate::js;
use crate::landing::fetch::{await_ok_response, await_promise, fetch_asset, window};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use js_sys::{Array, Uint8Array};
use serde::Deserialize;
use storescope_view::course::essay::Essay;
use storescope_view::navigation::route::{INLINE_PREFIX, StoreSource};
use wasm_bindgen::JsCast;
use web_sys::{Blob, RequestInit, RequestRedirect, Response, Url};

/// One file in the header of a bundle.
#[derive(Deserialize)]
struct SampleBundleFile {
    path: String,
    size: u64,
}

#[derive(Deserialize)]
struct SampleBundleHeader {
    files: Vec<SampleBundleFile>,
    #[serde(default)]
    dirs: Vec<String>,
}

/// Fetches a sample's bundle and splits it into files.
pub async fn load_sample(id: &str) -> Result<InputFiles, String> {
    if let Some(essay) = Essay::ALL.into_iter().find(|essay| essay.sample() == id) {
        return empty_store(essay);
    }
    let response = fetch_asset(&format!("samples/{id}.store")).await?;
    let bundle = response.blob().map_err(|error| js::error_message(&error))?;
    let bundle: Blob = await_promise(bundle).await?.unchecked_into();
    let head = read_blob(&slice_blob(&bundle, 0, 4)?).await?;
    let length: [u8; 4] = head
        .try_into()
        .map_err(|_| "the sample file is empty".to_owned())?;
    let start = 4 + u64::from(u32::from_be_bytes(length));
    let header = read_blob(&slice_blob(&bundle, 4, start)?).await?;
    let header: SampleBundleHeader =
        serde_json::from_slice(&header).map_err(|error| error.to_string())?;
    let mut files = InputFiles::default();
    id.clone_into(&mut files.names.name);
    files.names.dirs = header.dirs;
    let mut at = start;
    for file in header.files {
        files.push(file.path, &slice_blob(&bundle, at, at + file.size)?.into());
        at += file.size;
    }
    Ok(files)
}

/// Returns the store from which the lab actions in a figure's link begin.
fn empty_store(essay: Essay) -> Result<InputFiles, String> {
    let mut files = InputFiles::default();
    files.names.name = essay.sample();
    for (path, bytes) in essay.empty_store() {
        files.push(path.to_owned(), &blob_of(&bytes)?.into());
    }
    Ok(files)
}

fn blob_of(bytes: &[u8]) -> Result<Blob, String> {
    let parts = Array::of1(&Uint8Array::from(bytes));
    Blob::new_with_u8_array_sequence(&parts).map_err(|error| js::error_message(&error))
}

/// Loads a capsule (an exported analysis) that is embedded in the link or stored on the page's own
/// origin. Other origins are refused, so that a link cannot make the page contact another host.
pub async fn load_exported_analysis(address: &str) -> Result<InputFiles, String> {
    let capsule: Blob = match address.strip_prefix(INLINE_PREFIX) {
        Some(inline) => {
            let bytes = BASE64_URL_SAFE_NO_PAD.decode(inline);
            blob_of(&bytes.map_err(|error| error.to_string())?)?
        }
        None => {
            let blob = fetch_same_origin(address).await?.blob();
            let blob = blob.map_err(|error| js::error_message(&error))?;
            await_promise(blob).await?.unchecked_into()
        }
    };
    let name = StoreSource::Capsule(address.to_owned()).name().to_owned();
    let mut files = InputFiles::default();
    files.names.name.clone_from(&name);
    files.push(name, &capsule);
    Ok(files)
}

/// Fetches any file from the page's own origin, and refuses every other origin.
async fn fetch_same_origin(address: &str) -> Result<Response, String> {
    let page = window()?.location();
    let both = page.href().and_then(|href| {
        let url = Url::new_with_base(address, &href)?;
        Ok((url, page.origin()?))
    });
    let (url, origin) = both.map_err(|error| js::error_message(&error))?;
    if url.origin() != origin {
        return Err(format!(
            "{address} is not on the host of this page ({origin}); other hosts are never contacted"
        ));
    }
    // Refuse redirects, because they could lead to another origin.
    let init = RequestInit::new();
    init.set_redirect(RequestRedirect::Error);
    let pending = window()?.fetch_with_str_and_init(&url.href(), &init);
    await_ok_response(pending, address).await
}

fn slice_blob(blob: &Blob, from: u64, to: u64) -> Result<Blob, String> {
    blob.slice_with_f64_and_f64(from as f64, to as f64)
        .map_err(|error| js::error_message(&error))
}

async fn read_blob(blob: &Blob) -> Result<Vec<u8>, String> {
    let buffer = await_promise(blob.array_buffer()).await?;
    Ok(js_sys::Uint8Array::new(&buffer).to_vec())
}
