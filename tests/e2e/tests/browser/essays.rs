//! Operates every figure of the essays, and the random exercise. `tests/course/figures.rs` checks
//! the numbers in the captions.

use e2e::{Browser, Page, Result};
use serde_json::json;
use std::path::Path;

/// What the reader does, by a selector within a figure.
enum Action {
    Click(&'static str),
    /// Moves the slider of a control to a value.
    Slide(&'static str, u32),
}
use Action::{Click, Slide};

/// A figure, what the reader does, the state in the link, and a part of the resulting caption.
type Experiment = (&'static str, &'static [Action], &'static str, &'static str);

#[rustfmt::skip]
const ROCKETMQ: [Experiment; 8] = [
    (
        "flush",
        &[Click("[data-control=flushed]"), Click("[data-control=sent]"), Click("[data-control=unplugged]")],
        "sent:5,flushed:4,unplugged:1", "1 is lost",
    ),
    (
        "queues", &[Click("[data-message='6']"), Click("[data-control=without-queues]")],
        "message:6,without-queues:1", "8 queue entries are rebuilt",
    ),
    (
        "abort", &[Click("[data-control=crash] [data-value='0']"), Click("[data-control=version] [data-value='1']")],
        "version:1,crash:0", "file 4",
    ),
    ("checkpoint", &[Slide("log-time", 18), Slide("index-time", 20)], "log-time:18,index-time:20", "0:15"),
    ("scan", &[Click("[data-message='1']"), Click("[data-letter='1']")], "message:1,letter:1", "processOffset 150"),
    ("replay", &[Slide("on-disk", 3), Slide("queued", 6)], "on-disk:3,queued:6", "3 queue entries"),
    ("resume", &[Slide("committed", 8)], "committed:8", "6 messages again"),
    ("rocketmq-all", &[Click("[data-message='2']"), Slide("queue-time", 32)], "queue-time:32,message:2", "1 damaged message"),
];

#[rustfmt::skip]
const KAFKA: [Experiment; 7] = [
    ("segments", &[Click("[data-control=sent]"), Click("[data-message='5']")], "sent:4,message:5", "batch 4–5"),
    ("marker", &[Click("[data-control=crash] [data-value='0']")], "crash:0", "Nothing is scanned"),
    ("recovery-point", &[Slide("recovery-point", 7), Slide("watermark", 2)], "recovery-point:7,watermark:2", "segment 6"),
    ("checksum", &[Click("[data-letter='3']"), Slide("on-disk", 7)], "letter:0,on-disk:7", "6–7 is incomplete"),
    ("hidden", &[Click("[data-control=crash] [data-value='1']")], "crash:1", "ends at offset 3"),
    ("kafka-resume", &[Slide("committed", 9)], "committed:9", "resumes at 6"),
    ("kafka-all", &[Click("[data-message='0']"), Slide("recovery-point", 0)], "recovery-point:0,message:0", "9 records are lost"),
];

/// Opens a page of the course, and waits until all its figures are drawn.
pub fn open_course(page: &Page, link: &str) -> Result<Browser> {
    let browser = Browser::start()?;
    browser.goto(&format!("{}#{link}", page.url()))?;
    wait_for_figures(&browser)?;
    Ok(browser)
}

fn wait_for_figures(browser: &Browser) -> Result<()> {
    browser.wait_for("the figures", |browser| {
        Ok(browser.exists("figure")?
            && !browser.exists("#first, .figure.waiting, figure[aria-busy=true]")?)
    })
}

fn wait_for_caption(browser: &Browser, figure: &str, part: &str) -> Result<()> {
    browser.wait_for(&format!("{figure} to say {part}"), |browser| {
        let caption = browser
            .text(&format!("#figure-{figure} .caption"))?
            .replace('\u{a0}', " ");
        if caption.contains(part) {
            Ok(true)
        } else {
            Err(caption.into())
        }
    })
}

fn run_experiments(essay: &str, experiments: &[Experiment]) -> Result<()> {
    let browser = open_course(Page::shared()?, &format!("course={essay}"))?;
    assert_eq!(browser.count("figure")?, experiments.len() as u64);
    for (figure, actions, state, caption) in experiments {
        for action in *actions {
            match action {
                Click(css) => browser.click(&format!("#figure-{figure} {css}"))?,
                Slide(control, value) => {
                    let slider = format!("#figure-{figure} [data-control={control}]");
                    browser.fill(&slider, &value.to_string())?;
                }
            }
            wait_for_figures(&browser)?;
        }
        browser.wait_data(&format!("#figure-{figure}"), "state", state)?;
        wait_for_caption(&browser, figure, caption)?;
        browser.wait_for_hash(&format!("figure.{figure}={state}"))?;
    }

    let student = open_course(Page::shared()?, browser.hash()?.trim_start_matches('#'))?;
    for (figure, _, _, caption) in experiments {
        wait_for_caption(&student, figure, caption)?;
        student.click(&format!("#figure-{figure} .reset"))?;
        student.wait_data(&format!("#figure-{figure}"), "state", "")?;
    }
    student.click("#section-designs a")?;
    student.wait_for_element("#designs")?;
    let errors = [browser.console_errors()?, student.console_errors()?];
    assert_eq!(errors.concat(), Vec::<String>::new());
    Ok(())
}

#[test]
fn every_rocketmq_figure_follows_its_controls_and_its_link() -> Result<()> {
    run_experiments("rocketmq", &ROCKETMQ)
}

#[test]
fn every_kafka_figure_follows_its_controls_and_its_link() -> Result<()> {
    run_experiments("kafka", &KAFKA)
}

#[test]
fn the_steps_of_a_figure_are_scrubbed_by_keyboard_and_played() -> Result<()> {
    let browser = open_course(Page::shared()?, "course=rocketmq&figure=scan")?;
    browser.js(
        "document.querySelector('#figure-scan [data-control=step]').focus()",
        &json!([]),
    )?;
    for key in ["Home", "ArrowRight", "ArrowRight"] {
        browser.press(key)?;
    }
    wait_for_caption(&browser, "scan", "Order 2 matches")?;
    assert_eq!(browser.count("#figure-scan .look-verified")?, 2);
    for key in ["End", "ArrowLeft", "ArrowLeft"] {
        browser.press(key)?;
    }
    browser.click("#play-scan")?;
    wait_for_caption(&browser, "scan", "3 messages are lost")?;
    browser.wait_for_element("#play-scan[aria-pressed=false]")
}

#[test]
fn a_figure_opens_on_the_timeline_and_back_returns_to_it() -> Result<()> {
    for (essay, figure, pointer, end) in [
        ("rocketmq", "scan", "/marks/processOffset/after", 300),
        ("kafka", "checksum", "/partitions/0/logEnd/after", 2),
    ] {
        let browser = open_course(Page::shared()?, &format!("course={essay}"))?;
        let id = format!("#figure-{figure}");
        browser.click(&format!("{id} [data-message='2']"))?;
        browser.wait_data(&id, "state", "message:2")?;
        browser.click(&format!("{id} .to-timeline"))?;
        browser.wait_for_element(".workbench[data-shown=recovery] #map .process-offset")?;
        assert_eq!(browser.outcome()?.pointer(pointer), Some(&json!(end)));

        browser.js("history.back()", &json!([]))?;
        browser.wait_data(&id, "state", "message:2")?;
        wait_for_figures(&browser)?;
        let heading = format!("#section-{figure} h2");
        browser.wait_for("the figure's section", |it| {
            crate::first_screen::is_in_viewport(it, &heading)
        })?;
    }
    Ok(())
}

#[test]
fn a_figure_fills_a_projector() -> Result<()> {
    let browser = open_course(Page::shared()?, "course=rocketmq")?;
    for figure in ["scan", "rocketmq-all"] {
        let id = format!("#figure-{figure}");
        browser.click(&format!("{id} .project"))?;
        browser.wait_for_hash("projector=1")?;
        browser.wait_for("the figure alone", |it| {
            crate::first_screen::is_in_viewport(it, &id)
        })?;
        let share = "return document.querySelector(arguments[0]).offsetWidth / innerWidth";
        assert!(browser.js(share, &json!([id]))?.as_f64() > Some(0.9));
        browser.press("Escape")?;
        browser.wait_for_element("#course:not(.projected)")?;
    }
    Ok(())
}

#[test]
fn a_projector_shows_a_figure_even_if_the_link_names_one_of_another_essay() -> Result<()> {
    let browser = open_course(Page::shared()?, "course=kafka&figure=scan&projector=1")?;
    assert!(crate::first_screen::is_in_viewport(
        &browser,
        "#figure-segments"
    )?);
    browser.press("Escape")?;
    browser.wait_for_element("#course:not(.projected)")
}

#[test]
fn back_from_a_lesson_returns_to_its_section() -> Result<()> {
    let browser = open_course(Page::shared()?, "course=rocketmq")?;
    browser.click("#section-replay .practice a")?;
    browser.wait_for_element("#lesson .choice")?;
    browser.js("history.back()", &json!([]))?;
    wait_for_figures(&browser)?;
    browser.wait_for("the section", |it| {
        crate::first_screen::is_in_viewport(it, "#section-replay h2")
    })
}

#[test]
fn a_random_crash_hides_its_result_until_it_is_predicted() -> Result<()> {
    let browser = open_course(Page::shared()?, "course=exercises")?;
    for essay in ["rocketmq", "kafka"] {
        browser.click(&format!("[data-another={essay}]"))?;
        let link = browser.wait_for_hash(&format!("figure.{essay}-exercise=seed:"))?;
        println!("the random exercise is {link}");
        wait_for_figures(&browser)?;
        assert!(!browser.exists(".look-verified, .pointer, .to-timeline, [data-right]")?);
        assert!(browser.exists("[data-control=checked][aria-disabled=true]")?);
        // No crash leaves an empty log without losing a message.
        for question in ["guess-start", "guess-end", "guess-lost"] {
            browser.click(&format!("[data-control={question}] [data-value='1']"))?;
        }
        browser.click("[data-control=checked]")?;
        browser.wait_for_element("[data-right=false]")?;
        assert_eq!(browser.count("[data-right]")?, 3);
        browser.fill("[data-control=step]", "99")?;
        browser.wait_for_element(".pointer")?;
    }
    Ok(())
}

#[test]
fn the_essays_are_downloaded_only_when_one_is_opened() -> Result<()> {
    let browser = Browser::on_start_page()?;
    browser.wait_for_element("#picture-play")?;
    let script = "const names = performance.getEntriesByType('resource').map(it => it.name);
        const texts = names.filter(it => it.endsWith('.json')).map(async it => (await fetch(it)).text());
        return Promise.all(texts).then(all => all.some(it => it.includes('\"essay.')))";
    assert_eq!(browser.js(script, &json!([]))?, false);
    browser.click("#to-kafka")?;
    wait_for_figures(&browser)?;
    assert_eq!(browser.js(script, &json!([]))?, true);
    browser.click("#language")?;
    wait_for_caption(&browser, "marker", "异常退出")
}

#[test]
fn the_essays_work_in_the_program_and_in_the_single_file() -> Result<()> {
    let page = Page::open_without_store()?;
    let browser = open_course(&page, "course=kafka")?;
    wait_for_caption(&browser, "checksum", "ends at offset 4")?;
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../dist/alone.html");
    browser.goto(&format!("file://{}#course", file.canonicalize()?.display()))?;
    wait_for_caption(&browser, "scan", "processOffset 750")
}
