//! Actions and queries on the storescope page that most tests need.

use crate::{Browser, Page, Result};
use serde_json::{Value, json};
use std::env;
use std::path::Path;

/// Matches if the application has replaced the first screen, and waits for no reply.
pub(crate) const IDLE: &str = "html:not([data-pending]):not(:has(#first))";

/// Returns the section that contains a view. The comparison of versions belongs to no section.
pub fn section_of(view: &str) -> Option<&'static str> {
    match view {
        "result" | "recovery" | "plans" | "check" => Some("result"),
        "files" | "partitions" | "messages" | "losses" | "queues" | "index" | "bytes" => {
            Some("browse")
        }
        "positions" => Some("consumers"),
        "lesson" | "lab" => Some("lab"),
        _ => None,
    }
}

impl Browser {
    /// Opens a sample store in a new window. `rest` is appended to the URL fragment, as in
    /// `&view=plans`.
    pub fn at_sample(id: &str, rest: &str) -> Result<Self> {
        let browser = Self::start()?;
        browser.goto(&format!("{}#sample={id}{rest}", Page::shared()?.url()))?;
        browser.wait_for_element(".workbench")?;
        Ok(browser)
    }

    /// Drops a directory on the page and waits until the store is open.
    pub fn drop_store(&self, folder: &Path) -> Result<()> {
        if env::var_os("THROUGH_OPEN").is_some() {
            return self.open_on_host(folder);
        }
        self.open_until(
            |browser| browser.drop_paths("body", &[folder]),
            |browser| browser.exists(".workbench"),
        )
    }

    /// Calls `open` and waits until `is_open` returns true. On a busy machine a synthetic drag
    /// sometimes ends before the browser has attached its files. The page then shows a failure, and
    /// `open` is called again.
    pub fn open_until(
        &self,
        open: impl Fn(&Self) -> Result<()>,
        is_open: impl Fn(&Self) -> Result<bool>,
    ) -> Result<()> {
        open(self)?;
        let mut retries = 3;
        self.wait_for("the store", |browser| {
            if retries > 0 && browser.exists("#failure")? {
                retries -= 1;
                open(browser)?;
            }
            is_open(browser)
        })
    }

    /// Opens a store with `storescope open` instead of dropping it.
    fn open_on_host(&self, folder: &Path) -> Result<()> {
        let page = Page::open(folder, &[])?;
        // If the current URL is waiting for this store, keep the view that it names.
        let name = folder.file_name().unwrap_or_default().to_string_lossy();
        let link = match self.hash()?.strip_prefix(&format!("#store={name}&")) {
            Some(view) => format!("#store={name} (storescope open)&{view}"),
            None => String::new(),
        };
        self.goto(&format!("{}{link}", page.url()))?;
        self.opened.replace(Some(page));
        self.wait_for_element(".workbench")
    }

    /// Waits until the page has received and rendered all pending replies.
    pub fn wait_until_idle(&self) -> Result<()> {
        self.wait_for("the pending replies", Self::is_idle)
    }

