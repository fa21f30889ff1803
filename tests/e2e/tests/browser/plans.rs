//! Tests repair plans: the page finds them by itself, exports one as a script, and plays it next to
//! the unrepaired recovery.

use crate::case::{self, Case};
use e2e::{Browser, Result, TempDir};
use serde_json::json;
use std::path::Path;

fn damaged() -> Case {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    Case::open(&case::cases_folder(&root).join("4.9.3/crash-crc-first-file-rescan"))
}

/// One bit is flipped. Without a repair, recovery truncates all later messages; the best plan
/// corrects the bit.
#[test]
fn the_best_plan_can_be_opened_exported_and_played_next_to_the_plain_recovery() -> Result<()> {
    let store = TempDir::new("plans", |folder| damaged().store().write_to(folder))?;
    let browser = Browser::on_start_page()?;
    browser.drop_store(&store.0)?;
    let saved = crate::picture::download(&browser, &["#get-script"], "storescope-plan.sh")?;
    browser.wait_for_element("#result #script-usage")?;
    browser.show("plans")?;
    browser.click("[data-script='0']")?;
    browser.wait_for_element("#plans .plan")?;
    let best = "#plans .plan.best";
    assert_eq!(browser.data(best, "lost")?, "0");
    let unrepaired = browser.data("#plans .plan[data-remedies='']", "lost")?;
    let command = browser.text(&format!("{best} #repair-command code"))?;
    assert_eq!(command, "storescope repair STORE");
    assert!(unrepaired.parse::<u64>()? > 100, "{unrepaired}");

    browser.js(
        "navigator.clipboard.writeText = text => { window.copied = text; return Promise.resolve() }",
        &json!([]),
    )?;
    browser.wait_for_element("#script-copy")?;
    browser.click("#script-copy")?;
    let script = browser.js("return window.copied", &json!([]))?;
    let script = script.as_str().ok_or("nothing was copied")?;
    assert_eq!(script.as_bytes(), saved);
    assert!(script.starts_with("#!/bin/sh\n"), "{script}");
    assert!(script.contains("same ") && script.contains("commitlog/00000000000000000000"));

    let zip = browser.js(
        "return document.querySelector('#script-save').href",
        &json!([]),
    )?;
    assert!(
        zip.as_str().is_some_and(|zip| zip.starts_with("blob:")),
        "{zip}"
    );

    let plain = browser.outcome()?;
    browser.click(&format!("{best} [data-play]"))?;
    browser.wait_for_element("#as-it-is #map-as-it-is")?;
    let kept = |outcome: &serde_json::Value| outcome["ledger"]["kept"]["messages"].as_u64();
    assert!(kept(&browser.outcome()?) > kept(&plain));
    browser.press("Home")?;
    browser.wait_data("#timeline", "step", "1")?;
    let before: u32 = browser.data("#as-it-is", "step")?.parse()?;
    browser.press("End")?;
    browser.wait_for("the unrepaired recovery to follow", |browser| {
        Ok(browser.data("#as-it-is", "step")?.parse::<u32>()? > before)
    })?;

    browser.click("#start-as-it-is")?;
    browser.wait_for("the unmodified store", |browser| {
        Ok(!browser.exists("#changed-copy")? && browser.outcome()? == plain)
    })?;
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

#[test]
fn a_selection_of_files_gets_a_request_for_the_rest_and_no_download() -> Result<()> {
    let store = TempDir::new("selection", |folder| damaged().store().write_to(folder))?;
    let offered = || -> Result<_> {
        let browser = Browser::on_start_page()?;
        browser.drop_store(&store.0)?;
        browser.show("plans")?;
        browser.wait_for_element("#plans .plan.best")?;
        let offers = ["[data-script]", "[data-archive]", ".needs-files"];
        Ok(offers.map(|css| browser.exists(css).unwrap()))
    };
    assert_eq!(offered()?, [true, true, false]);
    std::fs::remove_file(store.0.join("lock"))?;
    assert_eq!(offered()?, [false, false, true]);
    Ok(())
}

/// The plan only corrects offsets, so it ranks after starting the store as it is.
#[test]
fn the_step_of_a_plan_that_is_not_the_first_has_its_script() -> Result<()> {
    let cases = Path::new(env!("CARGO_MANIFEST_DIR")).join("../cases/advice/problems");
    let archive = cases.join("rocketmq-delay-offsets-emptied.tar.gz");
    let browser = crate::stores::open_at_startup_time(&archive.canonicalize()?)?;
    let script = crate::picture::download(&browser, &["#get-script"], "storescope-plan.sh")?;
    assert!(String::from_utf8(script)?.contains("put 'config/delayOffset.json'"));
    Ok(())
}
