//! Writes each essay as a page of its own for each language, which needs no script to be read.
//!
//! The templates beside this file hold the first frame of every figure.
//! `crates/engine/src/tests/course/pages.rs` records them from the simulation and checks them, so
//! that this step needs no build of the library. The paragraphs are filled in here.

use crate::Result;
use base64::{Engine, prelude::BASE64_STANDARD};
use std::{fs, path::Path};
use storescope_texts::{Sentences, TextTables, html, prose};

/// Each essay's id, the name of its broker, and the ending of its text keys.
const ESSAYS: [(&str, &str, &str); 2] =
    [("rocketmq", "RocketMQ", ""), ("kafka", "Kafka", ".kafka")];

/// Writes the pages into `site`. Each is `index.html` with its essay.
pub fn write(root: &Path, site: &Path, texts: &TextTables) -> Result<()> {
    let read = |path: &str| {
        fs::read_to_string(root.join(path)).map_err(|error| format!("cannot read {path}: {error}"))
    };
    let index = super::without_trunk(&read("index.html")?);
    let icon = BASE64_STANDARD.encode(read("static/icon.svg")?);
    let mut english = texts.first_english.clone();
    english.extend(texts.more_english.clone());
    let languages = [
        ("en", "html", "zh.html", &english),
        ("zh-CN", "zh.html", "html", &texts.chinese),
    ];
    for (language, ending, other_ending, sentences) in languages {
        for (essay, _, variant) in ESSAYS {
            let tabs = ESSAYS.map(|(id, name, _)| {
                let current = if id == essay {
                    r#" aria-current="page""#
                } else {
                    ""
                };
                format!(r#"<a href="./{id}.{ending}"{current}>{name}</a>"#)
            });
            let name = format!("{essay}.{ending}");
            let body = include_str!("frame.html")
                .replace("$LANGUAGE", language)
                .replace("$ESSAY", essay)
                .replace("$ICON", &format!("data:image/svg+xml;base64,{icon}"))
                .replace("$TABS", &tabs.concat())
                .replace("$TRANSLATION", &format!("{essay}.{other_ending}"))
                .replace(
                    "$CONTENT",
                    &read(&format!("crates/site/src/assembly/essays/{name}"))?,
                );
            let page = before_essay(&index, language, variant)? + &body + "</body>\n</html>\n";
            let page = fill(&page, sentences).map_err(|error| format!("{name}: {error}"))?;
            fs::write(site.join(name), page)?;
        }
    }
    Ok(())
}

/// Returns the beginning of `index.html`, with the essay's title and preview.
fn before_essay(index: &str, language: &str, variant: &str) -> Result<String> {
    let (start, _) = index
        .split_once("<noscript>")
        .ok_or("index.html has no noscript")?;
    let of_start_page = ["<!--", "<title>", "name=\"description\"", "\"./first"];
    let lines = start
        .lines()
        .filter(|line| !of_start_page.iter().any(|part| line.contains(part)));
    let start: String = lines.flat_map(|line| [line, "\n"]).collect();
    let [title, description] =
        ["title", "description"].map(|part| ["{{essay.", part, variant, "}}"].concat());
    let preview = format!(
        r#"<title>{title}</title>
<meta name="description" content="{description}">
<meta property="og:type" content="article">
<meta property="og:site_name" content="storescope">
<meta property="og:title" content="{title}">
<meta property="og:description" content="{description}">
</head>"#
    );
    Ok(start
        .replace("lang=\"en\"", &format!("lang=\"{language}\""))
        .replace("</head>", &preview))
}

/// Replaces each `{{KEY}}` with that text.
fn fill(template: &str, sentences: &Sentences) -> Result<String> {
    let mut parts = template.split("{{");
    let mut page = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (key, rest) = part.split_once("}}").ok_or("a key is not closed")?;
        let text = sentences
            .get(key)
            .ok_or_else(|| format!("there is no text {key}"))?;
        for (tag, class, words) in prose::spans(text) {
            page += &match (tag, html::escape(words)) {
                ("", words) => words.into_owned(),
                (_, words) => format!(r#"<{tag} class="{class}">{words}</{tag}>"#),
            };
        }
        page += rest;
    }
    Ok(page)
}
