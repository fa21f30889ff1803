//! Fills the slots of a text template with named values (facts). The result is a [`Sentence`], a
//! list of plain, bold and monospace spans.
//!
//! | in a template | shows |
//! |---|---|
//! | `**abort**`, `` `0` `` | bold, monospace |
//! | `{n}` | a text as it is, or an integer without separators, so that an offset can be pasted into a command |
//! | `{n:grouped}` | `163 577 344` |
//! | `{n:bytes}` | `28.0 MiB`, with the exact number as the span's title |
//! | `{n:hex}` | `5e0c11d7`, or `(hidden)` if the number is redacted |
//! | `{n:time}`, `{n:clock}` | `2026-03-02 14:02:11.902 UTC`; `14:02:11.902`, with the full time as the title |
//! | `{n:count message\|messages}` | `1 message`, `2 messages`; a single form, as in Chinese, is used for every number |
//! | `{n:plural is\|are}` | the singular or plural form without the number |
//! | `{time:duration}` | a text from [`numbers::format_duration`], in the language's own words |
//! | `{why:exception}` | the translation of a stored reason, or else the reason itself |
//! | `{ids:list}` | a set such as `{0, 1}` without its braces |
//! | `{path:file}` | the short name of a file, `…134217728`, with the path as the title |
//! | `{key:text}` | the text with that key, without emphasis; nothing if there is no such text |
//! | `[[ at {n:time}]]`, `[[at {n:time}\|\|never]]` | the first part; but nothing, or the second part, if a value in it is absent, a time is not set or a text is empty |
//!
//! A slot (placeholder) that has no value is shown as its name in braces, so that users and tests
//! notice it.

use super::{Language, numbers};
use crate::keys;
use std::fmt;
use storescope_model::replay::fact::{Fact, FactValue, Facts};

/// The style of a span of text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TextStyle {
    Plain,
    Strong,
    Mono,
}

impl TextStyle {
    /// Returns the style after a marker that opens or closes `marked`.
    fn toggled(self, marked: Self) -> Self {
        if self == marked { Self::Plain } else { marked }
    }
}

/// A run of text in one style.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TextSpan {
    pub look: TextStyle,
    pub text: String,
    /// The exact value for a tooltip, if the text is rounded or shortened.
    pub title: Option<String>,
}

/// A localized text with styles. It may consist of several grammatical sentences, and `Display`
/// prints it without the styles.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sentence(pub Vec<TextSpan>);

impl Sentence {
    /// Creates a sentence from unstyled text.
    pub fn plain(text: &str) -> Self {
        let mut sentence = Self::default();
        sentence.push(TextStyle::Plain, text, None);
        sentence
    }

    /// Returns true if the sentence has no text.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Appends another sentence after a space. No space is added after Chinese full-width
    /// punctuation, which already includes spacing.
    pub fn then(mut self, other: Self) -> Self {
        let wide = self
            .0
            .last()
            .is_some_and(|span| span.text.ends_with(['。', '；', '：', '，']));
        if !self.is_empty() && !other.is_empty() && !wide {
            self.push(TextStyle::Plain, " ", None);
        }
        for span in other.0 {
            self.push(span.look, &span.text, span.title);
        }
        self
    }

    /// Appends the full stop `stop`, unless the sentence already ends with one, or with a question
    /// or exclamation mark.
    pub fn ended(mut self, stop: &str) -> Self {
        if !self
            .to_string()
            .ends_with(['.', '。', '!', '?', '！', '？'])
        {
            self.push(TextStyle::Plain, stop, None);
        }
        self
    }

    /// Yields each sentence of the text.
    pub fn sentences(self) -> impl Iterator<Item = Self> {
        let mut rest = self;
        std::iter::from_fn(move || {
            let (first, following) = std::mem::take(&mut rest).split_first_sentence();
            rest = following;
            Some(first).filter(|first| !first.is_empty())
        })
    }

