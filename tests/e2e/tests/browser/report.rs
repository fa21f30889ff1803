//! Tests that the page's report equals the command line's and opens from disk, and that a capsule
//! or an archive gives the same outcome as its store.

use crate::case::{self, Case};
use crate::texts::english;
use e2e::{Browser, Result, TempDir};
use serde_json::json;
use std::path::{Path, PathBuf};
use std::process::Command;

const CASE: &str = "crash-torn-tail-body";

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

fn folder_of(name: &str) -> PathBuf {
    case::cases_folder(&root()).join("4.9.3").join(name)
}

/// Drops a path on a fresh page, and returns the browser and the outcome's JSON.
fn drop_on_page(path: &Path) -> Result<(Browser, String)> {
    let browser = Browser::on_start_page()?;
    browser.open_until(
        |browser| browser.drop_paths("body", &[path]),
        |browser| browser.exists("#verdict"),
    )?;
    let mut outcome = browser.outcome()?;
    // They mention retention, which depends on modification times. Archives and capsules of test
    // stores have none.
    outcome["advice"]["sentence"].take();
    outcome["advice"]["steps"].take();
    outcome["problems"].take();
    // The last premise is the owners, which only an archive shows.
    outcome["advice"]["basis"][5].take();
    // Only a saved result says that the page had asked for `config/`.
    if let Some(findings) = outcome["findings"].as_array_mut() {
        findings.retain(|finding| finding["id"] != "config-wanted");
    }
    Ok((browser, outcome.to_string()))
}

/// Returns a report's lines without the creation time, the link to the picture, which a copied
/// report does not have, and the basis, in which only the command line has the free space and the
/// owners.
fn lines(report: &str) -> Vec<&str> {
    let created = english("report.made");
    let others = [
        format!("{created}{}", english("verdict.colon")),
        format!("<dt>{created}</dt>"),
        "](".to_owned(),
        // The command line does not ask for `config/`.
        "The page that saved this result had asked for".to_owned(),
        english("report.basis").replace("**", ""),
    ];
    let same = |line: &&str| !line.is_empty() && !others.iter().any(|other| line.contains(other));
    report.lines().filter(same).collect()
}

fn of_command_line(store: &Path, file: &Path) -> Result<String> {
    let status = Command::new(e2e::command_line()?)
        .arg("report")
        .args(fixtures::disk::USAGE_OPTION)
        .arg(store)
        .args(["--force", "-o"])
        .arg(file)
        .status()?;
    assert_eq!(status.code(), Some(1), "the log is truncated");
    Ok(std::fs::read_to_string(file)?)
}

#[test]
fn a_report_is_saved_and_copied_and_opens_from_disk() -> Result<()> {
    let scratch = TempDir::new("saved", |_| {})?;
    let store = scratch.0.join("store");
    Case::open(&folder_of(CASE)).store().write_to(&store);
    let (browser, _) = drop_on_page(&store)?;

    // Capture the download and the clipboard.
    browser.js(
        "const make = URL.createObjectURL;
         URL.createObjectURL = blob => { blob.text().then(text => window.saved = text); return make(blob) };
         navigator.clipboard.writeText = text => { window.copied = text; return Promise.resolve() };",
        &json!([]),
    )?;
    browser.click("#export")?;
    browser.click("#report-save")?;
    let text_of = |browser: &Browser, name: &str| -> Result<String> {
        let text = browser.js("return window[arguments[0]] ?? ''", &json!([name]))?;
        Ok(text.as_str().unwrap_or("").to_owned())
    };
    browser.wait_for("the saved report", |browser| {
        Ok(!text_of(browser, "saved")?.is_empty())
    })?;
    browser.wait_for("the confirmation", |browser| {
        Ok(browser.text("#report-said")? == english("report.saved"))
    })?;
    browser.export("report", "text")?;
    browser.wait_for("the copied report", |browser| {
        Ok(!text_of(browser, "copied")?.is_empty())
    })?;
    let (saved, copied) = (text_of(&browser, "saved")?, text_of(&browser, "copied")?);

    let html = of_command_line(&store, &scratch.0.join("cli.html"))?;
    assert!(
        lines(&saved) == lines(&html),
        "the page's report is not the command line's"
    );
    let markdown = of_command_line(&store, &scratch.0.join("cli.md"))?;
    assert!(
        lines(&copied) == lines(&markdown),
        "the page's Markdown is not the command line's"
    );
    assert!(!saved.contains("TopicA") && !copied.contains("TopicA"));
    browser.advice()?;
    let headline = browser.text("#verdict")?;

    // Opened offline, the report must be complete, make no request and run no script.
    let file = scratch.0.join("report.html");
    std::fs::write(&file, &saved)?;
    browser.cdp("Network.enable", &json!({}))?;
    browser.cdp(
        "Network.emulateNetworkConditions",
        &json!({ "offline": true, "latency": 0, "downloadThroughput": 0, "uploadThroughput": 0 }),
    )?;
    browser.goto(&format!("file://{}", file.display()))?;
    assert_eq!(browser.text(".verdict")?, headline);
    let parts = browser.js(
        "return [document.querySelectorAll('svg rect').length, document.scripts.length,
                 performance.getEntriesByType('resource').length, document.documentElement.scrollWidth <= innerWidth]",
        &json!([]),
    )?;
    assert!(
        parts[0].as_u64() > Some(20),
        "the picture is drawn: {parts}"
    );
    assert_eq!(
        (&parts[1], &parts[2], &parts[3]),
        (&json!(0), &json!(0), &json!(true))
    );
    Ok(())
}

