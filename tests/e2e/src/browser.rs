//! Sends user input and queries to a Chromium window through WebDriver.

use crate::{
    Page, Result,
    keys::Key,
    pool::{self, Lease},
    session::{Session, TIMEOUT, retry_if_stale},
    webdriver::string,
};
use base64::{Engine, prelude::BASE64_STANDARD};
use serde_json::{Value, json};
use std::{
    cell::{Cell, RefCell},
    collections::BTreeSet,
    env, fs,
    path::{Path, PathBuf},
    sync::Arc,
    thread,
    time::{Duration, Instant},
};

/// Withholds the next click from the page if it does not begin on the element `arguments[0]`.
/// `endClickGuard()` removes the guard, and returns true if it withheld the click.
const CLICK_GUARD: &str = "
    self.endClickGuard?.();
    const css = arguments[0];
    const element = document.querySelector(css);
    const guard = new AbortController();
    let missed;
    for (const type of ['pointerdown', 'mousedown', 'pointerup', 'mouseup', 'click']) {
      const check = (event) => {
        if (!event.isTrusted) return;
        missed ??= !element?.contains(event.target) && !event.target.closest(css);
        if (!missed) return;
        event.preventDefault();
        event.stopImmediatePropagation();
      };
      self.addEventListener(type, check, { capture: true, signal: guard.signal });
    }
    self.endClickGuard = () => {
      guard.abort();
      delete self.endClickGuard;
      return missed === true;
    };";

/// Polling takes CPU time from the page, so the interval grows during a long wait.
const MIN_POLL_INTERVAL: Duration = Duration::from_millis(30);
const MAX_POLL_INTERVAL: Duration = Duration::from_millis(400);

const DEFAULT_VIEWPORT: (u32, u32) = (1440, 900);

/// The JSON key under which WebDriver returns an element reference.
const ELEMENT: &str = "element-6066-11e4-a52e-4f735466cecf";

/// A value of the media feature `prefers-color-scheme`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum ColourScheme {
    Light,
    Dark,
}

/// A window of a headless Chromium. Dropping the value closes it.
pub struct Browser {
    session: Arc<Session>,
    /// This is `None` if the Chromium must not be reused.
    lease: Cell<Option<Lease>>,
    visited_origins: RefCell<BTreeSet<String>>,
    /// The `storescope open` process that serves the current store, if any. It stops with the
    /// browser.
    pub(crate) opened: RefCell<Option<Page>>,
}

impl Browser {
    /// Opens a window with empty storage. An earlier test may have used the same Chromium.
    pub fn start() -> Result<Self> {
        let lease = Lease::acquire()?;
        Self::new(lease.session(), Some(lease))
    }

    /// Starts a new Chromium that has not compiled the page yet. Benchmarks need this.
    pub fn start_cold() -> Result<Self> {
        Self::new(Arc::new(Session::start(&[])?), None)
    }

    /// Returns the window that the next test would get in the same Chromium.
    pub fn reuse(self) -> Result<Self> {
        let lease = self.lease.take().ok_or("this browser cannot be reused")?;
        lease.renew(&self.visited_origins.borrow())?;
        Self::new(lease.session(), Some(lease))
    }

    fn new(session: Arc<Session>, lease: Option<Lease>) -> Result<Self> {
        let browser = Self {
            session,
            lease: Cell::new(lease),
            visited_origins: RefCell::default(),
            opened: RefCell::default(),
        };
        let (width, height) = DEFAULT_VIEWPORT;
        browser.set_viewport(width, height)?;
        Ok(browser)
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        if thread::panicking() {
            eprintln!("{}", self.failure_report());
        } else if let Some(lease) = self.lease.take()
            && let Err(error) = lease.release(self.visited_origins.get_mut())
        {
            eprintln!("the browser could not be reset, and will not be reused: {error}");
        }
    }
}

/// User input.
impl Browser {
    /// Navigates to `url` and waits for the document to load.
    pub fn goto(&self, url: &str) -> Result<()> {
        self.visited_origins
            .borrow_mut()
            .extend(pool::origin_of(url));
        self.session.post("/url", &json!({ "url": url }))?;
        Ok(())
    }

    /// Waits for an element and for the page's pending replies, and clicks the element's centre
    /// once. It is an error if the element is hidden or covered, or moves away from the pointer.
    pub fn click(&self, css: &str) -> Result<()> {
        self.wait_for(css, |browser| {
            if !browser.is_idle()? {
                return Err("the page has pending replies".into());
            }
            browser.exists(css)
        })?;
        self.click_once(css)
    }