    /// Returns the text up to its first full stop outside code.
    pub fn first_sentence(self) -> Self {
        self.split_first_sentence().0
    }

    /// Returns the [first sentence](Self::first_sentence), and the text after it.
    pub fn split_first_sentence(self) -> (Self, Self) {
        let (mut first, mut rest) = (Self::default(), Self::default());
        let mut spans = self.0.into_iter();
        for span in spans.by_ref() {
            // A sentence in bold ends with its span, and the space after it begins the next one.
            let has_stop =
                |last: &TextSpan| last.look != TextStyle::Mono && last.text.ends_with('.');
            let has_ended = span.text.starts_with(' ') && first.0.last().is_some_and(has_stop);
            let end = match span.look {
                _ if has_ended => Some(0),
                TextStyle::Mono => None,
                _ => [". ", "。"]
                    .into_iter()
                    .find_map(|stop| span.text.find(stop)?.checked_add(stop.trim_end().len())),
            };
            if let Some((head, tail)) = end.and_then(|end| span.text.split_at_checked(end)) {
                first.push(span.look, head, span.title);
                rest.push(span.look, tail.trim_start(), None);
                break;
            }
            first.0.push(span);
        }
        rest.0.extend(spans);
        // A sentence in bold leaves its space at the start of the next span.
        if let Some(span) = rest.0.first_mut().filter(|span| span.text.trim() != "") {
            span.text = span.text.trim_start().to_owned();
        }
        (first, rest)
    }

    fn push(&mut self, style: TextStyle, text: &str, title: Option<String>) {
        if text.is_empty() {
            return;
        }
        match self.0.last_mut() {
            Some(last) if last.look == style && last.title.is_none() && title.is_none() => {
                last.text.push_str(text)
            }
            _ => self.0.push(TextSpan {
                look: style,
                text: text.to_owned(),
                title,
            }),
        }
    }
}

impl fmt::Display for Sentence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|span| f.write_str(&span.text))
    }
}

/// Replaces a template's placeholders, such as `{n:bytes}`, with the named values in `facts`.
pub fn fill(template: &str, facts: &Facts, language: Language) -> Sentence {
    let mut sentence = Sentence::default();
    let mut style = TextStyle::Plain;
    for token in tokenize(&resolve_optional_parts(template, facts)) {
        match token {
            TemplateToken::Text(text) => sentence.push(style, text, None),
            TemplateToken::Strong => style = style.toggled(TextStyle::Strong),
            // Styles do not nest, so code within strong text stays strong.
            TemplateToken::Mono if style == TextStyle::Strong => {}
            TemplateToken::Mono => style = style.toggled(TextStyle::Mono),
            TemplateToken::Slot { name, format } => match facts.get(name) {
                Some(key) if format == "text" => {
                    // Without the key among its facts, a text cannot include itself.
                    let mut others = facts.clone();
                    others.remove(name);
                    let included = language.find_sentence(&key.to_string(), &others);
                    for span in included.unwrap_or_default().0 {
                        let is_strong = span.look == TextStyle::Strong;
                        let look = if is_strong { style } else { span.look };
                        sentence.push(look, &span.text, span.title);
                    }
                }
                Some(fact) => {
                    let (text, title) = format_slot_value(fact, format, language);
                    sentence.push(style, &text, title);
                }
                None => sentence.push(style, &format!("{{{name}}}"), None),
            },
        }
    }
    sentence
}

/// Replaces each `[[part||fallback]]` with its part, or with its fallback if the part would show a
/// missing value. Brackets without a slot are text, as in a lesson about TOML.
pub fn resolve_optional_parts(template: &str, facts: &Facts) -> String {
    let is_missing = |token: &TemplateToken<'_>| match token {
        TemplateToken::Slot { name, format } => facts
            .get(*name)
            .is_none_or(|fact| is_unset_time(fact, format) || fact.as_text() == Some("")),
        _ => false,
    };
    let mut resolved = String::new();
    let mut rest = template;
    while let Some((before, opened)) = rest.split_once("[[")
        && let Some((inner, after)) = opened.split_once("]]")
        && inner.contains('{')
    {
        let (part, fallback) = inner.split_once("||").unwrap_or((inner, ""));
        let lacks_value = tokenize(part).iter().any(is_missing);
        resolved.push_str(before);
        resolved.push_str(if lacks_value { fallback } else { part });
        rest = after;
    }
    // An omitted first or last part leaves no space at that end.
    let has_optional_parts = rest.len() < template.len();
    match has_optional_parts {
        true => (resolved + rest).trim().to_owned(),
        false => template.to_owned(),
    }
}

