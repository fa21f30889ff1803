//! Tests one store under several broker versions: the version selector and the side-by-side view.
//! The expected results come from the real brokers.

use crate::case::{self, Case, StoreFiles};
use crate::texts::{assert_text, english};
use e2e::{Browser, Page, Result, TempDir};
use serde_json::{Value, json};
use std::io::Read;
use std::path::{Path, PathBuf};

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

fn golden(release: &str, name: &str) -> Case {
    Case::open(&case::cases_folder(&root()).join(release).join(name))
}

/// Returns the real broker's result for a Kafka case, and the case's store.
fn kafka_case(release: &str, name: &str) -> Result<(Value, StoreFiles)> {
    let archive = root().join(format!("tests/cases/kafka/{release}.tar.zst"));
    let packed = std::fs::File::open(archive)?;
    let unpacked = ruzstd::decoding::StreamingDecoder::new(packed)?;
    let (mut golden, mut store) = (Value::Null, StoreFiles::default());
    for entry in tar::Archive::new(unpacked).entries()? {
        let mut entry = entry?;
        let path = entry.path()?.to_string_lossy().into_owned();
        let Some(inside) = path.strip_prefix(&format!("{release}/{name}/")) else {
            continue;
        };
        let mut bytes = Vec::new();
        entry.read_to_end(&mut bytes)?;
        match inside.strip_prefix("store/") {
            _ if inside == "golden.json" => golden = serde_json::from_slice(&bytes)?,
            Some(dir) if dir.ends_with('/') => store.dirs.push(dir.to_owned()),
            Some(file) if !file.is_empty() => {
                store.files.insert(file.to_owned(), bytes);
            }
            _ => {}
        }
    }
    Ok((golden, store))
}

/// Writes a store into a temporary directory.
fn on_disk(name: &str, store: &StoreFiles) -> Result<TempDir> {
    TempDir::new(name, |folder| store.write_to(folder))
}

fn open_page(rest: &str) -> Result<Browser> {
    let browser = Browser::start()?;
    browser.goto(&format!("{}{rest}", Page::shared()?.url()))?;
    browser.wait_for_element("#drop")?;
    Ok(browser)
}

/// Selects an option of a `<select>` element.
fn choose(browser: &Browser, css: &str, value: &str) -> Result<()> {
    let script = "const list = document.querySelector(arguments[0]);
        list.value = arguments[1];
        list.dispatchEvent(new Event('change', { bubbles: true }));";
    browser.js(script, &json!([css, value]))?;
    Ok(())
}

/// Returns the selected value of a `<select>` element.
fn chosen(browser: &Browser, css: &str) -> Result<String> {
    let value = browser.js(
        "return document.querySelector(arguments[0])?.value ?? null",
        &json!([css]),
    )?;
    let value = value.as_str().map(str::to_owned);
    value.ok_or_else(|| format!("there is no {css}").into())
}

fn wait_release(browser: &Browser, release: &str) -> Result<()> {
    browser.wait_for(&format!("the rules of {release}"), |browser| {
        Ok(browser.outcome()?["broker"]["release"] == release)
    })
}

