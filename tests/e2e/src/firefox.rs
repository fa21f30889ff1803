//! A headless Firefox, driven over Marionette. That is the protocol that geckodriver uses, and
//! Debian does not package geckodriver.
//!
//! A message is its length in decimal, a colon, and JSON. A command is `[0, id, name, parameters]`,
//! and its reply `[1, id, error, result]`.

use crate::app::IDLE;
use crate::session::retry_if_stale;
use crate::{OtherEngine, Result, TempDir};
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, TcpStream};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};
use std::{env, fs, thread};

const TIMEOUT: Duration = Duration::from_secs(180);
pub const ELEMENT: &str = "element-6066-11e4-a52e-4f735466cecf";

/// Firefox picks a free port and writes it into its profile. It resolves no names, so that it does
/// not contact its own services.
const PREFERENCES: &str = r#"
user_pref("marionette.port", 0);
user_pref("network.proxy.type", 0);
user_pref("network.dns.disabled", true);
"#;

/// A child process that is killed when the value is dropped.
pub struct Process(pub Child);

impl Drop for Process {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// A headless Firefox with a temporary profile. Dropping the value stops the browser.
pub struct Firefox {
    connection: BufReader<TcpStream>,
    _process: Process,
    _profile: TempDir,
}

impl Firefox {
    /// Starts the program in `$FIREFOX`, or else `firefox-esr`.
    pub fn start() -> Result<Self> {
        let profile = TempDir::new("firefox", |_| {})?;
        fs::write(profile.0.join("user.js"), PREFERENCES)?;
        let program = env::var_os("FIREFOX").unwrap_or_else(|| "firefox-esr".into());
        let process = Command::new(&program)
            .args(["--headless", "--marionette", "--no-remote", "--profile"])
            .arg(&profile.0)
            .env("HOME", &profile.0)
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn()
            .map(Process)
            .map_err(|error| format!("cannot start {}: {error}", program.display()))?;
        let connection = retry("Firefox to listen", || {
            let port: u16 = fs::read_to_string(profile.0.join("MarionetteActivePort"))?
                .trim()
                .parse()?;
            Ok(TcpStream::connect((Ipv4Addr::LOCALHOST, port))?)
        })?;
        connection.set_read_timeout(Some(TIMEOUT))?;
        let mut firefox = Self {
            connection: BufReader::new(connection),
            _process: process,
            _profile: profile,
        };
        firefox.receive()?;
        firefox.command("NewSession", &json!({}))?;
        Ok(firefox)
    }

    fn element_command(&mut self, name: &str, css: &str, mut parameters: Value) -> Result<Value> {
        retry_if_stale(|| {
            parameters["id"] = self.wait_for(css)?;
            self.command(name, &parameters)
        })
    }

    fn command(&mut self, name: &str, parameters: &Value) -> Result<Value> {
        let message = json!([0, 1, format!("WebDriver:{name}"), parameters]).to_string();
        self.connection
            .get_mut()
            .write_all(format!("{}:{message}", message.len()).as_bytes())?;
        let reply = self.receive()?;
        match &reply[2] {
            Value::Null => Ok(reply[3].clone()),
            error => Err(format!("{name}: {}: {}", error["error"], error["message"]).into()),
        }
    }

    fn receive(&mut self) -> Result<Value> {
        let mut length = Vec::new();
        self.connection.read_until(b':', &mut length)?;
        let mut message = vec![0; String::from_utf8(length)?.trim_end_matches(':').parse()?];
        self.connection.read_exact(&mut message)?;
        Ok(serde_json::from_slice(&message)?)
    }
}

impl OtherEngine for Firefox {
    fn goto(&mut self, url: &str) -> Result<()> {
        self.command("Navigate", &json!({ "url": url })).map(drop)
    }

    fn click(&mut self, css: &str) -> Result<()> {
        self.wait_for(css)?;
        self.wait_for(IDLE)?;
        // A reply may have replaced the element.
        let id = self.wait_for(css)?;
        self.command("ElementClick", &json!({ "id": id })).map(drop)
    }

    fn type_into(&mut self, css: &str, text: &str) -> Result<()> {
        self.element_command("ElementSendKeys", css, json!({ "text": text }))
            .map(drop)
    }

    fn text(&mut self, css: &str) -> Result<String> {
        let text = self.element_command("GetElementText", css, json!({}))?;
        Ok(serde_json::from_value(text["value"].clone())?)
    }

    fn wait_for(&mut self, css: &str) -> Result<Value> {
        let query = json!({ "using": "css selector", "value": css });
        retry(css, || {
            Ok(self.command("FindElement", &query)?["value"][ELEMENT].clone())
        })
    }
}

pub fn retry<T>(what: &str, mut attempt: impl FnMut() -> Result<T>) -> Result<T> {
    let start = Instant::now();
    loop {
        match attempt() {
            Ok(value) => return Ok(value),
            Err(error) if start.elapsed() > TIMEOUT => {
                return Err(format!("timed out waiting for {what}: {error}").into());
            }
            Err(_) => thread::sleep(Duration::from_millis(200)),
        }
    }
}
