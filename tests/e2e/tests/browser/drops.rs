//! Tests a store that arrives in several drops: single files under download names, folders, and the
//! choice between adding and replacing.

use crate::case::{self, Case, StoreFiles};
use crate::stores;
use e2e::{Browser, Page, Result, TempDir};
use serde_json::{Value, json};
use std::fs;
use std::path::{Path, PathBuf};

fn crashed_store(name: &str) -> StoreFiles {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    Case::open(&case::cases_folder(&root).join("4.9.3").join(name)).store()
}

fn open_page() -> Result<Browser> {
    let browser = Browser::start()?;
    browser.goto(Page::shared()?.url())?;
    browser.wait_for_element("#app #drop")?;
    Ok(browser)
}

/// Drops paths, and waits until the inventory has the given kind of file.
fn add(browser: &Browser, paths: &[PathBuf], kind: &str) -> Result<()> {
    let listed = format!("[data-kind='{kind}']:not([data-state='missing'])");
    browser.open_until(
        |browser| browser.drop_paths("body", paths),
        |browser| browser.exists(&listed),
    )
}

/// Returns processOffset, the index entries that are rebuilt, and the entries of one queue as the
/// timeline's table gives them.
fn figures(browser: &Browser, queue: &str) -> Result<Value> {
    let outcome = browser.outcome()?;
    browser.show("recovery")?;
    browser.press("t")?;
    browser.press("End")?;
    browser.wait_data("#timeline", "step", &browser.data("#timeline", "of")?)?;
    let script = "const rows = [...document.querySelectorAll('#map-table tbody tr')];
        return rows.find(row => row.querySelector('th')?.textContent === arguments[0])?.textContent";
    let row = browser.js(script, &json!([queue]))?;
    assert!(row.is_string(), "the table has no row for {queue}");
    Ok(json!([
        outcome["marks"]["processOffset"]["after"],
        outcome["counts"]["indexEntriesRebuilt"],
        row
    ]))
}

