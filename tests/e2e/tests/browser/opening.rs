//! Tests the ways to open a store: a directory, its parent, the file pickers, loose files and
//! archives. Also tests choosing among several stores, and settings from `broker.conf` and from the
//! settings panel.

use crate::case::{self, Case, StoreFiles};
use crate::texts::{assert_text, has_text};
use e2e::{Browser, Page, Result, TempDir};
use flate2::{Compression, Crc, write::GzEncoder};
use serde_json::{Value, json};
use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};

fn store_of(name: &str) -> StoreFiles {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    Case::open(&case::cases_folder(&root).join("4.9.3").join(name)).store()
}

fn write(folder: &TempDir, name: &str, bytes: &[u8]) -> Result<PathBuf> {
    let path = folder.0.join(name);
    fs::write(&path, bytes)?;
    Ok(path)
}

/// Calls `open` and waits for the outcome of the store that it opens.
fn outcome_of(browser: &Browser, open: impl Fn(&Browser) -> Result<()>) -> Result<Value> {
    browser.js("delete window.storescope", &json!([]))?;
    browser.open_until(open, |browser| {
        let is_open = browser.js("return !!window.storescope", &json!([]))?;
        Ok(is_open == true && browser.exists("#verdict")?)
    })?;
    browser.outcome()
}

fn drop_and_recover(browser: &Browser, paths: &[&Path]) -> Result<Value> {
    outcome_of(browser, |browser| browser.drop_paths("body", paths))
}

/// Returns the parts of an outcome that do not depend on how the store was opened.
fn comparable_part(outcome: &Value) -> Value {
    let members = ["end", "marks", "ledger", "counts", "files", "map", "trace"];
    members
        .iter()
        .map(|member| outcome[*member].clone())
        .collect()
}

pub fn tar_of(store: &StoreFiles) -> Result<Vec<u8>> {
    let mut tar = tar::Builder::new(Vec::new());
    for dir in &store.dirs {
        let mut header = tar::Header::new_gnu();
        header.set_entry_type(tar::EntryType::Directory);
        header.set_mode(0o755);
        header.set_size(0);
        tar.append_data(&mut header, format!("{dir}/"), std::io::empty())?;
    }
    for (path, bytes) in &store.files {
        let mut header = tar::Header::new_gnu();
        header.set_size(bytes.len() as u64);
        header.set_mode(0o644);
        tar.append_data(&mut header, path, bytes.as_slice())?;
    }
    Ok(tar.into_inner()?)
}

fn gzip(bytes: &[u8]) -> Result<Vec<u8>> {
    let mut gzip = GzEncoder::new(Vec::new(), Compression::fast());
    gzip.write_all(bytes)?;
    Ok(gzip.finish()?)
}

/// Returns a zip archive of the store, without compression.
fn zip_of(store: &StoreFiles) -> Vec<u8> {
    let mut zip = Vec::new();
    let mut directory = Vec::new();
    let mut count = 0u16;
    let dirs = store.dirs.iter().map(|dir| (format!("{dir}/"), Vec::new()));
    let files = store
        .files
        .iter()
        .map(|(path, bytes)| (path.clone(), bytes.clone()));
    for (name, bytes) in dirs.chain(files) {
        let mut crc = Crc::new();
        crc.update(&bytes);
        let size = bytes.len() as u32;
        let mut head = Vec::new();
        head.extend([20, 0, 0, 8, 0, 0, 0, 0, 0, 0]);
        head.extend(crc.sum().to_le_bytes());
        head.extend(size.to_le_bytes());
        head.extend(size.to_le_bytes());
        head.extend((name.len() as u16).to_le_bytes());
        head.extend([0, 0]);
        directory.extend(*b"PK\x01\x02\x14\x00");
        directory.extend(&head);
        directory.extend([0; 10]);
        directory.extend((zip.len() as u32).to_le_bytes());
        directory.extend(name.as_bytes());
        zip.extend(*b"PK\x03\x04");
        zip.extend(&head);
        zip.extend(name.as_bytes());
        zip.extend(&bytes);
        count += 1;
    }
    let start = zip.len() as u32;
    zip.extend(&directory);
    zip.extend(*b"PK\x05\x06\0\0\0\0");
    zip.extend(count.to_le_bytes());
    zip.extend(count.to_le_bytes());
    zip.extend((directory.len() as u32).to_le_bytes());
    zip.extend(start.to_le_bytes());
    zip.extend([0, 0]);
    zip
}

