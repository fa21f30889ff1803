//! Where consumers go on: a store with its broker's positions is dropped, each group stands on its queue, and another node beside it.

use crate::case::{self, Case};
use e2e::{Browser, OnDisk, Page, Result};
use serde_json::json;
use std::fs;
use std::path::Path;

/// `orders` had read 30 messages of TopicA's queue. Its position on TopicB lies behind the queue's end, as after a role switch.
const POSITIONS: &str = r#"{"offsetTable":{"TopicA@orders":{0:30},"TopicB@orders":{2:5000}}}"#;
/// A client that broadcasts keeps its own in the home folder of its user.
const CLIENTS_OWN: &str = ".rocketmq_offsets/10.0.0.7@DEFAULT/readers/offsets.json";
const CLIENTS_POSITIONS: &str =
    r#"{"offsetTable":{{"brokerName":"broker-a","queueId":0,"topic":"TopicA"}:12}}"#;

fn dropped(name: &str, case: &str, more: &[(&str, &str)]) -> Result<(Browser, OnDisk)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let case = Case::open(&case::cases_folder(&root).join("4.9.3").join(case));
    let folder = OnDisk::new(name, |folder| {
        case.store().write_to(&folder.join("store"));
        for (path, text) in more {
            let path = folder.join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        }
    })?;
    let browser = Browser::start()?;
    browser.goto(Page::shared()?.url())?;
    browser.wait_for("the page to start", |browser| browser.exists("#drop"))?;
    browser.drop_store(&folder.0)?;
    browser.wait_for("a verdict", |browser| browser.exists("#verdict"))?;
    Ok((browser, folder))
}

#[test]
fn groups_stand_on_their_queues_with_a_clients_own_file_and_another_node_beside_them() -> Result<()>
{
    let clients = format!("home/{CLIENTS_OWN}");
    let config = "store/config/consumerOffset.json";
    let files = [(config, POSITIONS), (clients.as_str(), CLIENTS_POSITIONS)];
    let (browser, _store) = dropped("positions", "clean-shutdown", &files)?;
    // The files are whole, and yet a group is sent back: the verdict says so before anyone starts the broker.
    browser.wait_for("what consumers need", |browser| {
        browser.exists("#to-positions")
    })?;
    browser.wait_for("the advice", |browser| browser.exists("#advice"))?;
    let next = browser.text("#advice")?;
    assert!(
        next.contains("Set the committed offset of group orders"),
        "{next}"
    );
    // On the map each group stands on its queue.
    browser.show("recovery")?;
    browser.click("#map-groups")?;
    browser.wait_for("the groups on the map", |browser| {
        browser.exists("#map [data-lane='TopicA/0'] .reader")
    })?;
    browser.show("positions")?;
    let row = "#positions-groups tbody tr[data-group='orders']";
    browser.wait_for("the groups", |browser| browser.exists(row))?;
    assert!(browser.exists(&format!("{row}.moved:first-child"))?);
    assert_eq!(browser.data(&format!("{row}:not(.moved)"), "next")?, "30");
    let clients = "#positions-groups tr[data-group='readers@10.0.0.7@DEFAULT']";
    assert_eq!(browser.data(clients, "next")?, "12");

    // The other node has nine messages more of TopicA, and that is all that is known of it.
    let other = json!({
        "schema": "storescope/1",
        "topics": [{"topic": "TopicA", "queueId": 0, "minOffset": 0, "maxOffset": 70}],
        "groups": [], "findings": [], "commitLog": {"minOffset": 0, "maxOffset": 80_000},
    });
    let small = OnDisk::new("other-node", |folder| {
        fs::write(folder.join("other.json"), other.to_string()).unwrap();
    })?;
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
    assert_eq!(browser.severe()?, [""; 0]);
    Ok(())
}

/// Of the real 4.9.3 on this store, but for its last number: it started on other files.
const WRITTEN: &str = "\
2023-11-16 02:05:00.001 INFO main - last shutdown normally
2023-11-16 02:05:00.003 INFO main - load commit log OK
2023-11-16 02:05:00.023 INFO main - load over, and the max phy offset = 71110
";

#[test]
fn a_pasted_log_is_held_to_the_start_line_by_line() -> Result<()> {
    let (browser, _store) = dropped("own-log", "clean-crc-middle-file", &[])?;
    browser.show("check")?;
    browser.wait_for("the check", |browser| browser.exists("#own-log-pasted"))?;
    browser.fill("#own-log-pasted", WRITTEN)?;
    browser.wait_data("#own-log-held", "same", "2")?;
    assert_eq!(browser.data("#own-log-held", "others")?, "1");
    assert_eq!(browser.severe()?, [""; 0]);
    Ok(())
}
