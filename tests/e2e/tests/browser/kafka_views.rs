//! Tests the contents of the views of a Kafka log directory, and the links to them from steps,
//! files, findings and URLs.

use crate::kafka_archive;
use e2e::{Browser, Result, TempDir};
use serde_json::json;
use std::path::Path;

/// Drops the store of a case as a directory named `logs`. The directory exists as long as the
/// second value.
fn open(case: &str) -> Result<(Browser, TempDir)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let case = kafka_archive::named(&root, "3.9.2", case);
    let folder = TempDir::new(&case.name, |folder| {
        case.unpacked.write_to(&folder.join("logs"));
    })?;
    let browser = Browser::on_start_page()?;
    browser.drop_store(&folder.0.join("logs"))?;
    Ok((browser, folder))
}

/// Follows a link by changing only the fragment. Reloading the page would close the dropped store.
fn follow(browser: &Browser, rest: &str) -> Result<()> {
    browser.js(
        "location.hash = '#store=logs&' + arguments[0]",
        &json!([rest]),
    )?;
    Ok(())
}

#[test]
fn records_are_opened_from_a_step_a_file_a_finding_and_a_link() -> Result<()> {
    let (browser, _logs) = open("crc-flip-middle")?;
    // The deciding step leads to the batch with the checksum mismatch.
    browser.show("recovery")?;
    browser.click("#step-bytes")?;
    browser.wait_for_element("main [data-door='messages']")?;
    browser.click("main [data-door='messages']")?;
    browser.wait_for_element("#message .badge.wrong")?;
    let on = "#messages tr.on.wrong[data-fate='cut']";
    browser.wait_for_element(on)?;
    let heading = browser.text("#message h2")?;

    // A file leads to its first record.
    browser.click("#message [data-door='files']")?;
    browser.wait_for_element("#file-detail [data-door='messages']")?;
    browser.click("#file-detail [data-door='messages']")?;
    browser.wait_for_element("#messages tr.on[data-offset]")?;

    // A finding leads to its record.
    browser.show("check")?;
    let corrupt = "[data-finding='k-checksum'] [data-door='messages']";
    browser.open_finding("k-checksum")?;
    browser.click(corrupt)?;
    browser.wait_for("the record of the finding", |browser| {
        Ok(browser.exists(on)? && browser.text("#message h2")? == heading)
    })?;

    // A link leads to the second record of a compressed batch.
    browser.fill("#messages-filter", "topic:legacy codec:gzip")?;
    browser.wait_for("the rows", |browser| {
        Ok(browser.data("#messages-count", "done")? == "true"
            && browser
                .text("#messages tr[data-offset] .c-batch")?
                .contains("gzip"))
    })?;
    browser.click("#messages tr[data-offset]:nth-child(4) .c-key")?;
    browser.wait_for("a place inside a batch", |browser| {
        Ok(browser.hash()?.contains("~1,") && browser.text("#message h2")? != heading)
    })?;
    let link = browser.hash()?;
    let second = browser.text("#message h2")?;
    follow(&browser, "view=files")?;
    browser.wait_for("another view", |browser| Ok(!browser.exists("#message")?))?;
    browser.js("location.hash = arguments[0]", &json!([link]))?;
    browser.wait_for("the same record", |browser| {
        Ok(browser.text("#message h2")? == second && browser.exists("#messages tr.on")?)
    })?;
    assert_eq!(browser.console_errors()?, Vec::<String>::new());
    Ok(())
}

/// A filter narrows the table, and the arrow keys open a record with its fields, key and value.
#[test]
fn records_are_listed_filtered_and_opened_by_keyboard() -> Result<()> {
    let (browser, _logs) = open("crash-undamaged")?;
    browser.show("messages")?;
    browser.wait_data("#messages-count", "done", "true")?;
    let all: u64 = browser.data("#messages", "rows")?.parse()?;
    assert!(all > 500, "{all} rows");
    browser.wait_for_element("#messages tr[data-offset]")?;
    let on_page = browser.count("#messages tbody tr")?;
    assert!(on_page < 80, "{on_page} rows on the page");

    browser.fill("#messages-filter", "topic:mix partition:0 offset:3..5")?;
    browser.wait_data("#messages-count", "rows", "3")?;
    browser.js("document.querySelector('.grid-area').focus()", &json!([]))?;
    browser.press("ArrowDown")?;
    browser.press("ArrowDown")?;
    browser.wait_for("the second row", |browser| {
        Ok(browser.exists("#messages tr.on")? && browser.text("#message h2")? == "mix-0 #4")
    })?;
    browser.wait_for("the fields of record and batch", |browser| {
        Ok(browser.exists("#message-fields [data-field='offset']")?
            && browser.exists("#message-fields [data-field='batch.baseOffset']")?)
    })?;
    browser.click("[data-tab='hex']")?;
    browser.wait_for("key and value", |browser| {
        Ok(browser.exists("#message-key")? && browser.exists("#message-value .row")?)
    })?;

    browser.fill("#messages-filter", "is:control")?;
    browser.wait_for("the ends of transactions", |browser| {
        Ok(browser.data("#messages-count", "done")? == "true"
            && browser.text("#messages td.c-value")?.len() > 3
            && browser.exists("#messages td.c-producer .badge")?)
    })?;
    browser.fill("#messages-filter", "partition:none")?;
    browser.wait_for_element(".found [role='alert']")?;
    Ok(())
}