fn is_unset_time(fact: &Fact, format: &str) -> bool {
    matches!(format, "time" | "clock") && matches!(fact.as_number(), Some(0 | -1))
}

/// Returns the names of a template's placeholders, in order: `n` for `{n:bytes}`.
pub fn slots(template: &str) -> Vec<&str> {
    let slot = |token| match token {
        TemplateToken::Slot { name, .. } => Some(name),
        _ => None,
    };
    tokenize(template).into_iter().filter_map(slot).collect()
}

/// Returns the unsupported formats in a template's placeholders, such as `byte` in `{n:byte}`.
#[cfg(test)]
pub(crate) fn unknown_formats(template: &str) -> Vec<&str> {
    let unknown = |token| match token {
        TemplateToken::Slot { format, .. } => {
            let word = format.split(' ').next().unwrap_or("");
            let known = matches!(
                word,
                "" | "grouped"
                    | "bytes"
                    | "hex"
                    | "time"
                    | "clock"
                    | "count"
                    | "plural"
                    | "file"
                    | "duration"
                    | "list"
                    | "exception"
                    | "text"
            );
            (!known).then_some(format)
        }
        _ => None,
    };
    tokenize(template).into_iter().filter_map(unknown).collect()
}

enum TemplateToken<'t> {
    Text(&'t str),
    Strong,
    Mono,
    Slot { name: &'t str, format: &'t str },
}

/// Splits a template into text, style markers and slots. A single `*` or an unclosed `{` is
/// text.
fn tokenize(template: &str) -> Vec<TemplateToken<'_>> {
    let mut tokens = Vec::new();
    let mut rest = template;
    while !rest.is_empty() {
        let text_end = rest.find(['*', '`', '{']).unwrap_or(rest.len());
        let (text, markup) = rest.split_at(text_end);
        if !text.is_empty() {
            tokens.push(TemplateToken::Text(text));
        }
        let Some((token, after)) = split_markup_token(markup) else {
            break;
        };
        tokens.push(token);
        rest = after;
    }
    tokens
}

/// Splits the first token off a text that begins with a markup character. Returns `None` if the
/// text is empty.
fn split_markup_token(markup: &str) -> Option<(TemplateToken<'_>, &str)> {
    if let Some(after) = markup.strip_prefix("**") {
        return Some((TemplateToken::Strong, after));
    }
    if let Some(after) = markup.strip_prefix('`') {
        return Some((TemplateToken::Mono, after));
    }
    if let Some(inner) = markup.strip_prefix('{')
        && let Some((slot, after)) = inner.split_once('}')
    {
        let (name, format) = slot.split_once(':').unwrap_or((slot, ""));
        return Some((TemplateToken::Slot { name, format }, after));
    }
    let (literal, after) = markup.split_at_checked(1)?;
    Some((TemplateToken::Text(literal), after))
}

/// A finding stores its duration as a text, which therefore has English symbols.
fn translate_duration(duration: &str, language: Language) -> String {
    let translate = |part: &str| {
        let (number, symbol) = part.rsplit_once('\u{a0}')?;
        let key = match symbol {
            "s" => keys::TIME_SECONDS,
            "min" => keys::TIME_MINUTES,
            "h" => keys::TIME_HOURS,
            _ => return None,
        };
        Some(format!("{number}\u{a0}{}", language.text(key)))
    };
    let parts = duration
        .split(' ')
        .map(|part| translate(part).unwrap_or_else(|| part.to_owned()));
    parts.collect::<Vec<_>>().join(" ")
}

