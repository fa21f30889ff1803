//! Starts and stops a headless Chromium and its chromedriver.

use crate::{
    Result,
    webdriver::{self, string},
};
use serde_json::{Value, json};
use std::{
    env,
    io::{BufRead, BufReader},
    process::{Child, ChildStdout, Command, Stdio},
    time::Duration,
};

/// The longest wait for any condition. It is generous because the tests share their machine with
/// builds.
pub const TIMEOUT: Duration = Duration::from_secs(180);

const CHROME_FLAGS: [&str; 12] = [
    "--headless",
    "--no-sandbox", // in a container the tests run as root, and Chromium has no sandbox for root
    "--disable-gpu",
    "--disable-dev-shm-usage", // /dev/shm of a container is small
    "--accept-lang=en-US",     // the page chooses its language from the browser's
    // Even without a window, each new one would load these pages for its address bar.
    "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup",
    // These keep the browser from contacting other hosts.
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--disable-default-apps",
];

/// Repeats `find_and_use` if the page replaced the element between the two steps, as it does when
/// the application takes over from the first screen. WebDriver has done nothing in that case.
pub fn retry_if_stale(mut find_and_use: impl FnMut() -> Result<Value>) -> Result<Value> {
    for _ in 0..3 {
        match find_and_use() {
            Err(error) if error.to_string().contains("stale element reference") => {}
            result => return result,
        }
    }
    find_and_use()
}

/// A WebDriver session. Dropping the value stops the browser and the driver.
pub struct Session {
    driver: Child,
    /// The pipe stays open because chromedriver would fail if it wrote to a closed one.
    driver_output: BufReader<ChildStdout>,
    port: u16,
    id: String,
}

impl Session {
    /// Starts Chromium with additional `flags`. It uses `$CHROMEDRIVER` and `$CHROME` if they are
    /// set, and otherwise the chromedriver on the `PATH`.
    pub fn start(flags: &[&str]) -> Result<Self> {
        // If several drivers start at once, one may lose the port that it chose, and exit. Rarely,
        // Chromium exits as it starts, too. No page is loaded yet, so a retry hides no fault of it.
        let retry = |error| {
            eprintln!("starting Chromium again after this error: {error}");
            Self::start_once(flags)
        };
        Self::start_once(flags).or_else(retry).or_else(retry)
    }

    fn start_once(flags: &[&str]) -> Result<Self> {
        let mut session = Self::start_driver()?;
        let capabilities = session_capabilities(env::var("CHROME").ok(), flags);
        let reply = webdriver::request(session.port, "POST", "/session", Some(&capabilities))?;
        session.id = string(&reply["sessionId"])?;
        Ok(session)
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
        let mut session = Self {
            driver,
            driver_output: BufReader::new(stdout),
            port: 0,
            id: String::new(),
        };
        session.port = session.read_port()?;
        Ok(session)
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

    pub fn post(&self, path: &str, body: &Value) -> Result<Value> {
        self.request("POST", path, Some(body))
    }

    pub fn get(&self, path: &str) -> Result<Value> {
        self.request("GET", path, None)
    }

    pub fn delete(&self, path: &str) -> Result<Value> {
        self.request("DELETE", path, None)
    }

    /// Sends a Chrome DevTools Protocol command and returns its result.
    pub fn cdp(&self, command: &str, parameters: &Value) -> Result<Value> {
        let call = json!({"cmd": command, "params": parameters});
        self.post("/goog/cdp/execute", &call)
            .map_err(|error| format!("{command}: {error}").into())
    }

    /// Runs `script` as the body of a function, and returns its awaited result. WebDriver's own
    /// command would send and compile a large wrapper script with every call.
    pub fn run_script(&self, script: &str, arguments: &Value) -> Result<Value> {
        let timeout_ms = TIMEOUT.as_millis();
        let expression = format!(
            "Promise.race([
                (async function () {{ {script}\n}})(...{arguments}),
                new Promise((_, fail) => setTimeout(fail, {timeout_ms}, 'a timeout')),
            ])"
        );
        let call = json!({
            "expression": expression,
            "awaitPromise": true,
            "returnByValue": true,
        });
        let mut reply = self.cdp("Runtime.evaluate", &call)?;
        match reply.get("exceptionDetails") {
            Some(details) => Err(format!("the script threw {}", details["exception"]).into()),
            None => Ok(reply["result"]["value"].take()),
        }
    }

    fn request(&self, method: &str, path: &str, body: Option<&Value>) -> Result<Value> {
        let path = format!("/session/{}{path}", self.id);
        webdriver::request(self.port, method, &path, body)
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        // Ending the session closes the browser; killing the driver alone would leave it open.
        let _ = self.delete("");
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
        "timeouts": {"pageLoad": timeout_ms},
    }}})
}
