//! Tests the view that compares how RocketMQ and Kafka handle the same failure.

use crate::texts::chinese;
use e2e::{Browser, Page, Result};
use serde_json::json;

fn remaining_messages(browser: &Browser) -> Result<serde_json::Value> {
    browser.js(
        "return [...document.querySelectorAll('#designs [data-left]')].map((head) => head.dataset.left)",
        &json!([]),
    )
}

#[test]
fn the_arrow_keys_step_through_both_brokers_and_an_answer_opens_its_step() -> Result<()> {
    let browser = Browser::start()?;
    browser.set_viewport(1280, 720)?;
    browser.goto(Page::shared()?.url())?;
    browser.open_course_contents()?;
    browser.click("#app #to-designs")?;
    browser.click("#scene-flipped")?;
    browser.wait_for_element("#designs[data-scene='flipped']")?;
    assert_eq!(remaining_messages(&browser)?, json!(["50", "48"]));
    let fits = "return document.querySelector('#designs table').getBoundingClientRect().bottom <= innerHeight";
    assert_eq!(browser.js(fits, &json!([]))?, true);

    browser.press("Home")?;
    browser.wait_data("#designs", "step", "1")?;
    assert_eq!(remaining_messages(&browser)?, json!(["120", "120"]));
    assert!(!browser.exists("[data-question='cut'] [data-step]")?);
    for step in ["2", "3", "4"] {
        browser.press("ArrowRight")?;
        browser.wait_data("#designs", "step", step)?;
    }
    assert_eq!(remaining_messages(&browser)?, json!(["50", "120"]));

    browser.click("[data-question='cut'] [data-broker='RocketMQ'] [data-step]")?;
    browser.wait_for_element("#verdict")?;
    assert_eq!(browser.outcome()?["ledger"]["kept"]["messages"], 12);

    browser.set_viewport(390, 844)?;
    browser.goto(&format!("{}#designs", Page::shared()?.url()))?;
    browser.wait_for_element("#designs[data-scene='torn']")?;
    browser.click("#language")?;
    browser.wait_for("Chinese", |browser| {
        Ok(browser.text("#designs h1")? == chinese("designs.head"))
    })?;
    let overflows = "return document.documentElement.scrollWidth > innerWidth";
    assert_eq!(browser.js(overflows, &json!([]))?, false);
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}
