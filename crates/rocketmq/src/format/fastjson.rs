//! Parses the files in `config/` as the broker's JSON library (fastjson) does:
//! `{"offsetTable":{"TopicA@group":{0:12}}}`.
//!
//! Numeric keys are unquoted. A byte order mark, comments, single quotes and missing commas are
//! accepted, but characters after the value are not. A number may be quoted or have a fraction, so
//! numbers must be read with `long` or `int`.

use serde_json::{Map, Value};
use storescope_bytes::decode::java;

/// Parses a JSON object; blank text gives null. An error holds the byte offset at which the
/// broker's parser fails.
pub fn parse(text: &str) -> Result<Value, usize> {
    let unmarked = text.strip_prefix(BYTE_ORDER_MARK).unwrap_or(text);
    let blank = unmarked.trim_start_matches([' ', '\n', '\r', '\t', '\x0c', '\x08']);
    if blank.is_empty() || blank.starts_with(END_OF_INPUT) {
        return Ok(Value::Null);
    }
    let mut reader = Parser::new(text);
    let value = reader.parse_value(0).map_err(|()| reader.at)?;
    reader.skip_whitespace();
    match reader.peek() {
        Some(byte) if char::from(byte) != END_OF_INPUT => Err(reader.at),
        _ if value.is_object() || value.is_null() => Ok(value),
        _ => Err(0),
    }
}

/// Converts a value to a Java `Long`, or returns `None` where fastjson throws. A string may have
/// thousands separators but no fraction.
pub(crate) fn long(value: &Value) -> Option<i64> {
    match value {
        Value::String(text) => java::parse_long(&text.replace(',', "")),
        Value::Bool(is_true) => Some((*is_true).into()),
        _ => value.as_i64(),
    }
}

/// Converts a value to a Java `Integer`. Unlike a `Long`, it may be a string with a fraction of
/// zeros.
pub(crate) fn int(value: &Value) -> Option<i32> {
    match value {
        Value::String(text) => int_key(text),
        _ => i32::try_from(long(value)?).ok(),
    }
}

/// Converts the key of a member to a Java `Integer`.
pub(crate) fn int_key(key: &str) -> Option<i32> {
    let digits = match key.split_once('.') {
        Some((digits, fraction)) if fraction.bytes().all(|digit| digit == b'0') => digits,
        _ => key,
    };
    java::parse_int(&digits.replace(',', ""))
}

/// fastjson treats this character as the end of input.
const END_OF_INPUT: char = '\x1a';
const BYTE_ORDER_MARK: char = '\u{feff}';

/// Parses damaged JSON and returns the part before the first syntax error. Of a partly written
/// file, that is often nearly everything.
pub fn salvage(text: &str) -> Value {
    let mut reader = Parser::new(text);
    reader.accepts_truncation = true;
    reader.skip_whitespace();
    reader.parse_value(0).unwrap_or_default()
}

/// A recursive-descent parser with fastjson's leniency.
struct Parser<'t> {
    text: &'t str,
    at: usize,
    /// If true, an object or array that is still open where a truncated file ends is treated as
    /// closed.
    accepts_truncation: bool,
}

/// The nesting limit, which protects the stack from malicious input. No real configuration file
/// reaches it.
const MAX_DEPTH: u32 = 64;

type ParseResult<T = ()> = Result<T, ()>;

impl<'t> Parser<'t> {
    fn new(text: &'t str) -> Self {
        Self {
            text,
            at: if text.starts_with(BYTE_ORDER_MARK) {
                BYTE_ORDER_MARK.len_utf8()
            } else {
                0
            },
            accepts_truncation: false,
        }
    }

    fn peek(&self) -> Option<u8> {
        self.text.as_bytes().get(self.at).copied()
    }

    fn advance(&mut self) {
        self.at = self.at.saturating_add(1);
    }

    /// Skips whitespace and comments. NUL counts as whitespace, so a file that a crash padded with
    /// zeros still parses.
    fn skip_whitespace(&mut self) {
        loop {
            match self.text.as_bytes().get(self.at..) {
                Some([0..=0x19 | 0x1b..=b' ' | 0x7f, ..]) => self.advance(),
                Some([b'/', b'/', ..]) => self.skip_comment("\n"),
                Some([b'/', b'*', ..]) => self.skip_comment("*/"),
                _ => return,
            }
        }
    }

