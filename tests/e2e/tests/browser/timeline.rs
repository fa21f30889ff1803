//! Tests the Timeline: its first screen, zooming, hovering, selecting, and the keyboard.

use crate::case::{self, Case};
use crate::first_screen::is_in_viewport;
use crate::texts::assert_text;
use e2e::{Browser, Page, Result, TempDir};
use serde_json::json;
use std::path::Path;

fn open(sample: &str) -> Result<Browser> {
    let browser = Browser::at_sample(sample, "&view=timeline")?;
    browser.set_viewport(1280, 720)?;
    browser.advice()?;
    browser.wait_for("the tracks", |browser| browser.exists("#map .close-up"))?;
    Ok(browser)
}

/// Sends a mouse event at a share of the tracks' width, at the middle height of the element `row`.
fn mouse(browser: &Browser, kind: &str, row: &str, share: f64, is_down: bool) -> Result<()> {
    let script = "const [row, share] = arguments, box = css => document.querySelector(css).getBoundingClientRect();
        return [box('#map .probe').left + share * box('#map .probe').width, box(row).top + box(row).height / 2]";
    let at = browser.js(script, &json!([row, share]))?;
    let button = if is_down || kind == "mouseReleased" {
        "left"
    } else {
        "none"
    };
    let event = json!({ "type": kind, "x": at[0], "y": at[1], "button": button, "buttons": u8::from(is_down), "clickCount": 1 });
    browser.cdp("Input.dispatchMouseEvent", &event)?;
    Ok(())
}

fn drag(browser: &Browser, row: &str, from: f64, to: f64) -> Result<()> {
    mouse(browser, "mousePressed", row, from, true)?;
    mouse(browser, "mouseMoved", row, to, true)?;
    mouse(browser, "mouseReleased", row, to, false)
}

fn number(browser: &Browser, css: &str, name: &str) -> Result<i64> {
    browser.wait_for(name, |browser| Ok(!browser.data(css, name)?.is_empty()))?;
    Ok(browser.data(css, name)?.parse()?)
}

/// Returns the number of messages in the table, once the search has ended.
fn listed_messages(browser: &Browser) -> Result<i64> {
    browser.wait_data("#messages-count", "done", "true")?;
    number(browser, "#messages-count", "rows")
}

fn window(browser: &Browser) -> Result<(i64, i64)> {
    Ok((
        number(browser, "#timeline", "from")?,
        number(browser, "#timeline", "to")?,
    ))
}

/// Presses a key, and returns the visible offsets once they have changed.
fn window_after(browser: &Browser, key: &str) -> Result<(i64, i64)> {
    let before = browser.hash()?;
    browser.press(key)?;
    browser.wait_for(key, |browser| Ok(browser.hash()? != before))?;
    window(browser)
}

/// Adds up the attribute `data-NAME` of all elements that match `css`.
fn sum(browser: &Browser, css: &str, name: &str) -> Result<i64> {
    let script = "return [...document.querySelectorAll(arguments[0])]
        .reduce((sum, element) => sum + Number(element.dataset[arguments[1]]), 0)";
    Ok(serde_json::from_value(
        browser.js(script, &json!([css, name]))?,
    )?)
}

/// Adds up a column of the selection's table.
fn column_total(browser: &Browser, column: usize) -> Result<i64> {
    browser.wait_for("the table", |browser| browser.exists("#range-table"))?;
    let script = "return [...document.querySelectorAll('#range-table tbody tr')]
        .reduce((sum, row) => sum + Number(row.cells[arguments[0]].innerText.replace(/\\D/g, '')), 0)";
    Ok(serde_json::from_value(
        browser.js(script, &json!([column]))?,
    )?)
}

