//! Pretty-prints the payload of a message.

use serde_json::Value;
use std::io::{self, Write};

/// The limit for pretty-printed output, in bytes. With deep nesting, indentation can make it a
/// hundred times longer than the input.
const MAX_OUTPUT_BYTES: usize = 512 << 10;

/// Pretty-prints JSON, or returns it unchanged if the result would be too long. The error says why
/// the bytes are not JSON.
pub fn pretty_json(bytes: &[u8]) -> Result<String, String> {
    let value: Value = serde_json::from_slice(bytes).map_err(|error| error.to_string())?;
    let mut lines = BoundedBuffer(Vec::new());
    let laid_out = serde_json::to_writer_pretty(&mut lines, &value);
    let shown = if laid_out.is_ok() { &lines.0 } else { bytes };
    Ok(String::from_utf8_lossy(shown).into_owned())
}

struct BoundedBuffer(Vec<u8>);

impl Write for BoundedBuffer {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.0.len().saturating_add(bytes.len()) > MAX_OUTPUT_BYTES {
            return Err(io::ErrorKind::FileTooLarge.into());
        }
        self.0.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn json_has_a_line_for_each_member() {
        assert_eq!(
            pretty_json(b"{\"a\":[1]}").unwrap(),
            "{\n  \"a\": [\n    1\n  ]\n}"
        );
        assert!(pretty_json(b"{\"a\":").unwrap_err().contains("EOF"));
    }

    /// These 100 KB would become 20 MB of indentation, which would freeze the page.
    #[test]
    fn deeply_nested_json_is_not_pretty_printed() {
        let (open, close) = ("[".repeat(100), "]".repeat(100));
        let text = format!("{open}{}0{close}", "0,".repeat(50_000));
        assert_eq!(pretty_json(text.as_bytes()).unwrap(), text);
    }
}