/// Chromium's fast directory API hides some file names, and one of them is a valid topic name.
#[test]
fn no_file_of_a_large_folder_is_missed_because_of_its_name() -> Result<()> {
    let mut store = store_of("crash-torn-tail-body");
    let hidden = ["consumequeue/a|b/0/00000000000000000000", "checkpoint~"];
    let many = (0..600).map(|number| format!("notes/{}/{}", number % 3, number / 3));
    for (size, path) in many.chain(hidden.map(String::from)).enumerate() {
        store.files.insert(path, vec![0; size]);
    }
    let folder = TempDir::new("large", |folder| store.write_to(folder))?;
    let archive_folder = TempDir::new("large-tar", |_| {})?;
    let tar = write(&archive_folder, "store.tar", &tar_of(&store)?)?;
    let browser = Browser::on_start_page()?;
    let count = "window.byShortcut = 0;
        window.Worker = class extends Worker {
            constructor(...how) { super(...how); this.addEventListener('message', ({ data }) => byShortcut += data?.length ?? 0); }
        };";
    browser.js(count, &json!([]))?;
    let of_folder = drop_and_recover(&browser, &[&folder.0])?;
    assert!(browser.js("return byShortcut", &json!([]))?.as_u64() > Some(600));
    let files = of_folder["files"].to_string();
    assert!(hidden.iter().all(|path| files.contains(path)), "{files}");
    assert_eq!(
        comparable_part(&of_folder),
        comparable_part(&drop_and_recover(&browser, &[&tar])?)
    );
    Ok(())
}

/// The test keeps the files from reaching the worker, so the preview can only use their names.
#[test]
fn the_preview_of_a_large_folder_shows_the_shutdown_before_the_files_are_read() -> Result<()> {
    let mut store = store_of("crash-torn-tail-body");
    let many = (0..600).map(|number| (format!("notes/{number}"), Vec::new()));
    store.files.extend(many);
    let folder = TempDir::new("slow", |folder| store.write_to(folder))?;
    let browser = Browser::on_start_page()?;
    let stall = "window.Worker = class extends Worker {
            postMessage(message) { if (!Array.isArray(message)) super.postMessage(message); }
        };";
    browser.js(stall, &json!([]))?;
    browser.open_until(
        |browser| browser.drop_paths("body", &[&folder.0]),
        |browser| browser.exists("#foreseen"),
    )?;
    let preview = browser.text("#foreseen")?;
    assert_text(&preview, "chip.load.abort-present", &[]);
    for key in ["foreseen.reads", "foreseen.reads-nothing"] {
        assert!(!has_text(&preview, key, &[]), "{preview}");
    }
    browser.click_while_busy("#cancel")?;
    browser.wait_for_element("#drop")
}

