//! Tests that the headline counts the lost messages, the table lists them, and the export contains
//! them.

use crate::texts::assert_text;
use e2e::{Browser, Result};
use serde_json::{Value, json};

#[test]
fn lost_messages_are_counted_listed_filtered_and_saved_with_their_names() -> Result<()> {
    // One bit in a message body is flipped, so recovery truncates the log there.
    let browser = Browser::at_sample("flipped-byte", "")?;
    browser.show("result")?;
    let lost = browser.outcome()?["losses"]["cut"].to_string();
    assert!(lost.parse::<u64>()? > 0, "{lost}");
    assert_text(&browser.advice()?, "summary.wait.discards", &[("n", &lost)]);

    browser.show("messages")?;
    browser.fill("#messages-filter", "is:lost")?;
    browser.wait_data("#losses", "rows", &lost)?;
    browser.fill("#lost-kinds", "is:readable")?;
    let readable = browser.outcome()?["losses"]["readable"].to_string();
    browser.wait_data("#losses", "rows", &readable)?;
    browser.click("#losses tbody tr[data-loss]")?;
    let name = browser.data("#loss", "loss")?;
    assert!(browser.exists("#loss [data-door='messages']")?);
    browser.wait_for_element("#message h2")?;

    // Capture the download.
    browser.js(
        "const make = URL.createObjectURL;
         URL.createObjectURL = blob => { blob.text().then(text => window.saved = text); return make(blob) };",
        &json!([]),
    )?;
    browser.click("#losses-export")?;
    browser.click("#losses-json")?;
    let saved = |browser: &Browser| -> Result<String> {
        let text = browser.js("return window.saved ?? ''", &json!([]))?;
        Ok(text.as_str().unwrap_or("").to_owned())
    };
    browser.wait_for("the file", |browser| Ok(!saved(browser)?.is_empty()))?;
    let saved = saved(&browser)?;
    let losses = browser.outcome()?["losses"].take();
    let count = |name: &str| losses[name].as_u64().unwrap_or(0);
    let user_messages = count("readable") - count("readableOther");
    assert_eq!(saved.lines().count() as u64, user_messages);
    let first: Value = serde_json::from_str(saved.lines().next().unwrap_or(""))?;
    let named = format!(
        "{}/{} #{}",
        first["topic"].as_str().unwrap_or(""),
        first["queueId"],
        first["queueOffset"]
    );
    assert_eq!(named, name);
    assert_eq!(browser.console_errors()?, Vec::<String>::new());
    Ok(())
}
