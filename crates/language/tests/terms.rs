//! Checks that the texts, the lessons and the manual use one term for one thing, in both languages.

use fixtures::{docs, root};
use std::collections::BTreeSet;
use std::fs::{read_dir, read_to_string};
use storescope_language::Language;

/// Each Chinese term, with the synonyms that must not be used for it.
const CHINESE_TERMS: &[(&str, &[&str])] = &[
    ("截断", &["截去", "截掉", "截为", "整理"]),
    ("断电", &["掉电"]),
    ("打开", &["开启"]),
    ("垃圾数据", &["乱码"]),
    (
        "正常关闭",
        &["干净", "停机", "正常停止", "正常退出", "正常停机"],
    ),
    ("异常退出", &["崩溃", "宕机"]),
    ("偏移量", &["偏移", "offset 为"]),
    ("队列位点", &["队列偏移", "队列 offset"]),
    ("存储值", &["算得", "存 {", "算 `{"]),
    ("计算值", &["计算 {"]),
    (
        "未读取（直接信任）",
        &["信任而未读", "未经读取", "采信", "采用"],
    ),
    ("单独的文件", &["散放", "零散"]),
    ("压缩包", &["归档"]),
    ("写入不完整", &["撕裂", "残缺"]),
    ("关键步骤", &["下一个决定", "上一个决定"]),
    ("重建", &["重新写入"]),
    ("个条目", &["条队列条目", "条条目"]),
    ("补分发", &["reput"]),
    ("恢复点", &["recovery point"]),
    ("高水位", &["high watermark"]),
    ("魔数", &["magic code"]),
    ("末尾", &["末端"]),
    ("目录", &["文件夹"]),
    ("commitlog", &["commit log", "Commit log", "提交日志"]),
    ("consumequeue", &["consume queue", "消费队列"]),
    ("日志段", &["日志分段", " segment"]),
    ("compaction", &["压实"]),
    ("master", &["主节点"]),
    ("topic", &["主题"]),
    ("tag", &["标签"]),
    ("延时消息", &["延迟"]),
    ("中止", &["终止"]),
    ("示例", &["样本"]),
    ("版本：", &["均如此"]),
    ("标记", &["标志"]),
    ("虚假条目", &["幽灵"]),
    ("条目", &["单元"]),
    ("没有指定", &["未给出", "没有给出", "未指定"]),
    ("校验和相符", &["校验和成立", "校验和不成立"]),
    ("ID", &[" id"]),
    ("你", &["您"]),
    // 副本 is a replica.
    ("拷贝", &["在副本", "的副本上", "后的副本", "存储的副本"]),
];

/// Words that no English text, lesson or page of the manual may use, each with its replacement.
const AVOIDED_WORDS: &[(&str, &[&str])] = &[
    ("truncate", &["cut", "cuts", "cutting"]),
    ("after", &["behind"]),
    ("startup", &["a start", "the start", "next start"]),
    ("intact or complete", &["whole", "sound"]),
    ("again or rebuilt", &["anew"]),
    ("reported", &["told"]),
    ("is", &["stands", "lies"]),
    ("depends on", &["hangs on", "hang on"]),
    ("repair", &["mend", "mends", "mended", "set right"]),
    ("entry", &["unit", "units"]),
    ("committed offset", &["position", "positions"]),
    ("retention", &["clean-up"]),
    ("resume", &["go on", "goes on"]),
    ("cleanly", &["in order"]),
    ("you or the user", &["a person", "somebody"]),
    ("was provided", &["came along"]),
    ("scan", &["walk", "walks", "walked"]),
    ("simulated", &["followed"]),
    ("input", &["dropped"]),
];

/// Phrases in which an avoided word has its ordinary meaning.
const ALLOWED_PHRASES: &[&str] = &[
    "behind by",
    "lags behind",
    "the start page",
    "the start of a segment",
    "followed by",
    "links are followed",
    "unit tests",
    "power cut",
    "power cuts",
];

