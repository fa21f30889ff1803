//! Reads the screen of `recover` or `replicas` as its reader does: prose apart from commands.

use textwrap::core::display_width;

/// The columns before the text of a section.
const LABEL_COLUMNS: usize = 10;

/// Returns the lines that are no part of a command. The empty ones count.
pub fn prose_lines(screen: &str) -> Vec<&str> {
    let mut is_continued = false;
    let is_prose = |line: &&str| {
        // Prose begins after the label, or after the number of its item.
        let indent = line.len() - line.trim_start().len();
        let is_command = is_continued || [12, 15, 16].contains(&indent);
        is_continued = is_command && line.ends_with('\\');
        !is_command
    };
    screen.lines().filter(is_prose).collect()
}

/// Returns the sentences of a screen, without labels and item numbers.
pub fn sentences(screen: &str) -> Vec<String> {
    let lines = prose_lines(screen);
    let headline = lines.iter().take_while(|line| !line.is_empty()).count();
    let (headline, sections) = lines.split_at(headline);
    let rows = sections.iter().map(|line| without_label(line));
    let text = Vec::from_iter(headline.iter().copied().chain(rows)).join(" ") + " ";
    let sentences = text.split(". ").flat_map(|part| part.split('。'));
    // Chinese is wrapped between any two characters.
    let sentences = sentences.map(|sentence| sentence.split_whitespace().collect::<String>());
    sentences
        .filter(|sentence| sentence.contains(char::is_alphabetic))
        .collect()
}

fn without_label(line: &str) -> &str {
    let mut starts = line.char_indices().map(|(at, _)| at);
    let start = starts.find(|at| display_width(&line[..*at]) >= LABEL_COLUMNS);
    start.map_or("", |start| &line[start..])
}
