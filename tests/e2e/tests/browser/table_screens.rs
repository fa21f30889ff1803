//! Tests Consumers and Compare, which share one layout, and the way through the page by
//! keyboard.

use crate::interaction::{is_focused, tab_to};
use crate::stores::{open_at_startup_time, recorded};
use e2e::{Browser, Result};
use serde_json::json;

#[test]
fn each_screen_fits_a_laptop_before_anything_is_unfolded_and_works_by_keyboard() -> Result<()> {
    let store = recorded("advice/all_clear", "rocketmq-several-damages")?;
    let browser = open_at_startup_time(&store.0)?;
    for (view, content) in [
        ("releases", "#releases-view[data-complete=true]"),
        ("positions", "#positions-groups"),
    ] {
        browser.show(view)?;
        browser.wait_for_element(content)?;
        browser.wait_for_element(".grouped tr.on")?;
        let hidden = "const it = document.querySelector('.table-column'); return it.scrollHeight - it.clientHeight";
        assert_eq!(browser.js(hidden, &json!([]))?, 0, "{view}");
    }

    tab_to(&browser, ".grouped tr.on button")?;
    let group = browser.text("#row-panel h2")?;
    browser.press("ArrowRight")?;
    browser.wait_for_element(".grouped tr.on + tr.child")?;
    browser.press("ArrowDown")?;
    browser.press("Enter")?;
    browser.wait_for_element(".grouped tr.child.on")?;
    assert_ne!(browser.text("#row-panel h2")?, group);
    browser.wait_for_hash("filter.positions=")?;
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

#[test]
fn the_first_tab_stop_leads_to_the_tracks_and_tab_stays_in_a_dialog() -> Result<()> {
    let browser = Browser::at_sample("flipped-byte", "")?;
    browser.wait_for_element("#map .probe")?;
    let first = "return document.querySelector('#app button').id";
    assert_eq!(browser.js(first, &json!([]))?, "skip");
    tab_to(&browser, "#skip")?;
    browser.press("Enter")?;
    assert!(is_focused(&browser, "#map .probe")?);

    browser.click("#export")?;
    tab_to(&browser, "#export-close")?;
    browser.press("Tab")?;
    assert!(is_focused(&browser, "#with-names")?);
    Ok(())
}

#[test]
fn the_list_of_messages_opens_at_the_damage() -> Result<()> {
    let browser = Browser::at_sample("flipped-byte", "&view=messages")?;
    browser.wait_for_element("#messages tr.on")?;
    let end = browser.outcome()?["marks"]["processOffset"]["after"].to_string();
    assert_eq!(browser.data("#messages tr.on", "offset")?, end);
    Ok(())
}