/// The manual also describes drag and drop.
const ALLOWED_IN_MANUAL: &[&str] = &["dropped"];

/// Returns the texts of a language by key, and those of the lessons by file.
fn texts(language: Language, lesson_key: &str) -> Vec<(String, String)> {
    let texts = language.texts();
    let mut all: Vec<_> = texts
        .map(|(key, text)| (key.to_owned(), text.to_owned()))
        .collect();
    for lesson in read_dir(root().join("lessons")).unwrap() {
        let path = lesson.unwrap().path();
        let lesson = read_to_string(&path).unwrap();
        let mut values = vec![toml::Value::Table(toml::from_str(&lesson).unwrap())];
        while let Some(value) = values.pop() {
            if let Some(text) = value.get(lesson_key).and_then(toml::Value::as_str) {
                all.push((path.display().to_string(), text.to_owned()));
            }
            match value {
                toml::Value::Table(table) => {
                    values.extend(table.into_iter().map(|(_, value)| value))
                }
                toml::Value::Array(array) => values.extend(array),
                _ => {}
            }
        }
    }
    all
}

fn chinese() -> Vec<(String, String)> {
    texts(Language::Chinese, "zh")
}

/// Returns the lowercase words of a text between single spaces, without code, filter syntax, slot
/// names, links and allowed phrases.
fn prose(text: &str, also_allowed: &[&str]) -> String {
    let outside_blocks: String = text.split("```").step_by(2).collect();
    let outside_code: Vec<&str> = outside_blocks.split('`').step_by(2).collect();
    let text = outside_code.join(" _ ").to_lowercase();
    let mut text = text.replace("is:cut", "_").replace("fate:cut", "_");
    for (open, close) in [("](", &[')'][..]), ("{", &['}', ' '][..])] {
        while let Some(from) = text.find(open) {
            let to = text[from..].find(close).map_or(text.len(), |at| from + at);
            text.replace_range(from..to, " _ ");
        }
    }
    let words = |text: &str| {
        let words = text.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
        let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
        format!(" {} ", words.join(" "))
    };
    let allowed = ALLOWED_PHRASES.iter().chain(also_allowed);
    allowed.fold(words(&text), |text, phrase| {
        text.replace(&words(phrase), " _ ")
    })
}

/// Returns a complaint for each avoided word in a text.
fn avoided_words(source: &str, text: &str, also_allowed: &[&str]) -> Vec<String> {
    let text = prose(text, also_allowed);
    let mut complaints = Vec::new();
    for (replacement, words) in AVOIDED_WORDS {
        let used = words.iter().filter(|word| text.contains(&prose(word, &[])));
        complaints
            .extend(used.map(|word| format!("{source}: write \"{replacement}\", not \"{word}\"")));
    }
    complaints
}

#[test]
fn english_texts_and_lessons_use_the_standard_terms() {
    let texts = texts(Language::English, "en");
    let complaints: Vec<String> = texts
        .iter()
        .flat_map(|(key, text)| avoided_words(key, text, &[]))
        .collect();
    assert!(complaints.is_empty(), "{complaints:#?}");
}

/// Returns true if a text names an option outside a complete command, which a user of the page
/// could run on the broker's host.
fn has_bare_option(text: &str) -> bool {
    let mut parts = text.split('`').enumerate();
    parts.any(|(index, part)| part.starts_with("--") || index % 2 == 0 && part.contains(" --"))
}

#[test]
fn the_page_shows_no_terminal_option() {
    /// The texts that only the command line prints, and one that names an option of Docker.
    const EXEMPT: [&str; 11] = [
        "exported.earlier-invalid",
        "output.exists",
        "all-nodes.",
        "nodes.link.",
        "guard.",
        "repair.",
        "screen.",
        "partitions.more",
        "command.",
        "explain.not-a-log.command",
        "explain.cure.open-files",
    ];
    let mut found = Vec::new();
    for language in Language::ALL {
        for (key, text) in language.texts() {
            let is_only_in_json =
                language.find(&format!("{key}.short")).is_some() && key.starts_with("basis.");
            let is_exempt = is_only_in_json || EXEMPT.iter().any(|prefix| key.starts_with(prefix));
            let shown = language.find(&format!("{key}.on-page")).unwrap_or(text);
            found.extend((!is_exempt && has_bare_option(shown)).then_some(key));
            let replaced = key.strip_suffix(".on-page");
            assert!(
                replaced.is_none_or(|key| language.find(key).is_some()),
                "{key}"
            );
        }
    }
    assert!(found.is_empty(), "add KEY.on-page for {found:#?}");
}

