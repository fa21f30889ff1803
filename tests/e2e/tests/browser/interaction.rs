//! Tests everyday interaction: playback, browser history, keyboard-only use, copying, and
//! cancelling long work.

use crate::texts::{english, has_text};
use e2e::{Browser, Page, Result, section_of};
use flate2::{Compression, write::GzEncoder};
use serde_json::json;
use std::io::Write;

/// Returns the text that was last copied to the clipboard.
fn copied(browser: &Browser) -> Result<String> {
    let text = browser.js("return window.copied ?? ''", &json!([]))?;
    Ok(text.as_str().unwrap_or("").to_owned())
}

fn watch_clipboard(browser: &Browser) -> Result<()> {
    let script = "navigator.clipboard.writeText = text => { window.copied = text; return Promise.resolve() }";
    browser.js(script, &json!([]))?;
    Ok(())
}

fn wait_copied(browser: &Browser, what: &str, is_expected: impl Fn(&str) -> bool) -> Result<()> {
    browser.wait_for(what, |browser| {
        let text = copied(browser)?;
        if is_expected(&text) {
            return Ok(true);
        }
        Err(format!("{text:?} was copied").into())
    })
}

/// Goes from the start page to the lists of lessons and samples.
fn press_course_contents(browser: &Browser) -> Result<()> {
    browser.wait_for("the application", |browser| {
        Ok(browser.exists("#app #to-course")? && !browser.exists("#first")?)
    })?;
    for link in ["#to-course", "[data-course=exercises]"] {
        browser.wait_for_element(link)?;
        tab_to(browser, link)?;
        browser.press("Enter")?;
    }
    browser.wait_for_element("#to-designs")?;
    browser.wait_until_idle()
}

/// Opens a view with the keyboard: the digit of its section, and then its tab.
fn press_view(browser: &Browser, view: &str) -> Result<()> {
    let sections = ["result", "browse", "consumers", "lab"];
    let section = section_of(view).ok_or("the view is in no section")?;
    let digit = sections
        .iter()
        .position(|name| *name == section)
        .ok_or("no such section")?
        + 1;
    browser.press(&digit.to_string())?;
    browser.wait_for(section, |browser| {
        browser.exists(&format!("[data-section='{section}'][aria-current]"))
    })?;
    if browser.data(".workbench", "shown")? != view {
        tab_to(browser, &format!("[data-view='{view}']"))?;
        browser.press("Enter")?;
    }
    Ok(())
}

/// Returns true if the focused element matches `css`.
pub fn is_focused(browser: &Browser, css: &str) -> Result<bool> {
    let script = "return document.activeElement?.matches(arguments[0]) ?? false";
    Ok(browser.js(script, &json!([css]))? == true)
}

/// Presses Tab until the focused element matches `css`.
pub fn tab_to(browser: &Browser, css: &str) -> Result<()> {
    for _ in 0..200 {
        if is_focused(browser, css)? {
            return Ok(());
        }
        browser.press("Tab")?;
    }
    Err(format!("no Tab leads to {css}").into())
}

/// At the end of playback, the counts and offsets must equal those of the outcome.
#[test]
fn playing_to_the_end_leads_to_the_outcome() -> Result<()> {
    let browser = Browser::at_sample("flipped-byte", "")?;
    browser.press("Home")?;
    browser.wait_data("#timeline", "step", "1")?;
    browser.fill("#speed", "4")?;
    browser.click("#play")?;
    browser.wait_for("the player to run", |browser| {
        Ok(browser.data("#timeline", "step")?.parse::<u32>()? > 1)
    })?;
    let last = browser.data("#timeline", "of")?;
    browser.wait_data("#timeline", "step", &last)?;
    browser.wait_for_element("#play[data-playing=false]")?;
    let outcome = browser.outcome()?;
    let truncated = outcome["counts"]["queueEntriesCut"].to_string();
    let caption = browser.js(
        "return document.querySelector('#map [data-entries]').textContent",
        &json!([]),
    )?;
    assert!(caption.to_string().contains(&truncated), "{caption}");
    browser.press("t")?;
    browser.wait_for_element("#map-table:not([hidden])")?;
    let offset = outcome["marks"]["processOffset"]["after"].to_string();
    let digits = |text: String| {
        text.chars()
            .filter(char::is_ascii_digit)
            .collect::<String>()
    };
    let table = digits(browser.text("#map-table")?);
    assert!(
        table.contains(&offset),
        "processOffset {offset} is not in the table"
    );
    Ok(())
}

#[test]
fn back_and_forward_restore_the_previous_views() -> Result<()> {
    let browser = Browser::at_sample("flipped-byte", "")?;
    let (first, second) = ("#steps", "#files tbody tr");
    browser.press("Home")?;
    browser.wait_data("#timeline", "step", "1")?;
    press_view(&browser, "files")?;
    browser.wait_for_element(second)?;
    press_view(&browser, "messages")?;
    let messages = browser.wait_for_hash("&place=")?;
    browser.js("history.back()", &json!([]))?;
    browser.wait_for_element(second)?;
    browser.js("history.back()", &json!([]))?;
    browser.wait_for_element(first)?;
    browser.wait_data("#timeline", "step", "1")?;
    browser.js("history.go(2)", &json!([]))?;
    browser.wait_for_element("#messages")?;
    assert_eq!(browser.hash()?, messages);
    // The URL is enough to restore the view.
    browser.goto("about:blank")?;
    browser.goto(&format!("{}{messages}", Page::shared()?.url()))?;
    browser.wait_for_element("#messages tr[data-offset]")?;
    Ok(())
}