/// Formats a fact as the table at the top of this file describes. Returns the text and its
/// tooltip.
fn format_slot_value(fact: &Fact, format: &str, language: Language) -> (String, Option<String>) {
    let number = match fact.value() {
        FactValue::Number(number) => number,
        FactValue::Text(text) if format == "file" => return short_file_name(text),
        FactValue::Text(text) if format == "duration" => {
            return (translate_duration(text, language), None);
        }
        FactValue::Text(text) if format == "list" => {
            return (text.trim_matches(['{', '}']).to_owned(), None);
        }
        FactValue::Text(text) if format == "exception" => {
            let key = format!(
                "exception.{}",
                text.replace([' ', '\''], "-").to_ascii_lowercase()
            );
            return (language.find(&key).unwrap_or(text).to_owned(), None);
        }
        // A redacted checksum has an alias, which would read as a garbled value.
        FactValue::Text(_) if format == "hex" => {
            return (language.text(keys::REPORT_HIDDEN).to_owned(), None);
        }
        FactValue::Text(text) => return (text.to_owned(), None),
    };
    let (format_name, plural_forms) = format.split_once(' ').unwrap_or((format, ""));
    match format_name {
        _ if is_unset_time(fact, format) => (language.text(keys::TIME_UNKNOWN).to_owned(), None),
        "bytes" => {
            let short = numbers::bytes(number);
            let exact = format!("{}\u{a0}B", numbers::grouped(number));
            let title = (short != exact).then_some(exact);
            (short, title)
        }
        "hex" => (numbers::hex(number), None),
        "time" => (language.time(number), None),
        "clock" => (numbers::time_of_day(number), Some(numbers::time(number))),
        "count" => {
            let noun = plural_form(number, plural_forms);
            (format!("{}\u{a0}{noun}", numbers::grouped(number)), None)
        }
        "plural" => (plural_form(number, plural_forms).to_owned(), None),
        "grouped" => (numbers::grouped(number), None),
        // The slot has no format, or one that does not apply to numbers.
        _ => (number.to_string(), None),
    }
}

/// Chooses the singular or the plural from forms such as `message|messages`.
fn plural_form(number: i64, forms: &str) -> &str {
    match forms.split_once('|') {
        Some((one, _)) if number == 1 => one,
        Some((_, many)) => many,
        None => forms,
    }
}

