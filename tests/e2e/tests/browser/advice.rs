//! The page gives the same advice as the command line on the store of a whole broker with default settings.

use e2e::{Browser, OnDisk, Page, Result, command_line};
use serde_json::Value;
use std::fs::File;
use std::path::Path;
use std::process::Command;

fn assert_same_advice(name: &str) -> Result<()> {
    let cases = Path::new(env!("CARGO_MANIFEST_DIR")).join("../cases/incidents");
    let archive = File::open(cases.join(format!("{name}.tar.zst")))?;
    let mut archive = tar::Archive::new(ruzstd::decoding::StreamingDecoder::new(archive)?);
    let store = OnDisk::new(name, |_| {})?;
    archive.unpack(&store.0)?;

    let mut recover = Command::new(command_line()?);
    let output = recover
        .arg("recover")
        .arg(&store.0)
        .arg("--json")
        .output()?;
    let result: Value = serde_json::from_slice(&output.stdout)?;

    let browser = Browser::at_full_speed()?;
    browser.goto(Page::shared()?.url())?;
    browser.wait_for("the page to start", |browser| browser.exists("#drop"))?;
    browser.drop_store(&store.0)?;
    browser.wait_for("the advice", |browser| browser.exists("#advice"))?;
    assert_eq!(browser.data("#next", "action")?, result["advice"]["action"]);
    Ok(())
}

#[test]
fn a_killed_rocketmq_broker() -> Result<()> {
    assert_same_advice("rocketmq-5.3.3-killed")
}

#[test]
fn a_killed_kafka_broker() -> Result<()> {
    assert_same_advice("kafka-killed")
}