/// Points at the last message that the element `messages` draws, and returns the tooltip.
fn hover_last(browser: &Browser, messages: &str) -> Result<String> {
    let script =
        "const { right, top } = document.querySelector(arguments[0]).getBoundingClientRect();
        return { type: 'mouseMoved', x: right - 2, y: top + 5 }";
    browser.cdp(
        "Input.dispatchMouseEvent",
        &browser.js(script, &json!([messages]))?,
    )?;
    browser.wait_data("#readout", "known", "true")?;
    browser.text("#readout")
}

#[test]
fn a_default_store_opens_on_its_losses_and_the_decisive_step() -> Result<()> {
    for sample in ["default-rocketmq", "default-kafka"] {
        let browser = open(sample)?;
        assert_eq!(browser.data("#timeline", "final")?, "true");
        let lost = sum(&browser, "#map [data-lost]", "lost")?.to_string();
        let headline = browser.advice()?.replace(' ', "");
        assert!(headline.contains(&format!("discard{lost}")), "{headline}");
        assert!((6..=9).contains(&browser.count("#steps .chapter")?));
        for part in ["#map", "#why", "#step-bytes", ".chapter:last-child"] {
            assert!(is_in_viewport(&browser, part)?, "{sample}: {part}");
        }
        browser.click("#previous-step")?;
        browser.wait_data("#timeline", "final", "false")?;
        assert!(!browser.exists("#map [data-lost]")?);
    }
    Ok(())
}