#[test]
fn a_capsule_gives_the_same_outcome_as_its_store() -> Result<()> {
    let scratch = TempDir::new("evidence", |_| {})?;
    let store = scratch.0.join("store");
    Case::open(&folder_of(CASE)).store().write_to(&store);
    let (browser, of_store) = drop_on_page(&store)?;
    let folder = json!({ "behavior": "allow", "downloadPath": scratch.0 });
    browser.cdp("Browser.setDownloadBehavior", &folder)?;
    browser.click("#export")?;
    browser.click("#with-names")?;
    browser.click("#capsule-save")?;
    let capsule = scratch.0.join("storescope-capsule.zip");
    browser.wait_for("the capsule", |_| Ok(capsule.exists()))?;
    let (browser, of_capsule) = drop_on_page(&capsule)?;
    assert!(of_store == of_capsule, "the capsule's outcome differs");
    assert!(browser.text("#capsule")?.contains("RocketMQ 4.9"));

    // A redacted capsule has aliases, and comes with a table of the real names.
    let folder = json!({ "behavior": "allow", "downloadPath": scratch.0 });
    browser.cdp("Browser.setDownloadBehavior", &folder)?;
    std::fs::remove_file(&capsule)?;
    browser.click("#export")?;
    browser.click("#capsule-save")?;
    browser.wait_for("the redacted capsule", |_| Ok(capsule.exists()))?;
    browser.wait_for_element("#capsule-names")?;
    browser.click("#capsule-names")?;
    let table = scratch.0.join("storescope-capsule.names.json");
    browser.wait_for("the table of names", |_| Ok(table.exists()))?;
    let (_browser, redacted) = drop_on_page(&capsule)?;
    assert!(!redacted.contains("TopicA") && redacted.contains("topic-1"));
    Ok(())
}

#[test]
fn an_archive_gives_the_same_outcome_as_its_store() -> Result<()> {
    let scratch = TempDir::new("archive", |_| {})?;
    // The directory and the archive have the same name, so that the outcomes can be equal.
    let store = scratch.0.join("store");
    Case::open(&folder_of(CASE)).store().write_to(&store);
    let archive = scratch.0.join("store.tar.zst");
    std::fs::copy(folder_of(CASE).join("store.tar.zst"), &archive)?;
    let (_browser, of_folder) = drop_on_page(&store)?;
    let (browser, of_archive) = drop_on_page(&archive)?;
    assert!(!of_folder.is_empty());
    assert!(
        of_folder == of_archive,
        "an archive's outcome is not its folder's"
    );
    // The byte view can read from the archive too.
    browser.show("recovery")?;
    browser.click("#step-bytes")?;
    browser.wait_for_element("#byte-view #hex .row")?;
    Ok(())
}

/// A browser may refuse to copy if the text is ready only some time after the click.
#[test]
fn a_refused_copy_of_the_report_is_not_copied_by_the_link_button() -> Result<()> {
    let browser = Browser::at_sample("torn-tail", "")?;
    browser.js(
        "navigator.clipboard.writeText = text => {
             const isFirst = window.copied === undefined;
             window.copied = text;
             return isFirst ? Promise.reject() : Promise.resolve();
         };",
        &json!([]),
    )?;
    browser.click("#export")?;
    for (row, format, status) in [
        ("report", "text", "report.press-again"),
        ("capsule", "link", "report.on-clipboard"),
    ] {
        browser.export(row, format)?;
        browser.wait_for(status, |browser| {
            Ok(browser.text("#report-said")? == english(status))
        })?;
    }
    let copied = browser.js("return window.copied", &json!([]))?;
    let copied = copied.as_str().unwrap_or_default();
    assert!(copied.starts_with("http://"), "{copied}");
    Ok(())
}
