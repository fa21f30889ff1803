//! Operates every figure of the essays, and the random exercise.
//! `crates/engine/src/tests/course/figures.rs` checks the numbers in the captions.

use e2e::{Browser, Page, Result};
use flate2::{Compression, write::GzEncoder};
use serde_json::json;
use std::io::Write;
use std::path::Path;

/// What the reader does, by a selector within a figure.
enum Action {
    Click(&'static str),
    /// Clicks the button of a control.
    Press(&'static str),
    /// Clicks one of the values of a control.
    Choose(&'static str, u32),
    /// Moves the slider of a control to a value.
    Slide(&'static str, u32),
}
use Action::{Choose, Click, Press, Slide};

/// A figure, what the reader does, and a part of the resulting caption and of the consumer's words.
type Experiment = (&'static str, &'static [Action], &'static str, &'static str);

const FLIP: Action = Click("[data-letter='5']");
const UNPLUG: Action = Press("unplugged");

#[rustfmt::skip]
const ROCKETMQ: [Experiment; 12] = [
    ("flush", &[Press("flushed"), Press("sent"), UNPLUG], "1 is lost", "pay 110, and waits"),
    ("queues", &[Press("without-queues")], "8 queue entries are rebuilt", "pay 130"),
    ("dispatch", &[Press("stalled"), Press("sent")], "1 message is in the log", "110, and waits"),
    ("abort", &[Choose("crash", 0), Choose("version", 1)], "file 4", "pay 130"),
    ("checkpoint", &[UNPLUG, Slide("log-time", 18)], "0:15", "pay 130"),
    ("scan", &[Click("[data-message='1']"), FLIP], "processOffset 150", "pay 100, and waits"),
    ("unscanned", &[FLIP], "instead of pay 100", "pay 900"),
    ("replay", &[Slide("on-disk", 3), Slide("queued", 6), UNPLUG], "3 queue entries", "110, and"),
    ("resume", &[Slide("committed", 8), UNPLUG], "3 messages again", "pay 100"),
    (
        "retention", &[Press("days"), Press("days"), Press("days"), Press("returned")],
        "2 payments are never", "receives pay 130",
    ),
    ("broadcast", &[Press("replaced"), Choose("from-first", 1)], "2 payments again", "pay 100"),
    ("rocketmq-all", &[Click("[data-message='0']"), FLIP], "1 damaged message", "pay 120"),
];

#[rustfmt::skip]
const KAFKA: [Experiment; 8] = [
    ("segments", &[Press("sent"), Click("[data-message='5']")], "batch 4–5", "pay 150"),
    ("marker", &[Choose("crash", 0)], "Nothing is scanned", "pay 180"),
    ("recovery-point", &[UNPLUG, Slide("recovery-point", 7)], "segment 6", "pay 180"),
    ("checksum", &[Slide("on-disk", 7), UNPLUG], "6–7 is incomplete", "pay 150, and waits"),
    ("hidden", &[FLIP], "fails at offset 3", "pay 120, and is stuck"),
    ("kafka-resume", &[Slide("committed", 9), UNPLUG], "resumes at 6", "nothing"),
    ("replicas", &[UNPLUG, Choose("leader", 3), Press("equalized")], "1 acknowledged", "pay 170"),
    (
        "kafka-all", &[Click("[data-message='0']"), FLIP, Slide("recovery-point", 0)],
        "9 records are lost", "nothing",
    ),
];

/// Without motion, a figure shows its result at once.
fn set_motion(browser: &Browser, value: &str) -> Result<()> {
    let features = json!({ "features": [{ "name": "prefers-reduced-motion", "value": value }] });
    browser
        .cdp("Emulation.setEmulatedMedia", &features)
        .map(drop)
}

/// Opens a page of the course, and waits until all its figures are drawn.
pub fn open_course(page: &Page, link: &str) -> Result<Browser> {
    let browser = Browser::start()?;
    set_motion(&browser, "reduce")?;
    browser.goto(&format!("{}#{link}", page.url()))?;
    wait_for_figures(&browser)?;
    Ok(browser)
}

fn wait_for_figures(browser: &Browser) -> Result<()> {
    browser.wait_for("the figures", |browser| {
        Ok(browser.exists("figure")?
            && !browser.exists("#first, #prerendered, .figure.waiting, figure[aria-busy=true]")?)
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
    for (figure, actions, caption, received) in experiments {
        let click = |css: &str| browser.click(&format!("#figure-{figure} {css}"));
        for action in *actions {
            match action {
                Click(css) => click(css)?,
                Press(control) => click(&format!("[data-control={control}]"))?,
                Choose(control, value) => {
                    click(&format!("[data-control={control}] [data-value='{value}']"))?
                }
                Slide(control, value) => {
                    let slider = format!("#figure-{figure} [data-control={control}]");
                    browser.fill(&slider, &value.to_string())?;
                }
            }
            wait_for_figures(&browser)?;
        }
        wait_for_caption(&browser, figure, caption)?;
        let billing = browser.text(&format!("#figure-{figure} [data-group=billing]"))?;
        assert!(
            billing.replace('\u{a0}', " ").contains(received),
            "{figure}: {billing}"
        );
    }
    let tallest =
        "return Math.max(...[...document.querySelectorAll('figure')].map(it => it.offsetHeight))";
    let tallest = browser.js(tallest, &json!([]))?;
    assert!(
        tallest.as_u64().is_some_and(|height| height <= 720),
        "{tallest}"
    );

    let state = browser.data(&format!("#figure-{essay}-all"), "state")?;
    let link = browser.wait_for_hash(&format!("figure.{essay}-all={state}"))?;
    let student = open_course(Page::shared()?, link.trim_start_matches('#'))?;
    for (figure, _, caption, _) in experiments {
        wait_for_caption(&student, figure, caption)?;
    }
    student.click(&format!("#figure-{essay}-all .reset"))?;
    wait_for_caption(&student, &format!("{essay}-all"), "is running")?;
    student.click("#section-designs a")?;
    student.wait_for_element("#designs #two-topics figure + figure")?;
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
    let browser = open_course(
        Page::shared()?,
        "course=rocketmq&figure=scan&figure.scan=letter:5",
    )?;
    browser.js(
        "document.querySelector('#figure-scan [data-control=step]').focus()",
        &json!([]),
    )?;
    for key in ["Home", "ArrowRight", "ArrowRight"] {
        browser.press(key)?;
    }
    wait_for_caption(&browser, "scan", "ship #1 matches")?;
    assert_eq!(browser.count("#figure-scan .look-verified")?, 2);
    for key in ["End", "ArrowLeft", "ArrowLeft"] {
        browser.press(key)?;
    }
    browser.click("#play-scan")?;
    wait_for_caption(&browser, "scan", "3 messages are lost")?;
    browser.wait_for_element("#play-scan[aria-pressed=false]")?;

    // An answer is graded, and plays through to the consumer.
    set_motion(&browser, "no-preference")?;
    for (choice, is_right) in [(2, "false"), (3, "true")] {
        browser.click(&format!(
            "#section-dispatch .questions [data-value='{choice}']"
        ))?;
        browser.wait_data("#section-dispatch [data-right]", "right", is_right)?;
    }
    wait_for_caption(&browser, "dispatch", "No message is lost")
}

#[test]
fn an_essay_is_complete_without_scripts_and_nothing_moves_when_it_comes_alive() -> Result<()> {
    const LAYOUT: &str = "return [document.title, ...[...document.querySelectorAll('main :is(p, li, figure, .cell, button)')]
        .map(it => [it.getBoundingClientRect(), it.textContent.replaceAll('\\n', '')])
        .map(([box, text]) => [box.x, box.y, box.width, box.height].map(Math.round) + text)]";
    let browser = Browser::start()?;
    for (page, width) in [("rocketmq.html", 1280), ("kafka.zh.html", 390)] {
        browser.set_viewport(width, 720)?;
        let open = |has_scripts: bool| {
            browser.cdp(
                "Emulation.setScriptExecutionDisabled",
                &json!({ "value": !has_scripts }),
            )?;
            browser.goto(&format!("{}{page}", Page::shared()?.url()))
        };
        open(false)?;
        assert!(
            browser.exists("[property='og:title']")? && browser.count("#prerendered figure")? >= 8
        );
        let built: Vec<String> = serde_json::from_value(browser.js(LAYOUT, &json!([]))?)?;
        open(true)?;
        wait_for_figures(&browser)?;
        let alive: Vec<String> = serde_json::from_value(browser.js(LAYOUT, &json!([]))?)?;
        assert_eq!(
            built.iter().zip(&alive).find(|(a, b)| a != b),
            None,
            "{page}"
        );
        assert_eq!(built.len(), alive.len());

        let dist = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../dist");
        let mut packed = GzEncoder::new(Vec::new(), Compression::default());
        for file in [page, "style.css", "icon.svg"] {
            packed.write_all(&std::fs::read(dist.join(file))?)?;
        }
        assert!(packed.finish()?.len() < 100_000);
    }
    Ok(())
}

#[test]
fn a_released_link_shows_its_section_without_the_application() -> Result<()> {
    let browser = Browser::start()?;
    browser.cdp("Network.enable", &json!({}))?;
    browser.cdp("Network.setBlockedURLs", &json!({ "urls": ["*/web.js"] }))?;
    browser.goto(&format!(
        "{}#course=kafka&figure=hidden",
        Page::shared()?.url()
    ))?;
    browser.wait_for("the section", |it| {
        crate::first_screen::is_in_viewport(it, "#prerendered #figure-hidden .rows")
    })?;
    assert!(!browser.exists("#drop")?);
    Ok(())
}

#[test]
fn a_figure_opens_on_the_timeline_and_back_returns_to_it() -> Result<()> {
    for (essay, figure, pointer, end) in [
        ("rocketmq", "scan", "/marks/processOffset/after", 300),
        ("kafka", "checksum", "/partitions/0/logEnd/after", 2),
    ] {
        let browser = open_course(
            Page::shared()?,
            &format!("course={essay}&figure.{figure}=message:1"),
        )?;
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
fn a_lesson_draws_the_missed_messages_and_leads_back_to_its_section() -> Result<()> {
    let browser = open_course(Page::shared()?, "course=rocketmq")?;
    let ways_back = [
        "history.back()",
        "document.querySelector('#to-essay').click()",
    ];
    for ((section, missed), way_back) in [("retention", "37"), ("broadcast", "59")]
        .into_iter()
        .zip(ways_back)
    {
        browser.click(&format!("#section-{section} .practice a"))?;
        browser.click("#lesson .choice")?;
        browser.wait_for("the missed messages", |it| {
            Ok(it.text("#lesson-queue .look-rejected")?.contains(missed))
        })?;
        browser.js(way_back, &json!([]))?;
        wait_for_figures(&browser)?;
        browser.wait_for("the section", |it| {
            crate::first_screen::is_in_viewport(it, &format!("#section-{section} h2"))
        })?;
    }
    Ok(())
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
        browser.wait_for_element(".pointer")?;
        assert!(browser.text("#score")?.contains("0 of 1"));
    }
    browser.click(".reread")?;
    browser.wait_for_hash("course=kafka&figure=").map(drop)
}

#[test]
fn the_essays_are_downloaded_only_when_one_is_opened() -> Result<()> {
    let browser = Browser::on_start_page()?;
    browser.wait_for_element("#picture-play")?;
    let script = "const names = performance.getEntriesByType('resource').map(it => it.name);
        const texts = names.filter(it => it.endsWith('.json')).map(async it => (await fetch(it)).text());
        return Promise.all(texts).then(all => all.some(it => it.includes('\"essay.')))";
    assert_eq!(browser.js(script, &json!([]))?, false);
    assert!(crate::first_screen::is_in_viewport(&browser, "#to-course")?);
    browser.click("#to-course")?;
    browser.click("#app [data-course=kafka]")?;
    wait_for_figures(&browser)?;
    assert_eq!(browser.js(script, &json!([]))?, true);
    browser.click("#language")?;
    wait_for_caption(&browser, "marker", "正在运行")?;
    assert_eq!(
        browser.js("return location.pathname", &json!([]))?,
        "/kafka.zh.html"
    );
    Ok(())
}

#[test]
fn the_essays_work_in_the_program_and_in_the_single_file() -> Result<()> {
    let page = Page::open_without_store()?;
    let browser = open_course(&page, "course=kafka&figure.checksum=letter:1")?;
    wait_for_caption(&browser, "checksum", "ends at offset 4")?;
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../dist/alone.html");
    browser.goto(&format!(
        "file://{}#course&figure.scan=letter:1",
        file.canonicalize()?.display()
    ))?;
    wait_for_caption(&browser, "scan", "processOffset 750")
}
