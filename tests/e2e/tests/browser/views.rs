//! Tests the contents of the views of a RocketMQ store, and the links to them from steps, files,
//! findings and URLs.

use crate::texts::assert_text;
use e2e::{Browser, Page, Result};
use serde_json::json;

/// Opens the sample that has a flipped bit in a message body.
fn open(rest: &str) -> Result<Browser> {
    Browser::at_sample("flipped-byte", rest)
}

#[test]
fn each_view_is_opened_from_a_step_a_file_a_finding_and_a_link() -> Result<()> {
    let browser = open("")?;
    // The deciding step leads to the corrupt message.
    browser.click("#steps .chapter:nth-child(5) > a")?;
    browser.wait_data("#why", "rule", "check.body-crc")?;
    browser.click("#step-bytes")?;
    browser.wait_for_element("main [data-door='messages']")?;
    browser.click("main [data-door='messages']")?;
    let process_offset = browser.outcome()?["marks"]["processOffset"]["after"].to_string();
    browser.wait_for_element("#message .badge.wrong")?;
    let on = format!("#messages tr.on[data-offset='{process_offset}']");
    browser.wait_for_element(&on)?;

    // The message leads to its file, and the file to a step.
    browser.click("#message [data-door='files']")?;
    browser.wait_for_element("#file-detail [data-step]")?;
    assert!(browser.text("#file-delete")?.len() > 20);
    browser.click("#file-detail [data-door='bytes']")?;
    browser.wait_for_element("#byte-view #hex .row")?;
    browser.js("history.back()", &json!([]))?;
    browser.wait_for_element("#file-detail [data-step]")?;
    let step = browser.data("#file-detail [data-step]", "step")?;
    browser.click("#file-detail [data-step]")?;
    browser.wait_for_element("#steps")?;
    let hash = browser.js("return location.hash", &json!([]))?;
    assert!(
        hash.as_str()
            .unwrap_or("")
            .contains(&format!("step={step}")),
        "{hash}"
    );

    // Findings lead to a message and to an index entry.
    browser.show("check")?;
    let corrupt = "[data-finding='record-crc'] [data-door='messages']";
    browser.open_finding("record-crc")?;
    browser.click(corrupt)?;
    browser.wait_for_element(&on)?;
    browser.show("check")?;
    let entry = "[data-finding='entry-dangling'] [data-door='index']";
    browser.open_finding("entry-dangling")?;
    browser.click(entry)?;
    browser.wait_for_element("#entries tr.on.wrong")?;

    // Each link opens its view on a fresh page.
    for (link, shown) in [
        ("view=files&place=checkpoint@0,4096", "#file-detail"),
        (
            "view=queues&place=consumequeue/TopicA/0/00000000000000000000@40,20",
            "#entries tr.on[data-number='2']",
        ),
        (
            "view=bytes&place=checkpoint@8,8",
            "#byte-fields tr[data-field]",
        ),
        (
            "view=messages&filter.messages=is:cut",
            "#messages tr[data-fate='cut']",
        ),
    ] {
        browser.goto("about:blank")?;
        browser.goto(&format!(
            "{}#sample=flipped-byte&{link}",
            Page::shared()?.url()
        ))?;
        browser.wait_for(link, |browser| browser.exists(shown))?;
    }
    assert_eq!(
        browser
            .console()?
            .iter()
            .filter(|line| line.starts_with("SEVERE"))
            .count(),
        0
    );
    Ok(())
}

/// The table renders only the visible rows, and a filter narrows it.
#[test]
fn messages_are_listed_filtered_and_opened_by_keyboard() -> Result<()> {
    let browser = open("&view=messages")?;
    browser.wait_data("#messages-count", "done", "true")?;
    let all: u64 = browser.data("#messages", "rows")?.parse()?;
    assert!(all > 100, "{all} rows");
    browser.wait_for_element("#messages tr[data-offset]")?;
    let on_page = browser.count("#messages tbody tr")?;
    assert!(on_page < all && on_page < 80, "{on_page} rows on the page");

    // The number of truncated messages must match the ledger.
    browser.click("[data-only='cut']")?;
    let ledger = browser.outcome()?["ledger"].clone();
    let cut =
        ["cutReadable", "cutUnreadable"].map(|part| ledger[part]["messages"].as_u64().unwrap_or(0));
    browser.wait_data("#messages-count", "rows", &(cut[0] + cut[1]).to_string())?;

    browser.fill("#messages-filter", "topic:TopicA queue:0 offset:3..5")?;
    browser.wait_data("#messages-count", "rows", "3")?;
    // The arrow keys select the second row.
    browser.js("document.querySelector('.grid-area').focus()", &json!([]))?;
    browser.press("ArrowDown")?;
    browser.press("ArrowDown")?;
    browser.wait_for("the second row", |browser| {
        Ok(browser.exists("#messages tr.on")? && browser.text("#message h2")? == "TopicA/0 #4")
    })?;
    browser.click("[data-tab='properties']")?;
    browser.wait_for_element("[data-property='UNIQ_KEY']")?;
    browser.click("[data-tab='hex']")?;
    browser.wait_for_element("#message-body .row")?;

    browser.fill("#messages-filter", "queue:none")?;
    browser.wait_for_element(".found [role='alert']")?;
    Ok(())
}

