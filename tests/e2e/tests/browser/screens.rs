//! Tests how many screens a store has, and what Result asks for.

use crate::case::{self, Case};
use crate::texts::english;
use e2e::{Browser, Result, TempDir};
use serde_json::json;
use std::path::Path;

#[test]
fn a_store_has_at_most_nine_screens() -> Result<()> {
    for (sample, expected) in [("flipped-byte", 8), ("kafka-partitions", 9)] {
        let browser = Browser::at_sample(sample, "")?;
        let mut screens = browser.count("#release-switch [value=compare]")?;
        let sections = ["plans", "files", "positions", "lab"];
        assert_eq!(browser.count("[data-section]")?, sections.len() as u64);
        for view in sections {
            browser.show(view)?;
            screens += browser.count(".view-tabs button")?.max(1);
        }
        assert_eq!(screens, expected, "{sample}");
    }
    Ok(())
}

#[test]
fn another_node_joins_the_store_if_it_is_dropped_where_result_asks_for_it() -> Result<()> {
    let cases = case::cases_folder(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../.."));
    let store = Case::open(&cases.join("4.9.3/crash-crc-first-file-rescan")).store();
    let nodes = TempDir::new("wanted", |folder| {
        store.write_to(&folder.join("master"));
        store.write_to(&folder.join("slave"));
    })?;
    let browser = Browser::on_start_page()?;
    browser.drop_store(&nodes.0.join("master"))?;
    browser.advice()?;
    let request = browser.text("#wanted")?;
    for key in ["wanted.settings", "wanted.node"] {
        assert!(request.contains(english(key)), "{request}");
    }
    browser.drop_paths("#wanted", &[nodes.0.join("slave")])?;
    browser.wait_for_element("#replicas")?;

    // Nothing can be added to a sample.
    browser.js(
        "location.hash = 'sample=flipped-byte&view=result'",
        &json!([]),
    )?;
    browser.wait_for_element("#result #advice")?;
    assert!(!browser.exists("#wanted")?);
    Ok(())
}
