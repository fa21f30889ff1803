//! Tests the crash lab: damage to a sample changes the outcome, and undoing it restores the
//! outcome.

use e2e::{Browser, Page, Result};
use serde_json::Value;

fn lost(outcome: &Value) -> Option<u64> {
    outcome["ledger"]["cutReadable"]["messages"].as_u64()
}

/// Flips a bit, and then undoes, redoes and removes edits.
#[test]
fn damage_to_a_sample_changes_the_outcome_and_can_be_undone() -> Result<()> {
    let browser = Browser::start()?;
    browser.goto(&format!("{}#sample=clean-stop", Page::shared()?.url()))?;
    browser.wait_for_element(".workbench")?;
    let intact = browser.outcome()?;
    browser.show("lab")?;
    browser.wait_for_element("[data-do='flip']")?;
    // Without the sign of a clean shutdown, recovery scans the log.
    browser.click("[data-do='stop-file']")?;
    browser.wait_data("#lab-view", "happened", "1")?;
    browser.wait_for_element("[data-do='flip']")?;
    browser.click("[data-do='flip']")?;
    browser.wait_data("#lab-view", "happened", "2")?;
    browser.wait_for_element("#lab-differs li")?;
    let damaged = browser.outcome()?;
    assert!(lost(&damaged).is_some() && damaged["ledger"] != intact["ledger"]);

    browser.click("#lab-undo")?;
    browser.wait_data("#lab-view", "happened", "1")?;
    browser.click("#lab-redo")?;
    browser.wait_data("#lab-view", "happened", "2")?;
    assert_eq!(browser.outcome()?["ledger"], damaged["ledger"]);
    browser.click("#lab-actions [data-action='0'] button")?;
    browser.wait_data("#lab-view", "happened", "1")?;
    browser.click("#lab-undo")?;
    browser.wait_data("#lab-view", "happened", "0")?;
    assert_eq!(browser.outcome()?["ledger"], intact["ledger"]);

    browser.click("#lab-write")?;
    browser.click("[data-until='stored']")?;
    browser.wait_data("#lab-view", "happened", "1")?;
    let written = browser.outcome()?;
    assert_eq!(written["counts"]["queueEntriesRebuilt"], 3);
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

#[test]
fn a_deleted_abort_is_a_clean_shutdown_and_undo_restores_the_guessed_version() -> Result<()> {
    let browser = Browser::at_sample("torn-tail", "&view=lab")?;
    browser.click("[data-do='stop-file-away']")?;
    browser.wait_for_element("#changed-copy")?;
    browser.wait_for_hash("release=")?;
    let findings = browser.outcome()?["findings"].to_string();
    assert!(!findings.contains("parts-missing"), "{findings}");
    browser.click("#lab-undo")?;
    browser.wait_for("the unedited store", |it| Ok(!it.exists("#changed-copy")?))?;
    assert!(!browser.hash()?.contains("release="));
    Ok(())
}

#[test]
fn undo_to_a_write_offers_the_same_faults_and_a_typed_count_stays() -> Result<()> {
    let browser = Browser::at_sample("clean-stop", "&view=lab")?;
    browser.click("#lab-write")?;
    browser.fill("[data-write=count]", "")?;
    browser.wait_for_element("#lab-invalid")?;
    assert!(browser.exists("[data-until=stored]:disabled")?);
    let count = "return document.querySelector('[data-write=count]').value";
    assert_eq!(browser.js(count, &serde_json::json!([]))?, "");
    browser.fill("[data-write=count]", "5")?;
    browser.click("[data-until=stored]")?;
    let mut flips = Vec::new();
    for _ in 0..2 {
        browser.wait_data("#lab-view", "happened", "1")?;
        browser.wait_for_element("[data-do=power-nothing]")?;
        browser.click("[data-do=flip]")?;
        browser.wait_data("#lab-view", "happened", "2")?;
        flips.push(browser.text("#lab-actions [data-action='1']")?);
        browser.click("#lab-undo")?;
    }
    assert_eq!(flips[0], flips[1]);
    Ok(())
}

#[test]
fn a_write_that_a_failing_broker_never_made_is_listed_as_that() -> Result<()> {
    let browser = Browser::at_sample("refused", "&view=lab")?;
    browser.click("#lab-write")?;
    browser.click("[data-until=stored]")?;
    browser.wait_data("#lab-view", "happened", "1")?;
    crate::texts::assert_text(&browser.text("#lab-actions")?, "lab.no-effect.write", &[]);
    Ok(())
}
