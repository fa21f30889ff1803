//! Short questions to the page that most tests ask.

use crate::{Browser, Page, Result};
use serde_json::{Value, json};
use std::env;
use std::path::Path;

/// Returns the section that has a view. The comparison of versions is in none.
pub fn section_of(view: &str) -> Option<&'static str> {
    match view {
        "result" | "losses" | "plans" | "check" => Some("result"),
        "recovery" => Some("timeline"),
        "files" | "partitions" | "messages" | "queues" | "index" | "bytes" => Some("browse"),
        "positions" => Some("consumers"),
        "lesson" | "lab" => Some("lab"),
        _ => None,
    }
}

impl Browser {
    /// A browser at a sample store; `rest` says where in the page, as a link does.
    pub fn at_sample(id: &str, rest: &str) -> Result<Self> {
        let browser = Self::start()?;
        browser.goto(&format!("{}#sample={id}{rest}", Page::shared()?.url()))?;
        browser.wait_for("the store", |browser| browser.exists(".workbench"))?;
        Ok(browser)
    }

    /// Drops a folder on the page and waits for its views.
    pub fn drop_store(&self, folder: &Path) -> Result<()> {
        if env::var_os("THROUGH_OPEN").is_some() {
            return self.open_on_host(folder);
        }
        self.open_until(
            |browser| browser.drop_paths("body", &[folder]),
            |browser| browser.exists(".workbench"),
        )
    }

    /// Does something that opens a store, and waits until it is there. On a busy machine a synthetic drag now and then ends before the browser
    /// has given it its files: the page says so, and a person would drop again.
    pub fn open_until(
        &self,
        open: impl Fn(&Self) -> Result<()>,
        is_there: impl Fn(&Self) -> Result<bool>,
    ) -> Result<()> {
        open(self)?;
        let mut again = 3;
        self.wait_for("the store", |browser| {
            if again > 0 && browser.exists("#failure")? {
                again -= 1;
                open(browser)?;
            }
            is_there(browser)
        })
    }

    /// Instead of a drop: `storescope open` serves the page over the store where it lies.
    fn open_on_host(&self, folder: &Path) -> Result<()> {
        let page = Page::open(folder, &[])?;
        // A link that waits for these files leads to the same view there.
        let name = folder.file_name().unwrap_or_default().to_string_lossy();
        let link = match self.hash()?.strip_prefix(&format!("#store={name}&")) {
            Some(view) => format!("#store={name} (storescope open)&{view}"),
            None => String::new(),
        };
        self.goto(&format!("{}{link}", page.url()))?;
        self.opened.replace(Some(page));
        self.wait_for("the store", |browser| browser.exists(".workbench"))
    }

    /// Opens a view as a user does: first its section, then its tab.
    pub fn show(&self, view: &str) -> Result<()> {
        let shown = format!(".workbench[data-shown='{view}']");
        let tab = format!("[data-view='{view}']");
        self.wait_for("the store", |browser| browser.exists(".workbench"))?;
        if let Some(section) = section_of(view).filter(|_| !self.exists(&tab).unwrap_or(false)) {
            self.click(&format!("[data-section='{section}']"))?;
            self.wait_for(section, |browser| {
                browser.exists(&format!("[data-section='{section}'][aria-current]"))
            })?;
        }
        if !self.exists(&shown)? {
            self.click(&tab)?;
        }
        self.wait_for(view, |browser| browser.exists(&shown))
    }

    /// Clicks an item in the menu of an open store.
    pub fn click_in_menu(&self, css: &str) -> Result<()> {
        self.click("#menu")?;
        self.click(css)
    }

    /// Returns the headline once the advice has been worked out.
    pub fn advice(&self) -> Result<String> {
        self.wait_for("the advice", |browser| browser.exists("#advice"))?;
        Ok(self.text("#verdict")?.replace(['\u{a0}', '\u{202f}'], " "))
    }

    pub fn count(&self, css: &str) -> Result<u64> {
        let script = "return document.querySelectorAll(arguments[0]).length";
        Ok(self.js(script, &json!([css]))?.as_u64().unwrap_or(0))
    }

    /// A `data-…` of the first such element; empty where there is none.
    pub fn data(&self, css: &str, name: &str) -> Result<String> {
        let script = "return document.querySelector(arguments[0])?.dataset[arguments[1]] ?? ''";
        let found = self.js(script, &json!([css, name]))?;
        Ok(found.as_str().unwrap_or("").to_owned())
    }

    pub fn wait_data(&self, css: &str, name: &str, wanted: &str) -> Result<()> {
        self.wait_for(&format!("{css} to have {name} {wanted}"), |browser| {
            let now = browser.data(css, name)?;
            if now == wanted {
                return Ok(true);
            }
            Err(format!("it has {now:?}").into())
        })
    }

    /// Types into a field, as a person does: the page hears of it when the field is left.
    pub fn fill(&self, css: &str, text: &str) -> Result<()> {
        let script = "const field = document.querySelector(arguments[0]);
            field.value = arguments[1];
            field.dispatchEvent(new Event('input', { bubbles: true }));
            field.dispatchEvent(new Event('change', { bubbles: true }));";
        self.js(script, &json!([css, text]))?;
        Ok(())
    }

    /// Letters one after the other, wherever the focus is.
    pub fn type_in(&self, text: &str) -> Result<()> {
        text.chars()
            .try_for_each(|letter| self.press(&letter.to_string()))
    }

    /// Where the page says it is.
    pub fn hash(&self) -> Result<String> {
        let hash = self.js("return location.hash", &json!([]))?;
        Ok(hash.as_str().unwrap_or("").to_owned())
    }

    /// The outcome as the page gives it. Its worker counts the lost messages before it answers.
    pub fn outcome(&self) -> Result<Value> {
        Ok(serde_json::from_str(&self.outcome_json()?)?)
    }

    pub fn outcome_json(&self) -> Result<String> {
        let mut json = String::new();
        self.wait_for("the outcome", |browser| {
            let now = browser.js("return window.storescope.outcomeJson()", &json!([]))?;
            json = now.as_str().unwrap_or("").to_owned();
            Ok(!json.is_empty())
        })?;
        Ok(json)
    }

    /// Errors in the console since it was asked last.
    pub fn severe(&self) -> Result<Vec<String>> {
        let mut lines = self.console()?;
        lines.retain(|line| line.starts_with("SEVERE"));
        Ok(lines)
    }
}
