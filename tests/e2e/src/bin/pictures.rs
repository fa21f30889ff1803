//! Takes the manual's screenshots, using the samples that real brokers wrote.
//! `cargo xtask pictures` runs this program.

use e2e::{Browser, ColourScheme, Page, Result};
use std::{env, path::PathBuf};

fn main() -> Result<()> {
    let folder = PathBuf::from(env::args().nth(1).ok_or("pictures FOLDER")?);
    let page = Page::serve()?;
    let browser = Browser::start_cold()?;
    browser.set_viewport(1280, 720)?;
    browser.set_colour_scheme(ColourScheme::Light)?;
    let open = |sample: &str| -> Result<()> {
        browser.goto(page.url())?;
        browser.click(&format!("#app .sample[data-id='{sample}']"))?;
        browser.move_pointer_away()?;
        browser.advice()?;
        browser.wait_for("the final result", |browser| {
            Ok(!browser.exists("#provisional")?)
        })?;
        browser.wait_until_idle()
    };

    open("default-rocketmq")?;
    browser.screenshot(folder.join("recovery-rocketmq.png"))?;
    browser.click("#state-repaired")?;
    browser.move_pointer_away()?;
    browser.wait_data("#timeline", "shownState", "repaired")?;
    browser.wait_until_idle()?;
    browser.screenshot(folder.join("recovery-repaired.png"))?;

    browser.set_viewport(1280, 560)?;
    browser.goto(&format!(
        "{}#course&figure=scan&figure.scan=message:4,letter:5&projector=1",
        page.url()
    ))?;
    browser.wait_for_element("#figure-scan")?;
    browser.screenshot(folder.join("course.png"))?;
    browser.set_viewport(1280, 720)?;

    browser.set_colour_scheme(ColourScheme::Dark)?;
    open("default-kafka")?;
    browser.screenshot(folder.join("recovery-kafka.png"))
}
