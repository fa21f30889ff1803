//! Tests the pictures that leave the page: the saved Timeline, and that of a Markdown report.

use e2e::{Browser, Result, TempDir};
use serde_json::json;
use std::fs;

/// Clicks the buttons in turn, and returns the content of the file that the last one downloads.
pub fn download(browser: &Browser, buttons: &[&str], name: &str) -> Result<Vec<u8>> {
    let folder = TempDir::new("picture", |_| {})?;
    let behaviour = json!({ "behavior": "allow", "downloadPath": folder.0 });
    browser.cdp("Browser.setDownloadBehavior", &behaviour)?;
    buttons
        .iter()
        .try_for_each(|button| browser.click(button))?;
    let file = folder.0.join(name);
    browser.wait_for(name, |_| {
        Ok(fs::metadata(&file).is_ok_and(|file| file.len() > 0))
    })?;
    Ok(fs::read(file)?)
}

#[test]
fn the_timeline_is_saved_with_aliases_unless_the_user_chooses_real_names() -> Result<()> {
    let browser = Browser::at_sample("flipped-byte", "")?;
    browser.advice()?;
    let svg = |buttons: &[&str]| -> Result<String> {
        Ok(String::from_utf8(download(
            &browser,
            buttons,
            "storescope-timeline.svg",
        )?)?)
    };
    let redacted = svg(&["#picture-menu", "#picture-svg"])?;
    assert!(redacted.contains(">topic-") && !redacted.contains("TopicA"));
    assert!(!redacted.contains("prefers-color-scheme"));
    assert!(redacted.contains("class=\"legend\"") && redacted.contains("processOffset"));
    for part in ["After the repair", "Repair the store."] {
        assert!(redacted.contains(part), "{part}");
    }
    assert!(svg(&["#picture-menu", "#picture-names", "#picture-svg"])?.contains("TopicA"));

    let png = download(
        &browser,
        &["#picture-menu", "#picture-png"],
        "storescope-timeline.png",
    )?;
    assert!(png.starts_with(b"\x89PNG"));
    let width = u32::from_be_bytes(png[16..20].try_into()?);
    assert!(width > 1280, "{width}");
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

#[test]
fn export_has_four_rows_with_one_button_each_and_saves_a_redacted_picture() -> Result<()> {
    let browser = Browser::at_sample("flipped-byte", "&view=result")?;
    let png = download(
        &browser,
        &["#export", "#picture-save"],
        "storescope-picture.png",
    )?;
    assert!(png.starts_with(b"\x89PNG"));
    assert_eq!(browser.count(".export-row")?, 4);
    assert_eq!(browser.count(".export-row > button")?, 4);
    browser.fill("#picture-format", "svg")?;
    let svg = String::from_utf8(download(
        &browser,
        &["#picture-save"],
        "storescope-picture.svg",
    )?)?;
    assert!(svg.contains(">topic-") && !svg.contains("TopicA"));
    Ok(())
}

#[test]
fn a_markdown_download_contains_its_picture() -> Result<()> {
    let browser = Browser::at_sample("flipped-byte", "")?;
    browser.advice()?;
    browser.click("#export")?;
    browser.wait_for_element("#report-format")?;
    browser.fill("#report-format", "markdown")?;
    let report = download(&browser, &["#report-save"], "storescope-report.md")?;
    assert!(String::from_utf8(report)?.contains("](data:image/svg+xml;base64,PHN2Zy"));
    Ok(())
}
