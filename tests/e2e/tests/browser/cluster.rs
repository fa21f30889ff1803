//! Several nodes get one Result, from their stores or from their summary files.

use crate::salvage::start_page;
use crate::stores;
use e2e::{Browser, Result, TempDir, command_line};
use std::path::Path;
use std::process::Command;

fn open(folder: &Path) -> Result<Browser> {
    let browser = start_page()?;
    browser.open_until(
        |browser| browser.drop_paths("body", &[folder]),
        |browser| browser.exists("#replica-map"),
    )?;
    Ok(browser)
}

#[test]
fn result_the_timeline_and_the_report_agree_on_a_cluster() -> Result<()> {
    let nodes = stores::recorded("cluster", "kafka-all-short")?;
    let browser = open(&nodes.0)?;
    assert_eq!(
        browser.text("#cause [data-problem='1'] .as-is")?,
        "Up to 512 lost"
    );
    assert_eq!(
        browser.text("#cause [data-problem='2'] .after")?,
        "About 160 lost"
    );
    assert_eq!(browser.count("#replica-map [data-problem]")?, 2);
    assert!(browser.text("#fix .commands")?.contains("--all-nodes"));
    let headline = browser.text("#verdict")?;

    browser.click("#to-preview")?;
    browser.wait_for("the report of all nodes", |browser| {
        let script = "return document.querySelector('#report-preview')?.shadowRoot?.textContent";
        Ok(browser
            .js(script, &serde_json::json!([]))?
            .to_string()
            .contains("node-3"))
    })?;
    browser.click("#export-close")?;
    browser.click("[data-section='timeline']")?;
    browser.wait_for_element("#happened")?;
    assert_eq!(browser.text("#verdict")?, headline);
    assert_eq!(browser.console_errors()?, Vec::<String>::new());
    Ok(())
}

#[test]
fn summary_files_open_like_their_nodes() -> Result<()> {
    let nodes = stores::recorded("cluster", "kafka-all-short")?;
    let summaries = TempDir::new("summaries", |_| {})?;
    for node in ["n1", "n2", "n3"] {
        let mut command = Command::new(command_line()?);
        command.arg("summary").arg(nodes.0.join(node).join("data"));
        let output = command.arg("-o").arg(summaries.0.join(node)).output()?;
        assert!(output.status.success(), "{output:?}");
    }
    let browser = open(&summaries.0)?;
    assert_eq!(browser.data("#advice", "action")?, "repair");
    assert!(
        browser
            .text("#replicas .result-links")?
            .contains("storescope open")
    );
    assert_eq!(browser.console_errors()?, Vec::<String>::new());
    Ok(())
}
