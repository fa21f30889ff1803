//! The page gives the same advice as the command line, on the same basis.

use crate::stores;
use e2e::{Result, command_line};
use serde_json::Value;
use std::process::Command;

/// Returns the action and the premises, without the two that a browser cannot see.
fn comparable(advice: &Value) -> Vec<&Value> {
    let premises = advice["basis"].as_array().into_iter().flatten();
    let visible =
        premises.filter(|premise| premise["subject"] != "space" && premise["subject"] != "owners");
    visible
        .chain([&advice["action"], &advice["dependsOn"]])
        .collect()
}

#[test]
fn a_dropped_store_gets_the_advice_and_basis_of_the_command_line() -> Result<()> {
    for name in [
        "kafka-one-of-two-dirs",
        "kafka-log-ends-below-high-watermark",
        "rocketmq-idle-queue-expired",
    ] {
        let store = stores::incident(name)?;
        let output = Command::new(command_line()?)
            .args(["recover", "--json", "--at", stores::STARTUP_TIME])
            .args(fixtures::disk::USAGE_OPTION)
            .arg(&store.0)
            .output()?;
        let expected: Value = serde_json::from_slice(&output.stdout)?;
        let browser = stores::open_at_startup_time(&store.0)?;
        assert_eq!(
            browser.data("#advice", "action")?,
            expected["advice"]["action"],
            "{name}"
        );
        browser.show("check")?;
        assert!(
            browser
                .text("#basis")?
                .contains(crate::texts::english("basis.space.unknown.short")),
            "{name}"
        );
        let outcome = browser.outcome()?;
        assert_eq!(comparable(&outcome["advice"]).len(), 6, "{name}");
        assert_eq!(
            comparable(&outcome["advice"]),
            comparable(&expected["advice"]),
            "{name}"
        );
    }
    Ok(())
}

#[test]
fn the_command_names_each_directory_of_the_broker() -> Result<()> {
    let store = stores::incident("kafka-powercut-jbod")?;
    let browser = e2e::Browser::on_start_page()?;
    browser.drop_store(&store.0)?;
    browser.advice()?;
    let text = browser.text("body")?;
    let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        words.contains("repair DIR1 DIR2 DIR3") && !words.contains("STORE"),
        "{words}"
    );
    Ok(())
}

#[test]
fn a_button_settles_the_role_and_the_link_keeps_it() -> Result<()> {
    let store = stores::incident("kafka-zookeeper-rf3-follower")?;
    let browser = stores::open_at_startup_time(&store.0)?;
    assert_eq!(browser.data("#advice", "action")?, "start");
    assert!(browser.exists("#branches")?);
    browser.fill("#replicas-switch", "1")?;
    browser.wait_data("#advice", "action", "repair")?;
    browser.wait_for_hash("replicas=1")?;
    browser.show("check")?;
    assert!(
        browser
            .text("#basis")?
            .contains(crate::texts::english("basis.role.only-copy.short"))
    );
    Ok(())
}

#[test]
fn a_startup_in_the_past_says_so_and_has_a_way_back() -> Result<()> {
    let store = stores::incident("kafka-killed")?;
    let browser = stores::open_at_startup_time(&store.0)?;
    let result = browser.text("#result")?;
    assert!(browser.advice()?.contains("would have"), "{result}");
    assert!(!result.contains("Start the broker"), "{result}");
    browser.show("recovery")?;
    assert!(browser.advice()?.contains("would have"));
    browser.show("result")?;
    browser.click("#to-now")?;
    browser.wait_for("the advice for today", |browser| {
        Ok(browser.exists("#advice")? && !browser.exists("#in-the-past")?)
    })?;
    assert!(!browser.hash()?.contains("at="));
    Ok(())
}

#[test]
fn a_sample_has_not_aged_on_any_screen() -> Result<()> {
    let browser = e2e::Browser::at_sample("aged-rocketmq", "&view=positions")?;
    browser.wait_for_element("#positions-groups [data-row^='group:']")?;
    let consumers = browser.text("#positions-view")?.to_lowercase();
    assert!(!consumers.contains("retention will"), "{consumers}");
    Ok(())
}
