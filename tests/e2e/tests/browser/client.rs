//! Tests the WebDriver client itself on a minimal document, so that a failure here is not a fault
//! of the storescope page.

use e2e::{Browser, ColourScheme, Page, Result, TempDir};
use serde_json::{Value, json};
use std::fs;

const STORE: [&str; 3] = [
    "abort",
    "commitlog/00000000000000000000",
    "consumequeue/%RETRY%group/0/00000000000000000000",
];

/// Writes a small store into a temporary directory.
fn on_disk() -> Result<TempDir> {
    let folder = TempDir::new("client", |_| {})?;
    for file in STORE {
        let file = folder.0.join("store").join(file);
        fs::create_dir_all(file.parent().unwrap_or(&folder.0))?;
        fs::write(file, [0; 64])?;
    }
    Ok(folder)
}

/// Opens an empty document from the page's server. The application must not be loaded, or it could
/// interfere at any time.
fn empty_page() -> Result<Browser> {
    let browser = Browser::start()?;
    browser.goto(&format!("{}zh.json", Page::shared()?.url()))?;
    browser.js("document.body.replaceChildren()", &json!([]))?;
    Ok(browser)
}

fn wait_for_names(browser: &Browser, expected: &[String]) -> Result<()> {
    browser.wait_for(&format!("{expected:?}"), |browser| {
        let names = browser.js("return window.names.toSorted()", &json!([]))?;
        if names == json!(expected) {
            return Ok(true);
        }
        Err(format!("there are {names}").into())
    })
}

#[test]
fn a_dropped_folder_arrives_with_all_its_files() -> Result<()> {
    let folder = on_disk()?;
    let browser = empty_page()?;
    browser.js(
        r#"
        window.names = [];
        const walk = entry => {
            if (entry.isFile) { names.push(entry.fullPath); return; }
            const reader = entry.createReader();
            const more = () => reader.readEntries(found => {
                if (found.length) { found.forEach(walk); more(); }
            });
            more();
        };
        const zone = document.createElement("p");
        zone.id = "zone";
        zone.textContent = "drop here";
        zone.ondragover = event => event.preventDefault();
        zone.ondrop = event => {
            event.preventDefault();
            if (event.isTrusted) [...event.dataTransfer.items].map(i => i.webkitGetAsEntry()).forEach(walk);
        };
        document.body.append(zone);
        "#,
        &json!([]),
    )?;
    browser.drop_paths("#zone", &[folder.0.join("store")])?;
    wait_for_names(&browser, &STORE.map(|file| format!("/store/{file}")))
}

#[test]
fn files_and_a_folder_can_be_chosen() -> Result<()> {
    let folder = on_disk()?;
    let browser = empty_page()?;
    browser.js(
        r#"
        for (const id of ["files", "folder"]) {
            const input = document.createElement("input");
            Object.assign(input, { id, type: "file", multiple: true, webkitdirectory: id === "folder" });
            input.onchange = () => window.names = [...input.files].map(f => f.webkitRelativePath || f.name);
            document.body.append(input);
        }
        window.names = [];
        "#,
        &json!([]),
    )?;
    let store = folder.0.join("store");
    browser.set_files("#files", &[store.join(STORE[0]), store.join(STORE[1])])?;
    wait_for_names(&browser, &["00000000000000000000".into(), "abort".into()])?;
    browser.set_files("#folder", &[&store])?;
    wait_for_names(&browser, &STORE.map(|file| format!("store/{file}")))
}

