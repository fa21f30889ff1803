//! WebKitGTK, which has Safari's engine, driven by its own WebDriver server on a virtual display.

use crate::app::IDLE;
use crate::firefox::{ELEMENT, Process, retry};
use crate::session::retry_if_stale;
use crate::webdriver::{request, string};
use crate::{OtherEngine, Result, TempDir};
use serde_json::{Value, json};
use std::env;
use std::io::{BufRead, BufReader};
use std::net::{Ipv4Addr, TcpListener};
use std::process::{Command, Stdio};

/// A WebKit window. Dropping the value stops the browser, its driver and the display.
pub struct WebKit {
    port: u16,
    session: String,
    _driver: Process,
    _display: Process,
    _home: TempDir,
}

impl WebKit {
    /// Starts the programs in `$XVFB` and `$WEBKIT_DRIVER`, or else those on the `PATH`.
    pub fn start() -> Result<Self> {
        let home = TempDir::new("webkit", |_| {})?;
        let mut display = spawn(
            program("XVFB", "Xvfb")
                .args([
                    "-displayfd",
                    "1",
                    "-nolisten",
                    "tcp",
                    "-screen",
                    "0",
                    "1400x900x24",
                ])
                .stdout(Stdio::piped()),
        )?;
        let mut number = String::new();
        BufReader::new(display.0.stdout.take().ok_or("Xvfb has no output")?)
            .read_line(&mut number)?;
        let port = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?
            .local_addr()?
            .port();
        let driver = spawn(
            program("WEBKIT_DRIVER", "WebKitWebDriver")
                .args(["--host=127.0.0.1", &format!("--port={port}")])
                .env("DISPLAY", format!(":{}", number.trim()))
                .env("HOME", &home.0)
                .stdout(Stdio::null()),
        )?;
        retry("WebKit's driver to listen", || {
            request(port, "GET", "/status", None)
        })?;
        let reply = request(
            port,
            "POST",
            "/session",
            Some(&json!({ "capabilities": {} })),
        )?;
        Ok(Self {
            port,
            session: format!("/session/{}", string(&reply["sessionId"])?),
            _driver: driver,
            _display: display,
            _home: home,
        })
    }

    fn send(&self, path: &str, body: Option<&Value>) -> Result<Value> {
        let method = if body.is_some() { "POST" } else { "GET" };
        request(self.port, method, &format!("{}{path}", self.session), body)
    }

    fn element_command(&mut self, name: &str, css: &str, body: Option<&Value>) -> Result<Value> {
        retry_if_stale(|| {
            let id = string(&self.wait_for(css)?)?;
            self.send(&format!("/element/{id}/{name}"), body)
        })
    }
}

impl OtherEngine for WebKit {
    fn goto(&mut self, url: &str) -> Result<()> {
        self.send("/url", Some(&json!({ "url": url }))).map(drop)
    }

    fn click(&mut self, css: &str) -> Result<()> {
        self.wait_for(css)?;
        self.wait_for(IDLE)?;
        // A reply may have replaced the element.
        let id = string(&self.wait_for(css)?)?;
        self.send(&format!("/element/{id}/click"), Some(&json!({})))
            .map(drop)
    }

    fn type_into(&mut self, css: &str, text: &str) -> Result<()> {
        self.element_command("value", css, Some(&json!({ "text": text })))
            .map(drop)
    }

    fn text(&mut self, css: &str) -> Result<String> {
        string(&self.element_command("property/innerText", css, None)?)
    }

    fn wait_for(&mut self, css: &str) -> Result<Value> {
        let query = json!({ "using": "css selector", "value": css });
        retry(css, || {
            Ok(self.send("/element", Some(&query))?[ELEMENT].take())
        })
    }
}

impl Drop for WebKit {
    fn drop(&mut self) {
        // The browser also ends with its display, so a failure here leaves nothing running.
        let _ = request(self.port, "DELETE", &self.session, None);
    }
}

fn program(variable: &str, name: &str) -> Command {
    Command::new(env::var_os(variable).unwrap_or_else(|| name.into()))
}

fn spawn(command: &mut Command) -> Result<Process> {
    let child = command.stderr(Stdio::null()).spawn();
    let name = command.get_program().display();
    Ok(Process(child.map_err(|error| {
        format!("cannot start {name}: {error}")
    })?))
}