#[test]
fn the_manual_uses_the_standard_terms() {
    let mut complaints = Vec::new();
    for page in docs::pages(root()) {
        // This page translates the avoided words.
        if page.ends_with("identifiers.md") {
            continue;
        }
        let text = read_to_string(&page).unwrap();
        // A word in quotation marks is mentioned, not used.
        let text = text.replace("\"behind\"", "").replace("\"unit\"", "");
        complaints.extend(avoided_words(
            &page.display().to_string(),
            &text,
            ALLOWED_IN_MANUAL,
        ));
    }
    assert!(complaints.is_empty(), "{complaints:#?}");
}

#[test]
fn avoided_words_are_found_in_prose_only() {
    let count = |text| avoided_words("example", text, &[]).len();
    assert_eq!(count("The log is **Cut**, and clean-up goes\non."), 3);
    assert_eq!(count("{n:count unit|units}"), 2);
    assert_eq!(
        count("`cut` {cut} {whole:bytes} is:cut [a](cut.md) lags behind; execute"),
        0
    );
}

#[test]
fn chinese_has_one_word_for_one_thing() {
    let all = chinese();
    let mut found = Vec::new();
    for (key, text) in &all {
        for (term, others) in CHINESE_TERMS {
            let rest = text.replace(term, "");
            let others = others.iter().filter(|other| rest.contains(*other));
            found.extend(others.map(|other| format!("{key}: {other}, not {term}: {text}")));
        }
    }
    assert!(found.is_empty(), "{found:#?}");
    for (term, _) in CHINESE_TERMS {
        let is_used = all.iter().any(|(_, text)| text.contains(term));
        assert!(is_used, "{term} stands in no text any more");
    }
}

/// Chinese has no spaces between its characters. A `count` slot ends in a Chinese measure word, so
/// no space may follow it either.
#[test]
fn chinese_has_no_spaces_between_characters() {
    let is_han =
        |c: char| ('\u{3000}'..='\u{9fff}').contains(&c) || ('\u{ff00}'..='\u{ff5e}').contains(&c);
    for (key, text) in chinese() {
        let letters: Vec<char> = text.replace("**", "").replace('}', "").chars().collect();
        let stray = letters
            .windows(3)
            .find(|three| three[1] == ' ' && is_han(three[0]) && is_han(three[2]));
        assert!(stray.is_none(), "{key}: {stray:?} in {text}");
        assert!(
            !text.contains(":count}"),
            "{key}: a space with nothing behind it: {text}"
        );
    }
}

#[test]
fn both_readmes_show_the_same_commands_and_files() {
    let [english, chinese] = ["README.md", "README.zh.md"].map(|name| {
        let text = read_to_string(root().join(name)).unwrap();
        let commands = text.lines().filter(|line| {
            line.starts_with("cargo ") || line.starts_with("storescope ") && line.contains(" # ")
        });
        let commands = commands.filter_map(|line| Some(line.split('#').next()?.trim().to_owned()));
        let links = text.split("](").skip(1);
        let links = links.filter_map(|rest| Some(rest.split(')').next()?.to_owned()));
        let links = links.filter(|link| !link.starts_with("README"));
        commands.chain(links).collect::<BTreeSet<_>>()
    });
    let apart: Vec<_> = english.symmetric_difference(&chinese).collect();
    assert!(apart.is_empty(), "only in one of the two: {apart:#?}");
}
