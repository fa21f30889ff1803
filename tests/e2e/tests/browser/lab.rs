//! The crash lab: a sample is damaged, the outcome changes, and comes back when the damage is undone.

use e2e::{Browser, Page, Result};
use serde_json::Value;

fn lost(outcome: &Value) -> Option<u64> {
    outcome["ledger"]["cutReadable"]["messages"].as_u64()
}

/// From the verdict to the lab; a place on the map, a bit flipped there; undone, redone, taken out, and kept in the address.
#[test]
fn damage_to_a_sample_is_seen_at_once_and_undone() -> Result<()> {
    let browser = Browser::start()?;
    browser.goto(&format!("{}#sample=clean-stop", Page::shared()?.url()))?;
    browser.wait_for("the verdict", |browser| browser.exists(".workbench"))?;
    let whole = browser.outcome()?;
    browser.show("lab")?;
    browser.wait_for("a place to damage", |browser| {
        browser.exists("[data-do='flip']")
    })?;
    // Without its flag a clean stop is a crash: the log is read.
    browser.click("[data-do='stop-file']")?;
    browser.wait_data("#lab-view", "happened", "1")?;
    browser.wait_for("a place to damage", |browser| {
        browser.exists("[data-do='flip']")
    })?;
    browser.click("[data-do='flip']")?;
    browser.wait_data("#lab-view", "happened", "2")?;
    browser.wait_for("what is otherwise", |browser| {
        browser.exists("#lab-differs li")
    })?;
    let damaged = browser.outcome()?;
    assert!(lost(&damaged).is_some() && damaged["ledger"] != whole["ledger"]);

    browser.click("#lab-undo")?;
    browser.wait_data("#lab-view", "happened", "1")?;
    browser.click("#lab-redo")?;
    browser.wait_data("#lab-view", "happened", "2")?;
    assert_eq!(browser.outcome()?["ledger"], damaged["ledger"]);
    browser.click("#lab-actions [data-action='0'] button")?;
    browser.wait_data("#lab-view", "happened", "1")?;
    browser.click("#lab-undo")?;
    browser.wait_data("#lab-view", "happened", "0")?;
    assert_eq!(browser.outcome()?["ledger"], whole["ledger"]);

    browser.click("[data-until='stored']")?;
    browser.wait_data("#lab-view", "happened", "1")?;
    let written = browser.outcome()?;
    assert_eq!(written["counts"]["queueEntriesRebuilt"], 3);
    assert_eq!(browser.severe()?, [""; 0]);
    Ok(())
}
