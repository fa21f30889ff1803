//! Tests a lesson's grading and experiments, and the prediction of a sample's result.

use e2e::{Browser, Page, Result};

fn from_contents(link: &str) -> Result<Browser> {
    let browser = Browser::start()?;
    browser.goto(Page::shared()?.url())?;
    browser.open_course_contents()?;
    browser.click(link)?;
    browser.wait_for_element("#lesson .choice")?;
    assert!(!browser.exists("#verdict, #lesson-verdict, .choice.right")?);
    Ok(browser)
}

#[test]
fn an_experiment_leads_back_to_its_lesson_whose_answer_stays_correct() -> Result<()> {
    let browser = from_contents("#sample-05-one-bit")?;
    browser.click("[data-choice='2']")?;
    for way_back in ["#lesson-back", "[data-section='lab']"] {
        browser.click("[data-try]")?;
        browser.wait_for_element("#changed-copy")?;
        browser.click(way_back)?;
        browser.wait_data("#lesson-verdict", "right", "true")?;
        assert!(!browser.exists("#changed-copy")?);
    }
    Ok(())
}

#[test]
fn a_lesson_plays_its_recovery_and_its_step_leads_back() -> Result<()> {
    let browser = from_contents("#sample-03-start-file")?;
    assert!(!browser.exists("#lesson-player, #lesson-map .search")?);
    browser.click("[data-choice='1']")?;
    browser.wait_for_element("#lesson-player #picture-play[aria-pressed=true]")?;
    browser.fill("#lesson-player input", "99")?;
    browser.wait_for("the backward search", |browser| {
        Ok(browser.count("#lesson-map .search text")? == 3)
    })?;
    browser.click("#lesson-see")?;
    browser.show("files")?;
    browser.wait_for("the first time of each file", |browser| {
        Ok(browser.count("#files .first-time")? == 4
            && browser.text("#files")?.contains("22:13:20"))
    })?;
    browser.click("#lesson-back")?;
    browser.wait_data("#lesson-verdict", "right", "true")
}

#[test]
fn the_first_lesson_draws_only_the_log_and_its_queues() -> Result<()> {
    let browser = from_contents("#course-next")?;
    browser.wait_for_element("#lesson-map .log")?;
    assert!(!browser.exists("#lesson-map :is(.times, .index)")?);
    Ok(())
}

#[test]
fn a_sample_hides_its_result_until_it_is_predicted() -> Result<()> {
    let browser = from_contents("#predict-flipped-byte")?;
    browser.click("[data-choice='0']")?;
    browser.wait_data("#lesson-verdict", "right", "false")?;
    assert_eq!(browser.data(".choice.right", "choice")?, "2");

    browser.show("result")?;
    browser.advice()?;
    browser.show("check")?;
    let advice = browser.text("#branches")? + &browser.text("#basis")?;
    assert!(
        browser.exists("#branches")? && !advice.contains("--"),
        "{advice}"
    );
    Ok(())
}

#[test]
fn the_course_has_a_list_a_way_back_and_a_closing_summary() -> Result<()> {
    let browser = from_contents("#sample-12-kafka-recovery-point")?;
    assert!(browser.exists("#lesson-next:disabled")? && !browser.exists("#course-closing")?);
    browser.click("[data-choice='2']")?;
    browser.wait_for_element("#course-closing")?;
    // The list has a chosen value before its lesson has loaded, so the number must match too.
    let opens = |number: u32, id: &str| {
        let title = format!("Lesson {number} of");
        browser.wait_for(id, |browser| {
            Ok(browser.text("#lesson-number")?.starts_with(&title)
                && browser.exists(&format!("#lesson-list [value*='{id}']:checked"))?)
        })
    };
    browser.click("#lesson-previous")?;
    opens(20, "11-kafka-clean-flag")?;
    browser.fill(
        "#lesson-list",
        "sample=18-failed-startup&release=rocketmq-4.9.3&view=lesson",
    )?;
    opens(11, "18-failed-startup")?;
    browser.click("[data-choice='1']")?;
    browser.wait_data("#lesson-verdict", "right", "true")
}