    /// Skips the comment that begins here. Without its `end`, a comment runs to the end of the
    /// text.
    fn skip_comment(&mut self, end: &str) {
        let inside = self.text.get(self.at.saturating_add(2)..);
        let rest = inside.and_then(|inside| inside.split_once(end));
        self.at = self
            .text
            .len()
            .saturating_sub(rest.map_or(0, |(_, rest)| rest.len()));
    }

    fn parse_value(&mut self, depth: u32) -> ParseResult<Value> {
        let start = self.at;
        self.skip_whitespace();
        if depth > MAX_DEPTH {
            return Err(());
        }
        match self.peek() {
            Some(b'{') => self.parse_object(depth),
            Some(b'[') => self.parse_array(depth),
            Some(quote @ (b'"' | b'\'')) => self.parse_string(quote).map(Value::String),
            Some(b'-' | b'+' | b'0'..=b'9' | b'a'..=b'z' | b'A'..=b'Z') => {
                Ok(bare_token_value(self.parse_bare_token()))
            }
            Some(_) => Err(()),
            None => {
                self.at = start;
                Err(())
            }
        }
    }

    fn parse_object(&mut self, depth: u32) -> ParseResult<Value> {
        let mut members = Map::new();
        self.advance();
        while !self.consume_commas_and_closing_bracket(b'}')? {
            match self.parse_member(depth) {
                Ok((key, value)) => members.insert(key, value),
                Err(()) if self.accepts_truncation => break,
                Err(()) => return Err(()),
            };
        }
        Ok(Value::Object(members))
    }

    /// Parses one `key: value` pair. Like fastjson, it also accepts single-quoted, unquoted and
    /// object keys.
    fn parse_member(&mut self, depth: u32) -> ParseResult<(String, Value)> {
        let key = match self.peek() {
            Some(quote @ (b'"' | b'\'')) => self.parse_string(quote)?,
            // A client's offset file uses objects as keys: `{{"queueId":3,"topic":"TopicA"}:12}`.
            Some(b'{') if depth < MAX_DEPTH => {
                self.parse_object(depth.saturating_add(1))?.to_string()
            }
            Some(b'-' | b'0'..=b'9' | b'a'..=b'z' | b'A'..=b'Z' | b'_') => {
                self.parse_bare_token().to_owned()
            }
            _ => return Err(()),
        };
        self.skip_whitespace();
        if self.peek() != Some(b':') {
            return Err(());
        }
        self.advance();
        let value = self.parse_value(depth.saturating_add(1))?;
        // Discard a number at the very end of a truncated file, because some of its digits may be
        // missing.
        let is_torn = matches!(self.peek(), None | Some(0));
        if self.accepts_truncation && is_torn && value.is_number() {
            return Err(());
        }
        Ok((key, value))
    }

    fn parse_array(&mut self, depth: u32) -> ParseResult<Value> {
        let mut items = Vec::new();
        self.advance();
        while !self.consume_commas_and_closing_bracket(b']')? {
            items.push(self.parse_value(depth.saturating_add(1))?);
        }
        Ok(Value::Array(items))
    }

    /// Skips commas. Returns true, and consumes the bracket, if the object or array ends here.
    fn consume_commas_and_closing_bracket(&mut self, close: u8) -> ParseResult<bool> {
        loop {
            let start = self.at;
            self.skip_whitespace();
            match self.peek() {
                Some(b',') => self.advance(),
                Some(byte) if byte == close => {
                    self.advance();
                    return Ok(true);
                }
                Some(_) => return Ok(false),
                None if self.accepts_truncation => return Ok(true),
                None => {
                    self.at = start;
                    return Err(());
                }
            }
        }
    }

    fn parse_bare_token(&mut self) -> &'t str {
        let start = self.at;
        while matches!(
            self.peek(),
            Some(b'-' | b'+' | b'.' | b'_' | b'0'..=b'9' | b'a'..=b'z' | b'A'..=b'Z')
        ) {
            self.advance();
        }
        self.text.get(start..self.at).unwrap_or_default()
    }

    fn parse_string(&mut self, quote: u8) -> ParseResult<String> {
        self.advance();
        let start = self.at;
        loop {
            match self.peek() {
                Some(b'\\') => {
                    self.advance();
                    self.advance();
                }
                Some(byte) if byte == quote => break,
                Some(_) => self.advance(),
                None => return Err(()),
            }
        }
        let text = self.text.get(start..self.at).unwrap_or_default();
        self.advance();
        Ok(unescaped(text))
    }
}

