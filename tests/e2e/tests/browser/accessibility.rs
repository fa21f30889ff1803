//! Audits every view with axe-core, in both themes and at desktop and phone sizes. No serious
//! violation is allowed.

use crate::sampling;
use e2e::{Browser, Page, Result};
use serde_json::json;

const AXE: &str = include_str!("../../axe/axe.min.js");

/// The sample is the first and the last screen, so it has both sizes and both themes.
const SCREENS: [(u32, u32, &str); 4] = [
    (1280, 720, "light"),
    (1280, 720, "dark"),
    (390, 844, "light"),
    (390, 844, "dark"),
];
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

/// Returns the serious violations on the current page, one line for each element.
fn audit(browser: &Browser) -> Result<Vec<String>> {
    let violations = browser.js(
        "return axe.run(document, { resultTypes: ['violations'] }).then(({ violations }) => violations
            .filter(({ id, impact }) => ['serious', 'critical'].includes(impact) || id == 'page-has-heading-one')
            .flatMap(({ id, nodes }) => nodes.map(({ target, failureSummary }) => `${id}: ${target} ${failureSummary}`)))",
        &json!([]),
    )?;
    Ok(serde_json::from_value(violations)?)
}

/// Waits until the page's text is the same twice in a row, which means that the view has received
/// its data.
fn wait_until_settled(browser: &Browser) -> Result<()> {
    let mut before = None;
    browser.wait_for("the view to settle", |browser| {
        std::thread::sleep(std::time::Duration::from_millis(100));
        let now = Some(browser.text("#app")?);
        Ok(std::mem::replace(&mut before, now.clone()) == now)
    })
}

/// Selects a theme and turns off transitions, during which the audit would see intermediate
/// colours.
fn set_theme(browser: &Browser, theme: &str) -> Result<()> {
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

/// Audits the current view on a sample of the [`SCREENS`].
fn audit_view(browser: &Browser, view: &str, violations: &mut Vec<String>) -> Result<()> {
    for (width, height, theme) in sampling::sample(SCREENS, 3) {
        browser.set_viewport(width, height)?;
        set_theme(browser, theme)?;
        wait_until_settled(browser)?;
        let here = audit(browser)?.into_iter();
        violations.extend(here.map(|line| format!("{view}, {width} px, {theme}: {line}")));
    }
    Ok(())
}

fn assert_accessible(sample: &str, more_views: &[&str]) -> Result<()> {
    let browser = Browser::at_sample(sample, "")?;
    browser.js(AXE, &json!([]))?;
    let mut violations = Vec::new();
    for view in VIEWS.iter().chain(more_views) {
        browser.set_viewport(1280, 720)?;
        browser.show(view)?;
        audit_view(&browser, view, &mut violations)?;
    }
    browser.click("#export")?;
    audit_view(&browser, "export", &mut violations)?;
    assert!(violations.is_empty(), "{}", violations.join("\n"));
    Ok(())
}

#[test]
fn the_views_of_a_rocketmq_store_are_accessible() -> Result<()> {
    assert_accessible("flipped-byte", &[])
}

#[test]
fn the_views_of_a_kafka_directory_are_accessible() -> Result<()> {
    assert_accessible("kafka-partitions", &["partitions"])
}

#[test]
fn the_start_page_is_accessible() -> Result<()> {
    let browser = Browser::start()?;
    browser.goto(Page::shared()?.url())?;
    browser.wait_for_element(".sample")?;
    browser.js(AXE, &json!([]))?;
    let mut violations = Vec::new();
    audit_view(&browser, "first screen", &mut violations)?;
    assert!(violations.is_empty(), "{}", violations.join("\n"));
    Ok(())
}

#[test]
fn the_course_is_accessible() -> Result<()> {
    let mut violations = Vec::new();
    for page in ["rocketmq", "kafka", "exercises"] {
        let browser = crate::essays::open_course(Page::shared()?, &format!("course={page}"))?;
        browser.js(AXE, &json!([]))?;
        audit_view(&browser, page, &mut violations)?;
    }
    assert!(violations.is_empty(), "{}", violations.join("\n"));
    Ok(())
}
