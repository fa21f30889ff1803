//! Lends each Chromium to one test after another. Starting it and compiling the page's wasm is a
//! large part of a short test.

use crate::{Page, Result, session::Session};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, Weak};

/// A process compiles identical modules only once, as long as any of its windows holds them.
const HOLD_MODULES: &str = "const compile = name => WebAssembly.compileStreaming(fetch(`${name}_bg.wasm`));
    return Promise.all(['first', 'web', 'reader'].map(compile)).then(modules => { self.modules = modules; });";

type IdleBrowsers = Mutex<Vec<SharedBrowser>>;

/// A static is never dropped, so the leases own the idle browsers. They stop with the last lease.
static IDLE: Mutex<Weak<IdleBrowsers>> = Mutex::new(Weak::new());

struct SharedBrowser {
    session: Arc<Session>,
    /// The handle of the window that holds the compiled modules.
    first_window: Value,
}

/// Returns the flag that keeps a site's windows in one process. The headless shell also works
/// without helper processes, which is faster.
fn process_model() -> &'static str {
    match std::env::var("CHROME") {
        Ok(program) if program.ends_with("headless-shell") => "--single-process",
        _ => "--process-per-site",
    }
}

impl SharedBrowser {
    fn start() -> Result<Self> {
        let session = Arc::new(Session::start(&[process_model()])?);
        let url = format!("{}icon.svg", Page::shared()?.url());
        session.post("/url", &json!({ "url": url }))?;
        session.run_script(HOLD_MODULES, &json!([]))?;
        let first_window = session.get("/window")?;
        Ok(Self {
            session,
            first_window,
        })
    }

    fn open_window(&self) -> Result<()> {
        let window = self
            .session
            .post("/window/new", &json!({"type": "window"}))?;
        self.switch_to(&window["handle"])?;
        // For each new window, chromedriver allows downloads into the source tree.
        let deny = json!({"behavior": "deny"});
        self.session.cdp("Browser.setDownloadBehavior", &deny)?;
        Ok(())
    }

    fn switch_to(&self, window: &Value) -> Result<()> {
        self.session.post("/window", &json!({ "handle": window }))?;
        Ok(())
    }

    /// Closes a test's windows, which ends their emulation and injected scripts. Then it clears the
    /// storage of `origins` and the console.
    fn reset(&self, origins: &BTreeSet<String>) -> Result<()> {
        let session = &self.session;
        let windows: Vec<Value> = serde_json::from_value(session.get("/window/handles")?)?;
        for window in windows
            .iter()
            .filter(|window| **window != self.first_window)
        {
            self.switch_to(window)?;
            session.delete("/window")?;
        }
        self.switch_to(&self.first_window)?;
        for origin in origins {
            let storage = json!({"origin": origin, "storageTypes": "all"});
            session.cdp("Storage.clearDataForOrigin", &storage)?;
        }
        session.post("/se/log", &json!({"type": "browser"}))?;
        Ok(())
    }
}

/// The exclusive use of a browser. The browser stops unless the lease is released.
pub struct Lease {
    browser: SharedBrowser,
    idle: Arc<IdleBrowsers>,
}

impl Lease {
    /// Takes an idle browser or starts one, and opens a new window in it.
    pub fn acquire() -> Result<Self> {
        let idle = {
            let mut shared = IDLE.lock()?;
            let idle = shared.upgrade().unwrap_or_default();
            *shared = Arc::downgrade(&idle);
            idle
        };
        let browser = idle.lock().map_err(|error| error.to_string())?.pop();
        let browser = browser.map_or_else(SharedBrowser::start, Ok)?;
        browser.open_window()?;
        Ok(Self { browser, idle })
    }

    pub fn session(&self) -> Arc<Session> {
        Arc::clone(&self.browser.session)
    }

    /// Has the effect of releasing the browser and acquiring it again.
    pub fn renew(&self, origins: &BTreeSet<String>) -> Result<()> {
        self.browser.reset(origins)?;
        self.browser.open_window()
    }

    /// Resets the browser for the next test. `origins` are those that this test has visited.
    pub fn release(self, origins: &BTreeSet<String>) -> Result<()> {
        self.browser.reset(origins)?;
        self.idle
            .lock()
            .map_err(|error| error.to_string())?
            .push(self.browser);
        Ok(())
    }
}

/// Returns the scheme, host and port of a URL.
pub fn origin_of(url: &str) -> Option<String> {
    let (scheme, rest) = url.split_once("://")?;
    Some(format!("{scheme}://{}", rest.split('/').next()?))
}