    /// Returns true if the page stays idle for two frames. A view that has just been rendered
    /// measures its width in the first frame, and may then send another query.
    pub(crate) fn is_idle(&self) -> Result<bool> {
        let script = "for (let frame = 0; document.querySelector(arguments[0]); frame++) {
                if (frame === 2 || document.hidden) return true;
                await new Promise(requestAnimationFrame);
            }
            return false;";
        Ok(self.js(script, &json!([IDLE]))? == true)
    }

    /// Opens a view as a user does: its section, its screen, and then its own control.
    pub fn show(&self, view: &str) -> Result<()> {
        let shown = format!(".workbench[data-shown='{view}']");
        self.wait_for_element(".workbench")?;
        match view {
            _ if self.exists(&shown)? => {}
            "releases" => {
                self.wait_for_element("#release-switch")?;
                self.fill("#release-switch", "compare")?;
            }
            "plans" => {
                self.show("result")?;
                self.click("[data-view=plans]")?;
            }
            "losses" => {
                self.show("files")?;
                self.click(".view-tabs :is([data-view=messages], [data-view=losses])")?;
                self.wait_for_element("#messages-view")?;
                if !self.exists(&shown)? {
                    self.click("[data-only=lost]")?;
                }
            }
            "index" => {
                self.show("queues")?;
                self.click("[data-lists=index] button")?;
            }
            "bytes" => {
                self.show("files")?;
                if !self.exists("[data-door=bytes]")? {
                    self.click("#files [data-file*='000'] button")?;
                }
                self.click("[data-door=bytes]")?;
            }
            _ => self.click_tab(view, &shown)?,
        }
        self.wait_for_element(&shown)
    }

    fn click_tab(&self, view: &str, shown: &str) -> Result<()> {
        let tab = format!("[data-view='{view}']");
        if let Some(section) = section_of(view)
            && !self.exists(&tab)?
        {
            self.click(&format!("[data-section='{section}']"))?;
            // The header can change before the view does.
            self.wait_for_element(&format!("{shown}, {tab}"))?;
        }
        if !self.exists(shown)? {
            self.click(&tab)?;
        }
        Ok(())
    }

    /// Chooses a format in a row of the open Export dialog, and clicks the row's button.
    pub fn export(&self, row: &str, format: &str) -> Result<()> {
        self.wait_for_element(&format!("#{row}-format [value='{format}']"))?;
        self.fill(&format!("#{row}-format"), format)?;
        self.click(&format!("#{row}-save:enabled"))
    }

    /// Clicks an item in the menu of an open store.
    pub fn click_in_menu(&self, css: &str) -> Result<()> {
        self.click("#menu")?;
        self.click(css)
    }

    /// Opens a finding in the list of problems. It opens one problem after another to find it.
    pub fn open_finding(&self, id: &str) -> Result<()> {
        let script = "document.querySelector('#to-steps[aria-selected=false]')?.click();
            const line = document.querySelector(`[data-findings-of='${arguments[0]}'] > button`);
            line?.closest('details')?.setAttribute('open', '');
            const next = ['#more-problems[aria-expanded=false]', '#cause .on ~ [data-problem]', '#cause [data-problem]'];
            (line ?? next.map(css => document.querySelector(css)).find(Boolean))?.click()";
        self.wait_for(id, |browser| {
            browser.wait_until_idle()?;
            let is_open = browser.exists(&format!("#result [data-finding='{id}']"))?;
            if !is_open {
                browser.js(script, &json!([id]))?;
            }
            Ok(is_open)
        })
    }

    /// Returns the headline once the advice has been worked out.
    pub fn advice(&self) -> Result<String> {
        self.wait_for_element("#advice:not(:has(#provisional-advice))")?;
        Ok(self.text("#verdict")?.replace(['\u{a0}', '\u{202f}'], " "))
    }

    /// Returns the number of elements that match `css`.
    pub fn count(&self, css: &str) -> Result<u64> {
        let script = "return document.querySelectorAll(arguments[0]).length";
        Ok(self.js(script, &json!([css]))?.as_u64().unwrap_or(0))
    }

    /// Returns the attribute `data-NAME` of the first element that matches `css`, or an empty
    /// string.
    pub fn data(&self, css: &str, name: &str) -> Result<String> {
        let script = "return document.querySelector(arguments[0])?.dataset[arguments[1]] ?? ''";
        let value = self.js(script, &json!([css, name]))?;
        Ok(value.as_str().unwrap_or("").to_owned())
    }

    /// Starts a browser, and waits for the start page.
    pub fn on_start_page() -> Result<Self> {
        let browser = Self::start()?;
        browser.goto(crate::Page::shared()?.url())?;
        browser.wait_for_element("#drop")?;
        Ok(browser)
    }

    /// Opens the page of the course that lists the lessons and all samples.
    pub fn open_course_contents(&self) -> Result<()> {
        self.wait_for("the application", |browser| {
            Ok(browser.exists("#app #to-course")? && !browser.exists("#first")?)
        })?;
        self.click("#to-course")?;
        self.click("#app [data-course=exercises]")?;
        self.wait_for_element("#app #to-designs")?;
        self.wait_until_idle()
    }

    /// Waits until an element matches `css`.
    pub fn wait_for_element(&self, css: &str) -> Result<()> {
        self.wait_for(css, |browser| browser.exists(css))
    }

    /// Waits until the first element that matches `css` has the given value in its attribute
    /// `data-NAME`.
    pub fn wait_data(&self, css: &str, name: &str, expected: &str) -> Result<()> {
        self.wait_for(&format!("{css} to have {name} {expected}"), |browser| {
            let now = browser.data(css, name)?;
            if now == expected {
                return Ok(true);
            }
            Err(format!("it has {now:?}").into())
        })
    }

    /// Sets the value of a form field, and fires the events of typing into it and leaving it.
    pub fn fill(&self, css: &str, text: &str) -> Result<()> {
        let script = "const field = document.querySelector(arguments[0]);
            field.value = arguments[1];
            field.dispatchEvent(new Event('input', { bubbles: true }));
            field.dispatchEvent(new Event('change', { bubbles: true }));";
        self.js(script, &json!([css, text]))?;
        Ok(())
    }

    /// Types `text` key by key into the focused element.
    pub fn type_in(&self, text: &str) -> Result<()> {
        text.chars()
            .try_for_each(|letter| self.press(&letter.to_string()))
    }

    /// Returns the fragment of the current URL, including the `#`.
    pub fn hash(&self) -> Result<String> {
        let hash = self.js("return location.hash", &json!([]))?;
        Ok(hash.as_str().unwrap_or("").to_owned())
    }

    /// Waits until the fragment contains `part`, and returns it. The URL follows a selection only
    /// after a short delay.
    pub fn wait_for_hash(&self, part: &str) -> Result<String> {
        let what = format!("{part} in the URL");
        self.wait_for(&what, |browser| Ok(browser.hash()?.contains(part)))?;
        self.hash()
    }

    /// Returns the page's outcome. The worker counts the lost messages before it replies.
    pub fn outcome(&self) -> Result<Value> {
        Ok(serde_json::from_str(&self.outcome_json()?)?)
    }

    /// Waits for the page's outcome and returns it as unparsed JSON.
    pub fn outcome_json(&self) -> Result<String> {
        let mut json = String::new();
        self.wait_for("the outcome", |browser| {
            let now = browser.js("return window.storescope.outcomeJson()", &json!([]))?;
            json = now.as_str().unwrap_or("").to_owned();
            Ok(!json.is_empty())
        })?;
        Ok(json)
    }

    /// Returns the errors that were logged to the console since it was last read.
    pub fn console_errors(&self) -> Result<Vec<String>> {
        let mut lines = self.console()?;
        lines.retain(|line| line.starts_with("SEVERE"));
        Ok(lines)
    }
}
