//! Tests the Consumers view (committed offsets and a second node), and the comparison with a pasted
//! broker log.

use crate::case::{self, Case};
use crate::texts::has_text;
use e2e::{Browser, Result, TempDir};
use serde_json::json;
use std::fs;
use std::path::Path;

/// Group `orders` has consumed 30 messages of TopicA. Its offset in TopicB is past the end of the
/// queue, as after a failover.
const BROKER_OFFSETS: &str = r#"{"offsetTable":{"TopicA@orders":{0:30},"TopicB@orders":{2:5000}}}"#;
/// A broadcast consumer keeps its offsets in its user's home directory.
const CLIENT_FILE: &str = ".rocketmq_offsets/10.0.0.7@DEFAULT/readers/offsets.json";
const CLIENT_OFFSETS: &str =
    r#"{"offsetTable":{{"brokerName":"broker-a","queueId":0,"topic":"TopicA"}:12}}"#;

fn drop_case(name: &str, case: &str, more: &[(&str, &str)]) -> Result<(Browser, TempDir)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let case = Case::open(&case::cases_folder(&root).join("4.9.3").join(case));
    let folder = TempDir::new(name, |folder| {
        case.store().write_to(&folder.join("store"));
        for (path, text) in more {
            let path = folder.join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        }
    })?;
    let browser = Browser::on_start_page()?;
    browser.drop_store(&folder.0)?;
    browser.wait_for_element("#verdict")?;
    Ok((browser, folder))
}

#[test]
fn groups_show_their_offsets_and_can_be_compared_with_another_node() -> Result<()> {
    let clients = format!("home/{CLIENT_FILE}");
    let config = "store/config/consumerOffset.json";
    let files = [(config, BROKER_OFFSETS), (clients.as_str(), CLIENT_OFFSETS)];
    let (browser, _store) = drop_case("positions", "clean-shutdown", &files)?;
    // The files are intact, but one group's offset will be reset. The advice must say so before the
    // broker is started.
    browser.wait_for_element("#to-positions")?;
    browser.wait_for_element("#advice")?;
    let next = browser.text("#result")?;
    assert!(
        has_text(
            &next,
            "statement.positions-beyond-unread",
            &[("group", "orders")]
        ) && has_text(&next, "change.offsets-lowered", &[]),
        "{next}"
    );
    // The map shows each group on its queue.
    browser.show("recovery")?;
    browser.click("#timeline-menu")?;
    browser.click("#map-groups")?;
    browser.wait_for_element("#map [data-row='TopicA'] .reader")?;
    browser.show("positions")?;
    let row = "#positions-groups [data-row='group:orders']";
    browser.wait_for_element(row)?;
    // No message is lost, so the column would have only zeros.
    let headings = browser.text("#positions-groups thead")?;
    assert!(has_text(&headings, "groups.column.lag", &[]), "{headings}");
    assert!(
        !has_text(&headings, "groups.column.missed", &[]),
        "{headings}"
    );
    let past_end = browser.text(&format!("{row} + tr"))?;
    assert!(
        past_end.contains("TopicB/2") && has_text(&past_end, "groups.past-end", &[]),
        "{past_end}"
    );
    let client = "group:readers@10.0.0.7@DEFAULT";
    browser.click(&format!("[data-row='{client}']"))?;
    for (group, offset) in [("group:orders", "30"), (client, "12")] {
        browser.click(&format!("[data-row='{group}/TopicA/0']"))?;
        browser.wait_for("the queue's details", |browser| {
            Ok(has_text(
                &browser.text("#row-panel")?,
                "next.goes-on",
                &[("offset", offset)],
            ))
        })?;
    }

    // The other node is given only as a summary, in which TopicA has nine more messages.
    let other = json!({
        "schema": "storescope/1",
        "topics": [{"topic": "TopicA", "queueId": 0, "minOffset": 0, "maxOffset": 70}],
        "groups": [], "findings": [], "commitLog": {"minOffset": 0, "maxOffset": 80_000},
    });
    let small = TempDir::new("other-node", |folder| {
        fs::write(folder.join("other.json"), other.to_string()).unwrap();
    })?;
    browser.click("#compare-nodes summary")?;
    let zone = "#other-node";
    let show = "document.querySelector(arguments[0]).scrollIntoView({block: 'center'})";
    browser.js(show, &json!([zone]))?;
    let small = [small.0.join("other.json")];
    browser.drop_paths(zone, &small)?;
    browser.wait_for("both nodes", |browser| {
        // As with a store, a synthetic drag may end too early.
        if browser.exists("#other-node .problem-inline")? {
            browser.drop_paths(zone, &small)?;
        }
        browser.exists("#two-nodes")
    })?;
    assert!(browser.data("#two-nodes", "lost")?.starts_with("9 "));
    assert!(browser.exists(row)?, "the store is still open");
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

/// The log of the real 4.9.3 on this store, except for the last number. That differs, as if the
/// broker had started on other files.
const BROKER_LOG: &str = "\
2023-11-16 02:05:00.001 INFO main - last shutdown normally
2023-11-16 02:05:00.003 INFO main - load commit log OK
2023-11-16 02:05:00.023 INFO main - load over, and the max phy offset = 71110
";

#[test]
fn a_pasted_log_is_compared_with_the_recovery_line_by_line() -> Result<()> {
    let (browser, _store) = drop_case("own-log", "clean-crc-middle-file", &[])?;
    browser.show("check")?;
    browser.click("#own-log summary")?;
    browser.fill("#own-log-pasted", BROKER_LOG)?;
    browser.wait_data("#own-log-held", "same", "2")?;
    assert_eq!(browser.data("#own-log-held", "others")?, "1");

    // The log stays when one of its links is followed.
    browser.click("#own-log .log button")?;
    browser.wait_data(".workbench", "shown", "recovery")?;
    browser.js("history.back()", &serde_json::json!([]))?;
    browser.wait_data("#own-log-held", "same", "2")?;
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}