    /// Like [`Self::click`], for a test that acts before the page has finished its work.
    pub fn click_while_busy(&self, css: &str) -> Result<()> {
        self.wait_for(css, |browser| browser.exists(css))?;
        self.click_once(css)
    }

    fn click_once(&self, css: &str) -> Result<()> {
        self.js(CLICK_GUARD, &json!([css]))?;
        let clicked = self.post_to_element(css, "click", &json!({}));
        let missed = self.js("return self.endClickGuard?.()", &json!([]));
        clicked?;
        if missed? == true {
            return Err(
                format!("{css} moved away from the click\n{}", self.failure_report()).into(),
            );
        }
        Ok(())
    }

    fn post_to_element(&self, css: &str, command: &str, body: &Value) -> Result<Value> {
        let path = format!("/element/{}/{command}", self.find(css)?);
        let reply = self.session.post(&path, body);
        reply.map_err(|error| format!("{command} on {css}: {error}").into())
    }

    /// Presses and releases a key wherever the focus is. Names are those of `KeyboardEvent.key`,
    /// with modifiers before them: `j`, `Enter`, `Shift+ArrowRight`, `Control+k`.
    pub fn press(&self, name: &str) -> Result<()> {
        let key = Key::named(name).ok_or_else(|| format!("there is no key {name}"))?;
        self.cdp("Input.dispatchKeyEvent", &key.down())?;
        self.cdp("Input.dispatchKeyEvent", &key.up())?;
        Ok(())
    }

    /// Chooses files (or a folder, if the input takes one) for an `<input type=file>`.
    pub fn set_files(&self, css: &str, paths: &[impl AsRef<Path>]) -> Result<()> {
        let text = absolute(paths)?.join("\n");
        retry_if_stale(|| self.post_to_element(css, "value", &json!({ "text": text })))?;
        Ok(())
    }

    /// Drops local files and directories on the centre of an element's visible part.
    ///
    /// To the page this is a real drop: the events are trusted, and `webkitGetAsEntry` returns
    /// directories.
    pub fn drop_paths(&self, css: &str, paths: &[impl AsRef<Path>]) -> Result<()> {
        let (x, y) = self.visible_middle(css)?;
        let files = absolute(paths)?;
        for kind in ["dragEnter", "dragOver", "drop"] {
            let event = json!({
                "type": kind, "x": x, "y": y,
                "data": {"items": [], "files": files, "dragOperationsMask": 1},
            });
            self.cdp("Input.dispatchDragEvent", &event)?;
        }
        Ok(())
    }

    /// Sets the size of the viewport in CSS pixels.
    pub fn set_viewport(&self, width: u32, height: u32) -> Result<()> {
        let metrics =
            json!({"width": width, "height": height, "deviceScaleFactor": 1, "mobile": false});
        self.cdp("Emulation.setDeviceMetricsOverride", &metrics)?;
        Ok(())
    }

    /// Emulates the operating system's preferred colour scheme.
    pub fn set_colour_scheme(&self, scheme: ColourScheme) -> Result<()> {
        let value = match scheme {
            ColourScheme::Light => "light",
            ColourScheme::Dark => "dark",
        };
        let features = json!({"features": [{"name": "prefers-color-scheme", "value": value}]});
        self.cdp("Emulation.setEmulatedMedia", &features)?;
        Ok(())
    }
}

/// Inspection of the page.
impl Browser {
    /// Runs `script` as the body of a function with the given `arguments`, and returns its result.
    /// A promise is awaited.
    pub fn js(&self, script: &str, arguments: &Value) -> Result<Value> {
        self.session.run_script(script, arguments)
    }

    /// Returns the WebDriver id of the first element that matches `css`. It is an error if there is
    /// none.
    pub fn find(&self, css: &str) -> Result<String> {
        let query = json!({"using": "css selector", "value": css});
        let element = self
            .session
            .post("/element", &query)
            .map_err(|error| format!("{css}: {error}"))?;
        string(&element[ELEMENT])
    }

    /// Returns true if an element matches `css`.
    pub fn exists(&self, css: &str) -> Result<bool> {
        let found = self.js(
            "return document.querySelector(arguments[0]) !== null",
            &json!([css]),
        )?;
        Ok(found == true)
    }

