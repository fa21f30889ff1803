//! An edited store is never mistaken for evidence.

use e2e::{Browser, Result};
use serde_json::json;

const NOTICE: &str = "Edited copy";

#[test]
fn every_section_and_the_report_say_that_the_store_was_edited() -> Result<()> {
    let browser = Browser::at_sample("flipped-byte", "&view=plans")?;
    assert!(!browser.exists("#changed-copy")?);
    browser.click("#plans .plan.best [data-play]")?;
    browser.wait_for("the edited copy", |browser| browser.exists("#changed-copy"))?;
    for view in [
        "result",
        "recovery",
        "files",
        "positions",
        "lab",
        "releases",
    ] {
        browser.show(view)?;
        assert!(
            browser
                .text(".workbench > :first-child")?
                .starts_with(NOTICE),
            "{view}"
        );
        assert!(!browser.exists("#advice")?, "an edited copy gets no advice");
    }

    let capture = "navigator.clipboard.writeText = text => { window.copied = text; return Promise.resolve() }";
    browser.js(capture, &json!([]))?;
    browser.click("#export")?;
    browser.click("#report-copy")?;
    assert!(browser.text("#export-dialog .notice")?.starts_with(NOTICE));
    let mut report = String::new();
    browser.wait_for("the report", |browser| {
        report = serde_json::from_value(browser.js("return window.copied", &json!([]))?)?;
        Ok(true)
    })?;
    let top: Vec<&str> = report.lines().take(5).collect();
    assert!(top.concat().to_lowercase().contains("edited"), "{top:?}");
    Ok(())
}
