//! Tests that nothing overlaps or is clipped, on a phone, a laptop and a large screen, in both languages.

use crate::case::{self, Case};
use e2e::{Browser, Page, Result, TempDir};
use serde_json::json;
use std::path::Path;

const PROBLEMS: &str = include_str!("layout.js");

fn assert_fits(browser: &Browser) -> Result<()> {
    let views = [
        ("result", "#result-map"),
        ("recovery", "#map"),
        ("messages", "#messages tr[data-offset]"),
    ];
    for language in ["the first language", "the second language"] {
        for (view, content) in views {
            browser.show(view)?;
            browser.wait_for(content, |browser| browser.exists(content))?;
            for width in [390, 1920, 1280] {
                browser.set_viewport(width, 720)?;
                // The diagrams follow the new width one frame later.
                browser.wait_for(
                    &format!("{view} in {language} to fit {width} pixels"),
                    |browser| match browser.js(PROBLEMS, &json!([]))? {
                        none if none == json!([]) => Ok(true),
                        problems => Err(problems.to_string().into()),
                    },
                )?;
            }
        }
        let before = browser.text("#export")?;
        browser.click_in_menu("#language")?;
        browser.wait_for("another language", |browser| {
            Ok(browser.text("#export")? != before)
        })?;
    }
    Ok(())
}

#[test]
fn a_rocketmq_store_with_a_long_name_fits_every_width() -> Result<()> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let case = Case::open(&case::cases_folder(&root).join("4.9.3/crash-crc-last-file"));
    let name = "broker-a-master-europe-west-copied-after-the-power-failure";
    let store = TempDir::new(name, |folder| case.store().write_to(folder))?;
    let browser = Browser::start()?;
    browser.goto(Page::shared()?.url())?;
    browser.wait_for("the page to start", |browser| browser.exists("#drop"))?;
    browser.drop_store(&store.0)?;
    browser.advice()?;
    assert_fits(&browser)
}

#[test]
fn a_kafka_directory_fits_every_width() -> Result<()> {
    let browser = Browser::at_sample("kafka-partitions", "")?;
    browser.advice()?;
    assert_fits(&browser)
}