#[test]
fn zooming_shows_each_message_in_the_log_its_topic_and_the_index() -> Result<()> {
    let browser = open("default-rocketmq")?;
    assert!(!browser.exists("#map .messages")?);
    browser.click("#to-damage")?;
    browser.wait_for("messages", |browser| browser.exists("#map .messages"))?;
    let truncated = |rows| format!("#map {rows} .messages[data-paint=lost]");
    let in_log = sum(&browser, &truncated(".log"), "messages")?;
    assert!(in_log > 10, "{in_log}");
    assert_eq!(sum(&browser, &truncated(".queue"), "messages")?, in_log);

    // Each row describes its own message.
    let orders = hover_last(&browser, &truncated("[data-row=Orders]"))?;
    assert!(orders.starts_with("Orders/"), "{orders}");
    assert_text(&orders, "readout.fate.lost", &[]);
    let kept = hover_last(
        &browser,
        "#map [data-row=Orders] .messages[data-paint=entries]",
    )?;
    assert_text(&kept, "readout.fate.entries", &[]);
    let indexed = hover_last(&browser, "#map .index .messages[data-paint=rebuilt]")?;
    assert_text(&indexed, "readout.fate.rebuilt", &[]);
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

#[test]
fn the_tracks_answer_the_keyboard_and_the_overview() -> Result<()> {
    let browser = open("flipped-byte")?;
    assert_the_keyboard_moves_the_crosshair_and_selects_a_range(&browser)?;
    assert_the_overview_shows_and_moves_the_zoomed_range(&browser)?;
    let length = |(from, to): (i64, i64)| to - from;
    let start = window(&browser)?;
    let zoomed = window_after(&browser, "w")?;
    assert!(length(zoomed).abs_diff(length(start) / 2) <= 1);
    let left = window_after(&browser, "a")?;
    assert!(left.0 < zoomed.0 && length(left) == length(zoomed));
    assert_eq!(window_after(&browser, "d")?, zoomed);
    assert!(length(window_after(&browser, "s")?).abs_diff(length(start)) <= 2);
    assert!(!browser.exists("#settings")?);

    browser.press("0")?;
    browser.click("#map .close-up .record")?;
    browser.wait_for("a message", |browser| browser.exists("#chosen"))?;
    browser.press("Escape")?;
    browser.wait_for("no message", |browser| Ok(!browser.exists("#chosen")?))
}

#[test]
fn the_crosshair_reads_out_the_message_that_the_table_has_at_that_offset() -> Result<()> {
    let browser = open("flipped-byte")?;
    let process_offset = number(&browser, "#map .process-offset", "value")?;
    let mut readouts = Vec::new();
    for (share, fate) in [(0.02, "readout.fate.verified"), (0.45, "readout.fate.lost")] {
        let before = browser.data("#readout", "offset")?;
        mouse(&browser, "mouseMoved", "#map .log", share, false)?;
        browser.wait_for("the readout", |browser| {
            Ok(browser.data("#readout", "offset")? != before
                && browser.data("#readout", "known")? == "true")
        })?;
        let (offset, text) = (
            number(&browser, "#readout", "offset")?,
            browser.text("#readout")?,
        );
        assert_eq!(offset < process_offset, fate == "readout.fate.verified");
        assert_text(&text, fate, &[]);
        readouts.push((offset, text));
    }
    browser.show("messages")?;
    for (offset, text) in readouts {
        browser.fill(".view input[type=search]", &format!("at:{offset}"))?;
        browser.wait_for("the same topic and time in the table", |browser| {
            let cell = |class: &str| browser.text(&format!("#messages tr[data-offset] .{class}"));
            Ok(listed_messages(browser)? == 1
                && text.contains(&cell("c-topic")?)
                && text.contains(&cell("c-time")?))
        })?;
    }
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

#[test]
fn a_drag_selects_a_range_whose_counts_are_those_of_its_messages() -> Result<()> {
    // The list also has a rolled-back record, which is no message for consumers or the export.
    for (sample, rolled_back) in [("flipped-byte", 1), ("kafka-torn-tail", 0)] {
        let browser = open(sample)?;
        drag(&browser, "#map .log", 0.03, 0.6)?;
        let (messages, lost) = (column_total(&browser, 1)?, column_total(&browser, 3)?);
        assert!(
            messages > lost && (lost > 0) == (sample == "flipped-byte"),
            "{messages} {lost}"
        );
        let [from, to] = ["from", "to"].map(|end| browser.data("#range", end));
        let (from, to) = (from?, to?);
        browser.wait_for_hash(&format!("range={from},{to}"))?;

        browser.click("#range-zoom")?;
        let (shown, from, to) = (window(&browser)?, from.parse::<i64>()?, to.parse::<i64>()?);
        assert!(shown.0 <= from && to <= shown.1 && shown.1 - shown.0 < 2 * (to - from));
        browser.click("#range-messages")?;
        assert_eq!(listed_messages(&browser)?, messages + rolled_back);
        browser.js("history.back()", &json!([]))?;
        browser.wait_for("the range", |browser| browser.exists("#range"))?;
        browser.press("Escape")?;
        browser.wait_for("no range", |browser| Ok(!browser.exists("#range, .shade")?))?;
    }
    Ok(())
}

#[test]
fn the_export_of_a_selection_has_its_intact_records() -> Result<()> {
    let (browser, downloads) = (open("default-kafka")?, TempDir::new("selection", |_| {})?);
    let folder = json!({ "behavior": "allow", "downloadPath": downloads.0 });
    browser.cdp("Browser.setDownloadBehavior", &folder)?;
    window_after(&browser, "g")?;
    drag(&browser, "#map .log", 0.2, 0.99)?;
    let intact = column_total(&browser, 2)?;
    assert!(0 < intact && intact < column_total(&browser, 1)?);
    browser.click("#range-export")?;
    let file = downloads.0.join("storescope-messages.jsonl");
    browser.wait_for("the exported records", |_| Ok(file.exists()))?;
    let lines = std::fs::read_to_string(file)?;
    assert_eq!(lines.lines().count() as i64, intact);
    let first: serde_json::Value = serde_json::from_str(lines.lines().next().unwrap_or(""))?;
    assert_eq!(first["offset"], number(&browser, "#range", "from")?);
    Ok(())
}

fn assert_the_overview_shows_and_moves_the_zoomed_range(browser: &Browser) -> Result<()> {
    drag(browser, "#map .overview", 0.3, 0.3)?;
    let from = number(browser, "#timeline", "from")?;
    let length = number(browser, "#timeline", "to")? - from;
    drag(browser, "#map .overview", 0.3, 0.7)?;
    let middle = "const box = css => document.querySelector(css).getBoundingClientRect(), frame = box('#map .window-frame');
        return Math.round(100 * (frame.left + frame.width / 2 - box('#map .probe').left) / box('#map .probe').width)";
    browser.wait_for("the frame under the pointer", |browser| {
        Ok(browser.js(middle, &json!([]))? == 70)
    })?;
    let moved = number(browser, "#timeline", "from")?;
    assert!(moved > from);
    assert_eq!(number(browser, "#timeline", "to")? - moved, length);
    Ok(())
}

fn assert_the_keyboard_moves_the_crosshair_and_selects_a_range(browser: &Browser) -> Result<()> {
    let step = browser.data("#timeline", "step")?;
    browser.js("document.querySelector('#map .probe').focus()", &json!([]))?;
    browser.press("ArrowRight")?;
    let from = number(browser, "#readout", "offset")?;
    browser.press("Shift+End")?;
    assert_eq!(number(browser, "#range", "from")?, from);
    assert_eq!(
        column_total(browser, 3)?,
        sum(browser, "#map [data-lost]", "lost")?
    );
    assert_eq!(column_total(browser, 1)? - column_total(browser, 2)?, 1);
    assert_eq!(browser.data("#timeline", "step")?, step);
    browser.press("Escape")?;
    browser.wait_for("no range", |browser| Ok(!browser.exists("#range")?))
}

#[test]
fn a_search_finds_a_message_after_a_damaged_range() -> Result<()> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let mut store = Case::open(&case::cases_folder(&root).join("4.9.3/crash-intact")).store();
    let log = store.files.get_mut("commitlog/00000000000000000000");
    log.ok_or("no log")?[4096..8192].fill(0);
    let folder = TempDir::new("zeroed", |folder| store.write_to(folder))?;
    let browser = Browser::start()?;
    browser.goto(Page::shared()?.url())?;
    browser.wait_for("the page to start", |browser| browser.exists("#drop"))?;
    browser.drop_store(&folder.0)?;
    browser.show("messages")?;
    browser.fill(".view input[type=search]", "is:wrong")?;
    let gap = "#messages tr.end.wrong";
    let at = number(&browser, gap, "offset")?;
    browser.fill(".view input[type=search]", &format!("at:{at}.."))?;
    let next = format!("{gap} + tr:not(.end)");
    let offset = number(&browser, &next, "offset")?;
    let keys = browser.text(&format!("{next} .c-keys"))?;
    let unique_key = keys.split(' ').next_back().unwrap_or_default();
    browser.fill(".view input[type=search]", unique_key)?;
    browser.wait_for("the search", |browser| Ok(!browser.exists(gap)?))?;
    browser.wait_data("#messages tr[data-offset]", "offset", &offset.to_string())
}

#[test]
fn the_scan_of_a_partition_grows_during_playback() -> Result<()> {
    let browser = open("default-kafka")?;
    // The chapter before the damage scans the intact part of the partition.
    let scan = number(&browser, "#timeline", "step")? - 1;
    browser.type_in("kk")?;
    let script = "window.verified = new Set();
        const bar = () => document.querySelector('#map .log [data-paint=verified]');
        new MutationObserver(() => verified.add(bar()?.getAttribute('width')))
            .observe(document.querySelector('#map'), { subtree: true, attributes: true })";
    browser.js(script, &json!([]))?;
    browser.fill("#speed", "2")?;
    browser.click("#play")?;
    browser.wait_for("the end of the scan", |browser| {
        Ok(number(browser, "#timeline", "step")? > scan)
    })?;
    let states = browser.js("return verified.size", &json!([]))?;
    assert!(states.as_u64() > Some(5), "{states}");
    Ok(())
}
