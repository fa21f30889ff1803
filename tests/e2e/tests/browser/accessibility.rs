//! An audit by axe-core: nothing serious in any view, in both themes, on a desk and on a phone.

use e2e::{Browser, Page, Result};
use serde_json::json;

const AXE: &str = include_str!("../../axe/axe.min.js");

const SCREENS: [(u32, u32); 2] = [(1280, 720), (390, 844)];
const VIEWS: [&str; 13] = [
    "result",
    "losses",
    "plans",
    "check",
    "recovery",
    "files",
    "messages",
    "queues",
    "index",
    "bytes",
    "positions",
    "lab",
    "releases",
];
const THEMES: [&str; 2] = ["light", "dark"];

/// What is serious on the page as it is now, one line for each element.
fn audit(browser: &Browser) -> Result<Vec<String>> {
    let found = browser.js(
        "return axe.run(document).then(({ violations }) => violations
            .filter(({ id, impact }) => ['serious', 'critical'].includes(impact) || id == 'page-has-heading-one')
            .flatMap(({ id, nodes }) => nodes.map(({ target, failureSummary }) => `${id}: ${target} ${failureSummary}`)))",
        &json!([]),
    )?;
    Ok(serde_json::from_value(found)?)
}

/// Two looks, a moment apart, see the same: what a view asked for has come.
fn wait_until_settled(browser: &Browser) -> Result<()> {
    let mut before = None;
    browser.wait_for("the view to settle", |browser| {
        std::thread::sleep(std::time::Duration::from_millis(100));
        let now = Some(browser.text("#app")?);
        Ok(std::mem::replace(&mut before, now.clone()) == now)
    })
}

/// The theme, and no transitions: an audit in the middle of one would see colours that never stand still.
fn look(browser: &Browser, theme: &str) -> Result<()> {
    let features = json!([
        { "name": "prefers-color-scheme", "value": theme },
        { "name": "prefers-reduced-motion", "value": "reduce" },
    ]);
    browser.cdp(
        "Emulation.setEmulatedMedia",
        &json!({ "features": features }),
    )?;
    Ok(())
}

/// Audits a place on every screen and in every theme.
fn audit_all(browser: &Browser, place: &str, found: &mut Vec<String>) -> Result<()> {
    for (width, height) in SCREENS {
        browser.set_viewport(width, height)?;
        for theme in THEMES {
            look(browser, theme)?;
            wait_until_settled(browser)?;
            let here = audit(browser)?.into_iter();
            found.extend(here.map(|line| format!("{place}, {width} px, {theme}: {line}")));
        }
    }
    Ok(())
}

fn assert_accessible(sample: &str, more_views: &[&str]) -> Result<()> {
    let browser = Browser::at_sample(sample, "")?;
    browser.js(AXE, &json!([]))?;
    let mut found = Vec::new();
    for view in VIEWS.iter().chain(more_views) {
        browser.set_viewport(1280, 720)?;
        browser.show(view)?;
        audit_all(&browser, view, &mut found)?;
    }
    browser.click("#export")?;
    audit_all(&browser, "export", &mut found)?;
    assert!(found.is_empty(), "{}", found.join("\n"));
    Ok(())
}

#[test]
fn a_rocketmq_store_can_be_read_by_everybody() -> Result<()> {
    assert_accessible("flipped-byte", &[])
}

#[test]
fn a_kafka_directory_can_be_read_by_everybody() -> Result<()> {
    assert_accessible("kafka-partitions", &["partitions"])
}

#[test]
fn the_first_screen_can_be_read_by_everybody() -> Result<()> {
    let browser = Browser::start()?;
    browser.goto(Page::shared()?.url())?;
    browser.wait_for("the samples", |browser| browser.exists(".sample"))?;
    browser.js(AXE, &json!([]))?;
    let mut found = Vec::new();
    audit_all(&browser, "first screen", &mut found)?;
    assert!(found.is_empty(), "{}", found.join("\n"));
    Ok(())
}
