//! An edited store is never mistaken for evidence.

use crate::texts::assert_text;
use e2e::{Browser, Result};
use serde_json::json;

const NOTICE: &str = "start.changed.says";

#[test]
fn every_section_and_the_report_say_that_the_store_was_edited() -> Result<()> {
    let browser = Browser::at_sample("flipped-byte", "&view=plans")?;
    assert!(!browser.exists("#changed-copy")?);
    browser.click("#plans .plan.best [data-play]")?;
    browser.wait_for_element("#changed-copy")?;
    for view in [
        "result",
        "recovery",
        "files",
        "positions",
        "lab",
        "releases",
    ] {
        browser.show(view)?;
        let notice = browser.text(".workbench > #changed-copy:first-child");
        assert_text(
            &notice.map_err(|error| format!("{view}: {error}"))?,
            NOTICE,
            &[],
        );
        assert!(!browser.exists("#advice")?, "an edited copy gets no advice");
    }

    let capture = "navigator.clipboard.writeText = text => { window.copied = text; return Promise.resolve() }";
    browser.js(capture, &json!([]))?;
    browser.click("#export")?;
    browser.export("report", "text")?;
    assert_text(&browser.text("#export-dialog .notice")?, NOTICE, &[]);
    let mut report = String::new();
    browser.wait_for("the report", |browser| {
        report = serde_json::from_value(browser.js("return window.copied", &json!([]))?)?;
        Ok(true)
    })?;
    let top: Vec<&str> = report.lines().take(5).collect();
    assert_text(&top.concat(), "summary.edited", &[]);
    Ok(())
}
