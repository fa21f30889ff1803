//! The incident folder and a producer's list, for someone who has only the page.

use crate::picture::download;
use crate::salvage::start_page;
use crate::stores;
use e2e::{Browser, Result, TempDir, command_line};
use flate2::read::DeflateDecoder;
use std::process::Command;
use std::{fs, io};

/// Clicks the button of the steps, and extracts the folder that it saves.
pub fn save_folder(browser: &Browser) -> Result<TempDir> {
    let zip = download(
        browser,
        &["#fix [data-save-incident]"],
        "storescope-incident.zip",
    )?;
    let (folder, archive) = (
        TempDir::new("incident", |_| {})?,
        rawzip::ZipArchive::from_slice(&zip)?,
    );
    for entry in archive.entries() {
        let entry = entry?;
        let name = str::from_utf8(entry.file_path().as_bytes())?.to_owned();
        let packed = archive.get_entry(entry.wayfinder())?;
        io::copy(
            &mut DeflateDecoder::new(packed.data()),
            &mut fs::File::create(folder.0.join(name))?,
        )?;
    }
    Ok(folder)
}

fn damaged_store() -> Result<(TempDir, Browser)> {
    let store = stores::recorded("advice/operations", "rocketmq-page-and-empty-files")?;
    let browser = start_page()?;
    browser.drop_store(&store.0)?;
    browser.advice()?;
    Ok((store, browser))
}

#[test]
fn the_saved_folder_opens_with_the_repaired_state_and_gives_its_report() -> Result<()> {
    let (_store, browser) = damaged_store()?;
    let folder = save_folder(&browser)?;
    let mut report = Command::new(command_line()?);
    let report = report
        .args(["report", ".", "-o", "closing.md"])
        .current_dir(&folder.0)
        .output()?;
    assert!(report.status.success(), "{report:?}");
    let report = fs::read_to_string(folder.0.join("closing.md"))?;
    assert!(
        report.contains("assume that the repair script is applied"),
        "{report}"
    );
    fs::remove_file(folder.0.join("closing.md"))?;

    let browser = browser.reuse()?;
    browser.goto(e2e::Page::shared()?.url())?;
    browser.drop_store(&folder.0)?;
    browser.show("losses")?;
    browser.click("#lost-after-steps")?;
    browser.wait_data("#losses", "rows", "4")?;
    browser.show("recovery")?;
    browser.click("#state-repaired")?;
    browser.wait_until_idle()?;
    assert!(
        !browser
            .text("body")?
            .contains(crate::texts::english("state.not-in-capsule"))
    );
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

#[test]
fn a_producers_list_from_windows_gives_the_missing_keys() -> Result<()> {
    let (_store, browser) = damaged_store()?;
    let write = |folder: &std::path::Path| {
        fs::write(
            folder.join("sent.csv"),
            "\u{feff}Key\r\n\"<b>never</b>\"\r\n",
        )
        .unwrap()
    };
    let list = TempDir::new("sent", write)?;
    browser.show("losses")?;
    browser.click("#sent summary")?;
    browser.set_files("#sent-file", &[list.0.join("sent.csv")])?;
    browser.wait_data("#sent-missing", "count", "1")?;
    assert_eq!(browser.text("#sent li")?, "<b>never</b>: not in the store");
    let csv = String::from_utf8(download(&browser, &["#sent-save"], "missing-messages.csv")?)?;
    assert!(
        csv.starts_with("\u{feff}key,topic,") && csv.contains("<b>never</b>,,,,absent"),
        "{csv}"
    );
    Ok(())
}