    /// Returns the rendered text of the first element that matches `css`.
    pub fn text(&self, css: &str) -> Result<String> {
        let text = self.js(
            "return document.querySelector(arguments[0])?.innerText",
            &json!([css]),
        )?;
        string(&text).map_err(|_| format!("there is no {css}").into())
    }

    /// Polls until `condition` returns true. An error counts as "not yet", because the page may be
    /// re-rendering the element. A timeout reports the last error.
    pub fn wait_for(
        &self,
        what: &str,
        mut condition: impl FnMut(&Self) -> Result<bool>,
    ) -> Result<()> {
        let start = Instant::now();
        loop {
            let result = condition(self);
            if matches!(result, Ok(true)) {
                return Ok(());
            }
            if start.elapsed() > TIMEOUT {
                // The browser may be stuck, so no other test gets it.
                self.lease.take();
                let reason = result.err().map(|error| format!(" ({error})"));
                return Err(format!(
                    "timed out waiting for {what}{}\n{}",
                    reason.unwrap_or_default(),
                    self.failure_report()
                )
                .into());
            }
            thread::sleep((start.elapsed() / 3).clamp(MIN_POLL_INTERVAL, MAX_POLL_INTERVAL));
        }
    }

    /// Returns the console messages since the last call, each with its level, such as `SEVERE: …`.
    pub fn console(&self) -> Result<Vec<String>> {
        let log = self.session.post("/se/log", &json!({"type": "browser"}))?;
        let entries = log.as_array().ok_or("the console is not a list")?;
        entries
            .iter()
            .map(|entry| {
                let (level, message) = (string(&entry["level"])?, string(&entry["message"])?);
                Ok(format!("{level}: {message}"))
            })
            .collect()
    }

    /// Saves the viewport as a PNG file.
    pub fn screenshot(&self, png: impl AsRef<Path>) -> Result<()> {
        let encoded = string(&self.session.get("/screenshot")?)?;
        fs::write(png, BASE64_STANDARD.decode(encoded)?)?;
        Ok(())
    }

    /// Sends a Chrome DevTools Protocol command and returns its result.
    pub fn cdp(&self, command: &str, parameters: &Value) -> Result<Value> {
        self.session.cdp(command, parameters)
    }

    /// After a click, the pointer would open the tooltip of whatever appears below it.
    pub fn move_pointer_away(&self) -> Result<()> {
        let corner = json!({"type": "mouseMoved", "x": 0, "y": 0});
        self.cdp("Input.dispatchMouseEvent", &corner).map(drop)
    }

    fn visible_middle(&self, css: &str) -> Result<(f64, f64)> {
        let middle = self.js(
            "const box = document.querySelector(arguments[0])?.getBoundingClientRect();
             if (!box) return null;
             const middle = (start, end, limit) => (Math.max(start, 0) + Math.min(end, limit)) / 2;
             return [middle(box.left, box.right, innerWidth), middle(box.top, box.bottom, innerHeight)];",
            &json!([css]),
        )?;
        let (x, y) = (middle[0].as_f64(), middle[1].as_f64());
        x.zip(y).ok_or_else(|| format!("there is no {css}").into())
    }

    /// Saves a screenshot, and returns its path and the console messages for the report of a failed
    /// test.
    fn failure_report(&self) -> String {
        let png = screenshot_of_this_test();
        let picture = match self.screenshot(&png) {
            Ok(()) => png.display().to_string(),
            Err(error) => format!("none: {error}"),
        };
        let console = match self.console() {
            Ok(lines) => lines.join("\n  "),
            Err(error) => error.to_string(),
        };
        format!("screenshot: {picture}\nconsole:\n  {console}")
    }
}

/// Returns the screenshot path for the running test. The test harness names each thread after its
/// test.
fn screenshot_of_this_test() -> PathBuf {
    let thread = thread::current();
    let test = thread.name().unwrap_or("test").replace("::", "-");
    env::temp_dir().join(format!("storescope-{test}.png"))
}

/// Makes the paths absolute, because Chromium rejects relative ones.
fn absolute(paths: &[impl AsRef<Path>]) -> Result<Vec<String>> {
    paths
        .iter()
        .map(|path| {
            let path = std::path::absolute(path)?;
            let text = path.to_str().ok_or("the path is not Unicode")?;
            Ok(text.to_owned())
        })
        .collect()
}
