//! For a log over 2 GiB, the page shows a provisional answer while it reads the older files.

use crate::stores;
use crate::texts::english;
use e2e::{Browser, Result};
use serde_json::json;

/// Withholds the request for the complete plans, as if the log had terabytes, until `isHeld` is
/// false.
const HOLD_COMPLETE_PLANS: &str = r#"window.isHeld = true;
    const post = Worker.prototype.postMessage;
    Worker.prototype.postMessage = function (data, ...rest) {
        if (isHeld && String(data?.message).includes('"PlansNow"')) return;
        post.call(this, data, ...rest);
    };"#;

const UNREAD: &str = "older log files were not read";

#[test]
fn the_page_reads_all_of_a_large_log_by_itself() -> Result<()> {
    let store = stores::five_hundred_log_files()?;
    let browser = Browser::on_start_page()?;
    browser.drop_store(&store.0)?;
    let headline = browser.advice()?;
    assert!(!headline.contains(UNREAD), "{headline}");
    assert!(!browser.exists("#quick-answer")?);
    Ok(())
}

#[test]
fn the_user_can_stop_with_the_quick_answer_and_resume() -> Result<()> {
    let store = stores::five_hundred_log_files()?;
    let browser = Browser::on_start_page()?;
    browser.js(HOLD_COMPLETE_PLANS, &json!([]))?;
    browser.drop_store(&store.0)?;

    browser.wait_for_element("#provisional-advice")?;
    let provisional = browser.text("#verdict")?;
    assert!(provisional.starts_with(english("unread.provisional")));
    assert!(provisional.contains(UNREAD), "{provisional}");
    // On a busy host, the button of the quick query can still be there.
    let label = "return document.querySelector('#give-up')?.textContent";
    browser.wait_for("the button that keeps the quick answer", |browser| {
        Ok(browser.js(label, &json!([]))? == english("unread.stop"))
    })?;

    browser.click_while_busy("#give-up")?;
    browser.wait_for_element("#quick-answer")?;
    let quick = browser.advice()?;
    assert!(quick.contains(UNREAD), "{quick}");

    browser.js("window.isHeld = false", &json!([]))?;
    browser.click_while_busy("#read-rest")?;
    browser.wait_for("the complete answer", |browser| {
        Ok(!browser.advice()?.contains(UNREAD))
    })?;
    assert!(!browser.exists("#quick-answer")?);
    Ok(())
}
