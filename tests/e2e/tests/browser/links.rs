//! Tests opening a capsule from a link, from the page's own host, and for comparison with another
//! store.

use crate::texts::assert_text;
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use e2e::{Browser, Page, Result, TempDir};
use serde_json::json;
use std::fs;
use std::path::Path;

/// Exports a link that contains the capsule, and returns it.
pub fn copied_link(browser: &Browser) -> Result<String> {
    let capture = "navigator.clipboard.writeText = text => { window.copied = text; return Promise.resolve() }";
    browser.js(capture, &json!([]))?;
    browser.click("#export")?;
    browser.export("capsule", "link")?;
    let mut link = String::new();
    browser.wait_for("the link", |browser| {
        let copied = browser.js("return window.copied ?? ''", &json!([]))?;
        link = copied.as_str().unwrap_or("").to_owned();
        Ok(!link.is_empty())
    })?;
    Ok(link)
}

#[test]
fn a_capsule_opens_from_a_link_from_the_host_and_in_a_comparison() -> Result<()> {
    let sender = Browser::at_sample("torn-tail", "&release=rocketmq-4.9.3&view=result")?;
    let advice = sender.advice()?;
    let link = copied_link(&sender)?;
    let (_, capsule) = link
        .split_once("#capsule=data:")
        .ok_or("no capsule in it")?;
    let capsule = capsule
        .strip_suffix("&view=result")
        .ok_or("it does not lead to the result")?;

    let receiver = Browser::start()?;
    receiver.goto(&link)?;
    receiver.wait_for_element(".workbench")?;
    assert_eq!(receiver.advice()?, advice);
    assert!(receiver.exists("#capsule")?);

    // A link can also name a capsule on the page's own host.
    let dist = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../dist");
    let name = format!("case-{}.zip", std::process::id());
    let zip = BASE64_URL_SAFE_NO_PAD.decode(capsule)?;
    fs::write(dist.join(&name), &zip)?;
    let hosted = Browser::start()?;
    hosted.goto(&format!("{}#capsule={name}", Page::shared()?.url()))?;
    let opened = hosted.wait_for_element(".workbench");
    fs::remove_file(dist.join(&name))?;
    opened?;
    hosted.show("result")?;
    assert_eq!(hosted.advice()?, advice);

    // The page refuses a link to any other host.
    let foreign = Browser::start()?;
    foreign.goto(&format!(
        "{}#capsule=http://127.0.0.2/a.zip",
        Page::shared()?.url()
    ))?;
    foreign.wait_for_element("#failure")?;
    // Only the refusal names the page's own origin. A failed request would not.
    let failure = foreign.text("#failure")?;
    let origin = Page::shared()?.url().trim_end_matches('/');
    assert!(
        failure.contains("127.0.0.2/a.zip") && failure.contains(origin),
        "{failure}"
    );

    // Dropped on the comparison view of another store, the capsule is compared with that store.
    let folder = TempDir::new("second", |folder| {
        fs::write(folder.join("case.zip"), &zip).unwrap();
    })?;
    let intact = Browser::at_sample("clean-stop", "&release=rocketmq-4.9.3&view=releases")?;
    intact.click("#compare-stores summary")?;
    let zone = "#other-start";
    intact.wait_for_element(zone)?;
    let show = "document.querySelector(arguments[0]).scrollIntoView({block: 'center'})";
    intact.js(show, &json!([zone]))?;
    let case = [folder.0.join("case.zip")];
    intact.drop_paths(zone, &case)?;
    intact.wait_for("both recoveries", |browser| {
        // As with a store, a synthetic drag may end too early.
        if browser.exists("#other-start .problem-inline")? {
            browser.drop_paths(zone, &case)?;
        }
        browser.exists("#other-start #beside-verdict")
    })?;
    let comparison = intact.text("#other-start #beside-verdict")?;
    assert_text(&comparison, "consequence.loses", &[("n", "1")]);
    assert_eq!(intact.console_errors()?, [""; 0]);
    Ok(())
}

#[test]
fn a_link_has_its_authors_filter_without_the_search_text() -> Result<()> {
    let filter = "&view=result&filter.losses=is%3Areadable%20key%3Asecret";
    let sender = Browser::at_sample("torn-tail", filter)?;
    sender.advice()?;
    let receiver = Browser::start()?;
    receiver.goto(&copied_link(&sender)?)?;
    let address = receiver.wait_for_hash("readable")?;
    assert!(!address.contains("secret"), "{address}");
    Ok(())
}