#[test]
fn the_five_files_can_be_dropped_one_at_a_time_in_any_order() -> Result<()> {
    let store = crashed_store("crash-crc-first-file-rescan");
    let folder = TempDir::new("five", |folder| store.write_to(folder))?;
    let browser = open_page()?;
    browser.drop_store(&folder.0)?;
    let expected = figures(&browser, "TopicA/0")?;

    // A browser numbers a download whose name is taken. The second order uses the names that the
    // broker gave, one folder for each kind.
    let kinds = [
        ("commitLog", "commitlog/"),
        ("consumeQueue", "consumequeue/TopicA/0/"),
        ("index", "index/"),
        ("checkpoint", "checkpoint"),
        ("abort", "abort"),
    ];
    for (order, suffix) in [([0, 1, 2, 3, 4], " (1)"), ([4, 1, 3, 2, 0], "")] {
        let downloads = TempDir::new("downloads", |_| {})?;
        browser.click(".logo")?;
        browser.wait_for_element("#drop")?;
        let mut has_log = false;
        for (kind, prefix) in order.map(|at| kinds[at]) {
            fs::create_dir(downloads.0.join(kind))?;
            let mut paths = Vec::new();
            for (path, bytes) in store
                .files
                .iter()
                .filter(|(path, _)| path.starts_with(prefix))
            {
                let name = path.rsplit('/').next().unwrap_or(path);
                paths.push(downloads.0.join(kind).join(format!("{name}{suffix}")));
                fs::write(&paths[paths.len() - 1], bytes)?;
            }
            add(&browser, &paths, kind)?;
            has_log |= kind == "commitLog";
            assert_eq!(
                browser.exists("[data-section='result']")?,
                has_log,
                "after {kind}"
            );
        }
        assert_eq!(browser.count("#inventory [data-state='provided']")?, 4);
        let queues = browser.text("#inventory [data-kind='consumeQueue']")?;
        crate::texts::assert_text(&queues, "coverage.queues", &[("provided", "1")]);
        assert_eq!(
            browser.data("#inventory [data-kind='config']", "state")?,
            "missing"
        );
        assert_eq!(figures(&browser, "TopicA/0")?, expected, "{order:?}");
    }
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

#[test]
fn folders_are_added_in_the_open_view_and_the_user_can_replace_the_store_instead() -> Result<()> {
    let store = crashed_store("crash-torn-tail-body");
    let folder = TempDir::new("parts", |folder| store.write_to(folder))?;
    let browser = open_page()?;
    add(&browser, &[folder.0.join("commitlog")], "commitLog")?;
    browser.show("recovery")?;
    add(&browser, &[folder.0.join("consumequeue")], "consumeQueue")?;
    assert_eq!(browser.data(".workbench", "shown")?, "recovery");

    browser.click("#inventory-add")?;
    browser.wait_data("#inventory-table [data-kind='abort']", "state", "missing")?;
    browser.set_files("#pick-files", &[folder.0.join("abort")])?;
    browser.wait_data("#inventory [data-kind='abort']", "state", "provided")?;

    // `abort` alone is no store, and the same button leads back.
    browser.click("#drop-instead")?;
    browser.wait_data("#problem [data-kind='commitLog']", "state", "missing")?;
    browser.click("#drop-instead")?;
    browser.wait_data("#inventory [data-kind='commitLog']", "state", "provided")?;

    // A complete store replaces the open one.
    browser.open_until(
        |browser| browser.drop_paths("body", &[&folder.0]),
        |browser| Ok(browser.text(".crumb")? == folder.name()),
    )?;
    assert!(browser.exists("#drop-instead")?);
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

#[test]
fn the_five_items_of_a_healthy_store_give_its_timeline_and_no_alarm() -> Result<()> {
    for (name, action) in [
        ("rocketmq-deleted-topic", "unknown"),
        ("rocketmq-index-duplicate-entry", "start"),
    ] {
        let folder = stores::recorded("advice/history", name)?;
        let store = folder.0.join("store");
        let items = ["commitlog", "consumequeue", "index", "checkpoint", "abort"];
        let items: Vec<_> = items
            .iter()
            .map(|item| store.join(item))
            .filter(|path| path.exists())
            .collect();
        let browser = open_page()?;
        browser.open_until(
            |it| it.drop_paths("body", &items),
            |it| it.exists("#advice"),
        )?;
        if !store.join("abort").exists() {
            browser.click("#no-abort")?;
        }
        browser.wait_data("#advice", "action", action)?;
        assert_eq!(
            browser.text("#verdict")?.contains("config/"),
            action == "unknown"
        );
        assert!(browser.advice()?.starts_with("Recovery will "));
        assert!(browser.text("#wanted")?.contains("config/"));
        if action == "unknown" {
            browser.drop_paths("#wanted", &[store.join("config")])?;
            browser.wait_for_element("#advice:not([data-action=unknown])")?;
            assert!(!browser.exists("#wanted")? || !browser.text("#wanted")?.contains("config/"));
        }
        browser.show("recovery")?;
        browser.wait_for_element("#timeline")?;
    }
    Ok(())
}

#[test]
fn an_empty_folder_leaves_the_store_open_and_half_an_archive_is_no_store() -> Result<()> {
    let browser = Browser::at_sample("flipped-byte", "&view=result")?;
    let advice = browser.advice()?;
    let folder = TempDir::new("empty", |_| {})?;
    browser.drop_paths("body", &[&folder.0])?;
    browser.wait_for_element("#trouble")?;
    assert_eq!(browser.advice()?, advice);
    assert!(!browser.exists("#ask-again")?);

    let whole = crate::opening::tar_of(&crashed_store("crash-intact"))?;
    let half = folder.0.join("half.tar");
    fs::write(&half, &whole[..whole.len() / 2 + 1])?;
    browser.drop_paths("body", &[&half])?;
    browser.wait_for_element("#problem [data-finding=archive-cut]")
}
