//! Tests what is visible without scrolling.

use crate::stores;
use crate::texts::{assert_text, has_text};
use e2e::{Browser, Page, Result};
use serde_json::json;

/// Returns true if the element is entirely inside the viewport.
pub fn is_in_viewport(browser: &Browser, css: &str) -> Result<bool> {
    let seen = browser.js(
        "const box = document.querySelector(arguments[0])?.getBoundingClientRect();
         return !!box && box.width > 0 && box.top >= 0 && box.left >= 0 && box.bottom <= innerHeight && box.right <= innerWidth",
        &json!([css]),
    )?;
    Ok(seen == true)
}

/// Stores of the default size that complete brokers wrote.
const DEFAULT_STORES: [&str; 10] = [
    "rocketmq-4.4.0-clean-shutdown",
    "rocketmq-4.9.7-killed",
    "rocketmq-5.3.3-killed",
    "rocketmq-5.3.3-shared-ids",
    "rocketmq-5.3.3-page-zeroed",
    "kafka-healthy",
    "kafka-killed",
    "kafka-replica-1-intact",
    "kafka-replica-3-page-zeroed",
    "kafka-torn-tails",
];

/// Asserts that the screen says, without scrolling, what to do, what happened, where the log ends
/// and what is rebuilt.
pub fn assert_answers_at_a_glance(browser: &Browser, store: &str) -> Result<()> {
    browser.advice()?;
    let outcome = browser.outcome()?;
    let log_end = "#map .process-offset text";
    let offset = match outcome["partitions"].as_array() {
        Some(partitions) => {
            let name = browser.data("#map .queue.chosen", "row")?;
            let chosen = partitions
                .iter()
                .find(|partition| partition["name"] == name);
            &chosen.ok_or(name)?["logEnd"]["after"]
        }
        None => &outcome["marks"]["processOffset"]["after"],
    };
    for part in ["#verdict", "#advice", "#happened", log_end] {
        assert!(
            is_in_viewport(browser, part)?,
            "{store}: {part} is not on the first screen"
        );
    }
    let shown = browser.js(
        "return document.querySelector(arguments[0]).textContent",
        &json!([log_end]),
    )?;
    let last_word = shown.as_str().and_then(|text| text.split(' ').next_back());
    assert_eq!(last_word, Some(offset.to_string().as_str()), "{store}");
    let needs_fix = browser.data("#advice", "action")? != "start";
    assert!(!needs_fix || browser.exists("#fix")?, "{store}");

    let happened = browser.text("#happened")?;
    let says = |key| has_text(&happened, key, &[]);
    assert!(
        says("happened.crash") != says("happened.clean"),
        "{store}: {happened}"
    );
    let counts = &outcome["counts"];
    for (key, count) in [
        ("happened.queue-rebuilt", &counts["queueEntriesRebuilt"]),
        ("happened.index-rebuilt", &counts["indexEntriesRebuilt"]),
        ("happened.queue-truncated", &counts["queueEntriesCut"]),
    ] {
        if count.as_u64().ok_or(key)? > 0 {
            assert_text(&happened, key, &[("n", &count.to_string())]);
        }
    }
    assert!(happened.contains(" entr"), "{store}: {happened}");
    Ok(())
}

#[test]
fn the_first_screen_of_ten_default_stores_answers_without_scrolling() -> Result<()> {
    let browser = Browser::start()?;
    browser.set_viewport(1280, 720)?;
    browser.goto(Page::shared()?.url())?;
    browser.wait_for_element("#drop")?;
    for name in DEFAULT_STORES {
        stores::drop_archive(&browser, name)?;
        assert_answers_at_a_glance(&browser, name)?;
    }
    Ok(())
}

/// Selects the samples that open at their story.
const SAMPLES: &str = "#app .sample:not([data-id^='default-'])";

#[test]
fn every_sample_shows_its_verdict_timeline_and_step_without_scrolling() -> Result<()> {
    let browser = Browser::start()?;
    browser.goto(Page::shared()?.url())?;
    browser.open_course_contents()?;
    let samples = browser.count(SAMPLES)?;
    for number in 0..samples {
        browser.js(
            "document.querySelectorAll(arguments[0])[arguments[1]].click()",
            &json!([SAMPLES, number]),
        )?;
        for (width, height) in [(1280, 720), (1440, 900)] {
            browser.set_viewport(width, height)?;
            for part in ["#advice", "#map .log", "#steps [aria-current='step']"] {
                let what = format!("{part} of sample {number}, {width} wide");
                browser.wait_for(&what, |browser| is_in_viewport(browser, part))?;
            }
        }
        browser.click(".logo")?;
        browser.open_course_contents()?;
    }
    Ok(())
}

#[test]
fn on_a_phone_the_page_opens_at_the_verdict_and_a_message_has_its_topic() -> Result<()> {
    let browser = Browser::start()?;
    browser.set_viewport(390, 844)?;
    browser.goto(&format!("{}#sample=flipped-byte", Page::shared()?.url()))?;
    browser.wait_for_element("#story")?;
    assert!(is_in_viewport(&browser, "#verdict")?);

    browser.show("messages")?;
    let topic = "#messages tr[data-offset] .c-topic";
    browser.wait_for("the topic", |browser| is_in_viewport(browser, topic))?;
    // The table renders only the visible rows.
    assert!(browser.count("#messages tbody tr")? < 80);
    Ok(())
}
