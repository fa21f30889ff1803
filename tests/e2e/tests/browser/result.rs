//! The Recovery screen on stores of the default size, in a window of 1280 by 720 pixels.

use crate::first_screen::{assert_answers_at_a_glance, is_in_viewport};
use crate::stores;
use crate::texts::{assert_text, has_text};
use e2e::{Browser, Page, Result, command_line};
use serde_json::{Value, json};
use std::path::Path;
use std::process::Command;

const MAX_WORDS: u64 = 365;
const MAX_CONTROLS: u64 = 45;

/// Measures what is on the screen. Numbers count as words, and so do the labels of the diagram.
const MEASURE: &str = r"
    const isShown = element => element.checkVisibility() && !element.closest('.visually-hidden, title, option');
    const walker = document.createTreeWalker(document.querySelector('#app'), NodeFilter.SHOW_TEXT);
    let text = document.querySelector('#release-switch').selectedOptions[0].text;
    while (walker.nextNode()) if (isShown(walker.currentNode.parentElement)) text += ' ' + walker.currentNode.data;
    const controls = document.querySelectorAll('#app :is(button, a[href], input, select, summary, [tabindex])');
    return {
        words: text.split(/[ \n\u00a0]+/).filter(word => /[\p{L}\p{N}]/u.test(word)).length,
        controls: [...controls].filter(isShown).length,
        names: [...document.querySelectorAll('#map .queue')].map(row => [row.dataset.row, row.querySelector('text').firstChild.data]),
    };";

fn open() -> Result<Browser> {
    let browser = Browser::start()?;
    browser.set_viewport(1280, 720)?;
    browser.goto(Page::shared()?.url())?;
    browser.wait_for_element("#drop")?;
    Ok(browser)
}

/// Asserts that the screen answers at a glance, and returns the names of the diagram's rows.
fn assert_clear(browser: &Browser, file: &str) -> Result<Vec<String>> {
    browser.advice()?;
    browser.wait_for_element("#map [data-lost]")?;
    for part in [
        "#verdict",
        "#cause",
        "#fix > li",
        "#map .log",
        "#map [data-problem='1']",
        "#assumptions",
    ] {
        assert!(
            is_in_viewport(browser, part)?,
            "{part} is not on the first screen"
        );
    }
    assert_answers_at_a_glance(browser, file)?;
    let changes = browser.text("#fix li:has(#get-script) h3 + p")?;
    assert!(changes.starts_with("This "), "{changes}");
    let cause = browser.text("#cause")?;
    assert!(cause.contains(file), "{cause}");
    assert!(browser.exists("#advice.verdict-lost")?);

    let screen = browser.js(MEASURE, &json!([]))?;
    assert!(screen["words"].as_u64() <= Some(MAX_WORDS), "{screen}");
    assert!(
        screen["controls"].as_u64() <= Some(MAX_CONTROLS),
        "{screen}"
    );
    let names: Vec<(String, String)> = serde_json::from_value(screen["names"].clone())?;
    for (name, shown) in &names {
        assert!(
            shown.starts_with(name.get(..12).unwrap_or(name)),
            "{name} is shown as {shown}"
        );
    }
    Ok(names.into_iter().map(|(name, _)| name).collect())
}

fn assert_same_action_as_the_command_line(browser: &Browser, store: &Path) -> Result<()> {
    let output = Command::new(command_line()?)
        .arg("recover")
        .args(fixtures::disk::USAGE_OPTION)
        .arg(store)
        .args(["--json", "--at", stores::STARTUP_TIME])
        .output()?;
    let result: Value = serde_json::from_slice(&output.stdout)?;
    assert_eq!(
        browser.data("#advice", "action")?,
        result["advice"]["action"]
    );
    Ok(())
}

