//! Saving messages, comparing three nodes, and copying on a host without HTTPS.

use crate::stores;
use e2e::{Browser, Page, Result, TempDir, command_line};
use serde_json::{Value, json};
use std::fs;
use std::path::Path;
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
    browser.click("#export")?;
    let file = downloads.0.join("storescope-messages.jsonl");
    assert!(download(&browser, "#messages-save", &file)?.as_bytes() == expected);
    let lines = expected.iter().filter(|byte| **byte == b'\n').count();
    assert_eq!(browser.data(".messages-saved", "count")?, lines.to_string());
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
fn the_first_step_saves_the_file_of_its_export_command() -> Result<()> {
    let (store, downloads) = (
        stores::truncated_earlier()?,
        TempDir::new("downloads", |_| {})?,
    );
    let mut export = Command::new(command_line()?);
    let expected = export.args(["export", "--lost"]).arg(&store.0).output()?;
    assert!(!expected.stdout.is_empty());
    let browser = start_page()?;
    browser.drop_store(&store.0)?;
    browser.advice()?;
    let button = "#fix li:first-child [data-export]";
    let file = browser.data(button, "export")?;
    assert!(download(&browser, button, &downloads.0.join(file))?.into_bytes() == expected.stdout);
    Ok(())
}

#[test]
fn the_step_for_an_empty_zookeeper_saves_the_script_of_its_command() -> Result<()> {
    let store = stores::recorded("advice/operations", "kafka-zk-empty")?;
    let mut export = Command::new(command_line()?);
    export.args(["export", "--znodes", "--replicas", "1"]);
    let expected = export.arg(&store.0).output()?.stdout;
    let browser = start_page()?;
    let name = store.0.file_name().unwrap_or_default().to_string_lossy();
    let url = Page::shared()?.url();
    browser.goto(&format!("{url}#store={name}&view=result&replicas=1"))?;
    browser.wait_for_element("#drop")?;
    browser.drop_store(&store.0)?;
    browser.advice()?;
    let saved =
        crate::picture::download(&browser, &["#fix [data-export='znodes.sh']"], "znodes.sh")?;
    assert!(!expected.is_empty() && saved == expected);
    Ok(())
}

#[test]
fn a_filtered_list_saves_the_rows_that_it_shows() -> Result<()> {
    let store = stores::incident("kafka-abort-markers-zeroed")?;
    let downloads = TempDir::new("downloads", |_| {})?;
    let browser = stores::open_at_startup_time(&store.0)?;
    browser.show("messages")?;
    browser.fill("#messages-filter", "is:transactional offset:0..4")?;
    browser.wait_for_hash("transactional")?;
    browser.wait_until_idle()?;
    let shown = browser.js(
        "return [...document.querySelectorAll('#messages tr[data-offset]')].map(row =>
             `${row.querySelector('.c-partition').textContent} #${row.dataset.offset}`)",
        &json!([]),
    )?;
    let file = download(
        &browser,
        "#rows-save",
        &downloads.0.join("storescope-rows.jsonl"),
    )?;
    let mut saved = Vec::new();
    for line in file.lines() {
        let line: Value = serde_json::from_str(line)?;
        let topic = line["topic"].as_str().unwrap_or_default();
        saved.push(format!("{topic}-{} #{}", line["partition"], line["offset"]));
    }
    assert!(!saved.is_empty());
    assert_eq!(json!(saved), shown);

    // The name of a record is a filter too, and the Export dialog begins with it.
    browser.fill("#messages-filter", &saved[0])?;
    browser.wait_data("#messages-count", "rows", "1")?;
    browser.click("#export")?;
    let script = "return document.querySelector('#export-messages-filter').value";
    assert_eq!(browser.js(script, &json!([]))?, saved[0]);
    assert_eq!(browser.console_errors()?, Vec::<String>::new());
    Ok(())
}

/// Presses a button, and returns the `file` that it saves.
fn download(browser: &Browser, button: &str, file: &Path) -> Result<String> {
    browser.cdp(
        "Browser.setDownloadBehavior",
        &json!({ "behavior": "allow", "downloadPath": file.parent() }),
    )?;
    browser.click(button)?;
    browser.wait_for("the saved file", |_| Ok(file.exists()))?;
    Ok(fs::read_to_string(file)?)
}