#[test]
fn every_way_of_opening_a_store_gives_the_same_outcome() -> Result<()> {
    let case = "crash-torn-tail-body";
    let store = store_of(case);
    let folder = TempDir::new("ways", |_| {})?;
    let inner = folder.0.join("parent/store");
    fs::create_dir_all(&inner)?;
    store.write_to(&inner);
    let tar = tar_of(&store)?;
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let zst = fs::read(
        case::cases_folder(&root)
            .join("4.9.3")
            .join(case)
            .join("store.tar.zst"),
    )?;
    let archives = [
        write(&folder, "store.tar", &tar)?,
        write(&folder, "store.tar.gz", &gzip(&tar)?)?,
        write(&folder, "store.tar.zst", &zst)?,
        write(&folder, "store.zip", &zip_of(&store))?,
    ];

    let browser = Browser::on_start_page()?;
    let by_folder = comparable_part(&drop_and_recover(&browser, &[&inner])?);
    let by_parent = drop_and_recover(&browser, &[&folder.0.join("parent")])?;
    assert_eq!(comparable_part(&by_parent), by_folder, "the store's parent");
    for archive in &archives {
        let outcome = drop_and_recover(&browser, &[archive])?;
        assert_eq!(
            comparable_part(&outcome),
            by_folder,
            "{}",
            archive.display()
        );
    }
    browser.click_in_menu("#open-other")?;
    browser.wait_for_element("#drop")?;
    let picked = outcome_of(&browser, |browser| {
        browser.set_files("#pick-folder", &[&inner])
    })?;
    // A browser's folder picker gives no empty folders.
    assert_eq!(picked["ledger"], by_folder[2], "the folder picker");
    browser.click_in_menu("#open-other")?;
    browser.wait_for_element("#drop")?;
    let picked = outcome_of(&browser, |browser| {
        browser.set_files("#pick-files", &[&archives[3]])
    })?;
    assert_eq!(
        comparable_part(&picked),
        by_folder,
        "an archive in the file picker"
    );
    let loose: Vec<PathBuf> = store
        .files
        .keys()
        .filter(|path| path.starts_with("commitlog/") || !path.contains('/'))
        .map(|path| inner.join(path))
        .collect();
    let loose: Vec<&Path> = loose.iter().map(PathBuf::as_path).collect();
    let outcome = drop_and_recover(&browser, &loose)?;
    // A loose file of zeros cannot be identified, so the amounts of unwritten space differ.
    for amount in ["kept", "cutUnreadable", "cutReadable"] {
        assert_eq!(
            outcome["ledger"][amount], by_folder[2][amount],
            "loose files of the log"
        );
    }
    let offset = "processOffset";
    assert_eq!(
        outcome["marks"][offset]["after"],
        by_folder[1][offset]["after"]
    );
    assert_eq!(browser.console()?, [""; 0]);
    Ok(())
}

/// The landing screen appears before the application has loaded. Its controls must work, and a
/// dropped store must open afterwards.
#[test]
fn a_store_dropped_before_the_application_loads_is_opened() -> Result<()> {
    let folder = TempDir::new("early", |_| {})?;
    store_of("crash-torn-tail-body").write_to(&folder.0);
    let browser = Browser::start()?;
    let delay_app = "const start = WebAssembly.instantiateStreaming;
        const opened = new Promise(resolve => { window.letIn = resolve });
        WebAssembly.instantiateStreaming = async (response, imports) => {
            if ((await response).url.endsWith('/web_bg.wasm')) await opened;
            return start.call(WebAssembly, response, imports);
        };";
    browser.cdp(
        "Page.addScriptToEvaluateOnNewDocument",
        &json!({ "source": delay_app }),
    )?;
    browser.goto(Page::shared()?.url())?;
    browser.wait_for_element("#first .sample")?;
    let head = browser.text("h1")?;
    browser.click_while_busy("#language")?;
    browser.wait_for(
        "another language",
        |browser| Ok(browser.text("h1")? != head),
    )?;

    browser.drop_paths("#drop", &[&folder.0])?;
    browser.wait_for_element("#first progress")?;
    browser.js("letIn()", &json!([]))?;
    browser.wait_for_element("#verdict")?;
    assert!(!browser.exists("#first")?);
    assert_eq!(browser.console()?, [""; 0]);
    Ok(())
}

