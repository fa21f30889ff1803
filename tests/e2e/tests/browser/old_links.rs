//! Links and lessons that were made with the first release still lead to the same content.

use crate::case::{self, Case};
use e2e::{Browser, Page, Result, TempDir};
use serde_json::json;
use std::path::Path;

/// Each fragment as a release wrote it, and an element that only its content has.
const LINKS: [(&str, &str); 26] = [
    ("sample=flipped-byte", "#story"),
    ("sample=flipped-byte&step=3", "#timeline[data-step='3']"),
    (
        "sample=flipped-byte&view=recovery&zoom=100,900",
        "#timeline[data-from='100'][data-to='900']",
    ),
    (
        "sample=flipped-byte&filter.recovery=pin:TopicA/0",
        "#map [data-row='TopicA/0'] [aria-pressed='true']",
    ),
    (
        "sample=flipped-byte&view=losses&filter.losses=is:readable",
        "#losses [data-loss]",
    ),
    ("sample=flipped-byte&view=plans", "#plans .plan.best"),
    ("sample=flipped-byte&view=positions", "#positions-view"),
    ("sample=flipped-byte&view=files", "#files tbody tr"),
    (
        "sample=flipped-byte&view=messages&filter.messages=topic:TopicA",
        "#messages-count[data-done='true']",
    ),
    (
        "sample=flipped-byte&view=queues",
        ".lane-button[data-lane='TopicA/0']",
    ),
    ("sample=flipped-byte&view=index", "[data-lists=index] .on"),
    (
        "sample=flipped-byte&view=bytes&place=commitlog/00000000000000000000@0,64",
        "#byte-view .hex",
    ),
    (
        "sample=flipped-byte&view=check",
        "#check-view[data-findings]",
    ),
    (
        "sample=flipped-byte&view=check&filter.check=record-crc@commitlog/00000000000000000000@7074/entry-dangling",
        "#problem-details [data-finding=entry-dangling]",
    ),
    (
        "sample=flipped-byte&view=plans&filter.plans=script",
        "#script-save",
    ),
    (
        "sample=flipped-byte&view=bytes",
        ".with-bytes #files tbody tr",
    ),
    (
        "sample=flipped-byte&view=losses&filter.losses=topic:TopicA",
        "#lost-topics [value='topic:TopicA']:checked",
    ),
    ("sample=flipped-byte&view=releases", "#releases-view"),
    ("sample=flipped-byte&view=lab", "#lab-view"),
    ("sample=flipped-byte&view=report", "#steps"),
    (
        "sample=kafka-partitions&view=partitions",
        "#partitions tr[data-partition='mix-0']",
    ),
    (
        "sample=kafka-partitions&view=recovery&step=20",
        "#timeline[data-step='20'] ~ .side #steps:not([hidden]) #why",
    ),
    // Kafka's ranges were bytes on an axis of all partitions.
    (
        "sample=kafka-torn-tail&view=recovery&zoom=100,9000",
        "#timeline[data-from][data-to] .window-frame",
    ),
    (
        "sample=kafka-partitions&view=recovery&filter.recovery=pin:txn-0",
        "#map [data-row='txn-0']",
    ),
    (
        "sample=05-one-bit&release=rocketmq-4.9.3&view=lesson",
        "#lesson .choice",
    ),
    ("designs=flipped", "#designs[data-scene='flipped']"),
];

#[test]
fn a_link_to_each_view_leads_to_that_view() -> Result<()> {
    let browser = Browser::start()?;
    browser.goto(Page::shared()?.url())?;
    browser.wait_for_element("#app .sample")?;
    for (fragment, content) in LINKS {
        browser.js("location.hash = arguments[0]", &json!([fragment]))?;
        browser.wait_for(fragment, |browser| browser.exists(content))?;
    }
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

#[test]
fn a_dropped_lesson_asks_its_question_before_it_shows_the_result() -> Result<()> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let case = Case::open(&case::cases_folder(&root).join("4.9.3/rmq-04-old-body"));
    let store = TempDir::new("lesson", |folder| case.store().write_to(folder))?;
    std::fs::write(
        store.0.join("lesson.toml"),
        include_str!("released_lesson.toml"),
    )?;
    let browser = Browser::on_start_page()?;
    browser.drop_store(&store.0)?;
    browser.wait_for_element("#lesson .choice")?;
    assert!(!browser.exists("#verdict, #lesson-verdict")?);
    browser.click("[data-choice='2']")?;
    browser.wait_data("#lesson-verdict", "right", "true")
}