#[test]
fn clicks_and_keys_arrive_as_trusted_events() -> Result<()> {
    let browser = empty_page()?;
    browser.js(
        r#"
        const field = document.createElement("input");
        const button = document.createElement("button");
        button.textContent = "into the field";
        button.onclick = () => field.focus();
        document.body.append(button, field);
        window.keys = [];
        addEventListener("keydown", e => e.isTrusted && keys.push(`${e.shiftKey ? "shift " : ""}${e.code}`));
        "#,
        &json!([]),
    )?;
    assert_eq!(browser.text("button")?, "into the field");
    browser.click("button")?;
    for key in ["a", "Shift+ArrowLeft", "?", "Control+k"] {
        browser.press(key)?;
    }
    let state = browser.js(
        "return [keys, document.querySelector('input').value]",
        &json!([]),
    )?;
    assert_eq!(state, json!([["KeyA", "shift ArrowLeft", "", "KeyK"], "?"]));
    Ok(())
}

#[test]
fn a_click_waits_for_pending_replies() -> Result<()> {
    let browser = empty_page()?;
    browser.js(
        r#"
        const state = document.documentElement.dataset;
        const button = document.body.appendChild(document.createElement("button"));
        button.textContent = "waits";
        button.onclick = () => button.textContent = "pending" in state ? "early" : "clicked";
        state.pending = "";
        setTimeout(() => delete state.pending, 1000);
        "#,
        &json!([]),
    )?;
    browser.click("button")?;
    assert_eq!(browser.text("button")?, "clicked");
    Ok(())
}

#[test]
fn a_click_fails_if_the_button_jumps_away_once() -> Result<()> {
    let browser = empty_page()?;
    browser.js(
        r#"
        const button = document.body.appendChild(document.createElement("button"));
        button.textContent = "jumps";
        button.style.marginLeft = "300px";
        button.onpointermove = () => button.style.marginTop = "200px";
        button.onclick = () => button.textContent = "clicked";
        "#,
        &json!([]),
    )?;
    let error = browser.click("button").err().ok_or("the click succeeded")?;
    assert!(error.to_string().contains("moved away"), "{error}");
    assert_eq!(browser.text("button")?, "jumps");
    Ok(())
}

#[test]
fn the_viewport_and_the_colour_scheme_can_be_set() -> Result<()> {
    let folder = on_disk()?;
    let browser = empty_page()?;
    let state = |browser: &Browser| -> Result<Value> {
        browser.js(
            "return [innerWidth, innerHeight, matchMedia('(prefers-color-scheme: dark)').matches]",
            &json!([]),
        )
    };
    browser.set_colour_scheme(ColourScheme::Dark)?;
    assert_eq!(state(&browser)?, json!([1440, 900, true]));
    browser.set_viewport(800, 600)?;
    browser.set_colour_scheme(ColourScheme::Light)?;
    assert_eq!(state(&browser)?, json!([800, 600, false]));

    let png = folder.0.join("page.png");
    browser.screenshot(&png)?;
    let bytes = fs::read(png)?;
    assert_eq!(bytes.get(1..4), Some(&b"PNG"[..]));
    // The PNG header has the width and the height.
    assert_eq!(bytes.get(16..24), Some(&[0, 0, 3, 32, 0, 0, 2, 88][..]));
    Ok(())
}

#[test]
fn a_reused_browser_keeps_nothing_from_its_last_test() -> Result<()> {
    let folder = TempDir::new("reuse", |_| {})?;
    fs::write(folder.0.join("empty.html"), "")?;
    let urls = [
        format!("{}icon.svg", Page::shared()?.url()),
        format!("file://{}/empty.html", folder.0.display()),
    ];
    let browser = Browser::start()?;
    browser.set_colour_scheme(ColourScheme::Dark)?;
    for url in &urls {
        browser.goto(url)?;
        browser.js("localStorage.old = 1; console.error('old')", &json!([]))?;
    }

    let browser = browser.reuse()?;
    assert_eq!(browser.console()?, [""; 0]);
    let state = "return [localStorage.length, matchMedia('(prefers-color-scheme: dark)').matches]";
    for url in &urls {
        browser.goto(url)?;
        assert_eq!(browser.js(state, &json!([]))?, json!([0, false]), "{url}");
    }
    Ok(())
}