/// An index entry appears both in its file's list and in its segment's list. An invalid one is
/// marked, and a valid one leads to its batch.
#[test]
fn index_entries_are_opened_from_a_finding_a_file_and_a_link() -> Result<()> {
    let browser = Browser::at_sample("kafka-partitions", "&view=check")?;
    let entry = "[data-finding='k-index-entry'] [data-door='queues']";
    browser.open_finding("k-index-entry")?;
    browser.click(entry)?;
    let on = "#entries tr.on.wrong";
    browser.wait_for_element(on)?;
    assert_eq!(browser.text(".lane-button.on .name")?, "mix-0");
    let place = browser.hash()?;
    browser.click("#entry [data-door='index']")?;
    browser.wait_for("the entry in its file", |browser| {
        Ok(browser.exists(on)? && browser.text(".lane-button.on .name")?.ends_with(".index"))
    })?;
    browser.click("#entry [data-door='files']")?;
    browser.wait_for_element("#file-detail")?;
    browser.click("#file-detail [data-door='index']")?;
    browser.wait_for_element("#entries tr.on")?;
    browser.js("location.hash = arguments[0]", &json!([place]))?;
    browser.wait_for("the entry by its link", |browser| {
        Ok(browser.exists(on)? && browser.text(".lane-button.on .name")? == "mix-0")
    })?;

    // A valid entry leads to its batch.
    browser.click("[data-lane='txn-0']")?;
    browser.wait_for("another partition", |browser| {
        Ok(browser.exists("#entries tr[data-number='1']")?
            && browser
                .text("#entries tr[data-number='1'] .c-message")?
                .starts_with("txn-0 #"))
    })?;
    browser.click("#entries tr[data-number='1'] .c-number")?;
    browser.wait_for_element("#entry .to-message button")?;
    browser.click("#next-wrong")?;
    browser.wait_for_element("#none-wrong")?;
    browser.click("#entry .to-message button")?;
    browser.wait_for("the batch's first record", |browser| {
        Ok(browser.exists("#messages tr.on")?
            && browser.text("#message h2")?.starts_with("txn-0 #"))
    })?;
    assert_eq!(browser.console_errors()?, Vec::<String>::new());
    Ok(())
}

/// The page looks up an offset or a time through the indexes, as the broker does, and shows each
/// step of the lookup.
#[test]
fn a_partition_is_read_from_an_offset_and_from_a_time() -> Result<()> {
    let browser = Browser::at_sample("kafka-partitions", "&view=queues&filter.queues=list:txn-0")?;
    browser.wait_for_element("#fetch-offset")?;
    browser.fill("#fetch-offset", "60")?;
    browser.click("#fetch-go")?;
    browser.wait_data("#fetched", "status", "FOUND")?;
    for step in ["bounds", "segment", "index", "batch", "record"] {
        assert!(
            browser.exists(&format!("[data-looked='{step}']"))?,
            "{step}"
        );
    }
    browser.fill("#fetch-offset", "100000")?;
    browser.click("#fetch-go")?;
    browser.wait_data("#fetched", "status", "OFFSET_OUT_OF_RANGE")?;

    browser.show("index")?;
    browser.wait_for_element("[data-lane$='.timeindex']")?;
    browser.click("[data-lane^='txn-0'][data-lane$='.txnindex']")?;
    browser.wait_for_element("#entries tr[data-number='0']")?;
    browser.fill("#fetch-time", "2023-11-14")?;
    browser.click("#fetch-go")?;
    browser.wait_data("#fetched", "status", "FOUND")?;
    browser.click("#fetched .to-message button")?;
    browser.wait_for("the record", |browser| {
        Ok(browser.exists("#messages tr.on")?
            && browser.text("#message h2")?.starts_with("txn-0 #"))
    })?;
    Ok(())
}
