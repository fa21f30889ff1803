//! The part of `cargo xtask bench` that looks whether the page stays smooth: a table of a million rows, and a timeline of as many steps as
//! thousands of partitions give. What a person does is done in each frame, and how long the frames take is counted.

use e2e::{Browser, Page, Result};
use serde_json::{Value, json};
use std::{env, path::PathBuf};

/// Does something in each of 120 frames, and gives how long each took.
const FRAMES: &str = r##"
    const [what] = arguments;
    const grid = document.querySelector(".grid-area");
    const click = id => document.getElementById(id).click();
    const area = document.querySelector(".map-area");
    const point = (type, x) => {
        const { left, top, height } = area.getBoundingClientRect();
        const at = { clientX: left + x, clientY: top + height / 2, buttons: 1, pointerId: 1, bubbles: true };
        area.dispatchEvent(new PointerEvent(type, at));
    };
    const acts = {
        scroll: () => grid.scrollTop += 400,
        jump: frame => { if (frame % 6 === 0) grid.scrollTop = Math.random() * grid.scrollHeight },
        zoom: frame => { if (frame % 6 === 0) click(frame % 60 < 30 ? "zoom-in" : "zoom-out") },
        pan: frame => point(frame === 0 ? "pointerdown" : "pointermove", 400 + 200 * Math.sin(frame / 20)),
        play: frame => { if (frame === 0) click("play") },
        steps: frame => { if (frame % 3 === 0) click("next-step") },
    };
    const frame = () => new Promise(requestAnimationFrame);
    if (what === "pan") {
        // The whole log has nowhere to go.
        click("zoom-in");
        await frame();
    }
    const times = [];
    let last = await frame();
    for (let number = 0; number < 120; number++) {
        acts[what](number);
        const now = await frame();
        times.push(now - last);
        last = now;
    }
    if (what === "pan") point("pointerup", 400);
    if (what === "play" && document.querySelector("#play[aria-pressed=true]")) click("play");
    return times;
"##;

fn main() -> Result<()> {
    let mut stores = env::args().skip(1).map(PathBuf::from);
    let (Some(rows), Some(steps)) = (stores.next(), stores.next()) else {
        return Err("bench_frames STORE-WITH-ROWS STORE-WITH-STEPS".into());
    };
    let browser = Browser::at_full_speed()?;
    browser.set_viewport(1280, 720)?;

    let opened = Page::open(&rows, &[])?;
    browser.goto(opened.url())?;
    browser.click("[data-view='messages']")?;
    browser.wait_data("#messages-count", "done", "true")?;
    println!(
        "frames: a table of {} rows",
        browser.data("#messages", "rows")?
    );
    for act in ["scroll", "jump"] {
        measure(&browser, act)?;
    }

    let opened = Page::open(&steps, &[])?;
    browser.goto(opened.url())?;
    browser.wait_for("the verdict", |browser| browser.exists("#position"))?;
    println!(
        "frames: a timeline of {} steps",
        browser.data("#position", "of")?
    );
    for act in ["steps", "zoom", "pan", "play"] {
        measure(&browser, act)?;
    }
    Ok(())
}

fn measure(browser: &Browser, act: &str) -> Result<()> {
    let times = browser.js(FRAMES, &json!([act]))?;
    let mut times: Vec<f64> = times
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(Value::as_f64)
        .collect();
    times.sort_by(f64::total_cmp);
    let fast = times.iter().filter(|time| **time < 20.0).count();
    println!(
        "frames: {act}: {} of 100 under 20 ms (wanted 95), the longest {:.0} ms",
        fast * 100 / times.len().max(1),
        times.last().copied().unwrap_or_default()
    );
    Ok(())
}
