//! Starts a Chromium for one test, and sends it user input and queries through WebDriver.

use crate::{Page, Result, keys::Key, webdriver};
use base64::{Engine, prelude::BASE64_STANDARD};
use serde_json::{Value, json};
use std::{
    cell::RefCell,
    env, fs,
    io::{BufRead, BufReader},
    path::{Path, PathBuf},
    process::{Child, ChildStdout, Command, Stdio},
    thread,
    time::{Duration, Instant},
};

/// The longest wait for any condition. It is generous because the tests share their machine with
/// builds.
const TIMEOUT: Duration = Duration::from_secs(180);
/// Polling takes CPU time from the page, so the interval grows during a long wait.
const MIN_POLL_INTERVAL: Duration = Duration::from_millis(30);
const MAX_POLL_INTERVAL: Duration = Duration::from_millis(150);

const DEFAULT_VIEWPORT: (u32, u32) = (1440, 900);

const CHROME_FLAGS: [&str; 11] = [
    "--headless",
    "--no-sandbox", // in a container the tests run as root, and Chromium has no sandbox for root
    "--disable-gpu",
    "--disable-dev-shm-usage", // /dev/shm of a container is small
    "--accept-lang=en-US",     // the page chooses its language from the browser's
    // These keep the browser from contacting other hosts.
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--disable-default-apps",
];

/// The JSON key under which WebDriver returns an element reference.
const ELEMENT: &str = "element-6066-11e4-a52e-4f735466cecf";

/// A value of the media feature `prefers-color-scheme`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum ColourScheme {
    Light,
    Dark,
}

/// A headless Chromium and its chromedriver. Dropping the value stops both.
pub struct Browser {
    driver: Child,
    /// The pipe stays open because chromedriver would fail if it wrote to a closed one.
    driver_output: BufReader<ChildStdout>,
    port: u16,
    session: String,
    /// The `storescope open` process that serves the current store, if any. It stops with the
    /// browser.
    pub(crate) opened: RefCell<Option<Page>>,
}

/// Session management.
impl Browser {
    /// Starts a browser for a test. It uses `$CHROMEDRIVER` and `$CHROME` if they are set, and
    /// otherwise the chromedriver on the `PATH`.
    pub fn start() -> Result<Self> {
        // Each test compiles the page's wasm again, and few run long enough to gain from the
        // optimising compiler. It adds 50% to their time.
        Self::with_flags(&["--js-flags=--liftoff-only"])
    }

    /// Starts a browser with the optimising wasm compiler, as users have it. Benchmarks need this.
    pub fn at_full_speed() -> Result<Self> {
        Self::with_flags(&[])
    }

    fn with_flags(flags: &[&str]) -> Result<Self> {
        // If several drivers start at once, one may lose the port that it chose, and exit.
        let mut browser = Self::start_driver()
            .or_else(|_| Self::start_driver())
            .or_else(|_| Self::start_driver())?;
        let session = webdriver::request(
            browser.port,
            "POST",
            "/session",
            Some(&session_capabilities(env::var("CHROME").ok(), flags)),
        )?;
        browser.session = string(&session["sessionId"])?;
        let (width, height) = DEFAULT_VIEWPORT;
        browser.set_viewport(width, height)?;
        Ok(browser)
    }

    fn start_driver() -> Result<Self> {
        let program = env::var_os("CHROMEDRIVER").unwrap_or_else(|| "chromedriver".into());
        let mut driver = Command::new(&program)
            .arg("--port=0")
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .map_err(|error| format!("cannot start {}: {error}", program.display()))?;
        let stdout = driver.stdout.take().ok_or("chromedriver has no output")?;
        let mut browser = Self {
            driver,
            driver_output: BufReader::new(stdout),
            port: 0,
            session: String::new(),
            opened: RefCell::default(),
        };
        browser.port = browser.read_port()?;
        Ok(browser)
    }

