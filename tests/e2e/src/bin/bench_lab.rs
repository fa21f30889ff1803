//! The crash lab's part of `cargo xtask bench`: how long it takes from an edit to the outcome that it leads to, on each sample store.
//!
//! An edit is pressed as a person does it, and the outcome is there when the next frame shows it.

use e2e::{Browser, Page, Result};
use serde_json::json;

/// Presses a button of the lab, and gives the milliseconds until the view shows the outcome after so many edits.
const EDIT: &str = r##"
    const [button, wanted] = arguments;
    const start = performance.now();
    document.querySelector(button).click();
    do await new Promise(requestAnimationFrame);
    while (document.querySelector("#lab-view")?.dataset.happened !== wanted);
    return performance.now() - start;
"##;

/// After the first the other way, and there again.
const ROUNDS: usize = 5;

fn main() -> Result<()> {
    let page = Page::serve()?;
    let browser = Browser::at_full_speed()?;
    browser.set_viewport(1280, 720)?;
    browser.goto(page.url())?;
    let samples = "const index = await fetch('samples/index.json'); return (await index.json()).map(sample => sample.id)";
    let samples = browser.js(samples, &json!([]))?;
    let mut slowest = 0.0f64;
    for sample in samples.as_array().into_iter().flatten() {
        let sample = sample.as_str().unwrap_or_default();
        browser.goto("about:blank")?;
        browser.goto(&format!("{}#sample={sample}", page.url()))?;
        browser.wait_for("the verdict", |browser| browser.exists(".workbench"))?;
        browser.show("lab")?;
        let mut times = Vec::new();
        for round in 0..ROUNDS {
            let (button, wanted) = match (round, round % 2) {
                (0, _) => ("[data-do='flip']", "1"),
                (_, 0) => ("#lab-redo", "1"),
                _ => ("#lab-undo", "0"),
            };
            browser.wait_for("a place to damage", |browser| {
                browser.exists("[data-do='flip']")
            })?;
            let time = browser.js(EDIT, &json!([button, wanted]))?;
            times.push(time.as_f64().ok_or("no time")?);
        }
        times.sort_by(f64::total_cmp);
        slowest = slowest.max(times[ROUNDS / 2]);
    }
    println!(
        "| crash lab, the slowest sample: from an edit to its outcome | {slowest:.0} ms | 100 |"
    );
    Ok(())
}
