//! Tests that nothing overlaps or is clipped, on a phone, a laptop and a large screen, in both
//! languages.

use crate::case::{self, Case};
use e2e::{Browser, Page, Result, TempDir};
use serde_json::json;
use std::path::Path;

const PROBLEMS: &str = include_str!("layout.js");
const AWAIT_FRAME: &str =
    "return new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))";

/// Each view, and an element that appears once the view has its data.
const VIEWS: [(&str, &str); 13] = [
    ("result", "#map"),
    ("losses", "#losses tr[data-loss]"),
    ("plans", "#plans .plan"),
    ("check", "#check-view[data-findings]"),
    ("recovery", "#map .close-up .record"),
    ("files", "#files tbody tr"),
    ("messages", "#messages tr[data-offset]"),
    ("queues", ".grid tr[aria-selected]"),
    ("index", ".lane-list"),
    ("bytes", "#byte-view .hex"),
    ("positions", "#positions-filter"),
    ("lab", "#lab-map"),
    ("releases", "#releases-view[data-complete=true]"),
];

fn assert_fits_every_width(browser: &Browser, content: &str) -> Result<()> {
    browser.wait_for(content, |browser| browser.exists(content))?;
    for width in [390, 1920, 1280] {
        browser.set_viewport(width, 720)?;
        // The diagrams follow the new width one frame later. Until then, the old ones would pass.
        browser.js(AWAIT_FRAME, &json!([]))?;
        browser.wait_for(
            &format!("{content} to fit {width} pixels"),
            |browser| match browser.js(PROBLEMS, &json!([]))? {
                none if none == json!([]) => Ok(true),
                problems => Err(problems.to_string().into()),
            },
        )?;
    }
    Ok(())
}

fn in_both_languages(browser: &Browser, check: impl Fn() -> Result<()>) -> Result<()> {
    check()?;
    browser.js(
        "document.querySelector('#app #language').click()",
        &json!([]),
    )?;
    browser.wait_for_element("html[lang^=zh]")?;
    check()
}

fn assert_every_view_fits(browser: &Browser, more_views: &[(&str, &str)]) -> Result<()> {
    browser.advice()?;
    in_both_languages(browser, || {
        for (view, content) in VIEWS.iter().chain(more_views) {
            browser.show(view)?;
            // A location that an earlier view has chosen would open this view's side panel. The
            // list of messages always opens with it, at the damage.
            if *view == "messages" {
                browser.wait_for_hash("&place=")?;
            } else if *view != "bytes" {
                let forget = "location.hash = location.hash.replace(/&place=[^&]*/, '')";
                browser.js(forget, &json!([]))?;
            }
            assert_fits_every_width(browser, content)?;
        }
        for button in ["#export", "#inventory-open", "#settings-open", "#keys"] {
            browser.js(
                "document.querySelector(arguments[0]).click()",
                &json!([button]),
            )?;
            assert_fits_every_width(browser, "[role=dialog]")?;
            browser.press("Escape")?;
            browser.wait_for("the dialog to close", |browser| {
                Ok(!browser.exists("[role=dialog]")?)
            })?;
        }
        Ok(())
    })
}

#[test]
fn a_rocketmq_store_with_a_long_name_fits_every_width() -> Result<()> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let case = Case::open(&case::cases_folder(&root).join("4.9.3/crash-crc-last-file"));
    let name = "broker-a-master-europe-west-copied-after-the-power-failure";
    let store = TempDir::new(name, |folder| case.store().write_to(folder))?;
    let browser = Browser::on_start_page()?;
    browser.drop_store(&store.0)?;
    assert_every_view_fits(&browser, &[])
}

#[test]
fn a_kafka_directory_fits_every_width() -> Result<()> {
    let browser = Browser::at_sample("kafka-partitions", "")?;
    assert_every_view_fits(
        &browser,
        &[("partitions", "#partitions tr[data-partition]")],
    )
}

#[test]
fn the_start_page_a_lesson_and_the_two_designs_fit_every_width() -> Result<()> {
    let browser = Browser::start()?;
    browser.goto(Page::shared()?.url())?;
    browser.wait_for("the application", |browser| {
        Ok(browser.exists("#app .sample")? && !browser.exists("#first")?)
    })?;
    in_both_languages(&browser, || {
        for (fragment, content) in [
            ("sample=05-one-bit&view=lesson", "#lesson .choice"),
            ("designs=flipped", "#designs td a"),
            ("", "#app .sample"),
        ] {
            browser.js("location.hash = arguments[0]", &json!([fragment]))?;
            assert_fits_every_width(&browser, content)?;
        }
        Ok(())
    })
}

#[test]
fn the_pages_of_the_course_fit_every_width() -> Result<()> {
    let browser = crate::essays::open_course(Page::shared()?, "course")?;
    in_both_languages(&browser, || {
        for (page, last_figure) in [
            ("kafka", "#figure-kafka-all"),
            ("exercises", "#figure-rocketmq-exercise"),
            ("rocketmq", "#figure-rocketmq-all"),
        ] {
            browser.click(&format!("[data-course={page}]"))?;
            assert_fits_every_width(&browser, last_figure)?;
        }
        Ok(())
    })
}
