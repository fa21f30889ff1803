//! Exporting lost messages, comparing three nodes, and copying on a host without HTTPS.

use crate::stores;
use e2e::{Browser, Page, Result, TempDir, command_line};
use serde_json::json;
use std::fs;
use std::process::Command;

pub fn start_page() -> Result<Browser> {
    let browser = Browser::start()?;
    browser.set_viewport(1280, 720)?;
    browser.goto(Page::shared()?.url())?;
    browser.wait_for_element("#drop")?;
    Ok(browser)
}

#[test]
fn the_page_exports_the_same_lost_messages_as_the_command_line() -> Result<()> {
    let (store, downloads) = (
        stores::incident("kafka-page-zeroed")?,
        TempDir::new("downloads", |_| {})?,
    );
    let expected = Command::new(command_line()?)
        .args(["export", "--lost"])
        .arg(&store.0)
        .output()?
        .stdout;
    assert!(expected.len() > 1000);
    let browser = start_page()?;
    browser.drop_store(&store.0)?;
    browser.cdp(
        "Browser.setDownloadBehavior",
        &json!({ "behavior": "allow", "downloadPath": downloads.0 }),
    )?;
    browser.click("#export")?;
    browser.click("#messages-save")?;
    let file = downloads.0.join("storescope-messages.jsonl");
    browser.wait_for("the exported messages", |_| Ok(file.exists()))?;
    assert!(fs::read(file)? == expected);
    let lines = expected.iter().filter(|byte| **byte == b'\n').count();
    assert_eq!(browser.data("#messages-saved", "count")?, lines.to_string());
    Ok(())
}

#[test]
fn three_dropped_nodes_are_compared_and_each_can_be_analysed() -> Result<()> {
    let nodes = [
        "kafka-replica-3-diverged",
        "kafka-replica-1-later",
        "kafka-replica-3-page-zeroed",
    ];
    let nodes = nodes
        .into_iter()
        .map(stores::incident)
        .collect::<Result<Vec<_>>>()?;
    // The first and the last were both recorded on node 3. The first gets the IDs of node 2.
    let identity = nodes[0].0.join("meta.properties");
    let text = fs::read_to_string(&identity)?;
    let text = text.replace("node.id=3", "node.id=2");
    let text = text.replace("YXQF-JNPLF66TMok1eJh6w", "YSmiwd4wV8UEa9627SJ1RA");
    fs::write(identity, text)?;
    let paths: Vec<_> = nodes.iter().map(|node| &node.0).collect();
    let browser = start_page()?;
    browser.open_until(
        |browser| browser.drop_paths("body", &paths),
        |browser| browser.exists("#replicas"),
    )?;
    assert_eq!(browser.data("#replicas", "action")?, "restore");
    browser.click("#copies summary")?;
    let table = browser.text("#replica-table")?;
    assert!(
        table.contains("orders-2") && nodes.iter().all(|node| table.contains(&node.name())),
        "{table}"
    );

    browser.wait_for_element("#replica-map [data-row='orders-2'] [data-node]")?;
    assert_eq!(browser.count("h1")?, 1);
    browser.click(&format!("#replicas [data-store='{}']", nodes[2].name()))?;
    browser.wait_for_element("#node-alone")?;
    assert_eq!(browser.data("#advice", "action")?, "restore");
    browser.click("#node-alone")?;
    browser.wait_data("#advice", "action", "repair")?;
    browser.click("#all-nodes")?;
    browser.wait_data("#advice", "action", "restore")?;
    assert_eq!(browser.console_errors()?, Vec::<String>::new());
    Ok(())
}

#[test]
fn a_link_is_copied_without_the_clipboard_api() -> Result<()> {
    const WITHOUT_HTTPS: &str = "
        Object.defineProperty(navigator, 'clipboard', { value: undefined });
        document.addEventListener('copy', event => { document.body.dataset.copied = event.target.value; });";
    let browser = Browser::at_sample("torn-tail", "")?;
    browser.js(WITHOUT_HTTPS, &json!([]))?;
    browser.click("#export")?;
    browser.export("capsule", "view")?;
    browser.wait_for_element("body[data-copied*='sample=torn-tail']")?;
    assert_eq!(browser.console_errors()?, Vec::<String>::new());
    Ok(())
}

#[test]
fn the_main_button_leads_to_the_export_if_that_is_the_fix() -> Result<()> {
    let browser = start_page()?;
    let store = stores::truncated_earlier()?;
    browser.drop_store(&store.0)?;
    let advice = browser.advice()?;
    assert!(
        browser.exists("#fix li:first-child #to-export")?,
        "{advice}"
    );
    browser.click("#to-export")?;
    browser.wait_for_element("#messages-save:focus")
}