/// Resolves JSON escapes, and returns text with an invalid escape unchanged. Topic and group names
/// need escapes only for quotes and slashes.
fn unescaped(text: &str) -> String {
    if !text.contains('\\') {
        return text.to_owned();
    }
    let quoted = format!("\"{text}\"");
    serde_json::from_str(&quoted).unwrap_or_else(|_| text.to_owned())
}

fn bare_token_value(word: &str) -> Value {
    match word {
        "true" => Value::Bool(true),
        "false" => Value::Bool(false),
        "null" => Value::Null,
        _ => integer_part(word).map_or_else(|| Value::String(word.to_owned()), Value::from),
    }
}

/// Parses a number such as `12`, `12L`, `12.0` or `1.2e1`. The fraction is discarded, because all
/// numbers that recovery uses are integers.
fn integer_part(word: &str) -> Option<i64> {
    let number = word.strip_suffix(['L', 'S', 'B', 'F', 'D']).unwrap_or(word);
    if number.contains(['e', 'E']) {
        let value: f64 = number.parse().ok()?;
        return format!("{:.0}", value.trunc()).parse().ok();
    }
    let (digits, fraction) = number.split_once('.').unwrap_or((number, ""));
    let is_number = fraction.bytes().all(|digit| digit.is_ascii_digit());
    digits.parse().ok().filter(|_| is_number)
}

#[cfg(test)]
mod tests {
    use super::{int, long, parse, salvage};
    use serde_json::json;

    /// The expected values are those of fastjson 1.2.83.
    #[test]
    fn numbers_and_comments_are_read_as_the_broker_reads_them() {
        let member = |text: &str| parse(&format!("// a\n{{0:/* b */{text}// c\n}}/* d")).unwrap();
        for text in [
            "12", "'12'", "\"+12\"", "12.0", "12.7", "1.2e1", "12L", "+12", "\"1,2\"",
        ] {
            assert_eq!(long(&member(text)["0"]), Some(12), "{text}");
        }
        for text in [
            "\"12.0\"",
            "\"\"",
            "null",
            "abc",
            "\" 12\"",
            "[1]",
            "99999999999999999999",
        ] {
            assert_eq!(long(&member(text)["0"]), None, "{text}");
        }
        assert_eq!(int(&member("\"4.0\"")["0"]), Some(4));
        assert!(parse("// only a comment\n").is_err());
    }

    #[test]
    fn accepts_unquoted_keys_and_rejects_torn_text() {
        let read_to_end = |text| parse(text).map(|_| ());
        assert_eq!(
            parse("{\n\t\"offsetTable\":{1:10,2:3\n\t}\n}"),
            Ok(json!({"offsetTable": {"1": 10, "2": 3}}))
        );
        assert_eq!(read_to_end("{\"offsetTable\":{}}"), Ok(()));
        assert_eq!(
            parse("{{\"queueId\":3}:12}"),
            Ok(json!({"{\"queueId\":3}": 12}))
        );
        assert_eq!(parse("  "), Ok(json!(null)));
        assert_eq!(read_to_end("\0\0\0\0"), Err(0));
        assert_eq!(read_to_end("{\"offsetTable\":{}}\0\0"), Ok(()), "filled up");
        assert_eq!(read_to_end("{\"offsetTable\":{1:1\0\0\0"), Err(19));
        assert_eq!(read_to_end("x"), Err(0), "a word is no configuration");
        assert_eq!(read_to_end("{\"offsetTable\":{1:10}}}"), Err(22));
        assert_eq!(read_to_end("{\"offsetTable\":{1:10"), Err(20));
    }

    #[test]
    fn salvage_keeps_the_complete_members_of_a_torn_file() {
        let torn = "{\"offsetTable\":{\"T@a\":{0:12,1:7},\"T@b\":{0:9,1:1";
        assert_eq!(
            salvage(torn),
            json!({"offsetTable": {"T@a": {"0": 12, "1": 7}, "T@b": {"0": 9}}})
        );
        assert_eq!(salvage("{\"a\":{0:1,1:2\0\0"), json!({"a": {"0": 1}}));
        assert_eq!(salvage("\0\0"), json!(null));
    }
}
