//! Styles the paragraphs of the essays, for the page and for the site's build.

/// Returns the class that gives a bold word the colour of its part in the figures.
pub fn colour_of(words: &str) -> &'static str {
    match words {
        "dispatcher" | "分发线程" => "of-dispatcher",
        "recovery point" | "恢复点" | "checkpoint" => "of-checkpoint",
        "high watermark" | "高水位" => "of-watermark",
        _ => match words.split(' ').next() {
            Some("pay" | "billing") => "of-pay",
            Some("ship" | "warehouse") => "of-ship",
            Some("processOffset") => "of-end",
            _ => "",
        },
    }
}

/// Splits a text without slots into (tag, class, words). Plain words have an empty tag.
pub fn spans(text: &str) -> Vec<(&'static str, &'static str, &str)> {
    let mut spans = Vec::new();
    for (part, is_bold) in text.split("**").zip([false, true].into_iter().cycle()) {
        if is_bold {
            spans.push(("b", colour_of(part), part));
        } else {
            let parts = part.split('`').zip(["", "code"].into_iter().cycle());
            spans.extend(parts.map(|(words, tag)| (tag, "", words)));
        }
    }
    spans
}