/// A truncated message can be found by key and pulled before recovery, but not after it.
#[test]
fn a_key_and_a_queue_are_read_as_the_broker_reads_them() -> Result<()> {
    let browser = open("&view=messages&filter.messages=is:cut%20key:*")?;
    browser.wait_data("#messages-count", "done", "true")?;
    browser.wait_for_element("#messages tr[data-offset]")?;
    browser.click("#messages tr[data-offset] .c-topic")?;
    browser.click("[data-tab='properties']")?;
    browser.wait_for_element("[data-property='KEYS']")?;
    let keys = browser.text("[data-property='KEYS'] td")?;
    let key = keys.split(' ').next().unwrap_or("").to_owned();
    let heading = browser.text("#message h2")?;
    let topic = heading.split('/').next().unwrap_or("").to_owned();

    browser.show("index")?;
    browser.wait_for_element("#look-go")?;
    browser.fill("#look-topic", &topic)?;
    browser.fill("#look-key", &key)?;
    browser.click("#look-go")?;
    browser.wait_for("the key", |browser| {
        Ok(browser.data("#looked-up", "found")?.parse::<u64>()? > 0)
    })?;
    assert!(browser.exists("#looked-up .chain-table .taken")?);
    let before: u64 = browser.data("#looked-up", "found")?.parse()?;
    // The broker skips index files outside the time range.
    browser.fill("#look-time", "1999-01-01")?;
    browser.click("#look-go")?;
    browser.wait_data("#looked-up", "found", "0")?;
    browser.fill("#look-time", "2023-01-01..2024-01-01")?;
    browser.click("#look-go")?;
    browser.wait_data("#looked-up", "found", &before.to_string())?;
    browser.click("[data-image='reput']")?;
    browser.wait_for("fewer", |browser| {
        Ok(browser.data("#looked-up", "found")?.parse::<u64>()? < before)
    })?;

    browser.show("queues")?;
    browser.wait_for_element("[data-lane='TopicA/0']")?;
    browser.click("[data-lane='TopicA/0']")?;
    browser.fill("#pull-offset", "20")?;
    browser.click("#pull-go")?;
    browser.wait_data("#pulled", "status", "FOUND")?;
    browser.click("[data-image='reput']")?;
    browser.wait_data("#pulled", "status", "OFFSET_OVERFLOW_BADLY")?;
    browser.click("[data-image='before']")?;
    browser.wait_data("#pulled", "status", "FOUND")?;
    browser.click("#next-wrong")?;
    browser.wait_for_element("#entries tr.on[data-wrong='cut']")?;
    browser.click("#entry .to-message button")?;
    browser.wait_for_element("#message")?;
    Ok(())
}

/// Selecting a field selects its bytes, and the reverse. A checksum mismatch shows both values.
#[test]
fn the_byte_view_links_fields_to_bytes_and_can_jump_and_search() -> Result<()> {
    let browser = open("&view=bytes&place=commitlog/00000000000000000000@7074,616")?;
    browser.wait_for_element("#byte-fields [data-field='bodyCRC'].wrong")?;
    let sum = browser.text("[data-field='bodyCRC'] td:last-child")?;
    assert_text(&sum, "bytes.differs", &[]);
    browser.click("[data-field='magicCode'] button")?;
    browser.wait_for("its bytes", |browser| {
        Ok(browser.text("#hex .run.on")? == "da a3 20 a7")
    })?;
    browser.click("#hex .run[title='queueId']")?;
    browser.wait_for_element("[data-field='queueId'].on")?;

    browser.fill("#bytes-jump", "0")?;
    browser.wait_data("#byte-view", "offset", "0")?;
    browser.fill("#bytes-find", "0xdaa320a7")?;
    browser.click("#bytes-next")?;
    browser.wait_data("#byte-view", "offset", "4")?;
    browser.click("#bytes-next")?;
    browser.wait_data("#byte-view", "offset", "226")?;
    browser.fill("#bytes-find", "there is no such text in it")?;
    browser.click("#bytes-next")?;
    browser.wait_for_element(".byte-view [role='status']")?;
    Ok(())
}

/// A hazard is damage that the broker does not report. The result lists it, and its finding leads
/// to its step and to its message's bytes.
#[test]
fn a_hazard_leads_to_its_step_and_its_bytes() -> Result<()> {
    let browser = Browser::at_sample("queues-behind", "")?;
    let outcome = browser.outcome()?;
    let findings = outcome["findings"].as_array().ok_or("no findings")?;
    let hazard = findings
        .iter()
        .find(|finding| finding["id"] == "hazard-delivery-time")
        .ok_or("no hazard")?;
    assert_eq!(hazard["hazard"]["messages"], 1);
    browser.show("result")?;

    let finding_row = "[data-finding='hazard-delivery-time']";
    browser.open_finding("hazard-delivery-time")?;
    let step = browser.data(&format!("{finding_row} [data-step]"), "step")?;
    assert_eq!(step, hazard["dependsOn"]["step"].to_string());
    browser.click(&format!("{finding_row} [data-door='bytes']"))?;
    browser.wait_for_element("#byte-view #hex .row")?;
    let offset = browser.data("#byte-view", "offset")?;
    assert_eq!(offset, hazard["place"]["offset"].to_string());
    browser.wait_for_element("#byte-fields tr[data-field='queueOffset']")?;

    browser.js("history.back()", &json!([]))?;
    browser.open_finding("hazard-delivery-time")?;
    browser.click(&format!("{finding_row} [data-step]"))?;
    browser.wait_for("the step in which it happens", |browser| {
        Ok(browser.exists("#steps")?
            && browser
                .js("return location.hash", &json!([]))?
                .as_str()
                .unwrap_or("")
                .contains(&format!("step={step}")))
    })?;
    Ok(())
}
