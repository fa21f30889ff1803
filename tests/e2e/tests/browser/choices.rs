//! A choice belongs to one input, and stays while the user moves through the page.

use crate::stores;
use e2e::{Browser, Result, TempDir};
use serde_json::json;
use std::fs;

fn open_damaged_sample() -> Result<Browser> {
    let browser = Browser::at_sample("flipped-byte", "&view=result")?;
    browser.advice()?;
    Ok(browser)
}

fn leave_and_return(browser: &Browser) -> Result<()> {
    browser.show("files")?;
    browser.show("result")?;
    browser.wait_until_idle()
}

fn value_of(browser: &Browser, css: &str) -> Result<String> {
    browser.wait_for_element(css)?;
    let value = browser.js(
        "return document.querySelector(arguments[0]).value",
        &json!([css]),
    )?;
    Ok(serde_json::from_value(value)?)
}

#[test]
fn a_second_store_of_the_same_name_inherits_nothing() -> Result<()> {
    let hosts = [TempDir::new("a", |_| {})?, TempDir::new("b", |_| {})?];
    for host in &hosts {
        fs::rename(&stores::truncated_earlier()?.0, host.0.join("store"))?;
    }
    let browser = Browser::on_start_page()?;
    browser.drop_store(&hosts[0].0.join("store"))?;
    browser.advice()?;
    browser.fill("#replicas-switch", "1")?;
    let first = browser.wait_for_hash("replicas=1")?;
    browser.wait_until_idle()?;

    browser.open_until(
        |browser| browser.drop_paths("body", &[hosts[1].0.join("store")]),
        |browser| Ok(browser.hash()? != first),
    )?;
    browser.wait_until_idle()?;
    assert!(!browser.hash()?.contains("replicas="));
    assert_eq!(value_of(&browser, "#replicas-switch")?, "");

    browser.js("history.back()", &json!([]))?;
    browser.wait_for("the first store", |it| {
        Ok(value_of(it, "#replicas-switch")? == "1")
    })
}

#[test]
fn a_store_with_replicas_is_no_longer_advised_as_the_only_copy() -> Result<()> {
    let browser = open_damaged_sample()?;
    assert!(browser.text("#fix")?.contains("--replicas 1"));
    browser.click("#reply-no")?;
    browser.wait_for_hash("replicas=2")?;
    browser.wait_until_idle()?;
    leave_and_return(&browser)?;
    assert_eq!(value_of(&browser, "#replicas-switch")?, "2");
    let steps = browser.text("#fix")?;
    assert!(
        steps.contains("--replicas 2") && !steps.contains("--replicas 1"),
        "{steps}"
    );
    Ok(())
}

#[test]
fn a_reply_that_is_no_option_stays_in_the_address() -> Result<()> {
    let store = stores::incident("kafka-replica-3-page-zeroed")?;
    let browser = stores::open_at_startup_time(&store.0)?;
    let assumed = browser.text("#fix")?;
    browser.click("#reply-no")?;
    browser.wait_for_hash("denied=")?;
    leave_and_return(&browser)?;
    assert!(browser.exists("#reply-no[aria-pressed=true]")?);
    assert_ne!(browser.text("#fix")?, assumed);
    Ok(())
}

#[test]
fn a_node_that_will_not_return_gets_the_steps_of_the_command_line() -> Result<()> {
    let nodes = stores::recorded("cluster", "kafka-dead-node")?;
    fs::remove_dir_all(nodes.0.join("home"))?;
    for node in ["k2", "k3"] {
        let path = nodes.0.join(node).join("server.properties");
        fs::write(&path, fs::read_to_string(&path)? + "log.retention.ms=-1\n")?;
    }
    let browser = Browser::on_start_page()?;
    browser.drop_store(&nodes.0)?;
    browser.wait_for_element("#replicas #reply-no")?;
    browser.click("#reply-no")?;
    browser.wait_for_element("#gone-switch")?;
    browser.wait_for("the steps", |it| Ok(it.text("#fix")?.contains("--gone 1")))?;
    browser.wait_for_hash("gone=1")?;

    browser.fill("#gone-switch", "")?;
    browser.wait_for("the steps", |it| Ok(!it.text("#fix")?.contains("--gone 1")))
}

#[test]
fn the_repaired_state_exports_only_what_stays_lost() -> Result<()> {
    let browser = open_damaged_sample()?;
    let export = || -> Result<u64> {
        browser.click("#export")?;
        browser.export("messages", "lost")?;
        browser.wait_for_element(".messages-saved")?;
        let count = browser.data(".messages-saved", "count")?.parse()?;
        browser.click("#export-close")?;
        Ok(count)
    };
    assert!(export()? > 0);
    browser.click("#state-repaired")?;
    browser.wait_data("#timeline", "shownState", "repaired")?;
    assert_eq!(export()?, 0);

    browser.show("losses")?;
    browser.wait_for_element("#lost-after-steps[aria-pressed=true]")?;
    browser.click("#lost-as-it-is")?;
    browser.wait_for_element("#lost-as-it-is[aria-pressed=true]")?;
    assert!(!browser.hash()?.contains("state=repaired"));
    Ok(())
}

#[test]
fn a_store_without_a_backup_is_analysed_as_with_that_option() -> Result<()> {
    let site = stores::recorded("advice/operations", "kafka-remote-metadata-gap")?;
    let browser = stores::open_at_startup_time(&site.0)?;
    let assumed = browser.text("#fix")?;
    browser.click("#reply-no")?;
    browser.wait_for_hash("backup=none")?;
    browser.wait_for_element("#backup-switch")?;
    leave_and_return(&browser)?;
    assert_ne!(browser.text("#fix")?, assumed);
    browser.fill("#backup-switch", "")?;
    browser.wait_for("the first steps", |it| Ok(it.text("#fix")? == assumed))?;
    browser.fill("#backup-switch", "none")?;
    browser.wait_for_hash("backup=none").map(drop)
}
