//! The three states of the tracks, the question, and the headline for a part of a store.

use crate::stores;
use e2e::{Browser, Result};

fn show_state(browser: &Browser, state: &str) -> Result<()> {
    browser.click(&format!("#state-{state}"))?;
    browser.wait_data("#timeline", "shownState", state)?;
    browser.wait_until_idle()
}

fn visible_offsets(browser: &Browser) -> Result<String> {
    let script = "const probe = document.querySelector('#map .probe');
        return [probe.ariaValueMin, probe.ariaValueMax]";
    Ok(browser.js(script, &serde_json::json!([]))?.to_string())
}

#[test]
fn the_repair_moves_the_end_of_the_log_on_the_same_axis() -> Result<()> {
    for (name, ends) in [
        ("rocketmq-5.3.3-page-zeroed", ["11734463", "23471733"]),
        ("kafka-page-zeroed", ["737", "1210"]),
    ] {
        let store = stores::incident(name)?;
        let browser = stores::open_at_startup_time(&store.0)?;
        let (headline, offsets) = (browser.advice()?, visible_offsets(&browser)?);
        let truncated = "#map .log [data-paint=lost]";
        browser.wait_for_element(truncated)?;
        assert_eq!(browser.data("#map .process-offset", "value")?, ends[0]);

        show_state(&browser, "repaired")?;
        assert_eq!(browser.data("#map .process-offset", "value")?, ends[1]);
        assert!(!browser.exists(truncated)?, "{name}");
        assert_eq!(
            (browser.advice()?, visible_offsets(&browser)?),
            (headline, offsets.clone())
        );
        browser.wait_for_hash("state=repaired")?;

        show_state(&browser, "disk")?;
        assert!(!browser.exists("#map .process-offset, #map [data-paint=lost]")?);
        assert!(browser.exists("#map .queue [data-paint=entries]")?);
        assert_eq!(visible_offsets(&browser)?, offsets);
        assert_eq!(browser.console_errors()?, [""; 0]);
    }
    Ok(())
}

#[test]
fn a_link_opens_the_repaired_store_which_can_be_played_and_browsed() -> Result<()> {
    let browser = Browser::at_sample("flipped-byte", "&state=repaired")?;
    browser.wait_data("#timeline", "shownState", "repaired")?;
    browser.click("#play")?;
    browser.wait_data("#timeline", "final", "false")?;
    assert_eq!(browser.data("#timeline", "shownState")?, "repaired");

    browser.show("messages")?;
    browser.wait_data("#messages-count", "done", "true")?;
    browser.wait_for_element("#messages tr[data-offset]")?;
    assert!(!browser.exists("#messages .row-cut")?);
    browser.click("#after-repair button")?;
    browser.wait_for_element("#messages .row-cut")
}

#[test]
fn messages_that_only_the_absent_config_could_explain_are_uncertain() -> Result<()> {
    let store = stores::recorded("advice/operations", "rocketmq-five-items")?;
    let browser = Browser::on_start_page()?;
    browser.drop_store(&store.0)?;
    assert_eq!(
        browser.advice()?,
        "Recovery will truncate nothing. Add config/ to the input before you start: 92 messages are in no queue."
    );
    assert_eq!(browser.data("#advice", "action")?, "unknown");
    browser.wait_for_element("#map [data-uncertain]")?;
    assert!(!browser.exists("#map [data-lost], .cost-lost, #state-repaired")?);
    assert!(browser.exists("#to-story[aria-selected=true]")? && browser.exists("#wanted")?);
    Ok(())
}

#[test]
fn the_headline_for_a_part_of_a_store_counts_what_its_problem_loses() -> Result<()> {
    let store = stores::incident("rocketmq-5.3.3-page-zeroed")?;
    std::fs::remove_dir_all(store.0.join("config"))?;
    let browser = Browser::on_start_page()?;
    browser.drop_store(&store.0)?;
    let headline = browser.advice()?;
    assert!(headline.contains("discard 14 281 messages"), "{headline}");
    Ok(())
}

#[test]
fn the_files_on_disk_are_drawn_although_the_startup_fails() -> Result<()> {
    let browser = Browser::at_sample("refused", "&state=disk")?;
    for row in [".log", ".queue", ".index"] {
        browser.wait_for_element(&format!("#map {row} [data-paint=entries]"))?;
    }
    assert!(!browser.exists("#map [data-paint=unread]")?);
    Ok(())
}