/// Returns the short name of a file, and its path for a tooltip: `…134217728` for a commit log
/// file, `TopicA/0 …000005980` for a queue file. A name that is not a long number is shown in full.
fn short_file_name(path: &str) -> (String, Option<String>) {
    // The shortest numbered names are those of index files: `yyyyMMddHHmmssSSS`.
    const MIN_NUMBER_DIGITS: usize = 17;
    const SHOWN_DIGITS: usize = 9;
    let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
    let (stem, _) = name.split_once('.').unwrap_or((name, ""));
    let is_numbered =
        stem.len() >= MIN_NUMBER_DIGITS && stem.bytes().all(|byte| byte.is_ascii_digit());
    if !is_numbered {
        return (name.to_owned(), (name != path).then(|| path.to_owned()));
    }
    let (_, tail) = name.split_at(stem.len().saturating_sub(SHOWN_DIGITS));
    // A consume queue file is at `consumequeue/TOPIC/QUEUE/NAME`. A file with an extension is
    // Kafka's, and its folder is the partition.
    let queue = if name == stem {
        folder.split_once('/').map_or("", |(_, queue)| queue)
    } else {
        folder
    };
    let short = if queue.is_empty() {
        format!("…{tail}")
    } else {
        format!("{queue} …{tail}")
    };
    (short, Some(path.to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use storescope_model::facts;

    fn spans(template: &str, facts: &Facts) -> Vec<(TextStyle, String)> {
        let clean = |text: &str| text.replace(['\u{202f}', '\u{a0}'], " ");
        fill(template, facts, Language::English)
            .0
            .into_iter()
            .map(|span| (span.look, clean(&span.text)))
            .collect()
    }

    #[test]
    fn bold_mono_and_slots_make_spans() {
        let facts = facts! { at = 163_577_344i64, why = "body CRC" };
        assert_eq!(
            spans("**{why} differs** at `{at}`: the scan stops", &facts),
            [
                (TextStyle::Strong, "body CRC differs".to_owned()),
                (TextStyle::Plain, " at ".to_owned()),
                (TextStyle::Mono, "163577344".to_owned()),
                (TextStyle::Plain, ": the scan stops".to_owned()),
            ]
        );
    }

    #[test]
    fn code_within_bold_text_does_not_end_it() {
        let spans = spans("**`a` leads:** b", &facts! {});
        let is_strong =
            |(style, text): &(TextStyle, String)| (*style == TextStyle::Strong) == (text != " b");
        assert!(spans.len() > 1 && spans.iter().all(is_strong), "{spans:?}");
    }

    #[test]
    fn slot_formats_render_counts_sizes_and_times() {
        let facts =
            facts! { n = 1i64, m = 29_359_616i64, t = 1_772_460_131_902i64, crc = 0x5e0c_11d7i64 };
        let plain = |template| {
            fill(template, &facts, Language::English)
                .to_string()
                .replace(['\u{202f}', '\u{a0}'], " ")
        };
        assert_eq!(
            plain("{n:count message|messages} {n:plural is|are} cut"),
            "1 message is cut"
        );
        assert_eq!(plain("{m:count message|messages}"), "29 359 616 messages");
        assert_eq!(plain("{n:count 条消息}"), "1 条消息");
        assert_eq!(
            plain("{crc:hex} {t:clock} {t:time}"),
            "5e0c11d7 14:02:11.902 2026-03-02 14:02:11.902 UTC"
        );
        let bytes = fill("{m:bytes}", &facts, Language::English);
        assert_eq!(
            bytes.0[0].title.as_deref(),
            Some("29\u{202f}359\u{202f}616\u{a0}B")
        );
    }

    #[test]
    fn an_optional_sentence_is_left_out_with_its_space() {
        let plain = |facts| fill("[[A {a}.]][[ B {b}.]]", &facts, Language::English).to_string();
        assert_eq!(plain(facts! { a = 1i64, b = 2i64 }), "A 1. B 2.");
        assert_eq!(plain(facts! { a = 1i64 }), "A 1.");
        assert_eq!(plain(facts! { b = 2i64 }), "B 2.");
    }

    #[test]
    fn a_slot_without_a_fact_shows_its_name() {
        assert_eq!(
            fill("at {offset:bytes}", &Facts::new(), Language::English).to_string(),
            "at {offset}"
        );
        assert_eq!(
            fill("5 * 3 { 2", &Facts::new(), Language::English).to_string(),
            "5 * 3 { 2"
        );
    }

    #[test]
    fn files_have_short_names() {
        for (path, short) in [
            ("commitlog/00000000000134217728", "…134217728"),
            (
                "consumequeue/TopicA/0/00000000000000005980",
                "TopicA/0 …000005980",
            ),
            ("index/20231114221320000", "…221320000"),
            (
                "orders-0/00000000000000000196.log",
                "orders-0 …000000196.log",
            ),
            ("checkpoint", "checkpoint"),
            ("config/topics.json", "topics.json"),
        ] {
            assert_eq!(short_file_name(path).0, short);
        }
    }

    #[test]
    fn only_english_sentences_are_joined_with_a_space() {
        let join = |a, b| Sentence::plain(a).then(Sentence::plain(b)).to_string();
        assert_eq!(
            join("It starts.", "Nothing is cut."),
            "It starts. Nothing is cut."
        );
        assert_eq!(join("能启动。", "没有截断。"), "能启动。没有截断。");
    }
}