    /// Reads the port from chromedriver's output. The driver chooses a free one, so that tests do
    /// not collide.
    fn read_port(&mut self) -> Result<u16> {
        let mut line = String::new();
        while self.driver_output.read_line(&mut line)? > 0 {
            if let Some((_, port)) = line.split_once("started successfully on port ") {
                return Ok(port.trim_end().trim_end_matches('.').parse()?);
            }
            line.clear();
        }
        Err("chromedriver exited before it opened its port".into())
    }

    fn post(&self, path: &str, body: &Value) -> Result<Value> {
        let path = format!("/session/{}{path}", self.session);
        webdriver::request(self.port, "POST", &path, Some(body))
    }

    fn get(&self, path: &str) -> Result<Value> {
        let path = format!("/session/{}{path}", self.session);
        webdriver::request(self.port, "GET", &path, None)
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        if thread::panicking() {
            eprintln!("{}", self.failure_report());
        }
        // Ending the session closes the browser; killing the driver alone would leave it open.
        let session = format!("/session/{}", self.session);
        let _ = webdriver::request(self.port, "DELETE", &session, None);
        let _ = self.driver.kill();
        let _ = self.driver.wait();
    }
}

fn session_capabilities(chrome: Option<String>, flags: &[&str]) -> Value {
    let flags = [&CHROME_FLAGS, flags].concat();
    let mut options = json!({ "args": flags });
    if let Some(chrome) = chrome {
        options["binary"] = json!(chrome);
    }
    let timeout_ms = TIMEOUT.as_secs() * 1000;
    json!({"capabilities": {"alwaysMatch": {
        "browserName": "chrome",
        "goog:chromeOptions": options,
        "goog:loggingPrefs": {"browser": "ALL"},
        "timeouts": {"pageLoad": timeout_ms, "script": timeout_ms},
    }}})
}

/// User input.
impl Browser {
    /// Navigates to `url` and waits for the document to load.
    pub fn goto(&self, url: &str) -> Result<()> {
        self.post("/url", &json!({ "url": url }))?;
        Ok(())
    }

    /// Waits for an element and clicks its centre. It is an error if the element is hidden or
    /// covered.
    pub fn click(&self, css: &str) -> Result<()> {
        self.wait_for(css, |browser| browser.exists(css))?;
        let element = self.find(css)?;
        self.post(&format!("/element/{element}/click"), &json!({}))
            .map_err(|error| format!("click on {css}: {error}"))?;
        Ok(())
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
        let element = self.find(css)?;
        let text = absolute(paths)?.join("\n");
        self.post(
            &format!("/element/{element}/value"),
            &json!({ "text": text }),
        )?;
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
        let call = json!({"script": script, "args": arguments});
        self.post("/execute/sync", &call)
    }

    /// Returns the WebDriver id of the first element that matches `css`. It is an error if there is
    /// none.
    pub fn find(&self, css: &str) -> Result<String> {
        let query = json!({"using": "css selector", "value": css});
        let element = self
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
                let reason = result.err().map(|error| format!(" ({error})"));
                return Err(format!(
                    "timed out waiting for {what}{}\n{}",
                    reason.unwrap_or_default(),
                    self.failure_report()
                )
                .into());
            }
            thread::sleep((start.elapsed() / 8).clamp(MIN_POLL_INTERVAL, MAX_POLL_INTERVAL));
        }
    }

    /// Returns the console messages since the last call, each with its level, such as `SEVERE: …`.
    pub fn console(&self) -> Result<Vec<String>> {
        let log = self.post("/se/log", &json!({"type": "browser"}))?;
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
        let encoded = string(&self.get("/screenshot")?)?;
        fs::write(png, BASE64_STANDARD.decode(encoded)?)?;
        Ok(())
    }

    /// Sends a Chrome DevTools Protocol command and returns its result.
    pub fn cdp(&self, command: &str, parameters: &Value) -> Result<Value> {
        self.post(
            "/goog/cdp/execute",
            &json!({"cmd": command, "params": parameters}),
        )
        .map_err(|error| format!("{command}: {error}").into())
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

fn string(value: &Value) -> Result<String> {
    let text = value
        .as_str()
        .ok_or_else(|| format!("not a string: {value}"))?;
    Ok(text.to_owned())
}