/// The directory has the stores of two brokers. The page opens the first and offers the second, and
/// Back returns to the first.
#[test]
fn one_of_several_stores_can_be_chosen() -> Result<()> {
    let folder = TempDir::new("several", |_| {})?;
    for (name, case) in [("a", "crash-torn-tail-body"), ("b", "clean-shutdown")] {
        let inner = folder.0.join(name);
        fs::create_dir_all(&inner)?;
        store_of(case).write_to(&inner);
    }
    let browser = Browser::on_start_page()?;
    let first = drop_and_recover(&browser, &[&folder.0])?;
    assert_eq!(first["ledger"]["cutUnreadable"]["messages"], 1);
    let second = outcome_of(&browser, |browser| {
        let choose = "const stores = document.querySelector('#stores'); stores.value = 'b';
            stores.dispatchEvent(new Event('change', {bubbles: true}))";
        browser.js(choose, &json!([])).map(|_| ())
    })?;
    assert_eq!(second["ledger"]["cutUnreadable"]["messages"], 0);
    let back = outcome_of(&browser, |browser| {
        browser.js("history.back()", &json!([])).map(|_| ())
    })?;
    assert_eq!(comparable_part(&back), comparable_part(&first));
    Ok(())
}

/// With `checkCRCOnRecover=false` the broker keeps a corrupt message. The panel shows where the
/// setting came from, and can override it.
#[test]
fn settings_come_from_broker_conf_and_from_the_panel() -> Result<()> {
    let folder = TempDir::new("conf", |_| {})?;
    let inner = folder.0.join("store");
    fs::create_dir_all(&inner)?;
    store_of("crash-crc-first-file-rescan").write_to(&inner);
    let conf = write(
        &folder,
        "broker.conf",
        b"brokerName=a\ncheckCRCOnRecover = false\n",
    )?;

    let browser = Browser::on_start_page()?;
    let outcome = drop_and_recover(&browser, &[&inner, &conf])?;
    assert_eq!(outcome["options"]["settings"]["checkCRCOnRecover"], "false");
    let unchecked = &outcome["ledger"]["cutReadable"]["messages"];
    browser.press("S")?;
    browser.wait_for_element("#settings")?;
    let row = browser.text("tr[data-setting=checkCRCOnRecover]")?;
    assert!(row.contains("broker.conf"), "{row}");
    let outcome = outcome_of(&browser, |browser| {
        let set =
            "const field = document.querySelector('#set-checkCRCOnRecover'); field.value = 'true';
            field.dispatchEvent(new Event('change', {bubbles: true}))";
        browser.js(set, &json!([]))?;
        browser.wait_for("the change", |browser| {
            let off = "return document.querySelector('#settings-run').disabled";
            Ok(browser.js(off, &json!([]))? == false)
        })?;
        browser.click("#settings-run")
    })?;
    assert_eq!(outcome["options"]["settings"]["checkCRCOnRecover"], "true");
    assert_ne!(&outcome["ledger"]["cutReadable"]["messages"], unchecked);
    let link = browser.js("return location.hash", &json!([]))?;
    assert!(
        link.as_str()
            .unwrap_or("")
            .contains("set.checkCRCOnRecover=true"),
        "{link}"
    );
    Ok(())
}

/// The page decodes these encodings with the browser's decoder, which no native test reaches.
#[test]
fn a_lesson_can_be_in_gbk_or_utf_16() -> Result<()> {
    let parts = include_str!("released_lesson.toml").split_once("What one bit can cost");
    let (before, after) = parts.ok_or("the lesson has another title")?;
    let gbk = [before.as_bytes(), b"\xd6\xf7", after.as_bytes()].concat();
    let text = format!("\u{feff}{before}主{after}");
    let utf16 = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for lesson in [gbk, utf16] {
        let store = TempDir::new("encoded", |folder| {
            store_of("rmq-04-old-body").write_to(folder)
        })?;
        write(&store, "lesson.toml", &lesson)?;
        let browser = Browser::on_start_page()?;
        browser.drop_store(&store.0)?;
        browser.wait_for_element("#lesson .choice")?;
        assert!(browser.text("#lesson")?.contains('主'));
    }
    Ok(())
}