/// Visits the verdict, a step, a file, a message, a finding, the palette and the keyboard help.
#[test]
fn every_view_can_be_reached_by_keyboard() -> Result<()> {
    let browser = Browser::start()?;
    browser.goto(Page::shared()?.url())?;
    press_course_contents(&browser)?;
    tab_to(&browser, ".sample[data-id='flipped-byte']")?;
    browser.press("Enter")?;
    browser.wait_for_element("#verdict")?;

    let step =
        |browser: &Browser| -> Result<u32> { Ok(browser.data("#timeline", "step")?.parse()?) };
    browser.wait_for("a step", |browser| Ok(step(browser)? > 0))?;
    let first = step(&browser)?;
    browser.press("k")?;
    browser.wait_for("the step before", |browser| Ok(step(browser)? < first))?;
    browser.press("g")?;
    browser.wait_data("#timeline", "step", &first.to_string())?;

    press_view(&browser, "files")?;
    browser.wait_for_element("#files tbody tr")?;
    tab_to(&browser, "#files button, #files [tabindex='0'], .grid-area")?;
    browser.press("Enter")?;

    press_view(&browser, "messages")?;
    browser.wait_data("#messages-count", "done", "true")?;
    tab_to(&browser, ".grid-area")?;
    browser.press("ArrowDown")?;
    browser.wait_for_element("#message h2")?;

    press_view(&browser, "check")?;
    browser.wait_for_element("#check-view[data-findings]")?;
    for fold in ["#cause button", "[data-findings-of=record-crc] > button"] {
        browser.wait_for_element(fold)?;
        tab_to(&browser, fold)?;
        browser.press("Enter")?;
    }
    browser.wait_for_element("[data-finding] button")?;
    tab_to(&browser, "[data-finding] button")?;
    browser.press("Enter")?;
    browser.wait_for("where the finding leads", |browser| {
        Ok(!browser.exists("#check-view")?)
    })?;

    // The palette opens a view by its name.
    browser.press("Control+k")?;
    browser.wait_for("the palette", |browser| {
        is_focused(browser, "#palette-query")
    })?;
    browser.type_in(&english("nav.check").to_lowercase())?;
    browser.press("Enter")?;
    browser.wait_for_element("#check-view")?;
    browser.press("Control+k")?;
    browser.wait_for("the palette", |browser| {
        is_focused(browser, "#palette-query")
    })?;
    browser.press("Escape")?;
    browser.wait_for("no palette", |browser| Ok(!browser.exists("#palette")?))?;

    browser.press("?")?;
    browser.wait_for("the keys", |browser| is_focused(browser, "#help-close"))?;
    browser.press("Enter")?;
    browser.wait_for("no list of keys", |browser| {
        Ok(!browser.exists("#help-close")?)
    })?;
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

/// Numbers are copied as plain digits, rows with tabs, and bytes as hex or as Java literals.
#[test]
fn numbers_rows_and_bytes_can_be_copied() -> Result<()> {
    let browser = Browser::at_sample(
        "flipped-byte",
        "&view=bytes&place=commitlog/00000000000000000000@7074,616",
    )?;
    watch_clipboard(&browser)?;
    browser.wait_for_element("[data-field='magicCode'] button")?;
    browser.click("[data-field='magicCode'] button")?;
    browser.wait_for("its bytes", |browser| {
        Ok(browser.text("#hex .run.on")? == "da a3 20 a7")
    })?;
    browser.click("#copy-hex")?;
    wait_copied(&browser, "hex", |text| text == "da a3 20 a7")?;
    browser.click("#copy-java")?;
    wait_copied(&browser, "Java's bytes", |text| {
        text.contains("(byte) 0xda")
    })?;

    press_view(&browser, "messages")?;
    browser.wait_for_element("#messages tr[data-offset]")?;
    let offset = browser.data("#messages tr[data-offset]", "offset")?;
    browser.click("#messages tr[data-offset] .c-topic")?;
    browser.press("Shift+C")?;
    wait_copied(&browser, "the row", |text| {
        text.contains('\t') && text.contains(&offset)
    })?;

    press_view(&browser, "recovery")?;
    let marker = "#map .process-offset";
    browser.click(&format!("{marker} text"))?;
    let exact = browser.data(marker, "value")?;
    browser.press("c")?;
    wait_copied(&browser, "the exact number", |text| text == exact)?;
    Ok(())
}

#[test]
fn the_start_page_animation_plays_until_the_user_acts() -> Result<()> {
    let browser = Browser::start()?;
    browser.goto(Page::shared()?.url())?;
    let step = |browser: &Browser| browser.data(".picture", "step");
    browser.wait_for_element(".picture[data-playing=true]")?;
    let first = step(&browser)?;
    browser.wait_for("another step", |browser| Ok(step(browser)? != first))?;
    browser.press("Tab")?;
    browser.wait_for_element(".picture[data-playing=false]")?;
    browser.click("#picture-play")?;
    browser.wait_for_element(".picture[data-playing=true]")?;
    Ok(())
}

/// Cancel returns to the start page, from which another store can be opened, or to the open store.
#[test]
fn long_work_shows_progress_and_can_be_cancelled() -> Result<()> {
    let file = std::env::temp_dir().join(format!("storescope-{}-large.tar.gz", std::process::id()));
    std::fs::write(&file, large_archive()?)?;
    let browser = Browser::on_start_page()?;
    browser.drop_paths("#drop", &[&file])?;
    browser.wait_for_element("#working progress[value]")?;
    let text = browser.text("#working")?;
    assert!(text.contains("MiB") || text.contains("GiB"), "{text}");
    browser.click_while_busy("#cancel")?;
    browser.wait_for("the start page", |browser| {
        Ok(browser.exists("#drop")? && !browser.exists("#working")?)
    })?;
    browser.click(".sample[data-id='torn-tail']")?;
    let advice = browser.advice()?;
    browser.drop_paths("body", &[&file])?;
    browser.wait_for_element("#working progress[value]")?;
    browser.click_while_busy("#cancel")?;
    browser.wait_for_element("#verdict")?;
    assert_eq!(browser.advice()?, advice);
    std::fs::remove_file(&file)?;
    Ok(())
}

/// Returns a `.tar.gz` with a 2 GiB commit log. It repeats one compressed MiB, so it is quick to
/// create.
fn large_archive() -> Result<Vec<u8>> {
    const CHUNK: usize = 1 << 20;
    const CHUNKS: usize = 2048;
    let gzip = |bytes: &[u8]| -> Result<Vec<u8>> {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
        encoder.write_all(bytes)?;
        Ok(encoder.finish()?)
    };
    let mut header = tar::Header::new_gnu();
    header.set_path("store/commitlog/00000000000000000000")?;
    header.set_size((CHUNK * CHUNKS) as u64);
    header.set_mode(0o644);
    header.set_cksum();
    let noise: Vec<u8> = (0..CHUNK as u32)
        .map(|at| ((at / 64).wrapping_mul(2_654_435_761) >> 24) as u8)
        .collect();
    let mut archive = gzip(header.as_bytes())?;
    let chunk = gzip(&noise)?;
    for _ in 0..CHUNKS {
        archive.extend(&chunk);
    }
    archive.extend(gzip(&[0; 1024])?);
    Ok(archive)
}

/// Opens a lesson from the start page, answers its question, and follows the explanation to the
/// deciding step.
fn take_a_lesson(browser: &Browser) -> Result<()> {
    let lesson = "#sample-05-one-bit";
    press_course_contents(browser)?;
    tab_to(browser, lesson)?;
    browser.press("Enter")?;
    browser.wait_for_element("#lesson .choice")?;
    assert!(
        !browser.exists("#lesson-verdict")?,
        "the answer is shown before the user has chosen"
    );
    tab_to(browser, "[data-choice='2']")?;
    browser.press("Enter")?;
    browser.wait_data("#lesson-verdict", "right", "true")?;
    tab_to(browser, "#lesson-see")?;
    browser.press("Enter")?;
    browser.wait_for_element("#verdict")
}

#[test]
fn a_lesson_can_be_taken_by_keyboard_in_each_language() -> Result<()> {
    let browser = Browser::start()?;
    browser.goto(Page::shared()?.url())?;
    take_a_lesson(&browser)?;
    assert!(browser.advice()?.contains("112"));

    tab_to(&browser, "#menu")?;
    browser.press("Enter")?;
    tab_to(&browser, "#language")?;
    browser.press("Enter")?;
    tab_to(&browser, ".logo")?;
    browser.press("Enter")?;
    take_a_lesson(&browser)?;
    let is_han = |letter: char| ('\u{4e00}'..='\u{9fff}').contains(&letter);
    assert!(browser.text("#verdict")?.contains(is_han));
    assert_eq!(browser.console_errors()?, [""; 0]);
    Ok(())
}

#[test]
fn the_lessons_lead_on_to_each_other_and_the_course_shows_the_progress() -> Result<()> {
    let browser = Browser::start()?;
    browser.goto(Page::shared()?.url())?;
    browser.open_course_contents()?;
    browser.click("#course-next")?;
    browser.click("[data-choice='0']")?;
    browser.click("#lesson-next")?;
    browser.wait_for("the second lesson", |browser| {
        Ok(has_text(
            &browser.text("#lesson-number")?,
            "lesson.number",
            &[("number", "2")],
        ))
    })?;
    browser.click(".logo")?;
    browser.open_course_contents()?;
    browser.wait_for("the progress", |browser| {
        Ok(has_text(
            &browser.text("#course-progress")?,
            "first.lessons.progress",
            &[("done", "1")],
        ))
    })
}
