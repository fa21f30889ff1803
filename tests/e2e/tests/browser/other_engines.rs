//! The main path in Firefox and in WebKit: choose a store, read the result, get the script, step
//! through recovery, and save a report.

use crate::standalone::download;
use crate::texts::english;
use e2e::{Browser, Firefox, OtherEngine, Page, Result, TempDir, WebKit};
use std::path::Path;

#[test]
fn the_main_path_works_in_firefox() -> Result<()> {
    follow_main_path(&mut Firefox::start()?, Page::shared()?.url())
}

#[test]
fn the_main_path_works_in_webkit() -> Result<()> {
    follow_main_path(&mut WebKit::start()?, Page::shared()?.url())
}

#[test]
fn an_html_capsule_and_the_single_file_open_from_disk_in_webkit() -> Result<()> {
    let folder = TempDir::new("webkit-disk", |_| {})?;
    let served = Browser::at_sample("torn-tail", "&view=result")?;
    let headline = served.advice()?;
    let capsule = download(&served, "html", false, &folder.0, "storescope-capsule.html")?;
    let page = served.js(
        "return (await fetch('alone.html')).text()",
        &serde_json::json!([]),
    )?;
    let alone = folder.0.join("alone.html");
    std::fs::write(&alone, page.as_str().ok_or("alone.html is no text")?)?;

    let mut webkit = WebKit::start()?;
    webkit.goto(&format!("file://{}", capsule.display()))?;
    let shown = webkit.text("#advice #verdict")?;
    assert_eq!(shown.replace(['\u{a0}', '\u{202f}'], " "), headline);
    follow_main_path(&mut webkit, &format!("file://{}", alone.display()))
}

fn follow_main_path(browser: &mut impl OtherEngine, url: &str) -> Result<()> {
    let cases = Path::new(env!("CARGO_MANIFEST_DIR")).join("../cases/incidents");
    let archive = cases.join("kafka-page-zeroed.tar.zst").canonicalize()?;
    browser.goto(url)?;
    browser.type_into(
        "#app input[type=file]:not([webkitdirectory])",
        &archive.to_string_lossy(),
    )?;

    browser.wait_for("#advice[data-action='repair']")?;
    let cause = browser.text("#cause")?;
    assert!(
        cause.contains("orders-1/00000000000000000000.log"),
        "{cause}"
    );
    browser.wait_for("#map [data-row='orders-1'] [data-lost='473']")?;

    browser.click("#get-script")?;
    browser.wait_for("#script-usage")?;

    browser.click("#to-story")?;
    browser.wait_for("#map .chosen[data-row='orders-1']")?;

    browser.click("#export")?;
    browser.click("#report-save")?;
    // The button is also enabled until the page has rendered the click.
    browser.wait_for("#report-said:not(:empty)")?;
    browser.wait_for("#report-save:enabled")?;
    assert_eq!(browser.text("#report-said")?, english("report.saved"));
    Ok(())
}
