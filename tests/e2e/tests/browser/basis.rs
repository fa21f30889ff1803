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
        browser.click("#basis summary")?;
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
fn a_button_settles_the_role_and_the_link_keeps_it() -> Result<()> {
    let store = stores::incident("kafka-zookeeper-rf3-follower")?;
    let browser = stores::open_at_startup_time(&store.0)?;
    assert_eq!(browser.data("#advice", "action")?, "start");
    assert!(browser.exists("#branches")?);
    browser.click("#only-copy")?;
    browser.wait_data("#advice", "action", "repair")?;
    browser.wait_for_hash("replicas=1")?;
    browser.click("#basis summary")?;
    assert!(
        browser
            .text("#basis")?
            .contains(crate::texts::english("basis.role.only-copy.short"))
    );
    Ok(())
}
