//! The page in one file with a store's evidence in it: it opens from disk without a network, asks for nothing, and is the page.

use e2e::{Browser, OnDisk, Result};
use serde_json::json;
use std::fs;
use std::path::{Path, PathBuf};

/// What a button of the Export dialog saves.
fn saved(
    browser: &Browser,
    button: &str,
    with_names: bool,
    folder: &Path,
    name: &str,
) -> Result<PathBuf> {
    let wanted = json!({ "behavior": "allow", "downloadPath": folder });
    browser.cdp("Browser.setDownloadBehavior", &wanted)?;
    if !browser.exists("#export-dialog")? {
        browser.click("#export")?;
    }
    if with_names != browser.exists("#with-names:checked")? {
        browser.click("#with-names")?;
    }
    browser.click(button)?;
    let file = folder.join(name);
    browser.wait_for(name, |_| Ok(file.exists()))?;
    Ok(file)
}

/// On a machine of somebody else, who has the file and no network.
fn open_from_disk(file: &Path) -> Result<Browser> {
    let browser = Browser::start()?;
    browser.cdp("Network.enable", &json!({}))?;
    browser.cdp(
        "Network.emulateNetworkConditions",
        &json!({ "offline": true, "latency": 0, "downloadThroughput": 0, "uploadThroughput": 0 }),
    )?;
    browser.goto(&format!("file://{}", file.display()))?;
    browser.wait_for("the verdict", |browser| browser.exists("#verdict"))?;
    Ok(browser)
}

#[test]
fn a_saved_page_opens_from_disk_with_the_store_and_asks_for_nothing() -> Result<()> {
    let folder = OnDisk::new("alone", |_| {})?;
    let served = Browser::at_sample("torn-tail", "")?;
    let page = saved(
        &served,
        "#capsule-page",
        true,
        &folder.0,
        "storescope-capsule.html",
    )?;
    // Some places take no attachment above 25 MB.
    assert!(fs::metadata(&page)?.len() < 12 << 20);

    let browser = open_from_disk(&page)?;
    assert_eq!(browser.advice()?, served.advice()?);
    assert!(browser.outcome_json()? == served.outcome_json()?);

    // Each of these asks another worker, and the last one starts one.
    browser.show("messages")?;
    browser.wait_data("#messages-count", "done", "true")?;
    browser.show("losses")?;
    browser.wait_for("the lost messages", |browser| browser.exists("#losses"))?;
    browser.show("releases")?;
    browser.wait_for("another release", |browser| {
        browser.exists("#beside-verdict")
    })?;
    browser.click_in_menu("#language")?;
    browser.wait_for("Chinese", |browser| browser.exists("html[lang='zh-CN']"))?;

    let asked = "return performance.getEntriesByType('resource').map(asked => asked.name)";
    assert_eq!(browser.js(asked, &json!([]))?, json!([]));
    assert_eq!(browser.console()?, [""; 0]);

    // Whoever has it can pass it on: as a page again, and as the evidence alone.
    fs::remove_file(&page)?;
    let page = saved(
        &browser,
        "#capsule-page",
        false,
        &folder.0,
        "storescope-capsule.html",
    )?;
    saved(
        &browser,
        "#capsule-save",
        false,
        &folder.0,
        "storescope-capsule.zip",
    )?;
    let browser = open_from_disk(&page)?;
    let unnamed = browser.outcome_json()?;
    assert!(unnamed.contains("topic-1") && !unnamed.contains("TopicA"));
    Ok(())
}
