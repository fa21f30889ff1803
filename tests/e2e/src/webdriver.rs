//! Sends WebDriver requests to a local chromedriver.

use crate::Result;
use serde_json::Value;
use std::{io::Read, sync::LazyLock, time::Duration};
use ureq::{Agent, http::Request};

/// This is longer than any of chromedriver's own timeouts in these tests, so that its error message
/// arrives first.
const TIMEOUT: Duration = Duration::from_secs(240);

/// One agent keeps its connections and buffers for all requests.
static AGENT: LazyLock<Agent> = LazyLock::new(|| {
    Agent::config_builder()
        .proxy(None)
        .timeout_global(Some(TIMEOUT))
        .http_status_as_error(false) // the body describes the error
        .build()
        .into()
});

/// Sends one request, and returns the `value` of the response or the driver's error.
pub fn request(port: u16, method: &str, path: &str, body: Option<&Value>) -> Result<Value> {
    let request = Request::builder()
        .method(method)
        .uri(format!("http://127.0.0.1:{port}{path}"))
        .header("Content-Type", "application/json");
    let response = match body {
        Some(body) => AGENT.run(request.body(body.to_string())?)?,
        None => AGENT.run(request.body(())?)?,
    };
    // A reader has no size limit, which large outcomes and screenshots would exceed.
    let mut bytes = Vec::new();
    response.into_body().into_reader().read_to_end(&mut bytes)?;
    let mut response: Value = serde_json::from_slice(&bytes)?;
    let value = response["value"].take();
    match value.get("error").and_then(Value::as_str) {
        Some(error) => Err(format!("{error}: {}", first_line(&value["message"])).into()),
        None => Ok(value),
    }
}

/// Returns the first line of an error message. The others have only the driver's version and a
/// native stack trace.
fn first_line(message: &Value) -> &str {
    let message = message.as_str().unwrap_or_default();
    message.lines().next().unwrap_or_default()
}

/// Returns the text of a JSON string. Any other value is an error.
pub fn string(value: &Value) -> Result<String> {
    let text = value
        .as_str()
        .ok_or_else(|| format!("not a string: {value}"))?;
    Ok(text.to_owned())
}
