//! Tests the timeline's crosshair, range selection and overview strip, and the messages after
//! damage.

use crate::case::{self, Case};
use crate::texts::assert_text;
use e2e::{Browser, Page, Result, TempDir};
use serde_json::json;
use std::path::Path;

fn open(sample: &str) -> Result<Browser> {
    let browser = Browser::at_sample(sample, "")?;
    browser.set_viewport(1280, 720)?;
    browser.advice()?;
    browser.wait_for("the tracks", |browser| browser.exists("#probe"))?;
    Ok(browser)
}

/// Sends a mouse event at a share of the tracks' width, at the middle height of the element `row`.
fn mouse(browser: &Browser, kind: &str, row: &str, share: f64, is_down: bool) -> Result<()> {
    let script = "const [row, share] = arguments, box = css => document.querySelector(css).getBoundingClientRect();
        return [box('#probe').left + share * box('#probe').width, box(row).top + box(row).height / 2]";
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

#[test]
fn the_tracks_are_at_the_top_and_answer_the_keyboard_and_the_overview() -> Result<()> {
    let browser = open("flipped-byte")?;
    assert_one_verdict_and_the_first_track_at_the_top(&browser)?;
    assert_the_keyboard_moves_the_crosshair_and_selects_a_range(&browser)?;
    assert_the_overview_shows_and_moves_the_zoomed_range(&browser)
}

fn assert_one_verdict_and_the_first_track_at_the_top(browser: &Browser) -> Result<()> {
    let script = "return document.querySelector('#map .log .file').getBoundingClientRect().top";
    let top = browser.js(script, &json!([]))?;
    assert!(top.as_f64() < Some(200.0), "{top}");
    assert_eq!(browser.count(".recovery [role=toolbar]")?, 1);
    let page = browser.text(".recovery")?;
    assert!(
        !crate::texts::has_text(&page, "verdict.starts", &[]),
        "{page}"
    );
    assert_text(&browser.text("#happened")?, "happened.crash", &[]);
    Ok(())
}

#[test]
fn the_crosshair_reads_out_the_message_that_the_table_has_at_that_offset() -> Result<()> {
    let browser = open("flipped-byte")?;
    let process_offset = number(&browser, "#process-offset", "value")?;
    let mut readouts = Vec::new();
    for (share, fate) in [(0.02, "readout.kept"), (0.5, "readout.truncated")] {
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
        assert_eq!(offset < process_offset, fate == "readout.kept");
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
    for sample in ["flipped-byte", "kafka-torn-tail"] {
        let browser = open(sample)?;
        drag(&browser, "#map .log", 0.03, 0.6)?;
        let [kept, truncated] = ["kept", "truncated"].map(|name| number(&browser, "#range", name));
        let (kept, truncated) = (kept?, truncated?);
        assert!(
            kept > 0 && (truncated > 0) == (sample == "flipped-byte"),
            "{kept} {truncated}"
        );
        let [from, to] = ["from", "to"].map(|end| browser.data("#range", end));
        let (from, to) = (from?, to?);
        assert!(browser.hash()?.contains(&format!("range={from},{to}")));

        browser.click("#range-zoom")?;
        browser.wait_data("#window", "from", &from)?;
        browser.click("#range-messages")?;
        assert_eq!(listed_messages(&browser)?, kept + truncated, "{sample}");
        browser.js("history.back()", &json!([]))?;
        browser.click("#range-clear")?;
        browser.wait_for("no range", |browser| Ok(!browser.exists("#range, .shade")?))?;
    }
    Ok(())
}

fn assert_the_overview_shows_and_moves_the_zoomed_range(browser: &Browser) -> Result<()> {
    assert!(!browser.exists("#overview-window")?);
    drag(browser, "#overview", 0.3, 0.3)?;
    let from = number(browser, "#window", "from")?;
    let length = number(browser, "#window", "to")? - from;
    drag(browser, "#overview", 0.3, 0.7)?;
    let middle = "const box = css => document.querySelector(css).getBoundingClientRect(), frame = box('#overview-window');
        return Math.round(100 * (frame.left + frame.width / 2 - box('#probe').left) / box('#probe').width)";
    browser.wait_for("the frame under the pointer", |browser| {
        Ok(browser.js(middle, &json!([]))? == 70)
    })?;
    let moved = number(browser, "#window", "from")?;
    assert!(moved > from);
    assert_eq!(number(browser, "#window", "to")? - moved, length);
    Ok(())
}

fn assert_the_keyboard_moves_the_crosshair_and_selects_a_range(browser: &Browser) -> Result<()> {
    let step = browser.data("#position", "step")?;
    browser.js("document.querySelector('#probe').focus()", &json!([]))?;
    browser.press("ArrowRight")?;
    let from = number(browser, "#readout", "offset")?;
    browser.press("Shift+End")?;
    assert_eq!(number(browser, "#range", "from")?, from);
    let ledger = &browser.outcome()?["ledger"];
    let truncated =
        ["cutReadable", "cutUnreadable"].map(|part| ledger[part]["messages"].as_i64().unwrap_or(0));
    assert_eq!(
        number(browser, "#range", "truncated")?,
        truncated.iter().sum::<i64>()
    );
    assert_eq!(number(browser, "#range", "damaged")?, 1);
    assert_eq!(browser.data("#position", "step")?, step);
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
fn a_default_kafka_directory_has_labelled_phases_and_a_scan_that_grows() -> Result<()> {
    let browser = Browser::at_sample("default-kafka", "&view=recovery")?;
    browser.set_viewport(1280, 720)?;
    browser.wait_for("a label on every phase", |browser| {
        let phases = browser.count("#strip .section")?;
        Ok(phases > 3 && browser.count("#strip .section text")? == phases)
    })?;
    assert!(browser.count("#steps .step")? < 30);

    // The step before the damage scans the intact part of the partition.
    let scan = number(&browser, "#position", "step")? - 1;
    let script = "const step = arguments[0], counter = () => document.querySelector('[data-counter=verified]').dataset.value;
        window.verified = new Set();
        new MutationObserver(() => document.querySelector('#position').dataset.step == step && verified.add(counter()))
            .observe(document.querySelector('.recovery'), { subtree: true, attributes: true })";
    for step in [scan, scan - 1] {
        browser.press("k")?;
        browser.wait_data("#position", "step", &step.to_string())?;
    }
    browser.js(script, &json!([scan]))?;
    browser.fill("#speed", "3")?;
    browser.click("#play")?;
    browser.wait_for("the end of the scan", |browser| {
        Ok(number(browser, "#position", "step")? > scan)
    })?;
    let states = browser.js("return verified.size", &json!([]))?;
    assert!(states.as_u64() > Some(5), "{states}");
    Ok(())
}
