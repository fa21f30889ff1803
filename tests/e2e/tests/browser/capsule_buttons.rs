//! A redacted capsule has results but no files. The page must not offer anything that needs the
//! files.

use e2e::{Browser, Result, TempDir};
use serde_json::json;

/// Clicks one button of a kind that has not been clicked in this view yet, and returns the kind.
const CLICK_NEXT: &str = "
    const kind = button => [arguments[0], button.id || button.className, button.dataset.door, Object.keys(button.dataset)].join(' ');
    window.clicked ??= new Set();
    const buttons = [...document.querySelectorAll('main button:enabled:not([data-view])')];
    const button = buttons.find(button => !clicked.has(kind(button)));
    button?.click();
    return button && [...clicked.add(kind(button))].pop()";
const ERRORS: &str = "[role=alert], .problem-inline, .trouble:not(.answering), #failure";

#[test]
fn no_button_of_a_redacted_capsule_leads_to_an_error() -> Result<()> {
    let folder = TempDir::new("buttons", |_| {})?;
    let browser = Browser::at_sample("flipped-byte", "&view=result")?;
    let downloads = json!({ "behavior": "allow", "downloadPath": folder.0 });
    browser.cdp("Browser.setDownloadBehavior", &downloads)?;
    let advice = browser.advice()?;
    browser.click("#export")?;
    browser.click("#capsule-save")?;
    let capsule = folder.0.join("storescope-capsule.zip");
    browser.wait_for("the capsule", |_| Ok(capsule.exists()))?;
    browser.click("#export-close")?;
    browser.open_until(
        |browser| browser.drop_paths("body", &[&capsule]),
        |browser| browser.exists("#capsule"),
    )?;
    assert_eq!(browser.advice()?, advice);
    assert_eq!(
        browser.text(".crumb")?,
        crate::texts::english("header.redacted")
    );
    browser.wait_for_element("#map .axis .time")?;
    assert!(!browser.exists("[data-section=lab], #settings-open")?);
    assert!(!browser.exists("#release-switch [value^=rocketmq]:not(:checked)")?);

    let outcome = browser.outcome_json()?;
    let mut clicks = 0;
    for view in [
        "result",
        "losses",
        "plans",
        "check",
        "recovery",
        "files",
        "positions",
        "releases",
    ] {
        loop {
            browser.show(view)?;
            // The worker answers in order, so after this the view has its data.
            browser.outcome_json()?;
            let button = browser.js(CLICK_NEXT, &json!([view]))?;
            assert!(browser.outcome_json()? == outcome, "{button}");
            assert!(
                !browser.exists(ERRORS)?,
                "{view} {button}: {}",
                browser.text(ERRORS)?
            );
            let has_files =
                "[data-view=messages], [data-view=bytes], [data-door=messages], [data-door=bytes]";
            assert!(!browser.exists(has_files)?, "{view} {button}");
            if browser.exists("#export-close")? {
                browser.click("#export-close")?;
            }
            if button.is_null() {
                break;
            }
            clicks += 1;
        }
    }
    assert!(clicks > 15, "{clicks}");
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

#[test]
fn a_kafka_capsule_has_a_time_axis_and_says_where_its_names_come_from() -> Result<()> {
    let store = crate::stores::incident("kafka-page-zeroed")?;
    let author = crate::stores::open_at_startup_time(&store.0)?;
    let folder = TempDir::new("capsule", |_| {})?;
    let mut paths = Vec::new();
    for (buttons, name) in [
        (&["#export", "#capsule-save"][..], "storescope-capsule.zip"),
        (&["#capsule-names"], "storescope-capsule.names.json"),
    ] {
        paths.push(folder.0.join(name));
        std::fs::write(
            folder.0.join(name),
            crate::picture::download(&author, buttons, name)?,
        )?;
    }
    for (files, key) in [
        (&paths[..1], "capsule.redacted"),
        (&paths[..], "capsule.restored"),
    ] {
        let reader = crate::salvage::start_page()?;
        reader.open_until(
            |reader| reader.drop_paths("body", files),
            |reader| reader.exists("#capsule"),
        )?;
        let notice = reader.text("#capsule")?;
        assert!(notice.contains(crate::texts::english(key)), "{notice}");
        assert_eq!(notice.contains("redacted"), files.len() == 1);
        reader.wait_for_element("#map .axis .time")?;
    }
    Ok(())
}