/// The lost messages and Consumers open on the user's topics, and each number of the summary is
/// that of the rows that it selects.
fn assert_internal_topics_are_folded(browser: &Browser) -> Result<()> {
    let digits = |css: &str| -> Result<String> {
        Ok(browser
            .text(css)?
            .chars()
            .filter(char::is_ascii_digit)
            .collect())
    };
    browser.show("result")?;
    let lost = digits("#cause .as-is")?;
    browser.show("losses")?;
    browser.wait_data("#losses", "rows", &lost)?;
    for (menu, only) in [
        ("#lost-topics", "topic:Orders"),
        ("#lost-kinds", "is:internal"),
    ] {
        let choice = format!("{menu} [value='{only}']");
        browser.wait_for_element(&choice)?;
        let count = digits(&choice)?;
        browser.fill(menu, only)?;
        browser.wait_data("#losses", "rows", &count)?;
        browser.fill("#messages-filter", "is:lost")?;
    }
    browser.show("positions")?;
    browser.wait_for_element("#positions-groups [data-row^='group:']")?;
    let rows = browser.text("#positions-groups")?;
    assert!(!rows.contains("%RETRY%"), "{rows}");
    Ok(())
}

#[test]
fn a_young_rocketmq_store_shows_its_data_and_leads_to_the_command() -> Result<()> {
    let store = stores::incident("rocketmq-5.3.3-page-zeroed")?;
    let browser = stores::open_at_startup_time(&store.0)?;
    let rows = assert_clear(&browser, "commitlog/00000000000000000000")?;
    assert_eq!(rows.first().map(String::as_str), Some("Orders"));
    let internal = rows.last().ok_or("the diagram has no rows")?;
    assert_text(internal, "diagram.internal", &[]);
    assert_eq!(browser.data("#map .process-offset", "value")?, "11734463");
    assert_same_action_as_the_command_line(&browser, &store.0)?;

    browser.click(&format!("#map [data-row='{internal}'] .fold"))?;
    browser.wait_for_element("[data-row='SCHEDULE_TOPIC_XXXX']")?;

    browser.show("recovery")?;
    let verified = "return document.querySelector('#map .log [data-paint=verified]').getBoundingClientRect().width > 200";
    browser.wait_for("the data to fill the timeline", |browser| {
        Ok(browser.js(verified, &json!([]))? == true)
    })?;

    assert_internal_topics_are_folded(&browser)?;

    browser.show("result")?;
    browser.click("#get-script")?;
    browser.wait_for("the command", |browser| {
        let usage = browser.text("#script-usage")?;
        Ok(has_text(&usage, "plans.script.use", &[]) && usage.contains("sh "))
    })?;
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

#[test]
fn an_old_rocketmq_store_leaves_out_the_files_that_recovery_skips() -> Result<()> {
    let store = stores::five_hundred_log_files()?;
    let browser = open()?;
    browser.drop_store(&store.0)?;
    assert_clear(&browser, &format!("commitlog/{:020}", 499u64 << 30))?;
    let first_offset = "return Number(document.querySelector('#map .tick').textContent)";
    assert!(browser.js(first_offset, &json!([]))?.as_u64() > Some(490 << 30));

    // The list of messages skips them too, and reaches the damage at once.
    browser.show("messages")?;
    browser.wait_for_element("#messages tr.on")?;
    browser.wait_for_hash("filter.messages=at")?;
    Ok(())
}

#[test]
fn a_kafka_directory_shows_the_damaged_partition_first() -> Result<()> {
    let store = stores::incident("kafka-page-zeroed")?;
    let browser = stores::open_at_startup_time(&store.0)?;
    let rows = assert_clear(&browser, "orders-1/00000000000000000000.log")?;
    assert_eq!(rows.first().map(String::as_str), Some("orders-1"));
    for mark in [
        ".recovery-point",
        ".high-watermark",
        "[data-row='orders-1'] .loss",
    ] {
        assert!(browser.exists(&format!("#map {mark}"))?, "{mark}");
    }
    assert_same_action_as_the_command_line(&browser, &store.0)
}

#[test]
fn a_killed_broker_that_loses_nothing_does_not_look_like_a_loss() -> Result<()> {
    let store = stores::incident("kafka-killed")?;
    let browser = stores::open_at_startup_time(&store.0)?;
    assert!(!browser.exists("#advice.verdict-lost, #map .loss, #to-plans, #get-script")?);
    assert_same_action_as_the_command_line(&browser, &store.0)
}

#[test]
fn the_start_page_has_a_default_store_of_each_broker() -> Result<()> {
    let browser = open()?;
    for (sample, file) in [
        ("default-kafka", "orders-1/"),
        ("default-rocketmq", "commitlog/"),
    ] {
        browser.click(&format!("#app .sample[data-id='{sample}']"))?;
        browser.move_pointer_away()?;
        assert_clear(&browser, file)?;
        assert!(is_in_viewport(&browser, "#keep-stopped")?);
        browser.click(".logo")?;
    }
    Ok(())
}

#[test]
fn selecting_a_problem_moves_the_picture_to_it() -> Result<()> {
    let store = stores::recorded("advice/all_clear", "rocketmq-several-damages")?;
    let browser = stores::open_at_startup_time(&store.0)?;
    let problems = browser.count("#cause [data-problem]")?;
    assert!(problems >= 3);
    for number in 1..=problems {
        browser.wait_for_element(&format!("#map [data-problem='{number}']"))?;
    }
    let first_offset = "return document.querySelector('#map .probe').ariaValueMin";
    let before = browser.js(first_offset, &json!([]))?;
    browser.js(
        "document.querySelector('#cause [data-problem=\"2\"] button').focus()",
        &json!([]),
    )?;
    browser.press("Enter")?;
    browser.wait_for_hash("filter.result=2")?;
    browser.wait_for("the picture to move", |it| {
        Ok(it.js(first_offset, &json!([]))? != before)
    })?;
    browser.click("#map [data-problem='1']")?;
    browser.wait_for_element("#cause .on[data-problem='1']")?;

    browser.show("recovery")?;
    browser.click("#map [data-problem='2']")?;
    browser.wait_for_hash("filter.result=2")?;
    browser.wait_for_element("#what-to-do:not([hidden])")?;
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

#[test]
fn the_preview_shows_the_report_with_the_timeline_view_that_the_author_adds() -> Result<()> {
    let browser = Browser::at_sample("flipped-byte", "&view=result")?;
    browser.advice()?;
    let preview = |css: &str| {
        let script = "return document.querySelector('#report-preview')?.shadowRoot?.querySelector(arguments[0])?.textContent ?? ''";
        Ok::<_, Box<dyn std::error::Error>>(browser.js(script, &json!([css]))?.to_string())
    };
    browser.click("#export")?;
    browser.click("#report-edit")?;
    browser.wait_for("the first page", |_| {
        Ok(preview("main")?.contains("broker crashed"))
    })?;
    assert_eq!(preview(".problem-pin")?, "\"1\"");
    browser.click("#add-figure")?;
    browser.fill(".figure input", "<b>At the damage</b>")?;
    browser.wait_until_idle()?;
    // The preview follows when the field is left.
    browser.js("document.querySelector('.figure input').dispatchEvent(new Event('change', { bubbles: true }))", &json!([]))?;
    browser.wait_for("the caption", |_| {
        Ok(preview("figcaption")?.contains("<b>At the damage</b>"))
    })?;
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

#[test]
fn the_list_for_producers_omits_what_the_repair_saves() -> Result<()> {
    let store = stores::recorded("advice/operations", "rocketmq-page-and-empty-files")?;
    let browser = open()?;
    browser.drop_store(&store.0)?;
    browser.advice()?;
    let folder = crate::incident::save_folder(&browser)?;
    let list = std::fs::read_to_string(folder.0.join("lost.csv"))?;
    let export = std::fs::read_to_string(folder.0.join("resend.jsonl"))?;
    assert_eq!(list.lines().skip(1).count() + export.lines().count(), 4);

    browser.show("losses")?;
    browser.wait_for_element("#lost-after-steps")?;
    crate::interaction::tab_to(&browser, "#lost-after-steps")?;
    browser.press("Enter")?;
    browser.wait_data("#losses", "rows", "4")?;
    browser.wait_for_hash("after:steps")?;
    browser.click("#lost-as-it-is")?;
    browser.wait_for_element("#lost-as-it-is[aria-pressed=true]")?;
    browser.wait_for(
        "the other list",
        |it| Ok(it.data("#losses", "rows")? != "4"),
    )?;
    Ok(())
}
