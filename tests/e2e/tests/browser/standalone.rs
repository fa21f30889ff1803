//! Tests that the single-file page and an HTML capsule open from disk, make no network request, and
//! work like the served page.

use crate::case;
use e2e::{Browser, Page, Result, TempDir};
use serde_json::json;
use std::fs;
use std::path::{Path, PathBuf};

/// Saves a capsule, and returns the path of the downloaded file.
pub fn download(
    browser: &Browser,
    format: &str,
    is_unredacted: bool,
    folder: &Path,
    name: &str,
) -> Result<PathBuf> {
    let behaviour = json!({ "behavior": "allow", "downloadPath": folder });
    browser.cdp("Browser.setDownloadBehavior", &behaviour)?;
    if !browser.exists("#export-dialog")? {
        browser.click("#export")?;
    }
    if is_unredacted != browser.exists("#with-names:checked")? {
        browser.click("#with-names")?;
    }
    browser.export("capsule", format)?;
    let file = folder.join(name);
    browser.wait_for(name, |_| Ok(file.exists()))?;
    Ok(file)
}

/// Opens a file in a new window that is offline.
fn open_from_disk(file: &Path) -> Result<Browser> {
    let browser = Browser::start()?;
    browser.cdp("Network.enable", &json!({}))?;
    browser.cdp(
        "Network.emulateNetworkConditions",
        &json!({ "offline": true, "latency": 0, "downloadThroughput": 0, "uploadThroughput": 0 }),
    )?;
    browser.goto(&format!("file://{}", file.display()))?;
    browser.wait_for_element("#verdict")?;
    Ok(browser)
}

#[test]
fn an_html_capsule_opens_from_disk_without_network_requests() -> Result<()> {
    let folder = TempDir::new("standalone", |_| {})?;
    let served = Browser::at_sample("torn-tail", "&view=result")?;
    let page = download(&served, "html", true, &folder.0, "storescope-capsule.html")?;
    // Some services reject attachments over 25 MB, and base64 adds a third. This page is an
    // unoptimised build.
    assert!(fs::metadata(&page)?.len() < 16 << 20);

    let browser = open_from_disk(&page)?;
    assert_eq!(browser.advice()?, served.advice()?);
    assert!(browser.outcome_json()? == served.outcome_json()?);

    // Each of these views queries a different worker, and the last one starts a new worker.
    browser.show("messages")?;
    browser.wait_data("#messages-count", "done", "true")?;
    browser.show("losses")?;
    browser.wait_for_element("#losses")?;
    browser.show("releases")?;
    browser.wait_for_element("#beside-verdict")?;
    browser.click_in_menu("#language")?;
    browser.wait_for_element("html[lang='zh-CN']")?;

    let requests = "return performance.getEntriesByType('resource').map(entry => entry.name)";
    assert_eq!(browser.js(requests, &json!([]))?, json!([]));
    assert_eq!(browser.console()?, [""; 0]);

    // The recipient can export it again, both as a page and as a zip capsule.
    fs::remove_file(&page)?;
    let page = download(
        &browser,
        "html",
        false,
        &folder.0,
        "storescope-capsule.html",
    )?;
    download(&browser, "zip", false, &folder.0, "storescope-capsule.zip")?;
    let browser = open_from_disk(&page)?;
    let redacted = browser.outcome_json()?;
    assert!(redacted.contains("topic-1") && !redacted.contains("TopicA"));
    Ok(())
}

#[test]
fn a_page_opened_from_disk_reads_a_dropped_archive_and_a_picked_folder() -> Result<()> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let archive = root.join("tests/cases/rocketmq/4.9.3/crash-torn-tail-body/store.tar.zst");
    let archive = archive.canonicalize()?;
    let folder = TempDir::new("from-disk", |path| case::unpack(&archive).write_to(path))?;
    // Serving the page makes sure that it has been built.
    Page::shared()?;
    let page = root.join("dist/alone.html").canonicalize()?;
    let browser = Browser::start()?;
    browser.goto(&format!("file://{}", page.display()))?;
    let wait_for = |css| browser.wait_for(css, |browser| browser.exists(css));

    wait_for("#drop")?;
    browser.open_until(
        |browser| browser.drop_paths("body", &[&archive]),
        |browser| browser.exists(".workbench"),
    )?;
    let ledger = browser.outcome()?["ledger"].clone();

    browser.click_in_menu("#open-other")?;
    wait_for("#drop")?;
    browser.wait_for("the remedy for a dropped folder", |browser| {
        if browser.exists("#failure")? && browser.text("#failure")?.contains("Choose a folder") {
            return Ok(true);
        }
        browser.drop_paths("body", &[&folder.0])?;
        Ok(false)
    })?;

    browser.click("#failure .primary")?;
    wait_for("#drop")?;
    browser.set_files("#pick-folder", &[&folder.0])?;
    wait_for(".workbench")?;
    assert_eq!(browser.outcome()?["ledger"], ledger);
    Ok(())
}