/// The last log file is empty: 4.9 does not start, and 5.x deletes the file. The URL records the
/// version, so Back restores the previous one.
#[test]
fn the_selector_recovers_the_store_with_another_release() -> Result<()> {
    let name = "crash-last-file-empty";
    assert!(!golden("4.9.3", name).starts(), "what the real 4.9 did");
    assert!(golden("5.3.3", name).starts(), "what the real 5.3 did");
    let browser = Browser::at_sample("refused", "")?;
    wait_release(&browser, "4.9.8")?;
    assert_eq!(chosen(&browser, "#release-switch")?, "");
    assert_eq!(browser.outcome()?["end"]["kind"], "refused");

    choose(&browser, "#release-switch", "rocketmq-5.3.3")?;
    wait_release(&browser, "5.3.3")?;
    assert_eq!(browser.outcome()?["end"]["kind"], "started");
    browser.show("recovery")?;
    assert_text(&browser.text("#happened")?, "happened.scan-to", &[]);
    browser.wait_for_hash("release=rocketmq-5.3.3")?;

    browser.js("history.back()", &json!([]))?;
    wait_release(&browser, "4.9.8")?;
    browser.wait_for("the switch to follow", |browser| {
        Ok(chosen(browser, "#release-switch")?.is_empty())
    })?;
    browser.js("history.forward()", &json!([]))?;
    wait_release(&browser, "5.3.3")?;
    browser.wait_for("the switch to follow", |browser| {
        Ok(chosen(browser, "#release-switch")? == "rocketmq-5.3.3")
    })?;
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

/// The comparison says that other versions start. A row that differs leads to its step in either
/// version.
#[test]
fn the_comparison_opens_the_release_that_differs_and_a_row_its_step() -> Result<()> {
    let browser = Browser::at_sample("refused", "&view=releases")?;
    browser.wait_data("#releases-view", "complete", "true")?;
    assert_text(&browser.text("#releases-view h1")?, "versions.differ", &[]);
    let row = "#beside-others [data-row='rocketmq-4.9.2']";
    browser.click(&format!("{row} button"))?;
    browser.wait_data("#releases-view", "beside", "rocketmq-4.9.2")?;
    let starts = [("right", english("differs.starts"))];
    let differences = browser.text("#row-panel")?.to_lowercase();
    assert_text(&differences, "candidates.end", &starts);
    choose(&browser, "#beside", "rocketmq-5.1.4")?;
    browser.wait_data("#releases-view", "beside", "rocketmq-5.1.4")?;
    browser.click("#side-by-side summary")?;
    let end = "#beside-verdict tr.otherwise[data-line='end']";
    browser.wait_for_element(end)?;
    assert!(browser.exists("#beside-verdict tr.otherwise[data-line='kept']")?);

    // 4.9 stops at the file; 5.1 deletes it.
    let refused = "#beside-steps tr[data-rule='load.log-length'] [data-side='left']";
    let step = browser.data(refused, "step")?;
    browser.click("#beside-steps tr[data-rule='load.log-length'] td:last-child")?;
    browser.wait_data("#timeline", "step", &step)?;
    let step: usize = step.parse()?;
    let outcome = browser.outcome()?;
    assert_eq!(outcome["trace"][step - 1]["rule"], "load.log-length");

    browser.js("history.back()", &json!([]))?;
    browser.click("#side-by-side summary")?;
    let deleted = "#beside-steps tr[data-rule='load.empty-last-file'] [data-side='right']";
    browser.wait_for_element(deleted)?;
    let step = browser.data(deleted, "step")?;
    browser.click(deleted)?;
    wait_release(&browser, "5.1.4")?;
    browser.wait_data("#timeline", "step", &step)?;
    let step: usize = step.parse()?;
    let outcome = browser.outcome()?;
    assert_eq!(outcome["trace"][step - 1]["rule"], "load.empty-last-file");
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

/// The queues lagged behind the log at a clean shutdown. 4.9 dispatches the missing entries, and
/// 5.1 does not.
#[test]
fn a_link_leads_to_two_releases_side_by_side() -> Result<()> {
    let units = |release: &str| -> Result<usize> {
        let case = golden(release, "clean-lag");
        let count = |state: &str| {
            let queues = case.golden[state]["consumeQueues"].as_array();
            let units = queues.map(|queues| {
                let units = queues.iter().map(|queue| queue["units"].as_array());
                units.map(|units| units.map_or(0, Vec::len)).sum::<usize>()
            });
            // The golden file omits a state that equals the previous one.
            units
        };
        let before = count("afterLoad").ok_or("no queues")?;
        Ok(count("afterReput").unwrap_or(before) - before)
    };
    let (rebuilt, none) = (units("4.9.3")?, units("5.1.4")?);
    assert!(rebuilt > 0, "what the real 4.9 did");
    assert_eq!(none, 0, "what the real 5.1 did");

    let store = on_disk("lag", &golden("4.9.3", "clean-lag").store())?;
    let browser = open_page(&format!(
        "#store={}&view=releases&filter.releases=rocketmq-5.1.4",
        store.name()
    ))?;
    browser.drop_store(&store.0)?;
    browser.wait_data("#releases-view", "beside", "rocketmq-5.1.4")?;
    let line = "#beside-verdict tr.otherwise[data-line='queueEntriesRebuilt']";
    browser.wait_for_element(line)?;
    let cells = |browser: &Browser| -> Result<Vec<String>> {
        let script = "return [...document.querySelectorAll(arguments[0] + ' td')].map(cell => cell.textContent)";
        let cells = browser.js(script, &json!([line]))?;
        let cells = cells.as_array().cloned().unwrap_or_default();
        Ok(cells
            .iter()
            .filter_map(|cell| Some(cell.as_str()?.to_owned()))
            .collect())
    };
    assert_eq!(cells(&browser)?, [rebuilt.to_string(), none.to_string()]);
    assert!(browser.exists("#beside-steps tr[data-rule='reput.dispatched'] [data-side='left']")?);

    choose(&browser, "#beside", "rocketmq-5.3.3")?;
    browser.wait_data("#releases-view", "beside", "rocketmq-5.3.3")?;
    browser.wait_for("another number", |browser| {
        Ok(cells(browser)?.last() != Some(&none.to_string()))
    })?;
    browser.js("history.back()", &json!([]))?;
    browser.wait_data("#releases-view", "beside", "rocketmq-5.1.4")?;
    browser.wait_for("the first number", |browser| {
        Ok(cells(browser)?.last() == Some(&none.to_string()))
    })?;
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

/// The store is intact and was shut down cleanly, so all matching versions agree.
#[test]
fn the_comparison_says_when_all_releases_agree() -> Result<()> {
    let store = on_disk("same", &golden("5.5.1", "clean-shutdown").store())?;
    let browser = open_page("")?;
    browser.drop_store(&store.0)?;
    browser.show("releases")?;
    browser.wait_data("#beside-said", "differs", "0")?;
    assert_eq!(browser.count("#beside-verdict tr.otherwise")?, 0);
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

/// The recovery point checkpoint has a line that is not a number. 2.8 takes the directory offline,
/// and 3.9 uses an empty checkpoint.
#[test]
fn kafka_releases_can_be_compared_side_by_side() -> Result<()> {
    let name = "own-checkpoint-number";
    let (of_2_8, store) = kafka_case("2.8.2", name)?;
    let (of_3_9, _) = kafka_case("3.9.2", name)?;
    assert_eq!(
        (&of_2_8["result"], &of_3_9["result"]),
        (&json!("offline"), &json!("ok"))
    );
    let store = on_disk("kafka", &store)?;
    let browser = open_page("")?;
    browser.drop_store(&store.0)?;
    choose(&browser, "#release-switch", "kafka-2.8.2")?;
    wait_release(&browser, "2.8.2")?;
    assert_eq!(browser.outcome()?["end"]["kind"], "refused");
    browser.show("releases")?;
    browser.wait_data("#releases-view", "complete", "true")?;
    browser.click("#beside-others tr:last-child button")?;
    browser.wait_for_element("#beside-verdict tr.otherwise[data-line='end']")?;
    for (rule, side) in [
        ("k.checkpoint-unreadable", "left"),
        ("k.checkpoint-reset", "right"),
    ] {
        let step = format!("#beside-steps tr[data-rule='{rule}'] [data-side='{side}']");
        assert!(browser.exists(&step)?, "{rule}");
    }
    choose(&browser, "#release-switch", "kafka-3.9.2")?;
    wait_release(&browser, "3.9.2")?;
    assert_eq!(browser.outcome()?["end"]["kind"], "started");
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

/// Comparing a large store takes long, so the page waits until the user asks for one version or for
/// all.
#[test]
fn a_large_store_is_compared_only_on_request() -> Result<()> {
    let store = on_disk("large", &golden("4.9.3", "crash-last-file-empty").store())?;
    // Recovery does not read this file, and it is sparse.
    std::fs::File::create(store.0.join("large"))?.set_len(300 << 20)?;
    let browser = open_page("")?;
    browser.drop_store(&store.0)?;
    browser.show("releases")?;
    browser.wait_for_element("#beside-all")?;
    assert_eq!(browser.count("#beside-others [data-row]")?, 1);
    choose(&browser, "#beside", "rocketmq-5.5.1")?;
    browser.wait_for_element("#beside-verdict tr.otherwise[data-line='end']")?;
    browser.click("#beside-all")?;
    browser.wait_data("#releases-view", "complete", "true")?;
    assert!(browser.count("#beside-others [data-row]")? > 1);
    Ok(())
}

/// 4.9.4 is simulated with the rules of 4.9.3, so its users need to see how it was tested.
#[test]
fn every_release_that_was_run_can_be_chosen_and_shows_its_cases() -> Result<()> {
    let store = on_disk("matrix", &golden("4.9.3", "crash-intact").store())?;
    let browser = Browser::on_start_page()?;
    browser.drop_store(&store.0)?;
    assert!(browser.exists("option[value='rocketmq-4.9.4']")?);
    browser.show("releases")?;
    browser.click("#tested-versions summary")?;
    let shown = browser.text("#matrix")?;
    let written = std::fs::read_to_string(root().join("crates/rocketmq/releases.tsv"))?;
    let line = written.lines().find(|line| line.starts_with("4.9.4"));
    assert!(shown.contains(line.ok_or("4.9.4 has no line")?), "{shown}");
    let untested = shown
        .lines()
        .find_map(|line| line.strip_prefix("4.9.6\t4.9.3\t"));
    assert_text(untested.ok_or("4.9.6 has no row")?, "matrix.lacks", &[]);
    Ok(())
}
